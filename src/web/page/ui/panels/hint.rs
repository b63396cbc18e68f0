//! A hint of the introductory tour. The stage rings its target.

use stage::selection::node_name;
use ui_strings::{Strings, fill, string_table};
use worker_api::frame::Frame;
use yew::{Callback, Html, html};

use crate::model::intent::Intent;
use crate::model::panel::Panel;
use crate::model::tour::Hint;

string_table! {
    struct HintStrings {
        invitation: "This cluster is simulated. Try to break it.", "这是一个模拟集群，试着弄坏它。";
        crash_leader: "Crash the leader", "让 Leader 崩溃";
    }
}

pub fn hint_pill(strings: &'static Strings, frame: &Frame, hint: Hint, on_intent: &Callback<Intent>) -> Html {
    let own = HintStrings::of(strings);
    let name = |id| node_name(frame, id);
    let (text, action) = match hint {
        Hint::Crash { node } => {
            (own.invitation.to_owned(), Some((own.crash_leader, Intent::RunCommand(format!("crash {}", name(node))))))
        }
        Hint::Cut { a, b } => (fill(strings.hint_cut, &[&name(a), &name(b)]), None),
        Hint::Heal { node } => (fill(strings.hint_heal, &[&name(node), &strings.heal_all]), None),
        Hint::Closing => (strings.tour_over.to_owned(), Some((strings.scenarios, Intent::TogglePanel(Panel::Menu)))),
    };
    html! {
        <div class="hint" role="note">
            <span>{ text }</span>
            if let Some((label, intent)) = action { <button class="button-primary" onclick={intent.on_click(on_intent)}>{ label }</button> }
            <button class="button-plain" onclick={Intent::SkipTour.on_click(on_intent)}>{ if hint == Hint::Closing { strings.close } else { strings.skip } }</button>
        </div>
    }
}
