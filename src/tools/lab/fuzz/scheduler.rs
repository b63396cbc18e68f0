//! Decides when a guided run injects its faults, and where: after a random time, or just after a protocol event.

use engine::SignalKind;
use engine::system::System;
use sim::rng::Rng;
use sim::{OptionRange, Settings, Span, Time};

use super::cluster::Cluster;
use super::coverage::{Event, EventLog};
use super::nemesis::{self, FaultSampler};

/// The time scales of runs that do not take theirs from an option.
const TIME_SCALES_MS: &[u64] = &[2, 20, 200, 1_000, 2_000, 5_000, 15_000];
const MAX_TIME_SCALE: Span = Span::seconds(60);
/// How long to wait for the first successful operation.
const STARTUP_TIMEOUT: Span = Span::seconds(15);
/// The share of fault phases that have a single long outage, which lets leases and sessions expire in an otherwise healthy
/// cluster.
const LONG_OUTAGE_PERCENT: u64 = 22;
const MIN_OUTAGE_SCALE: Span = Span::seconds(4);
const MIN_STORM_TIMEOUT: Span = Span::seconds(4);

#[derive(Clone)]
pub struct Scheduler {
    /// The enabled kinds of fault, with their weights.
    kinds: Vec<(u64, FaultSampler)>,
    /// The order of magnitude of the faults' durations and of the gaps between them.
    pub time_scale: Span,
    /// The probability that the first event of a type triggers a fault. For the n-th it is n times smaller, which favours
    /// rare types.
    trigger_percent: u64,
    /// The longest time until the next fault.
    max_gap: Span,
    faults_left: u64,
    has_started: bool,
    awaits_success: bool,
    /// Earlier events trigger nothing.
    listens_from: Time,
    next_at: Time,
    /// The event at which the next fault is aimed.
    trigger: Option<Event>,
    /// Whether the next fault starts a storm.
    plans_storm: bool,
    storm: Option<Storm>,
}

/// Repeats one fault at each event of one type, as when every new leader is partitioned away.
#[derive(Clone, Copy)]
struct Storm {
    event_type: usize,
    delay: Span,
    fault: Injection,
}

/// A fault to sample and inject.
#[derive(Clone, Copy)]
pub struct Injection {
    pub sampler: FaultSampler,
    /// The sampler's seed.
    pub seed: u64,
    pub trigger: Option<Event>,
    /// If present, the fault replaces the active ones, and lasts until the next fault or this time.
    pub until: Option<Time>,
}

pub enum Action {
    Inject(Injection),
    /// Ends the active faults early.
    Recover,
    Nothing,
}

impl Scheduler {
    /// Samples the style of a fault phase that starts now, with at most `max_faults` faults.
    pub fn new(
        system: &dyn System,
        settings: &Settings,
        cluster: &Cluster,
        now: Time,
        max_faults: u64,
        rng: &mut Rng,
    ) -> Scheduler {
        let all = nemesis::guided_fault_kinds(system, settings, cluster);
        let mut kinds: Vec<_> = all.iter().copied().filter(|_| rng.chance(50)).collect();
        if kinds.is_empty() || rng.chance(30) {
            kinds = vec![(1, nemesis::choose_kind(&all, rng)), (1, nemesis::choose_kind(&all, rng))];
        }
        let plans_storm = rng.chance(25);
        let time_scale = sample_time_scale(system, settings, Span::millis(1), rng);
        let mut scheduler = Scheduler {
            kinds,
            time_scale,
            max_gap: time_scale.times(2),
            trigger_percent: *rng.choose(&[0, 1, 3, 10]),
            faults_left: if plans_storm { 2 + rng.below(3) } else { rng.log_uniform(1, max_faults) },
            has_started: false,
            awaits_success: false,
            listens_from: now,
            next_at: now,
            trigger: None,
            plans_storm,
            storm: None,
        };
        if !plans_storm && !system.tolerates_only_pauses(settings) && rng.chance(LONG_OUTAGE_PERCENT) {
            (scheduler.kinds, scheduler.faults_left) = (nemesis::OUTAGE_KINDS.to_vec(), 1);
            scheduler.max_gap = sample_time_scale(system, settings, MIN_OUTAGE_SCALE, rng);
            scheduler.time_scale = Span(scheduler.max_gap.0 * 5 / 4);
        }
        scheduler.schedule_next(now, rng);
        scheduler
    }

    /// Postpones the first fault until an operation has succeeded.
    pub fn await_success(&mut self) {
        (self.awaits_success, self.next_at) = (true, Time::ZERO + STARTUP_TIMEOUT);
    }

    /// Aims the next fault at an event that has just happened.
    pub fn aim_at(&mut self, now: Time, event: Event, rng: &mut Rng) {
        let delay = self.storm.map_or_else(|| sample_delay(rng), |storm| storm.delay);
        (self.trigger, self.next_at) = (Some(event), now + delay);
    }

