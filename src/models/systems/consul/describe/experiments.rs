//! The experiments that only this system offers.

use describe::experiments::{Experiment, command};
use sim::{NodeId, World};

use crate::{Consul, Node};

pub const CRASH_INSTANCE: Experiment<Consul> =
    Experiment::new("Crash a service instance", "a registered instance", |world| {
        Some(command(world, "crash", world.roster().ids().find(|id| is_registered(world, *id))?))
    });

fn is_registered(world: &World<Consul>, id: NodeId) -> bool {
    let Some(Node::Client(client)) = world.node(id) else { return false };
    client.local.registered(world.roster().name(id)).next().is_some() && !world.host(id).has_open_operations()
}
