//! The stages of a search: runs without faults, runs with faults, shrinking and repeating.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Condvar, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use sim::Span;

use crate::planner::{Planner, total_duration};
use crate::{Abort, Fault, FaultKind, Log, Run, Stage, Tester};

/// The timeout of a run while the command's usual duration is unknown.
const INITIAL_TIMEOUT: Duration = Duration::from_secs(600);
/// The part of the default timeout that covers elections and the application's backoff.
const RECOVERY_TIME: Duration = Duration::from_secs(10);
const POISONED: &str = "another run panicked";

pub struct Options {
    pub kinds: Vec<FaultKind>,
    /// The number of runs at a time; at least 1.
    pub jobs: usize,
    /// No run with faults starts after this time. Shrinking and repeating are not limited.
    pub time_limit: Duration,
    pub max_runs: usize,
    /// The time limit of one run, without the duration of its faults. `None` derives it from the runs without faults.
    pub timeout: Option<Duration>,
    pub repeats: usize,
    pub seed: u64,
}

#[derive(Debug)]
pub struct Report {
    pub verdict: Verdict,
    pub coverage: Coverage,
    /// The timeout that was used.
    pub timeout: Duration,
}

#[derive(Debug)]
pub enum Verdict {
    /// No run failed.
    Passed,
    Failed(Counterexample),
    /// A run failed although no fault was injected. `is_first` is false if an earlier one had passed.
    FailsWithoutFaults {
        run: Run,
        is_first: bool,
    },
    /// The command passed without sending a request.
    NoRequests(Run),
    /// The command passed, but a fault of [`replay`], or every fault of [`search`], was not injected.
    NotInjected,
    Aborted(Abort),
}

#[derive(Debug)]
pub struct Counterexample {
    /// A run that failed. Its injected faults are the result.
    pub run: Run,
    pub repeats: usize,
    /// The number of `repeats` that failed too.
    pub repeated_failures: usize,
}

/// Counts the runs with faults that ended, without those of shrinking and repeating.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Coverage {
    /// The number of requests in the first run.
    pub requests: usize,
    /// The number of single faults that can be aimed at them.
    pub single_faults: usize,
    pub single_runs: usize,
    pub combination_runs: usize,
    /// The runs in which a fault was not injected, usually because its request never came.
    pub missed_runs: usize,
}

impl Coverage {
    pub fn runs(&self) -> usize {
        self.single_runs + self.combination_runs
    }

    fn count(&mut self, faults: &[Fault], log: &Log) {
        self.single_runs += usize::from(faults.len() == 1);
        self.combination_runs += usize::from(faults.len() > 1);
        self.missed_runs += usize::from(log.injections.len() < faults.len());
    }
}

/// Searches for faults under which the command fails, and removes those that the failure does not need.
pub fn search(tester: &dyn Tester, options: &Options) -> Report {
    let mut search = Search::new(tester, options);
    let verdict = search.run_stages().unwrap_or_else(Verdict::Aborted);
    Report { verdict, coverage: search.coverage, timeout: search.timeout }
}

/// Runs the command once, with these faults.
pub fn replay(tester: &dyn Tester, options: &Options, faults: &[Fault]) -> Report {
    let mut search = Search::new(tester, options);
    let verdict = search.run(faults, &AtomicBool::new(false)).map_or_else(Verdict::Aborted, |run| {
        search.coverage.requests = run.log.requests.len();
        search.coverage.count(faults, &run.log);
        match run.failure {
            Some(_) if run.log.injections.is_empty() => Verdict::FailsWithoutFaults { run, is_first: true },
            Some(_) => Verdict::Failed(Counterexample { run, repeats: 0, repeated_failures: 0 }),
            None if run.log.requests.is_empty() => Verdict::NoRequests(run),
            None if search.coverage.missed_runs > 0 => Verdict::NotInjected,
            None => Verdict::Passed,
        }
    });
    Report { verdict, coverage: search.coverage, timeout: search.timeout }
}

/// Allows for a slow machine, and for waiting until the lock of an abandoned session or lease has expired.
fn default_timeout(baselines: &[Run]) -> Duration {
    let slowest = baselines.iter().map(|run| run.elapsed).max().unwrap_or_default();
    let requests = baselines.iter().flat_map(|run| &run.log.requests);
    let expiry = requests.filter_map(|request| request.expires_after).max().unwrap_or_default();
    let timeout = slowest * 3 + RECOVERY_TIME + Duration::from_micros(expiry.0).min(INITIAL_TIMEOUT);
    Duration::from_secs(timeout.as_secs() + 1)
}

struct Search<'a> {
    tester: &'a dyn Tester,
    options: &'a Options,
    timeout: Duration,
    coverage: Coverage,
}

/// The state that the threads of [`Search::find_failure`] share.
struct Exploration {
    planner: Planner,
    coverage: Coverage,
    started: usize,
    running: usize,
    /// The first run that failed or was aborted.
    end: Option<Result<Run, Abort>>,
}

