//! Compares the sweep with the depth-first search, which is itself tested against brute force.

use sim::random::fold;

use super::{SweepOutcome, sweep};
use crate::linearizability;
use crate::model::{CheckCase, Model, TimedOp};
use crate::report::Verdict;

/// A register of small numbers.
struct Register;

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Op {
    Read(u64),
    Write(u64),
    Cas(u64, u64),
}

impl Model for Register {
    type Op = Op;
    type State = u64;

    fn initial(&self) -> u64 {
        0
    }

    fn step(&self, state: &u64, op: &Op) -> Option<u64> {
        match *op {
            Op::Read(value) => (value == *state).then_some(value),
            Op::Write(value) => Some(value),
            Op::Cas(from, to) => (from == *state).then_some(to),
        }
    }

    fn is_read_only(&self, op: &Op) -> bool {
        matches!(op, Op::Read(_))
    }

    fn is_blind_write(&self, op: &Op) -> bool {
        matches!(op, Op::Write(_))
    }

    fn required_state(&self, op: &Op) -> Option<u64> {
        match *op {
            Op::Read(value) | Op::Cas(value, _) => Some(value),
            Op::Write(_) => None,
        }
    }
}

/// Generates a history in which each operation takes effect between its call and return, and an indeterminate one possibly
/// never. Some reads return a wrong value.
fn random_history(seed: u64) -> Vec<TimedOp<Op>> {
    let mut counter = 0;
    let mut sample = |below: u64| {
        counter += 1;
        fold(&[seed, counter]) % below
    };
    let clients = 2 + sample(8) as usize;
    let (values, unknown, corruption_odds) =
        (2 + sample(6), [0, 0, 5, 20][sample(4) as usize], [0, 5, 20][sample(3) as usize]);
    let mut timed_ops: Vec<TimedOp<Op>> = Vec::new();
    let mut state = 0;
    // Each client's current operation, and whether it has been applied.
    let mut open: Vec<Option<(usize, bool)>> = vec![None; clients];
    let end = 40 + sample(80) as u32;
    for event in 0..end {
        let client = sample(clients as u64) as usize;
        match open[client] {
            None => {
                let op = match sample(5) {
                    0 | 1 => Op::Write(sample(values)),
                    2 => Op::Cas(sample(values), sample(values)),
                    _ => Op::Read(0),
                };
                open[client] = Some((timed_ops.len(), false));
                timed_ops.push(TimedOp { operation: event, session: client as u32, op, call: event, ret: None });
            }
            Some((timed_op, false)) => {
                let op = &mut timed_ops[timed_op].op;
                if let Op::Read(seen) = op {
                    *seen = if corruption_odds > 0 && sample(corruption_odds) == 0 { sample(values) } else { state };
                }
                if let Op::Cas(from, _) = op {
                    *from = state;
                }
                let may_be_lost = sample(100) < unknown;
                if !may_be_lost || sample(2) == 0 {
                    state = Register.step(&state, op).unwrap_or(state);
                }
                open[client] = (!may_be_lost).then_some((timed_op, true));
            }
            Some((timed_op, true)) => {
                timed_ops[timed_op].ret = Some(event);
                open[client] = None;
            }
        }
    }
    // An indeterminate read constrains nothing.
    timed_ops.retain(|timed_op| timed_op.ret.is_some() || !matches!(timed_op.op, Op::Read(_)));
    timed_ops
}

/// Whether `order` is valid, respects real time, and has every operation that returns before the prefix's last event.
fn is_linearization_of_prefix(timed_ops: &[TimedOp<Op>], order: &[u32], prefix: u32) -> bool {
    let timed_op = |operation: &u32| {
        timed_ops.iter().find(|timed_op| timed_op.operation == *operation).expect("an operation of the history")
    };
    let order: Vec<&TimedOp<Op>> = order.iter().map(timed_op).collect();
    let mut state = 0;
    for (position, timed_op) in order.iter().enumerate() {
        let Some(next) = Register.step(&state, &timed_op.op) else { return false };
        state = next;
        let is_late = |earlier: &&TimedOp<Op>| timed_op.ret.is_some_and(|ret| ret < earlier.call);
        if timed_op.call >= prefix
            || order[..position].iter().any(is_late)
            || order[..position].iter().any(|other| other.operation == timed_op.operation)
        {
            return false;
        }
    }
    let is_required = |timed_op: &&TimedOp<Op>| timed_op.ret.is_some_and(|ret| ret < prefix.saturating_sub(1));
    timed_ops.iter().filter(is_required).all(|timed_op| order.iter().any(|other| other.operation == timed_op.operation))
}

#[test]
fn agrees_with_the_depth_first_search() {
    let (mut legal, mut illegal) = (0, 0);
    for seed in 0..3_000 {
        let case = CheckCase { model: Register, partitions: vec![random_history(seed)] };
        let expected = linearizability::check(&case, &mut |_| true);
        match sweep(&case, 0, &mut 0, &mut |_| true) {
            SweepOutcome::Order(order) => {
                assert_eq!(expected.verdict, Verdict::Holds, "seed {seed}");
                assert!(is_linearization_of_prefix(&case.partitions[0], &order, u32::MAX), "seed {seed}: {order:?}");
                legal += 1;
            }
            SweepOutcome::Violation(found) => {
                let expected = expected.violation.unwrap_or_else(|| panic!("seed {seed}: legal, but {found:?}"));
                assert_eq!((found.operation, found.prefix), (expected.operation, expected.prefix), "seed {seed}");
                assert!(!found.partial_orders.is_empty());
                for order in &found.partial_orders {
                    assert!(!order.contains(&found.operation), "seed {seed}: {order:?}");
                    assert!(
                        is_linearization_of_prefix(&case.partitions[0], order, found.prefix),
                        "seed {seed}: {found:?}"
                    );
                }
                illegal += 1;
            }
            SweepOutcome::Stopped | SweepOutcome::Declined => panic!("seed {seed}: undecided"),
        }
    }
    assert!(legal > 500 && illegal > 500, "{legal} legal, {illegal} illegal: too one-sided");
}
