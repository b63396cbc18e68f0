//! Seeds in slices, and what they found made small.

use std::ops::Range;

use engine::play;
use engine::script::Script;
use engine::system::{RecordOptions, Systems};
use worker_api::frame::Position;
use worker_api::fuzz::{BatchResult, Counterexample, FuzzTarget};
use worker_api::fuzz_stats::FuzzStats;
use worker_api::{Diagnostic, Reply};

use crate::hunt::{Found, Hunt};
use crate::shrink;

type Clock<'a> = &'a dyn Fn() -> u64;

/// Microseconds after which a slice has been long enough, and after which it is told again how far the work has come.
const SLICE: u64 = 100_000;
const TELL_EVERY: u64 = 200_000;

pub fn attempt(systems: Systems, quarry: &FuzzTarget, seeds: Range<u64>, clock: Clock) -> Result<Reply, Diagnostic> {
    let hunt = Hunt::of(systems, quarry)?;
    let (began, from) = (clock(), seeds.start);
    let mut tally = FuzzStats::default();
    for seed in seeds {
        let (tried, one) = hunt.count(seed);
        tally.add(&one);
        let violates = tried.violation.is_some();
        if violates || clock() - began >= SLICE {
            return Ok(Reply::FuzzBatch(BatchResult { seeds: from..seed + 1, stats: tally, has_violation: violates }));
        }
    }
    Ok(Reply::FuzzBatch(BatchResult { seeds: from..from + tally.runs, stats: tally, has_violation: false }))
}

pub fn shrink(
    systems: Systems,
    quarry: &FuzzTarget,
    seed: u64,
    clock: Clock,
    tell: &mut dyn FnMut(Reply),
) -> Result<Reply, Diagnostic> {
    let hunt = Hunt::of(systems, quarry)?;
    let plan = hunt.plan(seed);
    let tried = plan.run(hunt.system);
    let mut told = None;
    let found = shrink::shrink(hunt.system, seed, plan, tried, &mut |progress| {
        if told.is_none_or(|told| clock() - told >= TELL_EVERY) {
            let found = Found { seed, violated: progress.violated.clone(), plan: progress.plan.clone() };
            tell(Reply::ShrinkProgress { attempts: progress.attempts, counterexample: Box::new(find(&hunt, &found)) });
            told = Some(clock());
        }
        true
    });
    Ok(Reply::Shrunk(found.map(|found| Box::new(find(&hunt, &found)))))
}

fn find(hunt: &Hunt, found: &Found) -> Counterexample {
    let property = found.violated.property;
    let mut script = found.script(hunt);
    if let Some(before) = shortly_before(hunt, found, &script) {
        script.push_str(&format!("playhead {}\n", before.to_script()));
    }
    Counterexample {
        seed: found.seed,
        property: property.to_owned(),
        description: hunt.system.property_description(property).unwrap_or(property).into(),
        message: found.violated.says.clone(),
        command_count: found.entries() as u32,
        script,
    }
}

/// Where the beat begins in which the claim is violated.
fn shortly_before(hunt: &Hunt, found: &Found, script: &str) -> Option<Position> {
    let script = Script::parse(script).ok()?;
    let played = play::play_with(&script, hunt.system, found.plan.settings.clone(), RecordOptions::default()).ok()?;
    let record = played.engine.timeline_data();
    let beat = record.pacing.bursts().map(|beat| beat.from).take_while(|from| *from < found.violated.at).last()?;
    Some(Position::at(beat))
}
