//! Runs a fuzzer's seeds on several threads. [`fuzz`](crate::fuzz) is the simpler interface.

use std::ops::Range;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use lab::fuzz::{Failure, Fuzzer, Search};
use worker_api::fuzz_stats::FuzzStats;
use worker_api::seed_queue::{FuzzCheckpoint, SeedQueue};

const PROGRESS_INTERVAL: Duration = Duration::from_millis(500);
/// A thread reports its statistics after this many seeds.
const BATCH_SEEDS: u64 = 20;

/// Returns the number of threads to use: as requested, or one per core.
pub fn jobs(requested: Option<u64>) -> u64 {
    requested.unwrap_or_else(|| std::thread::available_parallelism().map_or(1, |cores| cores.get() as u64)).max(1)
}

/// The result of [`run_seeds`].
pub struct FuzzOutcome {
    pub stats: FuzzStats,
    /// The run of the smallest seed that violates a property.
    pub failure: Option<Failure>,
}

/// Runs the seeds on `jobs` threads until one violates a property. All smaller seeds are run too, so the result is deterministic.
///
/// Each thread runs one campaign at a time. `progress` is called periodically, and once at the end.
pub fn run_seeds(
    fuzzer: &Fuzzer,
    seeds: Range<u64>,
    jobs: u64,
    progress: &mut dyn FnMut(FuzzCheckpoint),
) -> FuzzOutcome {
    run_seeds_until(fuzzer, seeds, jobs, None, progress)
}

/// Like [`run_seeds`], but starts no run after the `deadline`. The time to replay the start of a campaign is added to
/// it, so that a resumed search always makes progress.
///
/// The statistics then cover the consecutive seeds from the first one, and the failure is the smallest one found in time.
pub fn run_seeds_until(
    fuzzer: &Fuzzer,
    seeds: Range<u64>,
    jobs: u64,
    deadline: Option<Instant>,
    progress: &mut dyn FnMut(FuzzCheckpoint),
) -> FuzzOutcome {
    let pool = Pool { fuzzer, deadline, queue: Mutex::new(SeedQueue::new(seeds)) };
    let (sender, failures) = mpsc::channel();
    let mut first: Option<Failure> = None;
    std::thread::scope(|scope| {
        for _ in 0..jobs {
            let (pool, sender) = (&pool, sender.clone());
            scope.spawn(move || pool.work().map(|failure| sender.send(failure).is_ok()));
        }
        drop(sender);
        loop {
            match failures.recv_timeout(PROGRESS_INTERVAL) {
                Ok(failure) => first = first.take().into_iter().chain([failure]).min_by_key(|failure| failure.seed),
                Err(RecvTimeoutError::Timeout) => {
                    let checkpoint = pool.queue().checkpoint();
                    progress(checkpoint);
                }
                Err(RecvTimeoutError::Disconnected) => break,
            }
        }
    });
    let queue = pool.queue();
    progress(queue.checkpoint());
    FuzzOutcome { stats: queue.stats().clone(), failure: first }
}

struct Pool<'a> {
    fuzzer: &'a Fuzzer,
    deadline: Option<Instant>,
    queue: Mutex<SeedQueue>,
}

impl Pool<'_> {
    fn queue(&self) -> MutexGuard<'_, SeedQueue> {
        self.queue.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Runs campaigns until a seed fails or no further one is needed.
    fn work(&self) -> Option<Failure> {
        let mut search = Search::new(self.fuzzer.clone());
        loop {
            let campaign = self.queue().take_campaign()?;
            let replay_started = Instant::now();
            while search.replay_towards(campaign.start) {}
            let deadline = self.deadline.and_then(|deadline| deadline.checked_add(replay_started.elapsed()));
            let mut next = campaign.start;
            while next < campaign.end {
                let (from, mut stats, mut failure) = (next, FuzzStats::default(), None);
                while failure.is_none()
                    && next < campaign.end
                    && next - from < BATCH_SEEDS
                    && self.is_needed(next, deadline)
                {
                    failure = search.run(next, &mut stats);
                    next += 1;
                }
                if next == from {
                    return None;
                }
                self.queue().record_batch(from..next, stats, failure.is_some());
                if failure.is_some() {
                    return failure;
                }
            }
        }
    }

    fn is_needed(&self, seed: u64, deadline: Option<Instant>) -> bool {
        let is_in_time = deadline.is_none_or(|deadline| Instant::now() < deadline);
        is_in_time && self.queue().remainder(seed..seed + 1).is_some()
    }
}
