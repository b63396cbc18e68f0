//! Messages. All travel over connections, so they arrive in order and are lost only with the connection.

use std::sync::Arc;

use machines::key_value::{Op, Response};
use sim::NodeId;
use text::Inspect;

use super::log::{Entry, EpochRun, Position};
use super::reason::Reason;

/// A message between servers, or between a client and a server. `promotion` is the sender's epoch.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Message {
    /// Primary to a newly connected server: starts the handshake.
    Lead { promotion: u64 },
    /// Backup to primary: its log as runs. It cannot truncate below `floor`, the index of its own snapshot.
    Join { promotion: u64, runs: Vec<EpochRun>, floor: u64 },
    /// Primary to backup: the entries after `previous`, and the commit index. The first `Append` after a `Join` also
    /// makes the backup truncate its log after `previous`.
    Append { promotion: u64, previous: Position, entries: Vec<Entry>, committed: u64 },
    /// Backup to primary: more entries are flushed.
    Ack { promotion: u64, progress: BackupProgress },
    /// Primary to backup: a heartbeat with the commit index.
    Heartbeat { promotion: u64, committed: u64 },
    /// Backup to primary: the heartbeat response, with the applied index.
    HeartbeatAck { promotion: u64, applied: u64 },
    /// To a primary with a stale epoch: the newer epoch and its primary.
    Superseded { by: u64, primary: Option<NodeId> },
    /// Primary to backup: a snapshot chunk. The next is sent once this one is acknowledged.
    Chunk { promotion: u64, part: SnapshotChunk },
    /// Backup to primary: the snapshot has been received up to this byte offset.
    ChunkAck { promotion: u64, upto: u32 },
    /// Client to server. `session_position` is the newest position that the client has seen; zero without sessions.
    Request { number: u64, op: Op, session_position: Position },
    /// Client to server: stop waiting and respond now.
    Cancel { number: u64 },
    /// Server to client.
    Reply { number: u64, reply: Reply },
}

/// A backup's progress in its primary's log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct BackupProgress {
    /// The last index received and written.
    pub written: u64,
    /// The last index flushed to disk.
    pub flushed: u64,
    /// The last index applied to the state machine.
    pub applied: u64,
}

/// A chunk of a snapshot. It identifies the whole snapshot, so chunks of different snapshots cannot be mixed up.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
#[inspect(name = "Part")]
pub struct SnapshotChunk {
    pub runs: Vec<EpochRun>,
    pub offset: u32,
    pub bytes: Arc<[u8]>,
    /// The length and checksum of the whole snapshot.
    pub length: u32,
    pub checksum: u64,
}

/// A server's response to a request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Reply {
    /// The operation was applied; `at` is the state machine's position at that time.
    Done { answer: Response, at: Position },
    /// Like `Done`, but the wait for backups was cancelled, so the write may have only one replica.
    DoneWithWarning { answer: Response, at: Position },
    /// The server is a backup. `primary` is its primary, if it knows one.
    Redirect { primary: Option<NodeId> },
    /// The operation was not applied and never will be.
    Refused(Reason),
    /// The write is in a log, and may or may not survive.
    Indeterminate(Reason),
    /// This server will never reach the client's session position.
    SessionLost,
}

pub const MESSAGES: &[&str] = &[
    "LEAD",
    "JOIN",
    "APPEND",
    "ACK",
    "HEARTBEAT",
    "HEARTBEAT_ACK",
    "SUPERSEDED",
    "CHUNK",
    "CHUNK_ACK",
    "REQUEST",
    "REPLY",
    "CANCEL",
];

impl Message {
    pub fn kind(&self) -> u8 {
        match self {
            Message::Lead { .. } => 0,
            Message::Join { .. } => 1,
            Message::Append { .. } => 2,
            Message::Ack { .. } => 3,
            Message::Heartbeat { .. } => 4,
            Message::HeartbeatAck { .. } => 5,
            Message::Superseded { .. } => 6,
            Message::Chunk { .. } => 7,
            Message::ChunkAck { .. } => 8,
            Message::Request { .. } => 9,
            Message::Reply { .. } => 10,
            Message::Cancel { .. } => 11,
        }
    }

    /// Returns the simulated size in bytes.
    pub fn size(&self) -> u32 {
        let body = match self {
            Message::Join { runs, .. } => 16 * runs.len(),
            Message::Append { entries, .. } => entries.iter().map(|entry| 16 + entry.op.to_string().len()).sum(),
            Message::Chunk { part, .. } => 16 * part.runs.len() + part.bytes.len(),
            Message::Request { op, .. } => op.to_string().len(),
            _ => 0,
        };
        48 + body as u32
    }

    /// Returns the message's epoch, or `None` for messages to and from clients.
    pub fn promotion(&self) -> Option<u64> {
        match self {
            Message::Lead { promotion }
            | Message::Join { promotion, .. }
            | Message::Append { promotion, .. }
            | Message::Ack { promotion, .. }
            | Message::Heartbeat { promotion, .. }
            | Message::HeartbeatAck { promotion, .. }
            | Message::Superseded { by: promotion, .. }
            | Message::Chunk { promotion, .. }
            | Message::ChunkAck { promotion, .. } => Some(*promotion),
            Message::Request { .. } | Message::Cancel { .. } | Message::Reply { .. } => None,
        }
    }
}
