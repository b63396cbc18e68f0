//! Availability: what clients need, and which nodes are waiting for which.

use describe::{Availability, ClusterView, Deadline, Requirement, WaitsFor, deadlines};
use sim::World;

use super::shared_views;
use crate::LockQueue;

impl Availability for LockQueue {
    const TTL_OPTION: &'static str = "lease";

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        shared_views::waits(world)
    }

    fn requirements(world: &World<Self>) -> Vec<Requirement> {
        let is_met = Self::leader(world).is_some();
        vec![Requirement::one_of("lock server", [world.config().server()], is_met)]
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, shared_views::timer_purpose)
    }
}
