//! The side panel: the verdict and the readout, and below them the inspector or the recent events.

mod why;
mod inspector;
mod stored_data;
mod operation;
mod outage;
mod threads;
mod readout;
mod bottom_sheet;
mod wait_graph;

use std::rc::Rc;

use worker_api::frame::Frame;
use worker_api::why::{Question, WhatIf};
use yew::{AttrValue, Callback, Html, Properties, component, html, use_mut_ref, use_state_eq};

use super::about::Intro;
use super::drawer::system_metrics::metric_tables;
use super::interval_rows::ownership_sections;
use super::narration::{current_caption, narration};
use super::{action_button, icon};
use crate::intent::Intent;
use crate::intent::actions::{self, split_primary};
use crate::stage::hint_pill;
use crate::state::DrawerView;
use crate::state::selection::Selection;
use crate::state::shared_view::SharedView;
use crate::state::tour::Hint;
use crate::state::why::WhyState;
use crate::strings::format;
use crate::strings::glossary::GlossaryText;
use crate::strings::{Strings, fill};
use crate::trace_cache::operation::OperationTrace;
use bottom_sheet::{SheetHandle, SheetHeight};
use inspector::{headline, inspector};
pub use outage::outages;
use readout::{WaitingSince, lasting_waits, wait_list};
pub use readout::{leader_name, leaderless_label, operations_heading, readout, side_row};
use stored_data::stored_data;
use wait_graph::transitive_waits;
pub use wait_graph::{WaitGraph, blocked_reasons};
pub use why::why_panel;

