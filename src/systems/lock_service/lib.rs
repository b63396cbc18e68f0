//! A lock service that survives its servers: the lock queue's table, replicated by Zab.
//!
//! `lock_queue` has one server. While it is down nobody is granted anything, and with its disk the table is gone. Here the
//! table is a machine that several servers replicate: whatever changes it is an operation of Zab's log, and is done once a
//! quorum has it on disk. The clients are the lock queue's own, and so are the resources, and what is promised.
//!
//! # What is in the log, and what is not
//! *In it*: requests, acknowledgements, releases, cancellations, and that a wait, an offer or a lease is **over**. The table
//! reads no clock; if each copy ended leases by its own, copies would differ. One clock proposes, the leader's, and the log
//! decides. *Not in it*: how long a lease has left. Renewals are the leader's memory alone; so a new leader gives every
//! lease its full term anew, which lengthens it and never shortens it. Tokens are the table's, and never go back.
//!
//! # Who is answered, and when
//! A client sends its orders to the server that it takes for the leader; any other tells it who leads, and silence makes it
//! turn to the next. What changes the table is answered once it is committed: a leader without a quorum answers nothing of
//! that kind. If the answer is lost with its leader, the client asks again, and the table remembers its request: the same
//! token, not another one.
//!
//! `docs/systems/lock_service.md` lists what replication does not protect against, and how the model is validated.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

mod client;
mod config;
mod describe;
mod ghost;
pub mod invariants;
mod node;
mod server;
#[cfg(test)]
mod tests;

use std::fmt;

use lock_queue::{self, LockQueue};
use machines::lock_table::LockTable;
use sim::concat;
use sim::{
    BootInfo, Context, Embeds, Event, Milestone, NodeId, NodeKind, Observation, OptionSpec, Property, Protocol,
    ProtocolTypes, Roster, Route, SeededBug, Settings,
};
use text::Text;
use zab::{self, Zab};

pub use config::Config;
pub use ghost::{Ghost, Output};
pub use node::Node;

/// The replicated table.
type Log = Zab<LockTable>;

/// The system, as a type.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LockService;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Client,
    Server,
    Resource,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Message {
    Zab(zab::Message<LockTable>),
    Lock(lock_queue::Message),
    /// Server to client: I do not lead; this one does, as far as I know.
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

/// A server's four files, and the one of a client or a resource.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    pub zab: zab::Stable<LockTable>,
    pub own: lock_queue::Stable,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Operation {
    Lock(lock_queue::Operation),
    /// Zab's own clients are not part of this system.
    Zab(zab::Call<LockTable>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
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

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::Lock(answer) => answer.fmt(f),
            Answer::Zab(outcomes) => outcomes.fmt(f),
        }
    }
}

pub type Ctx<'a> = Context<'a, LockService>;

const ZAB_FILES: u8 = <Log as ProtocolTypes>::FILES.len() as u8;
const ZAB_MESSAGES: usize = <Log as ProtocolTypes>::MESSAGES.len();
const LOCK_MESSAGES: usize = <LockQueue as ProtocolTypes>::MESSAGES.len();
const COUNT: usize = ZAB_MESSAGES + LOCK_MESSAGES + 1;

/// Zab's names, then the lock queue's, then this system's own.
const MESSAGES: [&str; COUNT] = {
    let parts: [&str; COUNT - 1] = concat(<Log as ProtocolTypes>::MESSAGES, <LockQueue as ProtocolTypes>::MESSAGES);
    concat(&parts, &["REDIRECT"])
};

impl ProtocolTypes for LockService {
    type Message = Message;
    type Timer = Timer;
    type Record = Record;
    type Input = lock_queue::Input;
    type Output = Output;
    type Operation = Operation;
    type Response = Answer;

