//! Reorders the transfers between reads so that no account is overdrawn.

use std::collections::VecDeque;

use super::deduction::{BankHistory, BankOp, Interval};
use crate::history::EventNumber;

/// The limit for the transfers between two reads.
const MAX_BACKTRACKS: u32 = 10_000;

impl BankHistory {
    fn interval(&self, operation: BankOp) -> Interval {
        match operation {
            BankOp::Transfer(transfer) => self.transfers[transfer].0,
            BankOp::Read(read) => self.reads[read].0,
        }
    }

    fn can_apply(&self, operation: BankOp, balances: &[i64]) -> bool {
        match operation {
            BankOp::Transfer(transfer) => {
                let flow = self.transfers[transfer].1;
                balances[flow.from] >= flow.amount
            }
            BankOp::Read(read) => self.reads[read].1 == balances,
        }
    }

    fn apply(&self, operation: BankOp, balances: &mut [i64]) {
        if let BankOp::Transfer(transfer) = operation {
            self.transfers[transfer].1.apply(balances);
        }
    }

    fn undo(&self, operation: BankOp, balances: &mut [i64]) {
        if let BankOp::Transfer(transfer) = operation {
            self.transfers[transfer].1.reversed().apply(balances);
        }
    }
}

/// Permutes the transfers between each two reads of `order`. Returns `None` if it finds no order without an overdraft.
pub(super) fn avoid_overdrafts(bank: &BankHistory, start: &[i64], order: &[BankOp]) -> Option<Vec<BankOp>> {
    if start.iter().any(|balance| *balance < 0) {
        return None;
    }
    let changes_balances = |operation: &BankOp| matches!(*operation, BankOp::Transfer(transfer) if bank.transfers[transfer].1.changes_balances());
    let no_ops = order
        .iter()
        .copied()
        .filter(|operation| matches!(operation, BankOp::Transfer(_)) && !changes_balances(operation));
    let (no_ops, mut balances, mut done) = (no_ops.collect(), start.to_vec(), Vec::new());
    for segment in order.split_inclusive(|operation| matches!(operation, BankOp::Read(_))) {
        done.extend(order_transfers(bank, segment.iter().copied().filter(changes_balances).collect(), &mut balances)?);
        if let Some(&read @ BankOp::Read(_)) = segment.last() {
            done.push(Some(read).filter(|&read| bank.can_apply(read, &balances))?);
        }
    }
    insert_no_ops(bank, start.to_vec(), done, no_ops)
}

/// Applies each transfer as early as funds and real time allow, with backtracking.
fn order_transfers(bank: &BankHistory, mut remaining: VecDeque<BankOp>, balances: &mut [i64]) -> Option<Vec<BankOp>> {
    remaining.make_contiguous().sort_unstable();
    let (mut done, mut from, mut backtracks) = (Vec::new(), 0, 0);
    while !remaining.is_empty() {
        let end = earliest_return(bank, &remaining);
        let mut candidates =
            (from..remaining.len()).take_while(|&position| bank.interval(remaining[position]).call <= end);
        if let Some(position) = candidates.find(|&position| bank.can_apply(remaining[position], balances)) {
            let operation = remaining.remove(position).expect("the index is in range");
            bank.apply(operation, balances);
            done.push((position, operation));
            from = 0;
        } else {
            backtracks += 1;
            let (position, operation) = done.pop().filter(|_| backtracks < MAX_BACKTRACKS)?;
            bank.undo(operation, balances);
            remaining.insert(position, operation);
            from = position + 1;
        }
    }
    Some(done.into_iter().map(|(_, operation)| operation).collect())
}

/// Returns the earliest return of some operations, which are sorted by call.
fn earliest_return(bank: &BankHistory, operations: &VecDeque<BankOp>) -> EventNumber {
    let mut end = EventNumber::MAX;
    for interval in operations.iter().map(|&operation| bank.interval(operation)) {
        if interval.call > end {
            break;
        }
        end = end.min(interval.end());
    }
    end
}

/// Inserts each transfer that changes no balance at a point where its source has sufficient funds.
fn insert_no_ops(
    bank: &BankHistory,
    mut balances: Vec<i64>,
    order: Vec<BankOp>,
    mut no_ops: VecDeque<BankOp>,
) -> Option<Vec<BankOp>> {
    no_ops.make_contiguous().sort_unstable();
    // For each position, the earliest return from there on.
    let mut ends = vec![EventNumber::MAX; order.len() + 1];
    for position in (0..order.len()).rev() {
        ends[position] = ends[position + 1].min(bank.interval(order[position]).end());
    }
    let mut all = Vec::new();
    for (position, end) in ends.into_iter().enumerate() {
        loop {
            let end = end.min(earliest_return(bank, &no_ops));
            let mut candidates = (0..no_ops.len()).take_while(|&index| bank.interval(no_ops[index]).call <= end);
            let Some(next) = candidates.find(|&index| bank.can_apply(no_ops[index], &balances)) else { break };
            all.extend(no_ops.remove(next));
        }
        if let Some(operation) = order.get(position) {
            if earliest_return(bank, &no_ops) < bank.interval(*operation).call {
                return None;
            }
            bank.apply(*operation, &mut balances);
            all.push(*operation);
        }
    }
    no_ops.is_empty().then_some(all)
}
