//! The replicated state and the operations that led to it, in any system that embeds Raft.

use std::borrow::Cow;

use describe::{Datum, RECENT_ENTRIES, Replica, VisibleData};
use machines::OpSummary;
use sim::{NodeId, World};

use crate::Machine;
use crate::embedding::{RaftSystem, leader, server, servers};
use crate::log::{Command, Entry, Log};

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

pub(crate) fn summary<M: Machine>(entry: &Entry<M>) -> OpSummary {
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

/// A state machine, and the log from which it was built.
pub type StateAndLog<'a, M> = (Cow<'a, M>, &'a Log<M>);

/// The newest committed state and its log: the leader's, or else that of a running or crashed server once it has applied
/// the last committed entry.
pub fn newest_state<P: RaftSystem>(world: &World<P>) -> Option<StateAndLog<'_, P::Machine>> {
    if let Some(leader) = leader(world) {
        return Some((Cow::Borrowed(&leader.machine), &leader.log));
    }
    let committed = P::raft_ghost(world.ghost()).committed.as_ref().map(|(entry, _)| *entry).unwrap_or_default();
    let running = || servers(world).max_by_key(|server| (server.log.contains(committed), server.applied));
    if let Some(server) = running().filter(|server| server.log.contains(committed) || server.applied > committed.index)
    {
        return Some((
            apply(Cow::Borrowed(&server.machine), &server.log, server.applied, committed.index),
            &server.log,
        ));
    }
    let mut disks = P::raft_config(world.config()).server_ids().map(|id| P::raft_stable(world.host(id).disk.stable()));
    let Some(disk) = disks.find(|disk| disk.log.contains(committed)) else {
        return running().map(|server| (Cow::Borrowed(&server.machine), &server.log));
    };
    let snapshot = disk.snapshot().map(|snapshot| (Cow::Borrowed(&snapshot.state), snapshot.last_included.index));
    let (state, applied) = snapshot.unwrap_or_default();
    Some((apply(state, &disk.log, applied, committed.index), &disk.log))
}

/// Applies the entries after index `applied`, up to index `last`.
fn apply<'a, M: Machine>(mut state: Cow<'a, M>, log: &Log<M>, applied: u64, last: u64) -> Cow<'a, M> {
    let entries = log.iter_from(applied + 1).take_while(|(index, _)| *index <= last);
    for (_, op) in entries.filter_map(|(_, entry)| operation(entry)) {
        state.to_mut().apply(op);
    }
    state
}

/// The locks that the operations at the end of a log name.
pub fn recent_locks<M: Machine>(log: &Log<M>) -> impl Iterator<Item = String> {
    recent_operations(log).filter_map(|op| M::summarize(op).into_lock())
}
