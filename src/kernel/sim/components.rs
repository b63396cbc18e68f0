//! Splits a world into shared components and reassembles it: each node's host, each node's outgoing links, and the ghost
//! state. The model checker's many states consist of few distinct components, all produced by [`World::apply`].
//! Call [`World::share`] first, or taking a component copies it.

use super::copy_on_write::CopyOnWrite;
use super::fingerprint::{Component, component_hash, hash_of};
use super::host::Host;
use super::id::NodeId;
use super::network::{ConnectionState, OutgoingLinks, Payload};
use super::network_config::NetworkConfig;
use super::protocol::Protocol;
use super::world::World;

/// The links that leave one node, with its packets in flight and its connection states.
#[derive(Clone, Debug)]
pub struct Outgoing<P: Protocol>(OutgoingLinks<P>);

/// A packet that may be delivered next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DeliverablePacket {
    /// The sequence number on its link, as in [`super::PacketId`].
    pub number: u32,
    /// The hash of its payload, channel and incarnation.
    pub content_hash: u64,
    /// A channel and incarnation. Unless the receiver has that connection, delivery also reads the sender's endpoint.
    pub required_connection: Option<(u8, u32)>,
}

impl<P: Protocol> Outgoing<P> {
    pub fn ptr_eq(&self, other: &Outgoing<P>) -> bool {
        self.0.ptr_eq(&other.0)
    }

    /// Whether both share the same allocation for the link to `to`.
    pub fn shares_link(&self, other: &Outgoing<P>, to: NodeId) -> bool {
        self.0[usize::from(to.0)].ptr_eq(&other.0[usize::from(to.0)])
    }

    /// Hashes the link to `to`, ignoring only times, packet numbers and random state.
    pub fn exact_hash(&self, to: NodeId, network_config: &NetworkConfig) -> u64 {
        self.0[usize::from(to.0)].exact_hash(network_config.delivery)
    }

    pub fn connection_state(&self, to: NodeId, channel: u8) -> ConnectionState {
        self.0[usize::from(to.0)].connection_state(channel)
    }

    pub fn deliverable(&self, to: NodeId, network_config: &NetworkConfig) -> Vec<DeliverablePacket> {
        let packets = self.0[usize::from(to.0)].deliverable(network_config.delivery);
        let deliverable = packets.map(|(channel, packet)| {
            let reads_sender_state = matches!(packet.payload, Payload::Data(_) | Payload::SynAck);
            DeliverablePacket {
                number: packet.number,
                content_hash: hash_of(&(channel, packet.payload.hash(packet.incarnation))),
                required_connection: channel
                    .filter(|_| reads_sender_state)
                    .map(|channel| (channel, packet.incarnation)),
            }
        });
        deliverable.collect()
    }
}

impl<P: Protocol> Host<P> {
    /// Returns this host's term in the fingerprint of a world in which it is node `id`.
    pub fn component_hash(&self, id: NodeId) -> u64 {
        component_hash(Component::Host(id), self.fingerprint())
    }
}

impl<P: Protocol> World<P> {
    pub fn shared_host(&self, id: NodeId) -> &CopyOnWrite<Host<P>> {
        self.hosts.get(id)
    }

    pub fn outgoing(&self, id: NodeId) -> Outgoing<P> {
        Outgoing(self.network.rows[usize::from(id.0)].clone())
    }

    /// Returns the number of connection attempts so far. A step that increases it has read the peer's endpoint.
    pub fn connect_attempts(&self) -> u32 {
        self.connect_attempts
    }

    pub fn shared_ghost(&self) -> &CopyOnWrite<P::Ghost> {
        &self.ghost
    }

    pub fn set_host(&mut self, id: NodeId, host: &CopyOnWrite<Host<P>>) {
        *self.hosts.slot_mut(id) = host.clone();
    }

    pub fn set_outgoing(&mut self, id: NodeId, outgoing: &Outgoing<P>) {
        self.network.rows[usize::from(id.0)] = outgoing.0.clone();
    }

    pub fn set_ghost(&mut self, ghost: &CopyOnWrite<P::Ghost>) {
        self.ghost = ghost.clone();
    }

    /// Returns the term of both directions of a link in the world's fingerprint.
    pub fn link_component_hash(
        a: NodeId,
        b: NodeId,
        from_a: &Outgoing<P>,
        from_b: &Outgoing<P>,
        network_config: &NetworkConfig,
    ) -> u64 {
        let (out, back) = (&from_a.0[usize::from(b.0)], &from_b.0[usize::from(a.0)]);
        out.component_hash(a, b, back, network_config.delivery)
    }

    /// Returns the ghost state's term in the world's fingerprint.
    pub fn ghost_component_hash(ghost: &P::Ghost) -> u64 {
        component_hash(Component::Ghost, hash_of(ghost))
    }
}
