//! The fuzzer: it is deterministic, finds no violation without a seeded bug, and its counterexamples replay.

use std::collections::BTreeMap;

use catalogue::SYSTEMS;
use engine::script::Script;
use engine::system::{self, RecordOptions, Settings, System};
use lab::fuzz::{FailingRun, Fuzzer};
use lab::shrink;

use super::command_line::{json, netsplit, write_script};

fn fuzzer(system: &'static dyn System, bug: Option<&str>) -> Fuzzer {
    let mut settings = Settings::defaults(system.options());
    if let Some(bug) = bug {
        system::set_bug(system, &mut settings, bug, true).expect("a seeded bug of the system");
    }
    Fuzzer { system, settings, fixed_options: Vec::new() }
}

fn first_counterexample(fuzzer: &Fuzzer, seeds: std::ops::Range<u64>) -> Option<FailingRun> {
    let seed = seeds.into_iter().find(|seed| fuzzer.run(*seed).violation.is_some())?;
    let plan = fuzzer.plan(seed);
    let result = plan.run(fuzzer.system);
    shrink::shrink(fuzzer.system, seed, plan, result, &mut |_| true)
}

#[test]
fn a_seed_is_the_same_run_every_time() {
    for system in SYSTEMS {
        let fuzzer = fuzzer(*system, None);
        let summary = |seed| {
            let result = fuzzer.run(seed);
            (fuzzer.plan(seed), result.events, result.is_meaningful, result.effective)
        };
        for seed in 1..6 {
            assert_eq!(summary(seed), summary(seed), "{} {seed}", system.name());
        }
        assert_ne!(fuzzer.plan(1).steps, fuzzer.plan(2).steps);
    }
}

#[test]
fn no_property_is_violated_without_a_seeded_bug() {
    for system in SYSTEMS {
        let fuzzer = fuzzer(*system, None);
        let mut counted = 0;
        for seed in 1..151 {
            let result = fuzzer.run(seed);
            assert_eq!(result.violation, None, "{} {seed}", system.name());
            counted += u64::from(result.is_meaningful);
        }
        assert!(counted > 50, "{}: only {counted} of 150 runs are meaningful", system.name());
    }
}

/// Bugs that take hundreds or thousands of runs to find. The scorecard measures them.
const RARE_BUGS: &[&str] = &[
    "renews_at_one_server",
    "index_lost",
    "session_without_checks",
    "lock_index_anew",
    "no_indirect_probes",
    "trunc_behind_snapshot",
    "no_unique_id",
    "trusts_sessions",
    "closes_quietly",
    "wakeup_lost",
    "no_fencing",
    "lease_ignored",
    "timed_out_is_granted",
    "wall_clock_leases",
    "epoch_before_log",
    "commit_of_old_terms",
    "append_without_check",
    "commit_beyond_match",
    "read_without_quorum",
    "no_second_look",
    "tombstone_lost",
    "stops_at_once",
];

/// Bugs that the fuzzer first finds after seed 150, with that seed. The test starts there.
const FIRST_FAILING_SEEDS: &[(&str, u64)] = &[
    ("vote_reset", 210),
    ("snapshot_over_own", 221),
    ("vote_not_persisted", 232),
    ("new_members_alone", 232),
    ("change_before_own_commit", 547),
    ("stale_leader_expires", 907),
    ("event_advances_zxid", 5339),
];

#[test]
fn seeded_bugs_are_found_and_their_counterexamples_replay() {
    let mut missed = Vec::new();
    for system in SYSTEMS {
        for (bug, index) in system.seeded_bugs().iter().zip(0..) {
            let fuzzer = fuzzer(*system, Some(bug.name));
            let from = FIRST_FAILING_SEEDS.iter().find(|(name, _)| *name == bug.name).map_or(1, |(_, seed)| *seed);
            let mut seeds =
                if RARE_BUGS.contains(&bug.name) { 1..crate::search_size(4, 150) } else { from..from + 149 };
            let Some(seed) = seeds.find(|seed| fuzzer.run(*seed).violation.is_some()) else {
                missed.extend((!RARE_BUGS.contains(&bug.name)).then(|| format!("{}: {}", system.name(), bug.name)));
                continue;
            };
            // Shrinking takes hundreds of runs, so the short test does it for two bugs per system.
            if index >= crate::search_size(2, u64::MAX) {
                continue;
            }
            let counterexample = first_counterexample(&fuzzer, seed..seed + 1).expect("it violates a property");
            let text = counterexample.script(&fuzzer);
            let script = Script::parse(&text).unwrap_or_else(|error| panic!("{error:?}\n{text}"));
            let played =
                catalogue::play(&script, RecordOptions::default()).unwrap_or_else(|error| panic!("{error:?}\n{text}"));
            assert!(played.ok(), "{:?}\n{text}", played.failures);
            assert!(counterexample.command_count() <= 20, "{} entries\n{text}", counterexample.command_count());
        }
    }
    assert!(missed.is_empty(), "not found within 150 runs: {missed:?}");
}

