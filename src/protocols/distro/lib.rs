//! Distro: how the servers of Nacos keep what is there only as long as its client is. A part of such a system, and none by itself.
//!
//! # Who answers for whom
//! Every server knows all clients and answers everybody. *One* is responsible for each client: the server that it is connected to, or,
//! where a client has no connection and only says from time to time that it lives, the one that a hash names. That server alone changes
//! what the client has published, and gives the others copies of it: a second later, so that several changes become one; again, until the
//! copy is confirmed. Every five seconds it tells all others the revisions of its clients, and whoever has another is sent the client anew.
//! Nothing is on a disk: a server that starts copies all that another one knows.
//!
//! `docs/systems/nacos.md` lists the simplifications and common misconceptions.
//!
//! # How to read it
//! [`responsible`] says by which hash, [`members`] who counts, [`replica`] has the whole of it, and [`loading`] how it begins.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

pub mod config;
pub mod describe;
pub mod ghost;
pub mod invariants;
pub mod loading;
pub mod members;
pub mod message;
pub mod replica;
pub mod responsible;
pub mod tasks;
#[cfg(test)]
mod tests;

use std::fmt;
use std::marker::PhantomData;

use sim::protocol::Value;
use sim::{Context, Kinds, NodeId, Protocol, Route, World};

pub use config::Config;
pub use ghost::Ghost;
pub use message::Message;
pub use replica::{Client, Link, Replica};

/// What servers speak of clients that publish a `D`, as a type.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Distro<D>(PhantomData<D>);

pub type Ctx<'a, D> = Context<'a, Distro<D>>;

/// What a client has published.
pub trait Datum: Value + Default + text::Inspect {}
impl<D: Value + Default + text::Inspect> Datum for D {}

/// A client as servers know it: one connection of it, or one life of its process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, text::Inspect)]
pub struct Id {
    pub client: NodeId,
    /// To whom it is connected.
    pub server: Option<NodeId>,
    /// When that began, by the clock of whoever saw it first.
    pub number: u64,
}

impl Id {
    /// By which its server is found: each client has a host, and each life of its process a port.
    pub fn address(self) -> String {
        format!("10.0.0.{}:{}", self.client.0 + 1, 1_024 + self.number % 60_000)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// The next copy is due, or its confirmation is overdue.
    Copy,
    /// Time to compare revisions.
    Verify,
    /// Time to look for clients that nobody has confirmed for long.
    Clean,
    /// Time to ask another server for all that it knows.
    Load,
    /// Time to tell the next server that this one is there.
    Report,
}

/// Nothing of it is on a disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Nothing {}

impl fmt::Display for Nothing {
    fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {}
    }
}

/// What happened at a server, for whoever carries it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Output {
    /// What a client has published is something else now, or nothing.
    Changed(Id),
    /// This server answers for the client, and has taken over what another said of it.
    Overwritten(Id),
    /// The client itself has changed what it publishes.
    Published(Id),
}

impl<D: Datum> Kinds for Distro<D> {
    type Message = Message<D>;
    type Timer = Timer;
    type Record = Nothing;
    type Input = Nothing;
    type Output = Output;
    type Operation = Nothing;
    type Answer = Nothing;

    const MESSAGES: &'static [&'static str] = &message::MESSAGES;

    fn kind(message: &Message<D>) -> u8 {
        message.kind()
    }

    /// Each is a call of its own, and one may overtake another.
    fn route(_: &Message<D>) -> Route {
        Route::Datagram
    }

    fn size(message: &Message<D>) -> u32 {
        message.size()
    }

    fn routine(message: &Message<D>) -> bool {
        message.is_routine()
    }

    fn timer_name(timer: &Timer) -> String {
        match timer {
            Timer::Copy => "sync",
            Timer::Verify => "verify",
            Timer::Clean => "clean",
            Timer::Load => "load",
            Timer::Report => "report",
        }
        .to_owned()
    }
}

/// A system whose servers keep clients so, as far as promises and views go. Its servers come first in the roster.
pub trait Keeper: Protocol {
    type Datum: Datum;

    fn distro(config: &Self::Config) -> &Config;
    fn replica(node: &Self::Node) -> Option<&Replica<Self::Datum>>;
    fn remembered(ghost: &Self::Ghost) -> &Ghost;
    fn told(output: &Self::Output) -> Option<&Output>;
}

pub fn replicas<P: Keeper>(world: &World<P>) -> impl Iterator<Item = &Replica<P::Datum>> {
    let servers = P::distro(world.config()).servers;
    (0..servers).filter_map(|id| P::replica(world.node(NodeId(id))?))
}
