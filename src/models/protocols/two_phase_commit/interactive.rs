//! Interactive transactions: the coordinator runs each phase only when the client asks for it.

use sim::NodeId;

use super::Timer;
use super::config::OPEN;
use super::coordinator::{GlobalTransaction, Phase};
use super::message::{Goal, Message, TxId};
use super::node::{Ctx, Server};
use super::reason::AbortReason;

impl Server {
    /// Sends the client the result of the work. All locks stay held until it proceeds or times out.
    pub fn keep_open(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(global) = self.coordinated.get_mut(&tx) else { return };
        global.phase = Phase::Open;
        ctx.cancel_timer(Timer::VoteTimeout(tx));
        ctx.mark_as(OPEN, "tx{0} executed, still open", [tx.0.into()]);
        if let Some((client, number)) = global.client {
            ctx.send(client, Message::WorkResult { number, readings: global.readings() });
        }
    }

    /// Handles the client's `prepare` or `commit`.
    pub fn on_proceed(&mut self, tx: TxId, goal: Goal, ctx: &mut Ctx<'_>) {
        let Some(global) = self.coordinated.get_mut(&tx).filter(|global| global.is_undecided()) else { return };
        global.goal = global.goal.max(goal);
        ctx.cancel_timer(Timer::Transaction(tx));
        match global.phase {
            Phase::Open if global.goal > Goal::Work => {
                ctx.set_timer(Timer::VoteTimeout(tx), self.config.vote_timeout);
                self.send_prepare(tx, ctx);
            }
            Phase::Prepared if global.goal == Goal::Commit => self.commit(tx, ctx),
            _ => {}
        }
    }

    pub fn on_rollback(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        self.abort(tx, AbortReason::RolledBack, ctx);
    }

    /// Aborts the open transactions of a disconnected client. Prepared ones wait for an operator.
    pub fn on_client_lost(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        let is_orphan = |global: &GlobalTransaction| {
            global.goal == Goal::Work && global.client.is_some_and(|(client, _)| client == peer)
        };
        let orphans = self.coordinated.iter().filter(|(_, global)| global.is_undecided() && is_orphan(global));
        let orphans: Vec<TxId> = orphans.map(|(tx, _)| *tx).collect();
        for tx in orphans {
            self.abort(tx, AbortReason::ClientDisconnected, ctx);
        }
    }
}
