//! The download size of the published site.

use std::fs;
use std::path::{Path, PathBuf};

use crate::site::{dist, site_attribute};

/// The most that a visitor downloads, gzipped, until the first scenario plays. The fonts have a budget of their own.
const FIRST_LOAD_BUDGET_BYTES: usize = 1_600_000;
/// gzip is deflate with a header of ten bytes and a trailer of eight.
const GZIP_OVERHEAD_BYTES: usize = 18;

fn gzipped_size(file: &Path) -> usize {
    let bytes = fs::read(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
    miniz_oxide::deflate::compress_to_vec(&bytes, 9).len() + GZIP_OVERHEAD_BYTES
}

fn list_folder(folder: &Path) -> Vec<PathBuf> {
    let files = fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    files.flatten().map(|file| file.path()).collect()
}

#[test]
#[ignore = "needs the published site: `cargo xtask e2e --published`"]
fn the_first_scenario_plays_within_the_download_budget() {
    let built = list_folder(&dist().join("built"));
    let [built] = &built[..] else { panic!("there is one build: {built:?}") };
    let is_wasm = |path: &&PathBuf| path.extension().is_some_and(|kind| kind == "wasm");
    let mut opening: Vec<PathBuf> = list_folder(&dist()).into_iter().filter(|path| path.is_file()).collect();
    let page = gzipped_size(opening.iter().find(is_wasm).expect("the page's wasm"));
    for system in site_attribute("data-systems").expect("the site lists its systems").split(' ') {
        let wasm = page + gzipped_size(&built.join(format!("{system}_bg.wasm")));
        assert!(wasm <= FIRST_LOAD_BUDGET_BYTES, "the wasm of the page and of {system} is {wasm} bytes gzipped");
    }
    let scenario = site_attribute("data-opening").expect("the site names its first scenario");
    let (system, _) = scenario.split_once('/').expect("SYSTEM/SCENARIO");
    let worker = ["start-worker.js".to_owned(), format!("{system}.js"), format!("{system}_bg.wasm")];
    opening.extend(worker.map(|file| built.join(file)));
    let all: usize = opening.iter().map(|file| gzipped_size(file)).sum();
    println!("the opening plays after {all} bytes");
    assert!(all <= FIRST_LOAD_BUDGET_BYTES);
}

/// Two families in all weights, with only the Latin subset.
const FONT_BUDGET_BYTES: u64 = 90_000;

#[test]
#[ignore = "needs the published site: `cargo xtask e2e --published`"]
fn fonts_are_within_their_budget() {
    let fonts = list_folder(&dist().join("fonts")).into_iter();
    let sizes = fonts.filter(|file| file.extension().is_some_and(|kind| kind == "woff2"));
    let bytes: u64 = sizes.map(|file| file.metadata().map_or(0, |data| data.len())).sum();
    assert!(bytes > 0 && bytes <= FONT_BUDGET_BYTES, "{bytes} bytes of fonts, more than {FONT_BUDGET_BYTES}");
}
