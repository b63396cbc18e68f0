//! A client with endpoints: it speaks to one member at a time, and turns to the next when that one does not answer.

pub mod following;
pub mod lock;
pub mod serving;
pub mod session;

use machines::key_value::Word;
use raft::Call;
use raft::message::{CLIENT, Reply};
use services::{Carrier, Part};
use sim::{Completion, Event, NodeId, OperationId, Span};
use text::Text;

use self::following::Follower;
use self::lock::{Lock, Phase};
use self::session::Session;
use super::message::Message;
use super::store::{Answer, Body, Request, Store};
use super::{Config, Ctx, Etcd, Input, Operation, Outcome, Output, Timer, config};

/// Requests that are open at once; more are turned away.
const MOST: usize = 64;
/// How long to wait before the next member is tried.
const RETRY: Span = Span::millis(100);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    config: Config,
    /// Its member.
    pub home: NodeId,
    pub is_connected: bool,
    pub asked: Vec<Asked>,
    /// The newest number of a request. A later life begins above all that an earlier one may still be answered.
    newest: u64,
    pub session: Session,
    pub locks: Vec<Lock>,
    pub followers: Vec<Follower>,
    writes: Vec<(u64, OperationId)>,
    /// What it does in a service.
    pub part: Option<Box<Part>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Asked {
    number: u64,
    pub call: Call<Store>,
    purpose: Purpose,
    is_sent: bool,
}

/// What an answer is for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Purpose {
    Person(OperationId),
    Session,
    Registration,
    Deregistration,
    Lock(u64),
    /// A cache that lists before it watches.
    List(u64),
}

impl Client {
    pub fn boot(config: Config, ctx: &Ctx<'_>) -> Client {
        let home = NodeId((ctx.me().0 - config.raft.servers()) % config.raft.voters);
        Client {
            config,
            home,
            is_connected: false,
            asked: Vec::new(),
            newest: ctx.monotonic().0,
            session: Session::default(),
            locks: Vec::new(),
            followers: Vec::new(),
            writes: Vec::new(),
            part: None,
        }
    }

