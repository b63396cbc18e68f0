//! The Raft consensus algorithm: a re-implementation of etcd-io/raft, with the election and request rules of
//! hashicorp/raft and SOFAJRaft as alternatives ([`Rules`], `voting`).
//!
//! Time is divided into *terms*, each with at most one leader. A follower whose randomized election timeout expires
//! requests votes (`election`, `timeouts`). A server grants one vote per term, and only to a candidate whose log is at
//! least as up to date as its own. The leader appends client requests to its log and replicates them (`leader`,
//! `progress`, `follower`). An entry of the leader's term is committed, with all earlier entries, once a majority has
//! it on disk; every server then applies it (`apply`). A follower that needs compacted entries gets a snapshot.
//!
//! # Main types
//!
//! - [`Raft`] is the protocol. It replicates a key-value store, or any [`Machine`] when it is embedded.
//! - [`server::Server`] is one server's state, and [`Stable`] its disk.
//! - [`Message`] has the RPCs, with etcd's names.
//! - [`embedding::RaftSystem`] gives the properties and views access to a system that embeds Raft.
//!
//! # Invariants
//!
//! Election safety, log matching, leader completeness and state machine safety (Figure 3) are checked after every
//! step, with durability and linearizability; see [`properties`]. Votes and acknowledgements are sent only after fsync.
//!
//! # Sources
//!
//! - Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)",
//!   <https://raft.github.io/raft.pdf>. Section and figure numbers refer to this paper.
//! - Ongaro, "Consensus: Bridging Theory and Practice" (2014), cited as "dissertation".
//! - <https://github.com/etcd-io/raft>, <https://github.com/hashicorp/raft>, <https://github.com/sofastack/sofa-jraft>.
//!
//! `docs/systems/raft.md` and the README have the message names, the differences from etcd-io/raft, and common
//! misconceptions.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

mod apply;
pub mod assessment;
mod background;
pub mod client;
pub mod config;
pub mod describe;
mod election;
pub mod embedding;
mod error;
mod follower;
mod ghost;
mod input;
pub mod known_problems;
pub mod leader;
pub mod log;
mod machine;
pub mod members;
pub mod message;
mod peers;
pub mod progress;
pub mod properties;
mod reads;
mod ready;
mod recovery;
mod requests;
pub mod server;
mod snapshots;
mod storage;
#[cfg(test)]
mod tests;
mod timeouts;
mod tla_trace;
mod transfer;
mod voting;

use std::fmt;
use std::marker::PhantomData;

use sim::background::BackgroundWorkload;
use sim::{
    BootInfo, Context, Event, InvalidSetting, Milestone, NodeId, NodeKind, Observation, OptionSpec, Property, Protocol,
    ProtocolTypes, Roster, Route, SeededBug, Settings,
};
use text::{Inspect, Text};

pub use config::{CONSUL_OPTIONS, Config, NACOS_OPTIONS, Rules};
pub use error::RequestError;
pub use ghost::{Ghost, Output};
pub use input::{CLUSTER_COMMANDS, Input};
use machine::KeyValue;
pub use machine::Machine;
pub use members::{Change, Members};
pub use message::{Message, Reply};
pub use progress::Progress;
pub use recovery::Recovery;
pub use server::Node;
pub use storage::{Record, Stable};

/// The Raft protocol, replicating the state machine `M`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Raft<M = KeyValue>(PhantomData<M>);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Server,
    Client,
}

/// A client's request to its server.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Call<M: Machine = KeyValue> {
    /// A write, or a linearizable read.
    Execute(M::Op),
    /// A serializable read, served from the server's own state. It may be stale.
    Local(M::Op),
    /// A membership change.
    Change(Change),
    /// Transfers leadership to this server.
    Transfer(NodeId),
}

impl<M: Machine> Call<M> {
    pub fn is_write(&self) -> bool {
        match self {
            Call::Execute(op) => !M::is_read(op),
            Call::Change(_) => true,
            Call::Local(_) | Call::Transfer(_) => false,
        }
    }
}

