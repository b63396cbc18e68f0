//! One cell, with or without compare-and-set; or one for each key, where every value of the history is `[key value]`. Of a
//! read that learned nothing the answer may be nil, without the key that it was asked for.

use machines::cas_register::CasRegister;
use text::text;

use super::super::history::{Complaint, History, Operation, Outcome};
use super::super::model::{Case, Model};
use super::super::value::Value;
use super::conflict::Cells;
use super::{Assumptions, Seen, parts, under_key};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Op {
    Read(Value),
    Write(Value),
    /// It set the value: otherwise it failed, and did not happen.
    Cas(Value, Value),
    /// The register counts its changes, and answered with this version.
    Versioned(Option<i64>, Box<Op>),
}

pub(super) struct Register {
    initial: Value,
}

impl Register {
    pub fn new(initial: Value) -> Register {
        Register { initial }
    }
}

impl Model for Register {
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
            Op::Versioned(told, op) => versioned_step(state.read(), *told, op).map(CasRegister::new),
        }
    }

    fn observes(&self, op: &Op) -> bool {
        match op {
            Op::Read(_) => true,
            Op::Write(_) => false,
            Op::Cas(from, to) => from == to,
            Op::Versioned(_, op) => matches!(**op, Op::Read(_)),
        }
    }

    fn overwrites(&self, op: &Op) -> bool {
        matches!(op, Op::Write(_))
    }

    fn needs(&self, op: &Op) -> Option<Self::State> {
        match op {
            Op::Read(value) | Op::Cas(value, _) => Some(CasRegister::new(value.clone())),
            Op::Write(_) | Op::Versioned(..) => None,
        }
    }
}

/// There is one cell.
impl Cells for Register {
    fn finds(&self, op: &Op) -> Vec<(Value, Option<Value>)> {
        match op {
            Op::Read(value) | Op::Cas(value, _) => vec![(Value::Nil, Some(value.clone()))],
            Op::Write(_) => Vec::new(),
            Op::Versioned(..) => vec![(Value::Nil, None)],
        }
    }

    fn held(&self, state: &Self::State, _cell: &Value) -> Option<Value> {
        Some(state.read().clone())
    }

    fn may_leave(&self, op: &Op, _cell: &Value, value: &Value) -> Option<bool> {
        let written = |op: &Op| match op {
            Op::Write(to) | Op::Cas(_, to) => Some(to.clone()),
            Op::Read(_) | Op::Versioned(..) => None,
        };
        let Op::Versioned(told, op) = op else { return Some(written(op)? == *value) };
        let (to, (version, value)) = (written(op)?, value.as_pair()?);
        Some(to == *value && told.is_none_or(|told| version.as_int() == Some(told)))
    }
}

/// The next state of `[version value]`, where an operation was answered with this version: a read of nil says nothing but
/// the version.
fn versioned_step(state: &Value, told: Option<i64>, op: &Op) -> Option<Value> {
    let (version, value) = state.as_pair()?;
    let version = version.as_int()?;
    let (version, value) = match op {
        Op::Read(seen) if !seen.is_nil() && seen != value => return None,
        Op::Cas(from, _) if from != value => return None,
        Op::Write(to) | Op::Cas(_, to) => (version + 1, to),
        Op::Read(_) | Op::Versioned(..) => (version, value),
    };
    told.is_none_or(|told| told == version).then(|| Value::list([Value::Int(version), value.clone()]))
}

const HINT: &str = "the register model supports read and write; --model cas-register adds cas with the value [from to]";

