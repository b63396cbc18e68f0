//! Summarizes the runs of each failure and of each value of the sweep.

use describe::assessment::SteadyWorkload;
use sim::{NodeId, Settings, Span, Time};
use text::{Catalog, Text, text};
use worker_api::frame::Position;
use worker_api::share;

use super::format::{duration, number, percent};
use super::requests::percentile;
use super::sweep::SweepValue;
use super::{Assessment, Cluster, Failure, JobResult, Measurement, Outage, Recovery, Share, SweepRun};

/// The results of an assessment so far.
pub struct Report<'a> {
    pub assessment: &'a Assessment,
    /// By workload, then by failure. Empty until a job of that workload has finished.
    pub rows: Vec<Row<'a>>,
    /// One per value. Empty until a job of the sweep has finished.
    pub sweep: Vec<SweepRow<'a>>,
}

/// The runs of one failure under one workload.
pub struct Row<'a> {
    pub failure: &'a Failure,
    pub workload: &'static SteadyWorkload,
    /// Ordered by their outage.
    pub runs: Vec<&'a Measurement>,
    /// The number of runs in which the failure could not be injected.
    pub skipped: usize,
    /// Whether the real cluster syncs its writes to a disk, as the runs do.
    is_durable: bool,
}

/// A run that can be replayed.
pub struct WorstRun<'a> {
    pub run: &'a Measurement,
    /// The client with the worst outage.
    pub client: &'a str,
    /// The deciding instant: the acknowledgement of a lost write, or else the start of the outage.
    pub playhead: Time,
    pub script: String,
}

/// The runs of one value of the sweep.
pub struct SweepRow<'a> {
    pub value: &'a SweepValue,
    pub runs: Vec<SweepRun>,
    /// The number of seeds that were tried.
    pub seeds: usize,
    /// Whether more seeds are planned.
    pub is_partial: bool,
    /// How the value departs from the product's advice, and its side effects.
    pub warnings: Vec<Text>,
}

impl<'a> Report<'a> {
    /// The order of `results` does not matter.
    pub fn new(assessment: &'a Assessment, results: &'a [JobResult]) -> Report<'a> {
        let cluster = &assessment.cluster;
        let is_durable = cluster.deployment.unsafe_durability.is_empty();
        let mut rows = Vec::new();
        for (index, workload) in (0..).zip(cluster.profile.workloads) {
            let jobs = results.iter().filter_map(|result| match result {
                JobResult::Failures { workload, runs } if *workload == index => Some(runs),
                _ => None,
            });
            let count = jobs.clone().count();
            for (column, failure) in assessment.failures.iter().enumerate().filter(|_| count > 0) {
                let mut runs: Vec<&Measurement> = jobs.clone().filter_map(|runs| runs.get(column)?.as_ref()).collect();
                runs.sort_by_key(|run| (run.outage, run.seed));
                rows.push(Row { failure, workload, skipped: count - runs.len(), runs, is_durable });
            }
        }
        let jobs = results.iter().filter_map(|result| match result {
            JobResult::Sweep(runs) => Some(runs),
            JobResult::Failures { .. } => None,
        });
        let seeds = jobs.clone().count();
        let values = assessment.sweep.iter().filter(|_| seeds > 0).flat_map(|sweep| &sweep.values);
        let tuning = cluster.profile.tuning;
        let is_tuning = assessment.sweep.as_ref().is_some_and(|sweep| sweep.option == tuning.option);
        let warnings = |tried: &Settings| {
            let side_effects = if is_tuning { (tuning.side_effects)(&cluster.settings, tried) } else { Vec::new() };
            (tuning.check)(tried, cluster.longest_rtt()).into_iter().chain(side_effects).collect::<Vec<Text>>()
        };
        let sweep_row = |(column, value): (usize, &'a SweepValue)| {
            let warnings = value.settings.as_ref().map(warnings).unwrap_or_default();
            let runs = jobs.clone().filter_map(|runs| *runs.get(column)?).collect();
            SweepRow { value, runs, seeds, is_partial: seeds < assessment.seeds as usize, warnings }
        };
        Report { assessment, rows, sweep: values.enumerate().map(sweep_row).collect() }
    }

    pub fn cluster(&self) -> &'a Cluster {
        &self.assessment.cluster
    }

    /// The number of seeds with which every failure has been run.
    pub fn seeds_done(&self) -> usize {
        let all_rows = self.assessment.failures.len() * self.cluster().profile.workloads.len();
        let counts = self.rows.iter().map(|row| row.runs.len() + row.skipped);
        counts.min().filter(|_| self.rows.len() == all_rows).unwrap_or_default()
    }

    /// The number of seeds with which the sweep has been run.
    pub fn sweep_seeds_done(&self) -> usize {
        self.sweep.first().map_or(0, |row| row.seeds)
    }

    /// Whether every planned run is in the report.
    pub fn is_complete(&self) -> bool {
        let seeds = self.assessment.seeds as usize;
        self.seeds_done() == seeds && (self.assessment.sweep.is_none() || self.sweep_seeds_done() == seeds)
    }

    /// The rows of each workload.
    pub fn tables(&self) -> impl Iterator<Item = &[Row<'a>]> {
        self.rows.chunks(self.assessment.failures.len())
    }
}

