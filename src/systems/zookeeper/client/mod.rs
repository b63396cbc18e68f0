//! A client as the library has it: a list of servers, one connection at a time, and a session that outlives connections. While it
//! is not connected it knows nothing: neither whether what it asked was done, nor whether its session is over.

pub mod following;
pub mod line;
mod putting;
mod read_only;
pub mod serving;
pub mod session;
pub mod watching;

use machines::key_value::Word;
use services::{Carrier, Part};
use sim::{Completion, Event, NodeId, OperationId, Span};
use text::Text;
use zab::message::{CLIENT, Reply};
use zab::{Call, Zxid};

use self::following::Follow;
use self::line::Line;
use self::read_only::Search;
use self::session::{Link, Session};
use self::watching::Watch;
use super::message::Message;
use super::tree::{Body, Request, Tree};
use super::{Config, Ctx, Input, Operation, Outcome, Output, Timer, ZooKeeper};

/// Requests that are open at once; more are turned away.
const MOST: usize = 64;
/// How long a client waits for the resource.
const PATIENCE: Span = Span::seconds(5);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    config: Config,
    /// Its server, or the one that it tries.
    pub home: NodeId,
    pub link: Link,
    pub session: Session,
    search: Search,
    /// The newest transaction that it has seen.
    pub last_zxid_seen: Zxid,
    pub asked: Vec<Asked>,
    /// A later life begins above all that an earlier one may still be answered.
    newest: u64,
    pub watches: Vec<Watch>,
    pub lines: Vec<Line>,
    pub follows: Vec<Follow>,
    writes: Vec<(u64, OperationId)>,
    /// What it does in a service.
    pub part: Option<Box<Part>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Asked {
    number: u64,
    pub call: Call<Tree>,
    purpose: Purpose,
    is_sent: bool,
}

/// What an answer is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Purpose {
    Person(OperationId),
    Put(OperationId),
    Session,
    Line(u64),
    Follow(u64),
    /// The node of an instance.
    Instance,
    /// What it stands in.
    Folder,
    /// Its end.
    Gone,
}

impl Client {
    pub fn boot(config: Config, ctx: &Ctx<'_>) -> Client {
        let home = NodeId((ctx.me().0 - config.zab.servers()) % config.zab.servers());
        Client {
            config,
            home,
            link: Link::Idle,
            session: Session::default(),
            search: Search::from(home),
            last_zxid_seen: Zxid::NONE,
            asked: Vec::new(),
            newest: ctx.monotonic().0,
            watches: Vec::new(),
            lines: Vec::new(),
            follows: Vec::new(),
            writes: Vec::new(),
            part: None,
        }
    }

