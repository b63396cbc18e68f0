//! Tests of the `netsplit` binary: its output, JSON and exit codes.

use std::collections::BTreeMap;
use std::process::{Command, Output};

use serde_json::Value;

pub fn netsplit(args: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_netsplit")).args(args).output().expect("it starts")
}

pub fn json(args: &[&str]) -> (Value, Option<i32>) {
    let output = netsplit(args);
    let text = String::from_utf8(output.stdout).expect("text");
    (serde_json::from_str(&text).unwrap_or_else(|error| panic!("{args:?}: {error}\n{text}")), output.status.code())
}

pub fn write_script(name: &str, text: &str) -> String {
    let path = std::env::temp_dir().join(format!("netsplit-{}-{name}.txt", std::process::id()));
    std::fs::write(&path, text).expect("a temporary file can be written");
    path.to_string_lossy().into_owned()
}

#[test]
fn list_reports_systems_options_bugs_and_scenarios() {
    let (list, code) = json(&["list", "--json"]);
    assert_eq!(code, Some(0));
    let system = &list[0];
    for field in ["system", "title"] {
        assert!(system[field].is_string(), "{field}");
    }
    assert!(system["options"][0]["name"].is_string() && system["options"][0]["default"].is_string());
    for field in ["name", "title", "violates"] {
        assert!(system["flaws"][0][field].is_string(), "{field}");
    }
    assert!(system["scenarios"].as_array().is_some_and(|scenarios| scenarios.len() >= 8));
}

fn stdout(args: &[&str]) -> String {
    String::from_utf8(netsplit(args).stdout).expect("text")
}

#[test]
fn list_is_an_overview_and_list_of_a_system_has_every_command() {
    let overview = stdout(&["list"]);
    assert!(overview.lines().count() < 20 && overview.contains("etcd"), "{overview}");
    for (system, words) in [("etcd", &["member add", "defrag", "etcd/opening", "latency"][..]), ("consul", &["leave"])]
    {
        let details = stdout(&["list", system]);
        assert!(words.iter().all(|word| details.contains(word)), "{details}");
    }
    assert_eq!(json(&["list", "etcd", "--json"]).0[0]["system"], "etcd");
    assert_eq!(netsplit(&["list", "nowhere"]).status.code(), Some(2));
}

#[test]
fn the_released_names_of_commands_and_flags_still_work() {
    let history = "tests/data/histories/porcupine/c01-bad.txt";
    let why = |flag| vec!["why", "replication/two_primaries", flag, "acknowledged_writes_survive"];
    let explore = |flag| vec!["explore", "replication", "--states", "300", flag, "1"];
    for (released, current) in [
        (vec!["hunt", "mutex", "--flaw", "no_lock"], vec!["fuzz", "mutex", "--flaw", "no_lock"]),
        (vec!["judge", history], vec!["check", history]),
        (why("--claim"), why("--invariant")),
        (explore("--orders"), explore("--admin-commands")),
    ] {
        let [released, current] = [released, current].map(|args| {
            let (mut report, code) = json(&[&args[..], &["--json"]].concat());
            // With several threads, the runs that were under way when one failed are counted too.
            for varying in ["seconds", "runs", "counted"] {
                report[varying] = Value::Null;
            }
            (report, code)
        });
        assert_eq!(released, current);
    }
}

#[test]
fn verdicts_are_coloured_only_when_colour_is_wanted() {
    let is_coloured = |variables: &[(&str, &str)]| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_netsplit"));
        command.args(["fuzz", "mutex", "--seeds", "1..3"]).env_clear().envs(variables.iter().copied());
        command.output().expect("it starts").stdout.contains(&0x1b)
    };
    assert!(!is_coloured(&[]), "a pipe gets no colour");
    assert!(is_coloured(&[("CLICOLOR_FORCE", "1")]));
    assert!(!is_coloured(&[("CLICOLOR_FORCE", "1"), ("NO_COLOR", "1")]));
}

