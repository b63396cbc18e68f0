//! The queries and explanations of "Why?".

use serde::{Deserialize, Serialize};
use sim::{NodeId, OperationId, Time};
use text::Text;

use crate::Sentence;
use crate::frame::Position;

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
    /// Explains a failed `expect`, or else the status sentence's topic. Without one, acts as [`Question::Outcome`].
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
    /// Explains the run as a whole: a failed `expect`, the most serious failure, or the result of the faults.
    Outcome,
}

/// The causes of a fact, as tested by re-running the same seed without each candidate.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Explanation {
    /// The node that `fact` is about, if `fact` does not name it; otherwise empty.
    pub subject: String,
    /// For example `n4 is the leader`.
    pub fact: Text,
    /// How a failure ends if the run continues, provided that it ends soon.
    pub outlook: Option<Text>,
    /// Whether `fact` is a failed check or an outage that would end a little later.
    pub is_temporary: bool,
    /// The main causes among the decisive ones: a seeded bug, or else the latest faults and the options.
    pub causes: Vec<Cause>,
    /// The events that led from the causes to the fact, in at most five sentences.
    pub narrative: Vec<Sentence>,
    /// The story of the latest fault among the causes, up to the fact. Empty if there is none.
    pub steps: Vec<crate::story::StoryStep>,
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
    /// The step that names the mechanism.
    pub fn mechanism(&self) -> Option<&Text> {
        self.steps.iter().find(|step| step.is_reason).map(|step| &step.text)
    }

    /// The fact as a capitalized sentence, or prefixed with its subject. `colon` depends on the language.
    pub fn headline(&self, colon: &str) -> String {
        if self.subject.is_empty() { capitalize(&self.fact) } else { format!("{}{colon}{}", self.subject, self.fact) }
    }

    pub fn counterfactuals_with(&self, influence: Influence) -> impl Iterator<Item = &Counterfactual> {
        self.counterfactuals.iter().filter(move |counterfactual| counterfactual.influence == influence)
    }

    /// The fact and its main causes in one English sentence.
    pub fn summary(&self) -> String {
        let fact = self.headline(": ");
        let causes: Vec<String> = self.causes.iter().map(|cause| to_clause(&cause.description)).collect();
        match self.causes.first() {
            Some(first) if first.kind == CauseKind::SeededBug => {
                format!("{fact}, because of a seeded bug: {}.", first.description)
            }
            Some(_) if self.is_temporary => {
                format!("{fact}. This is temporary, and happens because {}.", causes.join(", and "))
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
    pub influence: Influence,
}

/// How some causes bear on a fact. Ordered from the strongest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Influence {
    /// Without them, the fact is different.
    Decisive,
    /// Without them, the same happens later.
    Timing,
    None,
}

/// A candidate cause: a command, an option or a seeded bug.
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
    /// A switch that is at its default. Removing this cause flips it.
    Default,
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
