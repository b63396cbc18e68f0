//! The verdict above a history, and what is to be said of one operation below it.

use worker_api::frame::Position;
use worker_api::history::{Anomaly, ConsistencyModel, HistoryView, OperationView};
use yew::{Callback, Html, html};

use super::order::{Found, Standing};
use super::plan::label;
use crate::intent::Intent;
use crate::panels::icon;
use crate::words::digits;
use crate::words::{Words, fill};

/// Whether it is as was promised, in a sentence.
pub fn finding_says(words: &'static Words, hearing: &HistoryView, found: Found, is_run: bool) -> String {
    let name = |operation: u32| hearing.operations.get(operation as usize).map(label).unwrap_or_default();
    let row = |operation: u32| {
        let row = hearing.operations.get(operation as usize).and_then(|told| hearing.rows.get(told.row as usize));
        row.map(|row| row.name.clone()).unwrap_or_default()
    };
    let linearizable = is_linearizable(hearing);
    match found {
        Found::Nothing => words.nothing_promised.to_owned(),
        Found::Holds if linearizable => words.is_linearizable.to_owned(),
        Found::Holds => words.is_sequential.to_owned(),
        Found::HoldsUntil(at) => fill(words.holds_until, &[&stamp(at, is_run)]),
        Found::Broken(one) if linearizable => fill(words.not_linearizable, &[&row(one), &name(one)]),
        Found::Broken(one) => fill(words.not_sequential, &[&row(one), &name(one)]),
        Found::Unknown => words.verdict_unknown.to_owned(),
    }
}

fn is_linearizable(hearing: &HistoryView) -> bool {
    hearing.check.as_ref().is_some_and(|judgement| judgement.consistency == ConsistencyModel::Linearizable)
}

/// What the judge asks of the history, which may be more than its system promises.
pub fn held_to(words: &'static Words, hearing: &HistoryView) -> Option<String> {
    let property = if is_linearizable(hearing) { words.linearizable } else { words.sequential };
    let judgement = hearing.check.as_ref()?;
    Some(fill(words.held_to, &[&property, &judgement.model]))
}

/// What is asked and whether it is so, of so many operations that are told; `jump` goes to the first error, where there
/// is one to be seen, and `go` to any operation.
pub fn finding(
    words: &'static Words,
    hearing: &HistoryView,
    told: usize,
    found: Found,
    is_run: bool,
    jump: Option<Callback<()>>,
    go: &Callback<u32>,
) -> Html {
    let (class, sign) = match found {
        Found::Nothing | Found::Unknown => ("finding", "dot"),
        Found::Holds => ("finding", "check"),
        Found::HoldsUntil(_) => ("finding ahead", "check"),
        Found::Broken(_) => ("finding bad", "warning"),
    };
    let mut counts = fill(words.history_counts, &[&told, &hearing.rows.len()]);
    if !hearing.faults.is_empty() {
        counts += &format!(" · {}: {}", words.track_faults, hearing.faults.len());
    }
    let held_to = held_to(words, hearing);
    let conflict = hearing.check.as_ref().and_then(|judgement| judgement.conflict.as_ref());
    html! {
        <div {class} role="status">
            { icon(sign) }
            <div>
                <p>{ finding_says(words, hearing, found, is_run) }</p>
                if let Some(conflict) = conflict {
                    { for conflict.messages.iter().map(|says| linked(words, hearing, says, &conflict.operations, go)) }
                }
                <p class="dim">{ held_to.map(|held_to| format!("{held_to} · ")) }{ counts }</p>
            </div>
            if let Some(jump) = jump {
                <button class="outlined" title="E" onclick={jump.reform(|_| ())}>{ words.first_error }</button>
            }
        </div>
    }
}

