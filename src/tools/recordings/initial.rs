//! Infers the initial value of registers, and the meaning of a read of nil.
//!
//! There are two conventions. In Knossos' histories, registers start at 0 and a read of nil means that the client did not learn
//! the value. Elsewhere, registers start empty and a read of nil means that the register was empty.

use std::collections::BTreeMap;

use checkers::history::{EventNumber, Operation, Outcome};
use checkers::models;
use checkers::value::Value;

use crate::transaction::{is_transaction, micro_operation};
use crate::{Assumptions, Format, History, ModelKind};

const ZERO: Value = Value::Int(0);
/// The key of the only register in a history without keys.
const NO_KEY: &Value = &Value::Nil;

/// The meaning of a register read that returned nil.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NilReads {
    /// The register was empty.
    Empty,
    /// The client did not learn the value, as in Knossos.
    Unknown,
}

impl NilReads {
    pub fn of(assumptions: &Assumptions) -> NilReads {
        if assumptions.ignores_nil_reads { NilReads::Unknown } else { NilReads::Empty }
    }

    /// The value of `--nil-reads`.
    pub fn name(self) -> &'static str {
        match self {
            NilReads::Empty => "empty",
            NilReads::Unknown => "unknown",
        }
    }
}

/// The assumptions that the user chose. The others are inferred.
#[derive(Clone, Debug, Default)]
pub(crate) struct Overrides {
    pub initial: Option<Value>,
    pub nil_reads: Option<NilReads>,
}

pub(crate) fn is_register(kind: ModelKind) -> bool {
    matches!(kind, ModelKind::Register | ModelKind::CasRegister | ModelKind::MultiRegister)
}

pub(crate) fn infer_assumptions(
    format: Format,
    kind: ModelKind,
    overrides: &Overrides,
    history: &History,
) -> Assumptions {
    let Overrides { initial, nil_reads } = overrides;
    if !is_register(kind) {
        return Assumptions { initial: initial.clone(), ..Assumptions::default() };
    }
    let evidence = evidence(history);
    let is_knossos = match (nil_reads, initial, evidence) {
        (Some(nil_reads), ..) => *nil_reads == NilReads::Unknown,
        (None, Some(Value::Nil), _) => false,
        (None, _, Some(Evidence::ZeroRead)) => true,
        (None, _, Some(Evidence::NilRead | Evidence::CasFromNil)) => false,
        (None, _, None) => {
            format == Format::JepsenEdn && (initial.as_ref().is_some_and(has_zero) || uses_zero(history))
        }
    };
    let default = match evidence {
        Some(Evidence::ZeroRead) => ZERO,
        Some(Evidence::NilRead) | None if is_knossos => ZERO,
        _ => Value::Nil,
    };
    let initial = initial.as_ref().map(|given| per_key(given, &default, history).unwrap_or_else(|| given.clone()));
    Assumptions { initial: Some(initial.unwrap_or(default)), ignores_nil_reads: is_knossos, is_reentrant: false }
}

/// An operation that reveals the initial value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Evidence {
    /// A cas from nil succeeded.
    CasFromNil,
    /// A read returned 0 before any write of 0.
    ZeroRead,
    /// A read returned nil before any write.
    NilRead,
}

pub(crate) fn evidence(history: &History) -> Option<Evidence> {
    if models::starts_empty(history) {
        return Some(Evidence::CasFromNil);
    }
    let registers = registers(history);
    if registers.values().any(|register| register.is_read_before_written(&ZERO)) {
        return Some(Evidence::ZeroRead);
    }
    let has_writes = registers.values().any(|register| !register.writes.is_empty());
    (has_writes && registers.values().any(Register::is_read_empty)).then_some(Evidence::NilRead)
}

pub(crate) fn has_nil_read(history: &History) -> bool {
    registers(history).values().flat_map(|register| &register.reads).any(|(_, value)| value.is_nil())
}

/// Whether any operation, even a failed one, has 0 as a register's value. Keys and process ids do not count.
fn uses_zero(history: &History) -> bool {
    let is_keyed = is_keyed(history);
    history.operations.iter().any(|operation| {
        let result = if let Outcome::Ok { value, .. } = &operation.outcome { Some(value) } else { None };
        result.into_iter().chain([&operation.input]).any(|value| match (value.as_list(), value.as_pair()) {
            (Some(micro_ops), _) if is_transaction(value) => {
                micro_ops.iter().filter_map(micro_operation).any(|(.., value)| *value == ZERO)
            }
            (_, Some((_key, value))) if is_keyed => has_zero(value),
            _ => has_zero(value),
        })
    })
}

/// Whether a value is 0, or has 0 as the operand of a cas or as a value in a map.
fn has_zero(value: &Value) -> bool {
    match value {
        Value::List(items) => items.contains(&ZERO),
        Value::Map(pairs) => pairs.iter().any(|(_, value)| *value == ZERO),
        _ => *value == ZERO,
    }
}

/// The accesses to one register.
#[derive(Default)]
struct Register<'h> {
    /// The completion and result of each successful read.
    reads: Vec<(EventNumber, &'h Value)>,
    /// The invocation and value of each write that may have taken effect.
    writes: Vec<(EventNumber, &'h Value)>,
    first_write_completed: Option<EventNumber>,
}

impl Register<'_> {
    fn is_read_before_written(&self, value: &Value) -> bool {
        let written = self.writes.iter().filter(|(_, written)| *written == value).map(|(invoked, _)| *invoked).min();
        self.reads.iter().any(|(at, read)| *read == value && written.is_none_or(|invoked| *at < invoked))
    }

    fn is_read_empty(&self) -> bool {
        let first = self.writes.iter().map(|(invoked, _)| *invoked).min();
        self.reads.iter().any(|(at, read)| read.is_nil() && first.is_none_or(|invoked| *at < invoked))
    }
}

