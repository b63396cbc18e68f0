//! The script parser. A script has comments, settings and statements, and optionally a transcript below `---`.
//!
//! Scenario files, links and exported sessions are all scripts. Parsing stops at the first error.

mod condition;
#[cfg(test)]
mod tests;
mod zones;

use sim::{EXTERNAL_CLIENTS, Span, Time};
use text::text;
use worker_api::frame::Position;
use worker_api::{Diagnostic, MAX_SCRIPT_BYTES, normalize_line_ends};

use crate::command::Command;
use crate::lexer::{Lexer, Word, example};

pub use self::condition::{Condition, ExpectedOutcome};
pub use self::zones::{RttLine, ZoneLine, is_zone_name};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Script {
    /// The first comment line.
    pub title: String,
    pub system: Token,
    pub seed: Option<u64>,
    /// As (name, value).
    pub options: Vec<(Token, Token)>,
    pub zones: Vec<ZoneLine>,
    pub round_trips: Vec<RttLine>,
    pub bugs: Vec<Token>,
    /// The nodes that do not exist until `add-node`.
    pub absent: Vec<Token>,
    /// As (line number, statement).
    pub statements: Vec<(u32, Statement)>,
    /// In a link: the position to open at, the selection, and digests of the run up to that position.
    pub playhead: Option<Position>,
    pub selection: Option<String>,
    pub digest: Vec<u16>,
    /// In a recording of a live session: the hash of its trace.
    pub trace_hash: Option<u64>,
    /// Everything above `---`, with normalized line ends.
    pub source: String,
    /// Everything below `---`.
    pub transcript: String,
}

/// A word and its location in the script.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Token {
    pub text: String,
    line: u32,
    column: u32,
}

impl Token {
    fn new(word: Word<'_>, line: u32) -> Token {
        Token { text: word.text.to_owned(), line, column: word.column }
    }

    /// Names are case-insensitive, and stored in lower case.
    fn name(word: Word<'_>, line: u32) -> Token {
        Token { text: word.text.to_ascii_lowercase(), line, column: word.column }
    }

