//! Explains a failing dequeue: its value was never enqueued, was already dequeued, or was behind another one. The last two
//! are certain only for values that are enqueued once.

use std::collections::BTreeMap;

use super::ConflictContext;
use crate::history::EventNumber;
use crate::model::TimedOp;
use crate::models::{Assumptions, queue};
use crate::queue_pairing::{QueueAction, ValueId};
use crate::report::Conflict;
use crate::value::Value;

/// The operations on one value.
#[derive(Default)]
struct ValueHistory<'t> {
    initial_count: u32,
    enqueues: Vec<&'t TimedOp<QueueAction>>,
    dequeues: Vec<&'t TimedOp<QueueAction>>,
}

impl ValueHistory<'_> {
    fn is_unique(&self) -> bool {
        self.initial_count + self.enqueues.len() as u32 == 1
    }

    /// Whether the value was certainly enqueued before `at`, and no completed dequeue returned it.
    fn is_queued_at(&self, at: EventNumber) -> bool {
        let is_enqueued = self.initial_count > 0 || self.enqueues[0].ret.is_some_and(|ret| ret < at);
        self.dequeues.is_empty() && is_enqueued
    }
}

pub(super) fn find_conflict(context: &ConflictContext, assumptions: &Assumptions) -> Option<Conflict> {
    let (initial, timed_ops) = queue::actions(context.history, assumptions).ok()?;
    let mut items: BTreeMap<ValueId, ValueHistory> = BTreeMap::new();
    let mut has_unknown_dequeue = false;
    initial.iter().for_each(|value| items.entry(*value).or_default().initial_count += 1);
    for timed_op in timed_ops.iter().filter(|timed_op| timed_op.operation != context.culprit) {
        match timed_op.op {
            QueueAction::Enqueue(value) => items.entry(value).or_default().enqueues.push(timed_op),
            QueueAction::Dequeue(Some(value)) => items.entry(value).or_default().dequeues.push(timed_op),
            QueueAction::Dequeue(None) => has_unknown_dequeue = true,
            QueueAction::DequeueEmpty => {}
        }
    }
    let culprit = timed_ops.iter().find(|timed_op| timed_op.operation == context.culprit)?;
    let mut builder = context.builder();
    let output = context.output();
    // A value enqueued before this event is ahead of the dequeue's result.
    let before = match culprit.op {
        QueueAction::Dequeue(Some(value)) => {
            let Some(item) = items.get(&value).filter(|item| item.initial_count > 0 || !item.enqueues.is_empty())
            else {
                builder.never_enqueued(output);
                return builder.finish();
            };
            if let ([other, ..], true) = (&item.dequeues[..], item.is_unique()) {
                builder.already_dequeued(output, other.operation);
                return builder.finish();
            }
            item.enqueues.first().filter(|_| item.is_unique())?.call
        }
        QueueAction::DequeueEmpty => culprit.call,
        QueueAction::Enqueue(_) | QueueAction::Dequeue(None) => return None,
    };
    let waiting = items.iter().find(|(_, item)| !has_unknown_dequeue && item.is_unique() && item.is_queued_at(before));
    let (value, item) = waiting?;
    let enqueue = item.enqueues.first().map(|timed_op| timed_op.operation);
    let initial_values = assumptions.initial.as_ref().and_then(Value::as_list).unwrap_or_default();
    let value = match enqueue {
        Some(enqueue) => &context.history.operations[enqueue as usize].input,
        None => initial_values.get(initial.iter().position(|other| other == value)?)?,
    };
    builder.still_queued(value, enqueue, matches!(culprit.op, QueueAction::Dequeue(_)).then_some(output));
    builder.finish()
}
