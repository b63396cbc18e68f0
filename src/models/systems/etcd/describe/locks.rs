//! Leases and locks, according to the store and according to the clients.

use describe::{BelievedLock, Certainty, Gauge, Holder, LockView};
use machines::Bytes;
use sim::{NodeId, Span, World};
use text::text;

use super::{clients, newest_member};
use crate::client::Client;
use crate::client::lock::{LOCK_VALUE, Phase};
use crate::server::Server;
use crate::store::KeyValue;
use crate::{Etcd, Node};

/// The running client whose session has this lease.
fn session_owner(world: &World<Etcd>, lease: u64) -> Option<NodeId> {
    clients(world).find(|(_, client)| client.session.lease == Some(lease)).map(|(id, _)| id)
}

/// The running client, simulated or external, that holds this lease.
pub fn lease_owner(world: &World<Etcd>, lease: u64) -> Option<NodeId> {
    let is_owner = |id: &NodeId| matches!(world.node(*id), Some(Node::Relay(relay)) if relay.owns_lease(lease));
    session_owner(world, lease).or_else(|| world.roster().ids().find(is_owner))
}

/// A lease's remaining time. Only the leader knows it.
pub fn lease_gauge(world: &World<Etcd>, server: &Server, lease: u64) -> Option<Gauge> {
    let (end, ttl) = (server.lessor.expiry.get(&lease)?, server.raft.machine.leases.get(&lease)?);
    let now = world.host(server.raft.me).clock.monotonic(world.now());
    Some(Gauge { label: text!("lease {lease}"), ends_at: world.now() + end.since(now), span: Span::seconds(*ttl) })
}

/// The lock and the lease of a key that a client created to join a lock's queue, `LOCK/LEASE`. Real applications write
/// the lease in hexadecimal.
pub fn parse_lock_key(world: &World<Etcd>, pair: &KeyValue) -> Option<(Bytes, u64)> {
    let lease = pair.lease?;
    let (name, suffix) = pair.key.as_str()?.rsplit_once('/')?;
    let is_simulated = *pair.value == *LOCK_VALUE.as_bytes() && suffix.parse() == Ok(lease);
    let is_external = || {
        world.config().external_clients > 0
            && i64::from_str_radix(suffix, 16) == Ok(lease.cast_signed())
            && session_owner(world, lease).is_none()
    };
    (is_simulated || is_external()).then(|| (name.into(), lease))
}

/// The lock queues in a member's store, each in the order of its keys' create revisions.
pub fn queues_at(world: &World<Etcd>, server: &Server) -> Vec<LockView> {
    let mut leased: Vec<KeyValue> = server.raft.machine.named_after_lease().collect();
    leased.sort_by_key(|pair| pair.create_revision);
    LockView::from_fifo(leased.iter().filter_map(|pair| {
        let (lock, lease) = parse_lock_key(world, pair)?;
        let node = lease_owner(world, lease);
        let holder = Holder {
            name: node.map_or_else(|| format!("lease {lease}"), |id| world.roster().name(id).to_owned()),
            node,
            token: Some(format!("#{}", pair.create_revision)),
            certainty: Certainty::Settled,
            gauge: lease_gauge(world, server, lease),
        };
        Some((lock.to_string(), holder))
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
        let has_key = store.is_none_or(|store| store.get(&lock.key).is_some());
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
pub fn blocker(world: &World<Etcd>, lock: &Bytes, waiter: NodeId) -> Option<NodeId> {
    let lock = lock.to_string();
    let queue = queues(world).into_iter().find(|queue| queue.resource == lock)?;
    queue.holders.first()?.node.filter(|holder| *holder != waiter)
}
