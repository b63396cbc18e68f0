//! Nacos: a service registry and configuration center, with the callers that depend on it.
//!
//! Ephemeral instances are replicated by [Distro](distro), which stays available in any partition. Persistent instances,
//! configurations, locks and the offline flags of instances are in a Raft log and need a majority. A service is either
//! ephemeral or persistent.
//!
//! `docs/systems/nacos.md` describes the model, its differences from Nacos, and common misconceptions.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

pub mod client;
mod config;
mod describe;
pub mod directory;
mod ghost;
mod input;
pub mod invariants;
mod message;
pub mod naming;
mod node;
pub mod server;
#[cfg(test)]
mod tests;

use std::fmt;

use distro::Distro;
use raft::{Call, Raft};
use services::Services;
use sim::{
    Claim, Context, Embeds, Event, Flaw, Kind, Kinds, Milestone, NodeId, OptionSpec, Protocol, Roster, Route, Settings,
    Setup, Witness,
};

pub use config::Config;
use directory::Directory;
pub use ghost::{Ghost, Output};
pub use input::Input;
use machines::Machine;
use machines::key_value::{self, Word};
pub use message::Message;
use naming::{Listing, Published};
pub use node::Node;
use text::{Text, text};

/// The replicated directory.
type Log = Raft<Directory>;
/// What servers know of clients that are there.
type Clients = Distro<Published>;

/// The system, as a type.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Nacos;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Server,
    Client,
    /// A client that also takes part in a service.
    Service(services::Role),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Raft(raft::Timer),
    Distro(distro::Timer),
    Service(services::Timer),
    /// A server looks for clients that are silent.
    Look,
    /// A server tells what has changed.
    Push,
    /// Client: the answer to this request has not come in time.
    Request(u64),
    /// Client: time to try another server.
    Retry,
    /// Client: time to say that it is there.
    Beat,
    /// Client: time to ask again who is there.
    Pull,
    /// Client: time to ask whether what it listens to has changed.
    Compare,
    /// A server answers those who have waited long for a change.
    Held,
    /// A server loads all configurations anew.
    LoadAll,
}

/// What a client does, for its history.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Operation {
    /// By the instance that this client is itself.
    Ask {
        input: Input,
        by: Word,
    },
    Log(Call<Directory>),
    Service(services::Operation),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Outcome {
    Done,
    Instances(Listing),
    Value(Option<Word>),
    /// Under this token.
    Locked(u64),
    Log(directory::Answer),
    Service(services::Answer),
}

impl Operation {
    /// As one on a store of keys: an instance is a key that is there or not, and a configuration one with a value.
    fn on_keys(&self) -> Option<key_value::Op> {
        let Operation::Ask { input, by } = self else { return None };
        let instance = |service: &Word, address: &Word| Word::from(format!("{service} {address}"));
        Some(match input {
            Input::Register { service, .. } => {
                key_value::Op::Put { key: instance(service, by), value: client::THERE.into() }
            }
            Input::Deregister { service, .. } => key_value::Op::Delete { key: instance(service, by) },
            Input::Instance { service, address } => key_value::Op::Get { key: instance(service, address) },
            Input::Publish { key, value } => key_value::Op::Put { key: key.clone(), value: value.clone() },
            Input::Read(key) | Input::Listen(key) => key_value::Op::Get { key: key.clone() },
            _ => return None,
        })
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Operation::Ask { input, .. } => input.fmt(f),
            Operation::Log(call) => call.fmt(f),
            Operation::Service(operation) => operation.fmt(f),
        }
    }
}

impl Outcome {
    /// The answer as users see it.
    fn text(&self) -> Text {
        match self {
            Outcome::Done => text!("ok"),
            Outcome::Instances(listing) => listing.text(),
            Outcome::Value(Some(value)) if **value == *client::THERE => text!("registered"),
            Outcome::Value(Some(value)) => Text::data(value),
            Outcome::Value(None) => text!("not found"),
            Outcome::Locked(token) => Text::data(format!("#{token}")),
            Outcome::Log(answer) => Directory::answer(answer),
            Outcome::Service(answer) => Text::data(answer),
        }
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text().fmt(f)
    }
}

pub type Ctx<'a> = Context<'a, Nacos>;

