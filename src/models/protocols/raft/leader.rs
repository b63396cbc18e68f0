//! The leader's side of log replication (§5.3) and the commit rule (§5.4.2).

use std::sync::Arc;

use litemap::LiteMap;
use sim::{NodeId, Time};
use text::Text;

use super::ghost::Output;
use super::log::{Command, Entry, EntryId, Request};
use super::machine::Machine;
use super::message::Message;
use super::progress::{Progress, ProgressState};
use super::reads::ReadOnly;
use super::server::{Ctx, Server, ServerState};
use super::{RequestError, Rules, Timer, config};

/// Volatile state on leaders (Figure 2).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Leader {
    pub followers: LiteMap<NodeId, Progress>,
    /// The leader's own match index: the last entry on its disk.
    pub own_match: u64,
    /// The target of the leadership transfer in progress.
    pub transferee: Option<NodeId>,
    /// An upper bound on the index of the latest membership change in the log (`pendingConfIndex`).
    pub(crate) pending_conf_index: u64,
    pub(crate) read_only: ReadOnly,
}

impl<M: Machine> Server<M> {
    pub(crate) fn become_leader(&mut self, ctx: &mut Ctx<'_, M>) {
        self.reset(self.term, ctx);
        ctx.cancel_timer(Timer::Election);
        self.lead = Some(self.me);
        let last = self.log.last();
        let peers = self.members.all_members().into_iter().filter(|id| *id != self.me);
        self.state = ServerState::Leader(Leader {
            followers: peers.map(|id| (id, Progress::new(last.index + 1, false, ctx.monotonic()))).collect(),
            own_match: last.index,
            transferee: None,
            pending_conf_index: last.index,
            read_only: ReadOnly::default(),
        });
        self.trace_state("BecomeLeader");
        ctx.set_timer(Timer::Heartbeat, self.config.heartbeat_interval);
        self.arm_check_quorum(ctx);
        ctx.note("{0} wins the election and becomes leader for term {1}", [self.me.into(), self.term.into()]);
        if self.members.is_forced() {
            ctx.output(Output::Recovered { last });
        }
        ctx.output(Output::BecameLeader { term: self.term, log: self.log.clone() });
        ctx.mark_as(config::ELECTED, "elected leader for term {0}", [self.term.into()]);
        // The no-op entry lets the leader commit the entries of earlier terms (§8).
        if !self.config.bugs.commit_of_old_terms && !self.config.bugs.change_before_own_commit {
            self.append_entry(None, ctx);
        }
        self.append_forced_changes(ctx);
        self.broadcast_append(true, ctx);
        self.on_new_leader(self.me, ctx);
    }

    /// The leader's view of a follower's log. `None` on other servers and for non-members.
    pub fn progress(&self, id: NodeId) -> Option<&Progress> {
        let ServerState::Leader(leader) = &self.state else { return None };
        leader.followers.get(&id)
    }

    pub(crate) fn has_committed_in_term(&self) -> bool {
        self.log.term_at(self.committed) == Some(self.term)
    }

    /// Appends an entry and returns its index. The leader counts its own copy only after fsync.
    pub(crate) fn append_entry(&mut self, request: Option<Request<M>>, ctx: &mut Ctx<'_, M>) -> u64 {
        let term = self.term;
        if let Some(Request { command: Command::Change(change), .. }) = &request {
            self.trace_change_proposed(change);
            if let ServerState::Leader(leader) = &mut self.state {
                leader.pending_conf_index = self.log.last_index() + 1;
            }
        } else {
            self.trace_state("Replicate");
        }
        let index = self.push_entry(Entry { term, request: request.map(Arc::new) }, ctx);
        self.send_after_sync(self.me, Message::AppResp { term, index, hint: None });
        index
    }

    /// Appends and replicates a proposal on the leader, and returns its index (`stepLeader`, `MsgProp`).
    pub(crate) fn propose(&mut self, request: Request<M>, ctx: &mut Ctx<'_, M>) -> Result<u64, RequestError> {
        let is_etcd = self.config.rules == Rules::Etcd;
        let args = || [self.me.into(), Text::verbatim(request.label()).into()];
        if self.is_transferring() {
            ctx.note("{0} is transferring leadership and drops `{1}`", args());
            return Err(if is_etcd { RequestError::ProposalDropped } else { RequestError::TransferInProgress });
        }
        if self.is_outside_config() {
            ctx.note("{0} was removed from the cluster and drops `{1}`", args());
            return Err(if is_etcd { RequestError::ProposalDropped } else { RequestError::NotLeader });
        }
        let is_refused = matches!(&request.command, Command::Change(change) if !self.allows_change(change));
        if is_refused {
            ctx.note(
                "{0} ignores a membership change: another is pending, or this one is not allowed",
                [self.me.into()],
            );
            if !is_etcd {
                return Err(RequestError::ProposalDropped);
            }
        }
        // etcd's library replaces a refused change with an empty entry.
        let index = self.append_entry((!is_refused).then_some(request), ctx);
        self.broadcast_append(true, ctx);
        Ok(index)
    }

