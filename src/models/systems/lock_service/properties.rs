//! Properties: the shared lock properties, and that the replicas of the table agree.

use lock_queue::shared_properties;
use sim::{NodeId, NodeKind, Property, PropertyResult, World};

use super::{LockService, Node};

/// The properties of the lock service.
pub const PROPERTIES: &[Property<LockService>] = &shared_properties::all_with(Property::always(
    "replicas_agree",
    "Replicas that have applied the same operations have the same lock table",
    replicas_agree,
));

fn replicas_agree(world: &World<LockService>) -> PropertyResult {
    match &world.ghost().diverged {
        Some(message) => PropertyResult::Violated {
            message: message.clone(),
            nodes: world.roster().of_kind(NodeKind::Server).collect(),
        },
        None if world.ghost().has_applied() => PropertyResult::Holds,
        None => PropertyResult::Vacuous,
    }
}

/// Returns the established leader with the highest epoch, and that epoch.
pub fn leader(world: &World<LockService>) -> Option<(NodeId, u32)> {
    let leading = world.roster().of_kind(NodeKind::Server).filter_map(|id| match world.node(id) {
        Some(Node::Server(server)) if server.is_leader => Some((server.zab.journal.current_epoch(), id)),
        _ => None,
    });
    leading.max().map(|(epoch, id)| (id, epoch))
}