#[derive(Properties, PartialEq)]
pub struct SidePanelProps {
    pub strings: &'static Strings,
    pub view: Option<SharedView>,
    pub selection: Option<Selection>,
    pub operation_trace: Option<Rc<OperationTrace>>,
    pub why: Option<Rc<WhyState>>,
    pub what_ifs: Rc<Vec<WhatIf>>,
    pub is_playing: bool,
    pub hint: Option<Hint>,
    /// The scenario's description.
    pub intro: Option<AttrValue>,
    pub is_narrow: bool,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn SidePanel(props: &SidePanelProps) -> Html {
    let SidePanelProps {
        strings,
        view,
        selection,
        operation_trace,
        why,
        what_ifs,
        is_playing,
        hint,
        intro,
        is_narrow,
        on_intent,
    } = props;
    // The operation's trace is computed after the selection changes, so it may still belong to the previous one.
    let operation_trace = operation_trace
        .as_deref()
        .filter(|operation_trace| *selection == Some(Selection::Operation(operation_trace.id)));
    let waiting_since = use_mut_ref(WaitingSince::new);
    let sheet = use_state_eq(SheetHeight::default);
    let Some(view) = view else { return html! { <aside class="side"></aside> } };
    let total_outage = view.frame.cluster_outage();
    let mut lasting = lasting_waits(&view.frame, *is_playing, &mut waiting_since.borrow_mut());
    // Waits that the wait-for graph or the inspector shows are not repeated as sentences.
    let wait_graph = WaitGraph::of(&view.frame);
    lasting.retain(|wait| wait_graph.as_ref().is_none_or(|wait_graph| !wait_graph.waits.contains(&wait)));
    let inspected_waits = match selection {
        Some(Selection::Node(id)) => transitive_waits(&view.frame, *id, None),
        Some(Selection::Operation(id)) => transitive_waits(&view.frame, id.client, None),
        _ => Vec::new(),
    };
    lasting.retain(|wait| !inspected_waits.contains(&wait));
    let graph = wait_graph.map(|wait_graph| wait_graph.render(strings));
    let waiting = wait_list(strings, &view.frame, &lasting);
    let why_section = why.as_ref().map(|why| why_panel(strings, why, &view.run, on_intent));
    let outage_sections =
        html! { <>{ outages(strings, &view.frame, what_ifs, on_intent) }{ blocked_reasons(&view.frame, strings) }</> };
    let inspected =
        selection.map(|selection| inspector(strings, view, selection, operation_trace, *is_narrow, on_intent));
    // The wait-for graph and "Why?" need the intro's space. The run's title still opens the text.
    let intro = intro
        .as_ref()
        .filter(|_| graph.is_none() && why.is_none())
        .map(|text| html! { <Intro {strings} text={text.clone()} /> });
    if *is_narrow {
        let on_resize = {
            let sheet = sheet.setter();
            Callback::from(move |height| sheet.set(height))
        };
        return html! {
            <aside class={sheet.class()}>
                if let Some(outage) = total_outage { <p class="verdict out">{ outage.description.as_str() }</p> } else { { verdict_bar(strings, view, on_intent) } }
                if let Some(hint) = hint { { hint_pill(view, *hint, strings, on_intent) } } else { { newest_sentence(view) } }
                if selection.is_none() { { intro } }
                <div class="sheet">
                    <SheetHandle {strings} height={*sheet} {on_resize} />
                    { readout(strings, view, true) }
                    if let Some(selection) = selection {
                        { headline(strings, view, *selection, operation_trace, on_intent) }
                        <ActionRow {strings} view={view.clone()} selection={*selection} on_intent={on_intent.clone()} />
                    }
                    <div class="scroll" tabindex="0" role="group" aria-label={strings.recent_events}>
                        { why_section }{ outage_sections }{ graph }{ waiting }{ metric_tables(&view.frame, true) }{ ownership_sections(view, strings) }{ stored_data(view, strings) }
                        { inspected.unwrap_or_else(|| narration(strings, view, true, on_intent)) }
                    </div>
                </div>
            </aside>
        };
    }
    html! {
        <aside class="side">
            // A total outage is more important than the verdict.
            if total_outage.is_some() { { outage_sections.clone() }{ verdict_bar(strings, view, on_intent) } } else { { verdict_bar(strings, view, on_intent) }{ outage_sections } }
            // The answer to "Why?" replaces the readout.
            if why.is_none() { { readout(strings, view, false) } }
            <div class="scroll" tabindex="0" role="group" aria-label={strings.details}>
                { why_section }
                // The inspector is near the top, because the user opened it.
                { inspected.unwrap_or_default() }
                { graph }
                { waiting }
                { metric_tables(&view.frame, true) }
                { ownership_sections(view, strings) }
                { stored_data(view, strings) }
            </div>
            // While the narration is hidden, its newest sentence stays visible.
            if selection.is_none() && why.is_none() { { intro }{ narration(strings, view, false, on_intent) } } else { { newest_sentence(view) } }
        </aside>
    }
}

fn newest_sentence(view: &SharedView) -> Html {
    html! { <p class="newest-sentence"><span><GlossaryText text={current_caption(view).to_owned()} is_focusable=false /></span></p> }
}

/// The verdict as a sentence: how many invariants are violated, or else how many were checked.
pub fn verdict_summary(strings: &Strings, frame: &Frame) -> String {
    match frame.properties.iter().filter(|property| property.violation.is_some()).count() {
        _ if frame.properties.is_empty() => strings.no_invariants.into(),
        0 => format!("{}{}", strings.no_invariant_violated, coverage(strings, frame)),
        violated => fill(strings.invariants_violated, &[&violated, &frame.properties.len()]),
    }
}

/// ` (1 checked, 21 not yet exercised)`. An invariant whose premise never held has not been tested by this run.
fn coverage(strings: &Strings, frame: &Frame) -> String {
    let inapplicable = frame.properties.iter().filter(|property| property.unchecked_reason.is_some()).count();
    let checked = frame
        .properties
        .iter()
        .filter(|property| property.unchecked_reason.is_none() && property.times_exercised > 0)
        .count();
    let others = [
        (strings.invariants_unexercised, frame.properties.len() - inapplicable - checked),
        (strings.invariants_inapplicable, inapplicable),
    ];
    let counts =
        [(strings.invariants_checked, checked)].into_iter().chain(others.into_iter().filter(|(_, count)| *count > 0));
    let parts: Vec<String> = counts.map(|(template, count)| fill(template, &[&count])).collect();
    fill(strings.parenthesized, &[&parts.join(strings.comma)])
}

/// The verdict in one line. A click seeks to the first violation or, without one, toggles the Invariants view.
pub fn verdict_bar(strings: &'static Strings, view: &SharedView, on_intent: &Callback<Intent>) -> Html {
    let frame = &view.frame;
    let violated = frame.properties.iter().filter_map(|property| Some((&property.name, property.violation.as_ref()?)));
    if let Some((name, first)) = violated.min_by_key(|(_, violation)| violation.at) {
        let to = first.at;
        return html! {
            <div class="verdict bad">
                { icon("warning") }
                <button onclick={Intent::Seek(to).on_click(on_intent)} title={first.message.to_string()}><span class="says">{ first.message.as_str() }</span></button>
                <span class="when">{ verdict_summary(strings, frame) }</span>
                <button class="outlined" onclick={Intent::AskWhy(Some(Question::Property(name.clone()))).on_click(on_intent)}>{ strings.why }</button>
            </div>
        };
    }
    // Safety alone is not success: a stalled system violates nothing. So blocked parties are counted here too.
    let icon_path = if frame.properties.iter().any(|property| property.unchecked_reason.is_some()) {
        "M5 9h8"
    } else {
        "M5.2 9.4l2.6 2.7 5.1-5.8"
    };
    let blocked_count = frame.waits.iter().filter(|wait| wait.blocked_reason.is_some()).count();
    html! {
        <button class="verdict" onclick={Intent::ToggleDrawer(DrawerView::Properties).on_click(on_intent)}>
            <svg width="18" height="18" viewBox="0 0 18 18" aria-hidden="true"><circle cx="9" cy="9" r="8.4" /><path d={icon_path} /></svg>
            if frame.properties.is_empty() { <span class="says">{ strings.no_invariants }</span> }
            else { <span class="says">{ strings.no_invariant_violated }<span class="coverage">{ coverage(strings, frame) }</span></span> }
            if blocked_count > 0 { <span class="when stands">{ fill(strings.blocked_count, &[&blocked_count]) }</span> }
            else { <span class="when">{ fill(strings.at_time, &[&format::timestamp(frame.at.time)]) }</span> }
            if frame.stats.leaderless.is_some() && frame.stats.metrics.is_empty() {
                <span class="when on-phone">{ if frame.stats.leader.is_some() { strings.last_leaderless } else { strings.no_leader } }{ " " }<b>{ format::duration(frame.stats.last_leaderless) }</b></span>
            }
        </button>
    }
}

#[derive(Properties, PartialEq)]
struct ActionRowProps {
    strings: &'static Strings,
    view: SharedView,
    selection: Selection,
    on_intent: Callback<Intent>,
}

/// The selection's actions on a phone, in a row within reach of the thumb.
#[component]
fn ActionRow(props: &ActionRowProps) -> Html {
    let ActionRowProps { strings, view, selection, on_intent } = props;
    let is_open = use_state_eq(|| false);
    let (first, rest) = split_primary(&actions::for_selection(&view.frame, *selection, strings));
    let (mut first, mut rest) = (first, rest);
    if first.len() > 3 && !rest.is_empty() {
        rest.splice(0..0, first.split_off(3));
    }
    let more = {
        let is_open = is_open.clone();
        Callback::from(move |_| is_open.set(!*is_open))
    };
    html! {
        <div class="verb-row" role="toolbar" aria-label={selection.to_text(&view.frame)}>
            <>{ for first.iter().enumerate().map(|(i, action)| action_button(i, action, on_intent)) }</>
            if !rest.is_empty() {
                <button class="verb" onclick={more} aria-expanded={if *is_open { "true" } else { "false" }}>{ icon("dots") }{ strings.more }</button>
                if *is_open { <>{ for rest.iter().enumerate().map(|(i, action)| action_button(i, action, on_intent)) }</> }
            }
        </div>
    }
}
