//! The experiments that only this system offers.

use describe::experiments::Experiment;
use sim::{NodeKind, World};

use crate::TwoPhaseCommit;

pub const CRASH_COORDINATOR: Experiment<TwoPhaseCommit> =
    Experiment::new("Crash the coordinator after the votes", "a running coordinator", |world| {
        Some(format!("crash {} before DECISION", running(world, NodeKind::Coordinator)?))
    });

pub const CRASH_PARTICIPANT: Experiment<TwoPhaseCommit> =
    Experiment::new("Crash a participant before its vote", "a running participant", |world| {
        Some(format!("crash {} before VOTE", running(world, NodeKind::Server)?))
    });

pub const VOTE_NO: Experiment<TwoPhaseCommit> =
    Experiment::new("Make a participant vote no", "a running participant", |world| {
        Some(format!("{} vote no", running(world, NodeKind::Server)?))
    });

fn running(world: &World<TwoPhaseCommit>, kind: NodeKind) -> Option<&str> {
    world.roster().of_kind(kind).find(|id| world.host(*id).is_up()).map(|id| world.roster().name(id))
}
