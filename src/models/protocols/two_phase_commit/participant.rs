//! The participant: locks rows, computes changes and votes. After voting yes it only follows the decision.

use std::sync::Arc;

use crate::strict_locks::LockMode;
use machines::bank::{Account, Change, Step};
use sim::{NodeId, Time, Unhashed};
use text::Text;

use super::Timer;
use super::config::{ABORTED, COMMITTED, LOCK_WAIT, PREPARED, RECOVERED_IN_DOUBT, RESOLVED_BY_PEER};
use super::disk::{LOG, Outcome, PreparedState, Record, Stable};
use super::ghost::Output;
use super::message::{Ballot, Message, Reading, TxId};
use super::node::{Ctx, ForcedWrite, Server};
use super::reason::AbortReason;

/// A participant's part of a transaction that has not ended.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LocalBranch {
    pub coordinator: NodeId,
    pub state: BranchState,
    pub steps: Arc<[(Account, Step)]>,
    /// The transaction is interactive or has further statements, so only its own timeout applies after the work.
    is_open: bool,
    pub changes: Arc<[Change]>,
    /// The participants with writes; known from `Prepare` on.
    pub writers: Arc<[NodeId]>,
    /// The start of the current state, on the participant's own clock.
    pub since: Time,
    pub inquiries: u8,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum BranchState {
    /// Waiting for locks.
    Locking,
    Working,
    /// The prepare record is being forced. The participant may still vote no.
    Preparing,
    /// In doubt: it has voted yes and does not know the outcome.
    Prepared,
    /// The decision is commit, and the commit record is being forced.
    Committing,
    /// The record of a heuristic decision is being forced.
    ResolvingHeuristically,
}

impl LocalBranch {
    /// Whether the participant has given up its right to abort unilaterally.
    pub fn has_voted_yes(&self) -> bool {
        matches!(self.state, BranchState::Prepared | BranchState::Committing | BranchState::ResolvingHeuristically)
    }
}

impl Server {
    /// Reacquires the locks of every prepared transaction and asks its coordinator for the outcome.
    pub fn recover_prepared(&mut self, stable: &Stable, ctx: &mut Ctx<'_>) {
        for (&tx, prepared) in &stable.prepared {
            for change in prepared.changes.iter() {
                self.locks.request(change.account, tx, LockMode::Exclusive);
            }
            let active = LocalBranch {
                coordinator: prepared.coordinator,
                state: BranchState::Prepared,
                steps: Arc::default(),
                is_open: false,
                changes: Arc::clone(&prepared.changes),
                writers: Arc::clone(&prepared.writers),
                since: ctx.monotonic(),
                inquiries: 0,
            };
            self.active.insert(tx, active);
            ctx.mark_as(RECOVERED_IN_DOUBT, "recovered tx{0} in doubt", [tx.0.into()]);
            self.note("{0} recovers the prepare record of {1} and keeps its locks", tx, ctx);
            self.start_inquiry_timer(tx, ctx);
            let coordinator = prepared.coordinator;
            self.send_or_connect(coordinator, Message::Inquiry { tx, coordinator }, ctx);
        }
    }

    pub fn on_work(
        &mut self,
        from: NodeId,
        tx: TxId,
        steps: &Arc<[(Account, Step)]>,
        is_open: bool,
        ctx: &mut Ctx<'_>,
    ) {
        let is_repeated =
            |active: &LocalBranch| active.state != BranchState::Working || steps.len() <= active.steps.len();
        if self.active.get(&tx).is_some_and(is_repeated) || self.outcomes.get(tx).is_some() {
            self.note("{0} ignores a duplicate request for {1}", tx, ctx);
            return;
        }
        let active = LocalBranch {
            coordinator: from,
            state: BranchState::Locking,
            steps: Arc::clone(steps),
            is_open,
            changes: Arc::default(),
            writers: Arc::default(),
            since: ctx.monotonic(),
            inquiries: 0,
        };
        self.active.insert(tx, active);
        ctx.set_timer(Timer::WorkTimeout(tx), self.config.work_timeout);
        for (account, step) in steps.iter() {
            let mode = if *step == Step::Get { LockMode::Shared } else { LockMode::Exclusive };
            if !self.locks.request(*account, tx, mode) {
                ctx.mark_as(LOCK_WAIT, "tx{0} waits for the lock on {1}", [tx.0.into(), account.to_string().into()]);
                ctx.note(
                    "{0} waits for the lock on {1} at {2}",
                    [tx.to_string().into(), account.to_string().into(), self.me.into()],
                );
            }
        }
        self.execute(tx, ctx);
    }

