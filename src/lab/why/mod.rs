//! "Why?": explains a fact by re-running without each candidate cause. A cause is decisive if its removal changes the
//! fact.
//!
//! All re-runs use the same seed, so they differ only in the removed causes. The result is a test on that seed, not a
//! proof.

mod counterfactual;
mod fact;
mod narrative;
mod candidates;

use engine::Engine;
use engine::play::Playback;
use engine::schedule::Schedule;
use sim::{NodeId, NodeKind, Span, Time};
use text::{Text, text};
use worker_api::frame::{OperationFrame, Outcome, Position};
use worker_api::why::{Blocker, Cause, Counterfactual, Explanation, Outage, Question, Removal};
use worker_api::{Diagnostic, TraceKind, TraceLine};

use crate::inputs::RunInputs;
use crate::timeline::Timeline;

use counterfactual::describe_counterfactual;
use fact::{
    Event, Fact, Observation, UNAVAILABLE_KEY, client_operations, find_operation, violation_message, waiting_for,
};

/// The work limit of one re-run.
const MAX_STEPS: u64 = 2_000_000;
/// Further candidates are not tried individually.
const MAX_CANDIDATES: usize = 48;
/// Up to this many candidates, all pairs are tried when no single one is decisive.
const MAX_PAIRWISE_CANDIDATES: usize = 10;
/// How long to simulate past the queried position for a pending operation's result, and the steps between checks.
const RESPONSE_TIMEOUT: Span = Span::seconds(30);
const STEPS_PER_POLL: u32 = 64;
/// A shorter wait is normal.
const MIN_NOTABLE_WAIT: Span = Span::seconds(1);
/// The limit on the causes named in the summary.
const MAX_NAMED_CAUSES: usize = 2;

/// Explains a fact about a run at `at`, or at its end. `on_progress` receives each partial result, and returns false to
/// stop.
///
/// # Errors
/// The operation, property or event in the question does not exist.
pub fn explain(
    playback: Playback,
    at: Option<Position>,
    question: &Question,
    on_progress: &mut dyn FnMut(&Explanation) -> bool,
) -> Result<Explanation, Diagnostic> {
    let at = at.unwrap_or(playback.end);
    let expected: Vec<String> = playback.liveness_violations.into_iter().map(|(name, _)| name).collect();
    let mut schedule = Schedule::default();
    // Later commands cannot be causes, and would affect the results of pending operations.
    for entry in playback.schedule.iter().filter(|entry| entry.at <= at) {
        schedule.insert(entry.clone());
    }
    let inputs = RunInputs { system: playback.system, settings: playback.settings, schedule };
    let mut analysis = Analysis::new(inputs, at, question, &expected)?;
    analysis.explanation.blockers = analysis.blockers();
    let candidates = analysis.candidates();
    analysis.explanation.total_runs = candidates.len().min(MAX_CANDIDATES) as u32;
    if on_progress(&analysis.explanation) && analysis.try_each(&candidates, on_progress) {
        analysis.try_combinations(&candidates, on_progress);
    }
    analysis.conclude();
    Ok(analysis.explanation)
}

struct Analysis {
    inputs: RunInputs,
    at: Position,
    timeline: Timeline,
    fact: Fact,
    observation: Observation,
    explanation: Explanation,
}

impl Analysis {
    fn new(inputs: RunInputs, at: Position, question: &Question, expected: &[String]) -> Result<Analysis, Diagnostic> {
        let mut timeline = Timeline::new(inputs.start(), inputs.schedule.clone());
        timeline.seek(at, MAX_STEPS);
        let fact = fact_of(&inputs, timeline.engine(), at, question, expected)?;
        let now = observe(&inputs, &timeline, &fact, at, None);
        let observation = observe_final(&timeline, &fact, now.clone(), at, None);
        let explanation = Explanation { subject: now.subject, fact: now.description, ..Explanation::default() };
        Ok(Analysis { inputs, at, timeline, fact, observation, explanation })
    }

