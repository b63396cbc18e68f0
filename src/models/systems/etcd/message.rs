//! The messages between members, clients and the resource, other than Raft's.

use machines::key_value::Word;
use raft::Call;
use raft::log::Command;
use raft::message::Reply;
use sim::{NodeId, concat_slices};
use text::Inspect;

use super::StoreRaft;
use super::relay::{Header, StreamKind, StreamRequest, StreamResponse};
use super::store::{Change, Event, Keys, ResponseBody, Store};

/// The channel on which a member forwards lease renewals, lease lookups and promotions to the leader (peer HTTP).
pub const PEER_CHANNEL: u8 = 5;

/// The nominal size of a message, and of an event in it. They cover small keys and values.
const MESSAGE_BYTES: u32 = 64;
const EVENT_BYTES: u32 = 48;
/// The keys and values of a request, or of a response, add to the nominal size if they exceed this.
const MAX_SMALL_REQUEST_BYTES: u64 = 1 << 10;
const MAX_SMALL_RESPONSE_BYTES: u64 = 64 << 10;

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
    /// The client has canceled a unary request, or closed a stream that it opened with `OpenStream`.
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
    /// The response to `Promote`, or to a `Renew` or `TimeToLive` that failed.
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
    /// Opens a stream. The member responds only if it refuses.
    OpenStream {
        id: u64,
        kind: StreamKind,
        require_leader: bool,
    },
    StreamRequest {
        id: u64,
        request: StreamRequest,
    },
    StreamResponse {
        id: u64,
        header: Header,
        response: StreamResponse,
    },
    /// Member to leader: look up a lease (`leasehttp.TimeToLiveHTTP`).
    TimeToLive {
        id: u64,
        lease: u64,
        with_keys: bool,
    },
    TimeToLiveResp {
        id: u64,
        body: ResponseBody,
    },
    /// A member without a WAL asks a peer for its member list (`GET /members`).
    GetMembers,
    Members {
        /// The list shows that the receiver has run before.
        is_bootstrapped: bool,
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

/// These follow the services' messages, because a message's kind keys the random stream of its latency.
const LATER_MESSAGES: &[&str] =
    &["OpenStream", "StreamRequest", "StreamResponse", "TimeToLive", "TimeToLiveResp", "GetMembers", "Members"];

/// The message names, indexed by [`Message::kind`].
pub const MESSAGES: &[&str] = concat_slices![RAFT_MESSAGES, OWN_MESSAGES, services::message::MESSAGES, LATER_MESSAGES];

/// The index of the first of [`OWN_MESSAGES`].
const FIRST_OWN_KIND: u8 = RAFT_MESSAGES.len() as u8;
const FIRST_SERVICE_KIND: u8 = FIRST_OWN_KIND + OWN_MESSAGES.len() as u8;
const FIRST_LATER_KIND: u8 = FIRST_SERVICE_KIND + services::message::MESSAGES.len() as u8;

impl Message {
    /// A unary request.
    pub fn request(xid: u64, call: Call<Store>, require_leader: bool) -> Message {
        if require_leader {
            Message::RequireLeader { xid, call }
        } else {
            Message::Raft(raft::Message::ClientRequest { xid, call })
        }
    }

    /// Whether this is a call that a member forwards to the leader, or the response to one.
    pub fn is_between_members(&self) -> bool {
        matches!(
            self,
            Message::Renew { .. }
                | Message::Renewed { .. }
                | Message::Promote { .. }
                | Message::PeerResp { .. }
                | Message::TimeToLive { .. }
                | Message::TimeToLiveResp { .. }
        )
    }

    /// The simulated size in bytes.
    pub fn size(&self) -> u32 {
        let nominal = match self {
            Message::Raft(message) => message.size(),
            Message::Events { changes, .. } => MESSAGE_BYTES + EVENT_BYTES * changes.len() as u32,
            Message::StreamResponse { response: StreamResponse::Events { events, .. }, .. } => {
                MESSAGE_BYTES + EVENT_BYTES * events.len() as u32
            }
            _ => MESSAGE_BYTES,
        };
        u32::try_from(u64::from(nominal) + self.large_payload_bytes()).unwrap_or(u32::MAX)
    }

    fn large_payload_bytes(&self) -> u64 {
        let above = |limit: u64, bytes: u64| if bytes > limit { bytes } else { 0 };
        let of_command = |command: &Command<Store>| match command {
            Command::Execute(request) => above(MAX_SMALL_REQUEST_BYTES, request.payload_bytes()),
            Command::Change(_) => 0,
        };
        let of_event = |Event { kv, prev, .. }: &Event| {
            let bytes = prev.iter().chain([kv]).map(|pair| (pair.key.len() + pair.value.len()) as u64).sum();
            above(MAX_SMALL_REQUEST_BYTES, bytes)
        };
        match self {
            Message::Raft(raft::Message::ClientRequest { call: Call::Execute(request), .. })
            | Message::RequireLeader { call: Call::Execute(request), .. } => {
                above(MAX_SMALL_REQUEST_BYTES, request.payload_bytes())
            }
            Message::Raft(raft::Message::Prop(request)) => of_command(&request.command),
            Message::Raft(raft::Message::App { entries, .. }) => entries
                .iter()
                .filter_map(|entry| entry.request.as_ref())
                .map(|request| of_command(&request.command))
                .sum(),
            Message::Raft(raft::Message::ClientResponse { reply: Reply::Done { response, .. }, .. }) => {
                above(MAX_SMALL_RESPONSE_BYTES, response.payload_bytes())
            }
            Message::StreamResponse { response: StreamResponse::Events { events, .. }, .. } => {
                events.iter().map(of_event).sum()
            }
            _ => 0,
        }
    }

    /// Returns the index of the message's name.
    pub fn kind(&self) -> u8 {
        let offset = match self {
            Message::Raft(message) => return message.kind(),
            Message::Service(message) => return FIRST_SERVICE_KIND + message.kind(),
            Message::OpenStream { .. } => return FIRST_LATER_KIND,
            Message::StreamRequest { .. } => return FIRST_LATER_KIND + 1,
            Message::StreamResponse { .. } => return FIRST_LATER_KIND + 2,
            Message::TimeToLive { .. } => return FIRST_LATER_KIND + 3,
            Message::TimeToLiveResp { .. } => return FIRST_LATER_KIND + 4,
            Message::GetMembers => return FIRST_LATER_KIND + 5,
            Message::Members { .. } => return FIRST_LATER_KIND + 6,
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
