//! A guided run: its faults and requests are chosen while it executes, in reaction to its events. It records them as
//! timed commands, so the result is an ordinary [`Plan`].

use std::sync::Arc;

use engine::command::Command;
use engine::system::System;
use engine::{Engine, Signal};
use sim::rng::Rng;
use sim::{CrashKind, Settings, Span, Time};

use super::clients::Clients;
use super::cluster::Cluster;
use super::corpus::Corpus;
use super::coverage::{Coverage, Event, EventLog, Feature};
use super::nemesis;
use super::plan::{self, PlanStep, StepKind};
use super::scheduler::{Action, Injection, Scheduler};
use super::targets::{Aim, Targets};
use super::{RECOVERY_TIMEOUT, healing_commands};

const MAX_FAULTS: u64 = 12;
const MAX_FAULTS_AFTER_CHECKPOINT: u64 = 5;
/// This many events after the first fault no new fault starts, and after four times as many the fault phase ends.
const EVENT_BUDGET: u64 = 4_000;
/// No checkpoint is taken of a run with more steps, which keeps counterexamples quick to shrink.
const MAX_CHECKPOINT_STEPS: usize = 150;
const MAX_CHECKPOINTS_PER_RUN: u32 = 3;
/// Every client sends a request at each of these seconds after healing, until the system has recovered.
const RECOVERY_ROUNDS: [u64; 5] = [1, 5, 10, 15, 20];
/// The share of recovered runs that continue with the loss of a disk, if the system promises to survive one.
const DISK_LOSS_PERCENT: u64 = 15;

/// The state that the runs of a campaign share.
pub struct Feedback {
    pub coverage: Coverage,
    pub corpus: Corpus,
}

pub struct GuidedRun {
    pub engine: Box<dyn Engine>,
    pub state: RunState,
}

/// Everything about a guided run except its engine.
#[derive(Clone)]
pub struct RunState {
    system: &'static dyn System,
    pub settings: Arc<Settings>,
    cluster: Arc<Cluster>,
    max_events: u64,
    pub steps: Vec<PlanStep>,
    /// For each step, whether it had an effect.
    pub effective: Vec<bool>,
    pub last_step_at: Time,
    /// Whether a fault has followed a successful operation.
    has_relevant_fault: bool,
    /// The future commands of the faults that have started.
    agenda: Vec<(Time, StepKind, Command)>,
    clients: Clients,
    scheduler: Scheduler,
    log: EventLog,
    /// A rare feature of the latest event.
    discovery: Option<(Event, Feature)>,
}

/// How a run ended.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Ending {
    Recovered {
        is_meaningful: bool,
    },
    /// An invariant is violated, or the run has exceeded the event limit.
    Interrupted,
    /// A liveness property does not hold at the end of a recovery phase, or endless traffic has cut that phase short.
    NotRecovered,
}

impl GuidedRun {
    pub fn start(system: &'static dyn System, settings: Settings, max_events: u64, rng: &mut Rng) -> GuidedRun {
        let mut engine = plan::start_engine(system, &settings);
        engine.enable_signals();
        let cluster = Cluster::new(system, &settings, engine.as_ref());
        let mut scheduler = Scheduler::new(system, &settings, &cluster, Time::ZERO, MAX_FAULTS, rng);
        if !system.workloads().is_empty() && rng.chance(85) {
            scheduler.await_success();
        }
        let mut clients = Clients::new(system, &cluster, rng);
        clients.start(Time::ZERO, scheduler.expected_duration(), rng);
        let state = RunState {
            system,
            settings: Arc::new(settings),
            log: EventLog::new(cluster.node_count()),
            cluster: Arc::new(cluster),
            max_events,
            steps: Vec::new(),
            effective: Vec::new(),
            last_step_at: Time::ZERO,
            has_relevant_fault: false,
            agenda: Vec::new(),
            clients,
            scheduler,
            discovery: None,
        };
        GuidedRun { engine, state }
    }

