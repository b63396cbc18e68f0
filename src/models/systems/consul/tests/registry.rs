//! Service instances and callers with Consul as their registry.

use ::services::testing;
use sim::{CrashKind, Span};

use crate::Consul;

/// Gossip, not a lease, decides how long a dead instance stays listed.
#[test]
fn dead_instance_is_listed_until_gossip_detects_it() {
    let mut run = testing::run::<Consul>(1, &[], &[]);
    run.run_for(Span::seconds(20));
    assert_eq!(testing::total_outcomes(&run).to_dead_instance, 0, "{run}");
    run.crash(4, CrashKind::PowerLoss);
    run.run_for(Span::seconds(40));
    let crash = run.world.ghost().services.crashes.first().expect("an instance crashed");
    let [registration, servers, lists, balancers] = crash.stage_durations(run.world.now());
    assert!(registration > Span::seconds(4) && registration < Span::seconds(26), "{crash:?}");
    assert!(servers + lists + balancers < Span::seconds(1), "{crash:?}");
    run.assert_invariants();
}

#[test]
fn draining_loses_no_requests() {
    testing::assert_draining_loses_no_request::<Consul>();
}

#[test]
fn stopping_without_draining_is_detected() {
    testing::assert_abrupt_stop_is_detected::<Consul>();
}
