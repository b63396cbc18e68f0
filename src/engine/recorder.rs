//! Records a run as it executes: timeline marks, operations, faults, leaders and property states.
//!
//! The recorder is cloned with every checkpoint, so everything that grows with the run is stored in shared chunks.

use std::collections::VecDeque;
use std::hash::Hash as _;
use std::hash::Hasher as _;
use std::sync::Arc;

use describe::{CheckerOp, Describe, Epoch, Guarantee};
use itertools::Itertools;
use litemap::LiteMap;
use sim::ChunkedLog;
use sim::fingerprint::StableHasher;
use sim::trace::{NoteArg, format_note};
use sim::{Completion, Fault, NodeId, NodeKind, OperationId, PacketId, Roster, Span, Time};
use text::Text;
use worker_api::TraceLine;
use worker_api::frame::{OperationFrame, Outcome, Position, Violation};
use worker_api::{LeaderBar, Mark, MarkKind, ResourceArrival};

use crate::client_history::{ClientHistory, OperationKey, TracePoint};
use crate::erased::{ErasedEntry, ErasedEvent, ErasedMessage, NameTable};
use crate::faults::{ActiveCommand, FaultBars};
use crate::narration::Notes;
use crate::pacing::Pacing;
use crate::quoting::requote;
use crate::trace::{CompactEntry, TraceSegment};
use crate::trace_text::{labelled, operation_line, request_text, trace_line};
use crate::tracks::{MetricTimers, Tracks};

#[derive(Clone, Debug)]
pub struct Recorder {
    names: Arc<NameTable>,
    /// Whether the protocol's own notes report the results of operations.
    narrates_operations: bool,
    pub marks: ChunkedLog<StoredMark>,
    /// The completion time of each successful operation.
    pub ok_times: ChunkedLog<Time>,
    pub faults: FaultBars,
    /// The fault command being executed. It is taken early if a note already describes it.
    pub active_command: Option<ActiveCommand>,
    pub leaders: ChunkedLog<LeaderBar>,
    pub current_leader: Option<LeaderBar>,
    pub tracks: Tracks,
    /// The writes that reached resources.
    pub arrivals: ChunkedLog<ResourceArrival>,
    pub metric_timers: MetricTimers,
    /// Nodes that consider themselves leader without the backing of a quorum.
    pub unconfirmed_leaders: Vec<LeaderBar>,
    pub pacing: Pacing,
    /// Non-routine messages and syncs started in this step. Their durations are known only when the step ends.
    pub(super) new_messages: Vec<(PacketId, u8)>,
    pub(super) new_syncs: Vec<(NodeId, u8)>,
    /// Nodes on which a thread executed an instruction in this step.
    pub(super) stepped_nodes: Vec<NodeId>,
    /// Resources that received a message in this step.
    pub(super) visited_resources: Vec<NodeId>,
    pub(super) has_new_fault: bool,
    /// Nodes in an orderly shutdown.
    stopping: Vec<NodeId>,
    pub operations: OperationLog,
    pub client_history: ClientHistory,
    pub notes: Notes,
    pub milestone_counts: LiteMap<&'static str, u32>,
    /// One per property of the protocol, in the same order.
    pub property_states: Vec<PropertyState>,
    pub assertion_failure: Option<Violation>,
    /// The guarantee to clients at the start of the run.
    pub initial_guarantee: Option<Guarantee>,
    /// Set once the protocol has withdrawn that guarantee.
    pub guarantee_voided: Option<CheckingEnded>,
    /// Set once a disk has been wiped, which ends the checking of all invariants.
    pub disk_lost: Option<CheckingEnded>,
    pub first_violated: Option<&'static str>,
    pub leaderless: Span,
    /// The length of the latest finished period without a leader.
    last_leaderless: Span,
    led_until: Time,
    /// The last time a non-routine message was sent or received, or a thread made a step.
    pub last_activity: Time,
    /// Present while a script player collects a transcript.
    pub transcript: Option<Box<Transcript>>,
    /// The compact trace since the last checkpoint.
    pub segment: TraceSegment,
    /// The formatted trace, if enabled.
    pub trace: Option<Vec<TraceLine>>,
    /// A running hash of the formatted trace, if enabled.
    pub trace_hash: Option<u64>,
    /// False in a headless run, which records only properties, operations and milestones.
    pub has_viewer: bool,
    /// Whether an event may have changed the leader.
    pub(super) is_leader_stale: bool,
    /// Whether an event may have changed tracks, metrics or failed components.
    pub(super) are_tracks_stale: bool,
    /// The number of events so far in the current microsecond.
    pub(super) seq: u32,
}

