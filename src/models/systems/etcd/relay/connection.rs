//! A relay's connections. Like TCP, one stalls while its link is cut and continues if the link heals in time.

use raft::message::CLIENT_CHANNEL;
use sim::{DisconnectReason, NodeId};
use text::Text;

use super::{Output, Relay, emit};
use crate::message::Message;
use crate::{Ctx, Timer, errors};

/// The connection to one member.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Connection {
    pub state: ConnectionState,
    /// The messages that wait for the connection to open, each with the ID of its call or stream.
    queued: Vec<(u64, Message)>,
}

/// The states of a [`Connection`], in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ConnectionState {
    Connecting,
    Ready,
    /// The member sent GOAWAY. The connection is closed when its last call or stream has ended.
    Draining,
}

impl Relay {
    pub(super) fn state(&self, member: NodeId) -> Option<ConnectionState> {
        self.connections.get(&member).map(|connection| connection.state)
    }

    fn is_using(&self, member: NodeId) -> bool {
        self.rpcs.values().any(|rpc| rpc.member == member)
    }

    /// Sends a message of a call or stream, once the connection is open.
    pub(super) fn send(&mut self, member: NodeId, xid: u64, message: Message, ctx: &mut Ctx<'_>) {
        match self.connections.get_mut(&member) {
            Some(Connection { state: ConnectionState::Connecting, queued }) => queued.push((xid, message)),
            Some(_) => ctx.send(member, message),
            None => {
                let queued = vec![(xid, message)];
                self.connections.insert(member, Connection { state: ConnectionState::Connecting, queued });
                ctx.connect(member, CLIENT_CHANNEL);
            }
        }
    }

    /// Cancels a call or stream at the member. Returns false if it had not been sent yet.
    pub(super) fn reset_stream(&mut self, member: NodeId, xid: u64, ctx: &mut Ctx<'_>) -> bool {
        if let Some(Connection { state: ConnectionState::Connecting, queued }) = self.connections.get_mut(&member) {
            queued.retain(|(other, _)| *other != xid);
            return false;
        }
        ctx.send(member, Message::RstStream { xid });
        true
    }

    /// Closes a connection, if there is one. Returns whether it had been open.
    pub(super) fn close(&mut self, member: NodeId, ctx: &mut Ctx<'_>) -> bool {
        let Some(connection) = self.connections.remove(&member) else { return false };
        ctx.close(member, CLIENT_CHANNEL);
        ctx.cancel_timer(Timer::Ping(member));
        connection.state != ConnectionState::Connecting
    }

    pub(super) fn on_connected(&mut self, member: NodeId, ctx: &mut Ctx<'_>) {
        let Some(connection) = self.connections.get_mut(&member) else { return };
        connection.state = ConnectionState::Ready;
        for (_, message) in std::mem::take(&mut connection.queued) {
            ctx.send(member, message);
        }
        ctx.set_timer(Timer::Ping(member), self.config.keepalive_time);
    }

    /// Pings a connection that is in use. The real client's own pings end at the front end, and would not reveal that
    /// the member has dropped the simulated connection during a partition.
    pub(super) fn ping(&self, member: NodeId, ctx: &mut Ctx<'_>) {
        if self.is_using(member) {
            ctx.send(member, Message::Ping);
        }
        ctx.set_timer(Timer::Ping(member), self.config.keepalive_time);
    }

    pub(super) fn on_go_away(&mut self, member: NodeId, ctx: &mut Ctx<'_>) {
        let Some(connection) = self.connections.get_mut(&member) else { return };
        connection.state = ConnectionState::Draining;
        emit(Output::GoAway { member }, ctx);
    }

    pub(super) fn close_drained_connections(&mut self, ctx: &mut Ctx<'_>) {
        let is_drained = |relay: &Relay, member: NodeId| {
            relay.state(member) == Some(ConnectionState::Draining) && !relay.is_using(member)
        };
        while let Some(member) = { self.connections.keys().copied().find(|member| is_drained(self, *member)) } {
            self.close(member, ctx);
        }
    }

    pub(super) fn on_disconnected(&mut self, member: NodeId, reason: DisconnectReason, ctx: &mut Ctx<'_>) {
        let Some(state) = self.state(member) else { return };
        let was_open = state != ConnectionState::Connecting;
        let is_unanswered = !was_open && reason == DisconnectReason::TimedOut;
        // The real client's connection is established already, so its requests wait as they would in a send buffer.
        if is_unanswered && self.is_using(member) {
            return ctx.connect(member, CLIENT_CHANNEL);
        }
        self.close(member, ctx);
        if is_unanswered {
            return;
        }
        let error = if was_open { errors::from_loss(reason) } else { errors::CONNECTION_REFUSED };
        ctx.note("{0}'s connection to {1} ends: {2}", [ctx.me().into(), member.into(), Text::verbatim(error).into()]);
        for rpc in self.take_rpcs(member) {
            rpc.fail(error, was_open, ctx);
        }
        emit(Output::ConnectionLost { member, error }, ctx);
    }
}
