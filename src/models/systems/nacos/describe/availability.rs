//! Availability: what clients need, and which nodes are waiting for which.

use describe::{Availability, Deadline, Requirement, TimerPurpose, WaitsFor, deadlines};
use raft::describe::cluster;
use sim::World;

use super::{locks, node_wait, uses_raft};
use crate::{Nacos, Timer};

impl Availability for Nacos {
    const TTL_OPTION: &'static str = "lock_ttl";

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        let waits = world.roster().ids().filter_map(|id| node_wait(id, world.node(id)?));
        let raft_waits = if uses_raft(world) { cluster::server_waits(world) } else { Vec::new() };
        waits.chain(locks::waits(world)).chain(raft_waits).collect()
    }

    fn requirements(world: &World<Self>) -> Vec<Requirement> {
        if uses_raft(world) { cluster::requirements(world) } else { Vec::new() }
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, |timer| match timer {
            Timer::Raft(timer) => cluster::timer_purpose(timer),
            Timer::Request(_) => Some(TimerPurpose::new("times out its request", "request_timeout")),
            Timer::Reconnect => Some(TimerPurpose::fixed("tries another server")),
            Timer::Redo => Some(TimerPurpose::fixed("repeats its unconfirmed registrations and subscriptions")),
            Timer::Exit => Some(TimerPurpose::new("finishes shutting down", "shutdown_time")),
            _ => None,
        })
    }
}
