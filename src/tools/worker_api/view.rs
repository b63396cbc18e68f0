//! The view of an open run: its current frame, its settings and its timeline.

use describe::calls::CallHistory;
use describe::{ResourceWrite, TrackValue};
use serde::{Deserialize, Serialize};
use sim::{NodeId, Time};
use text::Text;

use crate::controls::ClusterControls;
use crate::deployment::Deployment;
use crate::frame::{Frame, Position, Violation};
use crate::live::LiveProgress;
use crate::story::Story;

/// Everything the page needs to show one position of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct View {
    pub frame: Frame,
    pub run: RunInfo,
    pub timeline: TimelineView,
    pub pace: Pace,
    /// Feedback on the last request, such as "Created a new branch" or the reason why a command had no effect.
    pub notice: Option<Text>,
    /// The newest sentences of the narration (at most eight), oldest first.
    pub narration: Vec<Sentence>,
    /// A long schedule lists only its newest entries, without the clients' inputs. Empty in a live run.
    pub schedule: Vec<ScheduleEntryView>,
    /// Whether a [`RunUntil`](crate::Request::RunUntil) is unfinished. Repeating the request continues it.
    pub is_seeking_condition: bool,
    /// The label of the edit that [`Undo`](crate::Request::Undo) would revert.
    pub undo: Option<Text>,
    /// Present while the run follows a live cluster.
    pub live: Option<LiveProgress>,
    /// `None` if the run cannot have a background workload, as in a live run.
    pub workload: Option<WorkloadSwitch>,
    pub controls: ClusterControls,
    /// The story of the latest fault, while it is being told.
    pub story: Option<Story>,
    /// The next position at which an important sentence may appear. An [`Advance`](crate::Request::Advance) to its time
    /// stops exactly there.
    pub next_sentence: Option<Position>,
}

/// The switch for the workload that keeps a cluster busy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WorkloadSwitch {
    pub is_on: bool,
    /// The script lines that flip the switch.
    pub command: String,
}

/// The system and settings of the open run. They change only when a run is opened or a setting changes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunInfo {
    pub system: String,
    pub title: Text,
    pub scenario: String,
    /// The scenario's title, from its first comment line.
    pub caption: Text,
    /// The title from before any change of settings. It is that of the scenario from which the run derives.
    pub original_title: Text,
    pub seed: u64,
    pub options: Vec<OptionView>,
    pub bugs: Vec<SeededBugView>,
    /// The available workloads, as (name, description).
    pub workloads: Vec<(String, Text)>,
    /// An input that every client accepts, as a template for the Write tool: `put x 1`.
    pub sample_input: String,
    /// The number of nodes at the end of the roster that relay for real clients.
    pub external_clients: u16,
    /// The milestones that `until` can wait for, as (name, label).
    pub milestones: Vec<(String, Text)>,
    /// The selection stored in the link that opened the run.
    pub selection: Option<String>,
    /// Present if the current branch derives from a scenario.
    pub lesson: Option<Lesson>,
    /// From the comments of the script that the current branch derives from.
    pub deployment: Deployment,
}

