//! Lists under keys, to which transactions append and which they read, as Elle judges them: who read a list knows in which
//! order it grew, so transactions depend on each other, and no order explains them where that goes in a circle. The names of
//! anomalies are Elle's.

mod cycles;
mod dependencies;
mod reads;

use std::collections::BTreeMap;

use text::text;

use super::super::history::{Complaint, EventNumber, History, Operation, Outcome};
use super::super::linearizability::KeepGoing;
use super::super::report::{Anomaly, CheckReport, HistoryViolation, Verdict};
use super::super::value::Value;
use super::{Assumptions, Seen, returns};
use dependencies::Graph;

const HINT: &str =
    "a transaction is `:f :txn, :value [[:append x 1] [:r x nil]]`; its completion fills in the reads: [:r x [1]]";

enum Part<'h> {
    Append(&'h Value, &'h Value),
    /// None where the answer is not known.
    Read(&'h Value, Option<&'h [Value]>),
}

struct Transaction<'h> {
    operation: u32,
    call: EventNumber,
    until: Option<EventNumber>,
    has_failed: bool,
    parts: Vec<Part<'h>>,
}

/// What there is at the start, by key.
type Initial<'h> = BTreeMap<&'h Value, &'h [Value]>;

enum Finding<'h> {
    /// An order that explains all.
    Order(Vec<u32>),
    Anomaly(Anomaly),
    /// What depends on each other goes in a circle.
    Circle(Graph<'h>),
    /// There was no time for it.
    Unknown,
}

pub(super) fn judge(
    history: &History,
    premises: &Assumptions,
    keep_going: KeepGoing,
) -> Result<CheckReport, Complaint> {
    let pairs = premises.initial.as_ref().and_then(Value::as_map).unwrap_or_default();
    let initial: Initial = pairs.iter().filter_map(|(key, list)| Some((key, list.as_list()?))).collect();
    let mut explored = 0;
    let mut goes_on = || {
        explored += 1;
        keep_going(explored)
    };
    let found = examine(history, &initial, &mut goes_on)?;
    let anomaly = match &found {
        Finding::Anomaly(anomaly) => Some(anomaly.clone()),
        Finding::Circle(graph) => cycles::find(graph, &mut goes_on),
        Finding::Order(_) | Finding::Unknown => None,
    };
    let (ruling, orders, illegal) = match found {
        Finding::Order(order) => (Verdict::Holds, vec![order], None),
        Finding::Unknown => (Verdict::Unknown, Vec::new(), None),
        Finding::Anomaly(_) | Finding::Circle(_) => {
            (Verdict::Violated, Vec::new(), Some(first(history, &initial, anomaly, &mut goes_on)?))
        }
    };
    Ok(CheckReport { verdict: ruling, explored, orders, violation: illegal })
}

/// The shortest prefix that is illegal, with what is wrong in all.
fn first(
    history: &History,
    initial: &Initial,
    anomaly: Option<Anomaly>,
    goes_on: &mut dyn FnMut() -> bool,
) -> Result<HistoryViolation, Complaint> {
    let returns = returns(history);
    let (mut legal, mut illegal) = (0, returns.len());
    let mut partial = Vec::new();
    let mut is_shortest = true;
    while illegal - legal > 1 {
        let middle = legal.midpoint(illegal);
        let part = history.prefix(returns[middle - 1].0);
        match examine(&part, initial, goes_on)? {
            Finding::Order(order) => (legal, partial) = (middle, order),
            Finding::Anomaly(_) | Finding::Circle(_) => illegal = middle,
            Finding::Unknown => {
                is_shortest = false;
                break;
            }
        }
    }
    let (prefix, operation) = returns[illegal - 1];
    // Some cannot do without what it appended.
    let is_without = !partial.is_empty() && !partial.contains(&operation);
    let partial = if is_without { vec![partial] } else { Vec::new() };
    Ok(HistoryViolation { operation, prefix, is_shortest, partial_orders: partial, anomaly })
}

fn examine<'h>(
    history: &'h History,
    initial: &Initial<'h>,
    goes_on: &mut dyn FnMut() -> bool,
) -> Result<Finding<'h>, Complaint> {
    let transactions = transactions(history)?;
    let lists = match reads::lists(&transactions, history, initial)? {
        Ok(lists) => lists,
        Err(anomaly) => return Ok(Finding::Anomaly(anomaly)),
    };
    let Some(graph) = Graph::new(&transactions, &lists, goes_on) else { return Ok(Finding::Unknown) };
    Ok(match cycles::order(&graph) {
        Some(order) => Finding::Order(order),
        None => Finding::Circle(graph),
    })
}

fn transactions(history: &History) -> Result<Vec<Transaction<'_>>, Complaint> {
    history.operations.iter().zip(0..).map(|(operation, index)| transaction(operation, index)).collect()
}

fn transaction(operation: &Operation, index: u32) -> Result<Transaction<'_>, Complaint> {
    let (until, answered) = match &operation.outcome {
        Outcome::Done { at, value } => (Some(*at), Some(value)),
        _ => (None, None),
    };
    let seen = Seen { operation, answered };
    let value = answered.unwrap_or(&operation.asked);
    let bad = |what: &Value| seen.complains(text!("expected a list append or read, found {what}"), HINT);
    let parts = match &*operation.function {
        "txn" => {
            let parts = value.as_list().ok_or_else(|| bad(value))?.iter().map(|said| {
                let Some([function, key, value]) = said.as_list() else { return Err(bad(said)) };
                let function = function.as_name().ok_or_else(|| bad(said))?;
                part(function, key, value, answered.is_some()).ok_or_else(|| bad(said))
            });
            parts.collect::<Result<_, _>>()?
        }
        name => {
            let (key, value) = value.as_pair().ok_or_else(|| bad(value))?;
            vec![part(name, key, value, answered.is_some()).ok_or_else(|| seen.unknown_function(HINT))?]
        }
    };
    let has_failed = matches!(operation.outcome, Outcome::Failed { .. });
    Ok(Transaction { operation: index, call: operation.called, until, has_failed, parts })
}

fn part<'h>(function: &str, key: &'h Value, value: &'h Value, is_answered: bool) -> Option<Part<'h>> {
    match function.trim_start_matches(':') {
        "append" => Some(Part::Append(key, value)),
        "r" | "read" if !is_answered => Some(Part::Read(key, None)),
        "r" | "read" if value.is_nil() => Some(Part::Read(key, Some(&[]))),
        "r" | "read" => Some(Part::Read(key, Some(value.as_list()?))),
        _ => None,
    }
}
