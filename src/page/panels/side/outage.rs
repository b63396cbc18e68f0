//! What cannot be had, said before all else; what stands in the way, and what the end of each fault would bring.

use describe::Span;
use worker_api::frame::Frame;
use worker_api::why::{Brings, Outage, Prospect, Question};
use yew::{Callback, Html, html};

use crate::intent::Intent;
use crate::panels::icon;
use crate::state::selection::name;
use crate::words::digits::span_text;
use crate::words::{Words, fill};

/// So many have room.
const MOST: usize = 2;

pub fn outages(words: &'static Words, frame: &Frame, prospects: &[Prospect], on: &Callback<Intent>) -> Html {
    if frame.outages.is_empty() {
        return Html::default();
    }
    // Where nobody is served, who waits for what follows from that.
    let is_out = frame.missed_by_all().is_some();
    let told: Vec<&Outage> = frame.outages.iter().filter(|outage| !is_out || outage.who.is_none()).take(MOST).collect();
    html! {
        <section class="blocked" role="status">
            { for told.iter().enumerate().map(|(place, outage)| html! {
                <p class={if place == 0 { "first" } else { "" }}>{ outage.says.as_str() }</p>
            }) }
            if !prospects.is_empty() { <ul class="mends">{ for prospects.iter().map(|prospect| mend(words, frame, prospect, on)) }</ul> }
            <button class="outlined" onclick={Intent::Ask(Some(Question::Service)).on_click(on)}>{ icon("why") }{ words.why }</button>
        </section>
    }
}

fn mend(words: &'static Words, frame: &Frame, prospect: &Prospect, on: &Callback<Intent>) -> Html {
    let verbs = frame.nodes.iter().flat_map(|node| &node.verbs);
    let own = verbs.clone().find(|verb| verb.line == prospect.line).map(|verb| verb.word.as_str());
    let (is_good, brings) = match &prospect.brings {
        Brings::This { what, after: Span::ZERO } => (true, fill(words.brings_at_once, &[what])),
        Brings::This { what, after } => (true, fill(words.brings, &[what, &span_text(*after)])),
        Brings::Nothing { reason } => (false, fill(words.brings_nothing, &[reason])),
    };
    html! {
        <li class={if is_good { "good" } else { "" }}>
            <span class="broken">{ prospect.fault.as_str() }</span>
            <button class="outlined" title={prospect.line.clone()} onclick={Intent::Act(prospect.line.clone()).on_click(on)}>{ own.unwrap_or(words.mend) }</button>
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
