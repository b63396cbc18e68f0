//! Where two runs part, as their clients see it.

use std::collections::{BTreeMap, BTreeSet};

use checkers::history::Outcome as Ended;
use checkers::value::Value;
use describe::TimeSeries;
use engine::Engine;
use engine::system::Systems;
use sim::{Span, Time};
use worker_api::comparison::{CallDivergence, FirstDivergence, MilestoneEvent, OperationResult, RunDiff};
use worker_api::frame::{Frame, Outcome};
use worker_api::history::OperationView;
use worker_api::{Diagnostic, MarkKind};

use crate::comparison::account::account;
use crate::comparison::run::Run;

/// No two systems answer at the same instant. Who waits so much longer has seen something else.
const NOTICED: Span = Span::seconds(1);
/// And so have callers, if of a hundred calls so many fewer are answered.
const NOTICED_CALLS: u32 = 10;

/// # Errors
/// The first mistake in either script, with its place.
pub fn differ(systems: Systems, scripts: &[String; 2], until: Time) -> Result<RunDiff, Diagnostic> {
    let runs = [Run::of(systems, &scripts[0])?, Run::of(systems, &scripts[1])?];
    let until = if until == Time::MAX { runs[0].end.max(runs[1].end) } else { until };
    let engines = [runs[0].at(until), runs[1].at(until)];
    let is_one_system = runs[0].system.name() == runs[1].system.name();
    let frames = engines.each_ref().map(|engine| engine.frame());
    let asked = [0, 1].map(|side| asked(engines[side].as_ref(), &frames[side], until));
    Ok(RunDiff {
        until,
        first_divergence: parted(&asked, is_one_system),
        call_divergence: calls(&frames, until),
        milestone_divergence: if is_one_system { happened(&engines) } else { None },
        summaries: [0, 1].map(|side| account(&runs[side], engines[side].as_ref(), &frames[side])),
    })
}

struct Asked {
    told: OperationView,
    took: Span,
    /// What came back as all systems say it, where they do.
    value: Option<String>,
    /// The nodes that its answer names, as that of a look-up does.
    named: BTreeSet<String>,
}

impl Asked {
    fn end(&self) -> OperationResult {
        let OperationView { outcome, response: answered, completed_at: ended, invoked_at: called, .. } = &self.told;
        OperationResult {
            at: ended.unwrap_or(*called).time,
            duration: self.took,
            outcome: *outcome,
            response: answered.clone(),
        }
    }

    fn is_like(&self, other: &Asked, is_one_system: bool) -> bool {
        let is_same_answer = match (&self.value, &other.value) {
            (Some(one), Some(other)) => one == other,
            _ if is_one_system => self.told.response == other.told.response,
            _ => self.named == other.named,
        };
        let is_open = [self, other].iter().any(|asked| asked.told.outcome == Outcome::Pending);
        let is_as_soon = self.took.0.abs_diff(other.took.0) < NOTICED.0;
        is_as_soon && (is_open || self.told.outcome == other.told.outcome && is_same_answer)
    }
}

/// By client, and by the place among its questions.
type Questions = BTreeMap<(String, u32), Asked>;

fn asked(engine: &dyn Engine, frame: &Frame, until: Time) -> Questions {
    let testimony = engine.timeline_data().client_history;
    let hearing = testimony.view(None, |client| engine.node_name(client));
    let statement = testimony.timed_history();
    let mut values = vec![None; hearing.operations.len()];
    for (operation, call) in statement.history.operations.iter().zip(&statement.calls) {
        if let Ended::Ok { value, .. } = &operation.outcome {
            values[*call as usize] = Some(plain(value));
        }
    }
    let names: BTreeSet<String> = frame.nodes.iter().map(|node| node.name.clone()).collect();
    let mut counts = vec![0; hearing.rows.len()];
    let asked = hearing.operations.into_iter().zip(values).map(|(told, value)| {
        let row = told.row as usize;
        counts[row] += 1;
        let took = told.completed_at.map_or(until, |ended| ended.time).since(told.invoked_at.time);
        let words = told.response.split(|letter: char| !letter.is_alphanumeric());
        let named = words.filter_map(|word| names.get(word)).cloned().collect();
        ((hearing.rows[row].name.clone(), counts[row]), Asked { told, took, value, named })
    });
    asked.collect()
}

/// Of the questions that did not end alike, the one that ended first in either run.
fn parted([left, right]: &[Questions; 2], is_one_system: bool) -> Option<FirstDivergence> {
    let twins =
        left.keys().chain(right.keys()).map(|question| (&question.0, [left.get(question), right.get(question)]));
    let differing =
        twins.filter(|(_, twins)| !matches!(twins, [Some(one), Some(other)] if one.is_like(other, is_one_system)));
    let over = |asked: &&Asked| asked.told.invoked_at.time + asked.took;
    let (client, twins) = differing.min_by_key(|(_, twins)| twins.iter().flatten().map(over).min())?;
    let asked = twins[0].or(twins[1])?.told.request.clone();
    Some(FirstDivergence { client: client.clone(), request: asked, results: twins.map(|twin| twin.map(Asked::end)) })
}

/// The first whole stretch in which both had calls, and one answered clearly fewer, or only one answered all.
fn calls([left, right]: &[Frame; 2], until: Time) -> Option<CallDivergence> {
    let (left, right) = (left.time_series.first()?, right.time_series.first()?);
    let share = |course: &TimeSeries, at: Time| {
        let bar = course.buckets.get((at.0 / course.bucket_width.0) as usize)?;
        (bar.first()? * 100).checked_div(bar.iter().sum())
    };
    let width = left.bucket_width.min(right.bucket_width).0;
    (0..until.0 / width).map(|place| Time(place * width)).find_map(|at| {
        let answered = [share(left, at)?, share(right, at)?];
        let noticed = if answered.contains(&100) { 1 } else { NOTICED_CALLS };
        (answered[0].abs_diff(answered[1]) >= noticed).then_some(CallDivergence { at, success_percent: answered })
    })
}

/// What happened in one run and not in the other, or not in this order.
fn happened(engines: &[Box<dyn Engine>; 2]) -> Option<[Option<MilestoneEvent>; 2]> {
    let milestones = engines.each_ref().map(|engine| {
        let marks = engine.timeline_data().marks.into_iter().filter(|mark| mark.kind == MarkKind::Milestone);
        marks.map(|mark| MilestoneEvent { at: mark.at.time, text: mark.text }).collect::<Vec<_>>()
    });
    let [left, right] = &milestones;
    let words = |story: &[MilestoneEvent], place: usize| story.get(place).map(|happened| happened.text.clone());
    let place = (0..left.len().max(right.len())).find(|place| words(left, *place) != words(right, *place))?;
    Some([left.get(place).cloned(), right.get(place).cloned()])
}

/// Keys are paths in some systems.
fn plain(value: &Value) -> String {
    value.to_string().replace("\"/", "\"")
}
