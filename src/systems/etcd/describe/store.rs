//! Views of the store: the revision history with its watchers, the keys, and the lock queues.

use describe::{CellState, Certainty, Gauge, Holder, LockView, LogCell, LogPointer, LogView, TreeEntry};
use sim::{NodeId, Span, World};
use text::{Text, text};

use super::clients;
use crate::Etcd;
use crate::client::watch::Watch;
use crate::server::Server;
use crate::store::{Change, KeyValue, Keys};

/// Formats a change as the command that makes it, such as `put x 1`.
pub fn change_text(change: &Change) -> Text {
    Text::verbatim(match &change.value {
        Some(value) => format!("put {} {value}", change.key),
        None => format!("del {}", change.key),
    })
}

/// The revision history, with this member's watchers, or with all watchers at the leader.
pub fn revision_log(world: &World<Etcd>, server: &Server, is_leader: bool) -> LogView {
    let store = &server.raft.machine;
    let mut log = LogView::tail(store.revision, store.compacted, store.compacted, |before| {
        let changes = store.changes(&Keys::with_prefix(""), before + 1);
        (before + 1..=store.revision)
            .map(|revision| {
                let descriptions: Vec<Text> =
                    changes.iter().filter(|change| change.revision == revision).map(change_text).collect();
                LogCell {
                    label: revision.to_string(),
                    title: Text::list(descriptions),
                    epoch: None,
                    state: CellState::Applied,
                }
            })
            .collect()
    });
    let member = (!is_leader).then_some(server.raft.me);
    for (id, last_seen) in watchers(world, member, store.revision) {
        let label = world.roster().name(id).to_owned();
        match last_seen.checked_sub(log.offset + 1) {
            Some(cell) => log.pointers.push(LogPointer { cell: cell as u32, label: label.into() }),
            None => log.lagging.push(label),
        }
    }
    log
}

/// The watching clients, each with the last revision that it has seen.
fn watchers(world: &World<Etcd>, member: Option<NodeId>, newest: u64) -> Vec<(NodeId, u64)> {
    let mut watchers = Vec::new();
    for (id, client) in clients(world) {
        for watch in client.watches.iter().filter(|watch| member.is_none() || watch.member() == member) {
            let last_seen = watch.next_revision.checked_sub(1).unwrap_or(newest);
            watchers.push((id, last_seen.min(newest)));
        }
    }
    watchers.sort_unstable();
    watchers.dedup();
    watchers
}

/// A lease's remaining time, by the leader's clock.
fn lease_gauge(world: &World<Etcd>, server: &Server, lease: u64) -> Option<Gauge> {
    let (end, ttl) = (server.lessor.expiry.get(&lease)?, server.raft.machine.leases.get(&lease)?);
    let now = world.host(server.raft.me).clock.monotonic(world.now());
    let ends_at = world.now() + end.since(now);
    Some(Gauge { label: text!("lease {lease}"), ends_at, span: Span::seconds(*ttl) })
}

/// The maximum number of keys that the panel lists.
const MAX_LISTED_KEYS: usize = 24;

/// The leader's keys, each with its lease's owner and its watchers.
pub fn key_tree(world: &World<Etcd>, server: &Server) -> Vec<TreeEntry> {
    let name = |id: NodeId| world.roster().name(id).to_owned();
    let entry = |pair: KeyValue| {
        let owner = pair.lease.map(|lease| {
            let client = clients(world).find(|(_, client)| client.session.lease == Some(lease));
            client.map_or_else(|| text!("lease {lease}"), |(id, _)| name(id).into())
        });
        let is_watched = |watch: &Watch| watch.keys.contains(&pair.key);
        let watchers = clients(world).filter(|(_, client)| client.watches.iter().any(is_watched));
        TreeEntry {
            depth: 0,
            name: pair.key.to_string(),
            value: pair.value.to_string(),
            owner,
            gauge: pair.lease.and_then(|lease| lease_gauge(world, server, lease)),
            watchers: watchers.map(|(id, _)| name(id)).collect(),
        }
    };
    server.raft.machine.key_values().take(MAX_LISTED_KEYS).map(entry).collect()
}

/// The lock and the lease of a key of the form `LOCK/LEASE`.
fn parse_lock_key(pair: &KeyValue) -> Option<(&str, u64)> {
    let (name, suffix) = pair.key.rsplit_once('/')?;
    let lease = pair.lease?;
    (suffix.parse() == Ok(lease)).then_some((name, lease))
}

/// The lock queues, and the other keys that are attached to a lease.
pub fn lock_queues(world: &World<Etcd>, server: &Server) -> Vec<LockView> {
    let owner = |lease: u64| clients(world).find(|(_, client)| client.session.lease == Some(lease)).map(|(id, _)| id);
    let mut leased: Vec<KeyValue> = server.raft.machine.key_values().filter(|pair| pair.lease.is_some()).collect();
    leased.sort_unstable_by_key(|pair| pair.create_revision);
    LockView::from_fifo(leased.iter().map(|pair| {
        let (resource, lease) = parse_lock_key(pair).unwrap_or((&*pair.key, pair.lease.unwrap_or_default()));
        let node = owner(lease);
        let holder = Holder {
            name: node.map_or("-", |id| world.roster().name(id)).to_owned(),
            node,
            token: Some(format!("#{}", pair.create_revision)),
            certainty: Certainty::Settled,
            gauge: lease_gauge(world, server, lease),
        };
        (resource.to_owned(), holder)
    }))
}
