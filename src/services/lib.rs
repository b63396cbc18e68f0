//! What registries are for: *callers* that find *instances* of a service, share their calls among them, and suffer when the
//! registry is wrong. A part of any system that has a registry, and no system by itself: the registry's own client carries it.
//!
//! # Who remembers a dead instance
//! Its *registration* lasts until a lease or a session ends. Then the *registry's servers* hear of it one after the other, then the
//! *caller's list*, and last the caller's *balancer*, if it keeps a list of its own. Each is late by itself; [`ghost`] says which was
//! to blame for how much.
//!
//! `docs/services.md` has the commands, limits and common misconceptions.
//!
//! # How to read it
//! [`instance`] works on calls, [`caller`] makes them, [`balancer`] chooses, [`scaler`] starts and drains instances. [`carrier`] is what a
//! registry's client does for them, and [`Served`] what its system has to say of itself: claims and views are written once, over that.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

pub mod address;
pub mod balancer;
pub mod caller;
pub mod carrier;
pub mod config;
pub mod course;
pub mod describe;
pub mod ghost;
pub mod input;
pub mod instance;
pub mod invariants;
pub mod message;
pub mod scaler;
#[cfg(test)]
mod tests;
pub mod trial;

use std::fmt;

use sim::{Context, Event, Kinds, NodeId, Protocol, Roster, Route, World};
use text::Inspect;

pub use address::Address;
use caller::Caller;
pub use carrier::Carrier;
pub use config::Config;
pub use ghost::Ghost;
pub use input::{COMMANDS, Input};
use instance::Instance;
pub use message::Message;
use scaler::Scaler;

/// What nodes of this part speak, as a type.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Services;

pub type Ctx<'a> = Context<'a, Services>;

/// Who takes part in it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Instance,
    /// What all instances ask for each call.
    Database,
    Caller,
    Scaler,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Instance: it has started.
    Ready,
    /// Instance: the next of its calls is done.
    Done,
    /// Instance: whoever knew it has heard by now that it leaves.
    Leave,
    /// Caller: time for the next call.
    Call,
    /// Caller: the oldest open call has had its time.
    Overdue,
    /// Caller: its balancer reads the list again.
    Refresh,
    /// Scaler: time to look at the load.
    Look,
}

/// Nobody here writes to a disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Nothing {}

/// What happened, for the registry's client and for the claims.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Output {
    /// An instance can be called and wants to be known.
    Up(Address),
    /// It will go, and does not want to be known any more.
    Down(Address),
    /// It is gone, with so many calls that it had taken.
    Left { address: Address, unfinished: u32 },
    /// A caller knows these, and no others.
    Listed(Vec<Address>),
    /// A caller has given a call to an instance that is new.
    SentToNewInstance { address: Address, respects_warm_up: bool },
    /// A caller makes a call again.
    Retried { retries: u64, calls: u64, is_within_budget: bool },
    /// A caller is done with a call, one way or another.
    CallEnded { address: Address, status: Ending, latency_micros: u32 },
}

/// How a call ended for its caller.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Ending {
    Succeeded,
    /// No answer in time.
    TimedOut,
    /// The instance had too much to do.
    Rejected,
    /// Nobody was there.
    Failed,
}

/// A call that a person has made, for the history.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Operation;

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("call")
    }
}

/// Who answered it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Answer(pub Address);

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

impl Kinds for Services {
    type Message = Message;
    type Timer = Timer;
    type Record = Nothing;
    type Input = Input;
    type Output = Output;
    type Operation = Operation;
    type Answer = Answer;

    const MESSAGES: &'static [&'static str] = &message::MESSAGES;

    fn kind(message: &Message) -> u8 {
        message.kind()
    }

    /// The scaler speaks to the machines and not to what runs on them.
    fn route(message: &Message) -> Route {
        match message {
            Message::Call { .. } | Message::CallResponse { .. } => Route::Stream(message::CHANNEL),
            _ => Route::Datagram,
        }
    }

    fn routine(message: &Message) -> bool {
        message.is_traffic()
    }

    fn timer_name(timer: &Timer) -> String {
        match timer {
            Timer::Ready => "ready",
            Timer::Done => "done",
            Timer::Leave => "leave",
            Timer::Call => "call",
            Timer::Overdue => "timeout",
            Timer::Refresh => "refresh",
            Timer::Look => "autoscale",
        }
        .to_owned()
    }
}

/// The part that a node plays.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Part {
    Instance(Instance),
    Caller(Caller),
    Scaler(Scaler),
}

impl Part {
    pub fn boot(role: Role, config: Config, ctx: &mut Ctx<'_>) -> Part {
        match role {
            Role::Instance => Part::Instance(Instance::boot(config, ctx)),
            Role::Database => Part::Instance(Instance::database(config)),
            Role::Caller => Part::Caller(Caller::boot(config, ctx)),
            Role::Scaler => Part::Scaler(Scaler::boot(config, ctx)),
        }
    }

    pub fn step(&mut self, event: Event<Services>, ctx: &mut Ctx<'_>) {
        match self {
            Part::Instance(instance) => instance.step(event, ctx),
            Part::Caller(caller) => caller.step(event, ctx),
            Part::Scaler(scaler) => scaler.step(event, ctx),
        }
    }

    /// Whether its host takes its callers' connections.
    pub fn listens(&self) -> bool {
        !matches!(self, Part::Instance(instance) if !instance.listens())
    }

    /// What it wants to be known as now.
    pub fn is_up(&self) -> Option<Address> {
        match self {
            Part::Instance(instance) if instance.phase == instance::Phase::Serving && !instance.is_database() => {
                Some(instance.address)
            }
            _ => None,
        }
    }

    /// The registry's client has heard who is there.
    pub fn learn(&mut self, addresses: Vec<Address>, ctx: &mut Ctx<'_>) {
        if let Part::Caller(caller) = self {
            caller.learn(addresses, ctx);
        }
    }
}

/// A system with a registry, as far as promises and views of its services go.
pub trait Served: Protocol {
    fn services(config: &Self::Config) -> &Config;
    fn part(node: &Self::Node) -> Option<&Part>;
    fn remembered(ghost: &Self::Ghost) -> &Ghost;
    fn said(message: &Self::Message) -> Option<&Message>;
    fn timed(timer: &Self::Timer) -> Option<&Timer>;
    fn asked(input: &Self::Input) -> Option<&Input>;
    fn told(output: &Self::Output) -> Option<&Output>;
    fn tell(output: Output) -> Self::Output;
}

pub fn callers<P: Served>(world: &World<P>) -> impl Iterator<Item = (NodeId, &Caller)> {
    world.roster().ids().filter_map(|id| match P::part(world.node(id)?)? {
        Part::Caller(caller) => Some((id, caller)),
        _ => None,
    })
}

pub fn instances<P: Served>(world: &World<P>) -> impl Iterator<Item = (NodeId, &Instance)> {
    world.roster().ids().filter_map(|id| match P::part(world.node(id)?)? {
        Part::Instance(instance) => Some((id, instance)),
        _ => None,
    })
}

/// Adds all that take part behind whoever is there already.
pub fn enlist<R>(roster: &mut Roster<R>, config: &Config, role: impl Fn(Role) -> R) {
    for (part, kind, count) in config.parts() {
        for _ in 0..count {
            roster.add(kind, role(part));
        }
    }
}
