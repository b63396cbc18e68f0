//! What the page and its engines say to each other: plain enums, every request answered by one last reply; before it may
//! come others, which say how far the work has come.
//!
//! The page has at most one request out and one waiting (the newest wins). Lines of script are the only way to act, so a
//! click, a typed line and a scenario file mean the same.
//!
//! In reading order: `frame` is an instant and `trace` what happened, `hearing` what clients saw and what a judge makes of
//! it, `hunting` what is looked for, with `tally` and `seeds`, `beside` what is asked about two runs; `search` finds scenarios;
//! `share` packs a run into a link and `recorded` a recording, `naming` tells whose it is; `news` and `pace` are laws that both
//! sides keep.

pub mod beside;
pub mod frame;
pub mod hearing;
pub mod hunting;
pub mod naming;
mod nearest;
pub mod news;
pub mod pace;
pub mod recorded;
pub mod search;
pub mod seeds;
pub mod share;
pub mod tally;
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

use crate::frame::{FigureFrame, Frame, Position, Violation};
use crate::hearing::{Hearing, Judged, Recording};
use crate::hunting::{Find, Quarry, Tried};
use crate::why::{Answer, Inquiry, Prospect};
pub use nearest::{closest, nearest};
pub use trace::{Code, TraceLine};
pub use utf16::decode_utf16;

/// The longest script that is read at all.
pub const LONGEST_SCRIPT: usize = 1 << 20;
/// How many characters a branch's name has at most.
pub const LONGEST_NAME: usize = 60;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    /// Opens a run and answers [`Reply::View`] at its start, or at the playhead that a link names.
    Open { source: Source },
    /// Runs on to a time, at most as far as one slice of work allows, and shows where it got.
    Advance { to: Time },
    /// Goes to an instant, ahead or back.
    Seek { to: Position },
    /// Goes by whole events, ahead or back.
    Step { events: i64 },
    /// Goes to the next or previous mark (a milestone, a fault, a violation).
    StepMark { ahead: bool },
    /// Goes to where the next or previous beat begins.
    StepBeat { ahead: bool },
    /// A line of script, or several, at the instant that the person saw. Later entries are kept; a past instant makes a
    /// branch.
    Act { at: Position, line: String },
    /// Changes the schedule: a branch, run again as far as the old one was known.
    Edit { changes: Vec<Change> },
    /// Changes options, the seed or flaws (`flaw NAME on`), one a line: a branch that runs the same schedule. Asked `again`
    /// in one visit to the options, it changes that branch.
    Set { line: String, again: bool },
    /// Goes to another branch at the same time, or as near as it has.
    Switch { branch: u32 },
    /// Calls a branch by a name of the person's own; without one, by what made it.
    Name { branch: u32, name: String },
    /// Back to the branch and the instant before the last edit.
    Undo,
    /// Runs on, a slice at a time, until a condition holds (as in a script's `until`); [`View::looking`] says whether to
    /// ask again.
    Until { condition: String },
    /// Entries of the trace behind this one, as far as the branch is known, answered by [`Reply::Trace`].
    Trace { after: u32 },
    /// The branch's schedule under a hundred seeds up to a time, a slice at a time, answered by [`Reply::Outcomes`].
    Sample { until: Time },
    /// What differs between two branches, answered by [`Reply::Comparison`].
    Compare { left: u32, right: u32 },
    /// What the end of each fault would bring to whoever misses something now, answered by [`Reply::Prospects`].
    Prospects,
    /// What clients saw as far as the branch is known, and what a judge makes of it, answered by [`Reply::Hearing`].
    Hear,
    /// The branch as a script, answered by [`Reply::Script`].
    Script,
    /// What the branch's script says as it runs, answered by [`Reply::Transcript`].
    Transcript,
    /// What a link holds for the instant on screen, answered by [`Reply::Link`].
    Link { at: Position, selection: Option<String> },
    /// Runs seeds in their order for a slice of time, up to one that violates something; answered by [`Reply::Tried`].
    Try { quarry: Quarry, seeds: Range<u64> },
    /// Makes the run of a seed small; answered by [`Reply::Shrunk`].
    Shrink { quarry: Quarry, seed: u64 },
    /// Finds a cause and proves it; answered by [`Reply::Because`].
    Why { inquiry: Inquiry },
    /// Holds a recorded history to a model; answered by [`Reply::Judged`].
    Judge { recording: Recording },
    /// For a program beside the engines, which alone knows what is in it: a packed [`beside::Question`].
    Beside { question: Vec<u8> },
    /// A generated file of the site, such as the menu or a page of the manual; answered by [`Reply::File`].
    File { path: String },
}

