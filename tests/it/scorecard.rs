//! `netsplit scorecard`, and the committed scorecard.

use catalogue::SYSTEMS;

use crate::command_line::netsplit;

/// Returns the (system, seeded bug) of each table row.
fn listed_bugs(scorecard: &str) -> Vec<(&str, &str)> {
    let sections = scorecard.split("\n## ").skip(1).filter_map(|section| section.split_once('\n'));
    sections
        .flat_map(|(system, table)| {
            table.lines().filter_map(move |row| Some((system, row.strip_prefix("| `")?.split_once('`')?.0)))
        })
        .collect()
}

#[test]
fn the_committed_scorecard_lists_exactly_the_seeded_bugs() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/generated/scorecard.md");
    let text = std::fs::read_to_string(path).expect("the scorecard is committed");
    let bugs = SYSTEMS.iter().flat_map(|system| system.seeded_bugs().iter().map(|bug| (system.name(), bug.name)));
    let hint = "run `netsplit scorecard --jobs 2 --file docs/generated/scorecard.md` with a release build";
    assert_eq!(listed_bugs(&text), bugs.collect::<Vec<_>>(), "{hint}");
}

#[test]
fn the_summary_names_every_bug_that_was_missed() {
    let args = "scorecard two_phase_commit --starts 2 --time-limit 60 --jobs 1 --runs 4 --clean 3 --shrink";
    let output = netsplit(&args.split(' ').collect::<Vec<_>>());
    let text = String::from_utf8(output.stdout).expect("text");
    let (summary, table) = text.split_once("\n## ").expect("a summary and a table");
    let bugs = listed_bugs(&text);
    let is_missed =
        |bug: &str| table.lines().any(|row| row.starts_with(&format!("| `{bug}` ")) && row.contains("not found"));
    let missed = bugs.iter().filter(|(_, bug)| is_missed(bug)).count();
    assert!(0 < missed && missed < bugs.len(), "four runs find only some of the bugs:\n{text}");
    assert_eq!(output.status.code(), Some(1));
    let headline =
        format!("# Fuzzer scorecard\n\n**The fuzzer found {} of {} seeded bugs**", bugs.len() - missed, bugs.len());
    assert!(summary.starts_with(&headline), "{text}");
    for (system, bug) in bugs {
        assert_eq!(summary.contains(&format!("- `{bug}` in {system}, from seed ")), is_missed(bug), "{bug}:\n{text}");
    }
    assert!(
        summary.contains(&format!("`netsplit {args}`")) && table.contains("Without a seeded bug: 3 runs"),
        "{text}"
    );
}

#[test]
fn an_unwritable_file_is_refused_before_any_fuzzing() {
    let output = netsplit(&["scorecard", "--file", "Cargo.toml/scorecard.md"]);
    assert_eq!(output.status.code(), Some(2));
    assert!(!String::from_utf8_lossy(&output.stderr).contains(": | `"), "no row was measured");
}
