//! Histories in EDN. `clojure_reader` parses each form; this module finds the forms and their positions.

use checkers::history::{Phase, SourcePosition};
use checkers::value::Value;
use clojure_reader::edn::{self, Edn};
use clojure_reader::error::{Code, Error};
use text::{Diagnostic, Text, text};

use super::calls::{PendingCalls, RawEntry, no_function};
use super::clojure::normalize_clojure;
use super::nemesis::{self, NemesisEvent};
use super::options::example;
use super::parse::Events;

const MAX_DEPTH: u32 = 100;
/// The reader takes up to 50 times as much memory as an entry that does not end.
const MAX_ENTRY_BYTES: usize = 16 << 20;

fn entry_hint() -> Text {
    let example = Text::verbatim("{:process 0, :type :invoke, :f :read, :value nil}");
    text!("an entry looks like {example}; :type is :invoke, :ok, :fail or :info")
}

pub(super) fn parse(text: &str) -> Result<Events, Diagnostic> {
    let text = normalize_clojure(text);
    let mut forms = Forms { text: &text, at: 0, position: SourcePosition::START, open: None, is_nested: false };
    forms.enter_history();
    let mut events = Events::default();
    let mut calls = PendingCalls::default();
    let mut last_index = None;
    let mut number = 0;
    loop {
        number += 1;
        let (form, position) = match forms.next() {
            Ok(Some(next)) => next,
            Ok(None) => return Ok(events),
            Err(_) if forms.skip_nemesis_entry() => continue,
            Err(_) if number == 1 && is_results_file(&text) => return Err(results_file_error(forms.position)),
            Err(diagnostic) => return Err(diagnostic),
        };
        let mut form = &form;
        while let Edn::Tagged(_, inside) = form {
            form = inside;
        }
        let Edn::Map(_) = form else {
            return Err(position.error("expected an operation map", entry_hint()));
        };
        if number == 1 && form.get(&Edn::key("process")).is_none() {
            if form.get(&Edn::key("valid?")).is_some() {
                return Err(results_file_error(position));
            }
            if form.get(&Edn::key("type")).is_none() && form.get(&Edn::key("f")).is_none() {
                // A metadata map may precede the history.
                continue;
            }
        }
        let process = form.get(&Edn::key("process")).map(|process| read_value(process, position, 0)).transpose()?;
        if process.as_ref().is_some_and(is_nemesis) {
            events.nemesis_events.extend(nemesis_event(form, position, events.entries.len() as u32));
            continue;
        }
        if let Some(Edn::Int(index)) = form.get(&Edn::key("index")) {
            if last_index.is_some_and(|last| last >= *index) {
                let message = text!(
                    "entries are out of order: :index {index} follows :index {last}",
                    last = last_index.unwrap_or(0)
                );
                return Err(position.error(message, "entries must be sorted by :index"));
            }
            last_index = Some(*index);
        }
        let raw_entry = raw_entry(form, process, position)?;
        events.numbers.push(number);
        events.entries.push(calls.entry(raw_entry).ok_or_else(|| no_function(position, entry_hint()))?);
    }
}

/// Whether the text is Jepsen's results.edn, which is often mistaken for the history.
fn is_results_file(text: &str) -> bool {
    text.trim_start().starts_with('{') && text.contains(":valid?")
}

fn results_file_error(position: SourcePosition) -> Diagnostic {
    let message = "this is the output of Jepsen's checkers (results.edn), not a history";
    position.error(message, "use history.edn from the same directory")
}

/// Parses the first value of the text, and ignores the rest.
pub(super) fn value(text: &str) -> Result<Value, Diagnostic> {
    let text = normalize_clojure(text);
    let (form, _) = edn::read(&text).map_err(|error| diagnostic(&error, SourcePosition::START))?;
    read_value(&form, SourcePosition::START, 0)
}

/// Parses a text that must be exactly one value.
pub(super) fn only_value(text: &str) -> Result<Value, Diagnostic> {
    let normalized = normalize_clojure(text);
    let (_, rest) = edn::read(&normalized).map_err(|error| diagnostic(&error, SourcePosition::START))?;
    let rest = rest.trim_start();
    if !rest.is_empty() {
        let position = SourcePosition::START.after(&normalized[..normalized.len() - rest.len()]);
        return Err(position.error("found more than one value", "put several values in brackets: [1 2]"));
    }
    value(text)
}

