//! A register with a version counter, as in Jepsen's etcd test. The input is `[nil value]` and the output `[version value]`.
//! Version 0 is the empty register.

use text::{Diagnostic, text};

use super::recorded::{RecordedOp, partition, split_key};
use super::register::{Op, RegisterModel, is_cas, is_read};
use crate::history::{History, Operation, Outcome};
use crate::model::CheckCase;
use crate::value::Value;

fn initial_state() -> Value {
    Value::list([Value::Int(0), Value::Nil])
}

const USAGE_HINT: &str = "a versioned register supports read, write and cas, with [version value] as values";

/// Returns whether the history has keys, or `None` if it is not versioned: every input has the version nil, and every output
/// an integer.
pub(super) fn detect(history: &History) -> Option<bool> {
    let has_version = |is_keyed: bool, value: &Value, is_output: bool| {
        let version = split_key(is_keyed, value).and_then(|(_, value)| value.as_pair());
        version.is_some_and(|(version, _)| if is_output { version.as_int().is_some() } else { version.is_nil() })
    };
    let is_versioned = |is_keyed: bool| {
        let fits = |Operation { input, outcome, .. }: &Operation| match outcome {
            Outcome::Ok { value, .. } => has_version(is_keyed, input, false) && has_version(is_keyed, value, true),
            _ => has_version(is_keyed, input, false),
        };
        let is_completed = |operation: &Operation| matches!(operation.outcome, Outcome::Ok { .. });
        history.operations.iter().any(is_completed) && history.operations.iter().all(fits)
    };
    [false, true].into_iter().find(|is_keyed| is_versioned(*is_keyed))
}

pub(super) fn build_case(history: &History, is_keyed: bool) -> Result<CheckCase<RegisterModel>, Diagnostic> {
    let partitions = partition(history, |recorded| {
        let Some((key, input)) = split_key(is_keyed, &recorded.operation.input) else { return Ok(None) };
        let output = recorded.output.and_then(|output| split_key(is_keyed, output)?.1.as_pair());
        let Some((_, input)) = input.as_pair() else { return Ok(None) };
        let Some(op) = parse_op(recorded, input, output.map(|(_, value)| value))? else { return Ok(None) };
        let version = output.and_then(|(version, _)| version.as_int());
        Ok(Some((key.cloned(), Op::Versioned(version, Box::new(op)))))
    })?;
    Ok(CheckCase { model: RegisterModel::new(initial_state()), partitions })
}

fn parse_op(recorded: &RecordedOp, input: &Value, output: Option<&Value>) -> Result<Option<Op>, Diagnostic> {
    Ok(match &*recorded.operation.function {
        function if is_read(function) => output.cloned().map(Op::Read),
        "write" | "w" | "put" | "set" => Some(Op::Write(input.clone())),
        function if is_cas(function) => {
            let (from, to) = input.as_pair().ok_or_else(|| {
                recorded
                    .error(text!("expected [from to] as the value of a cas, found {value}", value = input), USAGE_HINT)
            })?;
            Some(Op::Cas(from.clone(), to.clone()))
        }
        _ => return Err(recorded.unknown_function(USAGE_HINT)),
    })
}
