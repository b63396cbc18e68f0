//! Heuristic decisions, as in XA: an operator commits or rolls back an in-doubt participant without knowing the
//! outcome.
//!
//! The participant releases its locks, but keeps asking its coordinator for the outcome, so that a mixed outcome is
//! always reported.

use sim::NodeId;

use super::Timer;
use super::config::{ABORTED, HEURISTIC_DECISION, HEURISTIC_OUTCOME};
use super::coordinator::Phase;
use super::disk::{HeuristicDecision, LOG, Outcome, Record, Stable};
use super::ghost::Output;
use super::message::{Goal, Message, TxId};
use super::node::{Ctx, ForcedWrite, Server, back_off};
use super::participant::BranchState;

/// After a heuristic decision, the inquiry interval is the initial one doubled this many times.
const INQUIRY_BACKOFF_DOUBLINGS: u8 = 3;

impl Server {
    pub fn recover_heuristics(&mut self, stable: &Stable, ctx: &mut Ctx<'_>) {
        for (&tx, heuristic) in &stable.heuristics {
            self.heuristics.insert(tx, *heuristic);
            self.inquire_after_heuristic(tx, ctx);
        }
    }

    /// Handles `commit prepared` and `rollback prepared`: a global decision on the coordinator, a heuristic one on an
    /// in-doubt participant.
    pub fn on_resolve(&mut self, tx: TxId, commit: bool, ctx: &mut Ctx<'_>) {
        if self.coordinated.get(&tx).is_some_and(|coordinated| coordinated.phase == Phase::Prepared) {
            if commit {
                self.on_proceed(tx, Goal::Commit, ctx)
            } else {
                self.on_rollback(tx, ctx)
            }
            return;
        }
        let Some(active) = self.active.get_mut(&tx).filter(|active| active.state == BranchState::Prepared) else {
            self.note("{0} is not in doubt about {1}", tx, ctx);
            return;
        };
        active.state = BranchState::ResolvingHeuristically;
        let heuristic = HeuristicDecision { coordinator: active.coordinator, commit };
        ctx.cancel_timer(Timer::Inquiry(tx));
        let record = ctx.write(Record::HeuristicDecision { tx, decision: heuristic });
        ctx.sync(LOG);
        self.forced_writes.push((record, ForcedWrite::Heuristic(tx, heuristic)));
    }

    pub fn on_heuristic_durable(&mut self, tx: TxId, heuristic: HeuristicDecision, ctx: &mut Ctx<'_>) {
        ctx.mark_as(HEURISTIC_DECISION, "heuristic decision on tx{0}", [tx.0.into()]);
        if heuristic.commit {
            self.note("{0} commits {1} by heuristic decision and releases its locks", tx, ctx);
            self.apply_changes(tx, ctx);
        } else {
            self.note("{0} rolls back {1} by heuristic decision and releases its locks", tx, ctx);
            ctx.mark_as(ABORTED, "tx{0} aborted", [tx.0.into()]);
            ctx.output(Output::Ended { tx, commit: false });
        }
        self.end_branch(tx, Outcome::Heuristic { commit: heuristic.commit }, ctx);
        self.heuristics.insert(tx, heuristic);
        self.inquire_after_heuristic(tx, ctx);
    }

    pub fn inquire_after_heuristic(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(HeuristicDecision { coordinator, .. }) = self.heuristics.get(&tx).copied() else { return };
        ctx.set_timer(Timer::Inquiry(tx), back_off(self.config.inquiry, INQUIRY_BACKOFF_DOUBLINGS));
        self.send_or_connect(coordinator, Message::Inquiry { tx, coordinator }, ctx);
    }

    /// Compares the coordinator's decision with the heuristic one. A commit is acknowledged only after `OutcomeLearned`
    /// is durable: the coordinator then forgets the transaction, and a later inquiry would get a presumed abort.
    pub fn on_decision_after_heuristic(
        &mut self,
        from: NodeId,
        tx: TxId,
        commit: bool,
        heuristic: HeuristicDecision,
        ctx: &mut Ctx<'_>,
    ) {
        let is_known =
            self.forced_writes.iter().any(|(_, forced)| *forced == ForcedWrite::OutcomeLearned(tx, heuristic));
        if from != heuristic.coordinator || is_known {
            return;
        }
        match (commit, heuristic.commit) {
            (true, false) => self.note("{0} rolled back {1}, but the decision was commit", tx, ctx),
            (false, true) => {
                ctx.mark_as(HEURISTIC_OUTCOME, "heuristic outcome of tx{0}", [tx.0.into()]);
                self.note("{0} committed {1}, but the decision was abort", tx, ctx);
            }
            _ => self.note("{0} learns that its heuristic decision on {1} matches the outcome", tx, ctx),
        }
        ctx.cancel_timer(Timer::Inquiry(tx));
        let record = ctx.write(Record::OutcomeLearned { tx });
        if commit {
            ctx.sync(LOG);
            self.forced_writes.push((record, ForcedWrite::OutcomeLearned(tx, heuristic)));
            return;
        }
        self.heuristics.remove(&tx);
        if heuristic.commit {
            self.send_or_connect(from, Message::Heuristic { tx, commit: true }, ctx);
        }
    }

    pub fn on_outcome_learned_durable(&mut self, tx: TxId, heuristic: HeuristicDecision, ctx: &mut Ctx<'_>) {
        self.heuristics.remove(&tx);
        self.acknowledge_commit(heuristic.coordinator, tx, heuristic.commit, ctx);
    }

    /// Responds to a commit decision with `Ack`, or with `Heuristic` if this participant has not committed.
    pub fn acknowledge_commit(&mut self, coordinator: NodeId, tx: TxId, has_committed: bool, ctx: &mut Ctx<'_>) {
        let response = if has_committed { Message::Ack { tx } } else { Message::Heuristic { tx, commit: false } };
        self.send_or_connect(coordinator, response, ctx);
    }

    /// Coordinator: a participant reports an outcome that differs from the decision.
    pub fn on_heuristic(&mut self, from: NodeId, tx: TxId, commit: bool, ctx: &mut Ctx<'_>) {
        let args = [self.me.into(), from.into(), tx.to_string().into()];
        if commit {
            ctx.note("{0} learns that {1} committed {2}, although the decision was abort", args);
            return;
        }
        let Some(coordinated) = self.coordinated.get_mut(&tx).filter(|global| global.phase == Phase::Committed) else {
            return;
        };
        let Some(branch) = coordinated.branch_mut(from).filter(|branch| !branch.acked) else { return };
        branch.is_heuristic_abort = true;
        ctx.mark_as(HEURISTIC_OUTCOME, "heuristic outcome of tx{0}", [tx.0.into()]);
        ctx.note("{0} learns that {1} did not commit {2}", args);
        self.on_ack(from, tx, ctx);
    }
}
