//! A node of any role, and the accessors that Raft, Distro and the services need.

use distro::DistroSystem;
use raft::embedding::RaftSystem;
use raft::message::CLIENT_CHANNEL;
use services::{Address, Application, ServiceSystem};
use sim::{Event, NodeId, World};

use super::client::Client;
use super::client::registry::SERVICE;
use super::disk::Stable;
use super::message::PROBE_CHANNEL;
use super::mysql::Mysql;
use super::naming::PublishedInstances;
use super::server::datasource::Startup;
use super::server::{Replica, Server};
use super::state_machine::StateMachine;
use super::{Config, Ctx, Ghost, Nacos, Role};

/// The in-memory state of a running node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Node {
    /// A server that has not yet loaded the configurations from MySQL.
    Starting(Box<Startup>),
    Server(Box<Server>),
    Client(Box<Client>),
    Mysql(Mysql),
}

impl Node {
    /// Starts a node from its durable state. With MySQL, a server begins as [`Node::Starting`].
    pub fn boot(role: Role, config: Config, stable: &Stable, ctx: &mut Ctx<'_>) -> Node {
        match (role, config.mysql) {
            (Role::Server, Some(mysql)) => {
                Node::Starting(Box::new(Startup::boot(config, mysql, stable.raft.clone(), ctx)))
            }
            (Role::Server, None) => Node::Server(Box::new(Server::boot(config, &stable.raft, None, ctx))),
            (Role::Mysql, _) => Node::Mysql(Mysql::boot(stable.configurations.clone())),
            (Role::Client | Role::Service(_), _) => {
                let mut client = Client::boot(config, stable.configurations.clone(), ctx);
                if let Role::Service(role) = role {
                    client.start_application(role, ctx);
                }
                Node::Client(Box::new(client))
            }
        }
    }

    /// Whether the node accepts connections on `channel`.
    pub fn is_listening(&self, channel: u8) -> bool {
        match (self, channel) {
            (Node::Starting(_), _) => false,
            (Node::Server(server), CLIENT_CHANNEL) => !server.is_stopping,
            (Node::Client(client), services::message::CHANNEL) => {
                client.application.as_deref().is_some_and(Application::is_listening)
            }
            (Node::Client(client), PROBE_CHANNEL) => {
                client.application.as_deref().is_none_or(Application::is_listening)
            }
            _ => true,
        }
    }

    pub fn step(&mut self, event: Event<Nacos>, ctx: &mut Ctx<'_>) {
        match self {
            Node::Starting(startup) => {
                if let Some(server) = startup.step(event, ctx) {
                    *self = Node::Server(Box::new(server));
                }
            }
            Node::Server(server) => server.step(event, ctx),
            Node::Client(client) => client.step(event, ctx),
            Node::Mysql(mysql) => mysql.step(event, ctx),
        }
    }
}

/// The servers that have started and not crashed.
pub fn servers(world: &World<Nacos>) -> impl Iterator<Item = (NodeId, &Server)> {
    world.roster().ids().filter_map(|id| match world.node(id)? {
        Node::Server(server) => Some((id, &**server)),
        _ => None,
    })
}

/// The clients that have not crashed, including those of instances and callers.
pub fn clients(world: &World<Nacos>) -> impl Iterator<Item = (NodeId, &Client)> {
    world.roster().ids().filter_map(|id| match world.node(id)? {
        Node::Client(client) => Some((id, &**client)),
        _ => None,
    })
}

impl RaftSystem for Nacos {
    type Machine = StateMachine;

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
    fn raft_stable(stable: &Stable) -> &raft::Stable<StateMachine> {
        &stable.raft
    }

    fn current_server(node: &Node) -> Option<NodeId> {
        match node {
            Node::Client(client) => Some(client.server),
            _ => None,
        }
    }
}

impl DistroSystem for Nacos {
    type ClientData = PublishedInstances;

    fn distro_config(config: &Config) -> &distro::Config {
        &config.distro
    }

    fn distro_replica(node: &Node) -> Option<&distro::Replica<PublishedInstances>> {
        match node {
            Node::Server(server) => Some(&server.distro),
            _ => None,
        }
    }

    #[inline]
    fn distro_ghost(ghost: &Ghost) -> &distro::Ghost {
        &ghost.distro
    }
}

impl ServiceSystem for Nacos {
    const FAILURE_DETECTOR: &'static str = "their connections or heartbeats";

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
        let instances = server.registry.services.get(SERVICE).into_iter().flatten();
        let healthy = instances.filter(|instance| instance.is_healthy && instance.is_enabled);
        Some(healthy.filter_map(|instance| Address::parse(&instance.address)).collect())
    }
}
