//! Hooks that connect the side-by-side page to the browser: startup, appearance, the URL, keys and dropped files.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::events::EventListener;
use wasm_bindgen_futures::spawn_local;
use web_sys::{File, KeyboardEvent};
use worker_api::RunSource;
use yew::{Callback, hook, use_effect_with, use_memo};

use super::controller::Controller;
use super::url;
use super::url::Route;
use crate::model::state::StateAction;
use crate::platform::animation::AnimationLoop;
use crate::platform::hooks::{use_focus_restore, use_keys, use_media_query};
use crate::platform::theme;
use crate::runtime::dropped_files::read_script;
use crate::runtime::menu;
use crate::ui::hooks::file_drop::use_file_drop;

/// The controller of the latest render, for callbacks that are created only once.
pub type LatestController = Rc<RefCell<Rc<Controller>>>;

/// Opens the initial runs and starts the animation loop. Two scenarios start playing at once.
#[hook]
pub fn use_startup(controller: &Rc<Controller>, route: &Rc<Route>) {
    let (controller, route) = (controller.clone(), route.clone());
    use_effect_with((), move |()| {
        theme::set_language(controller.state().strings);
        let sync = controller.sync.clone();
        if let Route::Runs(sources) = &*route {
            controller.open(sources);
            if sources.iter().all(|source| matches!(source, RunSource::Scenario { .. })) {
                sync.play_from_subject();
            }
        }
        let animation = AnimationLoop::start(move |now, elapsed_ms| sync.on_frame(now, elapsed_ms));
        let listeners = ["popstate", "hashchange"]
            .map(|event| EventListener::new(&gloo::utils::window(), event, |_| url::on_navigation()));
        move || drop((animation, listeners))
    });
}

/// Loads the catalog of systems in the current language.
#[hook]
pub fn use_catalog(controller: &Rc<Controller>) {
    let controller = controller.clone();
    use_effect_with(controller.state().strings, move |strings| {
        let language = strings.language_tag;
        spawn_local(async move {
            if let Some(catalog) = menu::fetch(language).await {
                let catalog = Rc::new(catalog);
                controller.dispatch_both(|| StateAction::SetCatalog(catalog.clone()));
            }
        });
    });
}

/// Follows the color scheme, the reduced-motion preference and presentation mode.
#[hook]
pub fn use_appearance(controller: &Rc<Controller>) {
    let is_dark = use_media_query("(prefers-color-scheme: dark)");
    let reduces_motion = use_media_query("(prefers-reduced-motion: reduce)");
    let is_presenting = controller.state().is_presenting;
    {
        let controller = controller.clone();
        use_effect_with((is_dark, is_presenting), move |_| {
            theme::set_projector(is_presenting);
            controller.panes.iter().for_each(|pane| pane.driver.reload_theme());
        });
    }
    let sync = controller.sync.clone();
    use_effect_with(reduces_motion, move |_| sync.set_reduced_motion(reduces_motion));
    use_focus_restore(is_presenting);
}

/// Keeps the URL current while both runs are paused, so that reloading or sharing it restores them.
#[hook]
pub fn use_url_updates(controller: &Rc<Controller>, is_table: bool) {
    let panes = &controller.panes;
    let is_paused = !controller.sync.is_playing() && panes.iter().all(|pane| pane.state.view.is_some());
    let positions = panes.each_ref().map(|pane| pane.state.view.as_ref().map(|view| view.frame.at));
    let scripts = panes.each_ref().map(|pane| pane.state.script.clone());
    let controller = controller.clone();
    use_effect_with((is_paused, positions, scripts, is_table), move |_| {
        if is_table {
            url::set_partition();
        } else if is_paused {
            controller.update_url();
        }
    });
}

/// Handles keyboard shortcuts and dropped files.
#[hook]
pub fn use_global_input(latest: &LatestController) {
    {
        let latest = latest.clone();
        use_file_drop(Callback::from(move |file: File| {
            let latest = latest.clone();
            spawn_local(async move {
                if let Some(script) = read_script(&file).await {
                    let controller = latest.borrow().clone();
                    controller.open_dropped(script);
                }
            });
        }));
    }
    let services = latest.borrow().services.clone();
    let latest = latest.clone();
    let on_key = use_memo((), move |()| {
        Callback::from(move |event: KeyboardEvent| {
            let controller = latest.borrow().clone();
            controller.on_key(&event)
        })
    });
    let on_blur = Callback::from(move |()| {
        services.cut_key.release();
    });
    use_keys((*on_key).clone(), on_blur);
}
