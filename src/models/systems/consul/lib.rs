//! Consul: agents that track each other by gossip, and servers that replicate a catalog and a KV store with Raft.
//!
//! [`Consul`] is the system. Each of its nodes is a [`server::Server`] (Raft over the [`store::Store`]), a client agent
//! with its application, or the resource that a lock protects.
//!
//! - Gossip ([`swim`]) decides which nodes are alive. The leader writes that to the catalog as `serfHealth` checks.
//! - Each agent is the source of truth for its services. Anti-entropy corrects the catalog every one to two minutes.
//! - Agents send RPCs to one server, which forwards them to the leader or to another datacenter (`rpc`, [`server`]).
//! - Locks, session renewal and watches are loops in the client library (`client`).
//!
//! # Invariants
//!
//! - A key is held by at most one session, and that session is valid.
//! - Session TTLs and lock-delays are not in the Raft log: the leader enforces them by its own clock.
//! - After faults heal, the catalog matches the running nodes and their local services.
//!
//! The [`properties`] module lists all checked properties.
//!
//! # Sources
//!
//! <https://github.com/hashicorp/consul>, with hashicorp/raft, raft-autopilot, memberlist and serf. Comments name the
//! corresponding upstream function or constant in parentheses. `docs/systems/consul.md` and the README list the
//! differences from Consul, common misconceptions, and how the model is validated.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

pub mod assessment;
mod background;
mod client;
mod config;
mod describe;
mod disk;
mod ghost;
mod gossip;
mod input;
mod message;
mod node;
pub mod properties;
mod resource;
mod rpc;
pub mod server;
pub mod store;
#[cfg(test)]
mod tests;

use std::fmt;

use machines::key_value::Word;
use raft::{Call, Raft};
use services::Services;
use sim::background::BackgroundWorkload;
use sim::{
    BootInfo, Context, Milestone, NodeId, NodeKind, Observation, OptionSpec, Property, Protocol, ProtocolTypes, Roster,
    Route, SeededBug, Settings,
};
use swim::Swim;
use text::{Text, text};

pub use config::Config;
use disk::{Record, Stable};
pub use ghost::{Ghost, Output};
pub use input::Input;
pub use message::Message;
pub use node::Node;
use rpc::{Datacenter, Rpc};
use store::{Store, StoreReply};

/// Raft with the state store as its state machine.
type StoreRaft = Raft<Store>;

/// The Consul system.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Consul;

/// A node's role in the roster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Server,
    Client,
    Resource,
    /// A client agent on the node of a service instance, caller or scaler.
    Service(services::Role),
}

/// The timers of all roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Raft(raft::Timer),
    Gossip(swim::Timer),
    WanGossip(swim::Timer),
    Service(services::Timer),
    /// The timeout of one attempt of an RPC.
    Request(u64),
    /// The delay before the next attempt of an RPC.
    Retry(u64),
    /// The dial timeout, keep-alive interval or ping timeout of the connection to a server.
    KeepAlive(NodeId),
    /// Server: the wait time of a blocking query.
    QueryDeadline(u64),
    /// Leader: reconciles all members.
    Reconcile,
    /// Leader: a session's TTL.
    SessionExpiry(u64),
    /// Leader: samples the servers' health.
    ServerHealth,
    /// Leader: promotes and removes servers.
    Autopilot,
    /// Server: ends a phase of a graceful leave.
    Shutdown,
    /// Agent: starts a full sync.
    AntiEntropy,
    /// Agent: the backoff of a watch.
    Watch(u64),
    /// Agent: reads a lock's key again.
    Lock(u64),
    /// Agent: renews a lock's session.
    Renew(u64),
    /// Agent: gives up a lock whose session was not renewed within its TTL (`lock_watchdog`).
    Watchdog(u64),
    /// Agent: the timeout of a write to the resource.
    Write(u64),
    /// Empty server: asks the others again whether they have a configuration.
    Bootstrap,
}

/// An operation in a client's history.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Operation {
    /// A request, with the datacenter that serves it.
    Rpc(Rpc, Datacenter),
    Raft(Call<Store>),
    Register {
        service: Word,
        has_check: bool,
    },
    Lock(Word),
    Unlock(Word),
    Write {
        lock: Word,
        value: Word,
    },
    Gossip(swim::Operation),
    Service(services::Operation),
}

/// The result of a successful [`Operation`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Outcome {
    Store(StoreReply),
    /// The lock was acquired at this index.
    Locked(u64),
    Done,
    Gossip(swim::Response),
    Service(services::Response),
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Operation::Rpc(rpc, _) => rpc.fmt(f),
            Operation::Raft(call) => call.fmt(f),
            Operation::Register { service, has_check } => {
                Input::Register { service: service.clone(), has_check: *has_check }.fmt(f)
            }
            Operation::Lock(name) => write!(f, "lock {name}"),
            Operation::Unlock(name) => write!(f, "unlock {name}"),
            Operation::Write { lock, value } => write!(f, "write {lock} {value}"),
            Operation::Gossip(operation) => operation.fmt(f),
            Operation::Service(operation) => operation.fmt(f),
        }
    }
}

