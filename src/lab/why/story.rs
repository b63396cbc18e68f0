//! How it came about, in sentences: what was done and decides, and what the protocol noted on the way from there.

use std::collections::BTreeSet;

use sim::Time;
use worker_api::why::{Cause, Counterfactual};
use worker_api::{Sentence, SentenceKind, TraceKind, TraceLine};

/// A story has so many sentences at most, and so many of them are about what was done.
const SENTENCES: usize = 5;
const DEEDS: usize = 3;

/// What led to an entry of the trace, with what was done and decides.
pub fn story(trace: &[TraceLine], anchor: u32, proofs: &[Counterfactual]) -> Vec<Sentence> {
    let decisive: Vec<&Cause> =
        proofs.iter().filter(|proof| proof.is_decisive).flat_map(|proof| &proof.without).collect();
    let mut deeds: Vec<Sentence> = decisive
        .iter()
        .filter_map(|cause| {
            Some(Sentence { at: cause.at?, text: cause.description.clone(), kind: SentenceKind::Command })
        })
        .collect();
    deeds.sort_by_key(|deed| deed.at);
    deeds.dedup();
    let deeds = deeds.split_off(deeds.len().saturating_sub(DEEDS));
    let begun = deeds.first().map_or(Time::ZERO, |deed| deed.at);
    let behind = cone(trace, anchor);
    let is_part = |line: &&TraceLine| {
        line.kind == TraceKind::Note
            && line.number <= anchor.max(line.cause)
            && behind.contains(&line.cause)
            && line.at.time >= begun
    };
    let mut notes: Vec<Sentence> = Vec::new();
    for line in trace.iter().filter(is_part) {
        if notes.last().is_none_or(|last| last.text != line.text) {
            notes.push(Sentence { at: line.at.time, text: line.text.clone(), kind: SentenceKind::Note });
        }
    }
    let room = SENTENCES - deeds.len();
    // How it began and how it ended say most.
    if notes.len() > room {
        let end = notes.len() - room.saturating_sub(1);
        notes.drain(1..end);
    }
    let mut story: Vec<Sentence> = deeds.into_iter().chain(notes).collect();
    story.sort_by_key(|sentence| sentence.at);
    story
}

/// An entry and all that it follows from.
fn cone(trace: &[TraceLine], anchor: u32) -> BTreeSet<u32> {
    let mut cone = BTreeSet::new();
    let mut next = anchor;
    while next > 0 && cone.insert(next) {
        next = trace.get(next as usize - 1).map_or(0, |line| line.cause);
    }
    cone
}
