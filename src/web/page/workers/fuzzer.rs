//! Fuzzing in the browser: several workers run one campaign of seeds each, then one shrinks the counterexample.

use std::cell::RefCell;
use std::ops::Range;
use std::rc::{Rc, Weak};

use text::Text;
use worker_api::fuzz::Counterexample;
use worker_api::fuzz_stats::FuzzStats;
use worker_api::seed_queue::SeedQueue;
use worker_api::{Diagnostic, Reply, Request};

use super::client::WorkerClient;
use super::fuzz_job::FuzzJob;
use crate::animation::performance_now;
use crate::browser::site::FULL_WORKER;
use crate::browser::translation::Translator;

/// Fuzzing stops after this many seeds.
const MAX_SEEDS: u64 = 100_000;
const MAX_WORKERS: usize = 8;
/// Progress is reported at most this often.
const REPORT_INTERVAL_MS: f64 = 125.0;

/// A snapshot of the fuzzer's state, for the UI.
#[derive(Clone, Debug, PartialEq)]
pub struct FuzzProgress {
    pub job: FuzzJob,
    pub from: u64,
    /// Every seed from `from` up to this one, exclusive, has been run.
    pub next_seed: u64,
    pub worker_count: usize,
    pub seconds: f64,
    /// The runs of all workers. `stats` covers only the seeds below `next_seed`.
    pub runs: u64,
    pub stats: FuzzStats,
    pub status: FuzzStatus,
}

#[derive(Clone, Debug, PartialEq)]
pub enum FuzzStatus {
    Fuzzing,
    /// A seed violates a property, and its counterexample is being shrunk.
    Shrinking {
        seed: u64,
        attempts: u32,
        counterexample: Option<Rc<Counterexample>>,
    },
    /// Shrinking has finished, or the user stopped it.
    Found(Rc<Counterexample>),
    NotFound,
    Stopped,
    Rejected(Diagnostic),
    Crashed,
}

impl FuzzProgress {
    pub fn translate(&mut self, language: &Translator) {
        match &mut self.status {
            FuzzStatus::Found(counterexample) | FuzzStatus::Shrinking { counterexample: Some(counterexample), .. } => {
                language.translate(Rc::make_mut(counterexample))
            }
            FuzzStatus::Rejected(diagnostic) => language.translate(diagnostic),
            _ => {}
        }
        let milestones = std::mem::take(&mut self.stats.milestones).into_iter().map(|(name, runs)| {
            let mut name = Text::key(name);
            language.translate(&mut name);
            (name.to_string(), runs)
        });
        self.stats.milestones = milestones.collect();
    }
}

impl FuzzStatus {
    pub fn is_finished(&self) -> bool {
        !matches!(self, FuzzStatus::Fuzzing | FuzzStatus::Shrinking { .. })
    }
}

/// Runs at most one fuzzing job, and reports its progress through a callback.
pub struct Fuzzer {
    this: Weak<Fuzzer>,
    run: RefCell<Option<FuzzRun>>,
    on_progress: Box<dyn Fn(FuzzProgress)>,
}

struct FuzzRun {
    job: FuzzJob,
    from: u64,
    seeds: SeedQueue,
    workers: Vec<FuzzWorker>,
    worker_count: usize,
    started_ms: f64,
    /// The time at which the last seed finished. Shrinking is not included.
    finished_ms: Option<f64>,
    status: FuzzStatus,
    last_report_ms: f64,
    /// Whether there is progress that has not been reported.
    is_dirty: bool,
}

struct FuzzWorker {
    client: WorkerClient,
    /// The rest of its campaign. No other worker has that campaign's corpus.
    batch: Option<Range<u64>>,
    /// The seed at which it found a violation. It has kept that run.
    failing_seed: Option<u64>,
}

impl Fuzzer {
    pub fn new(on_progress: impl Fn(FuzzProgress) + 'static) -> Rc<Fuzzer> {
        Rc::new_cyclic(|this| Fuzzer {
            this: this.clone(),
            run: RefCell::default(),
            on_progress: Box::new(on_progress),
        })
    }

    pub fn start(&self, job: FuzzJob, from: u64) {
        let workers = (0..default_worker_count()).filter_map(|index| {
            let this = self.this.clone();
            let client = WorkerClient::start(FULL_WORKER, move |bytes| {
                if let Some(fuzzer) = this.upgrade() {
                    fuzzer.on_message(index, &bytes);
                }
            });
            Some(FuzzWorker { client: client?, batch: None, failing_seed: None })
        });
        let workers: Vec<FuzzWorker> = workers.collect();
        let mut run = FuzzRun {
            job,
            from,
            seeds: SeedQueue::new(from..from.saturating_add(MAX_SEEDS)),
            worker_count: workers.len(),
            status: if workers.is_empty() { FuzzStatus::Crashed } else { FuzzStatus::Fuzzing },
            workers,
            started_ms: performance_now(),
            finished_ms: None,
            last_report_ms: 0.0,
            is_dirty: false,
        };
        run.assign_batches();
        (self.on_progress)(run.progress(performance_now()));
        *self.run.borrow_mut() = Some(run);
    }

