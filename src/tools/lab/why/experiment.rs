//! Re-runs a run without some causes, and compares one fact with the original.

use engine::MilestoneCounts;
use engine::play::UnmetCondition;
use sim::{Span, Time};
use text::{Text, text};
use worker_api::LeaderBar;
use worker_api::frame::Position;
use worker_api::why::{Cause, CauseKind, Removal};

use super::OriginalRun;
use super::fact::{Fact, Observation, UNAVAILABLE_KEY, observe_condition};
use crate::inputs::RunInputs;
use crate::timeline::{Replay, Timeline};

/// The work limit of one re-run.
pub const MAX_STEPS: u64 = 2_000_000;
/// The times after the position in question at which a continued run is observed.
const LOOK_AHEAD: [Span; 9] = [
    Span::millis(100),
    Span::millis(250),
    Span::millis(500),
    Span::seconds(1),
    Span::seconds(2),
    Span::seconds(5),
    Span::seconds(10),
    Span::seconds(20),
    HORIZON,
];
const HORIZON: Span = Span::seconds(30);
/// The work limit of one continuation.
const MAX_LOOK_AHEAD_STEPS: u32 = 20_000;
/// The steps between two checks of a pending operation.
const STEPS_PER_POLL: u32 = 64;

/// How removing some causes affects the fact.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    None,
    /// The fact is different at the position in question, but the same from at most this much later on.
    Delays(Span),
    /// The failures are at least halved, but some remain.
    Reduces,
    Decides,
}

pub struct Experiment {
    pub fact: Fact,
    /// The original run at the position in question; headless unless the fact needs more.
    pub timeline: Timeline,
    /// The fact at that position.
    pub now: Observation,
    /// The same, except that a pending operation is followed to its result.
    eventual: Observation,
    inputs: RunInputs,
    at: Position,
    is_headless: bool,
    leaders: Vec<LeaderBar>,
}

/// A run that has reached the position in question, and can be continued.
struct Probe {
    replay: Replay,
    /// The milestone counts at the start of an `until`.
    baseline: MilestoneCounts,
    /// Whether the condition of an `until` has held at any step since its start.
    was_met: bool,
    /// The leader at the time of the first removed command.
    earlier_leader: Option<LeaderBar>,
    steps_left: u32,
}

impl Experiment {
    pub fn new(run: &OriginalRun, fact: Fact) -> Experiment {
        // A headless run neither records leaders, nor checks the client history before a guarantee ends.
        let ends_checking = run.frame.properties.iter().any(|property| property.unchecked_reason.is_some());
        let is_headless =
            !(matches!(fact, Fact::LeaderLosses | Fact::Status) || ends_checking && matches!(fact, Fact::Property(_)));
        let mut timeline = run.inputs.timeline(is_headless);
        timeline.seek(run.at, MAX_STEPS);
        let mut experiment = Experiment {
            fact,
            timeline,
            now: Observation::default(),
            eventual: Observation::default(),
            inputs: run.inputs.clone(),
            at: run.at,
            is_headless,
            leaders: run.engine.timeline_data().leaders,
        };
        let mut probe = experiment.probe(&[]);
        experiment.now = experiment.observe(&probe);
        experiment.eventual = experiment.follow_pending(&mut probe, experiment.now.clone());
        experiment
    }

    /// Whether the fact is which server won an election, or a node's role, which any shift in timing can change.
    pub fn depends_on_chance(&self) -> bool {
        matches!(self.fact, Fact::Node(_)) || self.fact == Fact::Service && self.now.key != UNAVAILABLE_KEY
    }

    /// Says how a failure ends if the original run continues, provided that it does so soon.
    pub fn outlook(&self) -> Option<Text> {
        if self.now.is_pending {
            let outcome = &self.eventual.conditional;
            return (!self.eventual.is_pending).then(|| text!("With no further commands, {outcome}"));
        }
        let can_end = match &self.fact {
            Fact::Service => self.now.key == UNAVAILABLE_KEY,
            Fact::Property(_) => self.now.is_reversible,
            Fact::Unmet(_) | Fact::StaleListing { .. } => true,
            _ => false,
        };
        let mut probe = can_end.then(|| self.probe(&[]))?;
        LOOK_AHEAD.into_iter().find_map(|span| {
            let later = self.observe_later(&mut probe, span);
            let outcome = &later.conditional;
            later.differs_from(&self.now).then(|| text!("With no further commands, {outcome} within {span}"))
        })
    }

