//! The fuzzer: it is deterministic, finds no violation without a seeded bug, and its counterexamples replay.

use std::collections::BTreeMap;
use std::ops::Range;

use catalogue::SYSTEMS;
use engine::command::Command;
use engine::lexer::Lexer;
use engine::script::Script;
use engine::system::{self, RecordOptions, Settings, System};
use lab::fuzz::{FailingRun, Failure, Fuzzer, Plan, PlanStep, Search, StepKind};
use sim::Span;
use worker_api::fuzz_stats::FuzzStats;

use super::command_line::{json, netsplit, write_script};

fn fuzzer(system: &'static dyn System, bug: Option<&str>) -> Fuzzer {
    let mut settings = Settings::defaults(system.options());
    if let Some(bug) = bug {
        system::set_bug(system, &mut settings, bug, true).expect("a seeded bug of the system");
    }
    Fuzzer { system, settings, fixed_options: Vec::new() }
}

fn first_failure(fuzzer: &Fuzzer, mut seeds: Range<u64>) -> Option<Failure> {
    let mut search = Search::new(fuzzer.clone());
    seeds.find_map(|seed| search.run(seed, &mut FuzzStats::default()))
}

#[test]
fn a_seed_determines_the_run() {
    for system in SYSTEMS {
        let fuzzer = fuzzer(*system, None);
        assert_eq!(fuzzer.plan(1), fuzzer.plan(1));
        assert_ne!(fuzzer.plan(1).steps, fuzzer.plan(2).steps);
        let mut search = Search::new(fuzzer);
        let mut stats_of = |seed| {
            let mut stats = FuzzStats::default();
            search.run(seed, &mut stats);
            stats
        };
        let in_order: Vec<FuzzStats> = (1..13).map(&mut stats_of).collect();
        assert_ne!(in_order[0], in_order[1]);
        // Going back replays the campaign, whose corpus has entries by then.
        assert_eq!([stats_of(11), stats_of(12)], in_order[10..], "{}", system.name());
    }
}

const SURVIVE_DISK_LOSS: &[&str] = &["replication", "zab", "raft", "zookeeper", "consul", "nacos", "lock_service"];

#[test]
fn no_property_is_violated_without_a_seeded_bug() {
    for system in SYSTEMS {
        let (mut search, mut stats) = (Search::new(fuzzer(*system, None)), FuzzStats::default());
        // Few of Consul's runs end with the three initial voters that a lost disk needs.
        let runs = if system.name() == "consul" { 150 } else { crate::search_size(75, 150) };
        for seed in 1..=runs {
            let failure = search.run(seed, &mut stats);
            assert_eq!(failure.map(|failure| failure.property()), None, "{} {seed}", system.name());
        }
        assert!(
            stats.meaningful_runs > runs / 3,
            "{}: only {} of {runs} runs are meaningful",
            system.name(),
            stats.meaningful_runs
        );
        let loses_disks = ["wipe", "restore-disk"].iter().any(|fault| stats.faults.contains_key(*fault));
        assert_eq!(loses_disks, SURVIVE_DISK_LOSS.contains(&system.name()), "{}", system.name());
    }
}

#[test]
fn seeded_bugs_do_not_affect_the_sampled_options() {
    for system in SYSTEMS {
        let expected = fuzzer(*system, None).plan(1).settings;
        for bug in system.seeded_bugs() {
            let mut settings = fuzzer(*system, Some(bug.name)).plan(1).settings;
            assert!(settings.has_bug(bug.name));
            settings.clear_bugs();
            assert_eq!(settings, expected, "{}: {}", system.name(), bug.name);
        }
    }
}

