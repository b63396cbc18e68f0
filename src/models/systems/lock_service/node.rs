//! Dispatch to the three roles.

use lock_queue::leased::LeasedLocks;
use lock_queue::resource::{self, Resource};
use lock_queue::{self, LockQueue};
use machines::lock_table::LockTable;
use sim::{Event, NodeId, NodeKind, World};

use super::client::Client;
use super::properties::leader;
use super::server::{Replica, Server};
use super::{Config, Ctx, Ghost, LockService, Output, Role, Stable, Timer};

/// A running node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Node {
    Client(Box<Client>),
    Server(Box<Server>),
    Resource(Box<Resource>),
}

impl Node {
    pub fn boot(role: Role, config: Config, stable: &Stable, ctx: &mut Ctx<'_>) -> Node {
        match role {
            Role::Client => Node::Client(Box::new(Client::boot(config, stable.locks.incarnation, ctx))),
            Role::Server => Node::Server(Box::new(Server::boot(config, &stable.zab, ctx))),
            Role::Resource => {
                Node::Resource(Box::new(Resource::boot(&stable.locks.resource, config.locks.bugs.resource)))
            }
        }
    }

    pub fn step(&mut self, event: Event<LockService>, ctx: &mut Ctx<'_>) {
        match self {
            Node::Client(client) => client.step(event, ctx),
            Node::Server(server) => server.step(event, ctx),
            Node::Resource(resource) => {
                if let Some(event) = super::lock_event(event) {
                    ctx.embed::<LockQueue>(
                        |ctx| resource::step(resource, event, ctx),
                        |output, ctx| ctx.output(Output::Lock { at: None, output }),
                    );
                }
            }
        }
    }
}

impl Node {
    /// Returns the Zab replica if this node is a server.
    pub fn zab(&self) -> Option<&Replica> {
        match self {
            Node::Server(server) => Some(&server.zab),
            _ => None,
        }
    }
}

impl LeasedLocks for LockService {
    fn lock_config(config: &Config) -> &lock_queue::Config {
        &config.locks
    }

    fn lock_ghost(ghost: &Ghost) -> &lock_queue::Ghost {
        &ghost.locks
    }

    fn client(node: &Node) -> Option<&lock_queue::client::Client> {
        match node {
            Node::Client(client) => Some(&client.inner),
            _ => None,
        }
    }

    fn resource(node: &Node) -> Option<&Resource> {
        match node {
            Node::Resource(resource) => Some(resource),
            _ => None,
        }
    }

    fn wrap_timer(timer: lock_queue::Timer) -> Timer {
        Timer::Lock(timer)
    }

    fn lessor_node(world: &World<LockService>) -> Option<NodeId> {
        leader(world).map(|(id, _)| id)
    }

    /// Without a leader, returns the newest replica that has applied only committed entries. A restarted server applies
    /// its whole log, including uncommitted entries.
    fn table(world: &World<LockService>) -> Option<&LockTable> {
        let server = |id| world.node(id)?.zab();
        let lessor = Self::lessor_node(world).and_then(server);
        let newest = || {
            let replicas = world.roster().of_kind(NodeKind::Server).filter_map(server);
            replicas.filter(|zab| world.ghost().is_committed(zab.applied.zxid)).max_by_key(|zab| zab.applied.zxid)
        };
        lessor.or_else(newest).map(|zab| &zab.machine)
    }
}