    /// Computes the changes and reports to the coordinator, once all locks are held.
    fn execute(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(active) = self.active.get_mut(&tx).filter(|active| active.state == BranchState::Locking) else {
            return;
        };
        if !self.locks.has_all(tx) {
            return;
        }
        let planned: Result<Vec<Option<Change>>, _> =
            active.steps.iter().map(|(account, step)| self.bank.plan(*account, *step)).collect();
        let changes = match planned {
            Ok(changes) => changes.into_iter().flatten().collect(),
            Err(_) => return self.vote_no_and_abort(tx, AbortReason::InsufficientFunds, ctx),
        };
        active.changes = changes;
        active.state = BranchState::Working;
        active.since = ctx.monotonic();
        let timeout =
            if active.is_open { self.config.variant().transaction_timeout } else { Some(self.config.work_timeout) };
        match timeout {
            Some(timeout) => ctx.set_timer(Timer::WorkTimeout(tx), timeout),
            None => ctx.cancel_timer(Timer::WorkTimeout(tx)),
        }

        let read = active.steps.iter().filter(|(_, step)| *step == Step::Get);
        let readings: Vec<Reading> = read
            .map(|(account, _)| {
                let cell = self.bank.state(*account);
                (*account, cell.balance, cell.version)
            })
            .collect();
        let coordinator = active.coordinator;
        let steps = Unhashed(active.steps.len() as u32);
        self.send_or_connect(coordinator, Message::Done { tx, steps, readings }, ctx);
    }

    pub fn on_prepare(&mut self, from: NodeId, tx: TxId, writers: Arc<[NodeId]>, ctx: &mut Ctx<'_>) {
        let Some(active) = self.active.get_mut(&tx) else {
            return self.reject_lost_work(from, tx, ctx);
        };
        match active.state {
            BranchState::Working if self.votes_no_next => {
                self.votes_no_next = false;
                self.vote_no_and_abort(tx, AbortReason::VotedNo, ctx);
            }
            BranchState::Working if active.changes.is_empty() => {
                self.note("{0} votes read-only on {1} and skips phase two", tx, ctx);
                self.vote(from, tx, Ballot::ReadOnly, ctx);
                self.end_branch(tx, Outcome::ReadOnly, ctx);
            }
            BranchState::Working => {
                active.state = BranchState::Preparing;
                active.writers = writers;
                active.since = ctx.monotonic();
                ctx.cancel_timer(Timer::WorkTimeout(tx));
                let record = ctx.write(Record::Prepared { tx, state: active.prepared_state() });
                ctx.sync(LOG);
                if self.config.bugs.prepared_not_forced {
                    self.on_prepare_durable(tx, ctx);
                } else {
                    self.forced_writes.push((record, ForcedWrite::Prepared(tx)));
                }
            }
            BranchState::Prepared => self.vote(from, tx, Ballot::Yes, ctx),
            BranchState::Locking
            | BranchState::Preparing
            | BranchState::Committing
            | BranchState::ResolvingHeuristically => {}
        }
    }

    /// Votes no on a transaction that is not active, unless it has already ended here.
    pub fn reject_lost_work(&mut self, from: NodeId, tx: TxId, ctx: &mut Ctx<'_>) {
        if self.outcomes.get(tx).is_none() {
            self.note("{0} has lost the uncommitted changes of {1} and votes no", tx, ctx);
            self.vote(from, tx, Ballot::No(AbortReason::WorkLost), ctx);
            self.outcomes.insert(tx, Outcome::Aborted);
        }
    }

