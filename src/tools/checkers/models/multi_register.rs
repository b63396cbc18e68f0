//! Registers that are read and written atomically, in transactions such as `[[:r x 1] [:w y 2]]`.

use std::collections::BTreeMap;

use machines::multi_register::MultiRegister;
use text::{Diagnostic, text};

use super::Assumptions;
use super::conflict::Cells;
use super::precedence;
use super::recorded::{RecordedOp, partition};
use crate::history::History;
use crate::model::Deduction;
use crate::model::{CheckCase, Model, TimedOp};
use crate::value::Value;

/// One read or write of a transaction: a key and a value.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum MicroOp<V> {
    Read(Value, V),
    Write(Value, V),
}

pub(super) struct MultiRegisterModel {
    /// A map with the initial value of each register, or one value for all.
    initial: Value,
}

impl Model for MultiRegisterModel {
    type Op = Vec<MicroOp<Value>>;
    type State = MultiRegister<Value, Value>;

    fn initial(&self) -> Self::State {
        let Some(pairs) = self.initial.as_map() else { return MultiRegister::new(self.initial.clone()) };
        let mut registers = MultiRegister::new(Value::Nil);
        for (key, value) in pairs {
            registers.write(key.clone(), value.clone());
        }
        registers
    }

    fn step(&self, state: &Self::State, op: &Vec<MicroOp<Value>>) -> Option<Self::State> {
        let mut next = state.clone();
        for micro_op in op {
            match micro_op {
                MicroOp::Read(key, value) if next.read(key) != value => return None,
                MicroOp::Read(..) => (),
                MicroOp::Write(key, value) => next.write(key.clone(), value.clone()),
            }
        }
        Some(next)
    }

    fn estimate_distance(&self, state: &Self::State, op: &Vec<MicroOp<Value>>) -> u32 {
        let differs =
            |micro_op: &&MicroOp<Value>| matches!(micro_op, MicroOp::Read(key, value) if state.read(key) != value);
        op.iter().filter(differs).count() as u32
    }

    fn deduce(
        &self,
        timed_ops: &[TimedOp<Vec<MicroOp<Value>>>],
        keep_going: &mut dyn FnMut() -> bool,
    ) -> Option<Deduction> {
        precedence::deduce(&self.initial(), timed_ops, keep_going)
    }

    fn size_in_words(&self, state: &Self::State) -> usize {
        8 + state.len() as usize * 6
    }

    fn is_read_only(&self, op: &Vec<MicroOp<Value>>) -> bool {
        op.iter().all(MicroOp::is_read)
    }
}

/// Returns the reads that do not follow the transaction's own write of the same key.
pub(super) fn external_reads<V: Clone>(op: &[MicroOp<V>]) -> impl Iterator<Item = (&Value, &V)> {
    op.iter().enumerate().filter_map(|(position, micro_op)| match micro_op {
        MicroOp::Read(key, value) if op[..position].iter().all(|before| before.is_read() || before.key() != key) => {
            Some((key, value))
        }
        _ => None,
    })
}

impl Cells for MultiRegisterModel {
    fn requirements(&self, op: &Vec<MicroOp<Value>>) -> Vec<(Value, Option<Value>)> {
        external_reads(op).map(|(key, value)| (key.clone(), Some(value.clone()))).collect()
    }

    fn value_of(&self, state: &Self::State, cell: &Value) -> Option<Value> {
        Some(state.read(cell).clone())
    }

    fn may_write(&self, op: &Vec<MicroOp<Value>>, cell: &Value, value: &Value) -> Option<bool> {
        op.iter().rev().find_map(|micro_op| match micro_op {
            MicroOp::Write(key, written) if key == cell => Some(written == value),
            _ => None,
        })
    }
}

const USAGE_HINT: &str =
    "a transaction is `:f :txn, :value [[:read x 1] [:write y 2]]`, or `:f :read` or `:f :write` with a map";

pub(super) fn build_case(
    history: &History,
    assumptions: &Assumptions,
    can_partition: bool,
) -> Result<CheckCase<MultiRegisterModel>, Diagnostic> {
    let mut partitions = partition(history, |recorded| {
        let op = parse_op(recorded, assumptions.ignores_nil_reads)?;
        Ok((!op.is_empty()).then_some(((), op)))
    })?;
    if can_partition {
        partitions = partitions.into_iter().flat_map(connected_groups).collect();
    }
    Ok(CheckCase { model: MultiRegisterModel { initial: assumptions.initial.clone().unwrap_or_default() }, partitions })
}

