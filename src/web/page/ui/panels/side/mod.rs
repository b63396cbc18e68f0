//! The side panel of Details: the inspector, the readout and the recent events. The default level shows its cards below
//! the stage.

mod action_row;
mod bottom_sheet;
mod inspector;
mod lesson;
mod operation;
mod outage;
mod readout;
mod threads;
mod verdict;
mod wait_graph;
mod why;

use std::rc::Rc;

pub use action_row::action_row;
use bottom_sheet::{SheetHandle, SheetHeight};
use inspector::{headline, inspector};
pub use lesson::{finished_lesson, use_lesson_card};
pub use outage::outages;
use readout::{WaitingSince, lasting_waits, wait_list};
pub use readout::{
    call_counts, leader_name, leader_terms, leaderless_after_startup, leaderless_period, operations_heading, readout,
    side_row,
};
use stage::selection::Selection;
pub use threads::thread_list;
use ui_strings::Strings;
pub use verdict::{safety_summary, verdict_bar};
pub use wait_graph::WaitGraph;
use wait_graph::transitive_waits;
pub use why::why_panel;
use worker_api::outage::WhatIf;
use yew::{Callback, Html, Properties, component, html, use_mut_ref, use_state_eq};

use super::caption::Caption;
use super::interval_rows::ownership_sections;
use super::narration::narration;
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::model::trace_cache::operation::OperationTrace;
use crate::model::why::WhyState;

#[derive(Properties, PartialEq)]
pub struct SidePanelProps {
    pub strings: &'static Strings,
    pub view: Option<SharedView>,
    pub selection: Option<Selection>,
    pub operation_trace: Option<Rc<OperationTrace>>,
    pub why: Option<Rc<WhyState>>,
    pub what_ifs: Rc<Vec<WhatIf>>,
    pub is_playing: bool,
    /// The scenario's card.
    pub lesson: Option<Html>,
    /// The board's sections, on a phone.
    pub board: Html,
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
        lesson,
        board,
        is_narrow,
        on_intent,
    } = props;
    let operation_trace = selected_trace(operation_trace.as_deref(), *selection);
    let waiting_since = use_mut_ref(WaitingSince::new);
    let sheet = use_state_eq(SheetHeight::default);
    let lesson = lesson.clone().filter(|_| why.is_none() && selection.is_none());
    let Some(view) = view else { return html! { <aside class="side-panel"></aside> } };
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
    let why_section = why.as_ref().map(|why| why_panel(strings, why, view, *selection, on_intent));
    let outage = outages(strings, &view.frame, what_ifs, on_intent);
    let inspected =
        selection.map(|selection| inspector(strings, view, selection, operation_trace, *is_narrow, on_intent));
    if *is_narrow {
        let on_resize = {
            let sheet = sheet.setter();
            Callback::from(move |height| sheet.set(height))
        };
        return html! {
            <aside class={sheet.class()}>
                <div class="bottom-sheet">
                    <SheetHandle {strings} height={*sheet} {on_resize} />
                    if let Some(selection) = selection {
                        { headline(strings, view, *selection, operation_trace, on_intent) }
                        { action_row(strings, view, *selection, on_intent) }
                    }
                    <div class="scroll-area" tabindex="0" role="group" aria-label={strings.recent_events}>
                        { why_section }
                        { inspected }
                        { lesson }
                        { outage }
                        { readout(strings, view, true) }
                        { board.clone() }
                        { graph }
                        { waiting }
                        { ownership_sections(view, strings) }
                        { narration(strings, view, true, on_intent) }
                    </div>
                </div>
            </aside>
        };
    }
    html! {
        <aside class="side-panel">
            <div class="scroll-area" tabindex="0" role="group" aria-label={strings.details}>
                // The "Why?" answer and the inspector come first, because the user opened them.
                { why_section }{ inspected }{ lesson }{ outage }{ readout(strings, view, false) }
                { graph }{ waiting }{ ownership_sections(view, strings) }
            </div>
            // The inspector and an answer need the narration's space.
            if selection.is_none() && why.is_none() {
                { narration(strings, view, false, on_intent) }
            } else {
                <Caption view={view.clone()} is_playing={*is_playing} />
            }
        </aside>
    }
}

/// The selection's state at the default level. On a phone it also has the actions, which are not on the stage there.
pub fn selection_card(
    strings: &'static Strings,
    view: &SharedView,
    selection: Selection,
    operation_trace: Option<&OperationTrace>,
    is_narrow: bool,
    on_intent: &Callback<Intent>,
) -> Html {
    let operation_trace = selected_trace(operation_trace, Some(selection));
    html! {
        <div class="selection-card">
            { headline(strings, view, selection, operation_trace, on_intent) }
            if is_narrow { { action_row(strings, view, selection, on_intent) } }
            { inspector(strings, view, selection, operation_trace, true, on_intent) }
        </div>
    }
}

/// An operation's trace is computed after the selection changes, so it may still belong to the previous one.
fn selected_trace(trace: Option<&OperationTrace>, selection: Option<Selection>) -> Option<&OperationTrace> {
    trace.filter(|trace| selection == Some(Selection::Operation(trace.id)))
}