#[test]
fn play_reports_and_exits_by_its_expectations() {
    let (list, _) = json(&["list", "--json"]);
    let (system, scenario) =
        (list[0]["system"].as_str().expect("a name"), list[0]["scenarios"][0]["name"].as_str().expect("a name"));
    let (report, code) = json(&["play", &format!("{system}/{scenario}"), "--json"]);
    assert_eq!((code, &report["ok"]), (Some(0), &Value::Bool(true)));
    assert!(report["virtual_ms"].as_f64().is_some_and(|ms| ms > 0.0));
    assert!(report["actions"].as_u64().is_some_and(|actions| actions > 10));
    assert_eq!(report["trace_hash"].as_str().map(str::len), Some(16));

    let failing = write_script("vain", &format!("system {system}\nrun 1s\nexpect n1 is asleep\n"));
    let (report, code) = json(&["play", &failing, "--json"]);
    assert_eq!((code, &report["ok"]), (Some(1), &Value::Bool(false)));
}

#[test]
fn bad_input_exits_2_with_file_line_column_and_hint() {
    let (list, _) = json(&["list", "--json"]);
    let system = list[0]["system"].as_str().expect("a name");
    let bad = write_script("bad", &format!("system {system}\n\n  crsh n1\n"));
    let output = netsplit(&["play", &bad]);
    let stderr = String::from_utf8_lossy(&output.stderr).into_owned();
    assert_eq!(output.status.code(), Some(2), "{stderr}");
    assert!(stderr.starts_with(&format!("{bad}:3:3: ")) && stderr.contains("did you mean `crash`?"), "{stderr}");
    assert!(stderr.contains("3 |   crsh n1\n  |   ^^^^\n"), "{stderr}");
    for args in [
        vec!["play", "nowhere/nothing"],
        vec!["play", "no-such-file.txt"],
        vec!["play", &bad, "--option", "latency"],
        vec!["explore", "nowhere"],
        vec!["explore", system, "--projection", "nothing"],
        vec!["explore", system, "--flaw", "nothing"],
        vec!["play"],
    ] {
        let output = netsplit(&args);
        assert_eq!(output.status.code(), Some(2), "{args:?}: {}", String::from_utf8_lossy(&output.stderr));
        assert!(!output.stderr.is_empty());
    }
}

#[test]
fn io_errors_and_invalid_limits_exit_2() {
    let folder = std::env::temp_dir().to_string_lossy().into_owned();
    for (args, expected) in [
        (&["play", &folder][..], "cannot read"),
        (&["hunt", "replication", "--seeds", "1..3", "--resume", &folder], "cannot read"),
        (&["hunt", "replication", "--seeds", "1..3", "--resume", "/no/such/folder/state.json"], "cannot write"),
        (&["scorecard", "--starts", "0"], "--starts"),
        (&["scorecard", "--runs", "18446744073709551615"], "--runs"),
        (&["scorecard", "--clean", "18446744073709551615"], "--clean"),
    ] {
        let output = netsplit(args);
        let stderr = String::from_utf8_lossy(&output.stderr).into_owned();
        assert_eq!(output.status.code(), Some(2), "{args:?}: {stderr}");
        assert!(stderr.contains(expected) && !stderr.contains("panicked"), "{args:?}: {stderr}");
    }
}

#[test]
fn a_cause_precedes_its_effect_in_the_trace() {
    let (list, _) = json(&["list", "--json"]);
    let (system, scenario) =
        (list[0]["system"].as_str().expect("a name"), list[0]["scenarios"][0]["name"].as_str().expect("a name"));
    let output = netsplit(&["trace", &format!("{system}/{scenario}"), "--format", "json"]);
    let text = String::from_utf8(output.stdout).expect("text");
    let lines: Vec<Value> =
        text.lines().map(|line| serde_json::from_str(line).expect("one JSON value per line")).collect();
    assert!(lines.len() > 50);
    let mut caused = 0;
    for (index, line) in lines.iter().enumerate() {
        let (number, cause) = (line["number"].as_u64().expect("a number"), line["cause"].as_u64().expect("a cause"));
        assert_eq!(number, index as u64 + 1);
        assert!(cause < number);
        if line["event"] == "deliver" {
            assert_eq!(lines[cause as usize - 1]["event"], "send", "{line}");
            caused += 1;
        }
    }
    assert!(caused > 5);
}

#[test]
fn explore_reports_counts_and_completeness() {
    let (list, _) = json(&["list", "--json"]);
    let system = list[0]["system"].as_str().expect("a name");
    let (report, code) = json(&["explore", system, "--states", "2000", "--json"]);
    assert_eq!(code, Some(0), "{report}");
    for field in ["distinct", "transitions", "depth"] {
        assert!(report[field].as_u64().is_some_and(|n| n > 1), "{field}");
    }
    assert!(report["complete"].is_boolean() && report["violations"].is_array());
}

