//! The manual's examples play, and it documents every script keyword.

use catalogue::SYSTEMS;
use engine::command::VERBS;
use engine::script::{KEYWORDS, Script};
use engine::system::RecordOptions;
use lab::session::Session;
use worker_api::{Reply, Request, RunSource};

const SCRIPTS_PAGE: &str = include_str!("../../docs/scripts.md");

/// Returns the example lines in the tables of docs/scripts.md.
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
        assert!(lines.iter().any(|line| line.split(' ').next() == Some(word)), "docs/scripts.md lacks {word}");
    }
}

#[test]
fn the_example_scripts_play() {
    let pages = [SCRIPTS_PAGE, include_str!("../../docs/tutorial.md")];
    let blocks = pages.iter().flat_map(|page| page.split("```netsplit\n").skip(1));
    let scripts: Vec<&str> = blocks.filter_map(|rest| rest.split("```").next()).collect();
    assert!(!scripts.is_empty());
    for text in scripts {
        let played = catalogue::play(&Script::parse(text).expect("parses"), RecordOptions::default()).expect("plays");
        assert!(played.ok(), "{:?}\n{}", played.failures, played.transcript);
    }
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
