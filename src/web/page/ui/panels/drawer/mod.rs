//! The drawer next to the stage. It shows one view at a time.

mod branch_name_editor;
mod branch_tree;
mod canvas;
mod charts;
mod diagram;
mod events;
mod fuzz;
mod history;
mod logs;
mod properties;
mod script;
mod system_metrics;

use std::rc::Rc;

use branch_tree::branch_tree;
use charts::charts;
use diagram::Diagram;
use events::Events;
use fuzz::FuzzPanel;
use history::{HistoryPanel, imported_history_view, open_history_button};
pub use logs::logs;
pub use properties::property_list;
use script::ScriptEditor;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use worker_api::history::HistoryView;
use yew::{Callback, Html, html};

use super::playback_controls::{drawer_tabs, drawer_view_name};
use super::side::safety_summary;
use crate::model::hide_future::history_at;
use crate::model::intent::Intent;
use crate::model::panel::DrawerView;
use crate::model::shared_view::SharedView;
use crate::model::state::AppState;
use crate::runtime::driver::Driver;
use crate::ui::widgets::icons::{Icon, icon};

pub fn drawer(
    driver: &Rc<Driver>,
    state: &AppState,
    view: Option<&SharedView>,
    drawer_view: DrawerView,
    on_intent: &Callback<Intent>,
) -> Html {
    let strings = state.strings;
    html! {
        <section class="drawer" tabindex="-1" aria-label={drawer_view_name(drawer_view, strings)}>
            <div class="drawer-header">
                { drawer_tabs(strings, Some(drawer_view), on_intent) }
                <span class="spacer"></span>
                <button
                    class="button-plain"
                    aria-label={strings.close}
                    title="Esc"
                    onclick={Intent::CloseDrawer.on_click(on_intent)}
                >
                    { icon(Icon::Cross) }
                </button>
            </div>
            { content(driver, state, view, drawer_view, on_intent) }
        </section>
    }
}

fn content(
    driver: &Rc<Driver>,
    state: &AppState,
    view: Option<&SharedView>,
    drawer_view: DrawerView,
    on_intent: &Callback<Intent>,
) -> Html {
    let strings = state.strings;
    // The trace loads in chunks, and each chunk renders its views again.
    let version = driver.trace().version();

    match (drawer_view, view) {
        (DrawerView::Script, _) if state.is_live() => crate::ui::live::script_view(strings, on_intent),
        (DrawerView::Script, view) => html! {
            <ScriptEditor
                {strings}
                script={state.script.clone()}
                draft={state.draft.clone()}
                diagnostic={state.script_error.clone()}
                catalog={state.catalog.clone()}
                view={view.cloned()}
                on_intent={on_intent.clone()}
            />
        },
        // An imported history can be shown before a run has loaded.
        (DrawerView::History, None) => state
            .imported_history
            .as_ref()
            .map(|imported| imported_history_view(driver, state, imported, on_intent))
            .unwrap_or_default(),
        (_, None) => Html::default(),
        (DrawerView::Properties, Some(view)) => html! {
            <>
                <p class="properties-summary">{ safety_summary(strings, &view.frame) }</p>
                { property_list(strings, view, on_intent) }
            </>
        },
        (DrawerView::Logs, Some(view)) => logs(strings, view, on_intent),
        (DrawerView::Diagram, Some(view)) => html! {
            <Diagram
                {strings}
                driver={driver.clone()}
                view={view.clone()}
                scale={state.scale}
                event={state.selected_event}
                {version}
                operation_trace={driver.operation_trace()}
                on_intent={on_intent.clone()}
            />
        },
        (DrawerView::Events, Some(view)) => html! {
            <Events
                {strings}
                driver={driver.clone()}
                view={view.clone()}
                event={state.selected_event}
                {version}
                on_intent={on_intent.clone()}
            />
        },
        (DrawerView::Charts, Some(view)) => charts(strings, driver, view, state.outcomes.as_deref(), on_intent),
        (DrawerView::Fuzzer, Some(view)) => html! {
            <FuzzPanel
                {strings}
                view={view.clone()}
                catalog={state.catalog.clone()}
                progress={state.fuzz_progress.clone()}
                on_intent={on_intent.clone()}
            />
        },
        (DrawerView::Branches, Some(view)) => branch_tree(strings, view, state.comparison.as_deref(), on_intent),
        (DrawerView::History, Some(view)) => history_tab(driver, state, view, on_intent),
    }
}

/// Shows the imported history if there is one, and otherwise the run's.
fn history_tab(driver: &Rc<Driver>, state: &AppState, view: &SharedView, on_intent: &Callback<Intent>) -> Html {
    let strings = state.strings;
    html! {
        <>
            { match (&state.imported_history, &state.history) {
                (Some(imported), _) => imported_history_view(driver, state, imported, on_intent),
                (None, Some(history)) => html! {
                    <HistoryPanel
                        {strings}
                        driver={driver.clone()}
                        view={view.clone()}
                        history={visible_history(history, state, view)}
                        is_run=true
                        selected_operation={
                            driver.operation_trace().map(|operation| (operation.id, operation.invocation.at))
                        }
                        scale={state.scale}
                        hides_future={state.is_presenting}
                        on_intent={on_intent.clone()}
                    />
                },
                (None, None) => html! { <p class="muted padded" role="status">{ strings.loading }</p> },
            } }
            if !state.is_presenting { { open_history_button(strings, on_intent) } }
        </>
    }
}

fn visible_history(history: &Rc<HistoryView>, state: &AppState, view: &SharedView) -> Rc<HistoryView> {
    if state.is_presenting { Rc::new(history_at(history, view.frame.at)) } else { history.clone() }
}

/// Centers the open view's tab, for screens too narrow for all tabs.
pub fn scroll_to_open_tab() {
    let open = gloo::utils::document().query_selector(".drawer-header [aria-pressed='true']").ok().flatten();
    let Some(open) = open.and_then(|open| open.dyn_into::<HtmlElement>().ok()) else { return };
    if let Some(tabs) = open.parent_element() {
        let first = tabs.first_element_child().and_then(|first| first.dyn_into::<HtmlElement>().ok());
        let before = open.offset_left() - first.map_or(0, |first| first.offset_left());
        tabs.set_scroll_left(before + open.offset_width() / 2 - tabs.client_width() / 2);
    }
}
