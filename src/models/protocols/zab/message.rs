//! Messages, with ZooKeeper's names. There is an election connection between each pair of servers, a quorum connection
//! between the leader and each learner, and one connection from each client to its server.

use std::fmt;
use std::sync::Arc;

use sim::NodeId;

use super::Call;
use super::change::{Change, ReconfigError};
use super::election::Notification;
use super::log::{LogPosition, Txn};
use super::machine::{KeyValue, Machine};
use super::members::QuorumConfigs;
use super::zxid::Zxid;

pub const ELECTION_CHANNEL: u8 = 0;
pub const QUORUM_CHANNEL: u8 = 1;
pub const CLIENT_CHANNEL: u8 = 2;

/// A client's write.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Write<M: Machine = KeyValue> {
    Op(M::Op),
    Reconfig(Change),
}

impl<M: Machine> fmt::Display for Write<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Write::Op(op) => op.fmt(f),
            Write::Reconfig(change) => change.fmt(f),
        }
    }
}

/// A write, with the client and xid for the reply.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Request<M: Machine = KeyValue> {
    pub client: NodeId,
    pub xid: u64,
    pub write: Write<M>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Message<M: Machine = KeyValue> {
    Notification(Notification),
    /// Follower to leader: its `acceptedEpoch` and configuration version.
    FollowerInfo {
        accepted: u32,
        version: Zxid,
    },
    ObserverInfo {
        accepted: u32,
        version: Zxid,
    },
    /// Leader: the proposed epoch.
    LeaderInfo {
        epoch: u32,
    },
    /// Learner: accepts the epoch, and reports its `currentEpoch` and last zxid. Without `current`, it had already
    /// accepted this epoch and does not count for the quorum.
    AckEpoch {
        current: Option<u32>,
        last: Zxid,
    },
    /// Leader: the missing transactions follow.
    Diff {
        last: Zxid,
    },
    /// Leader: truncate the log after this zxid.
    Trunc {
        to: Zxid,
    },
    /// Leader: a snapshot of this size follows in chunks.
    Snap {
        #[inspect(name = "place")]
        position: LogPosition,
        processed: Zxid,
        bytes: u32,
        checksum: u64,
    },
    Chunk {
        offset: u32,
        bytes: Arc<[u8]>,
    },
    /// Leader: the end of its history. `electorate.current` takes effect with UPTODATE.
    NewLeader {
        epoch: u32,
        #[inspect(name = "electorate")]
        quorum_configs: QuorumConfigs,
    },
    UpToDate,
    Proposal(Txn<M>),
    /// The proposal is durable. A zxid with counter zero acknowledges NEWLEADER, and later UPTODATE.
    Ack {
        zxid: Zxid,
    },
    Commit {
        zxid: Zxid,
    },
    /// Commits a reconfig and names the designated leader.
    CommitAndActivate {
        zxid: Zxid,
        leader: NodeId,
    },
    /// To observers: a committed transaction.
    Inform(Txn<M>),
    InformAndActivate {
        txn: Txn<M>,
        leader: NodeId,
    },
    Ping,
    Request(Request<M>),
    /// Learner to leader and back. The reply follows the COMMITs of all earlier proposals.
    Sync {
        client: NodeId,
        xid: u64,
    },
    /// Client to server; `last_zxid_seen` is the newest zxid that this session knows.
    ClientRequest {
        xid: u64,
        call: Call<M>,
        last_zxid_seen: Zxid,
    },
    Reply {
        xid: u64,
        reply: Reply<M>,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Reply<M: Machine = KeyValue> {
    Done {
        #[inspect(name = "answer")]
        response: M::Response,
        at: Zxid,
    },
    /// The leader rejected the request with this error transaction.
    Refused {
        #[inspect(name = "why")]
        error: ReconfigError,
        at: Zxid,
    },
    /// The server has no established leader.
    NotServing,
    /// The client has seen a higher zxid than the server has.
    ServerBehind,
}

pub const MESSAGES: &[&str] = &[
    "NOTIFICATION",
    "FOLLOWERINFO",
    "OBSERVERINFO",
    "LEADERINFO",
    "ACKEPOCH",
    "DIFF",
    "TRUNC",
    "SNAP",
    "CHUNK",
    "NEWLEADER",
    "UPTODATE",
    "PROPOSAL",
    "ACK",
    "COMMIT",
    "INFORM",
    "PING",
    "REQUEST",
    "SYNC",
    "CLIENT_REQUEST",
    "REPLY",
    "COMMITANDACTIVATE",
    "INFORMANDACTIVATE",
];

impl<M: Machine> Message<M> {
    /// The message's index in [`MESSAGES`].
    pub fn kind(&self) -> u8 {
        match self {
            Message::Notification(_) => 0,
            Message::FollowerInfo { .. } => 1,
            Message::ObserverInfo { .. } => 2,
            Message::LeaderInfo { .. } => 3,
            Message::AckEpoch { .. } => 4,
            Message::Diff { .. } => 5,
            Message::Trunc { .. } => 6,
            Message::Snap { .. } => 7,
            Message::Chunk { .. } => 8,
            Message::NewLeader { .. } => 9,
            Message::UpToDate => 10,
            Message::Proposal(_) => 11,
            Message::Ack { .. } => 12,
            Message::Commit { .. } => 13,
            Message::Inform(_) => 14,
            Message::Ping => 15,
            Message::Request(_) => 16,
            Message::Sync { .. } => 17,
            Message::ClientRequest { .. } => 18,
            Message::Reply { .. } => 19,
            Message::CommitAndActivate { .. } => 20,
            Message::InformAndActivate { .. } => 21,
        }
    }

    pub fn channel(&self) -> u8 {
        match self {
            Message::Notification(_) => ELECTION_CHANNEL,
            Message::ClientRequest { .. } | Message::Reply { .. } => CLIENT_CHANNEL,
            _ => QUORUM_CHANNEL,
        }
    }

    /// The simulated size in bytes.
    pub fn size(&self) -> u32 {
        match self {
            Message::Chunk { bytes, .. } => 24 + bytes.len() as u32,
            Message::Proposal(_) | Message::Inform(_) | Message::InformAndActivate { .. } | Message::Request(_) => 96,
            _ => 48,
        }
    }
}
