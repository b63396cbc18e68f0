//! The leader's tree, with the owners and watchers of its znodes.

use describe::{Certainty, Gauge, Holder, LockQueueView, TreeEntry};
use machines::key_value::Word;
use sim::{NodeId, World};
use text::{Text, text};

use crate::ZooKeeper;
use crate::client::recipe::sequence_number;
use crate::invariants::{clients, leader};
use crate::server::Server;
use crate::tree::{ROOT, Znode, parent};
use zab::Zxid;

/// At most this many znodes are shown.
const MAX_SHOWN: usize = 24;

/// The remaining time of a session, on the leader's clock.
pub fn gauge(world: &World<ZooKeeper>, at: NodeId, server: &Server, session: u64) -> Option<Gauge> {
    let end = server.tracker.deadlines.get(&session)?;
    let now = world.host(at).clock.monotonic(world.now());
    let span = *server.zab.machine.sessions.get(&session)?;
    Some(Gauge { label: text!("session {id}", id = session), ends_at: world.now() + end.since(now), span })
}

fn client_of(world: &World<ZooKeeper>, session: u64) -> Option<NodeId> {
    clients(world).find(|(_, client)| client.session.id == Some(session)).map(|(id, _)| id)
}

/// The name of the session's client, or the session id if no client has it.
fn owner_name(world: &World<ZooKeeper>, session: u64) -> Text {
    client_of(world, session)
        .map_or_else(|| text!("session {id}", id = session), |id| Text::data(world.roster().name(id)))
}

pub fn leaves(world: &World<ZooKeeper>) -> Vec<TreeEntry> {
    let Some((at, server)) = leader(world) else { return Vec::new() };
    let name = |id: NodeId| world.roster().name(id).to_owned();
    let tree = &server.zab.machine;
    let leaf = |(path, node): (&Word, &Znode)| {
        let watchers = clients(world).filter(|(_, client)| client.watches.iter().any(|watch| watch.path == *path));
        TreeEntry {
            depth: path.matches('/').count() as u32 - 1,
            name: path.rsplit('/').next().unwrap_or_default().to_owned(),
            value: node.data.to_string(),
            owner: node.owner.map(|session| owner_name(world, session)),
            gauge: node.owner.and_then(|session| gauge(world, at, server, session)),
            watchers: watchers.map(|(id, _)| name(id)).collect(),
        }
    };
    tree.nodes.iter().filter(|(path, _)| ***path != *ROOT).take(MAX_SHOWN).map(leaf).collect()
}

/// Lock queues in sequence order: the holder, then the waiters.
pub fn queues(world: &World<ZooKeeper>) -> Vec<LockQueueView> {
    let Some((at, server)) = leader(world) else { return Vec::new() };
    let is_lock_znode = |path: &str| path.contains("lock-") || path.contains("share-");
    let nodes = server.zab.machine.nodes.iter().filter(|(path, node)| node.owner.is_some() && is_lock_znode(path));
    let mut nodes: Vec<(&str, &Znode)> = nodes.map(|(path, node)| (&**path, node)).collect();
    nodes.sort_by(|(one, _), (other, _)| {
        (parent(one), sequence_number(one)).cmp(&(parent(other), sequence_number(other)))
    });
    LockQueueView::from_fifo(nodes.into_iter().map(|(path, node)| {
        let session = node.owner.unwrap_or_default();
        let client = client_of(world, session);
        let holder = Holder {
            name: owner_name(world, session).to_string(),
            node: client,
            token: Some(format!("#{}", Zxid::from_u64(node.created))),
            certainty: Certainty::Settled,
            gauge: gauge(world, at, server, session),
        };
        (parent(path).trim_start_matches('/').to_owned(), holder)
    }))
}
