//! Incremental checking gives the same result after every event as checking each property from scratch.

use catalogue::SYSTEMS;
use engine::play::{Playback, play_with};
use engine::script::Script;
use engine::system::{self, RecordOptions, Settings, System, SystemAdapter};
use lab::fuzz::Fuzzer;

use super::search_size;
use crate::kernel::daemon::Daemon;

const DAEMON: &dyn System = &SystemAdapter::<Daemon>::new();

/// Plays a script, with or without the audit.
fn play(system: &'static dyn System, source: &str, audits_inputs: bool) -> Playback {
    let script = Script::parse(source).expect("a valid script");
    let (_, mut settings) = system::settings(&[system], &script).expect("valid settings");
    settings.audits_inputs = audits_inputs;
    let options = RecordOptions { headless: true, ..RecordOptions::default() };
    play_with(&script, system, settings, options).expect("a valid script")
}

#[test]
fn the_audit_finds_a_wrong_digest_and_fails_the_script() {
    let script = "system daemon\nrun 1s\ncrash n1\nrun 1s\n";
    for (audits_inputs, stale) in [(true, Some("wrong_digest")), (false, None)] {
        let playback = play(DAEMON, script, audits_inputs);
        assert_eq!((playback.engine.first_stale(), playback.ok()), (stale, stale.is_none()));
    }
}

#[test]
fn the_audit_finds_a_wrong_digest_in_fuzzed_runs() {
    let mut settings = Settings::defaults(DAEMON.options());
    settings.audits_inputs = true;
    let fuzzer = Fuzzer { system: DAEMON, settings, fixed_options: Vec::new() };
    assert_eq!((1..50).find_map(|seed| fuzzer.run(seed).first_stale), Some("wrong_digest"));
}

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
            let seeds = if bug.is_some() { search_size(1, 10) } else { search_size(3, 200) };
            for seed in 1..=seeds {
                assert_eq!(fuzzer.run(seed).first_stale, None, "{} with {bug:?}, seed {seed}", system.name());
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
            assert_eq!(play(system, source, true).engine.first_stale(), None, "{}: {}", system.name(), bug.name);
        }
    }
}
