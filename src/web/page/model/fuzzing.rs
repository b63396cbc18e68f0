//! The page's fuzzing job (the open run's cluster, or random configurations of a system), and its progress.

use std::rc::Rc;

use worker_api::fuzz::{Counterexample, FuzzSubject, FuzzTarget};
use worker_api::fuzz_stats::FuzzStats;
use worker_api::{Diagnostic, NEW_CLUSTER, OptionView, View};

#[derive(Clone, Debug, PartialEq)]
pub struct FuzzJob {
    /// The system and its seeded bugs. It fixes no options.
    pub target: FuzzTarget,
    /// The script lines of the options and zones to keep; `None` for random configurations.
    pub cluster: Option<String>,
}

impl FuzzJob {
    /// Fuzzes the open run's cluster if it has options or zones, or is the user's own rather than a scenario's.
    pub fn default_for(view: &View) -> FuzzJob {
        let is_own = view.run.scenario.is_empty() || view.run.scenario == NEW_CLUSTER;
        let lines = cluster_lines(view);
        FuzzJob { target: target_of(view), cluster: (is_own || !lines.is_empty()).then_some(lines) }
    }

    /// Returns the same choices for the run that is open now. A cluster of another system brings its own seeded bugs.
    pub fn updated(&self, view: &View) -> FuzzJob {
        let is_other_system = self.cluster.is_some() && self.target.system != view.run.system;
        FuzzJob {
            target: if is_other_system { target_of(view) } else { self.target.clone() },
            cluster: self.cluster.as_ref().map(|_| cluster_lines(view)),
        }
    }

    pub fn subject(&self) -> FuzzSubject {
        let Some(lines) = &self.cluster else { return FuzzSubject::System(self.target.clone()) };
        let bugs: String = self.target.bugs.iter().map(|bug| format!("flaw {bug}\n")).collect();
        FuzzSubject::Cluster { script: format!("system {}\n{lines}{bugs}", self.target.system) }
    }
}

/// The options that differ from their defaults, except for jitter, which the fuzzer turns on in any cluster.
pub fn changed_options(view: &View) -> impl Iterator<Item = &OptionView> {
    view.run.options.iter().filter(|option| option.value != option.default && option.name != "jitter")
}

fn cluster_lines(view: &View) -> String {
    let options: String =
        changed_options(view).map(|option| format!("option {} {}\n", option.name, option.value)).collect();
    format!("{options}{}", view.frame.topology())
}

fn target_of(view: &View) -> FuzzTarget {
    let bugs = view.run.bugs.iter().filter(|bug| bug.is_enabled).map(|bug| bug.name.clone());
    FuzzTarget { system: view.run.system.clone(), options: Vec::new(), bugs: bugs.collect() }
}

/// A snapshot of the fuzzer's state, for the UI.
#[derive(Clone, Debug, PartialEq)]
pub struct FuzzProgress {
    pub job: FuzzJob,
    pub from: u64,
    /// Every seed from `from` up to this one, exclusive, has been run.
    pub next_seed: u64,
    pub worker_count: usize,
    pub seconds: f64,
    /// The runs of all workers. `stats` covers only the seeds below `next_seed`.
    pub runs: u64,
    pub stats: FuzzStats,
    pub status: FuzzStatus,
}

#[derive(Clone, Debug, PartialEq)]
pub enum FuzzStatus {
    Fuzzing,
    /// A seed violates a property, and its counterexample is being shrunk.
    Shrinking {
        seed: u64,
        attempts: u32,
        counterexample: Option<Rc<Counterexample>>,
    },
    /// Shrinking has finished, or the user stopped it.
    Found(Rc<Counterexample>),
    NotFound,
    Stopped,
    Rejected(Diagnostic),
    Crashed,
}

impl FuzzStatus {
    pub fn is_finished(&self) -> bool {
        !matches!(self, FuzzStatus::Fuzzing | FuzzStatus::Shrinking { .. })
    }
}
