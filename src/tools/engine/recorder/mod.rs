//! Records a run as it executes: timeline marks, operations, faults, leaders and property states.
//!
//! The recorder is cloned with every checkpoint, so everything that grows with the run is stored in shared chunks.

mod background;
pub mod calls;
pub mod faults;
mod leaders;
mod narration;
mod observe;
mod operations;
pub mod properties;
mod trace_log;
mod tracks;

use std::sync::Arc;

use describe::Describe;
use describe::story::Occurrence;
use litemap::LiteMap;
use sim::fingerprint::hash_of;
use sim::trace::{NoteArg, format_note};
use sim::{ChunkedLog, NodeId, NodeKind, PacketId, Roster, Time};
use text::{Text, TextPart};
use worker_api::frame::{OperationFrame, Position};
use worker_api::{Mark, MarkKind, ResourceArrival};

use self::background::Background;
use self::faults::{ActiveCommand, FaultBars};
use self::leaders::LeaderLog;
use self::narration::Notes;
use self::operations::OperationLog;
use self::properties::PropertyLog;
use self::trace_log::TraceLog;
use self::tracks::{MetricTimers, Tracks};
use crate::client_history::ClientHistory;
use crate::erased::NameTable;
use crate::live::LiveChanges;
use crate::pacing::Pacing;
use crate::signal::Signal;
use crate::system::RecordOptions;
use crate::trace_text::labelled;

pub use self::operations::OutcomeCounts;

#[derive(Clone, Debug)]
pub struct Recorder {
    names: Arc<NameTable>,
    /// Whether the protocol's own notes report the results of operations.
    narrates_operations: bool,
    recovery_milestones: &'static [&'static str],
    /// False in a headless run, which skips the data that only a viewer needs.
    pub has_viewer: bool,
    pub has_external_clients: bool,
    /// The number of events so far in the current microsecond.
    pub seq: u32,
    /// The fault command being executed. It is taken early if a note already describes it.
    pub active_command: Option<ActiveCommand>,
    /// Nodes in an orderly shutdown.
    stopping: Vec<NodeId>,
    /// The last time a non-routine message was sent or received, or a thread made a step.
    pub last_activity: Time,
    pub milestone_counts: LiteMap<&'static str, u32>,
    pub background: Background,
    pub changes: StepChanges,
    pub timeline: TimelineLog,
    pub notes: Notes,
    pub operations: OperationLog,
    pub client_history: ClientHistory,
    pub properties: PropertyLog,
    pub trace: TraceLog,
    /// Present if the trace is skipped: whether a message of each kind has been delivered.
    pub delivered_kinds: Option<Vec<bool>>,
    /// Present if signals are enabled: those that have not been taken yet.
    pub signals: Option<Vec<Signal>>,
    /// Present while a script player collects a transcript.
    pub transcript: Option<Box<Transcript>>,
    /// Present in a live run.
    pub live: Option<LiveChanges>,
    /// Present while a story is being found.
    pub story: Option<Box<StoryEvents>>,
}

/// The effects of the current step that need the world's state to be recorded. The run processes them after the step.
#[derive(Clone, Debug, Default)]
pub struct StepChanges {
    /// Non-routine messages, each with its kind.
    pub new_messages: Vec<(PacketId, u8)>,
    /// Disk syncs, as (node, file).
    pub new_syncs: Vec<(NodeId, u8)>,
    /// Nodes on which a thread executed an instruction.
    pub stepped_nodes: Vec<NodeId>,
    /// Resources that received a message.
    pub visited_resources: Vec<NodeId>,
    pub has_new_fault: bool,
    /// Whether an event may have changed the leader.
    pub is_leader_stale: bool,
    /// Whether an event may have changed tracks, metrics or failed components.
    pub are_tracks_stale: bool,
}

/// The events since the fault of a story.
#[derive(Clone, Debug, Default)]
pub struct StoryEvents {
    pub milestones: Vec<Occurrence>,
    pub completed: Vec<OperationFrame>,
}

/// The data behind the timeline's rows.
#[derive(Clone, Debug, Default)]
pub struct TimelineLog {
    pub marks: ChunkedLog<StoredMark>,
    pub faults: FaultBars,
    pub leaders: LeaderLog,
    pub tracks: Tracks,
    pub calls: calls::CallLog,
    pub metric_timers: MetricTimers,
    /// The writes that reached resources.
    pub arrivals: ChunkedLog<ResourceArrival>,
    pub pacing: Pacing,
}

