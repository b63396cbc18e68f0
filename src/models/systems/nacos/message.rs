//! The messages of Nacos itself, in addition to those of Raft, Distro and the services.

use distro::ClientId;
use machines::key_value::Word;
use sim::{NodeId, ProtocolTypes, Route, concat_slices};
use text::Inspect;

use super::disk::Configurations;
use super::errors::Failure;
use super::naming::{Instance, PublishedInstances, ServiceInfo};
use super::state_machine::locks::{Action, LockResult};
use super::state_machine::{self, StateMachine};
use super::{NacosDistro, NacosRaft};

/// The channel of a server's TCP health checks of persistent instances.
pub const PROBE_CHANNEL: u8 = services::message::CHANNEL + 1;

/// A message between any two nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Message {
    Raft(raft::Message<StateMachine>),
    Distro(distro::Message<PublishedInstances>),
    Service(services::Message),
    /// A client request that does not go through Raft.
    Request {
        number: u64,
        request: Request,
    },
    Response {
        number: u64,
        reply: Reply,
    },
    /// A service's current instance list, for a subscriber. 1.x uses UDP.
    Push {
        number: u64,
        service: Word,
        info: ServiceInfo,
        is_udp: bool,
    },
    /// Acknowledges a `Push` or a `ConfigChanged`.
    PushAck {
        number: u64,
        is_udp: bool,
    },
    /// The handshake of a new 2.x connection.
    ServerCheck,
    ServerCheckResponse,
    /// A 2.x client checks an idle or suspect connection.
    HealthCheck,
    HealthCheckResponse,
    /// A server checks an idle connection before ejecting it.
    ClientDetection,
    ClientDetectionResponse,
    Beat(Beat),
    /// The response to a `Beat`. It returns through the server that relayed the `Beat`, if any.
    BeatAck {
        client: NodeId,
        number: u64,
        error: Option<&'static str>,
        is_relayed: bool,
    },
    /// Follows a successful TCP connect. Nodes have no ports, so this asks whether `address` is still the node's.
    Probe {
        address: Word,
    },
    ProbeAck {
        address: Word,
        is_open: bool,
    },
    /// Notifies a 2.x listener (`ConfigChangeNotifyRequest`).
    ConfigChanged {
        number: u64,
        key: Word,
    },
    /// Tells another server to reload a configuration (`ConfigChangeClusterSyncRequest`).
    Dump {
        number: u64,
        key: Word,
    },
    DumpAck {
        number: u64,
    },
    Sql {
        number: u64,
        sql: Sql,
    },
    SqlResult {
        number: u64,
        rows: Configurations,
    },
    /// Tells the first waiter to request the lock again (`LockNotificationRequest`).
    LockNotification {
        name: Word,
    },
}

/// A 1.x registration, heartbeat or deregistration. Any server forwards it to the responsible one (`DistroFilter`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Beat {
    pub number: u64,
    pub id: ClientId,
    pub service: Word,
    pub instance: Instance,
    pub is_deregistration: bool,
    pub is_relayed: bool,
}

/// A client request that does not go through Raft.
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
    Subscribe {
        service: Word,
    },
    Query {
        service: Word,
    },
    /// Reads a configuration.
    Read {
        key: Word,
    },
    /// Publishes a configuration to MySQL.
    Publish {
        key: Word,
        value: Word,
    },
    /// Asks which configurations differ from the client's digests. A long poll is held until one does.
    Listen {
        digests: Vec<(Word, u64)>,
        is_long_poll: bool,
    },
}

/// A server's reply to a client request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Reply {
    Done,
    Instances(ServiceInfo),
    Value(Option<Word>),
    /// The configurations whose digests differ.
    Modified(Vec<Word>),
    Lock(LockResult),
    Failed(Failure),
}

/// A query on MySQL's table of configurations.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Sql {
    Upsert {
        key: Word,
        value: Word,
    },
    /// Reads one configuration, or all.
    Select(Option<Word>),
}

const RAFT_MESSAGES: &[&str] = <NacosRaft as ProtocolTypes>::MESSAGES;
const DISTRO_MESSAGES: &[&str] = <NacosDistro as ProtocolTypes>::MESSAGES;
const OWN_MESSAGES: &[&str] = &[
    "Request",
    "Response",
    "Push",
    "PushAck",
    "ServerCheck",
    "ServerCheckResponse",
    "HealthCheck",
    "HealthCheckResponse",
    "ClientDetection",
    "ClientDetectionResponse",
    "Beat",
    "BeatAck",
    "Probe",
    "ProbeAck",
    "ConfigChanged",
    "Dump",
    "DumpAck",
    "Sql",
    "SqlResult",
    "LockNotification",
    "Renew",
    "Renewed",
];