    /// The candidate causes, except the request of the operation in question.
    fn candidates(&self) -> Vec<Cause> {
        let engine = self.timeline.engine();
        let clients: Vec<String> = engine
            .frame()
            .nodes
            .into_iter()
            .filter(|node| node.kind == NodeKind::Client)
            .map(|node| node.name)
            .collect();
        let mut candidates = self.inputs.candidates(&|name| clients.iter().any(|client| client == name));
        if let Fact::Operation { client, request, nth } = &self.fact {
            let called = find_operation(engine, *client, request, *nth).map(|view| view.invoked_at.time);
            let own = format!("{} ", engine.node_name(*client));
            candidates.retain(|cause| cause.at != called || !cause.line.starts_with(&own));
        }
        candidates
    }

    /// Re-runs without `causes`, and observes the fact.
    fn observe_without(&self, causes: &[&Cause]) -> Observation {
        let inputs = self.inputs.without(causes);
        let first = causes.iter().filter_map(|cause| cause.at).min();
        let has_same_settings = causes.iter().all(|cause| matches!(cause.undo, Removal::Entry(_)));
        let mut timeline = match first.filter(|_| has_same_settings) {
            Some(first) => self.timeline.branch(inputs.schedule.clone(), Position::at(first)),
            None => Timeline::new(inputs.start(), inputs.schedule.clone()),
        };
        timeline.seek(self.at, MAX_STEPS);
        let found = observe(&inputs, &timeline, &self.fact, self.at, first);
        observe_final(&timeline, &self.fact, found, self.at, first)
    }

    fn test_causes(&mut self, causes: &[&Cause]) -> bool {
        let found = self.observe_without(causes);
        let is_decisive = !found.is_equivalent(&self.observation);
        let without = causes.iter().copied().cloned().collect();
        self.explanation.counterfactuals.push(Counterfactual {
            without,
            description: describe_counterfactual(causes, &found.conditional),
            outcome: found.conditional,
            is_decisive,
        });
        self.explanation.runs += 1;
        is_decisive
    }

    /// Removes one candidate at a time. Returns false if the caller cancelled.
    fn try_each(&mut self, candidates: &[Cause], on_progress: &mut dyn FnMut(&Explanation) -> bool) -> bool {
        for candidate in candidates.iter().take(MAX_CANDIDATES) {
            self.test_causes(&[candidate]);
            if !on_progress(&self.explanation) {
                return false;
            }
        }
        true
    }

    /// If no single fault, option or bug is decisive, searches for a minimal set that is.
    fn try_combinations(&mut self, candidates: &[Cause], on_progress: &mut dyn FnMut(&Explanation) -> bool) {
        let differs = |analysis: &Analysis, set: &[&Cause]| {
            analysis.inputs.is_valid_without(set) && !analysis.observe_without(set).is_equivalent(&analysis.observation)
        };
        // Leave out requests, without which nothing happens, and recoveries, which depend on their faults.
        let all: Vec<&Cause> =
            candidates.iter().filter(|cause| cause.kind < worker_api::why::CauseKind::Request).collect();
        let is_known = |counterfactual: &Counterfactual| {
            counterfactual.is_decisive && counterfactual.without.iter().any(|cause| all.contains(&cause))
        };
        if self.explanation.counterfactuals.iter().any(is_known) || all.len() < 2 || !differs(self, &all) {
            return;
        }
        if all.len() <= MAX_PAIRWISE_CANDIDATES {
            for (index, one) in all.iter().enumerate() {
                for other in &all[index + 1..] {
                    if differs(self, &[one, other]) {
                        self.test_causes(&[one, other]);
                        return;
                    }
                }
                if !on_progress(&self.explanation) {
                    return;
                }
            }
        }
        let mut set = all;
        let mut index = 0;
        while index < set.len() && on_progress(&self.explanation) {
            let kept = set.remove(index);
            if !differs(self, &set) {
                set.insert(index, kept);
                index += 1;
            }
        }
        self.test_causes(&set);
    }

