//! ZooKeeper: a tree of znodes replicated by Zab, sessions that expire without heartbeats, and watches. Locks, leader
//! election and service discovery are client-side recipes.
//!
//! [`ZooKeeper`] is the system. Each of its nodes is a [`server::Server`] (Zab over the [`tree::DataTree`]), a
//! [`client::Client`] (the Java client with Curator), the [`resource::Resource`] that a lock protects, or the
//! [`relay::Relay`] of a real client.
//!
//! # Invariants
//!
//! - Changes to the tree and the start and end of each session are transactions. Session deadlines are not: only the
//!   leader tracks them, and a new leader restarts them.
//! - Every ephemeral znode belongs to a live session.
//! - A client receives a watch event before any reply that reflects the change.
//! - Within a session, a client never reads an older state, even after it switches servers.
//!
//! The [`properties`] module lists all checked properties.
//!
//! # Sources
//!
//! - Hunt, Konar, Junqueira and Reed, "ZooKeeper: Wait-free coordination for Internet-scale systems", USENIX ATC 2010:
//!   section 2.3 for the guarantees and section 2.4 for the recipes.
//! - <https://github.com/apache/zookeeper> (3.9) and <https://github.com/apache/curator>. Comments name the
//!   corresponding upstream class or method in parentheses.
//!
//! `docs/systems/zookeeper.md` and the README list the differences from ZooKeeper, the validation, and common
//! misconceptions.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

pub mod assessment;
mod background;
pub mod client;
mod config;
mod describe;
mod disk;
mod ghost;
mod input;
mod message;
mod node;
pub mod properties;
pub mod relay;
pub mod resource;
pub mod server;
#[cfg(test)]
mod tests;
pub mod tracker;
pub mod tree;
pub mod watches;

use std::fmt;

use machines::key_value::Word;
use services::Services;
use sim::background::BackgroundWorkload;
use sim::{
    BootInfo, Context, Event, InvalidSetting, Milestone, NodeId, NodeKind, Observation, OptionSpec, Property, Protocol,
    ProtocolTypes, Roster, Route, SeededBug, Settings,
};
use text::{Text, text};
use zab::{Call, Zab, Zxid};

pub use config::Config;
pub use disk::{Record, Stable};
pub use ghost::{Ghost, Output};
pub use input::Input;
pub use message::Message;
pub use node::Node;
use tree::{Data, DataTree, Response};

/// Zab with the data tree as its state machine.
type TreeZab = Zab<DataTree>;

/// The ZooKeeper system.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ZooKeeper;

/// A node's role in the roster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Server,
    Client,
    Resource,
    /// A client that also runs a service instance, a caller or a scaler.
    Service(services::Role),
    /// An external client.
    Relay,
}

/// The timers of all roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Zab(zab::Timer),
    Service(services::Timer),
    /// Server: report heartbeats and expire sessions, every half tick.
    SessionCheck,
    /// Server: the election has lasted long enough to enter read-only mode.
    ReadOnly,
    /// Client: a ping is due.
    Ping,
    /// Client: the read timeout or the connect timeout.
    Read,
    /// Client: the backoff before the next connection attempt is over.
    Retry,
    /// Client: probe the next server for read-write mode.
    Isro,
    /// Client: the sleep after closing a socket is over.
    Cleanup,
    /// Client: Curator has been suspended for the session timeout.
    SessionLost,
    /// Client: this recipe stops waiting for a connection, or retries.
    Recipe(u64),
    /// Client: this write to the resource times out.
    Write(u64),
}

/// An operation in a client's history.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Operation {
    Call(Call<DataTree>),
    /// Sets the znode, or creates it.
    Put {
        path: Word,
        data: Data,
    },
    /// Starts a recipe: acquires a lock, joins a group, and so on.
    Acquire(client::recipe::RecipeKind, Word),
    Release(Word),
    /// The same as `Release`, but spelled `unlock`.
    Unlock(Word),
    Write {
        lock: Word,
        value: Word,
    },
    Service(services::Operation),
}

/// The result of a successful [`Operation`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Outcome {
    Tree(Response),
    /// The zxid that created the recipe's znode, which is its fencing token.
    Acquired(Zxid),
    Service(services::Response),
    Ok,
    /// The reply to an external client, with the zxid in its header.
    Relayed {
        response: Response,
        zxid: Zxid,
    },
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Operation::Call(call) => call.fmt(f),
            Operation::Put { path, data } => write!(f, "put {path} {data}"),
            Operation::Acquire(kind, name) => write!(f, "{kind} {name}"),
            Operation::Release(name) => write!(f, "leave {name}"),
            Operation::Unlock(name) => write!(f, "unlock {name}"),
            Operation::Write { lock, value } => write!(f, "write {lock} {value}"),
            Operation::Service(operation) => operation.fmt(f),
        }
    }
}

impl Outcome {
    /// The outcome as users see it.
    pub fn text(&self) -> Text {
        match self {
            Outcome::Tree(body) | Outcome::Relayed { response: body, .. } => body.text(),
            Outcome::Acquired(zxid) => Text::data(format!("#{zxid}")),
            Outcome::Service(response) => Text::data(response),
            Outcome::Ok => text!("ok"),
        }
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text().fmt(f)
    }
}

