//! A sampled run before its execution. Running the same plan again gives the same result.

use std::collections::BTreeSet;

use engine::command::Command;
use engine::system::{RecordOptions, System};
use engine::{Engine, MilestoneCounts, PropertyReport};
use sim::{Expectation, Settings, Span, Time};
use text::Text;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plan {
    pub settings: Settings,
    /// Whether the settings are those of the user's cluster, so that shrinking must not change them.
    pub keeps_options: bool,
    pub steps: Vec<PlanStep>,
    /// How long the run continues after the last step.
    pub tail: Span,
    /// Whether the plan heals its faults, so that liveness properties must hold by its end.
    pub heals: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlanStep {
    /// The time since the previous step. With zero, no event happens in between.
    pub gap: Span,
    pub command: Command,
    pub kind: StepKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepKind {
    /// A client request or an operator command.
    Request,
    Fault,
    /// Heals one fault during the fault phase.
    Recovery,
    /// Part of the healing phase, which ends all faults.
    Healing,
    /// The crash of a server whose disk is then wiped or rolled back. The plan ends here, without a violation, unless the
    /// cluster has recovered and promises to survive that. This keeps shrinking from finding another cause.
    CrashBeforeDiskLoss,
}

#[derive(Clone, Debug, Default)]
pub struct RunResult {
    pub violation: Option<FuzzViolation>,
    /// Whether the run had a successful operation, then a fault, then a successful operation after healing. For a
    /// system without workloads, a fault is enough.
    pub is_meaningful: bool,
    pub events: u64,
    /// For each step of the plan, whether it had an effect.
    pub effective: Vec<bool>,
    pub milestone_counts: MilestoneCounts,
    /// The kinds of the messages that were delivered.
    pub delivered_kinds: BTreeSet<u8>,
    /// The names of the known problems that the run ended with.
    pub known_problems: BTreeSet<&'static str>,
    /// See [`engine::PropertyChecking::first_stale`].
    pub first_stale: Option<&'static str>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FuzzViolation {
    pub property: &'static str,
    pub message: Text,
    /// Distinguishes an invariant from a liveness property.
    pub expectation: Expectation,
    pub at: Time,
    pub steps_executed: usize,
}

const LIVENESS_CHECK_INTERVAL: Span = Span::seconds(5);

/// A run with more events is abandoned, and is not meaningful. A user's cluster may be much busier than a sampled one.
pub(crate) fn max_events(keeps_options: bool) -> u64 {
    if keeps_options { 2_000_000 } else { 200_000 }
}

impl Plan {
    /// Runs until a property is violated, or until all liveness properties hold after healing.
    ///
    /// With seeded bugs enabled, a violation counts only if it disappears with the bugs off.
    pub fn run(&self, system: &'static dyn System) -> RunResult {
        let max_events = max_events(self.keeps_options);
        let mut result = self.run_once(system, max_events).0;
        let Some(violation) = result.violation.as_ref().filter(|_| self.settings.bugs().next().is_some()) else {
            return result;
        };
        let mut without_bugs = self.clone();
        without_bugs.settings.clear_bugs();
        let other = without_bugs.run_once(system, max_events).0.violation;
        if other.is_some_and(|other| other.property == violation.property) {
            result.violation = None;
        }
        result
    }

    /// Runs the plan without the comparison that `run` makes for seeded bugs, and returns the headless run too.
    pub(crate) fn run_once(&self, system: &dyn System, max_events: u64) -> (RunResult, Box<dyn Engine>) {
        let mut engine = start_engine(system, &self.settings);
        let result = self.execute(engine.as_mut(), !system.workloads().is_empty(), max_events);
        (RunResult { first_stale: engine.first_stale(), ..result }, engine)
    }

    fn execute(&self, engine: &mut dyn Engine, has_workloads: bool, max_events: u64) -> RunResult {
        let mut result = RunResult { effective: vec![false; self.steps.len()], ..RunResult::default() };
        let (mut has_relevant_fault, mut ok_before_healing) = (false, 0);
        for (index, step) in self.steps.iter().enumerate() {
            if step.gap > Span::ZERO && !run_for(engine, step.gap, max_events) {
                return self.interrupted(result, engine, index);
            }
            if step.kind == StepKind::CrashBeforeDiskLoss && !tolerates_disk_loss(engine, &step.command) {
                return result.with_coverage(engine);
            }
            if engine.validate_command(&step.command).is_err() {
                continue;
            }
            if step.kind == StepKind::Healing {
                ok_before_healing = engine.ok_count();
            }
            result.effective[index] = engine.execute(&step.command).is_ok();
            has_relevant_fault |=
                result.effective[index] && step.kind == StepKind::Fault && (!has_workloads || engine.ok_count() > 0);
            if engine.first_violated().is_some() {
                return result.with_violation(engine, index + 1);
            }
        }
        let mut remaining = self.tail;
        while remaining > Span::ZERO {
            let slice = if self.heals { remaining.min(LIVENESS_CHECK_INTERVAL) } else { remaining };
            remaining = Span(remaining.0 - slice.0);
            if !run_for(engine, slice, max_events) {
                return self.interrupted(result, engine, self.steps.len());
            }
            if self.heals && engine.violated_liveness().is_none() {
                break;
            }
        }
        if let Some((property, violation)) = engine.check_history() {
            let at = violation.at.time;
            let mut elapsed = Time::ZERO;
            let before = self.steps.iter().take_while(|step| {
                elapsed += step.gap;
                elapsed <= at
            });
            let steps = before.count();
            result.violation = Some(FuzzViolation {
                property,
                message: violation.message,
                expectation: Expectation::Always,
                at,
                steps_executed: steps,
            });
            return result.with_coverage(engine);
        }
        result.is_meaningful =
            has_relevant_fault && self.heals && (!has_workloads || engine.ok_count() > ok_before_healing);
        if self.heals {
            result.violation = engine
                .violated_liveness()
                .map(|violated| FuzzViolation::of_liveness(violated, engine, self.steps.len()));
        }
        result.with_coverage(engine)
    }

    /// The result of a run that an invariant or the event limit has ended after `steps` steps. The limit is a violation if
    /// endless traffic has reached it after healing.
    fn interrupted(&self, result: RunResult, engine: &dyn Engine, steps: usize) -> RunResult {
        let mut result = result.with_violation(engine, steps);
        let is_healed = self.heals && self.steps[steps..].iter().all(|step| step.kind == StepKind::Request);
        if is_healed && result.violation.is_none() {
            result.violation =
                engine.violated_traffic_bound().map(|violated| FuzzViolation::of_liveness(violated, engine, steps));
        }
        result
    }
}

impl FuzzViolation {
    fn of_liveness((property, message): (&'static str, Text), engine: &dyn Engine, steps: usize) -> FuzzViolation {
        let at = engine.position().time;
        FuzzViolation { property, message, expectation: Expectation::Eventually, at, steps_executed: steps }
    }
}

/// Whether the cluster has recovered, and promises to survive the loss of the disk of the server that `crash` names.
pub(super) fn tolerates_disk_loss(engine: &dyn Engine, crash: &Command) -> bool {
    let Command::Crash { node, .. } = crash else { return false };
    engine.expendable_disks().into_iter().any(|id| engine.node_name(id) == node.0)
        && engine.violated_liveness().is_none()
        && engine.known_problems().is_empty()
}

impl RunResult {
    pub(super) fn with_coverage(mut self, engine: &dyn Engine) -> RunResult {
        self.events = engine.event_count();
        self.milestone_counts = engine.milestone_counts();
        self.known_problems = engine.known_problems().iter().map(|(_, problem)| problem.name).collect();
        self.delivered_kinds = engine.delivered_kinds().into_iter().collect();
        self
    }

    fn with_violation(mut self, engine: &dyn Engine, steps: usize) -> RunResult {
        let found = engine.properties().into_iter().find(|property| Some(property.name) == engine.first_violated());
        self.violation = found.and_then(|PropertyReport { name: property, expectation, violation, .. }| {
            let violation = violation?;
            Some(FuzzViolation {
                property,
                message: violation.message,
                expectation,
                at: violation.at.time,
                steps_executed: steps,
            })
        });
        self.with_coverage(engine)
    }
}

/// Returns false if an invariant is violated or the event limit is exceeded.
pub(crate) fn run_for(engine: &mut dyn Engine, span: Span, max_events: u64) -> bool {
    let until = engine.position().time + span;
    while engine.next_event_time().is_some_and(|next| next <= until) {
        if !engine.step() || engine.first_violated().is_some() || engine.event_count() > max_events {
            return false;
        }
    }
    engine.advance(until);
    true
}

/// Boots a headless run without a trace.
pub(crate) fn start_engine(system: &dyn System, settings: &Settings) -> Box<dyn Engine> {
    let mut engine = system.start(settings, RecordOptions { headless: true, ..RecordOptions::default() });
    engine.skip_trace();
    engine
}
