//! The page: what is seen of a run and how one acts in it. It knows the lab's frames and no protocol.
//!
//! In reading order: `state` (what the chrome knows), `intent` (what a person wants), `driver` (a run on the
//! screen, with its clock and picture), `desk` (what belongs to no run), `animation` (its frames), `workers` (who is asked), `trail` (the trace, and what can be read from it), `stage` (the picture), `panels`
//! (the chrome around it), `present` (the same for a projector), `recording` (a recorded history on the whole page); `incident` and
//! `lecture` are what is made of runs, `pair` shows two of them. `words` has all texts, `browser` what the page has of it.

mod animation;
mod app;
mod axis;
mod browser;
mod desk;
mod driver;
mod frame_times;
mod hooks;
mod incident;
mod intent;
mod knife;
mod lecture;
mod manual;
mod pair;
mod panels;
mod present;
mod recording;
mod reports;
mod seat;
pub mod stage;
mod state;
mod tint;
mod trail;
pub mod words;
mod workers;

/// Replaces what index.html shows; its picture stays until there is a better one.
pub fn start() {
    browser::theme::project(false);
    let document = gloo::utils::document();
    let Some(place) = document.get_element_by_id("page") else { return };
    let first = document.get_element_by_id("first").map_or_else(String::new, |first| first.outer_html());
    place.set_inner_html("");
    if let Some(name) = manual::requested() {
        wasm_bindgen_futures::spawn_local(manual::show(place, name));
    } else if browser::fragment::both().is_some() {
        yew::Renderer::<pair::Pair>::with_root(place).render();
    } else {
        yew::Renderer::<app::App>::with_root_and_props(place, app::AppProps { first: first.into() }).render();
    }
}
