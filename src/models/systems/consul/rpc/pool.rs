//! Connections to servers (`pool.ConnPool`). Each is a yamux session that carries all requests to one server.
//!
//! Gossip does not affect requests in flight. A request to a silent server ends only when a keep-alive fails, the
//! transport times out, or `rpc_client_timeout` passes.

use sim::{DisconnectReason, Event, NodeId, Span};

use super::{JITTER_FRACTION, RPC_HOLD_TIMEOUT, Rpc, RpcError, RpcResult};
use crate::message::{Frame, Message};
use crate::{Consul, Ctx, Timer, gossip};

/// How long a connection attempt may last (`DefaultDialTimeout`).
const DIAL_TIMEOUT: Span = Span::seconds(10);
/// yamux's `KeepAliveInterval`.
const KEEP_ALIVE_INTERVAL: Span = Span::seconds(30);
/// How long yamux waits for the response to a ping (`ConnectionWriteTimeout`).
const PING_TIMEOUT: Span = Span::seconds(10);

/// The channel on which `from` dials `to`. Two servers can dial each other, so each direction has its own.
pub fn dial_channel(from: NodeId, to: NodeId) -> u8 {
    if from > to { raft::message::CLIENT_CHANNEL } else { gossip::END_CHANNEL }
}

/// A node's outgoing connections, at most one per server, and the attempts in progress on them.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ConnPool {
    /// The timeout of an attempt that is not a blocking query (`rpc_client_timeout`).
    timeout: Span,
    connections: Vec<(NodeId, State)>,
    pending: Vec<PendingAttempt>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum State {
    Dialing,
    Open,
    AwaitingPong,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct PendingAttempt {
    id: u64,
    server: NodeId,
    /// The request, while it waits for the connection.
    unsent: Option<Rpc>,
}

/// The end of one attempt.
pub struct FinishedAttempt {
    pub id: u64,
    pub server: NodeId,
    pub result: RpcResult,
}

fn send(server: NodeId, frame: Frame, ctx: &mut Ctx<'_>) {
    ctx.send(server, Message::Rpc { channel: dial_channel(ctx.me(), server), frame });
}

impl ConnPool {
    pub fn new(timeout: Span) -> ConnPool {
        ConnPool { timeout, connections: Vec::new(), pending: Vec::new() }
    }

    pub fn is_connected(&self, server: NodeId) -> bool {
        self.state(server).is_some_and(|state| state != State::Dialing)
    }

    /// The server that a request was sent to.
    pub fn server_of(&self, id: u64) -> Option<NodeId> {
        self.pending.iter().find(|pending| pending.id == id).map(|pending| pending.server)
    }

    fn state(&self, server: NodeId) -> Option<State> {
        self.connections.iter().find(|(peer, _)| *peer == server).map(|(_, state)| *state)
    }

    /// Changes a connection's state and sets the timer that ends that state.
    fn set_state(&mut self, server: NodeId, state: State, ctx: &mut Ctx<'_>) {
        self.connections.retain(|(peer, _)| *peer != server);
        self.connections.push((server, state));
        let timeout = match state {
            State::Dialing => DIAL_TIMEOUT,
            State::Open => KEEP_ALIVE_INTERVAL,
            State::AwaitingPong => PING_TIMEOUT,
        };
        ctx.set_timer(Timer::KeepAlive(server), timeout);
    }

    /// Starts an attempt, and dials the server if needed. [`ConnPool::step`] returns its result under `id`.
    pub fn call(&mut self, id: u64, server: NodeId, rpc: Rpc, ctx: &mut Ctx<'_>) {
        let timeout = match rpc.query_time() {
            Span::ZERO => self.timeout,
            wait => wait + Span(wait.0 / JITTER_FRACTION) + RPC_HOLD_TIMEOUT,
        };
        ctx.set_timer(Timer::Request(id), timeout);
        if self.state(server).is_none() {
            self.set_state(server, State::Dialing, ctx);
            ctx.connect(server, dial_channel(ctx.me(), server));
        }
        self.pending.push(PendingAttempt { id, server, unsent: Some(rpc) });
        if self.is_connected(server) {
            self.flush(server, ctx);
        }
    }

    /// Discards an attempt without notifying the server.
    pub fn cancel(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        self.pending.retain(|pending| pending.id != id);
        ctx.cancel_timer(Timer::Request(id));
    }

    fn flush(&mut self, server: NodeId, ctx: &mut Ctx<'_>) {
        for pending in self.pending.iter_mut().filter(|pending| pending.server == server) {
            if let Some(rpc) = pending.unsent.take() {
                send(server, Frame::Request { id: pending.id, rpc }, ctx);
            }
        }
    }

    /// Handles an event of an outgoing connection and adds the attempts that it ends to `finished`. Returns any other
    /// event.
    pub fn step(
        &mut self,
        event: Event<Consul>,
        finished: &mut Vec<FinishedAttempt>,
        ctx: &mut Ctx<'_>,
    ) -> Option<Event<Consul>> {
        match event {
            Event::Connected { peer, channel } if channel == dial_channel(ctx.me(), peer) => {
                if self.state(peer) == Some(State::Dialing) {
                    self.set_state(peer, State::Open, ctx);
                    self.flush(peer, ctx);
                }
            }
            Event::Disconnected { peer, channel, reason } if channel == dial_channel(ctx.me(), peer) => {
                match self.state(peer) {
                    // The network's connect timeout stands for one SYN; the dialer keeps trying until its own timeout.
                    Some(State::Dialing) if reason == DisconnectReason::TimedOut => ctx.connect(peer, channel),
                    Some(State::Dialing) => self.close(peer, RpcError::ConnectionRefused, finished, ctx),
                    Some(_) => self.close(peer, RpcError::Eof, finished, ctx),
                    None => {}
                }
            }
            Event::Timer(Timer::KeepAlive(server)) => match self.state(server) {
                Some(State::Dialing) => self.close(server, RpcError::DialTimeout, finished, ctx),
                Some(State::Open) => {
                    self.set_state(server, State::AwaitingPong, ctx);
                    send(server, Frame::Ping, ctx);
                }
                Some(State::AwaitingPong) => {
                    ctx.note("{0} closes its connection to {1}: keepalive timeout", [ctx.me().into(), server.into()]);
                    self.close(server, RpcError::Eof, finished, ctx);
                }
                None => {}
            },
            Event::Message { from, body: Message::Rpc { frame: Frame::Pong, .. } } => {
                if self.state(from) == Some(State::AwaitingPong) {
                    self.set_state(from, State::Open, ctx);
                }
            }
            Event::Message { body: Message::Rpc { frame: Frame::Response { id, response }, .. }, .. } => {
                self.finish(id, Ok(response), finished, ctx);
            }
            Event::Message { body: Message::Rpc { frame: Frame::Error { id, error }, .. }, .. } => {
                self.finish(id, Err(error), finished, ctx);
            }
            Event::Timer(Timer::Request(id)) => {
                let is_unsent = self.pending.iter().any(|pending| pending.id == id && pending.unsent.is_some());
                self.finish(id, Err(if is_unsent { RpcError::DialTimeout } else { RpcError::Deadline }), finished, ctx);
            }
            event => return Some(event),
        }
        None
    }

    fn finish(&mut self, id: u64, result: RpcResult, finished: &mut Vec<FinishedAttempt>, ctx: &mut Ctx<'_>) {
        if let Some(server) = self.server_of(id) {
            self.cancel(id, ctx);
            finished.push(FinishedAttempt { id, server, result });
        }
    }

    /// Closes a connection and fails all of its attempts.
    fn close(&mut self, server: NodeId, error: RpcError, finished: &mut Vec<FinishedAttempt>, ctx: &mut Ctx<'_>) {
        self.connections.retain(|(peer, _)| *peer != server);
        ctx.cancel_timer(Timer::KeepAlive(server));
        ctx.close(server, dial_channel(ctx.me(), server));
        while let Some(id) = self.pending.iter().find(|pending| pending.server == server).map(|pending| pending.id) {
            self.finish(id, Err(error), finished, ctx);
        }
    }
}
