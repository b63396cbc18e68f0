//! A fault-tolerant lock service: the lock table of `lock_queue`, replicated with Zab.
//!
//! `lock_queue` has a single server, so it grants nothing while that server is down, and loses the table with its disk.
//! Here the table is a replicated state machine: every change is an entry in Zab's log and takes effect once a quorum
//! has persisted it. Clients and resources are those of `lock_queue`.
//!
//! [`LockService`] implements the protocol. A [`Node`] is a client, a server or a resource, and [`Message`], [`Timer`]
//! and [`Record`] wrap the types of the two embedded protocols.
//!
//! # Invariants
//! All of [`lock_queue::shared_properties`] hold across leader changes; in particular, fencing tokens never decrease.
//! Replicas that have applied the same zxid have the same table.
//!
//! # Replicated and volatile state
//! The log contains requests, acceptances, releases and cancellations, and also the *expiry* of waits, offers and
//! leases. The table reads no clock, because replicas that expired leases independently would diverge. Only the
//! leader's clock proposes an expiry. The remaining time of a lease is not replicated: renewals exist only in the
//! leader's memory, so a new leader restarts every lease at its full duration, which extends it and never shortens it.
//!
//! # Requests
//! A client sends its commands to the presumed leader. Any other server redirects it, and if there is no response it
//! tries the next server. A command that changes the table gets its response only after the commit, so a leader without
//! a quorum cannot grant a lock. If the response is lost with the leader, the client retries, and the table's
//! deduplication returns the same token.
//!
//! # Sources
//! The design resembles Chubby (Burrows, OSDI 2006), whose new master also extends all leases after a failover. See the
//! `zab` and `lock_queue` crates for their sources. `docs/systems/lock_service.md` and the README list the failures
//! that replication does not protect against, and how the model is validated.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

mod client;
mod config;
mod describe;
mod ghost;
mod node;
pub mod properties;
mod server;

use std::fmt;

use lock_queue::{self, LockQueue};
use machines::lock_table::LockTable;
use sim::background::BackgroundWorkload;
use sim::{
    BootInfo, Context, Event, Milestone, NodeId, NodeKind, Observation, OptionSpec, Property, Protocol, ProtocolTypes,
    Roster, Route, SeededBug, Settings,
};
use text::Text;
use zab::{self, Zab};

pub use config::Config;
pub use ghost::{Ghost, Output};
pub use node::Node;

/// Zab with the lock table as its state machine.
type LockZab = Zab<LockTable>;

/// The replicated lock service.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LockService;

/// A node's role in the roster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Client,
    Server,
    Resource,
}

/// A message of either embedded protocol, or a redirect.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Message {
    Zab(zab::Message<LockTable>),
    Lock(lock_queue::Message),
    /// Server to client: the sender is not the leader. `leader` is the one that it knows of, if any.
    Redirect {
        leader: Option<NodeId>,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Zab(zab::Timer),
    Lock(lock_queue::Timer),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Record {
    Zab(zab::Record<LockTable>),
    Lock(lock_queue::Record),
}

/// The state that survives a crash: Zab's four files on a server, one file on a client or a resource.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    pub zab: zab::Stable<LockTable>,
    pub locks: lock_queue::Stable,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Operation {
    Lock(lock_queue::Operation),
    /// Never invoked: Zab's own clients are not part of this system.
    Zab(zab::Call<LockTable>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Response {
    Lock(lock_queue::Response),
    Zab(machines::lock_table::Outcomes),
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Operation::Lock(operation) => operation.fmt(f),
            Operation::Zab(call) => call.fmt(f),
        }
    }
}

impl fmt::Display for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Response::Lock(response) => response.fmt(f),
            Response::Zab(outcomes) => outcomes.fmt(f),
        }
    }
}

pub type Ctx<'a> = Context<'a, LockService>;

const ZAB_FILES: u8 = LockZab::FILES.len() as u8;
const ZAB_MESSAGES: usize = LockZab::MESSAGES.len();

impl ProtocolTypes for LockService {
    type Message = Message;
    type Timer = Timer;
    type Record = Record;
    type Input = lock_queue::Input;
    type Output = Output;
    type Operation = Operation;
    type Response = Response;

    const MESSAGES: &'static [&'static str] = sim::concat_slices![LockZab::MESSAGES, LockQueue::MESSAGES, ["REDIRECT"]];
    const FILES: &'static [&'static str] = &["log", "acceptedEpoch", "currentEpoch", "snapshot", "own"];

    fn message_kind(message: &Message) -> u8 {
        match message {
            Message::Zab(message) => LockZab::message_kind(message),
            Message::Lock(message) => ZAB_MESSAGES as u8 + LockQueue::message_kind(message),
            Message::Redirect { .. } => Self::MESSAGES.len() as u8 - 1,
        }
    }

    /// Zab requires connections between servers. Clients and resources use datagrams.
    fn route(message: &Message) -> Route {
        match message {
            Message::Zab(message) => LockZab::route(message),
            Message::Lock(_) | Message::Redirect { .. } => Route::Datagram,
        }
    }

    fn size(message: &Message) -> u32 {
        match message {
            Message::Zab(message) => LockZab::size(message),
            Message::Lock(message) => LockQueue::size(message),
            Message::Redirect { .. } => 64,
        }
    }

    fn is_routine(message: &Message) -> bool {
        match message {
            Message::Zab(message) => LockZab::is_routine(message),
            Message::Lock(message) => LockQueue::is_routine(message),
            Message::Redirect { .. } => false,
        }
    }

    fn file(record: &Record) -> u8 {
        match record {
            Record::Zab(record) => LockZab::file(record),
            Record::Lock(record) => ZAB_FILES + LockQueue::file(record),
        }
    }

    fn timer_name(timer: &Timer) -> String {
        match timer {
            Timer::Zab(timer) => LockZab::timer_name(timer),
            Timer::Lock(timer) => LockQueue::timer_name(timer),
        }
    }
}

