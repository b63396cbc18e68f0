//! Servers join and leave the gossip pool, and the leader changes the Raft configuration to match.

use describe::experiments::command;
use describe::resizing::{MembershipChange, Resizing, admin_request};
use raft::describe::cluster;
use sim::{NodeId, World};

use crate::Consul;

pub const BY_GOSSIP: Resizing<Consul> = Resizing::Membership(MembershipChange {
    option: "spares",
    members: |world| cluster::service(world).servers,
    add: |world, id| (!world.config().raft.has_two_clusters).then(|| command(world, "add-node", id)),
    remove,
});

fn remove(world: &World<Consul>, id: NodeId) -> Option<String> {
    if !world.host(id).is_up() {
        return admin_request(world, "operator raft remove-peer", id);
    }
    let server = world.roster().name(id);
    Some(format!("{server} leave\nuntil {server} is down within 30s"))
}