/// The message names, indexed by [`Message::kind`].
pub const MESSAGES: &[&str] = concat_slices![RAFT_MESSAGES, DISTRO_MESSAGES, OWN_MESSAGES, services::message::MESSAGES];

/// The index of the first of [`OWN_MESSAGES`].
const FIRST_OWN_KIND: u8 = (RAFT_MESSAGES.len() + DISTRO_MESSAGES.len()) as u8;
const FIRST_SERVICE_KIND: u8 = FIRST_OWN_KIND + OWN_MESSAGES.len() as u8;

impl Message {
    /// Whether this is a client's request to renew a lock. It is a Raft write, but has a name of its own.
    pub fn is_renewal(&self) -> bool {
        let Message::Raft(raft::Message::ClientRequest { call: raft::Call::Execute(request), .. }) = self else {
            return false;
        };
        matches!(request, state_machine::Request::Lock(request) if request.action == Action::Renew)
    }

    /// For the response to a renewal: whether the client still held the lock.
    pub fn renewal_result(&self) -> Option<bool> {
        let Message::Raft(raft::Message::ClientResponse { reply, .. }) = self else { return None };
        match reply {
            raft::Reply::Done { response: state_machine::Response::Lock(LockResult::Renewed(is_held)), .. } => {
                Some(*is_held)
            }
            _ => None,
        }
    }

    /// Returns the index of the message's name.
    pub fn kind(&self) -> u8 {
        let offset = match self {
            Message::Raft(_) if self.is_renewal() => 20,
            Message::Raft(_) if self.renewal_result().is_some() => 21,
            Message::Raft(message) => return message.kind(),
            Message::Distro(message) => return RAFT_MESSAGES.len() as u8 + message.kind(),
            Message::Service(message) => return FIRST_SERVICE_KIND + message.kind(),
            Message::Request { .. } => 0,
            Message::Response { .. } => 1,
            Message::Push { .. } => 2,
            Message::PushAck { .. } => 3,
            Message::ServerCheck => 4,
            Message::ServerCheckResponse => 5,
            Message::HealthCheck => 6,
            Message::HealthCheckResponse => 7,
            Message::ClientDetection => 8,
            Message::ClientDetectionResponse => 9,
            Message::Beat(_) => 10,
            Message::BeatAck { .. } => 11,
            Message::Probe { .. } => 12,
            Message::ProbeAck { .. } => 13,
            Message::ConfigChanged { .. } => 14,
            Message::Dump { .. } => 15,
            Message::DumpAck { .. } => 16,
            Message::Sql { .. } => 17,
            Message::SqlResult { .. } => 18,
            Message::LockNotification { .. } => 19,
        };
        FIRST_OWN_KIND + offset
    }

    /// Naming, configuration and lock requests share one connection. A server's connection to MySQL uses the same
    /// channel.
    pub fn route(&self) -> Route {
        match self {
            Message::Raft(message) => message.route(),
            Message::Distro(message) => <NacosDistro as ProtocolTypes>::route(message),
            Message::Service(message) => <services::Services as ProtocolTypes>::route(message),
            Message::Probe { .. } | Message::ProbeAck { .. } => Route::Stream(PROBE_CHANNEL),
            Message::Beat(Beat { is_relayed: true, .. })
            | Message::BeatAck { is_relayed: true, .. }
            | Message::Push { is_udp: true, .. }
            | Message::PushAck { is_udp: true, .. }
            | Message::Dump { .. }
            | Message::DumpAck { .. } => Route::Datagram,
            _ => Route::Stream(raft::message::CLIENT_CHANNEL),
        }
    }

    /// Whether this is periodic traffic.
    pub fn is_routine(&self) -> bool {
        match self {
            Message::Raft(message) => message.is_routine() || self.is_renewal() || self.renewal_result() == Some(true),
            Message::Distro(message) => message.is_routine(),
            Message::Service(message) => message.is_traffic(),
            Message::Request { request, .. } => matches!(request, Request::Query { .. } | Request::Listen { .. }),
            Message::Response { reply: Reply::Modified(keys), .. } => keys.is_empty(),
            Message::HealthCheck
            | Message::HealthCheckResponse
            | Message::Beat(_)
            | Message::BeatAck { error: None, .. }
            | Message::Probe { .. }
            | Message::ProbeAck { .. } => true,
            _ => false,
        }
    }
}
