use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::{hook, use_effect, use_effect_with, use_memo};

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

/// Keeps the focus on an action, or on its opposite, when the actions inside `container` change their order. Opposite
/// actions share a shortcut.
#[hook]
pub fn use_action_focus(container: &'static str) {
    let shortcut = focused_element()
        .filter(|button| button.matches(&format!("{container} .action-button")).unwrap_or(false))
        .and_then(|button| button.query_selector("kbd").ok()??.get_attribute("data-key"));
    use_effect(move || {
        let button = shortcut.and_then(|key| {
            let selector = format!("{container} .action-button:has([data-key='{key}'])");
            if focused_element().is_some_and(|focused| focused.matches(&selector).unwrap_or(false)) {
                return None;
            }
            gloo::utils::document().query_selector(&selector).ok()??.dyn_into::<HtmlElement>().ok()
        });
        if let Some(button) = button {
            let _ = button.focus();
        }
    });
}
