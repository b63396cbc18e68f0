//! The dock of both runs: a slim timeline with a lane for each or, with Details, all playback controls and tracks.

use std::rc::Rc;

use yew::{AttrValue, Callback, Html, html};

use super::controller::Controller;
use super::timeline::{Timeline, merge_timelines};
use super::toolbars::{exit_button, playback_controls};
use crate::model::intent::Intent;
use crate::ui::panels::basic_playback_controls;
use crate::ui::panels::tracks::SlimTimeline;
use crate::ui::stage_view::Clock;

pub fn dock(controller: &Controller, names: &[AttrValue; 2], is_narrow: bool, on_intent: &Callback<Intent>) -> Html {
    let state = controller.state();
    let strings = state.strings;
    let driver = &controller.panes[0].driver;
    let views = state.view.clone().zip(controller.panes[1].state.view.clone());

    if state.shows_details {
        return html! {
            <footer class="dock">
                { playback_controls(strings, controller, is_narrow, on_intent) }
                if let Some((left, right)) = views {
                    <Timeline
                        {strings}
                        driver={driver.clone()}
                        views={[left, right]}
                        names={names.clone()}
                        scale={state.scale}
                        on_intent={on_intent.clone()}
                    />
                }
            </footer>
        };
    }

    html! {
        <footer class="slim-dock">
            { basic_playback_controls(state, on_intent) }
            if let Some((left, right)) = views {
                <div class="lane-names" aria-hidden="true"><span>{ &names[0] }</span><span>{ &names[1] }</span></div>
                <SlimTimeline
                    {strings}
                    driver={driver.clone()}
                    view={left.clone()}
                    beside={Some((right.clone(), Rc::new(merge_timelines(&left.timeline, &right.timeline))))}
                    scale={state.scale}
                    loop_range={state.loop_range}
                    on_intent={on_intent.clone()}
                />
            }
            <Clock driver={driver.clone()} speed={state.speed} {strings} is_precise=false />
            if state.is_presenting { { exit_button(strings, on_intent) } }
        </footer>
    }
}
