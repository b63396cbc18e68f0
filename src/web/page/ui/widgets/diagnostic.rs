//! Shows an error in the user's input.

use ui_strings::{Strings, fill};
use worker_api::Diagnostic;
use yew::{Html, html};

/// The error's location, message and hint.
pub fn diagnostic_view(strings: &'static Strings, diagnostic: &Diagnostic) -> Html {
    html! {
        <div class="diagnostic" role="alert">
            if diagnostic.line > 0 || diagnostic.column > 0 {
                <b>{ fill(strings.line_column, &[&diagnostic.line.max(1), &diagnostic.column]) }</b>
            }
            <span>{ diagnostic.message.as_str() }</span>
            if !diagnostic.hint.is_empty() { <em>{ diagnostic.hint.as_str() }</em> }
        </div>
    }
}