    /// Sorts the decisive results first, and fills in the main causes and the narrative.
    fn conclude(&mut self) {
        let counterfactuals = &mut self.explanation.counterfactuals;
        counterfactuals.sort_by_key(|counterfactual| {
            (!counterfactual.is_decisive, counterfactual.without.first().map(|cause| cause.kind))
        });
        // The description of a cluster-wide outage already includes its reason.
        let is_self_explanatory =
            self.fact == Fact::Service && self.timeline.engine().frame().cluster_outage().is_some();
        let decisive: Vec<&Cause> = counterfactuals
            .iter()
            .filter(|counterfactual| counterfactual.is_decisive)
            .flat_map(|counterfactual| &counterfactual.without)
            .collect();
        self.explanation.causes = if is_self_explanatory { Vec::new() } else { main_causes(&decisive) };
        self.explanation.related_scenario = self.related_scenario();
        let trace = self.inputs.replay_with_trace(self.at).engine_mut().take_trace();
        let anchor = self.anchor(&trace);
        self.explanation.narrative = narrative::narrative(&trace, anchor, &self.explanation.counterfactuals);
    }

    /// The trace entry at which the narrative ends.
    fn anchor(&self, trace: &[TraceLine]) -> u32 {
        let engine = self.timeline.engine();
        let last = |matches: &dyn Fn(&TraceLine) -> bool| {
            trace.iter().rfind(|line| matches(line)).map_or(0, |line| line.number)
        };
        match &self.fact {
            Fact::Operation { client, request, nth } => {
                find_operation(engine, *client, request, *nth).map_or(0, |view| view.entry)
            }
            Fact::Property(name) => {
                let properties = engine.properties();
                let violation = properties
                    .iter()
                    .find(|property| property.name == *name)
                    .and_then(|property| property.violation.as_ref());
                let at = violation.map_or(self.at, |violation| violation.at);
                last(&|line| line.at <= at)
            }
            Fact::Event { event, nth } => event.find(trace, *nth).map_or(0, |line| line.number),
            Fact::LostWrite => last(&|line| line.kind == TraceKind::Note),
            Fact::Node(id) => last(&|line| {
                line.node == *id && matches!(line.kind, TraceKind::Note | TraceKind::Mark | TraceKind::Crash)
            }),
            Fact::Service => {
                let leader = engine
                    .timeline_data()
                    .leaders
                    .iter()
                    .rfind(|bar| !bar.is_unconfirmed)
                    .map(|bar| bar.to.unwrap_or(bar.from));
                last(&|line| {
                    matches!(line.kind, TraceKind::Note | TraceKind::Mark) && leader.is_none_or(|at| line.at.time <= at)
                })
            }
        }
    }

    /// The outages and waits that are relevant to the fact.
    fn blockers(&self) -> Vec<Blocker> {
        let engine = self.timeline.engine();
        let frame = engine.frame();
        let node = match &self.fact {
            Fact::Node(id) | Fact::Operation { client: id, .. } => Some(*id),
            _ => None,
        };
        let mut missing = frame.outages;
        missing.retain(|outage| outage.waiter.is_none() || outage.waiter == node);
        let waits = frame.waits.iter().filter(|wait| node.is_some() && wait.waiter.node == node);
        for wait in waits {
            let from: Vec<String> =
                wait.from.iter().filter_map(|party| party.node).map(|id| engine.node_name(id)).collect();
            let description = match (node, from.as_slice()) {
                (Some(node), []) => waiting_for(&engine.node_name(node), &wait.description),
                (Some(node), from) => {
                    text!(
                        "{waiter} is waiting for {missing} from {from}",
                        waiter = engine.node_name(node),
                        missing = wait.description,
                        from = Text::list(from.iter().cloned())
                    )
                }
                _ => continue,
            };
            if !missing.iter().any(|outage| outage.missing == wait.description && outage.waiter == node) {
                missing.push(Outage {
                    missing: wait.description.clone(),
                    waiter: node,
                    reason: Text::default(),
                    description,
                });
            }
        }
        let mut blockers = self.with_start_times(missing);
        if let (Fact::Node(id), Some(leader)) = (&self.fact, frame.stats.leader)
            && leader != *id
            && frame.nodes.get(usize::from(id.0)).is_some_and(|node| node.kind == NodeKind::Server)
        {
            let bars = engine.timeline_data().leaders;
            let since =
                bars.iter().rfind(|bar| bar.node == leader && !bar.is_unconfirmed).map_or(Time::ZERO, |bar| bar.from);
            let (name, rule) = (engine.node_name(leader), Text::from(self.inputs.system.election_rule()));
            let description =
                if rule.is_empty() { text!("{name} is the leader") } else { text!("{name} is the leader: {rule}") };
            blockers.push(Blocker { description, since });
        }
        blockers
    }

