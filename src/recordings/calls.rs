//! Calls and returns as they were written, made whole: an answer need not repeat anything of its call.

use std::collections::BTreeMap;
use std::sync::Arc;

use checkers::history::{Complaint, Entry, Phase, Place};
use checkers::value::Value;
use text::Text;

use crate::transaction::{is_transaction, micro_operation};

/// A call or a return, as far as its line tells it.
pub(super) struct Draft {
    pub process: Value,
    pub phase: Phase,
    pub function: Option<Arc<str>>,
    pub key: Option<Value>,
    pub value: Option<Value>,
    /// Where the entries are numbered, their order is the truth, and clocks may step back.
    pub time: Option<i64>,
    pub place: Place,
}

struct Call {
    function: Arc<str>,
    key: Option<Value>,
    asked: Value,
}

/// What has not returned yet, by process.
#[derive(Default)]
pub(super) struct Calls {
    open: BTreeMap<Value, Call>,
}

impl Calls {
    /// None where neither the line nor its call names a function.
    pub fn entry(&mut self, draft: Draft) -> Option<Entry> {
        let Draft { process, phase, function, key, value, time, place } = draft;
        let call = if phase == Phase::Invoke { None } else { self.open.remove(&process) };
        let function = match function {
            Some(function) if function.bytes().any(|byte| byte.is_ascii_uppercase()) => {
                function.to_ascii_lowercase().into()
            }
            Some(function) => function,
            None if call.is_none() && value.as_ref().is_some_and(is_transaction) => "txn".into(),
            None => call.as_ref()?.function.clone(),
        };
        let unsaid = || match &call {
            Some(call) if phase == Phase::Ok && &*function == "txn" => writes(&call.asked),
            _ => Value::Nil,
        };
        let value = spelled(&function, value.unwrap_or_else(unsaid));
        let key = key.or_else(|| call?.key);
        if phase == Phase::Invoke {
            let call = Call { function: function.clone(), key: key.clone(), asked: value.clone() };
            self.open.insert(process.clone(), call);
        }
        let value = match key {
            Some(key) => Value::list([key, value]),
            None => value,
        };
        Some(Entry { process, phase, function, value, time, place })
    }
}

/// `[key old new]` of a cas as `[key [old new]]`.
fn spelled(function: &str, value: Value) -> Value {
    match value.as_list() {
        Some([key, old, new]) if matches!(function, "cas" | "compare-and-set") => {
            Value::list([key.clone(), Value::list([old.clone(), new.clone()])])
        }
        _ => value,
    }
}

/// What a transaction did whose answer does not say what it read.
fn writes(asked: &Value) -> Value {
    let reads = |part: &&Value| matches!(micro_operation(part), Some(("r" | "read", ..)));
    Value::list(asked.as_list().unwrap_or_default().iter().filter(|part| !reads(part)).cloned())
}

/// Where several entries share a line, each is called by its number.
pub(super) fn number(entries: &mut [Entry], numbers: &[u32]) {
    if entries.windows(2).any(|pair| pair[0].place.line == pair[1].place.line) {
        entries.iter_mut().zip(numbers).for_each(|(entry, number)| entry.place.entry = *number);
    }
}

pub(super) fn no_function(place: Place, hint: Text) -> Complaint {
    Complaint::new(place, "missing function: neither this entry nor its invocation has one", hint)
}
