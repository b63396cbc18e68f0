//! The root component of the single-run page. It owns the state and the driver, and lays out the regions.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use wasm_bindgen_futures::spawn_local;
use web_sys::KeyboardEvent;
use worker_api::history::CheckOptions;
use yew::{
    AttrValue, Callback, ContextProvider, Html, Properties, component, html, use_effect_with, use_memo, use_mut_ref,
    use_reducer,
};

use crate::animation::AnimationLoop;
use crate::app_services::AppServices;
use crate::browser::fragment;
use crate::browser::history;
use crate::browser::menu;
use crate::browser::site;
use crate::browser::storage;
use crate::browser::theme;
use crate::driver::Driver;
use crate::driver_events;
use crate::driver_sync::use_driver_sync;
use crate::hooks::{use_file_drop, use_focus_restore, use_keys, use_media_query};
use crate::intent::{Intent, handle_intent, keyboard, presenting};
use crate::panels::{
    LiveRegion, Overlay, SidePanel, TimeControls, Tooltip, dock, drawer, scenario_description, scroll_to_open_tab,
    toast, top_bar,
};
use crate::presentation::Presentation;
use crate::projector::{projector_panels, without_future};
use crate::recording::use_recording;
use crate::stage::{Stage, paint::RenderOptions};
use crate::state::tour::TourStep;
use crate::state::{AppState, StateAction, WorkerStatus};
use crate::strings::glossary::Glossary;

/// How long a notice that is not sticky stays visible.
const NOTICE_TIMEOUT_MS: u32 = 7_000;

#[derive(Properties, PartialEq)]
pub struct AppProps {
    /// The static HTML that index.html showed while the page loaded.
    pub first_picture: AttrValue,
}