impl Outcome {
    /// The result as it is shown to the user.
    fn text(&self) -> Text {
        match self {
            Outcome::Store(reply) => reply.text(),
            Outcome::Locked(index) => Text::data(format!("#{index}")),
            Outcome::Done => text!("ok"),
            Outcome::Gossip(reply) => reply.text(),
            Outcome::Service(reply) => Text::data(reply),
        }
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text())
    }
}

/// The context through which a node sends messages, sets timers and writes to disk.
pub type Ctx<'a> = Context<'a, Consul>;

impl ProtocolTypes for Consul {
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

    fn route(message: &Message) -> Route {
        message.route()
    }

    fn size(message: &Message) -> u32 {
        match message {
            Message::Raft(message) => message.size(),
            Message::Gossip(message) | Message::WanGossip(message) => message.size(),
            _ => 64,
        }
    }

    fn is_routine(message: &Message) -> bool {
        message.is_routine()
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
            Timer::Gossip(timer) => <Swim as ProtocolTypes>::timer_name(timer),
            Timer::Service(timer) => <Services as ProtocolTypes>::timer_name(timer),
            Timer::WanGossip(timer) => gossip::Wan::timer_name(timer),
            Timer::Request(id) | Timer::Write(id) => format!("request {id}"),
            Timer::Retry(_) => "retry".to_owned(),
            Timer::KeepAlive(_) => "keepalive".to_owned(),
            Timer::QueryDeadline(_) => "query deadline".to_owned(),
            Timer::Reconcile => "reconcile".to_owned(),
            Timer::SessionExpiry(_) => "session expiry".to_owned(),
            Timer::ServerHealth => "server health".to_owned(),
            Timer::Autopilot => "autopilot".to_owned(),
            Timer::Bootstrap => "bootstrap".to_owned(),
            Timer::Shutdown => "shutdown".to_owned(),
            Timer::AntiEntropy => "anti-entropy".to_owned(),
            Timer::Watch(_) => "watch backoff".to_owned(),
            Timer::Lock(id) => format!("lock {id}"),
            Timer::Renew(_) => "renew".to_owned(),
            Timer::Watchdog(_) => "watchdog".to_owned(),
        }
    }
}

sim::embed! {
    impl Embeds<StoreRaft> for Consul {
        message: Message::Raft,
        timer: Timer::Raft,
        record: Record::Raft,
        operation: Operation::Raft,
        response: Outcome::Store,
        output: Output::Raft,
    }
}

sim::embed! {
    impl Embeds<Services> for Consul {
        message: Message::Service,
        timer: Timer::Service,
        record: never,
        operation: Operation::Service,
        response: Outcome::Service,
        input: Input::Service,
        output: Output::Service,
    }
}

impl Protocol for Consul {
    const NAME: &'static str = "consul";
    const TITLE: &'static str = "Consul";
    const SUMMARY: &'static str = "Service discovery and a key/value store: agents detect failures by gossip, and servers replicate the catalog, keys and sessions with Raft.";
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
    const KNOWN_PROBLEMS: &'static [&'static sim::KnownProblem] =
        &[raft::known_problems::ELECTION_BLOCKED, properties::STUCK_LEAVING, properties::WATCH_STALLED];
    const WORKLOADS: &'static [(&'static str, &'static str)] = input::WORKLOADS;
    const BACKGROUND_WORKLOAD: Option<BackgroundWorkload<Self>> = Some(background::WORKLOAD);
    const RECOVERY_MILESTONES: &'static [&'static str] =
        &[config::SERF_CRITICAL, config::SERF_PASSING, config::SESSION_EXPIRED, config::LOCK_ACQUIRED];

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
        services::add_to_roster(&mut roster, &config.services, Role::Service);
        if config.clients > 0 {
            roster.add(NodeKind::Resource, Role::Resource);
        }
        roster
    }

    fn boot(info: BootInfo<'_, Self>, stable: &Stable, ctx: &mut Context<'_, Self>) -> Node {
        Node::boot(info.role, *info.config, stable, ctx)
    }

    fn step(node: &mut Node, event: sim::Event<Self>, ctx: &mut Context<'_, Self>) {
        node.step(event, ctx);
    }

    fn replay(stable: &mut Stable, record: &Record) {
        stable.replay(record);
    }

    fn erase(stable: &mut Stable, file: u8) {
        stable.erase(file);
    }

    fn wiped_stable() -> Stable {
        Stable::wiped()
    }

    fn is_listening(node: &Node, channel: u8) -> bool {
        node.is_listening(channel)
    }

    fn parse_input(text: &str) -> Result<Input, Text> {
        Input::parse(text)
    }

    fn parse_start_flags(text: &str) -> Result<Input, Text> {
        Input::parse_start_flags(text)
    }

    fn stop_input() -> Option<Input> {
        Some(Input::Stop)
    }

    fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
        input::workload(kind, client, ordinal, bits)
    }

    fn observe(ghost: &mut Ghost, observation: Observation<'_, Self>) {
        ghost.observe(&observation);
    }
}
