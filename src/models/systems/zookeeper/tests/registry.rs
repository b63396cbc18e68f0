//! Service discovery with ZooKeeper as the registry.

use services::testing;
use sim::{Fault, NodeId, PropertyResult, Span};

use crate::ZooKeeper;

#[test]
fn a_dead_instance_stays_listed_until_its_session_expires() {
    testing::assert_dead_instance_is_called_until_expiry::<ZooKeeper>();
}

#[test]
fn draining_loses_no_requests() {
    testing::assert_draining_loses_no_request::<ZooKeeper>();
}

#[test]
fn stopping_without_draining_is_detected() {
    testing::assert_abrupt_stop_is_detected::<ZooKeeper>();
}

/// The znode of the previous session may still exist when an instance registers again.
#[test]
fn an_instance_is_registered_under_its_new_session() {
    let mut run = testing::run::<ZooKeeper>(1, &[("instances", "1")], &[]);
    run.run_for(Span::seconds(2));
    run.set_partitioned(&[0], &[1, 2, 3, 4], true);
    run.fault(Fault::Pause { node: NodeId(2) });
    run.run_for(Span::seconds(20));
    run.heal_all();
    run.run_for(Span::seconds(40));
    assert_eq!(run.check_property("instance_lists_converge"), PropertyResult::Holds, "{run}");
}
