//! Decides bank histories from their balances, usually without a search over orders.

mod backtracking;
mod deduction;
mod overdrafts;
mod subset_sum;

use super::bank::{BankModel, Op};
use super::multi_register::MicroOp;
use crate::model::{Deduction, Model, TimedOp};
use crate::value::Value;
use deduction::{BankHistory, BankOp, BankOutcome, Interval, Transfer, solve};
use itertools::Itertools;

/// Sums of smaller amounts cannot overflow.
const MAX_AMOUNT: i64 = 1 << 40;

/// Deduces which transfers preceded each read. Returns `None` unless every transaction reads all accounts and sets none.
pub(super) fn deduce(
    model: &BankModel,
    timed_ops: &[TimedOp<Op>],
    keep_going: &mut dyn FnMut() -> bool,
) -> Option<Deduction> {
    let mut accounts: Vec<&Value> = Vec::new();
    for timed_op in timed_ops {
        match &timed_op.op {
            Op::Transfer { from, to, .. } => accounts.extend([from, to]),
            Op::Transaction(micro_ops) => accounts.extend(micro_ops.iter().map(MicroOp::key)),
        }
    }
    accounts.sort();
    accounts.dedup();
    let position = |account: &Value| accounts.binary_search(&account).expect("all accounts were collected");
    let timed_ops = timed_ops.iter().sorted_by_key(|timed_op| timed_op.call).collect_vec();
    let (mut transfers, mut reads) = (Vec::new(), Vec::new());
    // The original operations of the transfers and reads.
    let (mut transfer_ops, mut read_ops) = (Vec::new(), Vec::new());
    for timed_op in timed_ops {
        let interval = Interval { call: timed_op.call, ret: timed_op.ret };
        match &timed_op.op {
            Op::Transfer { from, to, amount } => {
                let amount = Some(*amount).filter(|amount| (0..MAX_AMOUNT).contains(amount))?;
                transfers.push((interval, Transfer { from: position(from), to: position(to), amount }));
                transfer_ops.push(timed_op);
            }
            Op::Transaction(micro_ops) => {
                let mut balances = vec![None; accounts.len()];
                for micro_op in micro_ops {
                    let MicroOp::Read(account, balance) = micro_op else { return None };
                    balances[position(account)] = Some(*balance).filter(|balance| (0..MAX_AMOUNT).contains(balance));
                }
                reads.push((interval, balances.into_iter().collect::<Option<Vec<i64>>>()?));
                read_ops.push(timed_op);
            }
        }
    }
    let initial = model.initial();
    let initial: Option<Vec<i64>> = accounts.iter().map(|account| initial.known_balance(account)).collect();
    // Without any read, assume that the initial funds were sufficient.
    let initial = initial.or(Some(vec![MAX_AMOUNT; accounts.len()]).filter(|_| reads.is_empty()));
    let operation = |bank_op: BankOp| match bank_op {
        BankOp::Transfer(position) => transfer_ops[position].operation,
        BankOp::Read(position) => read_ops[position].operation,
    };
    Some(match solve(&BankHistory { transfers, reads, initial }, keep_going)? {
        BankOutcome::UnexplainedRead(read) => Deduction::Violation(read_ops[read].operation, read_ops[read].ret?, None),
        BankOutcome::Order(order) => Deduction::Order(order.into_iter().map(operation).collect()),
    })
}
