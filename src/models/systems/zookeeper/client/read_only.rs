//! A read-only client (`canBeReadOnly`) probes the other servers with `isro`, with exponential backoff, and moves to
//! the first read-write server (`SendThread.pingRwServer`).

use sim::{NodeId, Span};

use super::Client;
use super::connection::State;
use crate::message::Message;
use crate::{Ctx, Timer, config};

const MIN_PING_RW_TIMEOUT: Span = Span::millis(100);
const MAX_PING_RW_TIMEOUT: Span = Span::seconds(60);

/// The progress of the search for a read-write server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ReadWriteSearch {
    last_probed: NodeId,
    interval: Span,
}

impl ReadWriteSearch {
    pub fn starting_after(server: NodeId) -> ReadWriteSearch {
        ReadWriteSearch { last_probed: server, interval: MIN_PING_RW_TIMEOUT }
    }
}

impl Client {
    pub(super) fn on_read_only(&mut self, ctx: &mut Ctx<'_>) {
        let server = self.connection.server;
        ctx.note("{0} is connected read-only: {1} has no quorum", [ctx.me().into(), server.into()]);
        ctx.mark_as(config::CONNECTED_READ_ONLY, "connected to {0}, read-only", [server.into()]);
        self.rw_search = ReadWriteSearch::starting_after(server);
        ctx.set_timer(Timer::Isro, MIN_PING_RW_TIMEOUT);
    }

    /// `States.CONNECTEDREADONLY`.
    fn is_connected_read_only(&self) -> bool {
        self.session.is_read_only && self.connection.state == State::Connected
    }

    pub(super) fn ping_rw_server(&mut self, ctx: &mut Ctx<'_>) {
        if !self.is_connected_read_only() {
            return;
        }
        let ReadWriteSearch { last_probed, interval } = &mut self.rw_search;
        *last_probed = ctx.presence().next_present(*last_probed, self.config.zab.server_count());
        *interval = interval.times(2).min(MAX_PING_RW_TIMEOUT);
        ctx.set_timer(Timer::Isro, *interval);
        ctx.send(*last_probed, Message::IsReadOnly);
    }

    pub(super) fn on_isro_reply(&mut self, server: NodeId, is_read_write: bool, ctx: &mut Ctx<'_>) {
        if is_read_write && self.is_connected_read_only() {
            ctx.note("{0} finds read-write server {1} and switches to it", [ctx.me().into(), server.into()]);
            self.connection.rw_server = Some(server);
            self.close_socket(ctx);
        }
    }
}
