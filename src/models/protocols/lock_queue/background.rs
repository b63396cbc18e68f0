//! The background workload: the clients contend for the printer.

use sim::background::{BackgroundRequests, BackgroundWorkload, LockPhase, LockRequests};
use sim::{NodeId, NodeKind, Span, World};

use super::LockQueue;
use super::client::AcquisitionState;
use super::leased::LeasedLocks;

pub const WORKLOAD: BackgroundWorkload<LockQueue> = workload();

/// The workload of any system with these clients.
pub const fn workload<S: LeasedLocks>() -> BackgroundWorkload<S> {
    BackgroundWorkload {
        interval: Span::seconds(1),
        clients: |world| world.roster().of_kind(NodeKind::Client).collect(),
        requests: BackgroundRequests::ContendedLock(LockRequests {
            acquire: "lock printer",
            cancel: "cancel printer",
            release: "unlock printer",
            write: "write printer",
            phase: phase::<S>,
        }),
    }
}

fn phase<S: LeasedLocks>(world: &World<S>, id: NodeId) -> LockPhase {
    let client = world.node(id).and_then(S::client);
    let acquisition = client.and_then(|client| client.acquisitions().find(|(name, _)| &***name == "printer"));
    match acquisition.map(|(_, acquisition)| &acquisition.state) {
        None => LockPhase::Idle,
        Some(AcquisitionState::Requesting { .. } | AcquisitionState::Waiting { .. }) => LockPhase::Waiting,
        Some(AcquisitionState::Holding { .. }) => LockPhase::Holding,
        Some(AcquisitionState::Releasing { .. } | AcquisitionState::Cancelling) => LockPhase::Leaving,
    }
}
