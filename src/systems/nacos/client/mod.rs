//! A client: it speaks to one server at a time, and does again by itself what that server would have forgotten.

pub mod configuring;
pub mod following;
pub mod locking;
pub mod publishing;
pub mod serving;

use machines::key_value::Word;
use raft::message::{CLIENT, Reply as LogReply};
use services::{Carrier, Part};
use sim::{Completion, Event, NodeId, OperationId, Span};
use text::Text;

use self::configuring::Listened;
use self::following::Followed;
use self::locking::Lock;
use self::publishing::Publication;
use super::directory;
use super::message::{Message, Refusal, Reply, Request};
use super::naming::Instance;
use super::server::HELD;
use super::{Config, Ctx, Input, Nacos, Operation, Outcome, Output, Timer, config};

/// Requests that are open at once; more are turned away.
const MOST: usize = 64;
/// What is said of an instance that is.
pub const THERE: &str = "registered";
/// How long to wait before the next server is tried.
const RETRY: Span = Span::millis(100);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    config: Config,
    /// Its server.
    pub home: NodeId,
    pub is_connected: bool,
    /// Its server has not answered the last ping.
    is_awaited: bool,
    pub asked: Vec<Asked>,
    /// The newest number of a request. A later life begins above all that an earlier one may still be answered.
    newest: u64,
    /// When it began, in milliseconds: by this servers know it that see no connection.
    born: u64,
    pub publications: Vec<Publication>,
    pub followed: Vec<Followed>,
    pub listened: Vec<Listened>,
    pub locks: Vec<Lock>,
    /// What it does in a service.
    pub part: Option<Box<Part>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Asked {
    number: u64,
    pub what: What,
    /// Whose operation it is; none where the client does it of its own accord.
    operation: Option<OperationId>,
    is_sent: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum What {
    Publish {
        service: Word,
        instance: Instance,
        is_persistent: bool,
        /// Otherwise it is taken back.
        is_there: bool,
    },
    Subscribe(Word),
    Query(Word),
    /// Whether this very instance is there.
    Find {
        service: Word,
        address: Word,
    },
    /// It is taken offline, or put back.
    Switch {
        service: Word,
        address: Word,
        is_enabled: bool,
    },
    Configure {
        key: Word,
        value: Word,
    },
    Read(Word),
    /// Which of the configurations that it listens to say something else.
    Compare,
    /// By the number of its first request, however often it is asked.
    Lock {
        name: Word,
        number: u64,
    },
    Unlock {
        name: Word,
        number: u64,
    },
}

impl What {
    /// Whether it may have happened although nobody has answered.
    fn is_write(&self) -> bool {
        matches!(self, What::Publish { .. } | What::Switch { .. } | What::Configure { .. } | What::Unlock { .. })
    }
}

impl Client {
    pub fn boot(config: Config, ctx: &mut Ctx<'_>) -> Client {
        ctx.set_timer(Timer::Beat, config.beat);
        Client {
            config,
            home: NodeId((ctx.me().0 - config.raft.servers()) % config.raft.servers()),
            is_connected: false,
            is_awaited: false,
            asked: Vec::new(),
            newest: ctx.monotonic().0,
            born: ctx.monotonic().0 / 1_000,
            publications: Vec::new(),
            followed: Vec::new(),
            listened: Vec::new(),
            locks: Vec::new(),
            part: None,
        }
    }

    pub fn step(&mut self, event: Event<Nacos>, ctx: &mut Ctx<'_>) {
        let Some(event) = self.serve(event, ctx) else { return };
        match event {
            Event::Input(input) => self.on_input(input, ctx),
            Event::Message { body: Message::BeatAck { number }, .. } => {
                self.is_awaited = false;
                self.on_reply(number, Reply::Done, ctx);
            }
            Event::Message { from, body: Message::Push { service, listing, .. } } => {
                if self.part.is_none() {
                    let args = [ctx.me().into(), from.into(), Text::verbatim(&service).into(), listing.text().into()];
                    ctx.report("{0} receives a push from {1} for {2}: {3}", args);
                }
                self.learn(&service, listing, ctx);
            }
            Event::Message { from, body: Message::Probe { address } } if self.is_at(&address) => {
                ctx.send(from, Message::ProbeAck { address });
            }
            Event::Message { body: Message::Probe { .. }, .. } => {}
            Event::Message { body: Message::Renewed { name, token, is_held }, .. } => {
                self.on_renewed(&name, token, is_held, ctx);
            }
            Event::Message { from, body } if from == self.home => self.on_message(body, ctx),
            Event::Connected { peer, .. } if peer == self.home => {
                (self.is_connected, self.is_awaited) = (true, false);
                self.subscribe_again(ctx);
                self.compare(ctx);
                self.renew_locks(ctx);
                self.lose_places();
                self.lock_again(ctx);
                self.publish_again(ctx);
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
            Event::Timer(Timer::Beat) => self.beat(ctx),
            Event::Timer(Timer::Pull) => self.pull(ctx),
            Event::Timer(Timer::Compare) => self.compare(ctx),
            Event::Message { .. } | Event::Lost { .. } | Event::Timer(_) | Event::Durable { .. } => {}
        }
    }

    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if self.asked.len() >= MOST {
            ctx.note("{0} drops `{1}`: its request queue is full", [ctx.me().into(), Text::verbatim(&input).into()]);
            return;
        }
        let is_asked = !matches!(input, Input::Use(_) | Input::Service(_));
        let asked = || Operation::Ask { input: input.clone(), by: self.itself(ctx).address };
        let operation = is_asked.then(asked).map(|operation| ctx.invoke(operation));
        let what = match input {
            Input::Register { service, is_persistent } => {
                return self.publish(service, self.itself(ctx), is_persistent, operation, ctx);
            }
            Input::Deregister { service, is_persistent } => {
                return self.withdraw(service, self.itself(ctx), is_persistent, operation, ctx);
            }
            Input::Subscribe(service) => return self.follow(service, operation, ctx),
            Input::Listen(key) => return self.listen(key, operation, ctx),
            Input::Lock(name) => return self.lock(name, operation, ctx),
            Input::Unlock(name) => return self.unlock(name, operation, ctx),
            Input::Use(server) => return self.leave_for(server, ctx),
            Input::Service(input) => {
                return ctx.note(
                    "{0} ignores `{1}`: it is neither a caller nor a service instance",
                    [ctx.me().into(), Text::verbatim(&input).into()],
                );
            }
            Input::Instances(service) => What::Query(service),
            Input::Instance { service, address } => What::Find { service, address },
            Input::Switch { service, address, is_enabled } => What::Switch { service, address, is_enabled },
            Input::Publish { key, value } => What::Configure { key, value },
            Input::Read(key) => What::Read(key),
        };
        self.ask(what, operation, ctx);
    }

    fn leave_for(&mut self, server: NodeId, ctx: &mut Ctx<'_>) {
        if !self.config.raft.is_server(server) {
            ctx.note("{0} ignores the command: unknown server", [ctx.me().into()]);
        } else if server != self.home {
            ctx.close(self.home, CLIENT);
            self.abandon("client switched servers", ctx);
            self.turn_to(server, ctx);
            self.send_all(ctx);
        }
    }

    /// A client by itself is an instance of whatever it registers.
    fn itself(&self, ctx: &Ctx<'_>) -> Instance {
        Instance::new(format!("c{}", ctx.me().0 - self.config.raft.servers() + 1), 100)
    }

    fn ask(&mut self, what: What, operation: Option<OperationId>, ctx: &mut Ctx<'_>) {
        self.newest += 1;
        // Without a connection that tells it, the question itself waits for a change.
        let held = if what == What::Compare && !self.config.by_connection { HELD } else { Span::ZERO };
        ctx.set_timer(Timer::Request(self.newest), self.config.request_timeout + held);
        self.asked.push(Asked { number: self.newest, what, operation, is_sent: false });
        self.send_all(ctx);
    }

    /// Without a connection it registers by heartbeats.
    fn needs_connection(&self, what: &What) -> bool {
        self.config.by_connection || !matches!(what, What::Publish { is_persistent: false, .. })
    }

    fn send_all(&mut self, ctx: &mut Ctx<'_>) {
        let needs_connection = self.asked.iter().any(|asked| self.needs_connection(&asked.what));
        let lives_by_it = self.config.by_connection && self.publications.iter().any(|one| !one.is_persistent);
        let is_told = !self.followed.is_empty() || !self.listened.is_empty() || !self.locks.is_empty();
        if !self.is_connected && (needs_connection || lives_by_it || is_told) {
            ctx.connect(self.home, CLIENT);
        }
        let mut asked = std::mem::take(&mut self.asked);
        for asked in asked.iter_mut().filter(|asked| !asked.is_sent) {
            if self.is_connected || !self.needs_connection(&asked.what) {
                asked.is_sent = true;
                ctx.send(self.home, self.letter(asked.number, &asked.what, ctx.me()));
            }
        }
        self.asked = asked;
    }

    /// Persistent instances are for Raft, and all others for the server itself.
    fn letter(&self, number: u64, what: &What, me: NodeId) -> Message {
        let log =
            |request| Message::Raft(raft::Message::ClientRequest { xid: number, call: raft::Call::Execute(request) });
        let request = match what.clone() {
            What::Publish { service, instance, is_persistent: true, is_there } => {
                let request = if is_there {
                    directory::Request::Register { service, instance }
                } else {
                    directory::Request::Deregister { service, address: instance.address }
                };
                return log(request);
            }
            What::Switch { service, address, is_enabled } => {
                return log(directory::Request::SetEnabled { service, address, is_enabled });
            }
            What::Configure { key, value } => return log(directory::Request::Publish { key, value }),
            What::Lock { name, number } => return log(directory::Request::Lock { name, client: me, number, ends: 0 }),
            What::Unlock { name, number } => {
                return log(directory::Request::Unlock { name, client: me, number, checks_owner: true });
            }
            What::Publish { service, instance, is_there, .. } if !self.config.by_connection => {
                return self.heartbeat(number, service, Some(instance).filter(|_| is_there), me);
            }
            What::Publish { service, instance, is_there: true, .. } => Request::Register { service, instance },
            What::Publish { service, instance, .. } => Request::Deregister { service, address: instance.address },
            What::Subscribe(service) => Request::Subscribe { service },
            What::Query(service) | What::Find { service, .. } => Request::Query { service },
            What::Read(key) => Request::Read { key },
            What::Compare => self.comparison(),
        };
        Message::Request { number, request }
    }

    fn next_server(&self) -> NodeId {
        NodeId((self.home.0 + 1) % self.config.raft.servers())
    }

    fn turn_to(&mut self, server: NodeId, ctx: &mut Ctx<'_>) {
        if server != self.home {
            ctx.note("{0} switches to server {1}", [ctx.me().into(), server.into()]);
            ctx.mark_as(config::MOVED, "switched to server {0}", [server.into()]);
        }
        self.home = server;
        self.is_connected = false;
        self.forget_confirmations();
    }

    /// Its server does not answer: the next one may.
    fn leave_silence(&mut self, ctx: &mut Ctx<'_>) {
        if self.is_connected {
            ctx.close(self.home, CLIENT);
        }
        self.abandon("timed out", ctx);
        self.turn_to(self.next_server(), ctx);
        self.send_all(ctx);
    }

    fn beat(&mut self, ctx: &mut Ctx<'_>) {
        ctx.set_timer(Timer::Beat, self.config.beat);
        if std::mem::take(&mut self.is_awaited) {
            self.leave_silence(ctx);
        } else if self.is_connected {
            self.is_awaited = true;
            ctx.send(self.home, Message::Ping);
        }
        self.is_awaited |= self.say_heartbeats(ctx);
        self.renew_locks(ctx);
        self.lock_again(ctx);
        self.publish_again(ctx);
    }

    fn on_message(&mut self, body: Message, ctx: &mut Ctx<'_>) {
        match body {
            Message::Pong => self.is_awaited = false,
            Message::Response { number, reply } => self.on_reply(number, reply, ctx),
            Message::ConfigChanged { .. } => self.compare(ctx),
            Message::LockGranted { name, token } => self.on_locked(&name, token, ctx),
            Message::Raft(raft::Message::ClientResponse { xid, reply: LogReply::Done { answer, at } }) => {
                let asked = self.asked.iter().find(|asked| asked.number == xid);
                if let Some(operation) = asked.and_then(|asked| asked.operation) {
                    let saw = raft::Output::Saw { at, operation, is_write: true, is_foreign: false };
                    ctx.output(Output::Raft(saw));
                }
                let reply = match answer {
                    directory::Answer::Done | directory::Answer::Queued => Reply::Done,
                    directory::Answer::Locked(token) => Reply::Locked(token),
                    directory::Answer::Absent => Reply::Refused(Refusal::Absent),
                };
                self.on_reply(xid, reply, ctx);
            }
            _ => ctx.expect(false, "a client received a message meant for servers"),
        }
    }

    fn on_reply(&mut self, number: u64, reply: Reply, ctx: &mut Ctx<'_>) {
        let Some(place) = self.asked.iter().position(|asked| asked.number == number) else { return };
        ctx.cancel_timer(Timer::Request(number));
        let Asked { what, operation, .. } = self.asked.remove(place);
        self.on_published(&what, &reply, operation.is_some());
        if let Reply::Instances { service, listing } = &reply {
            self.learn(service, listing.clone(), ctx);
        }
        if let Reply::Value { key, value } = &reply {
            self.on_read(key, value.as_ref(), ctx);
        }
        if let Reply::Modified(keys) = &reply {
            self.on_compared(keys, ctx);
        }
        match (&what, &reply) {
            (What::Lock { name, .. }, Reply::Locked(token)) => self.on_locked(name, *token, ctx),
            (What::Lock { name, .. }, Reply::Done) => self.on_in_line(name),
            _ => {}
        }
        if let Some(operation) = operation {
            ctx.complete(operation, completion(&what, reply));
        }
    }

    /// Nobody will answer what was sent. What changes something may have happened; the rest is asked again elsewhere.
    fn abandon(&mut self, why: &'static str, ctx: &mut Ctx<'_>) {
        for mut asked in std::mem::take(&mut self.asked) {
            let is_write = asked.what.is_write();
            match asked.operation {
                _ if !self.needs_connection(&asked.what) => self.asked.push(asked),
                Some(operation) if asked.is_sent && is_write => {
                    ctx.cancel_timer(Timer::Request(asked.number));
                    ctx.complete(operation, Completion::Unknown(why));
                }
                Some(_) => {
                    asked.is_sent = false;
                    self.asked.push(asked);
                }
                None => ctx.cancel_timer(Timer::Request(asked.number)),
            }
        }
    }

    fn on_overdue(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let Some(place) = self.asked.iter().position(|asked| asked.number == number) else { return };
        let Asked { what, operation, is_sent, .. } = self.asked.remove(place);
        if let Some(operation) = operation {
            let is_write = what.is_write();
            let why = "timed out";
            let may_be = is_sent && is_write;
            ctx.complete(operation, if may_be { Completion::Unknown(why) } else { Completion::Refused(why) });
            if !may_be {
                self.on_published(&what, &Reply::Refused(Refusal::NoLeader), true);
            }
        }
        self.leave_silence(ctx);
    }
}

fn completion(what: &What, reply: Reply) -> Completion<Outcome> {
    Completion::Done(match (what, reply) {
        (_, Reply::Refused(why)) => return Completion::Refused(why.words()),
        (_, Reply::Done | Reply::Modified(_)) => Outcome::Done,
        (What::Find { address, .. }, Reply::Instances { listing, .. }) => {
            Outcome::Value(listing.healthy().find(|known| *known == address).map(|_| THERE.into()))
        }
        (_, Reply::Instances { listing, .. }) => Outcome::Instances(listing),
        (_, Reply::Value { value, .. }) => Outcome::Value(value),
        (_, Reply::Locked(token)) => Outcome::Locked(token),
    })
}
