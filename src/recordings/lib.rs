//! Recorded histories of real systems: read, and held to a model (`judging`). There are four formats, told from the content
//! where nobody says which.
//!
//! - `jepsen-edn`: Jepsen's and Knossos's histories. A vector, a list or a row of maps such as
//!   `{:process 0, :type :invoke, :f :write, :value 3}`; types are `:invoke`, `:ok`, `:fail` and `:info`. Where every value
//!   is `[key value]`, each key is judged apart. Where the history does not tell (`start.rs`), a register's read that answers
//!   nil did not learn the value, and registers hold 0 at the start.
//! - `jepsen-log`: the same as lines of a log, `INFO  jepsen.util - 0  :invoke  :write  3`. Where the history does not tell,
//!   nil means unset, which registers are at the start.
//! - `porcupine-kv`: a map a line, with a key: `{:process 0, :type :invoke, :f :put, :key "a", :value "x"}`.
//! - `jsonl`: an object a line: `{"process": 0, "type": "invoke", "f": "write", "value": 3}`, with "key" for stores; or one an
//!   operation (`intervals.rs`). A "time" must not go backwards, unless an "index" tells the order; null means what nil does in a
//!   log. What "value" holds is what it holds in the other formats: `[from, to]` for a cas, `[["r", "x", null], ["w", "y", 1]]`
//!   for a txn, `{"from": "a", "to": "b", "amount": 5}` for a transfer, `["a-lock", 7]` for the token that an acquire was
//!   answered with. Of a mutex's `acquire` and `release` a key names the lock, and any other value is passed over.
//!
//! An answer need not repeat anything of its call (`calls.rs`).
//!
//! What a `drain` took out of a queue counts as so many dequeues that lasted as long (`drain.rs`). Registers whose values are
//! `[version value]` count their changes.
//!
//! A process does one thing at a time. What has no return, or an `info`, may have happened at any later time, or never;
//! what failed did not happen. What the process `nemesis` does are faults (`nemesis.rs`): shown and not judged, from a line
//! such as `{"process": "nemesis", "type": "info", "f": "kill", "value": ["n1"]}` to one whose `f` ends it. `stop` ends
//! `start`, `stop-partition` and `heal` a partition, `resume` a pause, `start` and `restart` what was killed.

mod assumption;
mod calls;
mod drain;
mod edn;
mod encoding;
mod guess;
mod initial;
mod intervals;
mod jepsen_log;
mod json_lines;
pub mod judging;
mod nemesis;
mod notes;
mod transaction;

#[cfg(test)]
mod tests;

use std::borrow::Cow;

use checkers::history::{Complaint, Entry};
pub use checkers::history::{History, Operation, Outcome as Recorded};
pub use checkers::models::ModelKind;
/// The name under which [`ModelKind`] was first released.
pub use checkers::models::ModelKind as Kind;
pub use checkers::models::Premises;
use checkers::models::{self, Property};
pub use checkers::value::Value;
pub use checkers::verdict::{Conflict, Illegal, Ruling, Verdict};
use worker_api::Problem;
pub use worker_api::hearing::Format;
use worker_api::hearing::Terms;

pub use self::assumption::Assumption;
pub use self::encoding::decoded;
pub use self::guess::guess;
pub use self::initial::NilReads;
use self::initial::Overrides;
pub use self::nemesis::Fault;
use text::{Text, text};

/// The format that a text looks like, and where its history begins: behind a title or remarks.
fn format_of(text: &str) -> Option<(Format, usize)> {
    let is_remark = |line: &str| ["; ", ";;", "# ", "//"].iter().any(|mark| line.starts_with(mark)) || line == ";";
    let lines = text.lines().filter(|line| !line.trim().is_empty() && !is_remark(line.trim()));
    let told = lines.take(2).find_map(|line| {
        let begins = line.as_ptr() as usize - text.as_ptr() as usize;
        Some((format_of_line(line.trim(), &text[begins..])?, begins))
    });
    told.or_else(|| text.lines().any(jepsen_log::is_line).then_some((Format::JepsenLog, 0)))
}

/// Of the first line, and all that comes from there on.
fn format_of_line(first: &str, text: &str) -> Option<Format> {
    if jepsen_log::is_line(first) {
        return Some(Format::JepsenLog);
    }
    let inside = text.trim_start_matches(|c: char| c.is_whitespace() || ['[', '(', '{'].contains(&c));
    match first.chars().next()? {
        '{' | '[' if inside.starts_with('"') => Some(Format::JsonLines),
        '{' if first.contains(":key ") && !first.contains(":index ") => Some(Format::PorcupineKv),
        '[' | '(' | '{' | '#' => Some(Format::JepsenEdn),
        _ => None,
    }
}

/// The lines of a recording.
#[derive(Default)]
struct Lines {
    /// The clients' calls and returns, and which entries of the recording they are.
    entries: Vec<Entry>,
    numbers: Vec<u32>,
    deeds: Vec<nemesis::Deed>,
}

/// What a recording tells.
pub struct ParsedHistory {
    pub history: History,
    pub faults: Vec<Fault>,
    pub format: Format,
}

