//! A hint of the introductory tour. The stage rings its target.

use stage::selection::node_name;
use ui_strings::{Strings, fill};
use worker_api::frame::Frame;
use yew::{Callback, Html, html};

use crate::model::intent::Intent;
use crate::model::tour::Hint;

pub fn hint_pill(strings: &'static Strings, frame: &Frame, hint: Hint, on_intent: &Callback<Intent>) -> Html {
    let name = |id| node_name(frame, id);
    let text = match hint {
        Hint::Cut { a, b } => fill(strings.hint_cut, &[&name(a), &name(b)]),
        Hint::Heal { node } => fill(strings.hint_heal, &[&name(node), &strings.heal_all]),
    };
    html! {
        <div class="hint" role="note">
            <span>{ text }</span>
            <button class="button-plain" onclick={Intent::SkipTour.on_click(on_intent)}>{ strings.skip }</button>
        </div>
    }
}