/// A change of the schedule, by the places that its entries had before all the changes of one request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
    Remove { entry: u32 },
    Move { entry: u32, to: Time },
    Insert { at: Time, line: String },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Source {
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
    /// The script of a run that somebody found, and words for it: a branch of the present run, where the system is the
    /// same.
    Found {
        text: String,
        words: Text,
    },
    /// The script of a run, reopened after the worker was started again; like a script, and the playhead is kept.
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
    /// The page packs it, which spares every engine the code for that.
    Link {
        script: String,
    },
    Transcript {
        text: String,
    },
    Trace(TracePart),
    Outcomes(Outcomes),
    Comparison(Box<Comparison>),
    Prospects(Vec<Prospect>),
    /// Of the past with this number, as in [`TimelineView::revision`].
    Hearing {
        revision: u32,
        hearing: Box<Hearing>,
    },
    Tried(Tried),
    /// What there is after so many attempts; more will follow.
    Shrinking {
        attempts: u32,
        find: Box<Find>,
    },
    /// None if the run violates nothing.
    Shrunk(Option<Box<Find>>),
    /// What is known so far of a cause; more will follow.
    Inquiring(Box<Answer>),
    Because(Box<Answer>),
    /// How many configurations were tried in so many microseconds; more will follow.
    Judging {
        operations: u32,
        explored: u64,
        micros: u64,
    },
    Judged(Box<Judged>),
    /// The packed answer to that.
    Beside {
        finding: Vec<u8>,
    },
    File {
        bytes: Vec<u8>,
    },
    /// Nothing changed; the run at hand is kept.
    Refused(Problem),
}

impl Reply {
    pub fn is_last(&self) -> bool {
        !matches!(self, Reply::Shrinking { .. } | Reply::Inquiring(_) | Reply::Judging { .. })
    }
}

/// A part of the trace.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TracePart {
    /// The past that it belongs to, as in [`TimelineView::revision`].
    pub revision: u32,
    pub entries: Vec<TraceLine>,
    /// There is more.
    pub more: bool,
    /// The short names of messages, by kind.
    pub messages: Vec<String>,
}

/// How runs under many seeds had ended.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcomes {
    pub until: Time,
    pub done: u32,
    pub seeds: u32,
    /// The most frequent first.
    pub outcomes: Vec<SampledOutcome>,
    /// How long each run was without a leader, shortest first.
    pub leaderless: Vec<Span>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SampledOutcome {
    pub violated: Vec<String>,
    pub lost: bool,
    /// Somebody waited for something.
    pub waiting: bool,
    pub leader: Option<String>,
    pub times: u32,
    /// The first seed that ended so.
    pub seed: u64,
}

/// Two branches beside each other.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Comparison {
    pub until: Time,
    /// Both were carried out to that time.
    pub whole: bool,
    /// The first entry of each that is not the same, where there is one; none on a side that ends before.
    pub parted: Option<[Option<TraceLine>; 2]>,
    pub balances: [Balance; 2],
    /// Their scripts, by which they can be seen side by side.
    pub scripts: [String; 2],
}

/// What a run had come to by an instant.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Balance {
    pub leader: Option<String>,
    pub leaderless: Option<Span>,
    pub done: u32,
    pub refused: u32,
    pub unknown: u32,
    pub kept: u32,
    pub lost: u32,
    /// What the protocol itself measures.
    pub figures: Vec<FigureFrame>,
    pub violated: Vec<String>,
}

