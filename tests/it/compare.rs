//! Two runs beside each other, and all stores under one partition.

use serde_json::Value;

use crate::command_line::{json, netsplit, script};

fn compared(name: &str, left: &str, right: &str) -> Value {
    json(&["compare", &script(name, &format!("{left}\nbeside\n{right}")), "--json"]).0
}

#[test]
fn two_runs_are_told_apart() {
    let (found, _) = json(&["compare", "etcd/deposed_by_a_guest", "etcd/guest_asks_first", "--json"]);
    assert_eq!((&found["parted"], &found["happened"][1]), (&Value::Null, &Value::Null));
    assert_eq!(found["happened"][0]["says"], "n3: campaigns");

    let run = |harm: &str| format!("system etcd\nuntil elected\nrun 1s\n{harm}c1 put x 1\nrun 2s\n");
    let file = script("two runs", &format!("{}\r\n Beside \r\n{}", run(""), run("isolate c1\n")));
    let (found, code) = json(&["compare", &file, "--json"]);
    assert_eq!(code, Some(0));
    assert_eq!(found["parted"]["asked"], "put x 1");
    let ends = [0, 1].map(|side| found["parted"]["ends"][side]["says"].clone());
    assert_eq!(ends, ["ok", "pending"]);
    assert_eq!(netsplit(&["compare", &script("one run", &run(""))]).status.code(), Some(2));
}

#[test]
fn what_is_shown_side_by_side_is_there() {
    for name in catalogue::SIDE_BY_SIDE.as_flattened() {
        let (system, scenario) = name.split_once('/').expect("a system and its scenario");
        let system = catalogue::find(system).unwrap_or_else(|problem| panic!("{name}: {problem:?}"));
        assert!(system.scenarios().iter().any(|(known, _)| *known == scenario), "{name}");
    }
}

#[test]
fn one_workload_drives_every_pair() {
    let asked = "at 15s\nc1 put x 1\nat 17s\nc2 get x\nc1 register web\nat 20s\nc2 lookup web\nc1 lock printer\nat 22s\n\
                 c2 lock printer\nat 24s\nc1 unlock printer\nat 30s\n";
    for other in ["etcd", "consul", "nacos"] {
        let found = compared(other, &format!("system zookeeper\n{asked}"), &format!("system {other}\n{asked}"));
        assert_eq!(found["parted"], Value::Null, "{other}");
        for run in [&found["runs"][0], &found["runs"][1]] {
            assert_eq!(run["operations"]["answered"], 7, "{run}");
            assert!(run["lost"] == 0 && run["acknowledged"].as_u64() > Some(0), "{run}");
        }
    }
}

#[test]
fn a_lookup_that_finds_others_differs() {
    let asked = "at 15s\nc1 register web\nrun 200ms\nc2 lookup web\nrun 1s\n";
    let found = compared("lookup", &format!("system etcd\n{asked}"), &format!("system nacos\n{asked}"));
    assert_eq!([0, 1].map(|side| found["parted"]["ends"][side]["says"].clone()), ["c1", "no instances"]);
}

#[test]
fn the_same_answer_much_later_differs() {
    let (found, _) = json(&["compare", "etcd/long_pause", "consul/paused_holder", "--json"]);
    assert_eq!([&found["parted"]["client"], &found["parted"]["asked"]], ["c2", "lock printer"]);
    let [lease, delay] = [0, 1].map(|side| found["parted"]["ends"][side]["took_ms"].as_f64().expect("a time"));
    assert!(lease < 10_000.0 && delay > 15_000.0, "{lease} {delay}");
}

#[test]
fn the_sides_of_a_partition_are_told_after_it_has_healed() {
    let (found, _) = json(&["compare", "zookeeper/third_cut_off", "nacos/third_cut_off", "--json"]);
    let answered = |run: usize| [0, 1].map(|side| found["runs"][run]["sides"][side]["operations"]["answered"].clone());
    assert_eq!([answered(0), answered(1)], [[0, 2], [2, 2]]);
    let at = found["calls_parted"]["at_ms"].as_f64().expect("calls fared otherwise");
    assert!((20_000.0..60_000.0).contains(&at), "{at}");
}

#[test]
fn no_store_answers_everybody_and_is_linearizable() {
    // Whether the smaller side is answered when it writes and when it reads, whether one order explains all, whether writes are lost.
    let expected = [
        ("replication", "asynchronous", [true, true, false, true]),
        ("replication", "semi-synchronous", [false, true, false, false]),
        ("replication", "synchronous", [false, true, true, false]),
        ("zookeeper", "", [false, false, true, false]),
        ("etcd", "", [false, false, true, false]),
        ("etcd", "serializable reads", [false, true, false, false]),
        ("nacos", "ephemeral instances", [true, true, false, false]),
        ("nacos", "persistent instances", [false, true, false, false]),
        ("nacos", "configurations", [false, true, false, false]),
        ("consul", "", [false, false, true, false]),
        ("consul", "consistent reads", [false, false, true, false]),
        ("consul", "stale reads", [false, true, false, false]),
    ];
    let (found, _) = json(&["compare", "--json"]);
    let rows = found.as_array().expect("a row for each store");
    assert_eq!(rows.len(), expected.len());
    for (row, (system, manner, expected)) in rows.iter().zip(expected) {
        let name = format!("{system} {manner}");
        assert_eq!([&row["system"], &row["manner"]], [system, manner]);
        let [writes, reads] = ["writes", "reads"].map(|kind| row["smaller_side"][kind]["answered"] != 0);
        assert_eq!([writes, reads, row["linearizable"] == true, row["lost"] != 0], expected, "{name}");
        assert_eq!(row["against"].is_null(), row["linearizable"] == true, "{name}");
        assert_eq!(row["copies"], if manner == "synchronous" { 1 } else { 2 }, "{name}");
        assert!(row["agreed_after_ms"].is_number(), "{name}: copies agree again");
        let write = row["latency_ms"]["write"].as_f64();
        assert!(write.is_some_and(|took| took < 100.0), "{name} is ready before the cut: {write:?}");
    }
}

#[test]
fn healthy_hosts_flap_in_the_catalog_and_lifeguard_damps_it() {
    let wronged = |scenario: &str| {
        let trace = String::from_utf8(netsplit(&["trace", scenario, "--format", "text"]).stdout).expect("text");
        trace
            .lines()
            .filter(|line| line.contains("'s serfHealth check critical") && !line.contains("marks c7's"))
            .count()
    };
    assert_eq!(["consul/flapping", "consul/flapping_with_lifeguard"].map(wronged), [10, 1]);
}

#[test]
fn a_few_lost_calls_differ_from_none() {
    let (found, _) = json(&["compare", "etcd/rolling_restart", "etcd/rolling_restart_loses", "--json"]);
    assert_eq!(found["calls_parted"]["answered_percent"][0], 100);
}
