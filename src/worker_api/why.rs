//! Outages, the effect of healing each fault, and the queries and explanations of "Why?".

use serde::{Deserialize, Serialize};
use sim::{NodeId, OperationId, Span, Time};
use text::Text;

use crate::Sentence;
use crate::frame::Position;

/// Something that stays unavailable until a fault is healed, however much time passes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outage {
    /// The unavailable thing, such as `leader`.
    pub missing: Text,
    /// The node that waits for it; `None` if the whole cluster is affected.
    pub waiter: Option<NodeId>,
    /// For example `n1 and n2 would be a quorum but cannot reach each other; n3 is down`.
    pub reason: Text,
    /// `missing` and `reason` as one sentence.
    pub description: Text,
}

/// An active fault, and the simulated effect of healing it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WhatIf {
    /// For example `The link between n1 and n2 is cut`.
    pub fault: Text,
    /// The script line that heals it: `heal n1 n2`.
    pub heal_command: String,
    pub outcome: HealOutcome,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum HealOutcome {
    /// The outage ends after this time.
    Recovers { restored: Text, after: Span },
    /// The outage continues, for this reason.
    StillUnavailable { reason: Text },
}

/// A request to explain a fact about a script's run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WhyRequest {
    pub script: String,
    /// The position that the question is about; `None` means the end of the script.
    pub at: Option<Position>,
    pub question: Question,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Question {
    /// The most notable fact: a violation, else a lost write, an outage or an unsuccessful operation.
    MostNotable,
    /// Why this node is the leader, or why there is none.
    Service,
    /// Why a node is in its current state.
    Node(NodeId),
    /// Why an operation had its result, or has none.
    Operation(OperationId),
    /// The same for a client's latest operation.
    LastOperation(NodeId),
    /// Why the property with this name is violated.
    Property(String),
    /// Why the trace entry with this number occurred.
    Event(u32),
}

/// The causes of a fact, as tested by re-running the same seed without each candidate.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Explanation {
    /// The node that `fact` is about, if `fact` does not name it; otherwise empty.
    pub subject: String,
    /// For example `n4 is the leader`.
    pub fact: Text,
    /// The main causes: the decisive ones of the highest-ranked [`CauseKind`], and of those the latest.
    pub causes: Vec<Cause>,
    /// The events that led from the causes to the fact, in at most five sentences.
    pub narrative: Vec<Sentence>,
    pub blockers: Vec<Blocker>,
    /// One per re-run, the decisive ones first.
    pub counterfactuals: Vec<Counterfactual>,
    /// The number of re-runs so far. `total_runs` is the planned number.
    pub runs: u32,
    pub total_runs: u32,
    /// A scenario that shows the same effect, as (name, title).
    pub related_scenario: Option<(String, Text)>,
}

impl Explanation {
    /// The fact as a capitalized sentence, or prefixed with its subject. `colon` depends on the language.
    pub fn headline(&self, colon: &str) -> String {
        if self.subject.is_empty() { capitalize(&self.fact) } else { format!("{}{colon}{}", self.subject, self.fact) }
    }

    /// The fact and its main causes in one English sentence.
    pub fn summary(&self) -> String {
        let fact = self.headline(": ");
        let causes: Vec<String> = self.causes.iter().map(|cause| to_clause(&cause.description)).collect();
        match self.causes.first() {
            Some(first) if first.kind == CauseKind::SeededBug => {
                format!("{fact}, because of a seeded bug: {}.", first.description)
            }
            Some(_) => format!("{fact}, because {}.", causes.join(", and ")),
            None => format!("{}.", fact.trim_end_matches('.')),
        }
    }
}

/// Capitalizes a sentence, unless it starts with a node name or a single letter.
pub fn capitalize(sentence: &str) -> String {
    let first = sentence.split(|letter: char| !letter.is_alphanumeric()).next().unwrap_or_default();
    let mut letters = sentence.chars();
    match letters.next() {
        Some(letter) if first.len() > 1 && !first.ends_with(|last: char| last.is_ascii_digit()) => {
            format!("{}{}", letter.to_uppercase(), letters.as_str())
        }
        _ => sentence.to_owned(),
    }
}

/// Turns a sentence into a subordinate clause: `the link between n1 and n2 is cut`.
pub fn to_clause(sentence: &str) -> String {
    for opening in ["The ", "All ", "Everything "] {
        if let Some(rest) = sentence.strip_prefix(opening) {
            return format!("{}{rest}", opening.to_lowercase());
        }
    }
    sentence.to_owned()
}

/// An outage or a wait that is relevant to the fact, and since when it has lasted without interruption.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Blocker {
    pub description: Text,
    pub since: Time,
}

/// The result of a re-run without some causes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Counterfactual {
    /// One cause, or several that are decisive only together.
    pub without: Vec<Cause>,
    /// The whole counterfactual, without a full stop:
    /// `If n3 had not been isolated at 4s, n1 would still be the leader`.
    pub description: Text,
    /// The main clause alone: `n1 would still be the leader`.
    pub outcome: Text,
    /// Whether the fact is different in the re-run.
    pub is_decisive: bool,
}

/// A candidate cause: a command, a non-default option or a seeded bug.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cause {
    /// For example `The link between n1 and n2 is cut`.
    pub description: Text,
    /// The script line: `cut n1 n2`, `flaw vote_by_id`.
    pub line: String,
    pub kind: CauseKind,
    pub at: Option<Time>,
    pub undo: Removal,
}

/// Ordered by rank: an explanation prefers causes of an earlier kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum CauseKind {
    SeededBug,
    /// A fault or an operator command.
    Action,
    /// An option with a non-default value.
    Setting,
    Request,
    /// A command that healed a fault.
    Recovery,
    /// A command that triggered an event that would have happened anyway, such as `fire`.
    Scheduling,
}

/// How to remove a cause from a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Removal {
    /// Omit the schedule entry with this index.
    Entry(u32),
    /// Apply this setting line: `flaw vote_by_id off`.
    Setting(String),
}
