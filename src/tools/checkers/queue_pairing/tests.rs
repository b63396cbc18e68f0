//! Compares the pairing search with brute force.

use std::collections::VecDeque;

use sim::random::fold;

use super::*;

/// Generates a history in which each operation takes effect between its call and return, and an indeterminate one
/// possibly never. Some dequeues return a wrong value.
fn random_history(seed: u64, operations: u64) -> (Vec<ValueId>, Vec<TimedOp<QueueAction>>) {
    let mut counter = 0;
    let mut sample = |below: u64| {
        counter += 1;
        fold(&[seed, counter]) % below
    };
    let (clients, values) = (1 + sample(4) as usize, 1 + sample(4));
    let (unknown, corruption_odds, enqueues) =
        ([0, 10, 40][sample(3) as usize], [0, 2, 8][sample(3) as usize], 1 + sample(3));
    let initial: Vec<ValueId> = (0..sample(3)).map(|_| sample(values) as ValueId).collect();
    let mut queue: VecDeque<ValueId> = initial.iter().copied().collect();
    let mut timed_ops: Vec<TimedOp<QueueAction>> = Vec::new();
    // Each client's current operation, and whether it has been applied.
    let mut open: Vec<Option<(usize, bool)>> = vec![None; clients];
    for event in 0.. {
        let client = sample(clients as u64) as usize;
        match open[client] {
            None if timed_ops.len() as u64 == operations => break,
            None => {
                let op = if sample(4) < enqueues {
                    QueueAction::Enqueue(sample(values) as ValueId)
                } else {
                    QueueAction::Dequeue(None)
                };
                open[client] = Some((timed_ops.len(), false));
                let operation = timed_ops.len() as u32;
                timed_ops.push(TimedOp { operation, session: 0, op, call: event, ret: None });
            }
            Some((timed_op, false)) => {
                let (is_lost, is_corrupted) =
                    (sample(100) < unknown, corruption_odds > 0 && sample(corruption_odds) == 0);
                if !is_lost || sample(2) == 0 {
                    let op = &mut timed_ops[timed_op].op;
                    match *op {
                        QueueAction::Enqueue(value) => queue.push_back(value),
                        _ => {
                            let mut seen = queue.pop_front();
                            if is_corrupted {
                                seen = Some(sample(values) as ValueId);
                            }
                            let seen =
                                seen.map_or(QueueAction::DequeueEmpty, |value| QueueAction::Dequeue(Some(value)));
                            *op = if is_lost { QueueAction::Dequeue(None) } else { seen };
                        }
                    }
                }
                open[client] = (!is_lost).then_some((timed_op, true));
            }
            Some((timed_op, true)) => {
                timed_ops[timed_op].ret = Some(event);
                open[client] = None;
            }
        }
    }
    // The result of a dequeue that is still in flight is unknown.
    for timed_op in timed_ops
        .iter_mut()
        .filter(|timed_op| timed_op.ret.is_none() && !matches!(timed_op.op, QueueAction::Enqueue(_)))
    {
        timed_op.op = QueueAction::Dequeue(None);
    }
    (initial, timed_ops)
}

fn step(queue: &mut VecDeque<ValueId>, action: QueueAction) -> bool {
    match action {
        QueueAction::Enqueue(value) => queue.push_back(value),
        QueueAction::Dequeue(Some(value)) => return queue.pop_front() == Some(value),
        QueueAction::Dequeue(None) => return queue.pop_front().is_some(),
        QueueAction::DequeueEmpty => return queue.is_empty(),
    }
    true
}

fn is_late(timed_ops: &[TimedOp<QueueAction>], earlier: usize, later: usize) -> bool {
    timed_ops[later].ret.is_some_and(|ret| ret < timed_ops[earlier].call)
}

/// Tries every order.
fn brute_force(timed_ops: &[TimedOp<QueueAction>], done: u32, queue: &VecDeque<ValueId>) -> bool {
    let pending = |timed_op: &usize| done & 1 << *timed_op == 0;
    let all = 0..timed_ops.len();
    all.clone().filter(pending).all(|timed_op| timed_ops[timed_op].ret.is_none())
        || all.clone().filter(pending).any(|timed_op| {
            let mut queue = queue.clone();
            !all.clone().filter(pending).any(|other| is_late(timed_ops, timed_op, other))
                && step(&mut queue, timed_ops[timed_op].op)
                && brute_force(timed_ops, done | 1 << timed_op, &queue)
        })
}

#[track_caller]
fn assert_linearization(initial: &[ValueId], timed_ops: &[TimedOp<QueueAction>], order: &[u32]) {
    let mut queue: VecDeque<ValueId> = initial.iter().copied().collect();
    for (position, timed_op) in order.iter().enumerate() {
        let timed_op = *timed_op as usize;
        assert!(step(&mut queue, timed_ops[timed_op].op), "{timed_ops:?} {order:?}");
        assert!(
            order[..position]
                .iter()
                .all(|other| *other as usize != timed_op && !is_late(timed_ops, *other as usize, timed_op))
        );
    }
    let is_required = |timed_op: &&TimedOp<QueueAction>| timed_op.ret.is_some();
    assert!(
        timed_ops.iter().filter(is_required).all(|timed_op| order.contains(&timed_op.operation)),
        "{timed_ops:?} {order:?}"
    );
}

fn search_widening(initial: &[ValueId], timed_ops: &[TimedOp<QueueAction>]) -> QueueOutcome {
    let mut search = Search { history: QueueHistory::new(initial, timed_ops), steps: Vec::new(), explored: 0 };
    search.search_widening(1, &mut |_| true)
}

#[test]
fn agrees_with_brute_force() {
    let (mut legal, mut illegal) = (0, 0);
    for seed in 0..20_000 {
        let (initial, timed_ops) = random_history(seed, 3 + seed % 8);
        let expected = brute_force(&timed_ops, 0, &initial.iter().copied().collect());
        for outcome in [find_order(&initial, &timed_ops, &mut |_| true).0, search_widening(&initial, &timed_ops)] {
            match outcome {
                QueueOutcome::Order(order) => {
                    assert!(expected, "seed {seed}: {initial:?} {timed_ops:?} {order:?}");
                    assert_linearization(&initial, &timed_ops, &order);
                }
                QueueOutcome::NoOrder => assert!(!expected, "seed {seed}: {initial:?} {timed_ops:?}"),
                QueueOutcome::Stopped => panic!("seed {seed}: undecided"),
            }
        }
        *(if expected { &mut legal } else { &mut illegal }) += 1;
    }
    assert!(legal > 2_000 && illegal > 2_000, "{legal} legal, {illegal} illegal: too one-sided");
}

#[test]
fn verdict_does_not_depend_on_the_initial_width() {
    for seed in 0..300 {
        let (initial, timed_ops) = random_history(seed, 60);
        match (find_order(&initial, &timed_ops, &mut |_| true).0, search_widening(&initial, &timed_ops)) {
            (QueueOutcome::Order(candidate), QueueOutcome::Order(other)) => {
                [candidate, other].iter().for_each(|order| assert_linearization(&initial, &timed_ops, order));
            }
            (QueueOutcome::NoOrder, QueueOutcome::NoOrder) => (),
            _ => panic!("seed {seed}: {initial:?} {timed_ops:?}"),
        }
    }
}
