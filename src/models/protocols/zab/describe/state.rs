//! The replicated state and the transactions that led to it, in any system that embeds Zab.

use describe::{Datum, RECENT_ENTRIES, Replica, VisibleData};
use machines::OpSummary;
use sim::{NodeId, World};

use crate::ZabSystem;
use crate::log::{Command, Log, Txn};
use crate::machine::Machine;
use crate::server::Server;

fn operation<M: Machine>(txn: &Txn<M>) -> Option<&M::Op> {
    match &txn.command {
        Command::Op(op) => Some(op),
        Command::Reconfig(_) | Command::Error(_) => None,
    }
}

pub(crate) fn summary<M: Machine>(txn: &Txn<M>) -> OpSummary {
    operation(txn).map(M::summarize).unwrap_or_default()
}

/// The operations at the end of a log, oldest first.
pub fn recent_operations<M: Machine>(log: &Log<M>) -> impl Iterator<Item = &M::Op> {
    let first = log.last().index.saturating_sub(RECENT_ENTRIES).max(log.base().index + 1);
    log.iter_from(first).filter_map(|(_, txn)| operation(txn))
}

/// The data of these running servers.
pub fn replica_data<'a, M: Machine + VisibleData>(
    servers: impl Iterator<Item = &'a Server<M>>,
) -> Vec<(NodeId, Vec<Datum>)> {
    let replica =
        |server: &'a Server<M>| Replica::new::<M>(server.me, &server.machine, recent_operations(server.journal.log()));
    describe::replica_data(&servers.map(replica).collect::<Vec<_>>())
}

/// The state that the server with the newest log would recover from its disk, and that log.
pub fn newest_on_disk<P: ZabSystem>(world: &World<P>) -> Option<(P::Machine, &Log<P::Machine>)> {
    let disks = P::zab_config(world.config()).server_ids().map(|id| P::zab_stable(world.host(id).disk.stable()));
    let disk = disks.max_by_key(|disk| (disk.current_epoch, disk.last().zxid))?;
    let mut state = disk.snapshot.state.clone();
    for (_, txn) in disk.log.iter_from(disk.snapshot.position.index + 1) {
        if let Some(op) = operation(txn) {
            state.apply_at(txn.zxid.to_u64(), op);
        }
    }
    Some((state, &disk.log))
}
