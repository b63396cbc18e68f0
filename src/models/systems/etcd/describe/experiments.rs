//! The experiments that only this system offers.

use describe::experiments::{Experiment, command, running_clients};
use sim::NodeId;

use crate::{Etcd, Node};

pub const CUT_OFF_WATCHER: Experiment<Etcd> = Experiment::new("Cut off a watcher", "a client with a watch", |world| {
    let is_watching = |id: &NodeId| matches!(world.node(*id), Some(Node::Client(client)) if !client.watches.is_empty());
    Some(command(world, "isolate", running_clients(world).into_iter().find(is_watching)?))
});
