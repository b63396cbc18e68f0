//! Linearizability of queues without the general search: `queue_intervals` for unique values, otherwise `queue_pairing`.

use text::Diagnostic;

use super::Assumptions;
use super::prefix::{PREFIX_BUDGET, completions};
use super::queue;
use crate::history::{EventNumber, History};
use crate::linearizability::{self, KeepGoing};
use crate::model::TimedOp;
use crate::queue_intervals::{QueueItem, QueueOp, UniqueQueueHistory};
use crate::queue_pairing::{self, QueueAction, QueueOutcome, ValueId};
use crate::report::{CheckReport, HistoryViolation, Verdict};

pub(super) fn check(
    history: &History,
    assumptions: &Assumptions,
    keep_going: KeepGoing,
) -> Result<CheckReport, Diagnostic> {
    let (outcome, explored) = find_order(history, assumptions, None, keep_going)?;
    let mut report = CheckReport { verdict: Verdict::Holds, explored, orders: Vec::new(), violation: None };
    match outcome {
        QueueOutcome::Order(order) => report.orders.push(order),
        QueueOutcome::Stopped => report.verdict = Verdict::Unknown,
        QueueOutcome::NoOrder => {
            report.verdict = Verdict::Violated;
            report.violation = Some(first_violation(history, assumptions, &mut |more| keep_going(explored + more))?);
        }
    }
    Ok(report)
}

/// Searches for a linearization without the operation `excluded`. Also returns the number of configurations explored.
fn find_order(
    history: &History,
    assumptions: &Assumptions,
    excluded: Option<u32>,
    keep_going: KeepGoing,
) -> Result<(QueueOutcome, u64), Diagnostic> {
    let (initial, mut actions) = queue::actions(history, assumptions)?;
    actions.retain(|action| Some(action.operation) != excluded);
    Ok(match match_values(&initial, &actions) {
        Matching::Unique(history) => {
            (history.find_order().map_or(QueueOutcome::NoOrder, QueueOutcome::Order), actions.len() as u64)
        }
        Matching::Excess => (QueueOutcome::NoOrder, actions.len() as u64),
        Matching::Ambiguous => queue_pairing::find_order(&initial, &actions, keep_going),
    })
}

/// The result of matching dequeues with enqueues by value.
enum Matching {
    Unique(UniqueQueueHistory),
    /// A value was dequeued twice, or without being enqueued.
    Excess,
    /// A value is enqueued more than once.
    Ambiguous,
}

fn match_values(initial: &[ValueId], actions: &[TimedOp<QueueAction>]) -> Matching {
    let mut items: Vec<Option<QueueItem>> = Vec::new();
    let mut history = UniqueQueueHistory::default();
    let queue_op = |timed_op: &TimedOp<QueueAction>| QueueOp {
        operation: timed_op.operation,
        call: timed_op.call,
        ret: timed_op.ret,
    };
    let enqueues = actions.iter().filter_map(|timed_op| {
        if let QueueAction::Enqueue(value) = timed_op.op { Some((value, Some(queue_op(timed_op)))) } else { None }
    });
    for (value, enqueue) in initial.iter().map(|value| (*value, None)).chain(enqueues) {
        let position = value as usize;
        items.resize(items.len().max(position + 1), None);
        if items[position].replace(QueueItem { enqueue, dequeue: None }).is_some() {
            return Matching::Ambiguous;
        }
    }
    for timed_op in actions {
        match timed_op.op {
            QueueAction::Enqueue(_) => (),
            QueueAction::DequeueEmpty => history.empty_dequeues.push(queue_op(timed_op)),
            QueueAction::Dequeue(None) => history.unknown_dequeues.push(queue_op(timed_op)),
            QueueAction::Dequeue(Some(value)) => {
                let Some(Some(item)) = items.get_mut(value as usize) else { return Matching::Excess };
                if item.dequeue.replace(queue_op(timed_op)).is_some() {
                    return Matching::Excess;
                }
            }
        }
    }
    // Values are numbered in order of appearance, so the initial ones come first.
    let is_needed =
        |item: &QueueItem| item.dequeue.is_some() || item.enqueue.is_none_or(|enqueue| enqueue.ret.is_some());
    history.items = items.into_iter().flatten().filter(is_needed).collect();
    Matching::Unique(history)
}

/// Finds the shortest invalid prefix by bisection, within a budget.
fn first_violation(
    history: &History,
    assumptions: &Assumptions,
    keep_going: KeepGoing,
) -> Result<HistoryViolation, Diagnostic> {
    let mut budget = 2 * PREFIX_BUDGET;
    let mut check_prefix = |events: EventNumber, excluded: Option<u32>| {
        let mut within_budget = |explored| explored < budget / 2 && keep_going(explored);
        let (outcome, explored) = find_order(&history.prefix(events), assumptions, excluded, &mut within_budget)?;
        budget = budget.saturating_sub(explored);
        Ok(outcome)
    };
    let returns = completions(history);
    let (mut first, mut last) = (0, returns.len() - 1);
    let mut is_shortest = true;
    while first < last {
        let middle = first.midpoint(last);
        match check_prefix(returns[middle].0, None)? {
            QueueOutcome::NoOrder => last = middle,
            QueueOutcome::Order(_) => first = middle + 1,
            // Undecided: continue with the longer prefixes, of which one is invalid.
            QueueOutcome::Stopped => (first, is_shortest) = (middle + 1, false),
        }
    }
    let (prefix, operation) = returns[last];
    let before = check_prefix(prefix - 1, Some(operation))?;
    let case = queue::build_case(&history.prefix(prefix), assumptions, true)?;
    let mut partial_orders = linearizability::longest_orders(&case, 0, prefix - 1, keep_going);
    if let QueueOutcome::Order(before) = before
        && partial_orders.first().is_none_or(|longest| longest.len() < before.len())
    {
        partial_orders.insert(0, before);
    }
    Ok(HistoryViolation { operation, prefix, is_shortest, partial_orders, anomaly: None })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{HistoryEntry, Phase, SourcePosition};
    use crate::value::Value;

    #[test]
    fn a_duplicate_dequeue_is_reported_at_its_last_return() {
        let entry = |process: i64, phase, function: &str, value| HistoryEntry {
            process: Value::Int(process),
            phase,
            function: function.into(),
            value,
            time: None,
            position: SourcePosition::default(),
        };
        let one = || Value::Int(1);
        let history = History::from_entries([
            entry(0, Phase::Invoke, "enqueue", one()),
            entry(0, Phase::Ok, "enqueue", one()),
            entry(1, Phase::Invoke, "dequeue", Value::Nil),
            entry(2, Phase::Invoke, "dequeue", Value::Nil),
            entry(2, Phase::Ok, "dequeue", one()),
            entry(1, Phase::Ok, "dequeue", one()),
        ]);
        let report = check(&history.expect("well formed"), &Assumptions::default(), &mut |_| true);
        let violation =
            report.expect("the model supports all operations").violation.expect("the value is dequeued twice");
        assert_eq!((violation.operation, violation.prefix, violation.is_shortest), (1, 6, true));
    }
}
