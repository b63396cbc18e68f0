//! An append-only log that is cheap to clone.
//!
//! A run keeps many copies of a world. Cloning a log copies one pointer per chunk, and the next push copies at most
//! one chunk. Indexes start at 1 by default and are stable across compaction.

use std::collections::VecDeque;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use text::{Inspect, Inspected};

const CHUNK_LEN: usize = 64;

/// A log stored in copy-on-write chunks. Equality and hashing ignore the chunk boundaries.
#[derive(Clone)]
pub struct ChunkedLog<T> {
    /// The index of the first entry of the first chunk. Every chunk but the last is full.
    origin: u64,
    /// The index of the first entry that is not compacted.
    first: u64,
    /// The index of the next entry to be pushed.
    next: u64,
    chunks: VecDeque<Arc<Vec<T>>>,
}

impl<T> Default for ChunkedLog<T> {
    fn default() -> Self {
        ChunkedLog::starting_at(1)
    }
}

impl<T> ChunkedLog<T> {
    /// Creates an empty log whose first entry will have index `first`.
    pub fn starting_at(first: u64) -> ChunkedLog<T> {
        ChunkedLog { origin: first, first, next: first, chunks: VecDeque::new() }
    }

    /// Returns the number of entries that are not compacted.
    #[inline]
    pub fn len(&self) -> u64 {
        self.next - self.first
    }

    #[inline]
    pub fn is_empty(&self) -> bool {
        self.next == self.first
    }

    /// Returns the index of the first entry, or the next index if the log is empty.
    #[inline]
    pub fn first_index(&self) -> u64 {
        self.first
    }

    /// Returns the index of the next entry to be pushed.
    #[inline]
    pub fn next_index(&self) -> u64 {
        self.next
    }

    #[inline]
    pub fn get(&self, index: u64) -> Option<&T> {
        if index < self.first || index >= self.next {
            return None;
        }
        let offset = (index - self.origin) as usize;
        self.chunks.get(offset / CHUNK_LEN)?.get(offset % CHUNK_LEN)
    }

    #[inline]
    pub fn last(&self) -> Option<&T> {
        if self.is_empty() { None } else { self.chunks.back()?.last() }
    }

    /// Iterates over the entries from `index` on, with their indexes.
    pub fn iter_from(&self, index: u64) -> impl Iterator<Item = (u64, &T)> {
        (index.max(self.first)..self.next).filter_map(|index| Some((index, self.get(index)?)))
    }

    pub fn iter(&self) -> impl Iterator<Item = (u64, &T)> {
        self.iter_from(self.first)
    }

    /// Discards the entries up to and including `index`. The others keep their indexes.
    pub fn compact_through(&mut self, index: u64) {
        self.first = self.first.max(index.saturating_add(1).min(self.next));
        while self.first - self.origin >= CHUNK_LEN as u64 && self.chunks.pop_front().is_some() {
            self.origin += CHUNK_LEN as u64;
        }
    }
}

impl<T: Clone> ChunkedLog<T> {
    /// Appends an entry and returns its index.
    pub fn push(&mut self, entry: T) -> u64 {
        match self.chunks.back_mut().filter(|chunk| chunk.len() < CHUNK_LEN) {
            Some(chunk) => Arc::make_mut(chunk).push(entry),
            None => {
                // A short log stays small, because the model checker keeps many.
                let mut chunk = Vec::with_capacity(if self.chunks.is_empty() { 1 } else { CHUNK_LEN });
                chunk.push(entry);
                self.chunks.push_back(Arc::new(chunk));
            }
        }
        self.next += 1;
        self.next - 1
    }

    /// Removes the entries after `index`.
    pub fn truncate_after(&mut self, index: u64) {
        let next = index.saturating_add(1).max(self.first);
        if next >= self.next {
            return;
        }
        self.next = next;
        let kept = (next - self.origin) as usize;
        self.chunks.truncate(kept.div_ceil(CHUNK_LEN));
        if let Some(last) = self.chunks.back_mut().filter(|_| !kept.is_multiple_of(CHUNK_LEN)) {
            Arc::make_mut(last).truncate(kept % CHUNK_LEN);
        }
    }
}

impl<T: PartialEq> PartialEq for ChunkedLog<T> {
    fn eq(&self, other: &Self) -> bool {
        self.first == other.first && self.next == other.next && self.iter().eq(other.iter())
    }
}

impl<T: Eq> Eq for ChunkedLog<T> {}

impl<T: Hash> Hash for ChunkedLog<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.first, self.next).hash(state);
        self.iter().for_each(|(_, entry)| entry.hash(state));
    }
}

impl<T: fmt::Debug> fmt::Debug for ChunkedLog<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

impl<T: Inspect> Inspect for ChunkedLog<T> {
    fn inspect(&self) -> Inspected {
        Inspected::list(self.iter())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log(first: u64, entries: impl IntoIterator<Item = u64>) -> ChunkedLog<u64> {
        let mut log = ChunkedLog::starting_at(first);
        for entry in entries {
            log.push(entry);
        }
        log
    }

    #[test]
    fn indexes_start_at_the_first_index() {
        for (first, count) in [(1, 0), (1, 1), (1, 64), (1, 65), (500, 200)] {
            let log = log(first, first..first + count);
            assert_eq!((log.len(), log.first_index(), log.next_index()), (count, first, first + count));
            assert!((first..first + count).all(|i| log.get(i) == Some(&i)));
            assert_eq!((log.get(first.wrapping_sub(1)), log.get(first + count)), (None, None));
            assert_eq!(log.last().copied(), (count > 0).then(|| first + count - 1));
        }
    }

    /// Compares with a plain vector for every pair of compaction and truncation points, followed by a push.
    #[test]
    fn compaction_and_truncation_preserve_indexes() {
        for compacted in [0, 1, 63, 64, 65, 130, 200] {
            for cut in [0, 1, 62, 63, 64, 65, 127, 128, 129, 150, 199, 300] {
                let mut log = log(1, 1..=200);
                log.compact_through(compacted);
                log.truncate_after(cut);
                let pushed = log.push(7);
                let mut kept: Vec<(u64, u64)> = (compacted + 1..=cut.min(200)).map(|i| (i, i)).collect();
                let expected = cut.min(200).max(compacted) + 1;
                kept.push((expected, 7));
                assert_eq!(pushed, expected, "forgotten {compacted}, cut {cut}");
                assert_eq!(log.iter().map(|(i, e)| (i, *e)).collect::<Vec<_>>(), kept);
            }
        }
    }

    #[test]
    fn equality_ignores_chunk_boundaries() {
        let whole = log(101, 101..=200);
        let mut shortened = log(1, 1..=200);
        shortened.compact_through(100);
        assert_eq!(whole, shortened);
        shortened.truncate_after(199);
        assert_ne!(whole, shortened);
    }

    #[test]
    fn a_clone_shares_unchanged_chunks() {
        let mut log = log(1, 1..=200);
        let copy = log.clone();
        log.truncate_after(150);
        log.push(7);
        assert_eq!(copy.iter().count(), 200);
        assert!(Arc::ptr_eq(&log.chunks[0], &copy.chunks[0]) && Arc::ptr_eq(&log.chunks[1], &copy.chunks[1]));
    }
}
