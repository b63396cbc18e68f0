//! The experiments that only this system offers.

use describe::experiments::{Experiment, command};
use sim::{NodeId, World};

use crate::{Nacos, Node};

pub const CUT_OFF_INSTANCE: Experiment<Nacos> =
    Experiment::new("Cut off a service instance", "a registered instance", |world| {
        registered_instance(world).map(|(instance, _)| command(world, "isolate", instance))
    });

pub const CRASH_OWNER: Experiment<Nacos> =
    Experiment::new("Crash an instance's server", "a registered instance", |world| {
        registered_instance(world).map(|(_, server)| command(world, "crash", server))
    });

/// Returns a client that has registered an instance, and the server that it is connected to.
fn registered_instance(world: &World<Nacos>) -> Option<(NodeId, NodeId)> {
    world.roster().ids().filter(|id| !world.host(*id).has_open_operations()).find_map(|id| {
        let Node::Client(client) = world.node(id)? else { return None };
        client.registrations.iter().any(|own| own.is_expected).then_some((id, client.server))
    })
}
