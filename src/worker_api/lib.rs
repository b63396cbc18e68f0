//! The protocol between the page and its workers.
//!
//! The page sends a [`Request`] and receives exactly one final [`Reply`], possibly after progress replies
//! ([`Reply::is_final`]). It has at most one request outstanding and one queued; a newer request replaces the queued one.
//! Most replies are a complete [`View`], so there are no deltas and no shared state. Script lines are the only way to act
//! on a run, so a click, a typed command and a scenario file mean the same.
//!
//! Messages are encoded with postcard, which depends on the order of fields and variants.
//!
//! - Payloads: [`frame`], [`history`], [`fuzz`], [`fuzz_stats`], [`why`] and [`comparison`].
//! - Link formats: [`share`] for runs and [`recording_link`] for recorded histories.
//! - Logic that both sides need: [`seed_queue`], [`search`], [`system_name`], [`mark_dedup`] and [`pace`].

pub mod comparison;
pub mod frame;
pub mod history;
pub mod fuzz;
pub mod system_name;
mod suggest;
pub mod mark_dedup;
pub mod pace;
pub mod recording_link;
pub mod search;
pub mod seed_queue;
pub mod share;
pub mod fuzz_stats;
mod trace;
mod utf16;
pub mod why;

use std::ops::Range;
use std::rc::Rc;

use describe::{ResourceWrite, TrackValue};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sim::{NodeId, Span, Time};
use text::{Catalog, Text};

use crate::frame::{Frame, MetricFrame, Position, Violation};
use crate::fuzz::{BatchResult, Counterexample, FuzzTarget};
use crate::history::{CheckedRecording, HistoryView, Recording};
use crate::why::{Explanation, WhatIf, WhyRequest};
pub use suggest::{closest, did_you_mean};
pub use trace::{TraceKind, TraceLine};
pub use utf16::decode_utf16;

/// Larger scripts are rejected before parsing.
pub const MAX_SCRIPT_BYTES: usize = 1 << 20;
pub const MAX_BRANCH_NAME_CHARS: usize = 60;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    /// Opens a run. Replies with [`Reply::View`] at its start, or at the playhead of a link.
    Open { source: RunSource },
    /// Runs forward to a time, or as far as one slice of work allows.
    Advance { to: Time },
    /// Moves forward or backward to a position.
    Seek { to: Position },
    /// Moves forward or backward by a number of events.
    Step { events: i64 },
    /// Moves to the next or previous mark (a milestone, a fault or a violation).
    StepMark { forward: bool },
    /// Moves to the start of the next or previous burst of activity.
    StepBurst { forward: bool },
    /// Executes one or more script lines at the position that the user saw. Later schedule entries are kept. A position in
    /// the past creates a branch.
    Execute { at: Position, line: String },
    /// Edits the schedule on a new branch, which is re-run as far as the old one had been computed.
    Edit { changes: Vec<ScheduleEdit> },
    /// Changes options, the seed or seeded bugs (`flaw NAME on`), one per line, on a new branch with the same schedule. With
    /// `amend`, changes the branch that the previous such request created.
    Configure { line: String, amend: bool },
    /// Switches to another branch, at the same position or the nearest one.
    SwitchBranch { branch: u32 },
    /// Names a branch. An empty name restores its automatic label.
    RenameBranch { branch: u32, name: String },
    /// Returns to the branch and position before the last edit.
    Undo,
    /// Runs one slice of work towards a condition, like a script's `until`. Repeat the request while
    /// [`View::is_seeking_condition`] is set.
    RunUntil { condition: String },
    /// Reads the trace entries after this one, as far as the branch has been computed. Replies with [`Reply::Trace`].
    Trace { after: u32 },
    /// Runs one slice of the branch's schedule under 100 seeds. Replies with [`Reply::SeedOutcomes`].
    SampleSeeds { until: Time },
    /// Replies with [`Reply::BranchComparison`].
    CompareBranches { left: u32, right: u32 },
    /// Simulates healing each active fault during an outage. Replies with [`Reply::WhatIfs`].
    WhatIfs,
    /// Checks the client history as far as the branch has been computed. Replies with [`Reply::History`].
    History,
    /// Exports the branch. Replies with [`Reply::Script`].
    Script,
    /// Plays the branch's script. Replies with [`Reply::Transcript`].
    Transcript,
    /// Exports the branch with a playhead and a selection. Replies with [`Reply::Link`].
    Link { at: Position, selection: Option<String> },
    /// Runs seeds in order for one time slice, or up to the first violation. Replies with [`Reply::FuzzBatch`].
    Fuzz { target: FuzzTarget, seeds: Range<u64> },
    /// Shrinks the run of a failing seed. Replies with [`Reply::Shrunk`].
    Shrink { target: FuzzTarget, seed: u64 },
    /// Finds the causes of a fact by re-running without each candidate. Replies with [`Reply::Explanation`].
    Why { request: WhyRequest },
    /// Checks a recorded history against a model. Replies with [`Reply::CheckedRecording`].
    CheckRecording { recording: Recording },
    /// An encoded [`comparison::ComparisonRequest`]. It is opaque so that the small workers need no decoder for it.
    CompareRuns { request: Vec<u8> },
    /// Reads a generated file of the site, such as the menu or a page of the manual. Replies with [`Reply::File`].
    File { path: String },
}