pub(super) fn case(
    history: &History,
    premises: &Assumptions,
    has_cas: bool,
    apart: bool,
) -> Result<Case<Register>, Complaint> {
    let keyed = is_keyed(history);
    if keyed && !apart {
        let place = history.operations[0].place;
        return Err(Complaint::new(
            place,
            "independent per-key registers cannot be checked as a whole",
            "write each operation as a txn and use --model multi-register",
        ));
    }
    let initial = premises.initial.clone().unwrap_or_default();
    let starts = initial.as_map().filter(|_| keyed).unwrap_or_default();
    let mut are_apart = false;
    let parts = parts(history, |seen| {
        let (key, value) = split(keyed, seen)?;
        let Some(op) = read(seen, value, has_cas)? else { return Ok(None) };
        if matches!(&op, Op::Read(value) if value.is_nil() && premises.ignores_nil_reads) {
            return Ok(None);
        }
        if keyed && key.is_none() {
            return Err(seen.complains(text!("this read has no key"), HINT));
        }
        let start = starts.iter().find(|(name, _)| Some(name) == key).map(|(_, start)| start);
        are_apart |= start.is_some();
        let op = match start {
            Some(start) => renamed(op, start),
            None => op,
        };
        Ok(Some((key.cloned(), op)))
    })?;
    let initial = if are_apart { what_was_there() } else { initial };
    Ok(Case { model: Register::new(initial), parts })
}

/// What each register held at the start has one name in all of them, where that is told by key.
fn what_was_there() -> Value {
    Value::Symbol("what was there".into())
}

/// What the register of a key held at the start.
pub(super) fn start(premises: &Assumptions, key: Option<&Value>) -> Value {
    let initial = premises.initial.clone().unwrap_or_default();
    let by_key = initial.as_map().unwrap_or_default().iter().find(|(name, _)| Some(name) == key);
    by_key.map_or(initial.clone(), |(_, start)| start.clone())
}

pub(super) fn is_start(value: &Value) -> bool {
    *value == what_was_there()
}

fn renamed(op: Op, start: &Value) -> Op {
    let value = |value: Value| if value == *start { what_was_there() } else { value };
    match op {
        Op::Read(seen) => Op::Read(value(seen)),
        Op::Write(to) => Op::Write(value(to)),
        Op::Cas(from, to) => Op::Cas(value(from), value(to)),
        Op::Versioned(..) => op,
    }
}

fn read(seen: &Seen, value: &Value, has_cas: bool) -> Result<Option<Op>, Complaint> {
    Ok(match &*seen.operation.function {
        function if is_read(function) => seen.answered.map(|_| Op::Read(value.clone())),
        "write" | "w" | "put" | "set" => Some(Op::Write(value.clone())),
        function if has_cas && is_cas(function) => {
            let (from, to) = value.as_pair().ok_or_else(|| {
                seen.complains(text!("expected [from to] as the value of a cas, found {value}"), HINT)
            })?;
            Some(Op::Cas(from.clone(), to.clone()))
        }
        _ => return Err(seen.unknown_function(HINT)),
    })
}

pub(super) fn is_read(function: &str) -> bool {
    matches!(function, "read" | "r" | "get")
}

pub(super) fn is_cas(function: &str) -> bool {
    matches!(function, "cas" | "compare-and-set")
}

/// What was asked, or of a read what was answered, with its key where there are keys.
fn told<'h>(operation: &'h Operation, answered: Option<&'h Value>) -> &'h Value {
    answered.filter(|_| is_read(&operation.function)).unwrap_or(&operation.asked)
}

/// The key, where there are keys, and the value; a read that was answered nil has the key that it was asked for.
fn split<'h>(keyed: bool, seen: &Seen<'h>) -> Result<(Option<&'h Value>, &'h Value), Complaint> {
    let (asked, told) = (&seen.operation.asked, told(seen.operation, seen.answered));
    if !keyed {
        return Ok((None, told));
    }
    if is_read(&seen.operation.function) && told.is_nil() {
        return Ok((asked.as_pair().map(|(key, _)| key), told));
    }
    let (key, value) = told.as_pair().ok_or_else(|| {
        seen.complains(text!("expected [key value], as elsewhere in this history, found {told}"), HINT)
    })?;
    Ok((Some(key), value))
}

/// The key of an operation, where each has a register.
pub(super) fn key(history: &History, operation: &Operation) -> Option<Value> {
    let answered = if let Outcome::Done { value, .. } = &operation.outcome { Some(value) } else { None };
    let (key, _) = split(is_keyed(history), &Seen { operation, answered }).ok()?;
    key.cloned()
}

