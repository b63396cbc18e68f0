//! Linearizability: is there an order of all operations that is valid for the model, and in which an operation that
//! returned before another was called comes first?
//!
//! Independent partitions are checked separately, each first by a depth-first search (`search.rs`) with a small budget.
//! A partition that this first pass does not decide goes to the model's own deduction, then to the breadth-first `sweep` if
//! that supports its operations, and then to `beam`. If none of them decides it, the search runs without a budget.

mod search;

use crate::beam;
use crate::model::{Deduction, InternedCase};
use crate::report::{CheckReport, HistoryViolation, Verdict};
use crate::sweep::{SweepOutcome, sweep};
pub(super) use search::longest_orders;
use search::{Search, SearchOutcome};

/// Called periodically with the number of configurations explored so far. Returning false cancels the check.
pub type KeepGoing<'a> = &'a mut dyn FnMut(u64) -> bool;

/// The number of configurations between two calls of [`KeepGoing`].
pub(super) const POLL_INTERVAL: u64 = 1024;
/// The configurations explored per partition before the fallbacks and the other partitions get their turn.
const FIRST_PASS_BUDGET: u64 = 1 << 16;
/// The number of equally long partial orders that a violation lists.
pub(super) const MAX_PARTIAL_ORDERS: usize = 4;
/// The widths of successive beam searches.
const BEAM_WIDTHS: [usize; 4] = [8, 64, 512, 2048];

/// Tries other algorithms on a partition that the first pass did not decide.
fn run_fallbacks(case: &dyn InternedCase, partition: usize, explored: &mut u64, keep_going: KeepGoing) -> SweepOutcome {
    match deduce(case, partition, &mut || keep_going(*explored))
        .unwrap_or_else(|| sweep(case, partition, explored, keep_going))
    {
        SweepOutcome::Declined => {
            beam_search(case, partition, explored, keep_going).map_or(SweepOutcome::Declined, SweepOutcome::Order)
        }
        outcome => outcome,
    }
}

/// Checks every partition. The history is linearizable exactly if each partition is.
pub fn check(case: &dyn InternedCase, keep_going: KeepGoing) -> CheckReport {
    let mut report = CheckReport { verdict: Verdict::Holds, explored: 0, orders: Vec::new(), violation: None };
    let mut earliest: Option<(usize, u32)> = None;
    let mut remaining: Vec<usize> = (0..case.partition_count()).collect();
    report.orders.resize(case.partition_count(), Vec::new());
    let mut violation: Option<HistoryViolation> = None;
    let mut is_shortest = true;
    for limit in [FIRST_PASS_BUDGET, u64::MAX] {
        let mut unfinished = Vec::new();
        for partition in remaining {
            let mut search = Search::new(case, partition, None);
            let outcome = search.run(limit, report.explored, keep_going);
            report.explored += search.explored;
            match outcome {
                SearchOutcome::Order(order) => report.orders[partition] = order,
                SearchOutcome::NoOrder { prefix, is_shortest: is_shortest_here } => {
                    earliest = earliest.filter(|&(_, least)| least <= prefix).or(Some((partition, prefix)));
                    is_shortest &= is_shortest_here;
                }
                SearchOutcome::Stopped => report.verdict = Verdict::Unknown,
                SearchOutcome::BudgetExhausted => {
                    match run_fallbacks(case, partition, &mut report.explored, keep_going) {
                        SweepOutcome::Order(order) => report.orders[partition] = order,
                        SweepOutcome::Violation(other) => {
                            is_shortest &= other.is_shortest;
                            violation = violation.filter(|least| least.prefix <= other.prefix).or(Some(other));
                        }
                        SweepOutcome::Stopped => report.verdict = Verdict::Unknown,
                        SweepOutcome::Declined => unfinished.push(partition),
                    }
                }
            }
        }
        remaining = unfinished;
        // The history is refuted; the remaining partitions could only shorten the prefix.
        if earliest.is_some() || violation.is_some() {
            is_shortest &= remaining.is_empty();
            break;
        }
    }
    if let Some((partition, prefix)) =
        earliest.filter(|(_, prefix)| violation.as_ref().is_none_or(|other| *prefix < other.prefix))
    {
        let found = search::describe_violation(case, partition, prefix, report.explored, keep_going);
        violation = Some(HistoryViolation { is_shortest, ..found });
    }
    if let Some(violation) = violation {
        // An undecided partition may have a shorter invalid prefix.
        let is_shortest = is_shortest && report.verdict == Verdict::Holds;
        report.verdict = Verdict::Violated;
        report.orders.retain(|order| !order.is_empty());
        report.violation = Some(HistoryViolation { is_shortest, ..violation });
    }
    report
}

/// Runs beam searches of growing width until one finds an order.
fn beam_search(
    case: &dyn InternedCase,
    partition: usize,
    explored: &mut u64,
    keep_going: KeepGoing,
) -> Option<Vec<u32>> {
    BEAM_WIDTHS.iter().find_map(|width| beam::find_order(case, partition, *width, explored, keep_going))
}

/// Asks the model to decide a partition without a search.
fn deduce(case: &dyn InternedCase, partition: usize, keep_going: &mut dyn FnMut() -> bool) -> Option<SweepOutcome> {
    Some(match case.deduce(partition, keep_going)? {
        Deduction::Order(order) => SweepOutcome::Order(order),
        Deduction::Violation(operation, last, earlier_order) => SweepOutcome::Violation(HistoryViolation {
            operation,
            prefix: last + 1,
            is_shortest: earlier_order.is_some(),
            partial_orders: earlier_order.into_iter().collect(),
            anomaly: None,
        }),
    })
}
