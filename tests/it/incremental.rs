//! Incremental checking gives the same result after every event as checking each property from scratch.

use catalogue::SYSTEMS;
use engine::play::play_with;
use engine::script::Script;
use engine::system::{self, RecordOptions, Settings};
use lab::fuzz::Fuzzer;

use super::search_size;

/// The end of the message with which `Settings::audits_inputs` reports a different result.
const STALE_RESULT: &str = "but its input digests did not";

#[test]
fn incremental_checks_agree_with_their_definitions_in_fuzzed_runs() {
    for &system in SYSTEMS {
        for bug in system.seeded_bugs().iter().step_by(search_size(5, 1) as usize).map(Some).chain([None]) {
            let mut settings = Settings::defaults(system.options());
            settings.audits_inputs = true;
            if let Some(bug) = bug {
                settings.set_bug(bug, true);
            }
            let fuzzer = Fuzzer { system, settings, fixed_options: Vec::new() };
            assert!(fuzzer.plan(1).settings.audits_inputs);
            let seeds = if bug.is_some() { search_size(1, 10) } else { search_size(3, 200) };
            for seed in 1..=seeds {
                let result = format!("{:?}", fuzzer.run(seed).violation);
                assert!(!result.contains(STALE_RESULT), "{} with {bug:?}, seed {seed}: {result}", system.name());
            }
        }
    }
}

/// Unlike a few fuzzed runs, these scenarios are certain to reach a violation.
#[test]
fn incremental_checks_agree_with_their_definitions_in_the_scenarios_of_seeded_bugs() {
    for &system in SYSTEMS {
        for bug in system.seeded_bugs() {
            let source = system::scenario(system, bug.scenario).expect("the bug's scenario");
            let script = Script::parse(source).expect("a valid script");
            let (_, mut settings) = system::settings(SYSTEMS, &script).expect("valid settings");
            settings.audits_inputs = true;
            let options = RecordOptions { headless: true, ..RecordOptions::default() };
            let playback = play_with(&script, system, settings, options).expect("a valid script");
            assert!(!playback.transcript.contains(STALE_RESULT), "{}: {}", bug.name, playback.transcript);
        }
    }
}
