//! Conflicts in models whose state is a set of cells: registers, keys, accounts or locks. The evidence against an operation
//! is a cell that cannot have held the value that the operation required.

use super::probe::possible_values;
use crate::history::EventNumber;
use crate::linearizability::KeepGoing;
use crate::model::{Model, TimedOp};
use crate::value::Value;

/// A model whose state can be inspected cell by cell.
pub(in crate::models) trait Cells: Model {
    /// Returns the cells that decide whether `op` is valid, each with its required value if there is exactly one.
    fn requirements(&self, op: &Self::Op) -> Vec<(Value, Option<Value>)>;

    /// Returns the value of a cell, or `None` if it is unknown.
    fn value_of(&self, state: &Self::State, cell: &Value) -> Option<Value>;

    /// Whether `op` may leave `value` in `cell`. Returns `None` if it does not change the cell.
    fn may_write(&self, op: &Self::Op, cell: &Value, value: &Value) -> Option<bool>;
}

/// A value that a cell may have held, with its writer if that is unique.
pub(super) struct PossibleValue {
    pub value: Value,
    pub writer: Writer,
}

pub(super) enum Writer {
    Initial,
    Operation(u32),
    Unknown,
}

/// The facts that contradict an operation.
#[derive(Default)]
pub(super) struct Evidence {
    pub cell: Value,
    /// The value that the operation required, if there is exactly one.
    pub needed: Option<Value>,
    /// Whether that value was neither written nor the initial one.
    pub is_never_written: bool,
    /// All values that the cell can have held when the operation returned.
    pub possible_values: Vec<PossibleValue>,
    /// A write of another value that follows all writes of the required one, and returned before the operation's call.
    pub overwritten_by: Option<u32>,
    /// Whether each required value was possible, but never all at once.
    pub is_only_jointly_impossible: bool,
}

pub(super) fn gather_evidence<M: Cells>(
    model: &M,
    timed_ops: &[TimedOp<M::Op>],
    culprit: u32,
    keep_going: KeepGoing,
) -> Option<Evidence> {
    let analysis =
        CellAnalysis { model, timed_ops, culprit: timed_ops.iter().find(|timed_op| timed_op.operation == culprit)? };
    let mut requirements = model.requirements(&analysis.culprit.op);
    // A value that was never written is the clearest evidence.
    if let Some(position) =
        requirements.iter().position(|(cell, needed)| analysis.is_never_written(cell, needed.as_ref()))
    {
        requirements = vec![requirements.swap_remove(position)];
    }
    let mut is_only_jointly_impossible = requirements.len() > 1;
    for (cell, needed) in requirements {
        let possible_values = possible_values(model, timed_ops, culprit, (&cell, needed.as_ref()), keep_going);
        if needed.as_ref().is_some_and(|needed| {
            possible_values.as_ref().is_some_and(|possible_values| possible_values.contains(needed))
        }) {
            continue;
        }
        let is_never_written = analysis.is_never_written(&cell, needed.as_ref());
        let overwritten_by = needed
            .as_ref()
            .filter(|_| possible_values.is_none())
            .and_then(|needed| analysis.find_overwrite(&cell, needed));
        if possible_values.is_none() && overwritten_by.is_none() && !is_never_written {
            is_only_jointly_impossible = false;
            continue;
        }
        let possible_values =
            possible_values.unwrap_or_default().into_iter().map(|value| analysis.attribute(&cell, value)).collect();
        return Some(Evidence {
            cell,
            needed,
            is_never_written,
            possible_values,
            overwritten_by,
            is_only_jointly_impossible: false,
        });
    }
    is_only_jointly_impossible.then(|| Evidence { is_only_jointly_impossible, ..Evidence::default() })
}

struct CellAnalysis<'m, M: Cells> {
    model: &'m M,
    timed_ops: &'m [TimedOp<M::Op>],
    culprit: &'m TimedOp<M::Op>,
}

