//! Checks across all scenarios: seeded bugs, property coverage and determinism. Each system's own tests compare its
//! transcripts.

use std::collections::BTreeSet;

use catalogue::SYSTEMS;
use engine::script::Script;
use engine::system::{self, RecordOptions, Settings};
use engine::{Engine, PropertyStatus, play};

/// Plays a script to its end, whether or not its expectations hold.
fn play_to_end(text: &str) -> Box<dyn Engine> {
    let script = Script::parse(text).unwrap_or_else(|error| panic!("{error:?}"));
    catalogue::play(&script, RecordOptions::default()).unwrap_or_else(|error| panic!("{error:?}")).engine
}

#[test]
fn another_seed_gives_another_trace() {
    let system = SYSTEMS[0];
    let (_, text) = system.scenarios()[0];
    let hash = |seed: u64| {
        let script = Script::parse(text).expect("parses");
        let (_, mut settings) = catalogue::settings(&script).expect("valid settings");
        settings.seed = seed;
        system::set_option(system, &mut settings, "jitter", "on").expect("an option of every system");
        let options = RecordOptions { hash: true, ..RecordOptions::default() };
        play::play_with(&script, system, settings, options).expect("plays").engine.trace_hash()
    };
    assert_ne!(hash(1), hash(2));
}

#[test]
fn each_seeded_bug_causes_the_violation_in_its_scenario() {
    for system in SYSTEMS {
        for bug in system.seeded_bugs() {
            let text = system::scenario(*system, bug.scenario).unwrap_or_else(|error| panic!("{error:?}"));
            let violated = |text: &str| {
                let engine = play_to_end(text);
                let is_violated = matches!(engine.property_status(bug.violates), Some(PropertyStatus::Violated(_)));
                is_violated
                    || engine
                        .properties()
                        .iter()
                        .any(|property| property.name == bug.violates && property.violation.is_some())
            };
            assert!(violated(text), "{}: {} does not violate {}", system.name(), bug.scenario, bug.violates);
            let without_bug = text.replace(&format!("flaw {}", bug.name), "");
            assert_ne!(without_bug, text, "{} does not switch {} on", bug.scenario, bug.name);
            assert!(!violated(&without_bug), "{}: {} is violated without the bug", system.name(), bug.violates);
        }
    }
}

#[test]
fn every_invariant_is_exercised_by_a_scenario() {
    for system in SYSTEMS {
        let (mut invariants, mut exercised) = (BTreeSet::new(), BTreeSet::new());
        for property in system.scenarios().iter().flat_map(|(_, text)| play_to_end(text).properties()) {
            invariants.extend((property.expectation != sim::Expectation::Eventually).then_some(property.name));
            exercised.extend((property.times_exercised > 0).then_some(property.name));
        }
        let never: Vec<&&str> = invariants.difference(&exercised).collect();
        assert!(never.is_empty(), "{}: no scenario exercises {never:?}", system.name());
    }
}

/// Checks determinism, and that recording for the UI does not change a run.
#[test]
fn a_headless_run_has_the_same_trace_and_state() {
    for system in SYSTEMS {
        for (name, text) in system.scenarios() {
            let final_state = |headless: bool| {
                let script = Script::parse(text).expect("parses");
                let engine =
                    catalogue::play(&script, RecordOptions { hash: true, headless, ..RecordOptions::default() })
                        .expect("plays")
                        .engine;
                assert_ne!(engine.trace_hash(), 0, "{name}");
                let identity = (engine.trace_hash(), engine.fingerprint(), engine.position(), engine.event_count());
                (identity, engine.properties(), engine.milestone_counts(), engine.ok_count(), engine.check_history())
            };
            assert_eq!(final_state(false), final_state(true), "{}/{name}", system.name());
        }
    }
}

/// The stage fits two columns of legend lines of this length (see src/web/page/stage/legend.rs).
const MAX_LEGEND_CHARS: usize = 23;

#[test]
fn the_lines_of_legends_are_short() {
    for system in SYSTEMS {
        let run = system.start(&Settings::defaults(system.options()), RecordOptions::default());
        for line in run.frame().legend {
            assert!(line.label.chars().count() <= MAX_LEGEND_CHARS, "{}: {}", system.name(), line.label);
        }
    }
}
