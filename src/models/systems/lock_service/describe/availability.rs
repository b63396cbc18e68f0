//! Availability: what clients need, and which nodes are waiting for which.

use describe::{Availability, ClusterView, Deadline, Requirement, ServiceState, WaitsFor, deadlines};
use lock_queue::describe::shared_views;
use sim::World;
use text::text;
use zab::describe::{cluster, requirements};

use super::home_server;
use crate::{LockService, Timer};

impl Availability for LockService {
    const TTL_OPTION: &'static str = "lease";
    const HARMS: &'static [(&'static str, &'static str)] = <lock_queue::LockQueue as Availability>::HARMS;

    fn service(world: &World<Self>) -> ServiceState {
        let leader = Self::leader(world).map(|(id, _)| id);
        let service = cluster::service(world, leader, |id| world.node(id)?.zab());
        ServiceState { redirects_to_leader: true, ..service.with_outage(text!("lock requests must wait")) }
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        let servers = world.roster().ids().filter_map(|id| world.node(id)?.zab());
        let mut waits = shared_views::waits(world);
        waits.extend(cluster::server_waits(world, &|client| home_server(world, client), servers));
        waits
    }

    fn requirements(world: &World<Self>) -> Vec<Requirement> {
        requirements::leader_quorum(world, Self::leader(world).is_some())
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, |timer| match timer {
            Timer::Zab(timer) => requirements::timer_purpose(timer),
            Timer::Lock(timer) => shared_views::timer_purpose(timer),
        })
    }
}
