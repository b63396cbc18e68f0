//! Where two runs part, as their clients see it.

use std::collections::{BTreeMap, BTreeSet};

use checkers::history::Outcome as Ended;
use checkers::value::Value;
use describe::TimeSeries;
use engine::Engine;
use engine::system::Systems;
use sim::{Span, Time};
use worker_api::beside::{CallsParted, Difference, End, Happened, Parted};
use worker_api::frame::{Frame, Outcome};
use worker_api::hearing::Told;
use worker_api::{MarkKind, Problem};

use crate::comparison::account::account;
use crate::comparison::run::Run;

/// No two systems answer at the same instant. Who waits so much longer has seen something else.
const NOTICED: Span = Span::seconds(1);
/// And so have callers, if of a hundred calls so many fewer are answered.
const NOTICED_CALLS: u32 = 10;

/// # Errors
/// The first mistake in either script, with its place.
pub fn differ(systems: Systems, scripts: &[String; 2], until: Time) -> Result<Difference, Problem> {
    let runs = [Run::of(systems, &scripts[0])?, Run::of(systems, &scripts[1])?];
    let until = if until == Time::MAX { runs[0].end.max(runs[1].end) } else { until };
    let engines = [runs[0].at(until), runs[1].at(until)];
    let is_one_system = runs[0].system.name() == runs[1].system.name();
    let frames = engines.each_ref().map(|engine| engine.frame());
    let asked = [0, 1].map(|side| asked(engines[side].as_ref(), &frames[side], until));
    Ok(Difference {
        until,
        parted: parted(&asked, is_one_system),
        calls: calls(&frames, until),
        happened: if is_one_system { happened(&engines) } else { None },
        accounts: [0, 1].map(|side| account(&runs[side], engines[side].as_ref(), &frames[side])),
    })
}

struct Asked {
    told: Told,
    took: Span,
    /// What came back as all systems say it, where they do.
    value: Option<String>,
    /// The nodes that its answer names, as that of a look-up does.
    named: BTreeSet<String>,
}

impl Asked {
    fn end(&self) -> End {
        let Told { outcome, answered, ended, called, .. } = &self.told;
        End { at: ended.unwrap_or(*called).time, took: self.took, outcome: *outcome, answered: answered.clone() }
    }

    fn is_like(&self, other: &Asked, is_one_system: bool) -> bool {
        let is_same_answer = match (&self.value, &other.value) {
            (Some(one), Some(other)) => one == other,
            _ if is_one_system => self.told.answered == other.told.answered,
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
    let testimony = engine.record().testimony;
    let hearing = testimony.hearing(None, |client| engine.node_name(client));
    let statement = testimony.statement();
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
        let took = told.ended.map_or(until, |ended| ended.time).since(told.called.time);
        let words = told.answered.split(|letter: char| !letter.is_alphanumeric());
        let named = words.filter_map(|word| names.get(word)).cloned().collect();
        ((hearing.rows[row].name.clone(), counts[row]), Asked { told, took, value, named })
    });
    asked.collect()
}

/// Of the questions that did not end alike, the one that ended first in either run.
fn parted([left, right]: &[Questions; 2], is_one_system: bool) -> Option<Parted> {
    let twins =
        left.keys().chain(right.keys()).map(|question| (&question.0, [left.get(question), right.get(question)]));
    let differing =
        twins.filter(|(_, twins)| !matches!(twins, [Some(one), Some(other)] if one.is_like(other, is_one_system)));
    let over = |asked: &&Asked| asked.told.called.time + asked.took;
    let (client, twins) = differing.min_by_key(|(_, twins)| twins.iter().flatten().map(over).min())?;
    let asked = twins[0].or(twins[1])?.told.asked.clone();
    Some(Parted { client: client.clone(), asked, ends: twins.map(|twin| twin.map(Asked::end)) })
}

/// The first whole stretch in which both had calls, and one answered clearly fewer, or only one answered all.
fn calls([left, right]: &[Frame; 2], until: Time) -> Option<CallsParted> {
    let (left, right) = (left.courses.first()?, right.courses.first()?);
    let share = |course: &TimeSeries, at: Time| {
        let bar = course.buckets.get((at.0 / course.bucket_width.0) as usize)?;
        (bar.first()? * 100).checked_div(bar.iter().sum())
    };
    let width = left.bucket_width.min(right.bucket_width).0;
    (0..until.0 / width).map(|place| Time(place * width)).find_map(|at| {
        let answered = [share(left, at)?, share(right, at)?];
        let noticed = if answered.contains(&100) { 1 } else { NOTICED_CALLS };
        (answered[0].abs_diff(answered[1]) >= noticed).then_some(CallsParted { at, answered })
    })
}

/// What happened in one run and not in the other, or not in this order.
fn happened(engines: &[Box<dyn Engine>; 2]) -> Option<[Option<Happened>; 2]> {
    let milestones = engines.each_ref().map(|engine| {
        let marks = engine.record().marks.into_iter().filter(|mark| mark.kind == MarkKind::Milestone);
        marks.map(|mark| Happened { at: mark.at.time, words: mark.words }).collect::<Vec<_>>()
    });
    let [left, right] = &milestones;
    let words = |story: &[Happened], place: usize| story.get(place).map(|happened| happened.words.clone());
    let place = (0..left.len().max(right.len())).find(|place| words(left, *place) != words(right, *place))?;
    Some([left.get(place).cloned(), right.get(place).cloned()])
}

/// Keys are paths in some systems.
fn plain(value: &Value) -> String {
    value.to_string().replace("\"/", "\"")
}