/// A mark of the timeline. A long run has many milestones, so they are stored compactly and formatted on demand.
#[derive(Clone, Debug)]
pub enum StoredMark {
    Milestone { at: Position, node: NodeId, template: &'static str, args: Box<[NoteArg]> },
    Other(Box<Mark>),
}

/// Why checking has ended, and the violation in the client history up to that point, if any.
#[derive(Clone, Debug)]
pub struct CheckingEnded {
    pub reason: Text,
    pub violation: Option<Violation>,
}

#[derive(Clone, Debug, Default)]
pub struct PropertyState {
    /// How many checks were not vacuous.
    pub times_exercised: u64,
    pub violation: Option<Violation>,
}

/// The pending and the most recent client operations, and the counts of their outcomes.
#[derive(Clone, Debug, Default)]
pub struct OperationLog {
    pending: Vec<OperationFrame>,
    recent: LiteMap<NodeId, VecDeque<OperationFrame>>,
    /// Outcomes since the last network change, by the server that the client last sent to, or else by the client itself.
    pub counts: LiteMap<NodeId, OutcomeCounts>,
    sent_to: LiteMap<NodeId, NodeId>,
    /// Outcomes over the whole run.
    pub totals: OutcomeCounts,
    pub counted_since: Option<(Time, Text)>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OutcomeCounts {
    pub ok: u32,
    pub failed: u32,
    pub indeterminate: u32,
}

#[derive(Clone, Debug, Default)]
pub struct Transcript {
    pub shows_notes: bool,
    pub shows_messages: bool,
    pub lines: Vec<(Time, String)>,
}

/// The name of the built-in property that the assertions in a protocol's code hold.
pub const ASSERTIONS_PROPERTY: &str = "expectations_of_the_code";
/// The number of completed operations per client that a frame shows.
const MAX_RECENT_OPERATIONS: usize = 3;

impl Recorder {
    pub fn new<P: Describe>(roster: &Roster<P::Role>) -> Recorder {
        let has_instances = roster.ids().any(|id| roster.get(id).kind == NodeKind::Instance);
        Recorder {
            names: Arc::new(NameTable::of::<P>(roster)),
            narrates_operations: P::NOTES_COVER_OPERATIONS,
            marks: ChunkedLog::default(),
            ok_times: ChunkedLog::default(),
            faults: FaultBars::default(),
            active_command: None,
            leaders: ChunkedLog::default(),
            current_leader: None,
            tracks: Tracks::default(),
            arrivals: ChunkedLog::default(),
            metric_timers: MetricTimers::default(),
            unconfirmed_leaders: Vec::new(),
            pacing: if has_instances { Pacing::for_service_calls() } else { Pacing::default() },
            new_messages: Vec::new(),
            new_syncs: Vec::new(),
            stepped_nodes: Vec::new(),
            visited_resources: Vec::new(),
            has_new_fault: false,
            stopping: Vec::new(),
            operations: OperationLog::default(),
            client_history: ClientHistory::default(),
            notes: Notes::default(),
            milestone_counts: LiteMap::new(),
            property_states: P::properties().iter().map(|_| PropertyState::default()).collect(),
            assertion_failure: None,
            initial_guarantee: None,
            guarantee_voided: None,
            disk_lost: None,
            first_violated: None,
            leaderless: Span::ZERO,
            last_leaderless: Span::ZERO,
            led_until: Time::ZERO,
            last_activity: Time::ZERO,
            transcript: None,
            segment: TraceSegment::default(),
            trace: None,
            trace_hash: None,
            has_viewer: true,
            is_leader_stale: true,
            are_tracks_stale: true,
            seq: 0,
        }
    }

