//! Leases and locks, according to the store and according to the clients.

use describe::{BelievedLock, Certainty, Gauge, Holder, LockView, with_free_locks};
use machines::Bytes;
use raft::describe::state::{newest_state, operations, recent_locks};
use raft::embedding::leader;
use sim::{NodeId, Span, World};
use text::text;

use super::{clients, newest_member};
use crate::client::Client;
use crate::client::lock::{LOCK_VALUE, Phase};
use crate::server::Server;
use crate::store::{KeyValue, Request, Store};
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
    queues_in(world, &server.raft.machine, Some(server), |pair| lease_owner(world, pair.lease?))
}

/// The locks in the newest store. A client that has crashed or lost its session is found through its request in the log.
pub fn all_locks(world: &World<Etcd>) -> Vec<LockView> {
    let Some((store, log)) = newest_state(world) else { return Vec::new() };
    let requester = |pair: &KeyValue| {
        let creates_key = |request: &Request| matches!(request, Request::Put(put) if put.key == pair.key);
        let is_enqueue =
            |request: &Request| matches!(request, Request::Txn { then, .. } if then.iter().any(creates_key));
        operations(log, 0).find(|(_, request)| is_enqueue(request)).map(|(client, _)| client)
    };
    let owner = |pair: &KeyValue| lease_owner(world, pair.lease?).or_else(|| requester(pair));
    let requested = clients(world).flat_map(|(_, client)| &client.locks).map(|lock| lock.name.to_string());
    with_free_locks(queues_in(world, &store, newest_member(world), owner), recent_locks(log).chain(requested))
}

fn queues_in(
    world: &World<Etcd>,
    store: &Store,
    lessor: Option<&Server>,
    owner: impl Fn(&KeyValue) -> Option<NodeId>,
) -> Vec<LockView> {
    let mut leased: Vec<KeyValue> = store.named_after_lease().collect();
    leased.sort_by_key(|pair| pair.create_revision);
    LockView::from_fifo(leased.iter().filter_map(|pair| {
        let (lock, lease) = parse_lock_key(world, pair)?;
        let node = owner(pair);
        let holder = Holder {
            name: node.map_or_else(|| format!("lease {lease}"), |id| world.roster().name(id).to_owned()),
            node,
            token: Some(format!("#{}", pair.create_revision)),
            certainty: Certainty::Settled,
            gauge: lessor.and_then(|server| lease_gauge(world, server, lease)),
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
        // Without a leader, the newest store may not have applied the key yet.
        let store = store.filter(|store| leader(world).is_some() || store.revision >= lock.create_revision);
        let is_own = |pair: KeyValue| pair.create_revision == lock.create_revision;
        let has_key = store.is_none_or(|store| store.get(&lock.key).is_some_and(is_own));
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
