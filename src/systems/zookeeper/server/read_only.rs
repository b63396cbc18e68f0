//! Read-only mode: a server without a quorum serves reads and rejects everything else (`ReadOnlyZooKeeperServer`,
//! `ReadOnlyRequestProcessor`). Its sessions are local and end with their connections.

use machines::Machine;
use sim::{NodeId, Span};
use zab::message::Reply;
use zab::server::Phase;
use zab::{Call, Zxid};

use super::Server;
use crate::message::Message;
use crate::tree::{Body, Refusal, Request, Tree};
use crate::watches::Mode;
use crate::{Ctx, Timer};

/// Read-only mode starts after an election has lasted this long, or one tick if that is longer (`QuorumPeer.run`).
const GRACE: Span = Span::seconds(2);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum ReadOnly {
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
        if is_looking && self.read_only == ReadOnly::Off {
            self.read_only = ReadOnly::Pending;
            ctx.set_timer(Timer::ReadOnly, GRACE.max(self.config.zab.tick_time));
        } else if !is_looking && self.read_only != ReadOnly::Off {
            ctx.cancel_timer(Timer::ReadOnly);
            if self.read_only == ReadOnly::Serving {
                for client in self.zab.sessions.keys().copied().collect::<Vec<NodeId>>() {
                    self.close_connection(client, ctx);
                }
            }
            self.read_only = ReadOnly::Off;
        }
    }

    pub(super) fn on_no_leader(&mut self, ctx: &mut Ctx<'_>) {
        ctx.note("{0} cannot find a leader and enters read-only mode", [ctx.me().into()]);
        self.read_only = ReadOnly::Serving;
    }

    pub(super) fn on_read_only_request(
        &mut self,
        client: NodeId,
        xid: u64,
        call: Call<Tree>,
        last_zxid_seen: Zxid,
        ctx: &mut Ctx<'_>,
    ) {
        let at = self.zab.applied.zxid;
        let reply = match call {
            _ if last_zxid_seen > at => Reply::ServerBehind,
            // A read-only session starts without a zxid.
            Call::Op(txn) if let Request::Open { timeout } = txn.request => Reply::Done {
                response: Body::ReadOnly { timeout: self.config.granted_timeout(timeout) },
                at: Zxid::ZERO,
            },
            Call::Op(txn) if txn.request.is_read() => {
                let answer = self.zab.machine.read(&txn);
                if let Some((path, mode)) = txn.request.watched().zip(Mode::set_by(&txn.request, &answer)) {
                    self.watches.add(client, path.clone(), mode);
                }
                Reply::Done { response: answer, at }
            }
            _ => Reply::Done { response: Body::Refused(Refusal::NotReadOnly), at },
        };
        ctx.send(client, Message::Zab(zab::Message::Reply { xid, reply }));
    }
}
