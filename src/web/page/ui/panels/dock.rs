//! The dock at the bottom of the page: the playback controls and the timeline.

use std::rc::Rc;

use yew::{Callback, Html, html};

use super::playback_controls::playback_controls;
use super::tracks::Tracks;
use crate::model::intent::Intent;
use crate::model::state::AppState;
use crate::runtime::driver::Driver;

pub fn dock(driver: &Rc<Driver>, state: &AppState, is_narrow: bool, on_intent: &Callback<Intent>) -> Html {
    let AppState { strings, view, scale, cursors, selected_fault, .. } = state;
    // The counts between the cursors come from the trace, which loads in chunks.
    let trace_version = cursors.map_or(0, |_| driver.trace().version());
    html! {
        <footer class="dock">
            { playback_controls(state, is_narrow, on_intent) }
            if let Some(view) = view {
                <Tracks driver={driver.clone()} strings={*strings} view={view.clone()} scale={*scale} cursors={*cursors} fault={*selected_fault} {trace_version} {is_narrow} on_intent={on_intent.clone()} />
            }
        </footer>
    }
}