    pub fn step(&mut self, event: Event<Etcd>, ctx: &mut Ctx<'_>) {
        let Some(event) = self.serve(event, ctx) else { return };
        match event {
            Event::Input(input) => self.on_input(input, ctx),
            Event::Message { from, body: Message::Written { number, refused } } if from == self.config.resource() => {
                self.on_written(number, refused, ctx);
            }
            Event::Message { from, body } if from == self.home => self.on_message(body, ctx),
            Event::Connected { peer, .. } if peer == self.home => {
                self.is_connected = true;
                self.watch_again(ctx);
                self.send_all(ctx);
            }
            Event::Connected { peer, channel } => ctx.close(peer, channel),
            Event::Lost { peer, .. } if peer == self.home => {
                let fails_over = self.config.fails_over;
                self.abandon("connection lost", ctx);
                self.turn_to(if fails_over { self.next_member() } else { self.home }, ctx);
                ctx.set_timer(Timer::Retry, RETRY);
            }
            Event::Timer(Timer::Request(number)) => self.on_overdue(number, ctx),
            Event::Timer(Timer::Retry) => self.send_all(ctx),
            Event::Timer(Timer::KeepAlive) => self.keep_alive(ctx),
            Event::Message { .. } | Event::Lost { .. } | Event::Timer(_) | Event::Durable { .. } => {}
        }
    }

    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if self.asked.len() >= MOST {
            ctx.note(
                "{0} has too many pending requests and drops `{1}`",
                [ctx.me().into(), Text::verbatim(&input).into()],
            );
            return;
        }
        match input {
            Input::Ask(call) if !self.config.raft.knows_servers(&call) => {
                ctx.note("{0} ignores the command: unknown server", [ctx.me().into()]);
            }
            Input::Use(member) if !self.config.raft.is_server(member) => {
                ctx.note("{0} ignores the command: unknown server", [ctx.me().into()]);
            }
            Input::Ask(call) => {
                let operation = ctx.invoke(Operation::Ask(call.clone()));
                self.ask(call, Purpose::Person(operation), ctx);
            }
            Input::Register { key, value } if value.is_empty() => {
                let own = ctx.me().0 + 1 - self.config.raft.servers();
                let purpose = Purpose::Person(ctx.invoke(Operation::Register(key.clone())));
                self.register(format!("{key}c{own}").into(), format!("c{own}").into(), purpose, ctx);
            }
            Input::Register { key, value } => self.register(key, value, Purpose::Registration, ctx),
            Input::Watch { keys, from, needs_leader } => self.watch(keys, from, needs_leader, ctx),
            Input::Cache(prefix) => self.cache(&prefix, ctx),
            Input::Lock(name) => self.lock(Operation::Lock(name.clone()), name, ctx),
            Input::Unlock(name) => self.unlock(Operation::Unlock(name.clone()), &name, ctx),
            Input::Campaign(name) => self.lock(Operation::Campaign(name.clone()), name, ctx),
            Input::Resign(name) => self.unlock(Operation::Resign(name.clone()), &name, ctx),
            Input::Write { lock, value } => self.write(lock, value, ctx),
            Input::Use(member) if member != self.home => {
                ctx.close(self.home, CLIENT);
                self.abandon("client switched servers", ctx);
                self.turn_to(member, ctx);
                self.send_all(ctx);
            }
            Input::Use(_) => {}
            Input::Service(input) => {
                ctx.note(
                    "{0} is not a caller or an instance and ignores `{1}`",
                    [ctx.me().into(), Text::verbatim(&input).into()],
                );
            }
        }
    }

    fn ask(&mut self, call: Call<Store>, purpose: Purpose, ctx: &mut Ctx<'_>) {
        self.newest += 1;
        let number = self.newest;
        ctx.set_timer(Timer::Request(number), self.config.raft.request_timeout);
        self.asked.push(Asked { number, call, purpose, is_sent: false });
        self.send_all(ctx);
    }

    /// Whether it needs a connection.
    fn is_busy(&self) -> bool {
        !self.asked.is_empty() || !self.followers.is_empty() || self.session.lease.is_some()
    }

    fn send_all(&mut self, ctx: &mut Ctx<'_>) {
        if !self.is_connected {
            if self.is_busy() {
                ctx.connect(self.home, CLIENT);
            }
            return;
        }
        for asked in self.asked.iter_mut().filter(|asked| !asked.is_sent) {
            asked.is_sent = true;
            ctx.send(
                self.home,
                Message::Raft(raft::Message::ClientRequest { xid: asked.number, call: asked.call.clone() }),
            );
        }
    }

    fn next_member(&self) -> NodeId {
        NodeId((self.home.0 + 1) % self.config.raft.servers())
    }

    fn turn_to(&mut self, member: NodeId, ctx: &mut Ctx<'_>) {
        if member != self.home {
            ctx.note("{0} switches to {1}", [ctx.me().into(), member.into()]);
            ctx.mark_as(config::MOVED, "endpoint switched to {0}", [member.into()]);
        }
        self.home = member;
        self.is_connected = false;
    }

    /// Its member does not answer: the next one may.
    fn leave_silence(&mut self, ctx: &mut Ctx<'_>) {
        if self.config.fails_over && self.is_connected {
            ctx.close(self.home, CLIENT);
            self.abandon("timed out", ctx);
            self.turn_to(self.next_member(), ctx);
            self.send_all(ctx);
        }
    }

    fn on_message(&mut self, body: Message, ctx: &mut Ctx<'_>) {
        match body {
            Message::Raft(raft::Message::ClientResponse { xid, reply: Reply::Done { answer, at } }) => {
                let Some(place) = self.asked.iter().position(|asked| asked.number == xid) else { return };
                ctx.cancel_timer(Timer::Request(xid));
                let Asked { call, purpose, .. } = self.asked.remove(place);
                match purpose {
                    Purpose::Person(operation) => {
                        if !matches!(call, Call::Local(_) | Call::Transfer(_)) {
                            let is_foreign = self.config.raft.is_foreign(self.home);
                            let is_write = call.is_write();
                            ctx.output(Output::Raft(raft::Output::Saw { at, operation, is_write, is_foreign }));
                        }
                        let completion = match answer.body {
                            Body::Refused(why) => Completion::Refused(why.words()),
                            _ => Completion::Done(Outcome::Store(answer)),
                        };
                        ctx.complete(operation, completion);
                    }
                    purpose => self.on_answer(&purpose, answer, ctx),
                }
            }
            Message::KeepAliveResp { lease, ttl } => self.on_kept_alive(lease, ttl, ctx),
            Message::Events { id, revision, changes } => self.on_events(id, revision, changes, ctx),
            Message::Cancelled { id, compacted } => self.on_cancelled(id, compacted, ctx),
            _ => ctx.expect(false, "a client received a message meant for servers"),
        }
    }

    fn on_answer(&mut self, purpose: &Purpose, answer: Answer, ctx: &mut Ctx<'_>) {
        match purpose {
            Purpose::Person(_) => {}
            Purpose::Session => self.on_granted(&answer.body, ctx),
            Purpose::Registration if answer.body != Body::Done => {
                ctx.note("{0} could not register: {1}", [ctx.me().into(), answer.body.text().into()]);
            }
            Purpose::Registration | Purpose::Deregistration => {}
            Purpose::Lock(id) => self.on_lock_answered(*id, answer, ctx),
            Purpose::List(id) => self.on_listed(*id, answer, ctx),
        }
    }

    /// Nobody will answer what was sent. Writes may have happened; the rest is asked again elsewhere.
    fn abandon(&mut self, why: &'static str, ctx: &mut Ctx<'_>) {
        for mut asked in std::mem::take(&mut self.asked) {
            match asked.purpose {
                Purpose::Person(operation) if asked.is_sent && asked.call.is_write() => {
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
        let Some(place) = self.asked.iter().position(|asked| asked.number == number) else { return };
        let Asked { call, purpose, is_sent, .. } = self.asked.remove(place);
        match purpose {
            Purpose::Person(operation) if is_sent && call.is_write() => {
                ctx.complete(operation, Completion::Unknown("timed out"));
            }
            Purpose::Person(operation) => ctx.complete(operation, Completion::Refused("timed out")),
            purpose => self.ask(call, purpose, ctx),
        }
        self.leave_silence(ctx);
    }

    fn write(&mut self, lock: Word, value: Word, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(Operation::Write { lock: lock.clone(), value: value.clone() });
        let held = self.locks.iter().find(|held| held.name == lock && held.phase == Phase::Held);
        let Some(token) = held.map(|held| held.revision) else {
            ctx.complete(operation, Completion::Refused("lock not held"));
            return;
        };
        self.newest += 1;
        self.writes.push((self.newest, operation));
        ctx.set_timer(Timer::Request(self.newest), self.config.raft.request_timeout);
        ctx.send(self.config.resource(), Message::Write { number: self.newest, token, value });
    }

    fn on_written(&mut self, number: u64, refused: Option<u64>, ctx: &mut Ctx<'_>) {
        let Some(place) = self.writes.iter().position(|(known, _)| *known == number) else { return };
        let (_, operation) = self.writes.remove(place);
        ctx.cancel_timer(Timer::Request(number));
        ctx.complete(
            operation,
            match refused {
                Some(_) => Completion::Refused("stale fencing token"),
                None => Completion::Done(Outcome::Ok),
            },
        );
    }

    /// A request that names nobody's operation.
    fn ask_store(&mut self, request: Request, purpose: Purpose, ctx: &mut Ctx<'_>) {
        self.ask(Call::Execute(request), purpose, ctx);
    }
}
