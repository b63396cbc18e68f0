//! A labelled on-off switch.

use web_sys::MouseEvent;
use yew::{Callback, Html, html};

pub fn switch(label: &'static str, tooltip: String, is_on: bool, on_click: Callback<MouseEvent>) -> Html {
    html! {
        <button
            class="switch"
            role="switch"
            aria-checked={if is_on { "true" } else { "false" }}
            title={tooltip}
            onclick={on_click}
        >
            <i aria-hidden="true"></i>
            <span>{ label }</span>
        </button>
    }
}