    pub fn node_name(&self, id: NodeId) -> &str {
        self.names.node(id)
    }

    pub fn fill_template(&self, template: &'static str, args: &[NoteArg]) -> Text {
        format_note(template, args, &self.names.roster)
    }

    /// Prefixes a sentence with the node's name, unless it starts with that name already.
    fn with_node_prefix(&self, node: NodeId, sentence: Text) -> Text {
        let name = self.node_name(node);
        if sentence.split([' ', ':', '\'']).next() == Some(name) {
            sentence
        } else {
            labelled(Text::data(name), sentence)
        }
    }

    /// Records a fault, a violation or a caption.
    pub fn add_mark(&mut self, time: Time, text: Text, kind: MarkKind) {
        self.pacing.reset_repeats(time);
        self.marks.push(StoredMark::Other(Box::new(Mark { at: Position { time, seq: self.seq }, text, kind })));
    }

    pub fn render_mark(&self, mark: &StoredMark) -> Mark {
        match mark {
            StoredMark::Milestone { at, node, template, args } => Mark {
                at: *at,
                text: self.with_node_prefix(*node, self.fill_template(template, args)),
                kind: MarkKind::Milestone,
            },
            StoredMark::Other(mark) => Mark::clone(mark),
        }
    }

    fn add_note(&mut self, at: Time, template: &'static str, args: Vec<NoteArg>) {
        self.notes.push(at, template, args, &self.marks, self.active_command.is_some());
    }

    /// Called when the leader may have changed.
    pub(super) fn update_leader(&mut self, now: Time, leader: Option<(NodeId, Option<Epoch>)>) {
        let current = self.current_leader.as_ref().map(|bar| (bar.node, bar.epoch));
        if current == leader {
            return;
        }
        if current.is_none() {
            self.last_leaderless = self.last_leaderless_span(now);
            self.leaderless = self.leaderless + self.last_leaderless;
        }
        if let Some(mut bar) = self.current_leader.take() {
            bar.to = Some(now);
            self.leaders.push(bar);
            self.led_until = now;
        }
        self.current_leader =
            leader.map(|(node, epoch)| LeaderBar { node, epoch, from: now, to: None, is_unconfirmed: false });
        self.pacing.reset_repeats(now);
    }

    /// Called with `update_leader`, with the other nodes that consider themselves leader.
    pub(super) fn update_unconfirmed_leaders(&mut self, now: Time, leaders: Vec<(NodeId, Option<Epoch>)>) {
        let is_current = |bar: &LeaderBar| leaders.contains(&(bar.node, bar.epoch));
        for bar in self.unconfirmed_leaders.extract_if(.., |bar| !is_current(bar)) {
            if bar.from < now {
                self.leaders.push(LeaderBar { to: Some(now), ..bar });
            }
        }
        for (node, epoch) in leaders {
            if !self.unconfirmed_leaders.iter().any(|bar| (bar.node, bar.epoch) == (node, epoch)) {
                self.unconfirmed_leaders.push(LeaderBar { node, epoch, from: now, to: None, is_unconfirmed: true });
            }
        }
    }

    /// The length of the current period without a leader, or else of the latest one.
    pub fn last_leaderless_span(&self, now: Time) -> Span {
        if self.current_leader.is_some() { self.last_leaderless } else { now.since(self.led_until) }
    }

    pub fn total_leaderless(&self, now: Time) -> Span {
        if self.current_leader.is_some() { self.leaderless } else { self.leaderless + self.last_leaderless_span(now) }
    }

    fn transcribe(&mut self, time: Time, line: impl FnOnce(&Self) -> String) {
        if self.transcript.is_some() {
            let line = line(self);
            if let Some(transcript) = &mut self.transcript {
                transcript.lines.push((time, line));
            }
        }
    }