/// The state count and depth are those of the TLA+ specification `TwoPhase`.
#[test]
fn two_phase_commit_has_as_many_states_as_the_textbook() {
    for n in 1..=4_u32 {
        let participants = format!("participants={n}");
        let args = ["explore", "two_phase_commit", "--option", &participants, "--projection", "twophase", "--json"];
        let (report, code) = json(&args);
        let distinct = 6_u64.pow(n) + 4_u64.pow(n) + 2_u64.pow(n);
        assert_eq!((code, &report["complete"]), (Some(0), &Value::Bool(true)), "{report}");
        assert_eq!(
            (report["distinct"].as_u64(), report["depth"].as_u64()),
            (Some(distinct), Some(3 * u64::from(n) + 2))
        );
    }
}

#[test]
fn a_counterexample_is_the_shortest_and_plays() {
    let args = ["explore", "two_phase_commit", "--flaw", "majority", "--projection", "twophase", "--json"];
    let (report, code) = json(&args);
    assert_eq!(code, Some(1), "{report}");
    let violations = report["violations"].as_array().expect("a list");
    let found = violations
        .iter()
        .find(|found| found["property"] == "all_or_nothing")
        .expect("the property that the bug violates");
    // Two vote yes, the coordinator receives both votes and commits, the third votes no, and one commits. With the
    // initial state that makes eight states.
    assert_eq!(found["depth"], 8, "{found}");
    assert_eq!(found["property_name"], "atomicity");
    let text = found["script"].as_str().expect("a script");
    let (played, code) = json(&["play", &write_script("majority", text), "--json"]);
    assert_eq!((code, &played["ok"]), (Some(0), &Value::Bool(true)), "{played}\n{text}");
    assert!(
        played["violations"]
            .as_array()
            .is_some_and(|all| all.iter().any(|violation| violation["property"] == "all_or_nothing"))
    );
}

/// The broker redelivers after a connection reset, and the seeded bug mistakes that for the lock holder's death.
#[test]
fn a_bug_that_needs_a_connection_reset_is_found_only_with_resets() {
    let args = ["explore", "lock_queue", "--flaw", "redelivery_is_the_lock", "--option", "clients=2", "--timers", "1"];
    let args = [&args[..], &["--depth", "19", "--json"]].concat();
    let (report, code) = json(&args);
    assert_eq!(code, Some(0), "{report}");
    let (report, code) = json(&[&args[..], &["--resets", "1"]].concat());
    assert_eq!(code, Some(1), "{report}");
    let text = report["violations"][0]["script"].as_str().expect("a script");
    assert!(text.contains("\nreset b1 n1\n"), "{text}");
    let (played, code) = json(&["play", &write_script("redelivery", text), "--json"]);
    assert_eq!((code, &played["ok"]), (Some(0), &Value::Bool(true)), "{played}\n{text}");
}

/// The number of threads affects neither the counts nor the choice of counterexample.
#[test]
fn explore_reports_the_same_for_any_number_of_jobs() {
    for line in [
        "lock_queue --option clients=2 --operations 2 --resets 1",
        "two_phase_commit --option participants=2 --crashes 1 --network unordered --states 5000",
        "two_phase_commit --option participants=2 --flaw no_overlooked",
        "two_phase_commit --projection twophase --flaw majority",
        "replication --flaw ack_before_sync --crashes 1 --orders 1 --states 20000",
        "mutex --option threads=3 --flaw test_then_set",
    ] {
        let report = |jobs: &str| {
            let args: Vec<&str> =
                ["explore"].into_iter().chain(line.split(' ')).chain(["--json", "--jobs", jobs]).collect();
            let (mut report, _) = json(&args);
            report["seconds"] = Value::Null;
            report
        };
        let [one, two, three] = ["1", "2", "3"].map(report);
        assert_eq!(one, two, "{line}");
        assert_eq!(one, three, "{line}");
        for (index, found) in one["violations"].as_array().into_iter().flatten().enumerate() {
            let text = found["script"].as_str().expect("a script");
            let (played, code) = json(&["play", &write_script(&format!("jobs-{index}"), text), "--json"]);
            assert_eq!((code, &played["ok"]), (Some(0), &Value::Bool(true)), "{line}: {played}\n{text}");
        }
    }
}