/// Reads a recording.
///
/// # Errors
/// The first mistake, with its place.
pub fn read(text: &str, format: Option<Format>) -> Result<ParsedHistory, Problem> {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    let text = &*encoding::replace_lone_cr(text.into());
    // It is wrong from its first line on.
    let wrong = |message: Text| {
        let blank = text.lines().take_while(|line| line.trim().is_empty()).count() as u32;
        let line = if text.trim().is_empty() { 1 } else { 1 + blank };
        let hint = format_hint();
        Problem { line, column: 1, message, hint }
    };
    // As it was copied from a page.
    let text = text.trim_end().strip_suffix("\n```").unwrap_or(text);
    let told = format_of(text);
    let format = format.or(told.map(|(format, _)| format)).ok_or_else(|| wrong(text!("unrecognised file format")))?;
    // What stands before it leaves its lines empty.
    let (title, history) = text.split_at(told.map_or(0, |(_, begins)| begins));
    let text = if title.trim().is_empty() {
        Cow::from(text)
    } else {
        Cow::from("\n".repeat(title.matches('\n').count()) + history)
    };
    let text = &*text;
    let lines = match format {
        Format::JepsenEdn | Format::PorcupineKv => edn::lines(text),
        Format::JepsenLog => jepsen_log::lines(text),
        Format::JsonLines => json_lines::lines(text),
    };
    let Lines { mut entries, numbers, deeds } = lines.map_err(problem)?;
    calls::number(&mut entries, &numbers);
    let history = History::from_entries(drain::as_dequeues(entries)).map_err(problem)?;
    if history.operations.is_empty() && deeds.is_empty() {
        return Err(wrong(text!(
            "no operations found when reading it as {format}",
            format = Text::verbatim(format.name())
        )));
    }
    Ok(ParsedHistory { history, faults: nemesis::faults(&deeds), format })
}

/// What a format and a model take for granted, unless somebody or the history itself says otherwise.
pub fn premises(format: Format, kind: ModelKind, initial: Option<Value>, history: &History) -> Premises {
    initial::premises(format, kind, &Overrides { initial, nil_reads: None }, history)
}

/// Says whether a history is linearizable; `keep_going` is asked now and then, with the number of configurations tried.
///
/// # Errors
/// The first operation that the model does not understand.
pub fn judge(
    history: &History,
    kind: ModelKind,
    premises: &Premises,
    keep_going: &mut dyn FnMut(u64) -> bool,
) -> Result<Verdict, Problem> {
    models::judge(history, kind, premises, Property::Linearizable, keep_going).map_err(problem)
}

/// [`Terms`] by name, if they exist.
///
/// # Errors
/// There is no such model or format.
pub fn named(terms: &Terms) -> Result<(Option<ModelKind>, Option<Format>), Problem> {
    let kind = terms
        .model
        .as_deref()
        .map(|name| ModelKind::named(name).ok_or_else(|| Problem::new(text!("unknown model `{name}`"), model_hint())));
    let format = terms.format.as_deref().map(|name| {
        let format = Format::ALL.into_iter().find(|format| format.name() == name);
        format.ok_or_else(|| Problem::new(text!("unknown format `{name}`"), format_hint()))
    });
    Ok((kind.transpose()?, format.transpose()?))
}

fn model_hint() -> Text {
    text!("supported models: {names}", names = Text::list(ModelKind::ALL.map(|kind| Text::verbatim(kind.name()))))
}

fn format_hint() -> Text {
    text!(
        "supported history formats: {names}",
        names = Text::list(Format::ALL.map(|format| Text::verbatim(format.name())))
    )
}

/// Reads what there is at the start as EDN writes it: numbers, nil, "texts", [lists], {maps}.
///
/// # Errors
/// What is wrong with it, or that the model cannot start so.
pub fn initial(text: &str, kind: ModelKind) -> Result<Value, Problem> {
    let value = edn::only_value(text).map_err(problem)?;
    let unsuited = |message: Text, hint: Text| Problem { line: 1, column: 1, message, hint };
    match kind {
        ModelKind::KeyValue if !value.is_nil() && value.as_map().is_none() => {
            return Err(unsuited(text!("expected a map of keys to values, found {value}"), example("{\"x\" 1}")));
        }
        ModelKind::Queue if !value.is_nil() && value.as_list().is_none() => {
            return Err(unsuited(text!("expected a list of queued values, found {value}"), example("[1 2]")));
        }
        ModelKind::Set if !value.is_nil() && value.as_list().is_none() => {
            return Err(unsuited(text!("expected a set, found {value}"), example("#{1 2}")));
        }
        ModelKind::ListAppend if !value.is_nil() && value.as_map().is_none() => {
            return Err(unsuited(text!("expected a map of keys to lists, found {value}"), example("{x [1 2]}")));
        }
        ModelKind::FencedLock if !value.is_nil() => {
            return Err(unsuited(
                text!("a fenced lock cannot start with {value}"),
                text!("omit the initial value: no fencing token has been issued at the start"),
            ));
        }
        _ => {}
    }
    // What the model says by itself.
    let premises = Premises { initial: Some(value.clone()), ..Premises::default() };
    let empty = judge(&History::default(), kind, &premises, &mut |_| true);
    empty.map_err(|Problem { message, hint, .. }| unsuited(message, hint))?;
    Ok(value)
}

/// A hint that shows valid input.
fn example(input: &'static str) -> Text {
    text!("for example: {input}", input = Text::verbatim(input))
}

/// What there is at the start if nobody says so; none where a recording's first answer does.
pub fn usual(format: Format, kind: ModelKind, history: &History) -> Option<Value> {
    match kind {
        ModelKind::Bank => None,
        ModelKind::KeyValue | ModelKind::ListAppend => Some(Value::map([])),
        ModelKind::Queue | ModelKind::Set => Some(Value::list([])),
        _ => Some(premises(format, kind, None, history).initial.unwrap_or_default()),
    }
}

/// A complaint as what the laboratory shows.
pub fn problem(complaint: Complaint) -> Problem {
    let Complaint { place, message, hint } = complaint;
    Problem { line: place.line, column: place.column, message, hint }
}
