//! Connections that die without notice, and the TCP keepalive that detects them.

use text::text;

use crate::event::DisconnectReason;
use crate::id::NodeId;
use crate::network::{ConnectionState, KeepAlive, Payload};
use crate::protocol::Protocol;
use crate::queue::{EventKey, EventRank};
use crate::time::{Span, Time};
use crate::trace::Observer;
use crate::world::{NoEffect, World};

/// The shortest keepalive period. Zero would probe for ever at one instant.
const MIN_KEEP_ALIVE: Span = Span::millis(1);

impl<P: Protocol> World<P> {
    /// Drops all further packets of the connections that are open at either end, including FIN and RESET.
    pub(crate) fn blackhole(&mut self, a: NodeId, b: NodeId) {
        let channels: Vec<_> = self.network.channels(a, b).collect();
        for (channel, here, there) in channels {
            let Some(incarnation) = here.open_incarnation().max(there.open_incarnation()) else { continue };
            for (from, to) in [(a, b), (b, a)] {
                let endpoint = self.network.link_mut(from, to).endpoint_mut(channel);
                endpoint.blackholed_through = endpoint.blackholed_through.max(incarnation);
                self.update_timeout(from, to, channel);
            }
        }
    }

    /// Turns keepalive on or changes its period. Does nothing unless this end is open.
    pub(crate) fn keep_alive(&mut self, at: NodeId, peer: NodeId, channel: u8, after: Span) {
        let is_known = self.hosts.contains(peer);
        if is_known
            && matches!(self.network.connection_state(at, peer, channel), ConnectionState::Open(_))
            && self.has_seen_connection(at, peer, channel)
        {
            self.schedule_probe(at, peer, channel, after.max(MIN_KEEP_ALIVE), self.now);
        }
    }

    pub(super) fn cancel_keep_alive(&mut self, at: NodeId, peer: NodeId, channel: u8) {
        if let Some(keep_alive) = self.network.link_mut(at, peer).endpoint_mut(channel).keep_alive.take() {
            self.queue.remove(probe_key(keep_alive.probe_at, at, peer, channel));
        }
    }

    /// Records that an end got a packet or an acknowledgement, which postpones its next probe.
    pub(super) fn record_traffic(&mut self, at: NodeId, peer: NodeId, channel: u8) {
        if self.network.link(at, peer).keep_alive(channel).is_some()
            && let Some(keep_alive) = &mut self.network.link_mut(at, peer).endpoint_mut(channel).keep_alive
        {
            keep_alive.last_traffic = self.now;
        }
    }

    /// Probes a connection that has been idle for its keepalive period. An answered probe counts as traffic.
    pub(crate) fn probe(
        &mut self,
        at: NodeId,
        peer: NodeId,
        channel: u8,
        observer: &mut dyn Observer<P>,
    ) -> Result<(), NoEffect> {
        let link = self.network.link(at, peer);
        let (Some(keep_alive), ConnectionState::Open(incarnation)) =
            (link.keep_alive(channel), link.connection_state(channel))
        else {
            return Err(NoEffect(text!("the connection is closed")));
        };
        let KeepAlive { after, last_traffic, cause, .. } = keep_alive;
        self.cause = cause;
        if self.now < last_traffic + after {
            self.schedule_probe(at, peer, channel, after, last_traffic);
        } else if link.faults.cut || self.are_acks_blocked(at, peer, channel) {
            self.disconnect(at, peer, channel, DisconnectReason::TimedOut, observer);
        } else {
            if ![ConnectionState::Open(incarnation), ConnectionState::Opening(incarnation)]
                .contains(&self.network.connection_state(peer, at, channel))
            {
                self.send_control(peer, at, channel, incarnation, Payload::Reset);
            }
            self.schedule_probe(at, peer, channel, after, self.now);
        }
        Ok(())
    }

    fn schedule_probe(&mut self, at: NodeId, peer: NodeId, channel: u8, after: Span, last_traffic: Time) {
        self.cancel_keep_alive(at, peer, channel);
        let probe_at = last_traffic + after;
        let keep_alive = KeepAlive { after, last_traffic, probe_at, cause: self.cause };
        self.network.link_mut(at, peer).endpoint_mut(channel).keep_alive = Some(keep_alive);
        self.queue.insert(probe_key(probe_at, at, peer, channel));
    }
}

fn probe_key(time: Time, at: NodeId, peer: NodeId, channel: u8) -> EventKey {
    EventKey::new(time, EventRank::KeepAliveProbe, at, peer, u32::from(channel))
}
