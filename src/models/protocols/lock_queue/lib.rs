//! A distributed lock with leases and fencing tokens, served by one lock server behind a message broker.
//! `docs/systems/lock_queue.md` and the README list the simplifications and common misconceptions.
//!
//! [`LockQueue`] implements the protocol. A [`Node`] is a client, the broker, the lock server, or a resource that
//! clients write to while they hold its lock. The server combines a [lock table](machines::lock_table) with a
//! [`Lessor`]. `lock_service` reuses everything but the broker and the server, through [`leased::LeasedLocks`].
//!
//! # Protocol
//! 1. **Request.** A client publishes `ACQUIRE` with the resource, a wait timeout, a lease duration and a request id.
//!    The broker persists it and delivers it to the server, repeatedly if necessary, until `CONSUMER_ACK`.
//! 2. **Grant or queue.** The server applies the request to its table, persists it, and responds with `GRANT` and a
//!    fencing token, or with `QUEUED` and a position. It sends the position again whenever it changes. A grant is an
//!    *offer* until the client sends `ACCEPT`, so an offer to a crashed client moves on to the next waiter.
//! 3. **Use.** The client attaches the token to every write, and renews the lease after each third of its duration.
//! 4. **Release.** The server responds to `RELEASE` with `RELEASED`. The client sends `CONFIRM`, and the server drops
//!    the request's deduplication entry, keeping only a low-water mark per client.
//!
//! # Invariants
//! A lock over a network cannot provide mutual exclusion by itself. A client times its lease on its *own* clock, from
//! when it *sent* the message that started the lease, minus a safety margin. But a process that is paused between that
//! check and its write writes late regardless of any clock. Two clients may therefore both believe that they hold a
//! lock.
//!
//! Safety comes from three invariants together: the table has at most one grant per resource, tokens only increase, and
//! the resource rejects a token lower than the highest that it has accepted. These are Chubby's sequencers (Burrows,
//! *The Chubby lock service for loosely-coupled distributed systems*, OSDI 2006, section 2.4). [`shared_properties`]
//! has the full list, and `properties` adds the one specific to this protocol.
//!
//! # Crash recovery
//! The broker's queue, the lock table and each resource's highest token are durable before any message depends on them.
//! Lease and wait timers are volatile and restart at their full duration, so a restart extends a lease and never
//! shortens it. A client persists only its incarnation, which keeps request ids unique.
//!
//! # The broker
//! The broker follows RabbitMQ, with its limits and defaults ([`delivery`]). When the server's process exits, its host
//! closes the connection, and unacknowledged messages go to the next consumer. After a power loss or a link failure the
//! broker notices only after two to three `heartbeat` timeouts. Meanwhile the server may reconnect and receive
//! newer commands first. A live consumer that does not acknowledge is disconnected after `consumer_timeout`, and a
//! message that exceeds `delivery_limit` is dropped. None of this loses a lock, because clients retry.
//!
//! # Thundering herd
//! `notify = next` grants a freed lock to the first waiter, which takes a constant number of messages per handover plus
//! position updates. `notify = all` wakes every waiter to retry, which costs each of them a request per handover and
//! gives up FIFO order. The tests measure both with up to ten waiters.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

mod acquisition;
pub mod background;
mod broker;
pub mod client;
pub mod config;
mod deadlines;
pub mod delivery;
pub mod describe;
mod disk;
pub mod ghost;
pub mod input;
pub mod leased;
mod lessor;
pub mod message;
mod node;
mod outbox;
mod properties;
pub mod resource;
mod server;
pub mod shared_properties;
#[cfg(test)]
mod tests;

use machines::key_value::Word;
use machines::lock_table::RequestId;
use sim::background::BackgroundWorkload;
use sim::{
    BootInfo, Context, Event, Milestone, NodeId, NodeKind, Observation, OptionSpec, Property, Protocol, ProtocolTypes,
    Roster, Route, SeededBug, Settings,
};
use text::Text;

pub use config::Config;
use delivery::BrokerLimits;
pub use disk::{Record, Stable};
pub use ghost::{Ghost, Output};
pub use input::{Input, Operation, Response};
pub use lessor::{Lessor, Renewal};
pub use message::Message;
pub use node::Node;

/// The lock queue protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LockQueue;

/// A node's role in the roster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Client,
    Broker,
    Server,
    Resource,
}

