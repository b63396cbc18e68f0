//! A register, with or without compare-and-set. If every value of the history is `[key value]`, each key is an independent
//! register; a read that learned nothing may then return a plain nil.

use machines::cas_register::CasRegister;
use text::{Diagnostic, text};

use super::Assumptions;
use super::conflict::Cells;
use super::recorded::{RecordedOp, partition, split_key};
use crate::history::{History, Operation, Outcome};
use crate::model::{CheckCase, Model};
use crate::value::Value;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Op {
    Read(Value),
    Write(Value),
    /// A successful compare-and-set. A failed one has no effect and is not checked.
    Cas(Value, Value),
    /// An operation on a versioned register, with the version that it returned.
    Versioned(Option<i64>, Box<Op>),
}

pub(super) struct RegisterModel {
    initial: Value,
}

impl RegisterModel {
    pub fn new(initial: Value) -> RegisterModel {
        RegisterModel { initial }
    }
}

impl Model for RegisterModel {
    type Op = Op;
    type State = CasRegister<Value>;

    fn initial(&self) -> Self::State {
        CasRegister::new(self.initial.clone())
    }

    fn step(&self, state: &Self::State, op: &Op) -> Option<Self::State> {
        let mut next = state.clone();
        match op {
            Op::Read(value) => (state.read() == value).then_some(next),
            Op::Write(value) => {
                next.write(value.clone());
                Some(next)
            }
            Op::Cas(from, to) => next.compare_and_set(from, to.clone()).then_some(next),
            Op::Versioned(reported, op) => versioned_step(state.read(), *reported, op).map(CasRegister::new),
        }
    }

    fn is_read_only(&self, op: &Op) -> bool {
        match op {
            Op::Read(_) => true,
            Op::Write(_) => false,
            Op::Cas(from, to) => from == to,
            Op::Versioned(_, op) => matches!(**op, Op::Read(_)),
        }
    }

    fn is_blind_write(&self, op: &Op) -> bool {
        matches!(op, Op::Write(_))
    }

    fn required_state(&self, op: &Op) -> Option<Self::State> {
        match op {
            Op::Read(value) | Op::Cas(value, _) => Some(CasRegister::new(value.clone())),
            Op::Write(_) | Op::Versioned(..) => None,
        }
    }
}

/// There is one cell.
impl Cells for RegisterModel {
    fn requirements(&self, op: &Op) -> Vec<(Value, Option<Value>)> {
        match op {
            Op::Read(value) | Op::Cas(value, _) => vec![(Value::Nil, Some(value.clone()))],
            Op::Write(_) => Vec::new(),
            Op::Versioned(..) => vec![(Value::Nil, None)],
        }
    }

    fn value_of(&self, state: &Self::State, _cell: &Value) -> Option<Value> {
        Some(state.read().clone())
    }

    fn may_write(&self, op: &Op, _cell: &Value, value: &Value) -> Option<bool> {
        let written = |op: &Op| match op {
            Op::Write(to) | Op::Cas(_, to) => Some(to.clone()),
            Op::Read(_) | Op::Versioned(..) => None,
        };
        let Op::Versioned(reported, op) = op else { return Some(written(op)? == *value) };
        let (to, (version, value)) = (written(op)?, value.as_pair()?);
        Some(to == *value && reported.is_none_or(|reported| version.as_int() == Some(reported)))
    }
}

/// Applies `op` to the state `[version value]`. A read of nil constrains only the version.
fn versioned_step(state: &Value, reported: Option<i64>, op: &Op) -> Option<Value> {
    let (version, value) = state.as_pair()?;
    let version = version.as_int()?;
    let (version, value) = match op {
        Op::Read(observed) if !observed.is_nil() && observed != value => return None,
        Op::Cas(from, _) if from != value => return None,
        Op::Write(to) | Op::Cas(_, to) => (version + 1, to),
        Op::Read(_) | Op::Versioned(..) => (version, value),
    };
    reported.is_none_or(|reported| reported == version).then(|| Value::list([Value::Int(version), value.clone()]))
}

const USAGE_HINT: &str =
    "the register model supports read and write; --model cas-register adds cas with the value [from to]";

