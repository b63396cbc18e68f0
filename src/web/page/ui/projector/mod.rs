//! The layout in presentation mode: the default level in large type, with a timeline that hides the future. Details adds
//! a side panel with one view.

mod controls;
mod side;

use std::rc::Rc;

use yew::{Callback, Html, html};

use self::controls::controls;
use self::side::side_panel;
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::model::state::AppState;
use crate::runtime::driver::Driver;
use crate::ui::panels::story::story_caption;
use crate::ui::panels::tracks::SlimTimeline;
use crate::ui::panels::{Caption, finished_lesson, why_panel};
use crate::ui::stage_view::Clock;
use crate::ui::widgets::glossary_text::with_code;

/// Everything below and beside the stage. `view` has no future events.
pub fn projector_panels(
    driver: &Rc<Driver>,
    state: &AppState,
    view: &SharedView,
    on_intent: &Callback<Intent>,
) -> Html {
    let strings = state.strings;
    html! {
        <>
            if state.shows_details {
                { side_panel(driver, state, view, on_intent) }
            } else if let Some(why) = &state.why {
                <aside class="stage-card">{ why_panel(strings, why, view, state.selection, on_intent) }</aside>
            }
            <section class="projector-caption" aria-label={strings.recent_events}>
                <h1 class="visually-hidden">{ "Netsplit" }</h1>
                if let Some(lesson) = finished_lesson(view).filter(|lesson| !lesson.conclusion.is_empty()) {
                    <p class="stage-caption conclusion"><span>{ with_code(&lesson.conclusion) }</span></p>
                } else if let Some(story) = story_caption(strings, view, on_intent) {
                    { story }
                } else {
                    <Caption view={view.clone()} is_playing={state.is_playing} />
                }
            </section>
            <footer class="projector-dock">
                <SlimTimeline
                    driver={driver.clone()}
                    {strings}
                    view={view.clone()}
                    scale={state.scale}
                    loop_range={state.loop_range}
                    on_intent={on_intent.clone()}
                />
                <Clock driver={driver.clone()} speed={state.speed} {strings} is_precise={state.shows_details} />
                { controls(state, on_intent) }
            </footer>
        </>
    }
}
