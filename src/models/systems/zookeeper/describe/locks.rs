//! Sessions and locks, according to the data tree and according to the clients.

use std::borrow::Cow;

use describe::{BelievedLock, Certainty, Gauge, Holder, LockView, Waiter, with_free_locks};
use machines::Machine;
use sim::{NodeId, World};
use text::text;
use zab::Zxid;
use zab::describe::state::{newest_on_disk, recent_operations};

use super::newest_server;
use crate::ZooKeeper;
use crate::client::Client;
use crate::client::recipe::{Phase, Recipe, RecipeKind, lock_znode_name, sequence_number};
use crate::properties::{clients, leader, relays};
use crate::server::Server;
use crate::tree::{DataTree, Znode, parent};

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

/// The lock queues in the newest tree, in sequence order.
pub fn queues(world: &World<ZooKeeper>) -> Vec<LockView> {
    let Some(newest) = newest_server(world) else { return Vec::new() };
    queues_in(world, &newest.1.zab.machine, Some(newest), |znode| session_owner(world, znode.ephemeral_owner?))
}

/// Every lock in the newest tree. A client that has crashed or lost its session is found through its request in the log.
pub fn all_locks(world: &World<ZooKeeper>) -> Vec<LockView> {
    let newest = newest_server(world);
    let running = newest.map(|(_, server)| (Cow::Borrowed(&server.zab.machine), server.zab.journal.log()));
    let on_disk = || newest_on_disk(world).map(|(tree, log)| (Cow::Owned(tree), log));
    let Some((tree, log)) = running.or_else(on_disk) else { return Vec::new() };
    let creator = |znode: &Znode| Some(log.get(log.floor(Zxid::from_u64(znode.czxid))?.index)?.client);
    let owner = |znode: &Znode| session_owner(world, znode.ephemeral_owner?).or_else(|| creator(znode));
    let used = recent_operations(log).filter_map(|txn| DataTree::summarize(txn).into_lock());
    let believed = clients(world).flat_map(|(id, client)| beliefs(world, id, client)).map(|belief| belief.resource);
    with_free_locks(queues_in(world, &tree, newest, owner), used.chain(believed))
}

/// The readers at the head of a queue all hold its lock.
fn queues_in(
    world: &World<ZooKeeper>,
    tree: &DataTree,
    tracker: Option<(NodeId, &Server)>,
    owner: impl Fn(&Znode) -> Option<NodeId>,
) -> Vec<LockView> {
    let paths = tree.ephemerals().map(|(_, path)| &**path).filter(|path| lock_znode_name(path).is_some());
    let mut znodes: Vec<(&str, &Znode)> = paths.filter_map(|path| Some((path, tree.get(path)?))).collect();
    znodes.sort_by_key(|(path, _)| (parent(path), sequence_number(path)));
    let entry = |znode: &Znode| {
        let session = znode.ephemeral_owner?;
        let node = owner(znode);
        Some(Holder {
            name: node.map_or_else(|| format!("session {session}"), |id| world.roster().name(id).to_owned()),
            node,
            token: Some(format!("#{}", Zxid::from_u64(znode.czxid))),
            certainty: Certainty::Settled,
            gauge: tracker.and_then(|tracker| session_gauge(world, tracker, session)),
        })
    };
    let is_reader = |path: &str| {
        lock_znode_name(path).is_some_and(|name| name.starts_with("share-") || name.starts_with("__READ__"))
    };
    let queue = |znodes: &[(&str, &Znode)]| {
        let holders = znodes.iter().take_while(|(path, _)| is_reader(path)).count().max(1);
        let mut entries = znodes.iter().filter_map(|(_, znode)| entry(znode));
        LockView {
            resource: parent(znodes[0].0).trim_start_matches('/').to_owned(),
            holders: entries.by_ref().take(holders).collect(),
            waiters: entries.map(|Holder { name, node, gauge, .. }| Waiter { name, node, gauge }).collect(),
            next_token: None,
        }
    };
    znodes.chunk_by(|a, b| parent(a.0) == parent(b.0)).map(queue).collect()
}

/// The holder of the lock to which `znode` belongs according to the servers, unless it is `waiter` itself.
pub fn blocker(world: &World<ZooKeeper>, znode: &str, waiter: NodeId) -> Option<NodeId> {
    let queue = queues(world).into_iter().find(|queue| queue.resource == parent(znode).trim_start_matches('/'))?;
    queue.holders.first()?.node.filter(|holder| *holder != waiter)
}

/// The locks that a client believes it holds. They are uncertain if their znode is gone.
pub fn beliefs(world: &World<ZooKeeper>, id: NodeId, client: &Client) -> Vec<BelievedLock> {
    let is_held_lock = |recipe: &&Recipe| {
        recipe.phase == Phase::Held
            && matches!(recipe.kind, RecipeKind::Lock | RecipeKind::LeaderLatch | RecipeKind::ReadLock)
    };
    let belief = |recipe: &Recipe| {
        let znode_and_server = recipe.znode.as_ref().zip(newest_server(world));
        let has_znode = znode_and_server.is_none_or(|((path, created), (_, server))| {
            // Without a leader, the newest server may not have applied the creation yet.
            server.zab.machine.nodes.contains_key(path) || leader(world).is_none() && server.zab.applied.zxid < *created
        });
        BelievedLock {
            resource: recipe.name.trim_start_matches('/').to_owned(),
            token: recipe.token().map(|zxid| format!("#{zxid}")),
            certainty: if has_znode { Certainty::Settled } else { Certainty::Uncertain },
            gauge: client_session_gauge(world, id, client),
        }
    };
    client.recipes.iter().filter(is_held_lock).map(belief).collect()
}
