//! A new agent joins through the seeds, and an old one announces that it leaves.

use describe::Availability;
use describe::experiments::command;
use describe::resizing::{MembershipChange, Resizing};
use sim::{NodeId, World};

use crate::Swim;

pub const BY_GOSSIP: Resizing<Swim> = Resizing::Membership(MembershipChange { option: "agents", members, add, remove });

fn members(world: &World<Swim>) -> Vec<NodeId> {
    let mut service = Swim::service(world);
    service.servers.retain(|id| !service.spares.contains(id));
    service.servers
}

fn add(world: &World<Swim>, id: NodeId) -> Option<String> {
    let has_left = world.host(id).is_up();
    Some(if has_left { format!("{} join", world.roster().name(id)) } else { command(world, "add-node", id) })
}

fn remove(world: &World<Swim>, id: NodeId) -> Option<String> {
    let agent = world.roster().name(id);
    if world.host(id).is_up() {
        return Some(format!("{agent} leave"));
    }
    let other = *Swim::service(world).serving.first()?;
    Some(format!("{} force-leave {agent}", world.roster().name(other)))
}
