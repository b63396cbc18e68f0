//! Packet transport. Datagrams may be lost, duplicated or reordered. Connections deliver in order, stall silently at a
//! cut, and break only when an end closes, crashes, resets or times out.
//!
//! TCP is simplified in two ways: the accepting end is open as soon as it receives the SYN, and acknowledgements are not
//! packets but arrive implicitly unless the return direction is cut.

mod bandwidth;
mod connections;
mod datagrams;
mod flow;
mod keep_alive;

use std::sync::Arc;

use text::text;

use super::event::Event;
use super::host::Health;
use super::id::NodeId;
use super::network::{ConnectionState, Packet, PacketId, Payload};
use super::network_config::Delivery;
use super::protocol::{Protocol, Route};
use super::queue::{EventKey, EventQueue, EventRank};
use super::time::Time;
use super::trace::{Observer, TraceEvent};
use super::world::{NoEffect, World};

impl<P: Protocol> World<P> {
    pub(super) fn send(&mut self, from: NodeId, to: NodeId, body: Arc<P::Message>, observer: &mut dyn Observer<P>) {
        if from == to || !self.hosts.contains(to) {
            self.record(from, TraceEvent::Unsent { to, body: &body }, observer);
            return;
        }
        match P::route(&body) {
            Route::Stream(channel) => self.send_stream(from, to, channel, body, observer),
            Route::Datagram => self.send_datagram(from, to, body, observer),
        }
    }

    fn send_stream(
        &mut self,
        from: NodeId,
        to: NodeId,
        channel: u8,
        body: Arc<P::Message>,
        observer: &mut dyn Observer<P>,
    ) {
        let link = self.network.link(from, to);
        let is_known = self.has_seen_connection(from, to, channel);
        let ConnectionState::Open(incarnation) =
            (if is_known { link.connection_state(channel) } else { ConnectionState::Closed })
        else {
            self.record(from, TraceEvent::Unsent { to, body: &body }, observer);
            return;
        };
        if self.network_config.delivery == Delivery::Set && link.contains_message(channel, incarnation, &body) {
            return;
        }
        let packet_id = PacketId { from, to, number: link.packets_sent + 1 };
        let cause = self.record(from, TraceEvent::Sent { packet_id, to, body: &body }, observer);
        let bytes = P::size(&body);
        self.transmit(from, to, channel, incarnation, Payload::Data(body), bytes, cause);
    }

    /// Handles a packet's arrival, scheduled or manual.
    pub(super) fn arrive(&mut self, packet_id: PacketId, observer: &mut dyn Observer<P>) -> Result<(), NoEffect> {
        let PacketId { from, to, number } = packet_id;
        match self.network.link(from, to).find(number) {
            Some((channel, index)) => self.receive_stream_packet(packet_id, channel, index, observer),
            None => self.receive_datagram(packet_id, observer),
        }
    }

    fn receive_stream_packet(
        &mut self,
        packet_id: PacketId,
        channel: u8,
        index: usize,
        observer: &mut dyn Observer<P>,
    ) -> Result<(), NoEffect> {
        let PacketId { from, to, .. } = packet_id;
        let delivery = self.network_config.delivery;
        let acks_blocked = self.are_acks_blocked(from, to, channel);
        let link = self.network.link_mut(from, to);
        let faults = link.faults;
        let endpoint = link.endpoint_mut(channel);
        if !endpoint.is_deliverable(index, delivery) {
            return Err(NoEffect(text!("a connection delivers in order, and an earlier message is still in flight")));
        }
        if endpoint.queue[index].arrives_at.is_none() && (faults.cut || !faults.held) {
            let reason = if faults.cut { "the link is cut" } else { "the send window is full" };
            return Err(NoEffect(reason.into()));
        }
        let keeps_packet = delivery == Delivery::Set && matches!(endpoint.queue[index].payload, Payload::Data(_));
        let taken = match index {
            _ if keeps_packet => endpoint.queue.get(index).cloned(),
            0 => endpoint.queue.pop_front(),
            _ => endpoint.queue.remove(index),
        };
        let Some(packet) = taken else { return Ok(()) };
        if acks_blocked {
            endpoint.unacked_bytes += u64::from(packet.bytes);
        }
        let is_blackholed = packet.incarnation <= endpoint.blackholed_through;
        if !acks_blocked
            && endpoint.state == ConnectionState::Open(packet.incarnation)
            && let Some(keep_alive) = &mut endpoint.keep_alive
        {
            keep_alive.last_traffic = self.now;
        }
        self.queue.cancel_arrival(packet_id, packet.arrives_at);
        self.cause = packet.cause;
        match (&packet.payload, self.host(to).health) {
            _ if is_blackholed => {
                self.report_dropped(from, to, [packet], "a firewall dropped the connection", observer)
            }
            // The packet is not acknowledged, so the sender's transport timeout starts.
            (Payload::Data(body), Health::PowerLost) => {
                self.record(to, TraceEvent::Dropped { packet_id, to, body, reason: "the receiver is down" }, observer);
            }
            (_, Health::PowerLost) => {}
            _ => self.receive(packet_id, channel, packet, observer),
        }
        self.update_timeout(from, to, channel);
        Ok(())
    }

    fn deliver(&mut self, packet_id: PacketId, body: Arc<P::Message>, observer: &mut dyn Observer<P>) {
        let PacketId { from, to, .. } = packet_id;
        self.cause = self.record(to, TraceEvent::Delivered { packet_id, from, body: &body }, observer);
        let body = Arc::unwrap_or_clone(body);
        self.dispatch(to, Event::Message { from, body }, observer);
    }

    fn report_dropped(
        &mut self,
        from: NodeId,
        to: NodeId,
        packets: impl IntoIterator<Item = Packet<P>>,
        reason: &'static str,
        observer: &mut dyn Observer<P>,
    ) {
        let cause = self.cause;
        for packet in packets {
            if let Payload::Data(body) = &packet.payload {
                self.cause = packet.cause;
                let packet_id = PacketId { from, to, number: packet.number };
                self.record(from, TraceEvent::Dropped { packet_id, to, body, reason }, observer);
            }
        }
        self.cause = cause;
    }

    /// Drops a packet manually. A datagram is lost; a stream packet is retransmitted and delays its successors.
    pub(super) fn drop_packet(&mut self, packet_id: PacketId, observer: &mut dyn Observer<P>) {
        let PacketId { from, to, number } = packet_id;
        let link = self.network.link_mut(from, to);
        if let Some(packet) = link.datagrams.remove(&number) {
            self.queue.cancel_arrival(packet_id, packet.arrives_at);
            self.report_dropped(from, to, [packet], "dropped manually", observer);
        } else {
            self.retransmit(packet_id);
        }
    }
}

impl EventQueue {
    #[inline]
    fn schedule_arrival(&mut self, packet_id: PacketId, at: Time) {
        self.insert(EventKey::of_arrival(packet_id, at));
    }

    #[inline]
    fn cancel_arrival(&mut self, packet_id: PacketId, expected: Option<Time>) {
        if let Some(at) = expected {
            self.remove(EventKey::of_arrival(packet_id, at));
        }
    }
}

impl EventKey {
    #[inline]
    fn of_arrival(packet_id: PacketId, at: Time) -> EventKey {
        EventKey::new(at, EventRank::Arrive, packet_id.to, packet_id.from, packet_id.number)
    }
}
