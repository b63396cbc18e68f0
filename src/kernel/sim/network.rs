//! The state of the network: one directed link per ordered pair of nodes, with its faults, datagrams and connection
//! endpoints. The rules that change this state are in the `transport` module.

use std::cmp::Ordering;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use super::copy_on_write::CopyOnWrite;
use super::event::DisconnectReason;
use super::id::NodeId;
use super::network_config::Delivery;
use super::protocol::Protocol;
use super::queue::EventKey;
use super::random::KeyedRng;
use super::time::{Span, Time};

/// Identifies a packet by its link and its sequence number on that link. Stable across replays.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PacketId {
    pub from: NodeId,
    pub to: NodeId,
    pub number: u32,
}

impl PacketId {
    /// Packs the id into one integer.
    pub fn packed(self) -> u64 {
        u64::from(self.from.0) << 48 | u64::from(self.to.0) << 32 | u64::from(self.number)
    }
}

/// The faults that are active on one direction of a link.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct LinkFaults {
    pub cut: bool,
    pub held: bool,
    pub extra_delay: Span,
    pub loss_percent: u8,
    pub duplicate_percent: u8,
    /// Bytes per second.
    pub bandwidth: Option<u64>,
}

/// The state of one end of a connection. The number is the connection's incarnation, which grows with each reconnect.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum ConnectionState {
    #[default]
    Closed,
    Opening(u32),
    Open(u32),
}

impl ConnectionState {
    pub(super) fn open_incarnation(self) -> Option<u32> {
        if let ConnectionState::Open(incarnation) = self { Some(incarnation) } else { None }
    }
}

#[derive(Clone, Debug)]
pub(super) enum Payload<P: Protocol> {
    Syn,
    SynAck,
    Fin,
    Reset,
    Data(Arc<P::Message>),
}

#[derive(Clone, Debug)]
pub(super) struct Packet<P: Protocol> {
    pub number: u32,
    pub incarnation: u32,
    pub payload: Payload<P>,
    pub bytes: u32,
    pub sent_at: Time,
    /// When its last byte leaves the sender. Meaningless while stalled or held.
    pub departs_at: Time,
    /// `None` while stalled or held.
    pub arrives_at: Option<Time>,
    pub cause: u32,
}

/// The running connect timeout or transport timeout of an endpoint.
#[derive(Clone, Copy, Debug)]
pub(super) struct PendingTimeout {
    pub expiry: EventKey,
    pub cause: u32,
}

/// The TCP keepalive of one end of a connection.
#[derive(Clone, Copy, Debug)]
pub(super) struct KeepAlive {
    pub after: Span,
    pub last_traffic: Time,
    /// When the queued keepalive probe is due. Traffic does not move it; the probe reschedules itself.
    pub probe_at: Time,
    pub cause: u32,
}

/// One end of a connection, with its send queue.
#[derive(Clone, Debug)]
pub(super) struct Endpoint<P: Protocol> {
    pub state: ConnectionState,
    /// The newest incarnation that this end has started or accepted.
    pub newest_incarnation: u32,
    pub queue: VecDeque<Packet<P>>,
    pub last_arrival: Time,
    /// Bytes that arrived while acknowledgements were blocked.
    pub unacked_bytes: u64,
    pub timeout: Option<PendingTimeout>,
    /// Why this end last disconnected; cleared when it opens again.
    pub last_disconnect: Option<DisconnectReason>,
    /// A firewall drops the packets of this incarnation and all earlier ones. Incarnations start at 1, so 0 means none.
    pub blackholed_through: u32,
    pub keep_alive: Option<KeepAlive>,
}

impl<P: Protocol> Default for Endpoint<P> {
    fn default() -> Self {
        Endpoint {
            state: ConnectionState::Closed,
            newest_incarnation: 0,
            queue: VecDeque::new(),
            last_arrival: Time::ZERO,
            unacked_bytes: 0,
            timeout: None,
            last_disconnect: None,
            blackholed_through: 0,
            keep_alive: None,
        }
    }
}

