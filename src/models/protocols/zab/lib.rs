//! Zab, ZooKeeper's atomic broadcast protocol, as implemented in ZooKeeper 3.9. One leader at a time orders all writes.
//!
//! # Phases
//!
//! 0. **Election** (`election`). The paper assumes an oracle; ZooKeeper uses FastLeaderElection. The highest
//!    `currentEpoch` wins, then the highest zxid, then the highest server id. Safety does not depend on the result,
//!    because discovery checks it.
//! 1. **Discovery** (`discovery`). The leader collects `acceptedEpoch` from a quorum and proposes a higher epoch, which
//!    a quorum must accept. It steps down if one of these followers has a more recent history.
//! 2. **Synchronization** (`synchronization`). Each learner receives missing transactions (DIFF), truncates uncommitted
//!    ones (TRUNC), or receives a snapshot (SNAP). It persists the history, then `currentEpoch`, and then acknowledges.
//!    The leader is established when a quorum has done so.
//! 3. **Broadcast** (`broadcast`). Each write gets a zxid and is proposed to all followers, including those that are
//!    still synchronizing. Writes are committed in order once a quorum has them on disk.
//!
//! # Membership
//!
//! The configuration is replicated through the log (`members`, `reconfig`). A reconfig, and every proposal made while
//! it is pending, needs a quorum of both the old and the new configuration. A joining server first follows without a
//! vote. A leader that is removed designates its successor, without an election. Votes can have weights and groups
//! (`QuorumHierarchical`).
//!
//! # Main types
//!
//! - [`Zab`] is the protocol. It replicates a key-value store, or any [`Machine`] when it is embedded.
//! - [`server::Server`] is one server's state, and [`Stable`] its disk.
//! - [`Message`] has the packets, and [`Zxid`] orders transactions.
//! - [`ZabSystem`] gives the views access to a system that embeds Zab.
//!
//! # Invariants
//!
//! The paper's integrity, total order, agreement, local and global primary order, and primary integrity are checked
//! after every step (`properties`). A committed transaction stays on the disks of a quorum, and a server acknowledges
//! an epoch or a proposal only after it is durable.
//!
//! # Sources
//!
//! - Junqueira, Reed and Serafini, "Zab: High-performance broadcast for primary-backup systems" (DSN 2011).
//! - Shraer, Reed, Malkhi and Junqueira, "Dynamic Reconfiguration of Primary/Backup Clusters" (USENIX ATC 2012).
//! - The package `org.apache.zookeeper.server.quorum` of <https://github.com/apache/zookeeper>.
//!
//! # Names
//!
//! Names follow ZooKeeper's source. The paper calls FOLLOWERINFO CEPOCH, LEADERINFO NEWEPOCH, ACKEPOCH ACK-E, the ACK
//! of NEWLEADER ACK-LD, and UPTODATE COMMIT-LD.
//!
//! `docs/systems/zab.md` and the README list the differences from ZooKeeper, the validation, and common misconceptions.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

pub mod assessment;
mod background;
mod broadcast;
pub mod change;
mod client;
pub mod config;
pub mod describe;
mod discovery;
mod election;
pub mod embedding;
mod ghost;
mod input;
pub mod known_problems;
pub mod leader;
pub mod learner;
pub mod log;
mod machine;
pub mod members;
pub mod message;
mod properties;
mod reconfig;
mod requests;
pub mod server;
mod storage;
mod synchronization;
#[cfg(test)]
mod tests;
mod zxid;

use std::fmt;
use std::marker::PhantomData;

use sim::background::BackgroundWorkload;
use sim::{
    BootInfo, Context, Event, InvalidSetting, Milestone, NodeId, NodeKind, Observation, OptionSpec, Property, Protocol,
    ProtocolTypes, Roster, Route, SeededBug, Settings,
};
use text::Text;

pub use change::{Change, parse_server};
pub use config::Config;
pub use discovery::{epoch_acceptance, epoch_to_propose, is_more_recent};
pub use election::{check_leader, total_order_predicate, votes_agree};
pub use embedding::ZabSystem;
pub use ghost::{AcknowledgedWrite, Ghost, Output};
pub use input::{Input, RECONFIG_COMMANDS};
use machine::KeyValue;
pub use machine::Machine;
pub use members::{Members, QuorumConfigs};
pub use message::Message;
pub use server::Node;
pub use storage::{Record, Stable};
pub use synchronization::{decode_snapshot, plan_sync};
pub use zxid::Zxid;

