//! Runs any protocol behind one object-safe interface, so that the crates above are compiled once and name no protocol.
//!
//! A [`system::System`] starts an [`Engine`], which is one run at one position. A run is determined by its settings and its
//! [`schedule::Schedule`]; recording and viewing never change it.
//!
//! - Input: [`script`] parses scripts into [`command`]s and conditions, using [`lexer`].
//! - Execution: [`run`] implements [`Engine`] for a protocol, [`play`] plays a script to its end, and [`model_check`]
//!   searches all orders of events.
//! - Recording: [`recorder`] observes the [`erased`] trace and builds the timeline, the compact [`trace`], the
//!   [`client_history`] and the playback [`pacing`].
//! - Text: [`trace_text`] formats trace entries, and [`action_text`] describes commands.

pub mod recorder;
pub mod command;
pub mod action_text;
pub mod erased;
pub mod model_check;
mod faults;
mod narration;
mod outage;
mod frame;
pub mod play;
mod quoting;
mod legacy_spellings;
pub mod run;
pub mod schedule;
pub mod script;
pub mod pacing;
pub mod system;
pub mod trace_text;
mod tracks;
pub mod client_history;
pub mod trace;
pub mod lexer;

use checkers::models::Checker;
use describe::Guarantee;
use sim::{Expectation, NoEffect, Span, Time};
use text::Text;
use worker_api::TraceLine;
use worker_api::frame::{Frame, Position, Violation};
use worker_api::why::Outage;
use worker_api::{FaultBar, LeaderBar, Mark, ResourceArrival, Sentence, TrackInterval};

use crate::client_history::ClientHistory;
use crate::command::Command;
use crate::pacing::Pacing;
use crate::recorder::OutcomeCounts;
use crate::script::Condition;
use crate::trace::TraceSegment;

/// A run of some system at one position.
pub trait Engine: Send {
    fn position(&self) -> Position;
    /// The number of events so far, not counting commands.
    fn event_count(&self) -> u64;
    /// The time of the next event, if there is one.
    fn next_event_time(&self) -> Option<Time>;
    /// Executes the next event. Returns false if there is none.
    fn step(&mut self) -> bool;
    /// Moves the clock forward without executing events. Does nothing if `to` is in the past.
    fn advance(&mut self, to: Time);
    /// Checks that a command names only nodes, messages and files that exist.
    ///
    /// # Errors
    /// A message and a hint.
    fn validate_command(&self, command: &Command) -> Result<(), (Text, Text)>;
    fn validate_condition(&self, condition: &Condition) -> Result<(), (Text, Text)>;
    /// Executes a command at the current position.
    ///
    /// # Errors
    /// The reason why the command has no effect now.
    fn execute(&mut self, command: &Command) -> Result<(), NoEffect>;
    fn fork(&self) -> Box<dyn Engine>;
    fn fingerprint(&self) -> u64;
    fn frame(&self) -> Frame;
    /// Whether a condition holds now. Milestones are counted from the baseline `since`.
    fn satisfies(&self, condition: &Condition, since: &MilestoneCounts) -> bool;
    fn milestone_counts(&self) -> MilestoneCounts;
    /// Describes the current state of a condition that does not hold.
    fn explain(&self, condition: &Condition) -> Text;
    fn timeline_data(&self) -> TimelineData;
    /// A hash of the client-visible data of each running server.
    fn replica_hashes(&self) -> Vec<u64>;
    /// The number of timeline marks so far.
    fn mark_count(&self) -> u64;
    /// The last time a non-routine message was sent or received, or a thread made a step.
    fn last_activity(&self) -> Time;
    /// The current outages, cluster-wide ones first.
    fn outages(&self) -> Vec<Outage>;
    /// Whether the thing that `outage` reports as missing is still missing.
    fn is_outage_active(&self, outage: &Outage) -> bool;
    fn pacing(&self) -> &Pacing;
    /// Whether no non-routine message is in flight, no sync is running and no operation is pending.
    fn is_quiescent(&self) -> bool;
    fn median_latency(&self) -> Span;
    fn properties(&self) -> Vec<PropertyReport>;
    /// The name of the first invariant that was violated. Does not check the client history.
    fn first_violated(&self) -> Option<&'static str>;
    /// Checks the client history against the system's guarantee, and returns a violation with the property's name. This can
    /// be slow.
    fn check_history(&self) -> Option<(&'static str, Violation)>;
    /// The number of successful operations so far.
    fn ok_count(&self) -> u64;
    /// A property's status in the current state, including liveness properties. Returns `None` for an unknown name.
    fn property_status(&self, name: &str) -> Option<PropertyStatus>;
    /// Why a condition that does not hold now never will, if that is certain.
    fn unreachable_reason(&self, condition: &Condition) -> Option<Text>;
    fn narration(&self, newest: usize) -> Vec<Sentence>;
    /// Starts collecting transcript lines for `take_transcript`, optionally with notes and messages.
    fn enable_transcript(&mut self, notes: bool, messages: bool);
    fn take_transcript(&mut self) -> Vec<(Time, String)>;
    /// The compact trace since the last checkpoint.
    fn segment(&self) -> &TraceSegment;
    /// Discards the compact trace at a checkpoint. Earlier entries are recomputed on demand.
    fn begin_segment(&mut self);
    /// Starts collecting the formatted trace for `take_trace`.
    fn enable_trace(&mut self);
    fn take_trace(&mut self) -> Vec<TraceLine>;
    fn trace(&self) -> &[TraceLine];
    /// The short names of messages, indexed by message kind.
    fn message_names(&self) -> &'static [&'static str];
    /// The outcomes of all operations so far.
    fn outcome_counts(&self) -> OutcomeCounts;
    fn trace_hash(&self) -> u64;
    fn node_name(&self, id: sim::NodeId) -> String;
}

/// A property and its results so far.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PropertyReport {
    pub name: &'static str,
    pub description: &'static str,
    pub expectation: Expectation,
    /// How many checks were not vacuous.
    pub times_exercised: u64,
    pub violation: Option<Violation>,
    /// Since when and why the property is no longer checked.
    pub unchecked_reason: Option<Text>,
}

/// A property's status in one state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PropertyStatus {
    Holds,
    Violated(Text),
    /// Since when and why the property is no longer checked.
    Unchecked(Text),
}

/// How often each milestone has been reached.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MilestoneCounts(pub Vec<(&'static str, u32)>);

impl MilestoneCounts {
    pub fn count(&self, name: &str) -> u32 {
        self.0.iter().find(|(known, _)| *known == name).map_or(0, |(_, count)| *count)
    }
}

/// The recorded data of a run for the timeline. Each list of marks, bars or times is limited to its newest items.
#[derive(Clone, Debug, Default)]
pub struct TimelineData {
    pub marks: Vec<Mark>,
    pub faults: Vec<FaultBar>,
    pub leaders: Vec<LeaderBar>,
    pub intervals: Vec<TrackInterval>,
    pub arrivals: Vec<ResourceArrival>,
    pub writes: Vec<Time>,
    pub pacing: Pacing,
    /// The violated properties, by name.
    pub violations: Vec<(String, Violation)>,
    pub client_history: ClientHistory,
    pub guarantee: Option<Guarantee>,
    /// The checker of the guarantee's model.
    pub checker: Option<Checker>,
}
