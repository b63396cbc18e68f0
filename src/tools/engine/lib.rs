//! Runs any protocol behind one object-safe interface, so that the crates above are compiled once and name no protocol.
//!
//! A [`system::System`] starts an [`Engine`], which is one run at one position. A run is determined by its settings and
//! its [`schedule::Schedule`]; recording and viewing never change it.
//!
//! - Input: [`script`] parses scripts into [`command`]s and conditions, using [`lexer`].
//! - Execution: `run` implements [`Engine`] for a protocol, [`play`] plays a script to its end, and [`model_check`]
//!   searches all orders of events.
//! - Recording: `recorder` observes the type-erased trace (`erased`), and builds the timeline, the compact [`trace`],
//!   the [`client_history`] and the playback [`pacing`].
//! - Viewing: `frame` builds what the page draws, with its `outage`s and its `status` sentence.
//! - Text: `trace_text` formats trace entries, and [`action_text`] describes commands.

pub mod action_text;
pub mod client_history;
pub mod command;
mod erased;
mod frame;
mod interface;
mod legacy_spellings;
pub mod lexer;
mod live;
pub mod model_check;
mod narrator;
mod node_actions;
mod outage;
pub mod pacing;
pub mod play;
mod quoting;
mod recorder;
mod run;
pub mod schedule;
pub mod script;
mod signal;
mod spelling;
mod status;
pub mod system;
pub mod trace;
mod trace_text;
mod zones;

pub use interface::{
    ClusterControl, CommandExecution, ConditionEvaluation, Engine, ExperimentInfo, MilestoneCounts, Narrating,
    PropertyChecking, PropertyReport, PropertyStatus, Stepping, StoryProgress, TimelineData, Tracing, Viewing,
};
pub use live::{LiveChanges, LiveRunning};
pub use recorder::OutcomeCounts;
pub use run::properties::consistency_property;
pub use signal::{Signal, SignalKind};
