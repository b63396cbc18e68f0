//! Histories that are judged while they grow: what is followed holds, and is followed most of the time.

use checkers::generator::{HistoryGenerator, INITIAL_BALANCE, XorShift};
use checkers::history::{History, Operation, Outcome};
use checkers::models::{self, Assumptions, ConsistencyModel, ModelKind, incremental_checker};
use checkers::report::Verdict;
use checkers::value::Value;

use super::draw::anything;

const KINDS: [ModelKind; 4] = [ModelKind::KeyValue, ModelKind::Mutex, ModelKind::FencedLock, ModelKind::Bank];

/// How often a history was followed to a return, and how often all of it had to be judged again.
#[derive(Debug, Default)]
struct Work {
    followed: u32,
    judged: u32,
}

/// Tells a history event by event, as long as it holds.
fn tell(
    whole: &History,
    kind: ModelKind,
    premises: &Assumptions,
    property: ConsistencyModel,
    checks: bool,
    work: &mut Work,
) {
    let judge =
        |history: &History| models::check(history, kind, premises, property, &mut |_| true).expect("understood");
    let mut follower = incremental_checker(kind, premises, property).expect("can be followed");
    let mut told = History::default();
    for event in 0..whole.events {
        let (operation, index) = (whole.operations.iter().zip(0..))
            .find(|(operation, _)| operation.called_at == event || ended(operation) == Some(event))
            .map_or((None, 0), |(operation, index)| (Some(operation), index));
        told.events += 1;
        let Some(operation) = operation else { continue };
        if operation.called_at == event {
            told.operations.push(Operation { outcome: Outcome::Indeterminate, ..operation.clone() });
            follower.on_call(&told, index);
            continue;
        }
        told.operations[index as usize].outcome = operation.outcome.clone();
        work.followed += 1;
        if follower.on_return(&told, index) {
            assert!(!checks || judge(&told).verdict == Verdict::Holds, "{kind:?} {property:?}: {:#?}", told.operations);
            continue;
        }
        work.judged += 1;
        let verdict = judge(&told);
        if verdict.verdict != Verdict::Holds {
            return;
        }
        assert!(follower.reset(&told, &verdict.orders), "{kind:?} {property:?}: {:#?}", told.operations);
    }
}

fn ended(operation: &Operation) -> Option<u32> {
    match operation.outcome {
        Outcome::Ok { at, .. } | Outcome::Failed { at } => Some(at),
        Outcome::Indeterminate => None,
    }
}

#[test]
fn what_is_followed_holds() {
    for kind in KINDS {
        for property in [ConsistencyModel::Linearizable, ConsistencyModel::SequentiallyConsistent] {
            let mut work = Work::default();
            for seed in 1..3_000 {
                let draw = &mut XorShift::new(seed);
                let operations = 1 + draw.below(9);
                let premises = Assumptions::default();
                tell(&anything(draw, kind, operations), kind, &premises, property, true, &mut work);
            }
            assert!(work.followed > 2_000 && work.judged > 100, "{kind:?} {property:?}: {work:?}");
        }
    }
}

#[test]
fn what_holds_is_mostly_followed() {
    for kind in KINDS {
        for unknown in [0, 5] {
            let run = HistoryGenerator { kind, clients: 5, operations: 400, timeout_percent: unknown, size: 5 };
            let initial =
                (kind == ModelKind::Bank).then(|| Value::list((0..run.size).map(|_| Value::Int(INITIAL_BALANCE))));
            let premises = Assumptions { initial, ..Assumptions::default() };
            let mut work = Work::default();
            for seed in 1..5 {
                let history = History::from_entries(run.generate(seed)).expect("well formed");
                tell(&history, kind, &premises, ConsistencyModel::Linearizable, false, &mut work);
            }
            println!("{kind:?} {unknown}: {work:?}");
            assert!(work.judged * 10 < work.followed, "{kind:?}, {unknown} % unknown: {work:?}");
        }
    }
}
