//! Requests for a resilience report. Workers run its jobs and render it; the page only passes the results between them.

use serde::{Deserialize, Serialize};
use sim::Span;

use crate::Diagnostic;

pub const DEFAULT_SEEDS: u32 = 50;
/// The default for the longest pause of the leader in a sweep.
pub const DEFAULT_PAUSE: Span = Span::seconds(1);

/// Determines a report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AssessSpec {
    /// Describes the cluster. Only its set-up lines are used.
    pub script: String,
    /// The number of runs per failure, and per value of the sweep.
    pub seeds: u32,
    pub sweep: Option<SweepSpec>,
    pub answers: Answers,
}

/// The user's answers to what configuration files leave open.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answers {
    /// The script's number of servers is right, although the files do not give it.
    pub confirms_size: bool,
    /// The loss of a zone is not to be assessed.
    pub skips_zones: bool,
    /// The zones that were guessed from names are right.
    pub confirms_zones: bool,
    /// No servers share a machine, except those that the script names.
    pub confirms_hosts: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SweepSpec {
    /// `OPTION=FROM..TO`. Without the range, or if empty, the system's default is used.
    pub range: String,
    /// The longest pause of the leader.
    pub pause: Span,
}

/// The runs that share one seed. Jobs are independent of each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Job {
    /// Every failure under one of the system's workloads.
    Failures { workload: u8, seed: u32 },
    /// Every value of the sweep.
    Sweep { seed: u32 },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AssessRequest {
    /// Replies with [`AssessReply::Result`].
    Run { spec: AssessSpec, job: Job },
    /// Replies with [`AssessReply::Report`]. `site` is the page's URL, for links.
    Render { spec: AssessSpec, results: Vec<Vec<u8>>, site: String, is_chinese: bool },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum AssessReply {
    /// A job and its encoded result.
    Result(Job, Vec<u8>),
    Report(Box<RenderedReport>),
    Error(Diagnostic),
}

/// A report on the results so far, in the requested language. All text in its HTML is escaped.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RenderedReport {
    /// All jobs of the report, in the order in which to run them.
    pub jobs: Vec<Job>,
    /// The HTML of the verdict, of what comes between it and the sweep's chart, and of the rest.
    pub sections: [String; 3],
    /// Whether the verdict waits for the number of servers.
    pub needs_size: bool,
    /// Whether the verdict waits for the servers' zones.
    pub needs_zones: bool,
    /// Whether the verdict waits for guessed zones to be confirmed.
    pub has_guessed_zones: bool,
    /// Whether the verdict waits for the servers' machines.
    pub needs_hosts: bool,
    pub sweep: Vec<RenderedValue>,
    /// The index in `sweep` of the cluster's own value.
    pub current_value: u32,
    /// The report as a self-contained HTML file.
    pub document: String,
}

/// One value of the sweep.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RenderedValue {
    pub option: String,
    pub value: String,
    /// Whether the product starts with this value.
    pub is_valid: bool,
    /// The HTML of the chart with this value selected, and its measurements.
    pub chart: String,
}
