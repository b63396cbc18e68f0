//! What the browser remembers of a person between visits, and of a run while its page is loaded again; nothing where it
//! keeps nothing.

use describe::Time;
use web_sys::Storage;
use worker_api::frame::Position;

/// The opening was finished or skipped.
const OPENED: &str = "netsplit.opening";
const LANGUAGE: &str = "netsplit.language";
const THEME: &str = "netsplit.theme";
const LECTURE: &str = "netsplit.lecture";
const RUN: &str = "netsplit.run";
/// Of the browser's history the entry that this tab showed last.
const PLACE: &str = "netsplit.place";

/// None where the browser keeps nothing, as in a frame that has no origin.
fn for_good() -> Option<Storage> {
    gloo::utils::window().local_storage().ok()?
}

fn for_this_tab() -> Option<Storage> {
    gloo::utils::window().session_storage().ok()?
}

fn read(storage: Option<Storage>, key: &str) -> Option<String> {
    storage?.get_item(key).ok()?
}

fn write(storage: Option<Storage>, key: &str, text: &str) {
    if let Some(storage) = storage {
        let _refused = storage.set_item(key, text);
    }
}

pub fn was_here() -> bool {
    read(for_good(), OPENED).is_some()
}

pub fn remember_opening() {
    write(for_good(), OPENED, "true");
}

/// The language's tag that a person chose, if they did.
pub fn language() -> Option<String> {
    read(for_good(), LANGUAGE)
}

pub fn remember_language(tag: &str) {
    write(for_good(), LANGUAGE, tag);
}

/// `dark` or `light`, if a person chose.
pub fn theme() -> Option<String> {
    read(for_good(), THEME)
}

pub fn remember_theme(theme: &str) {
    write(for_good(), THEME, theme);
}

/// The lecture that is being made.
pub fn lecture() -> Option<String> {
    read(for_good(), LECTURE)
}

pub fn remember_lecture(text: &str) {
    write(for_good(), LECTURE, text);
}

pub fn last_place() -> Option<u32> {
    read(for_this_tab(), PLACE)?.parse().ok()
}

pub fn remember_place(place: u32) {
    write(for_this_tab(), PLACE, &place.to_string());
}

/// Under which name the run of an entry is kept.
fn run_at(place: u32) -> String {
    if place == 0 { RUN.to_owned() } else { format!("{RUN}.{place}") }
}

/// The run of an entry, as this tab leaves it: the instant on a line, and its script.
pub fn keep_run(place: u32, script: &str, at: Position) {
    write(for_this_tab(), &run_at(place), &format!("{} {}\n{script}", at.time.0, at.seq));
}

pub fn forget_run(place: u32) {
    if let Some(storage) = for_this_tab() {
        let _refused = storage.remove_item(&run_at(place));
    }
}

pub fn kept_run(place: u32) -> Option<(String, Position)> {
    let text = read(for_this_tab(), &run_at(place))?;
    let (instant, script) = text.split_once('\n')?;
    let (time, k) = instant.split_once(' ')?;
    Some((script.to_owned(), Position { time: Time(time.parse().ok()?), seq: k.parse().ok()? }))
}