/// Whether values are `[key value]`. A failed operation or a read may have no value.
fn is_keyed(history: &History) -> bool {
    history.operations.iter().all(|operation| {
        operation.input.as_pair().is_some()
            || operation.input.is_nil() && is_read(&operation.function)
            || matches!(operation.outcome, Outcome::Failed { .. })
    })
}

fn registers(history: &History) -> BTreeMap<&Value, Register<'_>> {
    let is_keyed = is_keyed(history);
    let mut registers: BTreeMap<&Value, Register> = BTreeMap::new();
    for operation in &history.operations {
        for (key, access) in accesses(operation, is_keyed) {
            let register = registers.entry(key).or_default();
            match access {
                Access::Read(at, value) => register.reads.push((at, value)),
                Access::Write(value) => {
                    register.writes.push((operation.called_at, value));
                    if let Outcome::Ok { at, .. } = operation.outcome {
                        let first = register.first_write_completed.map_or(at, |earlier| earlier.min(at));
                        register.first_write_completed = Some(first);
                    }
                }
            }
        }
    }
    registers
}

enum Access<'h> {
    Read(EventNumber, &'h Value),
    Write(&'h Value),
}

fn is_read(function: &str) -> bool {
    matches!(function, "read" | "r" | "get")
}

/// The values that an operation read or may have written, with their keys.
fn accesses(operation: &Operation, is_keyed: bool) -> Vec<(&Value, Access<'_>)> {
    let (argument, result) = match &operation.outcome {
        Outcome::Ok { at, value } => (&operation.input, Some((*at, value))),
        Outcome::Indeterminate => (&operation.input, None),
        Outcome::Failed { .. } => return Vec::new(),
    };
    if &*operation.function == "txn" || is_transaction(argument) {
        let (at, micro_ops) = result.map_or((None, argument), |(at, value)| (Some(at), value));
        let access = |micro_op| {
            let (function, key, value) = micro_operation(micro_op)?;
            Some((key, if is_read(function) { Access::Read(at?, value) } else { Access::Write(value) }))
        };
        return micro_ops.as_list().unwrap_or_default().iter().filter_map(access).collect();
    }
    let split_key = |value| if is_keyed { Value::as_pair(value) } else { Some((NO_KEY, value)) };
    if is_read(&operation.function) {
        let key = split_key(argument).map_or(NO_KEY, |(key, _)| key);
        let read = result.map(|(at, value)| {
            let (key, value) = split_key(value).unwrap_or((key, value));
            (key, Access::Read(at, value))
        });
        return read.into_iter().collect();
    }
    let write = split_key(argument).map(|(key, value)| match value.as_pair() {
        Some((_, to)) if matches!(&*operation.function, "cas" | "compare-and-set") => (key, Access::Write(to)),
        _ => (key, Access::Write(value)),
    });
    write.into_iter().collect()
}

/// If `operation` read a value that was never written, returns the `--initial` value that would explain it.
pub(crate) fn suggestion(history: &History, operation: &Operation) -> Option<Value> {
    let registers = registers(history);
    let is_keyed = !registers.contains_key(NO_KEY);
    let (key, access) = accesses(operation, is_keyed).into_iter().next()?;
    let Access::Read(_, value) = access else { return None };
    let mut initial = BTreeMap::new();
    for (key, register) in &registers {
        let first = register.reads.iter().min_by_key(|(at, _)| *at);
        let is_written = register.writes.iter().any(|(_, written)| first.is_some_and(|(_, read)| read == written));
        initial.extend(first.filter(|(_, read)| !read.is_nil() && !is_written).map(|(_, read)| (*key, *read)));
    }
    let is_overwritten = registers.get(key)?.first_write_completed.is_some_and(|at| at < operation.called_at);
    if initial.get(key) != Some(&value) || is_overwritten {
        return None;
    }
    if !is_keyed {
        return Some(value.clone());
    }
    Some(Value::map(initial.into_iter().map(|(key, value)| (key.clone(), value.clone()))))
}

/// Respells a map of initial values with the history's keys (`x` matches `:x` and `"x"`), and adds `default` for the other keys.
/// Returns `None` if `given` is not a map, or has none of the history's keys.
fn per_key(given: &Value, default: &Value, history: &History) -> Option<Value> {
    let given = given.as_map()?;
    let bare = |name: &Value| match name {
        Value::Text(text) => text.to_string(),
        other => other.to_string().trim_start_matches(':').to_owned(),
    };
    let lookup = |key: &Value| {
        let exact = given.iter().find(|(name, _)| name == key);
        exact.or_else(|| given.iter().find(|(name, _)| bare(name) == bare(key))).map(|(_, value)| value.clone())
    };
    let keys = registers(history).into_keys().filter(|key| !key.is_nil());
    let values: Vec<_> = keys.map(|key| (key.clone(), lookup(key))).collect();
    let is_any_given = values.iter().any(|(_, value)| value.is_some());
    is_any_given.then(|| Value::map(values.into_iter().map(|(key, value)| (key, value.unwrap_or(default.clone())))))
}
