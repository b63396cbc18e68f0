//! What registers held at the start, as far as a recording tells: one says 0, another nil, and some clients answer nil where
//! they learned nothing.

use std::collections::BTreeMap;

use checkers::history::{EventNumber, Operation, Outcome};
use checkers::models;
use checkers::value::Value;

use super::History;

/// What a history says of one register.
#[derive(Default)]
struct Told<'h> {
    /// Answers, with what had happened when they came.
    reads: Vec<(EventNumber, &'h Value)>,
    writes: Vec<(EventNumber, &'h Value)>,
    /// When the first of them returned.
    written: Option<EventNumber>,
}

impl Told<'_> {
    /// Whether somebody read this before anybody could have written it.
    fn begins_with(&self, value: &Value) -> bool {
        let written = self.writes.iter().filter(|(_, written)| *written == value).map(|(called, _)| *called).min();
        self.reads.iter().any(|(at, read)| *read == value && written.is_none_or(|called| *at < called))
    }

    /// Whether it was empty before anything was written.
    fn begins_empty(&self) -> bool {
        let first = self.writes.iter().map(|(called, _)| *called).min();
        self.reads.iter().any(|(at, read)| read.is_nil() && first.is_none_or(|called| *at < called))
    }
}

/// What the registers of a history are taken to have held, and whether a read of nil saw nothing there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Start {
    Zero,
    Nothing,
    Untold,
}

pub(super) fn told(history: &History) -> Start {
    if models::starts_with_nothing(history) {
        return Start::Nothing;
    }
    let registers = registers(history);
    let zero = Value::Int(0);
    if registers.values().any(|told| told.begins_with(&zero)) {
        Start::Zero
    } else if registers.values().any(Told::begins_empty) && registers.values().any(|told| !told.writes.is_empty()) {
        Start::Nothing
    } else {
        Start::Untold
    }
}

/// By key, or all under nil where there are none.
fn registers(history: &History) -> BTreeMap<&Value, Told<'_>> {
    let is_keyed = history.operations.iter().all(|operation| {
        operation.asked.as_pair().is_some() || operation.asked.is_nil() && is_read(&operation.function)
    });
    let mut registers: BTreeMap<&Value, Told> = BTreeMap::new();
    for operation in &history.operations {
        for (key, deed) in deeds(operation, is_keyed) {
            let told = registers.entry(key).or_default();
            match deed {
                Deed::Read(at, value) => told.reads.push((at, value)),
                Deed::Write(value) => {
                    told.writes.push((operation.called, value));
                    if let Outcome::Done { at, .. } = operation.outcome {
                        told.written = Some(told.written.map_or(at, |before| before.min(at)));
                    }
                }
            }
        }
    }
    registers
}

enum Deed<'h> {
    Read(EventNumber, &'h Value),
    Write(&'h Value),
}

pub(super) fn is_read(function: &str) -> bool {
    matches!(function, "read" | "r" | "get")
}

/// What an operation read and may have written, with keys.
fn deeds(operation: &Operation, is_keyed: bool) -> Vec<(&Value, Deed<'_>)> {
    const NO_KEY: &Value = &Value::Nil;
    let (asked, answered) = match &operation.outcome {
        Outcome::Done { at, value } => (&operation.asked, Some((*at, value))),
        Outcome::Unknown => (&operation.asked, None),
        Outcome::Failed { .. } => return Vec::new(),
    };
    if &*operation.function == "txn" {
        let (at, said) = answered.map_or((None, asked), |(at, value)| (Some(at), value));
        let part = |part| match Value::as_list(part) {
            Some([function, key, value]) => {
                let reads = is_read(function.as_name()?.trim_start_matches(':'));
                if reads { Some((key, Deed::Read(at?, value))) } else { Some((key, Deed::Write(value))) }
            }
            _ => None,
        };
        return said.as_list().unwrap_or_default().iter().filter_map(part).collect();
    }
    let under = |value| if is_keyed { Value::as_pair(value) } else { Some((NO_KEY, value)) };
    if is_read(&operation.function) {
        let key = under(asked).map_or(NO_KEY, |(key, _)| key);
        let read = answered.map(|(at, value)| match under(value) {
            Some((key, value)) => (key, Deed::Read(at, value)),
            None => (key, Deed::Read(at, value)),
        });
        return read.into_iter().collect();
    }
    let written = under(asked).map(|(key, value)| match value.as_pair() {
        Some((_, to)) if matches!(&*operation.function, "cas" | "compare-and-set") => (key, Deed::Write(to)),
        _ => (key, Deed::Write(value)),
    });
    written.into_iter().collect()
}

/// What there would have been at the start where an operation read what nobody had written: as it is said to the judge.
pub(super) fn unwritten(history: &History, operation: &Operation) -> Option<Value> {
    let registers = registers(history);
    let is_keyed = !registers.contains_key(&Value::Nil);
    let (key, deed) = deeds(operation, is_keyed).into_iter().next()?;
    let Deed::Read(_, value) = deed else { return None };
    let mut before = BTreeMap::new();
    for (key, told) in &registers {
        let first = told.reads.iter().min_by_key(|(at, _)| *at);
        let is_written = told.writes.iter().any(|(_, written)| first.is_some_and(|(_, read)| read == written));
        before.extend(first.filter(|(_, read)| !read.is_nil() && !is_written).map(|(_, read)| (*key, *read)));
    }
    let is_replaced = registers[key].written.is_some_and(|written| written < operation.called);
    if before.get(key) != Some(&value) || is_replaced {
        return None;
    }
    if !is_keyed {
        return Some(value.clone());
    }
    Some(Value::map(before.into_iter().map(|(key, value)| (key.clone(), value.clone()))))
}

/// A start by key in the names that the history has for them, and of those that it does not name as usual.
pub(super) fn by_key(initial: &Value, usual: &Value, history: &History) -> Option<Value> {
    let given = initial.as_map()?;
    let plain = |name: &Value| match name {
        Value::Text(text) => text.to_string(),
        other => other.to_string().trim_start_matches(':').to_owned(),
    };
    let registers = registers(history);
    let start = |key: &Value| {
        let same = given.iter().find(|(name, _)| name == key);
        same.or_else(|| given.iter().find(|(name, _)| plain(name) == plain(key))).map(|(_, value)| value.clone())
    };
    let keys = registers.keys().filter(|key| !key.is_nil());
    let all: Vec<_> = keys.map(|key| ((*key).clone(), start(key))).collect();
    all.iter()
        .any(|(_, start)| start.is_some())
        .then(|| Value::map(all.into_iter().map(|(key, start)| (key, start.unwrap_or_else(|| usual.clone())))))
}
