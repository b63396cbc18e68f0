//! A client agent: it has what its host offers, brings the catalog in line with that, and passes on to a server what it is asked.

pub mod following;
pub mod locking;
pub mod offering;
pub mod serving;
pub mod session;

use machines::key_value::Word;
use raft::Call;
use raft::message::{CLIENT, Reply};
use services::{Carrier, Part};
use sim::{Completion, Event, NodeId, OperationId, Span};
use swim::{Health, Life};
use text::Text;

use self::following::Follower;
use self::locking::Lock;
use self::offering::Local;
use super::input::{Ask, Datacenter, Mode};
use super::message::{Message, Query};
use super::store::{Answer, Body, Request, Store};
use super::{Config, Consul, Ctx, Input, Operation, Outcome, Output, Timer, config, gossip};

/// Requests that are open at once; more are turned away.
const MOST: usize = 64;
/// How long to wait before the next server is tried.
const RETRY: Span = Span::millis(500);
/// How often a connection is tried that is silent.
const KEEP_ALIVE: Span = Span::seconds(30);
/// How long a blocking question may wait, unless its agent says otherwise; and a little more until that one gives it up.
pub const WAIT: Span = Span::seconds(300);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    config: Config,
    /// By which the catalog has its host.
    name: Word,
    pub member: swim::Agent,
    /// Its server.
    pub home: NodeId,
    pub is_connected: bool,
    /// The last sign of life was not answered.
    is_awaited: bool,
    pub asked: Vec<Asked>,
    /// The newest number of a request. A later life begins above all that an earlier one may still be answered.
    newest: u64,
    pub registrations: Vec<Local>,
    pub followers: Vec<Follower>,
    pub session: session::Own,
    pub locks: Vec<Lock>,
    writes: Vec<(u64, OperationId)>,
    /// What it does in a service.
    pub part: Option<Box<Part>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Asked {
    number: u64,
    pub what: What,
    purpose: Purpose,
    is_sent: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum What {
    /// A change, or a question that the leader has a quorum confirm.
    Log(Request),
    Query(Query),
}

/// What an answer is for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Purpose {
    Person(OperationId),
    /// The catalog is brought in line with the agent.
    Sync,
    /// What does it have?
    Comparison,
    Follower(u64),
    Session,
    /// For this attempt to have a lock.
    Lock(u64),
}

impl Asked {
    pub fn is_for_a_person(&self) -> bool {
        matches!(self.purpose, Purpose::Person(_))
    }
}

impl What {
    fn is_write(&self) -> bool {
        matches!(self, What::Log(request) if !<Store as machines::Machine>::is_read(request))
    }

    /// How long it may take by itself.
    fn wait(&self) -> Span {
        match self {
            What::Query(query) if query.index > 0 => query.wait + Span(query.wait.0 / 16),
            _ => Span::ZERO,
        }
    }
}

impl Client {
    pub fn boot(config: Config, ctx: &mut Ctx<'_>) -> Client {
        let first = Span(ctx.random("first comparison", 1_000_000) + 1);
        ctx.set_timer(Timer::Compare, first);
        ctx.set_timer(Timer::KeepAlive, KEEP_ALIVE);
        Client {
            config,
            name: config.name(ctx.me()),
            member: gossip::boot(config.gossip, ctx),
            home: config.home(ctx.me()),
            is_connected: false,
            is_awaited: false,
            asked: Vec::new(),
            newest: ctx.monotonic().0,
            registrations: Vec::new(),
            followers: Vec::new(),
            session: session::Own::default(),
            locks: Vec::new(),
            writes: Vec::new(),
            part: None,
        }
    }

    pub fn step(&mut self, event: Event<Consul>, ctx: &mut Ctx<'_>) {
        let Some(event) = self.serve(event, ctx) else { return };
        match gossip::heard(event, &self.config) {
            Ok(event) => {
                let news = gossip::step(&mut self.member, event, ctx);
                if self.member.life == Life::Gone {
                    gossip::exit(ctx);
                    return;
                }
                if news.contains(&self.home) && !self.is_there(self.home) {
                    self.leave(ctx);
                }
            }
            Err(event) => self.on_event(event, ctx),
        }
    }