    pub fn on_prepare_durable(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(active) = self.active.get_mut(&tx).filter(|active| active.state == BranchState::Preparing) else {
            return;
        };
        active.state = BranchState::Prepared;
        active.since = ctx.monotonic();
        let coordinator = active.coordinator;
        ctx.mark_as(PREPARED, "tx{0} prepared", [tx.0.into()]);
        self.note("{0} votes yes on {1} and is in doubt until it learns the decision", tx, ctx);
        self.vote(coordinator, tx, Ballot::Yes, ctx);
        self.start_inquiry_timer(tx, ctx);
    }

    fn vote(&mut self, coordinator: NodeId, tx: TxId, vote: Ballot, ctx: &mut Ctx<'_>) {
        ctx.output(Output::Voted { tx, vote });
        self.send_or_connect(coordinator, Message::Vote { tx, vote }, ctx);
    }

    pub fn on_decision(&mut self, from: NodeId, tx: TxId, commit: bool, ctx: &mut Ctx<'_>) {
        let Some(active) = self.active.get(&tx) else {
            return self.on_decision_for_inactive(from, tx, commit, ctx);
        };
        if matches!(active.state, BranchState::Committing | BranchState::ResolvingHeuristically) {
            return;
        }
        if active.state == BranchState::Prepared && from != active.coordinator {
            ctx.mark_as(RESOLVED_BY_PEER, "tx{0} resolved by peer {1}", [tx.0.into(), from.into()]);
            ctx.note("{0} learns the outcome of {2} from {1}", [self.me.into(), from.into(), tx.to_string().into()]);
        }
        if commit {
            self.commit_branch(tx, ctx);
        } else {
            self.note("{0} receives the abort decision for {1} and releases its locks", tx, ctx);
            self.abort_branch(tx, ctx);
        }
    }

    /// Handles a decision for a transaction that has ended here or is unknown.
    fn on_decision_for_inactive(&mut self, from: NodeId, tx: TxId, commit: bool, ctx: &mut Ctx<'_>) {
        if let Some(heuristic) = self.heuristics.get(&tx).copied() {
            return self.on_decision_after_heuristic(from, tx, commit, heuristic, ctx);
        }
        match (commit, self.outcomes.get(tx)) {
            (false, None) => self.outcomes.insert(tx, Outcome::Aborted),
            (false, Some(_)) => {}
            (true, Some(Outcome::Committed | Outcome::ReadOnly)) => self.acknowledge_commit(from, tx, true, ctx),
            (true, Some(Outcome::Heuristic { commit })) => self.acknowledge_commit(from, tx, commit, ctx),
            // A prepare record stays until the commit, so this one was committed and its outcome has been dropped
            // since.
            (true, None) if !self.outcomes.covers(tx) => self.acknowledge_commit(from, tx, true, ctx),
            (true, Some(Outcome::Aborted) | None) => {
                self.note("{0} receives the commit decision for {1} but has no prepared changes", tx, ctx);
                self.acknowledge_commit(from, tx, false, ctx);
            }
        }
    }

    fn commit_branch(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(active) = self.active.get_mut(&tx) else { return };
        if active.state != BranchState::Prepared {
            // Only a buggy coordinator commits without this vote. Write the prepare record that the commit needs.
            ctx.write(Record::Prepared { tx, state: active.prepared_state() });
            ctx.cancel_timer(Timer::WorkTimeout(tx));
        }
        active.state = BranchState::Committing;
        ctx.cancel_timer(Timer::Inquiry(tx));
        let record = ctx.write(Record::Committed { tx });
        ctx.sync(LOG);
        self.forced_writes.push((record, ForcedWrite::Committed(tx)));
    }

