//! What it costs to judge many clients at one register.

use checkers::generator::{contended_register, corrupt};
use checkers::history::{History, HistoryEntry};
use checkers::models::{self, Assumptions, ConsistencyModel, ModelKind};
use checkers::value::Value;

use super::{Clock, Figure, Unit};

const OPERATIONS: u64 = 10_000;

pub fn figures(clock: Clock<'_>) -> Vec<Figure> {
    let kind = ModelKind::Register;
    let lost = contended_register(20, OPERATIONS, 5, 1);
    [
        ("20 clients on a register, 10000 operations", contended_register(20, OPERATIONS, 0, 1)),
        ("… with 5% indeterminate", lost.clone()),
        ("… and one wrong result near the end", corrupt(kind, lost)),
    ]
    .map(|(name, entries)| Figure { name, value: judging(clock, entries), unit: Unit::Nanoseconds })
    .into()
}

fn judging(clock: Clock<'_>, entries: Vec<HistoryEntry>) -> u64 {
    let Ok(history) = History::from_entries(entries) else { return 0 };
    let premises = Assumptions { initial: Some(Value::Int(0)), ..Assumptions::default() };
    let began = clock();
    let _verdict =
        models::check(&history, ModelKind::Register, &premises, ConsistencyModel::Linearizable, &mut |_| true);
    (clock() - began) * 1_000
}
