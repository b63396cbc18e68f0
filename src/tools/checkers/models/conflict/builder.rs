//! Builds the sentences of a [`Conflict`], which cite operations by their position in the file.

use checker_types::Citation;
use text::{Text, text};

use super::cells::{Evidence, PossibleValue, Writer};
use crate::history::History;
use crate::report::Conflict;
use crate::value::Value;

/// The middle of a longer value is elided.
const MAX_VALUE_CHARS: usize = 60;
const ELIDED_HEAD_CHARS: usize = 20;
/// Leaves room for the fixed words around the values.
const MAX_MESSAGE_CHARS: usize = 2 * MAX_VALUE_CHARS;

pub(super) struct ConflictBuilder<'h> {
    history: &'h History,
    messages: Vec<Text>,
    operations: Vec<u32>,
    citations: Vec<Option<Citation>>,
}

fn elide(text: &str) -> String {
    let length = text.chars().count();
    if length <= MAX_VALUE_CHARS {
        return text.to_owned();
    }
    let end = length - (MAX_VALUE_CHARS - ELIDED_HEAD_CHARS);
    text.chars().take(ELIDED_HEAD_CHARS).chain(['…']).chain(text.chars().skip(end)).collect()
}

/// Elides the middle of a long message, which is then no longer translatable.
fn elide_message(message: &Text) -> Text {
    if message.chars().count() <= MAX_MESSAGE_CHARS { message.clone() } else { Text::verbatim(elide(message)) }
}

pub(super) fn key_name(key: &str) -> Text {
    text!("key {key}", key = elide(key))
}

fn never_together() -> Text {
    text!("each value that it read was possible, but never all at the same time")
}

