//! A node's disk: Zab's files on a server, and the accepted writes on the resource.

use machines::fence::{AcceptedWrite, StoredFence};
use sim::{ProtocolTypes, concat_slices};
use text::{Inspect, Inspected};

use super::TreeZab;
use super::tree::DataTree;

const ZAB_FILES: &[&str] = <TreeZab as ProtocolTypes>::FILES;
const RESOURCE_FILE: u8 = ZAB_FILES.len() as u8;

pub const FILES: &[&str] = concat_slices![ZAB_FILES, ["data"]];

/// One write to a node's disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Record {
    Zab(zab::Record<DataTree>),
    Resource(AcceptedWrite),
}

impl Record {
    /// Returns the index of the record's file.
    pub fn file(&self) -> u8 {
        match self {
            Record::Zab(record) => record.file(),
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
            Record::Zab(record) => record.inspect(),
            Record::Resource(write) => write.inspect(),
        }
    }
}

/// The state that survives a crash. Each role uses only its own field.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    pub zab: zab::Stable<DataTree>,
    pub resource: StoredFence,
}

impl Stable {
    /// Applies a record that has become durable.
    pub fn replay(&mut self, record: &Record) {
        match record {
            Record::Zab(record) => self.zab.replay(record),
            Record::Resource(write) => self.resource.replay(write),
        }
    }

    /// Deletes a file.
    pub fn erase(&mut self, file: u8) {
        if file == RESOURCE_FILE { self.resource = StoredFence::default() } else { self.zab.erase(file) }
    }
}
