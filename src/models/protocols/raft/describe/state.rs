//! The replicated state and the operations that led to it, in any system that embeds Raft.

use std::borrow::Cow;

use describe::{Datum, RECENT_ENTRIES, Replica, VisibleData};
use machines::OpSummary;
use sim::{NodeId, World};

use crate::Machine;
use crate::embedding::{RaftSystem, leader, server, servers};
use crate::log::{Command, Entry, Log};
use crate::storage::Stable;

/// The operations from index `first` on, each with the node that requested it.
pub fn operations<M: Machine>(log: &Log<M>, first: u64) -> impl Iterator<Item = (NodeId, &M::Op)> {
    log.iter_from(first.max(log.base().index + 1)).filter_map(|(_, entry)| operation(entry))
}

fn operation<M: Machine>(entry: &Entry<M>) -> Option<(NodeId, &M::Op)> {
    let request = entry.request.as_ref()?;
    match &request.command {
        Command::Execute(op) => Some((request.client, op)),
        Command::Change(_) => None,
    }
}

pub(super) fn summary<M: Machine>(entry: &Entry<M>) -> OpSummary {
    operation(entry).map(|(_, op)| M::summarize(op)).unwrap_or_default()
}

/// The operations at the end of a log, oldest first.
pub fn recent_operations<M: Machine>(log: &Log<M>) -> impl Iterator<Item = &M::Op> {
    operations(log, log.last_index().saturating_sub(RECENT_ENTRIES)).map(|(_, op)| op)
}

/// The data of each running server.
pub fn replica_data<P: RaftSystem<Machine: VisibleData>>(world: &World<P>) -> Vec<(NodeId, Vec<Datum>)> {
    let running = P::raft_config(world.config()).server_ids().filter_map(|id| server(world, id));
    let replicas =
        running.map(|server| Replica::new::<P::Machine>(server.me, &server.machine, recent_operations(&server.log)));
    describe::replica_data(&replicas.collect::<Vec<_>>())
}

/// The newest committed state and its log: the leader's, or else that of the running or crashed server that is furthest.
pub fn newest_state<P: RaftSystem>(world: &World<P>) -> Option<(Cow<'_, P::Machine>, &Log<P::Machine>)> {
    if let Some(leader) = leader(world) {
        return Some((Cow::Borrowed(&leader.machine), &leader.log));
    }
    let running = servers(world).max_by_key(|server| server.applied);
    let crashed = P::raft_config(world.config()).server_ids().filter(|id| server(world, *id).is_none());
    let disks = crashed.filter(|id| P::raft_ghost(world.ghost()).is_in_cluster(*id));
    let disk = disks.map(|id| P::raft_stable(world.host(id).disk.stable())).max_by_key(|disk| disk.hard_state.commit);
    match disk.filter(|disk| running.is_none_or(|server| server.applied < disk.hard_state.commit)) {
        Some(disk) => Some((Cow::Owned(replay(disk)), &disk.log)),
        None => running.map(|server| (Cow::Borrowed(&server.machine), &server.log)),
    }
}

/// The state that a server would recover from its disk.
fn replay<M: Machine>(disk: &Stable<M>) -> M {
    let (mut state, applied) =
        disk.snapshot().map(|snapshot| (snapshot.state.clone(), snapshot.last_included.index)).unwrap_or_default();
    let committed = disk.log.iter_from(applied + 1).take_while(|(index, _)| *index <= disk.hard_state.commit);
    for (_, op) in committed.filter_map(|(_, entry)| operation(entry)) {
        state.apply(op);
    }
    state
}

/// The locks that the operations at the end of a log name.
pub fn recent_locks<M: Machine>(log: &Log<M>) -> impl Iterator<Item = String> {
    recent_operations(log).filter_map(|op| M::summarize(op).into_lock())
}
