//! The connection state machine: handshake, close, reset and timeout.

use text::text;

use crate::event::{DisconnectReason, Event};
use crate::id::NodeId;
use crate::network::{ConnectionState, Packet, PacketId, Payload};
use crate::protocol::Protocol;
use crate::step::DeferredEvent;
use crate::trace::{Observer, TraceEvent};
use crate::world::{NoEffect, World};

const CONTROL_PACKET_BYTES: u32 = 40;

impl<P: Protocol> World<P> {
    pub(crate) fn connect(&mut self, at: NodeId, peer: NodeId, channel: u8, observer: &mut dyn Observer<P>) {
        let is_invalid_peer = at == peer || !self.hosts.contains(peer);
        if is_invalid_peer || self.network.connection_state(at, peer, channel) != ConnectionState::Closed {
            return;
        }
        self.connect_attempts += 1;
        let reachable = self.network.is_connected(at, peer);
        let remote = self.network.link_mut(peer, at).endpoint_mut(channel);
        let (remote_state, remote_newest) = (remote.state, remote.newest_incarnation);
        let endpoint = self.network.link_mut(at, peer).endpoint_mut(channel);
        endpoint.newest_incarnation = match remote_state {
            ConnectionState::Opening(incarnation) if incarnation > endpoint.blackholed_through => incarnation,
            _ => endpoint.newest_incarnation.max(remote_newest) + 1,
        };
        let incarnation = endpoint.newest_incarnation;
        if self.network_config.instant_connections && reachable && self.is_listening(peer, channel) {
            self.accept(peer, at, channel, incarnation, observer);
            self.open(at, peer, channel, incarnation, observer);
        } else {
            self.set_connection_state(at, peer, channel, ConnectionState::Opening(incarnation));
            self.send_control(at, peer, channel, incarnation, Payload::Syn);
        }
    }

    fn is_listening(&self, id: NodeId, channel: u8) -> bool {
        let host = self.host(id);
        host.health.is_alive() && host.node.as_ref().is_none_or(|node| P::is_listening(node, channel))
    }

    pub(super) fn send_control(
        &mut self,
        from: NodeId,
        to: NodeId,
        channel: u8,
        incarnation: u32,
        payload: Payload<P>,
    ) {
        self.transmit(from, to, channel, incarnation, payload, CONTROL_PACKET_BYTES, self.cause);
    }

    /// Handles a packet at a host that has power. Data for an unknown connection is answered with a reset.
    pub(super) fn receive(
        &mut self,
        packet_id: PacketId,
        channel: u8,
        packet: Packet<P>,
        observer: &mut dyn Observer<P>,
    ) {
        let PacketId { from, to, .. } = packet_id;
        let incarnation = packet.incarnation;
        let here = self.network.link(to, from);
        let (open, opening) = (
            here.connection_state(channel) == ConnectionState::Open(incarnation),
            here.connection_state(channel) == ConnectionState::Opening(incarnation),
        );
        let outdated =
            here.channels.get(usize::from(channel)).is_some_and(|endpoint| incarnation < endpoint.newest_incarnation);
        if open {
            self.record_traffic(to, from, channel);
        }
        match packet.payload {
            Payload::Syn if !self.host(to).health.is_alive() => {
                self.send_control(to, from, channel, incarnation, Payload::Reset)
            }
            Payload::Syn if open || outdated => {}
            Payload::Syn if !self.is_listening(to, channel) => {
                self.send_control(to, from, channel, incarnation, Payload::Reset)
            }
            Payload::Syn => {
                self.accept(to, from, channel, incarnation, observer);
                self.send_control(to, from, channel, incarnation, Payload::SynAck);
            }
            Payload::SynAck if opening => self.open(to, from, channel, incarnation, observer),
            Payload::SynAck if open => {}
            Payload::Fin if open || opening => self.disconnect(to, from, channel, DisconnectReason::Closed, observer),
            Payload::Reset if open => self.disconnect(to, from, channel, DisconnectReason::Reset, observer),
            Payload::Reset if opening => self.disconnect(to, from, channel, DisconnectReason::Refused, observer),
            Payload::Fin | Payload::Reset => {}
            Payload::Data(body) if open => self.deliver(packet_id, body, observer),
            Payload::Data(_) | Payload::SynAck => {
                self.report_dropped(from, to, [packet], "the connection is closed", observer);
                if self.network.connection_state(from, to, channel) == ConnectionState::Open(incarnation) {
                    self.send_control(to, from, channel, incarnation, Payload::Reset);
                }
            }
        }
    }

    fn accept(&mut self, at: NodeId, peer: NodeId, channel: u8, incarnation: u32, observer: &mut dyn Observer<P>) {
        if let ConnectionState::Open(_) = self.network.connection_state(at, peer, channel) {
            self.disconnect(at, peer, channel, DisconnectReason::Replaced, observer);
        }
        self.open(at, peer, channel, incarnation, observer);
    }

    fn open(&mut self, at: NodeId, peer: NodeId, channel: u8, incarnation: u32, observer: &mut dyn Observer<P>) {
        let endpoint = self.network.link_mut(at, peer).endpoint_mut(channel);
        endpoint.newest_incarnation = endpoint.newest_incarnation.max(incarnation);
        endpoint.last_disconnect = None;
        self.set_connection_state(at, peer, channel, ConnectionState::Open(incarnation));
        let cause = self.record(at, TraceEvent::Connected { peer, channel }, observer);
        self.deferred.push_back(DeferredEvent { node: at, event: Event::Connected { peer, channel }, cause });
    }

