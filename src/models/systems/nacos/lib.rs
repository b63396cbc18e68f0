//! Nacos: a service registry and configuration center, with the callers that depend on it.
//!
//! [`Nacos`] is the system. Each of its nodes is a [`server::Server`] (Distro, and Raft over the
//! [`state_machine::StateMachine`]), a [`client::Client`] (the Java SDK, 1.x or 2.x), or the optional MySQL database.
//!
//! # Invariants
//!
//! - Ephemeral instances are replicated by [Distro](distro), which stays available in any partition.
//! - Persistent instances, instance metadata and locks are in a Raft log and need a majority. Configurations are in
//!   that log too, or in MySQL.
//! - Servers read from local state, so reads are not linearizable. After faults heal, servers, subscribers and
//!   listeners converge.
//! - Locks do not guarantee mutual exclusion. They expire by each server's wall clock, and the holder is not told.
//!
//! The [`properties`] module lists all checked properties.
//!
//! # Sources
//!
//! <https://github.com/alibaba/nacos> at commit `486e198`, commit `4ee40f8` for the lock, and tag 1.4.8 for the 1.x
//! client. Comments name the corresponding upstream class or method in parentheses. `docs/systems/nacos.md` and the
//! README describe the model, its differences from Nacos, and common misconceptions.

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
mod mysql;
pub mod naming;
mod node;
pub mod properties;
pub mod server;
pub mod state_machine;
#[cfg(test)]
mod tests;

use std::fmt;

use distro::Distro;
use raft::{Call, Raft};
use services::Services;
use sim::background::BackgroundWorkload;
use sim::{
    BootInfo, Context, Event, Milestone, NodeId, NodeKind, Observation, OptionSpec, Property, Protocol, ProtocolTypes,
    Roster, Route, SeededBug, Settings,
};

pub use config::Config;
use disk::{Record, Stable};
pub use ghost::{Ghost, Output};
pub use input::Input;
use machines::Machine;
use machines::key_value::{self, Word};
pub use message::Message;
use naming::{PublishedInstances, ServiceInfo};
pub use node::Node;
use state_machine::StateMachine;
use text::{Text, text};

/// Raft with the state machine for persistent data.
type NacosRaft = Raft<StateMachine>;
/// Distro with each client's ephemeral instances as its data.
type NacosDistro = Distro<PublishedInstances>;

/// The Nacos system.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Nacos;

/// A node's role in the roster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Server,
    Client,
    /// The external database.
    Mysql,
    /// An instance, caller or scaler, with the client that it uses.
    Service(services::Role),
}

/// The timers of all roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Raft(raft::Timer),
    Distro(distro::Timer),
    Service(services::Timer),
    /// Server: checks for dead connections (2.x) or missed heartbeats (1.x).
    HealthCheck,
    /// Server: a health check of a persistent instance is due or times out.
    Probe,
    /// Server: instance metadata and empty services expire.
    Expire,
    /// Server: a push is due or is retried.
    Push,
    /// Server: a long poll ends without a change.
    LongPoll,
    /// Server: reloads all configurations.
    DumpAll,
    /// Server: polls MySQL for changed configurations.
    DumpChange,
    /// Server: retries the notification of another server.
    Notify,
    /// Server: a query times out, or the connection to MySQL is tried again.
    Sql,
    /// Server: its orderly shutdown is complete.
    Exit,
    /// Client: the attempt with this request number times out.
    Request(u64),
    /// Client: a health check of its connection is due or times out.
    KeepAlive,
    /// Client: a connection attempt is due or times out.
    Reconnect,
    /// Client: repeats unconfirmed registrations and subscriptions.
    Redo,
    /// Client: sends 1.x heartbeats.
    Beat,
    /// Client: polls an instance list.
    Poll,
    /// Client: compares its configurations with the server's.
    Compare,
    /// Server: looks for expired locks.
    LockScan,
    /// Client: renews a lock, or requests one again.
    Lock,
}

/// An operation in a client's history.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Operation {
    /// A script command. `client_address` is the address under which the client registers.
    Command {
        input: Input,
        client_address: Word,
    },
    Raft(Call<StateMachine>),
    Service(services::Operation),
}

/// The result of a successful [`Operation`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Outcome {
    Done,
    Instances(ServiceInfo),
    Value(Option<Word>),
    Raft(state_machine::Response),
    Service(services::Response),
}

impl Operation {
    /// The operation for the checker's key-value model, in which instances and configurations are keys.
    fn as_key_value(&self) -> Option<key_value::Op> {
        let Operation::Command { input, client_address } = self else { return None };
        let instance = |service: &Word, address: &Word| Word::from(format!("{service} {address}"));
        Some(match input {
            Input::Register { service, .. } => {
                key_value::Op::Put { key: instance(service, client_address), value: client::REGISTERED.into() }
            }
            Input::Deregister { service, .. } => key_value::Op::Delete { key: instance(service, client_address) },
            Input::Instance { service, address } => key_value::Op::Get { key: instance(service, address) },
            Input::Publish { key, value } => key_value::Op::Put { key: key.clone(), value: value.clone() },
            Input::Read(key) | Input::Listen(key) => key_value::Op::Get { key: key.clone() },
            _ => return None,
        })
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Operation::Command { input, .. } => input.fmt(f),
            Operation::Raft(call) => call.fmt(f),
            Operation::Service(operation) => operation.fmt(f),
        }
    }
}

