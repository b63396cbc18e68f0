//! The outages and waits that bear on a fact, and since when they have lasted.

use sim::{NodeKind, Time};
use text::{Text, text};
use worker_api::outage::Outage;
use worker_api::why::Blocker;

use super::OriginalRun;
use super::experiment::Experiment;
use super::fact::{Fact, waiting_for};
use crate::timeline::Replay;

/// Computing waits is slow, so a run is sampled at this interval, and then stepped through only where an outage starts.
const STEPS_PER_SAMPLE: u64 = 32;

pub fn blockers(run: &OriginalRun, experiment: &Experiment) -> Vec<Blocker> {
    let (engine, frame) = (run.engine.as_ref(), &run.frame);
    let node = match &experiment.fact {
        Fact::Node(id) | Fact::Operation { client: id, .. } | Fact::Handover { client: id, .. } => Some(*id),
        // Calls between services do not need a leader.
        Fact::FailedCalls { .. } | Fact::StaleListing { .. } => return Vec::new(),
        _ => None,
    };
    let mut outages = frame.outages.clone();
    outages.retain(|outage| outage.waiter.is_none() || outage.waiter == node);
    for wait in &frame.waits {
        let Some(waiter) = wait.waiter.node.filter(|waiter| Some(*waiter) == node) else { continue };
        let (waiter, missing) = (engine.node_name(waiter), wait.description.clone());
        let from: Vec<String> =
            wait.from.iter().filter_map(|party| party.node).map(|id| engine.node_name(id)).collect();
        let description = if from.is_empty() {
            waiting_for(&waiter, &missing)
        } else {
            text!("{waiter} is waiting for {missing} from {from}", from = Text::list(from))
        };
        if !outages.iter().any(|outage| outage.missing == missing && outage.waiter == node) {
            outages.push(Outage { missing, waiter: node, reason: Text::default(), description });
        }
    }
    let blocker =
        |outage: Outage| Blocker { since: start_time(run, experiment, &outage), description: outage.description };
    let mut blockers: Vec<Blocker> = outages.into_iter().map(blocker).collect();
    if let (Fact::Node(id), Some(leader)) = (&experiment.fact, frame.stats.leader)
        && leader != *id
        && frame.nodes.get(usize::from(id.0)).is_some_and(|node| node.kind == NodeKind::Server)
    {
        let bars = engine.timeline_data().leaders;
        let since =
            bars.iter().rfind(|bar| bar.node == leader && !bar.is_unconfirmed).map_or(Time::ZERO, |bar| bar.from);
        let (name, rule) = (engine.node_name(leader), Text::from(run.inputs.system.election_rule()));
        let description =
            if rule.is_empty() { text!("{name} is the leader") } else { text!("{name} is the leader: {rule}") };
        blockers.push(Blocker { description, since });
    }
    blockers
}

/// The time from which an outage has been active up to the position in question.
fn start_time(run: &OriginalRun, experiment: &Experiment, outage: &Outage) -> Time {
    let total_steps = experiment.timeline.steps();
    let from_start = || run.inputs.timeline(true).replay_from_cursor();
    let is_active = |replay: &Replay| replay.engine().is_outage_active(outage);
    let (mut replay, mut last_inactive) = (from_start(), 0);
    for step in 1..=total_steps {
        replay.step(Time::MAX);
        if step % STEPS_PER_SAMPLE == 0 && !is_active(&replay) {
            last_inactive = step;
        }
    }
    let mut timeline =
        experiment.timeline.branch(run.inputs.schedule.clone(), worker_api::frame::Position::at(Time::MAX));
    timeline.seek_step(last_inactive);
    let (mut replay, mut since) = (timeline.replay_from_cursor(), None);
    for _ in last_inactive..total_steps.min(last_inactive + STEPS_PER_SAMPLE) {
        let now = replay.step(Time::MAX);
        since = since.or(now).filter(|_| is_active(&replay));
    }
    since.unwrap_or(run.at.time)
}