/// Everything the page needs to show one instant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct View {
    pub frame: Frame,
    pub run: RunCard,
    pub timeline: TimelineView,
    pub pace: Pace,
    /// What the last request made of the person's act: "New branch; the old one is kept", or why it had no effect.
    pub notice: Option<Text>,
    /// The newest sentences of the narration at this instant, oldest first; eight at most.
    pub narration: Vec<Sentence>,
    /// The whole schedule as lines, with which of them had no effect.
    pub schedule: Vec<EntryView>,
    /// [`Request::Until`] has not found what it looks for; it goes on when asked again.
    pub looking: bool,
    /// What [`Request::Undo`] would take back.
    pub undo: Option<Text>,
}

/// What is being run. Changes only when another run is opened or an option set.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunCard {
    pub system: String,
    pub title: Text,
    pub scenario: String,
    /// The scenario's own title, its first line of prose.
    pub caption: Text,
    pub seed: u64,
    pub options: Vec<OptionView>,
    pub flaws: Vec<FlawView>,
    /// What clients can be told to ask for by themselves: the kind, and what it does.
    pub workloads: Vec<(String, Text)>,
    /// An input every client takes, as a template for the Write tool: `put x 1`.
    pub sample_input: String,
    /// What can be waited for: by which name, and in which words.
    pub milestones: Vec<(String, Text)>,
    /// What a selection was when the link was made.
    pub selection: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OptionView {
    pub name: String,
    pub title: Text,
    pub value: String,
    pub default: String,
    /// The values it can take with a word for each, where they are few; otherwise the range in words.
    pub choices: Vec<(String, Text)>,
    pub range: Text,
    /// It says how many there are of something: the cluster's size.
    pub is_size: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FlawView {
    pub name: String,
    pub title: Text,
    pub violates: String,
    pub on: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimelineView {
    /// Where the run has been computed to on this branch, and at least to where its script ends.
    pub end: Time,
    pub marks: Vec<Mark>,
    pub faults: Vec<FaultBar>,
    /// Who led when, in order.
    pub leaders: Vec<LeaderBar>,
    /// What rows of ownership and of progress were when; by beginning.
    pub tenures: Vec<TenureBar>,
    /// What came to resources, in order.
    pub arrivals: Vec<Arrival>,
    /// Acknowledged writes, as times.
    pub writes: Vec<Time>,
    pub branches: Vec<BranchView>,
    pub branch: u32,
    /// The claims that the run breaks as far as it is known, by name, and where.
    pub violations: Vec<(String, Violation)>,
    /// How many calls and returns of clients are known.
    pub heard: u64,
    /// The run as beats and silences, end to end as far as it is known; thinned where it is long.
    pub story: Vec<Stretch>,
    /// Another number is another past: what was asked of the old one is worth nothing after `kept`.
    pub revision: u32,
    pub kept: Position,
}

/// A part of the run that is shown at one speed, from where the one before it ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stretch {
    pub until: Time,
    /// How long it lasts on the screen in auto pace.
    pub screen_ms: u32,
    /// Nothing of interest for long enough to say so ("▸▸ 8.2 s").
    pub silence: bool,
    /// Something of interest flies or is being written.
    pub beat: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mark {
    pub at: Position,
    pub words: Text,
    pub kind: MarkKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MarkKind {
    Milestone,
    Fault,
    Violation,
    Say,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FaultBar {
    /// The line that began it, with whom it struck where it does not say: `crash leader: n3`. Where no line did, what failed.
    pub words: String,
    /// The same as a sentence.
    pub says: Text,
    /// That line alone, as the schedule has it; what failed, where no line did.
    pub line: String,
    /// The line's place in the schedule; `u32::MAX` where no entry began it.
    pub entry: u32,
    pub from: Time,
    /// None while it lasts.
    pub to: Option<Time>,
    /// The line that ended it and that line's place; it may have ended others as well.
    pub ended_by: Option<(String, u32)>,
    /// The line that would end it.
    pub remedy: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaderBar {
    pub node: NodeId,
    pub epoch: Option<describe::Epoch>,
    pub from: Time,
    pub to: Option<Time>,
    /// It led by its own belief alone.
    pub believed: bool,
}

/// What a row was for a while.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TenureBar {
    pub tenure: TrackValue,
    pub from: Time,
    /// None while it lasts.
    pub to: Option<Time>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BranchView {
    pub id: u32,
    pub parent: Option<u32>,
    /// What made it: `crash n2 at 2.500`.
    pub words: Text,
    /// What the person calls it, if anything.
    pub name: String,
    pub at: Time,
    pub end: Time,
}

/// What came to a resource, and when.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Arrival {
    pub at: Time,
    pub node: NodeId,
    pub stamp: ResourceWrite,
}

/// How fast the clock should go from here in auto pace: `rate` virtual microseconds for a second of screen, as far as `until`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pace {
    pub rate: u64,
    /// What the rate would be if nothing had been told before.
    pub fresh: u64,
    pub until: Time,
    /// It crosses a silence, which is worth saying ("▸▸ 8.2 s").
    pub silence: bool,
    /// Something of interest flies or is being written: the person's flight time applies.
    pub beat: bool,
    /// Nothing more happens by itself, ever.
    pub rests: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sentence {
    pub at: Time,
    pub words: Text,
    pub kind: SentenceKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SentenceKind {
    /// A protocol says what it does.
    Noted,
    /// A scenario's own caption.
    Said,
    /// What was done to the cluster, as a script says it.
    Done,
    /// A claim is broken.
    Violated,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntryView {
    pub at: Position,
    pub line: String,
    /// Why it changed nothing: "n2 is already down".
    pub no_effect: Option<Text>,
}

/// A system, its options, flaws and scenarios, for the menu.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SystemCard {
    pub name: String,
    pub title: Text,
    pub summary: Text,
    pub scenarios: Vec<ScenarioCard>,
    /// By name, with what each is.
    pub flaws: Vec<(String, Text)>,
    /// Terms of art with a sentence each.
    pub names: Vec<(Text, Text)>,
    pub vocabulary: Vocabulary,
}

/// What a script can say of one system beside commands: each word with what it means.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Vocabulary {
    /// What nodes can be asked, as a script says it: `c1 put x 1`.
    pub asks: Vec<(String, Text)>,
    /// Every client and operator command: an example line and a description.
    pub commands: Vec<(String, Text)>,
    /// What can be waited for.
    pub milestones: Vec<(String, Text)>,
    pub claims: Vec<(String, Text)>,
    /// With their defaults; first the system's own, then those that every system has.
    pub options: Vec<(String, Text)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScenarioCard {
    pub name: String,
    pub title: Text,
    /// What happens in it, in a sentence or two; empty where its file says no more.
    pub caption: Text,
    /// What people complain of who have this.
    pub symptoms: Vec<Text>,
    /// Standard terms under which it is found.
    pub topics: Vec<Text>,
    /// The names of the options and seeded bugs that its script sets.
    pub settings: Vec<String>,
    /// Further words for search; the engine leaves this empty.
    pub search_terms: Vec<String>,
}

/// A mistake in text from outside, with its place and a hint.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Problem {
    /// Counted from 1; 0 where the text has no lines.
    pub line: u32,
    pub column: u32,
    pub message: Text,
    pub hint: Text,
}

impl Problem {
    /// One that has no place.
    pub fn new(message: impl Into<Text>, hint: impl Into<Text>) -> Problem {
        Problem { message: message.into(), hint: hint.into(), ..Problem::default() }
    }
}

/// A request and its answers travel with the same number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Numbered<T> {
    pub number: u64,
    pub body: T,
}

pub fn encode<T: Serialize>(value: &T) -> Vec<u8> {
    postcard::to_allocvec(value).unwrap_or_default()
}

pub fn decode<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Option<T> {
    postcard::from_bytes(bytes).ok()
}

/// Returns a copy of `value` in which every [`Text`] is in the catalog's language.
pub fn translated<T: Serialize + DeserializeOwned>(value: &T, catalog: &Rc<Catalog>) -> T {
    let bytes = text::with_translation(catalog, || encode(value));
    decode(&bytes).expect("a value decodes from its own encoding")
}
