//! Availability: what clients need, and which nodes are waiting for which.

use describe::{Availability, ClusterView, Deadline, Requirement, ServiceState, WaitsFor, deadlines};
use sim::World;

use super::{cluster, requirements};
use crate::Zab;
use crate::properties::server;

impl Availability for Zab {
    const HARMS: &'static [(&'static str, &'static str)] = &[
        ("agreement", "servers applied different writes"),
        ("prefix_consistency", "servers applied different writes"),
        ("one_established_leader_per_epoch", "two leaders were elected at once"),
        ("committed_on_a_quorum", "a committed write was left on too few disks"),
        ("elected_leader_is_up_to_date", "a server with an outdated log was elected"),
    ];

    fn service(world: &World<Self>) -> ServiceState {
        cluster::service(world, Self::leader(world).map(|(id, _)| id), |id| server(world, id))
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        cluster::waits(world)
    }

    fn requirements(world: &World<Self>) -> Vec<Requirement> {
        requirements::leader_quorum(world, Self::leader(world).is_some())
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, requirements::timer_purpose)
    }
}
