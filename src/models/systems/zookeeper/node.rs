//! Dispatches events to a server, a client, a relay or the resource.

use services::{Address, Application, ServiceSystem};
use sim::{Event, World};

use super::client::Client;
use super::client::registry::BASE_PATH;
use super::properties::leader;
use super::relay::Relay;
use super::resource::{self, Resource};
use super::server::{Replica, Server};
use super::{Config, Ctx, Ghost, Role, Stable, ZooKeeper};

/// The in-memory state of a running node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Node {
    Server(Box<Server>),
    Client(Box<Client>),
    Resource(Box<Resource>),
    Relay(Box<Relay>),
}

impl Node {
    /// Starts a node. A server and the resource recover their state from `stable`.
    pub fn boot(role: Role, config: Config, stable: &Stable, ctx: &mut Ctx<'_>) -> Node {
        match role {
            Role::Server => Node::Server(Box::new(Server::boot(config, &stable.zab, ctx))),
            Role::Client => Node::Client(Box::new(Client::boot(config, ctx))),
            Role::Resource => Node::Resource(Box::new(Resource::boot(&stable.resource, config.bugs.resource))),
            Role::Relay => Node::Relay(Box::new(Relay::boot(config, ctx))),
            Role::Service(role) => {
                let mut client = Client::boot(config, ctx);
                client.start_application(role, ctx);
                Node::Client(Box::new(client))
            }
        }
    }

    pub fn step(&mut self, event: Event<ZooKeeper>, ctx: &mut Ctx<'_>) {
        match self {
            Node::Server(server) => server.step(event, ctx),
            Node::Client(client) => client.step(event, ctx),
            Node::Resource(resource) => resource::step(resource, event, ctx),
            Node::Relay(relay) => relay.step(event, ctx),
        }
    }

    /// Whether the node accepts connections on `channel`.
    pub fn is_listening(&self, channel: u8) -> bool {
        match self {
            Node::Server(server) => server.zab.is_listening(channel),
            Node::Client(client) if channel == services::message::CHANNEL => {
                client.application.as_ref().is_some_and(|application| application.is_listening())
            }
            _ => true,
        }
    }

    /// The Zab server, if this node is a server.
    pub fn zab(&self) -> Option<&Replica> {
        match self {
            Node::Server(server) => Some(&server.zab),
            _ => None,
        }
    }
}

impl ServiceSystem for ZooKeeper {
    const FAILURE_DETECTOR: &'static str = "sessions that they must keep alive";

    fn service_config(config: &Config) -> &services::Config {
        &config.services
    }

    fn application(node: &Node) -> Option<&Application> {
        match node {
            Node::Client(client) => client.application.as_deref(),
            _ => None,
        }
    }

    fn service_ghost(ghost: &Ghost) -> &services::Ghost {
        &ghost.services
    }

    fn registered_instances(node: &Node) -> Option<Vec<Address>> {
        let Node::Server(server) = node else { return None };
        Some(server.zab.machine.children(BASE_PATH).filter_map(Address::parse).collect())
    }

    fn blocked_election(world: &World<ZooKeeper>) -> Option<&'static sim::KnownProblem> {
        zab::known_problems::blocked_election(world).filter(|_| leader(world).is_none())
    }
}
