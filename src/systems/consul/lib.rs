//! Consul: agents that know each other by gossip, and a few servers that keep by Raft what everybody asks.
//!
//! # Three layers, and who is right about what
//! - *Gossip* knows who is there: every host is a member, and nobody is in charge ([swim]).
//! - *Each agent* knows what its own host offers, and whether that works.
//! - *The catalog* repeats both for all to ask. Whoever leads the servers writes into it what gossip says; agents write what they
//!   offer, and compare it once a minute. A catalog that says something else is corrected, whoever wrote it.
//!
//! `docs/systems/consul.md` lists the differences from Consul, common misconceptions, and how the model is validated.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

mod client;
mod config;
mod describe;
mod ghost;
mod gossip;
mod input;
pub mod invariants;
mod message;
mod node;
mod resource;
pub mod server;
pub mod store;
#[cfg(test)]
mod tests;

use std::fmt;

use machines::key_value::Word;
use raft::{Call, Raft};
use services::Services;
use sim::{
    Claim, Context, Embeds, Flaw, Kind, Kinds, Milestone, NodeId, OptionSpec, Protocol, Roster, Route, Settings, Setup,
    Witness,
};
use swim::Swim;
use text::{Text, text};

pub use config::Config;
pub use ghost::{Ghost, Output};
use input::Ask;
pub use input::Input;
pub use message::Message;
pub use node::Node;
use store::{Answer, Store};

/// The replicated store.
type Log = Raft<Store>;

/// The system, as a type.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Consul;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Server,
    Client,
    Resource,
    /// An agent whose host also takes part in a service.
    Service(services::Role),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Raft(raft::Timer),
    Gossip(swim::Timer),
    Service(services::Timer),
    /// Server: time to look at those who wait.
    Look,
    /// Leader: time to go through all members.
    Reconcile,
    /// Leader: time to look for sessions that are over.
    Sessions,
    /// Leader: time to look after the servers.
    Servers,
    /// Server: has it left, and may its process end?
    Go,
    /// Agent: the answer to this request has not come in time.
    Request(u64),
    /// Agent: time to try another server.
    Retry,
    /// Agent: is the connection still one?
    KeepAlive,
    /// Agent: time to compare what it offers with the catalog.
    Compare,
    /// Agent: time to renew its session.
    Renew,
    /// Agent: time to try this lock again.
    Lock(u64),
}

/// What agents do, for the history.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Operation {
    Ask(Ask),
    Log(Call<Store>),
    Register(Word),
    Lock(Word),
    Unlock(Word),
    Write { lock: Word, value: Word },
    Gossip(swim::Operation),
    Service(services::Operation),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Outcome {
    Store(Answer),
    /// At this index.
    Locked(u64),
    Done,
    Gossip(swim::Answer),
    Service(services::Answer),
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Operation::Ask(ask) => ask.fmt(f),
            Operation::Log(call) => call.fmt(f),
            Operation::Register(service) => write!(f, "register {service}"),
            Operation::Lock(name) => write!(f, "lock {name}"),
            Operation::Unlock(name) => write!(f, "unlock {name}"),
            Operation::Write { lock, value } => write!(f, "write {lock} {value}"),
            Operation::Gossip(operation) => operation.fmt(f),
            Operation::Service(operation) => operation.fmt(f),
        }
    }
}

impl Outcome {
    /// The result as it is shown to the user.
    fn text(&self) -> Text {
        match self {
            Outcome::Store(answer) => answer.text(),
            Outcome::Locked(index) => Text::data(format!("#{index}")),
            Outcome::Done => text!("ok"),
            Outcome::Gossip(answer) => answer.text(),
            Outcome::Service(answer) => Text::data(answer),
        }
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text())
    }
}

pub type Ctx<'a> = Context<'a, Consul>;

impl Kinds for Consul {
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

    fn route(message: &Message) -> Route {
        message.route()
    }

    fn size(message: &Message) -> u32 {
        match message {
            Message::Raft(message) => message.size(),
            Message::Gossip(message) => message.size(),
            _ => 64,
        }
    }

    fn routine(message: &Message) -> bool {
        message.is_routine()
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
            Timer::Gossip(timer) => <Swim as Kinds>::timer_name(timer),
            Timer::Service(timer) => <Services as Kinds>::timer_name(timer),
            Timer::Look => "query deadlines".to_owned(),
            Timer::Reconcile => "reconcile".to_owned(),
            Timer::Sessions => "session expiry".to_owned(),
            Timer::Servers => "autopilot".to_owned(),
            Timer::Go => "shutdown".to_owned(),
            Timer::Request(number) => format!("request {number}"),
            Timer::Retry => "retry".to_owned(),
            Timer::KeepAlive => "keepalive".to_owned(),
            Timer::Compare => "anti-entropy".to_owned(),
            Timer::Renew => "renew".to_owned(),
            Timer::Lock(id) => format!("lock {id}"),
        }
    }
}

impl Embeds<Log> for Consul {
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
        Operation::Log(child)
    }

    fn answer(child: Answer) -> Outcome {
        Outcome::Store(child)
    }
}

impl Embeds<Swim> for Consul {
    const CHANNEL_BASE: u8 = gossip::CHANNELS;

    fn message(child: swim::Message) -> Message {
        Message::Gossip(child)
    }

    fn timer(child: swim::Timer) -> Timer {
        Timer::Gossip(child)
    }

    /// Gossip writes nothing to a disk.
    fn record((): ()) -> raft::Record<Store> {
        unreachable!("gossip has no disk")
    }

    fn operation(child: swim::Operation) -> Operation {
        Operation::Gossip(child)
    }

    fn answer(child: swim::Answer) -> Outcome {
        Outcome::Gossip(child)
    }
}

impl Embeds<Services> for Consul {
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

impl Protocol for Consul {
    const NAME: &'static str = "consul";
    const TITLE: &'static str = "Consul";
    const SUMMARY: &'static str = "Service discovery and a key/value store: agents detect failures by gossip, and servers replicate the catalog, keys and sessions with Raft.";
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
        services::enlist(&mut roster, &config.services, Role::Service);
        if config.clients > 0 {
            roster.add(Kind::Resource, Role::Resource);
        }
        roster
    }

    fn boot(setup: Setup<'_, Self>, stable: &raft::Stable<Store>, ctx: &mut Context<'_, Self>) -> Node {
        Node::boot(setup.role, *setup.config, stable, ctx)
    }

    fn step(node: &mut Node, event: sim::Event<Self>, ctx: &mut Context<'_, Self>) {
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
