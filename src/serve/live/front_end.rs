//! The interface of a product's wire protocol.

use std::any::Any;
use std::net::SocketAddr;

use sim::{NodeId, Span};

use crate::{Cluster, Listener};

/// Translates between a product's wire protocol and the relay nodes of its simulated system.
pub trait FrontEnd: Sync {
    /// The name of the simulated system.
    fn system(&self) -> &'static str;
    /// The port of the first endpoint. The others follow it.
    fn default_port(&self) -> u16;
    fn relays(&self) -> Relays;
    fn messages(&self) -> &'static MessageNames;
    /// The options of a cluster that is given only by the system's name, as (name, value).
    fn default_options(&self) -> &'static [(&'static str, &'static str)] {
        &[]
    }
    /// The options that real clients need. They also apply to a script or a configuration, unless it sets them.
    fn required_options(&self) -> &'static [(&'static str, &'static str)] {
        &[]
    }
    /// The watch events that are in flight from a member to a relay. `world` is the system's `World`.
    fn watch_events(&self, world: &dyn Any, member: NodeId, relay: NodeId) -> Vec<WatchEvent>;
    /// Spawns the tasks that serve `listeners`. Called once, inside a tokio runtime.
    fn start(&self, cluster: Cluster, listeners: Vec<Listener>) -> OutputHandler;
}

/// Receives each external output in order, as the relay's id and the protocol's `Output`. It runs on the engine's thread,
/// so it must not block.
pub type OutputHandler = Box<dyn FnMut(NodeId, Box<dyn Any + Send>) + Send>;

/// How real connections are assigned to relay nodes. Each application has a relay, and an endpoint for each member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relays {
    /// All connections of an application share its relay.
    PerApplication,
    /// Each connection needs a relay. The front end assigns the application's own, or one of the further relays, which
    /// the applications share.
    Pool { default_size: u16 },
}

/// Who sends which of the system's messages, by their names in scripts.
pub struct MessageNames {
    /// A member's reply to a request.
    pub reply: &'static str,
    /// All that a relay sends.
    pub from_relays: &'static [&'static str],
    /// All that a member sends to a relay.
    pub to_relays: &'static [&'static str],
    /// Those that a member sends only to simulated clients.
    pub to_simulated_clients: &'static [&'static str],
    pub never_from_members: &'static [&'static str],
}

/// Describes a request that a fault can be aimed at.
pub struct RequestSummary {
    pub application: NodeId,
    pub member: NodeId,
    /// As the product's API calls it.
    pub operation: String,
    /// Empty if it has none.
    pub key: String,
    pub is_write: bool,
    /// The name of the message that answers it.
    pub reply: &'static str,
    /// If it opens a session or a lease: the silence after which that has certainly expired.
    pub expires_after: Option<Span>,
}

/// Describes a message that notifies a watch.
pub struct WatchEvent {
    /// The packed packet id.
    pub id: u64,
    /// The first key that has changed.
    pub key: String,
}

/// An address at which one application reaches a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Endpoint {
    pub member: NodeId,
    /// The application's own relay. Its faults apply to every connection to this address.
    pub relay: NodeId,
    /// As this machine reaches it. See also [`Cluster::advertised_address`].
    pub address: SocketAddr,
}
