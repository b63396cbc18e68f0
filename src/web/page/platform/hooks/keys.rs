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
                let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
                let in_field = target
                    .is_some_and(|element| matches!(element.tag_name().as_str(), "INPUT" | "TEXTAREA" | "SELECT"));
                let is_shortcut = !in_field || event.key() == "Escape";
                if is_shortcut && on_key.emit(event.clone()) {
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
