//! The dock at the bottom of the page: a slim timeline or, with Details, all playback controls and tracks.

use std::rc::Rc;

use yew::{Callback, Html, html};

use super::playback_controls::{basic_playback_controls, playback_controls};
use super::tracks::{SlimTimeline, Tracks};
use crate::model::intent::Intent;
use crate::model::state::AppState;
use crate::runtime::driver::Driver;
use crate::ui::stage_view::Clock;

pub fn dock(driver: &Rc<Driver>, state: &AppState, is_narrow: bool, on_intent: &Callback<Intent>) -> Html {
    let AppState { strings, view, scale, cursors, selected_fault, .. } = state;
    if !state.shows_details {
        return html! {
            <footer class="slim-dock">
                { basic_playback_controls(state, on_intent) }
                if let Some(view) = view {
                    <SlimTimeline
                        driver={driver.clone()}
                        strings={*strings}
                        view={view.clone()}
                        scale={*scale}
                        loop_range={state.loop_range}
                        on_intent={on_intent.clone()}
                    />
                }
                <Clock driver={driver.clone()} speed={state.speed} strings={*strings} is_precise=false />
            </footer>
        };
    }
    // The counts between the cursors come from the trace, which loads in chunks.
    let trace_version = cursors.map_or(0, |_| driver.trace().version());
    html! {
        <footer class="dock">
            { playback_controls(state, is_narrow, on_intent) }
            if let Some(view) = view {
                <Tracks
                    driver={driver.clone()}
                    strings={*strings}
                    view={view.clone()}
                    scale={*scale}
                    cursors={*cursors}
                    fault={*selected_fault}
                    {trace_version}
                    {is_narrow}
                    on_intent={on_intent.clone()}
                />
            }
        </footer>
    }
}