    pub fn on_commit_durable(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(active) = self.active.get(&tx) else { return };
        let coordinator = active.coordinator;
        self.apply_changes(tx, ctx);
        self.note("{0} commits {1} and releases its locks", tx, ctx);
        self.send_or_connect(coordinator, Message::Ack { tx }, ctx);
        self.end_branch(tx, Outcome::Committed, ctx);
    }

    /// Applies the prepared changes to the accounts.
    pub fn apply_changes(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(active) = self.active.get(&tx) else { return };
        active.changes.iter().for_each(|change| self.bank.apply(change));
        ctx.mark_as(COMMITTED, "tx{0} committed", [tx.0.into()]);
        ctx.output(Output::Ended { tx, commit: true });
        let versions = active.changes.iter().map(|change| (change.account, change.after.version)).collect();
        ctx.output(Output::Changed { tx, versions });
    }

    /// Votes no and aborts immediately. Does nothing after a yes vote.
    pub fn vote_no_and_abort(&mut self, tx: TxId, reason: AbortReason, ctx: &mut Ctx<'_>) {
        let Some(active) = self.active.get(&tx).filter(|active| !active.has_voted_yes()) else { return };
        let coordinator = active.coordinator;
        ctx.note(
            "{0} votes no on {1}: {2}",
            [self.me.into(), tx.to_string().into(), Text::from(reason.message()).into()],
        );
        self.vote(coordinator, tx, Ballot::No(reason), ctx);
        self.abort_branch(tx, ctx);
    }

    pub fn abort_branch(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(active) = self.active.get(&tx) else { return };
        if matches!(active.state, BranchState::Preparing | BranchState::Prepared) {
            ctx.write(Record::Aborted { tx });
        }
        ctx.mark_as(ABORTED, "tx{0} aborted", [tx.0.into()]);
        ctx.output(Output::Ended { tx, commit: false });
        self.end_branch(tx, Outcome::Aborted, ctx);
    }

    /// Records the outcome, releases the locks and continues the transactions that were waiting for them.
    pub fn end_branch(&mut self, tx: TxId, outcome: Outcome, ctx: &mut Ctx<'_>) {
        self.active.remove(&tx);
        self.outcomes.insert(tx, outcome);
        ctx.cancel_timer(Timer::WorkTimeout(tx));
        ctx.cancel_timer(Timer::Inquiry(tx));
        for next in self.locks.release(tx) {
            self.execute(next, ctx);
        }
    }

    pub fn on_work_timeout(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let is_waiting = !self.locks.has_all(tx);
        let reason = if is_waiting { AbortReason::LockWaitTimeout } else { AbortReason::PrepareTimeout };
        self.vote_no_and_abort(tx, reason, ctx);
    }

    /// Handles the operator's `vote no`: on all unprepared transactions, or else on the next one.
    pub fn on_vote_no(&mut self, ctx: &mut Ctx<'_>) {
        let unprepared: Vec<TxId> =
            self.active.iter().filter(|(_, active)| !active.has_voted_yes()).map(|(tx, _)| *tx).collect();
        if unprepared.is_empty() {
            self.votes_no_next = true;
            ctx.note("{0} will vote no on the next transaction", [self.me.into()]);
        }
        for tx in unprepared {
            self.vote_no_and_abort(tx, AbortReason::VotedNo, ctx);
        }
    }

    /// Aborts the transactions of a disconnected coordinator on which this participant has not voted yes.
    pub fn on_coordinator_lost(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        let orphaned = self.active.iter().filter(|(_, active)| active.coordinator == peer && !active.has_voted_yes());
        let orphaned: Vec<TxId> = orphaned.map(|(tx, _)| *tx).collect();
        for tx in orphaned {
            self.note("{0} loses its connection to the coordinator before voting and aborts {1}", tx, ctx);
            self.abort_branch(tx, ctx);
        }
    }
}

impl LocalBranch {
    fn prepared_state(&self) -> PreparedState {
        PreparedState {
            coordinator: self.coordinator,
            writers: Arc::clone(&self.writers),
            changes: Arc::clone(&self.changes),
        }
    }
}
