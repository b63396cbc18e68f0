//! Summarizes a run up to some time.

use engine::Engine;
use engine::system::System;
use sim::{Span, Time};
use worker_api::comparison::{RunSummary, SideSummary};
use worker_api::frame::Frame;

use crate::comparison::staleness::read_staleness;
use crate::inputs::RunInputs;

/// The totals that are available without further work. `frame` is the current frame of `engine`.
pub fn summarize(system: &dyn System, engine: &dyn Engine, frame: &Frame) -> RunSummary {
    let (stats, counts) = (&frame.stats, engine.outcome_counts());
    let violated = || frame.properties.iter().filter(|property| property.violation.is_some());
    let start_up = stats.first_election.unwrap_or_default();
    RunSummary {
        system: system.name().to_owned(),
        title: system.title().into(),
        leader: stats.leader.map(|id| engine.node_name(id)),
        leaderless: stats.leaderless.map(|total| Span(total.0.saturating_sub(start_up.0))),
        first_election: stats.leaderless.and(stats.first_election),
        operations: [counts.ok, counts.failed, counts.indeterminate],
        lost_writes: (stats.voters > 0).then_some((stats.lost_writes, stats.kept_writes + stats.lost_writes)),
        metrics: stats.metrics.clone(),
        violated: violated().map(|property| property.description.clone()).collect(),
        violated_names: violated().map(|property| property.name.clone()).collect(),
        ..RunSummary::default()
    }
}

/// Adds the partition sides, stale reads and service calls. This may replay the run.
pub fn summarize_in_detail(run: &RunInputs, engine: &dyn Engine, frame: &Frame) -> RunSummary {
    RunSummary {
        sides: sides(engine, frame).or_else(|| healed_sides(run, engine)).unwrap_or_default(),
        reads: read_staleness(&engine.timeline_data().client_history.timed_history()),
        calls: frame.stats.calls.clone(),
        ..summarize(run.system, engine, frame)
    }
}

/// Returns `None` unless the servers are partitioned.
fn sides(engine: &dyn Engine, frame: &Frame) -> Option<Vec<SideSummary>> {
    let sides = &frame.stats.sides;
    let summaries = sides.iter().map(|side| SideSummary {
        members: side.members.iter().map(|id| engine.node_name(*id)).collect(),
        operations: [side.ok, side.failed, side.indeterminate],
    });
    (sides.len() > 1).then(|| summaries.collect())
}

/// The sides of the last healed partition. Counts reset on a network change, so this replays to just before each
/// fault's end.
fn healed_sides(run: &RunInputs, engine: &dyn Engine) -> Option<Vec<SideSummary>> {
    let mut ends: Vec<Time> = engine.timeline_data().faults.iter().filter_map(|fault| fault.to).collect();
    ends.sort_unstable();
    let mut replay = run.replay();
    ends.into_iter().fold(None, |last, end| {
        let before = replay.run_to(Time(end.0.saturating_sub(1)));
        sides(before.as_ref(), &before.frame()).or(last)
    })
}
