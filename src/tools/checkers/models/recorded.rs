//! The steps that all models share when they parse recorded operations.

use std::collections::BTreeMap;

use text::{Diagnostic, Text, text};

use crate::history::{EventNumber, History, Operation, Outcome};
use crate::model::TimedOp;
use crate::value::Value;

/// An operation that did not fail, with its output if it completed.
pub(super) struct RecordedOp<'h> {
    pub operation: &'h Operation,
    pub output: Option<&'h Value>,
}

impl RecordedOp<'_> {
    /// Returns the output if there is one, and otherwise the input.
    pub fn value(&self) -> &Value {
        self.output.unwrap_or(&self.operation.input)
    }

    pub fn error(&self, message: Text, hint: &'static str) -> Diagnostic {
        self.operation.position.error(message, hint)
    }

    pub fn unknown_function(&self, hint: &'static str) -> Diagnostic {
        self.error(text!("the model has no function `{function}`", function = self.operation.function), hint)
    }
}

/// Parses every operation that did not fail, and groups them by the key that `parse` returns. `parse` returns `None` for an
/// operation that constrains nothing.
pub(super) fn partition<'h, K: Ord, Op>(
    history: &'h History,
    mut parse: impl FnMut(&RecordedOp<'h>) -> Result<Option<(K, Op)>, Diagnostic>,
) -> Result<Vec<Vec<TimedOp<Op>>>, Diagnostic> {
    let mut partitions: BTreeMap<K, Vec<TimedOp<Op>>> = BTreeMap::new();
    let mut sessions: BTreeMap<&Value, u32> = BTreeMap::new();
    for (index, operation) in history.operations.iter().enumerate() {
        let (ret, output): (Option<EventNumber>, _) = match &operation.outcome {
            Outcome::Ok { at, value } => (Some(*at), Some(value)),
            Outcome::Failed { .. } => continue,
            Outcome::Indeterminate => (None, None),
        };
        let next = sessions.len() as u32;
        let session = *sessions.entry(&operation.process).or_insert(next);
        if let Some((key, op)) = parse(&RecordedOp { operation, output })? {
            let timed_op = TimedOp { operation: index as u32, session, op, call: operation.called_at, ret };
            partitions.entry(key).or_default().push(timed_op);
        }
    }
    Ok(partitions.into_values().collect())
}

/// Splits `[key value]` if the history is keyed. Returns `None` if it is keyed and `value` is not a pair.
pub(super) fn split_key(is_keyed: bool, value: &Value) -> Option<(Option<&Value>, &Value)> {
    if is_keyed { value.as_pair().map(|(key, value)| (Some(key), value)) } else { Some((None, value)) }
}
