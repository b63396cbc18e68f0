//! Primary-backup replication with manual failover. `docs/systems/replication.md` and the README describe the model and
//! its limits.
//!
//! The *primary* orders all writes in its log. *Backups* copy the log, and every server applies it to its own key-value
//! state machine. There is no election: the *operator* chooses the primary.
//!
//! [`Replication`] implements the protocol, with a [`Node`] per server or client. They exchange [`Message`]s and keep
//! [`Stable`] on disk. [`Config`] holds the options, and [`Ghost`] the history that the properties check.
//!
//! # Invariants
//!
//! - A log [`Position`] (epoch and index) never identifies two different entries.
//! - Each epoch has at most one primary.
//! - Servers that have applied the log up to the same position have the same state.
//! - An acknowledged write is as durable as the mode requires (see below).
//! - Within a session, reads are monotonic.
//!
//! # The write path
//!
//! The primary appends the write to its log and syncs it. It then sends the entry to the backups, which append, sync
//! and send `ACK`. Once the mode's number of replicas is reached, the entry is *committed*: the primary applies it and
//! responds. The commit index is piggybacked on later appends and heartbeats, so backups apply entries slightly later.
//!
//! The primary sends an entry only after its own sync. Sending in parallel would save one sync's latency but break the
//! first invariant: after a power loss the primary could lose an entry that backups have, and reuse its position.
//!
//! # Modes
//!
//! | Mode | Acknowledged once flushed by | Lost if | A partition blocks |
//! |---|---|---|---|
//! | asynchronous | the primary | a server without it is promoted | nothing |
//! | semi-synchronous | the primary and k backups | a server without it is promoted | writes with fewer than k backups |
//! | synchronous | every server | never | all writes |
//!
//! In the first two modes, promoting a server that lacks a write loses it. In semi-synchronous mode the operator can
//! avoid that: among any N − k of N servers, the one with the most advanced log has every acknowledged write, but the
//! operator has to inspect that many and choose it. In synchronous mode any server will do. For the same reason, one
//! unavailable server blocks all writes, and a new primary cannot even serve reads until every backup has acknowledged
//! its inherited log.
//!
//! A write *fails* only if it is in no log. One that is logged but not acknowledged in time is *indeterminate*: it may
//! still take effect, and the client has to read to find out.
//!
//! # Unavailable backups
//!
//! Databases differ in how they keep an unavailable backup from blocking writes.
//!
//! | Setting | The write | Its client gets | Visible to others |
//! |---|---|---|---|
//! | `data_durability required` | waits; new ones are rejected | no response, or an error | once replicated |
//! | `preferred`, after `semi_sync_timeout` | has one replica, as do later ones | success | from then on |
//! | `cancel`, by client or operator | has one replica | success with a warning | from then on |
//! | `wait_point after_commit` | waits | no response | immediately |
//!
//! The second row is MySQL's fallback to asynchronous replication; writes wait again once enough backups have caught
//! up. PostgreSQL operators do the same by removing unavailable standbys from the list. The third row is PostgreSQL's
//! behaviour: a commit cannot be undone, so cancelling only ends the wait. In any mode, both guarantee no more than
//! asynchronous replication. All of the last three rows expose writes that a failover may lose.
//!
//! # Reads
//!
//! The primary reads from its state machine, that is, committed state. With `reads anywhere`, a backup reads from its
//! own, which may be stale. With `sessions on`, the client sends the newest position that it has seen, and the server
//! delays the read until it has applied that position. If a failover has lost the position, the session ends with an
//! error.
//!
//! # Promotion
//!
//! Each promotion starts a new *epoch*, and the higher epoch wins. Epochs are assigned round-robin: of three servers,
//! n1 owns 1, 4, 7, … and n2 owns 2, 5, 8, …. A promoted server takes its next epoch above all that it has seen, so
//! concurrent promotions never share one. A server persists an epoch before it sends any message in it.
//!
//! The new primary sends `LEAD`, and each backup replies with its log as *runs* (epoch 1 up to index 7, epoch 3 up to
//! index 9). Positions are unique, so the logs diverge after the last position that both contain. The backup truncates
//! there and receives the missing entries. If the primary has compacted them, or the backup's own snapshot prevents the
//! truncation, the backup gets a checksummed snapshot in chunks instead. A partial snapshot is discarded.
//!
//! # Split brain
//!
//! The old primary may only be partitioned or slow, and then there are two primaries. The higher epoch wins when they
//! meet, but until then both may acknowledge writes, and in asynchronous mode the old primary's are discarded. Epochs
//! order the primaries; they do not fence the old one. Fencing would require a promotion to first claim a set of
//! servers that intersects every write's replicas, and to start from the most advanced log among them. That is a quorum
//! and an election. Semi-synchronous mode with half of the backups provides the first part: a deposed primary cannot
//! commit once a majority has left it. It lacks the second: nothing forces the operator to choose the right server.
//!
//! # Sources and terminology
//!
//! The options follow MySQL's semisynchronous replication and PostgreSQL's synchronous streaming replication.
//!
//! | Here | Elsewhere |
//! |---|---|
//! | primary, backup | leader, follower; source, replica; primary, standby |
//! | epoch (`promotion` in messages and positions) | term, timeline |
//! | written, flushed, applied | `write_lsn`, `flush_lsn` and `replay_lsn` in PostgreSQL's `pg_stat_replication` |
//! | runs | epoch boundaries, timeline history |
//! | truncate | rewind |
//! | `data_durability` | CloudNativePG's `dataDurability`; Patroni's `synchronous_mode_strict` is `required` |
//! | `acknowledgements` | MySQL's `rpl_semi_sync_source_wait_for_replica_count`, PostgreSQL's `ANY k` standbys |
//! | `semi_sync_timeout`, `wait_point` | MySQL's `rpl_semi_sync_source_timeout` and `…_wait_point` |
//! | `cancel` | `pg_cancel_backend`, or a driver's timeout |
//!
//! # Modules
//!
//! Start with `message` and `node`, then `primary` and `backup`. `request` and `pending_write` handle client requests,
//! `snapshot` transfers state, `log` and `disk` store it, and `properties` checks runs with the help of
//! `ghost`.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

