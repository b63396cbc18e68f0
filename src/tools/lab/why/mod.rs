//! "Why?": explains a fact by re-running without each candidate cause. A cause is decisive if its removal changes the
//! fact, and does not merely postpone it.
//!
//! All re-runs use the same seed, so they differ only in the removed causes. The result is a test on that seed, not a
//! proof.

mod blockers;
mod candidates;
mod counterfactual;
mod experiment;
mod fact;
mod handover;
mod narrative;
mod question;
mod related;
mod services;

use engine::Engine;
use engine::play::Playback;
use engine::schedule::Schedule;
use sim::Time;
use text::{Diagnostic, text};
use worker_api::frame::{Frame, Position};
use worker_api::why::{Cause, CauseKind, Counterfactual, Explanation, Influence, Question};

use crate::inputs::RunInputs;
use crate::timeline::Timeline;

use counterfactual::describe_counterfactual;
use experiment::{Effect, Experiment, MAX_STEPS};
use fact::{Fact, find_operation};

/// Further candidates are not tried individually.
const MAX_CANDIDATES: usize = 48;
/// Switches that are at their defaults are flipped only in runs of at most this many steps, and only this many.
const MAX_STEPS_FOR_SWITCHES: u64 = 30_000;
const MAX_SWITCHES: usize = 10;
/// The limits on the single causes of one kind that the summary names, and on all causes before a joint one is left out.
const MAX_NAMED_PER_KIND: usize = 2;
const MAX_NAMED: usize = 4;

/// Explains a fact about a run at `at`, or at its end. `on_progress` receives each partial result, and returns false to
/// stop.
///
/// # Errors
/// The operation, property or event in the question does not exist.
pub fn explain(
    mut playback: Playback,
    at: Option<Position>,
    question: &Question,
    on_progress: &mut dyn FnMut(&Explanation) -> bool,
) -> Result<Explanation, Diagnostic> {
    let at = at.unwrap_or(playback.end);
    let unmet = playback.first_unmet.take();
    let is_open_question = matches!(question, Question::MostNotable | Question::Outcome);
    let unmet = unmet.filter(|unmet| is_open_question && unmet.at.min(playback.end) <= at);
    let liveness: Vec<String> = playback.liveness_violations.drain(..).map(|(name, _)| name).collect();
    let (run, fact) = match unmet {
        Some(unmet) => {
            let run = OriginalRun::new(playback, unmet.at, unmet.command_count);
            let fact = question::unmet_fact(&run, unmet);
            (run, fact)
        }
        None => {
            let run = OriginalRun::new(playback, at, usize::MAX);
            let fact = question::fact_of(&run, question, &liveness)?;
            (run, fact)
        }
    };
    let mut analysis = Analysis::new(run, fact, on_progress);
    // A cancelled analysis still concludes from the re-runs so far.
    let _cancelled = analysis.find_causes();
    Ok(analysis.conclude())
}

/// The run in question, up to the position in question.
struct OriginalRun {
    inputs: RunInputs,
    at: Position,
    /// The run at `at`, with the data that a headless run lacks.
    engine: Box<dyn Engine>,
    /// Its frame, with only the outages that a look-ahead confirms.
    frame: Frame,
    candidates: Vec<Cause>,
}

impl OriginalRun {
    /// Keeps at most `command_count` commands, and none after `at`: later ones cannot be causes, and would affect the
    /// results of pending operations.
    fn new(playback: Playback, at: Position, command_count: usize) -> OriginalRun {
        let mut schedule = Schedule::default();
        for entry in playback.schedule.iter().take(command_count).filter(|entry| entry.at <= at) {
            schedule.insert(entry.clone());
        }
        let is_whole_run = at == playback.end && schedule.len() == playback.schedule.len();
        let inputs = RunInputs { system: playback.system, settings: playback.settings, schedule };
        let engine = if is_whole_run {
            playback.engine
        } else {
            let mut timeline = Timeline::new(inputs.start(), inputs.schedule.clone());
            timeline.seek(at, MAX_STEPS);
            timeline.engine().fork()
        };
        let mut frame = engine.frame();
        crate::outage::confirm(engine.as_ref(), &mut frame);
        let candidates = inputs.candidates(&frame.nodes);
        OriginalRun { inputs, at, engine, frame, candidates }
    }
}

/// The caller asked to stop.
struct Cancelled;

struct Analysis<'a> {
    run: OriginalRun,
    experiment: Experiment,
    explanation: Explanation,
    /// The causes without which a failed operation gets no response. They only revealed the failure.
    triggers: Vec<Cause>,
    on_progress: &'a mut dyn FnMut(&Explanation) -> bool,
}