/// The Zab protocol, replicating the state machine `M`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Zab<M = KeyValue>(PhantomData<M>);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Voter,
    Observer,
    /// Follows without a vote, and is not in the configuration yet.
    Spare,
    Client,
}

/// A client's request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Call<M: Machine = KeyValue> {
    Op(M::Op),
    Reconfig(Change),
    /// Waits until the server has applied everything that the leader has committed.
    Sync,
}

impl<M: Machine> Call<M> {
    pub fn is_write(&self) -> bool {
        match self {
            Call::Op(op) => !M::is_read(op),
            Call::Reconfig(_) => true,
            Call::Sync => false,
        }
    }
}

impl<M: Machine> fmt::Display for Call<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Call::Op(op) => op.fmt(f),
            Call::Reconfig(change) => change.fmt(f),
            Call::Sync => f.write_str("sync"),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Looking: resend the vote.
    Notify,
    /// Looking: `finalizeWait` ended without a better vote.
    Finalize,
    /// Looking: the oracle names this server.
    Elect(NodeId),
    /// Learner: the read timeout on the leader connection.
    Read,
    /// Learner: retry the connection to the leader.
    Reconnect,
    /// Leader: half a tick has passed.
    Tick,
    /// Leader: `initLimit` expired before a quorum joined.
    Init,
    /// Client: the request timeout.
    Request,
    /// Client: try the next server.
    Retry,
    /// The reply to this non-voter's notification is ready.
    Reply(NodeId),
}

impl<M: Machine> ProtocolTypes for Zab<M> {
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
        Route::Stream(message.channel())
    }

    fn size(message: &Message<M>) -> u32 {
        message.size()
    }

    fn is_routine(message: &Message<M>) -> bool {
        matches!(message, Message::Ping)
    }

    fn file(record: &Record<M>) -> u8 {
        record.file()
    }

    fn is_processing_delay(timer: &Timer) -> bool {
        matches!(timer, Timer::Reply(_))
    }

    fn timer_name(timer: &Timer) -> String {
        let name = match timer {
            Timer::Elect(leader) => return format!("elect n{}", leader.0 + 1),
            Timer::Reply(peer) => return format!("reply n{}", peer.0 + 1),
            Timer::Notify => "notify",
            Timer::Finalize => "finalize",
            Timer::Read => "read",
            Timer::Reconnect => "reconnect",
            Timer::Tick => "tick",
            Timer::Init => "init",
            Timer::Request => "request",
            Timer::Retry => "retry",
        };
        name.to_owned()
    }
}

impl Protocol for Zab {
    const NAME: &'static str = "zab";
    const TITLE: &'static str = "ZooKeeper 3.9 · Zab";
    const SUMMARY: &'static str =
        "ZooKeeper's atomic broadcast: servers elect a leader, synchronize their logs, and commit writes in order.";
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
        for _ in 0..config.voters {
            roster.add(NodeKind::Server, Role::Voter);
        }
        for _ in 0..config.observers {
            roster.add(NodeKind::Server, Role::Observer);
        }
        for _ in 0..config.spares {
            roster.add(NodeKind::Server, Role::Spare);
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

    fn is_listening(node: &Node, channel: u8) -> bool {
        match node {
            Node::Server(server) => server.is_listening(channel),
            Node::Client(_) => true,
        }
    }

    fn erase(stable: &mut Stable, file: u8) {
        stable.erase(file);
    }

    /// A server whose log write fails goes back to LOOKING (`ZooKeeperCriticalThread`).
    const SURVIVES_DISK_ERRORS: bool = true;

    fn on_disk_error(node: &mut Node, stable: &Stable, ctx: &mut Context<'_, Self>) {
        node.on_disk_error(stable, ctx);
    }

    fn parse_input(text: &str) -> Result<Input, Text> {
        Input::parse(text)
    }

    fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
        input::workload(kind, client, ordinal, bits)
    }

    const WORKLOADS: &'static [(&'static str, &'static str)] = input::WORKLOADS;
    const BACKGROUND_WORKLOAD: Option<BackgroundWorkload<Self>> = Some(background::WORKLOAD);
    const RECOVERY_MILESTONES: &'static [&'static str] = &[config::ABDICATED, config::LEARNER_LOST, config::SYNCED];

    fn observe(ghost: &mut Ghost, seen: Observation<'_, Self>) {
        ghost.observe(&seen);
    }
}
