//! The verdict on a history, and the words for it and for its operations.

use ui_strings::{Strings, fill, format};
use worker_api::frame::{Outcome, Position};
use worker_api::history::{ConsistencyModel, HistoryView, OperationView, Verdict};

/// The verdict as seen from the playhead.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HistoryVerdict {
    NoModel,
    Holds,
    /// The history is consistent so far, and is violated at this later position.
    HoldsUntil(Position),
    /// No order explains this operation.
    Violated(u32),
    Unknown,
}

impl HistoryVerdict {
    /// Returns the verdict at `now`, or of the whole history if `now` is `None`.
    pub fn of(history: &HistoryView, now: Option<Position>) -> HistoryVerdict {
        let Some(report) = &history.check else { return HistoryVerdict::NoModel };
        match (report.verdict, report.failure, now) {
            (Verdict::Violated, Some(violation), Some(now)) if now < violation.at => {
                HistoryVerdict::HoldsUntil(violation.at)
            }
            (Verdict::Violated, Some(violation), _) => HistoryVerdict::Violated(violation.operation),
            (Verdict::Holds, ..) => HistoryVerdict::Holds,
            (Verdict::Violated | Verdict::Unknown, ..) => HistoryVerdict::Unknown,
        }
    }
}

/// Returns an operation's label, such as `get x → 1`.
pub fn operation_label(operation: &OperationView) -> String {
    label_with_outcome(operation, operation.outcome)
}

/// Returns the label that the operation would have with `outcome`.
pub fn label_with_outcome(operation: &OperationView, outcome: Outcome) -> String {
    match outcome {
        Outcome::Ok if operation.response.is_empty() => operation.request.clone(),
        Outcome::Ok => format!("{} → {}", operation.request, operation.response),
        Outcome::Failed => format!("✕ {}", operation.request),
        Outcome::Indeterminate => format!("{} → ?", operation.request),
        Outcome::Pending => format!("{} …", operation.request),
    }
}

/// Returns the verdict as a sentence.
pub fn verdict_text(strings: &'static Strings, history: &HistoryView, verdict: HistoryVerdict, is_run: bool) -> String {
    let name = |operation: u32| history.operations.get(operation as usize).map(operation_label).unwrap_or_default();
    let row = |operation: u32| {
        let row =
            history.operations.get(operation as usize).and_then(|operation| history.rows.get(operation.row as usize));
        row.map(|row| row.name.clone()).unwrap_or_default()
    };
    let is_checked_linearizable = checks_linearizability(history);
    match verdict {
        HistoryVerdict::NoModel => strings.no_consistency_model.to_owned(),
        HistoryVerdict::Holds if is_checked_linearizable => strings.is_linearizable.to_owned(),
        HistoryVerdict::Holds => strings.is_sequential.to_owned(),
        HistoryVerdict::HoldsUntil(at) => fill(strings.holds_until, &[&position_text(at, is_run)]),
        HistoryVerdict::Violated(operation) if is_checked_linearizable => {
            fill(strings.not_linearizable, &[&row(operation), &name(operation)])
        }
        HistoryVerdict::Violated(operation) => fill(strings.not_sequential, &[&row(operation), &name(operation)]),
        HistoryVerdict::Unknown => strings.verdict_unknown.to_owned(),
    }
}

fn checks_linearizability(history: &HistoryView) -> bool {
    history.check.as_ref().is_some_and(|report| report.consistency == ConsistencyModel::Linearizable)
}

/// Names the consistency model and the data model of the check, which may be stronger than the system's guarantee.
pub fn checked_model_text(strings: &'static Strings, history: &HistoryView) -> Option<String> {
    let property = if checks_linearizability(history) { strings.linearizable } else { strings.sequential };
    let report = history.check.as_ref()?;
    Some(fill(strings.checked_for, &[&property, &report.model]))
}

/// Returns the operation's line or entry number in the imported file, such as `line 12`.
pub fn recording_location(strings: &'static Strings, history: &HistoryView, operation: &OperationView) -> String {
    fill(if history.uses_entry_numbers { strings.in_entry } else { strings.in_line }, &[&operation.entry])
}

/// Formats a position: a time for a run, or an event index for an imported history.
pub fn position_text(at: Position, is_run: bool) -> String {
    if is_run { format::timestamp(at.time) } else { at.time.0.to_string() }
}
