//! Parses histories recorded from real systems ([`parse`]), and checks them against a model ([`mod@file`]). Invalid input
//! never panics: it gives a diagnostic with a position and a hint.
//!
//! There are four formats, detected from the content unless one is given.
//!
//! - `jepsen-edn`: the histories of Jepsen and Knossos. A vector, list or sequence of maps such as
//!   `{:process 0, :type :invoke, :f :write, :value 3}`; the types are `:invoke`, `:ok`, `:fail` and `:info`. If every value is
//!   `[key value]`, each key is checked independently.
//! - `jepsen-log`: the same as log lines, `INFO  jepsen.util - 0  :invoke  :write  3`.
//! - `porcupine-kv`: one map per line, with a key: `{:process 0, :type :invoke, :f :put, :key "a", :value "x"}`.
//! - `jsonl`: one object per event, `{"process": 0, "type": "invoke", "f": "write", "value": 3}`, with "key" for key-value
//!   stores; or one per operation (`intervals.rs`). "time" must not go backwards, unless "index" defines the order. null is nil.
//!   Values are as in the other formats: `[from, to]` for a cas, `[["r", "x", null], ["w", "y", 1]]` for a txn,
//!   `{"from": "a", "to": "b", "amount": 5}` for a transfer, and `["a-lock", 7]` for the fencing token that an acquire returned.
//!   For a mutex's `acquire` and `release`, the key names the lock and any other value is ignored.
//!
//! A completion need not repeat the fields of its invocation, and a transaction needs no function (`calls.rs`). `initial.rs` infers
//! the initial value of registers and the meaning of nil. A `drain` counts as concurrent dequeues (`drain.rs`). A register whose
//! values are `[version value]` is versioned.
//!
//! A process runs one operation at a time. An operation without a completion, or with `info`, is indeterminate: it may take effect
//! at any later time, or never. A failed operation had no effect.
//!
//! The entries of the process `nemesis` are faults (`nemesis.rs`), which are displayed but not checked. A fault lasts from an entry
//! such as `{"process": "nemesis", "type": "info", "f": "kill", "value": ["n1"]}` to one that ends it: `stop` ends `start`,
//! `stop-partition` and `heal` end a partition, `resume` ends a pause, and `start` and `restart` end a kill.

mod assumption;
mod calls;
mod drain;
mod edn;
mod encoding;
mod infer_model;
mod initial;
mod intervals;
mod jepsen_log;
mod json_lines;
pub mod file;
mod nemesis;
mod notes;
mod transaction;

#[cfg(test)]
mod tests;

use std::borrow::Cow;

use checkers::history::{Complaint, HistoryEntry};
pub use checkers::history::{History, Operation, Outcome as Recorded};
pub use checkers::models::Assumptions;
pub use checkers::models::ModelKind;
/// The name under which [`ModelKind`] was first released.
pub use checkers::models::ModelKind as Kind;
use checkers::models::{self, ConsistencyModel};
pub use checkers::report::{CheckReport, Conflict, HistoryViolation, Verdict};
pub use checkers::value::Value;
use worker_api::Diagnostic;
use worker_api::history::CheckOptions;
pub use worker_api::history::Format;

pub use self::assumption::DecisiveAssumption;
pub use self::encoding::decode;
pub use self::infer_model::infer_model;
pub use self::initial::NilReads;
use self::initial::Overrides;
pub use self::nemesis::Fault;
use text::{Text, text};

/// Returns the format, and the offset at which the history starts, after any title or comments.
fn detect_format(text: &str) -> Option<(Format, usize)> {
    let is_comment = |line: &str| ["; ", ";;", "# ", "//"].iter().any(|mark| line.starts_with(mark)) || line == ";";
    let lines = text.lines().filter(|line| !line.trim().is_empty() && !is_comment(line.trim()));
    let detected = lines.take(2).find_map(|line| {
        let offset = line.as_ptr() as usize - text.as_ptr() as usize;
        Some((detect_format_at(line.trim(), &text[offset..])?, offset))
    });
    detected.or_else(|| text.lines().any(jepsen_log::is_operation_line).then_some((Format::JepsenLog, 0)))
}

