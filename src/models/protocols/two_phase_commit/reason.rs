//! Reasons for an abort.

use std::hash::{Hash, Hasher};

use text::Inspect;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Inspect)]
pub enum AbortReason {
    InsufficientFunds,
    RolledBack,
    ClientDisconnected,
    VoteTimeout,
    AbortedByOperator,
    ParticipantDisconnected,
    TerminationProtocol,
    WorkLost,
    VotedNo,
    LockWaitTimeout,
    PrepareTimeout,
    TransactionTimeout,
}

impl AbortReason {
    /// Returns the message shown to users.
    pub fn message(self) -> &'static str {
        match self {
            AbortReason::InsufficientFunds => "insufficient funds",
            AbortReason::RolledBack => "rolled back",
            AbortReason::ClientDisconnected => "client disconnected",
            AbortReason::VoteTimeout => "timed out waiting for votes",
            AbortReason::AbortedByOperator => "aborted by the operator",
            AbortReason::ParticipantDisconnected => "a participant disconnected before voting",
            AbortReason::TerminationProtocol => "aborted by the termination protocol",
            AbortReason::WorkLost => "a participant lost its uncommitted changes",
            AbortReason::VotedNo => "a participant was told to vote no",
            AbortReason::LockWaitTimeout => "lock wait timeout",
            AbortReason::PrepareTimeout => "a participant timed out waiting for PREPARE",
            AbortReason::TransactionTimeout => "transaction timeout",
        }
    }
}

/// Hashes fixed strings, which are never shown: the fingerprints in released links depend on them.
impl Hash for AbortReason {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let key = match self {
            AbortReason::InsufficientFunds => "there is not enough money",
            AbortReason::RolledBack => "it was rolled back",
            AbortReason::ClientDisconnected => "its client was lost",
            AbortReason::VoteTimeout => "not every vote came in time",
            AbortReason::AbortedByOperator => "the coordinator gave up",
            AbortReason::ParticipantDisconnected => "a participant was lost before it voted",
            AbortReason::TerminationProtocol => "a participant in doubt asked before the others had promised",
            AbortReason::WorkLost => "a participant has lost its work",
            AbortReason::VotedNo => "a participant was told to vote no",
            AbortReason::LockWaitTimeout => "a lock did not come free in time",
            AbortReason::PrepareTimeout => "a participant was not asked to vote in time",
            AbortReason::TransactionTimeout => "transaction timeout",
        };
        key.hash(state);
    }
}
