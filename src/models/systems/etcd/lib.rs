//! etcd: a key-value store replicated by Raft, with leases and watches, and its client library clientv3.
//!
//! [`Etcd`] is the system. Each of its nodes is a [`server::Server`] (a member: Raft over the MVCC [`store::Store`]), a
//! [`client::Client`], or the [`resource::Resource`] that a distributed lock protects. A [`relay::Relay`]
//! stands for a real application.
//!
//! # Invariants
//!
//! - The Raft log holds every write, every compaction, and each lease's grant and revocation. It does not hold a
//!   lease's remaining time: only the leader tracks that, so a new leader resets every lease to its full TTL.
//! - A watch delivers every event once and in order, or fails with a compaction error.
//! - A client acquires a lock only if its key is first in the queue. The key's create revision is the fencing token.
//!
//! The [`properties`] module lists all checked properties.
//!
//! # Sources
//!
//! <https://github.com/etcd-io/etcd> at commit `c34dc7ee0`: the server, the lessor, the MVCC store and `client/v3`.
//! Comments name the corresponding upstream function or constant in parentheses. `docs/systems/etcd.md` and the README
//! list the differences from etcd and common misconceptions.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

pub mod assessment;
mod background;
pub mod client;
mod config;
mod describe;
mod disk;
pub mod errors;
mod ghost;
mod input;
mod message;
mod node;
pub mod properties;
pub mod relay;
pub mod resource;
pub mod server;
pub mod store;
#[cfg(test)]
mod tests;

use std::fmt;

use machines::Bytes;
use machines::key_value::Word;
use raft::{Call, Raft};
use services::Services;
use sim::background::BackgroundWorkload;
use sim::{
    BootInfo, Context, Event, InvalidSetting, Milestone, NodeId, NodeKind, Observation, OptionSpec, Property, Protocol,
    ProtocolTypes, Roster, Route, SeededBug, Settings,
};
use text::{Text, text};

pub use config::Config;
pub use disk::{Record, Stable};
pub use ghost::{Ghost, Output};
pub use input::Input;
pub use message::Message;
pub use node::Node;
use relay::{StreamRequest, StreamResponse};
use store::{Response, Store};

/// Raft with the store as its state machine.
type StoreRaft = Raft<Store>;

/// The etcd system.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Etcd;

/// A node's role in the roster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Server,
    Client,
    Resource,
    /// A client that also takes part in a service.
    Service(services::Role),
    /// An external client.
    Relay,
}

/// The timers of all roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Raft(raft::Timer),
    Service(services::Timer),
    /// Member: the periodic check for expired leases.
    LeaseCheck,
    /// Member: the next sample of whether there is a leader.
    MonitorLeader,
    /// Member: the next attempt or the deadline of a call to the leader.
    Forward,
    /// Member: the end of the current phase of its shutdown.
    Shutdown,
    /// Client: the deadline of a request.
    Request(u64),
    /// Client: the end of the backoff before a request or a watch is retried.
    Retry(u64),
    /// Client: the end of the backoff or of the connection attempt to this member.
    Reconnect(NodeId),
    /// Client: the gRPC keepalive of the connection to this member.
    Ping(NodeId),
    /// Client: the next tick of the lease keep-alive loop.
    KeepAlive,
    /// Client: the check whether the lease has gone unrenewed for its TTL.
    LeaseDeadline,
    /// Member: the next progress notification on a client's watch stream.
    Progress(NodeId, u64),
    /// Member: the next check of auto-compaction.
    Compactor,
    /// Member without a WAL: the end of the wait for its peers.
    Bootstrap,
}

/// An operation in a client's history.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Operation {
    Call(Call<Store>),
    /// Registers the client itself under this prefix.
    Register(Bytes),
    Lock(Bytes),
    Unlock(Bytes),
    Campaign(Bytes),
    Resign(Bytes),
    Write {
        lock: Bytes,
        value: Word,
    },
    Service(services::Operation),
}

/// The result of a successful [`Operation`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Outcome {
    Store(Response),
    /// The lock is held, with this fencing token.
    Locked(u64),
    Service(services::Response),
    Ok,
}

