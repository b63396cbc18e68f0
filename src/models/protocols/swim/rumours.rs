//! The broadcast queue (memberlist's `TransmitLimitedQueue`). The least transmitted broadcasts are sent first.

use std::cmp::Reverse;

use super::message::Rumour;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct QueuedRumour {
    rumour: Rumour,
    transmits: u32,
    /// The insertion order.
    number: u32,
}

impl QueuedRumour {
    fn sort_key(&self) -> (u8, u32, Reverse<u32>, Reverse<u32>) {
        (self.rumour.priority(), self.transmits, Reverse(self.rumour.size()), Reverse(self.number))
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct RumourQueue {
    /// Sorted by send priority.
    queued: Vec<QueuedRumour>,
    last_number: u32,
}

/// A lower bound on the size of a broadcast.
const MIN_RUMOUR_BYTES: u32 = 32;

impl RumourQueue {
    pub fn is_empty(&self) -> bool {
        self.queued.is_empty()
    }

    pub fn len(&self) -> u32 {
        self.queued.len() as u32
    }

    pub fn contains(&self, rumour: &Rumour) -> bool {
        self.queued.iter().any(|queued| queued.rumour == *rumour)
    }

    pub fn iter(&self) -> impl Iterator<Item = &Rumour> {
        self.queued.iter().map(|queued| &queued.rumour)
    }

    pub fn enqueue(&mut self, rumour: Rumour) {
        if let Some(subject) = rumour.subject() {
            self.queued.retain(|older| older.rumour.subject() != Some(subject));
        }
        self.last_number += 1;
        self.insert(QueuedRumour { rumour, transmits: 0, number: self.last_number });
    }

    fn insert(&mut self, queued: QueuedRumour) {
        let index = self.queued.partition_point(|other| other.sort_key() < queued.sort_key());
        self.queued.insert(index, queued);
    }

    /// Returns the broadcasts that fit into `budget` bytes. `is_last` gets each one's transmit count and decides
    /// whether it leaves the queue.
    pub fn take(&mut self, mut budget: u32, mut is_last: impl FnMut(u32) -> bool) -> Vec<Rumour> {
        let (mut taken, mut requeued) = (Vec::new(), Vec::new());
        let mut index = 0;
        while index < self.queued.len() && budget > MIN_RUMOUR_BYTES {
            let size = self.queued[index].rumour.size();
            if size > budget {
                index += 1;
                continue;
            }
            budget -= size;
            let mut queued = self.queued.remove(index);
            taken.push(queued.rumour);
            queued.transmits += 1;
            if !is_last(queued.transmits) {
                requeued.push(queued);
            }
        }
        requeued.into_iter().for_each(|queued| self.insert(queued));
        taken
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::NodeId;

    fn alive(id: u16, incarnation: u32) -> Rumour {
        Rumour::Alive { about: NodeId(id), incarnation }
    }

    #[test]
    fn least_transmitted_goes_first_until_the_limit() {
        let mut rumours = RumourQueue::default();
        rumours.enqueue(alive(1, 1));
        rumours.enqueue(alive(2, 1));
        let one = alive(1, 1).size();
        assert_eq!(rumours.take(one, |transmits| transmits >= 2), [alive(2, 1)], "the newest of the untransmitted");
        assert_eq!(rumours.take(one, |transmits| transmits >= 2), [alive(1, 1)]);
        assert_eq!(rumours.take(2 * one, |transmits| transmits >= 2), [alive(2, 1), alive(1, 1)]);
        assert!(rumours.is_empty());
    }

    #[test]
    fn newer_broadcast_invalidates_older() {
        let mut rumours = RumourQueue::default();
        rumours.enqueue(alive(1, 1));
        rumours.enqueue(Rumour::Suspect { about: NodeId(1), incarnation: 1, from: NodeId(2) });
        rumours.enqueue(Rumour::LeaveIntent { about: NodeId(1), time: 3 });
        assert_eq!(rumours.len(), 2);
        let transmits = rumours.take(1_000, |_| true);
        assert!(transmits[0].is_failure() && transmits[1].subject().is_none());
    }
}
