//! Why something is as it is: what stands in the way now, and what each mend would bring.

use serde::{Deserialize, Serialize};
use sim::{NodeId, OperationId, Span, Time};
use text::Text;

use crate::Sentence;
use crate::frame::Position;

/// Something that cannot be had, whatever time passes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outage {
    /// `leader`, `an answer to put x 1`
    pub what: Text,
    /// Who misses it; all, if nobody is named.
    pub who: Option<NodeId>,
    /// `n1 and n2 are enough, but cannot talk; n3 is down`
    pub reason: Text,
    /// Both in a sentence.
    pub says: Text,
}

/// A fault that lasts, and what its end would bring.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Prospect {
    /// `The link of n1 and n2 is cut`
    pub fault: Text,
    /// The line that ends it: `mend n1 n2`.
    pub line: String,
    pub brings: Brings,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Brings {
    /// What was missing is there after so long.
    This { what: Text, after: Span },
    /// It is still missing, for this reason.
    Nothing { reason: Text },
}

/// What somebody wants to know the cause of, in a run up to an instant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Inquiry {
    pub script: String,
    /// Where it is asked; without an instant, at the script's end.
    pub at: Option<Position>,
    pub question: Question,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Question {
    /// Whatever strikes most.
    Anything,
    /// Who leads, or why nobody does.
    Service,
    /// Why a node stands as it does.
    Node(NodeId),
    /// What became of an operation, or did not.
    Operation(OperationId),
    /// The same of a client's last one by then.
    Last(NodeId),
    /// Why a promise is broken, by its name.
    Claim(String),
    /// An entry of the trace.
    Event(u32),
}

/// A cause, proven by runs without it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// Of whom the fact is said, where it does not say so itself: `n2`.
    pub about: String,
    /// What is so: `n4 leads`.
    pub fact: Text,
    /// What a person would name as its cause: a known mistake alone, or what was done last.
    pub because: Vec<Cause>,
    /// Back to what somebody did, set or switched on; five sentences at most.
    pub story: Vec<Sentence>,
    /// What is missing, and since when.
    pub lacks: Vec<Lack>,
    /// What decides comes first.
    pub proofs: Vec<Proof>,
    /// Runs that were made, of so many.
    pub runs: u32,
    pub of: u32,
    /// A scenario that tells the same story at leisure: its name and its title.
    pub told_by: Option<(String, Text)>,
}

impl Answer {
    /// What is so, as a sentence begins; the colon is the language's.
    pub fn headline(&self, colon: &str) -> String {
        if self.about.is_empty() { capital(&self.fact) } else { format!("{}{colon}{}", self.about, self.fact) }
    }

    /// Fact and cause in a sentence.
    pub fn cause(&self) -> String {
        let fact = self.headline(": ");
        let causes: Vec<String> = self.because.iter().map(|cause| clause(&cause.words)).collect();
        match self.because.first() {
            Some(first) if first.kind == Kind::Mistake => {
                format!("{fact}, because of a seeded bug: {}.", first.words)
            }
            Some(_) => format!("{fact}, because {}.", causes.join(", and ")),
            None => format!("{}.", fact.trim_end_matches('.')),
        }
    }
}

/// As a sentence begins; names of nodes stay as they are.
pub fn capital(words: &str) -> String {
    let first = words.split(|letter: char| !letter.is_alphanumeric()).next().unwrap_or_default();
    let mut letters = words.chars();
    match letters.next() {
        Some(letter) if first.len() > 1 && !first.ends_with(|last: char| last.is_ascii_digit()) => {
            format!("{}{}", letter.to_uppercase(), letters.as_str())
        }
        _ => words.to_owned(),
    }
}

/// A sentence that goes on behind another: `the link of n1 and n2 is cut`.
pub fn clause(sentence: &str) -> String {
    for opening in ["The ", "All ", "Everything "] {
        if let Some(rest) = sentence.strip_prefix(opening) {
            return format!("{}{rest}", opening.to_lowercase());
        }
    }
    sentence.to_owned()
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lack {
    pub says: Text,
    pub since: Time,
}

/// The same run without something.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proof {
    /// One thing, or several that decide only together.
    pub without: Vec<Cause>,
    /// The whole counterfactual, without a full stop: `If n3 had not been isolated at 4s, n1 would still be the leader`.
    pub says: Text,
    /// `n1 would still be the leader`
    pub comes_to: Text,
    pub decides: bool,
}

/// Something that was done, set or switched on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cause {
    /// `the link of n1 and n2 is cut`
    pub words: Text,
    /// As a script has it: `cut n1 n2`, `flaw vote_by_id`.
    pub line: String,
    pub kind: Kind,
    pub at: Option<Time>,
    pub undo: Undo,
}

/// By which a person would rather name it, the first before the last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Kind {
    /// A flaw that was switched on.
    Mistake,
    /// Something was broken, or an operator said what to do.
    Deed,
    /// An option is not as usual.
    Setting,
    Request,
    /// A fault was ended.
    Relief,
    /// A script let something happen that would have happened anyhow.
    Staging,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Undo {
    /// An entry of the schedule, by its place, is left out.
    Entry(u32),
    /// This is set instead: `flaw vote_by_id off`.
    Setting(String),
}
