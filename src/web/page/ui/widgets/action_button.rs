//! An action as a button. A disabled action gives its reason.

use worker_api::frame::NodeAction;
use yew::{Callback, Html, html};

use crate::model::actions;
use crate::model::intent::Intent;
use crate::ui::widgets::icons::{Icon, icon};

/// The button is keyed by `index`, so it keeps the focus when its action is replaced by the opposite one.
pub fn action_button(index: usize, action: &NodeAction, on_intent: &Callback<Intent>) -> Html {
    let disabled_reason = &action.disabled_reason;
    // With `aria-disabled` instead of `disabled` the button can still be focused and pressed, to learn the reason.
    let on_click = Intent::for_action(action).on_click(on_intent);
    // Naming the node distinguishes this button from the playback control "Pause".
    let label = (actions::command(action) == "pause" && !action.command.contains('\n'))
        .then(|| action.command.replacen("pause", &action.label, 1));
    let disabled_reason = disabled_reason.as_ref().map(ToString::to_string);
    let title = disabled_reason.clone().unwrap_or_else(|| action.command.clone());
    html! {
        <button
            key={index}
            class="action-button"
            onclick={on_click}
            {title}
            aria-label={label}
            aria-disabled={disabled_reason.is_some().then_some("true")}
            aria-description={disabled_reason}
            data-line={action.command.clone()}
        >
            { icon(Icon::for_action(action)) }
            <span>{ action.label.as_str() }</span>
            if let Some(key) = actions::key(action) { <kbd aria-hidden="true" data-key={key}></kbd> }
        </button>
    }
}
