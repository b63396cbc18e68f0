//! A verdict as a self-contained text report.

use std::fmt::Write as _;

use ui_strings::{Strings, fill};
use worker_api::history::HistoryView;

use crate::model::imported_history::RecordingResult;
use crate::model::verdict::{HistoryVerdict, checked_model_text, operation_label, recording_location, verdict_text};

/// The number of operations listed before and after the unexplained one.
const CONTEXT_BEFORE: usize = 10;
const CONTEXT_AFTER: usize = 5;

pub fn report(strings: &'static Strings, name: &str, result: &RecordingResult) -> String {
    let RecordingResult { history, format, notes, .. } = result;
    let verdict = HistoryVerdict::of(history, None);
    let mut text = format!("{name}\n{}: {format}\n", strings.format);
    if let Some(checked_model) = checked_model_text(strings, history) {
        let _ = writeln!(text, "{checked_model}");
    }
    let _ = writeln!(text, "{}\n", fill(strings.history_counts, &[&history.operations.len(), &history.rows.len()]));
    let _ = writeln!(text, "{}", verdict_text(strings, history, verdict, false));
    let check = history.check.as_ref();
    let conflict = check.and_then(|check| check.conflict.as_ref());
    for line in conflict.iter().flat_map(|conflict| &conflict.messages).chain(notes) {
        let _ = writeln!(text, "{line}");
    }
    if let HistoryVerdict::Violated(operation) = verdict {
        let conflicting = conflict.map(|conflict| &conflict.operations[..]).unwrap_or_default();
        let _ = write!(
            text,
            "\n{}\n{}",
            strings.nearby_operations,
            nearby_operations(strings, history, operation, conflicting)
        );
    }
    text
}

/// Lists the operations invoked around `operation`, and the `conflicting` ones.
fn nearby_operations(strings: &'static Strings, history: &HistoryView, operation: u32, conflicting: &[u32]) -> String {
    let unexplained = operation as usize;
    let near =
        unexplained.saturating_sub(CONTEXT_BEFORE)..(unexplained + CONTEXT_AFTER + 1).min(history.operations.len());
    let mut all: Vec<usize> = near.chain(conflicting.iter().map(|index| *index as usize)).collect();
    all.sort();
    all.dedup();
    let (mut text, mut next) = (String::new(), None);
    for index in all {
        let Some(nearby) = history.operations.get(index) else { continue };
        if next.is_some_and(|next| next != index) {
            text.push_str("    …\n");
        }
        next = Some(index + 1);
        let mark = if index == unexplained { "✕ " } else { "  " };
        let row = history.rows.get(nearby.row as usize).map(|row| row.name.as_str()).unwrap_or_default();
        let _ = writeln!(
            text,
            "{mark}{}  {row}  {}",
            recording_location(strings, history, nearby),
            operation_label(nearby)
        );
    }
    text
}
