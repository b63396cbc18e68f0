use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::{hook, use_effect_with, use_memo};

/// Returns the focused element, unless that is the body.
pub fn focused_element() -> Option<HtmlElement> {
    let element = gloo::utils::document().active_element().filter(|element| element.tag_name() != "BODY");
    element.and_then(|element| element.dyn_into().ok())
}

/// Restores the keyboard focus when something closes and takes the focus with it. Does nothing if it was opened with
/// the mouse.
#[hook]
pub fn use_focus_restore(is_open: bool) {
    // Read during rendering, because the focused element may be hidden afterwards.
    let before = use_memo(is_open, |&is_open| {
        focused_element().filter(|element| is_open && element.matches(":focus-visible").unwrap_or(false))
    });
    use_effect_with(is_open, move |_| {
        move || {
            if let (Some(before), None) = (before.as_ref(), focused_element()) {
                let _ = before.focus();
            }
        }
    });
}
