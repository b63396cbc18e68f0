//! Buttons for the presenter's keyboard shortcuts, in a corner of the timeline.

use yew::{Callback, Html, html};

use crate::model::intent::{Intent, PresentationCommand};
use crate::model::keyboard::clicker_intent;
use crate::model::state::AppState;
use crate::ui::widgets::icons::{Icon, icon};
use crate::ui::widgets::play_button::play_button;

pub fn controls(state: &AppState, on_intent: &Callback<Intent>) -> Html {
    let strings = state.strings;
    let button = |symbol: Icon, label: &'static str, keys: &'static str, intent: Intent| {
        html! {
            <button aria-label={label} title={format!("{label} ({keys})")} onclick={intent.clone().on_click(on_intent)}>
                { icon(symbol) }
            </button>
        }
    };
    let loop_pressed = if state.loop_range.is_some_and(|span| span.to.is_some()) { "true" } else { "false" };
    html! {
        <div class="projector-controls" role="toolbar" aria-label={strings.present}>
            if state.presentation_step.is_some() {
                { button(Icon::Pencil, strings.notes_window, "", Intent::Presentation(PresentationCommand::OpenNotes)) }
            }
            { button(Icon::MarkBack, strings.previous_step, "PageUp", clicker_intent(state, false)) }
            { play_button(state, on_intent) }
            { button(Icon::MarkForward, strings.next_step, "PageDown", clicker_intent(state, true)) }
            { button(Icon::Start, strings.restart_scenario, "R", Intent::ResetScene) }
            <button
                aria-pressed={loop_pressed}
                aria-label={strings.loop_range}
                title={format!("{} (L)", strings.loop_range)}
                onclick={Intent::CycleLoop.on_click(on_intent)}
            >
                { icon(Icon::Loop) }
            </button>
            { button(Icon::Qr, strings.qr, "Q", Intent::ShowQrCode) }
            { button(Icon::Cross, strings.exit_presentation, "Esc", Intent::TogglePresenting) }
        </div>
    }
}
