//! What it costs to know, after each answer that a client gets, whether the guarantee still holds.

use checkers::generator::HistoryGenerator;
use checkers::history::Phase;
use checkers::models::{Checker, ModelKind};
use describe::{Assumptions, ConsistencyModel, Guarantee};
use engine::client_history::{ClientHistory, HistoryMonitor, record_entry};

use super::{Clock, Figure, Unit};

const OPERATIONS: u64 = 2_000;

pub fn figures(clock: Clock<'_>) -> Vec<Figure> {
    let run =
        HistoryGenerator { kind: ModelKind::KeyValue, clients: 5, operations: OPERATIONS, timeout_percent: 1, size: 5 };
    let checker = Checker::of(run.kind);
    let entries = run.generate(1);
    let guarantee = Guarantee {
        model: ModelKind::KeyValue,
        consistency: ConsistencyModel::Linearizable,
        assumptions: Assumptions::default(),
    };
    let began = clock();
    let (mut testimony, mut watch) = (ClientHistory::default(), HistoryMonitor::default());
    for (entry, at) in entries.iter().zip(0..) {
        record_entry(&mut testimony, entry, at);
        if entry.phase == Phase::Ok {
            watch.check(&testimony, &guarantee, checker);
        }
    }
    let live = (clock() - began) * 1_000 / testimony.ok_count();
    let began = clock();
    HistoryMonitor::default().check(&testimony, &guarantee, checker);
    let once = (clock() - began) * 1_000;
    vec![
        Figure { name: "live check, 2000 operations: per response", value: live, unit: Unit::Nanoseconds },
        Figure { name: "… full check from the start", value: once, unit: Unit::Nanoseconds },
    ]
}
