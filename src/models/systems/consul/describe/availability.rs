//! Availability: what clients need, and which nodes are waiting for which.

use describe::service::{ClientRoute, LockExpiry, can_talk};
use describe::{Availability, Deadline, Requirement, ServiceState, TimerPurpose, WaitsFor, deadlines};
use raft::describe::cluster;
use raft::embedding::server;
use sim::{NodeId, NodeKind, World};
use text::{Text, text};

use super::{clients, locks};
use crate::client::Client;
use crate::{Consul, Node, Timer};

const OWN_HARMS: &[(&str, &str)] = &[
    ("stale_writes_are_rejected", "the resource accepted a write from a former lock holder"),
    ("one_session_per_key", "two clients held one lock"),
    ("watches_miss_no_result", "a watch missed a change"),
    ("healthy_clients_keep_sessions", "a healthy client lost its session"),
    ("lock_delay_is_enforced", "a lock was taken before its lock-delay had passed"),
    ("only_stale_writes_are_rejected", "the resource rejected the rightful holder's write"),
];

impl Availability for Consul {
    const TTL_OPTION: &'static str = "session_ttl";
    const LOCK_DELAY_OPTION: &'static str = "lock_delay";
    const HARMS: &'static [(&'static str, &'static str)] =
        sim::concat_slices![OWN_HARMS, <raft::Raft as Availability>::HARMS, services::describe::HARMS];

    fn service(world: &World<Self>) -> ServiceState {
        let config = world.config();
        let mut service = cluster::service(world);
        // Autopilot removes a failed server from the configuration, but it has still failed.
        service
            .servers
            .extend(service.spares.extract_if(.., |id| !config.is_spare(*id) && !world.presence().is_absent(*id)));
        service.servers.sort();
        let remote = || world.roster().of_kind(NodeKind::Server).filter(|id| config.raft.is_in_second_cluster(*id));
        service.servers.extend(remote().filter(|id| !service.servers.contains(id)).collect::<Vec<_>>());
        service.independent.extend(remote().filter(|id| has_working_leader(world, *id)));
        let route = |(id, _)| ClientRoute {
            client: id,
            servers: config.servers(config.datacenter(id)).collect(),
            needs_all: false,
        };
        ServiceState { routes: clients(world).map(route).collect(), lock_expiry: Some(LockExpiry::Session), ..service }
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        let request = |(id, client): (NodeId, &Client)| {
            let (rpc, server) = client.pending_request()?;
            let request = Text::verbatim(rpc.method.to_string());
            Some(WaitsFor::new(id, text!("a response to `{request}`"), [server]))
        };
        let mut waits: Vec<WaitsFor> = clients(world).filter_map(request).collect();
        for (id, client) in clients(world) {
            for lock in client.locks.iter().filter(|lock| !lock.is_held()) {
                let holder = locks::blocker(world, &lock.key, id);
                let description = text!("lock \"{name}\"", name = Text::verbatim(&lock.key));
                waits.push(WaitsFor::new(id, description, holder).for_lock(&lock.key));
            }
        }
        waits.extend(cluster::server_waits(world));
        for id in world.config().raft.server_ids() {
            let is_holding = matches!(world.node(id), Some(Node::Server(server)) if server.is_holding_requests());
            if is_holding && waits.iter().all(|wait| wait.waiter.node != Some(id)) {
                let others = world.config().servers(world.config().datacenter(id)).filter(|other| *other != id);
                waits.push(WaitsFor::new(id, text!("a leader"), others).requiring(1));
            }
        }
        waits
    }

    fn requirements(world: &World<Self>) -> Vec<Requirement> {
        cluster::requirements(world)
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, |timer| match timer {
            Timer::Raft(timer) => cluster::timer_purpose(timer),
            Timer::Request(_) => Some(TimerPurpose::new("the request times out", "request_timeout")),
            Timer::Lock(_) => Some(TimerPurpose::fixed("the lock is retried")),
            Timer::Retry(_) => Some(TimerPurpose::fixed("the request is retried")),
            Timer::KeepAlive(_) => Some(TimerPurpose::fixed("the connection is checked")),
            Timer::Watch(_) => Some(TimerPurpose::fixed("the watch is retried")),
            Timer::SessionExpiry(_) => Some(TimerPurpose::new("the session expires", "session_ttl")),
            Timer::AntiEntropy => Some(TimerPurpose::new("the next anti-entropy sync starts", "sync_interval")),
            _ => None,
        })
    }
}

/// Whether a server reaches its leader, and that reaches a quorum.
fn has_working_leader(world: &World<Consul>, id: NodeId) -> bool {
    let leader = server(world, id).and_then(|own| server(world, own.lead?)).filter(|leader| leader.is_leader());
    leader.is_some_and(|leader| {
        can_talk(world, id, leader.me) && leader.members.has_quorum(&|other| can_talk(world, other, leader.me))
    })
}
