//! Fuzzing in the browser: several workers run one campaign of seeds each, then one shrinks the counterexample.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use futures_util::future::try_join_all;
use worker_api::seed_queue::SeedQueue;
use worker_api::{Reply, Request};

use crate::model::fuzzing::{FuzzJob, FuzzProgress, FuzzStatus};
use crate::platform::animation::performance_now;
use crate::platform::task::Task;
use crate::runtime::workers::{WorkerClient, core_count, pool};

/// Fuzzing stops after this many seeds.
const MAX_SEEDS: u64 = 100_000;
const MAX_WORKERS: usize = 8;
/// Progress is reported at most this often.
const REPORT_INTERVAL_MS: f64 = 125.0;

/// Runs at most one fuzzing job, and reports its progress through a callback.
pub struct Fuzzer {
    run: RefCell<Option<Rc<FuzzRun>>>,
    task: Cell<Option<Task>>,
    on_progress: Rc<dyn Fn(FuzzProgress)>,
}

struct FuzzRun {
    job: FuzzJob,
    from: u64,
    worker_count: usize,
    seeds: RefCell<SeedQueue>,
    status: RefCell<FuzzStatus>,
    started_ms: Cell<f64>,
    /// The time at which the last seed finished. Shrinking is not included.
    finished_ms: Cell<Option<f64>>,
    last_report_ms: Cell<f64>,
    on_progress: Rc<dyn Fn(FuzzProgress)>,
}

impl Fuzzer {
    pub fn new(on_progress: impl Fn(FuzzProgress) + 'static) -> Fuzzer {
        Fuzzer { run: RefCell::default(), task: Cell::default(), on_progress: Rc::new(on_progress) }
    }

    pub fn start(&self, job: FuzzJob, from: u64) {
        let run = Rc::new(FuzzRun {
            job,
            from,
            // One core is left for the page and its run.
            worker_count: (core_count() - 1).clamp(1, MAX_WORKERS),
            seeds: RefCell::new(SeedQueue::new(from..from.saturating_add(MAX_SEEDS))),
            status: RefCell::new(FuzzStatus::Fuzzing),
            started_ms: Cell::new(performance_now()),
            finished_ms: Cell::new(None),
            last_report_ms: Cell::new(0.0),
            on_progress: self.on_progress.clone(),
        });
        run.report();
        self.run.replace(Some(run.clone()));
        self.task.set(Some(Task::spawn(async move {
            let (Ok(status) | Err(status)) = run.fuzz().await;
            run.set_status(status);
        })));
    }

    /// Stops at once. A partly shrunk counterexample is kept.
    pub fn stop(&self) {
        self.task.take();
        let Some(run) = self.run.borrow().clone() else { return };
        match run.status.clone().into_inner() {
            FuzzStatus::Shrinking { counterexample: Some(found), .. } => run.set_status(FuzzStatus::Found(found)),
            status if status.is_finished() => {}
            _ => run.set_status(FuzzStatus::Stopped),
        }
    }

    /// Reports the progress again, after the language has changed.
    pub fn invalidate(&self) {
        let run = self.run.borrow().clone();
        run.inspect(|run| run.report());
    }
}

impl FuzzRun {
    /// Returns the final status, as an error if a worker failed or rejected the job.
    async fn fuzz(&self) -> Result<FuzzStatus, FuzzStatus> {
        let workers = try_join_all((0..self.worker_count).map(|_| self.run_campaigns())).await?;
        let Some(seed) = self.seeds.borrow().failing_seed() else { return Ok(FuzzStatus::NotFound) };
        self.set_status(FuzzStatus::Shrinking { seed, attempts: 0, counterexample: None });
        // Only the worker that found the violation has kept that run.
        let finder = workers.into_iter().find(|(_, failing_seed)| *failing_seed == Some(seed));
        let (mut worker, _) = finder.ok_or(FuzzStatus::Crashed)?;
        let mut on_progress = |reply| {
            if let Reply::ShrinkProgress { attempts, counterexample } = reply {
                let counterexample = Some(Rc::from(counterexample));
                self.status.replace(FuzzStatus::Shrinking { seed, attempts, counterexample });
                self.report_if_due();
            }
        };
        let request = Request::Shrink { subject: self.job.subject(), seed };
        match worker.request_with_progress(&request, &mut on_progress).await {
            Ok(Reply::Shrunk(Some(counterexample))) => Ok(FuzzStatus::Found(Rc::from(counterexample))),
            Ok(Reply::Error(diagnostic)) => Err(FuzzStatus::Rejected(diagnostic)),
            // Runs are deterministic, so a violation that does not reproduce is an internal error too.
            _ => Err(FuzzStatus::Crashed),
        }
    }

    /// Runs campaigns on one worker, which has their corpus, until no seed below a violation is left. Returns the worker,
    /// and the seed at which it found a violation.
    async fn run_campaigns(&self) -> Result<(WorkerClient, Option<u64>), FuzzStatus> {
        let mut worker = pool::take();
        worker.ready().await.map_err(|_| FuzzStatus::Crashed)?;
        // The time to load the workers does not count towards the rate.
        if self.seeds.borrow().finished_runs() == 0 {
            self.started_ms.set(performance_now());
        }
        let (mut remainder, mut failing_seed) = (None, None);
        while let Some(seeds) = remainder.or_else(|| self.seeds.borrow_mut().take_campaign()) {
            let request = Request::Fuzz { subject: self.job.subject(), seeds: seeds.clone() };
            let batch = match worker.request(&request).await {
                Ok(Reply::FuzzBatch(batch)) => batch,
                Ok(Reply::Error(diagnostic)) => return Err(FuzzStatus::Rejected(diagnostic)),
                _ => return Err(FuzzStatus::Crashed),
            };
            let next_seed = batch.seeds.end;
            if batch.has_violation {
                failing_seed = Some(next_seed - 1);
            }
            self.seeds.borrow_mut().record_batch(batch.seeds, batch.stats, batch.has_violation);
            remainder = self.seeds.borrow().remainder(next_seed..seeds.end);
            self.report_if_due();
        }
        Ok((worker, failing_seed))
    }

    /// Ends the search with this status.
    fn set_status(&self, status: FuzzStatus) {
        self.finished_ms.set(self.finished_ms.get().or_else(|| Some(performance_now())));
        self.status.replace(status);
        self.report();
    }

    fn report_if_due(&self) {
        if performance_now() - self.last_report_ms.get() >= REPORT_INTERVAL_MS {
            self.report();
        }
    }

    fn report(&self) {
        let (now_ms, seeds) = (performance_now(), self.seeds.borrow());
        self.last_report_ms.set(now_ms);
        (self.on_progress)(FuzzProgress {
            job: self.job.clone(),
            from: self.from,
            next_seed: seeds.merged_until(),
            worker_count: self.worker_count,
            seconds: (self.finished_ms.get().unwrap_or(now_ms) - self.started_ms.get()) / 1_000.0,
            runs: seeds.finished_runs(),
            stats: seeds.stats().clone(),
            status: self.status.borrow().clone(),
        });
    }
}
