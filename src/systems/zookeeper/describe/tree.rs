//! The leader's tree, with the owners and watchers of its znodes.

use describe::{Certainty, Gauge, Holder, LockView, TreeEntry};
use machines::key_value::Word;
use sim::{NodeId, World};
use text::{Text, text};

use crate::ZooKeeper;
use crate::client::recipe::sequence_number;
use crate::properties::{clients, leader};
use crate::server::Server;
use crate::tree::{ROOT, Znode, parent};
use zab::Zxid;

/// At most this many znodes are shown.
const MAX_LISTED_ZNODES: usize = 24;

/// The remaining time of a session, on the leader's clock.
pub fn session_gauge(world: &World<ZooKeeper>, leader_id: NodeId, server: &Server, session: u64) -> Option<Gauge> {
    let deadline = server.tracker.deadlines.get(&session)?;
    let now = world.host(leader_id).clock.monotonic(world.now());
    let span = *server.zab.machine.sessions.get(&session)?;
    Some(Gauge { label: text!("session {id}", id = session), ends_at: world.now() + deadline.since(now), span })
}

fn client_of(world: &World<ZooKeeper>, session: u64) -> Option<NodeId> {
    clients(world).find(|(_, client)| client.session.id == Some(session)).map(|(id, _)| id)
}

/// The name of the session's client, or the session id if no client has it.
fn owner_name(world: &World<ZooKeeper>, session: u64) -> Text {
    client_of(world, session)
        .map_or_else(|| text!("session {id}", id = session), |id| Text::data(world.roster().name(id)))
}

/// Lists the leader's znodes in path order, without the root. Empty if there is no leader.
pub fn znode_tree(world: &World<ZooKeeper>) -> Vec<TreeEntry> {
    let Some((leader_id, server)) = leader(world) else { return Vec::new() };
    let name = |id: NodeId| world.roster().name(id).to_owned();
    let tree = &server.zab.machine;
    let entry = |(path, node): (&Word, &Znode)| {
        let watchers = clients(world).filter(|(_, client)| client.watches.iter().any(|watch| watch.path == *path));
        TreeEntry {
            depth: path.matches('/').count() as u32 - 1,
            name: path.rsplit('/').next().unwrap_or_default().to_owned(),
            value: node.data.to_string(),
            owner: node.ephemeral_owner.map(|session| owner_name(world, session)),
            gauge: node.ephemeral_owner.and_then(|session| session_gauge(world, leader_id, server, session)),
            watchers: watchers.map(|(id, _)| name(id)).collect(),
        }
    };
    tree.nodes.iter().filter(|(path, _)| ***path != *ROOT).take(MAX_LISTED_ZNODES).map(entry).collect()
}

/// Lock queues in sequence order: the holder, then the waiters.
pub fn lock_queues(world: &World<ZooKeeper>) -> Vec<LockView> {
    let Some((leader_id, server)) = leader(world) else { return Vec::new() };
    let is_lock_znode = |path: &str| path.contains("lock-") || path.contains("share-");
    let nodes =
        server.zab.machine.nodes.iter().filter(|(path, node)| node.ephemeral_owner.is_some() && is_lock_znode(path));
    let mut nodes: Vec<(&str, &Znode)> = nodes.map(|(path, node)| (&**path, node)).collect();
    nodes.sort_by(|(one, _), (other, _)| {
        (parent(one), sequence_number(one)).cmp(&(parent(other), sequence_number(other)))
    });
    LockView::from_fifo(nodes.into_iter().map(|(path, node)| {
        let session = node.ephemeral_owner.unwrap_or_default();
        let client = client_of(world, session);
        let holder = Holder {
            name: owner_name(world, session).to_string(),
            node: client,
            token: Some(format!("#{}", Zxid::from_u64(node.czxid))),
            certainty: Certainty::Settled,
            gauge: session_gauge(world, leader_id, server, session),
        };
        (parent(path).trim_start_matches('/').to_owned(), holder)
    }))
}
