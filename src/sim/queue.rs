//! The event queue. Simultaneous events are ordered by content, not by a global counter, so that an extra event does
//! not reorder the others.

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
    events: SortedBlocks<QueuedEvent<P>>,
    /// Set by the model checker, which applies all events manually and needs no order.
    is_disabled: bool,
}

impl<P: Protocol> Default for EventQueue<P> {
    fn default() -> Self {
        EventQueue { events: SortedBlocks::new(), is_disabled: false }
    }
}

impl<P: Protocol> EventQueue<P> {
    pub fn insert(&mut self, key: EventKey, event: QueuedEvent<P>) {
        if !self.is_disabled {
            self.events.insert(key, event);
        }
    }

    pub fn disable(&mut self) {
        self.events = SortedBlocks::new();
        self.is_disabled = true;
    }

    /// Removes an event. A key before the head of the queue was already popped, so the lookup is skipped.
    #[inline]
    pub fn remove(&mut self, key: EventKey) {
        if self.events.first_key().is_some_and(|first| first <= key) {
            self.events.remove(key);
        }
    }

    #[inline]
    pub fn next_time(&self) -> Option<Time> {
        self.events.first_key().map(EventKey::time)
    }

    #[inline]
    pub fn pop(&mut self) -> Option<(Time, QueuedEvent<P>)> {
        self.events.pop_first().map(|(key, event)| (key.time(), event))
    }
}

const MAX_BLOCK_LEN: usize = 128;

/// A sorted map for the queue's access pattern: most events are inserted near the head, and all leave from there. It is
/// one descending list, split into blocks so that an insertion moves a bounded number of entries.
#[derive(Clone, Debug)]
struct SortedBlocks<T> {
    /// The block with the earliest keys. It is empty only if the map is.
    head: Vec<(EventKey, T)>,
    /// The other blocks, latest first. None is empty.
    later: Vec<Vec<(EventKey, T)>>,
}

impl<T> SortedBlocks<T> {
    fn new() -> Self {
        SortedBlocks { head: Vec::new(), later: Vec::new() }
    }

    #[inline]
    fn first_key(&self) -> Option<EventKey> {
        self.head.last().map(|(key, _)| *key)
    }

    /// The index in `later` of the block that a key belongs to, or the length of `later` for the head.
    #[inline]
    fn block_of(&self, key: EventKey) -> usize {
        self.later.partition_point(|block| block.last().is_some_and(|(earliest, _)| *earliest > key))
    }

    /// Replaces the value of an existing key.
    fn insert(&mut self, key: EventKey, value: T) {
        let index = self.block_of(key);
        let block = self.later.get_mut(index).unwrap_or(&mut self.head);
        match block.binary_search_by(|(other, _)| key.cmp(other)) {
            Ok(position) => block[position].1 = value,
            Err(position) => block.insert(position, (key, value)),
        }
        if block.len() > MAX_BLOCK_LEN {
            let latest = block.drain(..MAX_BLOCK_LEN / 2).collect();
            self.later.insert(index, latest);
        }
    }

    fn remove(&mut self, key: EventKey) {
        let index = self.block_of(key);
        let block = self.later.get_mut(index).unwrap_or(&mut self.head);
        if let Ok(position) = block.binary_search_by(|(other, _)| key.cmp(other)) {
            block.remove(position);
        }
        if self.later.get(index).is_some_and(Vec::is_empty) {
            self.later.remove(index);
        }
        self.refill_head();
    }

    #[inline]
    fn pop_first(&mut self) -> Option<(EventKey, T)> {
        let first = self.head.pop();
        self.refill_head();
        first
    }

    #[inline]
    fn refill_head(&mut self) {
        if self.head.is_empty()
            && let Some(block) = self.later.pop()
        {
            self.head = block;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::rng::Rng;

    #[test]
    fn sorted_blocks_behave_like_a_btree_map() {
        for seed in 0..8 {
            let (mut rng, mut blocks, mut map) = (Rng::new(seed), SortedBlocks::new(), BTreeMap::new());
            // The map grows to many blocks, and then shrinks by removals or by pops.
            for (insert_percent, pop_percent) in [(80, 50), (5, seed * 14), (60, 50)] {
                for value in 0..3_000 {
                    let key = EventKey(rng.below(1_500).into());
                    if rng.chance(insert_percent) {
                        blocks.insert(key, value);
                        map.insert(key, value);
                    } else if rng.chance(pop_percent) {
                        assert_eq!(blocks.pop_first(), map.pop_first());
                    } else {
                        let key = map.range(key..).next().filter(|_| rng.chance(80)).map_or(key, |(key, _)| *key);
                        blocks.remove(key);
                        map.remove(&key);
                    }
                    assert_eq!(blocks.first_key(), map.keys().next().copied());
                }
            }
            assert!(std::iter::from_fn(|| blocks.pop_first()).eq(map));
        }
    }
}
