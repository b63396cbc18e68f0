//! Messages. All travel over connections, so they arrive in order and are lost only with the connection.

use std::fmt;
use std::sync::Arc;

use machines::bank::{Account, Step, Transaction};
use sim::{NodeId, Unhashed};
use text::Inspect;

use super::reason::AbortReason;

/// A transaction id. Clients take ids round-robin, so they are globally unique.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TxId(pub u32);

/// The result of a read: the account, its balance and its version.
pub type Reading = (Account, i64, u32);

/// The phase up to which the client currently lets its transaction run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Inspect)]
pub enum Goal {
    /// Execute and hold the locks.
    Work,
    /// Run phase one.
    Prepare,
    Commit,
}

/// A message between servers, or between a client and its coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Message {
    /// Client to coordinator.
    Begin {
        tx: TxId,
        number: u64,
        order: Transaction,
        goal: Goal,
    },
    /// Coordinator to participant: lock these accounts and compute the changes. It repeats the steps of any earlier
    /// `Work`. If `is_open`, the participant then waits for `Prepare` until the transaction timeout.
    Work {
        tx: TxId,
        steps: Arc<[(Account, Step)]>,
        is_open: bool,
    },
    /// Participant to coordinator: the work is executed.
    Done {
        tx: TxId,
        steps: Unhashed<u32>,
        readings: Vec<Reading>,
    },
    /// Coordinator to participant: phase one. `writers` are the peers to ask in the termination protocol.
    Prepare {
        tx: TxId,
        writers: Arc<[NodeId]>,
    },
    Vote {
        tx: TxId,
        vote: Ballot,
    },
    /// Coordinator to participant: phase two. Also the response to an `Inquiry`.
    Decision {
        tx: TxId,
        commit: bool,
    },
    /// Participant to coordinator: the commit is durable.
    Ack {
        tx: TxId,
    },
    /// Participant to coordinator: its outcome, `commit`, differs from the decision.
    Heuristic {
        tx: TxId,
        commit: bool,
    },
    /// In-doubt participant to its coordinator or a peer: asks for the outcome.
    Inquiry {
        tx: TxId,
        coordinator: NodeId,
    },
    /// The response to an `Inquiry` from a peer that does not know the outcome either. To a client: the result of a
    /// one-phase commit was lost.
    Unknown {
        tx: TxId,
    },
    /// Coordinator to client: the work is executed, and the transaction stays open.
    WorkResult {
        number: u64,
        readings: Vec<Reading>,
    },
    /// Client to coordinator: prepare or commit the open transaction.
    Proceed {
        tx: TxId,
        goal: Goal,
    },
    /// Client to coordinator.
    Rollback {
        tx: TxId,
    },
    /// Coordinator to client: the transaction committed or aborted.
    Outcome {
        number: u64,
        outcome: Result<Vec<Reading>, AbortReason>,
    },
    /// Coordinator to the only participant: decide alone. The response is `Ack` or a no vote.
    CommitOnePhase {
        tx: TxId,
    },
}

/// A participant's vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Ballot {
    Yes,
    No(AbortReason),
    /// The participant has no changes and skips phase two.
    ReadOnly,
}

pub const MESSAGES: &[&str] = &[
    "BEGIN",
    "WORK",
    "DONE",
    "PREPARE",
    "VOTE",
    "DECISION",
    "ACK",
    "INQUIRY",
    "UNKNOWN",
    "OUTCOME",
    "HEURISTIC",
    "RESULT",
    "PROCEED",
    "ROLLBACK",
    "COMMIT",
];

impl Message {
    pub fn kind(&self) -> u8 {
        match self {
            Message::Begin { .. } => 0,
            Message::Work { .. } => 1,
            Message::Done { .. } => 2,
            Message::Prepare { .. } => 3,
            Message::Vote { .. } => 4,
            Message::Decision { .. } => 5,
            Message::Ack { .. } => 6,
            Message::Inquiry { .. } => 7,
            Message::Unknown { .. } => 8,
            Message::Outcome { .. } => 9,
            Message::Heuristic { .. } => 10,
            Message::WorkResult { .. } => 11,
            Message::Proceed { .. } => 12,
            Message::Rollback { .. } => 13,
            Message::CommitOnePhase { .. } => 14,
        }
    }

    /// Returns the simulated size in bytes.
    pub fn size(&self) -> u32 {
        let body = match self {
            Message::Work { steps, .. } => 12 * steps.len(),
            Message::Done { readings, .. }
            | Message::WorkResult { readings, .. }
            | Message::Outcome { outcome: Ok(readings), .. } => 16 * readings.len(),
            Message::Prepare { writers, .. } => 2 * writers.len(),
            Message::Begin { order, .. } => order.to_string().len(),
            _ => 0,
        };
        48 + body as u32
    }
}

text::inspect_as_display!(TxId);

impl fmt::Display for TxId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "tx{}", self.0)
    }
}
