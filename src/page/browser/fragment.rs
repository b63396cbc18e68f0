//! The address: a run travels in its fragment.

use gloo::timers::callback::Timeout;
use js_sys::{Array, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{Blob, BlobPropertyBag, Clipboard, HtmlElement, Url, UrlSearchParams, window};

/// What stands behind `#`, if anything.
pub fn current() -> Option<String> {
    let hash = window()?.location().hash().ok()?;
    let fragment = hash.trim_start_matches('#');
    (!fragment.is_empty()).then(|| fragment.to_string())
}

/// A parameter of the address's query.
pub fn parameter(name: &str) -> Option<String> {
    UrlSearchParams::new_with_str(&window()?.location().search().ok()?).ok()?.get(name)
}

/// `system/scenario`: one by its name. No shared run has a slash.
pub fn named(fragment: &str) -> Option<(String, String)> {
    fragment.split_once('/').map(|(system, name)| (system.into(), name.into()))
}

/// Two runs have a page of their own, and their addresses this sign.
const BOTH: &str = "both";

/// What stands behind that sign; none where the address is of one run.
pub fn both() -> Option<String> {
    let fragment = current()?;
    let rest = fragment.strip_prefix(BOTH)?;
    rest.strip_prefix('=').or(rest.is_empty().then_some(rest)).map(str::to_owned)
}

pub fn put_both(runs: &str) {
    put(&format!("{BOTH}={runs}"));
}

/// Goes to another address of this page, as a link does.
pub fn go(fragment: &str) {
    if let Some(window) = window() {
        let _ = window.location().set_hash(fragment);
    }
}

/// Goes to the page for two runs.
pub fn go_to_both() {
    go(BOTH);
}

pub fn go_to_pair(runs: &str) {
    go(&format!("{BOTH}={runs}"));
}

/// Puts a run, or the name of a scenario, into the address without a step in the browser's history.
pub fn put(fragment: &str) {
    replace(&format!("#{fragment}"));
}

pub fn clear() {
    if current().is_some() {
        replace(&bare());
    }
}

/// The whole of it, for whoever is elsewhere.
pub fn bare_address() -> String {
    let address = address();
    address.split_once('#').map_or(address.clone(), |(bare, _)| bare.to_owned())
}

/// The page's address without a run.
pub fn bare() -> String {
    window().and_then(|window| window.location().pathname().ok()).unwrap_or_else(|| ".".into())
}

fn replace(address: &str) {
    if let Some(history) = window().and_then(|window| window.history().ok()) {
        let state = history.state().unwrap_or_default();
        let _ = history.replace_state_with_url(&state, "", Some(address));
    }
}

pub fn address() -> String {
    window().and_then(|window| window.location().href().ok()).unwrap_or_default()
}

/// The person asked for the same page again.
pub fn is_reload() -> bool {
    let performance: JsValue = window().and_then(|window| window.performance()).into();
    let navigation = Reflect::get(&performance, &"navigation".into());
    // Of `PerformanceNavigation`: 1 is a reload.
    navigation.and_then(|navigation| Reflect::get(&navigation, &"type".into())).is_ok_and(|kind| kind == 1.0)
}

pub fn reload() {
    if let Some(window) = window() {
        let _ = window.location().reload();
    }
}

/// Hands a text to the person as a file.
pub fn download(name: &str, text: &str) {
    hand_over(name, &text_address(text));
}

/// Hands a page to the person as a file, however large it is.
pub fn download_page(name: &str, page: &str) {
    let kind = BlobPropertyBag::new();
    kind.set_type("text/html;charset=utf-8");
    let blob = Blob::new_with_str_sequence_and_options(&Array::of1(&page.into()), &kind);
    if let Some(address) = blob.ok().and_then(|blob| Url::create_object_url_with_blob(&blob).ok()) {
        hand_over(name, &address);
        // The browser has it as soon as the click is through.
        Timeout::new(60_000, move || drop(Url::revoke_object_url(&address))).forget();
    }
}

fn hand_over(name: &str, address: &str) {
    let link = gloo::utils::document().create_element("a").ok().and_then(|link| link.dyn_into::<HtmlElement>().ok());
    if let Some(link) = link {
        let _ = link.set_attribute("href", address);
        let _ = link.set_attribute("download", name);
        link.click();
    }
}

/// A text as an address that needs no server.
pub fn text_address(text: &str) -> String {
    format!("data:text/plain;charset=utf-8,{}", js_sys::encode_uri_component(text))
}

/// Puts a text into the clipboard; false where that is not allowed, or where there is none: a page that was not served
/// securely.
pub async fn copied(text: &str) -> bool {
    match clipboard() {
        Some(clipboard) => JsFuture::from(clipboard.write_text(text)).await.is_ok(),
        None => false,
    }
}

fn clipboard() -> Option<Clipboard> {
    let navigator: JsValue = window()?.navigator().into();
    Reflect::get(&navigator, &"clipboard".into()).ok()?.dyn_into().ok()
}