impl Outcome {
    /// The result as it is shown to the user.
    fn text(&self) -> Text {
        match self {
            Outcome::Done => text!("ok"),
            Outcome::Instances(info) => info.text(),
            Outcome::Value(Some(value)) if **value == *client::REGISTERED => text!("registered"),
            Outcome::Value(Some(value)) => Text::data(value),
            Outcome::Value(None) => text!("not found"),
            Outcome::Raft(response) => StateMachine::response_text(response),
            Outcome::Service(response) => Text::data(response),
        }
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text().fmt(f)
    }
}

/// The context through which a node sends messages, sets timers and writes to disk.
pub type Ctx<'a> = Context<'a, Nacos>;

impl ProtocolTypes for Nacos {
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
            Message::Distro(message) => message.size(),
            Message::Push { info, .. } => 64 + 64 * info.instances.len() as u32,
            _ => 64,
        }
    }

    fn is_routine(message: &Message) -> bool {
        message.is_routine()
    }

    fn file(record: &Record) -> u8 {
        record.file()
    }

    fn timer_name(timer: &Timer) -> String {
        match timer {
            Timer::Raft(timer) => <NacosRaft as ProtocolTypes>::timer_name(timer),
            Timer::Distro(timer) => <NacosDistro as ProtocolTypes>::timer_name(timer),
            Timer::Service(timer) => <Services as ProtocolTypes>::timer_name(timer),
            Timer::Request(number) => format!("request {number}"),
            Timer::HealthCheck => "health check".to_owned(),
            Timer::Probe => "probe".to_owned(),
            Timer::Expire => "expire".to_owned(),
            Timer::Push => "push".to_owned(),
            Timer::LongPoll => "long poll".to_owned(),
            Timer::DumpAll => "dump all".to_owned(),
            Timer::DumpChange => "dump change".to_owned(),
            Timer::Notify => "notify".to_owned(),
            Timer::Sql => "sql".to_owned(),
            Timer::Exit => "exit".to_owned(),
            Timer::KeepAlive => "keepalive".to_owned(),
            Timer::Reconnect => "retry".to_owned(),
            Timer::Redo => "redo".to_owned(),
            Timer::Beat => "beat".to_owned(),
            Timer::Poll => "pull".to_owned(),
            Timer::Compare => "compare".to_owned(),
            Timer::LockScan => "lock scan".to_owned(),
            Timer::Lock => "lock".to_owned(),
        }
    }
}

sim::embed! {
    impl Embeds<NacosRaft> for Nacos {
        message: Message::Raft,
        timer: Timer::Raft,
        record: Record::Raft,
        operation: Operation::Raft,
        response: Outcome::Raft,
        output: Output::Raft,
    }
}

sim::embed! {
    impl Embeds<NacosDistro> for Nacos {
        message: Message::Distro,
        timer: Timer::Distro,
        record: never,
        operation: never,
        response: never,
        output: Output::Distro,
    }
}

sim::embed! {
    impl Embeds<Services> for Nacos {
        message: Message::Service,
        timer: Timer::Service,
        record: never,
        operation: Operation::Service,
        response: Outcome::Service,
        input: Input::Service,
        output: Output::Service,
    }
}

impl Protocol for Nacos {
    const NAME: &'static str = "nacos";
    const TITLE: &'static str = "Nacos";
    const SUMMARY: &'static str =
        "Service registry and configuration center: Distro (AP) for ephemeral instances, Raft (CP) for the rest.";
    const SAMPLE_INPUT: &'static str = "register orders";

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
        &[raft::known_problems::ELECTION_BLOCKED, services::properties::REGISTRATION_UNDONE];
    const WORKLOADS: &'static [(&'static str, &'static str)] = input::WORKLOADS;
    const BACKGROUND_WORKLOAD: Option<BackgroundWorkload<Self>> = Some(background::WORKLOAD);
    const RECOVERY_MILESTONES: &'static [&'static str] = &[
        config::INSTANCE_UNHEALTHY,
        config::INSTANCE_REMOVED,
        config::SERVER_SWITCHED,
        config::LOCK_EXPIRED,
        distro::config::DOWN,
    ];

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
        if config.mysql.is_some() {
            roster.add(NodeKind::Resource, Role::Mysql);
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

    fn erase(stable: &mut Stable, file: u8) {
        stable.erase(file);
    }

    fn is_listening(node: &Node, channel: u8) -> bool {
        node.is_listening(channel)
    }

    fn parse_input(text: &str) -> Result<Input, Text> {
        Input::parse(text)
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
