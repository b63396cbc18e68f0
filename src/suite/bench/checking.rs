//! The time to check a register history with many clients.

use checkers::generator::{contended_register, corrupt};
use checkers::history::{History, HistoryEntry};
use checkers::models::{self, Assumptions, ConsistencyModel, ModelKind};
use checkers::value::Value;

use super::{Clock, Measurement, Unit};

const OPERATIONS: u64 = 10_000;

pub fn measurements(clock: Clock<'_>) -> Vec<Measurement> {
    let kind = ModelKind::Register;
    let indeterminate = contended_register(20, OPERATIONS, 5, 1);
    [
        ("20 clients on a register, 10000 operations", contended_register(20, OPERATIONS, 0, 1)),
        ("… with 5% indeterminate", indeterminate.clone()),
        ("… and one wrong result near the end", corrupt(kind, indeterminate)),
    ]
    .map(|(name, entries)| Measurement { name, value: check_time_ns(clock, entries), unit: Unit::Nanoseconds })
    .into()
}

fn check_time_ns(clock: Clock<'_>, entries: Vec<HistoryEntry>) -> u64 {
    let Ok(history) = History::from_entries(entries) else { return 0 };
    let assumptions = Assumptions { initial: Some(Value::Int(0)), ..Assumptions::default() };
    let started = clock();
    let _verdict =
        models::check(&history, ModelKind::Register, &assumptions, ConsistencyModel::Linearizable, &mut |_| true);
    (clock() - started) * 1_000
}
