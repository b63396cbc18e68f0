//! Lock holders, according to the store and according to the clients.

use describe::{BelievedLock, Certainty, Gauge, Holder, LockView};
use machines::key_value::Word;
use raft::embedding::leader;
use sim::{NodeId, Span, World};
use text::text;

use super::clients;
use crate::client::Client;
use crate::client::lock::Lock;
use crate::server::Server;
use crate::{Consul, Node};

/// The locks that a client believes it holds.
pub fn beliefs(world: &World<Consul>, id: NodeId, client: &Client) -> Vec<BelievedLock> {
    let clock = world.host(id).clock.monotonic(world.now());
    let span = Span::seconds(world.config().session_ttl);
    let store = leader(world).map(|leader| &leader.machine);
    let belief = |lock: &Lock| {
        let entry = store.and_then(|store| store.keys.get(&lock.key));
        let is_holder = entry.is_some_and(|entry| entry.session == lock.session_id());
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

/// The locked keys, each with the time that its session has left on the leader's clock.
pub fn lock_queues(world: &World<Consul>, server: &Server) -> Vec<LockView> {
    let store = &server.raft.machine;
    let now = world.host(server.raft.me).clock.monotonic(world.now());
    let held = store.keys.iter().filter_map(|(key, entry)| Some((key, entry.session?)));
    LockView::from_fifo(held.map(|(key, id)| {
        let node = clients(world)
            .find(|(_, client)| client.locks.iter().any(|lock| lock.session_id() == Some(id)))
            .map(|(node, _)| node);
        let expiry = server.leader.as_ref().and_then(|leader| leader.session_expiries.get(&id));
        let gauge = expiry.zip(store.sessions.get(&id)).map(|(end, session)| Gauge {
            label: text!("session {session}", session = id),
            ends_at: world.now() + end.since(now),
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
