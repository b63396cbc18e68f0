//! The stages of a search: runs without faults, runs with faults, shrinking and confirming.

use std::time::Duration;

use crate::executor::{Executor, slowest};
use crate::exploration::find_failure;
use crate::planner::{Planner, most_typical};
use crate::singles::Singles;
use crate::{Abort, Coverage, Evidence, Fault, FaultKind, KindCoverage, Log, Run, Stage, Tester};

/// How often a command whose first run fails is run again, to tell a flaky one from a broken one.
const FIRST_RUN_RETRIES: usize = 2;
/// The control runs per repeat, in each round of confirming a failure. Most failures need only the first round.
const CONTROLS_PER_REPEAT: [usize; 4] = [1, 3, 3, 3];

pub struct Options {
    pub kinds: Vec<FaultKind>,
    /// The number of runs at a time; at least 1.
    pub jobs: usize,
    /// No run with faults starts after this time. Shrinking and repeating are not limited. `None` tries every
    /// single fault.
    pub time_limit: Option<Duration>,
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
    /// Whether the timeout was raised because a run exceeded it.
    pub is_timeout_extended: bool,
}

#[derive(Debug)]
pub enum Verdict {
    /// No run failed, and the single faults were tried.
    Passed,
    /// No run failed, but single faults remain.
    Incomplete,
    Failed(Counterexample),
    /// The command sometimes fails without faults, or failed too rarely with them to tell.
    Flaky(Counterexample),
    /// The command never passed, although no fault was injected.
    FailsWithoutFaults(Run),
    /// The command passed without sending a request.
    NoRequests(Run),
    /// The command passed, but a fault of [`replay`], or every fault of [`search`], was not injected.
    NotInjected,
    Aborted(Abort),
}

impl Verdict {
    /// The run that shows what went wrong.
    pub fn run(&self) -> Option<&Run> {
        match self {
            Verdict::Failed(found) | Verdict::Flaky(found) => Some(&found.run),
            Verdict::FailsWithoutFaults(run) | Verdict::NoRequests(run) => Some(run),
            _ => None,
        }
    }

    pub fn evidence(&self) -> Evidence {
        match self {
            Verdict::Failed(found) | Verdict::Flaky(found) => found.evidence,
            _ => Evidence::default(),
        }
    }
}

#[derive(Debug)]
pub struct Counterexample {
    /// A run that failed. Its injected faults are the result.
    pub run: Run,
    pub evidence: Evidence,
}

/// Searches for faults under which the command fails, and removes those that the failure does not need.
pub fn search(tester: &dyn Tester, options: &Options) -> Report {
    let mut search = Search::new(tester, options);
    let verdict = search.run_stages().unwrap_or_else(Verdict::Aborted);
    search.into_report(verdict)
}

/// Runs the command once, with these faults.
pub fn replay(tester: &dyn Tester, options: &Options, faults: &[Fault]) -> Report {
    let mut search = Search::new(tester, options);
    let verdict = search.executor.run(faults).map_or_else(Verdict::Aborted, |run| {
        search.coverage.requests = run.log.request_count();
        search.coverage.count(faults, &run.log);
        match run.failure {
            Some(_) if run.log.injections.is_empty() => Verdict::FailsWithoutFaults(run),
            Some(_) => Verdict::Failed(Counterexample { run, evidence: Evidence::default() }),
            None if run.log.requests.is_empty() => Verdict::NoRequests(run),
            None if search.coverage.missed_runs > 0 => Verdict::NotInjected,
            None => Verdict::Passed,
        }
    });
    search.into_report(verdict)
}

/// The verdict if some of these runs without faults failed, and others passed.
fn flaky_verdict(runs: &[Run]) -> Option<Verdict> {
    let run = runs.iter().find(|run| run.failure.is_some())?.clone();
    let mut evidence = Evidence::default();
    runs.iter().for_each(|run| evidence.count(run));
    (evidence.control_failures < runs.len()).then_some(Verdict::Flaky(Counterexample { run, evidence }))
}

struct Search<'a> {
    executor: Executor<'a>,
    coverage: Coverage,
}