    pub(crate) fn broadcast_append(&mut self, send_if_empty: bool, ctx: &mut Ctx<'_, M>) {
        let mut position = 0;
        while let ServerState::Leader(leader) = &self.state
            && let Some((&id, _)) = leader.followers.get_indexed(position)
        {
            self.maybe_send_append(id, send_if_empty, ctx);
            position += 1;
        }
    }

    /// Sends the follower's next entries, or a snapshot if they are compacted. Returns whether anything was sent.
    pub(crate) fn maybe_send_append(&mut self, to: NodeId, send_if_empty: bool, ctx: &mut Ctx<'_, M>) -> bool {
        let ServerState::Leader(leader) = &mut self.state else { return false };
        let Some(progress) = leader.followers.get_mut(&to).filter(|peer| !peer.is_paused()) else { return false };
        let prev_index = progress.next - 1;
        let Some(prev_term) = self.log.term_at(prev_index) else { return self.maybe_send_snapshot(to, ctx) };
        let is_full = progress.state == ProgressState::Replicate && progress.is_full(self.config.max_inflight_messages);
        let limit = if is_full { 0 } else { self.config.max_append_entries };
        let count = limit.min(self.log.last_index() - prev_index) as usize;
        if count == 0 && !send_if_empty {
            return false;
        }
        let mut entries = Vec::with_capacity(count);
        entries.extend(self.log.iter_from(prev_index + 1).take(count).map(|(_, entry)| entry.clone()));
        progress.sent_entries(entries.len() as u64, self.config.max_inflight_messages);
        progress.sent_commit = self.committed;
        let prev = EntryId { term: prev_term, index: prev_index };
        self.send(to, Message::App { term: self.term, prev, entries, commit: self.committed });
        true
    }

    pub(crate) fn on_append_resp(&mut self, from: NodeId, index: u64, hint: Option<EntryId>, ctx: &mut Ctx<'_, M>) {
        let first_index = self.log.base().index + 1;
        let ServerState::Leader(leader) = &mut self.state else { return };
        if from == self.me {
            leader.own_match = leader.own_match.max(index);
            if self.maybe_commit(ctx) {
                self.broadcast_append(true, ctx);
            }
            return;
        }
        let Some(progress) = leader.followers.get_mut(&from) else { return };
        progress.recent_active = true;
        if self.config.rules != Rules::Jraft {
            progress.last_contact = ctx.monotonic();
        }
        if let Some(hint) = hint {
            return self.on_rejection(from, index, hint, ctx);
        }
        // After an unsafe recovery, a follower can have committed entries that the leader does not have. (The
        // seeded bug has the same effect, and there the leader trusts the response, as etcd's library would.)
        if index > self.log.last_index() && !self.config.bugs.vote_without_log_check {
            return;
        }
        let ends_probe = progress.matched == index && progress.state == ProgressState::Probe;
        if !progress.maybe_update(index) && !ends_probe {
            return;
        }
        match progress.state {
            ProgressState::Replicate => progress.free_inflight(index),
            ProgressState::Snapshot(_) if progress.matched + 1 < first_index => {}
            ProgressState::Probe | ProgressState::Snapshot(_) => progress.become_replicate(),
        }
        let can_bump_commit = progress.can_bump_commit(self.committed);
        if self.maybe_commit(ctx) {
            self.broadcast_append(true, ctx);
        } else if can_bump_commit {
            self.maybe_send_append(from, true, ctx);
        }
        while self.maybe_send_append(from, false, ctx) {}
        self.maybe_send_timeout_now(from);
        self.step_down_if_removed(ctx);
    }