/// Two machines with separate locks lose updates with or without the bug.
#[test]
fn a_violation_counts_only_if_it_needs_the_seeded_bug() {
    let mut fuzzer = fuzzer(catalogue::find("mutex").expect("known"), Some("silence_is_death"));
    for (name, value) in [("machines", "2"), ("locks", "own")] {
        system::set_option(fuzzer.system, &mut fuzzer.settings, name, value).expect("allowed");
        fuzzer.fixed_options.push(name.to_owned());
    }
    assert!((1..200).all(|seed| fuzzer.run(seed).violation.is_none()));
    fuzzer.settings.clear_bugs();
    assert!((1..200).any(|seed| fuzzer.run(seed).violation.is_some()));
}

#[test]
fn the_command_line_reports_the_counterexample() {
    let args = ["fuzz", "zab", "--flaw", "vote_by_id", "--seeds", "1..1000", "--json"];
    let (report, code) = json(&args);
    assert_eq!(code, Some(1));
    let keys: Vec<&str> = report.as_object().expect("an object").keys().map(String::as_str).collect();
    assert_eq!(keys.len(), 6, "{keys:?}");
    for key in ["system", "flaw", "runs", "counted", "seconds", "violation"] {
        assert!(keys.contains(&key), "{key}");
    }
    let violation = &report["violation"];
    assert!(violation["property"].is_string() && violation["says"].is_string() && violation["entries"].is_u64());
    assert_eq!(violation["seed"].as_u64(), Some(report["runs"].as_u64().expect("a number")), "seeds begin at 1");
    let one = json(&[&args[..], &["--jobs", "1"]].concat()).0;
    assert_eq!(one["violation"], *violation, "the result does not depend on the number of jobs");
    let state = std::env::temp_dir().join(format!("netsplit-{}-find.json", std::process::id()));
    let _absent = std::fs::remove_file(&state);
    for _ in 0..2 {
        let again = json(&[&args[..], &["--resume", &state.to_string_lossy()]].concat()).0;
        assert_eq!(
            (&again["runs"], &again["counted"]),
            (&report["runs"], &report["counted"]),
            "resuming finds the same counterexample"
        );
    }
    let script = std::env::temp_dir().join(format!("netsplit-{}-found.txt", std::process::id()));
    std::fs::write(&script, violation["script"].as_str().expect("a script")).expect("written");
    assert_eq!(netsplit(&["play", &script.to_string_lossy()]).status.code(), Some(0));
}

#[test]
fn shards_and_resumption_run_every_seed_once() {
    let whole = json(&["fuzz", "replication", "--seeds", "1..41", "--json"]).0;
    assert_eq!((whole["runs"].as_u64(), whole["violation"].is_null(), whole["flaw"].is_null()), (Some(40), true, true));
    let mut sums: BTreeMap<&str, u64> = BTreeMap::new();
    for shard in ["1/3", "2/3", "3/3"] {
        let (part, code) = json(&["fuzz", "replication", "--seeds", "1..41", "--shard", shard, "--json"]);
        assert_eq!(code, Some(0));
        for key in ["runs", "counted"] {
            *sums.entry(key).or_default() += part[key].as_u64().expect("a number");
        }
    }
    assert_eq!((Some(sums["runs"]), Some(sums["counted"])), (Some(40), whole["counted"].as_u64()));
    let state = std::env::temp_dir().join(format!("netsplit-{}-state.json", std::process::id()));
    let _absent = std::fs::remove_file(&state);
    let state = state.to_string_lossy().into_owned();
    for _ in 0..2 {
        let again = json(&["fuzz", "replication", "--seeds", "1..41", "--resume", &state, "--json"]).0;
        assert_eq!(again["runs"], whole["runs"], "finished seeds are not repeated");
    }
    assert_eq!(netsplit(&["fuzz", "replication", "--seeds", "1..99", "--resume", &state]).status.code(), Some(2));
}

