//! The client: runs one operation at a time, follows redirects and fails over to the next server.
//!
//! A write that was sent but got no response is *indeterminate*: it may have been applied, or may be applied later. A
//! write has *failed* only if it was never sent, or if a server rejected it before logging it.

use std::collections::{BTreeSet, VecDeque};

use machines::key_value::Op;
use sim::{Completion, Event, NodeId, OperationId, Span};
use text::Text;

use super::config::{Config, ReadRouting};
use super::ghost::Output;
use super::log::Position;
use super::message::{Message, Reply};
use super::node::Ctx;
use super::{Input, Replication, Timer};

/// Operations beyond this limit are dropped.
const MAX_QUEUED_OPERATIONS: usize = 16;
/// The delay before trying another server.
const RETRY_DELAY: Span = Span::millis(100);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    me: NodeId,
    config: Config,
    /// The server that reads go to with `reads anywhere`.
    pub read_server: NodeId,
    /// The server presumed to be the primary.
    pub primary: NodeId,
    /// The newest log position that this client has observed. Stays at zero without sessions.
    pub session_position: Position,
    pub pending: Option<PendingRequest>,
    pub queue: VecDeque<Op>,
    connected_peers: BTreeSet<NodeId>,
}

/// The operation in progress.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PendingRequest {
    pub operation: OperationId,
    pub op: Op,
    pub target: NodeId,
    pub is_sent: bool,
    /// The number of times the request has been sent on to another server.
    attempts: u16,
}

impl Client {
    pub fn boot(config: Config, me: NodeId) -> Client {
        let ordinal = me.0 - config.server_count();
        let read_server =
            if config.reads == ReadRouting::Anywhere { NodeId(ordinal % config.server_count()) } else { NodeId(0) };
        Client {
            me,
            config,
            read_server,
            primary: NodeId(0),
            session_position: Position::default(),
            pending: None,
            queue: VecDeque::new(),
            connected_peers: BTreeSet::new(),
        }
    }

