//! The data directory: Raft's files on a server, and the registered services on a client agent. The resource stores its
//! writes.

use machines::fence::{AcceptedWrite, StoredFence};
use sim::{ProtocolTypes, concat_slices};

use crate::StoreRaft;
use crate::store::{Registration, Store};

pub const SERVICES_FILE: u8 = StoreRaft::FILES.len() as u8;
const RESOURCE_FILE: u8 = SERVICES_FILE + 1;
pub const FILES: &[&str] = concat_slices![StoreRaft::FILES, ["services", "data"]];

/// One write to the data directory.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Record {
    Raft(raft::Record<Store>),
    /// All of the agent's services with their check states (`persistService`, `persistCheckState`).
    Services(Vec<Registration>),
    Resource(AcceptedWrite),
}

/// The durable state of an agent.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    pub raft: raft::Stable<Store>,
    pub services: Vec<Registration>,
    pub resource: StoredFence,
}

impl Record {
    /// Returns the index of the record's file.
    pub fn file(&self) -> u8 {
        match self {
            Record::Raft(record) => record.file(),
            Record::Services(_) => SERVICES_FILE,
            Record::Resource(_) => RESOURCE_FILE,
        }
    }
}

impl From<AcceptedWrite> for Record {
    fn from(write: AcceptedWrite) -> Record {
        Record::Resource(write)
    }
}

impl Stable {
    /// Applies a record that has become durable.
    pub fn replay(&mut self, record: &Record) {
        match record {
            Record::Raft(record) => self.raft.replay(record),
            Record::Services(services) => self.services.clone_from(services),
            Record::Resource(write) => self.resource.replay(write),
        }
    }

    /// Deletes a file. Any of Raft's files takes all of Raft's state with it.
    pub fn erase(&mut self, file: u8) {
        if file == SERVICES_FILE {
            self.services.clear();
        } else if file == RESOURCE_FILE {
            self.resource = StoredFence::default();
        } else {
            self.raft = raft::Stable::default();
        }
    }
}