    const MESSAGES: &'static [&'static str] = &MESSAGES;
    const FILES: &'static [&'static str] = &["log", "acceptedEpoch", "currentEpoch", "snapshot", "own"];

    fn message_kind(message: &Message) -> u8 {
        match message {
            Message::Zab(message) => <Log as ProtocolTypes>::message_kind(message),
            Message::Lock(message) => ZAB_MESSAGES as u8 + <LockQueue as ProtocolTypes>::message_kind(message),
            Message::Redirect { .. } => COUNT as u8 - 1,
        }
    }

    /// Servers speak over connections, as Zab needs it; clients and resources by datagrams.
    fn route(message: &Message) -> Route {
        match message {
            Message::Zab(message) => <Log as ProtocolTypes>::route(message),
            Message::Lock(_) | Message::Redirect { .. } => Route::Datagram,
        }
    }

    fn size(message: &Message) -> u32 {
        match message {
            Message::Zab(message) => <Log as ProtocolTypes>::size(message),
            Message::Lock(message) => <LockQueue as ProtocolTypes>::size(message),
            Message::Redirect { .. } => 64,
        }
    }

    fn is_routine(message: &Message) -> bool {
        match message {
            Message::Zab(message) => <Log as ProtocolTypes>::is_routine(message),
            Message::Lock(message) => <LockQueue as ProtocolTypes>::is_routine(message),
            Message::Redirect { .. } => false,
        }
    }

    fn file(record: &Record) -> u8 {
        match record {
            Record::Zab(record) => <Log as ProtocolTypes>::file(record),
            Record::Lock(record) => ZAB_FILES + <LockQueue as ProtocolTypes>::file(record),
        }
    }

    fn timer_name(timer: &Timer) -> String {
        match timer {
            Timer::Zab(timer) => <Log as ProtocolTypes>::timer_name(timer),
            Timer::Lock(timer) => <LockQueue as ProtocolTypes>::timer_name(timer),
        }
    }
}

impl Embeds<Log> for LockService {
    fn wrap_message(child: zab::Message<LockTable>) -> Message {
        Message::Zab(child)
    }

    fn wrap_timer(child: zab::Timer) -> Timer {
        Timer::Zab(child)
    }

    fn wrap_record(child: zab::Record<LockTable>) -> Record {
        Record::Zab(child)
    }

    fn wrap_operation(child: zab::Call<LockTable>) -> Operation {
        Operation::Zab(child)
    }

    fn wrap_response(child: machines::lock_table::Outcomes) -> Answer {
        Answer::Zab(child)
    }
}

impl Embeds<LockQueue> for LockService {
    const FILE_BASE: u8 = ZAB_FILES;

    fn wrap_message(child: lock_queue::Message) -> Message {
        Message::Lock(child)
    }

    fn wrap_timer(child: lock_queue::Timer) -> Timer {
        Timer::Lock(child)
    }

    fn wrap_record(child: lock_queue::Record) -> Record {
        Record::Lock(child)
    }

    fn wrap_operation(child: lock_queue::Operation) -> Operation {
        Operation::Lock(child)
    }

    fn wrap_response(child: lock_queue::Response) -> Answer {
        Answer::Lock(child)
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
}

/// An event as a server's replica perceives it; none if it is for others.
fn zab_event(event: Event<LockService>) -> Option<Event<Log>> {
    Some(match event {
        Event::Message { from, body: Message::Zab(body) } => Event::Message { from, body },
        Event::Timer(Timer::Zab(timer)) => Event::Timer(timer),
        Event::Durable { file, upto } if file < ZAB_FILES => Event::Durable { file, upto },
        Event::Connected { peer, channel } => Event::Connected { peer, channel },
        Event::Disconnected { peer, channel, reason: why } => Event::Disconnected { peer, channel, reason: why },
        _ => return None,
    })
}

/// An event as a client or a resource of the lock queue perceives it; none if it is for others.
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

    fn options() -> &'static [OptionSpec] {
        &config::OPTIONS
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

    fn boot(setup: BootInfo<'_, Self>, stable: &Stable, ctx: &mut Context<'_, Self>) -> Node {
        Node::boot(setup.role, *setup.config, stable, ctx)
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
            Record::Lock(record) => stable.own.replay(record),
        }
    }

    fn erase(stable: &mut Stable, file: u8) {
        if file < ZAB_FILES { stable.zab.erase(file) } else { stable.own = lock_queue::Stable::default() }
    }

    fn parse_input(text: &str) -> Result<lock_queue::Input, Text> {
        lock_queue::Input::parse(text)
    }

    fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<lock_queue::Input> {
        LockQueue::workload(kind, client, ordinal, bits)
    }

    const WORKLOADS: &'static [(&'static str, &'static str)] = LockQueue::WORKLOADS;

    fn observe(ghost: &mut Ghost, seen: Observation<'_, Self>) {
        ghost.witness(&seen);
    }
}
