//! Finds where two runs diverge, as their clients see it.

use std::collections::{BTreeMap, BTreeSet};

use checkers::history::Outcome as CheckerOutcome;
use checkers::value::Value;
use describe::TimeSeries;
use engine::Engine;
use engine::script::Script;
use engine::system::{self, Systems};
use sim::{Span, Time};
use worker_api::comparison::{CallDivergence, FirstDivergence, MilestoneEvent, OperationResult, RunDiff};
use worker_api::frame::{Frame, Outcome};
use worker_api::history::OperationView;
use worker_api::{Diagnostic, MarkKind};

use crate::comparison::play_to_inputs;
use crate::comparison::summary::summarize_in_detail;

/// Latencies always differ a little between systems. A difference of this much counts as a divergence.
const MIN_LATENCY_DIFFERENCE: Span = Span::seconds(1);
/// The same for the success rate of service calls, in percentage points.
const MIN_SUCCESS_DIFFERENCE_PERCENT: u32 = 10;

/// Compares the runs of two scripts up to `until`. `Time::MAX` means the end of the longer script.
///
/// # Errors
/// The first invalid line of either script.
pub fn diff_runs(systems: Systems, scripts: &[String; 2], until: Time) -> Result<RunDiff, Diagnostic> {
    let play = |text: &str| {
        let script = Script::parse(text)?;
        let (system, settings) = system::settings(systems, &script)?;
        play_to_inputs(system, settings, &script)
    };
    let ((left, left_end), (right, right_end)) = (play(&scripts[0])?, play(&scripts[1])?);
    let runs = [left, right];
    let until = if until == Time::MAX { left_end.max(right_end) } else { until };
    let engines = runs.each_ref().map(|run| run.replay().run_to(until));
    let is_same_system = runs[0].system.name() == runs[1].system.name();
    let frames = engines.each_ref().map(|engine| engine.frame());
    let operations = [0, 1].map(|side| client_operations(engines[side].as_ref(), &frames[side], until));
    Ok(RunDiff {
        until,
        first_divergence: first_divergence(&operations, is_same_system),
        call_divergence: call_divergence(&frames, until),
        milestone_divergence: if is_same_system { milestone_divergence(&engines) } else { None },
        summaries: [0, 1].map(|side| summarize_in_detail(&runs[side], engines[side].as_ref(), &frames[side])),
    })
}

struct ClientOperation {
    view: OperationView,
    duration: Span,
    /// The result in the checker's terms, which are the same for all systems.
    value: Option<String>,
    /// The nodes named in the response, as in a service lookup.
    named_nodes: BTreeSet<String>,
}

impl ClientOperation {
    fn result(&self) -> OperationResult {
        let OperationView { outcome, response: success_percent, completed_at, invoked_at, .. } = &self.view;
        OperationResult {
            at: completed_at.unwrap_or(*invoked_at).time,
            duration: self.duration,
            outcome: *outcome,
            response: success_percent.clone(),
        }
    }

    fn is_equivalent(&self, other: &ClientOperation, is_same_system: bool) -> bool {
        let is_same_answer = match (&self.value, &other.value) {
            (Some(one), Some(other)) => one == other,
            _ if is_same_system => self.view.response == other.view.response,
            _ => self.named_nodes == other.named_nodes,
        };
        let is_pending = [self, other].iter().any(|operation| operation.view.outcome == Outcome::Pending);
        let has_similar_latency = self.duration.0.abs_diff(other.duration.0) < MIN_LATENCY_DIFFERENCE.0;
        has_similar_latency && (is_pending || self.view.outcome == other.view.outcome && is_same_answer)
    }
}

/// Keyed by client and by the operation's ordinal at that client.
type OperationsByClient = BTreeMap<(String, u32), ClientOperation>;

