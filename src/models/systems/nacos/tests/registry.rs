//! Instances and callers with this registry.

use services::testing;
use sim::{CrashKind, Span};

use crate::Nacos;

/// How long each stage took to remove an instance whose host lost power.
fn removal_delays(options: &[(&str, &str)]) -> [Span; 4] {
    let mut run = testing::run::<Nacos>(1, options, &[]);
    run.run_for(Span::seconds(20));
    assert_eq!(testing::total_outcomes(&run).to_dead_instance, 0, "{run}");
    run.crash(4, CrashKind::PowerLoss);
    run.run_for(Span::seconds(40));
    run.assert_invariants();
    run.world.ghost().services.crashes.first().expect("an instance crashed").stage_durations(run.world.now())
}

fn assert_seconds_between(span: Span, from: u64, to: u64) {
    assert!(span >= Span::seconds(from) && span <= Span::seconds(to), "{span}");
}

#[test]
fn a_dead_host_is_removed_after_about_twenty_five_seconds() {
    let [registration, servers, lists, _] = removal_delays(&[]);
    assert_seconds_between(registration, 19, 28);
    assert_seconds_between(servers + lists, 1, 2);
}

/// Unhealthy instances are listed, but not called.
#[test]
fn missed_heartbeats_count_after_fifteen_seconds() {
    let [registration, servers, lists, _] = removal_delays(&[("sdk", "1.x")]);
    assert_seconds_between(registration, 10, 20);
    assert_seconds_between(servers + lists, 1, 2);
}

#[test]
fn weights_set_in_the_registry_reach_callers() {
    let mut run = testing::run::<Nacos>(1, &[("balancer", "weighted"), ("rate", "0"), ("clients", "1")], &[]);
    run.run_for(Span::seconds(15));
    run.input(3, "weight app i1 3");
    run.input(3, "weight app i2 0");
    run.run_for(Span::seconds(2));
    for _ in 0..40 {
        run.input(7, "call");
        run.run_for(Span::millis(100));
    }
    let served: Vec<u32> =
        run.world.ghost().services.histograms.iter().map(|course| course.total().succeeded).collect();
    assert_eq!(served, [30, 0, 10]);
}

#[test]
fn draining_loses_no_requests() {
    testing::assert_draining_loses_no_request::<Nacos>();
}

#[test]
fn stopping_without_draining_is_detected() {
    testing::assert_abrupt_stop_is_detected::<Nacos>();
}
