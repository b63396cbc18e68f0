//! The page's URL, whose fragment identifies the run.

use js_sys::Reflect;
use wasm_bindgen::JsValue;
use web_sys::{UrlSearchParams, window};
use worker_api::frame::Position;
use worker_api::share;

/// Returns the fragment without `#`, or `None` if it is empty.
pub fn current() -> Option<String> {
    let hash = window()?.location().hash().ok()?;
    let fragment = hash.trim_start_matches('#');
    (!fragment.is_empty()).then(|| fragment.to_string())
}

pub fn query_parameter(name: &str) -> Option<String> {
    UrlSearchParams::new_with_str(&window()?.location().search().ok()?).ok()?.get(name)
}

/// The query of a link to a run that opens at the default level.
pub const WITHOUT_DETAILS: &str = "?details=off";

/// Whether the URL is a link to a run that its sender saw with Details. Links from before the two levels are such links.
pub fn is_run_with_details() -> bool {
    current().is_some_and(|fragment| share::is_link(&fragment)) && query_parameter("details").as_deref() != Some("off")
}

/// Returns the text of the nodes and walls that the sender of a link to a run placed by hand.
pub fn shared_sketch() -> Option<String> {
    current().filter(|fragment| share::is_link(fragment)).and(query_parameter("stage"))
}

/// Records the level and the sketch in the URL's query, for the link that is about to be made from it.
pub fn set_look(shows_details: bool, sketch: &str) {
    let fragment = current().map(|fragment| format!("#{fragment}")).unwrap_or_default();
    let search = window().and_then(|window| window.location().search().ok()).unwrap_or_default();
    let Ok(query) = UrlSearchParams::new_with_str(&search) else { return };
    query.delete("details");
    if !shows_details {
        query.append("details", "off");
    }
    query.delete("stage");
    if !sketch.is_empty() {
        query.append("stage", sketch);
    }
    let query = String::from(query.to_string());
    replace_url(&format!("{}{}{query}{fragment}", path(), if query.is_empty() { "" } else { "?" }));
}

/// Parses `system/scenario`. The fragment of a shared run never contains a slash.
pub fn parse_scenario(fragment: &str) -> Option<(String, String)> {
    fragment.split_once('/').map(|(system, name)| (system.into(), name.into()))
}

/// Returns the fragment that opens a script paused at `at`.
pub fn of_run(script: &str, at: Position) -> String {
    share::pack(&format!("{}\nplayhead {}\n", script.trim_end(), at.to_script()))
}

const SIDE_BY_SIDE_PREFIX: &str = "both";

/// Returns the fragment after the side-by-side prefix, or `None` if the URL is not for that page.
pub fn side_by_side() -> Option<String> {
    let fragment = current()?;
    let rest = fragment.strip_prefix(SIDE_BY_SIDE_PREFIX)?;
    rest.strip_prefix('=').or(rest.is_empty().then_some(rest)).map(str::to_owned)
}

pub fn replace_side_by_side(runs: &str) {
    replace(&format!("{SIDE_BY_SIDE_PREFIX}={runs}"));
}

/// Sets the fragment and adds a history entry, as following a link does.
pub fn navigate(fragment: &str) {
    if let Some(window) = window() {
        let _ = window.location().set_hash(fragment);
    }
}

/// Navigates to the side-by-side page, which loads its runs from session storage.
pub fn navigate_to_side_by_side() {
    navigate(SIDE_BY_SIDE_PREFIX);
}

pub fn navigate_to_pair(runs: &str) {
    navigate(&format!("{SIDE_BY_SIDE_PREFIX}={runs}"));
}

/// Sets the fragment without adding a history entry.
pub fn replace(fragment: &str) {
    replace_url(&format!("#{fragment}"));
}

pub fn clear() {
    if current().is_some() {
        replace_url(&path());
    }
}

/// Returns the absolute URL without the fragment.
pub fn base_url() -> String {
    let full = url();
    full.split_once('#').map_or(full.clone(), |(base, _)| base.to_owned())
}

/// Returns the URL's path, without query or fragment.
pub fn path() -> String {
    window().and_then(|window| window.location().pathname().ok()).unwrap_or_else(|| ".".into())
}

fn replace_url(url: &str) {
    if let Some(history) = window().and_then(|window| window.history().ok()) {
        let state = history.state().unwrap_or_default();
        let _ = history.replace_state_with_url(&state, "", Some(url));
    }
}

pub fn url() -> String {
    window().and_then(|window| window.location().href().ok()).unwrap_or_default()
}

pub fn is_reload() -> bool {
    let performance: JsValue = window().and_then(|window| window.performance()).into();
    let navigation = Reflect::get(&performance, &"navigation".into());
    // 1 is `PerformanceNavigation.TYPE_RELOAD`.
    navigation.and_then(|navigation| Reflect::get(&navigation, &"type".into())).is_ok_and(|kind| kind == 1.0)
}

pub fn reload() {
    if let Some(window) = window() {
        let _ = window.location().reload();
    }
}
