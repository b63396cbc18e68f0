//! A verb as a button; one that cannot be done now says why.

use worker_api::frame::NodeAction;
use yew::{Callback, Html, html};

use super::icon;
use crate::intent::Intent;
use crate::intent::verbs;

/// Known by its place: a verb that gives way to its opposite is the same button, and keeps the focus.
pub fn verb_button(place: usize, verb: &NodeAction, on: &Callback<Intent>) -> Html {
    let line = verb.command.clone();
    let refused = verb.disabled_reason.clone();
    // Not `disabled`: such a button could not be reached to hear why.
    let act = {
        let (on, allowed) = (on.clone(), refused.is_none());
        Callback::from(move |_| {
            if allowed {
                on.emit(Intent::Act(line.clone()));
            }
        })
    };
    // A process is paused here, and not the clock, whose button has the same word.
    let label = (verbs::command(verb) == "pause" && !verb.command.contains('\n'))
        .then(|| verb.command.replacen("pause", &verb.label, 1));
    let refused = refused.as_ref().map(ToString::to_string);
    let title = refused.clone().unwrap_or_else(|| verb.command.clone());
    html! {
        <button key={place} class="verb" onclick={act} {title} aria-label={label} aria-disabled={refused.is_some().then_some("true")}
            aria-description={refused} data-line={verb.command.clone()}>
            { icon(verbs::icon(verb)) }<span>{ verb.label.as_str() }</span>
            if let Some(key) = verbs::key(verb) { <kbd aria-hidden="true" data-key={key}></kbd> }
        </button>
    }
}
