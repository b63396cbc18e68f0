//! Web storage: preferences in `localStorage`, and each history entry's run in `sessionStorage`. If storage is
//! unavailable, reads return `None` and writes are ignored.

use describe::Time;
use web_sys::Storage;
use worker_api::frame::Position;

/// Present once the tour has been finished or skipped.
const TOUR_DONE_KEY: &str = "netsplit.opening";
const LANGUAGE_KEY: &str = "netsplit.language";
const THEME_KEY: &str = "netsplit.theme";
const DETAILS_KEY: &str = "netsplit.details";
const PRESENTATION_KEY: &str = "netsplit.lecture";
const RUN_KEY: &str = "netsplit.run";
/// The index of the history entry that this tab showed last.
const ENTRY_INDEX_KEY: &str = "netsplit.place";

/// Returns `None` if storage is unavailable, as in a frame with an opaque origin.
fn local_storage() -> Option<Storage> {
    gloo::utils::window().local_storage().ok()?
}

fn session_storage() -> Option<Storage> {
    gloo::utils::window().session_storage().ok()?
}

fn read(storage: Option<Storage>, key: &str) -> Option<String> {
    storage?.get_item(key).ok()?
}

fn write(storage: Option<Storage>, key: &str, text: &str) {
    if let Some(storage) = storage {
        let _denied = storage.set_item(key, text);
    }
}

pub fn is_tour_done() -> bool {
    read(local_storage(), TOUR_DONE_KEY).is_some()
}

pub fn save_tour_done() {
    write(local_storage(), TOUR_DONE_KEY, "true");
}

/// Returns the language tag that the user chose.
pub fn language() -> Option<String> {
    read(local_storage(), LANGUAGE_KEY)
}

pub fn save_language(tag: &str) {
    write(local_storage(), LANGUAGE_KEY, tag);
}

/// Returns `dark` or `light`, if the user chose one.
pub fn theme() -> Option<String> {
    read(local_storage(), THEME_KEY)
}

pub fn save_theme(theme: &str) {
    write(local_storage(), THEME_KEY, theme);
}

/// Returns whether the Details switch is on, if the user has ever used it.
pub fn shows_details() -> Option<bool> {
    read(local_storage(), DETAILS_KEY)?.parse().ok()
}

pub fn save_shows_details(shows_details: bool) {
    write(local_storage(), DETAILS_KEY, &shows_details.to_string());
}

/// Returns the text of the presentation being edited.
pub fn presentation() -> Option<String> {
    read(local_storage(), PRESENTATION_KEY)
}

pub fn save_presentation(text: &str) {
    write(local_storage(), PRESENTATION_KEY, text);
}

pub fn last_entry_index() -> Option<u32> {
    read(session_storage(), ENTRY_INDEX_KEY)?.parse().ok()
}

pub fn save_entry_index(index: u32) {
    write(session_storage(), ENTRY_INDEX_KEY, &index.to_string());
}

fn run_key(index: u32) -> String {
    if index == 0 { RUN_KEY.to_owned() } else { format!("{RUN_KEY}.{index}") }
}

/// Saves a history entry's run: one line with the playhead, followed by the script.
pub fn save_run(index: u32, script: &str, at: Position) {
    write(session_storage(), &run_key(index), &format!("{} {}\n{script}", at.time.0, at.seq));
}

pub fn remove_run(index: u32) {
    if let Some(storage) = session_storage() {
        let _denied = storage.remove_item(&run_key(index));
    }
}

pub fn load_run(index: u32) -> Option<(String, Position)> {
    let text = read(session_storage(), &run_key(index))?;
    let (instant, script) = text.split_once('\n')?;
    let (time, k) = instant.split_once(' ')?;
    Some((script.to_owned(), Position { time: Time(time.parse().ok()?), seq: k.parse().ok()? }))
}
