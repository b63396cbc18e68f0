//! Resilience reports: each failure that matters, under a steady workload and over many seeds.
//!
//! An [`Assessment`] splits into independent [`Job`]s, one per seed, which callers run on threads or Web Workers. A
//! [`Report`] summarizes any subset of their results, in any order, so it can be shown while jobs are still running.
//!
//! - `cluster` prepares the user's settings, and `failure` lists the failures that apply to them.
//! - `experiment` runs one failure from a shared start-up, and `requests` measures what its clients saw.
//! - `sweep` varies one option.
//! - `gaps` lists the facts that the user's files lack.
//! - `report` turns results into numbers; `verdict`, `findings`, `recommendation` and `assumptions` into sentences; and
//!   [`html`] renders those.

mod assumptions;
mod charts;
mod cluster;
mod experiment;
mod failure;
mod findings;
mod format;
mod gaps;
pub mod html;
mod recommendation;
mod report;
mod requests;
mod runner;
mod sweep;
mod verdict;

use describe::assessment::AssessmentProfile;
use engine::script::Script;
use engine::system::Systems;
use serde::{Deserialize, Serialize};
use worker_api::Diagnostic;
use worker_api::assess::{AssessSpec, Job};

pub use self::cluster::{Cluster, Interface, base_settings, report_settings};
pub use self::experiment::Measurement;
pub use self::failure::Failure;
pub use self::findings::{Finding, Severity};
pub use self::report::{Report, Row, SweepRow, WorstRun};
pub use self::requests::{Outage, Recovery, Share};
pub use self::sweep::{Sweep, SweepRun};
pub use self::verdict::Verdict;

/// The sweep's first seeds run early, so that its chart does not wait for all failures.
const EARLY_SWEEP_SEEDS: u32 = 3;

/// The plan of a report.
pub struct Assessment {
    pub cluster: Cluster,
    pub failures: Vec<Failure>,
    /// The runs use the seeds from 1 to this.
    pub seeds: u32,
    pub sweep: Option<Sweep>,
}

/// The result of a [`Job`]. A run is `None` if the cluster had no leader to begin with.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum JobResult {
    /// One run per failure.
    Failures { workload: u8, runs: Vec<Option<Measurement>> },
    /// One run per value.
    Sweep(Vec<Option<SweepRun>>),
}

impl Assessment {
    pub fn new(cluster: Cluster, seeds: u32, sweep: Option<Sweep>) -> Assessment {
        Assessment { failures: Failure::all(&cluster), cluster, seeds, sweep }
    }

    /// Plans a report for the page.
    ///
    /// # Errors
    /// The script or the sweep is invalid, or the system has no profile.
    pub fn from_spec(
        systems: Systems,
        profiles: &'static [AssessmentProfile],
        spec: &AssessSpec,
    ) -> Result<Assessment, Diagnostic> {
        let script = Script::parse(&spec.script)?;
        let (system, settings) = report_settings(profiles, systems, &script)?;
        let cluster = Cluster::new(profiles, system, settings, &script, spec.answers, Interface::Page)?;
        let sweep = spec.sweep.as_ref().map(|sweep| Sweep::new(&cluster, sweep)).transpose()?;
        Ok(Assessment::new(cluster, spec.seeds, sweep))
    }

    /// All jobs, in the order that gives the most useful partial results.
    pub fn jobs(&self) -> Vec<Job> {
        let workloads = self.cluster.profile.workloads.len() as u8;
        let mut jobs = Vec::new();
        for seed in 1..=self.seeds {
            jobs.extend((0..workloads).map(|workload| Job::Failures { workload, seed }));
            jobs.extend(self.sweep.as_ref().map(|_| Job::Sweep { seed }));
        }
        jobs.sort_by_key(|job| matches!(job, Job::Sweep { seed } if *seed > EARLY_SWEEP_SEEDS));
        jobs
    }

    /// Runs one of [`Assessment::jobs`].
    pub fn run(&self, job: Job) -> JobResult {
        match job {
            Job::Failures { workload, seed } => {
                let steady = &self.cluster.profile.workloads[usize::from(workload)];
                JobResult::Failures { workload, runs: experiment::run_all(&self.cluster, steady, &self.failures, seed) }
            }
            Job::Sweep { seed } => {
                JobResult::Sweep(self.sweep.as_ref().map(|sweep| sweep.run(&self.cluster, seed)).unwrap_or_default())
            }
        }
    }
}
