//! Tests of callers and instances that each system with a registry runs.

use sim::testing::TestRun;
use sim::{CrashKind, Span, Time};

use super::config::INSTANCE_STOPPED;
use super::histogram::Outcomes;
use super::{ServiceSystem, instances};

/// Options that give every fuzzed run instances and callers.
pub const FUZZ_OPTIONS: &[(&str, &str)] = &[("instances", "3"), ("standby", "1"), ("callers", "2"), ("rate", "20")];

/// A run with servers, instances and callers only.
pub fn run<P: ServiceSystem>(seed: u64, options: &[(&str, &str)], bugs: &[&str]) -> TestRun<P> {
    let mut all = vec![("clients", "0"), ("instances", "3"), ("callers", "1"), ("rate", "100")];
    all.retain(|(name, _)| options.iter().all(|(other, _)| other != name));
    all.extend_from_slice(options);
    TestRun::new(seed, &all, bugs)
}

/// The outcomes of all requests so far.
pub fn total_outcomes<P: ServiceSystem>(run: &TestRun<P>) -> Outcomes {
    let mut all = Outcomes::default();
    P::service_ghost(run.world.ghost()).histograms.iter().for_each(|histogram| all.add(&histogram.total()));
    all
}

fn instance_node<P: ServiceSystem>(run: &TestRun<P>, number: u16) -> u16 {
    P::service_config(run.world.config()).node(number).0
}

/// A dead instance gets requests until its registration expires, and no longer.
pub fn assert_dead_instance_is_called_until_expiry<P: ServiceSystem>() {
    let mut run = run::<P>(1, &[], &[]);
    run.run_for(Span::seconds(20));
    let before = total_outcomes(&run);
    assert!(before.succeeded > 1_000 && before.to_dead_instance == 0, "{before:?}\n{run}");
    run.crash(instance_node(&run, 1), CrashKind::PowerLoss);
    run.run_for(Span::seconds(30));
    let ghost = P::service_ghost(run.world.ghost());
    let crash = ghost.crashes.first().expect("a crashed instance");
    let [registration, servers, lists, balancers] = crash.stage_durations(run.world.now());
    assert!(registration > Span::seconds(6) && registration < Span::seconds(16), "{crash:?}");
    assert!(servers + lists + balancers < Span::seconds(1), "{crash:?}");
    assert!(total_outcomes(&run).to_dead_instance > 100, "{crash:?}");
    run.assert_invariants();
}

/// Draining loses no request, and a restarted instance has a new address.
pub fn assert_draining_loses_no_request<P: ServiceSystem>() {
    let mut run = run::<P>(1, &[("warm_up", "1s")], &[]);
    run.run_for(Span::seconds(20));
    let (drained, before) = (instance_node(&run, 1), total_outcomes(&run));
    run.input(drained, "drain");
    run.run_for(Span::seconds(10));
    assert_eq!(run.milestone_count(INSTANCE_STOPPED), 1, "{run}");
    run.input(drained, "start");
    run.run_for(Span::seconds(10));
    let (_, restarted) = instances(&run.world).nth(1).expect("a second instance");
    assert!(
        restarted.address.incarnation > 0 && P::service_ghost(run.world.ghost()).histograms[1].total().succeeded > 0
    );
    let after = total_outcomes(&run);
    assert_eq!(
        (after.failed, after.timed_out, after.to_dead_instance),
        (before.failed, before.timed_out, before.to_dead_instance),
        "{run}"
    );
    run.assert_invariants();
}

/// The seeded bug `stops_at_once` violates its invariant. The fuzzer rarely drains an instance while it is busy.
pub fn assert_abrupt_stop_is_detected<P: ServiceSystem>() {
    let mut run = run::<P>(1, &[], &["stops_at_once"]);
    let is_busy = |run: &TestRun<P>| instances(&run.world).next().is_some_and(|(_, first)| first.in_flight() > 0);
    while !is_busy(&run) {
        assert!(run.world.now() < Time::ZERO + Span::seconds(60), "no request arrived\n{run}");
        run.run_for(Span::millis(5));
    }
    run.input(instance_node(&run, 0), "drain");
    let violated: Vec<&str> = run.violations.iter().map(|violation| violation.property).collect();
    assert_eq!(violated, ["draining_completes_requests"], "{run}");
}
