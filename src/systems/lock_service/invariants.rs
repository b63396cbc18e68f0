//! The claims: those of the lock queue, and that all copies of the table agree.

use lock_queue::shared_properties;
use sim::{Expectation, NodeId, NodeKind, Property, PropertyResult, World};

use super::{LockService, Node};

pub const CLAIMS: &[Property<LockService>] = &shared_properties::all_with(Property {
    name: "copies_agree",
    description: "Replicas that have applied the same operations have the same lock table",
    expectation: Expectation::Always,
    check: copies_agree,
});

fn copies_agree(world: &World<LockService>) -> PropertyResult {
    match &world.ghost().diverged {
        Some(says) => PropertyResult::Violated {
            message: says.clone(),
            nodes: world.roster().of_kind(NodeKind::Server).collect(),
        },
        None if world.ghost().has_performed() => PropertyResult::Holds,
        None => PropertyResult::Vacuous,
    }
}

/// The server that leads: established, and of the newest epoch of those that are.
pub fn leader(world: &World<LockService>) -> Option<(NodeId, u32)> {
    let leading = world.roster().of_kind(NodeKind::Server).filter_map(|id| match world.node(id) {
        Some(Node::Server(server)) if server.leads => Some((server.zab.journal.current_epoch(), id)),
        _ => None,
    });
    leading.max().map(|(epoch, id)| (id, epoch))
}