    /// Whether the fact is different without `causes`. Fewer failures are not enough.
    pub fn changes_without(&self, causes: &[&Cause]) -> bool {
        let (_, observation) = self.observe_without(causes);
        observation.differs_from(&self.eventual) && !observation.still_fails_like(&self.eventual)
    }

    /// Re-runs without `causes`. If the fact is different, continues that run to see whether it was only postponed.
    pub fn run_without(&self, causes: &[&Cause]) -> (Effect, Observation) {
        let (mut probe, observation) = self.observe_without(causes);
        if !observation.differs_from(&self.eventual) {
            return (Effect::None, observation);
        }
        if observation.still_fails_like(&self.eventual) {
            return (Effect::Reduces, observation);
        }
        let mut same_since = None;
        // A fact that needs a seeded bug or a request does not come later without it.
        let is_required = causes.iter().any(|cause| matches!(cause.kind, CauseKind::SeededBug | CauseKind::Request));
        if !is_required && self.fact.can_be_postponed(&observation) {
            for span in LOOK_AHEAD {
                let is_same = !self.observe_later(&mut probe, span).differs_from(&self.eventual);
                same_since = same_since.or(Some(span)).filter(|_| is_same);
            }
        }
        (same_since.map_or(Effect::Decides, Effect::Delays), observation)
    }

    fn observe_without(&self, causes: &[&Cause]) -> (Probe, Observation) {
        let mut probe = self.probe(causes);
        let observation = self.observe(&probe);
        let observation = self.follow_pending(&mut probe, observation);
        (probe, observation)
    }

    /// Runs without `causes` up to the position in question.
    fn probe(&self, causes: &[&Cause]) -> Probe {
        let inputs = self.inputs.without(causes);
        let first = causes.iter().filter_map(|cause| cause.at).min();
        let has_same_settings = causes.iter().all(|cause| matches!(cause.undo, Removal::Entry(_)));
        let mut timeline = if has_same_settings {
            self.timeline.branch(inputs.schedule.clone(), Position::at(first.unwrap_or(Time::MAX)))
        } else {
            inputs.timeline(self.is_headless)
        };
        let start = self.until().map_or(self.at, |(_, from)| from);
        let replay = if let Fact::Event { .. } = self.fact {
            inputs.replay_with_trace(self.at)
        } else {
            timeline.seek(start, MAX_STEPS);
            timeline.replay_from_cursor()
        };
        let led_then = |bar: &&LeaderBar| {
            !bar.is_unconfirmed && first.is_some_and(|first| bar.from <= first && bar.to.is_none_or(|to| to >= first))
        };
        let mut probe = Probe {
            baseline: replay.engine().milestone_counts(),
            replay,
            was_met: false,
            earlier_leader: self.leaders.iter().find(led_then).cloned(),
            steps_left: MAX_STEPS as u32,
        };
        if self.until().is_some() {
            self.advance(&mut probe, self.at.time);
        }
        Probe { steps_left: MAX_LOOK_AHEAD_STEPS, ..probe }
    }

    /// The fact and the position at which its wait started, if it is an `until` that timed out.
    fn until(&self) -> Option<(&UnmetCondition, Position)> {
        let Fact::Unmet(unmet) = &self.fact else { return None };
        Some((unmet, unmet.waiting_from?))
    }

    fn advance(&self, probe: &mut Probe, to: Time) {
        loop {
            if let Some((unmet, _)) = self.until() {
                probe.was_met |= probe.replay.engine().satisfies(&unmet.condition, &probe.baseline);
            }
            if probe.was_met || probe.steps_left == 0 || probe.replay.step(to).is_none() {
                return;
            }
            probe.steps_left -= 1;
        }
    }

    fn observe(&self, probe: &Probe) -> Observation {
        match self.until() {
            Some((unmet, _)) => observe_condition(probe.replay.engine(), unmet, probe.was_met),
            None => self.fact.observe(probe.replay.engine(), probe.earlier_leader.as_ref()),
        }
    }

    fn observe_later(&self, probe: &mut Probe, span: Span) -> Observation {
        self.advance(probe, self.at.time + span);
        self.observe(probe)
    }

    /// If the observed operation is pending, continues the run and observes its eventual result.
    fn follow_pending(&self, probe: &mut Probe, mut observation: Observation) -> Observation {
        let mut has_more = true;
        while observation.is_pending && has_more {
            let counts = probe.replay.engine().outcome_counts();
            has_more = (0..STEPS_PER_POLL).all(|_| probe.replay.step(self.at.time + HORIZON).is_some());
            if probe.replay.engine().outcome_counts() != counts {
                observation = self.observe(probe);
            }
        }
        observation
    }
}