    pub fn step(&mut self, event: Event<ZooKeeper>, ctx: &mut Ctx<'_>) {
        let Some(event) = self.serve(event, ctx) else { return };
        match event {
            Event::Input(input) => self.on_input(input, ctx),
            Event::Message { from, body: Message::Written { number, is_accepted } }
                if from == self.config.resource() =>
            {
                self.on_written(number, is_accepted, ctx);
            }
            Event::Message { from, body: Message::Mode { writes } } => self.on_mode(from, writes, ctx),
            Event::Message { from, body } if from == self.home => {
                self.hear(ctx);
                self.on_message(body, ctx);
            }
            Event::Connected { peer, .. } if peer == self.home => self.on_connected(ctx),
            Event::Connected { peer, channel } => ctx.close(peer, channel),
            Event::Lost { peer, .. } if peer == self.home => self.on_disconnected(ctx),
            Event::Timer(Timer::Read) => {
                ctx.note("{0} disconnects from {1}: the connection timed out", [ctx.me().into(), self.home.into()]);
                ctx.close(self.home, CLIENT);
                self.on_disconnected(ctx);
            }
            Event::Timer(Timer::Ping) => self.ping(ctx),
            Event::Timer(Timer::Retry) => self.go_on(ctx),
            Event::Timer(Timer::Seek) => self.seek(ctx),
            Event::Timer(Timer::Write(number)) => {
                if let Some(operation) = self.take_write(number) {
                    ctx.complete(operation, Completion::Unknown("timed out"));
                }
            }
            Event::Message { .. } | Event::Lost { .. } | Event::Timer(_) | Event::Durable { .. } => {}
        }
    }

    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        if self.asked.len() >= MOST {
            ctx.note("{0} drops `{1}`: too many pending requests", [ctx.me().into(), Text::verbatim(input).into()]);
            return;
        }
        match input {
            Input::Ask(call) if !self.config.zab.knows_servers(&call) => {
                ctx.note("{0} ignores the command: no such server", [ctx.me().into()]);
            }
            Input::Ask(call) => {
                let operation = ctx.invoke(Operation::Ask(call.clone()));
                self.call(call, Purpose::Person(operation), ctx);
            }
            Input::Put { path, data } => self.put(path, data, ctx),
            Input::Watch { path, mode } => self.add_watch(path, mode, ctx),
            Input::Follow { path, children } => self.follow(path, children, ctx),
            Input::Enter(aim, name) => self.enter(aim, name, ctx),
            Input::Leave(name) => self.leave(&name, ctx),
            Input::Write { lock, value } => self.write(lock, value, ctx),
            Input::Close => self.close_session(ctx),
            Input::Use(server) if !self.config.zab.is_server(server) => {
                ctx.note("{0} ignores the command: no such server", [ctx.me().into()]);
            }
            Input::Use(server) if server != self.home => self.go_to(server, ctx),
            Input::Use(_) => {}
            Input::Service(input) => {
                ctx.note(
                    "{0} ignores `{1}`: it is not a service instance or caller",
                    [ctx.me().into(), Text::verbatim(input).into()],
                );
            }
        }
    }

    fn ask(&mut self, request: Request, purpose: Purpose, ctx: &mut Ctx<'_>) {
        self.call(Call::Op(request.into()), purpose, ctx);
    }

    fn call(&mut self, call: Call<Tree>, purpose: Purpose, ctx: &mut Ctx<'_>) {
        self.newest += 1;
        self.asked.push(Asked { number: self.newest, call, purpose, is_sent: false });
        self.go_on(ctx);
    }

    /// Says what is to be said, if there is somebody to say it to; otherwise it looks for a server.
    fn go_on(&mut self, ctx: &mut Ctx<'_>) {
        match self.link {
            Link::Connected => {
                let (home, last_zxid_seen) = (self.home, self.last_zxid_seen);
                for asked in self.asked.iter_mut().filter(|asked| !asked.is_sent) {
                    asked.is_sent = true;
                    let ask =
                        zab::Message::ClientRequest { xid: asked.number, call: asked.call.clone(), last_zxid_seen };
                    ctx.send(home, Message::Zab(ask));
                }
            }
            Link::Idle if self.is_busy() => self.connect(ctx),
            _ => {}
        }
    }

    fn is_busy(&self) -> bool {
        let has_session = self.session.id.is_some() || self.session.is_read_only;
        let waits = !self.lines.is_empty() || !self.follows.is_empty() || !self.watches.is_empty();
        let wants_to_be_known = self.part.as_ref().is_some_and(|part| part.is_up().is_some());
        has_session || waits || wants_to_be_known || !self.asked.is_empty()
    }

    fn on_message(&mut self, body: Message, ctx: &mut Ctx<'_>) {
        match body {
            Message::Zab(zab::Message::Reply { xid, reply: Reply::Done { answer, at } }) => {
                let Some(place) = self.asked.iter().position(|asked| asked.number == xid) else { return };
                let Asked { call, purpose, .. } = self.asked.remove(place);
                ctx.output(Output::ClientObserved { at });
                self.last_zxid_seen = self.last_zxid_seen.max(at);
                if let Call::Op(txn) = &call {
                    self.compare(&txn.request, &answer, ctx);
                }
                let is_done = !matches!(answer, Body::Refused(_) | Body::Aborted { .. });
                if is_done && call.is_write() && matches!(purpose, Purpose::Person(_) | Purpose::Put(_)) {
                    ctx.output(Output::WriteAcknowledged { zxid: at });
                }
                match purpose {
                    Purpose::Put(operation) => self.on_put(operation, call, answer, at, ctx),
                    purpose => self.on_answer(purpose, answer, at, ctx),
                }
            }
            // Only what is about members is refused so, and only people ask for that.
            Message::Zab(zab::Message::Reply { xid, reply: Reply::Refused { why, at } }) => {
                let Some(place) = self.asked.iter().position(|asked| asked.number == xid) else { return };
                let Asked { purpose, .. } = self.asked.remove(place);
                ctx.output(Output::ClientObserved { at });
                self.last_zxid_seen = self.last_zxid_seen.max(at);
                if let Purpose::Person(operation) = purpose {
                    ctx.complete(operation, Completion::Refused(why.words()));
                }
            }
            // It follows no leader, or has not got as far as this client.
            Message::Zab(zab::Message::Reply { .. }) => {
                ctx.close(self.home, CLIENT);
                self.on_disconnected(ctx);
            }
            Message::Resumed { timeout } => self.on_resumed(timeout, ctx),
            Message::Event { path, event_type: what, zxid } => {
                self.last_zxid_seen = self.last_zxid_seen.max(zxid);
                self.on_event(&path, what, ctx);
            }
            Message::Pong => {}
            _ => ctx.expect(false, "a client received a message meant for a server"),
        }
    }

    fn on_answer(&mut self, purpose: Purpose, answer: Body, at: Zxid, ctx: &mut Ctx<'_>) {
        match purpose {
            Purpose::Person(operation) => {
                let completion = match answer {
                    Body::Refused(why) | Body::Aborted { why, .. } => Completion::Refused(why.words()),
                    answer => Completion::Done(Outcome::Tree(answer)),
                };
                ctx.complete(operation, completion);
            }
            Purpose::Session => self.on_opened(&answer, ctx),
            Purpose::Line(id) => self.on_line_answered(id, answer, at, ctx),
            Purpose::Follow(id) => self.on_followed(id, answer, ctx),
            Purpose::Instance => self.on_registered(&answer, ctx),
            // It is there now, whoever made it.
            Purpose::Folder => self.register_again(ctx),
            // Its answer decides what is asked next.
            Purpose::Put(_) | Purpose::Gone => {}
        }
    }

    /// Nobody will answer what was sent: a write may have happened (ConnectionLoss).
    fn abandon(&mut self, ctx: &mut Ctx<'_>) {
        for asked in std::mem::take(&mut self.asked) {
            match asked.purpose {
                _ if !asked.is_sent => self.asked.push(asked),
                Purpose::Person(operation) | Purpose::Put(operation) => {
                    let is_write = asked.call.is_write();
                    let why = "ConnectionLoss";
                    ctx.complete(operation, if is_write { Completion::Unknown(why) } else { Completion::Refused(why) });
                }
                Purpose::Gone => self.asked.push(Asked { is_sent: false, ..asked }),
                // What these want is asked anew when there is a connection.
                Purpose::Session | Purpose::Line(_) | Purpose::Follow(_) | Purpose::Instance | Purpose::Folder => {}
            }
        }
    }

    fn write(&mut self, lock: Word, value: Word, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(Operation::Write { lock: lock.clone(), value: value.clone() });
        let token = self.lines.iter().find(|line| line.name == lock).and_then(Line::token);
        let Some(token) = token else {
            ctx.complete(operation, Completion::Refused("lock not held"));
            return;
        };
        if self.link != Link::Connected && !self.config.goes_on {
            ctx.complete(operation, Completion::Refused("disconnected, so the lock may be lost"));
            return;
        }
        self.newest += 1;
        self.writes.push((self.newest, operation));
        ctx.set_timer(Timer::Write(self.newest), PATIENCE);
        ctx.send(self.config.resource(), Message::Write { number: self.newest, token: token.number(), value });
    }

    fn take_write(&mut self, number: u64) -> Option<OperationId> {
        let place = self.writes.iter().position(|(known, _)| *known == number)?;
        Some(self.writes.remove(place).1)
    }

    fn on_written(&mut self, number: u64, is_accepted: bool, ctx: &mut Ctx<'_>) {
        let Some(operation) = self.take_write(number) else { return };
        ctx.cancel_timer(Timer::Write(number));
        let refused = Completion::Refused("stale fencing token");
        ctx.complete(operation, if is_accepted { Completion::Done(Outcome::Ok) } else { refused });
    }
}
