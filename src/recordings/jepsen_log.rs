//! Lines of a log: whatever stands before it, process, phase, function and value, with blanks or tabs between them.
//!
//! A log may end with Jepsen's verdict, which quotes operations without a logger's level or name before them. Where some lines
//! have one, only those count. Any other mark before a line says nothing.

use checkers::history::{Complaint, Phase, Place};
use checkers::value::Value;
use text::text;

use super::calls::{Calls, Draft, no_function};
use super::nemesis::Deed;
use super::{Lines, edn};

const A_LINE: &str = "a line has a process, type, function and value: `INFO  jepsen.util - 0  :invoke  :write  3`";

/// A word, and the column in bytes where it begins.
fn words(line: &str) -> impl Iterator<Item = (usize, &str)> {
    line.split_ascii_whitespace().map(move |word| (word.as_ptr() as usize - line.as_ptr() as usize, word))
}

/// A line that tells of an operation.
struct Told<'a> {
    process: &'a str,
    /// Where the process stands.
    at: usize,
    phase: Phase,
    /// Where the phase ends.
    after: usize,
}

impl Told<'_> {
    fn is_logged(&self, line: &str) -> bool {
        const LEVELS: [&str; 5] = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR"];
        words(&line[..self.at]).any(|(_, word)| LEVELS.contains(&word) || word.contains("jepsen"))
    }
}

fn told(line: &str) -> Option<Told<'_>> {
    let mut before: Option<(usize, &str)> = None;
    for (start, word) in words(line) {
        let phase = word.strip_prefix(':').and_then(Phase::named);
        if let (Some(phase), Some((at, process))) = (phase, before) {
            // Some marks touch it, as `12:` of grep.
            let marks = process
                .rfind(|mark: char| !mark.is_alphanumeric())
                .map_or(0, |mark| mark + process[mark..].chars().next().map_or(0, char::len_utf8));
            if is_process(process) {
                return Some(Told { process, at, phase, after: start + word.len() });
            } else if is_client(&process[marks..]) {
                return Some(Told { process: &process[marks..], at: at + marks, phase, after: start + word.len() });
            }
        }
        before = Some((start, word));
    }
    None
}

fn is_process(word: &str) -> bool {
    is_client(word) || word == ":nemesis"
}

fn is_client(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit())
}

pub(super) fn is_line(line: &str) -> bool {
    told(line).is_some()
}

/// What clients and nemesis did; other lines of the log are passed over.
pub(super) fn lines(text: &str) -> Result<Lines, Complaint> {
    let mut lines = Lines::default();
    let mut calls = Calls::default();
    let is_logged = text.lines().any(|line| told(line).is_some_and(|told| told.is_logged(line)));
    for (line, number) in text.lines().zip(1..) {
        let place = |at: usize| Place { line: number, ..Place::BEGINNING.after(&line[..at]) };
        let Some(told) = told(line) else {
            if let Some((_, rest)) = line.split_once("jepsen.util")
                && words(rest).nth(1).is_some_and(|(_, word)| is_client(word))
            {
                return Err(Complaint::new(place(line.len()), "incomplete line: missing type", A_LINE));
            }
            continue;
        };
        if is_logged && !told.is_logged(line) {
            continue;
        }
        let Told { process, at, phase, after } = told;
        if process == ":nemesis" {
            lines.deeds.extend(deed(&line[after..], number, lines.entries.len() as u32));
            continue;
        }
        let process = process
            .parse()
            .map_err(|_| Complaint::new(place(at), text!("invalid process {process}"), "a process id is an integer"))?;
        let rest = &line[after..];
        let Some((at, function)) = words(rest).next() else {
            return Err(Complaint::new(place(line.len()), "incomplete line: missing function", A_LINE));
        };
        // A transaction may have nil as its function, or none.
        let (name, length) = match function.strip_prefix(':') {
            Some(name) if !name.is_empty() => (Some(name), function.len()),
            _ if function == "nil" => (None, function.len()),
            _ if function.starts_with("[[") => (None, 0),
            _ => return Err(Complaint::new(place(after + at), text!("invalid function {function}"), A_LINE)),
        };
        let from = after + at + length;
        let value = if matches!(phase, Phase::Fail | Phase::Info) {
            Value::Nil
        } else if line[from..].trim().is_empty() {
            return Err(Complaint::new(place(line.len()), "incomplete line: missing value", A_LINE));
        } else {
            edn::value(&line[from..]).map_err(|complaint| {
                let column = place(from).column + complaint.place.column.saturating_sub(1);
                Complaint { place: Place { line: number, column, entry: 0 }, ..complaint }
            })?
        };
        let process = Value::Int(process);
        let (function, value) = (name.map(Into::into), Some(value));
        let draft = Draft { process, phase, function, key: None, value, time: None, place: place(0) };
        lines.entries.push(calls.entry(draft).ok_or_else(|| no_function(place(0), A_LINE.into()))?);
        lines.numbers.push(number);
    }
    Ok(lines)
}

/// Its value is whatever the line ends with.
fn deed(rest: &str, line: u32, at: u32) -> Option<Deed> {
    let (start, function) = words(rest).next()?;
    let said = rest[start + function.len()..].trim();
    let value = match edn::value(said) {
        Ok(value @ (Value::Nil | Value::Text(_))) => value,
        _ => Value::text(said),
    };
    Some(Deed { function: function.trim_start_matches(':').to_owned(), value, at, line })
}
