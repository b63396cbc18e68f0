//! A client history and the checker's result for it, as plain data for the history diagram.

use checker_types::CheckReport;
pub use checker_types::ConsistencyModel;
use checker_types::EventNumber;
use checker_types::ModelKind;
pub use checker_types::Verdict;
pub use checker_types::{Anomaly, AnomalyStep, Citation, Conflict};
use serde::{Deserialize, Serialize};
use sim::NodeId;
use text::Text;

use crate::FaultBar;
use crate::frame::{Outcome, Position};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HistoryView {
    /// One row per client, or per process of a client.
    pub rows: Vec<HistoryRow>,
    /// In invocation order.
    pub operations: Vec<OperationView>,
    /// `None` if the system gives no guarantee that a history could violate.
    pub check: Option<CheckView>,
    /// The faults of an imported recording. Those of a simulated run are on its timeline.
    pub faults: Vec<FaultBar>,
    /// Whether operations are identified by entry number, because a line of the recording holds several entries.
    pub uses_entry_numbers: bool,
    /// The number of calls and returns. The view of a run changes only if this does.
    pub event_count: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HistoryRow {
    pub name: String,
    /// The client of this row; `None` in a recording.
    pub node: Option<NodeId>,
}

/// One operation of a history.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OperationView {
    pub row: u32,
    pub request: String,
    /// The response, or the reason why there is none.
    pub response: Text,
    pub outcome: Outcome,
    /// A recording may have no timestamps, so there the time is a count of calls and returns.
    pub invoked_at: Position,
    /// When the operation returned, failed or timed out.
    pub completed_at: Option<Position>,
    /// In a run, the trace entry from which its messages can be followed. In a recording, its line.
    pub entry: u32,
}

/// A checker's result, in terms of the operations of a [`HistoryView`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckView {
    pub consistency: ConsistencyModel,
    /// The name of the sequential specification.
    pub model: String,
    pub verdict: Verdict,
    /// The number of configurations that the checker explored.
    pub explored: u64,
    /// Orders of operations, by index: first the longest partial orders of the part that fails, then a complete order
    /// for each part that passes.
    pub orders: Vec<Vec<u32>>,
    /// How many of `orders` are partial.
    pub partial_orders: u32,
    /// Operations that contradict each other in a well-known pattern.
    pub anomaly: Option<Anomaly>,
    pub failure: Option<CheckFailure>,
    /// For a recording: the evidence against the operation that cannot be ordered.
    pub conflict: Option<Conflict>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckFailure {
    /// The index of the operation that cannot be ordered.
    pub operation: u32,
    /// The end of the shortest prefix of the history that has no valid order.
    pub at: Position,
}

impl CheckView {
    /// Converts a checker's report. `prefix_end` maps a prefix of the history to the position at which it ends, and
    /// `operation_index` maps the checker's operation numbers to indexes in the view.
    pub fn from_report(
        report: CheckReport,
        model: ModelKind,
        consistency: ConsistencyModel,
        prefix_end: impl Fn(EventNumber) -> Option<Position>,
        operation_index: impl Fn(u32) -> u32,
    ) -> CheckView {
        let violation = report.violation.as_ref();
        let failure = violation.and_then(|violation| {
            Some(CheckFailure { operation: operation_index(violation.operation), at: prefix_end(violation.prefix)? })
        });
        let mut anomaly = violation.and_then(|violation| violation.anomaly.clone());
        anomaly
            .iter_mut()
            .flat_map(|anomaly| &mut anomaly.steps)
            .for_each(|step| step.operation = operation_index(step.operation));
        let mut orders = report.violation.map(|violation| violation.partial_orders).unwrap_or_default();
        orders.retain(|order| !order.is_empty());
        let partial_orders = orders.len() as u32;
        orders.extend(report.orders);
        CheckView {
            consistency,
            model: model.name().to_owned(),
            verdict: report.verdict,
            explored: report.explored,
            orders: orders.into_iter().map(|order| order.into_iter().map(&operation_index).collect()).collect(),
            partial_orders,
            anomaly,
            failure,
            conflict: None,
        }
    }
}

/// The names of the sequential specifications that a history can be checked against.
pub fn model_names() -> impl Iterator<Item = &'static str> {
    ModelKind::ALL.into_iter().map(ModelKind::name)
}

/// The file format of a recorded history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    JepsenEdn,
    JepsenLog,
    PorcupineKv,
    JsonLines,
}

impl Format {
    pub const ALL: [Format; 4] = [Format::JepsenEdn, Format::JepsenLog, Format::PorcupineKv, Format::JsonLines];

    pub fn name(self) -> &'static str {
        match self {
            Format::JepsenEdn => "jepsen-edn",
            Format::JepsenLog => "jepsen-log",
            Format::PorcupineKv => "porcupine-kv",
            Format::JsonLines => "jsonl",
        }
    }
}

/// The user's choices for parsing and checking a recording.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckOptions {
    /// `None`: inferred from the operations' function names.
    pub model: Option<String>,
    /// `None`: inferred from the content.
    pub format: Option<String>,
    /// The initial state. `None`: the model's default.
    pub initial: Option<String>,
}

/// A history file to check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recording {
    /// The file's content, possibly compressed.
    pub bytes: Vec<u8>,
    pub options: CheckOptions,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckedRecording {
    pub history: HistoryView,
    pub format: String,
    /// The default initial state; empty if it depends on the recording.
    pub initial: String,
    /// Remarks to show next to the verdict.
    pub notes: Vec<Text>,
    /// The wall-clock time of parsing and checking.
    pub micros: u64,
}
