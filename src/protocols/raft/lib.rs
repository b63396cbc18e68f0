//! Raft, as etcd's library runs it: one log, written by one leader at a time, the same on a majority of disks.
//!
//! # How it goes
//!
//! Time is divided into *terms*, each with at most one leader. Who hears no leader for a drawn time asks for votes
//! (`election`); a server gives one a term, and none to a log older than its own. The leader appends what clients want and
//! sends each follower what that lacks (`leader`, `progress`, `follower`). What a majority has on disk is committed, and with
//! it all that stands before; then every server applies it. Who lacks what the leader has forgotten is sent the whole state
//! (`snapshots`).
//!
//! `docs/systems/raft.md` has the message names, the differences from etcd-io/raft, and common misconceptions.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

mod apply;
pub mod client;
pub mod config;
pub mod describe;
mod election;
mod error;
mod follower;
mod ghost;
mod input;
pub mod invariants;
pub mod leader;
pub mod log;
mod machine;
pub mod members;
pub mod message;
mod peers;
pub mod progress;
mod reads;
mod ready;
mod recovery;
pub mod replicated;
mod requests;
pub mod server;
mod snapshots;
mod storage;
#[cfg(test)]
mod tests;
mod timeouts;
mod trace;
mod transfer;

use std::fmt;
use std::marker::PhantomData;

use sim::{
    BootInfo, Context, Event, InvalidSetting, Milestone, NodeId, NodeKind, Observation, OptionSpec, Property, Protocol,
    ProtocolTypes, Roster, Route, SeededBug, Settings,
};
use text::{Inspect, Text};

pub use config::{AS_CONSUL, AS_NACOS, Config, Rules};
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

/// The system, as a type.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Raft<M = KeyValue>(PhantomData<M>);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Server,
    Client,
}

/// What a client asks of its server.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Call<M: Machine = KeyValue> {
    Execute(M::Op),
    /// A read that the server answers from what it has, however old.
    Local(M::Op),
    Change(Change),
    /// Have this server lead.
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
            Call::Local(op) => write!(f, "local {op}"),
            Call::Change(change) => write!(f, "member {change}"),
            Call::Transfer(to) => write!(f, "transfer n{}", to.0 + 1),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// No leader was heard from.
    Election,
    /// Leader: time to say that it is there.
    Heartbeat,
    /// Leader: time to see whether a quorum was heard from.
    Quorum,
    /// The leader has not said up to where to read.
    Read,
    /// Client: the answer to this request has not come in time.
    Request(u64),
    /// Client: time to try another server.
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
            Timer::Quorum => "quorum".to_owned(),
            Timer::Read => "read".to_owned(),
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

    fn options() -> &'static [OptionSpec] {
        config::OPTIONS
    }

    fn seeded_bugs() -> &'static [SeededBug] {
        config::FLAWS
    }

    fn milestones() -> &'static [Milestone] {
        config::MILESTONES
    }

    fn properties() -> &'static [Property<Self>] {
        invariants::CLAIMS
    }

    fn validate(settings: &Settings) -> Result<(), InvalidSetting> {
        Config::new(settings).validate()
    }

    fn configure(settings: &Settings) -> Config {
        Config::new(settings)
    }

    fn roster(config: &Config) -> Roster<Role> {
        let mut roster = Roster::default();
        for _ in 0..config.servers() {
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

    fn observe(ghost: &mut Ghost, seen: Observation<'_, Self>) {
        ghost.witness(&seen);
    }
}
