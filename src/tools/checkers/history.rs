//! Histories: operations with the positions of their calls and returns.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

pub use checker_types::EventNumber;

use text::{Diagnostic, Text, text};

use super::value::Value;

/// A position in a history file, counted from 1. All zero if the history has no file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct SourcePosition {
    pub line: u32,
    pub column: u32,
    /// The number of the entry if several entries share a line, and otherwise 0.
    pub entry: u32,
}

impl SourcePosition {
    pub const START: SourcePosition = SourcePosition { line: 1, column: 1, entry: 0 };

    /// "line 3", or "entry 3" where lines do not identify entries.
    pub fn text(self) -> Text {
        let SourcePosition { line, entry, .. } = self;
        if entry > 0 { text!("entry {entry}") } else { text!("line {line}") }
    }

    /// Returns an error at this position.
    pub fn error(self, message: impl Into<Text>, hint: impl Into<Text>) -> Diagnostic {
        Diagnostic::new(message, hint).at(self.line, self.column)
    }

    /// Returns the position after `consumed`, a text that starts at this position.
    pub fn after(self, consumed: &str) -> SourcePosition {
        let column = |text: &str| text.chars().count() as u32;
        match consumed.rfind('\n') {
            Some(last) => {
                let line = self.line + consumed.matches('\n').count() as u32;
                SourcePosition { line, column: 1 + column(&consumed[last + 1..]), ..self }
            }
            None => SourcePosition { column: self.column + column(consumed), ..self },
        }
    }
}

impl fmt::Display for SourcePosition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text())
    }
}

/// The `:type` of a Jepsen history entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    Invoke,
    /// The operation took effect.
    Ok,
    /// The operation had no effect.
    Fail,
    /// The operation is indeterminate: it may have taken effect, may do so later, or never.
    Info,
}

impl Phase {
    /// Parses `invoke`, `ok`, `fail` or `info`, ignoring case.
    pub fn from_name(name: &str) -> Option<Phase> {
        const NAMES: [(&str, Phase); 4] =
            [("invoke", Phase::Invoke), ("ok", Phase::Ok), ("fail", Phase::Fail), ("info", Phase::Info)];
        NAMES.into_iter().find(|(known, _)| known.eq_ignore_ascii_case(name)).map(|(_, phase)| phase)
    }
}

/// One event of a recorded history: a call or a return.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HistoryEntry {
    pub process: Value,
    pub phase: Phase,
    pub function: Arc<str>,
    pub value: Value,
    /// The recorded timestamp, if any. It is only validated; the order of entries defines real time.
    pub time: Option<i64>,
    pub position: SourcePosition,
}

/// How an operation ended. `at` is the event of its return.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    Ok { at: EventNumber, value: Value },
    Failed { at: EventNumber },
    Indeterminate,
}

/// A call paired with its outcome.
#[derive(Clone, Debug)]
pub struct Operation {
    pub process: Value,
    pub function: Arc<str>,
    pub input: Value,
    pub called_at: EventNumber,
    pub outcome: Outcome,
    pub position: SourcePosition,
}

/// The operations of all processes.
#[derive(Clone, Debug, Default)]
pub struct History {
    /// Sorted by call. An operation is identified by its index here.
    pub operations: Vec<Operation>,
    /// The number of calls and returns.
    pub events: EventNumber,
}

impl History {
    /// Pairs calls with returns.
    ///
    /// # Errors
    /// A return without a matching call, a call by a process that has one in flight, or time going backwards.
    pub fn from_entries(entries: impl IntoIterator<Item = HistoryEntry>) -> Result<History, Diagnostic> {
        let mut history = History::default();
        let mut in_flight: BTreeMap<Value, (usize, Option<i64>)> = BTreeMap::new();
        for entry in entries {
            let at = history.events;
            history.events += 1;
            if entry.phase == Phase::Invoke {
                let call = (history.operations.len(), entry.time);
                if let Some((earlier_index, _)) = in_flight.insert(entry.process.clone(), call) {
                    let pending = &history.operations[earlier_index];
                    return Err(entry.position.error(text!(
                            "process {process} invokes {function} before its {pending} ({place}) has completed",
                            process = entry.process,
                            function = entry.function,
                            pending = pending.function,
                            place = pending.position.text()
                        ),
                        "a process runs one operation at a time; complete a timed-out operation with :info, or use a new process id",
                    ));
                }
                history.operations.push(Operation {
                    process: entry.process,
                    function: entry.function,
                    input: entry.value,
                    called_at: at,
                    outcome: Outcome::Indeterminate,
                    position: entry.position,
                });
                continue;
            }
            let Some((index, started)) = in_flight.remove(&entry.process) else {
                return Err(entry.position.error(
                    text!(
                        "process {process} completes {function} without invoking it",
                        process = entry.process,
                        function = entry.function
                    ),
                    "is the start of the history missing, or are its lines out of order?",
                ));
            };
            let operation = &mut history.operations[index];
            if operation.function != entry.function {
                return Err(entry.position.error(
                    text!(
                        "process {process} invoked {invoked} ({place}) but completes {function}",
                        process = entry.process,
                        invoked = operation.function,
                        place = operation.position.text(),
                        function = entry.function
                    ),
                    "a completion must name the same function as its invocation",
                ));
            }
            if let (Some(started), Some(ended)) = (started, entry.time)
                && ended < started
            {
                return Err(entry.position.error(
                    text!(
                        "time goes backwards: {function} was invoked at {started} and completed at {ended}",
                        function = operation.function
                    ),
                    "the lines of a history must be in chronological order",
                ));
            }
            operation.outcome = match entry.phase {
                Phase::Ok => Outcome::Ok { at, value: entry.value },
                Phase::Fail => Outcome::Failed { at },
                Phase::Info | Phase::Invoke => Outcome::Indeterminate,
            };
        }
        Ok(history)
    }

    /// Returns the history of the first `events` events. Operations that succeed later become indeterminate, but those
    /// that fail later stay failed.
    pub fn prefix(&self, events: EventNumber) -> History {
        let mut operations: Vec<Operation> =
            self.operations.iter().filter(|operation| operation.called_at < events).cloned().collect();
        for operation in &mut operations {
            if matches!(operation.outcome, Outcome::Ok { at, .. } if at >= events) {
                operation.outcome = Outcome::Indeterminate;
            }
        }
        History { operations, events }
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "process {}: {} {}", self.process, self.function, self.input)?;
        match &self.outcome {
            Outcome::Ok { value, .. } if *value != self.input => write!(f, " -> {value}"),
            Outcome::Ok { .. } => Ok(()),
            Outcome::Failed { .. } => f.write_str(" -> failed"),
            Outcome::Indeterminate => f.write_str(" -> ?"),
        }
    }
}
