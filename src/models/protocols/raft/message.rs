//! Messages, with etcd's names without the `Msg` prefix.
//!
//! Raft's own RPCs are datagrams, which may be lost, duplicated and reordered. Snapshots use connections. So do client
//! requests and forwarded proposals, because a duplicate would be applied twice.

use std::sync::Arc;

use sim::{NodeId, Route, Time};
use text::Inspect;

use super::log::{Command, Entry, EntryId, Request};
use super::machine::{KeyValue, Machine};
use super::members::Members;
use super::{Call, RequestError};

pub const SNAPSHOT_CHANNEL: u8 = 0;
pub const CLIENT_CHANNEL: u8 = 1;
pub const PEER_CHANNEL: u8 = 2;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Message<M: Machine = KeyValue> {
    /// RequestVote (§5.2), or with `is_pre` a PreVote request for a term that has not started.
    Vote {
        term: u32,
        /// The candidate's last entry.
        last: EntryId,
        is_pre: bool,
        /// The election is part of a leadership transfer.
        is_transfer: bool,
    },
    VoteResp {
        term: u32,
        is_pre: bool,
        granted: bool,
    },
    /// AppendEntries (§5.3). `prev` is the entry before `entries`.
    App {
        term: u32,
        prev: EntryId,
        entries: Vec<Entry<M>>,
        commit: u64,
    },
    /// Without a hint, the follower's log matches up to `index`. With one, it does not match at `index`, and the hint
    /// is the next entry to probe. A hint with index 0 rejects the commit index of a heartbeat.
    AppResp {
        term: u32,
        index: u64,
        hint: Option<EntryId>,
    },
    Heartbeat {
        term: u32,
        commit: u64,
        /// The heartbeat context: the number of ReadIndex requests of this term that a response confirms.
        reads: u64,
        /// The leader's clock, echoed in the response.
        sent: Time,
    },
    HeartbeatResp {
        term: u32,
        reads: u64,
        sent: Time,
    },
    /// InstallSnapshot (§7). The state follows in chunks, `bytes` in total.
    Snap {
        term: u32,
        #[inspect(name = "place")]
        last_included: EntryId,
        #[inspect(name = "prefix")]
        prefix_hash: u64,
        members: Box<Members>,
        bytes: u32,
        digest: u64,
    },
    Chunk {
        bytes: Arc<[u8]>,
    },
    /// Tells the target of a leadership transfer to campaign at once.
    TimeoutNow {
        term: u32,
    },
    /// A proposal that is forwarded to the leader.
    Prop(Box<Request<M>>),
    /// Asks the leader for the index that must be applied before a read is served.
    ReadIndex {
        number: u64,
    },
    ReadIndexResp {
        term: u32,
        number: u64,
        index: u64,
    },
    TransferLeader {
        to: NodeId,
    },
    /// Client to server.
    ClientRequest {
        xid: u64,
        call: Call<M>,
    },
    ClientResponse {
        xid: u64,
        reply: Reply<M>,
    },
    /// The leader's reply to a forwarded request. etcd has none.
    PropResp {
        client: NodeId,
        xid: u64,
        reply: Reply<M>,
    },
    /// Keeps a peer stream alive (rafthttp's `linkHeartbeatMessage`).
    LinkHeartbeat,
    /// The response to a message from a removed member (rafthttp's `errMemberRemoved`).
    MemberRemoved {
        term: u32,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Reply<M: Machine = KeyValue> {
    /// `at` is the last entry that the response reflects.
    Done {
        #[inspect(name = "answer")]
        response: M::Response,
        at: EntryId,
    },
    /// With `may_apply` the request may have taken effect, or still may. Without it, it never will.
    Failed { error: RequestError, may_apply: bool },
}

pub const MESSAGES: &[&str] = &[
    "PreVote",
    "PreVoteResp",
    "Vote",
    "VoteResp",
    "App",
    "AppResp",
    "Heartbeat",
    "HeartbeatResp",
    "Snap",
    "Chunk",
    "TimeoutNow",
    "Prop",
    "ReadIndex",
    "ReadIndexResp",
    "TransferLeader",
    "ClientRequest",
    "ClientResponse",
    "PropResp",
    "LinkHeartbeat",
    "MemberRemoved",
];

impl<M: Machine> Message<M> {
    /// The response with which the embedding server refuses a request that it has not passed to Raft.
    pub fn rejection(xid: u64, error: RequestError) -> Message<M> {
        Message::ClientResponse { xid, reply: Reply::Failed { error, may_apply: false } }
    }

    /// The message's index in [`MESSAGES`].
    pub fn kind(&self) -> u8 {
        match self {
            Message::Vote { is_pre, .. } => {
                if *is_pre {
                    0
                } else {
                    2
                }
            }
            Message::VoteResp { is_pre, .. } => {
                if *is_pre {
                    1
                } else {
                    3
                }
            }
            Message::App { .. } => 4,
            Message::AppResp { .. } => 5,
            Message::Heartbeat { .. } => 6,
            Message::HeartbeatResp { .. } => 7,
            Message::Snap { .. } => 8,
            Message::Chunk { .. } => 9,
            Message::TimeoutNow { .. } => 10,
            Message::Prop(_) => 11,
            Message::ReadIndex { .. } => 12,
            Message::ReadIndexResp { .. } => 13,
            Message::TransferLeader { .. } => 14,
            Message::ClientRequest { .. } => 15,
            Message::ClientResponse { .. } => 16,
            Message::PropResp { .. } => 17,
            Message::LinkHeartbeat => 18,
            Message::MemberRemoved { .. } => 19,
        }
    }

    /// The message's term. `None` for messages that are not subject to the term check, such as requests.
    pub fn term(&self) -> Option<u32> {
        match self {
            Message::Vote { term, .. }
            | Message::VoteResp { term, .. }
            | Message::App { term, .. }
            | Message::AppResp { term, .. }
            | Message::Heartbeat { term, .. }
            | Message::HeartbeatResp { term, .. }
            | Message::Snap { term, .. }
            | Message::TimeoutNow { term }
            | Message::ReadIndexResp { term, .. } => Some(*term),
            _ => None,
        }
    }

    pub fn route(&self) -> Route {
        match self {
            Message::Snap { .. } | Message::Chunk { .. } => Route::Stream(SNAPSHOT_CHANNEL),
            Message::Prop(_) | Message::PropResp { .. } | Message::LinkHeartbeat => Route::Stream(PEER_CHANNEL),
            Message::ClientRequest { .. } | Message::ClientResponse { .. } => Route::Stream(CLIENT_CHANNEL),
            _ => Route::Datagram,
        }
    }

    /// The simulated size in bytes.
    pub fn size(&self) -> u32 {
        match self {
            Message::Chunk { bytes } => 24 + bytes.len() as u32,
            Message::App { entries, .. } => 48 + 48 * entries.len() as u32,
            _ => 48,
        }
    }

    /// Whether this is a heartbeat that confirms no read.
    pub fn is_routine(&self) -> bool {
        matches!(
            self,
            Message::Heartbeat { reads: 0, .. } | Message::HeartbeatResp { reads: 0, .. } | Message::LinkHeartbeat
        )
    }
}

impl<M: Machine> Request<M> {
    /// The command as it is written in a script.
    pub fn label(&self) -> String {
        match &self.command {
            Command::Execute(op) => op.to_string(),
            Command::Change(change) => format!("member {change}"),
        }
    }

    /// Like [`Request::label`], with long values shortened if the state machine supports that.
    pub fn brief_label(&self) -> String {
        match &self.command {
            Command::Execute(op) => format!("{op:#}"),
            Command::Change(_) => self.label(),
        }
    }
}
