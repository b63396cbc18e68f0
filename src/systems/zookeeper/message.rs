//! What servers, clients and the resource say beside Zab.

use machines::key_value::Word;
use services::Services;
use sim::joined;
use sim::{Kinds, NodeId, Route, Span};
use zab::Zxid;

use super::Log;
use super::tree::{Tree, What};
use super::watches::Mode;

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Message {
    Zab(zab::Message<Tree>),
    Service(services::Message),
    /// Client: I had this session, and have seen so much.
    Resume {
        session: u64,
        last_zxid_seen: Zxid,
    },
    /// It goes on; without a time-out it is over.
    Resumed {
        timeout: Option<Span>,
    },
    /// The watches of a client that comes from elsewhere.
    SetWatches {
        last_zxid_seen: Zxid,
        watches: Vec<(Word, Mode)>,
    },
    AddWatch {
        path: Word,
        mode: Mode,
    },
    /// What happened at a path that is watched.
    Event {
        path: Word,
        event_type: What,
        zxid: Zxid,
    },
    Ping,
    Pong,
    /// Server to leader: the clients of these sessions were heard from.
    Touch {
        sessions: Vec<u64>,
    },
    /// Server to leader and back: a client says that it has this session.
    Revalidate {
        session: u64,
        client: NodeId,
    },
    Revalidated {
        client: NodeId,
        timeout: Option<Span>,
    },
    /// Leader to server: the session of a write has gone elsewhere (`KeeperException.SessionMovedException`).
    SessionMoved {
        client: NodeId,
    },
    /// Client to another server: do you also write (`isro`)?
    IsReadOnly,
    Mode {
        writes: bool,
    },
    /// To the resource, with the transaction by which its sender has the lock.
    Write {
        number: u64,
        token: u64,
        value: Word,
    },
    /// Whether it was taken.
    Written {
        number: u64,
        is_accepted: bool,
    },
}

const ZABS: &[&str] = <Log as Kinds>::MESSAGES;

const OWN: [&str; 15] = [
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

const WITHOUT_SERVICES: [&str; ZABS.len() + OWN.len()] = joined(ZABS, &OWN);

pub const MESSAGES: [&str; WITHOUT_SERVICES.len() + services::message::MESSAGES.len()] =
    joined(&WITHOUT_SERVICES, &services::message::MESSAGES);

impl Message {
    pub fn kind(&self) -> u8 {
        let own = match self {
            Message::Zab(message) => return message.kind(),
            Message::Service(message) => return WITHOUT_SERVICES.len() as u8 + message.kind(),
            Message::Resume { .. } => 0,
            Message::Resumed { .. } => 1,
            Message::SetWatches { .. } => 2,
            Message::AddWatch { .. } => 3,
            Message::Event { .. } => 4,
            Message::Ping => 5,
            Message::Pong => 6,
            Message::Touch { .. } => 7,
            Message::Revalidate { .. } => 8,
            Message::Revalidated { .. } => 9,
            Message::Write { .. } => 10,
            Message::Written { .. } => 11,
            Message::IsReadOnly => 12,
            Message::Mode { .. } => 13,
            Message::SessionMoved { .. } => 14,
        };
        ZABS.len() as u8 + own
    }

    /// A client has one connection for all that it asks and hears; servers speak to their leader over Zab's.
    pub fn route(&self) -> Route {
        match self {
            Message::Zab(message) => Route::Stream(message.channel()),
            Message::Service(message) => <Services as Kinds>::route(message),
            Message::Touch { .. }
            | Message::Revalidate { .. }
            | Message::Revalidated { .. }
            | Message::SessionMoved { .. } => Route::Stream(zab::message::QUORUM),
            Message::Write { .. } | Message::Written { .. } | Message::IsReadOnly | Message::Mode { .. } => {
                Route::Datagram
            }
            _ => Route::Stream(zab::message::CLIENT),
        }
    }
}
