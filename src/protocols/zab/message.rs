//! What servers and clients say to one another, by ZooKeeper's names. All of it goes over connections: one between each
//! two servers for the election, another between a leader and each learner, and one from a client to its server.

use std::fmt;
use std::sync::Arc;

use sim::NodeId;

use super::Call;
use super::change::{Change, Refusal};
use super::election::Notification;
use super::log::{Place, Txn};
use super::machine::{KeyValue, Machine};
use super::members::Electorate;
use super::zxid::Zxid;

pub const ELECTION: u8 = 0;
pub const QUORUM: u8 = 1;
pub const CLIENT: u8 = 2;

/// What a client wants written.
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

/// A write, with where the answer goes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Request<M: Machine = KeyValue> {
    pub client: NodeId,
    pub xid: u64,
    pub write: Write<M>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Message<M: Machine = KeyValue> {
    Notification(Notification),
    /// Follower to leader: the highest epoch that I have promised to follow, and the configuration that I know.
    FollowerInfo {
        accepted: u32,
        version: Zxid,
    },
    ObserverInfo {
        accepted: u32,
        version: Zxid,
    },
    /// Leader: this is the new epoch.
    LeaderInfo {
        epoch: u32,
    },
    /// Learner: I promise. My history ends here and was last synchronized in this epoch; without one, do not count me.
    AckEpoch {
        current: Option<u32>,
        last: Zxid,
    },
    /// Leader: keep what you have; what follows is missing.
    Diff {
        last: Zxid,
    },
    /// Leader: go back to this.
    Trunc {
        to: Zxid,
    },
    /// Leader: a whole state of so many bytes follows, in parts.
    Snap {
        place: Place,
        processed: Zxid,
        bytes: u32,
        checksum: u64,
    },
    Chunk {
        offset: u32,
        bytes: Arc<[u8]>,
    },
    /// Leader: that is my history. With UPTODATE the first of these configurations is in force.
    NewLeader {
        epoch: u32,
        electorate: Electorate,
    },
    UpToDate,
    Proposal(Txn<M>),
    /// On my disk. With a counter of zero it answers NEWLEADER, and after it UPTODATE.
    Ack {
        zxid: Zxid,
    },
    Commit {
        zxid: Zxid,
    },
    /// A configuration is committed, and who is to lead it.
    CommitAndActivate {
        zxid: Zxid,
        leader: NodeId,
    },
    /// To observers: proposed and committed at once.
    Inform(Txn<M>),
    InformAndActivate {
        txn: Txn<M>,
        leader: NodeId,
    },
    Ping,
    Request(Request<M>),
    /// Learner to leader and back: all that was committed before is on its way before the answer.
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
        answer: M::Answer,
        at: Zxid,
    },
    /// The leader refused it, in this transaction.
    Refused {
        why: Refusal,
        at: Zxid,
    },
    /// This server follows no leader.
    NotServing,
    /// The client has seen more than this server has.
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
            Message::Notification(_) => ELECTION,
            Message::ClientRequest { .. } | Message::Reply { .. } => CLIENT,
            _ => QUORUM,
        }
    }

    pub fn size(&self) -> u32 {
        match self {
            Message::Chunk { bytes, .. } => 24 + bytes.len() as u32,
            Message::Proposal(_) | Message::Inform(_) | Message::InformAndActivate { .. } | Message::Request(_) => 96,
            _ => 48,
        }
    }
}
