//! Leases and locks, according to the store and according to the clients.

use describe::{BelievedLock, Certainty, Gauge, Holder, LockView};
use sim::{NodeId, Span, World};
use text::text;

use super::{clients, newest_member};
use crate::Etcd;
use crate::client::Client;
use crate::client::lock::{LOCK_VALUE, Phase};
use crate::server::Server;
use crate::store::KeyValue;

/// The running client whose session has this lease.
pub fn lease_owner(world: &World<Etcd>, lease: u64) -> Option<NodeId> {
    clients(world).find(|(_, client)| client.session.lease == Some(lease)).map(|(id, _)| id)
}

/// A lease's remaining time. Only the leader knows it.
pub fn lease_gauge(world: &World<Etcd>, server: &Server, lease: u64) -> Option<Gauge> {
    let (end, ttl) = (server.lessor.expiry.get(&lease)?, server.raft.machine.leases.get(&lease)?);
    let now = world.host(server.raft.me).clock.monotonic(world.now());
    Some(Gauge { label: text!("lease {lease}"), ends_at: world.now() + end.since(now), span: Span::seconds(*ttl) })
}

/// The lock and the lease of a key that a client created to join a lock's queue, `LOCK/LEASE`.
pub fn parse_lock_key(pair: &KeyValue) -> Option<(&str, u64)> {
    let lease = pair.lease.filter(|_| &*pair.value == LOCK_VALUE)?;
    let (name, suffix) = pair.key.rsplit_once('/')?;
    (suffix.parse() == Ok(lease)).then_some((name, lease))
}

/// The lock queues in a member's store, each in the order of its keys' create revisions.
pub fn queues_at(world: &World<Etcd>, server: &Server) -> Vec<LockView> {
    let mut leased: Vec<KeyValue> = server.raft.machine.key_values().filter(|pair| pair.lease.is_some()).collect();
    leased.sort_unstable_by_key(|pair| pair.create_revision);
    LockView::from_fifo(leased.iter().filter_map(|pair| {
        let (lock, lease) = parse_lock_key(pair)?;
        let node = lease_owner(world, lease);
        let holder = Holder {
            name: node.map_or_else(|| format!("lease {lease}"), |id| world.roster().name(id).to_owned()),
            node,
            token: Some(format!("#{}", pair.create_revision)),
            certainty: Certainty::Settled,
            gauge: lease_gauge(world, server, lease),
        };
        Some((lock.to_owned(), holder))
    }))
}

/// The lock queues in the newest store.
pub fn queues(world: &World<Etcd>) -> Vec<LockView> {
    let server = newest_member(world).filter(|server| !server.raft.machine.leases.is_empty());
    server.map_or_else(Vec::new, |server| queues_at(world, server))
}

/// The locks that a client believes it holds. Those whose key has been deleted are uncertain.
pub fn beliefs(world: &World<Etcd>, id: NodeId, client: &Client) -> Vec<BelievedLock> {
    let clock = world.host(id).clock.monotonic(world.now());
    let gauge = |lease: u64| Gauge {
        label: text!("lease {lease}"),
        ends_at: world.now() + client.session.deadline.since(clock),
        span: client.session.ttl,
    };
    let held = client.locks.iter().filter(|lock| lock.phase == Phase::Held);
    held.map(|lock| {
        let store = newest_member(world).map(|server| &server.raft.machine);
        let has_key = store.is_none_or(|store| store.key_values().any(|pair| pair.key == lock.key));
        BelievedLock {
            resource: lock.name.to_string(),
            token: Some(format!("#{}", lock.create_revision)),
            certainty: if has_key { Certainty::Settled } else { Certainty::Uncertain },
            gauge: client.session.lease.map(gauge),
        }
    })
    .collect()
}

/// The holder of a lock according to the servers, unless it is `waiter` itself.
pub fn blocker(world: &World<Etcd>, lock: &str, waiter: NodeId) -> Option<NodeId> {
    let queue = queues(world).into_iter().find(|queue| queue.resource == lock)?;
    queue.holders.first()?.node.filter(|holder| *holder != waiter)
}