sim::embed! {
    impl Embeds<LockZab> for LockService {
        message: Message::Zab,
        timer: Timer::Zab,
        record: Record::Zab,
        operation: Operation::Zab,
        response: Response::Zab,
    }
}

sim::embed! {
    impl Embeds<LockQueue> for LockService {
        file_base: ZAB_FILES,
        message: Message::Lock,
        timer: Timer::Lock,
        record: Record::Lock,
        operation: Operation::Lock,
        response: Response::Lock,
    }
}

impl zab::ZabSystem for LockService {
    type Machine = LockTable;

    fn zab_config(config: &Config) -> &zab::Config {
        &config.zab
    }

    fn zab_stable(stable: &Stable) -> &zab::Stable<LockTable> {
        &stable.zab
    }

    fn zab_server(node: &Node) -> Option<&server::Replica> {
        node.zab()
    }
}

/// Converts an event for a server's Zab replica; `None` if it is for another component.
fn zab_event(event: Event<LockService>) -> Option<Event<LockZab>> {
    Some(match event {
        Event::Message { from, body: Message::Zab(body) } => Event::Message { from, body },
        Event::Timer(Timer::Zab(timer)) => Event::Timer(timer),
        Event::Durable { file, upto } if file < ZAB_FILES => Event::Durable { file, upto },
        Event::Connected { peer, channel } => Event::Connected { peer, channel },
        Event::Disconnected { peer, channel, reason } => Event::Disconnected { peer, channel, reason },
        _ => return None,
    })
}

/// Converts an event for a `lock_queue` client or resource; `None` if it is for another component.
fn lock_event(event: Event<LockService>) -> Option<Event<LockQueue>> {
    Some(match event {
        Event::Message { from, body: Message::Lock(body) } => Event::Message { from, body },
        Event::Timer(Timer::Lock(timer)) => Event::Timer(timer),
        Event::Input(input) => Event::Input(input),
        Event::Durable { file, upto } if file >= ZAB_FILES => Event::Durable { file: file - ZAB_FILES, upto },
        _ => return None,
    })
}

impl Protocol for LockService {
    const NAME: &'static str = "lock_service";
    const TITLE: &'static str = "Replicated lock service (Zab)";
    const SUMMARY: &'static str = "A distributed lock service whose lock table is replicated with Zab: locks, wait queues and fencing tokens survive a leader failure.";
    const SAMPLE_INPUT: &'static str = LockQueue::SAMPLE_INPUT;

    type Role = Role;
    type Config = Config;
    type Node = Node;
    type Stable = Stable;
    type Ghost = Ghost;

    const OPTIONS: &'static [OptionSpec] = config::OPTIONS;
    const SEEDED_BUGS: &'static [SeededBug] = config::SEEDED_BUGS;
    const MILESTONES: &'static [Milestone] = config::MILESTONES;
    const PROPERTIES: &'static [Property<Self>] = properties::PROPERTIES;
    const KNOWN_PROBLEMS: &'static [&'static sim::KnownProblem] = &[zab::known_problems::EPOCH_AHEAD];

    fn configure(settings: &Settings) -> Config {
        Config::new(settings)
    }

    fn roster(config: &Config) -> Roster<Role> {
        let mut roster = Roster::default();
        for _ in 0..config.locks.clients {
            roster.add(NodeKind::Client, Role::Client);
        }
        for _ in 0..config.zab.server_count() {
            roster.add(NodeKind::Server, Role::Server);
        }
        for _ in 0..config.locks.resources {
            roster.add(NodeKind::Resource, Role::Resource);
        }
        roster
    }

    fn boot(info: BootInfo<'_, Self>, stable: &Stable, ctx: &mut Context<'_, Self>) -> Node {
        Node::boot(info.role, *info.config, stable, ctx)
    }

    fn step(node: &mut Node, event: Event<Self>, ctx: &mut Context<'_, Self>) {
        node.step(event, ctx);
    }

    fn is_listening(node: &Node, channel: u8) -> bool {
        node.zab().is_none_or(|zab| zab.is_listening(channel))
    }

    fn replay(stable: &mut Stable, record: &Record) {
        match record {
            Record::Zab(record) => stable.zab.replay(record),
            Record::Lock(record) => stable.locks.replay(record),
        }
    }

    fn erase(stable: &mut Stable, file: u8) {
        if file < ZAB_FILES { stable.zab.erase(file) } else { stable.locks = lock_queue::Stable::default() }
    }

    fn parse_input(text: &str) -> Result<lock_queue::Input, Text> {
        lock_queue::Input::parse(text)
    }

    fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<lock_queue::Input> {
        LockQueue::workload(kind, client, ordinal, bits)
    }

    const WORKLOADS: &'static [(&'static str, &'static str)] = LockQueue::WORKLOADS;
    const BACKGROUND_WORKLOAD: Option<BackgroundWorkload<Self>> = Some(lock_queue::background::workload());
    const RECOVERY_MILESTONES: &'static [&'static str] = LockQueue::RECOVERY_MILESTONES;

    fn observe(ghost: &mut Ghost, observation: Observation<'_, Self>) {
        ghost.observe(&observation);
    }
}