/// Bugs that take more than about 100 runs from seed 1, each with a campaign that finds it within 60. The test starts
/// there. After a change to the search or a system, look for another with `netsplit fuzz --seeds A..A+60`.
const FIRST_SEEDS: &[(&str, &str, u64)] = &[
    ("replication", "torn_snapshot_accepted", 5_000),
    ("lock_queue", "forgets_token", 5_000),
    ("zab", "epoch_before_log", 68_000),
    ("zab", "trunc_behind_snapshot", 15_000),
    ("zab", "new_members_alone", 3_000),
    ("raft", "commit_beyond_match", 1_000),
    ("raft", "change_before_own_commit", 13_000),
    ("raft", "read_without_quorum", 33_000),
    ("swim", "no_refutation", 4_000),
    ("zookeeper", "no_unique_id", 20_000),
    ("zookeeper", "event_advances_zxid", 18_000),
    ("zookeeper", "no_failover", 16_000),
    ("zookeeper", "stops_at_once", 10_000),
    ("zookeeper", "no_retry_budget", 1_000),
    ("zookeeper", "forgets_token", 130_000),
    ("etcd", "no_fencing", 12_000),
    ("etcd", "no_second_look", 2_000),
    ("etcd", "stale_leader_expires", 1_000),
    ("etcd", "forgets_token", 31_000),
    ("etcd", "stops_at_once", 2_000),
    ("nacos", "index_lost", 20_000),
    ("nacos", "snapshot_over_own", 2_000),
    ("nacos", "stops_at_once", 3_000),
    ("consul", "lock_index_anew", 12_000),
    ("consul", "forgets_token", 1_000),
    ("consul", "registers_for_good", 6_000),
    ("consul", "stops_at_once", 11_000),
    ("lock_service", "no_fencing", 14_000),
    ("lock_service", "lease_ignored", 18_000),
    ("lock_service", "forgets_token", 37_000),
];

/// Bugs for which no such campaign is known. Only the long test searches for them.
const RARE_BUGS: &[(&str, &str)] =
    &[("raft", "commit_of_old_terms"), ("zookeeper", "no_fencing"), ("zookeeper", "trusts_sessions")];

#[test]
fn seeded_bugs_are_found_and_their_counterexamples_replay() {
    let mut missed = Vec::new();
    for system in SYSTEMS {
        for (bug, index) in system.seeded_bugs().iter().zip(0..).step_by(crate::search_size(2, 1) as usize) {
            let id = (system.name(), bug.name);
            let from = FIRST_SEEDS.iter().find(|(system, bug, _)| (*system, *bug) == id).map_or(1, |(.., seed)| *seed);
            let runs = if RARE_BUGS.contains(&id) { crate::search_size(0, 50_000) } else { 1_000 };
            let fuzzer = fuzzer(*system, Some(bug.name));
            let Some(failure) = first_failure(&fuzzer, from..from + runs) else {
                missed.extend((runs > 0).then(|| format!("{}: {} in {runs} runs", system.name(), bug.name)));
                continue;
            };
            // Shrinking takes hundreds of runs, so the short test does it for one bug per system.
            if index >= crate::search_size(1, u64::MAX) {
                continue;
            }
            let counterexample = failure.shrink(*system);
            let text = counterexample.script(&fuzzer);
            let script = Script::parse(&text).unwrap_or_else(|error| panic!("{error:?}\n{text}"));
            let played =
                catalogue::play(&script, RecordOptions::default()).unwrap_or_else(|error| panic!("{error:?}\n{text}"));
            assert!(played.ok(), "{:?}\n{text}", played.failures);
            assert!(counterexample.command_count() <= 20, "{} entries\n{text}", counterexample.command_count());
        }
    }
    assert!(missed.is_empty(), "not found: {missed:?}");
}

/// The violation needs the healing steps that have no effect, and some of them name agents that shrinking removes.
#[test]
fn a_counterexample_names_no_removed_node() {
    let fuzzer = fuzzer(catalogue::find("swim").expect("known"), Some("no_refutation"));
    let failure = first_failure(&fuzzer, 4_000..4_100).expect("a violation");
    let text = failure.shrink(fuzzer.system).script(&fuzzer);
    assert!(text.contains("option agents 3") && text.contains("restart n3") && !text.contains("n4"), "{text}");
    lab::testing::play(fuzzer.system, &text);
}

/// A plan for Raft whose steps are 100 ms apart.
fn raft_plan(options: &[(&str, &str)], steps: &[(StepKind, &str)]) -> (Fuzzer, Plan) {
    let mut fuzzer = fuzzer(catalogue::find("raft").expect("known"), None);
    for (name, value) in options {
        system::set_option(fuzzer.system, &mut fuzzer.settings, name, value).expect("allowed");
    }
    let steps = steps.iter().map(|(kind, line)| {
        let command = Command::parse(&mut Lexer::new(line)).expect("a command");
        PlanStep { gap: Span::millis(100), command, kind: *kind }
    });
    let settings = fuzzer.settings.clone();
    (fuzzer, Plan { settings, keeps_options: false, steps: steps.collect(), tail: Span::seconds(300), heals: true })
}

