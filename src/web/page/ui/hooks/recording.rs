//! Keeps an imported history in step with the URL, and the run paused behind it.

use std::rc::Rc;

use gloo::events::EventListener;
use worker_api::recording_link;
use yew::{Callback, hook, use_effect_with};

use crate::model::intent::Intent;
use crate::platform::fragment;
use crate::runtime::driver::Driver;

/// Holds the run's clock while `is_shown`, and opens histories from links.
#[hook]
pub fn use_recording(driver: &Rc<Driver>, is_shown: bool, on_intent: &Callback<Intent>) {
    let clock = driver.clone();
    use_effect_with(is_shown, move |&is_shown| clock.set_suspended(is_shown));
    let on_intent = on_intent.clone();
    use_effect_with((), move |()| {
        let open = move || match fragment::current().filter(|fragment| recording_link::is_recording_link(fragment)) {
            Some(fragment) => on_intent.emit(Intent::OpenRecording(fragment)),
            None => on_intent.emit(Intent::CloseRecording),
        };
        if fragment::current().is_some_and(|fragment| recording_link::is_recording_link(&fragment)) {
            open();
        }
        let listener = EventListener::new(&gloo::utils::window(), "hashchange", move |_| open());
        move || drop(listener)
    });
}
