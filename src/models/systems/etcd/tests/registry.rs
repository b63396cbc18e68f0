//! Instances and callers with this registry.

use services::testing;

use crate::Etcd;

#[test]
fn a_dead_instance_stays_listed_until_its_lease_expires() {
    testing::assert_dead_instance_is_called_until_expiry::<Etcd>();
}

#[test]
fn draining_loses_no_requests() {
    testing::assert_draining_loses_no_request::<Etcd>();
}

#[test]
fn stopping_without_draining_is_detected() {
    testing::assert_abrupt_stop_is_detected::<Etcd>();
}
