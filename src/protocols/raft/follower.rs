//! What a follower does with the leader's entries.

use sim::{NodeId, Time};

use super::config;
use super::ghost::Output;
use super::log::{Command, Entry, Place, Request};
use super::machine::Machine;
use super::message::Message;
use super::server::{Ctx, Server};

impl<M: Machine> Server<M> {
    /// Entries fit behind a place that this log has as well: then all before it is the same, too.
    pub fn on_append(
        &mut self,
        leader: NodeId,
        prev: Place,
        entries: Vec<Entry<M>>,
        commit: u64,
        ctx: &mut Ctx<'_, M>,
    ) {
        let term = self.term;
        if prev.index < self.committed {
            self.send_after_sync(leader, Message::AppResp { term, index: self.committed, hint: None });
            return;
        }
        let last = self.log.last().index;
        let is_blind = self.config.flaws.append_without_check && prev.index <= last;
        if !self.log.has(prev) && !is_blind {
            let hint = self.log.find_conflict_by_term(prev.index.min(last), prev.term);
            self.send_after_sync(leader, Message::AppResp { term, index: prev.index, hint: Some(hint) });
            return;
        }
        let end = prev.index + entries.len() as u64;
        self.is_catching_up = commit > end;
        self.extend(prev.index, entries, ctx);
        let known = if self.config.flaws.commit_beyond_match { self.log.last().index } else { end };
        self.commit_to(commit.min(known), ctx);
        self.send_after_sync(leader, Message::AppResp { term, index: end, hint: None });
    }

    /// Messages overtake one another: only what conflicts is cut off.
    fn extend(&mut self, after: u64, entries: Vec<Entry<M>>, ctx: &mut Ctx<'_, M>) {
        if self.config.flaws.truncate_always {
            self.cut(after, ctx);
        }
        for (index, entry) in (after + 1..).zip(entries) {
            match self.log.term_at(index) {
                Some(term) if term == entry.term => continue,
                Some(_) => self.cut(index - 1, ctx),
                None => {}
            }
            self.push(entry, ctx);
        }
    }

    fn cut(&mut self, after: u64, ctx: &mut Ctx<'_, M>) {
        let last = self.log.last().index;
        if after >= last {
            return;
        }
        self.log.truncate_after(after);
        self.disk.on_truncate(after);
        if self.config.members_appended {
            self.members = self.members_at(after);
        }
        ctx.note(
            "{0} truncates its log to match the leader's (entries removed: {1})",
            [self.me.into(), (last - after).into()],
        );
        ctx.mark(config::LOG_CUT);
    }

    pub fn push(&mut self, entry: Entry<M>, ctx: &mut Ctx<'_, M>) -> u64 {
        let term = entry.term;
        let change = match &entry.request {
            Some(Request { command: Command::Change(change), .. }) if self.config.members_appended => {
                Some(change.clone())
            }
            _ => None,
        };
        let index = self.log.push(entry);
        let prefix = self.log.prefix(index).unwrap_or_default();
        ctx.output(Output::Appends { place: Place { term, index }, prefix });
        if let Some(change) = change {
            self.members = self.members.after(&change);
            self.switch_to_config(ctx);
        }
        index
    }

    /// The leader says how much is committed of what this log is known to have.
    pub fn on_heartbeat(&mut self, leader: NodeId, commit: u64, reads: u64, sent: Time, ctx: &mut Ctx<'_, M>) {
        self.committed = self.committed.max(commit.min(self.log.last().index));
        self.send(leader, Message::HeartbeatResp { term: self.term, reads, sent });
        self.sync_commit_index(ctx);
    }
}
