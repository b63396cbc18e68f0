//! The web UI, written with Yew. It displays the views that a worker computes and turns user input into requests.
//!
//! Data flows in one direction:
//!
//! 1. A click or key press becomes an `Intent` (module `intent`).
//! 2. Its handler updates the `AppState` (module `state`) or calls the `Driver` (module `driver`).
//! 3. The driver sends requests to its worker (module `workers`) and paints each reply on the [`stage`].
//! 4. The driver emits a `DriverEvent`, which updates the state, and Yew renders the `panels` from it.
//!
//! `trace_cache` holds the fetched part of the trace, `app_services` the background workers, [`strings`] every UI text,
//! and `browser` the wrappers of browser APIs.
//!
//! # Invariants
//!
//! - The page runs no simulation and names no protocol. It draws any system from its frames.
//! - Anything that changes on every animation frame (the canvas, the clock, the playhead) bypasses the virtual DOM.
//! - The worker owns the run. The page keeps its script, so a new worker can resume if one dies.

mod animation;
mod app;
mod app_services;
mod assess;
mod axis;
mod board;
mod browser;
mod cut_key;
mod driver;
mod driver_events;
mod driver_sync;
mod export;
pub mod figure;
mod frame_times;
mod hooks;
mod import;
mod incident_report;
mod intent;
mod learn;
mod learn_link;
mod live;
mod manual;
mod panels;
mod presentation;
mod projector;
mod recording;
mod side_by_side;
pub mod stage;
mod state;
pub mod strings;
mod tint;
mod trace_cache;
mod workers;

pub use learn::{check_figure, check_views};

/// Mounts the manual, the side-by-side page or the main page, depending on the URL. The static picture from index.html
/// stays until the first frame arrives.
pub fn start() {
    browser::theme::set_projector(false);
    let document = gloo::utils::document();
    let Some(root) = document.get_element_by_id("page") else { return };
    let first_picture =
        document.get_element_by_id("first").map_or_else(String::new, |first_picture| first_picture.outer_html());
    root.set_inner_html("");
    if let Some(name) = manual::requested_page() {
        wasm_bindgen_futures::spawn_local(manual::show(root, name));
    } else if browser::fragment::side_by_side().is_some() {
        yew::Renderer::<side_by_side::SideBySideApp>::with_root(root).render();
    } else {
        yew::Renderer::<app::App>::with_root_and_props(root, app::AppProps { first_picture: first_picture.into() })
            .render();
    }
}
