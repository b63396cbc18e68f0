//! The member's side of a client's keep-alive stream (`LeaseServer.leaseKeepAlive`). The stream requires a leader,
//! handles one renewal at a time, and ends at the first error.

use sim::NodeId;

use super::Server;
use super::forwarding::{LeaderOp, Origin};
use crate::Ctx;
use crate::message::Message;

/// An open keep-alive stream. A client has at most one.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct KeepAliveStream {
    pub client: NodeId,
    id: u64,
    pub lease: u64,
}

impl Server {
    pub(super) fn on_keep_alive(&mut self, client: NodeId, id: u64, lease: u64, opens: bool, ctx: &mut Ctx<'_>) {
        let origin = Origin::KeepAlive { client };
        if opens {
            self.keep_alives.retain(|stream| stream.client != client);
            self.forwarding.cancel(|other| other == origin);
            match self.check_stream(true) {
                Ok(()) => self.keep_alives.push(KeepAliveStream { client, id, lease }),
                Err(error) => ctx.send(client, Message::StreamError { id, error }),
            }
        }
        // The response to a pending renewal also serves the ones that queue behind it.
        let is_open = self.keep_alives.contains(&KeepAliveStream { client, id, lease });
        if is_open && !self.forwarding.is_pending(origin) {
            self.call_leader(origin, LeaderOp::Renew(lease), ctx);
        }
    }

    pub(super) fn end_keep_alive(&mut self, client: NodeId, error: &'static str, ctx: &mut Ctx<'_>) {
        let Some(position) = self.keep_alives.iter().position(|stream| stream.client == client) else { return };
        let stream = self.keep_alives.remove(position);
        self.forwarding.cancel(|origin| origin == Origin::KeepAlive { client });
        ctx.send(client, Message::StreamError { id: stream.id, error });
    }
}
