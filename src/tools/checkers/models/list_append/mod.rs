//! The list-append model, checked as in Elle (Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from Experimental
//! Observations", VLDB 2020). A read reveals the order of a list's appends, and thereby dependencies between transactions.
//! The history has no valid order if they form a cycle. The names of anomalies are Elle's.

mod cycles;
mod dependencies;
mod reads;

use std::collections::BTreeMap;

use text::{Diagnostic, text};

use super::Assumptions;
use super::prefix::completions;
use super::recorded::RecordedOp;
use crate::history::{EventNumber, History, Operation, Outcome};
use crate::linearizability::KeepGoing;
use crate::report::{Anomaly, CheckReport, HistoryViolation, Verdict};
use crate::value::Value;
use dependencies::Graph;

const USAGE_HINT: &str =
    "a transaction is `:f :txn, :value [[:append x 1] [:r x nil]]`; its completion fills in the reads: [:r x [1]]";

enum MicroOp<'h> {
    Append(&'h Value, &'h Value),
    /// The result is `None` if the transaction did not complete.
    Read(&'h Value, Option<&'h [Value]>),
}

struct Transaction<'h> {
    operation: u32,
    call: EventNumber,
    ret: Option<EventNumber>,
    has_failed: bool,
    micro_ops: Vec<MicroOp<'h>>,
}

/// The initial list of each key.
type InitialLists<'h> = BTreeMap<&'h Value, &'h [Value]>;

enum Analysis<'h> {
    /// A linearization.
    Order(Vec<u32>),
    Anomaly(Anomaly),
    /// The dependency graph has a cycle.
    Cycle(Graph<'h>),
    /// The check was cancelled, or the graph is too large.
    Unknown,
}

pub(super) fn check(
    history: &History,
    assumptions: &Assumptions,
    keep_going: KeepGoing,
) -> Result<CheckReport, Diagnostic> {
    let pairs = assumptions.initial.as_ref().and_then(Value::as_map).unwrap_or_default();
    let initial: InitialLists = pairs.iter().filter_map(|(key, list)| Some((key, list.as_list()?))).collect();
    let mut explored = 0;
    let mut keep_going = || {
        explored += 1;
        keep_going(explored)
    };
    let found = analyze(history, &initial, &mut keep_going)?;
    let anomaly = match &found {
        Analysis::Anomaly(anomaly) => Some(anomaly.clone()),
        Analysis::Cycle(graph) => cycles::find_anomaly(graph, &mut keep_going),
        Analysis::Order(_) | Analysis::Unknown => None,
    };
    let (verdict, orders, violation) = match found {
        Analysis::Order(order) => (Verdict::Holds, vec![order], None),
        Analysis::Unknown => (Verdict::Unknown, Vec::new(), None),
        Analysis::Anomaly(_) | Analysis::Cycle(_) => {
            (Verdict::Violated, Vec::new(), Some(shortest_violation(history, &initial, anomaly, &mut keep_going)?))
        }
    };
    Ok(CheckReport { verdict, explored, orders, violation })
}

/// Finds the shortest invalid prefix by bisection. `anomaly` is that of the whole history.
fn shortest_violation(
    history: &History,
    initial: &InitialLists,
    anomaly: Option<Anomaly>,
    keep_going: &mut dyn FnMut() -> bool,
) -> Result<HistoryViolation, Diagnostic> {
    let returns = completions(history);
    let (mut legal, mut illegal) = (0, returns.len());
    let mut longest_order = Vec::new();
    let mut is_shortest = true;
    while illegal - legal > 1 {
        let middle = legal.midpoint(illegal);
        let prefix = history.prefix(returns[middle - 1].0);
        match analyze(&prefix, initial, keep_going)? {
            Analysis::Order(order) => (legal, longest_order) = (middle, order),
            Analysis::Anomaly(_) | Analysis::Cycle(_) => illegal = middle,
            Analysis::Unknown => {
                is_shortest = false;
                break;
            }
        }
    }
    let (prefix, operation) = returns[illegal - 1];
    // The order may include the failing transaction, if others read its appends.
    let excludes_culprit = !longest_order.is_empty() && !longest_order.contains(&operation);
    let longest_order = if excludes_culprit { vec![longest_order] } else { Vec::new() };
    Ok(HistoryViolation { operation, prefix, is_shortest, partial_orders: longest_order, anomaly })
}

fn analyze<'h>(
    history: &'h History,
    initial: &InitialLists<'h>,
    keep_going: &mut dyn FnMut() -> bool,
) -> Result<Analysis<'h>, Diagnostic> {
    let transactions = parse_transactions(history)?;
    let lists = match reads::infer_versions(&transactions, history, initial)? {
        Ok(lists) => lists,
        Err(anomaly) => return Ok(Analysis::Anomaly(anomaly)),
    };
    let Some(graph) = Graph::new(&transactions, &lists, keep_going) else { return Ok(Analysis::Unknown) };
    Ok(match cycles::topological_order(&graph) {
        Some(order) => Analysis::Order(order),
        None => Analysis::Cycle(graph),
    })
}

fn parse_transactions(history: &History) -> Result<Vec<Transaction<'_>>, Diagnostic> {
    history.operations.iter().zip(0..).map(|(operation, index)| parse_transaction(operation, index)).collect()
}

fn parse_transaction(operation: &Operation, index: u32) -> Result<Transaction<'_>, Diagnostic> {
    let (ret, output) = match &operation.outcome {
        Outcome::Ok { at, value } => (Some(*at), Some(value)),
        _ => (None, None),
    };
    let recorded = RecordedOp { operation, output };
    let value = output.unwrap_or(&operation.input);
    let invalid = |found: &Value| recorded.error(text!("expected a list append or read, found {found}"), USAGE_HINT);
    let micro_ops = match &*operation.function {
        "txn" => {
            let micro_ops = value.as_list().ok_or_else(|| invalid(value))?.iter().map(|micro_op| {
                let Some([function, key, value]) = micro_op.as_list() else { return Err(invalid(micro_op)) };
                let function = function.as_name().ok_or_else(|| invalid(micro_op))?;
                parse_micro_op(function, key, value, output.is_some()).ok_or_else(|| invalid(micro_op))
            });
            micro_ops.collect::<Result<_, _>>()?
        }
        name => {
            let (key, value) = value.as_pair().ok_or_else(|| invalid(value))?;
            vec![
                parse_micro_op(name, key, value, output.is_some())
                    .ok_or_else(|| recorded.unknown_function(USAGE_HINT))?,
            ]
        }
    };
    let has_failed = matches!(operation.outcome, Outcome::Failed { .. });
    Ok(Transaction { operation: index, call: operation.called_at, ret, has_failed, micro_ops })
}

fn parse_micro_op<'h>(function: &str, key: &'h Value, value: &'h Value, is_completed: bool) -> Option<MicroOp<'h>> {
    match function.trim_start_matches(':') {
        "append" => Some(MicroOp::Append(key, value)),
        "r" | "read" if !is_completed => Some(MicroOp::Read(key, None)),
        "r" | "read" if value.is_nil() => Some(MicroOp::Read(key, Some(&[]))),
        "r" | "read" => Some(MicroOp::Read(key, Some(value.as_list()?))),
        _ => None,
    }
}