    fn on_event(&mut self, event: Event<Consul>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Input(input) => self.on_input(input, ctx),
            Event::Message { from, body: Message::Written { number, is_accepted } }
                if from == self.config.resource() =>
            {
                self.on_written(number, is_accepted, ctx);
            }
            Event::Message { from, body } if from == self.home => self.on_message(body, ctx),
            Event::Connected { peer, .. } if peer == self.home => {
                (self.is_connected, self.is_awaited) = (true, false);
                self.send_all(ctx);
            }
            Event::Connected { peer, channel } => ctx.close(peer, channel),
            Event::Lost { peer, .. } if peer == self.home => {
                self.abandon("connection lost", ctx);
                self.turn_to(self.next_server(), ctx);
                ctx.set_timer(Timer::Retry, RETRY);
            }
            Event::Timer(Timer::Request(number)) => self.on_overdue(number, ctx),
            Event::Timer(Timer::Retry) => self.send_all(ctx),
            Event::Timer(Timer::KeepAlive) => self.keep_alive(ctx),
            Event::Timer(Timer::Compare) => self.compare(ctx),
            Event::Timer(Timer::Renew) => self.renew(ctx),
            Event::Timer(Timer::Lock(id)) => self.acquire(id, ctx),
            Event::Message { .. } | Event::Lost { .. } | Event::Timer(_) | Event::Durable { .. } => {}
        }
    }

    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if self.asked.len() >= MOST {
            ctx.note(
                "{0} drops `{1}`: too many pending requests",
                [ctx.me().into(), Text::verbatim(input.to_string()).into()],
            );
            return;
        }
        match input {
            Input::Ask(ask) => {
                let operation = ctx.invoke(Operation::Ask(ask.clone()));
                let Ask { request, mode, index, wait, datacenter } = ask;
                let in_dc2 = datacenter.map(|datacenter| datacenter == Datacenter::Dc2);
                let what = match mode {
                    _ if !<Store as machines::Machine>::is_read(&request) => What::Log(request),
                    Mode::Consistent => What::Log(request),
                    Mode::Default | Mode::Stale => {
                        What::Query(Query { request, is_stale: mode == Mode::Stale, index, wait, in_dc2 })
                    }
                };
                self.ask(what, Purpose::Person(operation), ctx);
            }
            // The agent says yes by itself, whether it reaches a server or not.
            Input::Register(service) => {
                let operation = ctx.invoke(Operation::Register(service.clone()));
                self.offer(service, self.name.clone(), ctx);
                ctx.complete(operation, Completion::Done(Outcome::Done));
            }
            Input::Deregister(service) => self.withdraw(&service, ctx),
            Input::Check { service, is_passing } => self.check(&service, is_passing, ctx),
            Input::Watch(request) => self.follow(request, ctx),
            Input::Lock(name) => self.lock(name, ctx),
            Input::Unlock(name) => self.unlock(&name, ctx),
            Input::Write { lock, value } => self.write(lock, value, ctx),
            Input::Use(server) if !self.servers().any(|id| id == server) => {
                ctx.note("{0} does not know that server", [ctx.me().into()]);
            }
            Input::Use(server) if server != self.home => {
                ctx.close(self.home, CLIENT);
                self.abandon("agent switched servers", ctx);
                self.turn_to(server, ctx);
                self.send_all(ctx);
            }
            Input::Use(_) | Input::Gossip(_) | Input::ForceLeave(_) => {}
            Input::Service(input) => {
                ctx.note(
                    "{0} ignores `{1}`: it is not a service instance or a caller",
                    [ctx.me().into(), Text::verbatim(input.to_string()).into()],
                );
            }
        }
    }

    fn ask(&mut self, what: What, purpose: Purpose, ctx: &mut Ctx<'_>) {
        self.newest += 1;
        ctx.set_timer(Timer::Request(self.newest), self.config.request_timeout + what.wait());
        self.asked.push(Asked { number: self.newest, what, purpose, is_sent: false });
        self.send_all(ctx);
    }

    fn send_all(&mut self, ctx: &mut Ctx<'_>) {
        if !self.is_connected {
            if !self.asked.is_empty() {
                ctx.connect(self.home, CLIENT);
            }
            return;
        }
        for Asked { number, what, is_sent, .. } in self.asked.iter_mut().filter(|asked| !asked.is_sent) {
            *is_sent = true;
            let (number, what) = (*number, what.clone());
            ctx.send(
                self.home,
                match what {
                    What::Log(request) => {
                        Message::Raft(raft::Message::ClientRequest { xid: number, call: Call::Execute(request) })
                    }
                    What::Query(query) => Message::Query { number, query },
                },
            );
        }
    }

    fn is_there(&self, server: NodeId) -> bool {
        matches!(self.member.peer(server).belief.health, Health::Alive | Health::Suspect)
    }

    /// Those of its own datacenter.
    fn servers(&self) -> impl Iterator<Item = NodeId> + use<> {
        self.config.servers(self.config.is_far(self.home))
    }

    /// The next that gossip takes for alive; just the next where it knows of none.
    fn next_server(&self) -> NodeId {
        let (after, before): (Vec<NodeId>, Vec<NodeId>) = self.servers().partition(|id| *id > self.home);
        let mut others = after.into_iter().chain(before).filter(|id| *id != self.home);
        others.clone().find(|id| self.is_there(*id)).or_else(|| others.next()).unwrap_or(self.home)
    }

    fn turn_to(&mut self, server: NodeId, ctx: &mut Ctx<'_>) {
        if server != self.home {
            ctx.note("{0} switches to server {1}", [ctx.me().into(), server.into()]);
            ctx.mark_as(config::MOVED, "switched to server {0}", [server.into()]);
        }
        self.home = server;
        self.is_connected = false;
    }

    /// Its server does not answer, or is not there any more: the next one may.
    fn leave(&mut self, ctx: &mut Ctx<'_>) {
        ctx.close(self.home, CLIENT);
        self.abandon("timed out", ctx);
        self.turn_to(self.next_server(), ctx);
        self.send_all(ctx);
    }

    fn keep_alive(&mut self, ctx: &mut Ctx<'_>) {
        ctx.set_timer(Timer::KeepAlive, KEEP_ALIVE);
        if std::mem::take(&mut self.is_awaited) {
            self.leave(ctx);
        } else if self.is_connected {
            self.is_awaited = true;
            ctx.send(self.home, Message::Ping);
        }
    }

    fn on_message(&mut self, body: Message, ctx: &mut Ctx<'_>) {
        match body {
            Message::Raft(raft::Message::ClientResponse { xid, reply: Reply::Done { answer, at } }) => {
                let asked = self.asked.iter().find(|asked| asked.number == xid);
                if let Some(Asked { what, purpose: Purpose::Person(operation), .. }) = asked
                    && !self.config.is_far(self.home)
                {
                    let (operation, is_write) = (*operation, what.is_write());
                    ctx.output(Output::Raft(raft::Output::Saw { at, operation, is_write, is_foreign: false }));
                }
                self.on_answer(xid, answer, ctx);
            }
            Message::QueryResp { number, answer } => self.on_answer(number, answer, ctx),
            Message::NoLeader { number } => self.on_no_leader(number, ctx),
            Message::Pong => self.is_awaited = false,
            Message::Renewed { session, exists, .. } => self.on_renewed(session, exists, ctx),
            _ => ctx.expect(false, "an agent received a message meant for a server"),
        }
    }

    fn take(&mut self, number: u64, ctx: &mut Ctx<'_>) -> Option<Asked> {
        let place = self.asked.iter().position(|asked| asked.number == number)?;
        ctx.cancel_timer(Timer::Request(number));
        Some(self.asked.remove(place))
    }

    fn on_answer(&mut self, number: u64, answer: Answer, ctx: &mut Ctx<'_>) {
        let Some(Asked { what, purpose, .. }) = self.take(number, ctx) else { return };
        match (purpose, what) {
            (Purpose::Person(operation), What::Log(Request::Release { .. })) if answer.body == Body::Unchanged => {
                ctx.complete(operation, Completion::Refused("lock no longer held"));
            }
            (Purpose::Person(operation), What::Log(Request::Restore)) if answer.body == Body::Unchanged => {
                ctx.complete(operation, Completion::Refused("no snapshot saved"));
            }
            (Purpose::Person(operation), _) if answer.body == Body::Unchanged => {
                ctx.complete(operation, Completion::Refused("CAS index mismatch"));
            }
            (Purpose::Person(operation), _) => ctx.complete(operation, Completion::Done(Outcome::Store(answer))),
            (Purpose::Sync, What::Log(request)) => self.on_synced(&request, ctx),
            (Purpose::Comparison, _) => self.on_compared(answer, ctx),
            (Purpose::Follower(id), _) => self.on_news(id, answer, ctx),
            (Purpose::Session, _) => self.on_session(&answer, ctx),
            (Purpose::Lock(id), _) => self.on_lock_answered(id, answer, ctx),
            (Purpose::Sync, What::Query(_)) => {}
        }
    }

    /// A question can be asked again elsewhere; a person is told.
    fn on_no_leader(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let Some(Asked { what, purpose, .. }) = self.take(number, ctx) else { return };
        match purpose {
            Purpose::Person(operation) => ctx.complete(operation, Completion::Refused("No cluster leader")),
            purpose => {
                self.ask(what, purpose, ctx);
                self.leave(ctx);
            }
        }
    }

    /// Nobody will answer what was sent. Writes of people may have happened; the rest is asked again elsewhere.
    fn abandon(&mut self, why: &'static str, ctx: &mut Ctx<'_>) {
        for mut asked in std::mem::take(&mut self.asked) {
            match asked.purpose {
                Purpose::Person(operation) if asked.is_sent && asked.what.is_write() => {
                    ctx.cancel_timer(Timer::Request(asked.number));
                    ctx.complete(operation, Completion::Unknown(why));
                }
                _ => {
                    asked.is_sent = false;
                    self.asked.push(asked);
                }
            }
        }
    }

    fn on_overdue(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        if let Some(place) = self.writes.iter().position(|(known, _)| *known == number) {
            let (_, operation) = self.writes.remove(place);
            ctx.complete(operation, Completion::Unknown("timed out"));
            return;
        }
        let Some(Asked { what, purpose, is_sent, .. }) = self.take(number, ctx) else { return };
        match purpose {
            Purpose::Person(operation) => {
                let why = "timed out";
                let may_be = is_sent && what.is_write();
                ctx.complete(operation, if may_be { Completion::Unknown(why) } else { Completion::Refused(why) });
            }
            // What is to be in the catalog may be something else by now.
            Purpose::Sync => self.sync(ctx),
            purpose => self.ask(what, purpose, ctx),
        }
        self.leave(ctx);
    }
}
