//! The files of the site that are generated from the sources: the menu, the translation tables and the manual.
//!
//! Under trunk the page asks the worker for them, so they are current without a native build.

use catalogue::{SYSTEMS, chinese};
use engine::system;
use worker_api::dictionary::{COMMON, Dictionary};
use worker_api::{SystemCard, encode, spoken};

/// The pages of `docs` as HTML fragments, by their path without extension.
const MANUAL: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/manual.rs"));

/// The path of every file.
pub fn paths() -> Vec<String> {
    let fixed = ["menu/en.bin", "menu/zh-Hans.bin", "chinese/common.txt"].map(str::to_owned);
    let tables = SYSTEMS.iter().map(|system| format!("chinese/{}.txt", system.name()));
    let manual = MANUAL.iter().map(|(name, _)| format!("manual/{name}.html"));
    fixed.into_iter().chain(tables).chain(manual).collect()
}

/// The content of a file, or `None` if [`paths`] does not list it.
pub fn read(path: &str) -> Option<Vec<u8>> {
    let (folder, file) = path.split_once('/')?;
    let (name, _) = file.rsplit_once('.')?;
    match (folder, name) {
        ("menu", "en") => Some(encode(&menu())),
        ("menu", "zh-Hans") => Some(encode(&chinese_menu())),
        ("chinese", "common") => Some(COMMON.into()),
        ("chinese", _) => chinese().find(|(system, _)| *system == name).map(|(_, table)| table.into()),
        ("manual", _) => MANUAL.iter().find(|(page, _)| *page == name).map(|(_, html)| (*html).into()),
        _ => None,
    }
}

fn menu() -> Vec<SystemCard> {
    SYSTEMS.iter().map(|system| system::card(*system)).collect()
}

fn chinese_menu() -> Vec<SystemCard> {
    let mut cards = menu();
    for (card, (_, table)) in cards.iter_mut().zip(chinese()) {
        let dictionary = Dictionary::new(&format!("{COMMON}\n{table}"));
        spoken::in_card(card, &mut |text| dictionary.put(text));
    }
    cards
}
