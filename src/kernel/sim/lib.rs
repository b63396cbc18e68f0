//! The kernel: a deterministic discrete-event simulator of nodes, links, disks and clocks. It knows no protocol.
//!
//! # Main types
//!
//! - [`Protocol`]: the state machine that a system implements. A node handles an [`Event`] and requests [`Effect`]s
//!   through its [`Context`].
//! - [`World`]: the state of a run at one instant, with a [`Host`] per node, the network and the event queue.
//! - [`Action`]: a queued event, an input or a [`Fault`].
//! - [`Observer`]: receives each [`TraceEntry`].
//! - [`Property`]: an invariant or a liveness property over a world.
//! - [`testing::TestRun`]: drives a world in a unit test.
//!
//! # Invariants
//!
//! - Nodes, links and disks change only in [`World::apply`]. Effects are applied in order after the step, so a crash or
//!   a pause can be injected between any two.
//! - The same settings and actions give the same trace on every platform.
//! - Randomness is keyed, not sequential ([`random`]), and simultaneous events are ordered by content, so an extra
//!   message does not shift unrelated ones.
//! - Cloning a world copies only the hosts and links that changed since [`World::share`].

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

pub mod action;
pub mod background;
mod change_count;
pub mod chunked_log;
mod chunked_map;
pub mod clock;
pub mod components;
mod concat;
pub mod context;
mod copy_on_write;
pub mod disk;
mod effect_buffers;
mod embed;
pub mod event;
mod faults;
pub mod fingerprint;
pub mod host;
pub mod id;
mod known_problem;
pub mod network;
mod network_config;
mod omissible;
mod presence;
mod property_checks;
pub mod protocol;
mod queue;
pub mod random;
pub mod rng;
pub mod settings;
mod start_up;
mod step;
pub mod testing;
pub mod time;
mod timers;
pub mod topology;
pub mod trace;
mod transport;
mod unhashed;
pub mod world;

pub use action::{Action, CrashKind, Fault, Interrupt, QueuedEvent};
pub use change_count::ChangeCount;
pub use chunked_log::ChunkedLog;
pub use chunked_map::ChunkedMap;
pub use concat::{concat, concat_all};
pub use context::{Completion, Context, Effect, OperationId};
pub use copy_on_write::CopyOnWrite;
pub use embed::{Embeds, EmbedsInput, EmbedsOutput};
pub use event::{DisconnectReason, Event};
pub use host::{Health, Host, PendingTimer};
pub use id::{Member, NodeId, NodeKind, Roster};
pub use known_problem::KnownProblem;
pub use network::{CONTROL_PACKETS, ConnectionState, InFlight, LinkFaults, PacketId};
pub use network_config::{Delivery, NetworkConfig};
pub use omissible::Omissible;
pub use presence::Presence;
pub use property_checks::PropertyChecks;
pub use protocol::{
    BootInfo, Expectation, Milestone, Observation, Property, PropertyResult, Protocol, ProtocolTypes, Route, StateValue,
};
pub use settings::{EXTERNAL_CLIENTS, InvalidSetting, NETWORK_OPTIONS, OptionRange, OptionSpec, SeededBug, Settings};
pub use time::{Span, Time};
pub use topology::{Topology, TopologyPreset, Zone};
pub use trace::{NoteArg, NoteDetail, Observer, TraceEntry, TraceEvent};
pub use unhashed::Unhashed;
pub use world::{Failpoint, NoEffect, World};
