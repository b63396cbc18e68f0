//! The store: its revisions in a line, with what is forgotten before them and who watches where; and what stands under leases.

use describe::{Cell, CellState, Certainty, Gauge, Holder, Lane, Leaf, Pointer, Queue};
use sim::{NodeId, Span, World};
use text::{Text, text};

use super::clients;
use crate::Etcd;
use crate::client::following::Follower;
use crate::server::Server;
use crate::store::{Change, Keys, Pair};

pub fn words(change: &Change) -> Text {
    Text::verbatim(match &change.value {
        Some(value) => format!("put {} {value}", change.key),
        None => format!("del {}", change.key),
    })
}

/// With those who watch at this member, or all where it leads.
pub fn lane(world: &World<Etcd>, server: &Server, leads: bool) -> Lane {
    let store = &server.raft.machine;
    let mut lane = Lane::newest(store.revision, store.compacted, store.compacted, |before| {
        let changes = store.changes(&Keys::under(""), before + 1);
        (before + 1..=store.revision)
            .map(|revision| {
                let here: Vec<Text> = changes.iter().filter(|change| change.revision == revision).map(words).collect();
                Cell { label: revision.to_string(), title: Text::list(here), epoch: None, state: CellState::Applied }
            })
            .collect()
    });
    let home = (!leads).then_some(server.raft.me);
    for (id, told) in watchers(world, home, store.revision) {
        let label = world.roster().name(id).to_owned();
        match told.checked_sub(lane.before + 1) {
            Some(cell) => lane.pointers.push(Pointer { cell: cell as u32, label: label.into() }),
            None => lane.behind.push(label),
        }
    }
    lane
}

/// Who watches, and the newest revision that each was told of. One that began now wants what comes next.
fn watchers(world: &World<Etcd>, home: Option<NodeId>, newest: u64) -> Vec<(NodeId, u64)> {
    let told = |follower: &Follower| follower.next.checked_sub(1).map_or(newest, |told| told.min(newest));
    let clients = clients(world).filter(|(_, client)| home.is_none_or(|home| home == client.home));
    let mut watchers: Vec<(NodeId, u64)> =
        clients.flat_map(|(id, client)| client.followers.iter().map(move |one| (id, told(one)))).collect();
    watchers.sort_unstable();
    watchers.dedup();
    watchers
}

/// How long a lease has left, by the clock of the leader that times it.
fn gauge(world: &World<Etcd>, server: &Server, lease: u64) -> Option<Gauge> {
    let (end, ttl) = (server.lessor.ends.get(&lease)?, server.raft.machine.leases.get(&lease)?);
    let now = world.slot(server.raft.me).clock.monotonic(world.now());
    let ends = world.now() + end.since(now);
    Some(Gauge { label: text!("lease {lease}"), ends, span: Span::seconds(*ttl) })
}

/// Keys that the panel lists.
const LEAVES: usize = 24;

/// The keys as the leader has them, with whose lease each is under and who watches it.
pub fn leaves(world: &World<Etcd>, server: &Server) -> Vec<Leaf> {
    let name = |id: NodeId| world.roster().name(id).to_owned();
    let leaf = |pair: Pair| {
        let owner = pair.lease.map(|lease| {
            let client = clients(world).find(|(_, client)| client.session.lease == Some(lease));
            client.map_or_else(|| text!("lease {lease}"), |(id, _)| name(id).into())
        });
        let is_watched = |follower: &Follower| follower.keys.has(&pair.key);
        let watchers = clients(world).filter(|(_, client)| client.followers.iter().any(is_watched));
        Leaf {
            depth: 0,
            name: pair.key.to_string(),
            value: pair.value.to_string(),
            owner,
            gauge: pair.lease.and_then(|lease| gauge(world, server, lease)),
            watchers: watchers.map(|(id, _)| name(id)).collect(),
        }
    };
    server.raft.machine.pairs().take(LEAVES).map(leaf).collect()
}

/// The name of the lock that a key stands for: its last part is its lease.
fn lock_of(pair: &Pair) -> Option<(&str, u64)> {
    let (name, own) = pair.key.rsplit_once('/')?;
    let lease = pair.lease?;
    (own.parse() == Ok(lease)).then_some((name, lease))
}

/// Locks with their lines, and other keys that last as long as a lease.
pub fn queues(world: &World<Etcd>, server: &Server) -> Vec<Queue> {
    let owner = |lease: u64| clients(world).find(|(_, client)| client.session.lease == Some(lease)).map(|(id, _)| id);
    let mut leased: Vec<Pair> = server.raft.machine.pairs().filter(|pair| pair.lease.is_some()).collect();
    leased.sort_unstable_by_key(|pair| pair.created);
    Queue::first_come(leased.iter().map(|pair| {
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
