//! The root component of the single-run page. It owns the state and the driver, and lays out the regions.

mod effects;
mod input;

use std::rc::Rc;

use ui_strings::glossary::Glossary;
use worker_api::presentation::Presentation;
use yew::{
    AttrValue, ContextProvider, Html, Properties, component, hook, html, use_effect_with, use_memo, use_reducer,
};

use self::effects::{
    use_animation, use_catalog, use_driver, use_incident_download, use_navigation, use_notice_timeout, use_theme,
    use_timeline_sync,
};
use self::input::use_intents;
use crate::model::hide_future::without_future;
use crate::model::shared_view::SharedView;
use crate::model::state::{AppState, WorkerStatus};
use crate::model::tour::TourStep;
use crate::platform::hooks::{use_focus_restore, use_media_query};
use crate::platform::{cluster, fragment, history, storage, theme};
use crate::runtime::driver::Driver;
use crate::ui::board::Board;
use crate::ui::hooks::driver_sync::use_driver_sync;
use crate::ui::hooks::recording::use_recording;
use crate::ui::live;
use crate::ui::panels::{LiveRegion, Overlay, SidePanel, TimeControls, Tooltip, dock, drawer, toast, top_bar};
use crate::ui::projector::projector_panels;
use crate::ui::stage_view::Stage;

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
    use_focus_restore(state.is_presenting);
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
    let class = match (is_projected, state.drawer) {
        (true, _) => "app presenting",
        _ if shows_recording => "app with-drawer with-recording",
        (false, Some(_)) => "app with-drawer",
        (false, None) => "app",
    };
    let time_controls = TimeControls { speed: state.speed, scale: state.scale, cursors: state.cursors };
    html! {
        <ContextProvider<Glossary> context={(*glossary).clone()}>
        <div {class}>
            { top_bar(strings, view.as_ref(), state.tool, is_narrow, state.tour != TourStep::Inactive, live::indicator(&state, &on_intent), &on_intent) }
            <Stage driver={driver.clone()} view={view.clone()} label_version={driver.label_version()} selection={state.selection} is_playing={state.is_playing}
                speed={state.speed} {strings} {is_narrow} is_starting={state.worker_status == WorkerStatus::Starting} first_picture={(!has_view && fragment::current().is_none() && !cluster::is_requested()).then(|| props.first_picture.clone())} tool={state.tool}
                arrangement={state.arrangement.clone()} hint={state.hint().filter(|_| !is_projected)} has_previous_run={state.has_previous_run} projected={is_projected} on_intent={on_intent.clone()} />
            if let (true, Some(view)) = (is_projected, &view) {
                { projector_panels(&driver, &state, view, &on_intent) }
            } else {
                if let Some(view) = view.as_ref().filter(|_| !shows_recording) {
                    <Board {strings} view={view.clone()} selection={state.selection} on_intent={on_intent.clone()} />
                }
                if let Some(drawer_view) = state.drawer {
                    { drawer(&driver, &state, view.as_ref(), drawer_view, &on_intent) }
                }
                <SidePanel {strings} view={view.clone()} selection={state.selection} operation_trace={driver.operation_trace()} why={state.why.clone()} what_ifs={state.what_ifs.clone()} is_playing={state.is_playing} hint={state.hint()} {is_narrow} on_intent={on_intent.clone()} />
                { dock(&driver, &state, is_narrow, &on_intent) }
            }
            <Overlay {strings} live={state.live.clone()} panel={state.panel.clone()} presentation={state.presentation.clone()} incident_title={state.incident_title.clone()} catalog={state.catalog.clone()} view={view.clone()}
                diagnostic={state.field_error.clone()} {time_controls} drawer={state.drawer} {is_narrow} on_intent={on_intent.clone()} />
            { toast(strings, state.notice.as_ref(), state.worker_status, &on_intent) }
            <Tooltip />
            <p class="drop-overlay" aria-hidden="true"><b>{ strings.drop_here }</b><span>{ strings.drop_kinds }</span></p>
            <LiveRegion {strings} view={view.filter(|_| !shows_recording)} is_playing={state.is_playing} />
        </div>
        </ContextProvider<Glossary>>
    }
}

fn initial_state() -> AppState {
    // Skip the tour for visitors who follow a link or have been here before.
    let follows_link = fragment::current().is_some() || cluster::is_requested();
    let is_returning = history::is_revisit() || follows_link || storage::is_tour_done();
    let tour = if is_returning { TourStep::Inactive } else { TourStep::Crash };
    let presentation = storage::presentation().and_then(|text| Presentation::parse(&text)).unwrap_or_default();
    AppState { tour, presentation: Rc::new(presentation), ..AppState::new(theme::preferred_strings()) }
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
