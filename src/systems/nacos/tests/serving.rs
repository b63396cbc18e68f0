//! Instances and callers with this registry.

use services::trial;
use sim::{CrashKind, Span};

use crate::Nacos;

/// How long each stage took to remove an instance whose host lost power.
fn blame(options: &[(&str, &str)]) -> [Span; 4] {
    let mut run = trial::run::<Nacos>(1, options, &[]);
    run.run_for(Span::seconds(20));
    assert_eq!(trial::total(&run).dead, 0, "{run}");
    run.crash(4, CrashKind::PowerLoss);
    run.run_for(Span::seconds(40));
    run.assert_invariants();
    run.world.ghost().services.deaths.first().expect("one died").blame(run.world.now())
}

fn is_within(span: Span, from: u64, to: u64) {
    assert!(span >= Span::seconds(from) && span <= Span::seconds(to), "{span}");
}

#[test]
fn a_dead_host_is_removed_after_about_twenty_five_seconds() {
    let [registration, servers, lists, _] = blame(&[]);
    is_within(registration, 19, 28);
    is_within(servers + lists, 1, 2);
}

/// Unhealthy instances are listed, but not called.
#[test]
fn missed_heartbeats_count_after_fifteen_seconds() {
    let [registration, servers, lists, _] = blame(&[("sdk", "1.x")]);
    is_within(registration, 10, 20);
    is_within(servers + lists, 1, 2);
}

#[test]
fn weights_set_in_the_registry_reach_callers() {
    let mut run = trial::run::<Nacos>(1, &[("balancer", "weighted"), ("rate", "0"), ("clients", "1")], &[]);
    run.run_for(Span::seconds(15));
    run.input(3, "weight app i1 3");
    run.input(3, "weight app i2 0");
    run.run_for(Span::seconds(2));
    for _ in 0..40 {
        run.input(7, "call");
        run.run_for(Span::millis(100));
    }
    let served: Vec<u32> = run.world.ghost().services.courses.iter().map(|course| course.total().answered).collect();
    assert_eq!(served, [30, 0, 10]);
}

#[test]
fn the_drained_lose_nothing() {
    trial::the_drained_lose_nothing::<Nacos>();
}

#[test]
fn promises_hold() {
    for sdk in ["2.x", "1.x"] {
        trial::promises_hold_with::<Nacos>(20, &[("sdk", sdk), ("client_expiry", "30s")]);
    }
}

#[test]
fn mistakes_are_found() {
    trial::mistakes_are_found::<Nacos>(20);
}
