//! etcd: the store that Kubernetes keeps its state in. Raft copies it to every member; around it are leases, watches, and
//! clients that do not always know how they stand.
//!
//! # What is in the log, and what is not
//! *In it*: every change, every compaction, and that a lease is granted or over. *Not in it*: how long a lease has left. Only
//! the leader's clock knows, so a new leader gives every lease its full time again.
//!
//! `docs/systems/etcd.md` has the differences from real etcd and common misconceptions.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

pub mod client;
mod config;
mod describe;
mod ghost;
mod input;
pub mod invariants;
mod lessor;
mod message;
mod node;
pub mod resource;
pub mod server;
pub mod store;
#[cfg(test)]
mod tests;
mod watches;

use std::fmt;

use machines::key_value::Word;
use raft::{Call, Raft};
use services::Services;
use sim::{
    Claim, Context, Embeds, Event, Flaw, Kind, Kinds, Milestone, NodeId, OptionSpec, Protocol, Roster, Route, Settings,
    Setup, Witness,
};
use text::{Text, text};

pub use config::Config;
pub use ghost::{Ghost, Output};
pub use input::Input;
pub use message::Message;
pub use node::Node;
use store::{Answer, Store};

/// The replicated store.
type Log = Raft<Store>;

/// The system, as a type.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Etcd;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Server,
    Client,
    Resource,
    /// A client that also takes part in a service.
    Service(services::Role),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Raft(raft::Timer),
    Service(services::Timer),
    /// A member looks for leases that are over, and for watches without a leader.
    Look,
    /// Client: the answer to this request has not come in time.
    Request(u64),
    /// Client: time to try another member.
    Retry,
    /// Client: time to renew its lease.
    KeepAlive,
}

/// What a client does, for its history.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Operation {
    Ask(Call<Store>),
    /// Itself, under this prefix.
    Register(Word),
    Lock(Word),
    Unlock(Word),
    Campaign(Word),
    Resign(Word),
    Write {
        lock: Word,
        value: Word,
    },
    Service(services::Operation),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Outcome {
    Store(Answer),
    /// By this revision.
    Locked(u64),
    Service(services::Answer),
    Ok,
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let input = match self.clone() {
            Operation::Ask(call) => Input::Ask(call),
            Operation::Register(key) => Input::Register { key, value: Word::default() },
            Operation::Lock(name) => Input::Lock(name),
            Operation::Unlock(name) => Input::Unlock(name),
            Operation::Campaign(name) => Input::Campaign(name),
            Operation::Resign(name) => Input::Resign(name),
            Operation::Write { lock, value } => Input::Write { lock, value },
            Operation::Service(operation) => return operation.fmt(f),
        };
        input.fmt(f)
    }
}

impl Outcome {
    /// The outcome as shown to the user.
    pub fn text(&self) -> Text {
        match self {
            Outcome::Store(answer) => answer.body.text(),
            Outcome::Locked(revision) => format!("#{revision}").into(),
            Outcome::Service(answer) => Text::data(answer),
            Outcome::Ok => text!("ok"),
        }
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text())
    }
}

pub type Ctx<'a> = Context<'a, Etcd>;

impl Kinds for Etcd {
    type Message = Message;
    type Timer = Timer;
    type Record = raft::Record<Store>;
    type Input = Input;
    type Output = Output;
    type Operation = Operation;
    type Answer = Outcome;

    const MESSAGES: &'static [&'static str] = &message::MESSAGES;
    const FILES: &'static [&'static str] = <Log as Kinds>::FILES;

    fn kind(message: &Message) -> u8 {
        message.kind()
    }

    /// A client has one connection for all that it asks and hears.
    fn route(message: &Message) -> Route {
        match message {
            Message::Raft(message) => message.route(),
            Message::Service(message) => <Services as Kinds>::route(message),
            Message::Renew { .. } | Message::Renewed { .. } | Message::Write { .. } | Message::Written { .. } => {
                Route::Datagram
            }
            _ => Route::Stream(raft::message::CLIENT),
        }
    }

    fn size(message: &Message) -> u32 {
        match message {
            Message::Raft(message) => message.size(),
            Message::Events { changes, .. } => 64 + 48 * changes.len() as u32,
            _ => 64,
        }
    }

    fn routine(message: &Message) -> bool {
        match message {
            Message::Raft(message) => message.is_routine(),
            Message::Service(message) => message.is_traffic(),
            Message::KeepAlive { .. } | Message::Renew { .. } => true,
            Message::KeepAliveResp { ttl, .. } | Message::Renewed { ttl, .. } => *ttl > 0,
            _ => false,
        }
    }

    fn flows(message: &Message) -> bool {
        matches!(message, Message::Service(message) if message.is_traffic())
    }

    fn file(record: &raft::Record<Store>) -> u8 {
        record.file()
    }

    fn timer_name(timer: &Timer) -> String {
        match timer {
            Timer::Raft(timer) => <Log as Kinds>::timer_name(timer),
            Timer::Service(timer) => <Services as Kinds>::timer_name(timer),
            Timer::Look => "lease check".to_owned(),
            Timer::Request(number) => format!("request {number}"),
            Timer::Retry => "retry".to_owned(),
            Timer::KeepAlive => "keepalive".to_owned(),
        }
    }
}