impl<'a> Search<'a> {
    fn new(tester: &'a dyn Tester, options: &'a Options) -> Search<'a> {
        Search { executor: Executor::new(tester, options), coverage: Coverage::default() }
    }

    fn into_report(self, verdict: Verdict) -> Report {
        let Search { executor, coverage } = self;
        Report { verdict, coverage, timeout: executor.timeout(), is_timeout_extended: executor.is_extended() }
    }

    fn run_stages(&mut self) -> Result<Verdict, Abort> {
        let options = self.executor.options;
        self.executor.tester.progress(Stage::WithoutFaults);

        // The first run is alone, since it may compile the application.
        let first = self.executor.run(&[])?;
        self.coverage.requests = first.log.request_count();
        if first.failure.is_some() {
            return self.retry_first_run(first);
        } else if first.log.requests.is_empty() {
            return Ok(Verdict::NoRequests(first));
        }

        // Further runs show whether runs disturb each other, how long they take under load, and which keys are random.
        let mut baselines = vec![first];
        self.executor.derive_timeout(&baselines, options.jobs);
        baselines.extend(self.executor.run_all(&vec![Vec::new(); options.jobs])?);
        if let Some(verdict) = flaky_verdict(&baselines) {
            return Ok(verdict);
        }
        self.executor.derive_timeout(&baselines[1..], 1);

        let usual_duration = slowest(&baselines[1..]);
        let logs: Vec<&Log> = baselines.iter().map(|run| &run.log).collect();
        let typical = most_typical(&logs);
        let planner = Planner::new(&logs, usual_duration, &options.kinds, options.seed);
        let singles = Singles::new(planner.single_faults(typical), usual_duration);
        self.coverage.requests = typical.request_count();

        Ok(match find_failure(&self.executor, planner, singles, &mut self.coverage)? {
            None => self.verdict_without_failure(),
            Some(run) if run.log.injections.is_empty() => {
                Verdict::Flaky(Counterexample { run, evidence: Evidence::default() })
            }
            Some(run) => self.confirm(self.shrink(run)),
        })
    }

    fn retry_first_run(&self, first: Run) -> Result<Verdict, Abort> {
        let retries = if first.has_timed_out() { 0 } else { FIRST_RUN_RETRIES };
        let mut runs = vec![first];
        for _ in 0..retries {
            runs.push(self.executor.run(&[])?);
        }
        Ok(flaky_verdict(&runs).unwrap_or_else(|| Verdict::FailsWithoutFaults(runs.swap_remove(0))))
    }

    fn verdict_without_failure(&self) -> Verdict {
        let coverage = &self.coverage;
        if coverage.single_faults() == 0 || (coverage.runs() > 0 && coverage.tried() == 0) {
            Verdict::NotInjected
        } else if coverage.kinds.iter().all(KindCoverage::is_complete) {
            Verdict::Passed
        } else {
            Verdict::Incomplete
        }
    }

    /// Removes one fault at a time while the command still fails. If it is aborted, the best run so far stands.
    fn shrink(&self, mut failed: Run) -> Run {
        self.executor.tester.progress(Stage::Shrinking);
        while failed.log.injections.len() > 1 {
            let faults = failed.log.faults();
            let without = |index: usize| [&faults[..index], &faults[index + 1..]].concat();
            let plans: Vec<Vec<Fault>> = (0..faults.len()).map(without).collect();
            let runs = self.executor.run_all(&plans).unwrap_or_default().into_iter();
            let failures = runs.filter(|run| run.failure.is_some() && !run.log.injections.is_empty());
            let Some(smaller) = failures.min_by_key(|run| run.log.injections.len()) else { break };
            failed = smaller;
        }
        failed
    }

    /// Repeats a failure beside control runs, until the evidence decides. If the first round is aborted, the
    /// failure stands.
    fn confirm(&self, run: Run) -> Verdict {
        self.executor.tester.progress(Stage::Repeating);
        let repeats = self.executor.options.repeats;
        let mut evidence = Evidence::default();

        for controls in CONTROLS_PER_REPEAT {
            // The two alternate, so that a change in the machine's load affects both.
            let group = [vec![run.log.faults()], vec![Vec::new(); controls]].concat();
            let Ok(runs) = self.executor.run_all(&vec![group; repeats].concat()) else {
                if evidence == Evidence::default() {
                    return Verdict::Failed(Counterexample { run, evidence });
                }
                break;
            };
            runs.iter().for_each(|run| evidence.count(run));

            if let Some(control) = runs.into_iter().find(Run::has_failed_without_faults) {
                return Verdict::Flaky(Counterexample { run: control, evidence });
            } else if evidence.blames_faults(repeats) {
                return Verdict::Failed(Counterexample { run, evidence });
            }
        }
        Verdict::Flaky(Counterexample { run, evidence })
    }
}
