//! The object-safe interface of a run, as one trait per job, and the data that it returns.

use checkers::models::Checker;
use describe::calls::CallHistory;
use describe::{Guarantee, Requirement, WaitsFor};
use sim::{Expectation, KnownProblem, NoEffect, Span, Time, Topology};
use text::{Diagnostic, Text};
use worker_api::controls::ClusterControls;
use worker_api::frame::{Frame, InFlightMessage, Position, Violation};
use worker_api::outage::Outage;
use worker_api::story::Story;
use worker_api::{FaultBar, LeaderBar, Mark, ResourceArrival, Sentence, TraceLine, TrackInterval};

use crate::client_history::ClientHistory;
use crate::command::Command;
use crate::live::LiveRunning;
use crate::pacing::Pacing;
use crate::recorder::OutcomeCounts;
use crate::script::Condition;
use crate::signal::Signal;
use crate::trace::TraceSegment;

/// A run of some system at one position.
///
/// The methods of all supertraits can be called on a `dyn Engine` without importing them.
pub trait Engine:
    Stepping
    + CommandExecution
    + ClusterControl
    + ConditionEvaluation
    + PropertyChecking
    + Viewing
    + Narrating
    + Tracing
    + LiveRunning
    + Send
{
    /// Returns an independent copy of the run. State that is unchanged since the last checkpoint is shared.
    fn fork(&self) -> Box<dyn Engine>;
    /// Like `fork`, but the copy stops recording the data for viewers, the formatted trace and the transcript.
    fn fork_headless(&self) -> Box<dyn Engine>;
}

/// Moves a run through simulated time.
pub trait Stepping {
    fn position(&self) -> Position;
    /// The number of events so far, not counting commands.
    fn event_count(&self) -> u64;
    /// The time of the next event, if there is one.
    fn next_event_time(&self) -> Option<Time>;
    /// Executes the next event. Returns false if there is none.
    fn step(&mut self) -> bool;
    /// Executes the events up to and including the time `limit`. Returns true if it stops early: after the event that
    /// first violates an invariant, or after an event for whose signals `stop` returns true. `stop` is called only for
    /// events with signals, and consumes them. The clock stays at the last event.
    fn run_until(&mut self, limit: Time, stop: &mut dyn FnMut(Time, &[Signal]) -> bool) -> bool;
    /// Moves the clock forward without executing events. Does nothing if `to` is in the past.
    fn advance(&mut self, to: Time);
    /// A hash of the world's state.
    fn fingerprint(&self) -> u64;
    /// Whether no non-routine message is in flight, no sync is running and no operation is pending.
    fn is_quiescent(&self) -> bool;
    /// The last time a non-routine message was sent or received, or a thread made a step.
    fn last_activity(&self) -> Time;
}

/// Validates and executes script commands.
pub trait CommandExecution {
    /// Checks that a command names only nodes, messages and files that exist.
    ///
    /// # Errors
    /// The unknown name, with a hint. The error has no location.
    fn validate_command(&self, command: &Command) -> Result<(), Diagnostic>;
    /// Executes a command at the current position.
    ///
    /// # Errors
    /// The reason why the command has no effect now.
    fn execute(&mut self, command: &Command) -> Result<(), NoEffect>;
}

/// Writes the scripts of [experiments](describe::experiments) and [membership changes](describe::resizing) for the current
/// state. A script is `None` while the cluster is not ready for it.
pub trait ClusterControl {
    /// The controls, with all experiments on offer.
    fn controls(&self) -> ClusterControls;
    fn experiment(&self, index: u32) -> Option<ExperimentInfo>;
    fn experiment_script(&self, index: u32) -> Option<String>;
    /// The names of the servers that are members of the cluster.
    fn members(&self) -> Vec<String>;
    fn membership_script(&self, server: &str, is_joining: bool) -> Option<String>;
}

/// An [`Experiment`](describe::experiments::Experiment) without its script.
#[derive(Clone, Copy, Debug)]
pub struct ExperimentInfo {
    pub label: &'static str,
    pub requirement: &'static str,
    pub has_workload: bool,
}

