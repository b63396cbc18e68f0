//! A system that replicates a machine by Raft, as far as its promises and its views go: Raft by itself, and whatever is
//! composed of it. Its servers come first in the roster.

use sim::{NodeId, Protocol, World};

use super::server::{Node, Server};
use super::{Config, Ghost, Machine, Message, Output, Raft, Stable, Timer};

pub trait Replicated: Protocol {
    type Machine: Machine;

    fn raft(config: &Self::Config) -> &Config;
    fn remembered(ghost: &Self::Ghost) -> &Ghost;
    fn replica(node: &Self::Node) -> Option<&Server<Self::Machine>>;
    fn disk(stable: &Self::Stable) -> &Stable<Self::Machine>;
    fn output(output: &Self::Output) -> Option<&Output<Self::Machine>>;
    fn message(message: &Self::Message) -> Option<&Message<Self::Machine>>;
    fn timer(timer: &Self::Timer) -> Option<&Timer>;
    /// The server to which a client has turned.
    fn home(node: &Self::Node) -> Option<NodeId>;
}

impl Replicated for Raft {
    type Machine = super::machine::KeyValue;

    fn raft(config: &Config) -> &Config {
        config
    }

    fn remembered(ghost: &Ghost) -> &Ghost {
        ghost
    }

    fn replica(node: &Node) -> Option<&Server> {
        match node {
            Node::Server(server) => Some(server),
            Node::Client(_) => None,
        }
    }

    fn disk(stable: &Stable) -> &Stable {
        stable
    }

    fn output(output: &Output) -> Option<&Output> {
        Some(output)
    }

    fn message(message: &Message) -> Option<&Message> {
        Some(message)
    }

    fn timer(timer: &Timer) -> Option<&Timer> {
        Some(timer)
    }

    fn home(node: &Node) -> Option<NodeId> {
        match node {
            Node::Server(_) => None,
            Node::Client(client) => Some(client.home),
        }
    }
}

pub fn server<P: Replicated>(world: &World<P>, id: NodeId) -> Option<&Server<P::Machine>> {
    world.node(id).and_then(P::replica)
}

/// Those of the first cluster.
pub fn servers<P: Replicated>(world: &World<P>) -> impl Iterator<Item = &Server<P::Machine>> {
    let config = P::raft(world.config());
    let ghost = P::remembered(world.ghost());
    config
        .server_ids()
        .filter(|id| !config.is_foreign(*id) && ghost.is_in_cluster(*id))
        .filter_map(|id| server(world, id))
}

/// What each has performed, as a fingerprint.
pub fn copies<P: Replicated>(world: &World<P>) -> Vec<u64> {
    servers(world).map(|server| server.machine.digest()).collect()
}

/// Who leads in the newest term, if it still does.
pub fn leader<P: Replicated>(world: &World<P>) -> Option<&Server<P::Machine>> {
    let newest = P::remembered(world.ghost()).newest()?;
    server(world, newest.leader).filter(|server| server.is_leader() && server.term == newest.term)
}

/// Those who count, as far as anybody knows: the members that the most advanced server has.
pub fn electorate<P: Replicated>(world: &World<P>) -> Vec<NodeId> {
    let newest = servers(world).max_by_key(|server| server.applied);
    let first = || (0..P::raft(world.config()).voters).map(NodeId).collect();
    newest.map_or_else(first, |server| server.members.electorate())
}