/// How to present a scenario.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lesson {
    /// The position at which the scenario's subject begins.
    pub start: Position,
    pub end: Position,
    pub description: Text,
    /// The result that the run shows; empty if the scenario states none.
    pub conclusion: Text,
    /// The following scenario of the same system, as (name, title).
    pub next: Option<(String, Text)>,
    /// Whether the run is still the scenario's own. After an edit, `end` and `conclusion` may no longer be true.
    pub is_unchanged: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OptionView {
    pub name: String,
    pub title: Text,
    pub value: String,
    pub default: String,
    /// The allowed values with their labels, if the option is a choice. Otherwise see `range`.
    pub choices: Vec<(String, Text)>,
    pub range: Text,
    /// Whether the option sets a number of nodes.
    pub is_size: bool,
    /// Whether it is one of the five options that matter most.
    pub is_main: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeededBugView {
    pub name: String,
    pub title: Text,
    pub violates: String,
    pub is_enabled: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimelineView {
    /// The later of the script's end and the furthest position visited on this branch.
    pub end: Time,
    pub marks: Vec<Mark>,
    pub faults: Vec<FaultBar>,
    pub leaders: Vec<LeaderBar>,
    /// The intervals of the ownership and progress tracks, by start time.
    pub intervals: Vec<TrackInterval>,
    /// The writes that reached resources, in order.
    pub arrivals: Vec<ResourceArrival>,
    /// The completion times of successful operations.
    pub writes: Vec<Time>,
    pub calls: CallHistory,
    pub branches: Vec<BranchView>,
    pub branch: u32,
    /// The properties violated in the computed part of the run, by name.
    pub violations: Vec<(String, Violation)>,
    /// The number of calls and returns in the client history.
    pub history_len: u64,
    /// Contiguous segments that cover the computed part of the run. In a long run, short segments are merged.
    pub pacing: Vec<PaceSegment>,
    /// Changes whenever the run is rewritten. Data fetched for the previous revision is valid up to `unchanged_until`.
    pub revision: u32,
    pub unchanged_until: Position,
}

/// A part of the run that plays at one speed. It starts where the previous segment ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PaceSegment {
    pub until: Time,
    /// Its duration on screen at automatic speed.
    pub screen_ms: u32,
    /// Whether it is an idle gap that is long enough to label ("▸▸ 8.2 s").
    pub is_idle: bool,
    /// Whether non-routine messages or disk syncs are in progress.
    pub is_burst: bool,
}

/// A marker on the timeline.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mark {
    pub at: Position,
    pub text: Text,
    pub kind: MarkKind,
    /// Equal for milestones that repeat each other; 0 for other marks.
    pub repeat_key: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MarkKind {
    Milestone,
    Fault,
    Violation,
    Caption,
}

/// A fault with a duration, as a bar on the timeline.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FaultBar {
    /// `line`, followed by the affected node if `line` does not name it: `crash leader: n3`.
    pub label: String,
    /// `label` as a sentence.
    pub description: Text,
    /// The script line that injected the fault, or the name of the failure if no line did.
    pub line: String,
    /// The line's index in the schedule; `u32::MAX` if no entry injected the fault.
    pub entry: u32,
    pub from: Time,
    /// `None` while the fault is active.
    pub to: Option<Time>,
    /// The line that ended the fault, and its index in the schedule. It may have ended other faults too.
    pub ended_by: Option<(String, u32)>,
    /// The script line that would heal the fault; empty if there is none.
    pub heal_command: String,
}

/// The interval during which a node was leader in one epoch.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaderBar {
    pub node: NodeId,
    pub epoch: Option<describe::Epoch>,
    pub from: Time,
    pub to: Option<Time>,
    /// Whether the node only considered itself leader, without the backing of a quorum.
    pub is_unconfirmed: bool,
}

/// An interval during which a timeline track had one value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrackInterval {
    pub value: TrackValue,
    pub from: Time,
    /// `None` while the track still has the value.
    pub to: Option<Time>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BranchView {
    pub id: u32,
    pub parent: Option<u32>,
    /// The edit that created the branch.
    pub label: Text,
    /// The name that the user gave it; empty if none.
    pub name: String,
    pub at: Time,
    pub end: Time,
}

/// A write that reached a resource.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResourceArrival {
    pub at: Time,
    pub node: NodeId,
    pub write: ResourceWrite,
}

/// The automatic playback speed from the current position to `until`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pace {
    /// Simulated microseconds per second on screen.
    pub rate: u64,
    /// The rate without the speed-up for repeated activity.
    pub initial_rate: u64,
    pub until: Time,
    /// Whether this is an idle gap that is long enough to label ("▸▸ 8.2 s").
    pub is_idle: bool,
    /// Whether non-routine messages or disk syncs are in progress. The user's speed setting then applies.
    pub is_burst: bool,
    /// Whether no event or command is left.
    pub is_finished: bool,
}

/// One sentence of the narration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sentence {
    pub at: Time,
    pub text: Text,
    pub kind: SentenceKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SentenceKind {
    /// A note by the protocol.
    Note,
    /// The text of a `say` command.
    Caption,
    /// A command that was executed.
    Command,
    Violation,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScheduleEntryView {
    pub at: Position,
    pub line: String,
    /// The text, if the command is a `say`.
    pub caption: Option<String>,
    /// Why the command had no effect: "n2 is already down".
    pub no_effect: Option<Text>,
}