    /// Closes one end, drops its stalled packets and notifies its node.
    pub(crate) fn disconnect(
        &mut self,
        at: NodeId,
        peer: NodeId,
        channel: u8,
        reason: DisconnectReason,
        observer: &mut dyn Observer<P>,
    ) {
        self.close_silently(at, peer, channel, Some(reason), observer);
        let cause = self.record(at, TraceEvent::Disconnected { peer, channel, reason }, observer);
        self.deferred.push_back(DeferredEvent {
            node: at,
            event: Event::Disconnected { peer, channel, reason },
            cause,
        });
    }

    /// Closes one end and drops its stalled packets, without notifying either node.
    fn close_silently(
        &mut self,
        at: NodeId,
        peer: NodeId,
        channel: u8,
        reason: Option<DisconnectReason>,
        observer: &mut dyn Observer<P>,
    ) {
        let endpoint = self.network.link_mut(at, peer).endpoint_mut(channel);
        endpoint.last_disconnect = reason;
        let stalled = endpoint.first_stalled().map(|index| endpoint.queue.split_off(index)).unwrap_or_default();
        self.set_connection_state(at, peer, channel, ConnectionState::Closed);
        self.report_dropped(at, peer, stalled, "the connection is closed", observer);
    }

    /// Changes an endpoint's state and clears its keepalive, unacknowledged bytes and timeout.
    fn set_connection_state(&mut self, at: NodeId, peer: NodeId, channel: u8, end: ConnectionState) {
        self.cancel_keep_alive(at, peer, channel);
        let endpoint = self.network.link_mut(at, peer).endpoint_mut(channel);
        endpoint.state = end;
        endpoint.unacked_bytes = 0;
        if let Some(timeout) = endpoint.timeout.take() {
            self.queue.remove(timeout.expiry);
        }
        self.update_timeout(at, peer, channel);
    }

    /// Handles the expiry of the connect timeout or the transport timeout.
    pub(crate) fn on_transport_timeout(
        &mut self,
        node: NodeId,
        peer: NodeId,
        channel: u8,
        observer: &mut dyn Observer<P>,
    ) -> Result<(), NoEffect> {
        let endpoint = self.network.link_mut(node, peer).endpoint_mut(channel);
        let Some(timeout) = endpoint.timeout else {
            return Err(NoEffect(text!("that connection has no unacknowledged data")));
        };
        let end = endpoint.state;
        self.cause = timeout.cause;
        if end == ConnectionState::Closed {
            self.close_silently(node, peer, channel, None, observer);
        } else {
            self.disconnect(node, peer, channel, DisconnectReason::TimedOut, observer);
        }
        Ok(())
    }

    /// Whether the process has handled the `Connected` event of its host's current connection. After a pause it may still
    /// be handling events of an earlier connection, and its replies to those must not use the new one.
    pub(crate) fn has_seen_connection(&self, id: NodeId, peer: NodeId, channel: u8) -> bool {
        let is_connected = |event: &Event<P>| matches!(*event, Event::Connected { peer: other, channel: number } if (other, number) == (peer, channel));
        let inbox = &self.host(id).inbox;
        inbox.is_empty() && self.deferred.is_empty()
            || !inbox.iter().any(|arrival| is_connected(&arrival.event))
                && !self.deferred.iter().any(|deferred| deferred.node == id && is_connected(&deferred.event))
    }

    pub(crate) fn close(&mut self, at: NodeId, peer: NodeId, channel: u8, observer: &mut dyn Observer<P>) {
        if let ConnectionState::Open(incarnation) | ConnectionState::Opening(incarnation) =
            self.network.connection_state(at, peer, channel)
        {
            self.drop_unsent(at, peer, channel, observer);
            self.network.link_mut(at, peer).endpoint_mut(channel).last_disconnect = None;
            self.set_connection_state(at, peer, channel, ConnectionState::Closed);
            self.send_control(at, peer, channel, incarnation, Payload::Fin);
        }
    }

    /// Drops queued data beyond the send window. The host still sends the data that it has already accepted.
    fn drop_unsent(&mut self, at: NodeId, peer: NodeId, channel: u8, observer: &mut dyn Observer<P>) {
        let mut window_left = u64::from(self.network_config.send_window);
        let endpoint = self.network.link_mut(at, peer).endpoint_mut(channel);
        let is_taken = |packet: &Packet<P>| {
            let fits = window_left > 0;
            window_left = window_left.saturating_sub(u64::from(packet.bytes));
            fits
        };
        let taken = endpoint.queue.iter().map(is_taken).take_while(|fits| *fits).count();
        let unsent = endpoint.queue.split_off(taken);
        for packet in &unsent {
            self.queue.cancel_arrival(PacketId { from: at, to: peer, number: packet.number }, packet.arrives_at);
        }
        self.report_dropped(at, peer, unsent, "the connection was closed before it was sent", observer);
    }

    /// Closes all connections of a crashed node. A host without power sends no FIN.
    pub(crate) fn close_all(&mut self, node: NodeId, sends_fin: bool, observer: &mut dyn Observer<P>) {
        for peer in self.roster.ids() {
            for channel in self.network.channel_numbers(node, peer) {
                if sends_fin {
                    self.close(node, peer, channel, observer);
                } else {
                    self.close_silently(node, peer, channel, None, observer);
                }
            }
        }
    }

    /// After power returns, sends a reset to the peers that are still waiting for acknowledgements.
    pub(crate) fn reset_stale_peers(&mut self, node: NodeId) {
        for peer in self.roster.ids() {
            for channel in self.network.channel_numbers(peer, node) {
                let endpoint = self.network.link_mut(peer, node).endpoint_mut(channel);
                if let (ConnectionState::Open(incarnation), true) = (endpoint.state, endpoint.unacked_bytes > 0) {
                    self.send_control(node, peer, channel, incarnation, Payload::Reset);
                }
                self.flush(peer, node, channel);
            }
        }
    }
}
