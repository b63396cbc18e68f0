//! An action as a button. A disabled action gives its reason.

use worker_api::frame::NodeAction;
use yew::{Callback, Html, html};

use crate::model::actions;
use crate::model::intent::Intent;
use crate::ui::widgets::icons::icon;

/// The button is keyed by `index`, so it keeps the focus when its action is replaced by the opposite one.
pub fn action_button(index: usize, action: &NodeAction, on_intent: &Callback<Intent>) -> Html {
    let line = action.command.clone();
    let disabled_reason = action.disabled_reason.clone();
    // `aria-disabled` instead of `disabled` keeps the button focusable, so a screen reader can read the reason.
    let on_click = {
        let (on_intent, is_allowed) = (on_intent.clone(), disabled_reason.is_none());
        Callback::from(move |_| {
            if is_allowed {
                on_intent.emit(Intent::RunCommand(line.clone()));
            }
        })
    };
    // Naming the node distinguishes this button from the playback control "Pause".
    let label = (actions::command(action) == "pause" && !action.command.contains('\n'))
        .then(|| action.command.replacen("pause", &action.label, 1));
    let disabled_reason = disabled_reason.as_ref().map(ToString::to_string);
    let title = disabled_reason.clone().unwrap_or_else(|| action.command.clone());
    html! {
        <button key={index} class="action-button" onclick={on_click} {title} aria-label={label} aria-disabled={disabled_reason.is_some().then_some("true")}
            aria-description={disabled_reason} data-line={action.command.clone()}>
            { icon(actions::icon(action)) }<span>{ action.label.as_str() }</span>
            if let Some(key) = actions::key(action) { <kbd aria-hidden="true" data-key={key}></kbd> }
        </button>
    }
}
