//! Views of the store: the revision history with its watchers, the keys, and the lock queues.

use describe::{CellState, Certainty, Gauge, Holder, LockQueueView, LogCell, LogPointer, LogView, TreeEntry};
use sim::{NodeId, Span, World};
use text::{Text, text};

use super::clients;
use crate::Etcd;
use crate::client::watch::Watch;
use crate::server::Server;
use crate::store::{Change, Keys, Pair};

pub fn change_text(change: &Change) -> Text {
    Text::verbatim(match &change.value {
        Some(value) => format!("put {} {value}", change.key),
        None => format!("del {}", change.key),
    })
}

/// The revision lane, with this member's watchers, or with all watchers at the leader.
pub fn lane(world: &World<Etcd>, server: &Server, leads: bool) -> LogView {
    let store = &server.raft.machine;
    let mut lane = LogView::tail(store.revision, store.compacted, store.compacted, |before| {
        let changes = store.changes(&Keys::under(""), before + 1);
        (before + 1..=store.revision)
            .map(|revision| {
                let here: Vec<Text> =
                    changes.iter().filter(|change| change.revision == revision).map(change_text).collect();
                LogCell { label: revision.to_string(), title: Text::list(here), epoch: None, state: CellState::Applied }
            })
            .collect()
    });
    let member = (!leads).then_some(server.raft.me);
    for (id, seen) in watchers(world, member, store.revision) {
        let label = world.roster().name(id).to_owned();
        match seen.checked_sub(lane.offset + 1) {
            Some(cell) => lane.pointers.push(LogPointer { cell: cell as u32, label: label.into() }),
            None => lane.lagging.push(label),
        }
    }
    lane
}

/// The watching clients, each with the last revision that it has seen.
fn watchers(world: &World<Etcd>, member: Option<NodeId>, newest: u64) -> Vec<(NodeId, u64)> {
    let mut watchers = Vec::new();
    for (id, client) in clients(world) {
        for watch in client.watches.iter().filter(|watch| member.is_none() || watch.member() == member) {
            let seen = watch.next.checked_sub(1).unwrap_or(newest);
            watchers.push((id, seen.min(newest)));
        }
    }
    watchers.sort_unstable();
    watchers.dedup();
    watchers
}

/// A lease's remaining time, by the leader's clock.
fn gauge(world: &World<Etcd>, server: &Server, lease: u64) -> Option<Gauge> {
    let (end, ttl) = (server.lessor.expiry.get(&lease)?, server.raft.machine.leases.get(&lease)?);
    let now = world.host(server.raft.me).clock.monotonic(world.now());
    let ends = world.now() + end.since(now);
    Some(Gauge { label: text!("lease {lease}"), ends_at: ends, span: Span::seconds(*ttl) })
}

/// The maximum number of keys that the panel lists.
const MAX_LEAVES: usize = 24;

/// The leader's keys, each with its lease's owner and its watchers.
pub fn leaves(world: &World<Etcd>, server: &Server) -> Vec<TreeEntry> {
    let name = |id: NodeId| world.roster().name(id).to_owned();
    let leaf = |pair: Pair| {
        let owner = pair.lease.map(|lease| {
            let client = clients(world).find(|(_, client)| client.session.lease == Some(lease));
            client.map_or_else(|| text!("lease {lease}"), |(id, _)| name(id).into())
        });
        let is_watched = |watch: &Watch| watch.keys.has(&pair.key);
        let watchers = clients(world).filter(|(_, client)| client.watches.iter().any(is_watched));
        TreeEntry {
            depth: 0,
            name: pair.key.to_string(),
            value: pair.value.to_string(),
            owner,
            gauge: pair.lease.and_then(|lease| gauge(world, server, lease)),
            watchers: watchers.map(|(id, _)| name(id)).collect(),
        }
    };
    server.raft.machine.pairs().take(MAX_LEAVES).map(leaf).collect()
}

/// The lock and the lease of a key of the form `LOCK/LEASE`.
fn lock_of(pair: &Pair) -> Option<(&str, u64)> {
    let (name, own) = pair.key.rsplit_once('/')?;
    let lease = pair.lease?;
    (own.parse() == Ok(lease)).then_some((name, lease))
}

/// The lock queues, and the other keys that are attached to a lease.
pub fn queues(world: &World<Etcd>, server: &Server) -> Vec<LockQueueView> {
    let owner = |lease: u64| clients(world).find(|(_, client)| client.session.lease == Some(lease)).map(|(id, _)| id);
    let mut leased: Vec<Pair> = server.raft.machine.pairs().filter(|pair| pair.lease.is_some()).collect();
    leased.sort_unstable_by_key(|pair| pair.created);
    LockQueueView::from_fifo(leased.iter().map(|pair| {
        let (resource, lease) = lock_of(pair).unwrap_or((&*pair.key, pair.lease.unwrap_or_default()));
        let node = owner(lease);
        let holder = Holder {
            name: node.map_or("-", |id| world.roster().name(id)).to_owned(),
            node,
            token: Some(format!("#{}", pair.created)),
            certainty: Certainty::Settled,
            gauge: gauge(world, server, lease),
        };
        (resource.to_owned(), holder)
    }))
}
