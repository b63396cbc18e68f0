//! Makes runs in parallel, and keeps their timeout.

use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::thread;
use std::time::Duration;

use crate::planner::total_duration;
use crate::{Abort, Fault, Options, Run, Tester};

/// The timeout of a run while the command's usual duration is unknown.
const INITIAL_TIMEOUT: Duration = Duration::from_secs(600);
/// The part of the default timeout that covers elections and the application's backoff.
const RECOVERY_TIME: Duration = Duration::from_secs(10);
/// A run that has timed out is repeated with twice the time, and at least this much more.
const MIN_EXTENSION: Duration = Duration::from_secs(60);
const MAX_EXTENDED_RUNS: usize = 3;
pub const POISONED: &str = "another run panicked";

pub struct Executor<'a> {
    pub tester: &'a dyn Tester,
    pub options: &'a Options,
    default_timeout: Duration,
    /// Whether the default timeout has proved too short for the command.
    is_extended: AtomicBool,
}

impl<'a> Executor<'a> {
    pub fn new(tester: &'a dyn Tester, options: &'a Options) -> Executor<'a> {
        Executor { tester, options, default_timeout: INITIAL_TIMEOUT, is_extended: AtomicBool::new(false) }
    }

    /// Allows for a slow machine, and for waiting until the lock of an abandoned session or lease has expired.
    pub fn derive_timeout(&mut self, baselines: &[Run], load_factor: usize) {
        let requests = baselines.iter().flat_map(|run| &run.log.requests);
        let expiry = requests.filter_map(|request| request.expires_after).max().unwrap_or_default();
        let timeout = slowest(baselines) * 3 + RECOVERY_TIME + Duration::from_micros(expiry.0).min(INITIAL_TIMEOUT);
        self.default_timeout = Duration::from_secs(timeout.as_secs() + 1).saturating_mul(load_factor as u32);
    }

    pub fn is_extended(&self) -> bool {
        self.is_extended.load(Ordering::Relaxed)
    }

    /// The time limit of a run, without the duration of its faults.
    pub fn timeout(&self) -> Duration {
        self.options.timeout.unwrap_or(if self.is_extended() { self.extended_timeout() } else { self.default_timeout })
    }

    fn extended_timeout(&self) -> Duration {
        self.default_timeout + self.default_timeout.max(MIN_EXTENSION)
    }

    pub fn run(&self, faults: &[Fault]) -> Result<Run, Abort> {
        self.tester.run(faults, self.timeout() + total_duration(faults), &AtomicBool::new(false))
    }

    /// Makes a run, and repeats it with more time if it exceeds the default timeout. Unless it then times out again,
    /// all later runs get that time too.
    pub fn run_with_extension(&self, faults: &[Fault], cancel: &AtomicBool) -> Result<Run, Abort> {
        let timeout = self.timeout() + total_duration(faults);
        let extended_timeout = self.extended_timeout() + total_duration(faults);
        let mut run = self.tester.run(faults, timeout, cancel)?;
        if !run.has_timed_out() || self.options.timeout.is_some() || timeout == extended_timeout {
            return Ok(run);
        }

        for _ in 0..MAX_EXTENDED_RUNS {
            let repeat = self.tester.run(faults, extended_timeout, cancel)?;
            if repeat.has_timed_out() {
                return Ok(repeat);
            }
            // A pass well within the timeout does not explain it: the first run may have hit a rare deadlock.
            if repeat.failure.is_some() || repeat.elapsed > timeout - self.default_timeout / 10 {
                run = repeat;
                break;
            }
        }
        self.is_extended.store(true, Ordering::Relaxed);
        Ok(run)
    }

    /// Makes one run for each list of faults, in parallel, and returns them in the same order.
    pub fn run_all(&self, plans: &[Vec<Fault>]) -> Result<Vec<Run>, Abort> {
        let next = AtomicUsize::new(0);
        let results = Mutex::new(vec![Err(Abort::Cancelled); plans.len()]);
        self.on_each_thread(&|| {
            loop {
                let index = next.fetch_add(1, Ordering::Relaxed);
                let Some(faults) = plans.get(index) else { return };
                let result = self.run(faults);
                results.lock().expect(POISONED)[index] = result;
            }
        });
        results.into_inner().expect(POISONED).into_iter().collect()
    }

    pub fn on_each_thread(&self, work: &(dyn Fn() + Sync)) {
        thread::scope(|scope| (0..self.options.jobs).for_each(|_| drop(scope.spawn(work))));
    }
}

pub fn slowest(runs: &[Run]) -> Duration {
    runs.iter().map(|run| run.elapsed).max().unwrap_or_default()
}
