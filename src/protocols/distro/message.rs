//! What servers say to each other of clients.

use super::{Datum, Id};

/// A client as it travels.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Copy<D> {
    pub id: Id,
    pub revision: u64,
    /// It has no connection, and whoever the hash names answers for it.
    pub is_hashed: bool,
    pub data: D,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Message<D> {
    /// All that a client publishes.
    Change {
        call: u64,
        copy: Copy<D>,
    },
    /// A client is gone.
    Delete {
        call: u64,
        id: Id,
    },
    Ack {
        call: u64,
    },
    /// So I have my clients.
    Verify {
        revisions: Vec<(Id, u64)>,
    },
    /// These I have otherwise, or not at all; or all is well.
    Verified {
        mismatched: Vec<Id>,
    },
    /// What do you know?
    SnapshotRequest,
    Snapshot {
        copies: Vec<Copy<D>>,
    },
    /// I am there.
    Report,
    ReportAck,
}

pub const MESSAGES: [&str; 9] =
    ["Change", "Delete", "Ack", "Verify", "Verified", "SnapshotRequest", "Snapshot", "Report", "ReportAck"];

impl<D: Datum> Message<D> {
    pub fn kind(&self) -> u8 {
        match self {
            Message::Change { .. } => 0,
            Message::Delete { .. } => 1,
            Message::Ack { .. } => 2,
            Message::Verify { .. } => 3,
            Message::Verified { .. } => 4,
            Message::SnapshotRequest => 5,
            Message::Snapshot { .. } => 6,
            Message::Report => 7,
            Message::ReportAck => 8,
        }
    }

    pub fn size(&self) -> u32 {
        64 + match self {
            Message::Verify { revisions } => 32 * revisions.len() as u32,
            Message::Snapshot { copies } => 128 * copies.len() as u32,
            _ => 0,
        }
    }

    /// What is said all the time, and changes nothing as long as all is well.
    pub fn is_routine(&self) -> bool {
        match self {
            Message::Verify { .. } | Message::Report | Message::ReportAck => true,
            Message::Verified { mismatched } => mismatched.is_empty(),
            _ => false,
        }
    }
}
