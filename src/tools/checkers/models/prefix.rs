//! Minimizes the invalid prefix of a history.

use text::Diagnostic;

use super::checker::CheckFn;
use super::{Assumptions, ConsistencyModel};
use crate::history::{EventNumber, History, Outcome};
use crate::linearizability::KeepGoing;
use crate::report::{CheckReport, HistoryViolation, Verdict};

/// Returns, for each successful operation, the length of the prefix that its return ends and its index, sorted.
pub(super) fn completions(history: &History) -> Vec<(EventNumber, u32)> {
    let returned = history.operations.iter().zip(0..).filter_map(|(operation, index)| match operation.outcome {
        Outcome::Ok { at, .. } => Some((at + 1, index)),
        _ => None,
    });
    let mut completions: Vec<(EventNumber, u32)> = returned.collect();
    completions.sort();
    completions
}

/// The configurations spent on checking one prefix.
pub(super) const PREFIX_BUDGET: u64 = 200_000;

/// Corrects the prefix of a search that looked ahead: bisects for the shortest prefix that is invalid by itself.
pub(super) fn shortest_prefix(
    history: &History,
    search: CheckFn,
    assumptions: &Assumptions,
    mut report: CheckReport,
    keep_going: KeepGoing,
) -> Result<CheckReport, Diagnostic> {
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