    /// Stops at once. A partly shrunk counterexample is kept.
    pub fn stop(&self) {
        if let Some(run) = &mut *self.run.borrow_mut() {
            run.status = match &run.status {
                FuzzStatus::Shrinking { counterexample: Some(counterexample), .. } => {
                    FuzzStatus::Found(counterexample.clone())
                }
                status if status.is_finished() => return,
                _ => FuzzStatus::Stopped,
            };
            run.finished_ms.get_or_insert(performance_now());
            run.is_dirty = true;
        }
        self.poll(0.0);
    }

    fn on_message(&self, index: usize, bytes: &[u8]) {
        if let Some(run) = &mut *self.run.borrow_mut() {
            run.on_message(index, bytes);
        }
        self.report_if_due();
    }

    /// Forces another report, after the language has changed.
    pub fn invalidate(&self) {
        if let Some(run) = &mut *self.run.borrow_mut() {
            run.is_dirty = true;
        }
    }

    /// Called on each animation frame. Detects dead workers, and terminates all workers once fuzzing is finished.
    pub fn poll(&self, elapsed_ms: f64) {
        if let Some(run) = &mut *self.run.borrow_mut() {
            let mut has_failed = false;
            for worker in &mut run.workers {
                has_failed |= worker.client.poll_failed(elapsed_ms);
            }
            if has_failed && !run.status.is_finished() {
                run.status = FuzzStatus::Crashed;
                run.is_dirty = true;
            }
            if run.status.is_finished() {
                run.workers.clear();
            }
        }
        self.report_if_due();
    }

    fn report_if_due(&self) {
        let now = performance_now();
        let progress = self.run.borrow_mut().as_mut().and_then(|run| {
            let is_due = run.is_dirty && (run.status.is_finished() || now - run.last_report_ms >= REPORT_INTERVAL_MS);
            is_due.then(|| {
                (run.last_report_ms, run.is_dirty) = (now, false);
                run.progress(now)
            })
        });
        if let Some(progress) = progress {
            (self.on_progress)(progress);
        }
    }
}

/// Leaves one core for the page and its run.
fn default_worker_count() -> usize {
    (super::core_count() - 1).clamp(1, MAX_WORKERS)
}

impl FuzzRun {
    fn progress(&self, now: f64) -> FuzzProgress {
        FuzzProgress {
            job: self.job.clone(),
            from: self.from,
            next_seed: self.seeds.merged_until(),
            worker_count: self.worker_count,
            seconds: (self.finished_ms.unwrap_or(now) - self.started_ms) / 1_000.0,
            runs: self.seeds.finished_runs(),
            stats: self.seeds.stats().clone(),
            status: self.status.clone(),
        }
    }

    fn on_message(&mut self, index: usize, bytes: &[u8]) {
        let Some(worker) = self.workers.get_mut(index) else { return };
        let Some((_, reply)) = worker.client.receive(bytes) else {
            // The time to load the workers does not count towards the rate.
            if self.seeds.finished_runs() == 0 {
                self.started_ms = performance_now();
            }
            return;
        };
        if self.status.is_finished() {
            return;
        }
        self.is_dirty = true;
        match reply {
            Reply::FuzzBatch(result) => {
                let given = worker.batch.take().unwrap_or_default();
                let next_seed = result.seeds.end;
                if result.has_violation {
                    worker.failing_seed = Some(next_seed - 1);
                }
                self.seeds.record_batch(result.seeds, result.stats, result.has_violation);
                worker.batch = self.seeds.remainder(next_seed..given.end);
                if self.status == FuzzStatus::Fuzzing && self.seeds.is_finished() {
                    self.finished_ms = Some(performance_now());
                    self.shrink();
                } else {
                    self.assign_batches();
                }
            }
            Reply::ShrinkProgress { attempts, counterexample } => {
                self.status = FuzzStatus::Shrinking {
                    seed: counterexample.seed,
                    attempts,
                    counterexample: Some(Rc::from(counterexample)),
                };
            }
            Reply::Shrunk(Some(counterexample)) => self.status = FuzzStatus::Found(Rc::from(counterexample)),
            // Runs are deterministic, so a violation that does not reproduce is an internal error.
            Reply::Shrunk(None) => self.status = FuzzStatus::Crashed,
            Reply::Error(diagnostic) => self.status = FuzzStatus::Rejected(diagnostic),
            // No other request is sent.
            _ => {}
        }
    }

    /// Gives each idle worker the rest of its campaign, or a new one.
    fn assign_batches(&mut self) {
        if self.status != FuzzStatus::Fuzzing {
            return;
        }
        for worker in self.workers.iter_mut().filter(|worker| worker.client.has_no_requests()) {
            worker.batch = worker.batch.take().or_else(|| self.seeds.take_campaign());
            if let Some(seeds) = &worker.batch {
                worker.client.send(Request::Fuzz { subject: self.job.subject(), seeds: seeds.clone() });
            }
        }
    }

    /// Shrinks the smallest failing seed, if any. All smaller seeds must have been run.
    fn shrink(&mut self) {
        let Some(seed) = self.seeds.failing_seed() else {
            self.status = FuzzStatus::NotFound;
            return;
        };
        if let Some(worker) = self.workers.iter_mut().find(|worker| worker.failing_seed == Some(seed)) {
            worker.client.send(Request::Shrink { subject: self.job.subject(), seed });
        }
        self.status = FuzzStatus::Shrinking { seed, attempts: 0, counterexample: None };
    }
}
