//! Lock holders, according to the store and according to the clients.

use describe::{BelievedLock, Certainty, Gauge, Holder, LockView, Waiter, with_free_locks};
use machines::key_value::Word;
use raft::describe::state::newest_state;
use raft::embedding::leader;
use sim::{NodeId, Span, Time, World};
use text::text;

use super::{clients, newest_server};
use crate::client::Client;
use crate::client::lock::Lock;
use crate::server::Server;
use crate::store::{LOCK_FLAG_VALUE, Store};
use crate::{Consul, Node};

/// The locks that a client believes it holds.
pub fn beliefs(world: &World<Consul>, id: NodeId, client: &Client) -> Vec<BelievedLock> {
    let clock = world.host(id).clock.monotonic(world.now());
    let span = Span::seconds(world.config().session_ttl);
    let store = newest_server(world).map(|server| &server.raft.machine);
    let belief = |lock: &Lock| {
        // Without a leader, the newest store may not have applied the acquisition yet.
        let store = store.filter(|store| leader(world).is_some() || store.index >= lock.acquired_at);
        let is_holder =
            store.is_none_or(|store| store.keys.get(&lock.key).is_some_and(|entry| entry.session == lock.session_id()));
        // Without the watchdog, nothing happens at the holder when the TTL runs out.
        let gauge = lock.session.as_ref().filter(|_| world.config().has_lock_watchdog).map(|session| Gauge {
            label: text!("session {session}", session = session.id),
            ends_at: world.now() + (session.renewed_at + span).since(clock),
            span,
        });
        BelievedLock {
            resource: lock.key.to_string(),
            token: Some(format!("#{}", lock.acquired_at)),
            certainty: if is_holder { Certainty::Settled } else { Certainty::Uncertain },
            gauge,
        }
    };
    client.locks.iter().filter(|lock| lock.is_held()).map(belief).collect()
}

/// Whether the leader enforces a lock-delay on a key.
pub fn is_delayed(world: &World<Consul>, key: &Word) -> bool {
    let Some(Node::Server(server)) = leader(world).and_then(|leader| world.node(leader.me)) else { return false };
    server.lock_delays.is_active(key, world.host(server.raft.me).clock.monotonic(world.now()))
}

/// The time that a session with a TTL has left. Only the leader knows it.
pub fn session_gauge(world: &World<Consul>, server: &Server, id: u64) -> Option<Gauge> {
    let end = server.leader.as_ref()?.session_expiries.get(&id)?;
    let span = Span::seconds(2 * server.raft.machine.sessions.get(&id)?.ttl);
    let now = world.host(server.raft.me).clock.monotonic(world.now());
    Some(Gauge { label: text!("session {session}", session = id), ends_at: world.now() + end.since(now), span })
}

/// The keys that are locked or in a lock-delay, according to one server.
pub fn queues_at(world: &World<Consul>, server: &Server) -> Vec<LockView> {
    LockView::from_fifo(held_keys(world, &server.raft.machine, Some(server)).chain(delayed_keys(world, server)))
}

fn held_keys<'a>(
    world: &'a World<Consul>,
    store: &'a Store,
    leader: Option<&'a Server>,
) -> impl Iterator<Item = (String, Holder)> {
    store.keys.iter().filter_map(move |(key, entry)| {
        let id = entry.session?;
        let name = store.sessions.get(&id)?.node.to_string();
        let (node, token) = (world.roster().find(&name), Some(format!("#{}", entry.modify_index)));
        let gauge = leader.and_then(|server| session_gauge(world, server, id));
        Some((key.to_string(), Holder { name, node, token, certainty: Certainty::Settled, gauge }))
    })
}

fn delayed_keys(world: &World<Consul>, server: &Server) -> Vec<(String, Holder)> {
    let now = world.host(server.raft.me).clock.monotonic(world.now());
    let delay = |(key, end): (&Word, Time)| {
        let span = Span::seconds(world.config().lock_delay);
        let gauge = Some(Gauge { label: text!("lock-delay"), ends_at: world.now() + end.since(now), span });
        (
            key.to_string(),
            Holder { name: "lock-delay".to_owned(), node: None, token: None, certainty: Certainty::Waiting, gauge },
        )
    };
    server.lock_delays.active(now).map(delay).collect()
}

/// The locks in the newest store.
pub fn queues(world: &World<Consul>) -> Vec<LockView> {
    newest_server(world).map_or_else(Vec::new, |server| queues_at(world, server))
}

/// Like [`queues`], with the clients that wait for each lock. Consul has no queue: they race once the lock is free.
pub fn queues_with_waiters(world: &World<Consul>) -> Vec<LockView> {
    with_waiters(world, queues(world))
}

/// Every lock in the newest store, including the free ones.
pub fn all_locks(world: &World<Consul>) -> Vec<LockView> {
    let Some((store, _)) = newest_state(world) else { return Vec::new() };
    let server = newest_server(world);
    let delayed = server.into_iter().flat_map(|server| delayed_keys(world, server));
    let locks = LockView::from_fifo(held_keys(world, &store, server).chain(delayed));
    let used = store.keys.iter().filter(|(_, entry)| entry.flags == LOCK_FLAG_VALUE).map(|(key, _)| key);
    let requested = clients(world).flat_map(|(_, client)| &client.locks).map(|lock| &lock.key);
    with_waiters(world, with_free_locks(locks, used.chain(requested).map(ToString::to_string)))
}

fn with_waiters(world: &World<Consul>, mut queues: Vec<LockView>) -> Vec<LockView> {
    for (id, client) in clients(world) {
        for queue in &mut queues {
            let is_waiting = client.locks.iter().any(|lock| *lock.key == *queue.resource && !lock.is_held());
            if is_waiting && queue.holders.iter().all(|holder| holder.node != Some(id)) {
                queue.waiters.push(Waiter { name: world.roster().name(id).to_owned(), node: Some(id), gauge: None });
            }
        }
    }
    queues
}

/// The holder of a lock according to the servers, unless it is `waiter` itself.
pub fn blocker(world: &World<Consul>, lock: &str, waiter: NodeId) -> Option<NodeId> {
    let queue = queues(world).into_iter().find(|queue| queue.resource == lock)?;
    queue.holders.first()?.node.filter(|holder| *holder != waiter)
}