/// Groups the transactions that share keys, directly or transitively.
fn connected_groups(
    timed_ops: Vec<TimedOp<Vec<MicroOp<Value>>>>,
) -> impl Iterator<Item = Vec<TimedOp<Vec<MicroOp<Value>>>>> {
    let mut numbers: BTreeMap<Value, usize> = BTreeMap::new();
    let mut sets = UnionFind::default();
    let mut first_keys = Vec::new();
    for timed_op in &timed_ops {
        let mut keys = timed_op.op.iter().map(|micro_op| {
            let next = numbers.len();
            *numbers.entry(micro_op.key().clone()).or_insert(next)
        });
        let first = keys.next().expect("empty transactions were dropped");
        keys.for_each(|other| sets.union(first, other));
        first_keys.push(first);
    }
    let mut groups: BTreeMap<usize, Vec<TimedOp<Vec<MicroOp<Value>>>>> = BTreeMap::new();
    for (timed_op, key) in timed_ops.into_iter().zip(first_keys) {
        groups.entry(sets.root(key)).or_default().push(timed_op);
    }
    groups.into_values()
}

impl<V> MicroOp<V> {
    pub fn key(&self) -> &Value {
        match self {
            MicroOp::Read(key, _) | MicroOp::Write(key, _) => key,
        }
    }

    pub fn is_read(&self) -> bool {
        matches!(self, MicroOp::Read(..))
    }
}

/// Parses `[:r x 1]` or `[:write y 2]`.
fn parse_micro_op(micro_op: &Value) -> Option<MicroOp<Value>> {
    let Some([function, key, value]) = micro_op.as_list() else { return None };
    match function.as_name()?.trim_start_matches(':') {
        "read" | "r" => Some(MicroOp::Read(key.clone(), value.clone())),
        "write" | "w" => Some(MicroOp::Write(key.clone(), value.clone())),
        _ => None,
    }
}

/// Some histories give a transaction the function `read` or `write`, so it is also recognised by its value.
fn is_transaction(value: &Value) -> bool {
    value.as_list().is_some_and(|micro_ops| {
        !micro_ops.is_empty() && micro_ops.iter().all(|micro_op| parse_micro_op(micro_op).is_some())
    })
}

/// Returns the micro-operations of a transaction, without the reads of an indeterminate one.
pub(super) fn parse_op(recorded: &RecordedOp, drop_nil: bool) -> Result<Vec<MicroOp<Value>>, Diagnostic> {
    let invalid = |found: &Value| recorded.error(text!("expected a register read or write, found {found}"), USAGE_HINT);
    let value = recorded.value();
    let micro_ops: Vec<MicroOp<Value>> = match &*recorded.operation.function {
        name if name == "txn" || is_transaction(value) => value
            .as_list()
            .ok_or_else(|| invalid(value))?
            .iter()
            .map(|micro_op| parse_micro_op(micro_op).ok_or_else(|| invalid(micro_op)))
            .collect::<Result<_, _>>()?,
        name @ ("read" | "r" | "write" | "w") => {
            let micro_op = if name.starts_with('r') { MicroOp::Read } else { MicroOp::Write };
            match (value.as_map(), value.as_pair()) {
                (Some(pairs), _) => pairs.iter().map(|(key, value)| micro_op(key.clone(), value.clone())).collect(),
                (_, Some((key, value))) => vec![micro_op(key.clone(), value.clone())],
                _ if value.is_nil() && name.starts_with('r') => Vec::new(),
                _ => return Err(invalid(value)),
            }
        }
        _ => return Err(recorded.unknown_function(USAGE_HINT)),
    };
    let is_informative = |micro_op: &MicroOp<Value>| match micro_op {
        MicroOp::Read(_, value) => recorded.output.is_some() && !(value.is_nil() && drop_nil),
        MicroOp::Write(..) => true,
    };
    Ok(micro_ops.into_iter().filter(is_informative).collect())
}

/// Disjoint sets of numbers, with path compression.
#[derive(Default)]
struct UnionFind {
    parents: BTreeMap<usize, usize>,
}

impl UnionFind {
    fn root(&mut self, mut number: usize) -> usize {
        while let Some(&parent) = self.parents.get(&number) {
            if let Some(&grandparent) = self.parents.get(&parent) {
                self.parents.insert(number, grandparent);
            }
            number = parent;
        }
        number
    }

    fn union(&mut self, one: usize, other: usize) {
        let (one, other) = (self.root(one), self.root(other));
        if one != other {
            self.parents.insert(one, other);
        }
    }
}
