//! The experiments that only this system offers.

use describe::experiments::{Experiment, command};
use sim::NodeKind;

use crate::LockQueue;

pub const CRASH_SERVER: Experiment<LockQueue> = Experiment::new("Crash the lock server", "a running server", |world| {
    let server = world.roster().of_kind(NodeKind::Server).find(|id| world.host(*id).is_up())?;
    Some(command(world, "crash", server))
});
