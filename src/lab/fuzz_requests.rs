//! Handles the page's fuzzing and shrinking requests.

use std::ops::Range;

use engine::play;
use engine::script::Script;
use engine::system::{RecordOptions, Systems};
use worker_api::frame::Position;
use worker_api::fuzz::{BatchResult, Counterexample, FuzzTarget};
use worker_api::fuzz_stats::FuzzStats;
use worker_api::{Diagnostic, Reply};

use crate::fuzz::{FailingRun, Fuzzer};
use crate::shrink;

type Clock<'a> = &'a dyn Fn() -> u64;

/// A batch ends after this much wall-clock time.
const BATCH_MICROS: u64 = 100_000;
const PROGRESS_INTERVAL_MICROS: u64 = 200_000;

pub fn fuzz_batch(systems: Systems, target: &FuzzTarget, seeds: Range<u64>, clock: Clock) -> Result<Reply, Diagnostic> {
    let fuzzer = Fuzzer::new(systems, target)?;
    let (started, from) = (clock(), seeds.start);
    let mut stats = FuzzStats::default();
    for seed in seeds {
        let (result, run_stats) = fuzzer.run_with_stats(seed);
        stats.add(&run_stats);
        let has_violation = result.violation.is_some();
        if has_violation || clock() - started >= BATCH_MICROS {
            return Ok(Reply::FuzzBatch(BatchResult { seeds: from..seed + 1, stats, has_violation }));
        }
    }
    Ok(Reply::FuzzBatch(BatchResult { seeds: from..from + stats.runs, stats, has_violation: false }))
}

pub fn shrink_seed(
    systems: Systems,
    target: &FuzzTarget,
    seed: u64,
    clock: Clock,
    on_progress: &mut dyn FnMut(Reply),
) -> Result<Reply, Diagnostic> {
    let fuzzer = Fuzzer::new(systems, target)?;
    let plan = fuzzer.plan(seed);
    let result = plan.run(fuzzer.system);
    let mut reported_at = None;
    let failing = shrink::shrink(fuzzer.system, seed, plan, result, &mut |progress| {
        if reported_at.is_none_or(|reported_at| clock() - reported_at >= PROGRESS_INTERVAL_MICROS) {
            let failing = FailingRun { seed, violation: progress.violation.clone(), plan: progress.plan.clone() };
            on_progress(Reply::ShrinkProgress {
                attempts: progress.attempts,
                counterexample: Box::new(counterexample(&fuzzer, &failing)),
            });
            reported_at = Some(clock());
        }
        true
    });
    Ok(Reply::Shrunk(failing.map(|failing| Box::new(counterexample(&fuzzer, &failing)))))
}

/// Formats a failing run for display: its script, with the playhead shortly before the violation.
pub fn counterexample(fuzzer: &Fuzzer, failing: &FailingRun) -> Counterexample {
    let property = failing.violation.property;
    let mut script = failing.script(fuzzer);
    if let Some(before) = playhead_before_violation(fuzzer, failing, &script) {
        script.push_str(&format!("playhead {}\n", before.to_script()));
    }
    Counterexample {
        seed: failing.seed,
        property: property.to_owned(),
        description: fuzzer.system.property_description(property).unwrap_or(property).into(),
        message: failing.violation.message.clone(),
        command_count: failing.command_count() as u32,
        script,
    }
}

/// The start of the last burst before the violation.
fn playhead_before_violation(fuzzer: &Fuzzer, failing: &FailingRun, script: &str) -> Option<Position> {
    let script = Script::parse(script).ok()?;
    let playback =
        play::play_with(&script, fuzzer.system, failing.plan.settings.clone(), RecordOptions::default()).ok()?;
    let timeline_data = playback.engine.timeline_data();
    let burst =
        timeline_data.pacing.bursts().map(|burst| burst.from).take_while(|from| *from < failing.violation.at).last()?;
    Some(Position::at(burst))
}
