//! Why a transaction aborts.

use std::hash::{Hash, Hasher};

use text::Inspect;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Inspect)]
pub enum Reason {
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
}

impl Reason {
    /// The message shown to users.
    pub fn words(self) -> &'static str {
        match self {
            Reason::InsufficientFunds => "insufficient funds",
            Reason::RolledBack => "rolled back",
            Reason::ClientDisconnected => "client disconnected",
            Reason::VoteTimeout => "timed out waiting for votes",
            Reason::AbortedByOperator => "aborted by the operator",
            Reason::ParticipantDisconnected => "a participant disconnected before voting",
            Reason::TerminationProtocol => "aborted by the termination protocol",
            Reason::WorkLost => "a participant lost its uncommitted changes",
            Reason::VotedNo => "a participant was told to vote no",
            Reason::LockWaitTimeout => "lock wait timeout",
            Reason::PrepareTimeout => "a participant timed out waiting for PREPARE",
        }
    }
}

/// Hashes fixed strings, which are never shown: the fingerprints in released links depend on them.
impl Hash for Reason {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let key = match self {
            Reason::InsufficientFunds => "there is not enough money",
            Reason::RolledBack => "it was rolled back",
            Reason::ClientDisconnected => "its client was lost",
            Reason::VoteTimeout => "not every vote came in time",
            Reason::AbortedByOperator => "the coordinator gave up",
            Reason::ParticipantDisconnected => "a participant was lost before it voted",
            Reason::TerminationProtocol => "a participant in doubt asked before the others had promised",
            Reason::WorkLost => "a participant has lost its work",
            Reason::VotedNo => "a participant was told to vote no",
            Reason::LockWaitTimeout => "a lock did not come free in time",
            Reason::PrepareTimeout => "a participant was not asked to vote in time",
        };
        key.hash(state);
    }
}
