//! Two-phase commit: atomic or blocked. `docs/systems/two_phase_commit.md` describes the model and its limits.
//!
//! A transaction changes rows at several servers, and must change all of them or none. Its *coordinator* sends each
//! *participant* its share of the work; a participant locks the rows and works the changes out. Then, in the first
//! phase, the coordinator asks all to *prepare*. A participant that can forces a record to its disk and votes *yes*:
//! from then on it is *in doubt*, holds its locks, and may not decide alone. In the second phase, if *every* vote is yes,
//! the coordinator forces its commit *decision* to its disk and tells it; otherwise it aborts. A majority is not
//! enough: this is not about having a value survive, but about each participant's own rows.
//!
//! *Presumed abort*: for an abort nobody waits for a disk and nothing is acknowledged, because whoever asks about a
//! transaction that its coordinator does not know is told that it was aborted. A commit is forced to every disk, told until
//! all have acknowledged, and then forgotten. A participant that only read leaves at its vote.
//!
//! If the coordinator dies while a participant is in doubt, the participant asks the others. One that has ended the
//! transaction, or has not promised and now never will, can tell. If all have promised, everybody waits for the
//! coordinator, and whoever needs their locks waits with them. No protocol avoids this where messages can be lost.
//!
//! People can take both phases apart. What a client begins, as in `begin transfer a b 30`, does its work and stays open until
//! it says `commit` or `rollback`; after `prepare` all have promised, and anybody may end it at the coordinator. A
//! participant in doubt can be told to end by itself, `commit prepared tx1` or `rollback prepared tx1`. This is a *heuristic
//! decision*, and may be the wrong one: the participant asks on, and whoever hears of a difference says so.
//!
//! Any server can coordinate: `t1` holds no accounts and does nothing else, and `transfer a b 30 via n2` asks n2.
//! Servers and clients speak over connections; a lost connection means lost work for all that was not promised. Each
//! server has one log; forced records are disk syncs, and what depends on them waits for the disk.
//!
//! Sources: presumed abort and readers that leave at their vote are those of R* (Mohan, Lindsay, Obermarck: Transaction
//! Management in the R* Distributed Database Management System, 1986); cooperative termination is in chapter 7 of Bernstein,
//! Hadzilacos and Goodman, Concurrency Control and Recovery in Database Systems; names are compared with Gray and Lamport,
//! Consensus on Transaction Commit.
//!
//! | here | Gray and Lamport | databases |
//! |---|---|---|
//! | coordinator | transaction manager | transaction manager |
//! | participant | resource manager | resource manager, branch |
//! | in doubt | prepared | in doubt, prepared |
//! | settled by hand | | heuristic decision (XA); `COMMIT PREPARED` (PostgreSQL), `XA COMMIT` (MySQL) |
//! | heuristic outcome | | `XA_HEURMIX`, `XA_HEURRB`, `XA_HEURCOM` |

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

mod client;
mod config;
mod coordinator;
mod describe;
mod disk;
mod ghost;
mod heuristic;
mod input;
mod invariants;
mod message;
mod node;
mod open;
mod participant;
mod projection;
mod reason;
mod strict_locks;
mod termination;
#[cfg(test)]
mod tests;

use machines::bank::Transaction;
use sim::{
    BootInfo, Context, Event, Milestone, NodeId, NodeKind, Observation, OptionSpec, Property, Protocol, ProtocolTypes,
    Roster, Route, SeededBug, Settings,
};
use text::Text;

pub use client::Answer;
pub use config::Config;
pub use disk::{Record, Stable};
pub use ghost::{Ghost, Output};
pub use input::Input;
pub use message::{Message, Tx};
pub use node::Node;

/// The system, as a type.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TwoPhaseCommit;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Server,
    Client,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Coordinator: not every vote has come.
    Votes(Tx),
    /// Coordinator: not everybody has acknowledged the commit.
    Resend(Tx),
    /// Participant: it works, or waits for locks, for too long.
    Work(Tx),
    /// Participant: it has been in doubt for long enough to ask.
    Doubt(Tx),
    /// Client: the outcome has not come.
    Answer,
}

impl ProtocolTypes for TwoPhaseCommit {
    type Message = Message;
    type Timer = Timer;
    type Record = Record;
    type Input = Input;
    type Output = Output;
    type Operation = Transaction;
    type Response = Answer;

    const MESSAGES: &'static [&'static str] = message::MESSAGES;

    fn message_kind(message: &Message) -> u8 {
        message.kind()
    }

    fn route(_message: &Message) -> Route {
        Route::Stream(0)
    }

    fn size(message: &Message) -> u32 {
        message.size()
    }

    fn timer_name(timer: &Timer) -> String {
        match timer {
            Timer::Votes(tx) => format!("vote timeout {tx}"),
            Timer::Resend(tx) => format!("resend {tx}"),
            Timer::Work(tx) => format!("work timeout {tx}"),
            Timer::Doubt(tx) => format!("inquiry {tx}"),
            Timer::Answer => "request".to_owned(),
        }
    }
}

impl Protocol for TwoPhaseCommit {
    const NAME: &'static str = "two_phase_commit";
    const TITLE: &'static str = "Two-phase commit";
    const SUMMARY: &'static str =
        "2PC: all participants commit or none does, but a coordinator failure can block them.";
    const SAMPLE_INPUT: &'static str = "transfer a b 30";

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

    fn configure(settings: &Settings) -> Config {
        Config::new(settings)
    }

    fn roster(config: &Config) -> Roster<Role> {
        let mut roster = Roster::default();
        roster.add(NodeKind::Coordinator, Role::Server);
        for _ in 0..config.participants {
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

    fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
        input::workload(kind, client, ordinal, bits)
    }

    const WORKLOADS: &'static [(&'static str, &'static str)] = input::WORKLOADS;

    fn observe(ghost: &mut Ghost, seen: Observation<'_, Self>) {
        ghost.witness(&seen);
    }
}