    /// Roughly how long the remaining faults will take.
    pub fn expected_duration(&self) -> Span {
        let per_fault = if self.plans_storm { self.time_scale.max(Span::seconds(1)) } else { self.time_scale };
        per_fault.times(self.faults_left + 2)
    }

    /// The time of the next action, or `None` after the last one.
    pub fn next_at(&self) -> Option<Time> {
        (self.faults_left > 0).then_some(self.next_at)
    }

    /// Whether the first action has been taken.
    pub fn has_started(&self) -> bool {
        self.has_started
    }

    pub fn stop(&mut self) {
        self.faults_left = 0;
    }

    /// Returns whether the time of the next action has changed.
    pub fn observe(&mut self, now: Time, event: &Event, rng: &mut Rng) -> bool {
        if self.awaits_success {
            self.awaits_success = event.signal != SignalKind::Completed { is_ok: true };
            if !self.awaits_success {
                self.schedule_next(now, rng);
            }
            return !self.awaits_success;
        }
        if self.faults_left == 0 || self.trigger.is_some() || now < self.listens_from {
            return false;
        }
        let is_triggered = match self.storm {
            Some(storm) => event.event_type == storm.event_type,
            None => {
                let percent = self.trigger_percent * event.rarity.max(if event.is_milestone() { 4 } else { 1 });
                !self.plans_storm && rng.below(100 * event.occurrence) < percent
            }
        };
        if is_triggered {
            self.aim_at(now, *event, rng);
        }
        is_triggered
    }

    /// Takes the action that is due.
    pub fn take_action(&mut self, now: Time, log: &EventLog, has_active_faults: bool, rng: &mut Rng) -> Action {
        (self.has_started, self.awaits_success) = (true, false);
        let trigger = self.trigger.take();
        if let Some(storm) = self.storm {
            if trigger.is_none() {
                self.stop();
                return Action::Nothing;
            }
            return self.continue_storm(now, Injection { trigger, ..storm.fault });
        }
        self.schedule_next(now, rng);
        if has_active_faults && trigger.is_some() && !self.plans_storm && rng.chance(20) {
            return Action::Recover;
        }
        let trigger =
            trigger.or_else(|| if self.plans_storm || rng.chance(55) { sample_past_event(log, rng) } else { None });
        let fault =
            Injection { sampler: nemesis::choose_kind(&self.kinds, rng), seed: rng.next_u64(), trigger, until: None };
        if let Some(event) = trigger.filter(|_| self.plans_storm) {
            let fault = Injection { until: rng.chance(70).then_some(now), ..fault };
            self.storm = Some(Storm { event_type: event.event_type, delay: sample_delay(rng), fault });
            return self.continue_storm(now, fault);
        }
        self.faults_left -= 1;
        Action::Inject(fault)
    }

    fn continue_storm(&mut self, now: Time, fault: Injection) -> Action {
        self.faults_left -= 1;
        self.listens_from = now + Span(1);
        self.next_at = now + self.time_scale.times(3).max(MIN_STORM_TIMEOUT);
        Action::Inject(Injection { until: fault.until.map(|_| self.next_at), ..fault })
    }

    /// Schedules a fault in case no event triggers one earlier.
    fn schedule_next(&mut self, now: Time, rng: &mut Rng) {
        let gap = 1 + if rng.chance(15) { rng.below(3_000) } else { rng.below(self.max_gap.0) };
        self.next_at = now + Span(gap);
        self.listens_from = if rng.chance(50) { now } else { now + Span(rng.below(gap)) };
    }
}

/// Half of the time scales are one of the run's timeouts, so that faults outlast them or end just before.
fn sample_time_scale(system: &dyn System, settings: &Settings, min: Span, rng: &mut Rng) -> Span {
    let specs = system.options().iter().filter(|spec| matches!(spec.range, OptionRange::Span { .. }));
    let specs = specs.filter(|spec| !system.unsampled_options().contains(&spec.name));
    let timeouts: Vec<Span> =
        specs.map(|spec| settings.span(spec.name)).filter(|span| (min..=MAX_TIME_SCALE).contains(span)).collect();
    if timeouts.is_empty() || rng.chance(50) {
        let scales: Vec<Span> = TIME_SCALES_MS.iter().map(|ms| Span::millis(*ms)).filter(|span| *span >= min).collect();
        *rng.choose(&scales)
    } else {
        *rng.choose(&timeouts)
    }
}

/// The time from an event to its fault. It is never zero, because a script's `run` ends after all events of an instant.
fn sample_delay(rng: &mut Rng) -> Span {
    if rng.chance(60) { Span(1) } else { rng.span(Span(100), Span::millis(100)) }
}

/// An earlier event to aim at, usually a milestone.
fn sample_past_event(log: &EventLog, rng: &mut Rng) -> Option<Event> {
    let milestone = if rng.chance(70) { log.sample_latest(Event::is_milestone, rng) } else { None };
    milestone.or_else(|| log.sample_latest(|_| true, rng))
}
