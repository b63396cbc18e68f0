//! The messages of servers, clients and the resource, in addition to Zab's.

use machines::key_value::Word;
use services::Services;
use sim::{NodeId, ProtocolTypes, Route, Span, concat_slices};
use zab::{Call, Zxid};

use super::TreeZab;
use super::tree::{DataTree, EventType, Request};
use super::watches::WatchMode;

/// A message between any two nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Message {
    Zab(zab::Message<DataTree>),
    Service(services::Message),
    /// Client to server: a `ConnectRequest` for an existing session.
    Resume {
        session: u64,
        last_zxid_seen: Zxid,
    },
    /// The `ConnectResponse`. No timeout means that the session has expired.
    Resumed {
        timeout: Option<Span>,
    },
    /// Restores a client's watches after a reconnect.
    SetWatches {
        last_zxid_seen: Zxid,
        watches: Vec<(Word, WatchMode)>,
    },
    /// A watch event.
    Event {
        path: Word,
        event_type: EventType,
        zxid: Zxid,
    },
    Ping,
    /// The reply to a ping, with the server's last applied zxid.
    Pong {
        zxid: Zxid,
    },
    /// Learner to leader: these sessions sent a heartbeat.
    Touch {
        sessions: Vec<u64>,
    },
    /// Learner to leader: a client wants to resume this session.
    Revalidate {
        session: u64,
        client: NodeId,
    },
    Revalidated {
        client: NodeId,
        timeout: Option<Span>,
    },
    /// Leader to learner: a write was rejected because its session has moved (`SessionMovedException`).
    SessionMoved {
        client: NodeId,
    },
    /// The four-letter command `isro`.
    IsReadOnly,
    /// The reply to `isro`: `rw` if `writes`, and otherwise `ro`.
    Mode {
        writes: bool,
    },
    /// Client to resource, with the fencing token of the client's lock.
    Write {
        number: u64,
        token: u64,
        value: Word,
    },
    Written {
        number: u64,
        is_accepted: bool,
    },
    /// Precedes the reply to a `checkWatches` or `removeWatches` that found no watch.
    NoWatcher {
        xid: u64,
    },
}

const ZAB_MESSAGES: &[&str] = <TreeZab as ProtocolTypes>::MESSAGES;

const OWN_MESSAGES: &[&str] = &[
    "RESUME",
    "RESUMED",
    "SETWATCHES",
    "ADDWATCH",
    "EVENT",
    "PING_SESSION",
    "PONG",
    "TOUCH",
    "REVALIDATE",
    "REVALIDATED",
    "WRITE",
    "WRITTEN",
    "ISRO",
    "MODE",
    "SESSIONMOVED",
];

/// The message names, indexed by [`Message::kind`].
pub const MESSAGES: &[&str] = concat_slices![ZAB_MESSAGES, OWN_MESSAGES, services::message::MESSAGES];

/// The index of the first of [`OWN_MESSAGES`].
const FIRST_OWN_KIND: u8 = ZAB_MESSAGES.len() as u8;
const FIRST_SERVICE_KIND: u8 = FIRST_OWN_KIND + OWN_MESSAGES.len() as u8;

impl Message {
    /// Returns the index of the message's name.
    pub fn kind(&self) -> u8 {
        let offset = match self {
            Message::Zab(zab::Message::ClientRequest { call: Call::Op(txn), .. })
                if matches!(*txn.request, Request::AddWatch { .. }) =>
            {
                3
            }
            Message::Zab(message) => return message.kind(),
            Message::Service(message) => return FIRST_SERVICE_KIND + message.kind(),
            Message::Resume { .. } => 0,
            Message::Resumed { .. } => 1,
            Message::SetWatches { .. } => 2,
            Message::Event { .. } | Message::NoWatcher { .. } => 4,
            Message::Ping => 5,
            Message::Pong { .. } => 6,
            Message::Touch { .. } => 7,
            Message::Revalidate { .. } => 8,
            Message::Revalidated { .. } => 9,
            Message::Write { .. } => 10,
            Message::Written { .. } => 11,
            Message::IsReadOnly => 12,
            Message::Mode { .. } => 13,
            Message::SessionMoved { .. } => 14,
        };
        FIRST_OWN_KIND + offset
    }

    /// A client uses one connection for requests and events. Session messages between servers use Zab's quorum
    /// connection.
    pub fn route(&self) -> Route {
        match self {
            Message::Zab(message) => Route::Stream(message.channel()),
            Message::Service(message) => <Services as ProtocolTypes>::route(message),
            Message::Touch { .. }
            | Message::Revalidate { .. }
            | Message::Revalidated { .. }
            | Message::SessionMoved { .. } => Route::Stream(zab::message::QUORUM_CHANNEL),
            Message::Write { .. } | Message::Written { .. } | Message::IsReadOnly | Message::Mode { .. } => {
                Route::Datagram
            }
            _ => Route::Stream(zab::message::CLIENT_CHANNEL),
        }
    }
}