fn raw_entry(form: &Edn, process: Option<Value>, position: SourcePosition) -> Result<RawEntry, Diagnostic> {
    let field = |name: &'static str| form.get(&Edn::key(name));
    let missing =
        |name: &str| position.error(text!("missing field :{name}", name = Text::verbatim(name)), entry_hint());
    let process = process.ok_or_else(|| missing("process"))?;
    let phase = match field("type").ok_or_else(|| missing("type"))? {
        Edn::Key(name) | Edn::Str(name) | Edn::Symbol(name) => {
            Phase::from_name(name).ok_or_else(|| position.error(text!("unknown type :{name}"), entry_hint()))?
        }
        _ => return Err(position.error(":type must be a keyword", entry_hint())),
    };
    let function = match field("f") {
        None | Some(Edn::Nil) => None,
        Some(Edn::Key(name) | Edn::Str(name) | Edn::Symbol(name)) => Some(name.as_ref().into()),
        Some(_) => return Err(position.error(":f must be a keyword", entry_hint())),
    };
    let value = match field("value") {
        Some(value) if matches!(phase, Phase::Invoke | Phase::Ok) => Some(read_value(value, position, 0)?),
        _ => None,
    };
    let key = field("key").map(|key| read_value(key, position, 0)).transpose()?;
    let time = match (field("index"), field("time")) {
        (None, Some(Edn::Int(time))) => Some(*time),
        _ => None,
    };
    Ok(RawEntry { process, phase, function, key, value, time, position })
}

fn nemesis_event(form: &Edn, position: SourcePosition, at: u32) -> Option<NemesisEvent> {
    let function = match form.get(&Edn::key("f"))? {
        Edn::Key(name) | Edn::Str(name) | Edn::Symbol(name) => name.to_string(),
        other => other.to_string(),
    };
    let value = form.get(&Edn::key("value")).and_then(|value| read_value(value, position, 0).ok()).unwrap_or_default();
    Some(NemesisEvent { function, value, at, line: position.line })
}

pub(super) fn is_nemesis(process: &Value) -> bool {
    process.as_name().is_some_and(|name| name.trim_start_matches(':').starts_with("nemesis"))
}

fn read_value(form: &Edn, position: SourcePosition, depth: u32) -> Result<Value, Diagnostic> {
    if depth > MAX_DEPTH {
        return Err(position.error("value is nested too deeply", "use flatter values"));
    }
    let inside = |form: &Edn| read_value(form, position, depth + 1);
    Ok(match form {
        Edn::Nil => Value::Nil,
        Edn::Bool(boolean) => Value::Bool(*boolean),
        Edn::Int(number) => Value::Int(*number),
        Edn::Key(name) => Value::Symbol(format!(":{name}").into()),
        Edn::Str(text) => Value::text(text),
        Edn::Vector(items) | Edn::List(items) => Value::List(items.iter().map(inside).collect::<Result<_, _>>()?),
        Edn::Set(items) => Value::List(items.iter().map(inside).collect::<Result<_, _>>()?),
        Edn::Map(pairs) => {
            let pairs: Result<Vec<_>, _> =
                pairs.iter().map(|(key, value)| Ok((inside(key)?, inside(value)?))).collect();
            Value::map(pairs?)
        }
        Edn::Tagged(_, form) => inside(form)?,
        other => Value::Symbol(other.to_string().into()),
    })
}

/// Iterates over the entries of a text, whether they are top-level forms or in a vector or list.
struct Forms<'t> {
    text: &'t str,
    at: usize,
    position: SourcePosition,
    open: Option<(char, SourcePosition)>,
    /// The history is nested in a larger map, whose remainder is ignored.
    is_nested: bool,
}

impl<'t> Forms<'t> {
    /// Skips to the list in `{… :history [ … ] …}`, if there is one.
    fn enter_history(&mut self) {
        let Some((before, after)) = self.text.split_once(":history") else { return };
        if before.trim_start().starts_with(['{', '#'])
            && !before.contains(":process")
            && after.trim_start().starts_with(['[', '('])
        {
            self.advance(self.text.len() - after.len());
            self.is_nested = true;
        }
    }

    fn next(&mut self) -> Result<Option<(Edn<'t>, SourcePosition)>, Diagnostic> {
        loop {
            let rest = &self.text[self.at..];
            let Some(first) = rest.chars().next() else {
                return match self.open {
                    None => Ok(None),
                    Some((bracket, position)) => Err(self.position.error(
                        text!(
                            "unexpected end of input: the `{bracket}` on line {line} is not closed",
                            line = position.line
                        ),
                        "is the file truncated?",
                    )),
                };
            };
            match (first, self.open) {
                (';', _) => self.advance(rest.find('\n').unwrap_or(rest.len())),
                (',', _) => self.advance(1),
                (space, _) if space.is_whitespace() => self.advance(space.len_utf8()),
                ('[' | '(', None) => {
                    self.open = Some((first, self.position));
                    self.advance(1);
                }
                (']', Some(('[', _))) | (')', Some(('(', _))) => {
                    self.open = None;
                    self.advance(if self.is_nested { rest.len() } else { 1 });
                }
                _ => {
                    let position = self.position;
                    let end = (0..=MAX_ENTRY_BYTES.min(rest.len())).rfind(|end| rest.is_char_boundary(*end));
                    let window = &rest[..end.unwrap_or_default()];
                    let (form, after) = edn::read(window).map_err(|error| match error.code {
                        Code::UnexpectedEOF if window.len() < rest.len() => position.error(
                            text!("the entry is larger than {size} MiB", size = MAX_ENTRY_BYTES >> 20),
                            text!("check for a missing bracket or quote in it"),
                        ),
                        _ => diagnostic(&error, position),
                    })?;
                    self.advance(window.len() - after.len());
                    return Ok(Some((form, position)));
                }
            }
        }
    }

