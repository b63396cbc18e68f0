//! The root component of the single-run page. It owns the state and the driver, and lays out the regions.

mod effects;
mod input;

use std::rc::Rc;

use stage::placement::sketch::Sketch;
use ui_strings::glossary::Glossary;
use worker_api::presentation::Presentation;
use yew::{
    AttrValue, Callback, ContextProvider, Html, Properties, classes, component, hook, html, use_effect_with, use_memo,
    use_reducer,
};

use self::effects::{
    use_animation, use_catalog, use_driver, use_incident_download, use_navigation, use_theme, use_timeline_sync,
    use_why_cancellation,
};
use self::input::use_intents;
use crate::model::hide_future::without_future;
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::model::state::{AppState, WorkerStatus};
use crate::model::tour::TourStep;
use crate::platform::hooks::{use_focus_restore, use_media_query};
use crate::platform::{cluster, fragment, history, storage, theme};
use crate::runtime::driver::Driver;
use crate::ui::board::{Board, BoardSections};
use crate::ui::hooks::driver_sync::use_driver_sync;
use crate::ui::hooks::notice_timeout::use_notice_timeout;
use crate::ui::hooks::recording::use_recording;
use crate::ui::live;
use crate::ui::panels::{
    LiveRegion, Overlay, SidePanel, TimeControls, Tooltip, TrafficBar, dock, drawer, stage_footer, status_bar, toast,
    top_bar, use_lesson_card,
};
use crate::ui::projector::projector_panels;
use crate::ui::stage_view::{Clock, Stage};

#[derive(Properties, PartialEq)]
pub struct AppProps {
    /// The static HTML that index.html showed while the page loaded.
    pub first_picture: AttrValue,
}

#[component]
pub fn App(props: &AppProps) -> Html {
    let state = use_reducer(initial_state);
    let strings = state.strings;
    let is_narrow = use_media_query("(max-width: 720px), (max-height: 520px)");
    let driver = use_driver(&state);

    use_animation(&driver, strings);
    use_catalog(&state);
    use_theme(&driver, state.is_presenting);
    use_driver_sync(&driver, &state);
    use_timeline_sync(&driver, &state);
    use_focus_restore(state.drawer.is_some());
    // A presentation that is started from a dialog returns the focus to the dialog's opener.
    use_focus_restore(state.is_presenting || state.panel.is_some());
    use_why_cancellation(&driver, &state);
    use_notice_timeout(&state);
    use_incident_download(&driver, &state);
    let on_intent = use_intents(&driver, &state);
    use_navigation(&driver, &on_intent);

    let glossary = {
        let state = state.clone();
        let system = state.view.as_ref().map(|view| view.run.system.clone());
        use_memo((system, state.catalog.as_ref().map(Rc::as_ptr)), move |_| state.glossary())
    };
    let has_view = state.view.is_some();
    let is_projected = state.is_presenting && has_view;
    let view = use_displayed_view(&driver, &state, is_projected);
    let shows_recording = state.shows_recording();
    use_recording(&driver, shows_recording, &on_intent);
    let lesson = use_lesson_card(strings, view.clone(), &on_intent);

    let shows_details = state.shows_details;
    let class = classes!(
        "app",
        match (is_projected, shows_details) {
            (true, _) => "presenting",
            (false, true) => "detailed",
            (false, false) => "basic",
        },
        shows_recording.then_some("with-recording"),
    );
    // Without Details, the clock is at the end of the timeline.
    let clock = html! {
        if shows_details && !is_projected {
            <Clock driver={driver.clone()} speed={state.speed} {strings} is_precise=true />
        }
    };
    let traffic = view.as_ref().and_then(|view| view.controls.traffic.clone()).filter(|_| !shows_recording);

    html! {
        <ContextProvider<Glossary> context={(*glossary).clone()}>
            <div {class}>
                { top_bar(&state, is_narrow, live::indicator(&state, &on_intent), &on_intent) }
                { status_bar(strings, view.as_ref().map(|view| &view.frame), clock, Some(&on_intent)) }
                { stage(&driver, &state, view.clone(), &props.first_picture, is_narrow, is_projected, &on_intent) }
                if let Some(controls) = traffic {
                    <TrafficBar {strings} {controls} on_intent={on_intent.clone()} />
                }
                if let (true, Some(view)) = (is_projected, &view) {
                    { projector_panels(&driver, &state, view, &on_intent) }
                } else {
                    { stage_footer(&driver, &state, lesson.clone(), is_narrow, &on_intent) }
                    if let Some(drawer_view) = state.drawer {
                        { drawer(&driver, &state, view.as_ref(), drawer_view, &on_intent) }
                    }
                    if shows_details { { details_column(&driver, &state, lesson, is_narrow, &on_intent) } }
                    { dock(&driver, &state, is_narrow, &on_intent) }
                }
                { overlay(&state, view.clone(), is_narrow, &on_intent) }
                { toast(strings, state.visible_notice(), state.worker_status, &on_intent) }
                <Tooltip />
                <p class="drop-overlay" aria-hidden="true">
                    <b>{ strings.drop_here }</b>
                    <span>{ strings.drop_kinds }</span>
                </p>
                <LiveRegion {strings} view={view.filter(|_| !shows_recording)} is_playing={state.is_playing} />
            </div>
        </ContextProvider<Glossary>>
    }
}

