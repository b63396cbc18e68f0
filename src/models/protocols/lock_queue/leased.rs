//! The interface through which shared properties and views inspect any system with this lock table and these clients.

use machines::lock_table::LockTable;
use sim::{NodeId, NodeKind, PendingTimer, Protocol, Time, World};

use super::client::Client;
use super::resource::Resource;
use super::{Config, Ghost, Timer};

/// A system that leases locks to this crate's clients.
pub trait LeasedLocks: Protocol {
    fn lock_config(config: &Self::Config) -> &Config;
    fn lock_ghost(ghost: &Self::Ghost) -> &Ghost;
    fn client(node: &Self::Node) -> Option<&Client>;
    fn resource(node: &Self::Node) -> Option<&Resource>;
    fn wrap_timer(timer: Timer) -> Self::Timer;
    /// Returns the server that currently decides grants and times leases, if any.
    fn lessor_node(world: &World<Self>) -> Option<NodeId>;
    /// Returns the authoritative table: the lessor's or, while there is none, the newest committed one.
    fn table(world: &World<Self>) -> Option<&LockTable>;
}

/// A running client and the time on its own monotonic clock.
pub type ClientWithClock<'a> = (NodeId, &'a Client, Time);

pub fn clients<S: LeasedLocks>(world: &World<S>) -> impl Iterator<Item = ClientWithClock<'_>> {
    world.roster().of_kind(NodeKind::Client).filter_map(|id| {
        let client = S::client(world.node(id)?)?;
        Some((id, client, world.host(id).clock.monotonic(world.now())))
    })
}

/// Returns every client that considers a lock valid on its own clock, with the resource and the token.
pub fn self_declared_holders<S: LeasedLocks>(world: &World<S>) -> Vec<(NodeId, &str, u64)> {
    clients(world)
        .flat_map(|(id, client, now)| client.valid_locks(now).map(move |(resource, token)| (id, resource, token)))
        .collect()
}

/// Returns a node's timer if it is set, for example to show the time left on a lease.
pub fn find_timer<S: LeasedLocks>(world: &World<S>, id: NodeId, timer: Timer) -> Option<&PendingTimer> {
    let wanted = S::wrap_timer(timer);
    world.host(id).timers().find(|(timer, _)| **timer == wanted).map(|(_, state)| state)
}
