//! Splits a script line into words with their columns. Scripts have no nesting, so they need no grammar.
//!
//! Errors have a column and line 0. The caller adds the line number.

use sim::Span;
use text::{Diagnostic, Text, text};
use worker_api::did_you_mean;

/// A hint that shows a valid line.
pub fn example(line: &str) -> Text {
    text!("for example: {line}", line = Text::verbatim(line))
}

/// The longest accepted duration. Hundreds of them still add up to far less than a clock's range.
const MAX_DURATION: Span = Span::seconds(1_000 * 24 * 60 * 60);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Word<'a> {
    pub text: &'a str,
    /// In characters, counted from 1.
    pub column: u32,
}

/// A cursor over one line. In the parsing methods, `expected` names the missing word in the error message.
#[derive(Clone, Debug)]
pub struct Lexer<'a> {
    line: &'a str,
    offset: usize,
}

impl<'a> Lexer<'a> {
    pub fn new(line: &'a str) -> Lexer<'a> {
        Lexer { line, offset: 0 }
    }

    fn column_of(&self, offset: usize) -> u32 {
        self.line[..offset].chars().count() as u32 + 1
    }

    fn skip_spaces(&mut self) {
        let rest = &self.line[self.offset..];
        self.offset += rest.len() - rest.trim_start().len();
    }

    fn missing(&self, expected: &'static str) -> Diagnostic {
        self.error_at_end(text!("expected {expected}", expected = Text::from(expected)), Text::default())
    }

    pub fn peek(&self) -> Option<Word<'a>> {
        self.clone().word("").ok()
    }

    pub fn word(&mut self, expected: &'static str) -> Result<Word<'a>, Diagnostic> {
        self.skip_spaces();
        let rest = &self.line[self.offset..];
        if rest.is_empty() {
            return Err(self.missing(expected));
        }
        let length = rest.find(char::is_whitespace).unwrap_or(rest.len());
        let word = Word { text: &rest[..length], column: self.column_of(self.offset) };
        self.offset += length;
        Ok(word)
    }

    /// Consumes the next word if it equals `text`, ignoring case.
    pub fn skip(&mut self, text: &str) -> bool {
        let mut ahead = self.clone();
        let found = ahead.word("").is_ok_and(|word| word.text.eq_ignore_ascii_case(text));
        if found {
            *self = ahead;
        }
        found
    }

    pub fn is_at_end(&self) -> bool {
        self.line[self.offset..].trim().is_empty()
    }

    pub fn expect_end(&self) -> Result<(), Diagnostic> {
        match self.peek() {
            None => Ok(()),
            Some(word) => Err(self.error_at(
                word,
                text!("unexpected `{word}` after the end of the command", word = word.text),
                "write one command per line",
            )),
        }
    }

    /// Consumes the rest of the line, trimmed. It must not be empty.
    pub fn rest(&mut self, expected: &'static str) -> Result<&'a str, Diagnostic> {
        self.skip_spaces();
        let rest = self.line[self.offset..].trim_end();
        if rest.is_empty() {
            return Err(self.missing(expected));
        }
        self.offset = self.line.len();
        Ok(rest)
    }

    /// Consumes the rest of the line as text in double quotes, which must contain none itself.
    pub fn quoted(&mut self) -> Result<String, Diagnostic> {
        self.skip_spaces();
        let column = self.column_of(self.offset);
        let rest = self.rest("text in double quotes")?;
        match rest.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')) {
            Some(inner) if !inner.contains('"') => Ok(inner.to_owned()),
            _ => Err(Diagnostic {
                line: 0,
                column,
                message: text!("the text must be in double quotes, and contain none"),
                hint: example("say \"the primary is isolated\""),
            }),
        }
    }

    pub fn span(&mut self, expected: &'static str) -> Result<Span, Diagnostic> {
        let word = self.word(expected)?;
        self.span_in(word, word.text, "use a number and a unit (us, ms, s, min or h), such as 200ms or 1.5s")
    }

    /// Parses `text`, a part of `word`, as a duration. `hint` is for the error if it is malformed.
    pub fn span_in(&self, word: Word<'_>, text: &str, hint: &'static str) -> Result<Span, Diagnostic> {
        match Span::parse(text) {
            Some(span) if span > MAX_DURATION => {
                Err(self.error_at(word, text!("duration `{text}` is too long"), "the maximum is 24000h (1000 days)"))
            }
            Some(span) => Ok(span),
            None => Err(self.error_at(word, text!("invalid duration `{text}`"), hint)),
        }
    }

    pub fn number(&mut self, expected: &'static str, from: u64, to: u64) -> Result<u64, Diagnostic> {
        let word = self.word(expected)?;
        match word.text.parse::<u64>() {
            Ok(n) if (from..=to).contains(&n) => Ok(n),
            _ => Err(self.error_at(
                word,
                text!("expected {expected}, found `{word}`", expected = Text::from(expected), word = word.text),
                text!("use an integer from {from} to {to}"),
            )),
        }
    }

    pub fn error_at(&self, word: Word<'_>, message: impl Into<Text>, hint: impl Into<Text>) -> Diagnostic {
        Diagnostic::new(message, hint).at(0, word.column)
    }

    pub fn error_at_or_end(
        &self,
        word: Option<Word<'_>>,
        message: impl Into<Text>,
        hint: impl Into<Text>,
    ) -> Diagnostic {
        match word {
            Some(word) => self.error_at(word, message, hint),
            None => self.error_at_end(message, hint),
        }
    }

    pub fn error_at_end(&self, message: impl Into<Text>, hint: impl Into<Text>) -> Diagnostic {
        let column = self.column_of(self.line.trim_end().len());
        Diagnostic::new(message, hint).at(0, column)
    }

    /// The error for an unknown word, with the closest known one as the hint.
    pub fn unknown_word<'b>(
        &self,
        word: Word<'_>,
        kind: &'static str,
        known: impl Iterator<Item = &'b str>,
    ) -> Diagnostic {
        self.error_at(word, unknown_name(kind, word.text), did_you_mean(word.text, known))
    }
}

/// The error for a name that does not exist; `kind` is a noun such as `command`.
pub fn unknown_name(kind: &'static str, name: &str) -> Text {
    text!("unknown {kind} `{name}`", kind = Text::from(kind), name = Text::verbatim(name))
}
