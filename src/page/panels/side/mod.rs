//! The side: the verdict and the readout always; below them what is selected, or what happened.

mod because;
mod inspector;
mod kept;
mod operation;
mod outage;
mod programs;
mod readout;
mod sheet;
mod waiting;

use std::rc::Rc;

use worker_api::frame::Frame;
use worker_api::why::{Question, WhatIf};
use yew::{AttrValue, Callback, Html, Properties, component, html, use_mut_ref, use_state_eq};

use super::about::Intro;
use super::drawer::courses::tables;
use super::narration::{caption, narration};
use super::tenure_rows::ownership;
use super::{icon, verb_button};
use crate::intent::Intent;
use crate::intent::verbs::{self, split};
use crate::stage::hint_pill;
use crate::state::DrawerView;
use crate::state::asked::Asked;
use crate::state::opening::Hint;
use crate::state::seen::Seen;
use crate::state::selection::Selection;
use crate::trail::course::Course;
use crate::words::digits;
use crate::words::terms::Terms;
use crate::words::{Words, fill};
pub use because::because;
use inspector::{headline, inspector};
use kept::kept;
pub use outage::outages;
use readout::{WaitingSince, lasting_waits, waits};
pub use readout::{leader, operations_head, readout, row as side_row, without_leader};
use sheet::{Handle, Sheet};
use waiting::behind;
pub use waiting::{Stuck, blocked};

#[derive(Properties, PartialEq)]
pub struct SideProps {
    pub words: &'static Words,
    pub seen: Option<Seen>,
    pub selection: Option<Selection>,
    pub course: Option<Rc<Course>>,
    pub asked: Option<Rc<Asked>>,
    pub prospects: Rc<Vec<WhatIf>>,
    pub playing: bool,
    pub hint: Option<Hint>,
    /// What the run is about.
    pub intro: Option<AttrValue>,
    pub narrow: bool,
    pub on: Callback<Intent>,
}

#[component]
pub fn Side(props: &SideProps) -> Html {
    let SideProps { words, seen, selection, course, asked, prospects, playing, hint, intro, narrow, on } = props;
    // It is found out after the selection was drawn, and till then another's.
    let course = course.as_deref().filter(|course| *selection == Some(Selection::Operation(course.id)));
    let since = use_mut_ref(WaitingSince::new);
    let sheet = use_state_eq(Sheet::default);
    let Some(seen) = seen else { return html! { <aside class="side"></aside> } };
    let missed = seen.frame.cluster_outage();
    let mut lasting = lasting_waits(&seen.frame, *playing, &mut since.borrow_mut());
    // The picture of who waits for whom says it better.
    let stuck = Stuck::of(&seen.frame);
    lasting.retain(|wait| stuck.as_ref().is_none_or(|stuck| !stuck.waits.contains(&wait)));
    let asked_for = match selection {
        Some(Selection::Node(id)) => behind(&seen.frame, *id, None),
        Some(Selection::Operation(id)) => behind(&seen.frame, id.client, None),
        _ => Vec::new(),
    };
    lasting.retain(|wait| !asked_for.contains(&wait));
    let graph = stuck.map(|stuck| stuck.graph(words));
    let waiting = waits(words, &seen.frame, &lasting);
    let because = asked.as_ref().map(|asked| because(words, asked, &seen.run, on));
    let missing = html! { <>{ outages(words, &seen.frame, prospects, on) }{ blocked(&seen.frame, words) }</> };
    let inspected = selection.map(|selection| inspector(words, seen, selection, course, *narrow, on));
    // Once somebody is stuck, that is what the panel has room for; the title still opens the text.
    let intro = intro
        .as_ref()
        .filter(|_| graph.is_none() && asked.is_none())
        .map(|text| html! { <Intro {words} text={text.clone()} /> });
    if *narrow {
        let on_sheet = {
            let sheet = sheet.setter();
            Callback::from(move |height| sheet.set(height))
        };
        return html! {
            <aside class={sheet.class()}>
                if let Some(outage) = missed { <p class="verdict out">{ outage.description.as_str() }</p> } else { { verdict(words, seen, on) } }
                if let Some(hint) = hint { { hint_pill(seen, *hint, words, on) } } else { { newest(seen) } }
                if selection.is_none() { { intro } }
                <div class="sheet">
                    <Handle {words} sheet={*sheet} {on_sheet} />
                    { readout(words, seen, true) }
                    if let Some(selection) = selection {
                        { headline(words, seen, *selection, course, on) }
                        <VerbRow {words} seen={seen.clone()} selection={*selection} on={on.clone()} />
                    }
                    <div class="scroll" tabindex="0" role="group" aria-label={words.what_happened}>
                        { because }{ missing }{ graph }{ waiting }{ tables(&seen.frame, true) }{ ownership(seen, words) }{ kept(seen, words) }
                        { inspected.unwrap_or_else(|| narration(words, seen, true, on)) }
                    </div>
                </div>
            </aside>
        };
    }
    html! {
        <aside class="side">
            // That nobody is served comes before what is promised.
            if missed.is_some() { { missing.clone() }{ verdict(words, seen, on) } } else { { verdict(words, seen, on) }{ missing } }
            // Whoever asks why has the room that the answer takes.
            if asked.is_none() { { readout(words, seen, false) } }
            <div class="scroll" tabindex="0" role="group" aria-label={words.details}>
                { because }
                // What was selected was asked for.
                { inspected.unwrap_or_default() }
                { graph }
                { waiting }
                { tables(&seen.frame, true) }
                { ownership(seen, words) }
                { kept(seen, words) }
            </div>
            // Whoever looks at a node still sees what happens.
            if selection.is_none() && asked.is_none() { { intro }{ narration(words, seen, false, on) } } else { { newest(seen) } }
        </aside>
    }
}

