//! The claims and how each stands now.

use worker_api::frame::{PropertyFrame, PropertyKind, Violation};
use yew::{Callback, Html, html};

use crate::intent::Intent;
use crate::state::seen::Seen;
use crate::words::digits;
use crate::words::terms::Terms;
use crate::words::{Words, fill};

pub fn promises(words: &'static Words, seen: &Seen, on: &Callback<Intent>) -> Html {
    if seen.frame.properties.is_empty() {
        return html! { <p class="dim pad">{ words.no_claims }</p> };
    }
    html! { <ul class="promises" tabindex="0" aria-label={words.view_promises}>{ for seen.frame.properties.iter().map(|claim| row(claim, ahead(seen, claim), words, on)) }</ul> }
}

/// Where a claim that still holds is broken later in the run, as far as that is known.
fn ahead<'a>(seen: &'a Seen, claim: &PropertyFrame) -> Option<&'a Violation> {
    let known = seen.timeline.violations.iter().find(|(name, _)| *name == claim.name);
    known.map(|(_, violation)| violation).filter(|_| claim.violation.is_none())
}

fn row(claim: &PropertyFrame, ahead: Option<&Violation>, words: &'static Words, on: &Callback<Intent>) -> Html {
    let kind = match claim.kind {
        PropertyKind::Always => words.always,
        PropertyKind::Sometimes => words.sometimes,
        PropertyKind::Eventually => words.eventually,
    };
    let vacuous = claim.times_exercised == 0;
    let (class, verdict) = match (&claim.violation, vacuous) {
        (Some(_), _) => ("broken", words.broken),
        (None, _) if claim.unchecked_reason.is_some() => ("vacuous", words.over),
        (None, true) => ("vacuous", words.not_yet),
        (None, false) => ("held", words.held_so_far),
    };
    let premises =
        if vacuous { words.never_seen.to_string() } else { fill(words.seen_times, &[&claim.times_exercised]) };
    html! {
        <li {class} key={claim.name.clone()}>
            <i aria-hidden="true"></i>
            <div>
                <p><Terms text={claim.description.to_string()} /></p>
                <p class="dim"><code>{ &claim.name }</code>{ format!(" · {kind} · {premises}") }</p>
                if let Some(over) = &claim.unchecked_reason { <p>{ over.as_str() }</p> }
                if let Some(violation) = claim.violation.as_ref().or(ahead) {
                    <p class={claim.violation.is_some().then_some("bad-text")}>
                        { fill(if ahead.is_some() { words.broken_ahead } else { words.broken_behind }, &[&digits::stamp(violation.at.time)]) }
                        { words.colon }{ &violation.message }
                    </p>
                    <button class="outlined" onclick={{ let to = violation.at; Intent::Seek(to).on_click(on) }}>
                        { format!("{} {} s", words.show_violation, digits::stamp(violation.at.time)) }
                    </button>{ " " }
                    <button class="outlined" onclick={Intent::Cause(violation.at).on_click(on)}>{ words.why }</button>
                }
            </div>
            <span class="verdict-word">{ verdict }</span>
        </li>
    }
}