    pub fn fork(&self) -> GuidedRun {
        GuidedRun { engine: self.engine.fork(), state: self.state.clone() }
    }

    /// Replaces the future of a checkpoint that was taken at `event`. Active faults still end as planned.
    pub fn mutate(&mut self, event: Event, rng: &mut Rng) {
        let (now, state) = (self.now(), &mut self.state);
        state.agenda.retain(|(_, kind, _)| *kind == StepKind::Recovery);
        state.scheduler =
            Scheduler::new(state.system, &state.settings, &state.cluster, now, MAX_FAULTS_AFTER_CHECKPOINT, rng);
        if rng.chance(60) {
            state.scheduler.aim_at(now, event, rng);
        }
        state.clients.start(now, state.scheduler.expected_duration(), rng);
    }

    /// Runs all phases. The client history is left for the caller to check.
    pub fn finish(&mut self, feedback: &mut Feedback, rng: &mut Rng) -> Ending {
        if self.inject_faults(feedback, rng).and_then(|()| self.heal()).is_none() {
            return Ending::Interrupted;
        }
        match self.recover(rng) {
            recovered @ Ending::Recovered { .. } if rng.chance(DISK_LOSS_PERCENT) => {
                self.lose_disk(rng).filter(|ending| !matches!(ending, Ending::Recovered { .. })).unwrap_or(recovered)
            }
            ending => ending,
        }
    }

    pub fn now(&self) -> Time {
        self.engine.position().time
    }

    /// The fault phase. Like the following methods, it returns `None` if the run is interrupted.
    fn inject_faults(&mut self, feedback: &mut Feedback, rng: &mut Rng) -> Option<()> {
        let (mut first_event, mut checkpoints) = (0, 0);
        let linger = Span(1 + rng.below(self.state.scheduler.time_scale.0 / 2));
        let (mut end, mut signals) = (None, Vec::new());
        loop {
            if let Some((event, feature)) = self.state.discovery.take()
                && self.state.steps.len() <= MAX_CHECKPOINT_STEPS
                && (checkpoints == 0 || checkpoints < MAX_CHECKPOINTS_PER_RUN && event.is_milestone())
            {
                checkpoints += 1;
                feedback.corpus.insert(self.fork(), event, feature, &feedback.coverage, rng);
            }
            if !self.state.scheduler.has_started() {
                first_event = self.engine.event_count();
            }
            let events = self.engine.event_count() - first_event;
            if events > EVENT_BUDGET {
                self.state.scheduler.stop();
            }
            if events > 4 * EVENT_BUDGET {
                end.get_or_insert(self.now() + Span(1));
            }
            let planned = self.state.agenda.iter().map(|(at, ..)| *at).chain(self.state.scheduler.next_at()).min();
            let planned = planned.unwrap_or_else(|| *end.get_or_insert(self.now() + linger));
            let due = planned.min(self.state.clients.next_at()).min(end.unwrap_or(Time::MAX));
            if !self.run_until_reaction(due, &mut feedback.coverage, rng)? {
                continue;
            }
            if end == Some(due) {
                return Some(());
            }
            self.act(rng)?;
            self.engine.take_signals(&mut signals);
            self.state.observe(due, &signals, &mut feedback.coverage, rng);
        }
    }

    /// Runs up to `due` and returns true, or returns false after an event that needs a reaction.
    fn run_until_reaction(&mut self, due: Time, coverage: &mut Coverage, rng: &mut Rng) -> Option<bool> {
        // A plan has no events between two steps at the same time.
        if due == self.state.last_step_at {
            return Some(true);
        }
        let mut events = 0;
        let has_stopped = self.engine.run_until(due, &mut |now, signals| {
            events += 1;
            self.state.observe(now, signals, coverage, rng) || events > EVENT_BUDGET
        });
        if !has_stopped {
            self.engine.advance(due);
        }
        self.is_intact().then_some(!has_stopped)
    }

