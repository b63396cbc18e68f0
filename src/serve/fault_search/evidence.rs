//! Decides whether a failure is due to its faults, by comparing repeats with control runs that have no faults.

use crate::Run;

const SIGNIFICANCE_LEVEL: f64 = 0.01;

/// The run that first failed is not counted, since it was selected for failing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Evidence {
    pub repeats: usize,
    pub repeated_failures: usize,
    pub control_runs: usize,
    pub control_failures: usize,
}

impl Evidence {
    /// A repeat whose faults were not injected counts as a control run.
    pub(crate) fn count(&mut self, run: &Run) {
        let failures = usize::from(run.failure.is_some());
        if run.log.injections.is_empty() {
            self.control_runs += 1;
            self.control_failures += failures;
        } else {
            self.repeats += 1;
            self.repeated_failures += failures;
        }
    }

    /// Whether no control run failed, and either all of at least `min_repeats` repeats did, or too many for chance.
    pub(crate) fn blames_faults(&self, min_repeats: usize) -> bool {
        let always_fails = self.repeats >= min_repeats && self.repeated_failures == self.repeats;
        self.control_failures == 0 && (always_fails || self.p_value() <= SIGNIFICANCE_LEVEL)
    }

    /// Fisher's exact test: the probability that all failures fall on repeats if the faults make no difference.
    fn p_value(&self) -> f64 {
        let runs = self.repeats + self.control_runs;
        (0..self.repeated_failures).map(|earlier| (self.repeats - earlier) as f64 / (runs - earlier) as f64).product()
    }
}
