//! Clock skew, wall clock steps and timers.

use sim::{Fault, Span, Time};

use super::harness::{Harness, Traced, ms, n};
use super::scripted::{Command::*, Observed};

fn fired(harness: &Harness) -> Vec<Time> {
    harness.entries(|event| matches!(event, Traced::TimerFired(_))).map(|entry| entry.time).collect()
}

#[test]
fn a_timer_runs_on_the_clock_of_its_node() {
    for (ppm, world) in [(0, 100_000), (250_000, 80_000), (-200_000, 125_000), (1, 100_000), (-900_000, 1_000_000)] {
        let mut harness = Harness::new(&[]);
        harness.fault(Fault::SkewClock { node: n(1), ppm });
        harness.command(1, [SetTimer("a", ms(100))]);
        harness.run_for(ms(2_000));
        assert_eq!(fired(&harness), [Time(world)], "at {ppm} ppm");
        assert!(harness.timed_events(1)[0].0 >= Time(100_000), "by its own clock a timer is never early");
    }
}

#[test]
fn a_timer_is_rescheduled_when_the_clock_rate_changes() {
    let mut harness = Harness::new(&[]);
    harness.command(1, [SetTimer("a", ms(100)), SetTimer("b", ms(300))]);
    harness.run_for(ms(50));
    harness.fault(Fault::SkewClock { node: n(1), ppm: 1_000_000 });
    harness.run_for(ms(50));
    harness.fault(Fault::SkewClock { node: n(1), ppm: -500_000 });
    harness.run_for(ms(5_000));
    assert_eq!(fired(&harness), [Time(75_000), Time(100_000 + 300_000)]);
    assert_eq!(harness.timed_events(1)[1], (Time(300_000), Observed::Fired("b")));
}

#[test]
fn many_changes_of_rate_do_not_make_a_timer_early() {
    let mut harness = Harness::new(&[]);
    harness.command(1, [SetTimer("a", ms(100))]);
    for step in 0..500 {
        harness.fault(Fault::SkewClock { node: n(1), ppm: step * 7 - 1_700 });
        harness.run_for(Span(99));
    }
    harness.run_for(ms(1_000));
    let at = harness.timed_events(1)[0].0;
    assert!((100_000..100_002).contains(&at.0), "{at}");
}

#[test]
fn a_step_of_the_wall_clock_moves_no_timer() {
    let mut harness = Harness::new(&[]);
    harness.command(1, [SetTimer("a", ms(100))]);
    harness.run_for(ms(10));
    harness.fault(Fault::StepClock { node: n(1), by_micros: -5_000_000 });
    harness.run_for(ms(1_000));
    assert_eq!(fired(&harness), [Time(100_000)]);
    let clock = harness.world.host(n(1)).clock;
    assert_eq!((clock.monotonic(Time(20_000)), clock.wall(Time(20_000))), (Time(20_000), -4_980_000));
}

#[test]
fn a_reset_timer_is_rescheduled_and_a_cancelled_one_never_fires() {
    let mut harness = Harness::new(&[]);
    harness.command(1, [SetTimer("a", ms(10)), SetTimer("b", ms(10)), SetTimer("c", ms(10))]);
    harness.command(1, [SetTimer("a", ms(30)), CancelTimer("b"), CancelTimer("unset")]);
    harness.run_for(ms(100));
    assert_eq!(harness.events(1), [Observed::Fired("c"), Observed::Fired("a")]);
    assert_eq!(fired(&harness), [Time(10_000), Time(30_000)]);
}

#[test]
fn an_extreme_clock_rate_is_rejected() {
    let mut harness = Harness::new(&[]);
    for ppm in [-1_000_000, -900_001, 9_000_001, i32::MIN, i32::MAX] {
        assert!(harness.no_effect_reason(Fault::SkewClock { node: n(1), ppm }).contains("rate"));
    }
}

#[test]
fn a_crash_clears_timers_but_keeps_the_clock() {
    let mut harness = Harness::new(&[]);
    harness.fault(Fault::SkewClock { node: n(1), ppm: 1_000_000 });
    harness.command(1, [SetTimer("a", ms(100))]);
    harness.crash(1, sim::CrashKind::Process);
    harness.restart(1);
    harness.run_for(ms(100));
    assert_eq!(harness.events(1), []);
    assert_eq!(harness.world.host(n(1)).clock.monotonic(harness.world.now()), Time(200_000));
}
