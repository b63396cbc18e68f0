//! Adds and removes servers with `reconfig`.

use describe::Describe;
use describe::resizing::{MembershipChange, Resizing, admin_request};
use sim::{NodeId, World};

/// For any system whose clients have this command.
pub const fn by_reconfig<P: Describe>() -> Resizing<P> {
    Resizing::Membership(MembershipChange {
        option: "spares",
        members: |world| P::service(world).servers,
        add,
        remove: |world, id| admin_request(world, "reconfig remove", id),
    })
}

/// The new server first synchronizes as a non-voting follower, so that the new configuration has a quorum.
fn add<P: Describe>(world: &World<P>, id: NodeId) -> Option<String> {
    let server = world.roster().name(id);
    let request = admin_request(world, "reconfig add", id)?;
    Some(format!("add-node {server}\nuntil {server} is following within 10s\nrun 100ms\n{request}"))
}