/// etcd-io/raft's leader keeps probing a follower that has lost an uncommitted entry.
#[test]
fn endless_traffic_that_reaches_the_event_limit_is_a_counterexample() {
    let lines = [
        "fire n1 election",
        "partition n1 n2 c1 | n3 n4 n5 c2",
        "save-disk n2",
        "c1 put x 1",
        "crash n2",
        "restore-disk n2",
        "restart n2",
        "c1 put x 2",
    ];
    let options = [("check_quorum", "off"), ("latency", "100us")];
    let (fuzzer, plan) = raft_plan(&options, &lines.map(|line| (StepKind::Fault, line)));
    let violation = plan.run(fuzzer.system).violation.expect("a violation");
    assert_eq!(violation.property, "traffic_is_bounded");
    let text = FailingRun { seed: 1, violation, plan }.script(&fuzzer);
    let played = catalogue::play(&Script::parse(&text).expect("parses"), RecordOptions::default()).expect("plays");
    assert!(played.ok() && text.ends_with("expect traffic_is_bounded violated\n"), "{:?}\n{text}", played.failures);
}

/// etcd-io/raft promises nothing for a wiped server, which exits.
#[test]
fn a_plan_ends_before_a_disk_loss_that_the_system_need_not_survive() {
    for (crash, is_violated) in [(StepKind::CrashBeforeDiskLoss, false), (StepKind::Fault, true)] {
        let steps = [
            (StepKind::Request, "fire n1 election"),
            (crash, "crash n3"),
            (StepKind::Fault, "wipe n3"),
            (StepKind::Healing, "restart n3"),
        ];
        let (fuzzer, plan) = raft_plan(&[("voters", "3")], &steps);
        assert_eq!(plan.run(fuzzer.system).violation.is_some(), is_violated);
    }
}

/// Two machines with separate locks lose updates with or without the bug.
#[test]
fn a_violation_counts_only_if_it_needs_the_seeded_bug() {
    let mut fuzzer = fuzzer(catalogue::find("mutex").expect("known"), Some("silence_is_death"));
    for (name, value) in [("machines", "2"), ("locks", "own")] {
        system::set_option(fuzzer.system, &mut fuzzer.settings, name, value).expect("allowed");
        fuzzer.fixed_options.push(name.to_owned());
    }
    assert!(first_failure(&fuzzer, 1..200).is_none());
    fuzzer.settings.clear_bugs();
    assert!(first_failure(&fuzzer, 1..200).is_some());
}

#[test]
fn the_command_line_reports_the_counterexample() {
    let args = ["fuzz", "zab", "--flaw", "vote_by_id", "--seeds", "1..1000", "--json"];
    let (report, code) = json(&args);
    assert_eq!(code, Some(1));
    let keys: Vec<&str> = report.as_object().expect("an object").keys().map(String::as_str).collect();
    assert_eq!(keys.len(), 8, "{keys:?}");
    for key in ["system", "flaw", "runs", "counted", "events", "seconds", "known_problems", "violation"] {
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
fn a_time_limit_ends_the_search_and_the_resume_file_continues_it() {
    let state = std::env::temp_dir().join(format!("netsplit-{}-limited.json", std::process::id()));
    let _absent = std::fs::remove_file(&state);
    let state = state.to_string_lossy().into_owned();
    let args = ["fuzz", "mutex", "--seeds", "1..101", "--json"];
    let (part, code) = json(&[&args[..], &["--resume", &state, "--time-limit", "0.001"]].concat());
    assert_eq!(code, Some(0));
    assert!(part["runs"].as_u64().is_some_and(|runs| runs < 100), "{part}");
    let (continued, whole) = (json(&[&args[..], &["--resume", &state]].concat()).0, json(&args).0);
    for key in ["runs", "counted", "events"] {
        assert_eq!(continued[key], whole[key], "{key}");
    }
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
        &["fuzz", "zab", "--time-limit", "0"],
        &["fuzz", "zab", "--time-limit", "soon"],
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
fn merged_shards_equal_an_unsharded_run() {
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
