//! Access to Raft's state for the properties and views, in `system raft` and in the systems that embed it.

use sim::{Embeds, EmbedsOutput, NodeId, Protocol, World};

use super::server::{Node, Server};
use super::{Config, Ghost, Machine, Raft, Stable};

/// A system that runs Raft. Its Raft servers must come first in the roster.
pub trait RaftSystem:
    Protocol + Embeds<Raft<<Self as RaftSystem>::Machine>> + EmbedsOutput<Raft<<Self as RaftSystem>::Machine>>
{
    type Machine: Machine;

    fn raft_config(config: &Self::Config) -> &Config;
    fn raft_ghost(ghost: &Self::Ghost) -> &Ghost;
    fn raft_server(node: &Self::Node) -> Option<&Server<Self::Machine>>;
    fn raft_stable(stable: &Self::Stable) -> &Stable<Self::Machine>;
    /// The server that a client sends its requests to; `None` for other nodes.
    fn current_server(node: &Self::Node) -> Option<NodeId>;
}

impl RaftSystem for Raft {
    type Machine = super::machine::KeyValue;

    #[inline]
    fn raft_config(config: &Config) -> &Config {
        config
    }

    #[inline]
    fn raft_ghost(ghost: &Ghost) -> &Ghost {
        ghost
    }

    #[inline]
    fn raft_server(node: &Node) -> Option<&Server> {
        match node {
            Node::Server(server) => Some(server),
            Node::Client(_) => None,
        }
    }

    #[inline]
    fn raft_stable(stable: &Stable) -> &Stable {
        stable
    }

    fn current_server(node: &Node) -> Option<NodeId> {
        match node {
            Node::Server(_) => None,
            Node::Client(client) => Some(client.server),
        }
    }
}

/// The Raft server on a node, unless the node is down or has none.
#[inline]
pub fn server<P: RaftSystem>(world: &World<P>, id: NodeId) -> Option<&Server<P::Machine>> {
    world.node(id).and_then(P::raft_server)
}

/// The servers that the invariants cover: all but crashed ones, a second cluster and those left behind by a recovery.
#[inline]
pub fn servers<P: RaftSystem>(world: &World<P>) -> impl Iterator<Item = &Server<P::Machine>> {
    let config = P::raft_config(world.config());
    let ghost = P::raft_ghost(world.ghost());
    config
        .server_ids()
        .filter(|id| !config.is_in_second_cluster(*id) && ghost.is_in_cluster(*id))
        .filter_map(|id| server(world, id))
}

/// Whether a server runs on this node and considers itself leader.
pub fn is_leader<P: RaftSystem>(world: &World<P>, id: NodeId) -> bool {
    server(world, id).is_some_and(Server::is_leader)
}

/// The digest of each server's state machine.
pub fn replica_digests<P: RaftSystem>(world: &World<P>) -> Vec<u64> {
    servers(world).map(|server| server.machine.digest()).collect()
}

/// The leader of the highest term, unless it has crashed or stepped down. Servers that have lost their disks can elect
/// a leader in a term that was already used.
pub fn leader<P: RaftSystem>(world: &World<P>) -> Option<&Server<P::Machine>> {
    let latest = P::raft_ghost(world.ghost()).latest_leadership().and_then(|latest| {
        server(world, latest.leader).filter(|server| server.is_leader() && server.term == latest.term)
    });
    if latest.is_some() || world.has_ghost() && !world.has_lost_disk() {
        return latest;
    }

    // A deposed leader does not count once another server follows a later one.
    let term = servers(world).filter(|server| server.lead.is_some()).map(|server| server.term).max()?;
    servers(world).find(|server| server.is_leader() && server.term == term)
}

/// The voters according to the server that has applied the most, or the initial voters if no server is running.
pub fn current_voters<P: RaftSystem>(world: &World<P>) -> Vec<NodeId> {
    let most_applied = servers(world).max_by_key(|server| server.applied);
    let initial_voters = || (0..P::raft_config(world.config()).voters).map(NodeId).collect();
    most_applied.map_or_else(initial_voters, |server| server.members.all_voters())
}
