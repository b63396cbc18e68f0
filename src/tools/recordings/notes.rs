//! Notes that accompany a verdict: the assumptions behind it, and warnings that it is vacuous.

use checkers::history::Outcome;
use checkers::report::CheckReport;
use text::{Text, text};

use crate::initial::{self, NilReads, Overrides};
use crate::{Assumptions, DecisiveAssumption, History, ModelKind};

pub(crate) fn notes(
    history: &History,
    kind: ModelKind,
    overrides: &Overrides,
    assumptions: &Assumptions,
    report: &CheckReport,
    assumption: Option<&DecisiveAssumption>,
) -> Vec<Text> {
    let mut notes: Vec<Text> = assumption.map(DecisiveAssumption::note).into_iter().collect();
    notes.extend(vacuity_warning(history, kind).map(Text::from));
    if overrides.initial.is_none() {
        if assumption.is_none() && overrides.nil_reads.is_none() {
            notes.extend(inferred_convention(history, kind, assumptions));
        }
        notes.extend(initial_value_hint(history, kind, report));
    }
    notes
}

fn vacuity_warning(history: &History, kind: ModelKind) -> Option<&'static str> {
    let succeeded = || history.operations.iter().filter(|operation| matches!(operation.outcome, Outcome::Ok { .. }));
    let is_write = |function: &str| matches!(function, "write" | "w" | "put" | "set" | "append" | "add" | "transfer");
    if history.operations.is_empty() {
        Some("warning: the history has no client operation, so any system would pass this check")
    } else if succeeded().next().is_none() {
        Some("warning: no operation succeeded, so any system would pass this check")
    } else if kind != ModelKind::Queue && succeeded().all(|operation| is_write(&operation.function)) {
        Some("warning: no read succeeded, so any system would pass this check")
    } else {
        None
    }
}

/// Names the convention for registers, if any operation observes the initial value or reads nil.
fn inferred_convention(history: &History, kind: ModelKind, assumptions: &Assumptions) -> Option<Text> {
    if !initial::is_register(kind) || !initial::has_nil_read(history) && initial::evidence(history).is_none() {
        return None;
    }
    let start = assumptions.initial.clone().unwrap_or_default();
    Some(match NilReads::of(assumptions) {
        NilReads::Unknown => text!(
            "inferred from the history: the initial value is {start}, and a read of nil means that the value is unknown"
        ),
        NilReads::Empty => text!(
            "inferred from the history: the initial value is {start}, and a read of nil means that the register is empty"
        ),
    })
}

/// Suggests `--initial` if the illegal operation read a value that was never written.
fn initial_value_hint(history: &History, kind: ModelKind, report: &CheckReport) -> Option<Text> {
    if !initial::is_register(kind) && kind != ModelKind::KeyValue {
        return None;
    }
    let operation = &history.operations[report.violation.as_ref()?.operation as usize];
    let before = initial::suggestion(history, operation)?;
    Some(text!("the value read was never written; if it is the initial value, pass --initial '{before}'"))
}
