//! Durable state: a server's Raft files, and the configurations in MySQL or in a client's snapshot.

use litemap::LiteMap;
use machines::key_value::Word;
use sim::{ProtocolTypes, concat_slices};
use text::Inspect;

use super::NacosRaft;
use super::state_machine::StateMachine;

const RAFT_FILES: &[&str] = <NacosRaft as ProtocolTypes>::FILES;
pub const CONFIG_FILE: u8 = RAFT_FILES.len() as u8;
pub const FILES: &[&str] = concat_slices![RAFT_FILES, ["config"]];

/// Configurations by dataId.
pub type Configurations = LiteMap<Word, Word>;

/// One write to a node's disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Record {
    Raft(raft::Record<StateMachine>),
    /// Sets or deletes a configuration.
    Config {
        key: Word,
        value: Option<Word>,
    },
}

impl Record {
    /// Returns the index of the record's file.
    pub fn file(&self) -> u8 {
        match self {
            Record::Raft(record) => record.file(),
            Record::Config { .. } => CONFIG_FILE,
        }
    }
}

/// The durable state of a node of any role.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    pub raft: raft::Stable<StateMachine>,
    pub configurations: Configurations,
}

impl Stable {
    /// Applies a record that has become durable.
    pub fn replay(&mut self, record: &Record) {
        match record {
            Record::Raft(record) => self.raft.replay(record),
            Record::Config { key, value: Some(value) } => _ = self.configurations.insert(key.clone(), value.clone()),
            Record::Config { key, value: None } => _ = self.configurations.remove(key),
        }
    }

    /// Deletes a file. Any of Raft's files takes all of Raft's state with it.
    pub fn erase(&mut self, file: u8) {
        if file == CONFIG_FILE {
            self.configurations.clear();
        } else {
            self.raft = raft::Stable::default();
        }
    }
}
