//! What servers and clients say beside Raft, Distro and services.

use distro::Id;
use machines::key_value::Word;
use sim::NodeId;
use sim::joined;
use text::Inspect;

use super::directory::Directory;
use super::naming::{Instance, Listing, Published};
use super::{Clients, Log};

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Message {
    Raft(raft::Message<Directory>),
    Distro(distro::Message<Published>),
    Service(services::Message),
    /// Client to its server, over their connection.
    Request {
        number: u64,
        request: Request,
    },
    Response {
        number: u64,
        reply: Reply,
    },
    /// Server to whoever wants to know of a service: it has changed.
    Push {
        service: Word,
        listing: Listing,
        /// Without a connection, and so perhaps lost.
        by_datagram: bool,
    },
    /// I am there; and: so am I.
    Ping,
    Pong,
    /// Client to any server, and on to the responsible one: this instance is there, or none is any more.
    Beat {
        number: u64,
        id: Id,
        service: Word,
        instance: Option<Instance>,
        is_relayed: bool,
    },
    BeatAck {
        number: u64,
    },
    /// Server to where a persistent instance should be: are you there?
    Probe {
        address: Word,
    },
    ProbeAck {
        address: Word,
    },
    /// Server to whoever listens: this configuration is another now.
    ConfigChanged {
        key: Word,
    },
    /// The flaw: server to all others, who look at no log by themselves.
    Dump {
        key: Word,
    },
    /// The lock that was waited for.
    LockGranted {
        name: Word,
        token: u64,
    },
    /// Client to its server, and on to the leader, whose clock alone ends locks: it is still wanted.
    Renew {
        client: NodeId,
        name: Word,
        token: u64,
    },
    Renewed {
        name: Word,
        token: u64,
        is_held: bool,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Request {
    Register {
        service: Word,
        instance: Instance,
    },
    Deregister {
        service: Word,
        address: Word,
    },
    /// Who is there, and tell me when that changes.
    Subscribe {
        service: Word,
    },
    Query {
        service: Word,
    },
    /// What does this configuration say?
    Read {
        key: Word,
    },
    /// By these digests I know them: which say something else? Whoever waits is answered once one does, or after half a minute.
    Listen {
        known: Vec<(Word, u64)>,
        waits: bool,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Reply {
    Done,
    Instances {
        service: Word,
        listing: Listing,
    },
    Value {
        key: Word,
        value: Option<Word>,
    },
    /// These configurations say something else.
    Modified(Vec<Word>),
    Locked(u64),
    Refused(Refusal),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Refusal {
    /// The kind is the service's, and not the instance's.
    IsPersistent,
    IsEphemeral,
    NoLeader,
    NotLoaded,
    /// There is no such thing.
    Absent,
}

impl Refusal {
    pub fn words(self) -> &'static str {
        match self {
            Refusal::IsPersistent => "service is persistent, can't register ephemeral instance",
            Refusal::IsEphemeral => "service is ephemeral, can't register persistent instance",
            Refusal::NoLeader => "no Raft leader",
            Refusal::NotLoaded => "server not ready: snapshot not loaded",
            Refusal::Absent => "no such entry",
        }
    }
}

const RAFTS: &[&str] = <Log as sim::Kinds>::MESSAGES;
const DISTROS: &[&str] = <Clients as sim::Kinds>::MESSAGES;
const OWN: [&str; 14] = [
    "Request",
    "Response",
    "Push",
    "Ping",
    "Pong",
    "Beat",
    "BeatAck",
    "Probe",
    "ProbeAck",
    "ConfigChanged",
    "Dump",
    "LockGranted",
    "Renew",
    "Renewed",
];

const INNER: [&str; RAFTS.len() + DISTROS.len()] = joined(RAFTS, DISTROS);
const WITHOUT_SERVICES: [&str; INNER.len() + OWN.len()] = joined(&INNER, &OWN);

pub const MESSAGES: [&str; WITHOUT_SERVICES.len() + services::message::MESSAGES.len()] =
    joined(&WITHOUT_SERVICES, &services::message::MESSAGES);

impl Message {
    pub fn kind(&self) -> u8 {
        let own = match self {
            Message::Raft(message) => return message.kind(),
            Message::Distro(message) => return RAFTS.len() as u8 + message.kind(),
            Message::Service(message) => return WITHOUT_SERVICES.len() as u8 + message.kind(),
            Message::Request { .. } => 0,
            Message::Response { .. } => 1,
            Message::Push { .. } => 2,
            Message::Ping => 3,
            Message::Pong => 4,
            Message::Beat { .. } => 5,
            Message::BeatAck { .. } => 6,
            Message::Probe { .. } => 7,
            Message::ProbeAck { .. } => 8,
            Message::ConfigChanged { .. } => 9,
            Message::Dump { .. } => 10,
            Message::LockGranted { .. } => 11,
            Message::Renew { .. } => 12,
            Message::Renewed { .. } => 13,
        };
        INNER.len() as u8 + own
    }

    /// What is said all the time.
    pub fn is_routine(&self) -> bool {
        match self {
            Message::Raft(message) => message.is_routine(),
            Message::Distro(message) => message.is_routine(),
            Message::Service(message) => message.is_traffic(),
            Message::Request { request, .. } => matches!(request, Request::Query { .. } | Request::Listen { .. }),
            Message::Response { reply: Reply::Modified(keys), .. } => keys.is_empty(),
            Message::Ping | Message::Pong | Message::Probe { .. } | Message::ProbeAck { .. } => true,
            Message::Beat { number, .. } | Message::BeatAck { number } => *number == 0,
            Message::Renew { .. } => true,
            Message::Renewed { is_held, .. } => *is_held,
            Message::Response { .. } | Message::Push { .. } => false,
            Message::ConfigChanged { .. } | Message::Dump { .. } | Message::LockGranted { .. } => false,
        }
    }
}
