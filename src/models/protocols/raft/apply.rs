//! Applying committed entries to the state machine (§5.3), and membership changes (§6; dissertation, chapter 4).

use sim::NodeId;

use super::ghost::Output;
use super::log::{Command, EntryId, Request};
use super::machine::Machine;
use super::members::{Change, Members};
use super::progress::Progress;
use super::server::{Ctx, Server, ServerState};
use super::{Rules, config};

impl<M: Machine> Server<M> {
    /// Advances the commit index (`raftLog.commitTo`).
    pub(crate) fn commit_to(&mut self, index: u64, ctx: &mut Ctx<'_, M>) {
        ctx.expect(index <= self.log.last_index(), "the commit index is beyond the end of the log");
        self.committed = self.committed.max(index);
    }

    /// Applies the committed entries, and responds to the requests that were waiting for them.
    pub(crate) fn apply(&mut self, ctx: &mut Ctx<'_, M>) {
        while self.applied < self.committed {
            let index = self.applied + 1;
            let (Some(entry), Some(prefix_hash)) = (self.log.get(index).cloned(), self.log.prefix_hash(index)) else {
                break;
            };
            self.applied = index;
            let at = EntryId { term: entry.term, index };
            let response = entry.request.as_ref().map(|request| match &request.command {
                Command::Execute(op) if self.skipped_index != Some(index) => self.machine.apply(op),
                _ => M::Response::default(),
            });
            ctx.output(Output::Applied { at, prefix_hash, digest: self.machine.digest(), response: response.clone() });
            let (Some(request), Some(response)) = (entry.request, response) else { continue };
            self.on_applied(&request, response, at, ctx);
            if let Command::Change(change) = &request.command {
                self.apply_conf_change(change, ctx);
            }
        }
        self.auto_leave_joint(ctx);
        if self.is_leader() {
            self.route_waiting(ctx);
        }
        self.serve_reads(ctx);
    }

    fn apply_conf_change(&mut self, change: &Change, ctx: &mut Ctx<'_, M>) {
        if !self.config.changes_members_on_append {
            self.members = self.members.with_change(change);
        }
        self.trace_change_applied();
        ctx.mark(config::MEMBERS_CHANGED);
        // A removal that is replayed at start-up or while catching up may have been undone by a later entry.
        if self.members.removed.contains(&self.me) && (self.is_leader() || self.lead.is_some() && !self.is_catching_up)
        {
            self.was_removed |= self.members_at(u64::MAX).removed.contains(&self.me);
        }
        self.step_down_if_removed(ctx);
        self.step_down_if_demoted(ctx);
        if !self.config.changes_members_on_append {
            self.switch_to_config(ctx);
        }
    }

    /// The leader leaves a joint configuration once that is applied (`raft.appliedTo` with `AutoLeave`).
    fn auto_leave_joint(&mut self, ctx: &mut Ctx<'_, M>) {
        let ServerState::Leader(leader) = &self.state else { return };
        if self.members.is_joint() && leader.pending_conf_index <= self.applied {
            self.append_own_change(Change::default(), ctx);
            self.broadcast_append(false, ctx);
        }
    }

    /// The configuration after the entries up to `index`.
    pub(crate) fn members_at(&self, index: u64) -> Members {
        let mut members = self.snapshot.members.clone();
        let entries = self
            .log
            .iter_from(self.snapshot.last_included.index + 1)
            .take_while(|(entry_index, _)| *entry_index <= index);
        for request in entries.filter_map(|(_, entry)| entry.request.as_ref()) {
            if let Command::Change(change) = &request.command {
                members = members.with_change(change);
            }
        }
        members
    }

    /// Proposes a membership change on the embedding server's behalf. Returns false if it is not allowed now.
    pub fn propose_own_change(&mut self, change: Change, ctx: &mut Ctx<'_, M>) -> bool {
        let is_allowed = !self.is_transferring() && !self.is_outside_config() && self.allows_change(&change);
        if is_allowed {
            self.append_own_change(change, ctx);
            self.broadcast_append(true, ctx);
            self.flush(ctx);
        }
        is_allowed
    }

    pub(crate) fn append_own_change(&mut self, change: Change, ctx: &mut Ctx<'_, M>) {
        self.append_entry(Some(Request { client: self.me, xid: 0, command: Command::Change(change) }), ctx);
    }

    /// Whether this server is the leader and may append the change now.
    pub(crate) fn allows_change(&self, change: &Change) -> bool {
        let needs_joint = change.0.len() != 1;
        self.is_config_stable()
            && !(needs_joint && self.config.changes_members_on_append)
            && !self.members.with_change(change).voters.is_empty()
    }

