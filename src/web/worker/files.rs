//! The files of the site that are generated from the sources: the menu, the translation tables and the manual.
//!
//! Under trunk the page asks the worker for them, so they are current without a native build.

use std::rc::Rc;

use catalogue::{FEATURED, SYSTEMS, chinese};
use engine::system;
use text::Catalog;
use worker_api::{ScenarioInfo, SystemInfo, encode, translated};

/// The pages of `docs` as HTML fragments, by their path without extension.
const MANUAL: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/manual.rs"));

/// The Chinese tables of the crates that are not part of any one system.
const COMMON_CHINESE: &[&str] = &[
    include_str!("../../kernel/text/chinese.txt"),
    include_str!("../../kernel/sim/chinese.txt"),
    include_str!("../../kernel/machines/chinese.txt"),
    include_str!("../../kernel/describe/chinese.txt"),
    include_str!("../../tools/checkers/chinese.txt"),
    include_str!("../../tools/worker_api/chinese.txt"),
    include_str!("../../tools/engine/chinese.txt"),
    include_str!("../../tools/lab/assess/chinese.txt"),
    include_str!("../../tools/lab/chinese.txt"),
    include_str!("../../tools/lab/challenge/chinese.txt"),
    include_str!("../../tools/course/chinese.txt"),
    include_str!("../../tools/recordings/chinese.txt"),
    include_str!("../../suite/configurations/chinese.txt"),
    include_str!("../page/chinese.txt"),
];

/// The path of every file.
pub fn paths() -> Vec<String> {
    let fixed = ["menu/en.bin", "menu/zh-Hans.bin", "chinese/common.txt"].map(str::to_owned);
    let tables = SYSTEMS.iter().map(|system| format!("chinese/{}.txt", system.name()));
    let manual = MANUAL.iter().map(|(name, _)| format!("manual/{name}.html"));
    fixed.into_iter().chain(tables).chain(manual).chain(crate::course_requests::paths()).collect()
}

/// The content of a file, or `None` if [`paths`] does not list it.
pub fn read(path: &str) -> Option<Vec<u8>> {
    let (folder, file) = path.split_once('/')?;
    let (name, _) = file.rsplit_once('.')?;
    match (folder, name) {
        ("course", _) => crate::course_requests::read(path),
        ("menu", "en") => Some(encode(&menus().0)),
        ("menu", "zh-Hans") => Some(encode(&menus().1)),
        ("chinese", "common") => Some(COMMON_CHINESE.join("\n").into()),
        ("chinese", _) => chinese().find(|(system, _)| *system == name).map(|(_, table)| table.into()),
        ("manual", _) => MANUAL.iter().find(|(page, _)| *page == name).map(|(_, html)| (*html).into()),
        _ => None,
    }
}

/// The English and the Chinese menu. Each can also be searched with the words of the other.
fn menus() -> (Vec<SystemInfo>, Vec<SystemInfo>) {
    let common = COMMON_CHINESE.join("\n");
    let both = SYSTEMS.iter().zip(chinese()).map(|(system, (_, table))| {
        let mut info = system::system_info(*system);
        for scenario in &mut info.scenarios {
            let rank = FEATURED.iter().position(|featured| *featured == (system.name(), scenario.name.as_str()));
            scenario.featured = rank.map(|rank| rank as u8);
        }
        // Translating to English as well drops the templates, which the menu does not need.
        let mut english = translated(&info, &Rc::default());
        let mut chinese = translated(&info, &Rc::new(Catalog::parse(&format!("{common}\n{table}"))));
        for (english, chinese) in english.scenarios.iter_mut().zip(&mut chinese.scenarios) {
            english.search_terms = search_terms(chinese);
            chinese.search_terms = search_terms(english);
        }
        (english, chinese)
    });
    both.unzip()
}

fn search_terms(scenario: &ScenarioInfo) -> Vec<String> {
    [&scenario.title].into_iter().chain(&scenario.topics).chain(&scenario.symptoms).map(ToString::to_string).collect()
}
