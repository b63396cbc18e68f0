//! Compares two branches: runs them in lockstep to the first trace entry that differs, and on to a common end time.

use engine::system::RecordOptions;
use sim::Time;
use worker_api::{BranchComparison, TraceLine};

use crate::comparison::summary::summarize;
use crate::inputs::RunInputs;

/// The work limit per side.
const MAX_STEPS: u32 = 100_000;

/// Compares two runs of one system up to `until`. `scripts` is passed through to the result.
pub fn compare_branches(runs: &[RunInputs; 2], scripts: [String; 2], until: Time) -> BranchComparison {
    let [mut left, mut right] = runs.each_ref().map(RunInputs::replay);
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
    let divergence = divergence.map(|number| runs.each_ref().map(|run| trace_line_at(run, number, until)));
    let is_complete = steps < MAX_STEPS * 2;
    let summaries = [left, right].map(|replay| {
        let engine = replay.fork_at(until);
        summarize(runs[0].system, engine.as_ref(), &engine.frame())
    });
    BranchComparison { until, is_complete, first_divergence: divergence, summaries, scripts }
}

/// The formatted entry with this number, if it exists by `until`. Running twice is cheaper than formatting every entry.
fn trace_line_at(inputs: &RunInputs, number: u64, until: Time) -> Option<TraceLine> {
    let mut run = inputs.replay();
    let mut steps = 0;
    while run.engine().segment().next_index() <= number {
        run.step(until)?;
        steps += 1;
    }
    let mut run = inputs.replay_with(RecordOptions { trace: steps == 0, ..RecordOptions::default() });
    for _ in 1..steps {
        run.step(until)?;
    }
    if steps > 0 {
        run.engine_mut().enable_trace();
        run.step(until)?;
    }
    run.engine_mut().take_trace().into_iter().find(|line| u64::from(line.number) == number)
}
