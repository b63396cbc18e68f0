//! What a leader does: it appends, sends each follower what that lacks, and commits what a majority has on disk.

use litemap::LiteMap;
use sim::NodeId;
use text::Text;

use super::ghost::Output;
use super::log::{Command, Entry, Place, Request};
use super::machine::Machine;
use super::members::Change;
use super::message::Message;
use super::progress::{Flow, Progress};
use super::reads::Reads;
use super::server::{Ctx, Phase, Server};
use super::{Timer, config};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Leader {
    pub followers: LiteMap<NodeId, Progress>,
    /// Its own disk has the log up to here.
    pub own: u64,
    /// Whom it asks to take its place.
    pub successor: Option<NodeId>,
    /// No change of members before this entry is applied: there may be one among those up to it.
    change: u64,
    pub reads: Reads,
}

impl<M: Machine> Server<M> {
    pub fn lead(&mut self, ctx: &mut Ctx<'_, M>) {
        self.begin_anew(self.term, ctx);
        ctx.cancel_timer(Timer::Election);
        self.lead = Some(self.me);
        let last = self.log.last().index;
        let others = self.members.everyone().into_iter().filter(|id| *id != self.me);
        let followers = others.map(|id| (id, Progress::new(last + 1, false))).collect();
        let reads = Reads::default();
        self.phase = Phase::Leader(Leader { followers, own: last, successor: None, change: last, reads });
        self.tell("BecomeLeader");
        ctx.set_timer(Timer::Heartbeat, self.config.heartbeat);
        ctx.set_timer(Timer::Quorum, self.config.lease);
        ctx.note("{0} wins the election and becomes leader for term {1}", [self.me.into(), self.term.into()]);
        ctx.output(Output::Leads { term: self.term, log: self.log.clone() });
        ctx.mark_as(config::ELECTED, "elected leader for term {0}", [self.term.into()]);
        // An entry of its own term is what lets it commit those of earlier ones.
        if !self.config.flaws.commit_of_old_terms && !self.config.flaws.change_before_own_commit {
            self.append(None, ctx);
        }
        self.send_to_all(true, ctx);
        self.on_leader_known(ctx);
    }

    fn append(&mut self, request: Option<Request<M>>, ctx: &mut Ctx<'_, M>) -> u64 {
        let term = self.term;
        match request.as_ref().map(|request| &request.command) {
            Some(Command::Change(change)) => self.tell_wanted(change),
            _ => self.tell("Replicate"),
        }
        let index = self.push(Entry { term, request }, ctx);
        self.promise(self.me, Message::AppResp { term, index, hint: None });
        index
    }

    /// Takes a request on, where it leads, and passes it on to the leader otherwise.
    pub fn propose(&mut self, request: Request<M>, ctx: &mut Ctx<'_, M>) {
        let Phase::Leader(leader) = &self.phase else {
            self.forward(request, ctx);
            return;
        };
        let change = leader.change;
        if leader.successor.is_some() {
            ctx.note(
                "{0} is transferring leadership and drops `{1}`",
                [self.me.into(), Text::verbatim(request.words()).into()],
            );
            return;
        }
        if self.is_removed() {
            ctx.note(
                "{0} was removed from the cluster and drops `{1}`",
                [self.me.into(), Text::verbatim(request.words()).into()],
            );
            return;
        }
        match &request.command {
            Command::Execute(_) => {}
            Command::Change(wanted) if self.may_change(change, wanted) => {
                let Phase::Leader(leader) = &mut self.phase else { return };
                leader.change = self.log.last().index + 1;
            }
            Command::Change(_) => {
                ctx.note(
                    "{0} ignores a membership change: another is pending, or this one is not allowed",
                    [self.me.into()],
                );
                self.append(None, ctx);
                self.send_to_all(true, ctx);
                return;
            }
        }
        self.append(Some(request), ctx);
        self.send_to_all(true, ctx);
    }

    /// Changes the members of its own accord, for whoever composes it with something else; unless that may not be now.
    pub fn change_of_its_own(&mut self, change: Change, ctx: &mut Ctx<'_, M>) -> bool {
        let Phase::Leader(leader) = &self.phase else { return false };
        let may = leader.successor.is_none() && !self.is_removed() && self.may_change(leader.change, &change);
        if may {
            self.propose(Request { client: self.me, xid: 0, command: Command::Change(change) }, ctx);
            self.flush(ctx);
            self.speak(ctx);
        }
        may
    }

    /// One change at a time, and somebody has to be left. Where it counts as soon as it is in the log, the leader must first
    /// have committed an entry of its own: otherwise an earlier leader's change may count elsewhere, and both have a majority.
    fn may_change(&self, last: u64, wanted: &Change) -> bool {
        let (is_early, own) = (self.config.members_appended, self.log.term_at(self.committed) == Some(self.term));
        let settled = if is_early { self.committed } else { self.applied };
        let is_sure = !is_early || (wanted.0.len() == 1 && (own || self.config.flaws.change_before_own_commit));
        last <= settled && is_sure && !self.members.is_joint() && !self.members.after(wanted).voters.is_empty()
    }

