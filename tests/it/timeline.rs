//! Seeking equals replaying, a branch does not affect its parent, and long runs keep few checkpoints.

use catalogue::SYSTEMS;
use engine::schedule::{Schedule, ScheduleEntry};
use engine::script::Script;
use engine::system::RecordOptions;
use lab::timeline::Timeline;
use sim::Time;
use worker_api::TraceKind;
use worker_api::frame::{Frame, Position};

fn recorded(text: &str) -> (Timeline, Position) {
    let script = Script::parse(text).expect("parses");
    let played = catalogue::play(&script, RecordOptions::default()).expect("plays");
    let start = played.system.start(&played.settings, RecordOptions::default());
    (Timeline::new(start, played.schedule), played.end)
}

fn snapshot(timeline: &Timeline) -> (u64, Frame) {
    (timeline.engine().fingerprint(), timeline.engine().frame())
}

#[test]
fn seeking_equals_replaying_from_the_start() {
    for system in SYSTEMS {
        let (name, text) = system.scenarios()[0];
        let (mut timeline, end) = recorded(text);
        let (mut fresh, _) = recorded(text);
        timeline.seek(end, u64::MAX);
        let all = timeline.steps();
        for part in [all / 2, all / 3, 7, all - 1, 0, all] {
            timeline.seek_step(part);
            fresh = {
                let (new, _) = recorded(text);
                drop(fresh);
                new
            };
            fresh.seek_step(part);
            assert_eq!(snapshot(&timeline), snapshot(&fresh), "{name} at {part} of {all}");
        }
        // Seek by time, forwards and back.
        let half = Position { time: Time(end.time.0 / 2), seq: u32::MAX };
        timeline.seek(half, u64::MAX);
        let there = snapshot(&timeline);
        timeline.seek(end, u64::MAX);
        timeline.seek(half, u64::MAX);
        assert_eq!(snapshot(&timeline), there, "{name}");
    }
}

#[test]
fn a_step_back_undoes_a_step() {
    let (_, text) = SYSTEMS[0].scenarios()[0];
    let (mut timeline, end) = recorded(text);
    timeline.seek(Position { time: Time(end.time.0 / 2), seq: 0 }, u64::MAX);
    for _ in 0..50 {
        let before = snapshot(&timeline);
        let steps = timeline.steps();
        timeline.seek_step(steps + 1);
        timeline.seek_step(steps);
        timeline.seek_step(steps + 1);
        let after = snapshot(&timeline);
        timeline.seek_step(steps);
        assert_eq!(before.0, snapshot(&timeline).0);
        timeline.seek_step(steps + 1);
        assert_eq!(after, snapshot(&timeline));
    }
}

#[test]
fn a_branch_never_changes_its_parent() {
    let (_, text) = SYSTEMS[0].scenarios()[0];
    let (mut parent, end) = recorded(text);
    parent.seek(end, u64::MAX);
    let before = snapshot(&parent);
    let at = Position { time: Time(end.time.0 / 2), seq: 0 };
    let mut schedule: Schedule = parent.schedule().clone();
    let crash = Script::parse(&format!("system {}\ncrash n1\n", SYSTEMS[0].name())).expect("parses");
    let engine::script::Statement::Command(command) = crash.statements[0].1.clone() else { panic!("a command") };
    schedule.insert(ScheduleEntry { at, command });
    let mut child = parent.branch(schedule, at);
    child.seek(end, u64::MAX);
    assert_ne!(snapshot(&child).0, before.0, "the edit changed the child");
    assert_eq!(snapshot(&parent), before);
    parent.seek(Position::default(), u64::MAX);
    parent.seek(end, u64::MAX);
    assert_eq!(snapshot(&parent), before);
}

#[test]
fn a_long_run_keeps_few_checkpoints_and_seeks_by_re_executing_little() {
    let name = SYSTEMS[0].name();
    let text = format!("system {name}\nworkload c1 {} every 2ms\n", first_workload());
    let (mut timeline, _) = recorded(&text);
    while timeline.steps() < 200_000 {
        let more = timeline.position().time.0 + 1_000_000;
        timeline.seek(Position { time: Time(more), seq: u32::MAX }, u64::MAX);
    }
    assert!(timeline.checkpoint_count() <= 65, "{}", timeline.checkpoint_count());
    // A seek starts at most one spacing before its target: 200,000 steps over at least 32 checkpoints.
    assert!(timeline.spacing() <= 200_000 / 32, "{}", timeline.spacing());
    let middle = timeline.steps() / 2 + 17;
    timeline.seek_step(middle);
    assert_eq!(timeline.steps(), middle);
}

#[test]
fn a_branch_inherits_earlier_ineffective_commands() {
    let name = SYSTEMS[0].name();
    let text = format!("system {name}\nrestart n1\nworkload c1 {} every 2ms\nrun 4s\n", first_workload());
    let (mut parent, end) = recorded(&text);
    parent.seek(end, u64::MAX);
    assert!(parent.checkpoint_count() > 1, "the branch starts from a later checkpoint");
    let reason = parent.ineffective(0).expect("n1 is not down").to_owned();
    let mut child = parent.branch(parent.schedule().clone(), end);
    child.seek(end, u64::MAX);
    assert_eq!(child.ineffective(0), Some(&reason));
    let before = parent.branch(parent.schedule().clone(), Position::default());
    assert_eq!(before.ineffective(0), None, "it may come out otherwise");
}

/// Returns the first workload of the first system.
fn first_workload() -> &'static str {
    SYSTEMS[0].workloads()[0].0
}

#[test]
fn settings_come_from_the_script() {
    let script = Script::parse(&format!("system {}\nseed 9\noption latency 3ms\n", SYSTEMS[0].name())).expect("parses");
    let (_, settings) = catalogue::settings(&script).expect("valid settings");
    assert_eq!((settings.seed, settings.text("latency")), (9, "3ms"));
}

#[test]
fn a_cause_chain_crosses_checkpoints() {
    let name = SYSTEMS[0].name();
    let text = format!("system {name}\nworkload c1 {} every 2ms\nrun 1s\ncrash n1\n", first_workload());
    let (mut timeline, end) = recorded(&text);
    timeline.seek(end, u64::MAX);
    let lost =
        timeline.engine().segment().iter().find(|(_, entry)| entry.kind == TraceKind::Crash).map(|(number, _)| number);
    let crash = lost.expect("the crash is in the trace") as u32;
    while timeline.steps() < 30_000 {
        let more = timeline.position().time.0 + 1_000_000;
        timeline.seek(Position { time: Time(more), seq: u32::MAX }, u64::MAX);
    }
    assert!(timeline.checkpoint_count() > 3, "{}", timeline.checkpoint_count());
    let chain = timeline.causal_chain(crash + 1, 50);
    assert_eq!(chain[0].0, crash + 1, "an entry long before the last checkpoint is found again");
    assert!(chain.windows(2).all(|pair| pair[0].1.cause == pair[1].0));
    let last = chain.last().expect("a chain has an end").1;
    assert!(last.cause == 0 || chain.len() == 50, "{last:?}");
}
