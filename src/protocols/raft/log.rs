//! The log: entries by number, each with the term in which a leader made it. Its beginning may be forgotten behind a snapshot.

use std::fmt;

use sim::ChunkedLog;
use sim::NodeId;
use sim::fingerprint::hash_of;
use text::{Inspect, Inspected};

use super::machine::{KeyValue, Machine};
use super::members::{Change, Members};

/// Where a log ends. Of two logs the one whose last entry is of the later term is more recent, and of the same term the longer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Place {
    pub term: u32,
    pub index: u64,
}

impl Inspect for Place {
    fn inspect(&self) -> Inspected {
        Inspected::record("Entry", &[("term", &self.term), ("index", &self.index)])
    }
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.term, self.index)
    }
}

/// What a client wants done, with where the answer goes.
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
    /// None is what a new leader begins with.
    pub request: Option<Request<M>>,
}

/// The machine after all entries up to a place.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Snapshot<M: Machine = KeyValue> {
    pub place: Place,
    pub prefix: u64,
    pub members: Members,
    pub state: M,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Kept<M: Machine> {
    entry: Entry<M>,
    prefix: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Log<M: Machine = KeyValue> {
    entries: ChunkedLog<Kept<M>>,
    /// What stands before the first entry that is still there.
    base: Place,
    prefix: u64,
}

impl<M: Machine> Log<M> {
    /// A log that begins behind a snapshot.
    pub fn after(base: Place, prefix: u64) -> Log<M> {
        Log { entries: ChunkedLog::starting_at(base.index + 1), base, prefix }
    }

    pub fn base(&self) -> Place {
        self.base
    }

    pub fn last(&self) -> Place {
        let last = self.entries.last();
        last.map_or(self.base, |kept| Place { term: kept.entry.term, index: self.entries.next_index() - 1 })
    }

    pub fn get(&self, index: u64) -> Option<&Entry<M>> {
        self.entries.get(index).map(|kept| &kept.entry)
    }

    pub fn iter_from(&self, index: u64) -> impl Iterator<Item = (u64, &Entry<M>)> {
        self.entries.iter_from(index).map(|(index, kept)| (index, &kept.entry))
    }

    pub fn term_at(&self, index: u64) -> Option<u32> {
        if index == self.base.index { Some(self.base.term) } else { self.get(index).map(|entry| entry.term) }
    }

    pub fn has(&self, place: Place) -> bool {
        self.term_at(place.index) == Some(place.term)
    }

    /// A fingerprint of all entries up to a number: equal for equal beginnings.
    pub fn prefix(&self, index: u64) -> Option<u64> {
        if index == self.base.index { Some(self.prefix) } else { self.entries.get(index).map(|kept| kept.prefix) }
    }

    pub fn push(&mut self, entry: Entry<M>) -> u64 {
        let before = self.entries.last().map_or(self.prefix, |kept| kept.prefix);
        let prefix = hash_of(&(before, &entry));
        self.entries.push(Kept { entry, prefix })
    }

    pub fn truncate_after(&mut self, index: u64) {
        self.entries.truncate_after(index.max(self.base.index));
    }

    pub fn forget_upto(&mut self, index: u64) {
        if let (Some(term), Some(prefix)) = (self.term_at(index), self.prefix(index)) {
            self.base = Place { term, index };
            self.prefix = prefix;
            self.entries.compact_through(index);
        }
    }

    /// The last place up to `index` whose term is not after `term`: where a log with such an end may agree with this one
    /// (`findConflictByTerm`). Without a term it is not known any more.
    pub fn find_conflict_by_term(&self, index: u64, term: u32) -> Place {
        for index in (1..=index).rev() {
            match self.term_at(index) {
                None => return Place { term: 0, index },
                Some(own) if own <= term => return Place { term: own, index },
                Some(_) => {}
            }
        }
        Place::default()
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
    fn a_conflict_is_skipped_term_by_term() {
        // The examples in the comments of `stepLeader`.
        assert_eq!(log_of(&[1, 3, 3, 3, 5, 5, 5, 5, 5]).find_conflict_by_term(6, 2), Place { term: 1, index: 1 });
        assert_eq!(log_of(&[1, 3, 3, 4, 4, 5, 5, 5, 6]).find_conflict_by_term(8, 3), Place { term: 3, index: 3 });
        assert_eq!(log_of(&[2, 2]).find_conflict_by_term(2, 1), Place::default());
    }

    #[test]
    fn a_later_term_is_more_recent_than_a_longer_log() {
        assert!(log_of(&[1, 2]).last() > log_of(&[1, 1, 1]).last());
        assert!(log_of(&[1, 1, 1]).last() > log_of(&[1, 1]).last());
    }

    #[test]
    fn equal_beginnings_have_equal_fingerprints() {
        let (one, mut other) = (log_of(&[1, 1, 2]), log_of(&[1, 1, 3]));
        assert_eq!(one.prefix(2), other.prefix(2));
        assert_ne!(one.prefix(3), other.prefix(3));
        other.forget_upto(2);
        assert_eq!((other.prefix(2), other.base().index), (one.prefix(2), 2));
        other.truncate_after(0);
        assert_eq!(other.last().index, 2, "what a snapshot covers is not cut");
    }
}
