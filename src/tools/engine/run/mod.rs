//! A run of one protocol: its world, recorder and workloads. Each submodule implements one job of the [`Engine`] trait.

mod arguments;
mod background_workload;
mod commands;
mod conditions;
mod controls;
mod inputs;
mod live;
mod node_state;
pub mod properties;
mod selectors;
mod story;
mod tracing;
mod validation;
mod view;
mod workload;

use std::cell::RefCell;
use std::sync::Arc;

use describe::Describe;
use describe::calls::CallHooks;
use sim::{Action, NoEffect, NodeKind, Settings, Time, World};
use worker_api::frame::Position;

use self::background_workload::BackgroundState;
use self::inputs::InputTracker;
pub(crate) use self::selectors::nodes_with_fixed_role;
use self::workload::Workload;
use crate::client_history::HistoryMonitor;
use crate::erased::{PendingOperations, RecordingObserver};
use crate::legacy_spellings::LegacySpellings;
use crate::narrator::Narrator;
use crate::recorder::Recorder;
use crate::recorder::calls::CallLog;
use crate::system::{CheckerLookup, RecordOptions};
use crate::zones::Zones;
use crate::{Engine, Signal, Stepping};

#[derive(Clone)]
pub struct Run<P: Describe> {
    pub(super) world: World<P>,
    pub(super) recorder: Recorder,
    pub(super) zones: Arc<Zones>,
    pending: PendingOperations<P>,
    event_count: u64,
    checks_invariants: bool,
    inputs: InputTracker<P>,
    audits_inputs: bool,
    workloads: Arc<Vec<Workload>>,
    background: BackgroundState,
    history_monitor: RefCell<HistoryMonitor>,
    checkers: CheckerLookup,
    legacy: LegacySpellings,
    /// Present while a story is being found: the world before its fault, and the sentences so far.
    story: Option<Box<(World<P>, Narrator)>>,
}

impl<P: Describe> Run<P> {
    /// Boots the nodes.
    pub fn new(settings: &Settings, checkers: CheckerLookup, options: RecordOptions) -> Run<P> {
        let roster = P::roster(&P::configure(settings));
        let (mut recorder, mut pending) = (Recorder::new::<P>(&roster, options), PendingOperations::<P>::new());
        let zones = Arc::new(Zones::new(&settings.topology, &roster.without_roles()));
        recorder.timeline.faults.topology = Arc::clone(&zones.topology);
        recorder.has_external_clients = settings.external_clients() > 0;
        let world = World::new(settings, &mut RecordingObserver { recorder: &mut recorder, pending: &mut pending });
        let mut run = Run {
            world,
            recorder,
            zones,
            pending,
            event_count: 0,
            checks_invariants: true,
            inputs: InputTracker::new(roster.len()),
            audits_inputs: settings.audits_inputs,
            workloads: Arc::default(),
            background: BackgroundState::default(),
            history_monitor: RefCell::default(),
            checkers,
            story: None,
            legacy: LegacySpellings::new(P::LEGACY_SPELLINGS),
        };
        run.recorder.properties.initial_guarantee = P::guarantee(&run.world);
        if let Some(calls) = run.calls().filter(|_| !options.headless) {
            run.recorder.timeline.calls = CallLog::new(roster.of_kind(NodeKind::Client));
            run.recorder.background.hides_registry = !(calls.involves_servers)(&run.world);
        }
        run.after_step(None);
        run
    }

    /// Returns `None` unless calls to a service are the run's subject.
    pub(super) fn calls(&self) -> Option<CallHooks<P>> {
        P::CALLS.filter(|calls| (calls.is_subject)(&self.world))
    }

    /// Executes the next event if it is due by `limit`. Returns whether there was one.
    fn step_until(&mut self, limit: Time) -> bool {
        let due = self.world.next_event_time();
        let tick = self.next_workload_tick().filter(|(at, _)| due.is_none_or(|due| *at < due));
        let Some(next) = tick.map(|(at, _)| at).or(due).filter(|next| *next <= limit) else { return false };
        if next > self.world.now() {
            self.recorder.seq = 0;
        }
        self.recorder.seq += 1;
        if let Some((_, tick)) = tick {
            self.world.advance_to(next);
            self.run_workload_tick(tick);
        } else if let Some(action) = self.world.pop_event() {
            // A queued event need not have an effect, so ignore the result.
            let _stale = self.apply(action);
        }
        self.event_count += 1;
        self.after_step(None);
        true
    }

    /// Runs after each event and command: updates the view data and checks the invariants.
    fn after_step(&mut self, line: Option<&str>) {
        let now = self.world.now();
        if self.recorder.has_viewer {
            self.update_view_data(now, line);
        }
        if self.checks_invariants {
            self.check_invariants(now);
        }
    }

    fn apply(&mut self, action: Action<P>) -> Result<(), NoEffect> {
        self.world.apply(action, &mut RecordingObserver { recorder: &mut self.recorder, pending: &mut self.pending })
    }
}

impl<P: Describe> Engine for Run<P> {
    fn fork(&self) -> Box<dyn Engine> {
        Box::new(self.clone())
    }

    fn fork_headless(&self) -> Box<dyn Engine> {
        let mut fork = self.clone();
        fork.recorder.has_viewer = false;
        fork.recorder.background = Default::default();
        fork.recorder.transcript = None;
        (fork.recorder.trace.lines, fork.recorder.trace.hash) = (None, None);
        Box::new(fork)
    }
}

impl<P: Describe> Stepping for Run<P> {
    fn position(&self) -> Position {
        Position { time: self.world.now(), seq: self.recorder.seq }
    }

    fn event_count(&self) -> u64 {
        self.event_count
    }

    fn next_event_time(&self) -> Option<Time> {
        let due = self.world.next_event_time();
        self.next_workload_tick().map_or(due, |(tick, _)| Some(due.map_or(tick, |due| due.min(tick))))
    }

    fn step(&mut self) -> bool {
        self.step_until(Time::MAX)
    }

    fn run_until(&mut self, limit: Time, stop: &mut dyn FnMut(Time, &[Signal]) -> bool) -> bool {
        let was_violated = self.recorder.properties.first_violated.is_some();
        while self.step_until(limit) {
            let mut should_stop = !was_violated && self.recorder.properties.first_violated.is_some();
            if let Some(signals) = self.recorder.signals.as_mut().filter(|signals| !signals.is_empty()) {
                should_stop |= stop(self.world.now(), signals);
                signals.clear();
            }
            if should_stop {
                return true;
            }
        }
        false
    }

    fn advance(&mut self, to: Time) {
        if to > self.world.now() {
            self.world.advance_to(to);
            self.recorder.seq = 0;
        }
    }

    fn fingerprint(&self) -> u64 {
        self.world.fingerprint()
    }

    fn is_quiescent(&self) -> bool {
        self.recorder.operations.pending_count() == 0
            && !self.world.roster().ids().any(|id| self.world.host(id).disk.is_syncing())
            && !self.world.in_flight().any(|message| !P::is_routine(message.body))
    }

    fn last_activity(&self) -> Time {
        self.recorder.last_activity
    }
}

pub(super) fn is_server(kind: NodeKind) -> bool {
    kind != NodeKind::Client
}
