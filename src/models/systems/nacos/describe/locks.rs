//! Views of locks: their holders and queues at the leader, and the locks that each client believes it holds.

use describe::{BelievedLock, Certainty, Gauge, Holder, LockView, Waiter, WaitsFor, with_free_locks};
use machines::key_value::Word;
use raft::describe::state::{newest_state, recent_locks};
use sim::{NodeId, Span, World};
use text::text;

use crate::Nacos;
use crate::client::Client;
use crate::node::{clients, servers};
use crate::server::Server;
use crate::state_machine::StateMachine;
use crate::state_machine::locks::{Entry, Lock};
use raft::embedding::leader;

/// The time left until `expires_at` by the wall clock of the server `node`.
fn ttl_gauge(world: &World<Nacos>, node: NodeId, expires_at: i64) -> Gauge {
    let left = Span((expires_at - world.host(node).clock.wall(world.now())).max(0) as u64);
    Gauge { label: "lock TTL".into(), ends_at: world.now() + left, span: world.config().lock_ttl.max(left) }
}

/// Returns the holder and the waiters of each lock in the server's state machine.
pub fn queues_at(world: &World<Nacos>, server: &Server) -> Vec<LockView> {
    queues_in(world, &server.raft.machine, Some(server))
}

/// Returns every lock in the newest state, including the free ones.
pub fn all_locks(world: &World<Nacos>) -> Vec<LockView> {
    let Some((machine, log)) = newest_state(world) else { return Vec::new() };
    let leader = servers(world).find(|(id, _)| leader(world).is_some_and(|leader| leader.me == *id));
    with_free_locks(queues_in(world, &machine, leader.map(|(_, server)| server)), recent_locks(log))
}

/// With a `server`, each holder has a countdown by that server's clock.
fn queues_in(world: &World<Nacos>, machine: &StateMachine, server: Option<&Server>) -> Vec<LockView> {
    let name = |entry: &Entry| world.roster().name(entry.owner.client).to_owned();
    let holder = |entry: &Entry| Holder {
        name: name(entry),
        node: Some(entry.owner.client),
        token: None,
        certainty: Certainty::Settled,
        gauge: server.map(|server| ttl_gauge(world, server.raft.me, entry.expires_at)),
    };
    let waiter = |entry: &Entry| Waiter { name: name(entry), node: Some(entry.owner.client), gauge: None };
    let queue = |(resource, lock): (&Word, &Lock)| LockView {
        resource: resource.to_string(),
        holders: lock.holder.iter().map(holder).collect(),
        waiters: lock.waiters.iter().map(waiter).collect(),
        next_token: None,
    };
    machine.locks.by_name.iter().map(queue).collect()
}

/// Returns the locks at the leader, or else at the server that has applied the most.
pub fn queues(world: &World<Nacos>) -> Vec<LockView> {
    let leader = leader(world).map(|leader| leader.me);
    let newest = servers(world).max_by_key(|(id, server)| (Some(*id) == leader, server.raft.applied));
    newest.map_or_else(Vec::new, |(_, server)| queues_at(world, server))
}

/// A client has neither a token nor a deadline. Its belief is certain if the newest state agrees.
pub fn beliefs(world: &World<Nacos>, client: &Client, me: NodeId) -> Vec<BelievedLock> {
    let belief = |name: &Word| {
        let is_confirmed = newest_state(world).is_some_and(|(machine, _)| {
            machine.locks.by_name.get(name).is_some_and(|lock| lock.is_held_by(client.lock_owner(me)))
        });
        let certainty = if is_confirmed { Certainty::Settled } else { Certainty::Uncertain };
        BelievedLock { resource: name.to_string(), token: None, certainty, gauge: None }
    };
    client.locks.iter().filter(|lock| lock.is_held()).map(|lock| belief(&lock.name)).collect()
}

/// A waiter waits for the holder according to the servers.
pub fn waits(world: &World<Nacos>) -> Vec<WaitsFor> {
    let mut waits = Vec::new();
    for (id, client) in clients(world) {
        for lock in client.locks.iter().filter(|lock| lock.is_awaited()) {
            let queue = queues(world).into_iter().find(|queue| *queue.resource == *lock.name);
            let holder = queue.and_then(|queue| queue.holders.first()?.node).filter(|holder| *holder != id);
            waits.push(WaitsFor::new(id, text!("lock \"{name}\"", name = lock.name), holder).for_lock(&lock.name));
        }
    }
    waits
}
