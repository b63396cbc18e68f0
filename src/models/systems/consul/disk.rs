//! The data directory: Raft's files on a server, and the registered services on a client agent.

use sim::{ProtocolTypes, concat_slices};

use crate::StoreRaft;
use crate::store::{Registration, Store};

pub const SERVICES_FILE: u8 = StoreRaft::FILES.len() as u8;
pub const FILES: &[&str] = concat_slices![StoreRaft::FILES, ["services"]];

/// One write to the data directory.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Record {
    Raft(raft::Record<Store>),
    /// All of the agent's services with their check states (`persistService`, `persistCheckState`).
    Services(Vec<Registration>),
}

/// The durable state of an agent.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    pub raft: raft::Stable<Store>,
    pub services: Vec<Registration>,
}

impl Record {
    /// Returns the index of the record's file.
    pub fn file(&self) -> u8 {
        match self {
            Record::Raft(record) => record.file(),
            Record::Services(_) => SERVICES_FILE,
        }
    }
}

impl Stable {
    /// Applies a record that has become durable.
    pub fn replay(&mut self, record: &Record) {
        match record {
            Record::Raft(record) => self.raft.replay(record),
            Record::Services(services) => self.services.clone_from(services),
        }
    }

    /// Deletes a file. Any of Raft's files takes all of Raft's state with it.
    pub fn erase(&mut self, file: u8) {
        if file == SERVICES_FILE {
            self.services.clear();
        } else {
            self.raft = raft::Stable::default();
        }
    }
}
