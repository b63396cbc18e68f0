//! Who has which key, by the store and by its own belief.

use describe::{Belief, Certainty, Gauge, Holder, Queue};
use machines::key_value::Word;
use raft::replicated::leader;
use sim::{NodeId, Span, World};
use text::text;

use super::clients;
use crate::client::Client;
use crate::client::locking::Phase;
use crate::server::Server;
use crate::{Consul, Node};

pub fn beliefs(world: &World<Consul>, id: NodeId, client: &Client) -> Vec<Belief> {
    let clock = world.slot(id).clock.monotonic(world.now());
    let span = Span::seconds(world.config().session_ttl);
    let gauge = client.session.id.map(|session| Gauge {
        label: text!("session {session}"),
        ends: world.now() + client.session.until.since(clock),
        span,
    });
    let store = leader(world).map(|leader| &leader.machine);
    let held = client.locks.iter().filter(|lock| lock.phase == Phase::Held);
    let belief = held.map(|lock| {
        let has_it =
            store.and_then(|store| store.keys.get(&lock.name)).is_some_and(|entry| entry.session == client.session.id);
        Belief {
            resource: lock.name.to_string(),
            token: Some(format!("#{}", lock.since)),
            certainty: if has_it { Certainty::Settled } else { Certainty::Uncertain },
            gauge: gauge.clone(),
        }
    });
    belief.collect()
}

/// Nobody has it, and the leader gives it to nobody yet.
pub fn is_delayed(world: &World<Consul>, key: &Word) -> bool {
    let Some(Node::Server(server)) = leader(world).and_then(|leader| world.node(leader.me)) else { return false };
    server.locks.has_to_wait(key, world.slot(server.raft.me).clock.monotonic(world.now()))
}

/// Keys that sessions have, and how long these last by the leader's clock.
pub fn queues(world: &World<Consul>, server: &Server) -> Vec<Queue> {
    let store = &server.raft.machine;
    let now = world.slot(server.raft.me).clock.monotonic(world.now());
    let held = store.keys.iter().filter_map(|(key, entry)| Some((key, entry.session?)));
    Queue::first_come(held.map(|(key, id)| {
        let node = clients(world).find(|(_, client)| client.session.id == Some(id)).map(|(node, _)| node);
        let gauge = server.locks.ends.get(&id).zip(store.sessions.get(&id)).map(|(end, session)| Gauge {
            label: text!("session {session}", session = id),
            ends: world.now() + end.since(now),
            span: Span::seconds(2 * session.ttl),
        });
        let holder = Holder {
            name: node.map_or("?", |id| world.roster().name(id)).to_owned(),
            node,
            token: None,
            certainty: Certainty::Settled,
            gauge,
        };
        (key.to_string(), holder)
    }))
}
