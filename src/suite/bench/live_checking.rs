//! The cost of checking a history incrementally after each response, and of checking it once.

use checkers::generator::HistoryGenerator;
use checkers::history::Phase;
use checkers::models::{Checker, ModelKind};
use describe::{Assumptions, ConsistencyModel, Guarantee};
use engine::client_history::{ClientHistory, HistoryMonitor, record_entry};

use super::{Clock, Measurement, Unit};

const OPERATIONS: u64 = 2_000;

pub fn measurements(clock: Clock<'_>) -> Vec<Measurement> {
    let run =
        HistoryGenerator { kind: ModelKind::KeyValue, clients: 5, operations: OPERATIONS, timeout_percent: 1, size: 5 };
    let checker = Checker::of(run.kind);
    let entries = run.generate(1);
    let guarantee = Guarantee {
        model: ModelKind::KeyValue,
        consistency: ConsistencyModel::Linearizable,
        assumptions: Assumptions::default(),
    };
    let started = clock();
    let (mut history, mut monitor) = (ClientHistory::default(), HistoryMonitor::default());
    for (entry, at) in entries.iter().zip(0..) {
        record_entry(&mut history, entry, at);
        if entry.phase == Phase::Ok {
            monitor.check(&history, &guarantee, checker);
        }
    }
    let live = (clock() - started) * 1_000 / history.ok_count();
    let started = clock();
    HistoryMonitor::default().check(&history, &guarantee, checker);
    let once = (clock() - started) * 1_000;
    vec![
        Measurement { name: "live check, 2000 operations: per response", value: live, unit: Unit::Nanoseconds },
        Measurement { name: "… full check from the start", value: once, unit: Unit::Nanoseconds },
    ]
}
