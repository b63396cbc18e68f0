//! The event queue. Simultaneous events are ordered by content, not by a global counter, so that an extra event does
//! not reorder the others.

use super::id::NodeId;
use super::time::Time;

/// Identifies an event, and orders events by time, rank, receiver, sender and ordinal. The ordinal is the packet number,
/// the sequence number of the timer, the file or the channel.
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
    Start = 5,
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

    /// Returns the rank, the receiver, the sender and the ordinal.
    #[inline]
    pub fn parts(self) -> (EventRank, NodeId, NodeId, u32) {
        let order = self.0 as u64;
        let node = |shift: u32| NodeId((order >> shift) as u16 & 0x3fff);
        let rank = match order >> 60 {
            0 => EventRank::Persist,
            1 => EventRank::Arrive,
            2 => EventRank::Fire,
            3 => EventRank::TransportTimeout,
            4 => EventRank::KeepAliveProbe,
            _ => EventRank::Start,
        };
        (rank, node(46), node(32), order as u32)
    }
}

#[derive(Clone, Debug, Default)]
pub struct EventQueue {
    events: SortedBlocks,
    /// Set by the model checker, which applies all events manually and needs no order.
    is_disabled: bool,
}

impl EventQueue {
    #[inline]
    pub fn insert(&mut self, key: EventKey) {
        if !self.is_disabled {
            self.events.insert(key);
        }
    }

    pub fn disable(&mut self) {
        *self = EventQueue { events: SortedBlocks::default(), is_disabled: true };
    }

    /// Removes an event. A key before the head of the queue was already popped, so the lookup is skipped.
    #[inline]
    pub fn remove(&mut self, key: EventKey) {
        if self.events.first().is_some_and(|first| first <= key) {
            self.events.remove(key);
        }
    }

    #[inline]
    pub fn next_time(&self) -> Option<Time> {
        self.events.first().map(EventKey::time)
    }

    #[inline]
    pub fn pop(&mut self) -> Option<EventKey> {
        self.events.pop_first()
    }
}

const MAX_BLOCK_LEN: usize = 128;

/// A sorted set for the queue's access pattern: most events are inserted near the head, and all leave from there. It is
/// one descending list, split into blocks so that an insertion moves a bounded number of entries.
#[derive(Clone, Debug, Default)]
struct SortedBlocks {
    /// The block with the earliest keys. It is empty only if the set is.
    head: Vec<EventKey>,
    /// The other blocks, latest first. None is empty.
    later: Vec<Vec<EventKey>>,
}

impl SortedBlocks {
    #[inline]
    fn first(&self) -> Option<EventKey> {
        self.head.last().copied()
    }

    /// The index in `later` of the block that a key belongs to, or the length of `later` for the head.
    #[inline]
    fn block_of(&self, key: EventKey) -> usize {
        self.later.partition_point(|block| block.last().is_some_and(|earliest| *earliest > key))
    }

    fn insert(&mut self, key: EventKey) {
        let index = self.block_of(key);
        let block = self.later.get_mut(index).unwrap_or(&mut self.head);
        let position = block.partition_point(|other| *other > key);
        if block.get(position) != Some(&key) {
            block.insert(position, key);
        }
        if block.len() > MAX_BLOCK_LEN {
            let latest = block.drain(..MAX_BLOCK_LEN / 2).collect();
            self.later.insert(index, latest);
        }
    }

    fn remove(&mut self, key: EventKey) {
        let index = self.block_of(key);
        let block = self.later.get_mut(index).unwrap_or(&mut self.head);
        let position = block.partition_point(|other| *other > key);
        if block.get(position) == Some(&key) {
            block.remove(position);
        }
        if self.later.get(index).is_some_and(Vec::is_empty) {
            self.later.remove(index);
        }
        self.refill_head();
    }

    #[inline]
    fn pop_first(&mut self) -> Option<EventKey> {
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
    use std::collections::BTreeSet;

    use super::*;
    use crate::rng::Rng;

    #[test]
    fn sorted_blocks_behave_like_a_btree_set() {
        for seed in 0..8 {
            let (mut rng, mut blocks, mut set) = (Rng::new(seed), SortedBlocks::default(), BTreeSet::new());
            // The set grows to many blocks, and then shrinks by removals or by pops.
            for (insert_percent, pop_percent) in [(80, 50), (5, seed * 14), (60, 50)] {
                for _ in 0..3_000 {
                    let key = EventKey(rng.below(1_500).into());
                    if rng.chance(insert_percent) {
                        blocks.insert(key);
                        set.insert(key);
                    } else if rng.chance(pop_percent) {
                        assert_eq!(blocks.pop_first(), set.pop_first());
                    } else {
                        let key = set.range(key..).next().filter(|_| rng.chance(80)).map_or(key, |key| *key);
                        blocks.remove(key);
                        set.remove(&key);
                    }
                    assert_eq!(blocks.first(), set.first().copied());
                }
            }
            assert!(std::iter::from_fn(|| blocks.pop_first()).eq(set));
        }
    }
}
