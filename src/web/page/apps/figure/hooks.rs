//! Connects a figure to the browser: visibility, animation frames and keys.

use std::cell::RefCell;
use std::rc::Rc;

use js_sys::Array;
use ui_strings::Strings;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{Element, HtmlElement, IntersectionObserver, IntersectionObserverEntry, KeyboardEvent};
use yew::{NodeRef, hook, use_effect_with, use_state_eq};

use super::controller::Controller;
use crate::model::intent::Intent;
use crate::model::keyboard::{KeyPress, cut_intent, intent_for};
use crate::model::state::AppState;
use crate::platform::animation::AnimationLoop;
use crate::runtime::driver::Driver;
use crate::runtime::services::AppServices;

thread_local! {
    static SERVICES: RefCell<Option<(&'static Strings, Rc<AppServices>)>> = const { RefCell::new(None) };
}

/// Returns the services of all figures in this document, so that each translation table is loaded once.
pub fn shared_services(strings: &'static Strings) -> Rc<AppServices> {
    SERVICES.with_borrow_mut(|shared| match shared {
        Some((language, services)) if *language == strings => services.clone(),
        _ => shared.insert((strings, AppServices::new(strings, drop))).1.clone(),
    })
}

/// Runs the controller on each animation frame while `node` is on screen. That also works inside another site's frame.
#[hook]
pub fn use_visible_animation(node: &NodeRef, controller: &Rc<Controller>) {
    let is_visible = use_state_eq(|| false);
    let setter = is_visible.setter();
    use_effect_with(node.clone(), move |node| {
        let on_change = Closure::<dyn FnMut(Array)>::new(move |entries: Array| {
            let newest = entries.at(-1).unchecked_into::<IntersectionObserverEntry>();
            setter.set(newest.is_intersecting());
        });
        let observer = IntersectionObserver::new(on_change.as_ref().unchecked_ref()).ok();
        if let (Some(observer), Some(element)) = (&observer, node.cast::<Element>()) {
            observer.observe(&element);
        }
        move || {
            observer.iter().for_each(IntersectionObserver::disconnect);
            drop(on_change);
        }
    });
    let controller = controller.clone();
    use_effect_with(*is_visible, move |&is_visible| {
        let animation =
            is_visible.then(|| AnimationLoop::start(move |now, elapsed_ms| controller.on_frame(now, elapsed_ms)));
        move || drop(animation)
    });
}

/// Returns the intent of a key that was pressed inside a figure. Keys that scroll the page are left to the browser.
pub fn key_intent(event: &KeyboardEvent, driver: &Driver, state: &AppState) -> Option<Intent> {
    let target = event.target()?.dyn_into::<Element>().ok()?;
    let is_within = |selector| target.closest(selector).ok().flatten().is_some();
    let (key, command) = (event.key().to_lowercase(), event.ctrl_key() || event.meta_key());
    if is_within("input, select, .figure-extra") || event.alt_key() {
        return None;
    }
    match key.as_str() {
        "escape" => state.selection.map(|_| Intent::Select(None)),
        "x" if !command => cut_intent(driver.hover(), state),
        "arrowright" if event.shift_key() => Some(Intent::PlayBurst),
        " " | "arrowleft" | "arrowright" | "k" | "z" | "i" | "h" => {
            let press = KeyPress {
                key: &event.key(),
                alt: false,
                shift: event.shift_key(),
                command,
                on_button: is_within("button:not(.hit-target), a"),
                in_drawer: false,
                in_field: false,
                hover: driver.hover(),
            };
            intent_for(&press, state)
        }
        _ => None,
    }
}

/// Focuses the first element inside `figure` that matches `selector`. Returns whether there is one.
pub fn focus_within(figure: &NodeRef, selector: &str) -> bool {
    let found = figure.cast::<Element>().and_then(|figure| figure.query_selector(selector).ok()?);
    found.is_some_and(|element| element.unchecked_ref::<HtmlElement>().focus().is_ok())
}
