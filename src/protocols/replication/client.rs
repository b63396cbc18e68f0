//! The client: one operation at a time, sent to the server that it believes can answer.
//!
//! A write that was sent and not answered is *unknown*: it may have happened, or may yet. Only one that was never sent,
//! or that a server refused before it was in any log, is *refused*.

use std::collections::{BTreeSet, VecDeque};

use machines::key_value::Op;
use sim::{Completion, Event, NodeId, OperationId, Span};
use text::Text;

use super::config::{Config, Reads};
use super::ghost::Output;
use super::log::Position;
use super::message::{Message, Reply};
use super::node::Ctx;
use super::{Input, Replication, Timer};

/// Operations that wait for their turn; more are turned away.
const QUEUE: usize = 16;
/// How long to wait before another server is tried.
const RETRY: Span = Span::millis(100);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    me: NodeId,
    config: Config,
    /// Where it reads, if any server may be read.
    pub home: NodeId,
    /// Whom it takes for the primary.
    pub primary: NodeId,
    /// The newest position whose effect it knows; kept only in sessions.
    pub session_position: Position,
    pub current: Option<Current>,
    pub queue: VecDeque<Op>,
    linked: BTreeSet<NodeId>,
}

/// The operation under way.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Current {
    pub operation: OperationId,
    pub op: Op,
    pub target: NodeId,
    pub is_sent: bool,
    /// Servers tried so far.
    hops: u16,
}

impl Client {
    pub fn boot(config: Config, me: NodeId) -> Client {
        let ordinal = me.0 - config.servers();
        let home = if config.reads == Reads::Anywhere { NodeId(ordinal % config.servers()) } else { NodeId(0) };
        Client {
            me,
            config,
            home,
            primary: NodeId(0),
            session_position: Position::default(),
            current: None,
            queue: VecDeque::new(),
            linked: BTreeSet::new(),
        }
    }