    /// Skips a malformed entry if it is the nemesis's, up to the line on which the next entry starts.
    fn skip_nemesis_entry(&mut self) -> bool {
        let rest = &self.text[self.at..];
        let starts_entry = |line: &str| line.trim_start().starts_with(['{', '#']) && line.contains(":type");
        let next = rest
            .match_indices('\n')
            .map(|(end, _)| end + 1)
            .find(|from| starts_entry(rest[*from..].lines().next().unwrap_or("")));
        let mut skipped = &rest[..next.unwrap_or(rest.len())];
        if let (None, Some((bracket, _))) = (next, self.open) {
            let closing = if bracket == '[' { ']' } else { ')' };
            skipped = skipped.trim_end().strip_suffix(closing).unwrap_or(skipped);
        }
        let is_nemesis = nemesis::is_nemesis(skipped);
        if is_nemesis {
            self.advance(skipped.len());
        }
        is_nemesis
    }

    fn advance(&mut self, bytes: usize) {
        self.position = self.position.after(&self.text[self.at..self.at + bytes]);
        self.at += bytes;
    }
}

fn diagnostic(error: &Error, start: SourcePosition) -> Diagnostic {
    let line = error.line.map_or(0, |line| line as u32 - 1);
    let column = error.column.map_or(0, |column| column as u32 - 1);
    let column = if line == 0 { start.column + column } else { column + 1 };
    let position = SourcePosition { line: start.line + line, column, entry: 0 };
    let (message, hint) = match &error.code {
        Code::UnexpectedEOF => (text!("unexpected end of input"), text!("is the file truncated?")),
        Code::UnmatchedDelimiter(bracket) => {
            (text!("unmatched `{bracket}`"), text!("check for a missing or extra bracket before it"))
        }
        Code::HashMapDuplicateKey => (text!("duplicate key in a map"), text!("check for a missing bracket before it")),
        Code::InvalidNumber | Code::InvalidRadix(_) => {
            (text!("invalid number"), text!("use plain digits, and quote numbers that exceed 64 bits"))
        }
        Code::InvalidEscape => (text!("unknown escape sequence"), example(r#"\t \r \n \\ \" \u0041"#)),
        Code::SetDuplicateKey => (text!("duplicate element in a set"), text!("check for a missing bracket before it")),
        Code::InvalidKeyword => (text!("invalid keyword"), example(":read")),
        Code::InvalidTag => (text!("invalid tag"), example("#inst \"2014\"")),
        Code::InvalidChar => (text!("invalid character literal"), example(r"\a \newline \u0041")),
        _ => (text!("invalid EDN"), text!("check for a missing or extra bracket or quote before it")),
    };
    position.error(message, hint)
}

#[cfg(test)]
mod tests {
    use super::{MAX_ENTRY_BYTES, parse, value};

    #[test]
    fn an_entry_that_does_not_end_is_refused_at_the_limit() {
        let error = parse(&format!("\n{{:value \"{}", "é".repeat(MAX_ENTRY_BYTES / 2))).err().expect("too large");
        assert_eq!((error.line, error.message.as_str()), (2, "the entry is larger than 16 MiB"));
    }

    #[test]
    fn values_are_parsed_or_rejected_with_a_position() {
        for (text, shown) in [
            ("nil", "nil"),
            ("-3", "-3"),
            ("[1 \"a\" :b sym]", "[1 \"a\" :b sym]"),
            ("(1, 2)", "[1 2]"),
            ("{:b 2 :a 1}", "{:a 1, :b 2}"),
            ("#{3 1 2}", "[1 2 3]"),
            ("#inst \"2014\"", "\"2014\""),
            ("5N", "5"),
            ("1.5", "1.5"),
            ("true", "true"),
            ("[##NaN ##-Inf \"##\"]", "[:NaN :-Inf \"##\"]"),
            (r#""a\u0041\b\"""#, "\"aA\\u{8}\\\"\""),
        ] {
            assert_eq!(value(text).expect(text).to_string(), shown, "{text}");
        }
        for (invalid, column, message) in [
            ("", 1, "unexpected end"),
            ("[1", 3, "unexpected end"),
            ("]", 1, "unmatched"),
            ("{:a}", 4, "unexpected end"),
            ("\"x", 3, "unexpected end"),
            ("#", 2, "unexpected end"),
            ("1x", 1, "invalid number"),
            ("[1 :]", 4, "invalid keyword"),
            ("[\\foo]", 2, "invalid character"),
            ("[# 1]", 3, "invalid tag"),
            ("#{1 1}", 6, "duplicate element"),
            ("{1 2 1 3}", 9, "duplicate key"),
        ] {
            let diagnostic = value(invalid).expect_err(invalid);
            assert!(diagnostic.message.contains(message), "{invalid}: {diagnostic:?}");
            assert_eq!((diagnostic.line, diagnostic.column), (1, column), "{invalid}: {diagnostic:?}");
        }
    }
}
