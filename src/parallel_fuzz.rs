//! Runs a fuzzer's seeds on several threads. [`fuzz`](crate::fuzz) is the simpler interface.

use std::ops::Range;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use lab::fuzz::{FailingRun, Fuzzer};
use lab::shrink;
use worker_api::fuzz_stats::FuzzStats;
use worker_api::seed_queue::{FuzzCheckpoint, SeedQueue};

const PROGRESS_INTERVAL: Duration = Duration::from_millis(500);

/// Returns the number of threads to use: as requested, or one per core.
pub fn jobs(requested: Option<u64>) -> u64 {
    requested.unwrap_or_else(|| std::thread::available_parallelism().map_or(1, |cores| cores.get() as u64)).max(1)
}

/// The result of [`run_seeds`].
pub struct FuzzOutcome {
    pub stats: FuzzStats,
    /// The smallest seed that violates a property.
    pub seed: Option<u64>,
}

/// Runs the seeds on `jobs` threads until one violates a property. All smaller seeds are run too, so the result is deterministic.
///
/// `progress` is called periodically, and once at the end.
pub fn run_seeds(
    fuzzer: &Fuzzer,
    seeds: Range<u64>,
    jobs: u64,
    progress: &mut dyn FnMut(FuzzCheckpoint),
) -> FuzzOutcome {
    let shared = Mutex::new(SeedQueue::new(seeds));
    let lock = || shared.lock().unwrap_or_else(PoisonError::into_inner);
    std::thread::scope(|scope| {
        let work = || {
            loop {
                let Some(seeds) = lock().take(1) else { break };
                let (run, stats) = fuzzer.run_with_stats(seeds.start);
                lock().record_batch(seeds, stats, run.violation.is_some());
            }
        };
        let workers: Vec<_> = (0..jobs).map(|_| scope.spawn(work)).collect();
        let mut last_progress = Instant::now();
        while workers.iter().any(|worker| !worker.is_finished()) {
            std::thread::sleep(Duration::from_millis(2));
            if last_progress.elapsed() > PROGRESS_INTERVAL {
                last_progress = Instant::now();
                let checkpoint = lock().checkpoint();
                progress(checkpoint);
            }
        }
    });
    let queue = lock();
    progress(queue.checkpoint());
    FuzzOutcome { stats: queue.stats().clone(), seed: queue.failing_seed() }
}

/// Shrinks the run of a seed to a small counterexample. Returns `None` if the run violates no property.
pub fn shrink_seed(fuzzer: &Fuzzer, seed: u64) -> Option<FailingRun> {
    let plan = fuzzer.plan(seed);
    let run = plan.run(fuzzer.system);
    shrink::shrink(fuzzer.system, seed, plan, run, &mut |_| true)
}
