//! What stands against an operation as a sentence, with the places where a recording tells of it.

use text::{Text, text};

use super::super::super::history::History;
use super::super::super::report::Conflict;
use super::super::super::value::Value;
use super::cells::{Against, Author, Held};

/// What is longer is shown by its ends.
const LONGEST: usize = 60;
const BEGINNING: usize = 20;
/// Leaves room for the fixed words around the values.
const LONGEST_MESSAGE: usize = 2 * LONGEST;

pub(super) struct Words<'h> {
    history: &'h History,
    says: Vec<Text>,
    operations: Vec<u32>,
}

fn short(text: &str) -> String {
    let length = text.chars().count();
    if length <= LONGEST {
        return text.to_owned();
    }
    let end = length - (LONGEST - BEGINNING);
    text.chars().take(BEGINNING).chain(['…']).chain(text.chars().skip(end)).collect()
}

/// Elides the middle of a long message, which is then no longer translatable.
fn short_message(message: &Text) -> Text {
    if message.chars().count() <= LONGEST_MESSAGE { message.clone() } else { Text::verbatim(short(message)) }
}

pub(super) fn key_name(key: &str) -> Text {
    text!("key {key}", key = short(key))
}

fn never_together() -> Text {
    text!("each value that it read was possible, but never all at the same time")
}

impl<'h> Words<'h> {
    pub fn new(history: &'h History) -> Words<'h> {
        Words { history, says: Vec::new(), operations: Vec::new() }
    }

    pub fn end(self) -> Option<Conflict> {
        (!self.says.is_empty()).then_some(Conflict { messages: self.says, operations: self.operations })
    }

    pub fn say(&mut self, words: &Text) {
        self.says.push(short_message(words));
    }

    /// Whose an operation is, and its place.
    fn name(&mut self, operation: u32) -> (&'h Value, Text) {
        if !self.operations.contains(&operation) {
            self.operations.push(operation);
        }
        let named = &self.history.operations[operation as usize];
        (&named.process, named.place.text())
    }

    /// An operation's part in what contradicts itself.
    pub fn part(&mut self, operation: u32, says: &Text) {
        let (process, place) = self.name(operation);
        self.says.push(text!("process {process} ({place}): {says}", says = short_message(says)));
    }

    pub fn stored(&mut self, found: &Against, name: &dyn Fn(&Value) -> Text, text: &dyn Fn(&Value) -> String) {
        if found.is_apart {
            self.says.push(never_together());
        }
        let text =
            |value: &Value| if value.is_nil() { Text::verbatim("nil") } else { Text::verbatim(short(&text(value))) };
        let needed = found.needed.as_ref().map(&text).unwrap_or_default();
        if found.is_unfounded {
            self.says.push(text!("no process had written {needed} yet"));
        }
        if let Some(operation) = found.over {
            let (process, place) = self.name(operation);
            self.says.push(text!(
                "process {process} had written another value ({place}), and no process had written {needed} since"
            ));
        }
        // What is taken for the start is no reason against what may have been there.
        let is_assumed = found.is_unfounded && found.held.iter().all(|held| matches!(held.by, Author::Start));
        if found.held.is_empty() || is_assumed {
            return;
        }
        let cell = name(&found.cell);
        for (number, Held { value, by }) in found.held.iter().enumerate() {
            let value = text(value);
            let held = if number == 0 { text!("at that point {cell} was {value}") } else { text!("or {value}") };
            let says = match by {
                Author::Operation(operation) => {
                    let (process, place) = self.name(*operation);
                    text!("{held}, written by process {process} ({place})")
                }
                Author::Start => text!("{held}, its initial value"),
                Author::Unknown => held,
            };
            self.says.push(says);
        }
    }

    /// What several transfers have made is nobody's alone.
    pub fn balances(&mut self, found: &Against) {
        if found.is_apart {
            self.says.push(never_together());
        }
        for (number, held) in found.held.iter().enumerate() {
            let (account, value) = (&found.cell, &held.value);
            self.says.push(if number == 0 {
                text!("at that point the balance of account {account} was {value}")
            } else {
                text!("or {value}")
            });
        }
    }

    /// Transfers leave all accounts together as they are.
    pub fn sums(&mut self, sum: i64, by: Option<u32>, read: i64) {
        let says = match by {
            Some(operation) => {
                let (process, place) = self.name(operation);
                text!("it read a total of {read}, but process {process} had read a total of {sum} ({place})")
            }
            None => text!("it read a total of {read}, but the total is {sum}"),
        };
        self.says.push(says);
    }

    /// Who had a lock, and since when.
    pub fn held(&mut self, found: &Against) {
        let lock = if found.cell.is_nil() { text!("the lock") } else { Text::data(&found.cell) };
        for (number, Held { value, by }) in found.held.iter().enumerate() {
            let says = match (by, value) {
                (Author::Operation(operation), Value::Nil) => {
                    let (process, place) = self.name(*operation);
                    text!("{lock} was free: process {process} had released it ({place})")
                }
                (_, Value::Nil) => text!("{lock} was free"),
                (Author::Operation(operation), _) => {
                    let (process, place) = self.name(*operation);
                    text!("process {process} has held {lock} since {place}")
                }
                (_, process) => text!("process {process} held {lock}"),
            };
            self.says.push(if number == 0 { says } else { text!("or {says}") });
        }
        if let Some(operation) = found.over.filter(|_| found.needed == Some(Value::Nil)) {
            let (process, place) = self.name(operation);
            self.says.push(text!("process {process} has held {lock} since {place}"));
        }
    }

    pub fn token(&mut self, operation: u32, token: i64, wrote: bool) {
        let (process, place) = self.name(operation);
        self.says.push(if wrote {
            text!("process {process} had written with fencing token {token} ({place})")
        } else {
            text!("process {process} had been granted fencing token {token} ({place})")
        });
    }

    pub fn unput(&mut self, value: &Value) {
        self.says.push(text!("no process had enqueued {value} yet", value = short(&value.to_string())));
    }

    /// A value in a queue, and who had put it there: before another, or where there was said to be nothing.
    pub fn waited(&mut self, value: &Value, put: Option<u32>, before: Option<&Value>) {
        let (value, before) = (short(&value.to_string()), before.map(|other| short(&other.to_string())));
        let put = put.map(|operation| self.name(operation));
        self.says.push(match (before, put) {
            (Some(other), Some((process, place))) => {
                text!("{value}, enqueued by process {process} ({place}), was still ahead of {other}")
            }
            (Some(other), None) => text!("{value}, from the initial queue, was still ahead of {other}"),
            (None, Some((process, place))) => {
                text!("{value}, enqueued by process {process} ({place}), was still in the queue")
            }
            (None, None) => text!("{value}, from the initial queue, was still in the queue"),
        });
    }

    pub fn taken(&mut self, value: &Value, by: u32) {
        let (process, place) = self.name(by);
        self.says.push(text!(
            "{value} was enqueued once, and process {process} had already dequeued it ({place})",
            value = short(&value.to_string())
        ));
    }
}