impl<'a> Search<'a> {
    fn new(tester: &'a dyn Tester, options: &'a Options) -> Search<'a> {
        Search { tester, options, timeout: options.timeout.unwrap_or(INITIAL_TIMEOUT), coverage: Coverage::default() }
    }

    fn run_stages(&mut self) -> Result<Verdict, Abort> {
        self.tester.progress(Stage::WithoutFaults);
        // The first run is alone, since it may compile the application.
        let first = self.run(&[], &AtomicBool::new(false))?;
        self.coverage.requests = first.log.requests.len();
        if first.failure.is_some() {
            return Ok(Verdict::FailsWithoutFaults { run: first, is_first: true });
        } else if first.log.requests.is_empty() {
            return Ok(Verdict::NoRequests(first));
        }
        // Further runs show whether runs disturb each other, how long they take under load, and which keys are random.
        let mut baselines = vec![first];
        let loaded_timeout = default_timeout(&baselines).saturating_mul(self.options.jobs as u32);
        self.timeout = self.options.timeout.unwrap_or(loaded_timeout);
        baselines.extend(self.run_all(&vec![Vec::new(); self.options.jobs])?);
        if let Some(index) = baselines.iter().position(|run| run.failure.is_some()) {
            return Ok(Verdict::FailsWithoutFaults { run: baselines.swap_remove(index), is_first: false });
        }
        self.timeout = self.options.timeout.unwrap_or_else(|| default_timeout(&baselines[1..]));

        let logs: Vec<&Log> = baselines.iter().map(|run| &run.log).collect();
        match self.find_failure(Planner::new(&logs, &self.options.kinds, self.options.seed))? {
            None if self.coverage.missed_runs == self.coverage.runs() => Ok(Verdict::NotInjected),
            None => Ok(Verdict::Passed),
            Some(run) if run.log.injections.is_empty() => Ok(Verdict::FailsWithoutFaults { run, is_first: false }),
            Some(run) => Ok(Verdict::Failed(self.repeat(self.shrink(run)))),
        }
    }

    fn run(&self, faults: &[Fault], cancel: &AtomicBool) -> Result<Run, Abort> {
        self.tester.run(faults, self.timeout + Duration::from_micros(total_duration(faults).0), cancel)
    }

    /// Makes one run for each list of faults, in parallel, and returns them in the same order.
    fn run_all(&self, plans: &[Vec<Fault>]) -> Result<Vec<Run>, Abort> {
        let (next, results) = (AtomicUsize::new(0), Mutex::new(vec![Err(Abort::Cancelled); plans.len()]));
        self.on_each_thread(&|| {
            loop {
                let index = next.fetch_add(1, Ordering::Relaxed);
                let Some(faults) = plans.get(index) else { return };
                let result = self.run(faults, &AtomicBool::new(false));
                results.lock().expect(POISONED)[index] = result;
            }
        });
        results.into_inner().expect(POISONED).into_iter().collect()
    }

    fn on_each_thread(&self, work: &(dyn Fn() + Sync)) {
        thread::scope(|scope| (0..self.options.jobs).for_each(|_| drop(scope.spawn(work))));
    }

    /// Runs the planner's faults until a run fails, which cancels the others, or until the budget is spent.
    fn find_failure(&mut self, planner: Planner) -> Result<Option<Run>, Abort> {
        let single_faults = planner.singles_left();
        let coverage = Coverage { single_faults, ..self.coverage };
        let shared = Mutex::new(Exploration { planner, coverage, started: 0, running: 0, end: None });
        let (run_ended, cancel, start) = (Condvar::new(), AtomicBool::new(false), Instant::now());
        self.on_each_thread(&|| {
            let mut state = shared.lock().expect(POISONED);
            while state.end.is_none()
                && state.started < self.options.max_runs
                && let Some(time_left) = self.options.time_limit.checked_sub(start.elapsed())
            {
                let Some(faults) = state.planner.next(Span(time_left.as_micros() as u64)) else {
                    if state.running == 0 {
                        return;
                    }
                    // A run in progress may lead to new combinations.
                    state = run_ended.wait(state).expect(POISONED);
                    continue;
                };
                self.tester.progress(Stage::Faults { runs: state.coverage.runs(), single_faults });
                (state.started, state.running) = (state.started + 1, state.running + 1);
                drop(state);
                let result = self.run(&faults, &cancel);
                state = shared.lock().expect(POISONED);
                state.running -= 1;
                if let Ok(run) = &result {
                    state.coverage.count(&faults, &run.log);
                }
                match result {
                    Ok(run) if run.failure.is_none() => state.planner.add_survivor(&run.log),
                    end => {
                        state.end.get_or_insert(end);
                        cancel.store(true, Ordering::Relaxed);
                    }
                }
                run_ended.notify_all();
            }
        });
        let Exploration { coverage, end, .. } = shared.into_inner().expect(POISONED);
        self.coverage = coverage;
        end.transpose()
    }

    /// Removes one fault at a time while the command still fails. If it is aborted, the best run so far stands.
    fn shrink(&self, mut failed: Run) -> Run {
        self.tester.progress(Stage::Shrinking);
        while failed.log.injections.len() > 1 {
            let faults = failed.log.faults();
            let without = |index: usize| [&faults[..index], &faults[index + 1..]].concat();
            let plans: Vec<Vec<Fault>> = (0..faults.len()).map(without).collect();
            let runs = self.run_all(&plans).unwrap_or_default().into_iter();
            let failures = runs.filter(|run| run.failure.is_some() && !run.log.injections.is_empty());
            let Some(smaller) = failures.min_by_key(|run| run.log.injections.len()) else { break };
            failed = smaller;
        }
        failed
    }

    fn repeat(&self, run: Run) -> Counterexample {
        self.tester.progress(Stage::Repeating);
        let repeats = self.run_all(&vec![run.log.faults(); self.options.repeats]).unwrap_or_default();
        let repeated_failures = repeats.iter().filter(|run| run.failure.is_some()).count();
        Counterexample { run, repeats: repeats.len(), repeated_failures }
    }
}
