//! Timers. They run on their node's monotonic clock and are rescheduled when its rate changes.

use text::text;

use super::event::Event;
use super::host::PendingTimer;
use super::id::NodeId;
use super::protocol::Protocol;
use super::queue::{EventKey, EventRank};
use super::time::Span;
use super::trace::{Observer, TraceEvent};
use super::world::{NoEffect, World};

impl<P: Protocol> World<P> {
    pub(super) fn set_timer(&mut self, id: NodeId, timer: P::Timer, after: Span) {
        let (now, cause) = (self.now, self.cause);
        let host = self.hosts.get_mut(id);
        host.discard_buffered_timer(&timer);
        let deadline = host.clock.monotonic(now) + after;
        let span = host.clock.world_span(after);
        let fires_at = now + span;
        host.timers_set += 1;
        let key = EventKey::new(fires_at, EventRank::Fire, id, id, host.timers_set);
        let pending = PendingTimer { fires_at, span, deadline, key, sequence: host.timers_set, cause };
        if let Some(old) = host.timers.insert(timer, pending) {
            self.queue.remove(old.key);
        }
        self.queue.insert(key);
    }

    pub(super) fn cancel_timer(&mut self, id: NodeId, timer: &P::Timer) {
        let host = self.host_mut(id);
        host.discard_buffered_timer(timer);
        if let Some(old) = host.timers.remove(timer) {
            self.queue.remove(old.key);
        }
    }

    pub(super) fn fire_timer(
        &mut self,
        node: NodeId,
        timer: P::Timer,
        observer: &mut dyn Observer<P>,
    ) -> Result<(), NoEffect> {
        let Some(pending) = self.host_mut(node).timers.remove(&timer) else {
            return Err(NoEffect(text!("that timer is not set")));
        };
        self.queue.remove(pending.key);
        self.cause = pending.cause;
        self.cause = self.record(node, TraceEvent::TimerFired { timer: &timer }, observer);
        self.dispatch(node, Event::Timer(timer), observer);
        Ok(())
    }

    /// Changes the rate of a node's clock and reschedules its timers.
    pub(super) fn skew_clock(&mut self, id: NodeId, ppm: i32) {
        let now = self.now;
        let host = self.hosts.get_mut(id);
        let old = host.clock;
        host.clock.set_skew(now, ppm);
        let monotonic_now = host.clock.monotonic(now);
        for (_, pending) in host.timers.iter_mut() {
            self.queue.remove(pending.key);
            pending.span = host.clock.world_span(old.local_span(pending.span));
            pending.fires_at = now + host.clock.world_span(pending.deadline.since(monotonic_now));
            pending.key = EventKey::new(pending.fires_at, EventRank::Fire, id, id, pending.sequence);
            self.queue.insert(pending.key);
        }
    }
}
