//! The coordinator before phase one: it sends a transaction's statements to the participants, at once or in order.

use std::collections::VecDeque;
use std::sync::Arc;

use machines::bank::{Account, Step, Transaction};
use sim::{NodeId, Time};

use super::Timer;
use super::config::STARTED;
use super::coordinator::{Branch, GlobalTransaction, Phase};
use super::message::{Goal, Message, Reading, TxId};
use super::node::{Ctx, Server};

/// Beyond this many transactions in memory, each new one evicts the oldest that has ended.
const MAX_RETAINED_TRANSACTIONS: usize = 32;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Execution {
    started_at: Time,
    /// The statements that belong to no branch yet.
    remaining: VecDeque<(Account, Step)>,
}

impl Server {
    pub fn on_begin(&mut self, client: (NodeId, u64), tx: TxId, order: &Transaction, goal: Goal, ctx: &mut Ctx<'_>) {
        if self.coordinated.contains_key(&tx) {
            return self.note("{0} ignores a duplicate request for {1}", tx, ctx);
        }

        let statements = if self.config.variant().is_sequential { order.statements() } else { order.steps() };
        let mut global = GlobalTransaction::new(Some(client), goal, Phase::Working);
        global.execution.0 = Execution { started_at: ctx.monotonic(), remaining: statements.into() };
        self.evict_ended_transaction();
        self.coordinated.insert(tx, global);

        ctx.mark_as(STARTED, "tx{0} started", [tx.0.into()]);
        ctx.set_timer(Timer::VoteTimeout(tx), self.config.vote_timeout);
        if let Some(timeout) = self.config.variant().transaction_timeout.filter(|_| goal == Goal::Work) {
            ctx.set_timer(Timer::Transaction(tx), timeout);
        }
        self.start_statements(tx, ctx);
    }

    /// Each client numbers its own transactions, so a low id does not mean an old one.
    fn evict_ended_transaction(&mut self) {
        let ended = self.coordinated.iter().filter(|(_, global)| global.has_ended());
        if self.coordinated.len() >= MAX_RETAINED_TRANSACTIONS
            && let Some((&tx, _)) = ended.min_by_key(|(_, global)| global.execution.0.started_at)
        {
            self.coordinated.remove(&tx);
        }
    }

    /// Starts the next statement, or all of them if they run in parallel.
    fn start_statements(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(global) = self.coordinated.get_mut(&tx) else { return };
        while let Some((account, step)) = global.execution.0.remaining.pop_front() {
            let node = self.config.participant_of(account);
            match global.branches.binary_search_by_key(&node, |branch| branch.node) {
                Ok(index) => {
                    let steps = global.branches[index].steps.iter().copied().chain([(account, step)]).collect();
                    global.branches[index] = Branch::new(node, steps);
                }
                Err(index) => global.branches.insert(index, Branch::new(node, Arc::new([(account, step)]))),
            }
            if self.config.variant().is_sequential {
                break;
            }
        }
        self.send_work(tx, ctx);
    }

    pub fn send_work(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(global) = self.coordinated.get(&tx) else { return };
        // A later statement may wait for a lock, so the participant cannot expect `Prepare` soon.
        let is_open = global.goal == Goal::Work || !global.execution.0.remaining.is_empty();
        let waiting = global.branches.iter().enumerate().filter(|(_, branch)| !branch.sent);
        let waiting: Vec<_> = waiting.map(|(index, branch)| (index, branch.node, Arc::clone(&branch.steps))).collect();

        for (index, node, steps) in waiting {
            let is_sent = self.send_or_connect(node, Message::Work { tx, steps, is_open }, ctx);
            if let Some(global) = self.coordinated.get_mut(&tx) {
                global.branches[index].sent = is_sent;
            }
        }
    }

    /// Handles a participant's report that it has executed its first `steps` steps.
    pub fn on_done(&mut self, from: NodeId, tx: TxId, steps: usize, readings: Vec<Reading>, ctx: &mut Ctx<'_>) {
        let Some(global) = self.coordinated.get_mut(&tx).filter(|global| global.phase == Phase::Working) else {
            return;
        };
        let Some(branch) = global.branch_mut(from).filter(|branch| !branch.done && branch.steps.len() == steps) else {
            return;
        };
        branch.done = true;
        branch.readings = readings;
        if global.branches.iter().any(|branch| !branch.done) {
            return;
        }

        if !global.execution.0.remaining.is_empty() {
            self.start_statements(tx, ctx);
        } else if global.goal == Goal::Work {
            self.keep_open(tx, ctx);
        } else {
            self.send_prepare(tx, ctx);
        }
    }
}
