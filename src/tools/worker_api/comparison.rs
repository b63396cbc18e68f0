//! Comparisons of runs: of two branches, of two scripts, and of every store under the same partition.

use checker_types::Verdict;
use describe::{Span, Time};
use serde::{Deserialize, Serialize};
use text::Text;

use crate::frame::{MetricFrame, Outcome, Position};
use crate::{Diagnostic, TraceLine, normalize_line_ends};

/// The line that separates the two scripts of a side-by-side file.
const SCRIPT_SEPARATOR: &str = "beside";

/// Joins two scripts into one side-by-side file.
pub fn join_scripts([left, right]: [&str; 2]) -> String {
    format!("{}\n\n{SCRIPT_SEPARATOR}\n\n{}", left.trim_end(), right.trim_start())
}

/// Splits a side-by-side file into its two scripts. Returns `None` for a single script.
pub fn split_scripts(text: &str) -> Option<[String; 2]> {
    let text = normalize_line_ends(text);
    let mut offset = 0;
    for line in text.split_inclusive('\n') {
        if line.trim().eq_ignore_ascii_case(SCRIPT_SEPARATOR) {
            return Some([&text[..offset], &text[offset + line.len()..]].map(str::to_owned));
        }
        offset += line.len();
    }
    None
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ComparisonRequest {
    /// Compares the runs of two scripts up to `until`. `Time::MAX` means the end of the longer script.
    Diff { scripts: [String; 2], until: Time },
    /// Runs the partition experiment on the store with this index in menu order.
    MeasureStore { store: u32, seed: u64 },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ComparisonReply {
    Diff(Box<RunDiff>),
    /// `None` if the index is past the last store.
    StoreReport(Option<Box<StoreReport>>),
    Error(Diagnostic),
}

/// Two branches of one run, compared up to `until`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BranchComparison {
    pub until: Time,
    /// Whether both branches reached `until` within the work limit.
    pub is_complete: bool,
    /// The first trace entry that differs, if any. A side is `None` if its trace ends before that entry.
    pub first_divergence: Option<[Option<TraceLine>; 2]>,
    pub summaries: [RunSummary; 2],
    /// The branches' scripts, for the side-by-side view.
    pub scripts: [String; 2],
}

/// How the runs of two scripts differ up to `until`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunDiff {
    pub until: Time,
    pub first_divergence: Option<FirstDivergence>,
    /// The first milestones that differ; only for two runs of the same system. A side is `None` if it has no further
    /// milestone.
    pub milestone_divergence: Option<[Option<MilestoneEvent>; 2]>,
    pub call_divergence: Option<CallDivergence>,
    pub summaries: [RunSummary; 2],
}

/// The first time at which the success rates of service calls differ clearly.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallDivergence {
    pub at: Time,
    /// The share of successful calls in each run at that time.
    pub success_percent: [u32; 2],
}

/// The first client operation whose result differs between the runs, or whose latency differs widely.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FirstDivergence {
    pub client: String,
    pub request: String,
    /// The result in each run; `None` if the operation was never invoked there.
    pub results: [Option<OperationResult>; 2],
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MilestoneEvent {
    pub at: Time,
    pub text: Text,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OperationResult {
    /// The completion time, or the invocation time of a pending operation.
    pub at: Time,
    /// How long the client waited, or has waited so far.
    pub duration: Span,
    pub outcome: Outcome,
    pub response: Text,
}

/// The totals of a run up to some time.
///
/// `sides`, `reads` and `calls` are expensive, and only a [`RunDiff`] has them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunSummary {
    pub system: String,
    pub title: Text,
    /// Total time without a leader, except for a completed first election; `None` if the system has no leader role.
    pub leaderless: Option<Span>,
    /// The time from the start to the first leader; `None` until then.
    pub first_election: Option<Span>,
    /// The numbers of ok, failed and indeterminate operations in the whole run.
    pub operations: [u32; 3],
    /// The sides of the last partition, with the operations during it; empty if there was no partition.
    pub sides: Vec<SideSummary>,
    /// Acknowledged writes as (lost, total); `None` if the system keeps no replicated log.
    pub lost_writes: Option<(u32, u32)>,
    pub reads: ReadStaleness,
    /// The number of service calls per outcome; empty if the system has no services.
    pub calls: Vec<(Text, u32)>,
    /// The descriptions of the violated properties.
    pub violated: Vec<Text>,
    /// The names of the same properties.
    pub violated_names: Vec<String>,
    pub leader: Option<String>,
    /// The protocol's own metrics.
    pub metrics: Vec<MetricFrame>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SideSummary {
    pub members: Vec<String>,
    /// The numbers of ok, failed and indeterminate operations.
    pub operations: [u32; 3],
}

/// Stale reads. A read's staleness is the time from the acknowledgement of a newer write to the read's invocation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReadStaleness {
    pub total: u32,
    pub stale: u32,
    pub max_staleness: Span,
}

/// One run of the partition experiment on one store; see [`crate::cap`] for the ranges over several.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoreReport {
    pub system: String,
    pub title: Text,
    pub mode: Text,
    /// The consistency that the product promises in this mode.
    pub guarantee: Text,
    pub is_linearizable_by_design: bool,
    pub seed: u64,
    /// The time from the cut until a write succeeds on the majority side; `None` if none does before healing.
    pub failover_time: Option<Span>,
    /// The majority side, then the minority side.
    pub sides: [Availability; 2],
    pub linearizability: LinearizabilityResult,
    /// Acknowledged writes as (missing from the final reads, total).
    pub lost_writes: (u32, u32),
    pub reads: ReadStaleness,
    /// The number of distinct replica states at the end of the partition.
    pub distinct_replicas: u32,
    /// The time from healing until all replicas are equal; `None` if they still differ at the end of the run.
    pub convergence_time: Option<Span>,
    /// The latency of a write and of a read before the partition.
    pub latency: [Option<Span>; 2],
    /// The script of the whole experiment.
    pub script: String,
    pub positions: KeyPositions,
}

/// The operations of one side during the partition, each kind as (ok, total).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Availability {
    pub writes: (u32, u32),
    pub reads: (u32, u32),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinearizabilityResult {
    pub verdict: Verdict,
    /// The operation that cannot be linearized, with its client and result.
    pub failing_operation: Option<String>,
}

impl Default for LinearizabilityResult {
    fn default() -> LinearizabilityResult {
        LinearizabilityResult { verdict: Verdict::Unknown, failing_operation: None }
    }
}

/// For each cell of the comparison table, the position in the run that determines it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct KeyPositions {
    /// Per side, the first write and the first read that did not succeed, or else the first of each.
    pub sides: [[Position; 2]; 2],
    pub linearizability: Position,
    pub failover: Position,
    pub lost_write: Position,
    pub converged: Position,
    pub latency: Position,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn joined_scripts_split_again() {
        for separator in ["\nbeside\n", "\r\n  Beside \r\n", "\rbeside\r", "\n\nBESIDE\n\n"] {
            let text = format!("system etcd{separator}system consul\n");
            let [left, right] = split_scripts(&text).expect("there are two");
            assert_eq!((left.trim(), right.trim()), ("system etcd", "system consul"));
            let [left, right] = split_scripts(&join_scripts([&left, &right])).expect("there are two");
            assert_eq!((left.trim(), right.trim()), ("system etcd", "system consul"));
        }
        assert_eq!(split_scripts("system etcd\n# beside\nsay \"beside\"\n"), None);
    }
}