impl<'h> ConflictBuilder<'h> {
    pub fn new(history: &'h History) -> ConflictBuilder<'h> {
        ConflictBuilder { history, messages: Vec::new(), operations: Vec::new(), citations: Vec::new() }
    }

    pub fn finish(self) -> Option<Conflict> {
        let ConflictBuilder { messages, operations, citations, .. } = self;
        (!messages.is_empty()).then_some(Conflict { messages, operations, citations })
    }

    pub fn push(&mut self, message: &Text) {
        self.add(elide_message(message));
    }

    fn add(&mut self, message: Text) {
        self.messages.push(message);
        self.citations.push(None);
    }

    /// Adds a message that cites an operation. `message` gets the operation's process and position.
    fn cite(&mut self, operation: u32, message: impl Fn(&Value, Text) -> Text) {
        if !self.operations.contains(&operation) {
            self.operations.push(operation);
        }
        let cited = &self.history.operations[operation as usize];
        self.messages.push(message(&cited.process, cited.position.text()));
        let message = message(&cited.process, Text::verbatim(Citation::PLACEHOLDER));
        self.citations.push(Some(Citation { operation, message }));
    }

    /// Describes an operation's role in an anomaly.
    pub fn anomaly_step(&mut self, operation: u32, message: &Text) {
        self.cite(operation, |process, place| {
            text!("process {process} ({place}): {says}", says = elide_message(message))
        });
    }

    pub fn stored_values(
        &mut self,
        evidence: &Evidence,
        name: &dyn Fn(&Value) -> Text,
        text: &dyn Fn(&Value) -> String,
    ) {
        if evidence.is_only_jointly_impossible {
            self.add(never_together());
        }
        let text =
            |value: &Value| if value.is_nil() { Text::verbatim("nil") } else { Text::verbatim(elide(&text(value))) };
        let needed = evidence.needed.as_ref().map(&text).unwrap_or_default();
        if evidence.is_never_written {
            self.add(text!("no process had written {needed} yet"));
        }
        if let Some(operation) = evidence.overwritten_by {
            self.cite(operation, |process, place| {
                text!(
                    "process {process} had written another value ({place}), and no process had written {needed} since"
                )
            });
        }
        // The initial value is only an assumption, so it is not cited against a value that was never written.
        let is_assumed = evidence.is_never_written
            && evidence.possible_values.iter().all(|held| matches!(held.writer, Writer::Initial));
        if evidence.possible_values.is_empty() || is_assumed {
            return;
        }
        let cell = name(&evidence.cell);
        for (number, PossibleValue { value, writer }) in evidence.possible_values.iter().enumerate() {
            let value = text(value);
            let held = if number == 0 { text!("at that point {cell} was {value}") } else { text!("or {value}") };
            match writer {
                Writer::Operation(operation) => {
                    self.cite(*operation, |process, place| text!("{held}, written by process {process} ({place})"));
                }
                Writer::Initial => self.add(text!("{held}, its initial value")),
                Writer::Unknown => self.add(held),
            }
        }
    }

    /// Lists the possible balances. A balance results from several transfers, so no writer is cited.
    pub fn balances(&mut self, evidence: &Evidence) {
        if evidence.is_only_jointly_impossible {
            self.add(never_together());
        }
        for (number, possible) in evidence.possible_values.iter().enumerate() {
            let (account, value) = (&evidence.cell, &possible.value);
            self.add(if number == 0 {
                text!("at that point the balance of account {account} was {value}")
            } else {
                text!("or {value}")
            });
        }
    }

    /// Reports a read whose total differs from `sum`, which the operation `by` read or the initial balances imply.
    pub fn wrong_total(&mut self, sum: i64, by: Option<u32>, read: i64) {
        match by {
            Some(operation) => self.cite(operation, |process, place| {
                text!("it read a total of {read}, but process {process} had read a total of {sum} ({place})")
            }),
            None => self.add(text!("it read a total of {read}, but the total is {sum}")),
        }
    }

    /// Names the holder of a lock, and the operation that acquired or released it.
    pub fn lock_holders(&mut self, evidence: &Evidence) {
        let lock = if evidence.cell.is_nil() { text!("the lock") } else { Text::data(&evidence.cell) };
        for (number, PossibleValue { value, writer }) in evidence.possible_values.iter().enumerate() {
            let alternative = |says: Text| if number == 0 { says } else { text!("or {says}") };
            match (writer, value) {
                (Writer::Operation(operation), Value::Nil) => self.cite(*operation, |process, place| {
                    alternative(text!("{lock} was free: process {process} had released it ({place})"))
                }),
                (_, Value::Nil) => self.add(alternative(text!("{lock} was free"))),
                (Writer::Operation(operation), _) => self.cite(*operation, |process, place| {
                    alternative(text!("process {process} has held {lock} since {place}"))
                }),
                (_, process) => self.add(alternative(text!("process {process} held {lock}"))),
            }
        }
        if let Some(operation) = evidence.overwritten_by.filter(|_| evidence.needed == Some(Value::Nil)) {
            self.cite(operation, |process, place| text!("process {process} has held {lock} since {place}"));
        }
    }

    pub fn rival_token(&mut self, operation: u32, token: i64, wrote: bool) {
        self.cite(operation, |process, place| {
            if wrote {
                text!("process {process} had written with fencing token {token} ({place})")
            } else {
                text!("process {process} had been granted fencing token {token} ({place})")
            }
        });
    }

    pub fn never_enqueued(&mut self, value: &Value) {
        self.add(text!("no process had enqueued {value} yet", value = elide(&value.to_string())));
    }

    /// Reports a value that was still queued: ahead of `before`, or when a dequeue found the queue empty.
    pub fn still_queued(&mut self, value: &Value, enqueue: Option<u32>, before: Option<&Value>) {
        let (value, before) = (elide(&value.to_string()), before.map(|other| elide(&other.to_string())));
        match (before, enqueue) {
            (Some(other), Some(enqueue)) => self.cite(enqueue, |process, place| {
                text!("{value}, enqueued by process {process} ({place}), was still ahead of {other}")
            }),
            (Some(other), None) => self.add(text!("{value}, from the initial queue, was still ahead of {other}")),
            (None, Some(enqueue)) => self.cite(enqueue, |process, place| {
                text!("{value}, enqueued by process {process} ({place}), was still in the queue")
            }),
            (None, None) => self.add(text!("{value}, from the initial queue, was still in the queue")),
        }
    }

    pub fn already_dequeued(&mut self, value: &Value, by: u32) {
        self.cite(by, |process, place| {
            text!(
                "{value} was enqueued once, and process {process} had already dequeued it ({place})",
                value = elide(&value.to_string())
            )
        });
    }
}
