//! The commands of a shell script, an environment file or a systemd unit, and the variables in them.

use std::collections::{BTreeMap, BTreeSet};

use text::text;
use worker_api::import::{ImportError, MAX_FILE_BYTES};

use crate::setting::Place;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Word {
    pub place: Place,
    /// Without quotes and escapes.
    pub text: String,
}

/// Splits `text`, whose first line is at `start`, into one command per line, as in a unit or an environment file.
pub fn commands(text: &str, start: Place) -> Result<Vec<Vec<Word>>, ImportError> {
    split(text, start, |line| vec![line])
}

/// Like [`commands`], but `;`, `&` and `|` end a command too.
pub fn script_commands(text: &str, start: Place) -> Result<Vec<Vec<Word>>, ImportError> {
    split(text, start, split_at_operators)
}

fn split(text: &str, start: Place, split_line: fn(&str) -> Vec<&str>) -> Result<Vec<Vec<Word>>, ImportError> {
    let (mut commands, mut command) = (Vec::new(), Vec::new());
    let mut lines = text.split('\n').zip(start.line..).peekable();
    while let Some((first, line)) = lines.next() {
        if first.trim_start().starts_with(['#', ';']) {
            continue;
        }
        let place = Place { line, column: 1, ..start };
        // Lines are joined only where a word spans them, so that the other words keep their line numbers.
        let (mut joined, mut next, mut quote) = (String::new(), first, None);
        let is_continued = loop {
            // Backslashes are doubled in a heredoc.
            let content = next.trim_end().trim_end_matches('\\');
            let is_continued = content.len() < next.trim_end().len();
            joined.push_str(content);
            quote = open_quote(content, quote);
            let is_mid_word = is_continued && !content.ends_with(char::is_whitespace);
            let spans = |(line, _): &(&str, u32)| quote.is_some() || is_mid_word && !line.trim_start().starts_with('-');
            match lines.next_if(spans) {
                Some((line, _)) => next = if content.ends_with(',') { line.trim_start() } else { line },
                None if quote.is_some() => {
                    return Err(place.error(text!("a quotation mark is not closed"), text!("close it, or remove it")));
                }
                None => break is_continued,
            }
            if !is_continued && !content.ends_with(',') {
                joined.push('\n');
            }
        };
        for (index, part) in split_line(&joined).into_iter().enumerate() {
            if index > 0 && !command.is_empty() {
                commands.push(std::mem::take(&mut command));
            }
            command.extend(words(part, place));
        }
        if !is_continued && !command.is_empty() {
            commands.push(std::mem::take(&mut command));
        }
    }
    commands.extend(Some(command).filter(|command| !command.is_empty()));
    Ok(commands)
}

/// Splits at the control operators outside of quotes and brackets.
fn split_at_operators(line: &str) -> Vec<&str> {
    let mut parts = Vec::new();
    let mut start = 0;
    let mut quote = None;
    let mut depth = 0_usize;
    let mut bytes = line.bytes().enumerate();
    while let Some((at, byte)) = bytes.next() {
        let previous = line.as_bytes()[..at].last().unwrap_or(&b' ');
        let next = line.as_bytes().get(at + 1).unwrap_or(&b' ');
        match (quote, byte) {
            (None | Some(b'"'), b'\\') => drop(bytes.next()),
            (Some(open), _) if open == byte => quote = None,
            (None, b'"' | b'\'' | b'`') => quote = Some(byte),
            (None, b'#') if previous.is_ascii_whitespace() => break,
            (None, b'(' | b'{') => depth += 1,
            (None, b')' | b'}') => depth = depth.saturating_sub(1),
            // Not `2>&1`, `&>file`, or ZooKeeper's `;2181`.
            (None, b';' | b'&' | b'|') if depth == 0 && (byte, *next) != (b'&', b'>') && !next.is_ascii_digit() => {
                parts.push(&line[start..at]);
                start = at + 1;
            }
            _ => {}
        }
    }
    parts.push(&line[start..]);
    parts
}

/// Splits one line into words.
pub fn words(line: &str, place: Place) -> Vec<Word> {
    const MAX_SEARCHED_BYTES: usize = 500;
    // An apostrophe in prose is not a quotation mark.
    let texts = shlex::split(line).unwrap_or_else(|| line.split_whitespace().map(str::to_owned).collect());
    let head = line.get(..MAX_SEARCHED_BYTES).unwrap_or(if line.len() < MAX_SEARCHED_BYTES { line } else { "" });
    let word = |text: String| {
        let offset = head.find(text.split('=').next().unwrap_or_default()).unwrap_or(0);
        Word { place: Place { column: place.column + offset as u32, ..place }, text }
    };
    texts.into_iter().map(word).collect()
}

/// The quotation mark that is open after `line`. Only one at the start of a word or a value counts.
fn open_quote(line: &str, mut quote: Option<char>) -> Option<char> {
    let (mut chars, mut previous) = (line.chars(), ' ');
    while let Some(char) = chars.next() {
        match (quote, char) {
            (None | Some('"'), '\\') => drop(chars.next()),
            (None, '#') if previous.is_whitespace() => break,
            (None, '"' | '\'') if previous.is_whitespace() || previous == '=' => quote = Some(char),
            (Some(open), _) if open == char => quote = None,
            _ => {}
        }
        previous = char;
    }
    quote
}

/// Splits `NAME=value`.
pub fn assignment(word: &str) -> Option<(&str, &str)> {
    word.split_once('=').filter(|(name, _)| !name.is_empty() && name.chars().all(is_name_char))
}

fn is_name_char(char: char) -> bool {
    char.is_ascii_alphanumeric() || char == '_'
}

#[derive(Default)]
pub struct Variables {
    values: BTreeMap<String, String>,
    /// Limited, because each assignment can double a value.
    inserted_bytes: usize,
    expanded: BTreeSet<String>,
}

impl Variables {
    pub fn set(&mut self, name: &str, value: &str) {
        self.values.insert(name.to_owned(), value.to_owned());
    }

    /// The names of the variables that have been replaced.
    pub fn expanded(&self) -> BTreeSet<String> {
        self.expanded.clone()
    }

    /// Replaces `$NAME`, `${NAME}`, `${NAME:-default}` and Kubernetes' `$(NAME)`. Unknown variables stay as they are.
    pub fn expand(&mut self, text: &str) -> String {
        let mut parts = text.split('$');
        let mut expanded = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let (inner, rest) = match part.strip_prefix(['{', '(']).and_then(|part| part.split_once(['}', ')'])) {
                Some(split) => split,
                None => part.split_at(part.find(|char| !is_name_char(char)).unwrap_or(part.len())),
            };
            let (name, modifier) = inner.split_at(inner.find(|char| !is_name_char(char)).unwrap_or(inner.len()));
            let default = modifier.trim_start_matches(':').strip_prefix('-');
            let is_plain =
                modifier.is_empty() || default.is_some() || modifier.trim_start_matches(':').starts_with('?');
            match self.values.get(name).map(String::as_str).or(default) {
                Some(value) if is_plain && self.inserted_bytes < MAX_FILE_BYTES => {
                    self.expanded.insert(name.to_owned());
                    self.inserted_bytes += value.len();
                    expanded.extend([value, rest]);
                }
                _ => expanded.extend(["$", part]),
            }
        }
        expanded
    }
}
