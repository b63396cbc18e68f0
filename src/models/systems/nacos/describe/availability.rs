//! Availability: what clients need, and which nodes are waiting for which.

use describe::{Availability, Deadline, Requirement, ServiceState, TimerPurpose, WaitsFor, deadlines};
use raft::describe::cluster;
use sim::{NodeId, World};
use text::text;

use super::{locks, node_wait, uses_raft};
use crate::client::rpc::Status;
use crate::node::{clients, servers};
use crate::{Nacos, Timer};

const OWN_HARMS: &[(&str, &str)] = &[
    ("only_the_holder_releases", "a client released another's lock"),
    ("reachable_clients_keep_instances", "a healthy instance was deregistered"),
    ("servers_stay_available", "a running server turned requests away"),
];

impl Availability for Nacos {
    const TTL_OPTION: &'static str = "lock_ttl";
    const HARMS: &'static [(&'static str, &'static str)] =
        sim::concat_slices![OWN_HARMS, <raft::Raft as Availability>::HARMS, services::describe::HARMS];

    /// Ephemeral instances need no leader, so every running server handles them.
    fn service(world: &World<Self>) -> ServiceState {
        let running: Vec<NodeId> = servers(world).map(|(id, _)| id).filter(|id| world.host(*id).is_up()).collect();
        let unhealthy = clients(world).filter(|(_, client)| client.rpc.status == Status::Unhealthy);
        let reconnecting = unhealthy.map(|(id, _)| id).collect();
        if !uses_raft(world) {
            let is_split = running.iter().any(|a| running.iter().any(|b| !world.network().is_connected(*a, *b)));
            let summary = is_split.then(|| text!("each server keeps serving, but their lists can differ"));
            return ServiceState { serving: running, reconnecting, summary, ..ServiceState::of_running(world) };
        }
        let mut service = ServiceState { reconnecting, ..cluster::service(world) };
        if world.config().is_persistent || running.is_empty() {
            return service;
        }
        let serving = service.serving.iter().map(|id| (*id, text!("serving")));
        service.side_labels = serving.chain(running.iter().map(|id| (*id, text!("discovery only")))).collect();
        service.independent = running;
        service.with_outage(text!("service discovery works, but other writes must wait"))
    }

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
