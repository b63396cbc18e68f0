//! The hooks that connect the root component to the driver and the browser.

use std::rc::Rc;

use gloo::events::EventListener;
use stage::paint::RenderOptions;
use ui_strings::Strings;
use wasm_bindgen_futures::spawn_local;
use yew::{Callback, UseReducerHandle, hook, use_effect_with, use_memo, use_mut_ref};

use crate::model::intent::Intent;
use crate::model::state::{AppState, StateAction, WorkerStatus};
use crate::platform::animation::AnimationLoop;
use crate::platform::hooks::use_media_query;
use crate::platform::{site, theme};
use crate::runtime::driver::Driver;
use crate::runtime::services::AppServices;
use crate::runtime::{driver_events, menu, presenting};
use crate::ui::panels::scroll_to_open_tab;

/// Creates the driver and its services on the first render, and routes their events to `state`.
#[hook]
pub fn use_driver(state: &UseReducerHandle<AppState>) -> Rc<Driver> {
    let strings = state.strings;
    let latest_strings = use_mut_ref(|| strings);
    *latest_strings.borrow_mut() = strings;
    let dispatch = state.dispatcher();
    let driver = use_memo((), move |()| {
        let services = {
            let dispatch = dispatch.clone();
            AppServices::new(strings, move |progress| {
                dispatch.dispatch(StateAction::SetFuzzProgress(Rc::new(progress)))
            })
        };
        Driver::new(services, RenderOptions::new(strings), move |driver, event| {
            driver_events::handle_event(driver, &dispatch, *latest_strings.borrow(), event)
        })
    });
    (*driver).clone()
}

/// Sets the document's initial language, runs the animation loop, and saves the run when the page is hidden.
#[hook]
pub fn use_animation(driver: &Rc<Driver>, strings: &'static Strings) {
    let driver = driver.clone();
    use_effect_with((), move |()| {
        theme::set_language(strings);
        let animated = driver.clone();
        let animation = AnimationLoop::start(move |now, elapsed_ms| animated.on_frame(now, elapsed_ms));
        let save_on_hide = EventListener::new(&gloo::utils::window(), "pagehide", move |_| driver.save_run());
        move || drop((animation, save_on_hide))
    });
}

/// Loads the menu of systems and scenarios in the current language.
#[hook]
pub fn use_catalog(state: &UseReducerHandle<AppState>) {
    let dispatch = state.dispatcher();
    // On a slow connection, downloading the menu would delay the first scenario.
    let is_starting = state.worker_status == WorkerStatus::Starting && state.panel.is_none() && state.catalog.is_none();
    let is_due = !is_starting || site::published_folder().is_none();
    use_effect_with((state.strings, is_due), move |&(strings, is_due)| {
        let language = strings.language_tag;
        spawn_local(async move {
            if is_due && let Some(systems) = menu::fetch(language).await {
                dispatch.dispatch(StateAction::SetCatalog(Rc::new(systems)));
            }
        });
    });
}

/// Applies the theme whenever the system's preference or the projector mode changes.
#[hook]
pub fn use_theme(driver: &Rc<Driver>, is_presenting: bool) {
    let is_dark = use_media_query("(prefers-color-scheme: dark)");
    let driver = driver.clone();
    use_effect_with((is_dark, is_presenting), move |&(_, is_presenting)| {
        theme::set_projector(is_presenting);
        driver.reload_theme();
    });
}

/// Passes the open drawer view, the measuring cursors, the loop range and the level of detail to the driver.
#[hook]
pub fn use_timeline_sync(driver: &Rc<Driver>, state: &AppState) {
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
    {
        let driver = driver.clone();
        use_effect_with(!state.shows_details || state.is_presenting, move |&is_telling| driver.set_telling(is_telling));
    }
}

/// Stops the query of a "Why?" answer that the run has outdated.
#[hook]
pub fn use_why_cancellation(driver: &Rc<Driver>, state: &AppState) {
    let driver = driver.clone();
    use_effect_with(state.why.is_some(), move |&is_open| {
        if !is_open {
            driver.services.why_runner.stop();
        }
    });
}

/// Downloads the incident report once its screenshots have been captured.
#[hook]
pub fn use_incident_download(driver: &Rc<Driver>, state: &UseReducerHandle<AppState>) {
    let (driver, state) = (driver.clone(), state.clone());
    use_effect_with(state.screenshots.clone(), move |screenshots| {
        if let (Some(screenshots), Some(palette)) = (screenshots, driver.palette()) {
            presenting::download_incident(&state, &palette.background, screenshots);
            state.dispatcher().dispatch(StateAction::SetScreenshots(None));
        }
    });
}

/// Opens the first run, and follows the browser's history afterwards.
#[hook]
pub fn use_navigation(driver: &Rc<Driver>, on_intent: &Callback<Intent>) {
    let (driver, on_intent) = (driver.clone(), on_intent.clone());
    use_effect_with((), move |()| {
        driver_events::open_initial(driver.clone(), on_intent);
        let listen = |event: &'static str| {
            let driver = driver.clone();
            EventListener::new(&gloo::utils::window(), event, move |_| driver.on_history_change())
        };
        // Some browsers fire only `hashchange` for a URL that was typed in.
        let listeners = ["popstate", "hashchange"].map(listen);
        move || drop(listeners)
    });
}
