//! Sessions and locks, according to the data tree and according to the clients.

use describe::{BelievedLock, Certainty, Gauge, Holder, LockView};
use sim::{NodeId, World};
use text::text;
use zab::Zxid;

use super::newest_server;
use crate::ZooKeeper;
use crate::client::Client;
use crate::client::recipe::{Phase, Recipe, RecipeKind, sequence_number};
use crate::properties::{clients, relays};
use crate::server::Server;
use crate::tree::{Znode, parent};

/// The text before the sequence number in the lock znodes of simulated clients, Curator and kazoo.
const LOCK_MARKERS: [&str; 7] = ["lock-", "share-", "latch-", "__lock__", "__rlock__", "__READ__", "__WRIT__"];

/// The running client that has this session.
pub fn session_owner(world: &World<ZooKeeper>, session: u64) -> Option<NodeId> {
    let client = clients(world).find(|(_, client)| client.session.id == Some(session)).map(|(id, _)| id);
    client.or_else(|| relays(world).find(|(_, relay)| relay.session == Some(session)).map(|(id, _)| id))
}

/// A session's remaining time, which only the leader knows. It is rounded up to a tick, so it can exceed the timeout.
pub fn session_gauge(world: &World<ZooKeeper>, (id, server): (NodeId, &Server), session: u64) -> Option<Gauge> {
    let deadline = server.tracker.deadlines.get(&session)?;
    let now = world.host(id).clock.monotonic(world.now());
    let span = *server.zab.machine.sessions.get(&session)? + world.config().zab.tick_time;
    Some(Gauge { label: text!("session {id}", id = session), ends_at: world.now() + deadline.since(now), span })
}

/// The time for which a client can assume that its session lasts.
pub fn client_session_gauge(world: &World<ZooKeeper>, id: NodeId, client: &Client) -> Option<Gauge> {
    let now = world.host(id).clock.monotonic(world.now());
    let span = client.session.timeout;
    let ends_at = world.now() + (client.connection.last_heard + span).since(now);
    client.session.id.map(|id| Gauge { label: text!("session {id}"), ends_at, span })
}

/// For a znode of a lock recipe, its name without the client's unique prefix: `lock-0000000003`.
pub fn lock_znode_name(name: &str) -> Option<&str> {
    let number = Some(sequence_number(name)).filter(|number| number.bytes().all(|byte| byte.is_ascii_digit()))?;
    let before = name.strip_suffix(number)?;
    let prefix = LOCK_MARKERS.iter().find_map(|marker| before.strip_suffix(marker))?;
    name.strip_prefix(prefix)
}

/// The lock queues in the newest tree, in sequence order.
pub fn queues(world: &World<ZooKeeper>) -> Vec<LockView> {
    let Some(newest) = newest_server(world) else { return Vec::new() };
    let tree = &newest.1.zab.machine;
    let paths = tree.ephemerals().map(|(_, path)| &**path).filter(|path| lock_znode_name(path).is_some());
    let mut znodes: Vec<(&str, &Znode)> = paths.filter_map(|path| Some((path, tree.get(path)?))).collect();
    znodes.sort_by_key(|(path, _)| (parent(path), sequence_number(path)));
    LockView::from_fifo(znodes.into_iter().filter_map(|(path, znode)| {
        let session = znode.ephemeral_owner?;
        let node = session_owner(world, session);
        let holder = Holder {
            name: node.map_or_else(|| format!("session {session}"), |id| world.roster().name(id).to_owned()),
            node,
            token: Some(format!("#{}", Zxid::from_u64(znode.czxid))),
            certainty: Certainty::Settled,
            gauge: session_gauge(world, newest, session),
        };
        Some((parent(path).trim_start_matches('/').to_owned(), holder))
    }))
}

/// The holder of the lock to which `znode` belongs according to the servers, unless it is `waiter` itself.
pub fn blocker(world: &World<ZooKeeper>, znode: &str, waiter: NodeId) -> Option<NodeId> {
    let queue = queues(world).into_iter().find(|queue| queue.resource == parent(znode).trim_start_matches('/'))?;
    queue.holders.first()?.node.filter(|holder| *holder != waiter)
}

/// The locks that a client believes it holds. They are uncertain while it is disconnected or if their znode is gone.
pub fn beliefs(world: &World<ZooKeeper>, id: NodeId, client: &Client) -> Vec<BelievedLock> {
    let is_held_lock = |recipe: &&Recipe| {
        recipe.phase == Phase::Held
            && matches!(recipe.kind, RecipeKind::Lock | RecipeKind::LeaderLatch | RecipeKind::ReadLock)
    };
    let belief = |recipe: &Recipe| {
        let znode_and_server = recipe.znode.as_ref().zip(newest_server(world));
        let has_znode =
            znode_and_server.is_none_or(|((path, _), (_, server))| server.zab.machine.nodes.contains_key(path));
        BelievedLock {
            resource: recipe.name.to_string(),
            token: recipe.token().map(|zxid| format!("#{zxid}")),
            certainty: if has_znode && client.session.is_connected() {
                Certainty::Settled
            } else {
                Certainty::Uncertain
            },
            gauge: client_session_gauge(world, id, client),
        }
    };
    client.recipes.iter().filter(is_held_lock).map(belief).collect()
}
