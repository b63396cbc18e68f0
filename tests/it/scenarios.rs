//! Properties of all scenario files: transcripts, seeded bugs, property coverage and determinism.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use catalogue::SYSTEMS;
use engine::PropertyStatus;
use engine::play;
use engine::script::Script;
use engine::system::{self, RecordOptions, Settings, System};

fn folder(system: &dyn System) -> PathBuf {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let homes = ["protocols", "systems"].map(|home| root.join(home).join(system.name()).join("scenarios"));
    homes.into_iter().find(|folder| folder.is_dir()).unwrap_or_else(|| panic!("{} has no scenarios", system.name()))
}

fn play_text(text: &str) -> (play::Playback, Script) {
    let script = Script::parse(text).unwrap_or_else(|error| panic!("{error:?}"));
    let played = catalogue::play(&script, RecordOptions::default()).unwrap_or_else(|error| panic!("{error:?}"));
    (played, script)
}

#[test]
fn every_scenario_matches_its_transcript() {
    let update = std::env::var_os("UPDATE_EXPECT").is_some();
    let mut failures = Vec::new();
    for system in SYSTEMS {
        for (name, _) in system.scenarios() {
            let path = folder(*system).join(format!("{name}.txt"));
            let text = fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
            let script = match Script::parse(&text) {
                Ok(script) => script,
                Err(error) => {
                    failures.push(format!("{name}: {error:?}"));
                    continue;
                }
            };
            match catalogue::play(&script, RecordOptions::default()) {
                Err(error) => failures.push(format!("{name}: {error:?}")),
                Ok(played) if !played.ok() => {
                    failures.push(format!("{name}: {:?}\n{}", played.failures, played.transcript));
                }
                Ok(played) if played.file_contents(&script) != text => {
                    if update {
                        fs::write(&path, played.file_contents(&script)).unwrap_or_else(|error| panic!("{error}"));
                    } else {
                        failures.push(format!("{name} comes out differently:\n{}", played.transcript));
                    }
                }
                Ok(_) => {}
            }
        }
    }
    assert!(
        failures.is_empty(),
        "{}\n\nUPDATE_EXPECT=1 rewrites transcripts, never expectations.",
        failures.join("\n\n")
    );
}

#[test]
fn every_scenario_file_is_in_the_catalogue() {
    for system in SYSTEMS {
        let listed: BTreeSet<String> = system.scenarios().iter().map(|(name, _)| format!("{name}.txt")).collect();
        let found: BTreeSet<String> = fs::read_dir(folder(*system))
            .expect("the folder can be read")
            .map(|entry| entry.expect("so can its entries").file_name().to_string_lossy().into_owned())
            .collect();
        assert_eq!(listed, found, "{}", system.name());
    }
}

#[test]
fn another_seed_gives_another_trace() {
    let system = SYSTEMS[0];
    let (_, text) = system.scenarios()[0];
    let hash = |seed: u64| {
        let (script, mut settings) = {
            let script = Script::parse(text).expect("reads");
            let (_, settings) = catalogue::settings(&script).expect("settles");
            (script, settings)
        };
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
                let engine = play_text(text).0.engine;
                let is_broken = matches!(engine.property_status(bug.violates), Some(PropertyStatus::Violated(_)));
                is_broken
                    || engine
                        .properties()
                        .iter()
                        .any(|property| property.name == bug.violates && property.violation.is_some())
            };
            assert!(violated(text), "{}: {} does not violate {}", system.name(), bug.scenario, bug.violates);
            let without_bug = text.replace(&format!("flaw {}", bug.name), "");
            assert_ne!(without_bug, text, "{} does not switch {} on", bug.scenario, bug.name);
            assert!(!violated(&without_bug), "{}: {} is violated without the flaw", system.name(), bug.violates);
        }
    }
}

#[test]
fn every_invariant_is_exercised_by_a_scenario() {
    for system in SYSTEMS {
        let mut exercised: BTreeSet<&str> = BTreeSet::new();
        for (_, text) in system.scenarios() {
            exercised.extend(
                play_text(text)
                    .0
                    .engine
                    .properties()
                    .into_iter()
                    .filter(|property| property.times_exercised > 0)
                    .map(|property| property.name),
            );
        }
        let eventual = play_text(system.scenarios()[0].1).0.engine.properties();
        let always: BTreeSet<&str> = eventual
            .into_iter()
            .filter(|property| property.expectation != sim::Expectation::Eventually)
            .map(|property| property.name)
            .collect();
        let never: Vec<&&str> = always.difference(&exercised).collect();
        assert!(never.is_empty(), "{}: nothing ever tested {never:?}", system.name());
    }
}

/// Checks determinism, and that recording for the UI does not change a run.
#[test]
fn a_headless_run_has_the_same_trace_and_state() {
    for system in SYSTEMS {
        for (name, text) in system.scenarios() {
            let final_state = |headless: bool| {
                let script = Script::parse(text).expect("reads");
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

/// The stage fits two columns of legend lines of this length (see src/page/stage/legend.rs).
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
