//! Settled by hand: a person ends what a participant is in doubt about, without knowing the outcome; XA calls this a heuristic
//! decision. The participant lets its locks go, and asks on until its coordinator has told it the outcome, so that a
//! transaction that is half done does not stay unknown.

use sim::NodeId;

use super::Timer;
use super::config::{ABORTED, HEURISTIC, SETTLED};
use super::coordinator::Phase;
use super::disk::{LOG, Outcome, Record, Settled, Stable};
use super::ghost::Output;
use super::message::{Goal, Message, Tx};
use super::node::{Ctx, Forced, Server, back_off};
use super::participant::Stage;

/// How long it waits before it asks again, in doublings of the first time.
const PATIENCE: u8 = 3;

impl Server {
    pub fn recover_settled(&mut self, stable: &Stable, ctx: &mut Ctx<'_>) {
        for (&tx, settled) in &stable.settled {
            self.settled.insert(tx, *settled);
            self.ask_for_the_outcome(tx, ctx);
        }
    }

    /// A person says how a transaction is to end: to its coordinator, which decides for all, or to a participant in doubt.
    pub fn on_settle(&mut self, tx: Tx, commit: bool, ctx: &mut Ctx<'_>) {
        if self.coordinated.get(&tx).is_some_and(|coordinated| coordinated.phase == Phase::Prepared) {
            if commit {
                self.on_proceed(tx, Goal::Commit, ctx)
            } else {
                self.on_rollback(tx, ctx)
            }
            return;
        }
        let Some(active) = self.active.get_mut(&tx).filter(|active| active.stage == Stage::Prepared) else {
            self.note("{0} is not in doubt about {1}", tx, ctx);
            return;
        };
        active.stage = Stage::Settling;
        let settled = Settled { coordinator: active.coordinator, commit };
        ctx.cancel_timer(Timer::Doubt(tx));
        let record = ctx.write(Record::HeuristicDecision { tx, decision: settled });
        ctx.sync(LOG);
        self.forcing.push((record, Forced::Settled(tx, settled)));
    }

    pub fn on_settled_durable(&mut self, tx: Tx, settled: Settled, ctx: &mut Ctx<'_>) {
        ctx.mark_as(SETTLED, "heuristic decision on tx{0}", [tx.0.into()]);
        if settled.commit {
            self.note("{0} commits {1} by heuristic decision and releases its locks", tx, ctx);
            self.fulfil(tx, ctx);
        } else {
            self.note("{0} rolls back {1} by heuristic decision and releases its locks", tx, ctx);
            ctx.mark_as(ABORTED, "tx{0} aborted", [tx.0.into()]);
            ctx.output(Output::Ended { tx, commit: false });
        }
        self.end(tx, Outcome::Settled { commit: settled.commit }, ctx);
        self.settled.insert(tx, settled);
        self.ask_for_the_outcome(tx, ctx);
    }

    pub fn ask_for_the_outcome(&mut self, tx: Tx, ctx: &mut Ctx<'_>) {
        let Some(Settled { coordinator, .. }) = self.settled.get(&tx).copied() else { return };
        ctx.set_timer(Timer::Doubt(tx), back_off(self.config.inquiry, PATIENCE));
        self.tell(coordinator, Message::Inquiry { tx, coordinator }, ctx);
    }

    /// The outcome of what was settled here. Of a commit the coordinator is told only once the disk knows: after that it
    /// forgets, and whoever asked again would hear of an abort.
    pub fn on_outcome_of_settled(&mut self, from: NodeId, tx: Tx, commit: bool, settled: Settled, ctx: &mut Ctx<'_>) {
        let is_known = self.forcing.iter().any(|(_, forced)| *forced == Forced::Told(tx, settled));
        if from != settled.coordinator || is_known {
            return;
        }
        match (commit, settled.commit) {
            (true, false) => self.note("{0} rolled back {1}, but the decision was commit", tx, ctx),
            (false, true) => {
                ctx.mark_as(HEURISTIC, "heuristic outcome of tx{0}", [tx.0.into()]);
                self.note("{0} committed {1}, but the decision was abort", tx, ctx);
            }
            _ => self.note("{0} learns that its heuristic decision on {1} matches the outcome", tx, ctx),
        }
        ctx.cancel_timer(Timer::Doubt(tx));
        let record = ctx.write(Record::OutcomeLearned { tx });
        if commit {
            ctx.sync(LOG);
            self.forcing.push((record, Forced::Told(tx, settled)));
            return;
        }
        self.settled.remove(&tx);
        if settled.commit {
            self.tell(from, Message::Heuristic { tx, commit: true }, ctx);
        }
    }

    pub fn on_told_durable(&mut self, tx: Tx, settled: Settled, ctx: &mut Ctx<'_>) {
        self.settled.remove(&tx);
        self.answer_commit(settled.coordinator, tx, settled.commit, ctx);
    }

    /// Tells a coordinator that has committed whether this participant has.
    pub fn answer_commit(&mut self, coordinator: NodeId, tx: Tx, has_committed: bool, ctx: &mut Ctx<'_>) {
        let answer = if has_committed { Message::Ack { tx } } else { Message::Heuristic { tx, commit: false } };
        self.tell(coordinator, answer, ctx);
    }

    /// A participant has not ended a transaction as it was decided.
    pub fn on_heuristic(&mut self, from: NodeId, tx: Tx, commit: bool, ctx: &mut Ctx<'_>) {
        let args = [self.me.into(), from.into(), tx.to_string().into()];
        if commit {
            ctx.note("{0} learns that {1} committed {2}, although the decision was abort", args);
            return;
        }
        let Some(coordinated) = self.coordinated.get_mut(&tx).filter(|it| it.phase == Phase::Committed) else { return };
        let Some(part) = coordinated.part(from).filter(|part| !part.acked) else { return };
        part.undone = true;
        ctx.mark_as(HEURISTIC, "heuristic outcome of tx{0}", [tx.0.into()]);
        ctx.note("{0} learns that {1} did not commit {2}", args);
        self.on_ack(from, tx, ctx);
    }
}
