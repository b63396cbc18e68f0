//! The result of a check, as plain data for display.

use serde::{Deserialize, Serialize};
use text::Text;

/// The position of a call or return in a history; both are numbered in one sequence.
pub type EventNumber = u32;

/// Whether a history satisfies a consistency model.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Verdict {
    Holds,
    Violated,
    /// The check was cancelled, or ran out of memory.
    Unknown,
}

/// A verdict with its evidence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CheckReport {
    pub verdict: Verdict,
    /// The number of configurations explored. A configuration is a set of linearized operations and the resulting state.
    pub explored: u64,
    /// A valid order of operation indexes for each independent partition (such as a key) that has one.
    pub orders: Vec<Vec<u32>>,
    /// Set exactly if the verdict is [`Verdict::Violated`].
    pub violation: Option<HistoryViolation>,
}

/// The reason why a history has no valid order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HistoryViolation {
    /// The operation that cannot be linearized: no order of the earlier operations allows its output.
    pub operation: u32,
    /// The length in events of an invalid prefix, which ends with this operation's return.
    pub prefix: EventNumber,
    /// Whether `prefix` is known to be minimal. Minimizing may be too expensive for queues, transactions, key-value
    /// stores and indeterminate operations; the prefix then ends where the search failed.
    pub is_shortest: bool,
    /// The longest valid orders without this operation, longest first. They are followed by the longest order that
    /// includes each operation that was still pending.
    pub partial_orders: Vec<Vec<u32>>,
    /// Set if the violation is a known anomaly of a set or list.
    pub anomaly: Option<Anomaly>,
}

/// An explanation of why the failing operation contradicts the earlier ones.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Conflict {
    /// Sentences that cite operations by their position in the file.
    pub messages: Vec<Text>,
    /// The indexes of the cited operations.
    pub operations: Vec<u32>,
    /// For each message, the operation that it cites.
    pub citations: Vec<Option<Citation>>,
}

/// A message of a [`Conflict`], prepared for a link to the operation that it cites.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Citation {
    pub operation: u32,
    /// The message with [`Citation::PLACEHOLDER`] instead of the operation's position.
    pub message: Text,
}

impl Citation {
    /// Unicode's object replacement character.
    pub const PLACEHOLDER: char = '\u{fffc}';
}

/// A group of mutually contradictory operations, with its established name, such as `G1c`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Anomaly {
    pub name: Text,
    pub steps: Vec<AnomalyStep>,
}

impl Anomaly {
    pub fn new(name: Text, steps: impl IntoIterator<Item = (u32, Text)>) -> Anomaly {
        let steps = steps.into_iter().map(|(operation, description)| AnomalyStep { operation, description });
        Anomaly { name, steps: steps.collect() }
    }
}

/// An operation's role in an anomaly. In a cycle, the description is that of the edge to the next operation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnomalyStep {
    pub operation: u32,
    pub description: Text,
}
