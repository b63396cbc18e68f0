//! A transaction that its client begins, and ends later: the coordinator takes it no further than it is told.

use sim::NodeId;

use super::Timer;
use super::config::OPEN;
use super::coordinator::{Coordinated, Phase};
use super::message::{Goal, Message, Tx};
use super::node::{Ctx, Server};
use super::reason::Reason;

impl Server {
    /// The client has its answer, and all locks are held until it says more.
    pub fn keep_open(&mut self, tx: Tx, ctx: &mut Ctx<'_>) {
        let Some(coordinated) = self.coordinated.get_mut(&tx) else { return };
        coordinated.phase = Phase::Open;
        ctx.cancel_timer(Timer::Votes(tx));
        ctx.mark_as(OPEN, "tx{0} executed, still open", [tx.0.into()]);
        if let Some((client, number)) = coordinated.client {
            ctx.send(client, Message::WorkResult { number, readings: coordinated.readings() });
        }
    }

    /// The client lets its transaction go further.
    pub fn on_proceed(&mut self, tx: Tx, goal: Goal, ctx: &mut Ctx<'_>) {
        let Some(coordinated) = self.coordinated.get_mut(&tx).filter(|it| it.is_undecided()) else { return };
        coordinated.goal = coordinated.goal.max(goal);
        match coordinated.phase {
            Phase::Open if coordinated.goal > Goal::Work => {
                ctx.set_timer(Timer::Votes(tx), self.config.vote_timeout);
                self.ask_for_votes(tx, ctx);
            }
            Phase::Prepared if coordinated.goal == Goal::Commit => self.commit(tx, ctx),
            _ => {}
        }
    }

    pub fn on_rollback(&mut self, tx: Tx, ctx: &mut Ctx<'_>) {
        self.abort(tx, Reason::RolledBack, ctx);
    }

    /// Without its client nobody could end what is open. What is prepared waits for a person.
    pub fn on_client_lost(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        let is_orphan = |it: &Coordinated| it.goal == Goal::Work && it.client.is_some_and(|(client, _)| client == peer);
        let orphans = self.coordinated.iter().filter(|(_, it)| it.is_undecided() && is_orphan(it));
        let orphans: Vec<Tx> = orphans.map(|(tx, _)| *tx).collect();
        for tx in orphans {
            self.abort(tx, Reason::ClientDisconnected, ctx);
        }
    }
}