mod background;
mod backup;
mod client;
mod config;
mod describe;
mod disk;
mod ghost;
mod input;
mod log;
mod message;
mod node;
mod pending_write;
mod primary;
mod properties;
mod reason;
mod request;
mod snapshot;
#[cfg(test)]
mod tests;

use machines::key_value::{Op, Response};
use sim::background::BackgroundWorkload;
use sim::{
    BootInfo, Context, Event, Milestone, NodeId, NodeKind, Observation, OptionSpec, Property, Protocol, ProtocolTypes,
    Roster, Route, SeededBug, Settings,
};
use text::Text;

pub use config::{Config, Durability, Mode, ReadRouting, WaitPoint};
pub use disk::{Promotion, Record, Stable};
pub use ghost::{Ghost, Output};
pub use input::Input;
pub use log::{Entry, Position};
pub use message::Message;
pub use node::Node;

/// The primary-backup replication protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replication;

/// A node's fixed role in the roster. Whether a server is primary or backup changes during a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Server,
    Client,
}

/// The timers of servers and clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Primary: the heartbeat interval.
    Heartbeat,
    /// Backup: the failure timeout for its primary.
    Failure,
    /// Primary: the backoff before reconnecting to a backup.
    Reconnect(NodeId),
    /// Client: the request timeout.
    Request,
    /// Client: the delay before trying another server.
    Retry,
    /// Primary: the semi-sync timeout of the write at this index, or of the inherited log that ends there.
    SemiSync(u64),
}

impl ProtocolTypes for Replication {
    type Message = Message;
    type Timer = Timer;
    type Record = Record;
    type Input = Input;
    type Output = Output;
    type Operation = Op;
    type Response = Response;

    const MESSAGES: &'static [&'static str] = message::MESSAGES;
    const FILES: &'static [&'static str] = disk::FILES;

    fn message_kind(message: &Message) -> u8 {
        message.kind()
    }

    fn route(_message: &Message) -> Route {
        Route::Stream(0)
    }

    fn size(message: &Message) -> u32 {
        message.size()
    }

    fn is_routine(message: &Message) -> bool {
        matches!(message, Message::Heartbeat { .. } | Message::HeartbeatAck { .. })
    }

    fn file(record: &Record) -> u8 {
        record.file()
    }

    fn timer_name(timer: &Timer) -> String {
        match timer {
            Timer::Heartbeat => "heartbeat".to_owned(),
            Timer::Failure => "failure timeout".to_owned(),
            Timer::Reconnect(peer) => format!("reconnect n{}", peer.0 + 1),
            Timer::Request => "request".to_owned(),
            Timer::Retry => "retry".to_owned(),
            Timer::SemiSync(index) => format!("wait {index}"),
        }
    }
}

impl Protocol for Replication {
    const NAME: &'static str = "replication";
    const TITLE: &'static str = "Primary-backup replication";
    const SUMMARY: &'static str =
        "Asynchronous, semi-synchronous or synchronous log replication, with manual failover.";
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

    fn parse_input(text: &str) -> Result<Input, Text> {
        Input::parse(text)
    }

    fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
        input::workload(kind, client, ordinal, bits)
    }

    const WORKLOADS: &'static [(&'static str, &'static str)] = input::WORKLOADS;
    const BACKGROUND_WORKLOAD: Option<BackgroundWorkload<Self>> = Some(background::WORKLOAD);
    const RECOVERY_MILESTONES: &'static [&'static str] =
        &[config::SUSPECTED, config::BACKUP_JOINED, config::SEMI_SYNC_OFF];

    fn observe(ghost: &mut Ghost, observation: Observation<'_, Self>) {
        ghost.observe(&observation);
    }
}