    pub fn step(&mut self, event: Event<Replication>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Input(Input::Execute(op)) => self.on_operation(op, ctx),
            Event::Input(Input::UseServer(server)) => self.on_use(server, ctx),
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
            Event::Timer(Timer::Retry) => self.try_send(ctx),
            Event::Timer(_) | Event::Durable { .. } => {}
        }
    }

    fn on_operation(&mut self, op: Op, ctx: &mut Ctx<'_>) {
        if self.queue.len() >= MAX_QUEUED_OPERATIONS {
            ctx.note(
                "{0} drops `{1}`: its request queue is full",
                [self.me.into(), Text::verbatim(op.to_string()).into()],
            );
            return;
        }
        self.queue.push_back(op);
        self.start_next(ctx);
    }

    fn on_use(&mut self, server: NodeId, ctx: &mut Ctx<'_>) {
        if server.0 >= self.config.server_count() {
            ctx.note("{0} ignores the command: unknown server", [self.me.into()]);
            return;
        }
        self.read_server = server;
        self.primary = server;
    }

    /// Cancels the pending request. One that was already sent is not undone: the server responds with its outcome.
    fn on_cancel(&mut self, ctx: &mut Ctx<'_>) {
        match &self.pending {
            None => ctx.note("{0} has no pending request", [self.me.into()]),
            Some(pending) if pending.is_sent => {
                ctx.send(pending.target, Message::Cancel { number: pending.operation.number });
            }
            Some(_) => self.finish(Completion::Failed("cancelled before sending"), ctx),
        }
    }

    fn start_next(&mut self, ctx: &mut Ctx<'_>) {
        if self.pending.is_some() {
            return;
        }
        let Some(op) = self.queue.pop_front() else { return };
        let operation = ctx.invoke(op.clone());
        let uses_read_server = op.is_read() && self.config.reads == ReadRouting::Anywhere;
        let target = if uses_read_server { self.read_server } else { self.primary };
        self.pending = Some(PendingRequest { operation, op, target, is_sent: false, attempts: 0 });
        ctx.set_timer(Timer::Request, self.config.request_timeout);
        self.try_send(ctx);
    }

    /// Sends the pending request, or first connects to its target.
    fn try_send(&mut self, ctx: &mut Ctx<'_>) {
        let session_position = self.session_position;
        let Some(pending) = self.pending.as_mut().filter(|pending| !pending.is_sent) else { return };
        if self.connected_peers.contains(&pending.target) {
            pending.is_sent = true;
            let (number, op) = (pending.operation.number, pending.op.clone());
            ctx.send(pending.target, Message::Request { number, op, session_position });
        } else {
            ctx.connect(pending.target, 0);
        }
    }

    fn on_connected(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        self.connected_peers.insert(peer);
        if self.pending.as_ref().is_some_and(|pending| pending.target == peer) {
            self.try_send(ctx);
        }
    }

    fn on_lost(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        self.connected_peers.remove(&peer);
        let Some(pending) = self.pending.as_ref().filter(|pending| pending.target == peer) else { return };
        if pending.is_sent && !pending.op.is_read() {
            self.primary = self.next_server(peer);
            self.finish(Completion::Indeterminate("connection lost"), ctx);
        } else {
            ctx.note("{0} cannot reach {1} and tries another server", [self.me.into(), peer.into()]);
            self.retry_with(self.next_server(peer), ctx);
        }
    }

    fn next_server(&self, server: NodeId) -> NodeId {
        NodeId((server.0 + 1) % self.config.server_count())
    }

    /// Retries on `target` after a delay. Fails the request once every server has been tried twice.
    fn retry_with(&mut self, target: NodeId, ctx: &mut Ctx<'_>) {
        let limit = 2 * self.config.server_count();
        let Some(pending) = &mut self.pending else { return };
        pending.attempts += 1;
        if pending.attempts > limit {
            self.finish(Completion::Failed("no server accepted the request"), ctx);
            return;
        }
        pending.target = target;
        pending.is_sent = false;
        if !pending.op.is_read() || self.config.reads == ReadRouting::Primary {
            self.primary = target;
        }
        ctx.set_timer(Timer::Retry, RETRY_DELAY);
    }

    fn on_reply(&mut self, from: NodeId, number: u64, reply: Reply, ctx: &mut Ctx<'_>) {
        let Some(pending) = self.pending.as_ref().filter(|pending| pending.operation.number == number) else {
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
            Reply::Redirect { primary: Some(primary) } if pending.attempts == 0 => {
                if let Some(pending) = &mut self.pending {
                    (pending.target, pending.is_sent, pending.attempts) = (primary, false, 1);
                }
                self.primary = primary;
                self.try_send(ctx);
            }
            Reply::Redirect { primary } => {
                let next = primary.filter(|primary| *primary != from).unwrap_or(self.next_server(from));
                self.retry_with(next, ctx);
            }
            Reply::Refused(reason) => self.finish(Completion::Failed(reason.message()), ctx),
            Reply::Indeterminate(reason) => {
                self.primary = self.next_server(from);
                self.finish(Completion::Indeterminate(reason.message()), ctx);
            }
            Reply::SessionLost => {
                self.session_position = Position::default();
                ctx.output(Output::SessionEnded);
                self.finish(Completion::Failed("session lost in a failover"), ctx);
            }
        }
    }

    fn on_request_timeout(&mut self, ctx: &mut Ctx<'_>) {
        let Some(pending) = &self.pending else { return };
        let (target, is_sent) = (pending.target, pending.is_sent);
        ctx.close(target, 0);
        self.connected_peers.remove(&target);
        self.primary = self.next_server(target);
        if is_sent {
            self.finish(Completion::Indeterminate("timed out"), ctx);
        } else {
            self.finish(Completion::Failed("timed out connecting to a server"), ctx);
        }
    }

    fn finish(&mut self, completion: Completion<machines::key_value::Response>, ctx: &mut Ctx<'_>) {
        let Some(pending) = self.pending.take() else { return };
        ctx.cancel_timer(Timer::Request);
        ctx.cancel_timer(Timer::Retry);
        ctx.complete(pending.operation, completion);
        self.start_next(ctx);
    }
}
