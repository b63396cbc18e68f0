//! The follower's side of log replication (§5.3).

use sim::{NodeId, Time};

use super::ghost::Output;
use super::log::{Command, Entry, EntryId, Request};
use super::machine::Machine;
use super::message::Message;
use super::server::{Ctx, Server};
use super::{Rules, config};

impl<M: Machine> Server<M> {
    /// AppendEntries (Figure 2; `raft.handleAppendEntries`). The entries are accepted only if the log contains `prev`,
    /// which by log matching means that all earlier entries match too.
    pub fn on_append(
        &mut self,
        leader: NodeId,
        prev: EntryId,
        entries: Vec<Entry<M>>,
        commit: u64,
        ctx: &mut Ctx<'_, M>,
    ) {
        let term = self.term;
        if prev.index < self.committed {
            self.send_after_sync(leader, Message::AppResp { term, index: self.committed, hint: None });
            return;
        }
        let last = self.log.last_index();
        let skips_check = self.config.bugs.append_without_check && prev.index <= last;
        if !self.log.contains(prev) && !skips_check {
            let hint = self.log.find_conflict_by_term(prev.index.min(last), prev.term);
            self.send_after_sync(leader, Message::AppResp { term, index: prev.index, hint: Some(hint) });
            return;
        }
        let last_new_index = prev.index + entries.len() as u64;
        self.is_catching_up = commit > last_new_index;
        self.append_entries(prev.index, entries, ctx);
        let last_matched = if self.config.bugs.commit_beyond_match { self.log.last_index() } else { last_new_index };
        self.commit_to(commit.min(last_matched), ctx);
        self.send_after_sync(leader, Message::AppResp { term, index: last_new_index, hint: None });
    }

    /// Truncates only at a conflicting entry, because the message may be a delayed one (`raftLog.maybeAppend`).
    fn append_entries(&mut self, after: u64, entries: Vec<Entry<M>>, ctx: &mut Ctx<'_, M>) {
        if self.config.bugs.truncate_always {
            self.truncate_after(after, ctx);
        }
        for (index, entry) in (after + 1..).zip(entries) {
            match self.log.term_at(index) {
                Some(term) if term == entry.term => continue,
                Some(_) => self.truncate_after(index - 1, ctx),
                None => {}
            }
            self.push_entry(entry, ctx);
        }
    }

    fn truncate_after(&mut self, after: u64, ctx: &mut Ctx<'_, M>) {
        let last = self.log.last_index();
        if after >= last {
            return;
        }
        let first = self.log.get(after + 1).map(crate::describe::state::summary);
        self.truncation.0 = first.map(|op| Box::new(describe::Truncation::new(ctx.monotonic(), &op)));
        self.log.truncate_after(after);
        self.disk.on_truncate(after);
        if self.config.changes_members_on_append {
            self.members = self.members_at(after);
        }
        ctx.note(
            "{0} truncates its log to match the leader's (entries removed: {1})",
            [self.me.into(), (last - after).into()],
        );
        ctx.mark(config::LOG_TRUNCATED);
    }

    /// Appends an entry to the in-memory log and returns its index.
    pub fn push_entry(&mut self, entry: Entry<M>, ctx: &mut Ctx<'_, M>) -> u64 {
        let term = entry.term;
        let change = match entry.request.as_deref() {
            Some(Request { command: Command::Change(change), .. }) if self.config.changes_members_on_append => {
                Some(change.clone())
            }
            _ => None,
        };
        let index = self.log.push(entry);
        let prefix_hash = self.log.prefix_hash(index).unwrap_or_default();
        ctx.output(Output::Appended { entry_id: EntryId { term, index }, prefix_hash });
        if let Some(change) = change {
            self.members = self.members.with_change(&change);
            self.switch_to_config(ctx);
        }
        index
    }

    /// The leader has capped `commit` at this follower's match index (`raft.handleHeartbeat`). That is wrong if the
    /// follower has restarted with an empty or older disk.
    ///
    /// etcd-io/raft trusts it, and panics if it is beyond the log (`commitTo`). The other two libraries pass the commit
    /// index only with a consistency check, so a follower that cannot tell whether its log matches asks for one.
    pub fn on_heartbeat(&mut self, leader: NodeId, commit: u64, reads: u64, sent: Time, ctx: &mut Ctx<'_, M>) {
        let (term, last) = (self.term, self.log.last());
        let commit = if self.config.bugs.commit_beyond_match { commit.min(last.index) } else { commit };
        let is_etcd = self.config.rules == Rules::Etcd;
        if is_etcd && commit > last.index {
            return self.exit_with_lost_log(commit, ctx);
        }
        // A log that ends with an entry of this term is a prefix of the leader's.
        if is_etcd || self.config.bugs.commit_beyond_match || (last.term == term && commit <= last.index) {
            self.committed = self.committed.max(commit);
        } else if commit > self.committed {
            self.send_after_sync(leader, Message::AppResp { term, index: 0, hint: Some(last) });
        }
        self.send(leader, Message::HeartbeatResp { term, reads, sent });
        self.sync_commit_index(ctx);
    }

    fn exit_with_lost_log(&self, commit: u64, ctx: &mut Ctx<'_, M>) {
        ctx.report(
            "{0} panics: tocommit({1}) is out of range [lastIndex({2})]. Was the raft log corrupted, truncated, or lost?",
            [self.me.into(), commit.into(), self.log.last_index().into()],
        );
        ctx.report(
            "{0} must be replaced: run `member remove {0}` and `member add {0}`, then restart it with an empty disk",
            [self.me.into()],
        );
        ctx.exit();
    }
}