    fn with_start_times(&self, missing: Vec<Outage>) -> Vec<Blocker> {
        let mut since: Vec<Option<Time>> = vec![None; missing.len()];
        if missing.is_empty() {
            return Vec::new();
        }
        let mut replay = self.timeline.replay_from_start(self.inputs.start());
        while let Some(now) = replay.step(self.at.time) {
            for (since, outage) in since.iter_mut().zip(&missing) {
                *since = if replay.engine().is_outage_active(outage) { since.or(Some(now)) } else { None };
            }
        }
        let blocker = |(since, outage): (Option<Time>, Outage)| Blocker {
            description: outage.description,
            since: since.unwrap_or(self.at.time),
        };
        since.into_iter().zip(missing).map(blocker).collect()
    }

    /// How many of the decisive causes' verbs occur in a scenario.
    fn similarity(&self, text: &str) -> usize {
        let decisive = self
            .explanation
            .counterfactuals
            .iter()
            .filter(|counterfactual| counterfactual.is_decisive)
            .flat_map(|counterfactual| &counterfactual.without);
        let verbs = decisive.filter_map(|cause| cause.line.split(' ').next());
        verbs.filter(|verb| text.lines().any(|line| line.split(' ').next() == Some(verb))).count()
    }

    /// A scenario with the same seeded bug, the same violation, or likewise no leader.
    fn related_scenario(&self) -> Option<(String, Text)> {
        let system = self.inputs.system;
        let scenarios = system.scenarios();
        let decisive_bug = system.seeded_bugs().iter().find(|bug| {
            let line = format!("flaw {}", bug.name);
            let is_decisive = |counterfactual: &Counterfactual| {
                counterfactual.is_decisive && counterfactual.without.iter().any(|cause| cause.line == line)
            };
            self.explanation.counterfactuals.iter().any(is_decisive)
        });
        let line = match &self.fact {
            Fact::Property(name) => format!("\nexpect {name} violated"),
            Fact::Service if self.observation.key == UNAVAILABLE_KEY => "\nexpect no leader".to_owned(),
            _ => return None,
        };
        let found = match decisive_bug {
            Some(bug) => scenarios.iter().find(|(name, _)| *name == bug.scenario),
            None => scenarios
                .iter()
                .rev()
                .filter(|(_, text)| text.contains(&line))
                .max_by_key(|(_, text)| self.similarity(text)),
        };
        found.map(|(name, text)| ((*name).to_owned(), engine::system::title(text, name)))
    }
}

/// If the observed operation is pending, continues the run and observes its eventual result.
fn observe_final(
    timeline: &Timeline,
    fact: &Fact,
    mut observation: Observation,
    at: Position,
    since: Option<Time>,
) -> Observation {
    let (mut run, mut has_more) = (timeline.replay_from_cursor(), true);
    while observation.is_pending && has_more {
        has_more = (0..STEPS_PER_POLL).all(|_| run.step(at.time + RESPONSE_TIMEOUT).is_some());
        observation = fact.observe(run.engine(), since);
    }
    observation
}

/// Observes the fact. For an event, this needs a replay with the formatted trace.
fn observe(inputs: &RunInputs, timeline: &Timeline, fact: &Fact, at: Position, since: Option<Time>) -> Observation {
    match fact {
        Fact::Event { .. } => fact.observe(inputs.replay_with_trace(at).engine(), since),
        _ => fact.observe(timeline.engine(), since),
    }
}