impl<'a> Row<'a> {
    /// The headings of [`Row::cells`].
    pub fn headings() -> [Text; 9] {
        [
            text!("Recovers"),
            text!("Outage median"),
            text!("Outage p99"),
            text!("Outage worst"),
            text!("Failed requests"),
            text!("Latency before"),
            text!("During (p50/p99)"),
            text!("Writes lost"),
            text!("Locks lost"),
        ]
    }

    pub fn cells(&self) -> [Text; 9] {
        let none = || Text::data("–");
        let outage = |percent| self.outage(percent).map_or_else(none, outage_text);
        let locks = self.lost_locks();
        let during = |(median, p99)| Text::data(format!("{} / {}", duration(median), duration(p99)));
        [
            self.recovery_text(),
            outage(50),
            outage(99),
            outage(100),
            if self.runs.is_empty() { none() } else { percent(self.failed_requests()).into() },
            self.latency_before().map_or_else(none, |latency| duration(latency).into()),
            self.latency_during().map_or_else(none, during),
            self.lost_writes().map_or_else(none, Text::from),
            if locks.total == 0 { none() } else { format!("{}/{}", locks.count, locks.total).into() },
        ]
    }

    fn recovery_text(&self) -> Text {
        let Some(worst) = self.recovery() else { return text!("not run") };
        let (count, total) = (self.count(worst), self.runs.len());
        match worst {
            Recovery::Full => text!("fully"),
            Recovery::Partial if count == total => text!("partly"),
            Recovery::Partial => text!("partly in {count}/{total}"),
            Recovery::None if count == total => text!("never"),
            Recovery::None => text!("not in {count}/{total}"),
        }
    }

    /// The failure's title, with the workload's if there are several.
    pub fn title(&self) -> Text {
        if self.workload.title.is_empty() {
            return self.failure.title();
        }
        text!("{workload} – {failure}", workload = Text::from(self.workload.title), failure = self.failure.title())
    }

    /// The recovery of the worst run.
    pub fn recovery(&self) -> Option<Recovery> {
        self.runs.iter().map(|run| run.recovery).max()
    }

    /// The number of runs with this recovery.
    pub fn count(&self, recovery: Recovery) -> usize {
        self.runs.iter().filter(|run| run.recovery == recovery).count()
    }

    /// Whether the cluster served clients again and lost no write, in every run.
    pub fn is_survived(&self) -> bool {
        self.recovery().is_some_and(|worst| worst != Recovery::None) && self.lost_writes().unwrap_or_default() == 0
    }

    /// A percentile of the runs' outages.
    pub fn outage(&self, percent: usize) -> Option<Outage> {
        percentile(&self.runs, percent).map(|run| run.outage)
    }

    pub fn failed_requests(&self) -> Share {
        self.runs.iter().map(|run| run.failed_requests).sum()
    }

    pub fn failed_inside(&self) -> Share {
        self.runs.iter().map(|run| run.failed_inside).sum()
    }

    pub fn lost_locks(&self) -> Share {
        self.runs.iter().map(|run| run.lost_locks).sum()
    }

    /// Over all runs; `None` if it was not measured.
    pub fn lost_writes(&self) -> Option<usize> {
        let is_measured = self.is_durable && self.workload.is_replicated && !self.runs.is_empty();
        is_measured.then(|| self.runs.iter().map(|run| run.lost_writes.len()).sum())
    }

