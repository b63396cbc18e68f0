//! The built-in models, and the parsing of recorded operations into each model's own.

mod bank;
mod bits;
mod checker;
mod queue_direct;
mod conflict;
mod fenced_lock;
mod incremental;
pub mod key_value;
mod list_append;
mod multi_register;
mod mutex;
mod narrowing;
mod precedence;
mod queue;
mod register;
mod set;
mod append_order;
mod balances;
mod rope;
mod versioned;

use std::collections::BTreeMap;

use ::text::{Text, text};

use super::history::{Complaint, EventNumber, History, Operation, Outcome};
use super::linearizability::KeepGoing;
use super::model::{InternedCase, TimedOp};
use super::report::{CheckReport, HistoryViolation, Verdict};
use super::value::Value;
use super::{linearizability, sequential};
use checker::CheckFn;
pub use checker::Checker;
pub use checker_types::{Assumptions, ConsistencyModel, ModelKind};
pub use conflict::find_conflict;
pub use incremental::IncrementalChecker;

/// Whether a successful cas from nil shows that the registers were initially empty.
pub fn starts_empty(history: &History) -> bool {
    register::has_cas_from_nil(history)
}

/// Checks a history against a model. This links the checkers of all models; [`Checker`] links only one.
///
/// # Errors
/// The first operation that the model does not support.
pub fn check(
    history: &History,
    kind: ModelKind,
    assumptions: &Assumptions,
    consistency: ConsistencyModel,
    keep_going: KeepGoing,
) -> Result<CheckReport, Complaint> {
    Checker::of(kind).check(history, assumptions, consistency, keep_going)
}

/// Returns an incremental checker for a growing history, or `None` if the model has none.
pub fn incremental_checker(
    kind: ModelKind,
    assumptions: &Assumptions,
    consistency: ConsistencyModel,
) -> Option<Box<dyn IncrementalChecker>> {
    Checker::of(kind).incremental(assumptions, consistency)
}

/// Returns, for each successful operation, the length of the prefix that its return ends and its index, sorted.
fn completions(history: &History) -> Vec<(EventNumber, u32)> {
    let returned = history.operations.iter().zip(0..).filter_map(|(operation, index)| match operation.outcome {
        Outcome::Ok { at, .. } => Some((at + 1, index)),
        _ => None,
    });
    let mut completions: Vec<(EventNumber, u32)> = returned.collect();
    completions.sort();
    completions
}

/// The configurations spent on checking one prefix.
const PREFIX_BUDGET: u64 = 200_000;

/// Corrects the prefix of a search that looked ahead: bisects for the shortest prefix that is invalid by itself.
fn shortest_prefix(
    history: &History,
    search: CheckFn,
    assumptions: &Assumptions,
    mut report: CheckReport,
    keep_going: KeepGoing,
) -> Result<CheckReport, Complaint> {
    let Some(violation) = &mut report.violation else { return Ok(report) };
    let mut completions = completions(history);
    completions.retain(|&(events, _)| events >= violation.prefix);
    // Pruning may have narrowed intervals, so take the operation that really returns there.
    violation.operation = completions[0].1;
    let explored = report.explored;
    let mut check_prefix = |events| {
        let prefix = history.prefix(events);
        search(&prefix, assumptions, ConsistencyModel::Linearizable, &mut |more| {
            more < PREFIX_BUDGET && keep_going(explored + more)
        })
    };
    let (mut legal, mut first) = (0, completions.len() - 1);
    let initial_verdict = check_prefix(violation.prefix)?.verdict;
    if initial_verdict != Verdict::Holds {
        violation.is_shortest &= initial_verdict == Verdict::Violated;
        return Ok(report);
    }
    violation.is_shortest = false;
    while first - legal > 1 {
        let middle = legal.midpoint(first);
        match check_prefix(completions[middle].0)?.verdict {
            Verdict::Violated => first = middle,
            Verdict::Holds => legal = middle,
            Verdict::Unknown => return Ok(report),
        }
    }
    let (events, operation) = completions[first];
    let mut partial_orders: Vec<Vec<u32>> = check_prefix(events - 1)?.orders;
    partial_orders.retain(|order| !order.contains(&operation));
    *violation = HistoryViolation { operation, prefix: events, is_shortest: true, partial_orders, anomaly: None };
    Ok(report)
}

fn search_order(case: &dyn InternedCase, consistency: ConsistencyModel, keep_going: KeepGoing) -> CheckReport {
    match consistency {
        ConsistencyModel::Linearizable => linearizability::check(case, keep_going),
        ConsistencyModel::SequentiallyConsistent => sequential::check(case, keep_going),
    }
}

/// An operation that did not fail, with its output if it completed.
struct RecordedOp<'h> {
    operation: &'h Operation,
    output: Option<&'h Value>,
}

impl RecordedOp<'_> {
    /// Returns the output if there is one, and otherwise the input.
    fn value(&self) -> &Value {
        self.output.unwrap_or(&self.operation.input)
    }

    fn error(&self, message: Text, hint: &'static str) -> Complaint {
        Complaint::new(self.operation.position, message, hint)
    }

    fn unknown_function(&self, hint: &'static str) -> Complaint {
        self.error(text!("the model has no function `{function}`", function = self.operation.function), hint)
    }
}

/// Parses every operation that did not fail, and groups them by the key that `parse` returns. `parse` returns `None` for an
/// operation that constrains nothing.
fn partition<'h, K: Ord, Op>(
    history: &'h History,
    mut parse: impl FnMut(&RecordedOp<'h>) -> Result<Option<(K, Op)>, Complaint>,
) -> Result<Vec<Vec<TimedOp<Op>>>, Complaint> {
    let mut partitions: BTreeMap<K, Vec<TimedOp<Op>>> = BTreeMap::new();
    let mut sessions: BTreeMap<&Value, u32> = BTreeMap::new();
    for (index, operation) in history.operations.iter().enumerate() {
        let (ret, output): (Option<EventNumber>, _) = match &operation.outcome {
            Outcome::Ok { at, value } => (Some(*at), Some(value)),
            Outcome::Failed { .. } => continue,
            Outcome::Indeterminate => (None, None),
        };
        let next = sessions.len() as u32;
        let session = *sessions.entry(&operation.process).or_insert(next);
        if let Some((key, op)) = parse(&RecordedOp { operation, output })? {
            let timed_op = TimedOp { operation: index as u32, session, op, call: operation.called_at, ret };
            partitions.entry(key).or_default().push(timed_op);
        }
    }
    Ok(partitions.into_values().collect())
}

/// Splits `[key value]` if the history is keyed. Returns `None` if it is keyed and `value` is not a pair.
fn split_key(is_keyed: bool, value: &Value) -> Option<(Option<&Value>, &Value)> {
    if is_keyed { value.as_pair().map(|(key, value)| (Some(key), value)) } else { Some((None, value)) }
}