pub(super) fn build_case(
    history: &History,
    assumptions: &Assumptions,
    has_cas: bool,
    can_partition: bool,
) -> Result<CheckCase<RegisterModel>, Diagnostic> {
    let keyed = is_keyed(history);
    if keyed && !can_partition {
        let position = history.operations[0].position;
        return Err(position.error(
            "independent per-key registers cannot be checked as a whole",
            "write each operation as a txn and use --model multi-register",
        ));
    }
    let initial = assumptions.initial.clone().unwrap_or_default();
    let starts = initial.as_map().filter(|_| keyed).unwrap_or_default();
    let mut has_initial_per_key = false;
    let partitions = partition(history, |recorded| {
        let (key, value) = split(keyed, recorded)?;
        let Some(op) = parse_op(recorded, value, has_cas)? else { return Ok(None) };
        if matches!(&op, Op::Read(value) if value.is_nil() && assumptions.ignores_nil_reads) {
            return Ok(None);
        }
        if keyed && key.is_none() {
            return Err(recorded.error(text!("this read has no key"), USAGE_HINT));
        }
        let initial_value = starts.iter().find(|(name, _)| Some(name) == key).map(|(_, initial_value)| initial_value);
        has_initial_per_key |= initial_value.is_some();
        let op = match initial_value {
            Some(initial_value) => with_placeholder(op, initial_value),
            None => op,
        };
        Ok(Some((key.cloned(), op)))
    })?;
    let initial = if has_initial_per_key { initial_placeholder() } else { initial };
    Ok(CheckCase { model: RegisterModel::new(initial), partitions })
}

/// Stands for each key's own initial value, so that one model serves registers with different initial values.
fn initial_placeholder() -> Value {
    Value::Symbol("what was there".into())
}

/// Returns the initial value of the register with this key.
pub(super) fn initial_value(assumptions: &Assumptions, key: Option<&Value>) -> Value {
    let initial = assumptions.initial.clone().unwrap_or_default();
    let by_key = initial.as_map().unwrap_or_default().iter().find(|(name, _)| Some(name) == key);
    by_key.map_or(initial.clone(), |(_, initial_value)| initial_value.clone())
}

pub(super) fn is_initial_placeholder(value: &Value) -> bool {
    *value == initial_placeholder()
}

fn with_placeholder(op: Op, initial_value: &Value) -> Op {
    let value = |value: Value| if value == *initial_value { initial_placeholder() } else { value };
    match op {
        Op::Read(observed) => Op::Read(value(observed)),
        Op::Write(to) => Op::Write(value(to)),
        Op::Cas(from, to) => Op::Cas(value(from), value(to)),
        Op::Versioned(..) => op,
    }
}

fn parse_op(recorded: &RecordedOp, value: &Value, has_cas: bool) -> Result<Option<Op>, Diagnostic> {
    Ok(match &*recorded.operation.function {
        function if is_read(function) => recorded.output.map(|_| Op::Read(value.clone())),
        "write" | "w" | "put" | "set" => Some(Op::Write(value.clone())),
        function if has_cas && is_cas(function) => {
            let (from, to) = value.as_pair().ok_or_else(|| {
                recorded.error(text!("expected [from to] as the value of a cas, found {value}"), USAGE_HINT)
            })?;
            Some(Op::Cas(from.clone(), to.clone()))
        }
        _ => return Err(recorded.unknown_function(USAGE_HINT)),
    })
}

pub(super) fn is_read(function: &str) -> bool {
    matches!(function, "read" | "r" | "get")
}

pub(super) fn is_cas(function: &str) -> bool {
    matches!(function, "cas" | "compare-and-set")
}

/// Returns the output of a completed read, and otherwise the input, including the key if there is one.
fn payload<'h>(operation: &'h Operation, output: Option<&'h Value>) -> &'h Value {
    output.filter(|_| is_read(&operation.function)).unwrap_or(&operation.input)
}

/// Returns an operation's key, if the history has keys, and its value. A read of nil takes the key from its input.
fn split<'h>(keyed: bool, recorded: &RecordedOp<'h>) -> Result<(Option<&'h Value>, &'h Value), Diagnostic> {
    let (input, payload) = (&recorded.operation.input, payload(recorded.operation, recorded.output));
    if !keyed {
        return Ok((None, payload));
    }
    if is_read(&recorded.operation.function) && payload.is_nil() {
        return Ok((input.as_pair().map(|(key, _)| key), payload));
    }
    let (key, value) = payload.as_pair().ok_or_else(|| {
        recorded.error(text!("expected [key value], as elsewhere in this history, found {payload}"), USAGE_HINT)
    })?;
    Ok((Some(key), value))
}

