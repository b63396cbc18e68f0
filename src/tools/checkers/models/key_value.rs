//! A map from keys to strings with get, put, append, delete and cas, like [`machines::key_value`]. An absent key and the
//! empty string are the same state.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use litemap::LiteMap;
use machines::key_value::{Op as Request, Word};
use text::{Diagnostic, text};

use super::Assumptions;
use super::append_order::AppendOrder;
use super::conflict::Cells;
use super::incremental::ParseOp;
use super::narrowing::{Access, narrow_intervals};
use super::recorded::{RecordedOp, partition};
use super::rope::Rope;
use crate::history::{EventNumber, History};
use crate::model::{CheckCase, Deduction, Model, TimedOp};
use crate::value::Value;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Op {
    request: Request,
    /// The result of a get.
    output: Option<Word>,
}

/// The value of each key. Empty values are removed, so that equal states compare equal.
type Contents = LiteMap<Word, Rope>;

pub(super) struct KeyValueModel {
    initial: Contents,
    /// The keys that are appended to. Their values must be built write by write, so they have no `required_state`.
    appended_keys: BTreeSet<Word>,
    append_orders: BTreeMap<Word, AppendOrder>,
}

impl Model for KeyValueModel {
    type Op = Op;
    type State = Contents;

    fn initial(&self) -> Contents {
        self.initial.clone()
    }

    fn step(&self, state: &Contents, op: &Op) -> Option<Contents> {
        let key = op.request.key();
        let current = state.get(key);
        if op
            .required_value()
            .is_some_and(|required| !current.map_or(required.is_empty(), |text| text.equals(required)))
        {
            return None;
        }
        let last = || current.and_then(Rope::last);
        let append_order = self.append_orders.get(key);
        let mut next = state.clone();
        match &op.request {
            Request::Get { .. } => (),
            Request::Put { value, .. } => {
                if append_order.is_some_and(|append_order| !append_order.allows_put(last(), value)) {
                    return None;
                }
                put(&mut next, key, value);
            }
            Request::Cas { value, .. } => put(&mut next, key, value),
            Request::Append { value, .. } => {
                if append_order.is_some_and(|append_order| !append_order.allows_append(last(), value)) {
                    return None;
                }
                if !value.is_empty() {
                    next.entry(Arc::clone(key)).or_default().append(value);
                }
            }
            Request::Delete { .. } => drop(next.remove(key)),
        }
        Some(next)
    }

    fn deduce(&self, timed_ops: &[TimedOp<Op>], _keep_going: &mut dyn FnMut() -> bool) -> Option<Deduction> {
        let (append_order, _) = key_accesses(timed_ops, &self.append_orders)?;
        let mut reads: Vec<(EventNumber, u32, &Word)> = timed_ops
            .iter()
            .filter_map(|timed_op| Some((timed_op.ret?, timed_op.operation, timed_op.op.output.as_ref()?)))
            .collect();
        reads.sort();
        if let Some(position) = append_order.first_contradiction(reads.iter().map(|(_, _, output)| *output)) {
            return Some(Deduction::Violation(reads[position].1, reads[position].0, None));
        }
        // Narrowing left an operation with an empty interval.
        let late = timed_ops.iter().find(|timed_op| timed_op.ret.is_some_and(|ret| ret < timed_op.call))?;
        Some(Deduction::Violation(late.operation, timed_ops.iter().filter_map(|timed_op| timed_op.ret).max()?, None))
    }

    fn size_in_words(&self, state: &Contents) -> usize {
        8 + state.iter().map(|(_, text)| text.unshared_size_in_words()).sum::<usize>()
    }

    fn converges(&self, op: &Op) -> bool {
        !matches!(op.request, Request::Append { .. })
    }

    fn is_blind_write(&self, op: &Op) -> bool {
        matches!(op.request, Request::Put { .. } | Request::Delete { .. })
    }

    fn required_state(&self, op: &Op) -> Option<Contents> {
        let key = op.request.key();
        let required = op.required_value().filter(|_| !self.appended_keys.contains(key))?;
        let mut state = self.initial.clone();
        put(&mut state, key, required);
        Some(state)
    }

    fn is_read_only(&self, op: &Op) -> bool {
        match &op.request {
            Request::Get { .. } => true,
            Request::Cas { expected, value, .. } => expected == value,
            _ => false,
        }
    }
}

