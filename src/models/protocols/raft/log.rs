//! The replicated log. Indexes start at 1, and a prefix that a snapshot covers may be compacted.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use sim::ChunkedLog;
use sim::NodeId;
use sim::fingerprint::hash_of;
use text::{Inspect, Inspected};

use super::machine::{KeyValue, Machine};
use super::members::{Change, Members};

/// The term and index of an entry (`entryID`). Ordering the last entries of two logs tells which log is more up to
/// date (§5.4.1).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct EntryId {
    pub term: u32,
    pub index: u64,
}

impl Inspect for EntryId {
    fn inspect(&self) -> Inspected {
        Inspected::record("Entry", &[("term", &self.term), ("index", &self.index)])
    }
}

impl fmt::Display for EntryId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.term, self.index)
    }
}

/// A proposed command, with the client and the request id for its response.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Request<M: Machine = KeyValue> {
    pub client: NodeId,
    pub xid: u64,
    pub command: Command<M>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Command<M: Machine = KeyValue> {
    Execute(M::Op),
    Change(Change),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Entry<M: Machine = KeyValue> {
    pub term: u32,
    /// `None` for a no-op entry, such as a new leader's first. All logs, disks and messages share one copy.
    pub request: Option<Arc<Request<M>>>,
}

/// The state machine and the configuration after all entries up to `last_included` (§7).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Snapshot<M: Machine = KeyValue> {
    #[inspect(name = "place")]
    pub last_included: EntryId,
    #[inspect(name = "prefix")]
    pub prefix_hash: u64,
    pub members: Members,
    pub state: M,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct HashedEntry<M: Machine> {
    entry: Entry<M>,
    prefix_hash: u64,
}

/// Each entry is stored with a hash of the log up to it, so that invariants can compare logs in constant time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Log<M: Machine = KeyValue> {
    entries: ChunkedLog<HashedEntry<M>>,
    /// The last compacted entry.
    base: EntryId,
    prefix_hash: u64,
    /// Copies of the last entry's term and prefix hash, which are read after every event.
    last_term: u32,
    last_hash: u64,
}

impl<M: Machine> Hash for Log<M> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (&self.entries, self.base, self.prefix_hash).hash(state);
    }
}

impl<M: Machine> Log<M> {
    /// An empty log that continues a snapshot.
    pub fn starting_after(base: EntryId, prefix_hash: u64) -> Log<M> {
        let entries = ChunkedLog::starting_at(base.index + 1);
        Log { entries, base, prefix_hash, last_term: base.term, last_hash: prefix_hash }
    }

    /// The last compacted entry; zero if nothing was compacted.
    #[inline]
    pub fn base(&self) -> EntryId {
        self.base
    }

    /// The last entry, or the base if the log is empty.
    #[inline]
    pub fn last(&self) -> EntryId {
        EntryId { term: self.last_term, index: self.last_index() }
    }

    /// The index of [`Log::last`].
    #[inline]
    pub fn last_index(&self) -> u64 {
        self.entries.next_index() - 1
    }

    #[inline]
    pub fn get(&self, index: u64) -> Option<&Entry<M>> {
        self.entries.get(index).map(|hashed| &hashed.entry)
    }

    pub fn iter_from(&self, index: u64) -> impl Iterator<Item = (u64, &Entry<M>)> {
        self.entries.iter_from(index).map(|(index, hashed)| (index, &hashed.entry))
    }

    /// `None` if the index is before the base or after the last entry.
    #[inline]
    pub fn term_at(&self, index: u64) -> Option<u32> {
        if index == self.last_index() {
            Some(self.last_term)
        } else if index == self.base.index {
            Some(self.base.term)
        } else {
            self.get(index).map(|entry| entry.term)
        }
    }

    #[inline]
    pub fn contains(&self, id: EntryId) -> bool {
        self.term_at(id.index) == Some(id.term)
    }

