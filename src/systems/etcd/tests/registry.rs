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
fn properties_hold_under_faults() {
    testing::assert_properties_hold::<Etcd>(20);
}

#[test]
fn seeded_bugs_are_found() {
    testing::assert_seeded_bugs_are_found::<Etcd>(20);
}
