//! Extensible data notation: the crate reads the forms, this finds them one after another, with their places.

use std::borrow::Cow;

use checkers::history::{Complaint, Phase, Place};
use checkers::value::Value;
use clojure_reader::edn::{self, Edn};
use clojure_reader::error::{Code, Error};
use text::{Text, text};

use super::Lines;
use super::calls::{Calls, Draft, no_function};
use super::example;
use super::nemesis::{self, Deed};

const NESTED_AT_MOST: u32 = 100;
fn entry_hint() -> Text {
    let example = Text::verbatim("{:process 0, :type :invoke, :f :read, :value nil}");
    text!("an entry looks like {example}; :type is :invoke, :ok, :fail or :info")
}

/// What clients and nemesis did.
pub(super) fn lines(text: &str) -> Result<Lines, Complaint> {
    let text = dialect(text);
    let mut forms = Forms { text: &text, at: 0, place: Place::BEGINNING, open: None, is_within: false };
    forms.enter_history();
    let mut lines = Lines::default();
    let mut calls = Calls::default();
    let mut last_index = None;
    let mut number = 0;
    loop {
        number += 1;
        let (form, place) = match forms.next() {
            Ok(Some(next)) => next,
            Ok(None) => return Ok(lines),
            Err(_) if forms.pass_nemesis() => continue,
            Err(_) if number == 1 && are_results(&text) => return Err(results(forms.place)),
            Err(complaint) => return Err(complaint),
        };
        let mut form = &form;
        while let Edn::Tagged(_, inside) = form {
            form = inside;
        }
        let Edn::Map(_) = form else {
            return Err(Complaint::new(place, "expected an operation map", entry_hint()));
        };
        if number == 1 && form.get(&Edn::key("process")).is_none() {
            if form.get(&Edn::key("valid?")).is_some() {
                return Err(results(place));
            }
            if form.get(&Edn::key("type")).is_none() && form.get(&Edn::key("f")).is_none() {
                // It tells of the test.
                continue;
            }
        }
        let process = form.get(&Edn::key("process")).map(|process| read_value(process, place, 0)).transpose()?;
        if process.as_ref().is_some_and(is_nemesis) {
            lines.deeds.extend(deed(form, place, lines.entries.len() as u32));
            continue;
        }
        if let Some(Edn::Int(index)) = form.get(&Edn::key("index")) {
            if last_index.is_some_and(|last| last >= *index) {
                let message = text!(
                    "entries are out of order: :index {index} follows :index {last}",
                    last = last_index.unwrap_or(0)
                );
                return Err(Complaint::new(place, message, "entries must be sorted by :index"));
            }
            last_index = Some(*index);
        }
        let draft = draft(form, process, place)?;
        lines.numbers.push(number);
        lines.entries.push(calls.entry(draft).ok_or_else(|| no_function(place, entry_hint()))?);
    }
}

/// What Jepsen's checkers concluded, which is no history.
fn are_results(text: &str) -> bool {
    text.trim_start().starts_with('{') && text.contains(":valid?")
}

fn results(place: Place) -> Complaint {
    let message = "this is the output of Jepsen's checkers (results.edn), not a history";
    Complaint::new(place, message, "use history.edn from the same directory")
}

/// A value, whatever comes after it.
pub(super) fn value(text: &str) -> Result<Value, Complaint> {
    let text = dialect(text);
    let (form, _) = edn::read(&text).map_err(|error| complaint(&error, Place::BEGINNING))?;
    read_value(&form, Place::BEGINNING, 0)
}

/// One value, and nothing after it.
pub(super) fn only_value(text: &str) -> Result<Value, Complaint> {
    let plain = dialect(text);
    let (_, rest) = edn::read(&plain).map_err(|error| complaint(&error, Place::BEGINNING))?;
    let rest = rest.trim_start();
    if !rest.is_empty() {
        let place = Place::BEGINNING.after(&plain[..plain.len() - rest.len()]);
        return Err(Complaint::new(place, "found more than one value", "put several values in brackets: [1 2]"));
    }
    value(text)
}