/// The timers of all roles. A `Word` is the name of a lock.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Server: the delay before reconnecting to the broker.
    Reconnect,
    /// Server: the heartbeat interval.
    SendHeartbeat,
    /// Server: the wait timeout of a queued request.
    Wait(RequestId),
    /// Server: the grant timeout of an unacknowledged offer.
    Offer(Word),
    /// Server: the lease expires.
    Lease(Word),
    /// Server, seeded bug: poll the wall clock for expired leases.
    WallClockCheck,
    /// Client: resend a command that has no response.
    Retry(Word),
    /// Client: renew the lease, after a third of its duration.
    Renew(Word),
    /// Client: the lease expires on the client's own clock.
    LocalLease(Word),
    /// Client: the server should have reported the wait timeout by now.
    ClientWait(Word),
    /// Client: the work of a `use` command is finished.
    Work(Word),
    /// Client: the timeout of the write with this number.
    Write(u32),
    /// Client: the timeout for a publisher confirm.
    Publish(Word),
    /// Broker: the heartbeat timeout of the current consumer.
    HeartbeatTimeout,
    /// Broker: the heartbeat timeout of the oldest half-open connection.
    HalfOpen,
    /// Broker: the delivery acknowledgement timeout.
    ConsumerTimeout,
}

pub type Ctx<'a> = Context<'a, LockQueue>;

impl ProtocolTypes for LockQueue {
    type Message = Message;
    type Timer = Timer;
    type Record = Record;
    type Input = Input;
    type Output = Output;
    type Operation = Operation;
    type Response = Response;

    const MESSAGES: &'static [&'static str] = message::MESSAGES;
    const FILES: &'static [&'static str] = &["log"];

    fn message_kind(message: &Message) -> u8 {
        message.kind()
    }

    fn route(message: &Message) -> Route {
        message.route()
    }

    fn size(message: &Message) -> u32 {
        message.size()
    }

    fn is_routine(message: &Message) -> bool {
        message.is_routine()
    }

    fn timer_name(timer: &Timer) -> String {
        match timer {
            Timer::Reconnect => "reconnect".to_owned(),
            Timer::SendHeartbeat => "keepalive".to_owned(),
            Timer::Wait(request) => format!("wait {request}"),
            Timer::Offer(resource) => format!("offer {resource}"),
            Timer::Lease(resource) => format!("lease {resource}"),
            Timer::WallClockCheck => "wall".to_owned(),
            Timer::Retry(resource) => format!("retry {resource}"),
            Timer::Renew(resource) => format!("renew {resource}"),
            Timer::LocalLease(resource) => format!("validity {resource}"),
            Timer::ClientWait(resource) => format!("deadline {resource}"),
            Timer::Work(resource) => format!("work {resource}"),
            Timer::Write(number) => format!("write {number}"),
            Timer::Publish(resource) => format!("publish {resource}"),
            Timer::HeartbeatTimeout => "heartbeat".to_owned(),
            Timer::HalfOpen => "half-open".to_owned(),
            Timer::ConsumerTimeout => "acknowledgement".to_owned(),
        }
    }
}

impl Protocol for LockQueue {
    const NAME: &'static str = "lock_queue";
    const TITLE: &'static str = "Distributed lock behind a message queue";
    const SUMMARY: &'static str =
        "Clients queue for a leased lock and write to the resource it protects; fencing tokens reject stale writes.";
    const SAMPLE_INPUT: &'static str = "use printer for 300ms";

    type Role = Role;
    type Config = Config;
    type Node = Node;
    type Stable = Stable;
    type Ghost = Ghost;

    const OPTIONS: &'static [OptionSpec] = config::OPTIONS;
    const SEEDED_BUGS: &'static [SeededBug] = config::SEEDED_BUGS;
    const MILESTONES: &'static [Milestone] = config::MILESTONES;
    const PROPERTIES: &'static [Property<Self>] = properties::PROPERTIES;

    fn configure(settings: &Settings) -> Config {
        Config { delivery: BrokerLimits::new(settings), ..Config::new(settings) }
    }

    fn roster(config: &Config) -> Roster<Role> {
        let mut roster = Roster::default();
        for _ in 0..config.clients {
            roster.add(NodeKind::Client, Role::Client);
        }
        roster.add(NodeKind::Broker, Role::Broker);
        roster.add(NodeKind::Server, Role::Server);
        for _ in 0..config.resources {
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

    fn replay(stable: &mut Stable, record: &Record) {
        stable.replay(record);
    }

    fn parse_input(text: &str) -> Result<Input, Text> {
        Input::parse(text)
    }

    fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
        input::workload(kind, client, ordinal, bits)
    }

    const WORKLOADS: &'static [(&'static str, &'static str)] = input::WORKLOADS;
    const BACKGROUND_WORKLOAD: Option<BackgroundWorkload<Self>> = Some(background::WORKLOAD);
    const RECOVERY_MILESTONES: &'static [&'static str] = &[config::LEASE_EXPIRED, config::OFFER_EXPIRED];

    fn observe(ghost: &mut Ghost, observation: Observation<'_, Self>) {
        ghost.observe(&observation);
    }
}