    /// The hash of all entries up to and including `index`. `None` if the index is before the base or after the end.
    #[inline]
    pub fn prefix_hash(&self, index: u64) -> Option<u64> {
        if index == self.last_index() {
            Some(self.last_hash)
        } else if index == self.base.index {
            Some(self.prefix_hash)
        } else {
            self.entries.get(index).map(|hashed| hashed.prefix_hash)
        }
    }

    /// The hash of all entries, including the compacted ones.
    #[inline]
    pub fn last_hash(&self) -> u64 {
        self.last_hash
    }

    /// Appends an entry and returns its index.
    pub fn push(&mut self, entry: Entry<M>) -> u64 {
        (self.last_term, self.last_hash) = (entry.term, hash_of(&(self.last_hash, &entry)));
        self.entries.push(HashedEntry { entry, prefix_hash: self.last_hash })
    }

    pub fn truncate_after(&mut self, index: u64) {
        let index = index.max(self.base.index);
        if let (Some(term), Some(prefix_hash)) = (self.term_at(index), self.prefix_hash(index)) {
            (self.last_term, self.last_hash) = (term, prefix_hash);
            self.entries.truncate_after(index);
        }
    }

    /// Discards the entries up to and including `index`. Does nothing if the log does not have that index.
    pub fn compact(&mut self, index: u64) {
        if let (Some(term), Some(prefix_hash)) = (self.term_at(index), self.prefix_hash(index)) {
            self.base = EntryId { term, index };
            self.prefix_hash = prefix_hash;
            self.entries.compact_through(index);
        }
    }

    /// The last entry at or before `index` whose term is at most `term`: the best guess at where another log matches
    /// this one (`raftLog.findConflictByTerm`). The returned term is zero if this log does not know it.
    pub fn find_conflict_by_term(&self, index: u64, term: u32) -> EntryId {
        for index in (1..=index).rev() {
            match self.term_at(index) {
                None => return EntryId { term: 0, index },
                Some(own) if own <= term => return EntryId { term: own, index },
                Some(_) => {}
            }
        }
        EntryId::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log_of(terms: &[u32]) -> Log {
        let mut log = Log::default();
        for &term in terms {
            log.push(Entry { term, request: None });
        }
        log
    }

    #[test]
    fn find_conflict_by_term_skips_whole_terms() {
        // The examples in the comments of `stepLeader`.
        assert_eq!(log_of(&[1, 3, 3, 3, 5, 5, 5, 5, 5]).find_conflict_by_term(6, 2), EntryId { term: 1, index: 1 });
        assert_eq!(log_of(&[1, 3, 3, 4, 4, 5, 5, 5, 6]).find_conflict_by_term(8, 3), EntryId { term: 3, index: 3 });
        assert_eq!(log_of(&[2, 2]).find_conflict_by_term(2, 1), EntryId::default());
    }

    #[test]
    fn a_higher_last_term_is_more_up_to_date_than_a_longer_log() {
        assert!(log_of(&[1, 2]).last() > log_of(&[1, 1, 1]).last());
        assert!(log_of(&[1, 1, 1]).last() > log_of(&[1, 1]).last());
    }

    #[test]
    fn a_truncated_log_equals_one_that_never_had_the_entries() {
        for kept in 0..=3 {
            let mut log = log_of(&[1, 2, 3]);
            log.truncate_after(kept as u64);
            assert_eq!(log, log_of(&[1, 2, 3][..kept]));
        }
    }

    #[test]
    fn equal_prefixes_have_equal_hashes() {
        let (one, mut other) = (log_of(&[1, 1, 2]), log_of(&[1, 1, 3]));
        assert_eq!(one.prefix_hash(2), other.prefix_hash(2));
        assert_ne!(one.prefix_hash(3), other.prefix_hash(3));
        other.compact(2);
        assert_eq!((other.prefix_hash(2), other.base().index), (one.prefix_hash(2), 2));
        other.truncate_after(0);
        assert_eq!(other.last().index, 2, "truncation stops at the base");
    }
}
