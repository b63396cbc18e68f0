//! The run as beats and silences: golden tables for recorded runs, and the pace that follows from nothing else.

use engine::pacing::Pacing;
use engine::play::Playback;
use engine::script::Script;
use engine::system::{self, RecordOptions};
use expect_test::expect_file;
use lab::pace::pace;
use lab::timeline::Timeline;
use sim::{Span, Time};
use worker_api::PaceSegment;
use worker_api::frame::Position;

const TOLD: [(&str, &str); 5] = [
    ("zab", "opening"),
    ("zab", "minority_partition"),
    ("replication", "two_primaries"),
    ("two_phase_commit", "blocked"),
    ("lock_queue", "paused_holder"),
];

fn played(system: &str, name: &str) -> Playback {
    let system = catalogue::find(system).expect("a system");
    let text = system::scenario(system, name).expect("a scenario");
    catalogue::play(&Script::parse(text).expect("reads"), RecordOptions::default()).expect("plays")
}

fn stretches(played: &Playback) -> Vec<PaceSegment> {
    played.engine.timeline_data().pacing.segments(played.end.time)
}

fn timeline(played: &Playback) -> Timeline {
    Timeline::new(played.system.start(&played.settings, RecordOptions::default()), played.schedule.clone())
}

/// Every stretch with its length there and here, and where the whole stands by its end.
fn table(played: &Playback) -> String {
    let mut text = format!("{:>12} {:>12} {:>9} {:>9}\n", "from", "lasts", "on screen", "by then");
    let (mut from, mut screen) = (Time::ZERO, 0);
    for stretch in stretches(played) {
        screen += u64::from(stretch.screen_ms);
        let lasts = stretch.until.since(from).to_string();
        let here = format!("{:.2} s", f64::from(stretch.screen_ms) / 1e3);
        let what = match (stretch.is_burst, stretch.is_idle) {
            (true, _) => "beat",
            (_, true) => "silence",
            _ => "",
        };
        let line = format!(
            "{:>12} {lasts:>12} {here:>9} {:>9} {what}",
            from.to_string(),
            format!("{:.1} s", screen as f64 / 1e3)
        );
        text.push_str(line.trim_end());
        text.push('\n');
        from = stretch.until;
    }
    text
}

#[test]
fn beats_and_silences_of_recorded_runs() {
    for (system, name) in TOLD {
        let path = format!("{}/tests/data/stories/{system}-{name}.txt", env!("CARGO_MANIFEST_DIR"));
        expect_file![path].assert_eq(&table(&played(system, name)));
    }
}

/// Wherever one comes from, and whatever was seen before: the pace is that of the recorded run.
#[test]
fn seeking_recording_and_playing_go_at_one_pace() {
    for (system, name) in TOLD {
        let played = played(system, name);
        let mut run = timeline(&played);
        let mut from = Time::ZERO;
        let all = stretches(&played);
        // The last stretch may go on behind the end of the script.
        let whole = &all[..all.len().saturating_sub(2)];
        for stretch in whole.iter().rev().step_by(1 + whole.len() / 60).chain(&whole[..whole.len().min(20)]) {
            let began =
                whole.iter().rev().find(|other| other.until < stretch.until).map_or(Time::ZERO, |other| other.until);
            for part in [0, 1, 2] {
                from = Time(began.0 + stretch.until.since(began).0 * part / 3);
                run.seek(Position { time: from, seq: u32::MAX }, u64::MAX);
                let alone = pace(&run, &Pacing::default(), Time::ZERO);
                let known = pace(&run, &played.engine.timeline_data().pacing, Time(played.end.time.0 - 1));
                assert_eq!(alone, known, "{system}/{name} at {from}");
                assert_eq!(alone.until, stretch.until, "{system}/{name} at {from}");
                assert_eq!(
                    (alone.is_burst, alone.is_idle),
                    (stretch.is_burst, stretch.is_idle),
                    "{system}/{name} at {from}"
                );
            }
        }
        assert!(from > Time::ZERO || whole.len() < 2);
    }
}

#[test]
fn no_scenario_stands_still() {
    for system in catalogue::SYSTEMS {
        for (name, _) in system.scenarios() {
            let mut from = Time::ZERO;
            for stretch in stretches(&played(system.name(), name)).iter().take(2_000) {
                let lasts = stretch.until.since(from);
                // Where calls flow something moves all the time, at twice the speed of life.
                let flows = !stretch.is_burst && !stretch.is_idle && lasts >= Span::millis(100);
                let longest = match (stretch.is_burst, flows) {
                    (true, _) => 14_000,
                    (_, true) => lasts.0 / 2_000,
                    _ => 1_800,
                };
                assert!(u64::from(stretch.screen_ms) <= longest, "{}/{name}: {stretch:?}", system.name());
                from = stretch.until;
            }
        }
    }
}

/// Time-outs of seconds and elections of milliseconds are both watchable without touching a control.
#[test]
fn nothing_takes_too_long_to_watch() {
    for (system, name) in TOLD {
        let played = played(system, name);
        for stretch in stretches(&played) {
            let longest = if stretch.is_burst { 14_000 } else { 1_800 };
            assert!(stretch.screen_ms <= longest, "{system}/{name}: {stretch:?}");
        }
    }
    let opening = played("zab", "opening");
    let record = opening.engine.timeline_data();
    let followed = record
        .marks
        .iter()
        .find(|mark| mark.text == "n5: epoch 1 accepted by a quorum")
        .expect("a quorum promises")
        .at
        .time;
    let screen: u64 = record.pacing.segments(followed).iter().map(|one| u64::from(one.screen_ms)).sum();
    assert!(Span::millis(screen) <= Span::seconds(12), "a quorum follows after {screen} ms of screen");
}
