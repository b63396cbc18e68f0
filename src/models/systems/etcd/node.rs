//! A node of any role, and the accessors that Raft and the services need.

use raft::embedding::RaftSystem;
use services::{Address, Application, ServiceSystem};
use sim::{Event, NodeId, World};
use text::Text;

use super::client::Client;
use super::client::registry::{PREFIX, instance_address, instance_key};
use super::relay::Relay;
use super::resource::{self, Resource};
use super::server::bootstrap::Bootstrap;
use super::server::{Replica, Server};
use super::store::{Keys, Store};
use super::{Config, Ctx, Etcd, Ghost, Input, Role, Stable};

/// The in-memory state of a running node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Node {
    Server(Box<Server>),
    Client(Box<Client>),
    Resource(Box<Resource>),
    Relay(Box<Relay>),
    Bootstrap(Box<Bootstrap>),
}

impl Node {
    /// Starts a node. A member recovers its state from `stable`.
    pub fn boot(role: Role, config: Config, stable: &Stable, ctx: &mut Ctx<'_>) -> Node {
        match role {
            Role::Server => match Bootstrap::start(config, stable, ctx) {
                Some(bootstrap) => Node::Bootstrap(Box::new(bootstrap)),
                None => Node::Server(Box::new(Server::boot(config, stable, ctx))),
            },
            Role::Client => {
                let mut client = Client::boot(config, ctx);
                client.balancer.connect(ctx);
                Node::Client(Box::new(client))
            }
            Role::Resource => Node::Resource(Box::new(Resource::boot(&stable.resource, config.bugs.resource))),
            Role::Relay => Node::Relay(Box::new(Relay::boot(config, ctx))),
            Role::Service(role) => {
                let mut client = Client::boot(config, ctx);
                client.start_application(role, ctx);
                Node::Client(Box::new(client))
            }
        }
    }

    /// Whether the node accepts connections on a channel. A stopped instance and a member that is starting
    /// or shutting down do not.
    pub fn is_listening(&self, channel: u8) -> bool {
        match self {
            Node::Client(client) if channel == services::message::CHANNEL => {
                client.application.as_ref().is_some_and(|application| application.is_listening())
            }
            Node::Server(server) if channel == raft::message::CLIENT_CHANNEL => server.shutdown.is_none(),
            Node::Bootstrap(_) => false,
            _ => true,
        }
    }

    pub fn step(&mut self, event: Event<Etcd>, ctx: &mut Ctx<'_>) {
        match (&mut *self, event) {
            (Node::Relay(relay), event) => relay.step(event, ctx),
            (_, Event::Input(Input::Relay(input))) => ctx.note(
                "{0} is not an external client and ignores `{1}`",
                [ctx.me().into(), Text::verbatim(format!("{input:#}")).into()],
            ),
            (Node::Server(server), event) => server.step(event, ctx),
            (Node::Bootstrap(bootstrap), event) => {
                if let Some(server) = bootstrap.step(event, ctx) {
                    *self = Node::Server(Box::new(server));
                }
            }
            (Node::Client(client), event) => client.step(event, ctx),
            (Node::Resource(resource), event) => resource::step(resource, event, ctx),
        }
    }
}

impl RaftSystem for Etcd {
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
            Node::Client(client) => Some(client.balancer.current()),
            _ => None,
        }
    }
}

impl ServiceSystem for Etcd {
    const FAILURE_DETECTOR: &'static str = "leases that they must renew";

    #[inline]
    fn service_config(config: &Config) -> &services::Config {
        &config.services
    }

    #[inline]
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
        Some(
            server
                .raft
                .machine
                .key_values_in(&Keys::with_prefix(PREFIX))
                .filter_map(|pair| instance_address(&pair.key))
                .collect(),
        )
    }

    fn blocked_election(world: &World<Etcd>) -> Option<&'static sim::KnownProblem> {
        raft::known_problems::blocked_election(world)
    }

    /// A put that timed out can be applied after the put of the next session. The key then expires with the old lease.
    fn is_registration_undone(world: &World<Etcd>, address: Address) -> bool {
        let key = instance_key(address);
        raft::embedding::leader(world).is_some_and(|leader| leader.machine.was_last_put_under_older_lease(&key))
    }
}
