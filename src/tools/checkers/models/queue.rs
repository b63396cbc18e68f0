//! The FIFO queue model for the general search. A dequeue that returns nil found the queue empty.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};

use machines::queue::Queue;
use sim::fingerprint::StableHasher;
use text::Diagnostic;

use super::Assumptions;
use super::recorded::partition;
use crate::history::History;
use crate::model::{CheckCase, LookupMap, Model, TimedOp};
use crate::queue_pairing::{QueueAction, ValueId};
use crate::value::Value;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Op {
    Enqueue(Value),
    /// An enqueue of a value that no completed dequeue returned. All such values are interchangeable.
    EnqueueUnobserved,
    /// With the dequeued value, or nil if the queue was empty.
    Dequeue(Value),
    /// An indeterminate dequeue.
    DequeueUnknown,
}

/// The queue's contents, with a rolling hash.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct QueueState {
    digest: u64,
    /// The latest dequeue call of any value enqueued so far. A value whose dequeue returned earlier cannot be enqueued next.
    latest_dequeue_call: u32,
    queue: Queue<Value>,
}

pub(super) struct QueueModel {
    initial: Vec<Value>,
    /// The call and return of each value's dequeue. Set only if no value is enqueued twice.
    dequeue_intervals: Option<BTreeMap<Value, (u32, u32)>>,
    /// Whether some dequeue is indeterminate, and so may have removed any value.
    has_unknown_dequeue: bool,
}

impl Model for QueueModel {
    type Op = Op;
    type State = QueueState;

    fn initial(&self) -> QueueState {
        let mut state = QueueState { digest: 0, latest_dequeue_call: 0, queue: Queue::default() };
        for value in &self.initial {
            state.enqueue(value.clone(), self.dequeue_interval(value).0);
        }
        state
    }

    fn step(&self, state: &QueueState, op: &Op) -> Option<QueueState> {
        let mut next = state.clone();
        let front = state.queue.front();
        match op {
            Op::Enqueue(value) => {
                let (call, ret) = self.dequeue_interval(value);
                if ret < state.latest_dequeue_call {
                    return None;
                }
                next.enqueue(value.clone(), call);
            }
            // No value behind an unobserved one can be dequeued, so further ones need not be stored.
            Op::EnqueueUnobserved if !self.has_unknown_dequeue && state.queue.back().is_some_and(Value::is_nil) => (),
            Op::EnqueueUnobserved => next.enqueue(Value::Nil, self.dequeue_interval(&Value::Nil).0),
            Op::Dequeue(Value::Nil) if front.is_none() => (),
            Op::Dequeue(value) if !value.is_nil() && front == Some(value) => next.dequeue()?,
            Op::Dequeue(_) => return None,
            // The front value belongs to a completed dequeue.
            Op::DequeueUnknown
                if front
                    .zip(self.dequeue_intervals.as_ref())
                    .is_some_and(|(front, dequeue_intervals)| dequeue_intervals.contains_key(front)) =>
            {
                return None;
            }
            Op::DequeueUnknown => next.dequeue()?,
        }
        Some(next)
    }

    fn size_in_words(&self, state: &QueueState) -> usize {
        // One chunk of its own, and a pointer to each shared chunk.
        128 + state.queue.len() as usize / 64
    }

    fn converges(&self, op: &Op) -> bool {
        !matches!(op, Op::Enqueue(_))
    }

    fn is_read_only(&self, _op: &Op) -> bool {
        false
    }

    /// Tries enqueues in the order of their dequeues.
    fn priority(&self, op: &Op) -> u64 {
        match (op, &self.dequeue_intervals) {
            (Op::EnqueueUnobserved, _) => u64::MAX,
            (Op::Enqueue(value), Some(dequeue_intervals)) => {
                dequeue_intervals.get(value).map_or(u64::MAX, |(_, ret)| u64::from(*ret) + 1)
            }
            _ => 0,
        }
    }
}

impl QueueModel {
    /// Returns the interval in which a value leaves the queue. One that never does leaves at the end of time.
    fn dequeue_interval(&self, value: &Value) -> (u32, u32) {
        match &self.dequeue_intervals {
            Some(dequeue_intervals) => *dequeue_intervals
                .get(value)
                .unwrap_or(&(if self.has_unknown_dequeue { 0 } else { u32::MAX }, u32::MAX)),
            None => (0, u32::MAX),
        }
    }
}

/// The odd multiplier of the polynomial hash.
const DIGEST_BASE: u64 = 0x9e37_79b9_7f4a_7c15;

fn digest(value: &Value) -> u64 {
    let mut hasher = StableHasher::default();
    value.hash(&mut hasher);
    hasher.finish()
}

impl QueueState {
    fn enqueue(&mut self, value: Value, dequeue_call: u32) {
        self.digest = self.digest.wrapping_mul(DIGEST_BASE).wrapping_add(digest(&value));
        self.latest_dequeue_call = self.latest_dequeue_call.max(dequeue_call);
        self.queue.enqueue(value);
    }