fn newest(seen: &Seen) -> Html {
    html! { <p class="newest-sentence"><span><Terms text={caption(seen).to_owned()} stops=false /></span></p> }
}

/// The verdict as a sentence: how many invariants are violated, or else how many were checked.
pub fn claims(words: &Words, frame: &Frame) -> String {
    match frame.properties.iter().filter(|claim| claim.violation.is_some()).count() {
        _ if frame.properties.is_empty() => words.no_claims.into(),
        0 => format!("{}{}", words.claims_hold, coverage(words, frame)),
        broken => fill(words.claims_broken, &[&broken, &frame.properties.len()]),
    }
}

/// ` (1 checked, 21 not yet exercised)`. An invariant whose premise never held has not been tested by this run.
fn coverage(words: &Words, frame: &Frame) -> String {
    let over = frame.properties.iter().filter(|claim| claim.unchecked_reason.is_some()).count();
    let checked =
        frame.properties.iter().filter(|claim| claim.unchecked_reason.is_none() && claim.times_exercised > 0).count();
    let others = [(words.claims_unexercised, frame.properties.len() - over - checked), (words.claims_over, over)];
    let counts =
        [(words.claims_checked, checked)].into_iter().chain(others.into_iter().filter(|(_, count)| *count > 0));
    let parts: Vec<String> = counts.map(|(template, count)| fill(template, &[&count])).collect();
    fill(words.parenthesized, &[&parts.join(words.comma)])
}

/// One line: all claims hold, or which broke first. A click goes there.
pub fn verdict(words: &'static Words, seen: &Seen, on: &Callback<Intent>) -> Html {
    let frame = &seen.frame;
    let broken = frame.properties.iter().filter_map(|claim| Some((&claim.name, claim.violation.as_ref()?)));
    if let Some((name, first)) = broken.min_by_key(|(_, violation)| violation.at) {
        let to = first.at;
        return html! {
            <div class="verdict bad">
                { icon("warning") }
                <button onclick={Intent::Seek(to).on_click(on)} title={first.message.to_string()}><span class="says">{ first.message.as_str() }</span></button>
                <span class="when">{ claims(words, frame) }</span>
                <button class="outlined" onclick={Intent::Ask(Some(Question::Property(name.clone()))).on_click(on)}>{ words.why }</button>
            </div>
        };
    }
    // That nothing wrong happens is half of it: where all stand still, nothing does.
    let sign = if frame.properties.iter().any(|claim| claim.unchecked_reason.is_some()) {
        "M5 9h8"
    } else {
        "M5.2 9.4l2.6 2.7 5.1-5.8"
    };
    let blocked = frame.waits.iter().filter(|wait| wait.blocked_reason.is_some()).count();
    html! {
        <button class="verdict" onclick={Intent::ToggleDrawer(DrawerView::Promises).on_click(on)}>
            <svg width="18" height="18" viewBox="0 0 18 18" aria-hidden="true"><circle cx="9" cy="9" r="8.4" /><path d={sign} /></svg>
            if frame.properties.is_empty() { <span class="says">{ words.no_claims }</span> }
            else { <span class="says">{ words.claims_hold }<span class="coverage">{ coverage(words, frame) }</span></span> }
            if blocked > 0 { <span class="when stands">{ fill(words.blocked_count, &[&blocked]) }</span> }
            else { <span class="when">{ fill(words.at, &[&digits::stamp(frame.at.time)]) }</span> }
            if frame.stats.leaderless.is_some() && frame.stats.metrics.is_empty() {
                <span class="when on-phone">{ if frame.stats.leader.is_some() { words.last_no_leader } else { words.no_leader } }{ " " }<b>{ digits::span_text(frame.stats.last_leaderless) }</b></span>
            }
        </button>
    }
}

#[derive(Properties, PartialEq)]
struct VerbRowProps {
    words: &'static Words,
    seen: Seen,
    selection: Selection,
    on: Callback<Intent>,
}

/// On a phone the verbs stand in a row, within reach of the thumb.
#[component]
fn VerbRow(props: &VerbRowProps) -> Html {
    let VerbRowProps { words, seen, selection, on } = props;
    let open = use_state_eq(|| false);
    let (first, rest) = split(&verbs::of(&seen.frame, *selection, words));
    let (mut first, mut rest) = (first, rest);
    if first.len() > 3 && !rest.is_empty() {
        rest.splice(0..0, first.split_off(3));
    }
    let more = {
        let open = open.clone();
        Callback::from(move |_| open.set(!*open))
    };
    html! {
        <div class="verb-row" role="toolbar" aria-label={selection.text(&seen.frame)}>
            <>{ for first.iter().enumerate().map(|(i, verb)| verb_button(i, verb, on)) }</>
            if !rest.is_empty() {
                <button class="verb" onclick={more} aria-expanded={if *open { "true" } else { "false" }}>{ icon("dots") }{ words.more }</button>
                if *open { <>{ for rest.iter().enumerate().map(|(i, verb)| verb_button(i, verb, on)) }</> }
            }
        </div>
    }
}
