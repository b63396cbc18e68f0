//! Views of locks: their holders and queues at the leader, and the locks that each client believes it holds.

use describe::{BelievedLock, Certainty, Gauge, Holder, LockView, Waiter, WaitsFor, with_free_locks};
use machines::key_value::Word;
use raft::describe::state::{newest_state, recent_locks};
use sim::{NodeId, Time, World};
use text::text;

use crate::Nacos;
use crate::client::Client;
use crate::node::{clients, servers};
use crate::server::Server;
use crate::state_machine::StateMachine;
use crate::state_machine::locks::Lock;
use raft::embedding::leader;

fn gauge(world: &World<Nacos>, node: NodeId, label: &'static str, until: Time) -> Gauge {
    let clock = world.host(node).clock.monotonic(world.now());
    Gauge { label: label.into(), ends_at: world.now() + until.since(clock), span: world.config().lock_ttl }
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

fn queues_in(world: &World<Nacos>, machine: &StateMachine, lessor: Option<&Server>) -> Vec<LockView> {
    let name = |id: NodeId| world.roster().name(id).to_owned();
    let queue = |(resource, lock): (&Word, &Lock)| {
        let client = lock.holder.client;
        let ends = lessor.and_then(|server| {
            server.lock_deadlines.get(resource).map(|(_, ends)| gauge(world, server.raft.me, "lock TTL", *ends))
        });
        let token = Some(format!("#{}", lock.token));
        let holder =
            Holder { name: name(client), node: Some(client), token, certainty: Certainty::Settled, gauge: ends };
        let waiters = lock.waiting.iter().map(|owner| owner.client);
        let waiter = |client| Waiter { name: name(client), node: Some(client), gauge: None };
        LockView {
            resource: resource.to_string(),
            holders: vec![holder],
            waiters: waiters.map(waiter).collect(),
            next_token: None,
        }
    };
    machine.locks.held.iter().map(queue).collect()
}

/// Returns the locks at the leader, or else at the server that has applied the most.
pub fn queues(world: &World<Nacos>) -> Vec<LockView> {
    let leader = leader(world).map(|leader| leader.me);
    let newest = servers(world).max_by_key(|(id, server)| (Some(*id) == leader, server.raft.applied));
    newest.map_or_else(Vec::new, |(_, server)| queues_at(world, server))
}

pub fn beliefs(world: &World<Nacos>, client: &Client, me: NodeId) -> Vec<BelievedLock> {
    let leader_locks = leader(world).map(|leader| &leader.machine.locks);
    let mut beliefs = Vec::new();
    for lock in &client.locks {
        let Some(token) = lock.token else { continue };
        let has_successor = |(_, server): (_, &Server)| {
            server.raft.machine.locks.held.get(&lock.name).is_some_and(|held| held.token > token)
        };
        let is_confirmed = match leader_locks {
            Some(locks) => locks.held_by(me).any(|(name, held)| *name == lock.name && held.token == token),
            None => !servers(world).any(has_successor),
        };
        beliefs.push(BelievedLock {
            resource: lock.name.to_string(),
            token: Some(format!("#{token}")),
            certainty: if is_confirmed { Certainty::Settled } else { Certainty::Uncertain },
            gauge: Some(gauge(world, me, "lock TTL", lock.expires_at)),
        });
    }
    beliefs
}

/// A waiter waits for the holder according to the servers.
pub fn waits(world: &World<Nacos>) -> Vec<WaitsFor> {
    let mut waits = Vec::new();
    for (id, client) in clients(world) {
        for lock in client.locks.iter().filter(|lock| lock.token.is_none()) {
            let queue = queues(world).into_iter().find(|queue| *queue.resource == *lock.name);
            let holder = queue.and_then(|queue| queue.holders.first()?.node).filter(|holder| *holder != id);
            waits.push(WaitsFor::new(id, text!("lock \"{name}\"", name = lock.name), holder).for_lock(&lock.name));
        }
    }
    waits
}