impl<P: Protocol> Endpoint<P> {
    /// Returns the index of the first stalled packet. All later packets are stalled too.
    pub fn first_stalled(&self) -> Option<usize> {
        self.queue.back().filter(|packet| packet.arrives_at.is_none())?;
        Some(self.queue.partition_point(|packet| packet.arrives_at.is_some()))
    }

    /// Whether this end is open, with no blocked acknowledgements and no running timeout.
    #[inline]
    pub fn is_healthy(&self) -> bool {
        matches!(self.state, ConnectionState::Open(_)) && self.unacked_bytes == 0 && self.timeout.is_none()
    }

    /// Whether this end is open on a connection whose packets a firewall drops.
    #[inline]
    pub fn is_blackholed(&self) -> bool {
        matches!(self.state, ConnectionState::Open(incarnation) if incarnation <= self.blackholed_through)
    }

    /// Returns the bytes that count against the send window: in flight, or arrived but unacknowledged.
    pub fn outstanding_bytes(&self) -> u64 {
        let in_flight = self.queue.iter().take_while(|packet| packet.arrives_at.is_some());
        self.unacked_bytes + in_flight.map(|packet| u64::from(packet.bytes)).sum::<u64>()
    }

    /// Returns how many packets at the front of the queue may be delivered next. With unordered delivery, control packets
    /// still keep their position among the messages.
    fn deliverable_count(&self, delivery: Delivery) -> usize {
        if delivery == Delivery::Fifo {
            return self.queue.len().min(1);
        }
        match self.queue.iter().position(|packet| !matches!(packet.payload, Payload::Data(_))) {
            Some(0) => 1,
            Some(_) if delivery == Delivery::Set => self.queue.len(),
            Some(index) => index,
            None => self.queue.len(),
        }
    }

    pub fn is_deliverable(&self, index: usize, delivery: Delivery) -> bool {
        index < self.deliverable_count(delivery)
    }
}

/// One direction of a link.
#[derive(Clone, Debug)]
pub(super) struct Link<P: Protocol> {
    pub faults: LinkFaults,
    pub busy_until: Time,
    pub packets_sent: u32,
    pub rng: KeyedRng,
    pub channels: Vec<Endpoint<P>>,
    /// By packet number. A burst can put 100,000 in flight, which arrive in any order.
    pub datagrams: BTreeMap<u32, Packet<P>>,
}

impl<P: Protocol> Default for Link<P> {
    fn default() -> Self {
        Link {
            faults: LinkFaults::default(),
            busy_until: Time::ZERO,
            packets_sent: 0,
            rng: KeyedRng::default(),
            channels: Vec::new(),
            datagrams: BTreeMap::new(),
        }
    }
}

impl<P: Protocol> Link<P> {
    #[inline]
    pub fn endpoint_mut(&mut self, channel: u8) -> &mut Endpoint<P> {
        let index = usize::from(channel);
        if self.channels.len() <= index {
            self.add_channels(index + 1);
        }
        &mut self.channels[index]
    }

    #[cold]
    fn add_channels(&mut self, count: usize) {
        self.channels.resize_with(count, Endpoint::default);
    }

    #[inline]
    pub fn connection_state(&self, channel: u8) -> ConnectionState {
        self.channels.get(usize::from(channel)).map_or(ConnectionState::Closed, |endpoint| endpoint.state)
    }

    #[inline]
    pub fn keep_alive(&self, channel: u8) -> Option<KeepAlive> {
        self.channels.get(usize::from(channel))?.keep_alive
    }

    /// Returns the channel and queue index of a stream packet.
    pub fn find(&self, number: u32) -> Option<(u8, usize)> {
        self.channels.iter().enumerate().find_map(|(channel, endpoint)| {
            // Most lookups are for the packet that arrives next.
            let index = match endpoint.queue.front()?.number.cmp(&number) {
                Ordering::Equal => 0,
                Ordering::Less => endpoint.queue.binary_search_by_key(&number, |packet| packet.number).ok()?,
                Ordering::Greater => return None,
            };
            Some((channel as u8, index))
        })
    }