/// Long values are shortened.
impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let input = match self.clone() {
            Operation::Call(call) => return write!(f, "{:#}", Input::Call { call, require_leader: false }),
            Operation::Register(key) => Input::Register { key, value: Bytes::default() },
            Operation::Lock(name) => Input::Lock(name),
            Operation::Unlock(name) => Input::Unlock(name),
            Operation::Campaign(name) => Input::Campaign(name),
            Operation::Resign(name) => Input::Resign(name),
            Operation::Write { lock, value } => Input::Write { lock, value },
            Operation::Service(operation) => return operation.fmt(f),
        };
        input.fmt(f)
    }
}

impl Outcome {
    /// The outcome as shown to the user.
    pub fn text(&self) -> Text {
        match self {
            Outcome::Store(response) => response.body.text(),
            Outcome::Locked(revision) => format!("#{revision}").into(),
            Outcome::Service(response) => Text::data(response),
            Outcome::Ok => text!("ok"),
        }
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text())
    }
}

/// The context through which a node sends messages, sets timers and writes to disk.
pub type Ctx<'a> = Context<'a, Etcd>;

impl ProtocolTypes for Etcd {
    type Message = Message;
    type Timer = Timer;
    type Record = Record;
    type Input = Input;
    type Output = Output;
    type Operation = Operation;
    type Response = Outcome;

    const MESSAGES: &'static [&'static str] = message::MESSAGES;
    const FILES: &'static [&'static str] = disk::FILES;

    fn message_kind(message: &Message) -> u8 {
        message.kind()
    }

    /// All of a client's requests and streams to a member share one connection.
    fn route(message: &Message) -> Route {
        match message {
            Message::Raft(message) => message.route(),
            Message::Service(message) => <Services as ProtocolTypes>::route(message),
            _ if message.is_between_members() => Route::Stream(message::PEER_CHANNEL),
            Message::Write { .. } | Message::Written { .. } | Message::GetMembers | Message::Members { .. } => {
                Route::Datagram
            }
            _ => Route::Stream(raft::message::CLIENT_CHANNEL),
        }
    }

    fn size(message: &Message) -> u32 {
        message.size()
    }

    fn is_routine(message: &Message) -> bool {
        match message {
            Message::Raft(message) => message.is_routine(),
            Message::Service(message) => message.is_traffic(),
            Message::KeepAlive { .. }
            | Message::Renew { .. }
            | Message::Settings
            | Message::Ping
            | Message::PingAck => true,
            Message::KeepAliveResp { ttl, .. } | Message::Renewed { ttl, .. } => *ttl > 0,
            Message::StreamRequest { request, .. } => {
                matches!(request, StreamRequest::KeepAlive { .. } | StreamRequest::Progress)
            }
            Message::StreamResponse { response, .. } => {
                matches!(response, StreamResponse::KeepAlive { ttl: 1.., .. } | StreamResponse::Progress { .. })
            }
            _ => false,
        }
    }

    fn is_bulk_traffic(message: &Message) -> bool {
        matches!(message, Message::Service(message) if message.is_traffic())
    }

    fn file(record: &Record) -> u8 {
        record.file()
    }

    fn timer_name(timer: &Timer) -> String {
        match timer {
            Timer::Raft(timer) => <StoreRaft as ProtocolTypes>::timer_name(timer),
            Timer::Service(timer) => <Services as ProtocolTypes>::timer_name(timer),
            Timer::LeaseCheck => "lease check".to_owned(),
            Timer::MonitorLeader => "leader check".to_owned(),
            Timer::Forward => "forward".to_owned(),
            Timer::Shutdown => "shutdown".to_owned(),
            Timer::Request(number) => format!("request {number}"),
            Timer::Retry(_) => "retry".to_owned(),
            Timer::Reconnect(member) => format!("reconnect n{}", member.0 + 1),
            Timer::Ping(member) => format!("ping n{}", member.0 + 1),
            Timer::LeaseDeadline => "lease deadline".to_owned(),
            Timer::KeepAlive => "keepalive".to_owned(),
            Timer::Progress(..) => "progress".to_owned(),
            Timer::Compactor => "compactor".to_owned(),
            Timer::Bootstrap => "bootstrap".to_owned(),
        }
    }
}