fn client_operations(engine: &dyn Engine, frame: &Frame, until: Time) -> OperationsByClient {
    let client_history = engine.timeline_data().client_history;
    let history_view = client_history.view(None, |client| engine.node_name(client));
    let timed_history = client_history.timed_history();
    let mut values = vec![None; history_view.operations.len()];
    for (operation, call) in timed_history.history.operations.iter().zip(&timed_history.calls) {
        if let CheckerOutcome::Ok { value, .. } = &operation.outcome {
            values[*call as usize] = Some(normalize_value(value));
        }
    }
    let names: BTreeSet<String> = frame.nodes.iter().map(|node| node.name.clone()).collect();
    let mut counts = vec![0; history_view.rows.len()];
    let operations = history_view.operations.into_iter().zip(values).map(|(view, value)| {
        let row = view.row as usize;
        counts[row] += 1;
        let duration = view.completed_at.map_or(until, |ended| ended.time).since(view.invoked_at.time);
        let words = view.response.split(|letter: char| !letter.is_alphanumeric());
        let named_nodes = words.filter_map(|word| names.get(word)).cloned().collect();
        ((history_view.rows[row].name.clone(), counts[row]), ClientOperation { view, duration, value, named_nodes })
    });
    operations.collect()
}

/// Among the operations that are not equivalent, the one that ended first in either run.
fn first_divergence([left, right]: &[OperationsByClient; 2], is_same_system: bool) -> Option<FirstDivergence> {
    let pair = left.keys().chain(right.keys()).map(|key| (&key.0, [left.get(key), right.get(key)]));
    let differing =
        pair.filter(|(_, pair)| !matches!(pair, [Some(one), Some(other)] if one.is_equivalent(other, is_same_system)));
    let end_time = |request: &&ClientOperation| request.view.invoked_at.time + request.duration;
    let (client, pair) = differing.min_by_key(|(_, pair)| pair.iter().flatten().map(end_time).min())?;
    let request = pair[0].or(pair[1])?.view.request.clone();
    Some(FirstDivergence {
        client: client.clone(),
        request,
        results: pair.map(|operation| operation.map(ClientOperation::result)),
    })
}

/// The first complete bucket with calls in both runs in which the success rates differ clearly, or only one is 100%.
fn call_divergence([left, right]: &[Frame; 2], until: Time) -> Option<CallDivergence> {
    let (left, right) = (left.time_series.first()?, right.time_series.first()?);
    let success_percent_at = |series: &TimeSeries, at: Time| {
        let bar = series.buckets.get((at.0 / series.bucket_width.0) as usize)?;
        (bar.first()? * 100).checked_div(bar.iter().sum())
    };
    let width = left.bucket_width.min(right.bucket_width).0;
    (0..until.0 / width).map(|index| Time(index * width)).find_map(|at| {
        let success_percent = [success_percent_at(left, at)?, success_percent_at(right, at)?];
        let threshold = if success_percent.contains(&100) { 1 } else { MIN_SUCCESS_DIFFERENCE_PERCENT };
        (success_percent[0].abs_diff(success_percent[1]) >= threshold).then_some(CallDivergence { at, success_percent })
    })
}

/// The first index at which the runs' sequences of milestones differ.
fn milestone_divergence(engines: &[Box<dyn Engine>; 2]) -> Option<[Option<MilestoneEvent>; 2]> {
    let milestones = engines.each_ref().map(|engine| {
        let marks = engine.timeline_data().marks.into_iter().filter(|mark| mark.kind == MarkKind::Milestone);
        marks.map(|mark| MilestoneEvent { at: mark.at.time, text: mark.text }).collect::<Vec<_>>()
    });
    let [left, right] = &milestones;
    let text_at = |events: &[MilestoneEvent], index: usize| events.get(index).map(|event| event.text.clone());
    let index = (0..left.len().max(right.len())).find(|index| text_at(left, *index) != text_at(right, *index))?;
    Some([left.get(index).cloned(), right.get(index).cloned()])
}

/// Strips the leading slash of keys, which are paths in some systems.
fn normalize_value(value: &Value) -> String {
    value.to_string().replace("\"/", "\"")
}
