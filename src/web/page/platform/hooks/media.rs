use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::MediaQueryListEvent;
use yew::{hook, use_effect_with, use_state_eq};

use crate::platform::theme::media_query;

/// Returns whether a media query matches, and re-renders when that changes.
#[hook]
pub fn use_media_query(media: &'static str) -> bool {
    let is_match = use_state_eq(|| media_query(media).is_some_and(|list| list.matches()));
    let setter = is_match.setter();
    use_effect_with(media, move |media| {
        let list = media_query(media);
        let on_change = Closure::<dyn FnMut(MediaQueryListEvent)>::new(move |event: MediaQueryListEvent| {
            setter.set(event.matches());
        });
        if let Some(list) = &list {
            let _ = list.add_event_listener_with_callback("change", on_change.as_ref().unchecked_ref());
        }
        move || {
            if let Some(list) = list {
                let _ = list.remove_event_listener_with_callback("change", on_change.as_ref().unchecked_ref());
            }
            drop(on_change);
        }
    });
    *is_match
}
