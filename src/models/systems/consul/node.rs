//! A node of any role, and the accessors that Raft and the services need.

use raft::embedding::RaftSystem;
use services::{Address, Application, ServiceSystem};
use sim::{Event, NodeId, World};

use super::client::Client;
use super::disk::Stable;
use super::resource::{self, Resource};
use super::server::{Replica, Server};
use super::store::Store;
use super::{Config, Consul, Ctx, Ghost, Role};

/// The in-memory state of a running node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Node {
    Server(Box<Server>),
    Client(Box<Client>),
    Resource(Box<Resource>),
}

impl Node {
    /// Starts a node. A server recovers Raft's state and its node ID from `stable`, and a client agent its services.
    pub fn boot(role: Role, config: Config, stable: &Stable, ctx: &mut Ctx<'_>) -> Node {
        match role {
            Role::Server => Node::Server(Box::new(Server::boot(config, stable, ctx))),
            Role::Client => Node::Client(Box::new(Client::boot(config, &stable.services, ctx))),
            Role::Resource => Node::Resource(Box::new(Resource::boot(&stable.resource, config.bugs.resource))),
            Role::Service(role) => {
                let mut client = Client::boot(config, &stable.services, ctx);
                client.start_application(role, ctx);
                Node::Client(Box::new(client))
            }
        }
    }

    /// The node's agent in the LAN pool.
    pub fn lan(&self) -> Option<&swim::Agent> {
        match self {
            Node::Server(server) => Some(&server.lan),
            Node::Client(client) => Some(&client.lan),
            Node::Resource(_) => None,
        }
    }

    /// Whether the node accepts connections on a channel. A stopped service instance does not.
    pub fn is_listening(&self, channel: u8) -> bool {
        match self {
            Node::Client(client) if channel == services::message::CHANNEL => {
                client.application.as_ref().is_some_and(|application| application.is_listening())
            }
            _ => true,
        }
    }

    pub fn step(&mut self, event: Event<Consul>, ctx: &mut Ctx<'_>) {
        match self {
            Node::Server(server) => server.step(event, ctx),
            Node::Client(client) => client.step(event, ctx),
            Node::Resource(resource) => resource::step(resource, event, ctx),
        }
    }
}

impl RaftSystem for Consul {
    type Machine = Store;

    #[inline]
    fn raft_config(config: &Config) -> &raft::Config {
        &config.raft
    }

    #[inline]
    fn raft_ghost(ghost: &Ghost) -> &raft::Ghost {
        &ghost.raft
    }

    #[inline]
    fn raft_server(node: &Node) -> Option<&Replica> {
        match node {
            Node::Server(server) => Some(&server.raft),
            _ => None,
        }
    }

    #[inline]
    fn raft_stable(stable: &Stable) -> &raft::Stable<Store> {
        &stable.raft
    }

    fn current_server(node: &Node) -> Option<NodeId> {
        match node {
            Node::Client(client) => Some(client.server),
            _ => None,
        }
    }
}

impl ServiceSystem for Consul {
    const FAILURE_DETECTOR: &'static str = "probes between their agents";

    fn service_config(config: &Config) -> &services::Config {
        &config.services
    }

    fn application(node: &Node) -> Option<&Application> {
        match node {
            Node::Client(client) => client.application.as_deref(),
            _ => None,
        }
    }

    #[inline]
    fn service_ghost(ghost: &Ghost) -> &services::Ghost {
        &ghost.services
    }

    fn registered_instances(node: &Node) -> Option<Vec<Address>> {
        let Node::Server(server) = node else { return None };
        Some(server.passing_instances().iter().filter_map(|address| Address::parse(address)).collect())
    }

    fn blocked_election(world: &World<Consul>) -> Option<&'static sim::KnownProblem> {
        raft::known_problems::blocked_election(world)
    }
}
