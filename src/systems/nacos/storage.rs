//! What nodes keep on disk: a server's Raft state, and the configurations in MySQL or in a client's snapshot.

use litemap::LiteMap;
use machines::key_value::Word;
use sim::{ProtocolTypes, concat};
use text::Inspect;

use super::Log;
use super::directory::Directory;

const RAFT_FILES: &[&str] = <Log as ProtocolTypes>::FILES;
pub const CONFIG_FILE: u8 = RAFT_FILES.len() as u8;
pub const FILES: [&str; RAFT_FILES.len() + 1] = concat(RAFT_FILES, &["config"]);

/// Configurations by dataId.
pub type Configurations = LiteMap<Word, Word>;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Record {
    Raft(raft::Record<Directory>),
    /// Sets or deletes a configuration.
    Config {
        key: Word,
        value: Option<Word>,
    },
}

impl Record {
    pub fn file(&self) -> u8 {
        match self {
            Record::Raft(record) => record.file(),
            Record::Config { .. } => CONFIG_FILE,
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    pub raft: raft::Stable<Directory>,
    pub configurations: Configurations,
}

impl Stable {
    pub fn replay(&mut self, record: &Record) {
        match record {
            Record::Raft(record) => self.raft.replay(record),
            Record::Config { key, value: Some(value) } => _ = self.configurations.insert(key.clone(), value.clone()),
            Record::Config { key, value: None } => _ = self.configurations.remove(key),
        }
    }

    pub fn erase(&mut self, file: u8) {
        if file == CONFIG_FILE {
            self.configurations.clear();
        } else {
            self.raft = raft::Stable::default();
        }
    }
}