/// Returns an operation's key, if the history has keys.
pub(super) fn key(history: &History, operation: &Operation) -> Option<Value> {
    let output = if let Outcome::Ok { value, .. } = &operation.outcome { Some(value) } else { None };
    let (key, _) = split(is_keyed(history), &RecordedOp { operation, output }).ok()?;
    key.cloned()
}

/// Whether a cas from nil succeeded although nil was never written, so that the register was initially empty.
pub(super) fn has_cas_from_nil(history: &History) -> bool {
    let keyed = is_keyed(history);
    let is_done = |operation: &&Operation| matches!(operation.outcome, Outcome::Ok { .. });
    let from_nil = |operation: &Operation| {
        is_cas(&operation.function)
            && split_key(keyed, &operation.input)
                .and_then(|(_, value)| value.as_pair())
                .is_some_and(|(from, _)| from.is_nil())
    };
    let writes_nil = |operation: &Operation| {
        !is_read(&operation.function)
            && !is_cas(&operation.function)
            && split_key(keyed, &operation.input).is_none_or(|(_, value)| value.is_nil())
    };
    history.operations.iter().filter(is_done).any(from_nil) && !history.operations.iter().any(writes_nil)
}

/// Whether every value is `[key value]`. Failed operations and reads of nil need no key.
fn is_keyed(history: &History) -> bool {
    let happened = history.operations.iter().filter_map(|operation| match &operation.outcome {
        Outcome::Failed { .. } => None,
        Outcome::Ok { value, .. } => Some((operation, Some(value))),
        Outcome::Indeterminate => Some((operation, None)),
    });
    let mut informative = happened
        .map(|(operation, output)| match payload(operation, output) {
            nil if nil.is_nil() => (operation, &operation.input),
            value => (operation, value),
        })
        .filter(|(operation, value)| !is_read(&operation.function) || !value.is_nil())
        .peekable();
    informative.peek().is_some()
        && informative.all(|(operation, value)| {
            value.as_pair().is_some_and(|(_, value)| !is_cas(&operation.function) || value.as_pair().is_some())
        })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::models::{Assumptions, ConsistencyModel, ModelKind, check};
    use crate::report::Verdict;

    fn verdict(operations: &[(&str, Value, Option<Value>)], ignores_nil_reads: bool) -> Result<Verdict, Diagnostic> {
        let mut history = History::default();
        for (function, input, output) in operations {
            let called_at = history.events;
            history.events += 2;
            let at = called_at + 1;
            history.operations.push(Operation {
                process: Value::Int(0),
                function: (*function).into(),
                input: input.clone(),
                called_at,
                outcome: output.clone().map_or(Outcome::Failed { at }, |value| Outcome::Ok { at, value }),
                position: Default::default(),
            });
        }
        let assumptions = Assumptions { ignores_nil_reads, ..Assumptions::default() };
        Ok(check(&history, ModelKind::CasRegister, &assumptions, ConsistencyModel::Linearizable, &mut |_| true)?
            .verdict)
    }

    #[test]
    fn an_ignored_read_needs_no_key() {
        let keyed = |key: i64, value: Value| Value::list([Value::Int(key), value]);
        let wrote = |key, value| ("write", keyed(key, Value::Int(value)), Some(keyed(key, Value::Int(value))));
        let read = |input, output| ("read", input, Some(output));
        let both = [wrote(1, 5), wrote(2, 7), read(Value::Nil, keyed(1, Value::Int(5)))];
        let with = |more: (&'static str, Value, Option<Value>)| [both.to_vec(), vec![more]].concat();
        let read_input = |key| keyed(key, Value::Nil);
        assert_eq!(verdict(&both, true), Ok(Verdict::Holds));
        assert_eq!(verdict(&with(read(read_input(1), Value::Nil)), true), Ok(Verdict::Holds));
        assert_eq!(
            verdict(&with(read(read_input(1), Value::Nil)), false),
            Ok(Verdict::Violated),
            "nil is a value here"
        );
        assert_eq!(verdict(&with(read(Value::Nil, Value::Nil)), true), Ok(Verdict::Holds));
        assert!(verdict(&with(read(Value::Nil, Value::Nil)), false).is_err(), "the read has no key");
        assert_eq!(verdict(&with(("read", Value::Nil, None)), true), Ok(Verdict::Holds), "the read failed");
        assert_eq!(verdict(&with(read(Value::Nil, keyed(2, Value::Int(5)))), true), Ok(Verdict::Violated));
    }
}
