//! The narrative of an explanation: the decisive commands, and the protocol's notes on the causal path from them to the
//! fact.

use std::collections::BTreeSet;

use sim::Time;
use worker_api::why::{Cause, Counterfactual};
use worker_api::{Sentence, SentenceKind, TraceKind, TraceLine};

/// Limits on all sentences, and on those about commands.
const MAX_SENTENCES: usize = 5;
const MAX_ACTIONS: usize = 3;

/// Narrates the path to the trace entry `anchor`.
pub fn narrative(trace: &[TraceLine], anchor: u32, counterfactuals: &[Counterfactual]) -> Vec<Sentence> {
    let decisive: Vec<&Cause> = counterfactuals
        .iter()
        .filter(|counterfactual| counterfactual.is_decisive)
        .flat_map(|counterfactual| &counterfactual.without)
        .collect();
    let mut actions: Vec<Sentence> = decisive
        .iter()
        .filter_map(|cause| {
            Some(Sentence { at: cause.at?, text: cause.description.clone(), kind: SentenceKind::Command })
        })
        .collect();
    actions.sort_by_key(|action| action.at);
    actions.dedup();
    let actions = actions.split_off(actions.len().saturating_sub(MAX_ACTIONS));
    let start = actions.first().map_or(Time::ZERO, |action| action.at);
    let ancestors = causal_ancestors(trace, anchor);
    let is_part = |line: &&TraceLine| {
        line.kind == TraceKind::Note
            && line.number <= anchor.max(line.cause)
            && ancestors.contains(&line.cause)
            && line.at.time >= start
    };
    let mut notes: Vec<Sentence> = Vec::new();
    for line in trace.iter().filter(is_part) {
        if notes.last().is_none_or(|last| last.text != line.text) {
            notes.push(Sentence { at: line.at.time, text: line.text.clone(), kind: SentenceKind::Note });
        }
    }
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

/// An entry and its chain of causes.
fn causal_ancestors(trace: &[TraceLine], anchor: u32) -> BTreeSet<u32> {
    let mut ancestors = BTreeSet::new();
    let mut next = anchor;
    while next > 0 && ancestors.insert(next) {
        next = trace.get(next as usize - 1).map_or(0, |line| line.cause);
    }
    ancestors
}
