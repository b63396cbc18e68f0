//! The narrative of an explanation: the decisive commands, and the protocol's notes on the causal path from them to the
//! fact.

use std::collections::BTreeSet;

use sim::{NodeId, Time};
use text::text;
use worker_api::frame::Position;
use worker_api::story::StoryStep;
use worker_api::why::{Cause, Removal};
use worker_api::{MarkKind, Sentence, SentenceKind, TraceKind, TraceLine};

use super::OriginalRun;
use super::experiment::{Experiment, MAX_STEPS};
use super::fact::{Fact, find_operation};
use crate::story::{story_of, trigger};
use crate::timeline::Timeline;

/// Limits on all sentences, and on those about commands.
const MAX_SENTENCES: usize = 5;
const MAX_ACTIONS: usize = 3;

pub fn narrative(run: &OriginalRun, experiment: &Experiment, decisive: &[&Cause]) -> Vec<Sentence> {
    let action =
        |cause: &&Cause| Some(Sentence { at: cause.at?, text: cause.description.clone(), kind: SentenceKind::Command });
    let mut actions: Vec<Sentence> = decisive.iter().filter_map(action).collect();
    actions.sort_by_key(|action| action.at);
    actions.dedup();
    let actions = actions.split_off(actions.len().saturating_sub(MAX_ACTIONS));
    let start = actions.first().map_or(Time::ZERO, |action| action.at);
    let mut notes = match experiment.fact {
        Fact::LeaderLosses => leader_losses(run, start),
        _ => causal_notes(run, experiment, start).unwrap_or_else(|| milestones(run, start)),
    };
    notes.dedup_by(|next, last| next.text == last.text);
    let capacity = MAX_SENTENCES - actions.len();
    // Keep the first and the last notes, which say the most.
    if notes.len() > capacity {
        let end = notes.len() - capacity.saturating_sub(1);
        notes.drain(1..end);
    }
    let mut sentences: Vec<Sentence> = actions.into_iter().chain(notes).collect();
    sentences.sort_by_key(|sentence| sentence.at);
    sentences
}

/// The ends of leaders' terms from `start` on.
fn leader_losses(run: &OriginalRun, start: Time) -> Vec<Sentence> {
    let bars = run.engine.timeline_data().leaders.into_iter().filter(|bar| !bar.is_unconfirmed);
    let losses = bars.filter_map(|bar| Some((bar.node, bar.to?))).zip(1_u32..);
    let sentence = |((node, at), count): ((NodeId, Time), u32)| {
        let text = text!("{name} is no longer the leader (loss {count})", name = run.engine.node_name(node));
        Sentence { at, text, kind: SentenceKind::Note }
    };
    losses.map(sentence).filter(|sentence| sentence.at >= start).collect()
}

/// The milestones from `start` on.
fn milestones(run: &OriginalRun, start: Time) -> Vec<Sentence> {
    let marks = run.engine.timeline_data().marks.into_iter();
    let marks = marks.filter(|mark| mark.kind == MarkKind::Milestone && mark.at.time >= start);
    marks.map(|mark| Sentence { at: mark.at.time, text: mark.text, kind: SentenceKind::Note }).collect()
}