fn stage(
    driver: &Rc<Driver>,
    state: &AppState,
    view: Option<SharedView>,
    first_picture: &AttrValue,
    is_narrow: bool,
    is_projected: bool,
    on_intent: &Callback<Intent>,
) -> Html {
    let awaits_default_run = view.is_none() && fragment::current().is_none() && !cluster::is_requested();
    html! {
        <Stage
            driver={driver.clone()}
            {view}
            selection={state.selection}
            is_playing={state.is_playing}
            strings={state.strings}
            {is_narrow}
            is_starting={state.worker_status == WorkerStatus::Starting}
            first_picture={awaits_default_run.then(|| first_picture.clone())}
            tool={state.tool}
            arrangement={state.arrangement.clone()}
            hint={state.hint().filter(|_| !is_projected)}
            projected={is_projected}
            on_intent={on_intent.clone()}
        />
    }
}

fn overlay(state: &AppState, view: Option<SharedView>, is_narrow: bool, on_intent: &Callback<Intent>) -> Html {
    let AppState { strings, speed, scale, cursors, .. } = *state;
    let time_controls = (state.shows_details && is_narrow).then_some(TimeControls { speed, scale, cursors });
    html! {
        <Overlay
            {strings}
            live={state.live.clone()}
            panel={state.panel.clone()}
            presentation={state.presentation.clone()}
            incident_title={state.incident_title.clone()}
            catalog={state.catalog.clone()}
            {view}
            diagnostic={state.field_error.clone()}
            {time_controls}
            drawer={state.drawer}
            {is_narrow}
            on_intent={on_intent.clone()}
        />
    }
}

/// The board above the side panel. On a phone the board is inside it.
fn details_column(
    driver: &Rc<Driver>,
    state: &AppState,
    lesson: Option<Html>,
    is_narrow: bool,
    on_intent: &Callback<Intent>,
) -> Html {
    let AppState { strings, selection, is_playing, .. } = *state;
    let view = state.view.as_ref().filter(|_| !state.shows_recording());
    let board = html! {
        if let Some(view) = view.filter(|_| is_narrow) {
            <BoardSections {strings} view={view.clone()} {selection} on_intent={on_intent.clone()} />
        }
    };
    html! {
        <div class="details-column">
            if let Some(view) = view.filter(|_| !is_narrow) {
                <Board {strings} view={view.clone()} {selection} on_intent={on_intent.clone()} />
            }
            <SidePanel
                {strings}
                view={state.view.clone()}
                {selection}
                operation_trace={driver.operation_trace()}
                why={state.why.clone()}
                what_ifs={state.what_ifs.clone()}
                {is_playing}
                {lesson}
                {board}
                {is_narrow}
                on_intent={on_intent.clone()}
            />
        </div>
    }
}

fn initial_state() -> AppState {
    // Skip the tour for visitors who follow a link or have been here before.
    let follows_link = fragment::current().is_some() || cluster::is_requested();
    let is_returning = history::is_revisit() || follows_link || storage::is_tour_done();
    let tour = if is_returning { TourStep::Inactive } else { TourStep::Crash };
    let presentation = storage::presentation().and_then(|text| Presentation::parse(&text)).unwrap_or_default();
    // The keys that a real client writes are on the board.
    let shows_details =
        storage::shows_details().unwrap_or_else(|| cluster::is_requested() || fragment::is_run_with_details());
    let mut state = AppState::new(theme::preferred_strings());
    state.arrangement.sketch = fragment::shared_sketch().and_then(|text| Sketch::parse(&text)).unwrap_or_default();
    AppState { tour, shows_details, presentation: Rc::new(presentation), ..state }
}

/// Returns the current view. On a projector it hides future events, and makes the driver's trace do the same.
#[hook]
fn use_displayed_view(driver: &Rc<Driver>, state: &AppState, is_projected: bool) -> Option<SharedView> {
    let driver = driver.clone();
    use_effect_with(is_projected, move |&is_projected| driver.set_future_hidden(is_projected));
    let view = use_memo((state.view.clone(), is_projected), |(view, is_projected)| match view {
        Some(view) if *is_projected => Some(without_future(view)),
        view => view.clone(),
    });
    (*view).clone()
}
