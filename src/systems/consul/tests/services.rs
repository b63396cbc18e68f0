//! Instances and callers with this registry.

use ::services::trial;
use sim::{Crash, Span};

use crate::Consul;

/// No lease decides here: members notice, and confirm each other's word.
#[test]
fn the_dead_are_remembered_until_gossip_has_found_out() {
    let mut run = trial::run::<Consul>(1, &[], &[]);
    run.run(Span::seconds(20));
    assert_eq!(trial::total(&run).dead, 0, "{run}");
    run.crash(4, Crash::Power);
    run.run(Span::seconds(40));
    let death = run.world.ghost().services.deaths.first().expect("one died");
    let [registration, servers, lists, balancers] = death.blame(run.world.now());
    assert!(registration > Span::seconds(4) && registration < Span::seconds(26), "{death:?}");
    assert!(servers + lists + balancers < Span::seconds(1), "{death:?}");
    run.holds();
}

#[test]
fn the_drained_lose_nothing() {
    trial::the_drained_lose_nothing::<Consul>();
}

#[test]
fn promises_hold() {
    trial::promises_hold::<Consul>(20);
}

#[test]
fn mistakes_are_found() {
    trial::mistakes_are_found::<Consul>(20);
}
