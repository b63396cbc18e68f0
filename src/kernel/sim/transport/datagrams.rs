//! Datagrams, which are delayed, lost and duplicated independently.

use std::sync::Arc;

use text::text;

use crate::id::NodeId;
use crate::network::{Packet, PacketId, Payload};
use crate::protocol::Protocol;
use crate::random;
use crate::trace::{Observer, TraceEvent};
use crate::world::{NoEffect, World};

impl<P: Protocol> World<P> {
    pub(super) fn send_datagram(
        &mut self,
        from: NodeId,
        to: NodeId,
        body: Arc<P::Message>,
        observer: &mut dyn Observer<P>,
    ) {
        let packet_id = PacketId { from, to, number: self.network.link(from, to).packets_sent + 1 };
        let cause = self.record(from, TraceEvent::Sent { packet_id, to, body: &body }, observer);
        let (now, bytes, config) = (self.now, P::size(&body), &self.network_config);
        let link = self.network.link_mut(from, to);
        let faults = link.faults;
        let bits = link.sample(config.seed, now, &self.presence, [from, to], u64::from(P::message_kind(&body)));
        let loss = faults.loss_percent.max(config.loss_percent);
        let lost = loss > 0 && random::chance(random::fold(&[bits, 1]), loss);
        if faults.cut || lost {
            link.packets_sent += 1;
            let reason = if faults.cut { "the link is cut" } else { "packet loss" };
            self.cause = cause;
            self.record(from, TraceEvent::Dropped { packet_id, to, body: &body, reason }, observer);
            return;
        }
        let duplicated =
            faults.duplicate_percent > 0 && random::chance(random::fold(&[bits, 2]), faults.duplicate_percent);
        let duplicate = duplicated.then(|| Arc::clone(&body));
        let mut transmit = |body: Arc<P::Message>, copy: u64| {
            link.packets_sent += 1;
            let number = link.packets_sent;
            let latency = config.link_latency(from, to).sample(random::fold(&[bits, 3, copy])) + faults.extra_delay;
            let departs_at = link.reserve_bandwidth(now, bytes, config.bandwidth);
            let arrives_at = (!faults.held).then_some(departs_at + latency);
            let payload = Payload::Data(body);
            let packet = Packet { number, incarnation: 0, payload, bytes, sent_at: now, departs_at, arrives_at, cause };
            link.datagrams.insert(number, packet);
            if let Some(at) = arrives_at {
                self.queue.schedule_arrival(PacketId { from, to, number }, at);
            }
        };
        transmit(body, 0);
        if let Some(body) = duplicate {
            transmit(body, 1);
        }
    }

    pub(super) fn receive_datagram(
        &mut self,
        packet_id: PacketId,
        observer: &mut dyn Observer<P>,
    ) -> Result<(), NoEffect> {
        let PacketId { from, to, number } = packet_id;
        let keeps_packet = self.network_config.delivery == super::Delivery::Set;
        let link = self.network.link_mut(from, to);
        let taken = if keeps_packet { link.datagrams.get(&number).cloned() } else { link.datagrams.remove(&number) };
        let Some(packet) = taken else {
            return Err(NoEffect(text!("that message is no longer in flight")));
        };
        let cut = link.faults.cut;
        self.queue.cancel_arrival(packet_id, packet.arrives_at);
        self.cause = packet.cause;
        let Payload::Data(body) = packet.payload else { return Ok(()) };
        if cut || !self.host(to).health.is_alive() {
            let reason = if cut { "the link is cut" } else { "the receiver is down" };
            self.record(to, TraceEvent::Dropped { packet_id, to, body: &body, reason }, observer);
        } else {
            self.deliver(packet_id, body, observer);
        }
        Ok(())
    }

    /// Silently drops the newest datagrams on each link from this node, until at most `limit` are in flight.
    pub(crate) fn drop_excess_datagrams(&mut self, from: NodeId, limit: usize) {
        for to in self.roster.ids() {
            while self.network.link(from, to).datagrams.len() > limit
                && let Some((number, packet)) = self.network.link_mut(from, to).datagrams.pop_last()
            {
                self.queue.cancel_arrival(PacketId { from, to, number }, packet.arrives_at);
            }
        }
    }

    /// Schedules a copy of a datagram one median latency after the original.
    pub(crate) fn duplicate_packet(&mut self, packet_id: PacketId) {
        let later = self.network_config.link_latency(packet_id.from, packet_id.to).median();
        let link = self.network.link_mut(packet_id.from, packet_id.to);
        let Some(packet) = link.datagrams.get(&packet_id.number).cloned() else { return };
        link.packets_sent += 1;
        let copy = PacketId { number: link.packets_sent, ..packet_id };
        let arrives_at = packet.arrives_at.map(|at| at + later);
        link.datagrams.insert(copy.number, Packet { number: copy.number, arrives_at, ..packet });
        if let Some(at) = arrives_at {
            self.queue.schedule_arrival(copy, at);
        }
    }
}
