//! The requests of the page, and the replies of a worker.

use std::ops::Range;

use serde::{Deserialize, Serialize};
use sim::{Span, Time};
use text::Text;

use crate::comparison::BranchComparison;
use crate::controls::Procedure;
use crate::frame::Position;
use crate::fuzz::{BatchResult, Counterexample, FuzzSubject};
use crate::history::{CheckedRecording, HistoryView, Recording};
use crate::outage::WhatIf;
use crate::why::{Explanation, WhyRequest};
use crate::{Diagnostic, TraceLine, View};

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
    /// Executes one or more script lines at the position that the user saw. A position in the past creates a branch,
    /// which keeps the script's later entries but not the user's.
    ///
    /// In a live run, only validates the lines and replies with [`Reply::LiveCommand`].
    Execute { at: Position, line: String },
    /// Edits the schedule on a new branch, which is re-run as far as the old one had been computed.
    Edit { changes: Vec<ScheduleEdit> },
    /// Changes options, the seed or seeded bugs (`flaw NAME on`), one per line, on a new branch with the same schedule.
    /// With `amend`, changes the branch that the previous such request created.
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
    /// Evaluates a condition at the cursor, like a script's `expect`. The result is the view's notice.
    Expect { condition: String },
    /// Reads the trace entries after this one, as far as the branch has been computed. Replies with [`Reply::Trace`].
    Trace { after: u32 },
    /// Runs one slice of the branch's schedule under 100 seeds. Replies with [`Reply::SeedOutcomes`].
    SampleSeeds { until: Time },
    /// Replies with [`Reply::BranchComparison`].
    CompareBranches { left: u32, right: u32 },
    /// Exports the branch once for each load balancing policy. Replies with [`Reply::ScriptPair`].
    ComparePolicies([String; 2]),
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
    Fuzz { subject: FuzzSubject, seeds: Range<u64> },
    /// Shrinks the run of a failing seed. Replies with [`Reply::Shrunk`].
    Shrink { subject: FuzzSubject, seed: u64 },
    /// Finds the causes of a fact by re-running without each candidate. Replies with [`Reply::Explanation`].
    Why { request: WhyRequest },
    /// Checks a recorded history against a model. Replies with [`Reply::CheckedRecording`].
    CheckRecording { recording: Recording },
    /// An encoded [`ComparisonRequest`](crate::comparison::ComparisonRequest). It is opaque so that the small workers
    /// need no decoder for it.
    CompareRuns { request: Vec<u8> },
    /// Reads a generated file of the site, such as the menu or a page of the manual. Replies with its bytes in
    /// [`Reply::Encoded`].
    File { path: String },
    /// An encoded [`CourseRequest`](crate::course::CourseRequest). Replies with an encoded
    /// [`CourseReply`](crate::course::CourseReply).
    Course { request: Vec<u8> },
    /// An encoded [`ImportRequest`](crate::import::ImportRequest). Replies with an encoded
    /// [`ImportReply`](crate::import::ImportReply).
    Import { request: Vec<u8> },
    /// An encoded [`AssessRequest`](crate::assess::AssessRequest). Replies with an encoded
    /// [`AssessReply`](crate::assess::AssessReply).
    Assess { request: Vec<u8> },
    /// Appends `at` lines and commands to a live run, and computes one slice of it. The last `at` is the horizon: no
    /// later command precedes it. With `elapsed`, the real time since the last request, the cursor follows the cluster.
    Follow { lines: String, elapsed: Option<Span> },
    /// Turns a live run into an ordinary one.
    EndLive,
    /// Like `Execute`, for the commands of a procedure. It waits some simulated seconds if the cluster is not ready.
    Perform { at: Position, procedure: Procedure },
    /// Seeks to the first step of a story, and from now on also tells those of a script's faults.
    ReplayStory { from: Position },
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
    /// The settings of a live cluster, as a script without commands. [`Request::Follow`] continues it.
    Live {
        header: String,
    },
    /// Like `Scenario`, but an opening or a new cluster goes on with its background workload after its script.
    FreePlay {
        system: String,
        name: String,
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
    ScriptPair([String; 2]),
    WhatIfs(Vec<WhatIf>),
    /// `revision` is the [`revision`](crate::TimelineView::revision) that the history belongs to.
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
    /// A file, or the encoded reply to an encoded request. Only the request's sender needs a decoder for it.
    Encoded {
        bytes: Vec<u8>,
    },
    /// The lines are valid, and the page is to send them to the live cluster. `label` describes them, and `no_effect`
    /// says why the first would have no effect in the newest known state.
    LiveCommand {
        label: Text,
        no_effect: Option<Text>,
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
    /// The [`revision`](crate::TimelineView::revision) that the entries belong to.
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