/// Each key is a cell.
impl Cells for KeyValueModel {
    fn requirements(&self, op: &Op) -> Vec<(Value, Option<Value>)> {
        let required =
            op.required_value().map(|required| (Value::Text(Arc::clone(op.request.key())), Some(to_value(required))));
        required.into_iter().collect()
    }

    fn value_of(&self, state: &Contents, cell: &Value) -> Option<Value> {
        Some(state.get(cell.as_name()?).map_or(Value::Nil, |text| Value::Text(text.to_word())))
    }

    fn may_write(&self, op: &Op, cell: &Value, value: &Value) -> Option<bool> {
        if cell.as_name() != Some(op.request.key()) {
            return None;
        }
        match &op.request {
            Request::Get { .. } => None,
            Request::Append { value: end, .. } if end.is_empty() => None,
            Request::Append { value: end, .. } => Some(value.as_name().is_some_and(|text| text.ends_with(&**end))),
            Request::Put { value: put, .. } | Request::Cas { value: put, .. } => Some(to_value(put) == *value),
            Request::Delete { .. } => Some(value.is_nil()),
        }
    }
}

/// Converts a stored string to a value; the empty string is nil.
fn to_value(text: &Word) -> Value {
    if text.is_empty() { Value::Nil } else { Value::Text(Arc::clone(text)) }
}

const USAGE_HINT: &str = "the key-value model supports get, put, append, delete and cas, each with a key";

pub(super) fn build_case(
    history: &History,
    assumptions: &Assumptions,
    per_key: bool,
) -> Result<CheckCase<KeyValueModel>, Diagnostic> {
    let plain = plain_model(assumptions);
    let mut partitions = partition(history, |observed| {
        let op = parse_op(observed)?;
        let key = per_key.then(|| Arc::clone(op.request.key()));
        Ok((!op.is_indeterminate_read()).then_some((key, op)))
    })?;
    for timed_ops in &mut partitions {
        // An indeterminate write that was never observed can be assumed not to have happened.
        let observed: Vec<(Word, Word)> = timed_ops
            .iter()
            .filter_map(|TimedOp { op, .. }| Some((Arc::clone(op.request.key()), Arc::clone(op.required_value()?))))
            .collect();
        timed_ops.retain(|timed_op| match &timed_op.op.request {
            Request::Put { key, value } | Request::Append { key, value } | Request::Cas { key, value, .. } => {
                timed_op.ret.is_some() || observed.iter().any(|(other, text)| other == key && text.contains(&**value))
            }
            _ => true,
        });
    }
    let append_orders = append_orders(&plain.initial, &partitions);
    if per_key {
        for timed_ops in &mut partitions {
            if let Some((append_order, accesses)) = key_accesses(timed_ops, &append_orders) {
                narrow_intervals(timed_ops, &accesses, append_order);
            }
        }
    }
    let requests = partitions.iter().flatten().map(|timed_op| &timed_op.op.request);
    let appends = requests.filter(|request| matches!(request, Request::Append { .. }));
    let mut appended_keys = BTreeSet::new();
    appended_keys.extend(appends.map(Request::key).cloned());
    Ok(CheckCase { model: KeyValueModel { append_orders, appended_keys, ..plain }, partitions })
}

/// Partitions by key, without the pruning that reads allow.
pub(super) fn build_plain_case(
    history: &History,
    assumptions: &Assumptions,
) -> Result<CheckCase<KeyValueModel>, Diagnostic> {
    let partitions = partition(history, |recorded| {
        let op = parse_op(recorded)?;
        let key = Arc::clone(op.request.key());
        Ok((!op.is_indeterminate_read()).then_some((key, op)))
    });
    Ok(CheckCase { model: plain_model(assumptions), partitions: partitions? })
}

/// Returns a key's append order and the access of each operation, if it has only puts, appends and gets.
fn key_accesses<'s>(
    timed_ops: &[TimedOp<Op>],
    append_orders: &'s BTreeMap<Word, AppendOrder>,
) -> Option<(&'s AppendOrder, Vec<Access>)> {
    let append_order = append_orders.get(timed_ops.first()?.op.request.key())?;
    let access = |TimedOp { op, .. }: &TimedOp<Op>| match &op.request {
        Request::Put { value, .. } | Request::Append { value, .. } => Some(Access::Write(Arc::clone(value))),
        Request::Get { .. } => op.output.clone().map(Access::Read),
        Request::Cas { .. } | Request::Delete { .. } => None,
    };
    Some((append_order, timed_ops.iter().map(access).collect::<Option<_>>()?))
}

