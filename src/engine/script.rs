//! The script parser. A script has comments, settings and statements, and optionally a transcript below `---`.
//!
//! Scenario files, links and exported sessions are all scripts. Parsing stops at the first error.

use sim::{Span, Time};
use text::text;
use worker_api::frame::Position;
use worker_api::{Diagnostic, MAX_SCRIPT_BYTES};

use crate::command::{Command, NodeSelector};
use crate::lexer::{Lexer, Word, Wrong, example};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Script {
    /// The first comment line.
    pub title: String,
    pub system: Token,
    pub seed: Option<u64>,
    /// As (name, value).
    pub options: Vec<(Token, Token)>,
    pub bugs: Vec<Token>,
    /// As (line number, statement).
    pub statements: Vec<(u32, Statement)>,
    /// In a link: the position to open at, the selection, and digests of the run up to that position.
    pub playhead: Option<Position>,
    pub selection: Option<String>,
    pub digest: Vec<u16>,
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

/// A predicate on the state of a run, for `until` and `expect`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Condition {
    /// A milestone was reached this many times: for `until`, since the last statement that advanced time.
    Milestone {
        name: String,
        times: u32,
    },
    Property {
        name: String,
        holds: bool,
    },
    /// A property is no longer checked.
    Unchecked {
        name: String,
    },
    /// Whether a node's label contains these words equals `expected`.
    State {
        node: NodeSelector,
        label: String,
        expected: bool,
    },
    /// Whether a node's log counter has reached `at_least` equals `expected`.
    Counter {
        node: NodeSelector,
        name: String,
        at_least: u64,
        expected: bool,
    },
    /// The outcome, and optionally the result, of the client's latest operation.
    LastOperation {
        client: NodeSelector,
        outcome: ExpectedOutcome,
        result: Option<String>,
    },
    Leader {
        node: NodeSelector,
    },
    NoLeader,
    KeptWrites(u32),
    LostWrites(u32),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExpectedOutcome {
    Ok,
    Failed,
    Indeterminate,
    Pending,
    /// No operation is pending.
    Idle,
}

/// The timeout of `until` and `settle` without `within`.
const DEFAULT_TIMEOUT: Span = Span::seconds(60);

/// The first words of all lines that are not commands.
pub const KEYWORDS: &[&str] = &[
    "system", "seed", "option", "flaw", "run", "at", "until", "settle", "expect", "show", "playhead", "select",
    "digest",
];

/// The number of digests in a link. Verifying each one costs a seek.
pub const MAX_DIGESTS: usize = 16;

impl Script {
    /// Parses a script. Names are not checked against a system yet.
    ///
    /// # Errors
    /// The first syntax error, with line, column and a hint.
    pub fn parse(text: &str) -> Result<Script, Diagnostic> {
        if text.len() > MAX_SCRIPT_BYTES {
            return Err(Diagnostic {
                message: text!("the script is larger than 1 MiB"),
                hint: text!("split it into several scripts"),
                ..Diagnostic::default()
            });
        }
        let mut script = Script::default();
        let mut in_transcript = false;
        let text = text.strip_prefix('\u{feff}').unwrap_or(text).replace("\r\n", "\n").replace('\r', "\n");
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

    fn parse_line(&mut self, raw: &str, number: u32) -> Result<(), Wrong> {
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
            "run" => self.statements.push((number, Statement::Run(line.span("a duration, such as 200ms")?))),
            "at" => self.statements.push((number, Statement::At(parse_position(&mut line)?))),
            "settle" => {
                let within = within(&mut line)?;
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
pub fn hint_one_command_per_line(raw: &str, error: Wrong) -> Wrong {
    let is_split = [";", "&&", "||"].iter().any(|separator| raw.contains(separator));
    if is_split { Wrong { hint: text!("write one command per line"), ..error } } else { error }
}

fn parse_position(line: &mut Lexer<'_>) -> Result<Position, Wrong> {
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

fn within(line: &mut Lexer<'_>) -> Result<Span, Wrong> {
    if line.skip("within") { line.span("a duration, such as 200ms") } else { Ok(DEFAULT_TIMEOUT) }
}

fn parse_show(line: &mut Lexer<'_>) -> Result<Statement, Wrong> {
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
fn split_within<'a>(line: &mut Lexer<'a>, is_until: bool) -> Result<(Vec<Word<'a>>, Span), Wrong> {
    let mut words = vec![line.word("a condition")?];
    while !line.is_at_end() {
        if is_until && line.skip("within") {
            return Ok((words, line.span("a duration, such as 200ms")?));
        }
        words.push(line.word("")?);
    }
    Ok((words, DEFAULT_TIMEOUT))
}

impl Condition {
    /// Parses a condition on its own, outside a script.
    ///
    /// # Errors
    /// The syntax error, with its column.
    pub fn from_text(text: &str) -> Result<Condition, Wrong> {
        let mut line = Lexer::new(text);
        let mut words = Vec::new();
        while let Some(word) = line.peek() {
            words.push(word);
            line.word("a condition")?;
        }
        Condition::parse(&line, words)
    }

    fn parse(line: &Lexer<'_>, words: Vec<Word<'_>>) -> Result<Condition, Wrong> {
        // Names are case-insensitive, but labels and results keep their case.
        let lowercase: Vec<String> = words.iter().map(|word| word.text.to_ascii_lowercase()).collect();
        let keeps_case = |index: usize| index > 1 && NodeSelector::looks_like_node(&lowercase[0]);
        let text = |(index, word): (usize, &Word<'_>)| {
            if keeps_case(index) { word.text.to_owned() } else { lowercase[index].clone() }
        };
        let texts: Vec<String> = words.iter().enumerate().map(text).collect();
        let texts: Vec<&str> = texts.iter().map(String::as_str).collect();
        let count = |index: usize| match texts.get(index).map(|text| text.parse::<u32>()) {
            Some(Ok(n)) => Ok(n),
            _ => Err(line.error_at_or_end(words.get(index).copied(), "expected a number", example("expect lost 1"))),
        };
        Ok(match texts.as_slice() {
            [name, verdict @ ("holds" | "violated")] => {
                Condition::Property { name: (*name).to_owned(), holds: *verdict == "holds" }
            }
            [name, "unchecked" | "over"] => Condition::Unchecked { name: (*name).to_owned() },
            ["no", "leader"] => Condition::NoLeader,
            ["leader", node] => Condition::Leader { node: NodeSelector((*node).to_owned()) },
            ["kept", _] => Condition::KeptWrites(count(1)?),
            ["lost", _] => Condition::LostWrites(count(1)?),
            [node, "is", "not", rest @ ..] if NodeSelector::looks_like_node(node) && !rest.is_empty() => {
                Condition::State { node: NodeSelector((*node).to_owned()), label: rest.join(" "), expected: false }
            }
            [node, "is", rest @ ..] if NodeSelector::looks_like_node(node) && !rest.is_empty() => {
                Condition::State { node: NodeSelector((*node).to_owned()), label: rest.join(" "), expected: true }
            }
            [node, "has", rest @ ..] if NodeSelector::looks_like_node(node) => {
                let (expected, rest) = rest.strip_prefix(&["not"]).map_or((true, rest), |rest| (false, rest));
                let [word, upto] = rest else {
                    return Err(line.error_at(
                        words[1],
                        "expected a counter name and a number",
                        example("expect n2 has applied 8"),
                    ));
                };
                let at_least = upto.parse().map_err(|_| {
                    line.error_at(words[texts.len() - 1], "expected a number", example("expect n2 has applied 8"))
                })?;
                Condition::Counter {
                    node: NodeSelector((*node).to_owned()),
                    name: (*word).to_owned(),
                    at_least,
                    expected,
                }
            }
            [client, outcome, rest @ ..] if NodeSelector::looks_like_node(client) => {
                let outcome = match *outcome {
                    "ok" | "done" => ExpectedOutcome::Ok,
                    "failed" | "refused" => ExpectedOutcome::Failed,
                    "indeterminate" | "unknown" => ExpectedOutcome::Indeterminate,
                    "pending" => ExpectedOutcome::Pending,
                    "idle" => ExpectedOutcome::Idle,
                    _ => {
                        let known = ["ok", "failed", "indeterminate", "pending", "idle", "is", "has"];
                        return Err(line.unknown_word(words[1], "outcome", known.into_iter()));
                    }
                };
                let result = (!rest.is_empty()).then(|| rest.join(" "));
                Condition::LastOperation { client: NodeSelector((*client).to_owned()), outcome, result }
            }
            _ => {
                let times =
                    texts.last().and_then(|text| text.strip_prefix(['x', '#'])).and_then(|n| n.parse::<u32>().ok());
                let name = if times.is_some() { texts[..texts.len() - 1].join(" ") } else { texts.join(" ") };
                Condition::Milestone { name, times: times.unwrap_or(1).max(1) }
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn assert_round_trip(line: &str) -> Command {
        let command = Command::parse(&mut Lexer::new(line)).unwrap_or_else(|error| panic!("{line}: {error:?}"));
        assert_eq!(command.to_string(), line);
        command
    }

    #[test]
    fn commands_round_trip() {
        for line in [
            "crash n2",
            "crash n2 power",
            "crash primary torn",
            "crash n2 before Commit",
            "crash n2 power before write",
            "pause n2",
            "pause n2 before Append",
            "crash n2 torn before Append #3",
            "stop n2",
            "restart n2",
            "restart n4 --peers n4 n5",
            "resume n2",
            "isolate n3",
            "rejoin n3",
            "cut n1 n3",
            "cut n1 -> n3",
            "heal n1 -> n3",
            "partition n1 n2 | n3 | c1",
            "heal n1 n2 | n3 | c1",
            "heal",
            "slow n1 n2 20ms",
            "slow n1 -> n2 1.5s",
            "lose n1 n2 30%",
            "duplicate n1 -> n2 100%",
            "bandwidth n1 n2 5000",
            "bandwidth n1 -> n2 off",
            "reset n1 n2",
            "forget n1 n2",
            "drop n1 -> n3 Ack",
            "duplicate n1 -> n3 Ack #2",
            "hold",
            "hold n1 -> n3",
            "release",
            "release n1 n3",
            "deliver n1 -> n3 Ack #2",
            "fire n2 election",
            "persist n2 log",
            "clock n2 +500ms",
            "clock n2 -2s",
            "clock n2 rate -200ppm",
            "slow-disk n2 200ms",
            "disk-error n2",
            "disk-error n2 off",
            "wipe n2",
            "wipe n2 log",
            "c1 put x 1",
            "n2 promote",
            "workload c1 writes every 2s",
            "workload c1 writes every 2s until 30s",
            "workload c1 off",
            "say \"the primary is cut off\"",
        ] {
            assert_round_trip(line);
        }
    }

    #[test]
    fn released_spellings_parse_and_keep_their_fault_names() {
        for (released, current) in [
            ("mend n1 n2", "heal n1 n2"),
            ("mend n1 | n2", "heal n1 | n2"),
            ("double n1 n2 30%", "duplicate n1 n2 30%"),
            ("narrow n1 n2 off", "bandwidth n1 n2 off"),
            ("rest c1", "workload c1 off"),
            ("crash n1", "crash n1"),
        ] {
            assert_eq!(Command::parse(&mut Lexer::new(released)), Ok(assert_round_trip(current)));
            assert_eq!(released.split(' ').next(), Some(assert_round_trip(current).fault_name().as_str()));
        }
        for (released, current) in [
            ("c1 done 1", "c1 ok 1"),
            ("c1 refused", "c1 failed"),
            ("c1 unknown", "c1 indeterminate"),
            ("x over", "x unchecked"),
        ] {
            assert_eq!(Condition::from_text(released).expect(released), Condition::from_text(current).expect(current));
        }
    }

    #[test]
    fn errors_have_a_location_and_a_hint() {
        let cases = [
            ("system x\ncrsh n2", 2, 1, "did you mean `crash`?"),
            ("system x\n  untl ready", 2, 3, "did you mean `until`?"),
            (
                "system x\nslow n1 n2 fast",
                2,
                12,
                "use a number and a unit (us, ms, s, min or h), such as 200ms or 1.5s",
            ),
            ("system x\nkill n2", 2, 1, "use `crash n2`, or `crash n2 power` for a power loss"),
            ("system x\ncrash n1; run 5s", 2, 7, "write one command per line"),
            ("crash n1", 1, 1, "for example: system raft"),
            ("system x\ncut n1", 2, 7, ""),
            ("system x\nrestart n1 now", 2, 12, "write one command per line"),
            ("system x\nlose n1 n2 101%", 2, 12, "use an integer from 0% to 100%"),
            ("system x\npartition n1 n2", 2, 16, "for example: partition n1 n2 | n3"),
            ("system x\nexpect c1 faild", 2, 11, "did you mean `failed`?"),
            ("system x\nexpect n2 has applied", 2, 11, "for example: expect n2 has applied 8"),
            ("system x\nuntil n2 has not applied all", 2, 26, "for example: expect n2 has applied 8"),
            ("system x\npartition n1 n2 | n2 n3", 2, 19, "list each node once"),
            ("system x\nmend n1 n2 | n2", 2, 14, "list each node once"),
            ("system x\nslow n1 n2 18446744073709551615us", 2, 12, "the maximum is 24000h (1000 days)"),
            ("system x\nclock n1 -1440001min", 2, 10, "the maximum is 24000h (1000 days)"),
            (&format!("system x\ndigest{}", " 0f0f".repeat(17)), 2, 88, "copy the whole link again"),
        ];
        for (text, line, column, hint) in cases {
            let error = Script::parse(text).expect_err(text);
            assert_eq!((error.line, error.column, error.hint.as_str()), (line, column, hint), "{text}: {error:?}");
        }
    }

    #[test]
    fn a_script_keeps_its_source_and_its_transcript() {
        let text = "# Title\n# more\nsystem x\nseed 7\nat 2.5s #3\ncrash n1\n---\nn1 down\n";
        let script = Script::parse(text).expect("reads");
        assert_eq!((script.title.as_str(), script.seed), ("Title", Some(7)));
        assert_eq!(script.statements.len(), 2);
        assert_eq!(format!("{}---\n{}", script.source, script.transcript), text);
    }
}