    fn note_traffic(&mut self, time: Time, body: &dyn ErasedMessage) {
        if !body.is_routine() {
            self.last_activity = time;
        }
    }

    fn record_completion(
        &mut self,
        point: TracePoint,
        operation: OperationId,
        completion: &Completion<Text>,
        checker_op: Option<&CheckerOp>,
    ) {
        let time = point.at.time;
        let Some(mut frame) = self.operations.take_pending(operation) else { return };
        let key = OperationKey { operation, process: frame.process.clone() };
        let (outcome, result) = match completion {
            Completion::Ok(result) => {
                self.client_history.record_return(point, key, result.clone(), checker_op.cloned());
                (Outcome::Ok, result.clone())
            }
            Completion::Failed(reason) => {
                self.client_history.record_failure(point, key, reason);
                (Outcome::Failed, Text::from(*reason))
            }
            Completion::Indeterminate(reason) => {
                self.client_history.record_indeterminate(point, key, reason);
                (Outcome::Indeterminate, Text::from(*reason))
            }
        };
        frame.outcome = outcome;
        frame.result = Some(result);
        frame.completed_at = Some(time);
        self.transcribe(time, |this| requote(operation_line(this.node_name(operation.client), &frame).to_string()));
        match outcome {
            Outcome::Ok => {
                self.ok_times.push(time);
                // Narrate the result of an operation that took time, unless a note of the protocol has covered it.
                let is_narrated = self.narrates_operations
                    && self.notes.newest_time().is_some_and(|newest| newest >= frame.invoked_at);
                if frame.invoked_at < time && !is_narrated {
                    let (request, result) = (frame.request.clone(), frame.result.clone().unwrap_or_default());
                    let args = vec![NoteArg::Node(operation.client), Text::verbatim(request).into(), result.into()];
                    self.notes.push_routine(time, "{0}: `{1}` returned {2}", args, &self.marks);
                }
            }
            Outcome::Failed => self.pacing.reset_repeats(time),
            Outcome::Indeterminate if !self.narrates_operations => {
                let args = vec![NoteArg::Node(operation.client), Text::verbatim(&frame.request).into()];
                self.add_note(time, "{0}: `{1}` may or may not have been applied", args);
            }
            Outcome::Indeterminate | Outcome::Pending => {}
        }
        self.operations.record_completed(operation.client, frame);
    }

    fn record_fault(&mut self, time: Time, fault: &Fault) {
        self.pacing.reset_repeats(time);
        self.has_new_fault = true;
        if let Fault::Stop { node } = fault {
            self.stopping.push(*node);
        }
        let name = |id| self.names.node(id).to_owned();
        self.faults.record_fault(time, fault, &name, self.active_command.as_ref());
    }

    /// Updates the fault bars of components that failed on their own, such as a killed process.
    pub(super) fn update_failed_components(&mut self, now: Time, failures: Vec<Text>, line: Option<&str>) {
        if self.faults.update_failed_components(now, failures, line) {
            self.pacing.reset_repeats(now);
        }
    }