    fn dequeue(&mut self) -> Option<()> {
        let front = self.queue.dequeue()?;
        let weight = DIGEST_BASE.wrapping_pow(self.queue.len() as u32);
        self.digest = self.digest.wrapping_sub(digest(&front).wrapping_mul(weight));
        Some(())
    }
}

impl Hash for QueueState {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.digest, self.latest_dequeue_call, self.queue.len()).hash(state);
    }
}

fn initial(assumptions: &Assumptions) -> &[Value] {
    assumptions.initial.as_ref().and_then(Value::as_list).unwrap_or_default()
}

/// Parses all operations into a single partition.
fn parse_ops(history: &History) -> Result<Vec<Vec<TimedOp<Op>>>, Diagnostic> {
    partition(history, |recorded| {
        let op = match (&*recorded.operation.function, recorded.output) {
            ("enqueue" | "push" | "put", _) => Op::Enqueue(recorded.operation.input.clone()),
            ("dequeue" | "pop" | "take", Some(output)) => Op::Dequeue(output.clone()),
            ("dequeue" | "pop" | "take", None) => Op::DequeueUnknown,
            _ => return Err(recorded.unknown_function("the queue model supports enqueue and dequeue")),
        };
        Ok(Some(((), op)))
    })
}

/// Returns the initial queue and the operations, with interned values.
pub(super) fn actions(
    history: &History,
    assumptions: &Assumptions,
) -> Result<(Vec<ValueId>, Vec<TimedOp<QueueAction>>), Diagnostic> {
    let mut numbers: LookupMap<Value, ValueId> = LookupMap::default();
    let mut number = |value: &Value| {
        let next = numbers.len() as ValueId;
        *numbers.entry(value.clone()).or_insert(next)
    };
    let initial = initial(assumptions).iter().map(&mut number).collect();
    let actions = parse_ops(history)?.into_iter().flatten().map(|TimedOp { operation, session, op, call, ret }| {
        let op = match &op {
            Op::Enqueue(value) => QueueAction::Enqueue(number(value)),
            Op::EnqueueUnobserved => unreachable!("only `build_case` creates this operation"),
            Op::Dequeue(Value::Nil) => QueueAction::DequeueEmpty,
            Op::Dequeue(value) => QueueAction::Dequeue(Some(number(value))),
            Op::DequeueUnknown => QueueAction::Dequeue(None),
        };
        TimedOp { operation, session, op, call, ret }
    });
    let actions = actions.collect();
    Ok((initial, actions))
}

pub(super) fn build_case(
    history: &History,
    assumptions: &Assumptions,
    in_real_time: bool,
) -> Result<CheckCase<QueueModel>, Diagnostic> {
    let initial = initial(assumptions).to_vec();
    let mut partitions = parse_ops(history)?;
    let mut model = QueueModel { initial, dequeue_intervals: None, has_unknown_dequeue: false };
    for timed_ops in &mut partitions {
        model.has_unknown_dequeue = timed_ops.iter().any(|timed_op| timed_op.op == Op::DequeueUnknown);
        // An indeterminate enqueue of a value that was never dequeued can be assumed not to have happened.
        let dequeued: BTreeSet<Value> = timed_ops
            .iter()
            .filter_map(|timed_op| if let Op::Dequeue(value) = &timed_op.op { Some(value.clone()) } else { None })
            .collect();
        timed_ops.retain(|timed_op| match &timed_op.op {
            Op::Enqueue(value) => timed_op.ret.is_some() || dequeued.contains(value),
            _ => true,
        });
        model.dequeue_intervals = unique_dequeue_intervals(&model.initial, timed_ops, in_real_time);
        let Some(dequeue_intervals) = &model.dequeue_intervals else { continue };
        for timed_op in timed_ops {
            let Op::Enqueue(value) = &timed_op.op else { continue };
            match dequeue_intervals.get(value) {
                // A dequeued value was enqueued before the dequeue returned, but only linearizability requires that.
                Some((_, ret)) => timed_op.ret = timed_op.ret.or(in_real_time.then_some(*ret)),
                None => timed_op.op = Op::EnqueueUnobserved,
            }
        }
    }
    Ok(CheckCase { model, partitions })
}

fn unique_dequeue_intervals(
    initial: &[Value],
    timed_ops: &[TimedOp<Op>],
    in_real_time: bool,
) -> Option<BTreeMap<Value, (u32, u32)>> {
    let mut enqueued: Vec<&Value> = initial.iter().collect();
    let mut dequeue_intervals = BTreeMap::new();
    for timed_op in timed_ops {
        match (&timed_op.op, timed_op.ret) {
            (Op::Enqueue(value), _) => enqueued.push(value),
            (Op::Dequeue(Value::Nil), _) => (),
            // If a value is dequeued twice there is no order, so either interval will do.
            (Op::Dequeue(value), Some(ret)) => {
                dequeue_intervals.entry(value.clone()).or_insert(if in_real_time {
                    (timed_op.call, ret)
                } else {
                    (0, u32::MAX)
                });
            }
            _ => (),
        }
    }
    enqueued.sort();
    enqueued.windows(2).all(|pair| pair[0] != pair[1]).then_some(dequeue_intervals)
}
