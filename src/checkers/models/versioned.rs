//! A register that counts its changes, as Jepsen's test of etcd records it: what is asked is `[nil value]`, and what is
//! answered `[version value]`. Nothing was written at version 0.

use text::text;

use super::super::history::{Complaint, History, Operation, Outcome};
use super::super::model::Case;
use super::super::value::Value;
use super::register::{Op, Register, is_cas, is_read};
use super::{Seen, parts, under_key};

/// What there is at the start.
fn nothing() -> Value {
    Value::list([Value::Int(0), Value::Nil])
}

const HINT: &str = "a versioned register supports read, write and cas, with [version value] as values";

/// Whether each call leaves the version open and each answer tells it; and whether each value has a key before it.
pub(super) fn keyed(history: &History) -> Option<bool> {
    let has_version = |keyed: bool, value: &Value, told: bool| {
        let version = under_key(keyed, value).and_then(|(_, value)| value.as_pair());
        version.is_some_and(|(version, _)| if told { version.as_int().is_some() } else { version.is_nil() })
    };
    let is_versioned = |keyed: bool| {
        let fits = |Operation { asked, outcome, .. }: &Operation| match outcome {
            Outcome::Done { value, .. } => has_version(keyed, asked, false) && has_version(keyed, value, true),
            _ => has_version(keyed, asked, false),
        };
        let is_answered = |operation: &Operation| matches!(operation.outcome, Outcome::Done { .. });
        history.operations.iter().any(is_answered) && history.operations.iter().all(fits)
    };
    [false, true].into_iter().find(|keyed| is_versioned(*keyed))
}

pub(super) fn case(history: &History, keyed: bool) -> Result<Case<Register>, Complaint> {
    let parts = parts(history, |seen| {
        let Some((key, asked)) = under_key(keyed, &seen.operation.asked) else { return Ok(None) };
        let answered = seen.answered.and_then(|answered| under_key(keyed, answered)?.1.as_pair());
        let Some((_, asked)) = asked.as_pair() else { return Ok(None) };
        let Some(deed) = read(seen, asked, answered.map(|(_, value)| value))? else { return Ok(None) };
        let version = answered.and_then(|(version, _)| version.as_int());
        Ok(Some((key.cloned(), Op::Versioned(version, Box::new(deed)))))
    })?;
    Ok(Case { model: Register::new(nothing()), parts })
}

fn read(seen: &Seen, asked: &Value, answered: Option<&Value>) -> Result<Option<Op>, Complaint> {
    Ok(match &*seen.operation.function {
        function if is_read(function) => answered.cloned().map(Op::Read),
        "write" | "w" | "put" | "set" => Some(Op::Write(asked.clone())),
        function if is_cas(function) => {
            let (from, to) = asked.as_pair().ok_or_else(|| {
                seen.complains(text!("expected [from to] as the value of a cas, found {value}", value = asked), HINT)
            })?;
            Some(Op::Cas(from.clone(), to.clone()))
        }
        _ => return Err(seen.unknown_function(HINT)),
    })
}
