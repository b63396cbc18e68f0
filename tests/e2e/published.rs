//! The download size of the published site.

use std::fs;
use std::path::{Path, PathBuf};

use catalogue::{OPENING, SYSTEMS};

use crate::site::dist;

/// The most that a visitor downloads, gzipped, until the first scenario plays, whichever system it is of.
const FIRST_LOAD: usize = 1_300_000;
/// gzip is deflate with a header of ten bytes and a trailer of eight.
const GZIP_FRAME: usize = 18;

fn gzipped(file: &Path) -> usize {
    let bytes = fs::read(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
    miniz_oxide::deflate::compress_to_vec(&bytes, 9).len() + GZIP_FRAME
}

fn within(folder: &Path) -> Vec<PathBuf> {
    let files = fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    files.flatten().map(|file| file.path()).collect()
}

#[test]
#[ignore = "needs the published site: `cargo xtask e2e --published`"]
fn the_first_scenario_plays_within_the_download_budget() {
    let built = within(&dist().join("built"));
    let [built] = &built[..] else { panic!("there is one build: {built:?}") };
    // The page's HTML, scripts, styles and wasm, and the menu.
    let mut common: Vec<PathBuf> = within(&dist()).into_iter().filter(|path| path.is_file()).collect();
    common.extend(["start-worker.js", "menu/en.bin"].map(|file| built.join(file)));
    let page: usize = common.iter().map(|file| gzipped(file)).sum();
    for system in SYSTEMS {
        let files = [".js", "_bg.wasm"].map(|ending| built.join(format!("{}{ending}", system.name())));
        let worker: usize = files.iter().map(|file| gzipped(file)).sum();
        let all = page + worker;
        assert!(all <= FIRST_LOAD, "the page and {} are {all} bytes gzipped, over {FIRST_LOAD}", system.name());
        if system.name() == OPENING.0 {
            println!("the opening plays after {all} bytes, {worker} of them the worker");
        }
    }
}

/// Two families in all weights, and no more than the Latin letters.
const LETTERS: u64 = 90_000;

#[test]
#[ignore = "needs the published site: `cargo xtask e2e --published`"]
fn letters_are_few() {
    let fonts = within(&dist().join("fonts")).into_iter();
    let sizes = fonts.filter(|file| file.extension().is_some_and(|kind| kind == "woff2"));
    let bytes: u64 = sizes.map(|file| file.metadata().map_or(0, |data| data.len())).sum();
    assert!(bytes > 0 && bytes <= LETTERS, "{bytes} bytes of letters, more than {LETTERS}");
}