/// Whether a cas from nil was done although nobody had written nil: then there was nothing at the start.
pub(super) fn was_set_from_nothing(history: &History) -> bool {
    let keyed = is_keyed(history);
    let is_done = |operation: &&Operation| matches!(operation.outcome, Outcome::Done { .. });
    let from_nil = |operation: &Operation| {
        is_cas(&operation.function)
            && under_key(keyed, &operation.asked)
                .and_then(|(_, value)| value.as_pair())
                .is_some_and(|(from, _)| from.is_nil())
    };
    let writes_nil = |operation: &Operation| {
        !is_read(&operation.function)
            && !is_cas(&operation.function)
            && under_key(keyed, &operation.asked).is_none_or(|(_, value)| value.is_nil())
    };
    history.operations.iter().filter(is_done).any(from_nil) && !history.operations.iter().any(writes_nil)
}

/// Whether every value is `[key value]`: then each key has a register of its own. What did not happen has none, and a read
/// that was answered nil may have none.
fn is_keyed(history: &History) -> bool {
    let happened = history.operations.iter().filter_map(|operation| match &operation.outcome {
        Outcome::Failed { .. } => None,
        Outcome::Done { value, .. } => Some((operation, Some(value))),
        Outcome::Unknown => Some((operation, None)),
    });
    let mut telling = happened
        .map(|(operation, answered)| match told(operation, answered) {
            nil if nil.is_nil() => (operation, &operation.asked),
            told => (operation, told),
        })
        .filter(|(operation, told)| !is_read(&operation.function) || !told.is_nil())
        .peekable();
    telling.peek().is_some()
        && telling.all(|(operation, told)| {
            told.as_pair().is_some_and(|(_, value)| !is_cas(&operation.function) || value.as_pair().is_some())
        })
}

#[cfg(test)]
mod tests {
    use super::super::{Assumptions, ConsistencyModel, ModelKind, judge};
    use super::*;
    use crate::report::Verdict;

    fn ruling(operations: &[(&str, Value, Option<Value>)], nil_says_nothing: bool) -> Result<Verdict, Complaint> {
        let mut history = History::default();
        for (function, asked, answered) in operations {
            let called = history.events;
            history.events += 2;
            let at = called + 1;
            history.operations.push(Operation {
                process: Value::Int(0),
                function: (*function).into(),
                asked: asked.clone(),
                called,
                outcome: answered.clone().map_or(Outcome::Failed { at }, |value| Outcome::Done { at, value }),
                place: Default::default(),
            });
        }
        let premises = Assumptions { ignores_nil_reads: nil_says_nothing, ..Assumptions::default() };
        Ok(judge(&history, ModelKind::CasRegister, &premises, ConsistencyModel::Linearizable, &mut |_| true)?.verdict)
    }

    #[test]
    fn what_learned_nothing_needs_no_key() {
        let keyed = |key: i64, value: Value| Value::list([Value::Int(key), value]);
        let wrote = |key, value| ("write", keyed(key, Value::Int(value)), Some(keyed(key, Value::Int(value))));
        let read = |asked, answered| ("read", asked, Some(answered));
        let both = [wrote(1, 5), wrote(2, 7), read(Value::Nil, keyed(1, Value::Int(5)))];
        let with = |more: (&'static str, Value, Option<Value>)| [both.to_vec(), vec![more]].concat();
        let asked_for = |key| keyed(key, Value::Nil);
        assert_eq!(ruling(&both, true), Ok(Verdict::Holds));
        assert_eq!(ruling(&with(read(asked_for(1), Value::Nil)), true), Ok(Verdict::Holds));
        assert_eq!(ruling(&with(read(asked_for(1), Value::Nil)), false), Ok(Verdict::Violated), "nil is a value here");
        assert_eq!(ruling(&with(read(Value::Nil, Value::Nil)), true), Ok(Verdict::Holds));
        assert!(ruling(&with(read(Value::Nil, Value::Nil)), false).is_err(), "of which key");
        assert_eq!(ruling(&with(("read", Value::Nil, None)), true), Ok(Verdict::Holds), "it did not happen");
        assert_eq!(ruling(&with(read(Value::Nil, keyed(2, Value::Int(5)))), true), Ok(Verdict::Violated));
    }
}
