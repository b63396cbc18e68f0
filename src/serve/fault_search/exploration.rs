//! Tries every single fault and then combinations, until a run fails or the budget is spent.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Condvar, Mutex};
use std::time::{Duration, Instant};

use crate::executor::{Executor, POISONED};
use crate::planner::Planner;
use crate::singles::Singles;
use crate::{Abort, Coverage, Fault, FaultKind, Options, Run, Stage};

/// Without a time limit, combinations get what the single faults leave of this time.
const DEFAULT_SEARCH_TIME: Duration = Duration::from_secs(60);
/// Without a time limit, a longer fault stays untried: a lease may last for days.
const DEFAULT_MAX_FAULT_DURATION: Duration = Duration::from_secs(15 * 60);

/// The state that the threads share.
struct Exploration<'a> {
    options: &'a Options,
    planner: Planner,
    singles: Singles,
    coverage: &'a mut Coverage,
    start: Instant,
    running: usize,
    /// The first run that failed or was aborted.
    end: Option<Result<Run, Abort>>,
}

/// Returns the first run that fails, which cancels the others.
pub fn find_failure(
    executor: &Executor<'_>,
    planner: Planner,
    singles: Singles,
    coverage: &mut Coverage,
) -> Result<Option<Run>, Abort> {
    let options = executor.options;
    let start = Instant::now();
    let shared = Mutex::new(Exploration { options, planner, singles, coverage, start, running: 0, end: None });
    let run_ended = Condvar::new();
    let cancel = AtomicBool::new(false);

    executor.on_each_thread(&|| {
        let mut state = shared.lock().expect(POISONED);
        while state.end.is_none() {
            executor.tester.progress(state.stage());
            let Some(faults) = state.next_faults() else {
                if state.running == 0 {
                    return;
                }
                // A run in progress may lead to another attempt, or to new combinations.
                state = run_ended.wait(state).expect(POISONED);
                continue;
            };

            state.running += 1;
            drop(state);
            let result = executor.run_with_extension(&faults, &cancel);
            state = shared.lock().expect(POISONED);
            state.running -= 1;

            state.record(&faults, result);
            cancel.store(state.end.is_some(), Ordering::Relaxed);
            run_ended.notify_all();
        }
    });

    let Exploration { singles, coverage, end, .. } = shared.into_inner().expect(POISONED);
    let kinds = FaultKind::ALL.into_iter().filter(|kind| options.kinds.contains(kind));
    coverage.kinds = kinds.map(|kind| singles.coverage(kind)).collect();
    coverage.time_needed = singles.time_needed(options.jobs);
    end.transpose()
}

impl Exploration<'_> {
    /// Returns `None` if nothing can be started now.
    fn next_faults(&mut self) -> Option<Vec<Fault>> {
        let Options { time_limit, max_runs, .. } = *self.options;
        if self.coverage.runs() + self.running >= max_runs {
            return None;
        }

        let time_left = time_limit.unwrap_or(DEFAULT_SEARCH_TIME).checked_sub(self.start.elapsed());
        if self.singles.untried() == 0 {
            return self.planner.next_combination(time_left?);
        }
        let max_duration = if time_limit.is_some() { time_left? } else { DEFAULT_MAX_FAULT_DURATION };
        self.singles.start_next(max_duration).map(|fault| vec![fault])
    }

    fn record(&mut self, faults: &[Fault], result: Result<Run, Abort>) {
        if let Ok(run) = &result {
            self.coverage.count(faults, &run.log);
            if let [fault] = faults {
                self.singles.finish(fault, run);
            }
        }

        match result {
            Ok(run) if run.failure.is_none() => self.planner.add_survivor(&run.log),
            end => {
                self.end.get_or_insert(end);
            }
        }
    }

    fn stage(&self) -> Stage {
        let total = self.singles.total();
        match self.singles.untried() {
            0 => Stage::Combinations { runs: self.coverage.combination_runs },
            untried => Stage::SingleFaults {
                done: total - untried,
                total,
                time_needed: self.singles.time_needed(self.options.jobs),
            },
        }
    }
}
