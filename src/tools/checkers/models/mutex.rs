//! Locks that only their owner can release. An input that is a pair starts with the lock's name; any other input, such as the
//! number of a grant, refers to a single unnamed lock.
//!
//! `inherit` takes over the lock of a dead owner. It is always valid, because that owner's acquire may never have returned.

use machines::mutex::Mutex;
use text::Diagnostic;

use super::Assumptions;
use super::conflict::Cells;
use super::incremental::ParseOp;
use super::recorded::{RecordedOp, partition};
use crate::history::History;
use crate::model::{CheckCase, Model};
use crate::value::Value;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum LockAction {
    Acquire,
    Inherit,
    Release,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Op {
    lock: Value,
    process: Value,
    action: LockAction,
}

pub(super) struct MutexModel {
    /// The initial owner of every lock, or nil.
    initial_owner: Value,
    is_reentrant: bool,
}

impl Model for MutexModel {
    type Op = Op;
    /// The locks that are not in their initial state, sorted by name.
    type State = Vec<(Value, Mutex<Value>)>;

    fn initial(&self) -> Self::State {
        Vec::new()
    }

    fn step(&self, state: &Self::State, op: &Op) -> Option<Self::State> {
        let start =
            if self.initial_owner.is_nil() { Mutex::default() } else { Mutex::held_by(self.initial_owner.clone()) };
        let mut next = state.clone();
        let position = next.partition_point(|(lock, _)| *lock < op.lock);
        if next.get(position).is_none_or(|(lock, _)| *lock != op.lock) {
            next.insert(position, (op.lock.clone(), start.clone()));
        }
        let (process, mutex) = (&op.process, &mut next[position].1);
        let is_legal = match op.action {
            LockAction::Acquire => mutex.acquire(process.clone()) || self.is_reentrant && mutex.reenter(process),
            LockAction::Inherit => {
                *mutex = Mutex::held_by(process.clone());
                true
            }
            LockAction::Release => mutex.release(process),
        };
        if *mutex == start {
            next.remove(position);
        }
        is_legal.then_some(next)
    }

    fn is_read_only(&self, _op: &Op) -> bool {
        false
    }
}

/// Each lock is a cell that holds its owner.
impl Cells for MutexModel {
    fn requirements(&self, op: &Op) -> Vec<(Value, Option<Value>)> {
        match op.action {
            LockAction::Acquire => vec![(op.lock.clone(), Some(Value::Nil))],
            LockAction::Release => vec![(op.lock.clone(), Some(op.process.clone()))],
            LockAction::Inherit => Vec::new(),
        }
    }

    fn value_of(&self, state: &Self::State, cell: &Value) -> Option<Value> {
        let changed = state.iter().find(|(lock, _)| lock == cell);
        Some(changed.map_or(self.initial_owner.clone(), |(_, mutex)| mutex.owner().cloned().unwrap_or_default()))
    }

    fn may_write(&self, op: &Op, cell: &Value, value: &Value) -> Option<bool> {
        (op.lock == *cell).then(|| match op.action {
            LockAction::Acquire | LockAction::Inherit => op.process == *value,
            LockAction::Release => value.is_nil(),
        })
    }
}

impl ParseOp for MutexModel {
    fn parse_op(recorded: &RecordedOp) -> Option<(Value, Op)> {
        let op = parse_op(recorded).ok()?;
        Some((op.lock.clone(), op))
    }
}

pub(super) fn model(assumptions: &Assumptions) -> MutexModel {
    MutexModel {
        initial_owner: assumptions.initial.clone().unwrap_or_default(),
        is_reentrant: assumptions.is_reentrant,
    }
}

pub(super) fn build_case(history: &History, assumptions: &Assumptions) -> Result<CheckCase<MutexModel>, Diagnostic> {
    let partitions = partition(history, |recorded| parse_op(recorded).map(|op| Some((op.lock.clone(), op))))?;
    Ok(CheckCase { model: model(assumptions), partitions })
}

fn parse_op(recorded: &RecordedOp) -> Result<Op, Diagnostic> {
    let action = match &*recorded.operation.function {
        "acquire" | "lock" => LockAction::Acquire,
        "inherit" => LockAction::Inherit,
        "release" | "unlock" => LockAction::Release,
        _ => return Err(recorded.unknown_function("the mutex model supports acquire, inherit and release")),
    };
    let named = recorded.operation.input.as_pair().map(|(lock, _)| lock.clone());
    Ok(Op { lock: named.unwrap_or_default(), process: recorded.operation.process.clone(), action })
}
