//! The kernel: what a world is, what can happen in it, and in which order. It knows no protocol.
//!
//! In reading order: `time` and `id` are the nouns; `protocol` is what a protocol brings; `event` and `context` are what
//! a node perceives and may ask; `action` is everything that can happen; `world` is where it happens, with `step` for
//! what nodes do, `timers` and `disk` for what they wait for, `transport` for packets and `faults` for what people do.
//! `slot` and `network` hold the state of nodes and links. `random` draws without a generator, `queue` orders by content,
//! `observer` is how a run is seen, `fingerprint` when two worlds are the same, `pieces` takes worlds apart for a search,
//! `dice` draws schedules, `judgements` keeps what claims were judged on the way, `trial` drives a world in a test.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

pub mod action;
pub mod chunked_log;
pub mod clock;
pub mod context;
pub mod dice;
pub mod disk;
pub mod event;
mod faults;
pub mod fingerprint;
pub mod id;
mod joined;
mod judgements;
pub mod network;
pub mod observer;
mod physics;
pub mod pieces;
pub mod protocol;
mod queue;
pub mod random;
pub mod settings;
pub mod slot;
mod step;
pub mod time;
mod timers;
mod transport;
pub mod world;
pub mod trial;

pub use action::{Action, Crash, Due, Fault, Interrupt};
pub use chunked_log::ChunkedLog;
pub use context::{Completion, Context, Effect, Embeds, OperationId};
pub use event::{Event, Loss};
pub use id::{Kind, Member, NodeId, Roster};
pub use joined::joined;
pub use judgements::Judgements;
pub use network::{CONTROL, End, FlightId, InFlight, LaneFaults};
pub use observer::{Arg, Entry, Observer, What};
pub use physics::{Delivery, Physics};
pub use protocol::{Claim, Expectation, Kinds, Milestone, Protocol, Route, Setup, Value, Verdict, Witness};
pub use settings::{Flaw, InvalidSetting, OptionSpec, PHYSICS, Range, Settings};
pub use slot::{Armed, Health, Slot};
pub use time::{Span, Time};
pub use world::{NoEffect, World};
