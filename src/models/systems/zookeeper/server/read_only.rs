//! Read-only mode: a server without a quorum serves reads and rejects everything else (`ReadOnlyZooKeeperServer`,
//! `ReadOnlyRequestProcessor`). Its sessions are local and end with their connections.

use machines::Machine;
use sim::{NodeId, Span};
use zab::message::Reply;
use zab::server::Phase;
use zab::{Call, Zxid};

use super::Server;
use super::reads::{ServedRead, update_watches};
use crate::message::Message;
use crate::tree::{DataTree, ErrorCode, Request, Response};
use crate::{Ctx, Timer};

/// Read-only mode starts after an election has lasted this long, or one tick if that is longer (`QuorumPeer.run`).
const GRACE_PERIOD: Span = Span::seconds(2);

/// Whether a server without a quorum serves reads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum ReadOnlyMode {
    #[default]
    Off,
    /// An election is running, and the grace period has not ended.
    Pending,
    Serving,
}

impl Server {
    /// After each step: enters or leaves read-only mode as elections start and end.
    pub(super) fn update_read_only(&mut self, ctx: &mut Ctx<'_>) {
        let is_looking = self.config.read_only && matches!(self.zab.phase, Phase::Looking(_));
        if is_looking && self.read_only == ReadOnlyMode::Off {
            self.read_only = ReadOnlyMode::Pending;
            ctx.set_timer(Timer::ReadOnly, GRACE_PERIOD.max(self.config.zab.tick_time));
        } else if !is_looking && self.read_only != ReadOnlyMode::Off {
            ctx.cancel_timer(Timer::ReadOnly);
            if self.read_only == ReadOnlyMode::Serving {
                for client in self.zab.sessions.keys().copied().collect::<Vec<NodeId>>() {
                    self.close_connection(client, ctx);
                }
            }
            self.read_only = ReadOnlyMode::Off;
        }
    }

    pub(super) fn enter_read_only(&mut self, ctx: &mut Ctx<'_>) {
        ctx.note("{0} cannot find a leader and enters read-only mode", [ctx.me().into()]);
        self.read_only = ReadOnlyMode::Serving;
    }

    pub(super) fn on_read_only_request(
        &mut self,
        client: NodeId,
        xid: u64,
        call: Call<DataTree>,
        last_zxid_seen: Zxid,
        ctx: &mut Ctx<'_>,
    ) {
        let at = self.zab.applied.zxid;
        let reply = match call {
            _ if last_zxid_seen > at => Reply::ServerBehind,
            // A read-only session starts without a zxid.
            Call::Op(txn) if let Request::CreateSession { timeout } = *txn.request => Reply::Done {
                response: Response::ReadOnly { timeout: self.config.negotiated_timeout(timeout) },
                at: Zxid::ZERO,
            },
            Call::Op(txn) if txn.request.is_read() => {
                let response = self.zab.machine.read(&txn);
                let read = ServedRead { client, xid, request: &txn.request, response: &response };
                update_watches(&read, &mut self.watches, &self.config, ctx);
                Reply::Done { response, at }
            }
            _ => Reply::Done { response: Response::Refused(ErrorCode::NotReadOnly), at },
        };
        ctx.send(client, Message::Zab(zab::Message::Reply { xid, reply }));
    }
}
