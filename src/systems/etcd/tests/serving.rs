//! Instances and callers with this registry.

use services::trial;

use crate::Etcd;

#[test]
fn a_dead_instance_stays_listed_until_its_lease_expires() {
    trial::the_dead_are_remembered::<Etcd>();
}

#[test]
fn draining_loses_no_requests() {
    trial::the_drained_lose_nothing::<Etcd>();
}

#[test]
fn properties_hold_under_faults() {
    trial::promises_hold::<Etcd>(20);
}

#[test]
fn seeded_bugs_are_found() {
    trial::mistakes_are_found::<Etcd>(20);
}
