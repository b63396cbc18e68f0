//! A server's disk: a write-ahead log (WAL) and snapshot files. A snapshot is valid only once the WAL has its marker,
//! so a crash between the two writes leaves the previous snapshot in effect.

use std::sync::Arc;

use sim::{ChangeCount, NodeId};
use text::Inspect;

use super::log::{Entry, EntryId, Log, Snapshot};
use super::machine::{KeyValue, Machine};

pub const WAL_FILE: u8 = 0;
pub const SNAP_FILE: u8 = 1;
pub const FILES: &[&str] = &["wal", "snap"];

const MAX_SNAPSHOT_FILES: usize = 3;

/// The persistent state of Figure 2, plus the commit index (`HardState`). A new commit index alone forces no fsync.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct HardState {
    pub term: u32,
    pub vote: Option<NodeId>,
    pub commit: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Record<M: Machine = KeyValue> {
    /// Replaces the log from this index on.
    Entry {
        index: u64,
        entry: Entry<M>,
    },
    State(HardState),
    /// Makes the snapshot file with this last entry valid.
    SnapshotMarker {
        #[inspect(name = "place")]
        last_included: EntryId,
        #[inspect(name = "prefix")]
        prefix_hash: u64,
    },
    Snapshot(Arc<Snapshot<M>>),
    /// An unsafe recovery discards the entries after this index.
    Truncate {
        after: u64,
    },
}

impl<M: Machine> Record<M> {
    pub fn file(&self) -> u8 {
        if matches!(self, Record::Snapshot(_)) { SNAP_FILE } else { WAL_FILE }
    }
}

/// The state that survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable<M: Machine = KeyValue> {
    pub log: Log<M>,
    pub hard_state: HardState,
    snapshot_marker: EntryId,
    snapshots: Vec<Arc<Snapshot<M>>>,
    /// Counts the records that may have removed entries from the log.
    pub(crate) removals: ChangeCount,
}

impl<M: Machine> Stable<M> {
    pub fn replay(&mut self, record: &Record<M>) {
        match record {
            Record::Entry { index, entry } => {
                self.truncate_after(index - 1);
                self.log.push(entry.clone());
            }
            Record::Truncate { after } => self.truncate_after(*after),
            Record::State(hard_state) => self.hard_state = *hard_state,
            Record::SnapshotMarker { last_included, prefix_hash } => {
                self.snapshot_marker = *last_included;
                self.removals.increment();
                if self.log.contains(*last_included) {
                    self.log.compact(last_included.index);
                } else {
                    self.log = Log::starting_after(*last_included, *prefix_hash);
                }
            }
            Record::Snapshot(snapshot) => {
                self.snapshots.push(Arc::clone(snapshot));
                if self.snapshots.len() > MAX_SNAPSHOT_FILES {
                    // Crashes can leave several files without a marker. They must not displace the valid snapshot.
                    let is_oldest_valid = self.snapshot().is_some_and(|valid| Arc::ptr_eq(valid, &self.snapshots[0]));
                    self.snapshots.remove(usize::from(is_oldest_valid));
                }
            }
        }
    }

    fn truncate_after(&mut self, index: u64) {
        if index < self.log.last_index() {
            self.log.truncate_after(index);
            self.removals.increment();
        }
    }

    /// The latest snapshot that has a marker.
    pub fn snapshot(&self) -> Option<&Arc<Snapshot<M>>> {
        self.snapshots.iter().rev().find(|snapshot| snapshot.last_included == self.snapshot_marker)
    }

    /// Whether the log or the snapshot contains this committed entry.
    pub fn contains(&self, id: EntryId) -> bool {
        id.index <= self.snapshot_marker.index || self.log.contains(id)
    }
}
