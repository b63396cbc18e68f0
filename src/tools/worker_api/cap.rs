//! The measures of the CAP comparison, and their ranges over the runs of one store.

use checker_types::Verdict;

use crate::comparison::StoreReport;
use crate::frame::Position;

/// The number of seeds with which each store is run by default.
pub const DEFAULT_SEEDS: u64 = 10;

/// A numeric column of the comparison.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Measure {
    MajorityWrites,
    MajorityReads,
    MinorityWrites,
    MinorityReads,
    Failover,
    LostWrites,
    StaleReads,
    Convergence,
    WriteLatency,
    ReadLatency,
}

/// The smallest and the largest value of a measure. `None` is a time that did not end within its run, and sorts last.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Spread {
    pub min: Option<u64>,
    pub max: Option<u64>,
    /// The index of the first run with the worst value.
    pub worst_run: usize,
}

impl Measure {
    /// In column order.
    pub const ALL: [Measure; 10] = [
        Measure::MajorityWrites,
        Measure::MajorityReads,
        Measure::MinorityWrites,
        Measure::MinorityReads,
        Measure::Failover,
        Measure::LostWrites,
        Measure::StaleReads,
        Measure::Convergence,
        Measure::WriteLatency,
        Measure::ReadLatency,
    ];

    fn is_success_rate(self) -> bool {
        matches!(self, Self::MajorityWrites | Self::MajorityReads | Self::MinorityWrites | Self::MinorityReads)
    }

    /// The value in one run: a percentage, a count or microseconds.
    fn value(self, run: &StoreReport) -> Option<u64> {
        let percent = |(ok, all): (u32, u32)| Some(u64::from(ok * 100 / all.max(1)));
        match self {
            Measure::MajorityWrites => percent(run.sides[0].writes),
            Measure::MajorityReads => percent(run.sides[0].reads),
            Measure::MinorityWrites => percent(run.sides[1].writes),
            Measure::MinorityReads => percent(run.sides[1].reads),
            Measure::Failover => Some(run.failover_time?.0),
            Measure::LostWrites => Some(run.lost_writes.0.into()),
            Measure::StaleReads => Some(run.reads.stale.into()),
            Measure::Convergence => Some(run.convergence_time?.0),
            Measure::WriteLatency => Some(run.latency[0]?.0),
            Measure::ReadLatency => Some(run.latency[1]?.0),
        }
    }

    /// The moment of a run that shows this measure.
    pub fn position(self, run: &StoreReport) -> Position {
        let positions = &run.positions;
        match self {
            Measure::MajorityWrites => positions.sides[0][0],
            Measure::MajorityReads => positions.sides[0][1],
            Measure::MinorityWrites => positions.sides[1][0],
            Measure::MinorityReads => positions.sides[1][1],
            Measure::Failover => positions.failover,
            Measure::LostWrites => positions.lost_write,
            Measure::StaleReads => positions.linearizability,
            Measure::Convergence => positions.converged,
            Measure::WriteLatency | Measure::ReadLatency => positions.latency,
        }
    }

    /// The range over `runs`, which must not be empty.
    pub fn spread(self, runs: &[StoreReport]) -> Spread {
        let value = |index: usize| self.value(&runs[index]).unwrap_or(u64::MAX);
        let (mut lowest, mut highest) = (0, 0);
        for index in 1..runs.len() {
            lowest = if value(index) < value(lowest) { index } else { lowest };
            highest = if value(index) > value(highest) { index } else { highest };
        }
        let worst_run = if self.is_success_rate() { lowest } else { highest };
        Spread { min: self.value(&runs[lowest]), max: self.value(&runs[highest]), worst_run }
    }

    /// Formats the range over `runs`, such as `76–84 %` or `1.2 s`. `never` stands for a time that did not end.
    pub fn format(self, runs: &[StoreReport], never: &str) -> String {
        let number = |value: u64| match self {
            Measure::Failover | Measure::Convergence => {
                let tenths = (value + 50_000) / 100_000;
                format!("{}.{}", tenths / 10, tenths % 10)
            }
            Measure::WriteLatency | Measure::ReadLatency => ((value + 500) / 1_000).to_string(),
            _ => value.to_string(),
        };
        let unit = match self {
            Measure::Failover | Measure::Convergence => " s",
            Measure::WriteLatency | Measure::ReadLatency => " ms",
            Measure::LostWrites | Measure::StaleReads => "",
            _ => " %",
        };
        let Spread { min, max, .. } = self.spread(runs);
        match (min.map(number), max.map(number)) {
            (None, _) => never.to_owned(),
            (Some(min), None) => format!("{min}{unit} – {never}"),
            (Some(min), Some(max)) if min == max => format!("{min}{unit}"),
            (Some(min), Some(max)) => format!("{min}–{max}{unit}"),
        }
    }
}

/// The number of runs whose linearizability check had this verdict.
pub fn count_verdicts(runs: &[StoreReport], verdict: Verdict) -> usize {
    runs.iter().filter(|run| run.linearizability.verdict == verdict).count()
}

/// The first run whose history is not linearizable, or else the first run.
pub fn first_violation(runs: &[StoreReport]) -> &StoreReport {
    runs.iter().find(|run| run.linearizability.verdict == Verdict::Violated).unwrap_or(&runs[0])
}

#[cfg(test)]
mod tests {
    use describe::Span;

    use super::*;
    use crate::comparison::Availability;

    fn run(ok_writes: u32, failover_ms: Option<u64>) -> StoreReport {
        let side = Availability { writes: (ok_writes, 50), reads: (0, 50) };
        StoreReport { sides: [side; 2], failover_time: failover_ms.map(Span::millis), ..StoreReport::default() }
    }

    #[test]
    fn a_range_spans_all_runs_and_points_at_the_worst() {
        let runs = [run(42, Some(1_240)), run(38, Some(9_960)), run(40, None)];
        let format = |measure: Measure, runs| measure.format(runs, "never");
        assert_eq!(format(Measure::MajorityWrites, &runs), "76–84 %");
        assert_eq!(format(Measure::MajorityReads, &runs), "0 %");
        assert_eq!(format(Measure::Failover, &runs[..2]), "1.2–10.0 s");
        assert_eq!(format(Measure::Failover, &runs), "1.2 s – never");
        assert_eq!(format(Measure::Failover, &runs[2..]), "never");
        assert_eq!([Measure::MajorityWrites, Measure::Failover].map(|measure| measure.spread(&runs).worst_run), [1, 2]);
    }
}
