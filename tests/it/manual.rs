//! The manual's examples play, its links lead somewhere, it documents every script keyword, and it stays short.

use std::fs;

use catalogue::SYSTEMS;
use engine::command::VERBS;
use engine::script::{KEYWORDS, Script};
use engine::system::RecordOptions;
use lab::session::Session;
use worker_api::{Reply, Request, RunSource};

use crate::sources::src;

const MAX_WORDS: usize = 35_000;
const SCRIPTS_PAGE: &str = include_str!("../../docs/reference/scripts.md");

/// Returns the example lines in the tables of docs/reference/scripts.md.
fn documented_lines() -> Vec<String> {
    let rows = SCRIPTS_PAGE.lines().filter_map(|line| line.strip_prefix("| `")?.split_once("` |"));
    rows.map(|(code, _)| code.replace("\\|", "|")).collect()
}

#[test]
fn every_keyword_has_an_example_that_parses() {
    let lines = documented_lines();
    for line in &lines {
        let script = if line.starts_with("system") { line.clone() } else { format!("system replication\n{line}\n") };
        assert!(Script::parse(&script).is_ok(), "{line}: {:?}", Script::parse(&script));
    }
    for word in KEYWORDS.iter().copied().chain(VERBS.iter().map(|(verb, _)| *verb)) {
        assert!(
            lines.iter().any(|line| line.split(' ').next() == Some(word)),
            "docs/reference/scripts.md lacks {word}"
        );
    }
}

#[test]
fn the_example_scripts_play() {
    let pages = [SCRIPTS_PAGE, include_str!("../../docs/guide/tutorial.md")];
    let blocks = pages.iter().flat_map(|page| page.split("```netsplit\n").skip(1));
    let scripts: Vec<&str> = blocks.filter_map(|rest| rest.split("```").next()).collect();
    assert!(!scripts.is_empty());
    for text in scripts {
        let played = catalogue::play(&Script::parse(text).expect("parses"), RecordOptions::default()).expect("plays");
        assert!(played.ok(), "{:?}\n{}", played.failures, played.transcript);
    }
}

fn page_names() -> Vec<String> {
    let paths = worker::files::paths();
    paths.iter().filter_map(|path| Some(path.strip_prefix("manual/")?.strip_suffix(".html")?.to_owned())).collect()
}

fn rendered(page: &str) -> Option<String> {
    String::from_utf8(worker::files::read(&format!("manual/{page}.html"))?).ok()
}

fn markdown(page: &str) -> String {
    fs::read_to_string(src().join(format!("../docs/{page}.md"))).expect("the page has a source")
}

/// Whether the site's manual has this `PAGE` or `PAGE#SECTION`.
pub fn has_address(address: &str) -> bool {
    let (page, section) = address.split_once('#').unwrap_or((address, ""));
    rendered(page).is_some_and(|html| section.is_empty() || html.contains(&format!(" id=\"{section}\"")))
}

#[test]
fn every_link_and_picture_exists() {
    for page in page_names() {
        let html = rendered(&page).expect("a listed page");
        for address in html.split("href=\"?manual=").skip(1).filter_map(|rest| rest.split('"').next()) {
            assert!(has_address(address), "{page} links to {address}");
        }

        let file = src().join("../docs").join(&page);
        let folder = file.parent().expect("a folder");
        for path in markdown(&page).split("](").skip(1).filter_map(|rest| rest.split([')', '#']).next()) {
            assert!(path.contains("://") || folder.join(path).exists(), "{page} links to {path}");
        }
    }
}

#[test]
fn every_moved_address_leads_to_a_current_one() {
    let lines = include_str!("../../docs/moved.txt").lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    for line in lines {
        let (old, new) = line.split_once(' ').expect("two addresses");
        assert!(!has_address(old) && has_address(new), "{line}");
    }
}

#[test]
fn the_manual_is_short() {
    let pages = page_names().into_iter().filter(|page| !page.starts_with("generated/"));
    let words: usize = pages.map(|page| markdown(&page).split_whitespace().count()).sum();
    assert!(words <= MAX_WORDS, "the manual has {words} words");
}

/// A link in the first released format, which users may have saved.
#[test]
fn an_old_link_opens() {
    let fragment = "v1.LcrBDcIwDAXQu6f4Egs0ldiEBUxiCUPiWHGittvDgevTu-FxdPjQxkMliOKKKQ1DvGrmqd1o2dSKJ-fPcry7mhScO-UEXxMn0n_8oHQTGsuQgrzy9RIuuG9bC_oC";
    let answer =
        Session::new(SYSTEMS).handle(Request::Open { source: RunSource::Link { fragment: fragment.to_owned() } });
    let Reply::View(view) = answer else { panic!("{answer:?}") };
    assert_eq!((view.run.system.as_str(), view.run.caption.as_str()), ("replication", "Two primaries"));
    assert_eq!((view.frame.at.time.0, view.notice), (500_000, None));
}
