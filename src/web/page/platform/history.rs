//! The browser's session history. Each entry's state is its index, which is also the key of its saved run.

use wasm_bindgen::JsValue;
use web_sys::History;

use crate::platform::{fragment, storage};

fn history() -> Option<History> {
    gloo::utils::window().history().ok()
}

/// Returns the current entry's index, or `None` if the page has not assigned one yet.
pub fn entry_index() -> Option<u32> {
    Some(history()?.state().ok()?.as_f64()? as u32)
}

/// Whether the page was reloaded or reached by Back or Forward.
pub fn is_revisit() -> bool {
    entry_index().is_some() || fragment::is_reload()
}

/// Assigns the current entry's index on page load. Returns the index and whether the entry was visited before.
pub fn init_entry() -> (u32, bool) {
    let last = storage::last_entry_index();
    let (index, was_visited) = match entry_index() {
        Some(index) => (index, true),
        None if fragment::is_reload() => (last.unwrap_or(0), true),
        None => (last.map_or(0, |last| last + 1), false),
    };
    set_entry_index(index);
    (index, was_visited)
}

pub fn set_entry_index(index: u32) {
    storage::save_entry_index(index);
    if let Some(history) = history() {
        let _ = history.replace_state_with_url(&JsValue::from(index), "", None);
    }
}

/// Pushes a new entry, which discards the forward history.
pub fn push_entry(index: u32, url: &str) {
    storage::save_entry_index(index);
    if let Some(history) = history() {
        let _ = history.push_state_with_url(&JsValue::from(index), "", Some(url));
    }
}

pub fn back() {
    if let Some(history) = history() {
        let _ = history.back();
    }
}