/// Evaluates the conditions of `until` and `expect`.
pub trait ConditionEvaluation {
    /// Checks that a condition names only nodes, milestones, counters and properties that exist.
    ///
    /// # Errors
    /// The unknown name, with a hint. The error has no location.
    fn validate_condition(&self, condition: &Condition) -> Result<(), Diagnostic>;
    /// Whether a condition holds now. Milestones are counted from the baseline `since`.
    fn satisfies(&self, condition: &Condition, since: &MilestoneCounts) -> bool;
    /// Describes the current state of a condition that does not hold.
    fn explain(&self, condition: &Condition) -> Text;
    /// Why a condition that does not hold now never will, if that is certain.
    fn unreachable_reason(&self, condition: &Condition) -> Option<Text>;
    fn milestone_counts(&self) -> MilestoneCounts;
}

/// Reports on invariants, liveness properties and the client history.
pub trait PropertyChecking {
    /// The protocol's properties, then the guarantee to clients, then the assertions if one has failed. Checks the
    /// client history, which can be slow.
    fn properties(&self) -> Vec<PropertyReport>;
    /// The name of the first invariant that was violated. Does not check the client history.
    fn first_violated(&self) -> Option<&'static str>;
    /// The first property whose incremental result differed from a check from scratch. Always `None` without
    /// [`Settings::audits_inputs`](sim::Settings::audits_inputs).
    fn first_stale(&self) -> Option<&'static str>;
    /// The first liveness property that does not hold now, with its message. Does not check the client history.
    fn violated_liveness(&self) -> Option<(&'static str, Text)>;
    /// Like [`PropertyChecking::violated_liveness`], for the built-in property `traffic_is_bounded` alone.
    fn violated_traffic_bound(&self) -> Option<(&'static str, Text)>;
    /// The liveness properties that a known problem keeps from holding now. A stall is listed only once all faults have
    /// healed, since they could be its cause.
    fn known_problems(&self) -> Vec<(&'static str, &'static KnownProblem)>;
    /// The servers of which any one may now lose its disk; see [`describe::FuzzHints::survives_disk_loss`].
    fn expendable_disks(&self) -> Vec<sim::NodeId>;
    /// Stops checking invariants after each event, for a run that is only measured. The run itself is unchanged.
    fn skip_invariants(&mut self);
    /// The current name of the property that a script or a user calls `written`, which may be its released name.
    fn property_name(&self, written: &str) -> Option<&'static str>;
    /// The status now of a property of any kind, by its current or released name. Returns `None` for an unknown name.
    fn property_status(&self, name: &str) -> Option<PropertyStatus>;
    /// Checks the client history against the system's guarantee, and returns a violation with the property's name. This
    /// can be slow.
    fn check_history(&self) -> Option<(&'static str, Violation)>;
}

/// Describes a run for the page and for comparisons.
pub trait Viewing {
    /// The visible state at the current position.
    fn frame(&self) -> Frame;
    /// The messages of [`Viewing::frame`].
    fn in_flight_messages(&self) -> Vec<InFlightMessage>;
    fn timeline_data(&self) -> TimelineData;
    /// The number of timeline marks so far.
    fn mark_count(&self) -> u64;
    /// The `newest` sentences of the narration, oldest first.
    fn narration(&self, newest: usize) -> Vec<Sentence>;
    fn pacing(&self) -> &Pacing;
    fn median_latency(&self) -> Span;
    /// Whether any workload is on; `None` if there is none, and `workload on` would send nothing.
    fn is_workload_on(&self) -> Option<bool>;
    /// Whether the node with this name waits for the response to a request.
    fn is_blocked(&self, node: &str) -> bool;
    /// The wait-for graph.
    fn waits(&self) -> Vec<WaitsFor>;
    /// The conditions for serving clients that do not hold now.
    fn unmet_requirements(&self) -> Vec<Requirement>;
    /// The current outages, cluster-wide ones first. Some of them may end by themselves, as when a lease expires.
    fn outages(&self) -> Vec<Outage>;
    /// Whether the thing that `outage` reports as missing is still missing.
    fn is_outage_active(&self, outage: &Outage) -> bool;
    /// A hash of the client-visible data of each running server.
    fn replica_hashes(&self) -> Vec<u64>;
    /// The number of successful operations so far.
    fn ok_count(&self) -> u64;
    /// The outcomes of all operations so far.
    fn outcome_counts(&self) -> OutcomeCounts;
    fn topology(&self) -> &Topology;
    fn node_name(&self, id: sim::NodeId) -> String;
    /// The node that a name or role selects in a command now.
    fn find_node(&self, name: &str) -> Option<sim::NodeId>;
    /// One node of [`Viewing::frame`]. Like the following methods, it checks no history.
    fn node_frame(&self, id: sim::NodeId) -> worker_api::frame::NodeFrame;
    /// The protocol's commands in a node's menu, enabled or not, as a script spells them after the node's name.
    fn node_inputs(&self, id: sim::NodeId) -> Vec<String>;
    fn leader(&self) -> Option<sim::NodeId>;
    /// Whether the system has leaders, and none at present. Unlike the frame, it includes one that is not needed yet.
    fn lacks_leader(&self) -> bool;
    fn acked_writes(&self) -> describe::AckedWrites;
    fn client_history(&self) -> &ClientHistory;
}

/// Finds the [story](describe::story) of a fault while a copy of the run advances.
pub trait Narrating {
    /// Whether an input's consequences are told like those of a fault.
    fn is_intervention(&self, input: &str) -> bool;
    /// Starts a story. The next command must be `fault`.
    fn begin_story(&mut self, fault: &Command);
    /// Looks for the next sentence at the current position.
    fn narrate(&mut self) -> StoryProgress;
    fn story(&self) -> Story;
}

/// The state of a story after [`Narrating::narrate`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoryProgress {
    /// A step was found here, and another may follow at once.
    NewStep,
    /// The last step was recent.
    Unfolding,
    /// The story has a result, but a further step may still replace it.
    Quiet,
    /// The system has nothing more to tell so far, and the result is being measured.
    Ending,
    Finished,
}

/// Gives access to a run's trace and transcript.
pub trait Tracing {
    /// The compact trace since the last checkpoint.
    fn segment(&self) -> &TraceSegment;
    /// Discards the compact trace at a checkpoint. Earlier entries are recomputed on demand.
    fn begin_segment(&mut self);
    /// Stops recording the trace, the timeline and [`Stepping::last_activity`], for a headless run of which only the client
    /// history, the milestone counts and the properties are read. The run itself is unchanged.
    fn skip_trace(&mut self);
    /// The kinds of the messages that were delivered since `skip_trace`, in ascending order.
    fn delivered_kinds(&self) -> Vec<u8>;
    /// Starts collecting signals for `take_signals` and [`Stepping::run_until`].
    fn enable_signals(&mut self);
    /// Replaces the contents of `into` with the signals that have not been consumed yet.
    fn take_signals(&mut self, into: &mut Vec<Signal>);
    /// Starts collecting the formatted trace for `take_trace`.
    fn enable_trace(&mut self);
    fn take_trace(&mut self) -> Vec<TraceLine>;
    /// The formatted trace so far; empty unless it is enabled.
    fn trace(&self) -> &[TraceLine];
    /// The hash of the whole trace; 0 unless the run was started with `RecordOptions::hash`.
    fn trace_hash(&self) -> u64;
    /// The short names of messages, indexed by message kind.
    fn message_names(&self) -> &'static [&'static str];
    /// Starts collecting transcript lines for `take_transcript`, optionally with notes and messages.
    fn enable_transcript(&mut self, notes: bool, messages: bool);
    fn take_transcript(&mut self) -> Vec<(Time, String)>;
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
    KnownProblem(&'static KnownProblem),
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
    pub calls: CallHistory,
    pub pacing: Pacing,
    /// The violated properties, by name.
    pub violations: Vec<(String, Violation)>,
    pub client_history: ClientHistory,
    pub guarantee: Option<Guarantee>,
    /// The checker of the guarantee's model.
    pub checker: Option<Checker>,
}
