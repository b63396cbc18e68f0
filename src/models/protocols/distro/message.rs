//! Messages between servers.

use super::{ClientData, ClientId};

/// A client's replicated state (`ClientSyncData`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct SyncData<D> {
    pub id: ClientId,
    pub revision: u64,
    /// Whether its responsible server is chosen by hash.
    pub is_hashed: bool,
    pub data: D,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Message<D> {
    /// A client's complete data.
    Change {
        call: u64,
        copy: SyncData<D>,
    },
    /// A client was removed.
    Delete {
        call: u64,
        id: ClientId,
    },
    Ack {
        call: u64,
    },
    /// The revisions of the clients for which the sender is responsible.
    Verify {
        revisions: Vec<(ClientId, u64)>,
    },
    /// The clients that the sender lacks or has with another revision.
    Verified {
        mismatched: Vec<ClientId>,
    },
    SnapshotRequest,
    Snapshot {
        copies: Vec<SyncData<D>>,
    },
    /// A member report, which doubles as a health check.
    Report,
    ReportAck,
}

pub const MESSAGES: [&str; 9] =
    ["Change", "Delete", "Ack", "Verify", "Verified", "SnapshotRequest", "Snapshot", "Report", "ReportAck"];

impl<D: ClientData> Message<D> {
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

    /// Whether this is periodic traffic that changes nothing.
    pub fn is_routine(&self) -> bool {
        match self {
            Message::Verify { .. } | Message::Report | Message::ReportAck => true,
            Message::Verified { mismatched } => mismatched.is_empty(),
            _ => false,
        }
    }
}