/// `text` is the rest of the file, starting with the line `first`.
fn detect_format_at(first: &str, text: &str) -> Option<Format> {
    if jepsen_log::is_operation_line(first) {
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

/// The events of a file, before invocations are paired with completions.
#[derive(Default)]
struct Events {
    /// The clients' invocations and completions.
    entries: Vec<HistoryEntry>,
    /// The position of each of those among all entries of the file, counted from 1.
    numbers: Vec<u32>,
    nemesis_events: Vec<nemesis::NemesisEvent>,
}

/// The clients' operations and the faults of a history file.
pub struct ParsedHistory {
    pub history: History,
    pub faults: Vec<Fault>,
    pub format: Format,
}

/// Parses a history. The format is detected if it is `None`.
///
/// # Errors
/// The first error in the text, or that it has neither an operation nor a fault.
pub fn parse(text: &str, format: Option<Format>) -> Result<ParsedHistory, Diagnostic> {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    let text = &*encoding::replace_lone_cr(text.into());
    // An error about the whole file points at its first non-blank line.
    let file_error = |message: Text| {
        let blank = text.lines().take_while(|line| line.trim().is_empty()).count() as u32;
        let line = if text.trim().is_empty() { 1 } else { 1 + blank };
        let hint = format_hint();
        Diagnostic { line, column: 1, message, hint }
    };
    // The end of a Markdown code block. Its start is skipped as a title.
    let text = text.trim_end().strip_suffix("\n```").unwrap_or(text);
    let detected = detect_format(text);
    let format =
        format.or(detected.map(|(format, _)| format)).ok_or_else(|| file_error(text!("unrecognised file format")))?;
    // Blank the title, so that line numbers are preserved.
    let (title, history) = text.split_at(detected.map_or(0, |(_, offset)| offset));
    let text = if title.trim().is_empty() {
        Cow::from(text)
    } else {
        Cow::from("\n".repeat(title.matches('\n').count()) + history)
    };
    let text = &*text;
    let events = match format {
        Format::JepsenEdn | Format::PorcupineKv => edn::parse(text),
        Format::JepsenLog => jepsen_log::parse(text),
        Format::JsonLines => json_lines::parse(text),
    };
    let Events { mut entries, numbers, nemesis_events } = events.map_err(problem)?;
    calls::number_entries(&mut entries, &numbers);
    let history = History::from_entries(drain::as_dequeues(entries)).map_err(problem)?;
    if history.operations.is_empty() && nemesis_events.is_empty() {
        return Err(file_error(text!(
            "no operations found when reading it as {format}",
            format = Text::verbatim(format.name())
        )));
    }
    Ok(ParsedHistory { history, faults: nemesis::faults(&nemesis_events), format })
}

/// Returns the assumptions for [`check_history`]: `initial` if it is given, and otherwise those inferred from the history.
pub fn infer_assumptions(format: Format, kind: ModelKind, initial: Option<Value>, history: &History) -> Assumptions {
    initial::infer_assumptions(format, kind, &Overrides { initial, nil_reads: None }, history)
}

/// Checks whether a history is linearizable. `keep_going` is called periodically with the number of states explored; returning
/// false gives the verdict "unknown".
///
/// # Errors
/// The first operation that the model does not support.
pub fn check_history(
    history: &History,
    kind: ModelKind,
    assumptions: &Assumptions,
    keep_going: &mut dyn FnMut(u64) -> bool,
) -> Result<CheckReport, Diagnostic> {
    models::check(history, kind, assumptions, ConsistencyModel::Linearizable, keep_going).map_err(problem)
}

/// Looks up the model and the format by name.
///
/// # Errors
/// The model or format is unknown.
pub fn resolve_names(options: &CheckOptions) -> Result<(Option<ModelKind>, Option<Format>), Diagnostic> {
    let kind = options.model.as_deref().map(|name| {
        ModelKind::from_name(name).ok_or_else(|| Diagnostic::new(text!("unknown model `{name}`"), model_hint()))
    });
    let format = options.format.as_deref().map(|name| {
        let format = Format::ALL.into_iter().find(|format| format.name() == name);
        format.ok_or_else(|| Diagnostic::new(text!("unknown format `{name}`"), format_hint()))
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

/// Parses an initial value, written in EDN.
///
/// # Errors
/// The text is not one EDN value, or the model cannot start with that value.
pub fn parse_initial(text: &str, kind: ModelKind) -> Result<Value, Diagnostic> {
    let value = edn::only_value(text).map_err(problem)?;
    let invalid = |message: Text, hint: Text| Diagnostic { line: 1, column: 1, message, hint };
    match kind {
        ModelKind::KeyValue if !value.is_nil() && value.as_map().is_none() => {
            return Err(invalid(text!("expected a map of keys to values, found {value}"), example("{\"x\" 1}")));
        }
        ModelKind::Queue if !value.is_nil() && value.as_list().is_none() => {
            return Err(invalid(text!("expected a list of queued values, found {value}"), example("[1 2]")));
        }
        ModelKind::Set if !value.is_nil() && value.as_list().is_none() => {
            return Err(invalid(text!("expected a set, found {value}"), example("#{1 2}")));
        }
        ModelKind::ListAppend if !value.is_nil() && value.as_map().is_none() => {
            return Err(invalid(text!("expected a map of keys to lists, found {value}"), example("{x [1 2]}")));
        }
        ModelKind::FencedLock if !value.is_nil() => {
            return Err(invalid(
                text!("a fenced lock cannot start with {value}"),
                text!("omit the initial value: no fencing token has been issued at the start"),
            ));
        }
        _ => {}
    }
    // Checking an empty history lets the model validate the value.
    let assumptions = Assumptions { initial: Some(value.clone()), ..Assumptions::default() };
    let empty = check_history(&History::default(), kind, &assumptions, &mut |_| true);
    empty.map_err(|Diagnostic { message, hint, .. }| invalid(message, hint))?;
    Ok(value)
}

/// A hint that shows valid input.
fn example(input: &'static str) -> Text {
    text!("for example: {input}", input = Text::verbatim(input))
}

/// The initial value that applies if none is given. `None` for a bank, whose balances follow from its reads.
pub fn default_initial(format: Format, kind: ModelKind, history: &History) -> Option<Value> {
    match kind {
        ModelKind::Bank => None,
        ModelKind::KeyValue | ModelKind::ListAppend => Some(Value::map([])),
        ModelKind::Queue | ModelKind::Set => Some(Value::list([])),
        _ => Some(infer_assumptions(format, kind, None, history).initial.unwrap_or_default()),
    }
}

/// Converts a checker's diagnostic to the type that the page and the command line display.
pub fn problem(diagnostic: Complaint) -> Diagnostic {
    let Complaint { position, message, hint } = diagnostic;
    Diagnostic { line: position.line, column: position.column, message, hint }
}
