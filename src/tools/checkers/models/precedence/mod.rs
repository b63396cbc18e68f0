//! Decides multi-register histories from the order that their reads imply.

mod polygraph;

use std::collections::BTreeMap;

use itertools::Itertools;
use machines::multi_register::MultiRegister;

use super::multi_register::MicroOp;
use crate::history::EventNumber;
use crate::model::{Deduction, TimedOp};
use crate::value::Value;
use polygraph::{Content, PolygraphOutcome, Transaction};

/// Returns a linearization or the first return that none passes, or `None` if the polygraph search gives up.
pub(super) fn deduce(
    initial: &MultiRegister<Value, Value>,
    timed_ops: &[TimedOp<Vec<MicroOp<Value>>>],
    keep_going: &mut dyn FnMut() -> bool,
) -> Option<Deduction> {
    let timed_ops = timed_ops.iter().sorted_by_key(|timed_op| timed_op.call).collect_vec();
    let (mut cells, mut contents) = (Interner::default(), Interner::default());
    let mut start = Vec::new();
    let transactions: Vec<Transaction> = timed_ops
        .iter()
        .map(|timed_op| {
            let mut transaction =
                Transaction { call: timed_op.call, ret: timed_op.ret, reads: Vec::new(), writes: Vec::new() };
            for micro_op in &timed_op.op {
                let cell = cells.intern(micro_op.key());
                if cell == start.len() {
                    start.push(contents.intern(initial.read(micro_op.key())));
                }
                let own = transaction.writes.iter().position(|(other, _)| *other == cell);
                match (micro_op, own) {
                    (MicroOp::Read(_, value), None) => transaction.reads.push((cell, contents.intern(value))),
                    // A read that contradicts the transaction's own write gets a value that has no source.
                    (MicroOp::Read(_, value), Some(own)) if transaction.writes[own].1 != contents.intern(value) => {
                        transaction.reads.push((cell, Content::MAX));
                    }
                    (MicroOp::Read(..), Some(_)) => (),
                    (MicroOp::Write(_, value), Some(own)) => transaction.writes[own].1 = contents.intern(value),
                    (MicroOp::Write(_, value), None) => transaction.writes.push((cell, contents.intern(value))),
                }
            }
            transaction
        })
        .collect();
    let operations = |indexes: Vec<usize>| indexes.into_iter().map(|at| timed_ops[at].operation).collect();
    // Checks the prefix that ends with the event `last`.
    let mut check_prefix = |last: EventNumber| {
        let called = transactions.iter().take_while(|transaction| transaction.call <= last);
        let prefix = called.map(|transaction| match transaction.ret {
            Some(ret) if ret <= last => transaction.clone(),
            _ => Transaction { ret: None, reads: Vec::new(), ..transaction.clone() },
        });
        polygraph::find_order(&prefix.collect::<Vec<_>>(), &start, keep_going)
    };
    let suspect = match check_prefix(EventNumber::MAX)? {
        PolygraphOutcome::Order(indexes) => return Some(Deduction::Order(operations(indexes))),
        PolygraphOutcome::NoOrder(at) => timed_ops[at].operation,
    };
    let returned = timed_ops.iter().filter_map(|timed_op| Some((timed_op.ret?, timed_op.operation)));
    let returns: Vec<(EventNumber, u32)> = returned.sorted_by_key(|(ret, _)| *ret).collect_vec();
    // The first failing return is usually at or shortly before the suspect's: gallop backwards, then bisect.
    let (mut legal, mut order, mut illegal) = (0, Vec::new(), returns.len() - 1);
    let (mut next, mut back) = (returns.iter().position(|(_, operation)| *operation == suspect)?, 1);
    while legal < illegal {
        match check_prefix(returns[next].0) {
            Some(PolygraphOutcome::Order(indexes)) => (legal, order) = (next + 1, operations(indexes)),
            Some(PolygraphOutcome::NoOrder(_)) => illegal = next,
            None => return Some(Deduction::Violation(returns[illegal].1, returns[illegal].0, None)),
        }
        next = if legal > 0 { legal.midpoint(illegal) } else { illegal.saturating_sub(back) };
        back *= 2;
    }
    let (last, operation) = returns[illegal];
    order.retain(|other| *other != operation);
    Some(Deduction::Violation(operation, last, Some(order)))
}

/// Numbers values in order of first use.
#[derive(Default)]
struct Interner(BTreeMap<Value, usize>);

impl Interner {
    fn intern(&mut self, value: &Value) -> usize {
        let next = self.0.len();
        *self.0.entry(value.clone()).or_insert(next)
    }
}
