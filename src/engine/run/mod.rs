//! A run of one protocol: its world, recorder and workloads, behind the [`Engine`] trait.

pub mod properties;
mod commands;

use std::cell::RefCell;
use std::sync::Arc;

use describe::{Describe, Epoch, RoleStyle};
use sim::ChunkedLog;
use sim::random;
use sim::{Action, NoEffect, NodeId, NodeKind, Settings, Span, Time, World};
use text::Text;
use worker_api::TraceLine;
use worker_api::frame::{Frame, Position, Violation};
use worker_api::why::Outage;
use worker_api::{ResourceArrival, Sentence};

use crate::client_history::HistoryMonitor;
use crate::command::Command;
use crate::erased::{PendingOperations, RecordingObserver};
use crate::frame;
use crate::legacy_spellings::LegacySpellings;
use crate::outage::{is_outage_active, outages};
use crate::pacing::Pacing;
use crate::recorder::{OutcomeCounts, Recorder, Transcript};
use crate::script::Condition;
use crate::system::CheckerLookup;
use crate::trace::TraceSegment;
use crate::{Engine, MilestoneCounts, PropertyReport, PropertyStatus, TimelineData};

#[derive(Clone)]
pub struct Run<P: Describe> {
    pub(super) world: World<P>,
    pub(super) recorder: Recorder,
    pending: PendingOperations<P>,
    event_count: u64,
    workloads: Arc<Vec<Workload>>,
    history_monitor: RefCell<HistoryMonitor>,
    checkers: CheckerLookup,
    legacy: LegacySpellings,
}

/// Submits operations at multiples of `every`. The times are absolute, so an edit of the schedule does not shift them.
#[derive(Clone, Debug)]
struct Workload {
    node: NodeId,
    kind: String,
    every: Span,
    until: Option<Time>,
    /// The first multiple that has not been used yet.
    next_tick: u64,
}

impl Workload {
    /// The time and number of the next tick. Ticks that passed during a `hold` are skipped.
    fn next(&self, now: Time) -> Option<(Time, u64)> {
        let tick = self.next_tick.max(now.0.div_ceil(self.every.0));
        let at = Time(tick.saturating_mul(self.every.0));
        self.until.is_none_or(|until| at <= until).then_some((at, tick))
    }
}

impl<P: Describe> Run<P> {
    /// Boots the nodes. `prepare` configures the recorder first, so that it sees the boot events.
    pub fn new(settings: &Settings, checkers: CheckerLookup, prepare: impl FnOnce(&mut Recorder)) -> Run<P> {
        let roster = P::roster(&P::configure(settings));
        let (mut recorder, mut pending) = (Recorder::new::<P>(&roster), PendingOperations::<P>::new());
        prepare(&mut recorder);
        let world = World::new(settings, &mut RecordingObserver { recorder: &mut recorder, pending: &mut pending });
        let mut run = Run {
            world,
            recorder,
            pending,
            event_count: 0,
            workloads: Arc::default(),
            history_monitor: RefCell::default(),
            checkers,
            legacy: LegacySpellings::new(P::LEGACY_SPELLINGS),
        };
        run.recorder.initial_guarantee = P::guarantee(&run.world);
        run.after_step(None);
        run
    }

    /// The earliest workload tick, as (time, workload index, tick number).
    fn next_workload_tick(&self) -> Option<(Time, usize, u64)> {
        if self.world.is_held() {
            return None;
        }
        let now = self.world.now();
        let ticks = self.workloads.iter().enumerate();
        ticks.filter_map(|(index, workload)| workload.next(now).map(|(at, tick)| (at, index, tick))).min()
    }

    /// Runs after each event and command: updates the view data and checks the invariants.
    fn after_step(&mut self, line: Option<&str>) {
        let now = self.world.now();
        if self.recorder.has_viewer {
            self.update_view_data(now, line);
        }
        self.check_invariants(now);
    }

    /// Updates the leader, the tracks, the metrics and the pacing.
    fn update_view_data(&mut self, now: Time, line: Option<&str>) {
        if std::mem::take(&mut self.recorder.is_leader_stale) {
            let leader = P::leader(&self.world);
            self.recorder.update_leader(now, leader);
            self.recorder.update_unconfirmed_leaders(now, self.unconfirmed_leaders(leader.map(|(id, _)| id)));
        }
        if std::mem::take(&mut self.recorder.are_tracks_stale) {
            self.recorder.update_failed_components(now, P::failed_components(&self.world), line);
            self.recorder.tracks.update(now, P::tracks(&self.world));
            self.recorder.metric_timers.update(now, &P::metrics(&self.world));
        }
        for node in std::mem::take(&mut self.recorder.visited_resources) {
            if let Some(write) = P::node_view(&self.world, node).resource_log.and_then(|mut log| log.writes.pop()) {
                self.recorder.arrivals.push(ResourceArrival { at: now, node, write });
            }
        }
        self.update_pacing(now);
    }

