//! A server without a quorum, where that is wanted: it answers reads from what it has, and refuses all else
//! (`ReadOnlyZooKeeperServer`, `ReadOnlyRequestProcessor`). Its sessions are its own, and last as long as their connections.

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

/// An election that takes no longer than this, or a tick, is no reason (`QuorumPeer.run`).
const GRACE: Span = Span::seconds(2);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum ReadOnly {
    #[default]
    No,
    /// It looks for a leader, and may find one soon.
    Waits,
    Serves,
}

impl Server {
    /// After each step: whether there is an election, and how long it has lasted.
    pub(super) fn follow_election(&mut self, ctx: &mut Ctx<'_>) {
        let looks = self.config.read_only && matches!(self.zab.phase, Phase::Looking(_));
        if looks && self.read_only == ReadOnly::No {
            self.read_only = ReadOnly::Waits;
            ctx.set_timer(Timer::ReadOnly, GRACE.max(self.config.zab.tick_time));
        } else if !looks && self.read_only != ReadOnly::No {
            ctx.cancel_timer(Timer::ReadOnly);
            if self.read_only == ReadOnly::Serves {
                for client in self.zab.sessions.keys().copied().collect::<Vec<NodeId>>() {
                    self.hang_up(client, ctx);
                }
            }
            self.read_only = ReadOnly::No;
        }
    }

    pub(super) fn on_no_leader(&mut self, ctx: &mut Ctx<'_>) {
        ctx.note("{0} cannot find a leader and enters read-only mode", [ctx.me().into()]);
        self.read_only = ReadOnly::Serves;
    }

    pub(super) fn on_ask_read_only(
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
            // With it begins what the client sees.
            Call::Op(txn) if let Request::Open { timeout } = txn.request => {
                Reply::Done { answer: Body::ReadOnly { timeout: self.granted(timeout) }, at: Zxid::NONE }
            }
            Call::Op(txn) if txn.request.is_read() => {
                let answer = self.zab.machine.read(&txn);
                if let Some((path, mode)) = txn.request.watched().zip(Mode::left_by(&txn.request, &answer)) {
                    self.watches.add(client, path.clone(), mode);
                }
                Reply::Done { answer, at }
            }
            _ => Reply::Done { answer: Body::Refused(Refusal::NotReadOnly), at },
        };
        ctx.send(client, Message::Zab(zab::Message::Reply { xid, reply }));
    }
}