/// Returns the model without the pruning that reads allow.
pub(super) fn plain_model(assumptions: &Assumptions) -> KeyValueModel {
    let mut initial = Contents::default();
    for (key, value) in assumptions.initial.as_ref().and_then(Value::as_map).unwrap_or_default() {
        put(&mut initial, &to_word(key), &to_word(value));
    }
    KeyValueModel { initial, appended_keys: BTreeSet::new(), append_orders: BTreeMap::new() }
}

fn put(contents: &mut Contents, key: &Word, value: &Word) {
    contents.remove(key);
    if !value.is_empty() {
        contents.entry(Arc::clone(key)).or_default().append(value);
    }
}

impl ParseOp for KeyValueModel {
    fn parse_op(recorded: &RecordedOp) -> Option<(Value, Op)> {
        let op = parse_op(recorded).ok().filter(|op| !op.is_indeterminate_read())?;
        Some((Value::Text(Arc::clone(op.request.key())), op))
    }
}

impl Op {
    fn is_indeterminate_read(&self) -> bool {
        self.request.is_read() && self.output.is_none()
    }

    /// Returns the value that the key must have for the operation to be valid.
    fn required_value(&self) -> Option<&Word> {
        match &self.request {
            Request::Get { .. } => self.output.as_ref(),
            Request::Cas { expected, .. } => Some(expected),
            _ => None,
        }
    }
}

/// Returns the append order of each key whose reads can be tokenized unambiguously.
fn append_orders(initial: &Contents, partitions: &[Vec<TimedOp<Op>>]) -> BTreeMap<Word, AppendOrder> {
    let mut keys: BTreeMap<&Word, (Vec<Word>, Vec<&Word>)> = BTreeMap::new();
    for TimedOp { op, ret, .. } in partitions.iter().flatten() {
        let key = op.request.key();
        let (written, outputs) = keys.entry(key).or_insert_with(|| {
            let current = initial.get(key).and_then(Rope::last);
            (current.cloned().into_iter().collect(), Vec::new())
        });
        match &op.request {
            Request::Get { .. } => outputs.extend(&op.output),
            Request::Put { value, .. } | Request::Append { value, .. } => written.push(Arc::clone(value)),
            Request::Cas { expected, value, .. } => {
                written.push(Arc::clone(value));
                // Only a completed cas is known to have found the expected value.
                outputs.extend(ret.map(|_| expected));
            }
            Request::Delete { .. } => {}
        }
    }
    let orders = keys.into_iter().map(|(key, (written, outputs))| (key, AppendOrder::new(&written, outputs)));
    let mut append_orders = BTreeMap::new();
    append_orders.extend(orders.filter_map(|(key, append_order)| Some((Arc::clone(key), append_order?))));
    append_orders
}

fn parse_op(recorded: &RecordedOp) -> Result<Op, Diagnostic> {
    let input = &recorded.operation.input;
    let (key, value) = match (input.as_pair(), input.as_list(), input) {
        (Some((key, value)), ..) => (key, value),
        (_, Some([key]), _) => (key, &Value::Nil),
        (_, _, Value::Text(_) | Value::Symbol(_) | Value::Int(_)) => (input, &Value::Nil),
        _ => return Err(recorded.error(text!("missing key in {input}"), USAGE_HINT)),
    };
    let key = to_word(key);
    let request = match &*recorded.operation.function {
        "get" | "read" => Request::Get { key },
        "put" | "write" | "set" => Request::Put { key, value: to_word(value) },
        "append" => Request::Append { key, value: to_word(value) },
        "delete" | "remove" => Request::Delete { key },
        "cas" => {
            let (expected, value) = value.as_pair().ok_or_else(|| {
                recorded.error(text!("expected [from to] as the value of a cas, found {value}"), USAGE_HINT)
            })?;
            Request::Cas { key, expected: to_word(expected), value: to_word(value) }
        }
        _ => return Err(recorded.unknown_function(USAGE_HINT)),
    };
    let output = match (&request, recorded.output) {
        (Request::Get { .. }, Some(output)) => Some(to_word(output.as_pair().map_or(output, |(_, output)| output))),
        _ => None,
    };
    Ok(Op { request, output })
}

/// Converts a value to the string that the store holds.
fn to_word(value: &Value) -> Word {
    match value {
        Value::Nil => Word::default(),
        Value::Text(text) => Arc::clone(text),
        other => other.to_string().into(),
    }
}