impl<M: Cells> CellAnalysis<'_, M> {
    /// Returns the other operations that change `cell`, each with whether it may write `value`.
    fn writes_to(&self, cell: &Value, value: &Value) -> Vec<(&TimedOp<M::Op>, bool)> {
        let others = self.timed_ops.iter().filter(|timed_op| timed_op.operation != self.culprit.operation);
        others.filter_map(|timed_op| Some((timed_op, self.model.may_write(&timed_op.op, cell, value)?))).collect()
    }

    fn is_never_written(&self, cell: &Value, needed: Option<&Value>) -> bool {
        let Some(needed) = needed else { return false };
        let start = self.model.value_of(&self.model.initial(), cell);
        start.is_some_and(|start| start != *needed)
            && !self.writes_to(cell, needed).iter().any(|(_, writes_value)| *writes_value)
    }

    fn find_overwrite(&self, cell: &Value, needed: &Value) -> Option<u32> {
        let writes = self.writes_to(cell, needed);
        let matching_writes = writes.iter().filter(|(_, writes_value)| *writes_value);
        let last = matching_writes.map(|(timed_op, _)| timed_op.ret.unwrap_or(EventNumber::MAX)).max();
        let is_overwrite = |timed_op: &&TimedOp<M::Op>| {
            last.is_none_or(|last| timed_op.call > last) && timed_op.ret.is_some_and(|ret| ret < self.culprit.call)
        };
        let others = writes.iter().filter(|(_, writes_value)| !writes_value).map(|(timed_op, _)| *timed_op);
        others.filter(is_overwrite).min_by_key(|timed_op| timed_op.call).map(|timed_op| timed_op.operation)
    }

    /// Finds the writer of `value`. A write is ruled out if another one followed it and returned before the culprit did.
    fn attribute(&self, cell: &Value, value: Value) -> PossibleValue {
        let at = self.culprit.ret.unwrap_or(EventNumber::MAX);
        let writes = self.writes_to(cell, &value);
        let completed = writes.iter().filter(|(timed_op, _)| timed_op.ret.is_some_and(|ret| ret < at));
        let latest = completed.map(|(timed_op, _)| timed_op.call).max();
        let is_late =
            |timed_op: &TimedOp<M::Op>| timed_op.ret.is_none_or(|ret| latest.is_none_or(|latest| ret > latest));
        let mut writers = writes.iter().filter(|(timed_op, writes_value)| *writes_value && is_late(timed_op));
        let is_start = latest.is_none() && self.model.value_of(&self.model.initial(), cell).as_ref() == Some(&value);
        let writer = match (writers.next(), writers.next()) {
            (None, _) if is_start => Writer::Initial,
            (Some((writer, _)), None) if !is_start => Writer::Operation(writer.operation),
            _ => Writer::Unknown,
        };
        PossibleValue { value, writer }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::models::register::{Op, RegisterModel};

    /// Generates reads, writes and cas operations on a register with three values. Some are indeterminate.
    fn random_history(seed: u64) -> Vec<TimedOp<Op>> {
        let mut counter = 0;
        let mut sample = |below: u64| {
            counter += 1;
            sim::random::fold(&[seed, counter]) % below
        };
        let (mut timed_ops, mut open): (Vec<TimedOp<Op>>, Vec<usize>) = (Vec::new(), Vec::new());
        for event in 0..14 {
            if open.len() < 3 && timed_ops.len() < 7 && (open.is_empty() || sample(2) == 0) {
                let mut value = || Value::Int(sample(3) as i64);
                let (one, other) = (value(), value());
                let op = match sample(4) {
                    0 => Op::Cas(one, other),
                    1 => Op::Read(one),
                    _ => Op::Write(one),
                };
                open.push(timed_ops.len());
                timed_ops.push(TimedOp { operation: timed_ops.len() as u32, session: 0, op, call: event, ret: None });
            } else if !open.is_empty() {
                let timed_op = open.remove(sample(open.len() as u64) as usize);
                timed_ops[timed_op].ret = Some(event).filter(|_| sample(6) > 0);
            }
        }
        timed_ops
    }

    /// Returns the values possible at event `at`, with their writers, by trying every order.
    fn brute_force(timed_ops: &[TimedOp<Op>], at: u32) -> BTreeSet<(Value, Option<u32>)> {
        let (model, mut found) = (RegisterModel::new(Value::Int(0)), BTreeSet::new());
        let mut open = vec![(model.initial(), None, Vec::new())];
        while let Some((state, writer, done)) = open.pop() {
            let is_left = |timed_op: &&TimedOp<Op>| !done.contains(&timed_op.operation);
            if !timed_ops.iter().filter(is_left).any(|timed_op| timed_op.ret.is_some_and(|ret| ret < at)) {
                found.insert((state.read().clone(), writer));
            }
            for timed_op in timed_ops.iter().filter(is_left) {
                let must_precede = |other: &TimedOp<Op>| other.ret.is_some_and(|ret| ret < timed_op.call);
                if timed_ops.iter().filter(is_left).any(must_precede) {
                    continue;
                }
                if let Some(next) = model.step(&state, &timed_op.op) {
                    let writer = if matches!(timed_op.op, Op::Read(_)) { writer } else { Some(timed_op.operation) };
                    open.push((next, writer, [&done[..], &[timed_op.operation]].concat()));
                }
            }
        }
        found
    }

    #[test]
    fn the_evidence_holds_in_every_order() {
        let model = RegisterModel::new(Value::Int(0));
        let (mut attributed, mut reported) = (0, 0);
        for seed in 0..4_000 {
            let mut timed_ops = random_history(seed);
            let Some(at) = timed_ops.iter().filter_map(|timed_op| timed_op.ret).max() else { continue };
            timed_ops.retain(|timed_op| timed_op.call < at);
            let culprit = timed_ops.iter().position(|timed_op| timed_op.ret == Some(at)).expect("it returns");
            timed_ops[culprit].op = Op::Read(Value::Int(7));
            let others: Vec<_> = timed_ops.iter().filter(|timed_op| timed_op.ret != Some(at)).cloned().collect();
            let possible = brute_force(&others, at);
            let evidence =
                gather_evidence(&model, &timed_ops, culprit as u32, &mut |_| true).expect("7 was never written");
            let values: BTreeSet<&Value> = possible.iter().map(|(value, _)| value).collect();
            assert!(evidence.is_never_written);
            assert_eq!(
                evidence.possible_values.iter().map(|held| &held.value).collect::<BTreeSet<_>>(),
                values,
                "seed {seed}"
            );
            for PossibleValue { value, writer } in &evidence.possible_values {
                let mut writers = possible.iter().filter(|(other, _)| other == value).map(|(_, writer)| *writer);
                let is_correct = match writer {
                    Writer::Initial => writers.all(|writer| writer.is_none()),
                    Writer::Operation(operation) => writers.all(|writer| writer == Some(*operation)),
                    Writer::Unknown => true,
                };
                assert!(is_correct, "seed {seed}: {value} in {possible:?}");
                attributed += usize::from(!matches!(writer, Writer::Unknown));
            }
            reported += evidence.possible_values.len();
        }
        assert!(reported > 2_000 && attributed * 2 > reported, "{attributed} of {reported}");
    }
}
