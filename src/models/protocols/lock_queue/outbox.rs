//! Persist-before-send ordering: items are released in order, each once the records written before it are durable.

use std::collections::VecDeque;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Outbox<T> {
    /// The numbers of the last written and the last durable record since boot.
    written: u64,
    durable: u64,
    waiting: VecDeque<(u64, T)>,
}

impl<T> Default for Outbox<T> {
    fn default() -> Self {
        Outbox { written: 0, durable: 0, waiting: VecDeque::new() }
    }
}

impl<T> Outbox<T> {
    /// Notes a written record. Items pushed from now on wait for it.
    pub fn on_write(&mut self, record: u64) {
        self.written = record;
    }

    pub fn push(&mut self, item: T) {
        self.waiting.push_back((self.written, item));
    }

    pub fn on_durable(&mut self, upto: u64) {
        self.durable = self.durable.max(upto);
    }

    /// Removes and returns the oldest item if its record is durable.
    pub fn pop_ready(&mut self) -> Option<T> {
        let durable = self.durable;
        self.waiting.pop_front_if(|(record, _)| *record <= durable).map(|(_, item)| item)
    }
}
