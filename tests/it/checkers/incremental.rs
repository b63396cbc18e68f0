//! The incremental checker accepts only consistent histories, and rarely needs a full check.

use checkers::generator::{HistoryGenerator, INITIAL_BALANCE, XorShift};
use checkers::history::{History, Operation, Outcome};
use checkers::models::{self, Assumptions, ConsistencyModel, ModelKind, incremental_checker};
use checkers::report::Verdict;
use checkers::value::Value;

use super::arbitrary::arbitrary_history;

const KINDS: [ModelKind; 4] = [ModelKind::KeyValue, ModelKind::Mutex, ModelKind::FencedLock, ModelKind::Bank];

/// The number of returns processed, and how many of them needed a full check.
#[derive(Debug, Default)]
struct Counts {
    returns: u32,
    full_checks: u32,
}

/// Feeds a history to the incremental checker event by event, until it is violated.
fn replay(
    whole: &History,
    kind: ModelKind,
    assumptions: &Assumptions,
    consistency: ConsistencyModel,
    verifies_each_step: bool,
    counts: &mut Counts,
) {
    let check = |history: &History| {
        models::check(history, kind, assumptions, consistency, &mut |_| true)
            .expect("the model supports all operations")
    };
    let mut checker =
        incremental_checker(kind, assumptions, consistency).expect("the model has an incremental checker");
    let mut prefix = History::default();
    for event in 0..whole.events {
        let (operation, index) = (whole.operations.iter().zip(0..))
            .find(|(operation, _)| operation.called_at == event || return_event(operation) == Some(event))
            .map_or((None, 0), |(operation, index)| (Some(operation), index));
        prefix.events += 1;
        let Some(operation) = operation else { continue };
        if operation.called_at == event {
            prefix.operations.push(Operation { outcome: Outcome::Indeterminate, ..operation.clone() });
            checker.on_call(&prefix, index);
            continue;
        }
        prefix.operations[index as usize].outcome = operation.outcome.clone();
        counts.returns += 1;
        if checker.on_return(&prefix, index) {
            assert!(
                !verifies_each_step || check(&prefix).verdict == Verdict::Holds,
                "{kind:?} {consistency:?}: {:#?}",
                prefix.operations
            );
            continue;
        }
        counts.full_checks += 1;
        let report = check(&prefix);
        if report.verdict != Verdict::Holds {
            return;
        }
        assert!(checker.reset(&prefix, &report.orders), "{kind:?} {consistency:?}: {:#?}", prefix.operations);
    }
}

fn return_event(operation: &Operation) -> Option<u32> {
    match operation.outcome {
        Outcome::Ok { at, .. } | Outcome::Failed { at } => Some(at),
        Outcome::Indeterminate => None,
    }
}

#[test]
fn an_accepted_prefix_is_consistent() {
    for kind in KINDS {
        for consistency in [ConsistencyModel::Linearizable, ConsistencyModel::SequentiallyConsistent] {
            let mut counts = Counts::default();
            for seed in 1..3_000 {
                let rng = &mut XorShift::new(seed);
                let operations = 1 + rng.below(9);
                let assumptions = Assumptions::default();
                replay(&arbitrary_history(rng, kind, operations), kind, &assumptions, consistency, true, &mut counts);
            }
            assert!(counts.returns > 2_000 && counts.full_checks > 100, "{kind:?} {consistency:?}: {counts:?}");
        }
    }
}

#[test]
fn full_checks_are_rare() {
    for kind in KINDS {
        for timeout_percent in [0, 5] {
            let generator = HistoryGenerator { kind, clients: 5, operations: 400, timeout_percent, size: 5 };
            let initial = (kind == ModelKind::Bank)
                .then(|| Value::list((0..generator.size).map(|_| Value::Int(INITIAL_BALANCE))));
            let assumptions = Assumptions { initial, ..Assumptions::default() };
            let mut counts = Counts::default();
            for seed in 1..5 {
                let history = History::from_entries(generator.generate(seed)).expect("well formed");
                replay(&history, kind, &assumptions, ConsistencyModel::Linearizable, false, &mut counts);
            }
            println!("{kind:?} {timeout_percent}: {counts:?}");
            assert!(counts.full_checks * 10 < counts.returns, "{kind:?}, {timeout_percent} % unknown: {counts:?}");
        }
    }
}
