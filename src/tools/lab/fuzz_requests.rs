//! Handles the page's fuzzing and shrinking requests.

use std::ops::Range;

use engine::play;
use engine::script::Script;
use engine::system::{RecordOptions, Systems};
use worker_api::frame::Position;
use worker_api::fuzz::{BatchResult, Counterexample, FuzzSubject};
use worker_api::fuzz_stats::FuzzStats;
use worker_api::{Diagnostic, Reply};

use crate::assess::base_settings;
use crate::fuzz::{FailingRun, Failure, Fuzzer, Search};

type Clock<'a> = &'a dyn Fn() -> u64;

/// A batch ends after this much wall-clock time.
const BATCH_MICROS: u64 = 100_000;
const PROGRESS_INTERVAL_MICROS: u64 = 200_000;

/// A worker's search. It is kept between requests, so that a campaign continues without a replay.
pub struct FuzzJob {
    subject: FuzzSubject,
    search: Search,
    latest_failure: Option<Failure>,
}

impl FuzzJob {
    /// Returns the job in `slot`, after replacing one that has another subject.
    pub fn resume(
        slot: &mut Option<FuzzJob>,
        systems: Systems,
        subject: FuzzSubject,
    ) -> Result<&mut FuzzJob, Diagnostic> {
        let job = match slot.take().filter(|job| job.subject == subject) {
            Some(job) => job,
            None => FuzzJob { search: Search::new(fuzzer(systems, &subject)?), subject, latest_failure: None },
        };
        Ok(slot.insert(job))
    }

    /// Runs seeds for one time slice. The batch is empty if the slice went into replaying earlier seeds of the campaign.
    pub fn run_batch(&mut self, seeds: Range<u64>, clock: Clock) -> Reply {
        let started = clock();
        let mut batch =
            BatchResult { seeds: seeds.start..seeds.start, stats: FuzzStats::default(), has_violation: false };
        while batch.seeds.end < seeds.end {
            let seed = batch.seeds.end;
            if !self.search.replay_towards(seed) {
                self.latest_failure = self.search.run(seed, &mut batch.stats);
                (batch.seeds.end, batch.has_violation) = (seed + 1, self.latest_failure.is_some());
            }
            if batch.has_violation || clock() - started >= BATCH_MICROS {
                break;
            }
        }
        Reply::FuzzBatch(batch)
    }

    pub fn shrink(&mut self, seed: u64, clock: Clock, on_progress: &mut dyn FnMut(Reply)) -> Reply {
        let known = self.latest_failure.take().filter(|failure| failure.seed == seed);
        let Some(failure) = known.or_else(|| self.search.run(seed, &mut FuzzStats::default())) else {
            return Reply::Shrunk(None);
        };
        let (fuzzer, mut reported_at) = (self.search.fuzzer(), None);
        let failing = failure.shrink_with_progress(fuzzer.system, &mut |progress| {
            if reported_at.is_none_or(|reported_at| clock() - reported_at >= PROGRESS_INTERVAL_MICROS) {
                let failing = FailingRun { seed, violation: progress.violation.clone(), plan: progress.plan.clone() };
                on_progress(Reply::ShrinkProgress {
                    attempts: progress.attempts,
                    counterexample: Box::new(counterexample(fuzzer, &failing)),
                });
                reported_at = Some(clock());
            }
        });
        Reply::Shrunk(Some(Box::new(counterexample(fuzzer, &failing))))
    }
}

fn fuzzer(systems: Systems, subject: &FuzzSubject) -> Result<Fuzzer, Diagnostic> {
    match subject {
        FuzzSubject::System(target) => Fuzzer::new(systems, target),
        FuzzSubject::Cluster { script } => {
            let (system, settings) = base_settings(systems, &Script::parse(script)?)?;
            Ok(Fuzzer::for_cluster(system, settings))
        }
    }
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
        property: fuzzer.system.released_property_name(property),
        property_name: property.to_owned(),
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
