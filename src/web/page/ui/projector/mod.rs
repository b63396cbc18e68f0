//! The layout in presentation mode: a large stage, one view, a caption, and a timeline that hides the future.

mod controls;
mod side;
mod timeline;

use std::rc::Rc;

use yew::{Callback, Html, html};

use self::controls::controls;
use self::side::side_panel;
use self::timeline::Timeline;
use crate::model::caption::current_caption;
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::model::state::AppState;
use crate::runtime::driver::Driver;
use crate::ui::panels::finished_lesson;
use crate::ui::widgets::glossary_text::with_code;

/// Everything except the stage.
pub fn projector_panels(
    driver: &Rc<Driver>,
    state: &AppState,
    view: &SharedView,
    on_intent: &Callback<Intent>,
) -> Html {
    let strings = state.strings;
    let caption = match finished_lesson(view).filter(|lesson| !lesson.conclusion.is_empty()) {
        Some(lesson) => html! { <span class="conclusion">{ with_code(&lesson.conclusion) }</span> },
        None => html! { <span>{ with_code(current_caption(view)) }</span> },
    };
    html! {
        <>
            { side_panel(driver, state, view, on_intent) }
            <section class="projector-caption" aria-label={strings.recent_events}><h1 class="visually-hidden">{ "Netsplit" }</h1>{ caption }</section>
            <footer class="projector-dock">
                <Timeline driver={driver.clone()} {strings} view={view.clone()} scale={state.scale} loop_range={state.loop_range} on_intent={on_intent.clone()} />
                { controls(state, on_intent) }
            </footer>
        </>
    }
}
