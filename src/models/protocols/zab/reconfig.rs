//! Dynamic reconfiguration. A new configuration is a transaction. It, and every proposal made before it commits, needs
//! a quorum of both the old and the new configuration. It takes effect on commit.

use std::collections::BTreeSet;
use std::sync::Arc;

use sim::NodeId;
use text::Text;

use super::change::{Change, ReconfigError};
use super::config;
use super::election::Vote;
use super::leader::Proposal;
use super::log::{Command, Txn};
use super::machine::Machine;
use super::members::{Members, QuorumConfigs};
use super::server::{Ctx, Phase, Server};
use super::zxid::Zxid;

/// A single voter would be a standalone server (`QuorumPeerConfig.isStandaloneEnabled`).
const MIN_VOTERS: usize = 2;

impl<M: Machine> Server<M> {
    /// Leader: turns a reconfig request into a new configuration or an error transaction
    /// (`PrepRequestProcessor.pRequest2Txn`).
    pub fn prepare_reconfig(&mut self, change: &Change, version: Zxid, ctx: &mut Ctx<'_, M>) -> Command<M> {
        match self.next_members(change, version) {
            Ok(next) => {
                let next = Arc::new(next);
                self.journal.set_last_seen_config(&next, ctx);
                Command::Reconfig(next)
            }
            Err(reason) => {
                ctx.note(
                    "{0} rejects `{1}`: {2}",
                    [self.me.into(), Text::verbatim(change).into(), Text::verbatim(reason.as_str()).into()],
                );
                Command::Error(reason)
            }
        }
    }

    fn next_members(&self, change: &Change, version: Zxid) -> Result<Members, ReconfigError> {
        let QuorumConfigs { current, .. } = self.journal.quorum_configs();
        if self.journal.quorum_configs().pending().is_some() {
            return Err(ReconfigError::ReconfigInProgress);
        }
        if change.from.is_some_and(|from| from != current.version) {
            return Err(ReconfigError::BadVersion);
        }
        let next = current.with_change(change, version);
        if !current.is_majority() || next.voters.len() < MIN_VOTERS {
            return Err(ReconfigError::BadArguments);
        }
        if next.has_quorum(&|id| self.is_synced(id)) { Ok(next) } else { Err(ReconfigError::NewConfigNoQuorum) }
    }

    /// Whether a server follows closely enough to count for a new configuration (`Leader.isQuorumSynced`).
    fn is_synced(&self, id: NodeId) -> bool {
        let Phase::Leading(leader) = &self.phase else { return false };
        let handler = leader.learners.get(&id);
        id == self.me
            || handler.is_some_and(|handler| {
                handler.is_forwarding && !handler.is_observer && leader.tick <= handler.ack_deadline_tick
            })
    }

    /// Leader: activates a committed reconfig and returns its designated leader. Returns None for other proposals.
    pub fn commit_reconfig(&mut self, proposal: &Proposal, ctx: &mut Ctx<'_, M>) -> Option<NodeId> {
        let Txn { command: Command::Reconfig(members), .. } = self.journal.log().get(proposal.index)? else {
            return None;
        };
        let members = Arc::clone(members);
        self.process_reconfig(&members, ctx);
        let successor = self.choose_designated_leader(&members, &proposal.acks);
        self.set_designated_leader(successor, ctx);
        Some(successor)
    }

    /// Leader: activates a pending configuration from an earlier epoch, now that a quorum has it
    /// (`Leader.startZkServer`).
    pub fn complete_pending_reconfig(&mut self, ctx: &mut Ctx<'_, M>) {
        let Some(members) = self.journal.quorum_configs().pending().cloned() else { return };
        let Some(new_leader_acks) = self.leader().map(|leader| leader.new_leader_acks.clone()) else { return };
        self.process_reconfig(&members, ctx);
        let successor = self.choose_designated_leader(&members, &new_leader_acks);
        self.set_designated_leader(successor, ctx);
    }

    fn set_designated_leader(&mut self, successor: NodeId, ctx: &mut Ctx<'_, M>) {
        let me = self.me;
        if let Some(leader) = self.leader().filter(|_| successor != me) {
            leader.designated_leader = Some(successor);
            ctx.note(
                "{0} is no longer a voter: it stops committing and designates {1} as the next leader",
                [me.into(), successor.into()],
            );
        }
    }

