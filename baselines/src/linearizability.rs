//! Checks register histories with stateright and with Netsplit. Stateright's tester has no cache, no time limit and no
//! indeterminate operations, so the histories are small and have none.

use checkers::generator::{HistoryGenerator, corrupt};
use checkers::history::{History, HistoryEntry, Phase};
use checkers::models::{self, Assumptions, ConsistencyModel, ModelKind};
use checkers::report::Verdict;
use checkers::value::Value;
use stateright::semantics::register::{Register, RegisterOp, RegisterRet};
use stateright::semantics::{ConsistencyTester, LinearizabilityTester};

use crate::{print, timed};

const SEEDS: std::ops::Range<u64> = 1..11;

pub fn compare() {
    for (name, clients, operations, is_linearizable) in [
        ("easy: 2 clients, 200 operations", 2, 200, true),
        ("contended: 8 clients, 60 operations", 8, 60, true),
        ("illegal: 4 clients, 16 operations", 4, 16, false),
    ] {
        let run = HistoryGenerator { kind: ModelKind::Register, clients, operations, timeout_percent: 0, size: 5 };
        let histories: Vec<Vec<HistoryEntry>> = SEEDS
            .map(|seed| if is_linearizable { run.generate(seed) } else { corrupt(run.kind, run.generate(seed)) })
            .collect();
        let (theirs, their_seconds) =
            timed(|| histories.iter().map(|entries| check_with_stateright(entries)).collect::<Vec<_>>());
        let (ours, our_seconds) = timed(|| histories.iter().map(|entries| check(entries)).collect::<Vec<_>>());
        assert!(theirs.iter().chain(&ours).all(|legal| *legal == is_linearizable), "{name}: {theirs:?}, {ours:?}");
        let each = |seconds: f64| format!("{:.1} us a history", seconds * 1e6 / histories.len() as f64);
        print(name, "stateright", each(their_seconds), each(our_seconds));
    }
}

fn check(entries: &[HistoryEntry]) -> bool {
    let history = History::from_entries(entries.to_vec()).expect("well formed");
    let assumptions = Assumptions { initial: Some(Value::Int(0)), ..Assumptions::default() };
    let report =
        models::check(&history, ModelKind::Register, &assumptions, ConsistencyModel::Linearizable, &mut |_| true);
    report.expect("a valid history").verdict == Verdict::Holds
}

fn check_with_stateright(entries: &[HistoryEntry]) -> bool {
    let mut tester = LinearizabilityTester::new(Register(0));
    for entry in entries {
        let (client, value) = (entry.process.as_int(), entry.value.as_int());
        let reads = &*entry.function == "read";
        let result = match (entry.phase, value) {
            (Phase::Invoke, Some(value)) if !reads => tester.on_invoke(client, RegisterOp::Write(value)),
            (Phase::Invoke, _) => tester.on_invoke(client, RegisterOp::Read),
            (Phase::Ok, Some(value)) if reads => tester.on_return(client, RegisterRet::ReadOk(value)),
            _ => tester.on_return(client, RegisterRet::WriteOk),
        };
        result.expect("well formed");
    }
    tester.is_consistent()
}