    pub fn step(&mut self, event: Event<Replication>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Input(Input::Ask(op)) => self.on_ask(op, ctx),
            Event::Input(Input::Use(server)) => self.on_use(server, ctx),
            Event::Input(Input::Cancel) => self.on_cancel(ctx),
            Event::Input(input) => {
                ctx.note(
                    "{0} is a client; `{1}` is a server command",
                    [self.me.into(), Text::verbatim(input.to_string()).into()],
                );
            }
            Event::Message { from, body: Message::Reply { number, reply } } => self.on_reply(from, number, reply, ctx),
            Event::Message { .. } => ctx.expect(false, "a client received a message meant for servers"),
            Event::Connected { peer, .. } => self.on_connected(peer, ctx),
            Event::Disconnected { peer, .. } => self.on_lost(peer, ctx),
            Event::Timer(Timer::Request) => self.on_request_timeout(ctx),
            Event::Timer(Timer::Retry) => self.attempt(ctx),
            Event::Timer(_) | Event::Durable { .. } => {}
        }
    }

    fn on_ask(&mut self, op: Op, ctx: &mut Ctx<'_>) {
        if self.queue.len() >= QUEUE {
            ctx.note(
                "{0} drops `{1}`: its request queue is full",
                [self.me.into(), Text::verbatim(op.to_string()).into()],
            );
            return;
        }
        self.queue.push_back(op);
        self.start(ctx);
    }

    fn on_use(&mut self, server: NodeId, ctx: &mut Ctx<'_>) {
        if server.0 >= self.config.servers() {
            ctx.note("{0} ignores the command: unknown server", [self.me.into()]);
            return;
        }
        self.home = server;
        self.primary = server;
    }

    /// Its process has lost patience. What was sent is not taken back by that: the server answers how it stands.
    fn on_cancel(&mut self, ctx: &mut Ctx<'_>) {
        match &self.current {
            None => ctx.note("{0} has no pending request", [self.me.into()]),
            Some(current) if current.is_sent => {
                ctx.send(current.target, Message::Cancel { number: current.operation.number });
            }
            Some(_) => self.finish(Completion::Failed("cancelled before sending"), ctx),
        }
    }

    fn start(&mut self, ctx: &mut Ctx<'_>) {
        if self.current.is_some() {
            return;
        }
        let Some(op) = self.queue.pop_front() else { return };
        let operation = ctx.invoke(op.clone());
        let reads_home = op.is_read() && self.config.reads == Reads::Anywhere;
        let target = if reads_home { self.home } else { self.primary };
        self.current = Some(Current { operation, op, target, is_sent: false, hops: 0 });
        ctx.set_timer(Timer::Request, self.config.request_timeout);
        self.attempt(ctx);
    }

    fn attempt(&mut self, ctx: &mut Ctx<'_>) {
        let session_position = self.session_position;
        let Some(current) = self.current.as_mut().filter(|current| !current.is_sent) else { return };
        if self.linked.contains(&current.target) {
            current.is_sent = true;
            let (number, op) = (current.operation.number, current.op.clone());
            ctx.send(current.target, Message::Request { number, op, session_position });
        } else {
            ctx.connect(current.target, 0);
        }
    }

    fn on_connected(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        self.linked.insert(peer);
        if self.current.as_ref().is_some_and(|current| current.target == peer) {
            self.attempt(ctx);
        }
    }

    fn on_lost(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        self.linked.remove(&peer);
        let Some(current) = self.current.as_ref().filter(|current| current.target == peer) else { return };
        if current.is_sent && !current.op.is_read() {
            self.primary = self.after(peer);
            self.finish(Completion::Indeterminate("connection lost"), ctx);
        } else {
            ctx.note("{0} cannot reach {1} and tries another server", [self.me.into(), peer.into()]);
            self.turn_to(self.after(peer), ctx);
        }
    }

    fn after(&self, server: NodeId) -> NodeId {
        NodeId((server.0 + 1) % self.config.servers())
    }

    /// Tries another server, in a moment and not for ever.
    fn turn_to(&mut self, target: NodeId, ctx: &mut Ctx<'_>) {
        let limit = 2 * self.config.servers();
        let Some(current) = &mut self.current else { return };
        current.hops += 1;
        if current.hops > limit {
            self.finish(Completion::Failed("no server accepted the request"), ctx);
            return;
        }
        current.target = target;
        current.is_sent = false;
        if !current.op.is_read() || self.config.reads == Reads::Primary {
            self.primary = target;
        }
        ctx.set_timer(Timer::Retry, RETRY);
    }

    fn on_reply(&mut self, from: NodeId, number: u64, reply: Reply, ctx: &mut Ctx<'_>) {
        let Some(current) = self.current.as_ref().filter(|current| current.operation.number == number) else {
            ctx.note("{1} ignores a late response from {0}", [from.into(), self.me.into()]);
            return;
        };
        if matches!(reply, Reply::DoneWithWarning { .. }) {
            ctx.note(
                "{0} gets a warning: its write is committed on {1} but may not be replicated",
                [self.me.into(), from.into()],
            );
        }
        match reply {
            Reply::Done { answer, at } | Reply::DoneWithWarning { answer, at } => {
                if self.config.sessions {
                    self.session_position = at;
                    ctx.output(Output::ClientObserved { position: at });
                }
                self.finish(Completion::Ok(answer), ctx);
            }
            Reply::Redirect { primary: Some(primary) } if current.hops == 0 => {
                if let Some(current) = &mut self.current {
                    (current.target, current.is_sent, current.hops) = (primary, false, 1);
                }
                self.primary = primary;
                self.attempt(ctx);
            }
            Reply::Redirect { primary } => {
                let next = primary.filter(|primary| *primary != from).unwrap_or(self.after(from));
                self.turn_to(next, ctx);
            }
            Reply::Refused(why) => self.finish(Completion::Failed(why.words()), ctx),
            Reply::Indeterminate(why) => {
                self.primary = self.after(from);
                self.finish(Completion::Indeterminate(why.words()), ctx);
            }
            Reply::SessionLost => {
                self.session_position = Position::default();
                ctx.output(Output::SessionEnded);
                self.finish(Completion::Failed("session lost in a failover"), ctx);
            }
        }
    }

    fn on_request_timeout(&mut self, ctx: &mut Ctx<'_>) {
        let Some(current) = &self.current else { return };
        let (target, is_sent) = (current.target, current.is_sent);
        ctx.close(target, 0);
        self.linked.remove(&target);
        self.primary = self.after(target);
        if is_sent {
            self.finish(Completion::Indeterminate("timed out"), ctx);
        } else {
            self.finish(Completion::Failed("timed out connecting to a server"), ctx);
        }
    }

    fn finish(&mut self, completion: Completion<machines::key_value::Response>, ctx: &mut Ctx<'_>) {
        let Some(current) = self.current.take() else { return };
        ctx.cancel_timer(Timer::Request);
        ctx.cancel_timer(Timer::Retry);
        ctx.complete(current.operation, completion);
        self.start(ctx);
    }
}