    /// The servers other than `leader` that consider themselves leader.
    fn unconfirmed_leaders(&self, leader: Option<NodeId>) -> Vec<(NodeId, Option<Epoch>)> {
        if !P::HAS_LEADER {
            return Vec::new();
        }
        let ids = self.world.roster().ids().filter(|id| Some(*id) != leader && self.world.node(*id).is_some());
        let views =
            ids.filter(|id| is_server(self.world.roster().get(*id).kind)).map(|id| (id, P::node_view(&self.world, id)));
        views
            .filter(|(_, view)| matches!(view.role_style, RoleStyle::Leader | RoleStyle::UnconfirmedLeader))
            .map(|(id, view)| (id, view.epoch))
            .collect()
    }

    /// Records the messages, syncs and thread steps that this step started, now that their durations are known.
    fn update_pacing(&mut self, now: Time) {
        let (network, pacing) = (self.world.network(), &mut self.recorder.pacing);
        for (packet_id, kind) in self.recorder.new_messages.drain(..) {
            if let Some(arrives) = network.arrival_time(packet_id) {
                pacing.record_message(now, kind, arrives.since(now));
            }
        }
        for (node, file) in self.recorder.new_syncs.drain(..) {
            if let Some(due) = self.world.host(node).sync_due(file) {
                pacing.record_sync(now, due.since(now));
            }
        }
        for node in self.recorder.stepped_nodes.drain(..) {
            let steps = self.world.host(node).timers().filter(|(timer, _)| P::is_step(timer));
            // A step that is due right now records its own consequences.
            if let Some(next) = steps.map(|(_, pending)| pending.fires_at).filter(|ends| *ends > now).min() {
                pacing.record_thread_step(now, next.since(now));
            }
        }
        if std::mem::take(&mut self.recorder.has_new_fault) {
            // Messages that were stalled behind a cut may be in flight now.
            for message in self.world.in_flight() {
                if let Some(arrives) = message.arrives_at.filter(|_| !P::is_routine(message.body)) {
                    pacing.record_message(now, P::message_kind(message.body), arrives.since(now));
                }
            }
        }
    }

    fn apply(&mut self, action: Action<P>) -> Result<(), NoEffect> {
        self.world.apply(action, &mut RecordingObserver { recorder: &mut self.recorder, pending: &mut self.pending })
    }

    fn submit_workload_input(&mut self, index: usize, tick: u64) {
        let seed = self.world.network_config().seed;
        let workload = &mut Arc::make_mut(&mut self.workloads)[index];
        let node = workload.node;
        workload.next_tick = tick + 1;
        let bits = random::fold(&[seed, 5, u64::from(node.0), random::hash_name(&workload.kind), tick]);
        if let Some(input) = P::workload(&workload.kind, node, tick, bits) {
            // A client that is down skips the tick.
            let _missed = self.apply(Action::Input { node, input });
        }
    }
}

/// Only the newest items of each list are sent to the timeline.
const MAX_TIMELINE_ITEMS: u64 = 1_000;

fn newest<T>(log: &ChunkedLog<T>) -> impl Iterator<Item = &T> {
    log.iter_from(log.next_index().saturating_sub(MAX_TIMELINE_ITEMS)).map(|(_, item)| item)
}

impl<P: Describe> Engine for Run<P> {
    fn position(&self) -> Position {
        Position { time: self.world.now(), seq: self.recorder.seq }
    }

    fn event_count(&self) -> u64 {
        self.event_count
    }

    fn next_event_time(&self) -> Option<Time> {
        [self.world.next_event_time(), self.next_workload_tick().map(|(at, ..)| at)].into_iter().flatten().min()
    }

    fn step(&mut self) -> bool {
        let due = self.world.next_event_time();
        let tick = self.next_workload_tick().filter(|(at, ..)| due.is_none_or(|due| *at < due));
        let Some(next) = tick.map(|(at, ..)| at).or(due) else { return false };
        if next > self.world.now() {
            self.recorder.seq = 0;
        }
        self.recorder.seq += 1;
        if let Some((_, index, tick)) = tick {
            self.world.advance_to(next);
            self.submit_workload_input(index, tick);
        } else if let Some(action) = self.world.pop_event() {
            // A queued event need not have an effect, so ignore the result.
            let _stale = self.apply(action);
        }
        self.event_count += 1;
        self.after_step(None);
        true
    }

    fn advance(&mut self, to: Time) {
        if to > self.world.now() {
            self.world.advance_to(to);
            self.recorder.seq = 0;
        }
    }

    fn validate_command(&self, command: &Command) -> Result<(), (Text, Text)> {
        self.validate_command_names(command)
    }

    fn validate_condition(&self, condition: &Condition) -> Result<(), (Text, Text)> {
        self.validate_names(condition)
    }

    fn execute(&mut self, command: &Command) -> Result<(), NoEffect> {
        let outcome = self.execute_command(command);
        self.after_step(Some(&command.to_string()));
        outcome
    }

    fn fork(&self) -> Box<dyn Engine> {
        Box::new(self.clone())
    }

    fn fingerprint(&self) -> u64 {
        self.world.fingerprint()
    }

    fn frame(&self) -> Frame {
        frame::build_frame(self)
    }

    fn satisfies(&self, condition: &Condition, since: &MilestoneCounts) -> bool {
        self.evaluate_condition(condition, since)
    }