fn fact_of(
    inputs: &RunInputs,
    engine: &dyn Engine,
    at: Position,
    question: &Question,
    expected: &[String],
) -> Result<Fact, Diagnostic> {
    Ok(match question {
        Question::MostNotable => most_notable_fact(engine, expected),
        Question::Service => Fact::Service,
        Question::Node(id) => Fact::Node(*id),
        Question::Operation(id) => operation_fact(engine, id.client, Some(id.number)).ok_or_else(no_such_operation)?,
        Question::LastOperation(client) => operation_fact(engine, *client, None).ok_or_else(no_such_operation)?,
        Question::Property(name) => {
            if !engine.properties().iter().any(|property| property.name == name) {
                let hint = worker_api::did_you_mean(name, inputs.system.property_names().into_iter());
                return Err(Diagnostic::new(
                    text!("{system} has no property `{name}`", system = Text::verbatim(inputs.system.name())),
                    hint,
                ));
            }
            Fact::Property(name.clone())
        }
        Question::Event(number) => {
            let trace = inputs.replay_with_trace(at).engine_mut().take_trace();
            let Some(line) = (*number as usize).checked_sub(1).and_then(|index| trace.get(index)) else {
                return Err(Diagnostic::new(
                    "no such event up to this time",
                    "choose an event number from `netsplit trace`",
                ));
            };
            let event = Event::of(line);
            let nth = trace[..line.number as usize - 1].iter().filter(|other| event.matches(other)).count();
            Fact::Event { event, nth }
        }
    })
}

fn no_such_operation() -> Diagnostic {
    Diagnostic::new("no such operation up to this time", "choose an operation that has already been invoked")
}

/// The client's operation with this number, or its latest.
fn operation_fact(engine: &dyn Engine, client: NodeId, number: Option<u64>) -> Option<Fact> {
    let operations = client_operations(engine, client);
    let index = number.map_or(operations.len(), |number| number as usize).checked_sub(1)?;
    let request = operations.get(index)?.request.clone();
    let nth = operations[..index].iter().filter(|operations| operations.request == request).count();
    Some(Fact::Operation { client, request, nth })
}

/// In order of preference: a violation, a lost write, an outage, and an unsuccessful or long-pending operation.
fn most_notable_fact(engine: &dyn Engine, expected: &[String]) -> Fact {
    let properties = engine.properties();
    let violated = properties.iter().filter_map(|property| Some((property.violation.as_ref()?.at, property)));
    if let Some((_, property)) = violated.min_by_key(|(at, _)| *at) {
        return Fact::Property(property.name.to_owned());
    }
    // A liveness property counts only if the script expects its violation, since it need not hold before the end.
    if let Some(name) = expected.iter().find(|name| violation_message(engine, &properties, name).is_some()) {
        return Fact::Property(name.clone());
    }
    let frame = engine.frame();
    if frame.stats.lost_writes > 0 {
        return Fact::LostWrite;
    }
    let is_missing = frame.stats.leaderless.is_some() && frame.stats.leader.is_none();
    if is_missing || frame.cluster_outage().is_some() {
        return Fact::Service;
    }
    // An operation that was invoked just now is expected to be pending.
    let fails = |operation: &&OperationFrame| match operation.outcome {
        Outcome::Ok => false,
        Outcome::Pending => frame.at.time.since(operation.invoked_at) > MIN_NOTABLE_WAIT,
        Outcome::Failed | Outcome::Indeterminate => true,
    };
    let last = frame.operations.iter().filter(fails).max_by_key(|operation| operation.invoked_at);
    last.and_then(|last| operation_fact(engine, last.id.client, Some(last.id.number))).unwrap_or(Fact::Service)
}

/// The latest decisive causes of the highest-ranked kind.
fn main_causes(decisive: &[&Cause]) -> Vec<Cause> {
    let Some(kind) = decisive.iter().map(|cause| cause.kind).min() else { return Vec::new() };
    let mut causes: Vec<Cause> = decisive.iter().filter(|cause| cause.kind == kind).copied().cloned().collect();
    causes.sort_by_key(|cause| cause.at);
    causes.dedup_by(|next, last| next.description == last.description);
    let named = if kind == worker_api::why::CauseKind::Action { MAX_NAMED_CAUSES } else { 1 };
    causes.split_off(causes.len().saturating_sub(named))
}