    /// Gives `error` the location of this token.
    pub fn locate(&self, error: Diagnostic) -> Diagnostic {
        Diagnostic { line: self.line, column: self.column, ..error }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Statement {
    Command(Command),
    Run(Span),
    At(Position),
    Until {
        condition: Condition,
        within: Span,
    },
    /// Runs until there has been no activity for a second.
    Settle {
        within: Span,
    },
    Expect(Condition),
    Show {
        notes: bool,
        messages: bool,
        times: bool,
    },
}

/// The timeout of `until` and `settle` without `within`.
const DEFAULT_TIMEOUT: Span = Span::seconds(60);

/// The first words of all lines that are not commands.
pub const KEYWORDS: &[&str] = &[
    "system",
    "seed",
    "option",
    "zone",
    "rtt",
    "absent-nodes",
    "flaw",
    "run",
    "at",
    "until",
    "settle",
    "expect",
    "show",
    "playhead",
    "select",
    "digest",
    "trace-hash",
];

/// The size limit of a recorded live session. Other scripts are limited to [`MAX_SCRIPT_BYTES`].
pub const MAX_RECORDING_BYTES: usize = 128 << 20;

/// Whether a script, given by its start, is the recording of a live session: its setup has external clients.
pub fn is_recording(start: &[u8]) -> bool {
    const SETUP_BYTES: usize = 8 << 10;
    let mut lines = start[..start.len().min(SETUP_BYTES)].split(|byte| *byte == b'\n');
    lines.any(|line| line.strip_prefix(b"option ").is_some_and(|rest| rest.starts_with(EXTERNAL_CLIENTS.as_bytes())))
}

/// The number of digests in a link. Verifying each one costs a seek.
pub const MAX_DIGESTS: usize = 16;

impl Script {
    /// Parses a script. Names are not checked against a system yet.
    ///
    /// # Errors
    /// The first syntax error, with line, column and a hint.
    pub fn parse(text: &str) -> Result<Script, Diagnostic> {
        let limit = if is_recording(text.as_bytes()) { MAX_RECORDING_BYTES } else { MAX_SCRIPT_BYTES };
        if text.len() > limit {
            return Err(Diagnostic {
                message: text!("the script is larger than {size} MiB", size = limit >> 20),
                hint: text!("split it into several scripts"),
                ..Diagnostic::default()
            });
        }
        let mut script = Script::default();
        let mut in_transcript = false;
        let text = normalize_line_ends(text);
        for (index, raw) in text.lines().enumerate() {
            let number = index as u32 + 1;
            if in_transcript {
                script.transcript.push_str(raw);
                script.transcript.push('\n');
                continue;
            }
            if raw.trim_end() == "---" {
                in_transcript = true;
                continue;
            }
            script.source.push_str(raw.trim_end());
            script.source.push('\n');
            let trimmed = raw.trim();
            if let Some(prose) = trimmed.strip_prefix('#') {
                if script.title.is_empty() {
                    script.title = prose.trim().to_owned();
                }
            } else if !trimmed.is_empty() {
                script
                    .parse_line(raw, number)
                    .map_err(|error| hint_one_command_per_line(raw, error).at_line(number))?;
            }
        }
        if script.system.text.is_empty() {
            return Err(Diagnostic {
                line: 1,
                column: 1,
                message: text!("the script has no `system` line"),
                hint: example("system raft"),
            });
        }
        Ok(script)
    }

    fn parse_line(&mut self, raw: &str, number: u32) -> Result<(), Diagnostic> {
        let mut line = Lexer::new(raw);
        let first = line.clone().word("a command")?;
        let verb =
            if first.text.eq_ignore_ascii_case("bug") { "flaw".to_owned() } else { first.text.to_ascii_lowercase() };
        if !KEYWORDS.contains(&verb.as_str()) {
            let command = Command::parse(&mut line)?;
            self.statements.push((number, Statement::Command(command)));
            return Ok(());
        }
        line.word("")?;
        match verb.as_str() {
            "system" => self.system = Token::name(line.word("a system name")?, number),
            "seed" => self.seed = Some(line.number("a seed", 0, u64::MAX)?),
            "option" => {
                let name = line.word("an option name")?;
                let value = line.word("a value")?;
                self.options.push((Token::name(name, number), Token::new(value, number)));
            }
            "zone" => self.zones.push(ZoneLine::parse(&mut line, number)?),
            "rtt" => self.round_trips.push(RttLine::parse(&mut line, number)?),
            "absent-nodes" => loop {
                self.absent.push(Token::name(line.word("a node name")?, number));
                if line.is_at_end() {
                    break;
                }
            },
            "flaw" => {
                self.bugs.push(Token::name(line.word("the name of a seeded bug")?, number));
                line.skip("on");
            }
            "playhead" => self.playhead = Some(parse_position(&mut line)?),
            "select" => self.selection = Some(line.rest("a selection")?.to_owned()),
            "digest" => {
                while !line.is_at_end() {
                    let word = line.word("")?;
                    if self.digest.len() == MAX_DIGESTS {
                        let hint = "copy the whole link again";
                        return Err(line.error_at(
                            word,
                            text!("a link has at most {max} digests", max = MAX_DIGESTS),
                            hint,
                        ));
                    }
                    let digest = u16::from_str_radix(word.text, 16);
                    self.digest.push(
                        digest.map_err(|_| {
                            line.error_at(word, "invalid digest", "a digest is four hexadecimal digits")
                        })?,
                    );
                }
            }
            "trace-hash" => {
                let word = line.word("a trace hash")?;
                let invalid = |_| line.error_at(word, "invalid trace hash", example("trace-hash 8f3a61c09d2b47e5"));
                self.trace_hash = Some(u64::from_str_radix(word.text, 16).map_err(invalid)?);
            }
            "run" => self.statements.push((number, Statement::Run(line.span("a duration, such as 200ms")?))),
            "at" => self.statements.push((number, Statement::At(parse_position(&mut line)?))),
            "settle" => {
                let within = parse_within(&mut line)?;
                self.statements.push((number, Statement::Settle { within }));
            }
            "show" => {
                let statement = parse_show(&mut line)?;
                self.statements.push((number, statement));
            }
            _ => {
                let is_until = verb == "until";
                let (words, timeout) = split_within(&mut line, is_until)?;
                let condition = Condition::parse(&line, words)?;
                let statement = if is_until {
                    Statement::Until { condition, within: timeout }
                } else {
                    Statement::Expect(condition)
                };
                self.statements.push((number, statement));
            }
        }
        line.expect_end()
    }
}

/// Replaces the hint if the line seems to hold several commands, which causes a variety of errors.
pub fn hint_one_command_per_line(raw: &str, error: Diagnostic) -> Diagnostic {
    let is_split = [";", "&&", "||"].iter().any(|separator| raw.contains(separator));
    if is_split { Diagnostic { hint: text!("write one command per line"), ..error } } else { error }
}

/// Parses `2.5s` or `2.5s #3`.
///
/// # Errors
/// The syntax error, with its column.
pub fn parse_position(line: &mut Lexer<'_>) -> Result<Position, Diagnostic> {
    let time = Time::ZERO + line.span("a time, such as 2.5s")?;
    let seq = match line.peek() {
        Some(word) if word.text.starts_with('#') => {
            line.word("")?;
            word.text[1..]
                .parse::<u32>()
                .map_err(|_| line.error_at(word, "invalid event count", "#3 means after three events at that time"))?
        }
        _ => 0,
    };
    Ok(Position { time, seq })
}

fn parse_within(line: &mut Lexer<'_>) -> Result<Span, Diagnostic> {
    if line.skip("within") { line.span("a duration, such as 200ms") } else { Ok(DEFAULT_TIMEOUT) }
}

fn parse_show(line: &mut Lexer<'_>) -> Result<Statement, Diagnostic> {
    let (mut notes, mut messages, mut times) = (false, false, false);
    while !line.is_at_end() {
        let word = line.word("")?;
        match word.text {
            "notes" => notes = true,
            "messages" => messages = true,
            "times" => times = true,
            "nothing" => {}
            _ => {
                return Err(line.unknown_word(
                    word,
                    "`show` argument",
                    ["notes", "messages", "times", "nothing"].into_iter(),
                ));
            }
        }
    }
    Ok(Statement::Show { notes, messages, times })
}

/// Returns the words of a condition, and the timeout after `within`.
fn split_within<'a>(line: &mut Lexer<'a>, is_until: bool) -> Result<(Vec<Word<'a>>, Span), Diagnostic> {
    let mut words = vec![line.word("a condition")?];
    while !line.is_at_end() {
        if is_until && line.skip("within") {
            return Ok((words, line.span("a duration, such as 200ms")?));
        }
        words.push(line.word("")?);
    }
    Ok((words, DEFAULT_TIMEOUT))
}
