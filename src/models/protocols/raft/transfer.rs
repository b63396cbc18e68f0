//! Leadership transfer (dissertation, §3.10) and orderly shutdown.

use std::cmp::Reverse;

use sim::NodeId;

use super::machine::Machine;
use super::message::Message;
use super::server::{Ctx, Server, ServerState};
use super::{Rules, Timer, config};

impl<M: Machine> Server<M> {
    /// Whether this server is the leader and is waiting for its transferee to take over.
    pub fn is_transferring(&self) -> bool {
        matches!(&self.state, ServerState::Leader(leader) if leader.transferee.is_some())
    }

    /// Starts a transfer to `to`, which is aborted after one election timeout. A follower forwards the request.
    /// A transfer to the leader itself aborts the pending one (`stepLeader`).
    pub fn start_leader_transfer(&mut self, to: NodeId, ctx: &mut Ctx<'_, M>) {
        let ServerState::Leader(leader) = &mut self.state else {
            if let Some(leader) = self.lead {
                self.send(leader, Message::TransferLeader { to });
            }
            return;
        };
        if to == self.me {
            leader.transferee = None;
            return;
        }
        if !self.members.voters.contains(&to) || leader.transferee == Some(to) {
            return;
        }
        leader.transferee = Some(to);
        // etcd uses one counter, `electionElapsed`, for CheckQuorum and for the transfer.
        let timer = if self.config.rules == Rules::Etcd { Timer::CheckQuorum } else { Timer::Transfer };
        ctx.set_timer(timer, self.config.election_timeout);
        self.note_transfer(to, ctx);
        self.maybe_send_timeout_now(to);
        self.maybe_send_append(to, true, ctx);
    }

    fn note_transfer(&self, to: NodeId, ctx: &mut Ctx<'_, M>) {
        ctx.note("{0} starts transferring leadership to {1}", [self.me.into(), to.into()]);
        ctx.mark_as(config::TRANSFER_STARTED, "leadership transfer to {0} started", [to.into()]);
    }

    /// Tells the transferee to campaign once it has the whole log.
    pub(crate) fn maybe_send_timeout_now(&mut self, to: NodeId) {
        let ServerState::Leader(leader) = &self.state else { return };
        if leader.transferee == Some(to) && self.progress(to).is_some_and(|peer| peer.matched == self.log.last_index())
        {
            self.send(to, Message::TimeoutNow { term: self.term });
        }
    }

    pub(crate) fn abort_leader_transfer(&mut self) {
        if let ServerState::Leader(leader) = &mut self.state {
            leader.transferee = None;
        }
    }

    /// Gives up leadership before a shutdown. Returns the transferee, or `None` if this server is not the leader or has
    /// no candidate.
    ///
    /// Under [`Rules::Jraft`] the leader sends `TimeoutNow` and steps down at once (`NodeImpl.shutdown`), so the caller
    /// can exit. Under the other rules it should keep running until `lead` is another server.
    pub fn transfer_leadership(&mut self, ctx: &mut Ctx<'_, M>) -> Option<NodeId> {
        let to = self.pick_transferee()?;
        if self.config.rules == Rules::Jraft {
            self.note_transfer(to, ctx);
            ctx.send(to, Message::TimeoutNow { term: self.term });
            self.become_follower(self.term, None, ctx);
        } else {
            self.start_leader_transfer(to, ctx);
        }
        self.flush(ctx);
        Some(to)
    }

    /// The etcd server picks the voter that has been connected longest (`longestConnected`). The others pick the most
    /// up-to-date voter (`pickServer`, `findTheNextCandidate`).
    fn pick_transferee(&self) -> Option<NodeId> {
        let voters = self.members.voters.iter().filter_map(|id| Some((*id, self.progress(*id)?)));
        if self.config.peer_streams {
            voters.filter_map(|(id, _)| Some((self.active_since(id)?, id))).min().map(|(_, id)| id)
        } else {
            voters.max_by_key(|(id, peer)| (peer.matched, peer.recent_active, Reverse(*id))).map(|(id, _)| id)
        }
    }

    /// SIGTERM in `system raft`. A leader waits for its successor for up to one request timeout (`EtcdServer.Stop`).
    pub(crate) fn on_stop(&mut self, ctx: &mut Ctx<'_, M>) {
        if self.is_stopping {
            return;
        }
        self.is_stopping = self.transfer_leadership(ctx).is_some() && self.is_leader();
        if self.is_stopping {
            ctx.set_timer(Timer::Stop, self.config.server_timeout);
        } else {
            ctx.exit();
        }
    }
}
