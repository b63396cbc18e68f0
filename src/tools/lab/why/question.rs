//! Turns a question into the fact to explain, and finds the question that a run raises.

use engine::Engine;
use engine::play::UnmetCondition;
use engine::script::Condition;
use sim::{NodeId, Span, Time};
use text::{Diagnostic, Text, text};
use worker_api::frame::{OperationFrame, Outcome};
use worker_api::status::{StatusLevel, StatusTopic};
use worker_api::why::{Cause, CauseKind, Question};

use super::fact::{Event, Fact, client_operations, leader_losses, violation_message};
use super::{OriginalRun, handover, services};

/// A shorter wait is normal.
const MIN_NOTABLE_WAIT: Span = Span::seconds(1);
/// The leader flaps if it is lost at least this often, and more often than the script injects faults.
const MIN_FLAPS: u64 = 3;

/// `liveness` names the liveness properties that the script expects to be violated at its end.
pub fn fact_of(run: &OriginalRun, question: &Question, liveness: &[String]) -> Result<Fact, Diagnostic> {
    let (engine, system) = (run.engine.as_ref(), run.inputs.system);
    Ok(match question {
        Question::MostNotable => reported_fact(run, liveness),
        Question::Outcome => outcome(run, liveness).unwrap_or(Fact::Service),
        Question::Service => Fact::Service,
        Question::Node(id) => services::notable_fact(&run.frame, Some(*id)).unwrap_or(Fact::Node(*id)),
        Question::Operation(id) => operation_fact(engine, id.client, Some(id.number)).ok_or_else(no_such_operation)?,
        Question::LastOperation(client) => operation_fact(engine, *client, None).ok_or_else(no_such_operation)?,
        Question::Property(name) => {
            let name = engine.property_name(name).unwrap_or(name);
            if !run.frame.properties.iter().any(|property| property.name == name) {
                let hint = worker_api::did_you_mean(name, system.property_names().into_iter());
                let message = text!("{system} has no property `{name}`", system = Text::verbatim(system.name()));
                return Err(Diagnostic::new(message, hint));
            }
            Fact::Property(name.to_owned())
        }
        Question::Event(number) => {
            let trace = run.inputs.replay_with_trace(run.at).engine_mut().take_trace();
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

/// The fact that the status sentence reports.
fn reported_fact(run: &OriginalRun, liveness: &[String]) -> Fact {
    let calls = || services::notable_fact(&run.frame, None);
    let fact = match &run.frame.status.topic {
        StatusTopic::LostWrite => Some(Fact::LostWrite),
        StatusTopic::Violation(name) => Some(Fact::Property(name.clone())),
        StatusTopic::Leader => Some(flapping_leader(run).unwrap_or(Fact::Service)),
        StatusTopic::Problem => run
            .frame
            .cluster_outage()
            .map(|_| Fact::Service)
            .filter(|_| run.frame.stats.leader.is_none() && run.frame.status.level == StatusLevel::Unavailable),
        StatusTopic::Calls => calls(),
        StatusTopic::Fault => {
            expected_violation(run, liveness).or_else(calls).or_else(|| handover::delayed_by_fault(run))
        }
        StatusTopic::Normal => {
            handover::delayed_by_fault(run).or_else(|| outcome(run, liveness)).or(Some(Fact::Service))
        }
    };
    fact.unwrap_or(Fact::Status)
}

fn outcome(run: &OriginalRun, liveness: &[String]) -> Option<Fact> {
    failure(run, liveness).or_else(|| consequence(run))
}

/// The fact behind a failed `expect` or `until`: a violation if it expected the property to hold, or else the condition.
pub fn unmet_fact(run: &OriginalRun, unmet: UnmetCondition) -> Fact {
    let engine = run.engine.as_ref();
    match &unmet.condition {
        Condition::Property { name, holds: true }
            if let Some(name) = engine.property_name(name)
                && violation_message(engine, &engine.properties(), name).is_some() =>
        {
            Fact::Property(name.to_owned())
        }
        _ => Fact::Unmet(unmet),
    }
}

fn no_such_operation() -> Diagnostic {
    Diagnostic::new("no such operation up to this time", "choose an operation that has already been invoked")
}

/// The client's operation with this number, or its latest.
pub fn operation_fact(engine: &dyn Engine, client: NodeId, number: Option<u64>) -> Option<Fact> {
    let operations = client_operations(engine, client);
    let index = number.map_or(operations.len(), |number| number as usize).checked_sub(1)?;
    let request = operations.get(index)?.request.clone();
    let nth = operations[..index].iter().filter(|operation| operation.request == request).count();
    Some(Fact::Operation { client, request, nth })
}

fn latest_operation(run: &OriginalRun, matches: impl Fn(&OperationFrame) -> bool) -> Option<Fact> {
    let operations = run.frame.operations.iter().filter(|operation| matches(operation));
    let last = operations.max_by_key(|operation| operation.invoked_at)?;
    operation_fact(run.engine.as_ref(), last.id.client, Some(last.id.number))
}

/// The most serious failure of the run, if it has one.
fn failure(run: &OriginalRun, liveness: &[String]) -> Option<Fact> {
    let frame = &run.frame;
    let violated = frame.properties.iter().filter_map(|property| Some((property.violation.as_ref()?.at, property)));
    if let Some((_, property)) = violated.min_by_key(|(at, _)| *at) {
        return Some(Fact::Property(property.name.clone()));
    }
    if let Some(fact) = expected_violation(run, liveness) {
        return Some(fact);
    }
    if frame.stats.lost_writes > 0 {
        return Some(Fact::LostWrite);
    }
    if let Some(fact) = services::notable_fact(frame, None) {
        return Some(fact);
    }
    // Without a leader, `Fact::Service` is about the first outage of any kind.
    if frame.cluster_outage().is_some() || frame.stats.leader.is_none() && !frame.outages.is_empty() {
        return Some(Fact::Service);
    }
    if let Some(fact) = flapping_leader(run) {
        return Some(fact);
    }
    if relevant_leader_losses(run) > 0 && frame.stats.leader.is_none() {
        return Some(Fact::Service);
    }
    latest_operation(run, |operation| match operation.outcome {
        Outcome::Ok => false,
        // An operation that was invoked just now is expected to be pending.
        Outcome::Pending => frame.at.time.since(operation.invoked_at) > MIN_NOTABLE_WAIT,
        Outcome::Failed | Outcome::Indeterminate => true,
    })
}

/// A liveness property counts only if the script expects its violation, since it need not hold before the end.
fn expected_violation(run: &OriginalRun, liveness: &[String]) -> Option<Fact> {
    let engine = run.engine.as_ref();
    let name = liveness.iter().find(|name| violation_message(engine, &engine.properties(), name).is_some())?;
    Some(Fact::Property(name.clone()))
}

fn flapping_leader(run: &OriginalRun) -> Option<Fact> {
    let losses = relevant_leader_losses(run);
    let faults = run.candidates.iter().filter(|cause| cause.kind == CauseKind::Action).count() as u64;
    (losses >= MIN_FLAPS && losses > faults).then_some(Fact::LeaderLosses)
}

/// Zero if nothing in the run depends on the leader, or the system has no way to choose one.
fn relevant_leader_losses(run: &OriginalRun) -> u64 {
    let is_relevant = run.frame.stats.leaderless.is_some() && !run.inputs.system.election_rule().is_empty();
    if is_relevant { leader_losses(run.engine.as_ref()) } else { 0 }
}

/// In a run without a failure: its calls, a change of leader, another consequence of its faults, or its latest result.
fn consequence(run: &OriginalRun) -> Option<Fact> {
    if run.frame.stats.calls.iter().any(|(_, count)| *count > 0) {
        return Some(Fact::FailedCalls { after_retries: false });
    }
    if relevant_leader_losses(run) > 0 {
        return Some(Fact::Service);
    }
    let Some((name, at)) = last_milestone_due_to_faults(run) else {
        return latest_operation(run, |operation| operation.outcome == Outcome::Ok);
    };
    let (_, title) = run.inputs.system.vocabulary().milestones.into_iter().find(|(other, _)| other == name)?;
    Some(Fact::Milestone { name, title, at })
}

/// Among the milestones that the run reaches only with its faults and seeded bugs, the one that it reaches last.
fn last_milestone_due_to_faults(run: &OriginalRun) -> Option<(&'static str, Time)> {
    let faults: Vec<&Cause> = run.candidates.iter().filter(|cause| cause.kind <= CauseKind::Action).collect();
    if faults.is_empty() {
        return None;
    }
    let healthy =
        run.inputs.without(&faults).timeline(true).replay_from_cursor().run_to(run.at.time).milestone_counts();
    let reached = run.engine.milestone_counts().0.into_iter();
    let mut remaining: Vec<&str> = reached.map(|(name, _)| name).filter(|name| healthy.count(name) == 0).collect();
    let mut replay = run.inputs.timeline(true).replay_from_cursor();
    let (mut last, mut mark_count) = (None, 0);
    while !remaining.is_empty()
        && let Some(now) = replay.step(run.at.time)
    {
        if std::mem::replace(&mut mark_count, replay.engine().mark_count()) != mark_count {
            let counts = replay.engine().milestone_counts();
            last = remaining.extract_if(.., |name| counts.count(name) > 0).last().map(|name| (name, now)).or(last);
        }
    }
    last
}
