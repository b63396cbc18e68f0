//! A property's released name works wherever a name is input, and stays in machine-readable output.

use engine::system::{RecordOptions, Settings};
use netsplit::FuzzTarget;
use serde_json::Value;

use crate::command_line::{json, netsplit, write_script};

/// One line per released property: its system and its name. Lines are never changed or removed.
const RELEASED: &str = include_str!("../data/released_properties.txt");

/// Violates `mutual_exclusion`, which was released as `one_holder`.
const SCENARIO: &str = "mutex/unlock_by_anyone";

#[test]
fn every_released_name_is_an_alias_and_is_listed_in_json() {
    let (listed, _) = json(&["list", "--json"]);
    for line in RELEASED.lines() {
        let (system, released) = line.split_once(' ').expect("a system and a name");
        let system = catalogue::find(system).expect("a system");
        let engine = system.start(&Settings::defaults(system.options()), RecordOptions::default());
        let name = engine.property_name(released).unwrap_or_else(|| panic!("{line}: unknown"));
        assert_eq!(system.released_property_name(name), released, "{line}");
        assert!(engine.property_status(released).is_some(), "{line}");
        assert_eq!(engine.property_status(released), engine.property_status(name), "{line}");

        let mut systems = listed.as_array().into_iter().flatten();
        let listed = systems.find(|listed| listed["system"] == system.name()).expect("listed");
        let has = |key: &str, is_match: &dyn Fn(&Value) -> bool| {
            listed[key].as_array().is_some_and(|all| all.iter().any(is_match))
        };
        if system.property_names().contains(&name) {
            assert!(has("claims", &|claim| claim == released), "{line}");
            assert!(has("expects", &|entry| entry["word"] == released && entry["property_name"] == name), "{line}");
        }
        if system.seeded_bugs().iter().any(|bug| bug.violates == name) {
            assert!(has("flaws", &|bug| bug["violates"] == released && bug["property_name"] == name), "{line}");
        }
    }
}

#[test]
fn a_script_can_wait_for_and_expect_a_released_name() {
    let script = "system two_phase_commit\nexpect all_or_nothing holds\n";
    let unexercised = netsplit::play(script).expect("valid");
    assert_eq!(unexercised.failures, [(2, "atomicity was never exercised in this run".into())]);

    let system = catalogue::find("mutex").expect("a system");
    let source = engine::system::scenario(system, "unlock_by_anyone").expect("a scenario");
    let current = "expect mutual_exclusion violated\n";
    assert!(source.contains(current));
    let script = source.replace(current, "until one_holder violated\nexpect one_holder violated\n");
    let (report, code) = json(&["play", &write_script("released-name", &script), "--json"]);
    assert_eq!(code, Some(0), "{report}");
    let is_reported = |found: &Value| found["property"] == "one_holder" && found["property_name"] == "mutual_exclusion";
    assert!(report["violations"].as_array().is_some_and(|all| all.iter().any(is_reported)), "{report}");
}

#[test]
fn why_accepts_a_released_name() {
    let [released, current] =
        ["one_holder", "mutual_exclusion"].map(|name| netsplit(&["why", SCENARIO, "--invariant", name]));
    assert!(current.status.success(), "{current:?}");
    assert_eq!(released, current);
}

#[test]
fn a_counterexample_has_both_names() {
    let target = FuzzTarget { system: "mutex".into(), bugs: vec!["test_then_set".into()], options: Vec::new() };
    let found = netsplit::fuzz(&target, 1..1_000).expect("valid").counterexample.expect("the bug is found");
    assert_eq!([found.property, found.property_name], ["one_holder", "mutual_exclusion"]);
    let (report, _) = json(&["fuzz", "mutex", "--flaw", "test_then_set", "--json"]);
    let found = &report["violation"];
    assert_eq!([&found["property"], &found["property_name"]], ["one_holder", "mutual_exclusion"]);
}
