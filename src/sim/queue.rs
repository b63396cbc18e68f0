//! The event queue. Simultaneous events are ordered by content, not by a global counter, so that an extra event does
//! not reorder the others.

use std::collections::BTreeMap;

use super::action::QueuedEvent;
use super::id::NodeId;
use super::protocol::Protocol;
use super::time::Time;

/// Orders events by time, rank, receiver, sender and ordinal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct EventKey(u128);

/// The order of event kinds within one microsecond.
#[derive(Clone, Copy, Debug)]
pub enum EventRank {
    Persist = 0,
    Arrive = 1,
    Fire = 2,
    TransportTimeout = 3,
    KeepAliveProbe = 4,
}

impl EventKey {
    #[inline]
    pub fn new(time: Time, rank: EventRank, receiver: NodeId, sender: NodeId, ordinal: u32) -> EventKey {
        let order =
            (rank as u128) << 60 | u128::from(receiver.0) << 46 | u128::from(sender.0) << 32 | u128::from(ordinal);
        EventKey(u128::from(time.0) << 64 | order)
    }

    #[inline]
    pub fn time(self) -> Time {
        Time((self.0 >> 64) as u64)
    }
}

#[derive(Clone, Debug)]
pub struct EventQueue<P: Protocol> {
    events: BTreeMap<EventKey, QueuedEvent<P>>,
    /// Set by the model checker, which applies all events manually and needs no order.
    is_disabled: bool,
}

impl<P: Protocol> Default for EventQueue<P> {
    fn default() -> Self {
        EventQueue { events: BTreeMap::new(), is_disabled: false }
    }
}

impl<P: Protocol> EventQueue<P> {
    pub fn insert(&mut self, key: EventKey, event: QueuedEvent<P>) {
        if !self.is_disabled {
            self.events.insert(key, event);
        }
    }

    pub fn disable(&mut self) {
        self.events.clear();
        self.is_disabled = true;
    }

    /// Removes an event. A key before the head of the queue was already popped, so the lookup is skipped.
    pub fn remove(&mut self, key: EventKey) {
        if self.events.first_key_value().is_some_and(|(next_time, _)| *next_time <= key) {
            self.events.remove(&key);
        }
    }

    pub fn next_time(&self) -> Option<Time> {
        self.events.first_key_value().map(|(key, _)| key.time())
    }

    pub fn pop(&mut self) -> Option<(Time, QueuedEvent<P>)> {
        self.events.pop_first().map(|(key, event)| (key.time(), event))
    }
}
