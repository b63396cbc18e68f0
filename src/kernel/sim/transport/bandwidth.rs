//! Bandwidth: a link sends one packet at a time, for all its streams and datagrams.

use crate::id::NodeId;
use crate::network::{Link, Packet, PacketId};
use crate::protocol::Protocol;
use crate::time::{Span, Time};
use crate::world::World;

impl<P: Protocol> World<P> {
    /// Sets or removes a link's limit. A higher rate also speeds up the backlog; a lower one slows only later packets.
    pub(crate) fn limit_bandwidth(&mut self, from: NodeId, to: NodeId, bandwidth: Option<u64>) {
        let (now, default_rate) = (self.now, self.network_config.bandwidth);
        let link = self.network.link_mut(from, to);
        let old_rate = link.rate(default_rate);
        link.faults.bandwidth = bandwidth;
        let new_rate = link.rate(default_rate);
        if new_rate <= old_rate {
            return;
        }
        let at_new_rate = |at: Time| {
            let remaining = u128::from(at.since(now).0) * u128::from(old_rate) / u128::from(new_rate);
            at.min(now) + Span(remaining as u64)
        };
        let mut reschedule = |packet: &mut Packet<P>, earliest: Time| {
            let Some(expected) = packet.arrives_at.filter(|_| packet.departs_at > now) else { return };
            let latency = expected.since(packet.departs_at);
            packet.departs_at = at_new_rate(packet.departs_at);
            let arrives_at = earliest.max(packet.departs_at + latency);
            packet.arrives_at = Some(arrives_at);
            let packet_id = PacketId { from, to, number: packet.number };
            self.queue.cancel_arrival(packet_id, Some(expected));
            self.queue.schedule_arrival(packet_id, arrives_at);
        };
        link.busy_until = at_new_rate(link.busy_until);
        for packet in link.datagrams.values_mut() {
            reschedule(packet, now);
        }
        for endpoint in &mut link.channels {
            endpoint.last_arrival = now;
            for packet in &mut endpoint.queue {
                reschedule(packet, endpoint.last_arrival);
                endpoint.last_arrival = endpoint.last_arrival.max(packet.arrives_at.unwrap_or(now));
            }
        }
    }
}

impl<P: Protocol> Link<P> {
    /// Reserves the link for a packet and returns when its last byte is sent.
    #[inline]
    pub(super) fn reserve_bandwidth(&mut self, now: Time, bytes: u32, default_rate: u64) -> Time {
        let transmission_time = Span(u64::from(bytes) * 1_000_000 / self.rate(default_rate));
        self.busy_until = now.max(self.busy_until) + transmission_time;
        self.busy_until
    }

    /// Bytes per second.
    #[inline]
    fn rate(&self, default_rate: u64) -> u64 {
        self.faults.bandwidth.unwrap_or(default_rate).max(1)
    }
}