    /// hashicorp/raft makes a change wait until the configuration is stable (`configurationChangeChIfStable`).
    pub(crate) fn defers_change(&self) -> bool {
        self.config.rules == Rules::Hashicorp && !self.is_config_stable()
    }

    /// Whether this server is the leader and no membership change is pending.
    ///
    /// If changes take effect when appended, the leader must also have committed an entry of its own term. Otherwise
    /// an earlier leader's uncommitted change could form a disjoint majority (raft-dev, 2015).
    fn is_config_stable(&self) -> bool {
        let ServerState::Leader(leader) = &self.state else { return false };
        let has_no_pending_change = if self.config.changes_members_on_append {
            let has_committed = self.has_committed_in_term() || self.config.bugs.change_before_own_commit;
            leader.pending_conf_index <= self.committed && has_committed
        } else {
            leader.pending_conf_index <= self.applied
        };
        has_no_pending_change && !self.members.is_joint()
    }

    /// Starts replicating to added members and stops replicating to removed ones (`raft.switchToConfig`).
    pub(crate) fn switch_to_config(&mut self, ctx: &mut Ctx<'_, M>) {
        // hashicorp/raft makes one attempt to send a removed server the entry that removes it (`startStopReplication`).
        if self.config.rules == Rules::Hashicorp {
            for id in self.members.removed.clone() {
                self.maybe_send_append(id, false, ctx);
            }
        }
        let ServerState::Leader(leader) = &mut self.state else { return };
        // A new member is probed at once with the last entry (`initProgress`). If the change is being appended, the
        // caller's broadcast probes it.
        let last = self.log.last_index();
        let next = if self.config.changes_members_on_append { last + 1 } else { last.max(1) };
        let members = self.members.all_members();
        leader.followers.retain(|id, _| members.contains(id));
        for id in members.into_iter().filter(|id| *id != self.me) {
            leader.followers.entry(id).or_insert_with(|| Progress::new(next, true, ctx.monotonic()));
        }
        leader.transferee = leader.transferee.filter(|id| self.members.voters.contains(id));
        let has_committed = self.maybe_commit(ctx);
        self.broadcast_append(has_committed, ctx);
    }

    /// Whether every committed entry is applied and the configuration does not include this server.
    pub(crate) fn is_outside_config(&self) -> bool {
        self.applied == self.committed && !self.members.contains(self.me)
    }

    /// A removed leader steps down once a majority has its whole log. Any earlier, the remaining servers might need its
    /// vote and be refused it (dissertation, §4.2.2).
    pub(crate) fn step_down_if_removed(&mut self, ctx: &mut Ctx<'_, M>) {
        let last = self.log.last_index();
        let is_caught_up = |id| self.progress(id).is_some_and(|progress| progress.matched == last);
        if self.is_leader() && self.is_outside_config() && self.members.has_quorum(&is_caught_up) {
            self.become_follower(self.term, None, ctx);
        }
    }

    /// hashicorp/raft's leader steps down once its demotion to a non-voter is committed (`leaderLoop`).
    fn step_down_if_demoted(&mut self, ctx: &mut Ctx<'_, M>) {
        let is_learner = |members: &Members| members.learners.contains(&self.me);
        if self.config.rules == Rules::Hashicorp
            && self.is_leader()
            && is_learner(&self.members)
            && is_learner(&self.members_at(self.applied))
        {
            self.become_follower(self.term, None, ctx);
        }
    }

    /// Whether this process has applied its own removal or was told of it by the leader. False for a spare.
    pub fn was_removed(&self) -> bool {
        self.was_removed
    }

    /// Whether messages from `peer` are rejected because it was removed (`EtcdServer.Process`).
    ///
    /// A server that is added again keeps its ID here, so only a server whose configuration is current rejects it.
    pub(crate) fn rejects_as_removed(&self, peer: NodeId) -> bool {
        let is_current = || {
            let is_only_voter = self.members.is_only_voter(self.me) && self.applied == self.log.last_index();
            (self.config.peer_streams && self.is_leader()) || is_only_voter || self.members.is_forced()
        };
        self.members.removed.contains(&peer) && self.config.rules == Rules::Etcd && is_current()
    }

    pub(crate) fn on_member_removed(&mut self, term: u32, ctx: &mut Ctx<'_, M>) {
        if term >= self.term {
            self.was_removed = true;
            if self.is_leader() && self.is_outside_config() {
                self.become_follower(self.term, None, ctx);
            }
        }
    }
}