    /// Records one trace entry.
    pub fn observe(&mut self, entry: &ErasedEntry) {
        self.segment.push(CompactEntry::of(entry));
        self.extend_full_trace(entry);
        let time = entry.time;
        self.are_tracks_stale |= !is_traffic(&entry.event);
        match &entry.event {
            ErasedEvent::Sent { packet_id, to, body } => {
                self.note_traffic(time, *body);
                if body.is_bulk_traffic() {
                    self.pacing.record_bulk_traffic(time);
                }
                if self.has_viewer && self.names.roster.get(entry.node).kind == NodeKind::Client {
                    self.operations.sent_to.insert(entry.node, *to);
                }
                if self.has_viewer && !body.is_routine() {
                    self.new_messages.push((*packet_id, body.kind()));
                }
                if self.transcript.as_ref().is_some_and(|transcript| transcript.shows_messages) && !body.is_routine() {
                    self.transcribe(time, |this| {
                        format!(
                            "{} -> {} {}",
                            this.node_name(entry.node),
                            this.node_name(*to),
                            this.names.render(*body)
                        )
                    });
                }
            }
            ErasedEvent::Delivered { body, .. } => {
                self.note_traffic(time, *body);
                if self.has_viewer && self.names.roster.get(entry.node).kind == NodeKind::Resource {
                    self.visited_resources.push(entry.node);
                }
            }
            ErasedEvent::TimerFired { name, is_step: true } => {
                self.last_activity = time;
                if self.active_command.take().is_some() {
                    let request = vec![Text::verbatim(name()).into(), NoteArg::Node(entry.node)];
                    self.add_note(time, "{0} on {1} runs one step", request);
                }
                if self.has_viewer {
                    self.stepped_nodes.push(entry.node);
                }
            }
            ErasedEvent::Dropped { packet_id, body, reason, .. } => {
                self.note_traffic(time, *body);
                if self.transcript.as_ref().is_some_and(|transcript| transcript.shows_messages) {
                    self.transcribe(time, |this| {
                        let (from, to) = (this.node_name(packet_id.from), this.node_name(packet_id.to));
                        format!("{from} -> {to} {} dropped: {reason}", this.names.messages[usize::from(body.kind())])
                    });
                }
            }
            ErasedEvent::Invoked { operation, process, request, checker_op } => {
                let cause = if entry.cause > 0 { entry.cause } else { entry.number };
                let point = TracePoint { at: Position { time, seq: self.seq }, entry: cause };
                let key = OperationKey { operation: *operation, process: process.clone() };
                self.client_history.record_call(point, key, request.clone(), checker_op.clone());
                let frame = OperationFrame {
                    id: *operation,
                    process: process.clone(),
                    request: request_text(process.as_deref(), request),
                    outcome: Outcome::Pending,
                    result: None,
                    invoked_at: time,
                    completed_at: None,
                };
                self.operations.pending.push(frame);
            }
            ErasedEvent::Completed { operation, completion, checker_op } => {
                let point = TracePoint { at: Position { time, seq: self.seq }, entry: entry.number };
                self.record_completion(point, *operation, completion, checker_op.as_ref());
            }
            ErasedEvent::Milestone { milestone, sentence } => {
                *self.milestone_counts.entry(*milestone).or_default() += 1;
                self.is_leader_stale = true;
                let (template, args) = sentence.unwrap_or((milestone, &[]));
                let at = Position { time, seq: self.seq };
                let mark = StoredMark::Milestone { at, node: entry.node, template, args: args.into() };
                self.transcribe(time, |this| this.render_mark(&mark).text.to_string());
                self.marks.push(mark);
            }
            ErasedEvent::Note { template, args, is_report } => {
                self.add_note(time, template, args.to_vec());
                if self.transcript.as_ref().is_some_and(|transcript| transcript.shows_notes || *is_report) {
                    self.transcribe(time, |this| {
                        this.with_node_prefix(entry.node, this.fill_template(template, args)).to_string()
                    });
                }
            }
            ErasedEvent::AssertionFailed { reason } => {
                let message = self.with_node_prefix(entry.node, Text::from(*reason));
                self.transcribe(time, |_| format!("violated: {message}"));
                self.add_mark(time, message.clone(), MarkKind::Violation);
                let at = Position { time, seq: self.seq };
                self.assertion_failure.get_or_insert(Violation { at, message, nodes: vec![entry.node] });
                self.first_violated.get_or_insert(ASSERTIONS_PROPERTY);
            }
            ErasedEvent::SyncRequested { file } | ErasedEvent::Durable { file, .. } if self.has_viewer => {
                self.new_syncs.push((entry.node, *file))
            }
            ErasedEvent::Crashed { .. } => {
                self.is_leader_stale = true;
                self.client_history.record_crash(entry.node);
                self.faults.record_crash(time, self.names.node(entry.node), self.active_command.as_ref());
                let was_stopping = self.stopping.contains(&entry.node);
                self.stopping.retain(|node| *node != entry.node);
                match (&self.active_command, was_stopping) {
                    (None, true) => self.add_note(time, "{0} exits", vec![NoteArg::Node(entry.node)]),
                    (None, false) => self.add_note(time, "{0} goes down", vec![NoteArg::Node(entry.node)]),
                    (Some(_), _) => {}
                }
            }
            ErasedEvent::Paused => {
                self.is_leader_stale = true;
                self.faults.record_pause(time, self.names.node(entry.node));
                if self.active_command.is_none() {
                    self.add_note(time, "{0} pauses at the chosen step", vec![NoteArg::Node(entry.node)]);
                }
            }
            ErasedEvent::Booted | ErasedEvent::Input { .. } | ErasedEvent::Resumed => self.is_leader_stale = true,
            ErasedEvent::Fault { fault } => {
                self.is_leader_stale = true;
                self.record_fault(time, fault);
            }
            _ => {}
        }
    }