sim::embed! {
    impl Embeds<StoreRaft> for Etcd {
        message: Message::Raft,
        timer: Timer::Raft,
        record: Record::Raft,
        operation: Operation::Call,
        response: Outcome::Store,
        output: Output::Raft,
    }
}

sim::embed! {
    impl Embeds<Services> for Etcd {
        message: Message::Service,
        timer: Timer::Service,
        record: never,
        operation: Operation::Service,
        response: Outcome::Service,
        input: Input::Service,
        output: Output::Service,
    }
}

impl Protocol for Etcd {
    const NAME: &'static str = "etcd";
    const TITLE: &'static str = "etcd";
    const SUMMARY: &'static str =
        "The key-value store behind Kubernetes: Raft replication, revisions, leases, watches and distributed locks.";
    const SAMPLE_INPUT: &'static str = "put x 1";

    type Role = Role;
    type Config = Config;
    type Node = Node;
    type Stable = Stable;
    type Ghost = Ghost;

    const OPTIONS: &'static [OptionSpec] = config::OPTIONS;
    const SEEDED_BUGS: &'static [SeededBug] = config::SEEDED_BUGS;
    const MILESTONES: &'static [Milestone] = config::MILESTONES;
    const PROPERTIES: &'static [Property<Self>] = properties::PROPERTIES;
    const KNOWN_PROBLEMS: &'static [&'static sim::KnownProblem] = &[
        raft::known_problems::ELECTION_BLOCKED,
        raft::known_problems::MEMBER_IN_LATER_TERM,
        services::properties::REGISTRATION_UNDONE,
    ];
    const WORKLOADS: &'static [(&'static str, &'static str)] = input::WORKLOADS;
    const BACKGROUND_WORKLOAD: Option<BackgroundWorkload<Self>> = Some(background::WORKLOAD);
    const RECOVERY_MILESTONES: &'static [&'static str] = &[config::LEASE_EXPIRED, services::config::INSTANCE_DELISTED];

    fn validate(settings: &Settings) -> Result<(), InvalidSetting> {
        config::validate(settings)
    }

    fn configure(settings: &Settings) -> Config {
        Config::new(settings)
    }

    fn roster(config: &Config) -> Roster<Role> {
        let mut roster = Roster::default();
        for _ in 0..config.raft.server_count() {
            roster.add(NodeKind::Server, Role::Server);
        }
        for _ in 0..config.clients {
            roster.add(NodeKind::Client, Role::Client);
        }
        if config.clients > 0 {
            roster.add(NodeKind::Resource, Role::Resource);
        }
        services::add_to_roster(&mut roster, &config.services, Role::Service);
        for _ in 0..config.external_clients {
            roster.add(NodeKind::Client, Role::Relay);
        }
        roster
    }

    fn boot(info: BootInfo<'_, Self>, stable: &Stable, ctx: &mut Context<'_, Self>) -> Node {
        Node::boot(info.role, *info.config, stable, ctx)
    }

    fn step(node: &mut Node, event: Event<Self>, ctx: &mut Context<'_, Self>) {
        node.step(event, ctx);
    }

    fn replay(stable: &mut Stable, record: &Record) {
        stable.replay(record);
    }

    fn wiped_stable() -> Stable {
        Stable { was_wiped: true, ..Stable::default() }
    }

    fn is_listening(node: &Node, channel: u8) -> bool {
        node.is_listening(channel)
    }

    fn parse_input(text: &str) -> Result<Input, Text> {
        Input::parse(text)
    }

    fn parse_start_flags(text: &str) -> Result<Input, Text> {
        match text.trim() {
            "--force-new-cluster" => Ok(Input::ForceNewCluster),
            "--initial-cluster-state=existing" => Ok(Input::JoinExisting),
            other => Err(text!(
                "unknown flag `{other}`; expected `--force-new-cluster` or `--initial-cluster-state=existing`"
            )),
        }
    }

    fn stop_input() -> Option<Input> {
        Some(Input::Stop)
    }

    fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
        input::workload(kind, client, ordinal, bits)
    }

    fn is_external(output: &Output) -> bool {
        matches!(output, Output::External(_))
    }

    fn observe(ghost: &mut Ghost, observation: Observation<'_, Self>) {
        ghost.observe(&observation);
    }
}
