//! Tracks which single faults have been tried, and estimates the time for the others.

use std::collections::HashMap;
use std::time::Duration;

use crate::{Fault, FaultKind, KindCoverage, Run};

/// A fault is unreachable after this many runs in which it was not injected.
const MAX_MISSES: usize = 5;

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Waiting,
    Running,
    Tried,
    Unreachable,
}

struct Single {
    fault: Fault,
    state: State,
    misses: usize,
}

impl Single {
    fn is_untried(&self) -> bool {
        matches!(self.state, State::Waiting | State::Running)
    }

    fn duration(&self) -> Duration {
        Duration::from_micros(self.fault.duration.0)
    }
}

pub struct Singles {
    singles: Vec<Single>,
    /// The total duration and the number of the runs that got each kind.
    timings: HashMap<FaultKind, (Duration, u32)>,
    /// The duration of a run without faults.
    usual_duration: Duration,
}

impl Singles {
    pub fn new(faults: Vec<Fault>, usual_duration: Duration) -> Singles {
        let singles = faults.into_iter().map(|fault| Single { fault, state: State::Waiting, misses: 0 }).collect();
        Singles { singles, timings: HashMap::new(), usual_duration }
    }

    /// Takes the next fault that lasts at most `max_duration`. Further attempts come after all first ones.
    pub fn start_next(&mut self, max_duration: Duration) -> Option<Fault> {
        let waiting = self.singles.iter_mut().filter(|single| single.state == State::Waiting);
        let next = waiting.filter(|single| single.duration() <= max_duration).min_by_key(|single| single.misses)?;
        next.state = State::Running;
        Some(next.fault.clone())
    }

    pub fn finish(&mut self, fault: &Fault, run: &Run) {
        let mut running = self.singles.iter_mut().filter(|single| single.state == State::Running);
        let Some(single) = running.find(|single| single.fault == *fault) else { return };
        if run.log.injections.is_empty() {
            single.misses += 1;
            single.state = if single.misses < MAX_MISSES { State::Waiting } else { State::Unreachable };
            return;
        }

        single.state = State::Tried;
        let (total, runs) = self.timings.entry(fault.kind).or_default();
        *total += run.elapsed;
        *runs += 1;
    }

    pub fn total(&self) -> usize {
        self.singles.len()
    }

    pub fn untried(&self) -> usize {
        self.singles.iter().filter(|single| single.is_untried()).count()
    }

    pub fn coverage(&self, kind: FaultKind) -> KindCoverage {
        let count =
            |state| self.singles.iter().filter(|single| single.fault.kind == kind && single.state == state).count();
        KindCoverage {
            kind,
            tried: count(State::Tried),
            untried: count(State::Waiting) + count(State::Running),
            unreachable: count(State::Unreachable),
        }
    }

    /// Estimates how long the untried faults take, with `jobs` runs at a time.
    pub fn time_needed(&self, jobs: usize) -> Duration {
        let estimates = self.singles.iter().filter(|single| single.is_untried()).map(|single| self.estimate(single));
        let longest = estimates.clone().max().unwrap_or_default();
        longest.max(estimates.fold(Duration::ZERO, Duration::saturating_add) / jobs as u32)
    }

    fn estimate(&self, single: &Single) -> Duration {
        match self.timings.get(&single.fault.kind) {
            // Leases differ in their TTLs, so one expiry says little about the next.
            Some((total, runs)) if single.fault.kind != FaultKind::Expire => *total / *runs,
            _ => self.usual_duration + single.duration(),
        }
    }
}