/// The context through which a node sends messages, sets timers and writes to disk.
pub type Ctx<'a> = Context<'a, ZooKeeper>;

impl ProtocolTypes for ZooKeeper {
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
            Message::Zab(message) => message.size(),
            _ => 48,
        }
    }

    fn is_routine(message: &Message) -> bool {
        match message {
            Message::Zab(message) => <TreeZab as ProtocolTypes>::is_routine(message),
            Message::Service(message) => message.is_traffic(),
            Message::Ping | Message::Pong { .. } | Message::Touch { .. } => true,
            _ => false,
        }
    }

    fn is_bulk_traffic(message: &Message) -> bool {
        matches!(message, Message::Service(message) if message.is_traffic())
    }

    fn file(record: &Record) -> u8 {
        record.file()
    }

    fn is_processing_delay(timer: &Timer) -> bool {
        matches!(timer, Timer::Zab(timer) if <TreeZab as ProtocolTypes>::is_processing_delay(timer))
    }

    fn timer_name(timer: &Timer) -> String {
        match timer {
            Timer::Zab(timer) => <TreeZab as ProtocolTypes>::timer_name(timer),
            Timer::Service(timer) => <Services as ProtocolTypes>::timer_name(timer),
            Timer::SessionCheck => "session check".to_owned(),
            Timer::ReadOnly => "read-only".to_owned(),
            Timer::Ping => "ping".to_owned(),
            Timer::Read => "read timeout".to_owned(),
            Timer::Retry => "retry".to_owned(),
            Timer::Isro => "isro".to_owned(),
            Timer::Cleanup => "cleanup".to_owned(),
            Timer::SessionLost => "session lost".to_owned(),
            Timer::Recipe(id) => format!("recipe {id}"),
            Timer::Write(number) => format!("write {number}"),
        }
    }
}

sim::embed! {
    impl Embeds<TreeZab> for ZooKeeper {
        message: Message::Zab,
        timer: Timer::Zab,
        record: Record::Zab,
        operation: Operation::Call,
        response: Outcome::Tree,
    }
}

sim::embed! {
    impl Embeds<Services> for ZooKeeper {
        message: Message::Service,
        timer: Timer::Service,
        record: never,
        operation: Operation::Service,
        response: Outcome::Service,
        input: Input::Service,
        output: Output::Service,
    }
}

impl zab::ZabSystem for ZooKeeper {
    type Machine = DataTree;

    fn zab_config(config: &Config) -> &zab::Config {
        &config.zab
    }

    fn zab_stable(stable: &Stable) -> &zab::Stable<DataTree> {
        &stable.zab
    }

    fn zab_server(node: &Node) -> Option<&server::Replica> {
        node.zab()
    }
}

/// Converts an event for the embedded Zab server; None if it is not for Zab.
fn zab_event(event: Event<ZooKeeper>) -> Option<Event<TreeZab>> {
    Some(match event {
        Event::Timer(Timer::Zab(timer)) => Event::Timer(timer),
        Event::Durable { file, upto } => Event::Durable { file, upto },
        Event::Connected { peer, channel } => Event::Connected { peer, channel },
        Event::Disconnected { peer, channel, reason } => Event::Disconnected { peer, channel, reason },
        _ => return None,
    })
}

impl Protocol for ZooKeeper {
    const NAME: &'static str = "zookeeper";
    const TITLE: &'static str = "ZooKeeper";
    const SUMMARY: &'static str =
        "A replicated tree of znodes with sessions and watches, and the locks, elections and registries built on it.";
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
    const KNOWN_PROBLEMS: &'static [&'static sim::KnownProblem] = zab::known_problems::ALL;
    const WORKLOADS: &'static [(&'static str, &'static str)] = input::WORKLOADS;
    const BACKGROUND_WORKLOAD: Option<BackgroundWorkload<Self>> = Some(background::WORKLOAD);
    const RECOVERY_MILESTONES: &'static [&'static str] =
        &[config::SESSION_TIMED_OUT, services::config::INSTANCE_DELISTED];

    fn validate(settings: &Settings) -> Result<(), InvalidSetting> {
        Config::new(settings).zab.validate()
    }

    fn configure(settings: &Settings) -> Config {
        Config::new(settings)
    }

    fn roster(config: &Config) -> Roster<Role> {
        let mut roster = Roster::default();
        for _ in 0..config.zab.server_count() {
            roster.add(NodeKind::Server, Role::Server);
        }
        for _ in 0..config.clients {
            roster.add(NodeKind::Client, Role::Client);
        }
        if config.clients > 0 {
            roster.add(NodeKind::Resource, Role::Resource);
        }
        services::add_to_roster(&mut roster, &config.services, Role::Service);
        for _ in 0..config.external_clients.0.count {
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

    fn is_listening(node: &Node, channel: u8) -> bool {
        node.is_listening(channel)
    }

    fn erase(stable: &mut Stable, file: u8) {
        stable.erase(file);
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

    fn is_external(output: &Output) -> bool {
        matches!(output, Output::External { .. })
    }

    fn observe(ghost: &mut Ghost, observation: Observation<'_, Self>) {
        ghost.observe(&observation);
    }
}
