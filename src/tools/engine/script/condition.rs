//! The conditions of `until` and `expect`, and their parser.

use worker_api::Diagnostic;

use crate::command::NodeSelector;
use crate::lexer::{Lexer, Word, example};

/// The first words of the milestones that read like another condition: `startup failed` like the outcome of a role's
/// operation, and `handed over` like the released spelling of `unchecked`.
const AMBIGUOUS_MILESTONES: &[&str] = &["handed", "member", "startup"];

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
    /// The run shows this known problem of the product now.
    KnownProblem {
        name: String,
    },
    /// Whether a node is in the state that `label` names equals `expected`. For a zone, this must hold of every member.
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

impl Condition {
    /// Parses a condition on its own, outside a script.
    ///
    /// # Errors
    /// The syntax error, with its column.
    pub fn from_text(text: &str) -> Result<Condition, Diagnostic> {
        let mut line = Lexer::new(text);
        let mut words = Vec::new();
        while let Some(word) = line.peek() {
            words.push(word);
            line.word("a condition")?;
        }
        Condition::parse(&line, words)
    }

    pub(super) fn parse(line: &Lexer<'_>, words: Vec<Word<'_>>) -> Result<Condition, Diagnostic> {
        // Names are case-insensitive, but labels and results keep their case.
        let lowercase: Vec<String> = words.iter().map(|word| word.text.to_ascii_lowercase()).collect();
        let verb = lowercase.get(1).map_or("", String::as_str);
        // `a has applied 8` is about a zone, but `server has a vote` is a milestone.
        let is_about_nodes = match verb {
            "is" | "ok" | "indeterminate" | "pending" | "idle" => true,
            "has" => lowercase.last().is_some_and(|last| last.parse::<u64>().is_ok()),
            "failed" => !AMBIGUOUS_MILESTONES.contains(&lowercase[0].as_str()),
            _ => false,
        };
        let names_nodes =
            |name: &str| NodeSelector::looks_like_node(name) || is_about_nodes && NodeSelector::may_be_role(name);
        let is_keyword =
            |index: usize| index < 2 || verb == "has" || verb == "is" && index == 2 && lowercase[2] == "not";
        let keeps_case = |index: usize| !is_keyword(index) && names_nodes(&lowercase[0]);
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
            [name, "unchecked" | "over"] if !AMBIGUOUS_MILESTONES.contains(name) => {
                Condition::Unchecked { name: (*name).to_owned() }
            }
            ["known", "problem", name] => Condition::KnownProblem { name: (*name).to_owned() },
            ["no", "leader"] => Condition::NoLeader,
            ["leader", node] => Condition::Leader { node: NodeSelector((*node).to_owned()) },
            ["kept", _] => Condition::KeptWrites(count(1)?),
            ["lost", _] => Condition::LostWrites(count(1)?),
            [node, "is", "not", rest @ ..] if names_nodes(node) && !rest.is_empty() => {
                Condition::State { node: NodeSelector((*node).to_owned()), label: rest.join(" "), expected: false }
            }
            [node, "is", rest @ ..] if names_nodes(node) && !rest.is_empty() => {
                Condition::State { node: NodeSelector((*node).to_owned()), label: rest.join(" "), expected: true }
            }
            [node, "has", rest @ ..] if names_nodes(node) => {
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
            [client, outcome, rest @ ..] if names_nodes(client) => {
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
