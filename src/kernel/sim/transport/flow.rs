//! Flow control for streams: cuts, holds, the send window, retransmission and timeouts.

use crate::host::Health;
use crate::id::NodeId;
use crate::network::{ConnectionState, Endpoint, Link, Packet, PacketId, Payload, PendingTimeout};
use crate::presence::Presence;
use crate::protocol::Protocol;
use crate::queue::{EventKey, EventRank};
use crate::random;
use crate::time::{Span, Time};
use crate::world::World;

const RETRANSMIT_DELAY: Span = Span::millis(200);
/// After this many consecutive losses a packet gets through.
const MAX_CONSECUTIVE_LOSSES: u64 = 8;
/// The random stream of control packets, above all message kinds.
const CONTROL_KIND: u64 = 256;

impl<P: Protocol> World<P> {
    #[expect(clippy::too_many_arguments, reason = "a packet has these parts")]
    pub(super) fn transmit(
        &mut self,
        from: NodeId,
        to: NodeId,
        channel: u8,
        incarnation: u32,
        payload: Payload<P>,
        bytes: u32,
        cause: u32,
    ) {
        let sent_at = self.now;
        let link = self.network.link_mut(from, to);
        link.packets_sent += 1;
        let number = link.packets_sent;
        let packet =
            Packet { number, incarnation, payload, bytes, sent_at, departs_at: sent_at, arrives_at: None, cause };
        link.endpoint_mut(channel).queue.push_back(packet);
        self.flush(from, to, channel);
    }

    /// Whether acknowledgements cannot reach the sender `from`.
    #[inline]
    pub(super) fn are_acks_blocked(&self, from: NodeId, to: NodeId, channel: u8) -> bool {
        self.network.faults(to, from).cut
            || self.host(to).health == Health::PowerLost
            || self.network.is_blackholed(from, to, channel)
    }

    /// Schedules the arrival of stalled packets, as far as cuts, holds and the send window allow.
    pub(super) fn flush(&mut self, from: NodeId, to: NodeId, channel: u8) {
        let acks_blocked = self.are_acks_blocked(from, to, channel);
        let (now, network_config) = (self.now, &self.network_config);
        let link = self.network.link_mut(from, to);
        let faults = link.faults;
        let loss = faults.loss_percent.max(network_config.loss_percent);
        let mut index = link.endpoint_mut(channel).first_stalled().filter(|_| !faults.cut && !faults.held);
        while let Some(packet) = index.and_then(|index| link.channels[usize::from(channel)].queue.get(index)) {
            let (bytes, number) = (packet.bytes, packet.number);
            let kind = match &packet.payload {
                Payload::Data(body) => u64::from(P::message_kind(body)),
                _ => CONTROL_KIND,
            };
            if acks_blocked
                && link.endpoint_mut(channel).outstanding_bytes() + u64::from(bytes)
                    > u64::from(network_config.send_window)
            {
                break;
            }
            let bits = link.sample(network_config.seed, now, &self.presence, [from, to], kind);
            let mut latency =
                network_config.link_latency(from, to).sample(random::fold(&[bits, 3])) + faults.extra_delay;
            if loss > 0 {
                let lost = |attempt: &u64| random::chance(random::fold(&[bits, 4, *attempt]), loss);
                latency = latency + RETRANSMIT_DELAY.times((0..MAX_CONSECUTIVE_LOSSES).take_while(lost).count() as u64);
            }
            let departs_at = link.reserve_bandwidth(now, bytes, network_config.bandwidth);
            let endpoint = link.endpoint_mut(channel);
            endpoint.last_arrival = (departs_at + latency).max(endpoint.last_arrival);
            self.queue.schedule_arrival(PacketId { from, to, number }, endpoint.last_arrival);
            if let Some(index) = &mut index {
                endpoint.queue[*index].departs_at = departs_at;
                endpoint.queue[*index].arrives_at = Some(endpoint.last_arrival);
                *index += 1;
            }
        }
        if acks_blocked || faults.cut || !link.endpoint_mut(channel).is_healthy() {
            self.update_timeout(from, to, channel);
        }
    }

