//! The data directory: Raft's files on a server, and the registered services on a client agent.

use sim::{ProtocolTypes, concat};

use crate::Log;
use crate::store::{Registration, Store};

pub const SERVICES_FILE: u8 = Log::FILES.len() as u8;
pub const FILES: [&str; Log::FILES.len() + 1] = concat(Log::FILES, &["services"]);

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Record {
    Raft(raft::Record<Store>),
    /// All of the agent's services with their check states (`persistService`, `persistCheckState`).
    Services(Vec<Registration>),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    pub raft: raft::Stable<Store>,
    pub services: Vec<Registration>,
}

impl Record {
    pub fn file(&self) -> u8 {
        match self {
            Record::Raft(record) => record.file(),
            Record::Services(_) => SERVICES_FILE,
        }
    }
}

impl Stable {
    pub fn replay(&mut self, record: &Record) {
        match record {
            Record::Raft(record) => self.raft.replay(record),
            Record::Services(services) => self.services.clone_from(services),
        }
    }

    pub fn erase(&mut self, file: u8) {
        if file == SERVICES_FILE {
            self.services.clear();
        } else {
            self.raft = raft::Stable::default();
        }
    }
}