    /// Performs one of the things that are due.
    fn act(&mut self, rng: &mut Rng) -> Option<()> {
        let (now, state) = (self.now(), &mut self.state);
        if let Some(index) = state.agenda.iter().position(|(at, ..)| *at <= now) {
            let (_, kind, command) = state.agenda.remove(index);
            return self.execute(kind, command);
        }
        if state.scheduler.next_at().is_some_and(|at| at <= now) {
            match state.scheduler.take_action(now, &state.log, !state.agenda.is_empty(), rng) {
                Action::Inject(injection) => self.schedule_fault(injection, rng),
                Action::Recover => state.recover_now(now),
                Action::Nothing => {}
            }
            return Some(());
        }
        let indeterminate = self.engine.outcome_counts().indeterminate;
        let request = state.clients.take_due(now, indeterminate, state.system, &state.cluster, rng);
        request.map_or(Some(()), |request| self.execute(StepKind::Request, request))
    }

    fn schedule_fault(&mut self, Injection { sampler, seed, trigger, until }: Injection, rng: &mut Rng) {
        let (now, state) = (self.now(), &mut self.state);
        if until.is_some() {
            state.recover_now(now);
        }
        let aim =
            Aim { trigger, leader: self.engine.leader(), time_scale: state.scheduler.time_scale, log: &state.log };
        let mut fault_rng = Rng::new(seed);
        let mut sequence = sampler(&Targets { cluster: &state.cluster, aim: Some(aim) }, &mut fault_rng);
        if until.is_none() {
            nemesis::add_resource_restart(&mut sequence, &state.cluster, &mut Rng::new(!seed));
        }
        for (after, kind, command) in sequence {
            let at = until.filter(|_| kind == StepKind::Recovery).unwrap_or(now + after);
            state.agenda.push((at, kind, command));
        }
        let is_failpoint = |(.., command): &(_, _, Command)| matches!(command, Command::SetFailpoint { .. });
        if fault_rng.chance(50) || state.agenda.iter().any(is_failpoint) {
            state.clients.hurry(now, rng);
        }
    }

    fn execute(&mut self, kind: StepKind, mut command: Command) -> Option<()> {
        let (now, state) = (self.now(), &mut self.state);
        let is_effective = self.engine.execute(&command).is_ok();
        if is_effective && matches!(kind, StepKind::Fault | StepKind::Recovery) {
            let node = command.selectors_mut().first().and_then(|selector| state.cluster.find(selector));
            if kind == StepKind::Recovery {
                state.log.record_recovery(node);
            } else {
                node.into_iter().for_each(|node| state.log.record_fault(node));
                state.has_relevant_fault |= state.system.workloads().is_empty() || self.engine.ok_count() > 0;
            }
        }
        state.steps.push(PlanStep { gap: now.since(state.last_step_at), command, kind });
        state.effective.push(is_effective);
        state.last_step_at = now;
        self.is_intact().then_some(())
    }

    /// Ends all faults, and restarts all nodes.
    fn heal(&mut self) -> Option<()> {
        let commands = self.state.steps.iter().map(|step| &step.command);
        for command in healing_commands(&self.state.cluster, commands) {
            self.execute(StepKind::Healing, command)?;
        }
        Some(())
    }

