//! A member's disk: Raft's WAL and snapshots, and the size of its DB file. The resource stores its writes.

use machines::fence::{AcceptedWrite, StoredFence};
use sim::{ProtocolTypes, concat_slices};
use text::{Inspect, Inspected};

use super::StoreRaft;
use super::store::Store;

const RAFT_FILES: &[&str] = <StoreRaft as ProtocolTypes>::FILES;

pub const FILES: &[&str] = concat_slices![RAFT_FILES, ["db", "data"]];
pub const DB_FILE: u8 = RAFT_FILES.len() as u8;
const RESOURCE_FILE: u8 = DB_FILE + 1;

/// The size of the DB file as of an applied index. The file's contents are rebuilt from the snapshot and the WAL.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct DbSize {
    pub bytes: u64,
    pub index: u64,
}

/// One write to a member's disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Record {
    Raft(raft::Record<Store>),
    DbSize(DbSize),
    Resource(AcceptedWrite),
}

impl Record {
    /// Returns the index of the record's file.
    pub fn file(&self) -> u8 {
        match self {
            Record::Raft(record) => record.file(),
            Record::DbSize(_) => DB_FILE,
            Record::Resource(_) => RESOURCE_FILE,
        }
    }
}

impl From<AcceptedWrite> for Record {
    fn from(write: AcceptedWrite) -> Record {
        Record::Resource(write)
    }
}

impl Inspect for Record {
    fn inspect(&self) -> Inspected {
        match self {
            Record::Raft(record) => record.inspect(),
            Record::DbSize(size) => size.inspect(),
            Record::Resource(write) => write.inspect(),
        }
    }
}

/// The durable state of a member.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    pub raft: raft::Stable<Store>,
    pub db_size: DbSize,
    pub resource: StoredFence,
    /// This is not the data directory with which the member first started.
    pub was_wiped: bool,
}

impl Stable {
    /// Whether the data directory was wiped and has no WAL yet. etcd creates the first WAL before it serves.
    pub fn lacks_wal(&self) -> bool {
        self.was_wiped && self.raft.hard_state.term == 0
    }

    /// Applies a record that has become durable.
    pub fn replay(&mut self, record: &Record) {
        match record {
            Record::Raft(record) => self.raft.replay(record),
            Record::DbSize(size) => self.db_size = *size,
            Record::Resource(write) => self.resource.replay(write),
        }
    }
}