    /// The leader stays if it is a voter. Otherwise it picks a voter that has acknowledged the reconfig and as many
    /// later proposals as possible (`Leader.getDesignatedLeader`).
    fn choose_designated_leader(&self, members: &Members, acks: &BTreeSet<NodeId>) -> NodeId {
        let Phase::Leading(leader) = &self.phase else { return self.me };
        if members.is_voter(self.me) {
            return self.me;
        }
        let mut candidates: Vec<NodeId> = acks.iter().copied().filter(|id| members.is_voter(*id)).collect();
        let mut best = candidates.first().copied();
        for proposal in &leader.outstanding {
            for voters in proposal.quorum_configs.configurations() {
                candidates.retain(|id| proposal.acks.contains(id) && voters.is_voter(*id));
                best = candidates.first().copied().or(best);
            }
        }
        best.unwrap_or(self.me)
    }

    /// Activates a configuration (`QuorumPeer.processReconfig`). Returns whether it is newer than the current one.
    pub fn process_reconfig(&mut self, members: &Arc<Members>, ctx: &mut Ctx<'_, M>) -> bool {
        let is_newer = self.journal.activate_config(members, ctx);
        if is_newer {
            ctx.mark_as(config::MEMBERS_CHANGED, "voters changed to {0}", [ctx.arg(members)]);
            ctx.note("{0} activates the new configuration with voters {1}", [self.me.into(), ctx.arg(members)]);
        }
        is_newer
    }

    /// Learner: the pending reconfig is committed.
    pub fn on_commit_and_activate(&mut self, zxid: Zxid, leader: NodeId, ctx: &mut Ctx<'_, M>) {
        let members = Arc::clone(&self.journal.quorum_configs().last_seen);
        self.on_commit(zxid, ctx);
        if members.version == zxid {
            self.on_reconfig_committed(&members, leader, ctx);
        }
    }

    pub fn on_inform_and_activate(&mut self, txn: Txn<M>, leader: NodeId, ctx: &mut Ctx<'_, M>) {
        let command = txn.command.clone();
        self.on_inform(txn, ctx);
        if let Command::Reconfig(members) = command {
            self.on_reconfig_committed(&members, leader, ctx);
        }
    }

    /// Learner: activates a configuration. If the leader or its own role changes, it reconnects without an election.
    fn on_reconfig_committed(&mut self, members: &Arc<Members>, leader: NodeId, ctx: &mut Ctx<'_, M>) {
        if !self.process_reconfig(members, ctx) || !self.changes_role(members, leader) {
            return;
        }
        if self.follows(leader) {
            ctx.note("{0} reconnects to leader {1} in its new role", [self.me.into(), leader.into()]);
            self.leave_role(Some(leader), ctx);
        } else {
            self.switch_leader(leader, ctx);
        }
    }

    fn changes_role(&self, members: &Members, leader: NodeId) -> bool {
        matches!(&self.phase, Phase::Learning(learner)
            if learner.leader != leader || learner.is_observer != members.is_observer(self.me))
    }

    pub fn switch_leader(&mut self, successor: NodeId, ctx: &mut Ctx<'_, M>) {
        ctx.mark_as(config::HANDED_OVER, "leadership handed over to {0}", [successor.into()]);
        let template = if successor == self.me {
            "{0} takes over as leader of the new configuration, without an election"
        } else {
            "{0} switches to leader {1} without an election"
        };
        ctx.note(template, [self.me.into(), successor.into()]);
        self.leave_role(Some(successor), ctx);
    }

    /// Leads or follows the designated leader without an election (`QuorumPeer.updateServerState`).
    pub fn join_designated_leader(&mut self, leader: NodeId, ctx: &mut Ctx<'_, M>) {
        self.vote = Vote { leader, zxid: self.last_processed_zxid, epoch: self.journal.current_epoch() };
        if leader == self.me { self.lead(ctx) } else { self.follow_leader(leader, ctx) }
    }

    /// Leader: the configurations to send with NEWLEADER. Before the leader is established, the pending one is sent as
    /// current.
    pub fn configs_for_new_leader(&self) -> QuorumConfigs {
        let QuorumConfigs { current, last_seen } = self.journal.quorum_configs().clone();
        let is_established = matches!(&self.phase, Phase::Leading(leader) if leader.is_established());
        let current = if is_established { current } else { Arc::clone(&last_seen) };
        QuorumConfigs { current, last_seen }
    }

    /// Learner: activates the configuration from NEWLEADER on UPTODATE. Returns whether it stays with its leader.
    pub fn activate_leader_config(&mut self, ctx: &mut Ctx<'_, M>) -> bool {
        let Some((leader, members)) =
            self.learner().and_then(|learner| Some((learner.leader, learner.members.take()?)))
        else {
            return true;
        };
        let stays =
            !self.process_reconfig(&members, ctx) || members.is_voter(leader) && !self.changes_role(&members, leader);
        if !stays {
            self.return_to_looking("the configuration has changed", ctx);
        }
        stays
    }
}
