//! Who has a lock, who waits for it, and who only believes so.

use describe::{Belief, Certainty, Gauge, Holder, Queue, Ticket, WaitsFor};
use machines::key_value::Word;
use sim::{NodeId, Time, World};
use text::text;

use crate::client::Client;
use crate::directory::locks::Lock;
use crate::server::Server;
use crate::{Nacos, Node};
use raft::replicated::leader;

fn gauge(world: &World<Nacos>, node: NodeId, label: &'static str, until: Time) -> Gauge {
    let clock = world.slot(node).clock.monotonic(world.now());
    Gauge { label: label.into(), ends: world.now() + until.since(clock), span: world.config().lock_ttl }
}

/// As the leader has it, by whose clock locks end.
pub fn queues(world: &World<Nacos>, server: &Server) -> Vec<Queue> {
    let name = |id: NodeId| world.roster().name(id).to_owned();
    let queue = |(resource, lock): (&Word, &Lock)| {
        let client = lock.holder.client;
        let ends = server.deadlines.get(resource).map(|(_, ends)| gauge(world, server.raft.me, "lock TTL", *ends));
        let token = Some(format!("#{}", lock.token));
        let holder =
            Holder { name: name(client), node: Some(client), token, certainty: Certainty::Settled, gauge: ends };
        let waiters = lock.waiting.iter().map(|one| one.client);
        let ticket = |client| Ticket { name: name(client), node: Some(client), gauge: None };
        Queue {
            resource: resource.to_string(),
            holders: vec![holder],
            waiters: waiters.map(ticket).collect(),
            next_token: None,
        }
    };
    server.raft.machine.locks.held.iter().map(queue).collect()
}

pub fn beliefs(world: &World<Nacos>, client: &Client, me: NodeId) -> Vec<Belief> {
    let agreed = leader(world).map(|leader| &leader.machine.locks);
    let mut beliefs = Vec::new();
    for lock in &client.locks {
        let Some(token) = lock.token else { continue };
        let is_so =
            agreed.is_none_or(|locks| locks.of(me).any(|(name, held)| *name == lock.name && held.token == token));
        beliefs.push(Belief {
            resource: lock.name.to_string(),
            token: Some(format!("#{token}")),
            certainty: if is_so { Certainty::Settled } else { Certainty::Uncertain },
            gauge: Some(gauge(world, me, "lock TTL", lock.until)),
        });
    }
    beliefs
}

/// For a lock a client waits for whoever takes itself to have it.
pub fn waits(world: &World<Nacos>) -> Vec<WaitsFor> {
    let clients = || {
        world.roster().ids().filter_map(|id| match world.node(id) {
            Some(Node::Client(client)) => Some((id, client)),
            _ => None,
        })
    };
    let mut waits = Vec::new();
    for (id, client) in clients() {
        for lock in client.locks.iter().filter(|lock| lock.token.is_none()) {
            let has = |other: &Client| other.locks.iter().any(|held| held.name == lock.name && held.token.is_some());
            let holder = clients().find(|(_, other)| has(other)).map(|(id, _)| id);
            waits.push(WaitsFor::new(id, text!("lock \"{name}\"", name = lock.name), holder));
        }
    }
    waits
}