    fn milestone_counts(&self) -> MilestoneCounts {
        MilestoneCounts(self.recorder.milestone_counts.iter().map(|(name, count)| (*name, *count)).collect())
    }

    fn explain(&self, condition: &Condition) -> Text {
        self.explain_condition(condition)
    }

    fn replica_hashes(&self) -> Vec<u64> {
        P::replica_hashes(&self.world)
    }

    fn timeline_data(&self) -> TimelineData {
        let guarantee = P::guarantee(&self.world);
        let recorder = &self.recorder;
        TimelineData {
            marks: newest(&recorder.marks).map(|mark| recorder.render_mark(mark)).collect(),
            faults: newest(&recorder.faults.ended).chain(recorder.faults.active()).cloned().collect(),
            leaders: newest(&recorder.leaders)
                .chain(&recorder.current_leader)
                .chain(&recorder.unconfirmed_leaders)
                .cloned()
                .collect(),
            intervals: newest(&recorder.tracks.ended).chain(&recorder.tracks.open).cloned().collect(),
            arrivals: newest(&recorder.arrivals).cloned().collect(),
            writes: newest(&recorder.ok_times).copied().collect(),
            pacing: recorder.pacing.clone(),
            violations: self
                .property_reports()
                .into_iter()
                .filter_map(|property| Some((property.name.to_owned(), property.violation?)))
                .collect(),
            client_history: recorder.client_history.clone(),
            checker: guarantee.as_ref().and_then(|guarantee| (self.checkers)(guarantee.model)),
            guarantee,
        }
    }

    fn mark_count(&self) -> u64 {
        self.recorder.marks.len()
    }

    fn last_activity(&self) -> Time {
        self.recorder.last_activity
    }

    fn outages(&self) -> Vec<Outage> {
        outages(&self.world, &P::waits(&self.world))
    }

    fn is_outage_active(&self, outage: &Outage) -> bool {
        is_outage_active(&self.world, outage)
    }

    fn pacing(&self) -> &Pacing {
        &self.recorder.pacing
    }

    fn is_quiescent(&self) -> bool {
        self.recorder.operations.pending_count() == 0
            && !self.world.roster().ids().any(|id| self.world.host(id).disk.is_syncing())
            && !self.world.in_flight().any(|message| !P::is_routine(message.body))
    }

    fn median_latency(&self) -> Span {
        self.world.network_config().latency.median()
    }

    fn properties(&self) -> Vec<PropertyReport> {
        self.property_reports()
    }

    fn first_violated(&self) -> Option<&'static str> {
        self.recorder.first_violated
    }

    fn check_history(&self) -> Option<(&'static str, Violation)> {
        let guarantee = P::guarantee(&self.world).filter(|_| self.recorder.disk_lost.is_none())?;
        let (name, _) = properties::consistency_property(guarantee.consistency);
        Some(name).zip(self.history_violation())
    }

    fn ok_count(&self) -> u64 {
        self.recorder.ok_times.len()
    }

    fn property_status(&self, name: &str) -> Option<PropertyStatus> {
        self.current_status(name)
    }

    fn unreachable_reason(&self, condition: &Condition) -> Option<Text> {
        self.condition_unreachable_reason(condition)
    }

    fn narration(&self, newest: usize) -> Vec<Sentence> {
        let Recorder { notes, marks, .. } = &self.recorder;
        notes.narration(marks, newest, &|template, args| self.recorder.fill_template(template, args))
    }

    fn enable_transcript(&mut self, shows_notes: bool, shows_messages: bool) {
        let lines = self.recorder.transcript.take().map(|tap| tap.lines).unwrap_or_default();
        self.recorder.transcript = Some(Box::new(Transcript { shows_notes, shows_messages, lines }));
    }

    fn take_transcript(&mut self) -> Vec<(Time, String)> {
        self.recorder.transcript.as_mut().map(|tap| std::mem::take(&mut tap.lines)).unwrap_or_default()
    }

    fn segment(&self) -> &TraceSegment {
        &self.recorder.segment
    }

    fn begin_segment(&mut self) {
        self.recorder.segment = TraceSegment::starting_at(u64::from(self.world.trace_len()) + 1);
    }

    fn enable_trace(&mut self) {
        self.recorder.trace.get_or_insert_default();
    }

    fn take_trace(&mut self) -> Vec<TraceLine> {
        self.recorder.trace.as_mut().map(std::mem::take).unwrap_or_default()
    }

    fn message_names(&self) -> &'static [&'static str] {
        P::MESSAGES
    }

    fn outcome_counts(&self) -> OutcomeCounts {
        self.recorder.operations.totals
    }

    fn trace(&self) -> &[TraceLine] {
        self.recorder.trace.as_deref().unwrap_or_default()
    }

    fn trace_hash(&self) -> u64 {
        self.recorder.trace_hash.unwrap_or_default()
    }

    fn node_name(&self, id: NodeId) -> String {
        self.world.roster().name(id).to_owned()
    }
}

pub(super) fn is_server(kind: NodeKind) -> bool {
    kind != NodeKind::Client
}