/// A sentence whose place leads to its operation.
fn linked(words: &'static Words, hearing: &HistoryView, says: &str, operations: &[u32], go: &Callback<u32>) -> Html {
    let place = |operation: u32| Some(in_recording(words, hearing, hearing.operations.get(operation as usize)?));
    // Line 1 stands in line 12, too.
    let found = operations.iter().filter_map(|&operation| Some((operation, place(operation)?)));
    let found = found.filter(|(_, place)| says.contains(place)).max_by_key(|(_, place)| place.len());
    let Some((operation, place)) = found else { return html! { <p>{ says }</p> } };
    let (before, after) = says.split_once(&place).unwrap_or((says, ""));
    let go = go.reform(move |_| operation);
    html! { <p class="conflict">{ before }<button class="place" onclick={go}>{ &place }</button>{ after }</p> }
}

/// What contradicts itself, by its name and with each operation's part in it.
pub fn anomaly(words: &'static Words, hearing: &HistoryView, anomaly: &Anomaly) -> Html {
    html! {
        <div class="pad">
            <p><b>{ anomaly.name.as_str() }</b></p>
            <ol>
                { for anomaly.steps.iter().filter_map(|step| {
                    let told = hearing.operations.get(step.operation as usize)?;
                    let place = in_recording(words, hearing, told);
                    Some(html! { <li><span class="dim">{ place }</span>{ " " }<code>{ label(told) }</code>{ " " }{ &step.description }</li> })
                }) }
            </ol>
        </div>
    }
}

/// The faults of a recording for whoever does not see the picture.
pub fn faults(words: &'static Words, hearing: &HistoryView) -> Html {
    html! {
        <ul class="unseen" aria-label={words.track_faults}>
            { for hearing.faults.iter().map(|bar| {
                let to = bar.to.map(|to| to.0.to_string());
                html! { <li>{ format!("{}: {} – {}", bar.label, bar.from.0, to.unwrap_or_default()) }</li> }
            }) }
        </ul>
    }
}

/// One operation: what, when, and how it stands in the order shown.
pub fn particulars(
    words: &'static Words,
    hearing: &HistoryView,
    active: Option<u32>,
    standing: Option<Standing>,
    is_run: bool,
    messages: &Callback<u32>,
    on: &Callback<Intent>,
) -> Html {
    let told = active.and_then(|active| Some((active, hearing.operations.get(active as usize)?)));
    let Some(((active, told), standing)) = told.zip(standing) else {
        return html! { <div class="particulars dim" role="status">{ words.history_hint }</div> };
    };
    let row = hearing.rows.get(told.row as usize).map(|row| row.name.clone());
    let when = match told.completed_at {
        Some(ended) if is_run => format!("{} – {} s", stamp(told.invoked_at, true), stamp(ended, true)),
        None if is_run => format!("{} s –", stamp(told.invoked_at, true)),
        _ => in_recording(words, hearing, told),
    };
    let says = match standing {
        Standing::Impossible => words.cannot_be_placed.to_owned(),
        Standing::Placed { place, of } => fill(words.placed, &[&place, &of]),
        Standing::Dispensable => words.dispensable.to_owned(),
        Standing::Refused => words.did_not_happen.to_owned(),
        Standing::Later => words.after_the_error.to_owned(),
        Standing::Unjudged => String::new(),
    };
    let to = told.invoked_at;
    html! {
        <div class={if standing == Standing::Impossible { "particulars bad" } else { "particulars" }} role="status">
            <p><b>{ row }</b><code>{ label(told) }</code><span class="dim mono">{ when }</span></p>
            if !says.is_empty() { <p>{ says }</p> }
            if is_run {
                <p class="drawer-row">
                    <button class="outlined" onclick={messages.reform(move |_| active)}>{ words.its_messages }</button>
                    <button class="plain" onclick={Intent::Seek(to).on_click(on)}>{ words.go_there }</button>
                </p>
            }
        </div>
    }
}

/// Where a recording tells of an operation.
pub fn in_recording(words: &'static Words, hearing: &HistoryView, told: &OperationView) -> String {
    fill(if hearing.uses_entry_numbers { words.in_entry } else { words.in_line }, &[&told.entry])
}

/// An instant of a run, or a place among the calls and returns of a recording.
pub fn stamp(at: Position, is_run: bool) -> String {
    if is_run { digits::stamp(at.time) } else { at.time.0.to_string() }
}