/// One edit of a schedule. `entry` is an index into the schedule as it was before all edits of the request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ScheduleEdit {
    Remove { entry: u32 },
    Move { entry: u32, to: Time },
    Insert { at: Time, line: String },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RunSource {
    Scenario {
        system: String,
        name: String,
    },
    Script {
        text: String,
    },
    /// The fragment of a shared link, without `#`.
    Link {
        fragment: String,
    },
    /// A counterexample's script and its branch label. It becomes a branch of the open run if the system is the same.
    Counterexample {
        text: String,
        label: Text,
    },
    /// A script and the position to return to, after a worker was restarted.
    Resume {
        text: String,
        at: Position,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    View(Box<View>),
    Script {
        text: String,
    },
    /// The page compresses the script, so that the workers need no compressor.
    Link {
        script: String,
    },
    Transcript {
        text: String,
    },
    Trace(TraceChunk),
    SeedOutcomes(SeedOutcomes),
    BranchComparison(Box<BranchComparison>),
    WhatIfs(Vec<WhatIf>),
    /// `revision` is the [`TimelineView::revision`] that the history belongs to.
    History {
        revision: u32,
        history: Box<HistoryView>,
    },
    FuzzBatch(BatchResult),
    /// The smallest counterexample after this many attempts.
    ShrinkProgress {
        attempts: u32,
        counterexample: Box<Counterexample>,
    },
    /// `None` if the seed violates no property.
    Shrunk(Option<Box<Counterexample>>),
    /// The explanation so far.
    WhyProgress(Box<Explanation>),
    Explanation(Box<Explanation>),
    /// The number of configurations explored after this many microseconds.
    CheckProgress {
        operations: u32,
        explored: u64,
        micros: u64,
    },
    CheckedRecording(Box<CheckedRecording>),
    /// An encoded [`comparison::ComparisonReply`].
    RunComparison {
        reply: Vec<u8>,
    },
    File {
        bytes: Vec<u8>,
    },
    /// The request was rejected, and the open run is unchanged.
    Error(Diagnostic),
}

impl Reply {
    /// Whether this reply ends its request, as opposed to reporting progress.
    pub fn is_final(&self) -> bool {
        !matches!(self, Reply::ShrinkProgress { .. } | Reply::WhyProgress(_) | Reply::CheckProgress { .. })
    }
}

/// Consecutive trace entries.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TraceChunk {
    /// The [`TimelineView::revision`] that the entries belong to.
    pub revision: u32,
    pub entries: Vec<TraceLine>,
    pub has_more: bool,
    /// The short names of messages, indexed by message kind.
    pub message_names: Vec<String>,
}

/// The distribution of outcomes of one schedule under many seeds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeedOutcomes {
    pub until: Time,
    pub completed: u32,
    pub total: u32,
    /// The most frequent first.
    pub outcomes: Vec<SampledOutcome>,
    /// Each run's total time without a leader, shortest first.
    pub leaderless: Vec<Span>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SampledOutcome {
    pub violated: Vec<String>,
    pub has_lost_write: bool,
    /// Whether some node was still waiting at the end.
    pub has_waiter: bool,
    pub leader: Option<String>,
    pub count: u32,
    /// The first seed with this outcome.
    pub seed: u64,
}

/// Two branches of one run, compared up to `until`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BranchComparison {
    pub until: Time,
    /// Whether both branches reached `until` within the work limit.
    pub is_complete: bool,
    /// The first trace entry that differs, if any. A side is `None` if its trace ends before that entry.
    pub first_divergence: Option<[Option<TraceLine>; 2]>,
    pub summaries: [BranchSummary; 2],
    /// The branches' scripts, for the side-by-side view.
    pub scripts: [String; 2],
}

