//! Connections that die without notice, and the TCP keepalive that detects them.

use text::text;

use crate::action::Due;
use crate::event::Loss;
use crate::id::NodeId;
use crate::network::{End, KeepAlive, Load};
use crate::observer::Observer;
use crate::protocol::Protocol;
use crate::queue::{Key, Rank};
use crate::time::{Span, Time};
use crate::world::{NoEffect, World};

/// The shortest keepalive period. Zero would probe for ever at one instant.
const MIN_KEEP_ALIVE: Span = Span::millis(1);

impl<P: Protocol> World<P> {
    /// Drops all further packets of the connections that are open at either end, including FIN and RESET.
    pub(crate) fn forget(&mut self, a: NodeId, b: NodeId) {
        let channels: Vec<_> = self.network.channels(a, b).collect();
        for (channel, here, there) in channels {
            let Some(incarnation) = here.open_incarnation().max(there.open_incarnation()) else { continue };
            for (from, to) in [(a, b), (b, a)] {
                let half = self.network.direction_mut(from, to).half(channel);
                half.forgotten = half.forgotten.max(incarnation);
                self.watch(from, to, channel);
            }
        }
    }

    /// Turns keepalive on or changes its period. Does nothing unless this end is open.
    pub(crate) fn keep_alive(&mut self, at: NodeId, peer: NodeId, channel: u8, after: Span) {
        let is_known = usize::from(peer.0) < self.slots.len();
        if is_known && matches!(self.network.end(at, peer, channel), End::Open(_)) && self.has_heard(at, peer, channel)
        {
            self.schedule_probe(at, peer, channel, after.max(MIN_KEEP_ALIVE), self.now);
        }
    }

    pub(super) fn cancel_keep_alive(&mut self, at: NodeId, peer: NodeId, channel: u8) {
        if let Some(keep_alive) = self.network.direction_mut(at, peer).half(channel).keep_alive.take() {
            self.queue.remove(probe_key(keep_alive.probe_at, at, peer, channel));
        }
    }

    /// Records that an end got a packet or an acknowledgement, which postpones its next probe.
    pub(super) fn record_traffic(&mut self, at: NodeId, peer: NodeId, channel: u8) {
        if self.network.direction(at, peer).keep_alive(channel).is_some()
            && let Some(keep_alive) = &mut self.network.direction_mut(at, peer).half(channel).keep_alive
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
        observer: &mut impl Observer<P>,
    ) -> Result<(), NoEffect> {
        let direction = self.network.direction(at, peer);
        let (Some(keep_alive), End::Open(incarnation)) = (direction.keep_alive(channel), direction.end(channel)) else {
            return Err(NoEffect(text!("the connection is closed")));
        };
        let KeepAlive { after, last_traffic, cause, .. } = keep_alive;
        self.cause = cause;
        if self.now < last_traffic + after {
            self.schedule_probe(at, peer, channel, after, last_traffic);
        } else if direction.faults.cut || self.is_deaf(at, peer, channel) {
            self.lose(at, peer, channel, Loss::TimedOut, observer);
        } else {
            if ![End::Open(incarnation), End::Opening(incarnation)].contains(&self.network.end(peer, at, channel)) {
                self.signal(peer, at, channel, incarnation, Load::Reset);
            }
            self.schedule_probe(at, peer, channel, after, self.now);
        }
        Ok(())
    }

    fn schedule_probe(&mut self, at: NodeId, peer: NodeId, channel: u8, after: Span, last_traffic: Time) {
        self.cancel_keep_alive(at, peer, channel);
        let probe_at = last_traffic + after;
        let keep_alive = KeepAlive { after, last_traffic, probe_at, cause: self.cause };
        self.network.direction_mut(at, peer).half(channel).keep_alive = Some(keep_alive);
        self.queue.insert(probe_key(probe_at, at, peer, channel), Due::Probe { node: at, peer, channel });
    }
}

fn probe_key(time: Time, at: NodeId, peer: NodeId, channel: u8) -> Key {
    Key::new(time, Rank::Probe, at, peer, u32::from(channel))
}
