//! What it costs to judge many clients at one register.

use checkers::drawn::{crowd, spoil};
use checkers::history::{Entry, History};
use checkers::models::{self, Assumptions, ConsistencyModel, ModelKind};
use checkers::value::Value;

use super::{Clock, Figure, Unit};

const OPERATIONS: u64 = 10_000;

pub fn figures(clock: Clock<'_>) -> Vec<Figure> {
    let kind = ModelKind::Register;
    let lost = crowd(20, OPERATIONS, 5, 1);
    [
        ("20 clients on a register, 10000 operations", crowd(20, OPERATIONS, 0, 1)),
        ("… with 5% indeterminate", lost.clone()),
        ("… and one wrong result near the end", spoil(kind, lost)),
    ]
    .map(|(name, entries)| Figure { name, value: judging(clock, entries), unit: Unit::Nanoseconds })
    .into()
}

fn judging(clock: Clock<'_>, entries: Vec<Entry>) -> u64 {
    let Ok(history) = History::from_entries(entries) else { return 0 };
    let premises = Assumptions { initial: Some(Value::Int(0)), ..Assumptions::default() };
    let began = clock();
    let _verdict =
        models::judge(&history, ModelKind::Register, &premises, ConsistencyModel::Linearizable, &mut |_| true);
    (clock() - began) * 1_000
}
