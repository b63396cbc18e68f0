//! Tests of callers and instances that each system with a registry runs.

use sim::rng::Rng;
use sim::testing::TestRun;
use sim::{CrashKind, PropertyResult, Span};

use super::config::SEEDED_BUGS;
use super::histogram::Outcomes;
use super::{ServiceSystem, instances};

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
    P::service_ghost(run.world.ghost()).histograms.iter().for_each(|course| all.add(&course.total()));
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
    let crash = ghost.crashes.first().expect("one died");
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
    assert_eq!(run.count("instance stopped"), 1, "{run}");
    run.input(drained, "start");
    run.run_for(Span::seconds(10));
    let (_, restarted) = instances(&run.world).nth(1).expect("it is there");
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

/// Injects random faults, then heals them.
fn run_with_faults<P: ServiceSystem>(seed: u64, options: &[(&str, &str)], bugs: &[&str]) -> TestRun<P> {
    let options = [&[("rate", "20"), ("callers", "2"), ("standby", "1")], options].concat();
    let mut run = run::<P>(seed, &options, bugs);
    let mut rng = Rng::new(seed);
    let nodes = run.world.roster().len() as u64;
    run.run_for(Span::seconds(10));
    for _ in 0..12 {
        run.disturb(&mut rng, nodes);
        let one = instance_node(&run, rng.below(4) as u16);
        run.input(one, if rng.chance(50) { "drain" } else { "start" });
        run.run_for(Span::millis(rng.below(8_000)));
    }
    run.heal_all();
    run.run_for(Span::seconds(90));
    run
}

/// All properties hold under random faults.
pub fn assert_properties_hold<P: ServiceSystem>(seeds: u64) {
    assert_properties_hold_with::<P>(seeds, &[]);
}

/// Like [`assert_properties_hold`], with options, for example to shorten the registry's expiry times.
pub fn assert_properties_hold_with<P: ServiceSystem>(seeds: u64, options: &[(&str, &str)]) {
    for seed in 1..=seeds {
        let run = run_with_faults::<P>(seed, options, &[]);
        run.assert_invariants();
        let known = run.check_property("only_the_living_are_known");
        assert!(matches!(known, PropertyResult::Holds), "{known:?}\n{run}");
    }
}

/// Each seeded bug violates its property.
pub fn assert_seeded_bugs_are_found<P: ServiceSystem>(seeds: u64) {
    for bug in SEEDED_BUGS {
        let breaks = |seed| {
            let run = run_with_faults::<P>(seed, &[], &[bug.name]);
            let is_broken = |(name, _): &(&str, String)| *name == bug.violates;
            run.violations.iter().any(is_broken)
                || matches!(run.check_property(bug.violates), PropertyResult::Violated { .. })
        };
        assert!((1..=seeds).any(breaks), "{}", bug.name);
    }
}