    pub fn latency_before(&self) -> Option<Span> {
        self.median(|run| run.latency_before)
    }

    /// The median and the p99 of a typical run.
    pub fn latency_during(&self) -> Option<(Span, Span)> {
        self.median(|run| Some(run.latency_during?.0)).zip(self.median(|run| Some(run.latency_during?.1)))
    }

    fn median(&self, value: fn(&Measurement) -> Option<Span>) -> Option<Span> {
        let mut values: Vec<Span> = self.runs.iter().filter_map(|run| value(run)).collect();
        values.sort();
        percentile(&values, 50)
    }

    /// The run with the worst outage, unless another lost writes or left the cluster down. Its title is translated.
    pub fn worst_run(&self, cluster: &'a Cluster, catalog: &Catalog) -> Option<WorstRun<'a>> {
        let run = *self.runs.iter().max_by_key(|run| (run.lost_writes.len(), run.recovery == Recovery::None))?;
        let client = cluster.name(NodeId(run.outage.client));
        let playhead = run.lost_writes.first().copied().unwrap_or(run.outage.from.max(run.failed_at));
        let (failure, length) = (self.failure.title(), duration(run.outage.length));
        let title = match run.lost_writes.len() {
            0 => text!("{failure}: worst run, {client} waits {length} for a successful write"),
            count => text!("{failure}: worst run, acknowledged writes lost: {count}"),
        };
        let script = format!(
            "# {}\n\n{}{}playhead {}\n",
            title.translate(catalog),
            cluster.setup_script(run.seed),
            run.statements,
            Position::at(playhead).to_script()
        );
        Some(WorstRun { run, client, playhead, script })
    }
}

pub(super) fn outage_text(outage: Outage) -> Text {
    if outage.lasts_until_repair { text!("until repair") } else { duration(outage.length).into() }
}

impl WorstRun<'_> {
    /// The URL that opens the run on the page at `site`.
    pub fn link(&self, site: &str) -> String {
        format!("{site}#{}", share::pack(&self.script))
    }
}

impl SweepRow<'_> {
    /// The headings of [`SweepRow::cells`].
    pub fn headings() -> [Text; 4] {
        [text!("Failover median"), text!("Failover worst"), text!("Needless elections per hour"), text!("Remarks")]
    }

    pub fn cells(&self) -> [Text; 4] {
        let cell = |value: Option<String>| Text::data(value.as_deref().unwrap_or("–"));
        [
            cell(self.failover(50).map(duration)),
            cell(self.worst_failover().map(duration)),
            cell(self.elections_per_hour().map(number)),
            self.remarks(),
        ]
    }

    /// A percentile of the failovers that happened.
    pub fn failover(&self, percent: usize) -> Option<Span> {
        let mut failovers: Vec<Span> = self.runs.iter().filter_map(|run| run.failover).collect();
        failovers.sort();
        percentile(&failovers, percent)
    }

    /// `None` while runs are missing, because the worst of a few runs says little.
    pub fn worst_failover(&self) -> Option<Span> {
        self.failover(100).filter(|_| !self.is_partial)
    }

    /// The number of seeds in which no leader was elected, at the start or after the failure.
    pub fn leaderless_runs(&self) -> usize {
        self.seeds - self.runs.iter().filter(|run| run.failover.is_some()).count()
    }

    pub fn elections_per_hour(&self) -> Option<f64> {
        let observed: u64 = self.runs.iter().map(|run| run.observed.0).sum();
        let elections: u32 = self.runs.iter().map(|run| run.elections).sum();
        (observed > 0).then(|| f64::from(elections) * Span::seconds(3_600).0 as f64 / observed as f64)
    }

    /// Empty if there is nothing to remark.
    pub fn remarks(&self) -> Text {
        if let Err(reason) = &self.value.settings {
            return text!("Refused at start-up: {reason}");
        }
        let (count, total) = (self.leaderless_runs(), self.seeds);
        let leaderless = (count > 0).then(|| text!("No leader was elected in {count} of {total} runs"));
        Text::sentences(leaderless.into_iter().chain(self.warnings.iter().cloned()))
    }
}
