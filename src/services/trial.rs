//! Tests of callers and instances that each system with a registry runs.

use sim::rng::Rng;
use sim::testing::TestRun;
use sim::{CrashKind, PropertyResult, Span};

use super::config::FLAWS;
use super::course::Bar;
use super::{Served, instances};

/// A run with servers, instances and callers only.
pub fn run<P: Served>(seed: u64, options: &[(&str, &str)], flaws: &[&str]) -> TestRun<P> {
    let mut all = vec![("clients", "0"), ("instances", "3"), ("callers", "1"), ("rate", "100")];
    all.retain(|(name, _)| options.iter().all(|(other, _)| other != name));
    all.extend_from_slice(options);
    TestRun::new(seed, &all, flaws)
}

/// The outcomes of all requests so far.
pub fn total<P: Served>(run: &TestRun<P>) -> Bar {
    let mut all = Bar::default();
    P::remembered(run.world.ghost()).courses.iter().for_each(|course| all.add(&course.total()));
    all
}

fn instance<P: Served>(run: &TestRun<P>, number: u16) -> u16 {
    P::services(run.world.config()).node(number).0
}

/// A dead instance gets requests until its registration expires, and no longer.
pub fn the_dead_are_remembered<P: Served>() {
    let mut run = run::<P>(1, &[], &[]);
    run.run_for(Span::seconds(20));
    let before = total(&run);
    assert!(before.answered > 1_000 && before.dead == 0, "{before:?}\n{run}");
    run.crash(instance(&run, 1), CrashKind::PowerLoss);
    run.run_for(Span::seconds(30));
    let ghost = P::remembered(run.world.ghost());
    let death = ghost.deaths.first().expect("one died");
    let [registration, servers, lists, balancers] = death.blame(run.world.now());
    assert!(registration > Span::seconds(6) && registration < Span::seconds(16), "{death:?}");
    assert!(servers + lists + balancers < Span::seconds(1), "{death:?}");
    assert!(total(&run).dead > 100, "{death:?}");
    run.assert_invariants();
}

/// Draining loses no request, and a restarted instance has a new address.
pub fn the_drained_lose_nothing<P: Served>() {
    let mut run = run::<P>(1, &[("warm_up", "1s")], &[]);
    run.run_for(Span::seconds(20));
    let (drained, before) = (instance(&run, 1), total(&run));
    run.input(drained, "drain");
    run.run_for(Span::seconds(10));
    assert_eq!(run.count("instance stopped"), 1, "{run}");
    run.input(drained, "start");
    run.run_for(Span::seconds(10));
    let (_, back) = instances(&run.world).nth(1).expect("it is there");
    assert!(back.address.incarnation > 0 && P::remembered(run.world.ghost()).courses[1].total().answered > 0);
    let after = total(&run);
    assert_eq!((after.failed, after.late, after.dead), (before.failed, before.late, before.dead), "{run}");
    run.assert_invariants();
}

/// Injects random faults, then heals them.
fn run_with_faults<P: Served>(seed: u64, options: &[(&str, &str)], flaws: &[&str]) -> TestRun<P> {
    let options = [&[("rate", "20"), ("callers", "2"), ("standby", "1")], options].concat();
    let mut run = run::<P>(seed, &options, flaws);
    let mut dice = Rng::new(seed);
    let nodes = run.world.roster().len() as u64;
    run.run_for(Span::seconds(10));
    for _ in 0..12 {
        run.disturb(&mut dice, nodes);
        let one = instance(&run, dice.below(4) as u16);
        run.input(one, if dice.chance(50) { "drain" } else { "start" });
        run.run_for(Span::millis(dice.below(8_000)));
    }
    run.heal_all();
    run.run_for(Span::seconds(90));
    run
}

/// All properties hold under random faults.
pub fn promises_hold<P: Served>(seeds: u64) {
    promises_hold_with::<P>(seeds, &[]);
}

/// Like [`promises_hold`], with options, for example to shorten the registry's expiry times.
pub fn promises_hold_with<P: Served>(seeds: u64, options: &[(&str, &str)]) {
    for seed in 1..=seeds {
        let run = run_with_faults::<P>(seed, options, &[]);
        run.assert_invariants();
        let known = run.check_property("only_the_living_are_known");
        assert!(matches!(known, PropertyResult::Holds), "{known:?}\n{run}");
    }
}

/// Each seeded bug violates its property.
pub fn mistakes_are_found<P: Served>(seeds: u64) {
    for flaw in FLAWS {
        let breaks = |seed| {
            let run = run_with_faults::<P>(seed, &[], &[flaw.name]);
            let is_broken = |(name, _): &(&str, String)| *name == flaw.violates;
            run.violations.iter().any(is_broken)
                || matches!(run.check_property(flaw.violates), PropertyResult::Violated { .. })
        };
        assert!((1..=seeds).any(breaks), "{}", flaw.name);
    }
}