impl<'a> Analysis<'a> {
    fn new(run: OriginalRun, fact: Fact, on_progress: &'a mut dyn FnMut(&Explanation) -> bool) -> Analysis<'a> {
        let experiment = Experiment::new(&run, fact);
        let outlook = experiment.outlook();
        let explanation = Explanation {
            subject: experiment.now.subject.clone(),
            fact: experiment.now.description.clone(),
            is_temporary: outlook.is_some()
                && matches!(experiment.fact, Fact::Unmet(_) | Fact::Property(_) | Fact::Service),
            outlook,
            blockers: blockers::blockers(&run, &experiment),
            ..Explanation::default()
        };
        Analysis { run, experiment, explanation, triggers: Vec::new(), on_progress }
    }

    fn find_causes(&mut self) -> Result<(), Cancelled> {
        let candidates = self.relevant_candidates();
        self.explanation.total_runs = candidates.len().min(MAX_CANDIDATES) as u32;
        self.report_progress()?;
        // Requests are left out of joint causes because nothing happens without them, and recoveries because they
        // depend on their faults.
        let mut undecided: Vec<&Cause> = Vec::new();
        for (index, candidate) in candidates.iter().enumerate() {
            let effect = if index < MAX_CANDIDATES { self.test(&[candidate])? } else { Effect::None };
            if matches!(effect, Effect::None | Effect::Reduces) && candidate.kind < CauseKind::Request {
                undecided.push(candidate);
            }
        }
        // Almost any large change can make another server win an election.
        let is_found = self.decisive().flatten().any(|cause| cause.kind < CauseKind::Request);
        if !(is_found && self.experiment.depends_on_chance()) {
            self.find_joint_causes(undecided)?;
        }
        // The remedy for a seeded bug is to fix it, not to change an option.
        if self.decisive().flatten().any(|cause| cause.kind == CauseKind::SeededBug) {
            return Ok(());
        }
        if let Fact::Handover { timeouts, .. } = &self.experiment.fact {
            for timeout in self.run.inputs.default_timeouts(timeouts) {
                self.test(&[&timeout])?;
            }
        }
        self.flip_switches()
    }

    /// The candidates, except for set-up and for the request of the operation in question.
    fn relevant_candidates(&self) -> Vec<Cause> {
        let mut candidates = self.run.candidates.clone();
        if !self.experiment.depends_on_chance() {
            candidates.retain(|cause| cause.kind != CauseKind::Scheduling || cause.at != Some(Time::ZERO));
        }
        if let Some((client, request, nth)) = self.experiment.fact.operation() {
            let engine = self.run.engine.as_ref();
            let called = find_operation(engine, client, request, nth).map(|view| view.invoked_at.time);
            let own = format!("{} ", engine.node_name(client));
            candidates.retain(|cause| cause.at != called || !cause.line.starts_with(&own));
        }
        candidates
    }

    fn report_progress(&mut self) -> Result<(), Cancelled> {
        if (self.on_progress)(&self.explanation) { Ok(()) } else { Err(Cancelled) }
    }

    fn count_run(&mut self) -> Result<(), Cancelled> {
        self.explanation.runs += 1;
        self.explanation.total_runs = self.explanation.total_runs.max(self.explanation.runs);
        self.report_progress()
    }

    /// Re-runs without `causes`, and records the result if it is informative.
    fn test(&mut self, causes: &[&Cause]) -> Result<Effect, Cancelled> {
        let (effect, observation) = self.experiment.run_without(causes);
        if self.experiment.now.has_failed && observation.is_pending {
            self.triggers.extend(causes.iter().copied().cloned());
        }
        let is_informative = match causes[0].kind {
            // Of course an operation is not invoked without the workload that invokes it.
            CauseKind::Request => observation.key != fact::NOT_INVOKED_KEY,
            CauseKind::Default => matches!(effect, Effect::Decides | Effect::Reduces),
            _ => true,
        };
        if is_informative {
            let (influence, outcome) = match effect {
                Effect::Decides | Effect::Reduces => (Influence::Decisive, observation.conditional),
                Effect::Delays(span) => (Influence::Timing, text!("the same would happen up to {span} later")),
                Effect::None => (Influence::None, observation.conditional),
            };
            self.explanation.counterfactuals.push(Counterfactual {
                without: causes.iter().copied().cloned().collect(),
                description: describe_counterfactual(causes, &outcome, &self.run.inputs.settings.topology),
                outcome,
                influence,
            });
        }
        self.count_run().map(|()| effect)
    }

    /// Finds minimal sets of `undecided` that change the fact although none of their members does alone.
    fn find_joint_causes(&mut self, mut undecided: Vec<&Cause>) -> Result<(), Cancelled> {
        while undecided.len() > 1 && self.changes_without(&undecided)? {
            let mut set = undecided.clone();
            // Drop the lowest-ranked and oldest candidates first.
            for index in (0..set.len()).rev() {
                let member = set.remove(index);
                if set.is_empty() || !self.changes_without(&set)? {
                    set.insert(index, member);
                }
            }
            // This result replaces those of the members.
            let is_member = |without: &[Cause]| matches!(without, [cause] if set.contains(&cause));
            self.explanation.counterfactuals.retain(|counterfactual| !is_member(&counterfactual.without));
            self.test(&set)?;
            undecided.retain(|cause| !set.contains(cause));
        }
        Ok(())
    }

    fn changes_without(&mut self, causes: &[&Cause]) -> Result<bool, Cancelled> {
        let changes = self.run.inputs.is_valid_without(causes) && self.experiment.changes_without(causes);
        self.count_run().map(|()| changes)
    }

    /// For a lasting failure, tries the other value of each switch that is at its default.
    fn flip_switches(&mut self) -> Result<(), Cancelled> {
        let is_failure = match self.experiment.fact {
            Fact::Service => self.run.frame.cluster_outage().is_some(),
            Fact::Unmet(_) => !self.explanation.is_temporary,
            _ => self.experiment.now.count.is_some_and(|count| count > 0),
        };
        if is_failure && self.experiment.timeline.steps() <= MAX_STEPS_FOR_SWITCHES {
            for switch in self.run.inputs.default_switches(&self.run.frame.nodes).iter().take(MAX_SWITCHES) {
                self.test(&[switch])?;
            }
        }
        Ok(())
    }

    /// The decisive causes. Those in one slice decide only together.
    fn decisive(&self) -> impl Iterator<Item = &[Cause]> {
        self.explanation.counterfactuals_with(Influence::Decisive).map(|counterfactual| &counterfactual.without[..])
    }

    /// Sorts the decisive results first, and fills in the main causes and the narrative.
    fn conclude(mut self) -> Explanation {
        self.explanation.counterfactuals.sort_by_key(|counterfactual| {
            let kind = counterfactual.without.first().map(|cause| cause.kind);
            (counterfactual.influence, kind)
        });
        let decisive: Vec<&[Cause]> = self.decisive().collect();
        // The description of a cluster-wide outage already includes its reason.
        let is_self_explanatory = self.experiment.fact == Fact::Service && self.run.frame.cluster_outage().is_some();
        let is_trigger = |set: &&[Cause]| set.iter().all(|cause| self.triggers.contains(cause));
        let (triggers, others): (Vec<&[Cause]>, Vec<&[Cause]>) = decisive.iter().copied().partition(is_trigger);
        let named = if others.is_empty() { triggers } else { others };
        let mut causes = if is_self_explanatory { Vec::new() } else { main_causes(&named) };
        if matches!(self.experiment.fact, Fact::Handover { .. }) {
            causes.retain(|cause| cause.kind != CauseKind::Default);
            causes.extend(decisive.iter().copied().flatten().filter(|cause| cause.kind == CauseKind::Default).cloned());
        }
        let decisive: Vec<&Cause> = decisive.into_iter().flatten().collect();
        let related_scenario = related::related_scenario(self.run.inputs.system, &self.experiment, &decisive);
        let narrative = narrative::narrative(&self.run, &self.experiment, &decisive);
        let steps = narrative::steps(&self.run, &causes);
        Explanation { causes, related_scenario, narrative, steps, ..self.explanation }
    }
}

/// The causes that the summary names: a seeded bug; or else the latest faults, the options and the joint causes; or else
/// the latest cause of the highest-ranked kind.
fn main_causes(decisive: &[&[Cause]]) -> Vec<Cause> {
    let latest = |kind: CauseKind, count: usize| {
        let singles = decisive.iter().filter(|set| set.len() == 1).map(|set| &set[0]);
        let mut causes: Vec<Cause> = singles.filter(|cause| cause.kind == kind).cloned().collect();
        causes.sort_by_key(|cause| cause.at);
        causes.dedup_by(|next, last| next.description == last.description);
        causes.split_off(causes.len().saturating_sub(count))
    };
    let bug = latest(CauseKind::SeededBug, 1);
    if !bug.is_empty() {
        return bug;
    }
    let mut causes = latest(CauseKind::Action, MAX_NAMED_PER_KIND);
    causes.extend(latest(CauseKind::Setting, MAX_NAMED_PER_KIND));
    for joint in decisive.iter().filter(|set| set.len() > 1) {
        if causes.is_empty() || causes.len() + joint.len() <= MAX_NAMED {
            causes.extend_from_slice(joint);
        }
    }
    causes.sort_by_key(|cause| (cause.kind, cause.at));
    causes.dedup_by(|next, last| next.description == last.description);
    let others = [CauseKind::Request, CauseKind::Default, CauseKind::Recovery, CauseKind::Scheduling];
    let first_found = [causes].into_iter().chain(others.map(|kind| latest(kind, 1))).find(|causes| !causes.is_empty());
    first_found.unwrap_or_default()
}