    /// Probes further back in the log of a follower that has rejected the append at `index`, or a heartbeat.
    ///
    /// etcd-io/raft never goes back beyond the match index. The other two libraries do, and so refill a follower that
    /// has lost its disk (`replicateTo`, `Replicator.onAppendEntriesReturned`).
    fn on_rejection(&mut self, from: NodeId, index: u64, hint: EntryId, ctx: &mut Ctx<'_, M>) {
        let ServerState::Leader(leader) = &mut self.state else { return };
        let Some(progress) = leader.followers.get_mut(&from) else { return };
        if self.config.rules != Rules::Etcd && progress.is_probing_match_index(index) {
            progress.matched = 0;
            ctx.note(
                "{1} no longer has entry {2}, which it had acknowledged; {0} sends it the missing entries again",
                [self.me.into(), from.into(), index.into()],
            );
        }
        let is_replicating = progress.state == ProgressState::Replicate;
        let hint = if hint.term > 0 { self.log.find_conflict_by_term(hint.index, hint.term) } else { hint };
        let should_probe = if index == 0 { is_replicating } else { progress.maybe_decrease_to(index, hint.index) };
        if should_probe {
            if is_replicating {
                progress.become_probe();
            }
            self.maybe_send_append(from, true, ctx);
        }
    }

    /// Advances the commit index if it can, and returns whether it did.
    pub(crate) fn maybe_commit(&mut self, ctx: &mut Ctx<'_, M>) -> bool {
        let committable = self.committable_index();
        if let Some(index) = committable {
            self.commit_to(index, ctx);
        }
        self.trace_state("Commit");
        let Some(index) = committable else { return false };
        let entry_id = EntryId { term: self.log.term_at(index).unwrap_or_default(), index };
        let prefix_hash = self.log.prefix_hash(index).unwrap_or_default();
        ctx.output(Output::Committed { entry_id, prefix_hash, members: Box::new(self.members.clone()) });
        ctx.mark_as(config::COMMITTED, "committed up to index {0}", [index.into()]);
        self.release_pending_read_index(ctx);
        true
    }

    /// The highest uncommitted index that a majority has on disk, if its entry is from the current term (§5.4.2).
    fn committable_index(&self) -> Option<u64> {
        let ServerState::Leader(leader) = &self.state else { return None };
        let bugs = self.config.bugs;
        let matched =
            |id| if id == self.me { leader.own_match } else { self.progress(id).map_or(0, |peer| peer.matched) };
        let index = if bugs.commit_without_quorum { leader.own_match } else { self.members.quorum_value(&matched) };
        let is_current = self.log.term_at(index) == Some(self.term) || bugs.commit_of_old_terms;
        (index > self.committed && is_current).then_some(index)
    }

    pub(crate) fn on_heartbeat_timer(&mut self, ctx: &mut Ctx<'_, M>) {
        ctx.set_timer(Timer::Heartbeat, self.config.heartbeat_interval);
        self.broadcast_heartbeat(ctx.monotonic());
        self.sync_commit_index(ctx);
    }

    /// A heartbeat has no consistency check, so its commit index is capped at the follower's match index.
    pub(crate) fn broadcast_heartbeat(&mut self, now: Time) {
        let ServerState::Leader(leader) = &mut self.state else { return };
        let (term, reads) = (self.term, leader.read_only.heartbeat_context());
        for (_, progress) in leader.followers.iter_mut() {
            let matched = if self.config.bugs.commit_beyond_match { u64::MAX } else { progress.matched };
            progress.sent_commit = self.committed.min(matched);
        }
        let mut position = 0;
        while let ServerState::Leader(leader) = &self.state
            && let Some((&id, progress)) = leader.followers.get_indexed(position)
        {
            self.send(id, Message::Heartbeat { term, commit: progress.sent_commit, reads, sent: now });
            position += 1;
        }
    }

    pub(crate) fn on_heartbeat_resp(&mut self, from: NodeId, reads: u64, sent: Time, ctx: &mut Ctx<'_, M>) {
        let last = self.log.last_index();
        let ServerState::Leader(leader) = &mut self.state else { return };
        let Some(progress) = leader.followers.get_mut(&from) else { return };
        // SOFAJRaft's lease starts when the heartbeat was sent (`lastRpcSendTimestamp`), which makes lease reads safe.
        let contact = if self.config.rules == Rules::Jraft { sent } else { ctx.monotonic() };
        progress.last_contact = progress.last_contact.max(contact);
        progress.recent_active = true;
        progress.flow_paused = false;
        if progress.matched < last || progress.state == ProgressState::Probe {
            self.maybe_send_append(from, true, ctx);
        }
        self.on_read_ack(from, reads, ctx);
        self.step_down_if_removed(ctx);
    }
}
