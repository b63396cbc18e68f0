//! Availability: what clients need, and which nodes are waiting for which.

use describe::service::{ClientRoute, Problem};
use describe::{Availability, Deadline, Requirement, ServiceState, TimerPurpose, WaitsFor, deadlines};
use raft::describe::cluster;
use raft::embedding::leader;
use sim::World;
use text::{Text, text};

use super::{clients, locks};
use crate::client::Client;
use crate::client::lock::Phase;
use crate::{Etcd, Node, Operation, Timer, relay};

const OWN_HARMS: &[(&str, &str)] = &[
    ("accepted_revisions_never_decrease", "the resource accepted a write from a former lock holder"),
    ("holders_have_their_key", "a client took a lock that was not its own"),
    ("watches_miss_no_event", "a watch missed an event"),
    ("watches_start_at_creation", "a watch missed an event"),
    ("healthy_clients_keep_leases", "a healthy client lost its lease"),
];

impl Availability for Etcd {
    const TTL_OPTION: &'static str = "ttl";
    const HARMS: &'static [(&'static str, &'static str)] =
        sim::concat_slices![OWN_HARMS, <raft::Raft as Availability>::HARMS, services::describe::HARMS];

    fn service(world: &World<Self>) -> ServiceState {
        let route = |(id, client): (_, &Client)| ClientRoute {
            client: id,
            servers: client.balancer.members(),
            needs_all: false,
        };
        let mut service = ServiceState { routes: clients(world).map(route).collect(), ..cluster::service(world) };
        if leader(world).is_some_and(|leader| !leader.machine.alarms.is_empty()) {
            service.side_labels.extend(service.serving.iter().map(|id| (*id, text!("rejecting writes"))));
            service.problem = Some(Problem::new(text!("an alarm is raised: writes are rejected")));
        }
        service
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        let mut waits = Vec::new();
        for (id, client) in clients(world) {
            if let Some(rpc) = client.rpcs.first() {
                let target = text!("a response to `{call}`", call = Text::verbatim(&rpc.call));
                waits.push(match rpc.member() {
                    Some(member) => WaitsFor::new(id, target, [member]),
                    None => WaitsFor::new(id, target, client.balancer.members()).requiring(1),
                });
            }
            for lock in client.locks.iter().filter(|lock| lock.phase == Phase::Waiting) {
                let holder = locks::blocker(world, &lock.name, id);
                waits.push(WaitsFor::new(id, text!("lock \"{name}\"", name = lock.name), holder).for_lock(&lock.name));
            }
        }
        for id in world.roster().ids() {
            let Some(Node::Relay(relay)) = world.node(id) else { continue };
            waits.extend(relay.rpcs.values().find_map(|rpc| {
                let relay::RpcKind::Call { call, .. } = &rpc.kind else { return None };
                let call = Text::verbatim(Operation::Call(call.clone()));
                Some(WaitsFor::new(id, text!("a response to `{call}`"), [rpc.member]))
            }));
        }
        waits.extend(cluster::server_waits(world));
        waits
    }

    fn requirements(world: &World<Self>) -> Vec<Requirement> {
        cluster::requirements(world)
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, |timer| match timer {
            Timer::Raft(timer) => cluster::timer_purpose(timer),
            Timer::Request(_) => Some(TimerPurpose::new("the request times out", "request_timeout")),
            Timer::Retry(_) => Some(TimerPurpose::fixed("the client retries")),
            Timer::Shutdown => Some(TimerPurpose::fixed("the member stops waiting and continues its shutdown")),
            _ => None,
        })
    }
}