    /// Starts or stops an endpoint's timeout. It runs while connecting, and while queued data cannot be acknowledged.
    pub(super) fn update_timeout(&mut self, from: NodeId, to: NodeId, channel: u8) {
        let acks_blocked = self.are_acks_blocked(from, to, channel);
        let link = self.network.link(from, to);
        let blocked = acks_blocked || link.faults.cut;
        if !blocked && link.channels.get(usize::from(channel)).is_some_and(Endpoint::is_healthy) {
            return;
        }
        let endpoint = self.network.link_mut(from, to).endpoint_mut(channel);
        if !acks_blocked {
            endpoint.unacked_bytes = 0;
        }
        let (needs_timeout, limit) = match endpoint.state {
            ConnectionState::Opening(_) => (true, self.network_config.connect_timeout),
            ConnectionState::Open(_) => (
                blocked && (endpoint.unacked_bytes > 0 || !endpoint.queue.is_empty()),
                self.network_config.transport_timeout,
            ),
            // The host keeps sending data that a closed or dead process left in its buffer.
            ConnectionState::Closed => {
                (blocked && endpoint.first_stalled().is_some(), self.network_config.transport_timeout)
            }
        };
        if needs_timeout == endpoint.timeout.is_some() {
            return;
        }
        if let Some(timeout) = endpoint.timeout.take() {
            self.queue.remove(timeout.expiry);
        } else {
            let expiry = EventKey::new(self.now + limit, EventRank::TransportTimeout, from, to, u32::from(channel));
            let cause = endpoint.queue.front().map_or(self.cause, |packet| packet.cause);
            endpoint.timeout = Some(PendingTimeout { expiry, cause });
            self.queue.insert(expiry);
        }
    }

    /// Cuts one direction. Its stream packets stall instead of being lost, as do the other direction's acknowledgements.
    pub(crate) fn cut_link(&mut self, from: NodeId, to: NodeId) {
        self.network.link_mut(from, to).faults.cut = true;
        self.stall(from, to);
        for channel in self.network.channel_numbers(to, from) {
            self.update_timeout(to, from, channel);
        }
    }

    pub(crate) fn heal_link(&mut self, from: NodeId, to: NodeId) {
        self.network.link_mut(from, to).faults.cut = false;
        for (a, b) in [(from, to), (to, from)] {
            for channel in self.network.channel_numbers(a, b) {
                self.flush(a, b, channel);
            }
        }
    }

    /// Cancels the scheduled arrival of every stream packet on a link.
    fn stall(&mut self, from: NodeId, to: NodeId) {
        let link = self.network.link_mut(from, to);
        link.busy_until = link.busy_until.min(self.now);
        for endpoint in &mut link.channels {
            endpoint.last_arrival = Time::ZERO;
            for packet in &mut endpoint.queue {
                self.queue.cancel_arrival(PacketId { from, to, number: packet.number }, packet.arrives_at.take());
            }
        }
        for channel in self.network.channel_numbers(from, to) {
            self.update_timeout(from, to, channel);
        }
    }

    pub(crate) fn hold_link(&mut self, from: NodeId, to: NodeId) {
        let link = self.network.link_mut(from, to);
        link.faults.held = true;
        for packet in link.datagrams.values_mut() {
            self.queue.cancel_arrival(PacketId { from, to, number: packet.number }, packet.arrives_at.take());
        }
        self.stall(from, to);
    }

    /// Resumes streams. Held datagrams arrive one median latency from now.
    pub(crate) fn release_link(&mut self, from: NodeId, to: NodeId) {
        let link = self.network.link_mut(from, to);
        link.faults.held = false;
        let at = self.now + self.network_config.link_latency(from, to).median() + link.faults.extra_delay;
        for packet in link.datagrams.values_mut().filter(|packet| packet.arrives_at.is_none()) {
            packet.departs_at = self.now;
            packet.arrives_at = Some(at);
            self.queue.schedule_arrival(PacketId { from, to, number: packet.number }, at);
        }
        for channel in self.network.channel_numbers(from, to) {
            self.flush(from, to, channel);
        }
    }

    /// Delays a dropped stream packet by one retransmission, along with the packets behind it.
    pub(super) fn retransmit(&mut self, packet_id: PacketId) {
        let PacketId { from, to, number } = packet_id;
        let retransmit_at = self.now + RETRANSMIT_DELAY;
        let link = self.network.link_mut(from, to);
        let Some((channel, index)) = link.find(number) else { return };
        let endpoint = link.endpoint_mut(channel);
        for packet in endpoint.queue.range_mut(index..) {
            let Some(expected) = packet.arrives_at.filter(|at| *at < retransmit_at) else { continue };
            let packet_id = PacketId { from, to, number: packet.number };
            packet.arrives_at = Some(retransmit_at);
            endpoint.last_arrival = endpoint.last_arrival.max(retransmit_at);
            self.queue.cancel_arrival(packet_id, Some(expected));
            self.queue.schedule_arrival(packet_id, retransmit_at);
        }
    }
}

impl<P: Protocol> Link<P> {
    /// Returns the random bits for a packet's latency and loss. Each link and message kind has its own stream.
    pub(super) fn sample(&mut self, seed: u64, now: Time, presence: &Presence, ends: [NodeId; 2], kind: u64) -> u64 {
        let stream = || {
            let [from, to] = ends.map(|id| u64::from(presence.stable_id(id)));
            random::fold(&[1, from, to, kind])
        };
        self.rng.sample(seed, kind, stream, now)
    }
}
