//! The data directory: Raft's files and the node ID on a server, and the registered services on a client agent. The
//! resource stores its writes.

use machines::fence::{AcceptedWrite, StoredFence};
use sim::{ProtocolTypes, concat_slices};

use crate::StoreRaft;
use crate::store::{INITIAL_NODE_ID, Registration, Store};

pub const SERVICES_FILE: u8 = StoreRaft::FILES.len() as u8;
const RESOURCE_FILE: u8 = SERVICES_FILE + 1;
pub const NODE_ID_FILE: u8 = RESOURCE_FILE + 1;
pub const FILES: &[&str] = concat_slices![StoreRaft::FILES, ["services", "data", "node-id"]];

/// One write to the data directory.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Record {
    Raft(raft::Record<Store>),
    /// All of the agent's services with their check states (`persistService`, `persistCheckState`).
    Services(Vec<Registration>),
    Resource(AcceptedWrite),
    NodeId(u64),
}

/// The durable state of an agent.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Stable {
    pub raft: raft::Stable<Store>,
    pub services: Vec<Registration>,
    pub resource: StoredFence,
    /// `None` if the file has been deleted.
    pub node_id: Option<u64>,
    /// Whether Raft's files, which have the configuration of the first bootstrap, have ever been deleted.
    pub has_lost_raft_data: bool,
}

impl Default for Stable {
    fn default() -> Stable {
        Stable { node_id: Some(INITIAL_NODE_ID), has_lost_raft_data: false, ..Stable::wiped() }
    }
}

impl Record {
    /// Returns the index of the record's file.
    pub fn file(&self) -> u8 {
        match self {
            Record::Raft(record) => record.file(),
            Record::Services(_) => SERVICES_FILE,
            Record::Resource(_) => RESOURCE_FILE,
            Record::NodeId(_) => NODE_ID_FILE,
        }
    }
}

impl From<AcceptedWrite> for Record {
    fn from(write: AcceptedWrite) -> Record {
        Record::Resource(write)
    }
}

impl Stable {
    /// An empty data directory.
    pub fn wiped() -> Stable {
        Stable {
            raft: raft::Stable::default(),
            services: Vec::new(),
            resource: StoredFence::default(),
            node_id: None,
            has_lost_raft_data: true,
        }
    }

    /// Applies a record that has become durable.
    pub fn replay(&mut self, record: &Record) {
        match record {
            Record::Raft(record) => self.raft.replay(record),
            Record::Services(services) => self.services.clone_from(services),
            Record::Resource(write) => self.resource.replay(write),
            Record::NodeId(node_id) => self.node_id = Some(*node_id),
        }
    }

    /// Deletes a file. Any of Raft's files takes all of Raft's state with it.
    pub fn erase(&mut self, file: u8) {
        match file {
            SERVICES_FILE => self.services.clear(),
            RESOURCE_FILE => self.resource = StoredFence::default(),
            NODE_ID_FILE => self.node_id = None,
            _ => {
                self.raft = raft::Stable::default();
                self.has_lost_raft_data = true;
            }
        }
    }
}
