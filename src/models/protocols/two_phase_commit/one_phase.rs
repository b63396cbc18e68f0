//! One-phase commit (`TMONEPHASE` in XA). A transaction's only participant decides alone, so it is never in doubt.
//!
//! The coordinator logs nothing. If the participant's response is lost, it does not know the outcome.

use std::sync::Arc;

use sim::NodeId;

use super::Timer;
use super::config::{DECIDED_COMMIT, FORGOTTEN};
use super::coordinator::Phase;
use super::disk::{LOG, Record};
use super::ghost::Output;
use super::message::{Message, TxId};
use super::node::{Ctx, ForcedWrite, Server};
use super::participant::BranchState;
use super::reason::AbortReason;

impl Server {
    pub fn delegate_commit(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(global) = self.coordinated.get_mut(&tx) else { return };
        global.phase = Phase::Delegated;
        let participant = global.branches[0].node;

        self.note("{0} skips the vote on {1}: its only participant commits in one phase", tx, ctx);
        self.send_or_connect(participant, Message::CommitOnePhase { tx }, ctx);
    }

    pub fn on_commit_one_phase(&mut self, from: NodeId, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(active) = self.active.get_mut(&tx) else { return self.reject_lost_work(from, tx, ctx) };
        if active.state != BranchState::Working {
            return;
        }
        if std::mem::take(&mut self.votes_no_next) {
            return self.vote_no_and_abort(tx, AbortReason::VotedNo, ctx);
        }

        // One record has both the changes and the decision, so a crash leaves either both or neither.
        active.state = BranchState::Committing;
        ctx.cancel_timer(Timer::WorkTimeout(tx));
        let record = ctx.write(Record::CommittedInOnePhase { tx, changes: Arc::clone(&active.changes) });
        ctx.sync(LOG);
        self.forced_writes.push((record, ForcedWrite::Committed(tx)));
    }

    /// Reports the participant's commit to the client. Does nothing for a transaction in another phase.
    pub fn finish_delegated(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(global) = self.coordinated.get_mut(&tx).filter(|global| global.phase == Phase::Delegated) else {
            return;
        };
        global.phase = Phase::Forgotten;
        global.branches[0].acked = true;
        ctx.cancel_timer(Timer::VoteTimeout(tx));
        ctx.mark_as(DECIDED_COMMIT, "tx{0} committed in one phase", [tx.0.into()]);
        ctx.mark_as(FORGOTTEN, "tx{0} forgotten", [tx.0.into()]);

        let readings = global.readings();
        ctx.output(Output::Read { tx, readings: readings.clone() });
        if let Some((client, number)) = global.client {
            ctx.send(client, Message::Outcome { number, outcome: Ok(readings) });
        }
    }

    /// Stops waiting for the participant, which may have committed. Does nothing for a transaction in another phase.
    pub fn abandon_delegated(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(global) = self.coordinated.get(&tx).filter(|global| global.phase == Phase::Delegated) else { return };
        if let Some((client, _)) = global.client {
            ctx.send(client, Message::Unknown { tx });
        }
        ctx.cancel_timer(Timer::VoteTimeout(tx));
        self.coordinated.remove(&tx);
    }

    pub fn on_only_participant_lost(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        let affected =
            self.coordinated.iter().filter(|(_, global)| matches!(&global.branches[..], [only] if only.node == peer));
        let affected: Vec<TxId> = affected.map(|(tx, _)| *tx).collect();
        for tx in affected {
            self.abandon_delegated(tx, ctx);
        }
    }
}
