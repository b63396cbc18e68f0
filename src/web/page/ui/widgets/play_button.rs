//! Play and Pause. After playback has stopped by itself, the button says why and offers to continue.

use ui_strings::string_table;
use yew::{Callback, Html, classes, html};

use super::icons::{Icon, icon};
use crate::model::intent::Intent;
use crate::model::playback::StopReason;
use crate::model::state::AppState;

string_table! {
    pub struct PlayStrings {
        continue_playing: "Continue", "继续播放";
        violation: "Invariant violated", "不变量被违反";
        scenario_end: "End of the scenario", "场景已结束";
    }
}

pub fn play_button(state: &AppState, on_intent: &Callback<Intent>) -> Html {
    let own = PlayStrings::of(state.strings);
    let (symbol, label) = match (state.is_playing, state.stop_reason) {
        (true, _) => (Icon::Pause, state.strings.pause),
        (false, Some(_)) => (Icon::Play, own.continue_playing),
        (false, None) => (Icon::Play, state.strings.play),
    };
    let reason = match state.stop_reason {
        Some(StopReason::Violation) => Some(own.violation),
        Some(StopReason::ScenarioEnd) => Some(own.scenario_end),
        Some(StopReason::Interruption) | None => None,
    };

    html! {
        <button
            class={classes!("play-button", state.stop_reason.map(|_| "continue"))}
            aria-label={label}
            aria-description={reason}
            title={format!("{label} (Space)")}
            onclick={Intent::PlayPause.on_click(on_intent)}
        >
            { icon(symbol) }
            if state.stop_reason.is_some() { <span data-reason={reason}>{ label }</span> }
        </button>
    }
}
