//! The background workload: the clients contend for one lock.

use sim::background::{BackgroundRequests, BackgroundWorkload, LockPhase, LockRequests};
use sim::{NodeId, Span, World};

use super::client::recipe::Phase;
use super::{Node, Role, ZooKeeper};

pub const WORKLOAD: BackgroundWorkload<ZooKeeper> = BackgroundWorkload {
    interval: Span::seconds(1),
    clients: |world| world.roster().with_role(&Role::Client),
    requests: BackgroundRequests::ContendedLock(LockRequests {
        acquire: "lock printer",
        cancel: "unlock printer",
        release: "unlock printer",
        write: "write printer",
        phase,
    }),
};

fn phase(world: &World<ZooKeeper>, id: NodeId) -> LockPhase {
    let Some(Node::Client(client)) = world.node(id) else { return LockPhase::Idle };
    // An older recipe may still be deleting its znode in the background.
    match client.recipes.iter().rfind(|recipe| &*recipe.name == "printer").map(|recipe| &recipe.phase) {
        None => LockPhase::Idle,
        Some(Phase::Held) => LockPhase::Holding,
        Some(Phase::Deleting) => LockPhase::Leaving,
        Some(_) => LockPhase::Waiting,
    }
}