    fn send_to_all(&mut self, also_empty: bool, ctx: &mut Ctx<'_, M>) {
        let Phase::Leader(leader) = &self.phase else { return };
        let everyone: Vec<NodeId> = leader.followers.keys().copied().collect();
        for id in everyone {
            self.send_entries(id, also_empty, ctx);
        }
    }

    /// Sends what comes next, unless the follower has to answer first. Returns whether anything was sent.
    fn send_entries(&mut self, to: NodeId, also_empty: bool, ctx: &mut Ctx<'_, M>) -> bool {
        let Phase::Leader(leader) = &mut self.phase else { return false };
        let Some(progress) = leader.followers.get_mut(&to).filter(|progress| !progress.waits()) else { return false };
        let before = progress.next - 1;
        let Some(term) = self.log.term_at(before) else { return self.begin_snapshot(to, ctx) };
        let room = if progress.flow == Flow::Replicate && progress.is_full(self.config.inflight) {
            0
        } else {
            self.config.batch as usize
        };
        let entries: Vec<Entry<M>> =
            self.log.iter_from(before + 1).take(room).map(|(_, entry)| entry.clone()).collect();
        if entries.is_empty() && !also_empty {
            return false;
        }
        progress.on_sent(entries.len() as u64, self.config.inflight);
        progress.told = self.committed;
        let prev = Place { term, index: before };
        self.send(to, Message::App { term: self.term, prev, entries, commit: self.committed });
        true
    }

    pub fn on_append_answered(&mut self, from: NodeId, index: u64, hint: Option<Place>, ctx: &mut Ctx<'_, M>) {
        let first = self.log.base().index + 1;
        let Phase::Leader(leader) = &mut self.phase else { return };
        if from == self.me {
            leader.own = leader.own.max(index);
            if self.commit_what_is_held(ctx) {
                self.send_to_all(true, ctx);
            }
            return;
        }
        let Some(progress) = leader.followers.get_mut(&from) else { return };
        progress.is_active = true;
        if let Some(hint) = hint {
            let hint = if hint.term > 0 { self.log.agreement(hint.index, hint.term) } else { hint };
            if progress.on_rejected(index, hint.index) {
                if progress.flow == Flow::Replicate {
                    progress.probe();
                }
                self.send_entries(from, true, ctx);
            }
            return;
        }
        let is_found = progress.matched == index && progress.flow == Flow::Probe;
        if !progress.on_matched(index) && !is_found {
            return;
        }
        match progress.flow {
            Flow::Replicate => progress.free(index),
            Flow::Snapshot(_) if progress.matched + 1 < first => {}
            Flow::Probe | Flow::Snapshot(_) => progress.replicate(),
        }
        let could_commit = progress.could_commit(self.committed);
        if self.commit_what_is_held(ctx) {
            self.send_to_all(true, ctx);
        } else if could_commit {
            self.send_entries(from, true, ctx);
        }
        while self.send_entries(from, false, ctx) {}
        self.hand_over_when_ready(from);
        self.leave_when_removed(ctx);
    }

    /// What a majority has on disk is committed, if it is of this term; and with it all that stands before.
    fn commit_what_is_held(&mut self, ctx: &mut Ctx<'_, M>) -> bool {
        let held = self.held();
        if let Some(index) = held {
            self.commit(index, ctx);
        }
        self.tell("Commit");
        let Some(index) = held else { return false };
        let place = Place { term: self.log.term_at(index).unwrap_or_default(), index };
        let prefix = self.log.prefix(index).unwrap_or_default();
        ctx.output(Output::Commits { place, prefix, members: self.members.clone() });
        ctx.mark_as(config::COMMITTED, "committed up to index {0}", [index.into()]);
        self.take_up_reads(ctx);
        true
    }

    /// How much could be committed, if that is more than is.
    fn held(&self) -> Option<u64> {
        let Phase::Leader(leader) = &self.phase else { return None };
        let flaws = self.config.flaws;
        let held = |id| {
            let follower = leader.followers.get(&id).map_or(0, |progress| progress.matched);
            if id == self.me { leader.own } else { follower }
        };
        let held = if flaws.commit_without_quorum { leader.own } else { self.members.reached(&held) };
        let is_own = self.log.term_at(held) == Some(self.term) || flaws.commit_of_old_terms;
        (held > self.committed && is_own).then_some(held)
    }

    pub fn on_heartbeat_due(&mut self, ctx: &mut Ctx<'_, M>) {
        ctx.set_timer(Timer::Heartbeat, self.config.heartbeat);
        self.send_heartbeats();
    }