#[component]
pub fn App(props: &AppProps) -> Html {
    let state = use_reducer(|| {
        // Skip the tour for visitors who follow a link or have been here before.
        let is_returning = history::is_revisit() || fragment::current().is_some() || storage::is_tour_done();
        let tour = if is_returning { TourStep::Inactive } else { TourStep::Crash };
        let presentation = storage::presentation().and_then(|text| Presentation::parse(&text)).unwrap_or_default();
        AppState { tour, presentation: Rc::new(presentation), ..AppState::new(theme::preferred_strings()) }
    });
    let strings = state.strings;
    let latest_strings = use_mut_ref(|| strings);
    *latest_strings.borrow_mut() = strings;
    let services = {
        let dispatch = state.dispatcher();
        use_memo((), move |()| {
            AppServices::new(strings, move |fuzz_progress| {
                dispatch.dispatch(StateAction::SetFuzzProgress(Rc::new(fuzz_progress)))
            })
        })
    };
    let driver = {
        let dispatch = state.dispatcher();
        let current_strings: Rc<RefCell<_>> = latest_strings.clone();
        use_memo((), move |()| {
            Driver::new((*services).clone(), RenderOptions::new(strings), move |driver, event| {
                driver_events::handle_event(driver, &dispatch, *current_strings.borrow(), event)
            })
        })
    };
    let driver: Rc<Driver> = (*driver).clone();
    {
        let driver = driver.clone();
        use_effect_with((), move |()| {
            theme::set_language(strings);
            let animated = driver.clone();
            let animation = AnimationLoop::start(move |now, passed| {
                animated.services.poll(passed);
                animated.on_frame(now, passed);
            });
            let save_on_hide = EventListener::new(&gloo::utils::window(), "pagehide", move |_| driver.save_run());
            move || drop((animation, save_on_hide))
        });
    }
    {
        let dispatch = state.dispatcher();
        // On a slow line, downloading the menu would delay the first scenario.
        let is_starting =
            state.worker_status == WorkerStatus::Starting && state.panel.is_none() && state.catalog.is_none();
        let is_due = !is_starting || site::published_folder().is_none();
        use_effect_with((strings, is_due), move |&(strings, is_due)| {
            let latest_strings = strings.language_tag;
            spawn_local(async move {
                if is_due && let Some(cards) = menu::fetch(latest_strings).await {
                    dispatch.dispatch(StateAction::SetCatalog(Rc::new(cards)));
                }
            });
        });
    }
    let is_dark = use_media_query("(prefers-color-scheme: dark)");
    let is_narrow = use_media_query("(max-width: 720px), (max-height: 520px)");
    {
        let driver = driver.clone();
        use_effect_with((is_dark, state.is_presenting), move |&(_, is_presenting)| {
            theme::set_projector(is_presenting);
            driver.reload_theme();
        });
    }
    use_driver_sync(&driver, &state);
    {
        let driver = driver.clone();
        use_effect_with(state.drawer, move |&drawer| {
            driver.set_drawer(drawer);
            scroll_to_open_tab();
        });
    }
    {
        let driver = driver.clone();
        use_effect_with(state.cursors.is_some(), move |&is_measuring| driver.set_measuring(is_measuring));
    }
    {
        let driver = driver.clone();
        use_effect_with(state.loop_range, move |&loop_range| driver.set_loop_range(loop_range));
    }
    use_focus_restore(state.drawer.is_some());
    use_focus_restore(state.is_presenting);
    {
        let dispatch = state.dispatcher();
        use_effect_with(state.notice.clone(), move |notice| {
            let is_transient = notice.as_ref().is_some_and(|notice| !notice.is_sticky);
            let timer = is_transient
                .then(|| Timeout::new(NOTICE_TIMEOUT_MS, move || dispatch.dispatch(StateAction::SetNotice(None))));
            move || drop(timer)
        });
    }
    {
        let (driver, state) = (driver.clone(), state.clone());
        use_effect_with(state.screenshots.clone(), move |screenshots| {
            if let (Some(screenshots), Some(palette)) = (screenshots, driver.palette()) {
                presenting::download_incident(&state, &palette.paper, screenshots);
                state.dispatcher().dispatch(StateAction::SetScreenshots(None));
            }
        });
    }
    // The callbacks are memoized, so they read the current state through this cell.
    let latest_state = use_mut_ref(|| state.clone());
    *latest_state.borrow_mut() = state.clone();
    let on_intent = {
        let (driver, latest_state) = (driver.clone(), latest_state.clone());
        use_memo((), move |()| {
            Callback::from(move |intent: Intent| {
                let state = latest_state.borrow().clone();
                handle_intent(&driver, &state.dispatcher(), &state, intent);
            })
        })
    };
    let on_intent: Callback<Intent> = (*on_intent).clone();
    {
        let (driver, on_intent) = (driver.clone(), on_intent.clone());
        use_effect_with((), move |()| driver_events::open_initial(driver, on_intent));
    }
    {
        let driver = driver.clone();
        use_effect_with((), move |()| {
            let listen = |event: &'static str| {
                let driver = driver.clone();
                EventListener::new(&gloo::utils::window(), event, move |_| driver.on_history_change())
            };
            // Some browsers fire only `hashchange` for a URL that was typed in.
            let listeners = ["popstate", "hashchange"].map(listen);
            move || drop(listeners)
        });
    }
    let on_key = {
        let (on_intent, driver) = (on_intent.clone(), driver.clone());
        use_memo((), move |()| {
            Callback::from(move |event: KeyboardEvent| {
                let handled = keyboard::handle_key(&event, &driver, &latest_state.borrow());
                handled.map(|intent| intent.into_iter().for_each(|intent| on_intent.emit(intent))).is_some()
            })
        })
    };
    let on_leave = {
        let driver = driver.clone();
        Callback::from(move |()| {
            driver.services.cut_key.release();
        })
    };
    use_keys((*on_key).clone(), on_leave);

    use_file_drop(on_intent.reform(|file| Intent::CheckFile { file, options: CheckOptions::default() }));
    let glossary = {
        let state = state.clone();
        let system = state.view.as_ref().map(|view| view.run.system.clone());
        use_memo((system, state.catalog.as_ref().map(Rc::as_ptr)), move |_| Glossary::of(&state))
    };
    let has_view = state.view.is_some();
    let projected = state.is_presenting && has_view;
    {
        let driver = driver.clone();
        use_effect_with(projected, move |&projected| driver.set_future_hidden(projected));
    }
    let view = use_memo((state.view.clone(), projected), |(view, projected)| match view {
        Some(view) if *projected => Some(without_future(view)),
        view => view.clone(),
    });
    let view = (*view).clone();
    let shows_recording = state.shows_recording();
    use_recording(&driver, shows_recording, &on_intent);
    let class = match (projected, state.drawer) {
        (true, _) => "app presenting",
        _ if shows_recording => "app with-drawer with-recording",
        (false, Some(_)) => "app with-drawer",
        (false, None) => "app",
    };
    let time_controls = TimeControls { speed: state.speed, scale: state.scale, cursors: state.cursors };
    html! {
        <ContextProvider<Glossary> context={(*glossary).clone()}>
        <div {class}>
            { top_bar(strings, view.as_ref(), state.tool, is_narrow, &on_intent) }
            <Stage driver={driver.clone()} view={view.clone()} label_version={driver.label_version()} selection={state.selection} is_playing={state.is_playing}
                speed={state.speed} {strings} {is_narrow} is_starting={state.worker_status == WorkerStatus::Starting} first_picture={(!has_view).then(|| props.first_picture.clone())} tool={state.tool}
                arrangement={state.arrangement.clone()} hint={state.hint().filter(|_| !projected)} has_previous_run={state.has_previous_run} {projected} on_intent={on_intent.clone()} />
            if let (true, Some(view)) = (projected, &view) {
                { projector_panels(&driver, &state, view, &on_intent) }
            } else {
                if let Some(drawer_view) = state.drawer {
                    { drawer(&driver, &state, view.as_ref(), drawer_view, &on_intent) }
                }
                <SidePanel {strings} view={view.clone()} selection={state.selection} operation_trace={driver.operation_trace()} why={state.why.clone()} what_ifs={state.what_ifs.clone()} is_playing={state.is_playing} hint={state.hint()} intro={scenario_description(state.catalog.as_ref(), view.as_ref())} {is_narrow} on_intent={on_intent.clone()} />
                { dock(&driver, &state, is_narrow, &on_intent) }
            }
            <Overlay {strings} panel={state.panel.clone()} presentation={state.presentation.clone()} incident_title={state.incident_title.clone()} catalog={state.catalog.clone()} view={view.clone()}
                diagnostic={state.field_error.clone()} {time_controls} drawer={state.drawer} {is_narrow} on_intent={on_intent.clone()} />
            { toast(strings, state.notice.as_ref(), state.worker_status, &on_intent) }
            <Tooltip />
            <p class="dropping" aria-hidden="true"><b>{ strings.drop_here }</b><span>{ strings.drop_kinds }</span></p>
            <LiveRegion {strings} view={view.filter(|_| !shows_recording)} is_playing={state.is_playing} />
        </div>
        </ContextProvider<Glossary>>
    }
}
