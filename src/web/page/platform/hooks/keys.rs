use gloo::events::{EventListener, EventListenerOptions};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlButtonElement, KeyboardEvent, MouseEvent};
use yew::{Callback, hook, use_effect_with};

/// Listens for key-down and key-up events outside input fields, and for Escape everywhere. `on_key` returns true to
/// prevent the default action. `on_blur` fires when the window loses focus, after which no key-up will arrive.
#[hook]
pub fn use_keys(on_key: Callback<KeyboardEvent, bool>, on_blur: Callback<()>) {
    use_effect_with((), move |()| {
        let listener = EventListener::new(&gloo::utils::window(), "blur", move |_| on_blur.emit(()));
        move || drop(listener)
    });
    use_effect_with(on_key, |on_key| {
        let document = gloo::utils::document();
        let listen = |name: &'static str| {
            let on_key = on_key.clone();
            let options = EventListenerOptions::enable_prevent_default();
            EventListener::new_with_options(&document, name, options, move |event| {
                let Some(event) = event.dyn_ref::<KeyboardEvent>() else { return };
                if !belongs_to_field(event) && on_key.emit(event.clone()) {
                    event.prevent_default();
                }
            })
        };
        let listeners = (listen("keydown"), listen("keyup"));
        // Blur a button after a mouse click, so that Space toggles playback instead of pressing it again.
        let clicks = EventListener::new(&document, "click", |event| {
            let by_mouse = event.dyn_ref::<MouseEvent>().is_some_and(|event| event.detail() > 0);
            let focused = gloo::utils::document().active_element();
            let button = focused.and_then(|element| element.dyn_into::<HtmlButtonElement>().ok());
            if let (true, Some(button)) = (by_mouse, button) {
                let _ = button.blur();
            }
        });
        move || drop((listeners, clicks))
    });
}

/// Whether the focused field needs this key. A slider needs only those that move it.
fn belongs_to_field(event: &KeyboardEvent) -> bool {
    let Some(target) = event.target().and_then(|target| target.dyn_into::<Element>().ok()) else { return false };
    let key = event.key();
    if target.matches("input[type=range]") == Ok(true) {
        return ["Arrow", "Page", "Home", "End"].iter().any(|start| key.starts_with(start));
    }
    matches!(target.tag_name().as_str(), "INPUT" | "TEXTAREA" | "SELECT") && key != "Escape"
}