    /// A follower is told of no more commits than its log is known to agree with.
    pub fn send_heartbeats(&mut self) {
        let Phase::Leader(leader) = &mut self.phase else { return };
        let (term, reads) = (self.term, leader.reads.asked());
        let mut letters = Vec::new();
        for (id, progress) in leader.followers.iter_mut() {
            let known = if self.config.flaws.commit_beyond_match { u64::MAX } else { progress.matched };
            let commit = self.committed.min(known);
            progress.told = commit;
            letters.push((*id, Message::Heartbeat { term, commit, reads }));
        }
        for (id, body) in letters {
            self.send(id, body);
        }
    }

    pub fn on_heartbeat_answered(&mut self, from: NodeId, reads: u64, ctx: &mut Ctx<'_, M>) {
        let last = self.log.last().index;
        let Phase::Leader(leader) = &mut self.phase else { return };
        let Some(progress) = leader.followers.get_mut(&from) else { return };
        progress.is_active = true;
        progress.is_paused = false;
        if progress.matched < last || progress.flow == Flow::Probe {
            self.send_entries(from, true, ctx);
        }
        self.on_reads_confirmed(from, reads, ctx);
        self.leave_when_removed(ctx);
    }

    /// Without word of a quorum for so long, others may have elected somebody else.
    pub fn on_quorum_due(&mut self, ctx: &mut Ctx<'_, M>) {
        ctx.set_timer(Timer::Quorum, self.config.lease);
        let Phase::Leader(leader) = &mut self.phase else { return };
        leader.successor = None;
        let hears = |id| id == self.me || leader.followers.get(&id).is_some_and(|progress| progress.is_active);
        let has_quorum = self.members.has_quorum(&hears);
        for (_, progress) in leader.followers.iter_mut() {
            progress.is_active = false;
        }
        if self.config.check_quorum && !has_quorum && !self.is_removed() {
            ctx.note("{0} has lost its quorum and steps down (CheckQuorum)", [self.me.into()]);
            self.become_follower(self.term, None, ctx);
        }
    }

    pub fn hand_over(&mut self, to: NodeId, ctx: &mut Ctx<'_, M>) {
        let is_voter = self.members.voters.contains(&to);
        let Phase::Leader(leader) = &mut self.phase else {
            if let Some(leader) = self.lead {
                self.send(leader, Message::TransferLeader { to });
            }
            return;
        };
        if to == self.me || !is_voter || leader.successor == Some(to) {
            return;
        }
        leader.successor = Some(to);
        ctx.set_timer(Timer::Quorum, self.config.election_timeout);
        ctx.note("{0} starts transferring leadership to {1}", [self.me.into(), to.into()]);
        ctx.mark_as(config::HANDS_OVER, "leadership transfer to {0} started", [to.into()]);
        self.hand_over_when_ready(to);
        self.send_entries(to, true, ctx);
    }

    /// The successor needs the whole log.
    fn hand_over_when_ready(&mut self, to: NodeId) {
        let last = self.log.last().index;
        let Phase::Leader(leader) = &self.phase else { return };
        let has_all = leader.followers.get(&to).is_some_and(|progress| progress.matched == last);
        if leader.successor == Some(to) && has_all {
            self.send(to, Message::TimeoutNow { term: self.term });
        }
    }

    fn is_removed(&self) -> bool {
        self.applied == self.committed && !self.members.everyone().contains(&self.me)
    }

    /// A leader that is no member any more takes nothing on, and goes once a majority has its whole log: earlier, who is left
    /// might lack an entry, and be refused by the one that has gone.
    pub fn leave_when_removed(&mut self, ctx: &mut Ctx<'_, M>) {
        let last = self.log.last().index;
        let Phase::Leader(leader) = &self.phase else { return };
        let has_all = |id| leader.followers.get(&id).is_some_and(|progress| progress.matched == last);
        if self.is_removed() && self.members.has_quorum(&has_all) {
            self.become_follower(self.term, None, ctx);
        }
    }

    /// Whoever is new is sent the log, and whoever has left nothing more.
    pub fn on_members_changed(&mut self, ctx: &mut Ctx<'_, M>) {
        let everyone = self.members.everyone();
        let next = self.log.last().index + 1;
        let Phase::Leader(leader) = &mut self.phase else { return };
        leader.followers.retain(|id, _| everyone.contains(id));
        for id in everyone.into_iter().filter(|id| *id != self.me) {
            leader.followers.entry(id).or_insert_with(|| Progress::new(next, true));
        }
        leader.successor = leader.successor.filter(|id| self.members.voters.contains(id));
        if self.members.is_joint() {
            leader.change = next;
            let command = Command::Change(Change::default());
            self.append(Some(Request { client: self.me, xid: 0, command }), ctx);
        }
        let also_empty = self.commit_what_is_held(ctx);
        self.send_to_all(also_empty, ctx);
    }
}
