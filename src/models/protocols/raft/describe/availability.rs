//! Availability: what clients need, and which nodes are waiting for which.

use describe::{Availability, Deadline, Requirement, WaitsFor, deadlines};
use sim::World;
use text::{Text, text};

use super::cluster;
use crate::Raft;
use crate::server::Node;

impl Availability for Raft {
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