    /// Whether this message is already queued. With [`Delivery::Set`], sending it again changes nothing.
    pub fn contains_message(&self, channel: u8, incarnation: u32, body: &Arc<P::Message>) -> bool {
        self.channels[usize::from(channel)].queue.iter().any(|packet| {
            packet.incarnation == incarnation
                && matches!(&packet.payload, Payload::Data(packets_sent) if packets_sent == body)
        })
    }

    pub fn contains(&self, number: u32) -> bool {
        self.datagrams.contains_key(&number) || self.find(number).is_some()
    }

    /// Returns the packets that may be delivered next, including control packets, with their channel (`None` for datagrams).
    pub fn deliverable(&self, delivery: Delivery) -> impl Iterator<Item = (Option<u8>, &Packet<P>)> {
        let LinkFaults { cut, held, .. } = self.faults;
        let streams = self.channels.iter().enumerate().flat_map(move |(channel, endpoint)| {
            endpoint
                .queue
                .iter()
                .take(endpoint.deliverable_count(delivery))
                .map(move |packet| (Some(channel as u8), packet))
        });
        let packets = streams.chain(self.datagrams.values().map(|packet| (None, packet)));
        packets.filter(move |(_, packet)| !cut && (held || packet.arrives_at.is_some()))
    }

    fn packets(&self) -> impl Iterator<Item = &Packet<P>> {
        self.channels.iter().flat_map(|endpoint| endpoint.queue.iter()).chain(self.datagrams.values())
    }
}

/// The names of control packets, as scripts spell them.
pub const CONTROL_PACKETS: [&str; 4] = ["SYN", "SYNACK", "FIN", "RESET"];

pub(super) type OutgoingLinks<P> = CopyOnWrite<Vec<CopyOnWrite<Link<P>>>>;

/// All links, by sender. Each is copied on its first change after a clone.
#[derive(Clone, Debug)]
pub struct Network<P: Protocol> {
    pub(super) rows: Vec<OutgoingLinks<P>>,
}

/// A read-only view of a message in flight.
pub struct InFlight<'a, P: Protocol> {
    pub id: PacketId,
    pub body: &'a Arc<P::Message>,
    pub bytes: u32,
    pub sent_at: Time,
    /// `None` while stalled or held.
    pub arrives_at: Option<Time>,
    pub held: bool,
}

impl<P: Protocol> Network<P> {
    pub(super) fn new(nodes: usize) -> Network<P> {
        let row = CopyOnWrite::Shared(Arc::new(vec![CopyOnWrite::default(); nodes]));
        Network { rows: vec![row; nodes] }
    }

    pub(super) fn share(&mut self) {
        for row in &mut self.rows {
            if let CopyOnWrite::Owned(links) = row {
                links.iter_mut().for_each(CopyOnWrite::share);
            }
            row.share();
        }
    }

    #[inline]
    pub(super) fn link(&self, from: NodeId, to: NodeId) -> &Link<P> {
        &self.rows[usize::from(from.0)][usize::from(to.0)]
    }

    #[inline]
    pub(super) fn link_mut(&mut self, from: NodeId, to: NodeId) -> &mut Link<P> {
        self.rows[usize::from(from.0)].make_mut()[usize::from(to.0)].make_mut()
    }

    #[inline]
    pub fn faults(&self, from: NodeId, to: NodeId) -> LinkFaults {
        self.link(from, to).faults
    }

    /// Whether neither direction of a link is cut.
    pub fn is_connected(&self, a: NodeId, b: NodeId) -> bool {
        !self.faults(a, b).cut && !self.faults(b, a).cut
    }

    /// Returns the state of the connection to `peer` at the node `at`.
    #[inline]
    pub fn connection_state(&self, at: NodeId, peer: NodeId, channel: u8) -> ConnectionState {
        self.link(at, peer).connection_state(channel)
    }

