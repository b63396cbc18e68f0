//! Nothing passes because it was forgotten, excused or misspelled.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use catalogue::SYSTEMS;
use engine::play::Playback;
use engine::script::Script;
use engine::system::{self, RecordOptions};
use itertools::Itertools;
use text::Diagnostic;

use crate::command_line::{json, write_script};
use crate::sources::{sources, src};

fn play(text: &str) -> Result<Playback, Diagnostic> {
    catalogue::play(&Script::parse(text)?, RecordOptions { headless: true, ..RecordOptions::default() })
}

/// Plays every script in a folder of `tests/data`, and asserts that it meets its expectations.
fn play_folder(name: &str) -> Vec<Playback> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data").join(name);
    let mut runs = Vec::new();
    for entry in fs::read_dir(folder).expect("a checked-in folder").flatten() {
        let path = entry.path();
        let run = play(&fs::read_to_string(&path).expect("a script")).expect("a valid script");
        assert!(run.ok(), "{}: {:?}", path.display(), run.failures);
        runs.push(run);
    }
    runs
}

#[test]
fn the_models_behave_like_the_products() {
    assert!(!play_folder("behaviour").is_empty());
}

#[test]
fn every_system_reports_a_violation_after_a_long_workload() {
    let runs = play_folder("long_runs");
    for system in SYSTEMS {
        let run = runs.iter().find(|run| run.system.name() == system.name()).expect("a script for each system");
        assert!(system.workloads().is_empty() || run.engine.ok_count() >= 1_000, "{}", system.name());
        assert!(run.transcript.contains("violated: ok"), "{}", system.name());
    }
}

#[test]
fn a_known_problem_is_not_a_pass() {
    for (name, problem, property) in [
        ("zab", "election_blocked_by_reconfig", "leader_has_a_quorum"),
        ("zab", "notification_flood", "traffic_is_bounded"),
        ("raft", "election_blocked_by_membership_change", "all_servers_catch_up"),
    ] {
        let scenario = system::scenario(catalogue::find(name).expect("a system"), problem).expect("a scenario");
        let source = Script::parse(scenario).expect("a valid script").source;
        let run = play(&format!("{source}run 1min\nexpect {property} holds\n")).expect("a valid script");
        assert_eq!(run.failures.len(), 1, "{problem}");
        assert!(run.failures[0].1.contains(&format!("known problem {problem}")), "{:?}", run.failures);

        let report = json(&["play", &format!("{name}/{problem}"), "--json"]).0;
        assert_eq!(report["known_problems"][0]["name"], problem);
        assert_eq!(report["known_problems"][0]["property_name"], property);
    }
}

#[test]
fn the_notification_flood_has_the_rate_of_real_zookeeper() {
    let script =
        "system zab\noption voters 3\noption observers 1\nrun 2s\ncrash n1\ncrash n2\ncrash n3\nrun 1s\nrestart n1\n";
    let events = |tail: &str| play(&format!("{script}{tail}")).expect("a valid script").engine.event_count();
    // A round trip is two deliveries and a timer.
    let round_trips = (events("run 40s\n") - events("run 10s\n")) / 3;
    assert!((3_500..4_500).contains(&round_trips), "{round_trips}");
}

#[test]
fn the_fuzzer_counts_known_problems_across_resumes_and_shards() {
    let resume = write_script("known_problems.json", "");
    fs::remove_file(&resume).expect("just written");
    let fuzz = ["fuzz", "zab", "--seeds", "1..300", "--shard", "0/1", "--json", "--resume", &resume];
    let report = json(&fuzz).0;
    let counts = &report["known_problems"];
    assert!(counts.as_object().is_some_and(|counts| !counts.is_empty()), "{report}");
    assert_eq!(&json(&fuzz).0["known_problems"], counts);

    let shard = write_script("known_problems_shard.json", &report.to_string());
    assert_eq!(&json(&["fuzz", "--merge", &shard, "--json"]).0["known_problems"], counts);
}

#[test]
fn the_manual_names_every_known_problem() {
    let manual = include_str!("../../docs/systems/README.md");
    for problem in SYSTEMS.iter().flat_map(|system| system.known_problems()) {
        assert!(manual.contains(&format!("`{}`", problem.name)), "{}", problem.name);
    }
}

#[test]
fn a_request_that_was_never_sent_is_not_ok() {
    let start = "system raft\nrun 5s\nc1 put x 1\nuntil c1 ok\n";
    for (lines, is_ok) in [
        ("crash c1", true),
        ("crash c1\nc1 put x 2", false),
        ("crash c1\nc1 put x 2\nrestart c1", false),
        ("crash c1\nc1 put x 2\nrestart c1\nc1 put x 3", true),
        ("pause c1\nc1 put x 2", false),
        ("pause c1\nc1 put x 2\nresume c1", true),
    ] {
        let run = play(&format!("{start}{lines}\nrun 1s\nexpect c1 ok\n")).expect("a valid script");
        assert_eq!(run.ok(), is_ok, "{lines}");
    }
}

#[test]
fn a_misspelled_condition_is_an_error() {
    for (system, condition, correction) in [
        ("lock_queue", "c1 is not holdng", "holding"),
        ("two_phase_commit", "n1 is not in doutb", "doubt"),
        ("zab", "n1 is folowing n2", "following"),
        ("zab", "known problem notification_flod", "notification_flood"),
    ] {
        let error = play(&format!("system {system}\nexpect {condition}\n")).err().expect(condition);
        assert_eq!((error.line, error.hint.contains(correction)), (2, true), "{error:?}");
    }
    assert!(play("system zookeeper\nc1 lock holdng\nexpect c2 is not holding holdng\n").is_ok());
}

/// Every text that a model shows is in its translation table. Statuses are among those that are not sentences.
#[test]
fn status_words_are_up_to_date() {
    let tables = sources("chinese.txt").into_iter().chain(sources("released.txt"));
    let tables = tables.filter(|table| table.path.starts_with("models/") || table.path.starts_with("kernel/"));
    let is_sentence = |line: &str| {
        line.starts_with(['#', '`'])
            || line.starts_with("{0} ")
            || line.starts_with(char::is_uppercase) && line.split(' ').count() > 3
    };

    let mut words = BTreeSet::from(["printer".to_owned()]);
    for table in tables {
        for line in table.text.lines().filter(|line| !is_sentence(line) && line.split(' ').count() <= 12) {
            let line = line.to_lowercase();
            let all = line.split(|char: char| !char.is_ascii_alphabetic());
            words.extend(all.filter(|word| word.len() >= 4).map(str::to_owned));
        }
    }
    expect_test::expect_file![src().join("tools/engine/status_words.txt")].assert_eq(&(words.iter().join("\n") + "\n"));
}

/// Frames look for known problems, so liveness properties are also evaluated during faults.
#[test]
fn properties_can_be_evaluated_while_any_node_is_down() {
    for system in SYSTEMS {
        let start = format!("system {}\nrun 20s\n", system.name());
        let before = play(&start).expect("it plays").engine.frame();
        for node in before.nodes.iter().filter(|node| !node.is_absent) {
            let after = play(&format!("{start}crash {}", node.name)).expect("it plays").engine.frame();
            assert_eq!(after.properties.len(), before.properties.len(), "{}: {}", system.name(), node.name);
        }
    }
}