impl Kinds for Nacos {
    type Message = Message;
    type Timer = Timer;
    type Record = raft::Record<Directory>;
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
            Message::Distro(message) => <Clients as Kinds>::route(message),
            Message::Service(message) => <Services as Kinds>::route(message),
            Message::Beat { .. } | Message::BeatAck { .. } | Message::Probe { .. } | Message::ProbeAck { .. } => {
                Route::Datagram
            }
            Message::Push { by_datagram: true, .. } | Message::Dump { .. } => Route::Datagram,
            Message::Renew { .. } | Message::Renewed { .. } => Route::Datagram,
            _ => Route::Stream(raft::message::CLIENT),
        }
    }

    fn size(message: &Message) -> u32 {
        match message {
            Message::Raft(message) => message.size(),
            Message::Distro(message) => message.size(),
            Message::Push { listing, .. } => 64 + 64 * listing.instances.len() as u32,
            _ => 64,
        }
    }

    fn routine(message: &Message) -> bool {
        message.is_routine()
    }

    fn file(record: &raft::Record<Directory>) -> u8 {
        record.file()
    }

    fn timer_name(timer: &Timer) -> String {
        match timer {
            Timer::Raft(timer) => <Log as Kinds>::timer_name(timer),
            Timer::Distro(timer) => <Clients as Kinds>::timer_name(timer),
            Timer::Service(timer) => <Services as Kinds>::timer_name(timer),
            Timer::Look => "health check".to_owned(),
            Timer::Push => "push".to_owned(),
            Timer::Request(number) => format!("request {number}"),
            Timer::Retry => "retry".to_owned(),
            Timer::Beat => "beat".to_owned(),
            Timer::Pull => "pull".to_owned(),
            Timer::Compare => "compare".to_owned(),
            Timer::Held => "long poll".to_owned(),
            Timer::LoadAll => "dump all".to_owned(),
        }
    }
}

impl Embeds<Log> for Nacos {
    fn message(child: raft::Message<Directory>) -> Message {
        Message::Raft(child)
    }

    fn timer(child: raft::Timer) -> Timer {
        Timer::Raft(child)
    }

    fn record(child: raft::Record<Directory>) -> raft::Record<Directory> {
        child
    }

    fn operation(child: Call<Directory>) -> Operation {
        Operation::Log(child)
    }

    fn answer(child: directory::Answer) -> Outcome {
        Outcome::Log(child)
    }
}

impl Embeds<Clients> for Nacos {
    fn message(child: distro::Message<Published>) -> Message {
        Message::Distro(child)
    }

    fn timer(child: distro::Timer) -> Timer {
        Timer::Distro(child)
    }

    fn record(child: distro::Nothing) -> raft::Record<Directory> {
        match child {}
    }

    fn operation(child: distro::Nothing) -> Operation {
        match child {}
    }

    fn answer(child: distro::Nothing) -> Outcome {
        match child {}
    }
}

impl Embeds<Services> for Nacos {
    fn message(child: services::Message) -> Message {
        Message::Service(child)
    }

    fn timer(child: services::Timer) -> Timer {
        Timer::Service(child)
    }

    fn record(child: services::Nothing) -> raft::Record<Directory> {
        match child {}
    }

    fn operation(child: services::Operation) -> Operation {
        Operation::Service(child)
    }

    fn answer(child: services::Answer) -> Outcome {
        Outcome::Service(child)
    }
}

impl Protocol for Nacos {
    const NAME: &'static str = "nacos";
    const TITLE: &'static str = "Nacos";
    const SUMMARY: &'static str =
        "Service registry and configuration center: Distro (AP) for ephemeral instances, Raft (CP) for the rest.";
    const SAMPLE_INPUT: &'static str = "register orders";

    type Role = Role;
    type Config = Config;
    type Node = Node;
    type Stable = raft::Stable<Directory>;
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
        roster
    }

    fn boot(setup: Setup<'_, Self>, stable: &raft::Stable<Directory>, ctx: &mut Context<'_, Self>) -> Node {
        Node::boot(setup.role, *setup.config, stable, ctx)
    }

    fn step(node: &mut Node, event: Event<Self>, ctx: &mut Context<'_, Self>) {
        node.step(event, ctx);
    }

    fn replay(stable: &mut raft::Stable<Directory>, record: &raft::Record<Directory>) {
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