    /// Restarts one server of a recovered cluster with an empty or older disk, and lets the cluster recover again. Returns
    /// `None` if no server may lose its disk.
    ///
    /// This is the last phase, because invariants and the client history are not checked after the loss of a disk.
    fn lose_disk(&mut self, rng: &mut Rng) -> Option<Ending> {
        let servers = self.engine.expendable_disks();
        let node = self.state.cluster.selector(*servers.get(rng.below(servers.len() as u64) as usize)?);
        let kind = *rng.choose(&[CrashKind::Process, CrashKind::PowerLoss]);
        let crash = Command::Crash { node: node.clone(), kind };
        let mut loss = Command::Wipe { node: node.clone(), file: None };
        if rng.chance(50) {
            loss = Command::RestoreDisk { node: node.clone() };
            self.execute(StepKind::Request, Command::SaveDisk { node: node.clone() });
            let ending = self.recover(rng);
            if !matches!(ending, Ending::Recovered { .. }) {
                return Some(ending);
            }
        }
        if !plan::tolerates_disk_loss(self.engine.as_ref(), &crash) || self.engine.check_history().is_some() {
            return None;
        }
        self.execute(StepKind::CrashBeforeDiskLoss, crash);
        self.execute(StepKind::Fault, loss);
        let downtime = rng.span(Span::millis(1), Span::seconds(20));
        if !plan::run_for(self.engine.as_mut(), downtime, self.state.max_events) {
            return Some(Ending::Interrupted);
        }
        self.execute(StepKind::Healing, Command::Restart { node });
        Some(self.recover(rng))
    }

    fn recover(&mut self, rng: &mut Rng) -> Ending {
        self.await_liveness(rng).unwrap_or_else(|| {
            let is_flooded = self.engine.first_violated().is_none() && self.engine.violated_traffic_bound().is_some();
            if is_flooded { Ending::NotRecovered } else { Ending::Interrupted }
        })
    }

    /// Runs until an operation has succeeded and the liveness properties hold. Returns `None` if the run is interrupted.
    fn await_liveness(&mut self, rng: &mut Rng) -> Option<Ending> {
        let (healed_at, ok_before) = (self.now(), self.engine.ok_count());
        let last_round = RECOVERY_ROUNDS[RECOVERY_ROUNDS.len() - 1];
        for second in 1.. {
            let (until, mut events) = (healed_at + Span::seconds(second), self.engine.event_count());
            self.engine.run_until(until, &mut |_, _| {
                events += 1;
                events > self.state.max_events
            });
            self.is_intact().then_some(())?;
            self.engine.advance(until);
            let has_served = self.state.system.workloads().is_empty() || self.engine.ok_count() > ok_before;
            if second > 1 && (has_served || second > last_round) && self.engine.violated_liveness().is_none() {
                return Some(Ending::Recovered { is_meaningful: has_served && self.state.has_relevant_fault });
            }
            if RECOVERY_ROUNDS.contains(&second) {
                for request in self.state.clients.take_round(self.state.system, &self.state.cluster, rng) {
                    self.execute(StepKind::Request, request)?;
                }
            }
            if until.since(self.state.last_step_at) >= RECOVERY_TIMEOUT {
                break;
            }
        }
        Some(Ending::NotRecovered)
    }

    fn is_intact(&self) -> bool {
        self.engine.first_violated().is_none() && self.engine.event_count() <= self.state.max_events
    }
}

impl RunState {
    /// Returns whether the events need a reaction: a new time for a fault or a request, or a checkpoint.
    fn observe(&mut self, now: Time, signals: &[Signal], coverage: &mut Coverage, rng: &mut Rng) -> bool {
        let mut is_rescheduled = false;
        for signal in signals {
            let Some(event_type) = coverage.event_type(signal.kind) else { continue };
            let (event, features) = self.log.record(event_type, signal, coverage);
            for feature in features.into_iter().flatten() {
                if coverage.count(feature) && self.discovery.is_none_or(|(other, _)| !other.is_milestone()) {
                    self.discovery = Some((event, feature));
                }
            }
            is_rescheduled |= self.clients.observe(now, &event, rng) | self.scheduler.observe(now, &event, rng);
        }
        is_rescheduled || self.discovery.is_some()
    }

    fn recover_now(&mut self, now: Time) {
        self.agenda.retain(|(_, kind, _)| *kind == StepKind::Recovery);
        self.agenda.iter_mut().for_each(|(at, ..)| *at = now);
    }
}
