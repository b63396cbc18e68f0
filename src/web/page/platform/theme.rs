//! Colour theme and language. Both follow the system's preference until the user chooses.

use js_sys::{Promise, Reflect};
use ui_strings::Strings;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{Element, MediaQueryList, window};

use crate::platform::storage;

fn root() -> Option<Element> {
    window()?.document()?.document_element()
}

pub fn media_query(media: &str) -> Option<MediaQueryList> {
    window()?.match_media(media).ok()?
}

const FORCED_THEME_ATTRIBUTE: &str = "data-forced-theme";

/// Keeps this document `light` or `dark` whatever the user prefers. Any other value restores their preference.
pub fn force(theme: &str) {
    if let Some(root) = root() {
        let _ = root.set_attribute(FORCED_THEME_ATTRIBUTE, theme);
    }
    apply_preferred();
}

/// Applies the forced theme, or else the user's, or else the system's.
fn apply_preferred() {
    let forced = root().and_then(|root| root.get_attribute(FORCED_THEME_ATTRIBUTE));
    let chosen = forced.filter(|theme| theme == "light" || theme == "dark").or_else(storage::theme);
    let dark = || media_query("(prefers-color-scheme: dark)").is_some_and(|list| list.matches());
    set(&chosen.unwrap_or_else(|| if dark() { "dark" } else { "light" }.to_owned()));
}

pub fn toggle() {
    let dark = root().and_then(|root| root.get_attribute("data-theme")).as_deref() == Some("dark");
    let other = if dark { "light" } else { "dark" };
    storage::save_theme(other);
    set(other);
}

/// Forces the light theme for a projector, or restores the preferred one.
pub fn set_projector(enabled: bool) {
    if enabled { set("light") } else { apply_preferred() }
}

/// Calls back once the web fonts have loaded, which invalidates earlier text measurements.
pub fn on_fonts_loaded(callback: impl FnOnce() + 'static) {
    let document: JsValue = gloo::utils::document().into();
    let ready = Reflect::get(&document, &"fonts".into()).and_then(|fonts| Reflect::get(&fonts, &"ready".into()));
    if let Some(ready) = ready.ok().and_then(|ready| ready.dyn_into::<Promise>().ok()) {
        spawn_local(async move {
            let _ = JsFuture::from(ready).await;
            callback();
        });
    }
}

fn set(theme: &str) {
    if let Some(root) = root() {
        let _ = root.set_attribute("data-theme", theme);
    }
}

pub fn set_language(strings: &Strings) {
    if let Some(root) = root() {
        let _ = root.set_attribute("lang", strings.language_tag);
    }
}

pub fn preferred_strings() -> &'static Strings {
    let language = storage::language().or_else(|| window()?.navigator().language());
    Strings::for_language(&language.unwrap_or_default())
}
