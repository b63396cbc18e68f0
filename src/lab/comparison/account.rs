//! What a run had come to by an instant.

use describe::TimeSeries;
use engine::Engine;
use sim::Time;
use text::Text;
use worker_api::comparison::{RunSummary, SideSummary};
use worker_api::frame::Frame;

use crate::comparison::ages::ages;
use crate::comparison::run::{Run, stand_at};

/// How often each came, over the whole run.
fn totals(course: &TimeSeries) -> Vec<(Text, u32)> {
    let total = |part: usize| course.buckets.iter().map(|bar| bar[part]).sum();
    course.series.iter().enumerate().map(|(part, name)| (name.clone(), total(part))).collect()
}

/// None unless servers are split.
fn sides(engine: &dyn Engine, frame: &Frame) -> Option<Vec<SideSummary>> {
    let sides = &frame.stats.sides;
    let told = sides.iter().map(|side| SideSummary {
        members: side.members.iter().map(|id| engine.node_name(*id)).collect(),
        operations: [side.ok, side.failed, side.indeterminate],
    });
    (sides.len() > 1).then(|| told.collect())
}

/// A run counts anew when its network changes, so it is looked at just before each fault ended.
fn healed_sides(run: &Run, engine: &dyn Engine) -> Option<Vec<SideSummary>> {
    let mut ends: Vec<Time> = engine.timeline_data().faults.iter().filter_map(|fault| fault.to).collect();
    ends.sort_unstable();
    let mut again = run.begin();
    ends.into_iter().fold(None, |last, end| {
        let before = stand_at(&mut again, Time(end.0.saturating_sub(1)));
        sides(before.as_ref(), &before.frame()).or(last)
    })
}

pub fn account(run: &Run, engine: &dyn Engine, frame: &Frame) -> RunSummary {
    let (system, ended) = (run.system, engine.outcome_counts());
    let readout = &frame.stats;
    let broken = frame.properties.iter().filter(|claim| claim.violation.is_some());
    RunSummary {
        system: system.name().to_owned(),
        title: system.title().into(),
        leaderless: readout.leaderless,
        operations: [ended.ok, ended.failed, ended.indeterminate],
        sides: sides(engine, frame).or_else(|| healed_sides(run, engine)).unwrap_or_default(),
        lost_writes: (readout.voters > 0).then_some((readout.lost_writes, readout.kept_writes + readout.lost_writes)),
        reads: ages(&engine.timeline_data().client_history.timed_history()),
        calls: frame.time_series.iter().flat_map(totals).collect(),
        violated: broken.map(|claim| claim.description.clone()).collect(),
    }
}