/// The notes from `start` on along the chain of causes of the fact, or `None` if the fact is not a single event.
fn causal_notes(run: &OriginalRun, experiment: &Experiment, start: Time) -> Option<Vec<Sentence>> {
    let engine = run.engine.as_ref();
    let trace_until = |end: Time| trace_between(run, experiment, start, end);
    let last_until = |end: Time, matches: &dyn Fn(&TraceLine) -> bool| {
        let trace = trace_until(end);
        let anchor = trace.iter().rfind(|line| matches(line)).map_or(0, |line| line.number);
        (trace, anchor)
    };
    let now = run.at.time;
    let (trace, anchor) = match &experiment.fact {
        Fact::Operation { client, request, nth } | Fact::Handover { client, request, nth, .. } => {
            let view = find_operation(engine, *client, request, *nth)?;
            (trace_until(view.completed_at.unwrap_or(view.invoked_at).time), view.entry)
        }
        Fact::Property(name) => {
            let property = run.frame.properties.iter().find(|property| property.name == *name);
            let at = property.and_then(|property| property.violation.as_ref()).map_or(run.at, |violation| violation.at);
            last_until(at.time, &|line| line.at <= at)
        }
        Fact::Event { event, nth } => {
            let trace = trace_between(run, experiment, Time::ZERO, now);
            let anchor = event.find(&trace, *nth)?.number;
            (trace, anchor)
        }
        Fact::LostWrite => last_until(now, &|line| line.kind == TraceKind::Note),
        Fact::Node(id) => last_until(now, &|line| {
            line.node == *id && matches!(line.kind, TraceKind::Note | TraceKind::Mark | TraceKind::Crash)
        }),
        Fact::Milestone { at, .. } => last_until(*at, &|line| line.kind == TraceKind::Mark),
        Fact::Service => {
            let bars = engine.timeline_data().leaders;
            let change = bars.iter().rfind(|bar| !bar.is_unconfirmed).map(|bar| bar.to.unwrap_or(bar.from));
            last_until(change.unwrap_or(now), &|line| matches!(line.kind, TraceKind::Note | TraceKind::Mark))
        }
        Fact::Status | Fact::Unmet(_) | Fact::FailedCalls { .. } | Fact::StaleListing { .. } | Fact::LeaderLosses => {
            return None;
        }
    };
    let ancestors = causal_ancestors(&trace, anchor);
    let notes = trace.into_iter().filter(|line| {
        line.kind == TraceKind::Note
            && line.number <= anchor.max(line.cause)
            && ancestors.contains(&line.cause)
            && line.at.time >= start
    });
    Some(notes.map(|line| Sentence { at: line.at.time, text: line.text, kind: SentenceKind::Note }).collect())
}

/// Formats only this part of the trace, because formatting is slow.
fn trace_between(run: &OriginalRun, experiment: &Experiment, start: Time, end: Time) -> Vec<TraceLine> {
    let Some(before) = start.0.checked_sub(1) else {
        return run.inputs.replay_with_trace(Position::at(end)).engine_mut().take_trace();
    };
    let mut timeline = experiment.timeline.branch(run.inputs.schedule.clone(), Position::at(start));
    timeline.seek(Position { time: Time(before), seq: u32::MAX }, MAX_STEPS);
    let mut replay = timeline.replay_from_cursor();
    replay.engine_mut().enable_trace();
    while replay.step(end).is_some() {}
    replay.engine_mut().take_trace()
}

/// An entry and its chain of causes, as far as `trace` has them.
fn causal_ancestors(trace: &[TraceLine], anchor: u32) -> BTreeSet<u32> {
    let first = trace.first().map_or(1, |line| line.number);
    let mut ancestors = BTreeSet::new();
    let mut next = anchor;
    while next > 0 && ancestors.insert(next) {
        next = next.checked_sub(first).and_then(|index| trace.get(index as usize)).map_or(0, |line| line.cause);
    }
    ancestors
}

/// The steps that the latest fault among `causes` has led to so far. Empty unless one of them names the mechanism.
pub(super) fn steps(run: &OriginalRun, causes: &[Cause]) -> Vec<StoryStep> {
    let timeline = Timeline::new(run.inputs.start(), run.inputs.schedule.clone());
    let entries = causes
        .iter()
        .filter_map(|cause| if let Removal::Entry(index) = cause.undo { Some(index as usize) } else { None });
    let fault = entries.filter(|index| trigger(&timeline, *index).is_some()).max();

    let mut steps = fault.and_then(|index| story_of(&timeline, index)).unwrap_or_default().steps;
    steps.retain(|step| step.at <= run.at);
    if steps.iter().any(|step| step.is_reason) { steps } else { Vec::new() }
}
