//! A verdict as a text for whoever was not there. Pure.

use std::fmt::Write as _;

use worker_api::history::HistoryView;

use crate::panels::history::{Found, finding_says, held_to, in_recording, label};
use crate::words::{Words, fill};
use crate::workers::recordings::Verdict;

/// So many operations before what cannot be placed are told, and so many behind it.
const BEFORE: usize = 10;
const BEHIND: usize = 5;

pub fn report(words: &'static Words, name: &str, verdict: &Verdict) -> String {
    let Verdict { hearing, format, notes, .. } = verdict;
    let found = Found::of(hearing, None);
    let mut text = format!("{name}\n{}: {format}\n", words.format);
    if let Some(held_to) = held_to(words, hearing) {
        let _ = writeln!(text, "{held_to}");
    }
    let _ = writeln!(text, "{}\n", fill(words.history_counts, &[&hearing.operations.len(), &hearing.rows.len()]));
    let _ = writeln!(text, "{}", finding_says(words, hearing, found, false));
    let judgement = hearing.check.as_ref();
    let conflict = judgement.and_then(|judgement| judgement.conflict.as_ref());
    for line in conflict.iter().flat_map(|conflict| &conflict.messages).chain(notes) {
        let _ = writeln!(text, "{line}");
    }
    if let Found::Broken(operation) = found {
        let named = conflict.map(|conflict| &conflict.operations[..]).unwrap_or_default();
        let _ = write!(text, "\n{}\n{}", words.operations_around, around(words, hearing, operation, named));
    }
    text
}

/// Those that were called shortly before and behind an operation, and those that stand against it.
fn around(words: &'static Words, hearing: &HistoryView, operation: u32, named: &[u32]) -> String {
    let here = operation as usize;
    let near = here.saturating_sub(BEFORE)..(here + BEHIND + 1).min(hearing.operations.len());
    let mut all: Vec<usize> = near.chain(named.iter().map(|one| *one as usize)).collect();
    all.sort();
    all.dedup();
    let (mut text, mut next) = (String::new(), None);
    for place in all {
        let Some(told) = hearing.operations.get(place) else { continue };
        if next.is_some_and(|next| next != place) {
            text.push_str("    …\n");
        }
        next = Some(place + 1);
        let mark = if place == here { "✕ " } else { "  " };
        let row = hearing.rows.get(told.row as usize).map(|row| row.name.as_str()).unwrap_or_default();
        let _ = writeln!(text, "{mark}{}  {row}  {}", in_recording(words, hearing, told), label(told));
    }
    text
}
