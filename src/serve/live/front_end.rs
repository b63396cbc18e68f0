//! The interface of a product's wire protocol.

use std::any::Any;
use std::net::SocketAddr;

use sim::NodeId;

use crate::{Cluster, Listener};

/// Translates between a product's wire protocol and the relay nodes of its simulated system.
pub trait FrontEnd: Sync {
    /// The name of the simulated system.
    fn system(&self) -> &'static str;
    /// The port of the first endpoint. The others follow it.
    fn default_port(&self) -> u16;
    fn relays(&self) -> Relays;
    /// The options of a cluster that is given only by the system's name, as (name, value).
    fn default_options(&self) -> &'static [(&'static str, &'static str)] {
        &[]
    }
    /// The options that real clients need. They also apply to a script or a configuration, unless it sets them.
    fn required_options(&self) -> &'static [(&'static str, &'static str)] {
        &[]
    }
    /// Spawns the tasks that serve `listeners`. Called once, inside a tokio runtime.
    fn start(&self, cluster: Cluster, listeners: Vec<Listener>) -> OutputHandler;
}

/// Receives each external output in order, as the relay's id and the protocol's `Output`. It runs on the engine's thread,
/// so it must not block.
pub type OutputHandler = Box<dyn FnMut(NodeId, Box<dyn Any + Send>) + Send>;

/// How real connections are assigned to relay nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relays {
    /// One relay per application, with an endpoint for each relay and member.
    PerApplication,
    /// One endpoint per member. The front end assigns a free relay to each connection.
    Pool { default_size: u16 },
}

/// An address at which real clients reach a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Endpoint {
    pub member: NodeId,
    /// `None` if the relay comes from a pool.
    pub relay: Option<NodeId>,
    pub address: SocketAddr,
}
