//! Availability: what clients need, and which nodes are waiting for which.

use describe::{Availability, Deadline, Requirement, ServiceState, WaitsFor, deadlines};
use sim::World;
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
        cluster::service(world)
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