/// A mark of the timeline. A long run has many milestones, so they are stored compactly and formatted on demand.
#[derive(Clone, Debug)]
pub enum StoredMark {
    Milestone { at: Position, node: NodeId, template: &'static str, args: Box<[NoteArg]> },
    Other(Box<Mark>),
}

#[derive(Clone, Debug, Default)]
pub struct Transcript {
    pub shows_notes: bool,
    pub shows_messages: bool,
    pub lines: Vec<(Time, String)>,
}

impl Recorder {
    pub fn new<P: Describe>(roster: &Roster<P::Role>, options: RecordOptions) -> Recorder {
        let has_instances = roster.ids().any(|id| roster.get(id).kind == NodeKind::Instance);
        let pacing = if has_instances { Pacing::for_service_calls() } else { Pacing::default() };
        Recorder {
            names: Arc::new(NameTable::of::<P>(roster)),
            narrates_operations: P::NOTES_COVER_OPERATIONS,
            recovery_milestones: P::RECOVERY_MILESTONES,
            has_viewer: !options.headless,
            has_external_clients: false,
            seq: 0,
            active_command: None,
            stopping: Vec::new(),
            last_activity: Time::ZERO,
            milestone_counts: LiteMap::new(),
            background: Background::new(P::HAS_LEADER && !options.headless),
            changes: StepChanges { is_leader_stale: true, are_tracks_stale: true, ..StepChanges::default() },
            timeline: TimelineLog { pacing, ..TimelineLog::default() },
            notes: Notes::default(),
            operations: OperationLog::default(),
            client_history: ClientHistory::default(),
            properties: PropertyLog::new(P::PROPERTIES.len()),
            trace: TraceLog::new(options),
            delivered_kinds: None,
            signals: None,
            transcript: None,
            live: None,
            story: None,
        }
    }

    /// Whether only the client history, the milestone counts and the properties are recorded.
    #[inline]
    pub fn skips_trace(&self) -> bool {
        self.delivered_kinds.is_some()
    }

    /// Whether a live run can skip notes, which only the trace hash would read.
    #[inline]
    pub fn ignores_notes(&self) -> bool {
        self.live.is_some() && self.trace.hash.is_none()
    }

    /// Discards the logs that grow in a headless run, except the trace.
    pub fn discard_history(&mut self) {
        self.timeline.marks = ChunkedLog::default();
        self.timeline.faults.ended = ChunkedLog::default();
        self.timeline.pacing = Pacing::default();
        self.notes = Notes::default();
        self.operations.ok_times = ChunkedLog::default();
        self.client_history = ClientHistory::default();
    }

    /// Decides whether the entry that is about to be recorded is background activity.
    pub fn classify<P: Describe>(&mut self, entry: &sim::TraceEntry<'_, P>) {
        self.background.classify(entry, &self.names.roster);
    }

    pub fn node_name(&self, id: NodeId) -> &str {
        self.names.node(id)
    }

    pub fn fill_template(&self, template: &'static str, args: &[NoteArg]) -> Text {
        format_note(template, args, &self.names.roster)
    }

    /// Records a fault, a violation or a caption.
    pub fn add_mark(&mut self, time: Time, text: Text, kind: MarkKind) {
        self.timeline.pacing.reset_repeats(time);
        self.timeline.marks.push(StoredMark::Other(Box::new(Mark {
            at: Position { time, seq: self.seq },
            text,
            kind,
            repeat_key: 0,
        })));
    }

    pub fn render_mark(&self, mark: &StoredMark) -> Mark {
        match mark {
            StoredMark::Milestone { at, node, template, args } => Mark {
                at: *at,
                text: self.with_node_prefix(*node, self.fill_template(template, args)),
                kind: MarkKind::Milestone,
                repeat_key: repeat_key(*node, template, args),
            },
            StoredMark::Other(mark) => Mark::clone(mark),
        }
    }

    fn add_note(&mut self, at: Time, template: &'static str, args: Vec<NoteArg>) {
        self.notes.push(at, template, args, &self.timeline.marks, self.active_command.is_some());
    }

    fn transcribe(&mut self, time: Time, line: impl FnOnce(&Self) -> String) {
        if self.transcript.is_some() {
            let line = line(self);
            if let Some(transcript) = &mut self.transcript {
                transcript.lines.push((time, line));
            }
        }
    }

    /// Prefixes a sentence with the node's name, unless it starts with that name already.
    fn with_node_prefix(&self, node: NodeId, sentence: Text) -> Text {
        let name = self.node_name(node);
        if sentence.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with([' ', ':', '\''])) {
            sentence
        } else {
            labelled(Text::data(name), sentence)
        }
    }
}

/// Identifies a node's milestone regardless of the numbers in its arguments, so that `committed 1:10` repeats
/// `committed 1:9`, but a write of `y` does not repeat one of `x`.
fn repeat_key(node: NodeId, template: &str, args: &[NoteArg]) -> u64 {
    let mut key = hash_of(&(node, template));
    for arg in args {
        let NoteArg::Text(text) = arg else { continue };
        text.visit(&mut |part| {
            if let TextPart::Key(template) = part {
                key = hash_of(&(key, template));
            }
        });
        let letters = text.values().into_iter().flat_map(str::bytes).filter(|byte| !byte.is_ascii_digit());
        key = letters.fold(key, |key, letter| hash_of(&(key, letter)));
    }
    key
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_milestone_repeats_if_only_its_numbers_differ() {
        let key = |node, value: &str| repeat_key(NodeId(node), "committed {0}", &[NoteArg::Text(Text::data(value))]);
        assert_eq!(key(0, "1:9"), key(0, "1:10"));
        assert_ne!(key(0, "1:10"), key(1, "1:10"));
        assert_ne!(key(0, "put x 1"), key(0, "put y 1"));
    }
}
