//! The experiments that only this system offers.

use describe::experiments::{Experiment, command, connect, partition, running_clients, running_leader};
use sim::{NodeId, NodeKind, World};

use crate::Replication;

pub const CRASH_PRIMARY: Experiment<Replication> =
    Experiment::new("Crash the primary", "a primary", |world| Some(command(world, "crash", running_leader(world)?)));

pub const CUT_OFF_BACKUPS: Experiment<Replication> =
    Experiment::new("Cut off the backups", "a primary and a backup", |world| {
        let backups = backups(world, running_leader(world)?);
        (!backups.is_empty()).then(|| partition(world, &backups))
    });

pub const PROMOTE_SECOND_PRIMARY: Experiment<Replication> =
    Experiment::new("Promote a second primary", "a primary and a backup", promote_second_primary);

fn backups(world: &World<Replication>, primary: NodeId) -> Vec<NodeId> {
    world.roster().of_kind(NodeKind::Server).filter(|id| *id != primary).collect()
}

/// The old primary keeps one client, and a partition hides the promotion from it.
fn promote_second_primary(world: &World<Replication>) -> Option<String> {
    let primary = running_leader(world)?;
    let backup = backups(world, primary).into_iter().find(|id| world.host(*id).is_up())?;
    let mut clients = running_clients(world).into_iter();
    let old_side: Vec<NodeId> = clients.next().into_iter().chain([primary]).collect();

    let mut lines = vec![partition(world, &old_side), format!("{} promote", world.roster().name(backup))];
    lines.extend(clients.map(|client| connect(world, client, &[backup])));
    Some(lines.join("\n"))
}
