//! What stands against an operation as a sentence, with the places where a recording tells of it.

use super::super::super::history::History;
use super::super::super::value::Value;
use super::super::super::verdict::Conflict;
use super::cells::{Against, Author, Held};

/// What is longer is shown by its ends.
const LONGEST: usize = 60;
const BEGINNING: usize = 20;

pub(super) struct Words<'h> {
    history: &'h History,
    says: Vec<String>,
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

impl<'h> Words<'h> {
    pub fn new(history: &'h History) -> Words<'h> {
        Words { history, says: Vec::new(), operations: Vec::new() }
    }

    pub fn end(self) -> Option<Conflict> {
        (!self.says.is_empty()).then_some(Conflict { says: self.says, operations: self.operations })
    }

    pub fn say(&mut self, words: &str) {
        self.says.push(short(words));
    }

    /// Whose an operation is, and its place.
    fn name(&mut self, operation: u32) -> (&'h Value, String) {
        if !self.operations.contains(&operation) {
            self.operations.push(operation);
        }
        let named = &self.history.operations[operation as usize];
        (&named.process, named.place.to_string())
    }

    /// An operation's part in what contradicts itself.
    pub fn part(&mut self, operation: u32, says: &str) {
        let (process, place) = self.name(operation);
        self.says.push(format!("process {process} in {place}: {}", short(says)));
    }

    pub fn stored(&mut self, found: &Against, name: &dyn Fn(&Value) -> String, text: &dyn Fn(&Value) -> String) {
        if found.is_apart {
            self.says.push("what it found can have been there one by one, and never all at once".to_owned());
        }
        let text = |value: &Value| if value.is_nil() { "nothing".to_owned() } else { short(&text(value)) };
        let needed = found.needed.as_ref().map(&text).unwrap_or_default();
        if found.is_unfounded {
            self.says.push(format!("nobody had written {needed} yet"));
        }
        if let Some(operation) = found.over {
            let (process, place) = self.name(operation);
            self.says.push(format!(
                "process {process} had written something else in {place}, and nobody had written {needed} since"
            ));
        }
        // What is taken for the start is no reason against what may have been there.
        let is_assumed = found.is_unfounded && found.held.iter().all(|held| matches!(held.by, Author::Start));
        if found.held.is_empty() || is_assumed {
            return;
        }
        let cell = short(&name(&found.cell));
        for (number, Held { value, by }) in found.held.iter().enumerate() {
            let held = if number == 0 { format!("by then {cell} held") } else { "or it held".to_owned() };
            let value = text(value);
            let says = match by {
                Author::Operation(operation) => {
                    let (process, place) = self.name(*operation);
                    format!("{held} {value}, which process {process} had written in {place}")
                }
                Author::Start => format!("{held} {value}, as at the start"),
                Author::Unknown => format!("{held} {value}"),
            };
            self.says.push(says);
        }
    }

    /// What several transfers have made is nobody's alone.
    pub fn balances(&mut self, found: &Against) {
        if found.is_apart {
            self.says.push("what it found can have been there one by one, and never all at once".to_owned());
        }
        for (number, held) in found.held.iter().enumerate() {
            let says =
                if number == 0 { format!("by then account {} held", found.cell) } else { "or it held".to_owned() };
            self.says.push(format!("{says} {}", held.value));
        }
    }

    /// Transfers leave all accounts together as they are.
    pub fn sums(&mut self, sum: i64, by: Option<u32>, read: i64) {
        let says = match by {
            Some(operation) => {
                let (process, place) = self.name(operation);
                format!("it read {read} in all accounts together, where process {process} had read {sum} in {place}")
            }
            None => format!("it read {read} in all accounts together, which hold {sum}"),
        };
        self.says.push(says);
    }

    /// Who had a lock, and since when.
    pub fn held(&mut self, found: &Against) {
        let lock = if found.cell.is_nil() { "the lock".to_owned() } else { found.cell.to_string() };
        for (number, Held { value, by }) in found.held.iter().enumerate() {
            let says = match (by, value) {
                (Author::Operation(operation), Value::Nil) => {
                    let (process, place) = self.name(*operation);
                    format!("nobody held {lock}, which process {process} had released in {place}")
                }
                (_, Value::Nil) => format!("nobody held {lock}"),
                (Author::Operation(operation), _) => {
                    let (process, place) = self.name(*operation);
                    format!("process {process} has held {lock} since {place}")
                }
                (_, process) => format!("process {process} held {lock}"),
            };
            self.says.push(if number == 0 { says } else { format!("or {says}") });
        }
        if let Some(operation) = found.over.filter(|_| found.needed == Some(Value::Nil)) {
            let (process, place) = self.name(operation);
            self.says.push(format!("process {process} has held {lock} since {place}"));
        }
    }

    pub fn token(&mut self, operation: u32, token: i64, wrote: bool) {
        let (process, place) = self.name(operation);
        let did = if wrote { "had written under" } else { "had been given" };
        self.says.push(format!("process {process} {did} token {token} in {place}"));
    }

    pub fn unput(&mut self, value: &Value) {
        self.says.push(format!("nobody had put {} there yet", short(&value.to_string())));
    }

    /// A value in a queue, and who had put it there: before another, or where there was said to be nothing.
    pub fn waited(&mut self, value: &Value, put: Option<u32>, before: Option<&Value>) {
        let (value, before) = (short(&value.to_string()), before.map(|other| short(&other.to_string())));
        let put = put.map(|operation| self.name(operation));
        self.says.push(match (before, put) {
            (Some(other), Some((process, place))) => {
                format!("{value} still waited before {other}, which process {process} had put in {place}")
            }
            (Some(other), None) => format!("{value} still waited before {other}, as at the start"),
            (None, Some((process, place))) => {
                format!("{value} still waited there, which process {process} had put in {place}")
            }
            (None, None) => format!("{value} still waited there, as at the start"),
        });
    }

    pub fn taken(&mut self, value: &Value, by: u32) {
        let (process, place) = self.name(by);
        self.says
            .push(format!("{} was put once, and process {process} had taken it in {place}", short(&value.to_string())));
    }
}
