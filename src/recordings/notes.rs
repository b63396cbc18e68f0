//! What is to be said beside a verdict: what was taken for granted, and where it says nothing.

use checkers::history::Outcome;
use checkers::verdict::Verdict;
use text::{Text, text};

use super::start::{self, Start};
use super::{History, ModelKind, Premises, Value};

/// Sentences for people; `is_given` where somebody said what there was at the start.
pub fn notes(history: &History, kind: ModelKind, premises: &Premises, is_given: bool, verdict: &Verdict) -> Vec<Text> {
    let mut notes = Vec::new();
    notes.extend(emptiness(history, kind).map(Text::from));
    if !is_given {
        notes.extend(beginning(history, kind, premises));
        notes.extend(leftover(history, kind, verdict));
    }
    notes
}

fn emptiness(history: &History, kind: ModelKind) -> Option<&'static str> {
    let answered = || history.operations.iter().filter(|operation| matches!(operation.outcome, Outcome::Done { .. }));
    let is_write = |function: &str| matches!(function, "write" | "w" | "put" | "set" | "append" | "add" | "transfer");
    if answered().next().is_none() {
        Some("warning: no operation succeeded, so any system would pass this check")
    } else if kind != ModelKind::Queue && answered().all(|operation| is_write(&operation.function)) {
        Some("warning: no read succeeded, so any system would pass this check")
    } else {
        None
    }
}

/// What registers are taken to have held, where that matters.
fn beginning(history: &History, kind: ModelKind, taken: &Premises) -> Option<Text> {
    if !matches!(kind, ModelKind::Register | ModelKind::CasRegister | ModelKind::MultiRegister) {
        return None;
    }
    let reads_nil = history.operations.iter().any(|operation| match &operation.outcome {
        Outcome::Done { value, .. } if start::is_read(&operation.function) => {
            value.is_nil() || value.as_pair().is_some_and(|(_, value)| value.is_nil())
        }
        _ => false,
    });
    if !reads_nil && start::told(history) == Start::Untold {
        return None;
    }
    let start = taken.initial.as_ref().unwrap_or(&Value::Nil);
    Some(if taken.nil_says_nothing {
        text!(
            "inferred from the history: the initial value is {start}, and a read of nil means that the value is unknown"
        )
    } else {
        text!(
            "inferred from the history: the initial value is {start}, and a read of nil means that the register is empty"
        )
    })
}

/// What somebody read that nobody had written.
fn leftover(history: &History, kind: ModelKind, verdict: &Verdict) -> Option<Text> {
    if !matches!(kind, ModelKind::Register | ModelKind::CasRegister | ModelKind::MultiRegister | ModelKind::KeyValue) {
        return None;
    }
    let operation = &history.operations[verdict.illegal.as_ref()?.operation as usize];
    let before = start::unwritten(history, operation)?;
    Some(text!("the value read was never written; if it is the initial value, pass --initial '{before}'"))
}
