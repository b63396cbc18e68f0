//! The messages between members, clients and the resource, other than Raft's.

use machines::key_value::Word;
use raft::Call;
use sim::{NodeId, concat_slices};
use text::Inspect;

use super::StoreRaft;
use super::store::{Change, Keys, Store};

/// The channel on which a member forwards lease renewals and promotions to the leader (peer HTTP).
pub const PEER_CHANNEL: u8 = 5;

/// A message between any two nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Message {
    Raft(raft::Message<Store>),
    Service(services::Message),
    /// A unary request made `WithRequireLeader`.
    RequireLeader {
        xid: u64,
        call: Call<Store>,
    },
    /// The client has canceled a unary request.
    RstStream {
        xid: u64,
    },
    /// The member's HTTP/2 preface, which makes a new connection ready.
    Settings,
    Ping,
    PingAck,
    /// The member is shutting down: no new requests on this connection.
    GoAway,
    /// Creates a watch that starts at revision `from`, or after the current revision if that is 0.
    Watch {
        id: u64,
        keys: Keys,
        from: u64,
        require_leader: bool,
    },
    /// The watch was created when the member's store was at this revision.
    Created {
        id: u64,
        revision: u64,
    },
    Unwatch {
        id: u64,
    },
    /// The watch's events up to this revision.
    Events {
        id: u64,
        revision: u64,
        changes: Vec<Change>,
    },
    /// The watch needs revisions that are compacted.
    Cancelled {
        id: u64,
        compacted: u64,
    },
    /// The member ends a watch or a keep-alive stream.
    StreamError {
        id: u64,
        error: &'static str,
    },
    KeepAlive {
        stream: u64,
        lease: u64,
        /// This is the stream's first message.
        opens: bool,
    },
    /// `ttl` is in seconds, and 0 if the lease was not found.
    KeepAliveResp {
        lease: u64,
        ttl: u64,
    },
    /// Member to leader: renew a lease (`leasehttp.RenewHTTP`).
    Renew {
        id: u64,
        lease: u64,
    },
    Renewed {
        id: u64,
        lease: u64,
        ttl: u64,
    },
    /// Member to leader: check that a learner can be promoted (`promoteMemberHTTP`).
    Promote {
        id: u64,
        learner: NodeId,
    },
    /// The response to `Promote`, or to a `Renew` that failed.
    PeerResp {
        id: u64,
        error: Option<&'static str>,
    },
    /// Client to resource, with the lock's fencing token.
    Write {
        number: u64,
        token: u64,
        value: Word,
    },
    Written {
        number: u64,
        /// The resource's highest token, if it rejected the write.
        refused: Option<u64>,
    },
}

const RAFT_MESSAGES: &[&str] = <StoreRaft as sim::ProtocolTypes>::MESSAGES;

const OWN_MESSAGES: &[&str] = &[
    "Watch",
    "Unwatch",
    "Events",
    "Cancelled",
    "KeepAlive",
    "KeepAliveResp",
    "Renew",
    "Renewed",
    "Write",
    "Written",
    "Created",
    "StreamError",
    "Promote",
    "PeerResp",
    "RequireLeader",
    "RstStream",
    "Settings",
    "Ping",
    "PingAck",
    "GoAway",
];

/// The message names, indexed by [`Message::kind`].
pub const MESSAGES: &[&str] = concat_slices![RAFT_MESSAGES, OWN_MESSAGES, services::message::MESSAGES];

/// The index of the first of [`OWN_MESSAGES`].
const FIRST_OWN_KIND: u8 = RAFT_MESSAGES.len() as u8;
const FIRST_SERVICE_KIND: u8 = FIRST_OWN_KIND + OWN_MESSAGES.len() as u8;

impl Message {
    /// Returns the index of the message's name.
    pub fn kind(&self) -> u8 {
        let offset = match self {
            Message::Raft(message) => return message.kind(),
            Message::Service(message) => return FIRST_SERVICE_KIND + message.kind(),
            Message::Watch { .. } => 0,
            Message::Unwatch { .. } => 1,
            Message::Events { .. } => 2,
            Message::Cancelled { .. } => 3,
            Message::KeepAlive { .. } => 4,
            Message::KeepAliveResp { .. } => 5,
            Message::Renew { .. } => 6,
            Message::Renewed { .. } => 7,
            Message::Write { .. } => 8,
            Message::Written { .. } => 9,
            Message::Created { .. } => 10,
            Message::StreamError { .. } => 11,
            Message::Promote { .. } => 12,
            Message::PeerResp { .. } => 13,
            Message::RequireLeader { .. } => 14,
            Message::RstStream { .. } => 15,
            Message::Settings => 16,
            Message::Ping => 17,
            Message::PingAck => 18,
            Message::GoAway => 19,
        };
        FIRST_OWN_KIND + offset
    }
}
