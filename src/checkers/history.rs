//! A history: operations with the moments of their calls and returns.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

pub use checker_types::EventNumber;

use text::{Text, text};

use super::value::Value;

/// Where something stands in the text that it was read from; counted from 1, and 0 where there is no text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    pub line: u32,
    pub column: u32,
    /// Which entry it is, where lines do not tell them apart; else 0.
    pub entry: u32,
}

impl Place {
    pub const BEGINNING: Place = Place { line: 1, column: 1, entry: 0 };

    /// "line 3", or "entry 3" where lines do not identify entries.
    pub fn text(self) -> Text {
        let Place { line, entry, .. } = self;
        if entry > 0 { text!("entry {entry}") } else { text!("line {line}") }
    }

    /// Where one is after so much text.
    pub fn after(self, passed: &str) -> Place {
        let column = |text: &str| text.chars().count() as u32;
        match passed.rfind('\n') {
            Some(last) => {
                let line = self.line + passed.matches('\n').count() as u32;
                Place { line, column: 1 + column(&passed[last + 1..]), ..self }
            }
            None => Place { column: self.column + column(passed), ..self },
        }
    }
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text())
    }
}

/// What cannot be judged, where it stands and what to do about it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Complaint {
    pub place: Place,
    pub message: Text,
    pub hint: Text,
}

impl Complaint {
    pub fn new(place: Place, message: impl Into<Text>, hint: impl Into<Text>) -> Complaint {
        Complaint { place, message: message.into(), hint: hint.into() }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    Invoke,
    /// It happened.
    Ok,
    /// It did not happen.
    Fail,
    /// It may have happened, may yet happen, or may never.
    Info,
}

impl Phase {
    pub fn named(name: &str) -> Option<Phase> {
        const NAMES: [(&str, Phase); 4] =
            [("invoke", Phase::Invoke), ("ok", Phase::Ok), ("fail", Phase::Fail), ("info", Phase::Info)];
        NAMES.into_iter().find(|(known, _)| known.eq_ignore_ascii_case(name)).map(|(_, phase)| phase)
    }
}

/// One line of a recording: a call or a return.
#[derive(Clone, Debug)]
pub struct Entry {
    pub process: Value,
    pub phase: Phase,
    pub function: Arc<str>,
    pub value: Value,
    /// What the recorder's clock said, where it said something.
    pub time: Option<i64>,
    pub place: Place,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    Done { at: EventNumber, value: Value },
    Failed { at: EventNumber },
    Unknown,
}

#[derive(Clone, Debug)]
pub struct Operation {
    pub process: Value,
    pub function: Arc<str>,
    pub asked: Value,
    pub called: EventNumber,
    pub outcome: Outcome,
    pub place: Place,
}

#[derive(Clone, Debug, Default)]
pub struct History {
    /// In the order of their calls.
    pub operations: Vec<Operation>,
    pub events: EventNumber,
}

impl History {
    /// Pairs calls with returns.
    ///
    /// # Errors
    /// What contradicts itself: a return without a call, a call by a process that still waits, time going backwards.
    pub fn from_entries(entries: impl IntoIterator<Item = Entry>) -> Result<History, Complaint> {
        let mut history = History::default();
        let mut open: BTreeMap<Value, (usize, Option<i64>)> = BTreeMap::new();
        for entry in entries {
            let at = history.events;
            history.events += 1;
            if entry.phase == Phase::Invoke {
                let call = (history.operations.len(), entry.time);
                if let Some((before, _)) = open.insert(entry.process.clone(), call) {
                    let waits = &history.operations[before];
                    return Err(Complaint::new(
                        entry.place,
                        text!(
                            "process {process} invokes {function} before its {pending} ({place}) has completed",
                            process = entry.process,
                            function = entry.function,
                            pending = waits.function,
                            place = waits.place.text()
                        ),
                        "a process runs one operation at a time; complete a timed-out operation with :info, or use a new process id",
                    ));
                }
                history.operations.push(Operation {
                    process: entry.process,
                    function: entry.function,
                    asked: entry.value,
                    called: at,
                    outcome: Outcome::Unknown,
                    place: entry.place,
                });
                continue;
            }
            let Some((index, started)) = open.remove(&entry.process) else {
                return Err(Complaint::new(
                    entry.place,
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
                return Err(Complaint::new(
                    entry.place,
                    text!(
                        "process {process} invoked {invoked} ({place}) but completes {function}",
                        process = entry.process,
                        invoked = operation.function,
                        place = operation.place.text(),
                        function = entry.function
                    ),
                    "a completion must name the same function as its invocation",
                ));
            }
            if let (Some(started), Some(ended)) = (started, entry.time)
                && ended < started
            {
                return Err(Complaint::new(
                    entry.place,
                    text!(
                        "time goes backwards: {function} was invoked at {started} and completed at {ended}",
                        function = operation.function
                    ),
                    "the lines of a history must be in chronological order",
                ));
            }
            operation.outcome = match entry.phase {
                Phase::Ok => Outcome::Done { at, value: entry.value },
                Phase::Fail => Outcome::Failed { at },
                Phase::Info | Phase::Invoke => Outcome::Unknown,
            };
        }
        Ok(history)
    }
}

impl History {
    /// What was known after the first so many events: what had not returned by then is unknown, save that
    /// what failed did not happen.
    pub fn prefix(&self, events: EventNumber) -> History {
        let mut operations: Vec<Operation> =
            self.operations.iter().filter(|operation| operation.called < events).cloned().collect();
        for operation in &mut operations {
            if matches!(operation.outcome, Outcome::Done { at, .. } if at >= events) {
                operation.outcome = Outcome::Unknown;
            }
        }
        History { operations, events }
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "process {}: {} {}", self.process, self.function, self.asked)?;
        match &self.outcome {
            Outcome::Done { value, .. } if *value != self.asked => write!(f, " -> {value}"),
            Outcome::Done { .. } => Ok(()),
            Outcome::Failed { .. } => f.write_str(" -> failed"),
            Outcome::Unknown => f.write_str(" -> ?"),
        }
    }
}
