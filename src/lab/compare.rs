//! Compares two branches: runs them in lockstep to the first trace entry that differs, and on to a common end time.

use sim::Time;
use worker_api::TraceLine;
use worker_api::{BranchComparison, BranchSummary};

use crate::timeline::Replay;

/// The work limit per side.
const MAX_STEPS: u32 = 100_000;

/// Compares two runs up to `until`. `start(side, trace)` starts a side, with or without the formatted trace.
pub fn compare_branches(start: &dyn Fn(usize, bool) -> Replay, until: Time) -> BranchComparison {
    let [mut left, mut right] = [start(0, false), start(1, false)];
    let mut divergence = None;
    let (mut read, mut steps) = (1, 0);
    loop {
        let here = [&left, &right].map(|run| run.engine().segment().next_index());
        while divergence.is_none() && read < here[0].min(here[1]) {
            let [a, b] = [&left, &right].map(|run| run.engine().segment().get(read).copied());
            divergence = (a != b).then_some(read);
            read += 1;
        }
        // Advance the side with the shorter trace.
        let behind = if here[0] <= here[1] { [&mut left, &mut right] } else { [&mut right, &mut left] };
        let [first, second] = behind;
        if steps == MAX_STEPS * 2 || (first.step(until).is_none() && second.step(until).is_none()) {
            break;
        }
        steps += 1;
    }
    let [a, b] = [&left, &right].map(|run| run.engine().segment().next_index());
    let divergence = divergence.or_else(|| (a != b).then_some(read));
    let divergence =
        divergence.map(|number| [0, 1].map(|side| trace_line_at(&|trace| start(side, trace), number, until)));
    let is_complete = steps < MAX_STEPS * 2;
    BranchComparison {
        until,
        is_complete,
        first_divergence: divergence,
        summaries: [summarize(&left, until), summarize(&right, until)],
        scripts: Default::default(),
    }
}

/// The formatted entry with this number, if it exists by `until`. Running twice is cheaper than formatting every entry.
fn trace_line_at(start: &dyn Fn(bool) -> Replay, number: u64, until: Time) -> Option<TraceLine> {
    let mut run = start(false);
    let mut steps = 0;
    while run.engine().segment().next_index() <= number {
        run.step(until)?;
        steps += 1;
    }
    let mut run = start(steps == 0);
    for _ in 1..steps {
        run.step(until)?;
    }
    if steps > 0 {
        run.engine_mut().enable_trace();
        run.step(until)?;
    }
    run.engine_mut().take_trace().into_iter().find(|line| u64::from(line.number) == number)
}

fn summarize(run: &Replay, until: Time) -> BranchSummary {
    let mut engine = run.engine().fork();
    engine.advance(until);
    let frame = engine.frame();
    let counts = engine.outcome_counts();
    BranchSummary {
        leader: frame.stats.leader.map(|id| engine.node_name(id)),
        leaderless: frame.stats.leaderless,
        ok: counts.ok,
        failed: counts.failed,
        indeterminate: counts.indeterminate,
        kept_writes: frame.stats.kept_writes,
        lost_writes: frame.stats.lost_writes,
        metrics: frame.stats.metrics,
        violated: frame
            .properties
            .iter()
            .filter(|property| property.violation.is_some())
            .map(|property| property.name.clone())
            .collect(),
    }
}
