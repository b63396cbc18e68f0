//! Turns the browser's key events into intents.

use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent};

use crate::model::intent::{DRAWER_SELECTOR, Intent};
use crate::model::keyboard::{KeyPress, cut_intent, intent_for};
use crate::model::state::AppState;
use crate::runtime::driver::Driver;

/// Handles a key-down or key-up event. Returns `None` to leave it to the browser, and `Some(None)` if it is consumed
/// without an intent, as when X is held for the cut tool.
pub fn handle_key(event: &KeyboardEvent, driver: &Driver, state: &AppState) -> Option<Option<Intent>> {
    let key = event.key();
    let is_release = event.type_() == "keyup";
    let (alt, shift) = (event.alt_key(), event.shift_key());
    let command = event.ctrl_key() || event.meta_key();
    if key.eq_ignore_ascii_case("x") && !alt && !command {
        if is_release {
            return Some(driver.services.cut_key.release().then(|| cut_intent(driver.hover(), state)).flatten());
        }
        driver.services.cut_key.press();
        return Some(None);
    }
    if is_release {
        return None;
    }
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let within = |selector| target.as_ref().is_some_and(|at| at.closest(selector).ok().flatten().is_some());
    if key.starts_with("Arrow") && !alt && !shift && target.as_ref().is_some_and(scrolls_sideways) {
        return None;
    }
    let (on_button, in_drawer, in_field) =
        (within("button:not(.hit-target), summary"), within(DRAWER_SELECTOR), within("input, textarea"));
    let press = KeyPress { key: &key, alt, shift, command, on_button, in_drawer, in_field, hover: driver.hover() };
    intent_for(&press, state).map(Some)
}

/// Whether an element scrolls horizontally, and so needs the arrow keys itself.
fn scrolls_sideways(element: &Element) -> bool {
    let overflow = || gloo::utils::window().get_computed_style(element).ok()??.get_property_value("overflow-x").ok();
    overflow().as_deref() == Some("auto") && element.scroll_width() > element.client_width()
}
