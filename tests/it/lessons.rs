//! Every scenario has a place in the menu, starts at its subject, and has a conclusion.

use catalogue::{FEATURED, SYSTEMS};
use engine::play::Playback;
use engine::{Engine, system};
use lab::lesson::lesson;
use lab::session::Session;
use lab::timeline::Timeline;
use sim::{Span, Time};
use worker_api::frame::Position;
use worker_api::{
    Mark, MarkKind, NEW_CLUSTER, PaceSegment, Reply, Request, RunSource, ScenarioGroup, SentenceKind, View,
};

use crate::pacing::too_slow_segment;

const MAX_WAIT_MS: u64 = 5_000;

fn view_of(reply: Reply) -> View {
    let Reply::View(view) = reply else { panic!("{reply:?}") };
    *view
}

fn open(session: &mut Session, system: &str, name: &str) -> View {
    let source = RunSource::Scenario { system: system.to_owned(), name: name.to_owned() };
    view_of(session.handle(Request::Open { source }))
}

/// The screen time between two simulated times at automatic speed.
fn screen_ms(segments: &[PaceSegment], from: Time, to: Time) -> u64 {
    let starts = [Time::ZERO].into_iter().chain(segments.iter().map(|segment| segment.until));
    let parts = starts.zip(segments).map(|(start, segment)| {
        let overlap = segment.until.min(to).0.saturating_sub(start.max(from).0);
        u64::from(segment.screen_ms) * overlap / segment.until.since(start).0.max(1)
    });
    parts.sum()
}

#[test]
fn every_scenario_has_a_group_and_a_conclusion() {
    let mut failures = Vec::new();
    for system in SYSTEMS {
        let (name, scenarios) = (system.name(), system.scenarios());
        let is_start = |text: &str| system::group(text) == Some(ScenarioGroup::Start);
        if scenarios[0].0 != "opening" || !is_start(scenarios[0].1) {
            failures.push(format!("{name}: the first scenario must be `opening`, in the group `start`"));
        }
        if scenarios.iter().filter(|(_, text)| is_start(text)).count() > 3 {
            failures.push(format!("{name}: more than three scenarios are in the group `start`"));
        }
        for (scenario, text) in scenarios {
            if system::group(text).is_none() || system::conclusion(text).is_empty() || *scenario == NEW_CLUSTER {
                failures.push(format!("{name}/{scenario}: needs `# Group:`, `# Conclusion:` and an unreserved name"));
            }
        }
    }
    for (name, scenario) in FEATURED {
        if let Err(error) = catalogue::find(name).and_then(|system| system::scenario(system, scenario)) {
            failures.push(format!("featured: {error}"));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// The simulated time that playback reaches `wait_ms` after `from`, at automatic speed.
fn time_after(segments: &[PaceSegment], from: Time, mut wait_ms: u64) -> Time {
    let mut now = from;
    for segment in segments.iter().filter(|segment| segment.until > from) {
        let length_ms = screen_ms(segments, now, segment.until);
        if length_ms > wait_ms {
            return now + Span(segment.until.since(now).0 * wait_ms / length_ms);
        }
        (now, wait_ms) = (segment.until, wait_ms - length_ms);
    }
    now
}

/// Whether a run shows the effect of something that was done at `since`: a fault that has begun or ended, a milestone,
/// a violation, a sentence of the protocol, or a response. The command itself and messages in flight do not count.
fn shows_effect(engine: &dyn Engine, since: Position) -> bool {
    let (timeline, is_recent) = (engine.timeline_data(), |time: Time| since.time <= time);
    let is_event = |mark: &Mark| matches!(mark.kind, MarkKind::Milestone | MarkKind::Violation);
    timeline.faults.iter().any(|fault| is_recent(fault.to.unwrap_or(fault.from)))
        || timeline.marks.iter().any(|mark| is_event(mark) && since <= mark.at)
        || engine.narration(8).iter().any(|sentence| sentence.kind == SentenceKind::Note && is_recent(sentence.at))
        || engine.frame().operations.iter().any(|operation| operation.completed_at.is_some_and(is_recent))
}

/// Checks that no segment of a scenario is too slow, and that its first relevant event comes within five seconds.
///
/// The first relevant event is the effect of the first command from the start position on. If the scenario starts at
/// a given time, it is any event from then on, or the calls between services if it has no later command.
pub fn pacing_failures(name: &str, text: &str, playback: &Playback, timeline: &mut Timeline) -> Vec<String> {
    let mut failures = Vec::new();
    let pacing = playback.engine.pacing();
    let segments = pacing.segments(playback.end.time);
    if let Some(segment) = too_slow_segment(&segments) {
        failures.push(format!("{segment:?} takes too long"));
    }
    let (start, field) = (lesson(name, text, playback, pacing).start, system::start_field(text));
    let starts_at_a_time = field.is_some_and(|field| field == "boot" || Span::parse(field).is_some());
    let is_command = |words| playback.schedule.iter().any(|entry| entry.command.to_string().starts_with(words));
    if !starts_at_a_time && !field.is_none_or(is_command) {
        failures.push(format!("the start {field:?} names no command"));
    }
    let first_command = playback.schedule.iter().find(|entry| entry.at >= start && !starts_at_a_time);
    let mut shows_effect_after = |wait_ms: u64| {
        timeline.seek(Position { time: time_after(&segments, start.time, wait_ms), seq: u32::MAX }, u64::MAX);
        shows_effect(timeline.engine(), first_command.map_or(start, |entry| entry.at))
            || playback.schedule.iter().all(|entry| entry.at.time <= start.time)
                && timeline.engine().frame().stats.calls.iter().any(|(_, count)| *count > 0)
    };
    if !shows_effect_after(MAX_WAIT_MS) {
        let wait = (MAX_WAIT_MS..4 * MAX_WAIT_MS).step_by(500).find(|wait_ms| shows_effect_after(*wait_ms));
        let line = first_command.map(|entry| entry.command.to_string());
        failures.push(format!("start {field:?}, effect of {line:?} after {wait:?} ms"));
    }
    failures
}

#[test]
fn a_scenario_starts_after_its_election_and_its_conclusion_lapses_with_an_edit() {
    let mut session = Session::new(SYSTEMS);
    let lesson = open(&mut session, "zookeeper", "opening").run.lesson.expect("a scenario has a lesson");
    assert!(lesson.is_unchanged && lesson.next.is_some() && lesson.start < lesson.end);
    let at_start = view_of(session.handle(Request::Seek { to: lesson.start }));
    assert!(at_start.frame.stats.leader.is_some());
    let edited = view_of(session.handle(Request::Execute { at: at_start.frame.at, line: "crash n1".to_owned() }));
    assert_eq!(edited.run.lesson.map(|lesson| lesson.is_unchanged), Some(false));
    let source = RunSource::Script { text: "system zookeeper\nrun 1s\n".to_owned() };
    assert_eq!(view_of(session.handle(Request::Open { source })).run.lesson, None);
}

#[test]
fn a_new_cluster_of_every_system_is_empty_and_ready() {
    for system in SYSTEMS {
        let view = open(&mut Session::new(SYSTEMS), system.name(), NEW_CLUSTER);
        assert!(view.schedule.is_empty() && view.run.lesson.is_none(), "{}", system.name());
        assert!(view.frame.at > Position::default(), "{}", system.name());
        assert_eq!(view.frame.stats.unavailable, None, "{}", system.name());
    }
}
