//! Distro, the AP protocol with which Nacos servers replicate ephemeral clients. It is a component, not a system.
//!
//! Every server stores all clients and serves reads. Each client has one *responsible server*: the one it is connected
//! to or, for a client without a connection, one chosen by hash. Only that server changes the client's data. It syncs a
//! change to its peers after a delay that merges changes, and retries until they acknowledge it. It also sends them its
//! clients' revisions periodically, and syncs again on a mismatch. Nothing is on disk: a starting server loads a
//! snapshot from a peer.
//!
//! [`Replica`] is one server's state, [`members`] has the member states, [`mapper`] the hash and [`loading`] the
//! startup. A system that embeds Distro implements [`DistroSystem`].
//!
//! The invariant is that a client's data has a single writer. Once faults heal, all replicas converge, and clients
//! without a responsible server expire ([`properties`]).
//!
//! Distro has no paper. The source is the package `com.alibaba.nacos.core.distributed.distro` and its users in
//! <https://github.com/alibaba/nacos>.
//! `docs/systems/nacos.md` and the `nacos` crate's README list the simplifications and common misconceptions.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

pub mod config;
pub mod describe;
pub mod ghost;
pub mod loading;
pub mod mapper;
pub mod members;
pub mod message;
pub mod properties;
pub mod replica;
pub mod tasks;
#[cfg(test)]
mod tests;

use std::fmt;
use std::marker::PhantomData;

use sim::protocol::StateValue;
use sim::{Context, EmbedsOutput, NodeId, Protocol, ProtocolTypes, Route, World};

pub use config::Config;
pub use ghost::Ghost;
pub use message::Message;
pub use replica::{Attachment, Client, Replica};

/// The protocol types for clients whose data is a `D`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Distro<D>(PhantomData<D>);

pub type Ctx<'a, D> = Context<'a, Distro<D>>;

/// The data that a client publishes.
pub trait ClientData: StateValue + Default + text::Inspect {}
impl<D: StateValue + Default + text::Inspect> ClientData for D {}

/// A client id: one connection of a client, or one incarnation of a client without a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, text::Inspect)]
#[inspect(name = "Id")]
pub struct ClientId {
    pub client: NodeId,
    /// The server that it is connected to.
    pub server: Option<NodeId>,
    /// When the connection or incarnation began, by the clock of the node that assigned the id.
    pub number: u64,
}

impl ClientId {
    /// The address that is hashed: a host per client and a port per incarnation.
    pub fn address(self) -> String {
        format!("10.0.0.{}:{}", self.client.0 + 1, 1_024 + self.number % 60_000)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// The next sync task is due or times out.
    Sync,
    /// Revisions are verified.
    Verify,
    /// Unverified clients expire.
    Clean,
    /// The snapshot load times out or is retried.
    Load,
    /// The next peer gets a member report.
    Report,
    /// All peers that are not UP get a member report.
    ReportUnhealthy,
}

/// Distro has no disk records, inputs or operations.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Nothing {}

impl fmt::Display for Nothing {
    fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {}
    }
}

/// Events for the embedding server and the ghost state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Output {
    /// A client's data was changed or removed.
    Changed(ClientId),
    /// A replica overwrote the data of a client for which this server is responsible.
    Overwritten(ClientId),
    /// A client changed its own data.
    Published(ClientId),
}

impl<D: ClientData> ProtocolTypes for Distro<D> {
    type Message = Message<D>;
    type Timer = Timer;
    type Record = Nothing;
    type Input = Nothing;
    type Output = Output;
    type Operation = Nothing;
    type Response = Nothing;

    const MESSAGES: &'static [&'static str] = &message::MESSAGES;

    fn message_kind(message: &Message<D>) -> u8 {
        message.kind()
    }

    /// Messages are independent RPCs and may be reordered.
    fn route(_: &Message<D>) -> Route {
        Route::Datagram
    }

    fn size(message: &Message<D>) -> u32 {
        message.size()
    }

    fn is_routine(message: &Message<D>) -> bool {
        message.is_routine()
    }

    fn timer_name(timer: &Timer) -> String {
        match timer {
            Timer::Sync => "sync",
            Timer::Verify => "verify",
            Timer::Clean => "clean",
            Timer::Load => "load",
            Timer::Report => "report",
            Timer::ReportUnhealthy => "unhealthy report",
        }
        .to_owned()
    }
}

/// Gives Distro's properties and views access to a system that embeds it. Its servers come first in the roster.
pub trait DistroSystem: Protocol + EmbedsOutput<Distro<<Self as DistroSystem>::ClientData>> {
    type ClientData: ClientData;

    fn distro_config(config: &Self::Config) -> &Config;
    fn distro_replica(node: &Self::Node) -> Option<&Replica<Self::ClientData>>;
    fn distro_ghost(distro_ghost: &Self::Ghost) -> &Ghost;
}

pub fn replicas<P: DistroSystem>(world: &World<P>) -> impl Iterator<Item = &Replica<P::ClientData>> {
    let servers = P::distro_config(world.config()).servers;
    (0..servers).filter_map(|id| P::distro_replica(world.node(NodeId(id))?))
}
