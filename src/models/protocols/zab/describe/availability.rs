//! Availability: what clients need, and which nodes are waiting for which.

use describe::{Availability, ClusterView, Deadline, Requirement, WaitsFor, deadlines};
use sim::World;

use super::{cluster, requirements};
use crate::Zab;

impl Availability for Zab {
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
