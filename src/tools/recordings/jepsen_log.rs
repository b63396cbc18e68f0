//! Jepsen's log: each line has any prefix, then the process, type, function and value, separated by whitespace.
//!
//! A log may end with Jepsen's analysis, which quotes operations without a log level or logger name. So if any line has one, only
//! those lines are read.

use checkers::history::{Phase, SourcePosition};
use checkers::value::Value;
use text::{Diagnostic, text};

use super::calls::{PendingCalls, RawEntry, no_function};
use super::edn;
use super::nemesis::NemesisEvent;
use super::parse::Events;

const LINE_HINT: &str = "a line has a process, type, function and value: `INFO  jepsen.util - 0  :invoke  :write  3`";

/// The words of a line, with their byte offsets.
fn words(line: &str) -> impl Iterator<Item = (usize, &str)> {
    line.split_ascii_whitespace().map(move |word| (word.as_ptr() as usize - line.as_ptr() as usize, word))
}

/// The start of a line that logs an operation.
struct LineHead<'a> {
    process: &'a str,
    /// The byte offset of the process.
    at: usize,
    phase: Phase,
    /// The byte offset of the end of the type.
    after: usize,
}

impl LineHead<'_> {
    fn has_logger(&self, line: &str) -> bool {
        const LEVELS: [&str; 5] = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR"];
        words(&line[..self.at]).any(|(_, word)| LEVELS.contains(&word) || word.contains("jepsen"))
    }
}

fn parse_head(line: &str) -> Option<LineHead<'_>> {
    let mut previous: Option<(usize, &str)> = None;
    for (start, word) in words(line) {
        let phase = word.strip_prefix(':').and_then(Phase::from_name);
        if let (Some(phase), Some((at, process))) = (phase, previous) {
            // A prefix may touch the process, as grep's `12:` does.
            let prefix = process
                .rfind(|mark: char| !mark.is_alphanumeric())
                .map_or(0, |mark| mark + process[mark..].chars().next().map_or(0, char::len_utf8));
            if is_process(process) {
                return Some(LineHead { process, at, phase, after: start + word.len() });
            } else if is_client(&process[prefix..]) {
                return Some(LineHead {
                    process: &process[prefix..],
                    at: at + prefix,
                    phase,
                    after: start + word.len(),
                });
            }
        }
        previous = Some((start, word));
    }
    None
}

fn is_process(word: &str) -> bool {
    is_client(word) || word == ":nemesis"
}

fn is_client(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit())
}

pub(super) fn is_operation_line(line: &str) -> bool {
    parse_head(line).is_some()
}

/// Lines that log no operation are ignored.
pub(super) fn parse(text: &str) -> Result<Events, Diagnostic> {
    let mut events = Events::default();
    let mut calls = PendingCalls::default();
    let has_logger = text.lines().any(|line| parse_head(line).is_some_and(|head| head.has_logger(line)));
    for (line, number) in text.lines().zip(1..) {
        let position = |at: usize| SourcePosition { line: number, ..SourcePosition::START.after(&line[..at]) };
        let Some(head) = parse_head(line) else {
            if let Some((_, rest)) = line.split_once("jepsen.util")
                && words(rest).nth(1).is_some_and(|(_, word)| is_client(word))
            {
                return Err(position(line.len()).error("incomplete line: missing type", LINE_HINT));
            }
            continue;
        };
        if has_logger && !head.has_logger(line) {
            continue;
        }
        let LineHead { process, at, phase, after } = head;
        if process == ":nemesis" {
            events.nemesis_events.extend(nemesis_event(&line[after..], number, events.entries.len() as u32));
            continue;
        }
        let process = process
            .parse()
            .map_err(|_| position(at).error(text!("invalid process {process}"), "a process id is an integer"))?;
        let rest = &line[after..];
        let Some((at, function)) = words(rest).next() else {
            return Err(position(line.len()).error("incomplete line: missing function", LINE_HINT));
        };
        // A transaction may have nil as its function, or none.
        let (name, length) = match function.strip_prefix(':') {
            Some(name) if !name.is_empty() => (Some(name), function.len()),
            _ if function == "nil" => (None, function.len()),
            _ if function.starts_with("[[") => (None, 0),
            _ => return Err(position(after + at).error(text!("invalid function {function}"), LINE_HINT)),
        };
        let from = after + at + length;
        let value = if matches!(phase, Phase::Fail | Phase::Info) {
            Value::Nil
        } else if line[from..].trim().is_empty() {
            return Err(position(line.len()).error("incomplete line: missing value", LINE_HINT));
        } else {
            edn::value(&line[from..]).map_err(|diagnostic| {
                let column = position(from).column + diagnostic.column.saturating_sub(1);
                diagnostic.at(number, column)
            })?
        };
        let process = Value::Int(process);
        let (function, value) = (name.map(Into::into), Some(value));
        let raw_entry = RawEntry { process, phase, function, key: None, value, time: None, position: position(0) };
        events.entries.push(calls.entry(raw_entry).ok_or_else(|| no_function(position(0), LINE_HINT.into()))?);
        events.numbers.push(number);
    }
    Ok(events)
}

/// The value is the rest of the line, which need not be valid EDN.
fn nemesis_event(rest: &str, line: u32, at: u32) -> Option<NemesisEvent> {
    let (start, function) = words(rest).next()?;
    let raw = rest[start + function.len()..].trim();
    let value = match edn::value(raw) {
        Ok(value @ (Value::Nil | Value::Text(_))) => value,
        _ => Value::text(raw),
    };
    Some(NemesisEvent { function: function.trim_start_matches(':').to_owned(), value, at, line })
}