    fn extend_full_trace(&mut self, entry: &ErasedEntry) {
        if self.trace.is_none() && self.trace_hash.is_none() {
            return;
        }
        let line = trace_line(entry, Position { time: entry.time, seq: self.seq }, &self.names);
        if let Some(trace_hash) = &mut self.trace_hash {
            let mut hasher = StableHasher::default();
            let TraceLine { number, cause, at, node, kind, text, .. } = &line;
            (*trace_hash, number, cause, at.time, node, kind.name(), text).hash(&mut hasher);
            *trace_hash = hasher.finish();
        }
        self.trace.iter_mut().for_each(|trace| trace.push(line.clone()));
    }
}

impl OperationLog {
    fn take_pending(&mut self, operation: OperationId) -> Option<OperationFrame> {
        let index = self.pending.iter().position(|frame| frame.id == operation)?;
        Some(self.pending.remove(index))
    }

    fn record_completed(&mut self, client: NodeId, frame: OperationFrame) {
        let server = self.sent_to.get(&client).copied().unwrap_or(client);
        for counts in [self.counts.entry(server).or_default(), &mut self.totals] {
            match frame.outcome {
                Outcome::Ok => counts.ok += 1,
                Outcome::Failed => counts.failed += 1,
                Outcome::Indeterminate => counts.indeterminate += 1,
                Outcome::Pending => {}
            }
        }
        let recent = self.recent.entry(client).or_default();
        recent.push_back(frame);
        if recent.len() > MAX_RECENT_OPERATIONS {
            recent.pop_front();
        }
    }

    /// A client's latest operation, pending or completed. Among concurrent processes, the one with the latest event wins.
    pub fn last(&self, client: NodeId) -> Option<&OperationFrame> {
        let pending = self.pending.iter().rev().find(|frame| frame.id.client == client);
        let completed = self.recent.get(&client).and_then(VecDeque::back);
        let is_newer = |completed: &&OperationFrame| {
            pending.is_none_or(|pending| {
                completed.process != pending.process && completed.completed_at >= Some(pending.invoked_at)
            })
        };
        completed.filter(is_newer).or(pending)
    }

    pub fn pending_count(&self) -> usize {
        self.pending.len()
    }

    /// The recent and the pending operations, grouped by client; within a client, the completed ones come first.
    pub fn frames(&self) -> Vec<OperationFrame> {
        let completed = self.recent.values().flatten();
        completed.chain(&self.pending).cloned().sorted_by_key(|frame: &OperationFrame| frame.id.client).collect_vec()
    }
}

/// Whether an event cannot by itself change a node's visible state. A handler that does change it emits other events too.
fn is_traffic(event: &ErasedEvent) -> bool {
    matches!(
        event,
        ErasedEvent::Sent { .. }
            | ErasedEvent::Unsent { .. }
            | ErasedEvent::Delivered { .. }
            | ErasedEvent::Dropped { .. }
            | ErasedEvent::Wrote { .. }
            | ErasedEvent::SyncRequested { .. }
            | ErasedEvent::Durable { .. }
            | ErasedEvent::Connected { .. }
            | ErasedEvent::Disconnected { .. }
            | ErasedEvent::Note { .. }
    )
}