impl Embeds<Log> for Etcd {
    fn message(child: raft::Message<Store>) -> Message {
        Message::Raft(child)
    }

    fn timer(child: raft::Timer) -> Timer {
        Timer::Raft(child)
    }

    fn record(child: raft::Record<Store>) -> raft::Record<Store> {
        child
    }

    fn operation(child: Call<Store>) -> Operation {
        Operation::Ask(child)
    }

    fn answer(child: Answer) -> Outcome {
        Outcome::Store(child)
    }
}

impl Embeds<Services> for Etcd {
    fn message(child: services::Message) -> Message {
        Message::Service(child)
    }

    fn timer(child: services::Timer) -> Timer {
        Timer::Service(child)
    }

    fn record(child: services::Nothing) -> raft::Record<Store> {
        match child {}
    }

    fn operation(child: services::Operation) -> Operation {
        Operation::Service(child)
    }

    fn answer(child: services::Answer) -> Outcome {
        Outcome::Service(child)
    }
}

/// An event as a member's replica perceives it; none if it is for others.
fn raft_event(event: Event<Etcd>) -> Option<Event<Log>> {
    Some(match event {
        Event::Message { from, body: Message::Raft(body) } => Event::Message { from, body },
        Event::Timer(Timer::Raft(timer)) => Event::Timer(timer),
        Event::Durable { file, upto } => Event::Durable { file, upto },
        Event::Connected { peer, channel } => Event::Connected { peer, channel },
        Event::Lost { peer, channel, why } => Event::Lost { peer, channel, why },
        _ => return None,
    })
}

impl Protocol for Etcd {
    const NAME: &'static str = "etcd";
    const TITLE: &'static str = "etcd";
    const SUMMARY: &'static str =
        "The key-value store behind Kubernetes: Raft replication, revisions, leases, watches and distributed locks.";
    const SAMPLE_INPUT: &'static str = "put x 1";

    type Role = Role;
    type Config = Config;
    type Node = Node;
    type Stable = raft::Stable<Store>;
    type Ghost = Ghost;

    fn options() -> &'static [OptionSpec] {
        &config::OPTIONS
    }

    fn flaws() -> &'static [Flaw] {
        &config::FLAWS
    }

    fn milestones() -> &'static [Milestone] {
        &config::MILESTONES
    }

    fn claims() -> &'static [Claim<Self>] {
        &invariants::CLAIMS
    }

    fn configure(settings: &Settings) -> Config {
        Config::new(settings)
    }

    fn roster(config: &Config) -> Roster<Role> {
        let mut roster = Roster::default();
        for _ in 0..config.raft.servers() {
            roster.add(Kind::Server, Role::Server);
        }
        for _ in 0..config.clients {
            roster.add(Kind::Client, Role::Client);
        }
        if config.clients > 0 {
            roster.add(Kind::Resource, Role::Resource);
        }
        services::enlist(&mut roster, &config.services, Role::Service);
        roster
    }

    fn boot(setup: Setup<'_, Self>, stable: &raft::Stable<Store>, ctx: &mut Context<'_, Self>) -> Node {
        Node::boot(setup.role, *setup.config, stable, ctx)
    }

    fn step(node: &mut Node, event: Event<Self>, ctx: &mut Context<'_, Self>) {
        node.step(event, ctx);
    }

    fn replay(stable: &mut raft::Stable<Store>, record: &raft::Record<Store>) {
        stable.replay(record);
    }

    fn listens(node: &Node, channel: u8) -> bool {
        node.listens(channel)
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