fn draft(form: &Edn, process: Option<Value>, place: Place) -> Result<Draft, Complaint> {
    let field = |name: &'static str| form.get(&Edn::key(name));
    let missing =
        |name: &str| Complaint::new(place, text!("missing field :{name}", name = Text::verbatim(name)), entry_hint());
    let process = process.ok_or_else(|| missing("process"))?;
    let phase = match field("type").ok_or_else(|| missing("type"))? {
        Edn::Key(name) | Edn::Str(name) | Edn::Symbol(name) => {
            Phase::named(name).ok_or_else(|| Complaint::new(place, text!("unknown type :{name}"), entry_hint()))?
        }
        _ => return Err(Complaint::new(place, ":type must be a keyword", entry_hint())),
    };
    let function = match field("f") {
        None | Some(Edn::Nil) => None,
        Some(Edn::Key(name) | Edn::Str(name) | Edn::Symbol(name)) => Some(name.as_ref().into()),
        Some(_) => return Err(Complaint::new(place, ":f must be a keyword", entry_hint())),
    };
    let value = match field("value") {
        Some(value) if matches!(phase, Phase::Invoke | Phase::Ok) => Some(read_value(value, place, 0)?),
        _ => None,
    };
    let key = field("key").map(|key| read_value(key, place, 0)).transpose()?;
    let time = match (field("index"), field("time")) {
        (None, Some(Edn::Int(time))) => Some(*time),
        _ => None,
    };
    Ok(Draft { process, phase, function, key, value, time, place })
}

fn deed(form: &Edn, place: Place, at: u32) -> Option<Deed> {
    let function = match form.get(&Edn::key("f"))? {
        Edn::Key(name) | Edn::Str(name) | Edn::Symbol(name) => name.to_string(),
        other => other.to_string(),
    };
    let value = form.get(&Edn::key("value")).and_then(|value| read_value(value, place, 0).ok()).unwrap_or_default();
    Some(Deed { function, value, at, line: place.line })
}

pub(super) fn is_nemesis(process: &Value) -> bool {
    process.as_name().is_some_and(|name| name.trim_start_matches(':').starts_with("nemesis"))
}

fn read_value(form: &Edn, place: Place, depth: u32) -> Result<Value, Complaint> {
    if depth > NESTED_AT_MOST {
        return Err(Complaint::new(place, "value is nested too deeply", "use flatter values"));
    }
    let inside = |form: &Edn| read_value(form, place, depth + 1);
    Ok(match form {
        Edn::Nil => Value::Nil,
        Edn::Bool(truth) => Value::Bool(*truth),
        Edn::Int(number) => Value::Int(*number),
        Edn::Key(name) => Value::Word(format!(":{name}").into()),
        Edn::Str(text) => Value::text(text),
        Edn::Vector(items) | Edn::List(items) => Value::List(items.iter().map(inside).collect::<Result<_, _>>()?),
        Edn::Set(items) => Value::List(items.iter().map(inside).collect::<Result<_, _>>()?),
        Edn::Map(pairs) => {
            let pairs: Result<Vec<_>, _> =
                pairs.iter().map(|(key, value)| Ok((inside(key)?, inside(value)?))).collect();
            Value::map(pairs?)
        }
        Edn::Tagged(_, form) => inside(form)?,
        other => Value::Word(other.to_string().into()),
    })
}

/// The operations of a text, whether they stand alone or in a vector or list.
struct Forms<'t> {
    text: &'t str,
    at: usize,
    place: Place,
    open: Option<(char, Place)>,
    /// The history is a part of something else, of which the rest is passed over.
    is_within: bool,
}

impl<'t> Forms<'t> {
    /// Goes to the list of `{… :history [ … ] …}`.
    fn enter_history(&mut self) {
        let Some((before, after)) = self.text.split_once(":history") else { return };
        if before.trim_start().starts_with(['{', '#'])
            && !before.contains(":process")
            && after.trim_start().starts_with(['[', '('])
        {
            self.go(self.text.len() - after.len());
            self.is_within = true;
        }
    }

    fn next(&mut self) -> Result<Option<(Edn<'t>, Place)>, Complaint> {
        loop {
            let rest = &self.text[self.at..];
            let Some(first) = rest.chars().next() else {
                return match self.open {
                    None => Ok(None),
                    Some((bracket, place)) => Err(Complaint::new(
                        self.place,
                        text!(
                            "unexpected end of input: the `{bracket}` on line {line} is not closed",
                            line = place.line
                        ),
                        "is the file truncated?",
                    )),
                };
            };
            match (first, self.open) {
                (';', _) => self.go(rest.find('\n').unwrap_or(rest.len())),
                (',', _) => self.go(1),
                (space, _) if space.is_whitespace() => self.go(space.len_utf8()),
                ('[' | '(', None) => {
                    self.open = Some((first, self.place));
                    self.go(1);
                }
                (']', Some(('[', _))) | (')', Some(('(', _))) => {
                    self.open = None;
                    self.go(if self.is_within { rest.len() } else { 1 });
                }
                _ => {
                    let place = self.place;
                    let (form, after) = edn::read(rest).map_err(|error| complaint(&error, place))?;
                    self.go(rest.len() - after.len());
                    return Ok(Some((form, place)));
                }
            }
        }
    }

