//! What servers and agents say beside Raft and gossip.

use machines::key_value::Word;
use sim::joined;
use sim::{NodeId, Route, Span};

use super::Log;
use super::gossip::CHANNELS;
use super::store::{Answer, Body, Request, Store};

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Message {
    Raft(raft::Message<Store>),
    Gossip(swim::Message),
    Service(services::Message),
    /// Agent to server: what is this?
    Query {
        number: u64,
        query: Query,
    },
    QueryResp {
        number: u64,
        answer: Answer,
    },
    /// Nobody leads, so nobody can say what is newest.
    NoLeader {
        number: u64,
    },
    /// To a server of the other datacenter, for an agent here.
    Relay {
        number: u64,
        query: Query,
    },
    /// None where nobody leads.
    RelayResp {
        number: u64,
        answer: Option<Answer>,
    },
    /// Server to leader: how far are you?
    AppliedIndex {
        number: u64,
    },
    /// So far, as far as I know; whether I still lead I do not ask.
    AppliedIndexResp {
        number: u64,
        applied: u64,
    },
    /// Agent to server, and on to the leader: this session's host is there.
    Renew {
        session: u64,
        agent: NodeId,
    },
    /// The same way back.
    Renewed {
        session: u64,
        agent: NodeId,
        exists: bool,
    },
    /// To the resource, by right of a lock.
    Write {
        number: u64,
        token: u64,
        /// Since which index its sender has the lock.
        since: u64,
        value: Word,
    },
    Written {
        number: u64,
        is_accepted: bool,
    },
    /// Is this connection still one?
    Ping,
    Pong,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Query {
    pub request: Request,
    /// Answered by the server that is asked, from what it has, however old (`stale`).
    pub is_stale: bool,
    /// Blocking: answered once the index is above this, or so much time is over.
    pub index: u64,
    pub wait: Span,
    /// Whether the second datacenter is to answer, or the first; none if that of the agent.
    pub in_dc2: Option<bool>,
}

const RAFTS: &[&str] = <Log as sim::Kinds>::MESSAGES;
const GOSSIPS: &[&str] = <swim::Swim as sim::Kinds>::MESSAGES;
const OWN: [&str; 13] = [
    "Query",
    "QueryResp",
    "NoLeader",
    "AppliedIndex",
    "AppliedIndexResp",
    "KeepAlive",
    "KeepAliveResp",
    "Renew",
    "Renewed",
    "Write",
    "Written",
    "Relay",
    "RelayResp",
];

const WITH_GOSSIP: [&str; RAFTS.len() + GOSSIPS.len()] = joined(RAFTS, GOSSIPS);
const WITHOUT_SERVICES: [&str; WITH_GOSSIP.len() + OWN.len()] = joined(&WITH_GOSSIP, &OWN);

pub const MESSAGES: [&str; WITHOUT_SERVICES.len() + services::message::MESSAGES.len()] =
    joined(&WITHOUT_SERVICES, &services::message::MESSAGES);

impl Message {
    pub fn kind(&self) -> u8 {
        let own = match self {
            Message::Raft(message) => return message.kind(),
            Message::Gossip(message) => return RAFTS.len() as u8 + message.body.kind(),
            Message::Service(message) => return WITHOUT_SERVICES.len() as u8 + message.kind(),
            Message::Query { .. } => 0,
            Message::QueryResp { .. } => 1,
            Message::NoLeader { .. } => 2,
            Message::AppliedIndex { .. } => 3,
            Message::AppliedIndexResp { .. } => 4,
            Message::Ping => 5,
            Message::Pong => 6,
            Message::Renew { .. } => 7,
            Message::Renewed { .. } => 8,
            Message::Write { .. } => 9,
            Message::Written { .. } => 10,
            Message::Relay { .. } => 11,
            Message::RelayResp { .. } => 12,
        };
        WITH_GOSSIP.len() as u8 + own
    }

    /// An agent has one connection for all that it asks.
    pub fn route(&self) -> Route {
        match self {
            Message::Raft(message) => message.route(),
            Message::Gossip(message) => match message.route() {
                Route::Stream(channel) => Route::Stream(CHANNELS + channel),
                Route::Datagram => Route::Datagram,
            },
            Message::Service(message) => <services::Services as sim::Kinds>::route(message),
            Message::AppliedIndex { .. }
            | Message::AppliedIndexResp { .. }
            | Message::Renew { .. }
            | Message::Renewed { .. }
            | Message::Write { .. }
            | Message::Written { .. }
            | Message::Relay { .. }
            | Message::RelayResp { .. } => Route::Datagram,
            _ => Route::Stream(raft::message::CLIENT),
        }
    }

    /// Agents compare what they offer with the catalog all the time, and callers ask again and again who is there.
    pub fn is_routine(&self) -> bool {
        match self {
            Message::Raft(message) => message.is_routine(),
            Message::Gossip(message) => <swim::Swim as sim::Kinds>::routine(message),
            Message::Service(message) => message.is_traffic(),
            Message::Query { query, .. } => query.index > 0 || matches!(query.request, Request::NodeServices(_)),
            Message::QueryResp { answer, .. } => matches!(answer.body, Body::NodeServices(_)),
            Message::Ping | Message::Pong | Message::Renew { .. } => true,
            Message::Renewed { exists, .. } => *exists,
            _ => false,
        }
    }
}
