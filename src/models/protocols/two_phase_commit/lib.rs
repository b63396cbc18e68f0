//! Two-phase commit with presumed abort. `docs/systems/two_phase_commit.md` and the README describe the model and its
//! limits.
//!
//! [`TwoPhaseCommit`] implements the protocol. A [`Node`] is a client or a server, and every server can be both
//! coordinator and participant. They exchange [`Message`]s about a [`TxId`], and log [`Record`]s.
//!
//! # Protocol
//! A transaction changes rows on several servers and must change all or none. The *coordinator* sends each
//! *participant* its part of the work, and the participant locks the rows and computes the changes. In phase one the
//! coordinator sends `PREPARE`. A participant that can commit forces a prepare record and votes *yes*. It is then *in
//! doubt*: it keeps its locks and cannot decide alone. In phase two, if *every* vote is yes, the coordinator forces a
//! commit record and sends the *decision*; otherwise it aborts. A majority is not enough, because participants hold
//! different rows, not replicas.
//!
//! *Presumed abort*: an abort is neither forced nor acknowledged, because a coordinator answers an inquiry about an
//! unknown transaction with abort. A commit is forced on every node, resent until all have acknowledged it, and then
//! forgotten. A read-only participant leaves the protocol when it votes.
//!
//! *Cooperative termination*: an in-doubt participant that gets no decision also asks its peers. A peer can answer if
//! it has ended the transaction, or has not voted yes and now never will. If all have voted yes, they block until the
//! coordinator returns, and so do transactions that need their locks. No protocol avoids blocking if messages can be
//! lost.
//!
//! Any server can coordinate: `t1` stores no accounts, and `transfer a b 30 via n2` uses n2. All messages travel over
//! connections, and losing one aborts the unprepared work that depends on it. Each server has one log.
//!
//! # Invariants
//! - No participant aborts or loses a transaction that another commits, and no decision is reversed.
//! - A commit requires every vote to be yes or read-only.
//! - A yes vote and a commit decision are durable before they are sent.
//! - Transfers preserve the total balance, and a read sees all of a transaction's writes or none.
//!
//! # Interactive transactions
//! `begin transfer a b 30` executes a transaction and keeps it open until `commit` or `rollback`. After `prepare`, an
//! operator can also decide it on the coordinator. On an in-doubt participant, `commit prepared tx1` and
//! `rollback prepared tx1` are *heuristic decisions*, which can violate atomicity. The participant keeps asking for the
//! outcome, and a node that learns of a mismatch reports it.
//!
//! # Sources
//! - Presumed abort and read-only votes: Mohan, Lindsay and Obermarck, *Transaction Management in the R\* Distributed
//!   Database Management System*, 1986.
//! - Cooperative termination: Bernstein, Hadzilacos and Goodman, *Concurrency Control and Recovery in Database
//!   Systems*, chapter 7.
//! - The `TwoPhase` specification: Gray and Lamport, *Consensus on Transaction Commit*.
//!
//! | Here | Gray and Lamport | Databases |
//! |---|---|---|
//! | coordinator | transaction manager | transaction manager |
//! | participant | resource manager | resource manager, branch |
//! | in doubt | prepared | in doubt, prepared |
//! | heuristic decision | | heuristic decision (XA); `COMMIT PREPARED` (PostgreSQL), `XA COMMIT` (MySQL) |
//! | heuristic outcome | | `XA_HEURMIX`, `XA_HEURRB`, `XA_HEURCOM` |

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

mod background;
mod client;
mod config;
mod coordinator;
mod describe;
mod disk;
mod execution;
mod ghost;
mod heuristic;
mod input;
mod interactive;
mod isolation;
mod message;
mod node;
mod numbering;
mod one_phase;
mod participant;
mod projection;
mod properties;
mod reason;
mod strict_locks;
mod termination;
#[cfg(test)]
mod tests;

use machines::bank::Transaction;
use sim::background::BackgroundWorkload;
use sim::{
    BootInfo, Context, Event, Milestone, NodeId, NodeKind, Observation, OptionSpec, Property, Protocol, ProtocolTypes,
    Roster, Route, SeededBug, Settings,
};
use text::Text;

pub use client::Response;
pub use config::Config;
pub use disk::{Record, Stable};
pub use ghost::{Ghost, Output};
pub use input::Input;
pub use message::{Message, TxId};
pub use node::Node;

/// The two-phase commit protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TwoPhaseCommit;

/// A node's role in the roster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Server,
    Client,
}

/// The timers of servers and clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Coordinator: the timeout for execution and votes.
    VoteTimeout(TxId),
    /// Coordinator: resend an unacknowledged commit.
    Resend(TxId),
    /// Participant: the timeout for locks and for `PREPARE`.
    WorkTimeout(TxId),
    /// In-doubt participant: ask for the outcome.
    Inquiry(TxId),
    /// Client: the request timeout.
    Request,
    /// Coordinator: the timeout of an open transaction.
    Transaction(TxId),
}

impl ProtocolTypes for TwoPhaseCommit {
    type Message = Message;
    type Timer = Timer;
    type Record = Record;
    type Input = Input;
    type Output = Output;
    type Operation = Transaction;
    type Response = Response;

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
            Timer::VoteTimeout(tx) => format!("vote timeout {tx}"),
            Timer::Resend(tx) => format!("resend {tx}"),
            Timer::WorkTimeout(tx) => format!("work timeout {tx}"),
            Timer::Inquiry(tx) => format!("inquiry {tx}"),
            Timer::Transaction(tx) => format!("transaction timeout {tx}"),
            Timer::Request => "request".to_owned(),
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

    const OPTIONS: &'static [OptionSpec] = config::OPTIONS;
    const SEEDED_BUGS: &'static [SeededBug] = config::SEEDED_BUGS;
    const MILESTONES: &'static [Milestone] = config::MILESTONES;
    const PROPERTIES: &'static [Property<Self>] = properties::PROPERTIES;
    const NEW_CLUSTER_OPTIONS: &'static str = "option statements sequential\n";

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
    const RECOVERY_MILESTONES: &'static [&'static str] = &[config::DECIDED_ABORT, config::RESOLVED_BY_PEER];

    fn observe(ghost: &mut Ghost, observation: Observation<'_, Self>) {
        ghost.observe(&observation);
    }
}
