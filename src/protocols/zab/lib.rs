//! Zab, the broadcast protocol of ZooKeeper, as ZooKeeper 3.9 runs it: one order of writes, made by one leader at a time.
//!
//! # The four phases
//!
//! A server is in one of four, and there is no fifth; acknowledging is part of the broadcast, not a phase of "feedback".
//!
//! 0. **Election** (`election`). In the paper an oracle outside the protocol; in ZooKeeper FastLeaderElection. It elects
//!    the server with the most recent *currentEpoch*, among equals the one with the longest history, and only as the third
//!    key the largest id. It is allowed to be wrong: what follows makes sure of the history again.
//! 1. **Discovery** (`discovery`). The leader asks a quorum, itself included, for the highest epoch that each has promised
//!    to follow, takes the next one, and has a quorum promise that. If anyone in it has a more recent history, the leader
//!    abdicates.
//! 2. **Synchronization** (`synchronization`). Each learner is given what it lacks (DIFF), told to cut off what was never
//!    committed (TRUNC), or sent the whole state (SNAP). It has that on disk, and the new *currentEpoch* after it, before
//!    it says so. When a quorum has, the leader is established.
//! 3. **Broadcast** (`broadcast`). Every write gets a zxid, (epoch, counter), is proposed to all that follow, also to those
//!    that are still synchronizing, and is committed, in order, once a quorum has it on disk.
//!
//! # Members and weights
//!
//! Who votes is part of the history (`members`, `reconfig`). New members are proposed as any write is, and a quorum of the old and
//! one of the new have to have them on disk, and everything that is proposed before they are committed. Whoever is to join
//! follows without a vote first. A leader that has no vote any more names the one who goes on, and nobody is elected. Votes may have
//! weights, and count in groups (`QuorumHierarchical`).
//!
//! # Names
//!
//! ZooKeeper's own: `NEWLEADER`, `acceptedEpoch`, `tickTime`. The paper's: FOLLOWERINFO is CEPOCH, LEADERINFO is NEWEPOCH,
//! ACKEPOCH is ACK-E, the acknowledgement of NEWLEADER is ACK-LD, and UPTODATE is COMMIT-LD.
//!
//! `docs/systems/zab.md` lists the differences from ZooKeeper, the validation, and common misconceptions.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

mod broadcast;
pub mod change;
mod client;
pub mod config;
pub mod describe;
mod discovery;
mod election;
mod ghost;
mod input;
mod invariants;
pub mod leader;
pub mod learner;
pub mod log;
mod machine;
pub mod members;
pub mod message;
mod reconfig;
pub mod replicated;
pub mod server;
mod service;
mod storage;
mod synchronization;
#[cfg(test)]
mod tests;
mod zxid;

use std::fmt;
use std::marker::PhantomData;

use sim::{
    Claim, Context, Event, Flaw, Kind, Kinds, Milestone, NodeId, OptionSpec, Protocol, Roster, Route, Settings, Setup,
    Witness,
};
use text::Text;

pub use change::{Change, server};
pub use config::Config;
pub use discovery::{acceptance, is_more_recent, next_epoch};
pub use election::{agree, beats, is_confirmed};
pub use ghost::{Acknowledged, Ghost, Output};
pub use input::{Input, RECONFIG_COMMANDS};
use machine::KeyValue;
pub use machine::Machine;
pub use members::{Electorate, Members};
pub use message::Message;
pub use replicated::Replicated;
pub use server::Node;
pub use storage::{Record, Stable};
pub use synchronization::{open_snapshot, sync_decision};
pub use zxid::Zxid;

/// The system, as a type.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Zab<M = KeyValue>(PhantomData<M>);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Voter,
    Observer,
    /// It follows without a vote, and is no member yet.
    Spare,
    Client,
}

/// What a client asks of its server.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Call<M: Machine = KeyValue> {
    Op(M::Op),
    Reconfig(Change),
    /// Let all that is committed now arrive first.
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
    /// Looking: time to send the vote again.
    Notify,
    /// Looking: no better vote has come.
    Finalize,
    /// Looking: the oracle names this server.
    Elect(NodeId),
    /// Learner: the leader is silent.
    Read,
    /// Learner: time to try the leader again.
    Reconnect,
    /// Leader: half a tick has passed.
    Tick,
    /// Leader: a quorum takes too long.
    Init,
    /// Client: the answer has not come in time.
    Request,
    /// Client: time to try another server.
    Retry,
}

impl<M: Machine> Kinds for Zab<M> {
    type Message = Message<M>;
    type Timer = Timer;
    type Record = Record<M>;
    type Input = Input<M>;
    type Output = Output<M>;
    type Operation = Call<M>;
    type Answer = M::Answer;

    const MESSAGES: &'static [&'static str] = message::MESSAGES;
    const FILES: &'static [&'static str] = storage::FILES;

    fn kind(message: &Message<M>) -> u8 {
        message.kind()
    }

    fn route(message: &Message<M>) -> Route {
        Route::Stream(message.channel())
    }

    fn size(message: &Message<M>) -> u32 {
        message.size()
    }

    fn routine(message: &Message<M>) -> bool {
        matches!(message, Message::Ping)
    }

    fn file(record: &Record<M>) -> u8 {
        record.file()
    }

    fn timer_name(timer: &Timer) -> String {
        let name = match timer {
            Timer::Elect(leader) => return format!("elect n{}", leader.0 + 1),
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

    fn options() -> &'static [OptionSpec] {
        config::OPTIONS
    }

    fn flaws() -> &'static [Flaw] {
        config::FLAWS
    }

    fn milestones() -> &'static [Milestone] {
        config::MILESTONES
    }

    fn claims() -> &'static [Claim<Self>] {
        invariants::CLAIMS
    }

    fn configure(settings: &Settings) -> Config {
        Config::new(settings)
    }

    fn roster(config: &Config) -> Roster<Role> {
        let mut roster = Roster::default();
        for _ in 0..config.voters {
            roster.add(Kind::Server, Role::Voter);
        }
        for _ in 0..config.observers {
            roster.add(Kind::Server, Role::Observer);
        }
        for _ in 0..config.spares {
            roster.add(Kind::Server, Role::Spare);
        }
        for _ in 0..config.clients {
            roster.add(Kind::Client, Role::Client);
        }
        roster
    }

    fn boot(setup: Setup<'_, Self>, stable: &Stable, ctx: &mut Context<'_, Self>) -> Node {
        Node::boot(setup.role, *setup.config, stable, ctx)
    }

    fn step(node: &mut Node, event: Event<Self>, ctx: &mut Context<'_, Self>) {
        node.step(event, ctx);
    }

    fn replay(stable: &mut Stable, record: &Record) {
        stable.replay(record);
    }

    fn listens(node: &Node, channel: u8) -> bool {
        match node {
            Node::Server(server) => server.listens(channel),
            Node::Client(_) => true,
        }
    }

    fn erase(stable: &mut Stable, file: u8) {
        stable.erase(file);
    }

    /// A server whose disk refuses a transaction leaves its leader and looks for one again (`ZooKeeperCriticalThread`).
    const OUTLIVES_DISK_ERRORS: bool = true;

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

    fn witness(ghost: &mut Ghost, seen: Witness<'_, Self>) {
        ghost.witness(&seen);
    }
}