#[test]
fn a_long_run_needs_little_memory_and_short_seeks() {
    let length = crate::search_size(200_000, 1_000_000);
    let output = netsplit(&["bench", "--run", &length.to_string()]);
    let text = String::from_utf8(output.stdout).expect("text");
    let numbers: Vec<u64> = text.split(|c: char| !c.is_ascii_digit()).filter_map(|word| word.parse().ok()).collect();
    let [events, checkpoints, between, rest @ ..] = numbers.as_slice() else { panic!("{text}") };
    assert!(*events >= length && *checkpoints <= 64, "{text}");
    // Even at a slow 1 µs per event, a seek re-executes for less than 50 ms.
    assert!(*between <= 32_768, "{text}");
    // Not every platform reports memory use.
    assert!(rest.first().is_none_or(|kilobytes| *kilobytes < 100_000), "{text}");
}

#[test]
fn a_trace_has_vector_clocks_for_shiviz() {
    let output = netsplit(&["trace", "replication/opening", "--format", "shiviz"]);
    let text = String::from_utf8(output.stdout).expect("text");
    let mut clocks: BTreeMap<String, Value> = BTreeMap::new();
    for line in text.lines() {
        let (host, rest) = line.split_once(' ').expect("a host first");
        let end = rest.find('}').expect("a clock") + 1;
        let clock: Value = serde_json::from_str(&rest[..end]).expect("JSON");
        let before = clocks.insert(host.to_owned(), clock.clone()).unwrap_or_default();
        assert_eq!(clock[host].as_u64(), Some(before[host].as_u64().unwrap_or(0) + 1), "{line}");
        for (other, count) in before.as_object().into_iter().flatten() {
            assert!(clock[other].as_u64() >= count.as_u64(), "{line}");
        }
    }
    let merged = clocks.values().filter(|clock| clock.as_object().is_some_and(|clock| clock.len() > 1)).count();
    assert!(merged > 1, "messages carry clocks");
}

#[test]
fn raft_traces_have_the_format_of_etcds_trace_validation() {
    let output = netsplit(&["trace", "raft/split_vote", "--format", "etcd-raft"]);
    let text = String::from_utf8(output.stdout).expect("text");
    let lines: Vec<Value> = text.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect();
    assert!(lines.iter().all(|line| line["tag"] == "trace" && line["event"]["conf"][0].is_array()));
    assert!(lines.windows(2).all(|pair| pair[0]["ts"].as_u64() < pair[1]["ts"].as_u64()));
    let names: Vec<&str> = lines.iter().filter_map(|line| line["event"]["name"].as_str()).collect();
    assert_eq!(&names[..5], ["InitState", "InitState", "InitState", "InitState", "BecomeCandidate"]);
    for name in ["SendRequestVoteRequest", "ReceiveRequestVoteRequest", "BecomeLeader", "Replicate", "Ready"] {
        assert!(names.contains(&name), "{name}");
    }
    let other = netsplit(&["trace", "zab/opening", "--format", "etcd-raft"]);
    assert_eq!(other.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&other.stderr).contains("only for Raft runs"));
}

#[test]
fn import_prints_a_script_that_plays_like_the_file() {
    let samples = concat!(env!("CARGO_MANIFEST_DIR"), "/src/suite/configurations/samples");
    let properties = format!("{samples}/application.properties");
    let script = stdout(&["import", &properties]);
    assert!(
        script.contains("option servers 4\n") && script.contains("zone az1 n1 n4\n"),
        "cluster.conf is found: {script}"
    );
    assert!(script.contains("db.password.0") && !script.contains("SECRET"), "{script}");
    let [direct, imported] =
        [properties, write_script("imported.txt", &script)].map(|path| json(&["play", &path, "--json"]).0);
    assert_eq!(direct["trace_hash"], imported["trace_hash"]);
    assert_eq!(direct["configuration"]["product"], "Nacos");
}

#[test]
fn a_configuration_error_has_its_position_but_does_not_quote_the_line() {
    for (name, text, expected) in [
        ("flags.sh", "etcd --discovery-token=SECRET --election-timeout=300", "flags.sh.txt:1:31: "),
        ("other.ini", "password=SECRET\n", "supported: etcd (YAML"),
    ] {
        let output = netsplit(&["play", &write_script(name, text)]);
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(2) && error.contains(expected) && !error.contains("SECRET"), "{error}");
    }
}
