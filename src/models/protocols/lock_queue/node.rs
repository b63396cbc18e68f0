//! Dispatch to the four roles.

use machines::lock_table::LockTable;
use sim::{Event, NodeId, World};

use super::broker::Broker;
use super::client::Client;
use super::leased::LeasedLocks;
use super::resource::{self, Resource};
use super::server::Server;
use super::{Config, Ctx, Ghost, LockQueue, Role, Stable, Timer};

/// A running node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Node {
    Client(Box<Client>),
    Broker(Box<Broker>),
    Server(Box<Server>),
    Resource(Box<Resource>),
}

impl Node {
    pub fn boot(role: Role, config: Config, stable: &Stable, ctx: &mut Ctx<'_>) -> Node {
        match role {
            Role::Client => Node::Client(Box::new(Client::boot(config, config.broker(), stable.incarnation, ctx))),
            Role::Broker => Node::Broker(Box::new(Broker::boot(config.delivery, &stable.queue))),
            Role::Server => Node::Server(Box::new(Server::boot(config, &stable.table, ctx))),
            Role::Resource => Node::Resource(Box::new(Resource::boot(&stable.resource, config.bugs.resource))),
        }
    }

    pub fn step(&mut self, event: Event<LockQueue>, ctx: &mut Ctx<'_>) {
        match self {
            Node::Client(client) => client.step(event, ctx),
            Node::Broker(broker) => broker.step(event, ctx),
            Node::Server(server) => server.step(event, ctx),
            Node::Resource(resource) => resource::step(resource, event, ctx),
        }
    }
}

impl LeasedLocks for LockQueue {
    fn lock_config(config: &Config) -> &Config {
        config
    }

    fn lock_ghost(ghost: &Ghost) -> &Ghost {
        ghost
    }

    fn client(node: &Node) -> Option<&Client> {
        match node {
            Node::Client(client) => Some(client),
            _ => None,
        }
    }

    fn resource(node: &Node) -> Option<&Resource> {
        match node {
            Node::Resource(resource) => Some(resource),
            _ => None,
        }
    }

    fn wrap_timer(timer: Timer) -> Timer {
        timer
    }

    fn lessor_node(world: &World<LockQueue>) -> Option<NodeId> {
        Some(world.config().server()).filter(|id| world.node(*id).is_some())
    }

    /// While the server is down, returns the table on its disk.
    fn table(world: &World<LockQueue>) -> Option<&LockTable> {
        let id = world.config().server();
        match world.node(id) {
            Some(Node::Server(server)) => Some(&server.table),
            _ => Some(&world.host(id).disk.stable().table),
        }
    }
}