impl<M: Machine> fmt::Display for Call<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Call::Execute(op) => op.fmt(f),
            Call::Local(op) => f.write_str("local ").and_then(|()| op.fmt(f)),
            Call::Change(change) => write!(f, "member {change}"),
            Call::Transfer(to) => write!(f, "transfer n{}", to.0 + 1),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// The election timeout.
    Election,
    /// Leader: the heartbeat interval.
    Heartbeat,
    /// Leader: checks that a quorum is still responding.
    CheckQuorum,
    /// An unanswered ReadIndex request is retried, or fails.
    ReadIndex,
    /// Client: the request with this number times out.
    Request(u64),
    /// Client: connects to the next server.
    Retry,
    /// The earliest deadline of the server's pending requests.
    Deadline,
    /// Link heartbeats and the read timeout of peer streams.
    Link,
    /// Leader: the leadership transfer is aborted.
    Transfer,
    /// An orderly shutdown stops waiting for a successor.
    Stop,
}

impl<M: Machine> ProtocolTypes for Raft<M> {
    type Message = Message<M>;
    type Timer = Timer;
    type Record = Record<M>;
    type Input = Input<M>;
    type Output = Output<M>;
    type Operation = Call<M>;
    type Response = M::Response;

    const MESSAGES: &'static [&'static str] = message::MESSAGES;
    const FILES: &'static [&'static str] = storage::FILES;

    fn message_kind(message: &Message<M>) -> u8 {
        message.kind()
    }

    fn route(message: &Message<M>) -> Route {
        message.route()
    }

    fn size(message: &Message<M>) -> u32 {
        message.size()
    }

    fn is_routine(message: &Message<M>) -> bool {
        message.is_routine()
    }

    fn file(record: &Record<M>) -> u8 {
        record.file()
    }

    fn timer_name(timer: &Timer) -> String {
        match timer {
            Timer::Election => "election".to_owned(),
            Timer::Heartbeat => "heartbeat".to_owned(),
            Timer::CheckQuorum => "quorum".to_owned(),
            Timer::ReadIndex => "read".to_owned(),
            Timer::Request(number) => format!("request {number}"),
            Timer::Retry => "retry".to_owned(),
            Timer::Deadline => "deadline".to_owned(),
            Timer::Link => "link".to_owned(),
            Timer::Transfer => "transfer".to_owned(),
            Timer::Stop => "stop".to_owned(),
        }
    }
}

impl Protocol for Raft {
    const NAME: &'static str = "raft";
    const TITLE: &'static str = "Raft (etcd-io/raft)";
    const SUMMARY: &'static str =
        "Consensus with one leader per term: a log entry is committed once a majority has it on disk.";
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
    const KNOWN_PROBLEMS: &'static [&'static sim::KnownProblem] = known_problems::ALL;

    fn validate(settings: &Settings) -> Result<(), InvalidSetting> {
        Config::new(settings).validate()
    }

    fn configure(settings: &Settings) -> Config {
        Config::new(settings)
    }

    fn roster(config: &Config) -> Roster<Role> {
        let mut roster = Roster::default();
        for _ in 0..config.server_count() {
            roster.add(NodeKind::Server, Role::Server);
        }
        for _ in 0..config.clients {
            roster.add(NodeKind::Client, Role::Client);
        }
        roster
    }

    fn boot(setup: BootInfo<'_, Self>, stable: &Stable, ctx: &mut Context<'_, Self>) -> Node {
        Node::boot(setup.role, *setup.config, stable, ctx)
    }

    fn step(node: &mut Node, event: Event<Self>, ctx: &mut Context<'_, Self>) {
        node.step(event, ctx);
    }

    fn replay(stable: &mut Stable, record: &Record) {
        stable.replay(record);
    }

    fn parse_input(text: &str) -> Result<Input, Text> {
        Input::parse(text)
    }

    fn parse_start_flags(text: &str) -> Result<Input, Text> {
        Recovery::parse(text).map(Input::Recover)
    }

    fn stop_input() -> Option<Input> {
        Some(Input::Stop)
    }

    fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
        input::workload(kind, client, ordinal, bits)
    }

    const WORKLOADS: &'static [(&'static str, &'static str)] = input::WORKLOADS;
    const BACKGROUND_WORKLOAD: Option<BackgroundWorkload<Self>> = Some(background::WORKLOAD);

    fn observe(ghost: &mut Ghost, seen: Observation<'_, Self>) {
        ghost.observe(&seen);
    }
}
