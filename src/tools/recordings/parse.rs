//! Detects the format of a history file, and runs its parser.

use std::borrow::Cow;

use checkers::history::HistoryEntry;
use text::{Diagnostic, Text, text};
use worker_api::decode_utf16;

use crate::options::format_hint;
use crate::{Fault, Format, History, calls, drain, edn, encoding, jepsen_log, json_lines, nemesis};

/// The length of a file's start that [`check_start`] needs. A Jepsen log has the output of its set-up before the history.
pub const DETECTION_BYTES: u64 = 8 << 20;

/// Rejects a large file that is not a history, given its first [`DETECTION_BYTES`] after decompression. A shorter file is
/// left to [`parse`]. The format is detected if it is `None`.
///
/// # Errors
/// No history of any format begins in `start`.
pub fn check_start(start: &[u8], format: Option<Format>) -> Result<(), Diagnostic> {
    if (start.len() as u64) < DETECTION_BYTES {
        return Ok(());
    }
    let text = decode_utf16(start).map_or_else(|| String::from_utf8_lossy(start), Cow::from);
    let text = encoding::normalized(text);
    let format = format.or_else(|| detect_format(&text).map(|(format, _)| format));
    // In the other formats, an entry ends with a brace.
    if format.is_some_and(|format| format == Format::JepsenLog || text.contains('}')) {
        return Ok(());
    }
    let size = DETECTION_BYTES >> 20;
    Err(Diagnostic::new(text!("unrecognised file format: no history starts in the first {size} MiB"), format_hint()))
}

/// Returns the format, and the offset at which the history starts, after any title or comments.
fn detect_format(text: &str) -> Option<(Format, usize)> {
    let is_comment = |line: &str| ["; ", ";;", "# ", "//"].iter().any(|mark| line.starts_with(mark)) || line == ";";
    let lines = text.lines().filter(|line| !line.trim().is_empty() && !is_comment(line.trim()));
    let detected = lines.take(2).find_map(|line| {
        let offset = line.as_ptr() as usize - text.as_ptr() as usize;
        Some((detect_format_at(line.trim(), &text[offset..])?, offset))
    });
    let is_log = || text.contains(':') && text.lines().any(jepsen_log::is_operation_line);
    detected.or_else(|| is_log().then_some((Format::JepsenLog, 0)))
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
pub(crate) struct Events {
    /// The clients' invocations and completions.
    pub entries: Vec<HistoryEntry>,
    /// The position of each of those among all entries of the file, counted from 1.
    pub numbers: Vec<u32>,
    pub nemesis_events: Vec<nemesis::NemesisEvent>,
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
    let text = &*encoding::normalized(text.into());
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
    let Events { mut entries, numbers, nemesis_events } = events?;
    calls::number_entries(&mut entries, &numbers);
    let history = History::from_entries(drain::as_dequeues(entries))?;
    if history.operations.is_empty() && nemesis_events.is_empty() {
        return Err(file_error(text!(
            "no operations found when reading it as {format}",
            format = Text::verbatim(format.name())
        )));
    }
    Ok(ParsedHistory { history, faults: nemesis::faults(&nemesis_events), format })
}