    /// Whether `at` still has a connection open on this channel whose packets a firewall drops.
    #[inline]
    pub fn is_blackholed(&self, at: NodeId, peer: NodeId, channel: u8) -> bool {
        self.link(at, peer).channels.get(usize::from(channel)).is_some_and(Endpoint::is_blackholed)
    }

    /// Returns the bytes queued on a connection beyond a send window of `window` bytes.
    pub fn unsent_bytes(&self, at: NodeId, peer: NodeId, channel: u8, window: u32) -> u64 {
        let endpoint = self.link(at, peer).channels.get(usize::from(channel));
        let bytes = endpoint.map_or(0, |endpoint| endpoint.queue.iter().map(|packet| u64::from(packet.bytes)).sum());
        bytes.saturating_sub(u64::from(window))
    }

    pub(super) fn channel_numbers(&self, from: NodeId, to: NodeId) -> std::ops::Range<u8> {
        0..self.link(from, to).channels.len() as u8
    }

    /// Returns the channels up to the highest that either node has used, with the state at `a` and at `b`.
    pub fn channels(&self, a: NodeId, b: NodeId) -> impl Iterator<Item = (u8, ConnectionState, ConnectionState)> + '_ {
        let (out, back) = (self.link(a, b), self.link(b, a));
        let count = out.channels.len().max(back.channels.len()) as u8;
        (0..count).map(move |channel| (channel, out.connection_state(channel), back.connection_state(channel)))
    }

    /// Returns why `at` last lost a connection to `peer` that has not been reopened.
    pub fn last_disconnect(&self, at: NodeId, peer: NodeId) -> Option<DisconnectReason> {
        self.link(at, peer).channels.iter().find_map(|endpoint| endpoint.last_disconnect)
    }

    /// Returns the messages in flight in one direction, oldest first within each channel.
    pub fn in_flight(&self, from: NodeId, to: NodeId) -> impl Iterator<Item = InFlight<'_, P>> {
        let link = self.link(from, to);
        let held = link.faults.held;
        link.packets().filter_map(move |packet| match &packet.payload {
            Payload::Data(body) => Some(InFlight {
                id: PacketId { from, to, number: packet.number },
                body,
                bytes: packet.bytes,
                sent_at: packet.sent_at,
                arrives_at: packet.arrives_at,
                held,
            }),
            _ => None,
        })
    }

    /// Returns when a packet arrives, or `None` if it is stalled, held or no longer in flight.
    pub fn arrival_time(&self, packet_id: PacketId) -> Option<Time> {
        let link = self.link(packet_id.from, packet_id.to);
        match link.find(packet_id.number) {
            Some((channel, index)) => link.channels.get(usize::from(channel))?.queue.get(index)?.arrives_at,
            None => link.datagrams.get(&packet_id.number)?.arrives_at,
        }
    }

    /// Returns the control packets in flight, with their names from [`CONTROL_PACKETS`].
    pub fn control_packets(&self, from: NodeId, to: NodeId) -> impl Iterator<Item = (PacketId, &'static str)> {
        let packets = self.link(from, to).channels.iter().flat_map(|endpoint| endpoint.queue.iter());
        packets.filter_map(move |packet| {
            let name = match packet.payload {
                Payload::Syn => CONTROL_PACKETS[0],
                Payload::SynAck => CONTROL_PACKETS[1],
                Payload::Fin => CONTROL_PACKETS[2],
                Payload::Reset => CONTROL_PACKETS[3],
                Payload::Data(_) => return None,
            };
            Some((PacketId { from, to, number: packet.number }, name))
        })
    }

    /// Returns the packets that may be delivered next, including control packets.
    pub(super) fn deliverable(
        &self,
        from: NodeId,
        to: NodeId,
        delivery: Delivery,
    ) -> impl Iterator<Item = PacketId> + '_ {
        let packets = self.link(from, to).deliverable(delivery);
        packets.map(move |(_, packet)| PacketId { from, to, number: packet.number })
    }
}