#[test]
fn invalid_arguments_exit_2() {
    for args in [
        &["fuzz", "nowhere"][..],
        &["fuzz", "zab", "--flaw", "nothing"],
        &["fuzz", "zab", "--option", "voters=none"],
        &["fuzz", "zab", "--seeds", "7"],
        &["fuzz", "zab", "--seeds", "7..7"],
        &["fuzz", "zab", "--shard", "5/4"],
        &["fuzz", "zab", "--shard", "0/0"],
    ] {
        let output = netsplit(args);
        assert_eq!(output.status.code(), Some(2), "{args:?}");
        assert!(!output.stderr.is_empty());
    }
}

#[test]
fn a_file_keeps_its_options_and_zones_through_shrinking() {
    let setup = ["option voters 4", "option disk 3ms", "zone a n1 n2", "zone b n3 n4", "rtt a b 8ms"];
    let cluster = format!("system raft\n{}\nflaw commit_without_quorum\n\ncrash n1\n", setup.join("\n"));
    let (report, code) = json(&["fuzz", &write_script("fuzzed", &cluster), "--seeds", "1..50", "--json"]);
    assert_eq!((code, report["flaw"].as_str()), (Some(1), Some("commit_without_quorum")));
    let script = report["violation"]["script"].as_str().expect("a script");
    let is_setup = |line: &&str| ["option ", "zone ", "rtt "].iter().any(|word| line.starts_with(word));
    let mut lines: Vec<&str> = script.lines().filter(is_setup).collect();
    let mut expected = [&setup[..], &["option jitter on"]].concat();
    lines.sort();
    expected.sort();
    assert_eq!(lines, expected, "{script}");
    assert_eq!(netsplit(&["play", &write_script("fuzzed-found", script)]).status.code(), Some(0));
}

#[test]
fn merged_shards_report_what_one_run_does() {
    let shard = |args: &[&str], shard: &str| {
        let (report, _) = json(&[&["fuzz"], args, &["--shard", shard, "--json"]].concat());
        format!("{report}\n")
    };
    let merge = |reports: &[&String]| {
        let lines: String = reports.iter().map(|report| report.as_str()).collect();
        netsplit(&["fuzz", "--merge", &write_script("shards", &lines), "--json"])
    };
    let parsed = |output: std::process::Output| {
        (serde_json::from_slice::<serde_json::Value>(&output.stdout).expect("a report"), output.status.code())
    };

    let passing = ["replication", "--seeds", "1..11"];
    let (first, second) = (shard(&passing, "1/2"), shard(&passing, "2/2"));
    let (merged, code) = parsed(merge(&[&first, &second, &first]));
    let whole = json(&[&["fuzz"], &passing[..], &["--json"]].concat()).0;
    assert_eq!((merged["runs"].as_u64(), &merged["counted"], code), (Some(10), &whole["counted"], Some(0)));

    let failing = ["mutex", "--flaw", "no_lock", "--seeds", "1..201"];
    let (early, late) = (shard(&failing, "0/2"), shard(&failing, "1/2"));
    let (merged, code) = parsed(merge(&[&late, &early]));
    let whole = json(&[&["fuzz"], &failing[..], &["--json"]].concat()).0;
    assert_eq!((&merged["violation"], code), (&whole["violation"], Some(1)));

    let unsharded = format!("{whole}\n");
    for (reports, error) in [
        (&[&first][..], "--shard 0/2"),
        (&[&first, &early], "another command"),
        (&[&unsharded], "not the report of a shard"),
        (&[], "no reports"),
    ] {
        let output = merge(reports);
        let stderr = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(2) && stderr.contains(error), "{stderr}");
    }
}
