//! Fills in the fields that an entry omits: a completion inherits the function and key of its invocation.

use std::collections::BTreeMap;
use std::sync::Arc;

use checkers::history::{HistoryEntry, Phase, SourcePosition};
use checkers::value::Value;
use text::{Diagnostic, Text};

use crate::transaction::{is_transaction, micro_operation};

/// An invocation or completion with only the fields that the file has.
pub(super) struct RawEntry {
    pub process: Value,
    pub phase: Phase,
    pub function: Option<Arc<str>>,
    pub key: Option<Value>,
    pub value: Option<Value>,
    /// `None` if the entry has an index, which then defines the order even if clocks step back.
    pub time: Option<i64>,
    pub position: SourcePosition,
}

struct Call {
    function: Arc<str>,
    key: Option<Value>,
    argument: Value,
}

/// The invocations that have not completed, by process.
#[derive(Default)]
pub(super) struct PendingCalls {
    open: BTreeMap<Value, Call>,
}

impl PendingCalls {
    /// Completes an entry. Returns `None` if neither it nor its invocation has a function, and it is not a transaction.
    pub fn entry(&mut self, raw_entry: RawEntry) -> Option<HistoryEntry> {
        let RawEntry { process, phase, function, key, value, time, position } = raw_entry;
        let call = if phase == Phase::Invoke { None } else { self.open.remove(&process) };
        let function = match function {
            Some(function) if function.bytes().any(|byte| byte.is_ascii_uppercase()) => {
                function.to_ascii_lowercase().into()
            }
            Some(function) => function,
            None if call.is_none() && value.as_ref().is_some_and(is_transaction) => "txn".into(),
            None => call.as_ref()?.function.clone(),
        };
        let implied_value = || match &call {
            Some(call) if phase == Phase::Ok && &*function == "txn" => without_reads(&call.argument),
            _ => Value::Nil,
        };
        let value = normalize_cas(&function, value.unwrap_or_else(implied_value));
        let key = key.or_else(|| call?.key);
        if phase == Phase::Invoke {
            let call = Call { function: function.clone(), key: key.clone(), argument: value.clone() };
            self.open.insert(process.clone(), call);
        }
        let value = match key {
            Some(key) => Value::list([key, value]),
            None => value,
        };
        Some(HistoryEntry { process, phase, function, value, time, position })
    }
}

/// Rewrites the value `[key old new]` of a cas as `[key [old new]]`.
fn normalize_cas(function: &str, value: Value) -> Value {
    match value.as_list() {
        Some([key, old, new]) if matches!(function, "cas" | "compare-and-set") => {
            Value::list([key.clone(), Value::list([old.clone(), new.clone()])])
        }
        _ => value,
    }
}

/// The result of a transaction whose completion has no value: its writes, without the reads.
fn without_reads(argument: &Value) -> Value {
    let is_read = |micro_op: &&Value| matches!(micro_operation(micro_op), Some(("r" | "read", ..)));
    Value::list(argument.as_list().unwrap_or_default().iter().filter(|micro_op| !is_read(micro_op)).cloned())
}

/// If several entries share a line, makes diagnostics refer to entries by number.
pub(super) fn number_entries(entries: &mut [HistoryEntry], numbers: &[u32]) {
    if entries.windows(2).any(|pair| pair[0].position.line == pair[1].position.line) {
        entries.iter_mut().zip(numbers).for_each(|(entry, number)| entry.position.entry = *number);
    }
}

pub(super) fn no_function(position: SourcePosition, hint: Text) -> Diagnostic {
    position.error("missing function: neither this entry nor its invocation has one", hint)
}