    /// Passes over an operation that cannot be read, if it is the nemesis's: up to the line where the next one begins.
    fn pass_nemesis(&mut self) -> bool {
        let rest = &self.text[self.at..];
        let begins = |line: &str| line.trim_start().starts_with(['{', '#']) && line.contains(":type");
        let next = rest
            .match_indices('\n')
            .map(|(end, _)| end + 1)
            .find(|from| begins(rest[*from..].lines().next().unwrap_or("")));
        let mut passed = &rest[..next.unwrap_or(rest.len())];
        if let (None, Some((bracket, _))) = (next, self.open) {
            let closing = if bracket == '[' { ']' } else { ')' };
            passed = passed.trim_end().strip_suffix(closing).unwrap_or(passed);
        }
        let is_nemesis = nemesis::is_nemesis(passed);
        if is_nemesis {
            self.go(passed.len());
        }
        is_nemesis
    }

    fn go(&mut self, bytes: usize) {
        self.place = self.place.after(&self.text[self.at..self.at + bytes]);
        self.at += bytes;
    }
}

fn complaint(error: &Error, start: Place) -> Complaint {
    let line = error.line.map_or(0, |line| line as u32 - 1);
    let column = error.column.map_or(0, |column| column as u32 - 1);
    let column = if line == 0 { start.column + column } else { column + 1 };
    let place = Place { line: start.line + line, column, entry: 0 };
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
    Complaint::new(place, message, hint)
}

/// What Clojure prints and the crate does not read: `\b`, `\f` and `\u0041` in texts, whole numbers with an N or M, and
/// `##NaN` and `##Inf`, which become names.
fn dialect(text: &str) -> Cow<'_, str> {
    let foreign = |pair: &[u8]| match pair {
        [b'\\', next] => !matches!(next, b't' | b'r' | b'n' | b'\\' | b'"'),
        [digit, b'N' | b'M'] => digit.is_ascii_digit(),
        [b'#', next] => *next == b'#',
        _ => false,
    };
    if !text.as_bytes().windows(2).any(foreign) {
        return Cow::Borrowed(text);
    }
    let mut plain = String::with_capacity(text.len());
    let mut chars = text.chars().peekable();
    let (mut in_text, mut in_comment, mut in_number) = (false, false, false);
    while let Some(char) = chars.next() {
        let next = chars.peek().copied();
        match char {
            '\n' => in_comment = false,
            _ if in_comment => (),
            '\\' if in_text => {
                let escaped = chars.next().unwrap_or('\\');
                match escaped {
                    'b' => plain.push('\u{8}'),
                    'f' => plain.push('\u{c}'),
                    'u' => {
                        let digits: String = chars.clone().take(4).collect();
                        let read = u32::from_str_radix(&digits, 16).ok().and_then(char::from_u32);
                        match read {
                            // A quote stays an escaped one.
                            Some(quote @ ('"' | '\\')) => plain.extend(['\\', quote]),
                            Some(read) => plain.push(read),
                            None => plain.push('\u{fffd}'),
                        }
                        if digits.len() == 4 && digits.bytes().all(|digit| digit.is_ascii_hexdigit()) {
                            chars.nth(3);
                        }
                    }
                    other => plain.extend(['\\', other]),
                }
                continue;
            }
            '\\' => {
                plain.push(char);
                plain.extend(chars.next());
                continue;
            }
            '#' if !in_text && next == Some('#') => {
                plain.push_str(" :");
                chars.next();
                continue;
            }
            '"' => in_text = !in_text,
            ';' if !in_text => in_comment = true,
            'N' | 'M' if in_number && !next.is_some_and(char::is_alphanumeric) => {
                plain.push(' ');
                in_number = false;
                continue;
            }
            _ => (),
        }
        let inside_word = plain.ends_with(|last: char| last.is_alphanumeric() || matches!(last, ':' | '_' | '.' | '/'));
        in_number = !in_text && !in_comment && char.is_ascii_digit() && (in_number || !inside_word);
        plain.push(char);
    }
    Cow::Owned(plain)
}

#[cfg(test)]
mod tests {
    use super::{dialect, value};

    #[test]
    fn values() {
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
        for (wrong, column, says) in [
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
            let complaint = value(wrong).expect_err(wrong);
            assert!(complaint.message.contains(says), "{wrong}: {complaint:?}");
            assert_eq!((complaint.place.line, complaint.place.column), (1, column), "{wrong}: {complaint:?}");
        }
    }

    #[test]
    fn only_numbers_lose_their_suffix() {
        for same in [":x1N ", "a1N ", "\"1N\"", "; 1N", "\\N "] {
            assert_eq!(dialect(same), same);
        }
        assert_eq!(dialect("[1N -22M]"), "[1  -22 ]");
    }
}
