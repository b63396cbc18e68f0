//! Lines of words with their places: the reading of scripts. A script is lines of words and numbers, nothing nested, so
//! a grammar would be larger than what it reads.

use sim::Span;
use text::{Text, text};
use worker_api::{Diagnostic, did_you_mean};

/// A mistake in one line; the line's number is added by whoever knows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wrong {
    pub column: u32,
    pub message: Text,
    pub hint: Text,
}

impl Wrong {
    pub fn at_line(self, line: u32) -> Diagnostic {
        Diagnostic { line, column: self.column, message: self.message, hint: self.hint }
    }
}

/// A hint that shows a valid line.
pub fn example(line: &str) -> Text {
    text!("for example: {line}", line = Text::verbatim(line))
}

/// The longest time that is read: some hundred of these are still far from what a clock holds.
const LONGEST: Span = Span::seconds(1_000 * 24 * 60 * 60);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Word<'a> {
    pub text: &'a str,
    /// Characters before it, from 1.
    pub column: u32,
}

/// One line, read from left to right.
#[derive(Clone, Debug)]
pub struct Line<'a> {
    whole: &'a str,
    at: usize,
}

impl<'a> Line<'a> {
    pub fn new(whole: &'a str) -> Line<'a> {
        Line { whole, at: 0 }
    }

    fn column_of(&self, at: usize) -> u32 {
        self.whole[..at].chars().count() as u32 + 1
    }

    fn skip_spaces(&mut self) {
        let rest = &self.whole[self.at..];
        self.at += rest.len() - rest.trim_start().len();
    }

    fn missing(&self, expected: &'static str) -> Wrong {
        self.wrong_at_end(text!("expected {expected}", expected = Text::from(expected)), Text::default())
    }

    pub fn peek(&self) -> Option<Word<'a>> {
        self.clone().word("").ok()
    }

    pub fn word(&mut self, expected: &'static str) -> Result<Word<'a>, Wrong> {
        self.skip_spaces();
        let rest = &self.whole[self.at..];
        if rest.is_empty() {
            return Err(self.missing(expected));
        }
        let length = rest.find(char::is_whitespace).unwrap_or(rest.len());
        let word = Word { text: &rest[..length], column: self.column_of(self.at) };
        self.at += length;
        Ok(word)
    }

    /// Takes the next word if it is this one.
    pub fn skip(&mut self, text: &str) -> bool {
        let mut ahead = self.clone();
        let found = ahead.word("").is_ok_and(|word| word.text.eq_ignore_ascii_case(text));
        if found {
            *self = ahead;
        }
        found
    }

    pub fn is_at_end(&self) -> bool {
        self.whole[self.at..].trim().is_empty()
    }

    pub fn end(&self) -> Result<(), Wrong> {
        match self.peek() {
            None => Ok(()),
            Some(word) => Err(self.wrong(
                word,
                text!("unexpected `{word}` after the end of the command", word = word.text),
                "write one command per line",
            )),
        }
    }

    /// Everything that is left, without spaces around it.
    pub fn rest(&mut self, expected: &'static str) -> Result<&'a str, Wrong> {
        self.skip_spaces();
        let rest = self.whole[self.at..].trim_end();
        if rest.is_empty() {
            return Err(self.missing(expected));
        }
        self.at = self.whole.len();
        Ok(rest)
    }

    /// A sentence in double quotes; inside them no double quote.
    pub fn quoted(&mut self) -> Result<String, Wrong> {
        self.skip_spaces();
        let column = self.column_of(self.at);
        let rest = self.rest("text in double quotes")?;
        match rest.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')) {
            Some(inner) if !inner.contains('"') => Ok(inner.to_owned()),
            _ => Err(Wrong {
                column,
                message: text!("the text must be in double quotes, and contain none"),
                hint: example("say \"the primary is isolated\""),
            }),
        }
    }

    pub fn span(&mut self, expected: &'static str) -> Result<Span, Wrong> {
        let word = self.word(expected)?;
        self.span_in(word, word.text, "use a number and a unit (us, ms, s, min or h), such as 200ms or 1.5s")
    }

    /// A time in a part of a word; the hint is for what is none.
    pub fn span_in(&self, word: Word<'_>, text: &str, hint: &'static str) -> Result<Span, Wrong> {
        match Span::parse(text) {
            Some(span) if span > LONGEST => {
                Err(self.wrong(word, text!("duration `{text}` is too long"), "the maximum is 24000h (1000 days)"))
            }
            Some(span) => Ok(span),
            None => Err(self.wrong(word, text!("invalid duration `{text}`"), hint)),
        }
    }

    pub fn number(&mut self, what: &'static str, from: u64, to: u64) -> Result<u64, Wrong> {
        let word = self.word(what)?;
        match word.text.parse::<u64>() {
            Ok(n) if (from..=to).contains(&n) => Ok(n),
            _ => Err(self.wrong(
                word,
                text!("expected {what}, found `{word}`", what = Text::from(what), word = word.text),
                text!("use an integer from {from} to {to}"),
            )),
        }
    }

    pub fn wrong(&self, word: Word<'_>, message: impl Into<Text>, hint: impl Into<Text>) -> Wrong {
        Wrong { column: word.column, message: message.into(), hint: hint.into() }
    }

    pub fn wrong_maybe(&self, word: Option<Word<'_>>, message: impl Into<Text>, hint: impl Into<Text>) -> Wrong {
        match word {
            Some(word) => self.wrong(word, message, hint),
            None => self.wrong_at_end(message, hint),
        }
    }

    pub fn wrong_at_end(&self, message: impl Into<Text>, hint: impl Into<Text>) -> Wrong {
        let column = self.column_of(self.whole.trim_end().len());
        Wrong { column, message: message.into(), hint: hint.into() }
    }

    /// An unknown word, with the nearest known one as the hint.
    pub fn unknown<'b>(&self, word: Word<'_>, what: &'static str, known: impl Iterator<Item = &'b str>) -> Wrong {
        self.wrong(word, unknown(what, word.text), did_you_mean(word.text, known))
    }
}

/// The error for a name that does not exist; `kind` is a noun such as `command`.
pub fn unknown(kind: &'static str, name: &str) -> Text {
    text!("unknown {kind} `{name}`", kind = Text::from(kind), name = Text::verbatim(name))
}
