//! What cannot be had, said before all else; what stands in the way, and what the end of each fault would bring.

use describe::Span;
use worker_api::frame::Frame;
use worker_api::why::{HealOutcome, Outage, Question, WhatIf};
use yew::{Callback, Html, html};

use crate::intent::Intent;
use crate::panels::icon;
use crate::state::selection::name;
use crate::words::digits::span_text;
use crate::words::{Words, fill};

/// So many have room.
const MOST: usize = 2;

pub fn outages(words: &'static Words, frame: &Frame, prospects: &[WhatIf], on: &Callback<Intent>) -> Html {
    if frame.outages.is_empty() {
        return Html::default();
    }
    // Where nobody is served, who waits for what follows from that.
    let is_out = frame.cluster_outage().is_some();
    let told: Vec<&Outage> =
        frame.outages.iter().filter(|outage| !is_out || outage.waiter.is_none()).take(MOST).collect();
    html! {
        <section class="blocked" role="status">
            { for told.iter().enumerate().map(|(place, outage)| html! {
                <p class={if place == 0 { "first" } else { "" }}>{ outage.description.as_str() }</p>
            }) }
            if !prospects.is_empty() { <ul class="mends">{ for prospects.iter().map(|prospect| mend(words, frame, prospect, on)) }</ul> }
            <button class="outlined" onclick={Intent::Ask(Some(Question::Service)).on_click(on)}>{ icon("why") }{ words.why }</button>
        </section>
    }
}

fn mend(words: &'static Words, frame: &Frame, prospect: &WhatIf, on: &Callback<Intent>) -> Html {
    let verbs = frame.nodes.iter().flat_map(|node| &node.actions);
    let own = verbs.clone().find(|verb| verb.command == prospect.heal_command).map(|verb| verb.label.as_str());
    let (is_good, brings) = match &prospect.outcome {
        HealOutcome::Recovers { restored: what, after: Span::ZERO } => (true, fill(words.brings_at_once, &[what])),
        HealOutcome::Recovers { restored: what, after } => (true, fill(words.brings, &[what, &span_text(*after)])),
        HealOutcome::StillUnavailable { reason } => (false, fill(words.brings_nothing, &[reason])),
    };
    html! {
        <li class={if is_good { "good" } else { "" }}>
            <span class="broken">{ prospect.fault.as_str() }</span>
            <button class="outlined" title={prospect.heal_command.clone()} onclick={Intent::Act(prospect.heal_command.clone()).on_click(on)}>{ own.unwrap_or(words.mend) }</button>
            <span class="brings">{ brings }</span>
        </li>
    }
}

/// What ends by itself for those who wait, and which option says when.
pub fn deadlines(words: &'static Words, frame: &Frame) -> Html {
    let mut next: Vec<_> = frame.deadlines.iter().filter(|deadline| deadline.ends_at > frame.at.time).collect();
    next.sort_by_key(|deadline| deadline.ends_at);
    let row = |deadline: &&describe::Deadline| {
        let left = span_text(deadline.ends_at.since(frame.at.time));
        html! {
            <p>{ fill(words.does_in, &[&name(frame, deadline.node), &deadline.action, &left]) }
                if let Some(option) = &deadline.option { { " " }<code title={words.set_by}>{ option }</code> }</p>
        }
    };
    html! { <>{ for next.iter().take(MOST).map(row) }</> }
}
