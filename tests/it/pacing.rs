//! Auto pace: golden tables of bursts and idle periods, and limits on their screen time.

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

const GOLDEN_SCENARIOS: [(&str, &str); 5] = [
    ("zab", "opening"),
    ("zab", "minority_partition"),
    ("replication", "two_primaries"),
    ("two_phase_commit", "blocked"),
    ("lock_queue", "paused_holder"),
];

fn played(system: &str, name: &str) -> Playback {
    let system = catalogue::find(system).expect("a system");
    let text = system::scenario(system, name).expect("a scenario");
    catalogue::play(&Script::parse(text).expect("parses"), RecordOptions::default()).expect("plays")
}

fn segments(played: &Playback) -> Vec<PaceSegment> {
    played.engine.timeline_data().pacing.segments(played.end.time)
}

pub fn timeline(played: &Playback) -> Timeline {
    Timeline::new(played.system.start(&played.settings, RecordOptions::default()), played.schedule.clone())
}

/// Lists each segment with its start, simulated duration, screen time and cumulative screen time.
fn table(played: &Playback) -> String {
    let mut text = format!("{:>12} {:>12} {:>9} {:>9}\n", "from", "lasts", "on screen", "by then");
    let (mut from, mut screen) = (Time::ZERO, 0);
    for segment in segments(played) {
        screen += u64::from(segment.screen_ms);
        let duration = segment.until.since(from).to_string();
        let here = format!("{:.2} s", f64::from(segment.screen_ms) / 1e3);
        let kind = match (segment.is_burst, segment.is_idle) {
            (true, _) => "burst",
            (_, true) => "idle",
            _ => "",
        };
        let line = format!(
            "{:>12} {duration:>12} {here:>9} {:>9} {kind}",
            from.to_string(),
            format!("{:.1} s", screen as f64 / 1e3)
        );
        text.push_str(line.trim_end());
        text.push('\n');
        from = segment.until;
    }
    text
}

#[test]
fn bursts_and_idle_periods_match_the_golden_tables() {
    for (system, name) in GOLDEN_SCENARIOS {
        let path = format!("{}/tests/data/stories/{system}-{name}.txt", env!("CARGO_MANIFEST_DIR"));
        expect_file![path].assert_eq(&table(&played(system, name)));
    }
}

/// The pace depends only on the position, not on how the playhead got there.
#[test]
fn the_pace_after_a_seek_equals_the_recorded_pace() {
    for (system, name) in GOLDEN_SCENARIOS {
        let played = played(system, name);
        let mut run = timeline(&played);
        let mut from = Time::ZERO;
        let all = segments(&played);
        // The last segment may extend beyond the end of the script.
        let whole = &all[..all.len().saturating_sub(2)];
        for segment in whole.iter().rev().step_by(1 + whole.len() / 60).chain(&whole[..whole.len().min(20)]) {
            let began =
                whole.iter().rev().find(|other| other.until < segment.until).map_or(Time::ZERO, |other| other.until);
            for part in [0, 1, 2] {
                from = Time(began.0 + segment.until.since(began).0 * part / 3);
                run.seek(Position { time: from, seq: u32::MAX }, u64::MAX);
                let alone = pace(&run, &Pacing::default(), Time::ZERO);
                let known = pace(&run, &played.engine.timeline_data().pacing, Time(played.end.time.0 - 1));
                assert_eq!(alone, known, "{system}/{name} at {from}");
                assert_eq!(alone.until, segment.until, "{system}/{name} at {from}");
                assert_eq!(
                    (alone.is_burst, alone.is_idle),
                    (segment.is_burst, segment.is_idle),
                    "{system}/{name} at {from}"
                );
            }
        }
        assert!(from > Time::ZERO || whole.len() < 2);
    }
}

/// Returns a segment that takes too much screen time, if there is one. `lessons` checks every scenario with this.
pub fn too_slow_segment(segments: &[PaceSegment]) -> Option<&PaceSegment> {
    let mut from = Time::ZERO;
    segments.iter().take(2_000).find(|segment| {
        let duration = segment.until.since(std::mem::replace(&mut from, segment.until));
        // Segments with aggregate traffic are always animated, and play at twice real time.
        let has_traffic = !segment.is_burst && !segment.is_idle && duration >= Span::millis(100);
        let longest = match (segment.is_burst, has_traffic) {
            (true, _) => 14_000,
            (_, true) => duration.0 / 2_000,
            _ => 1_800,
        };
        u64::from(segment.screen_ms) > longest
    })
}

/// Timeouts of seconds and elections of milliseconds are both watchable without changing the speed.
#[test]
fn no_segment_exceeds_its_screen_time_limit() {
    for (system, name) in GOLDEN_SCENARIOS {
        let played = played(system, name);
        for segment in segments(&played) {
            let longest = if segment.is_burst { 14_000 } else { 1_800 };
            assert!(segment.screen_ms <= longest, "{system}/{name}: {segment:?}");
        }
    }
    let opening = played("zab", "opening");
    let record = opening.engine.timeline_data();
    let followed = record
        .marks
        .iter()
        .find(|mark| mark.text == "n5: epoch 1 accepted by a quorum")
        .expect("a quorum accepts the epoch")
        .at
        .time;
    let screen: u64 = record.pacing.segments(followed).iter().map(|one| u64::from(one.screen_ms)).sum();
    assert!(Span::millis(screen) <= Span::seconds(12), "a quorum follows after {screen} ms of screen");
}