/// The totals of a branch up to some time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BranchSummary {
    pub leader: Option<String>,
    pub leaderless: Option<Span>,
    pub ok: u32,
    pub failed: u32,
    pub indeterminate: u32,
    pub kept_writes: u32,
    pub lost_writes: u32,
    /// The protocol's own metrics.
    pub metrics: Vec<MetricFrame>,
    pub violated: Vec<String>,
}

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
    pub schedule: Vec<ScheduleEntryView>,
    /// Whether a [`Request::RunUntil`] is unfinished. Repeating the request continues it.
    pub is_seeking_condition: bool,
    /// The label of the edit that [`Request::Undo`] would revert.
    pub undo: Option<Text>,
}

/// The system and settings of the open run. They change only when a run is opened or a setting changes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunInfo {
    pub system: String,
    pub title: Text,
    pub scenario: String,
    /// The scenario's title, from its first comment line.
    pub caption: Text,
    pub seed: u64,
    pub options: Vec<OptionView>,
    pub bugs: Vec<SeededBugView>,
    /// The available workloads, as (name, description).
    pub workloads: Vec<(String, Text)>,
    /// An input that every client accepts, as a template for the Write tool: `put x 1`.
    pub sample_input: String,
    /// The milestones that `until` can wait for, as (name, label).
    pub milestones: Vec<(String, Text)>,
    /// The selection stored in the link that opened the run.
    pub selection: Option<String>,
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
    /// Why the command had no effect: "n2 is already down".
    pub no_effect: Option<Text>,
}

/// A system's entry in the menu.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SystemInfo {
    pub name: String,
    pub title: Text,
    pub summary: Text,
    pub scenarios: Vec<ScenarioInfo>,
    /// The seeded bugs, as (name, title).
    pub bugs: Vec<(String, Text)>,
    /// Terms with a one-sentence definition each.
    pub glossary: Vec<(Text, Text)>,
    pub vocabulary: Vocabulary,
}

/// The system-specific words that a script can use, each with a description.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Vocabulary {
    /// The inputs of the nodes' action menus, as script lines: `c1 put x 1`.
    pub actions: Vec<(String, Text)>,
    /// Every client and operator command: an example line and a description.
    pub commands: Vec<(String, Text)>,
    /// The milestones that `until` can wait for.
    pub milestones: Vec<(String, Text)>,
    pub properties: Vec<(String, Text)>,
    /// Each as `NAME DEFAULT`: first the system's own options, then the network options.
    pub options: Vec<(String, Text)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScenarioInfo {
    pub name: String,
    pub title: Text,
    /// A description in a sentence or two; empty if the file has none.
    pub caption: Text,
    /// How the problem appears to an operator.
    pub symptoms: Vec<Text>,
    /// Standard terms under which it is found.
    pub topics: Vec<Text>,
    /// The names of the options and seeded bugs that its script sets.
    pub settings: Vec<String>,
    /// Further words for search; the engine leaves this empty.
    pub search_terms: Vec<String>,
}

/// An error in user input, with its location and a hint.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Diagnostic {
    /// Counted from 1; 0 if the input has no lines.
    pub line: u32,
    pub column: u32,
    pub message: Text,
    pub hint: Text,
}

impl Diagnostic {
    /// Returns a diagnostic without a location.
    pub fn new(message: impl Into<Text>, hint: impl Into<Text>) -> Diagnostic {
        Diagnostic { message: message.into(), hint: hint.into(), ..Diagnostic::default() }
    }
}

/// A message with its request id. Replies carry the id of their request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Envelope<T> {
    pub id: u64,
    pub body: T,
}

pub fn encode<T: Serialize>(value: &T) -> Vec<u8> {
    postcard::to_allocvec(value).unwrap_or_default()
}

/// Returns `None` if `bytes` is not a valid encoding.
pub fn decode<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Option<T> {
    postcard::from_bytes(bytes).ok()
}

/// Returns a copy of `value` in which every [`Text`] is in the catalog's language.
pub fn translated<T: Serialize + DeserializeOwned>(value: &T, catalog: &Rc<Catalog>) -> T {
    let bytes = text::with_translation(catalog, || encode(value));
    decode(&bytes).expect("a value decodes from its own encoding")
}
