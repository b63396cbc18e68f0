//! Converts a checked history file into the page's view of it.

use std::collections::BTreeMap;

use checkers::models::ConsistencyModel;
use sim::Time;
use text::Text;
use worker_api::FaultBar;
use worker_api::frame::{Outcome, Position};
use worker_api::history::{CheckView, CheckedRecording, HistoryRow, HistoryView, OperationView};

use crate::file::FileReport;
use crate::{Fault, History, Outcome as Recorded, ParsedHistory, Value};

pub(crate) fn checked_recording(file: FileReport, elapsed_micros: &dyn Fn() -> u64) -> CheckedRecording {
    let FileReport { parsed: ParsedHistory { history, faults, format }, kind, report, conflict, notes, .. } = file;
    // A history need not have timestamps, so its time axis counts events.
    let end = |prefix: u32| Some(event_position(prefix.saturating_sub(1)));
    let verdict_view = CheckView {
        conflict,
        ..CheckView::from_report(report, kind, ConsistencyModel::Linearizable, end, |operation| operation)
    };
    let faults = faults.into_iter().map(fault_bar).collect();
    let view = HistoryView { check: Some(verdict_view), faults, ..history_view(&history) };
    let initial = crate::default_initial(format, kind, &history).map(|value| value.to_string()).unwrap_or_default();
    let (format, micros) = (format.name().to_owned(), elapsed_micros());
    CheckedRecording { history: view, format, initial, notes, micros }
}

fn event_position(event: u32) -> Position {
    Position::at(Time(u64::from(event)))
}

/// The bar spans the client events between the fault's start and its end.
fn fault_bar(fault: Fault) -> FaultBar {
    let from = Time(u64::from(fault.from));
    FaultBar {
        line: fault.description.clone(),
        description: Text::verbatim(&fault.description),
        label: fault.description,
        entry: u32::MAX,
        from,
        to: fault.to.map(|to| Time(u64::from(to.saturating_sub(1))).max(from)),
        ..FaultBar::default()
    }
}

fn history_view(history: &History) -> HistoryView {
    let mut processes: BTreeMap<&Value, u32> =
        history.operations.iter().map(|operation| (&operation.process, 0)).collect();
    for (row, index) in (0..).zip(processes.values_mut()) {
        *index = row;
    }
    let uses_entry_numbers = history.operations.first().is_some_and(|operation| operation.position.entry > 0);
    let operation_view = |operation: &crate::Operation| {
        let (outcome, ended, response) = match &operation.outcome {
            Recorded::Ok { at, value } if *value == operation.input => (Outcome::Ok, Some(*at), String::new()),
            Recorded::Ok { at, value } => (Outcome::Ok, Some(*at), value.to_string()),
            Recorded::Failed { at } => (Outcome::Failed, Some(*at), String::new()),
            Recorded::Indeterminate => (Outcome::Indeterminate, None, String::new()),
        };
        let request = match &operation.input {
            Value::Nil => operation.function.to_string(),
            value => format!("{} {value}", operation.function),
        };
        let (invoked_at, completed_at) = (event_position(operation.called_at), ended.map(event_position));
        OperationView {
            row: processes[&operation.process],
            request,
            response: Text::verbatim(response),
            outcome,
            invoked_at,
            completed_at,
            entry: if uses_entry_numbers { operation.position.entry } else { operation.position.line },
        }
    };
    HistoryView {
        operations: history.operations.iter().map(operation_view).collect(),
        rows: processes.keys().map(|process| HistoryRow { name: process.to_string(), node: None }).collect(),
        uses_entry_numbers,
        event_count: u64::from(history.events),
        ..HistoryView::default()
    }
}
