//! The main page's link to the course, which is a page of its own.

use ui_strings::Strings;
use yew::{Html, html};

const ADDRESS: &str = "learn.html";
const BOOK_ICON: &str =
    "M8 4.4C6.6 3.3 4.6 3 2 3.2v9c2.6-.2 4.6.1 6 1.2 1.4-1.1 3.4-1.4 6-1.2v-9c-2.6-.2-4.6.1-6 1.2v9";

/// `class` is the style of a button.
pub fn learn_link(strings: &Strings, class: &'static str) -> Html {
    html! {
        <a {class} href={ADDRESS}>
            <svg class="icon" width="16" height="16" viewBox="0 0 16 16" aria-hidden="true"><path d={BOOK_ICON} /></svg>
            { strings.learn }
        </a>
    }
}
