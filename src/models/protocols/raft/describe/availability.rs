//! Availability: what clients need, and which nodes are waiting for which.

use describe::service::can_talk;
use describe::{Availability, Deadline, Requirement, ServiceState, WaitsFor, deadlines};
use sim::{NodeId, World};
use text::{Text, text};

use super::cluster;
use crate::Raft;
use crate::server::Node;

impl Availability for Raft {
    const HARMS: &'static [(&'static str, &'static str)] = &[
        ("state_machine_safety", "servers applied different writes"),
        ("one_leader_per_term", "two leaders were elected at once"),
        ("leader_completeness", "a leader lacked a committed write"),
        ("committed_on_a_quorum", "a committed write was left on too few disks"),
        ("one_vote_per_term", "a server voted twice in one election"),
        ("log_matching", "the servers' logs diverged"),
    ];

    fn service(world: &World<Self>) -> ServiceState {
        let service = cluster::service(world);
        let stuck = world.roster().ids().filter(|id| is_stuck(world, &service, *id)).collect();
        ServiceState { stuck, ..service }
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        let mut waits = Vec::new();
        for id in world.roster().ids() {
            if let Some(Node::Client(client)) = world.node(id) {
                let request = client.requests.first();
                waits.extend(request.map(|request| {
                    WaitsFor::new(
                        id,
                        text!("a response to `{call}`", call = Text::verbatim(&request.call)),
                        [client.server],
                    )
                }));
            }
        }
        waits.extend(cluster::server_waits(world));
        waits
    }

    fn requirements(world: &World<Self>) -> Vec<Requirement> {
        cluster::requirements(world)
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, cluster::timer_purpose)
    }
}

/// Whether a node is a client whose connection stays open to a server that does not hear from the leader.
fn is_stuck(world: &World<Raft>, service: &ServiceState, id: NodeId) -> bool {
    let leader = service.election.as_ref().and_then(|election| election.leader);
    let (Some(Node::Client(client)), Some(leader)) = (world.node(id), leader) else { return false };
    let server = client.server;
    let is_led = can_talk(world, server, leader) && !service.spares.contains(&server);
    let stays_open = world.host(server).health.is_alive() && world.network().is_connected(id, server);
    stays_open && !is_led && !service.independent.contains(&server)
}
