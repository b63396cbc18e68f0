//! What a search has tried, and what is left.

use std::time::Duration;

use crate::{Fault, FaultKind, Log};

/// Counts the runs with faults that ended, without those of shrinking and repeating.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Coverage {
    /// The number of requests in the run from which the single faults were derived.
    pub requests: usize,
    /// One entry for each kind that was asked for.
    pub kinds: Vec<KindCoverage>,
    pub single_runs: usize,
    pub combination_runs: usize,
    /// The runs in which a fault was not injected, usually because its request never came.
    pub missed_runs: usize,
    /// An estimate for the untried single faults.
    pub time_needed: Duration,
}

/// The single faults of one kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KindCoverage {
    pub kind: FaultKind,
    pub tried: usize,
    pub untried: usize,
    /// Given up, because their request or reply did not come in several runs.
    pub unreachable: usize,
}

impl KindCoverage {
    pub fn total(&self) -> usize {
        self.tried + self.untried + self.unreachable
    }

    /// Any concurrent program has requests that only some runs send, so a minority may be unreachable.
    pub fn is_complete(&self) -> bool {
        self.untried == 0 && self.unreachable <= self.tried
    }
}

impl Coverage {
    pub fn runs(&self) -> usize {
        self.single_runs + self.combination_runs
    }

    pub fn single_faults(&self) -> usize {
        self.kinds.iter().map(KindCoverage::total).sum()
    }

    pub fn tried(&self) -> usize {
        self.kinds.iter().map(|kind| kind.tried).sum()
    }

    pub fn untried(&self) -> usize {
        self.kinds.iter().map(|kind| kind.untried).sum()
    }

    pub fn unreachable(&self) -> usize {
        self.kinds.iter().map(|kind| kind.unreachable).sum()
    }

    pub(crate) fn count(&mut self, faults: &[Fault], log: &Log) {
        self.single_runs += usize::from(faults.len() == 1);
        self.combination_runs += usize::from(faults.len() > 1);
        self.missed_runs += usize::from(log.injections.len() < faults.len());
    }
}
