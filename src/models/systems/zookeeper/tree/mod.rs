//! The replicated state: znodes and sessions. It combines the checks of `PrepRequestProcessor` with the changes of
//! `DataTree`.

mod acl;
mod data;
mod query;
mod request;
mod response;
mod snapshot;
mod summary;
mod syntax;
mod write;

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};

use litemap::LiteMap;
use machines::key_value::Word;
use machines::{Machine, OpSummary};
use serde::{Deserialize, Serialize};
use sim::fingerprint::hash_of;
use sim::{ChangeCount, Span};

pub use acl::{Acl, AclEntry};
pub use data::Data;
pub use request::{CreateMode, MAX_TTL_MS, Request, Rules, Txn, validate_path};
pub use response::{ErrorCode, Response, Stat};
pub use syntax::parse_zxid;

use sim::Omissible;

pub const ROOT: &str = "/";
const CONFIG_ZNODE: &str = "/zookeeper/config";
/// The znodes that a real server starts with, parents first. They cannot be deleted.
pub const SYSTEM_ZNODES: [&str; 3] = ["/zookeeper", CONFIG_ZNODE, "/zookeeper/quota"];

/// A node of the data tree (`DataNode`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, text::Inspect)]
pub struct Znode {
    pub data: Data,
    /// The zxid of the creation.
    #[inspect(name = "created")]
    pub czxid: u64,
    /// The zxid of the last change of the data.
    #[inspect(name = "modified")]
    pub mzxid: u64,
    /// The zxid of the last creation or deletion of a child.
    #[inspect(name = "children_changed")]
    pub pzxid: u64,
    /// The wall-clock time of the creation, in milliseconds.
    #[inspect(name = "created_at")]
    pub ctime: u64,
    /// The wall-clock time of the last change of the data, in milliseconds.
    #[inspect(name = "modified_at")]
    pub mtime: u64,
    /// The number of changes of the data.
    pub version: u32,
    /// The number of children ever created, which is the next sequence number.
    #[inspect(name = "creations")]
    pub next_sequence: u32,
    #[inspect(name = "children")]
    pub num_children: u32,
    /// The session that owns an ephemeral znode.
    #[inspect(name = "owner")]
    pub ephemeral_owner: Option<u64>,
    #[inspect(name = "life")]
    pub mode: CreateMode,
    /// The ACL, and the number of its changes.
    #[serde(skip)]
    pub acl: Omissible<(Acl, u32)>,
}

impl Znode {
    /// A persistent znode without data.
    fn new(zxid: u64, time: u64) -> Znode {
        Znode {
            data: Data::default(),
            czxid: zxid,
            mzxid: zxid,
            pzxid: zxid,
            ctime: time,
            mtime: time,
            version: 0,
            next_sequence: 0,
            num_children: 0,
            ephemeral_owner: None,
            mode: CreateMode::Persistent,
            acl: Omissible::default(),
        }
    }
}

/// The session and path of each ephemeral znode. It follows from the znodes, so hashes and traces leave it out.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct EphemeralIndex(BTreeSet<(u64, Word)>);

impl Hash for EphemeralIndex {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl text::Inspect for EphemeralIndex {
    fn inspect(&self) -> text::Inspected {
        text::Inspected::None
    }
}

/// A change that fires watches.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Change {
    pub zxid: u64,
    pub path: Word,
    #[inspect(name = "what")]
    pub event_type: EventType,
}

/// The type of a watch event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum EventType {
    #[inspect(name = "Created")]
    NodeCreated,
    #[inspect(name = "Deleted")]
    NodeDeleted,
    #[inspect(name = "Data")]
    NodeDataChanged,
    #[inspect(name = "Children")]
    NodeChildrenChanged,
}

impl EventType {
    /// The name of the event type in ZooKeeper (`Watcher.Event.EventType`).
    pub fn name(self) -> &'static str {
        match self {
            EventType::NodeCreated => "NodeCreated",
            EventType::NodeDeleted => "NodeDeleted",
            EventType::NodeDataChanged => "NodeDataChanged",
            EventType::NodeChildrenChanged => "NodeChildrenChanged",
        }
    }
}

/// Zab's state machine: the znodes by path, and the sessions. The root always exists.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
#[inspect(name = "Tree")]
pub struct DataTree {
    pub nodes: BTreeMap<Word, Znode>,
    /// Sessions and their timeouts.
    pub sessions: LiteMap<u64, Span>,
    #[inspect(name = "opened")]
    last_session_id: u64,
    /// Changes for which the server has not fired watches yet.
    #[inspect(name = "news")]
    pub pending_changes: Vec<Change>,
    ephemerals: EphemeralIndex,
    session_changes: ChangeCount,
}

impl Default for DataTree {
    fn default() -> DataTree {
        DataTree {
            nodes: BTreeMap::from([(ROOT.into(), Znode::new(0, 0))]),
            sessions: LiteMap::new(),
            last_session_id: 0,
            pending_changes: Vec::new(),
            ephemerals: EphemeralIndex::default(),
            session_changes: ChangeCount::default(),
        }
    }
}

/// Returns the parent of an absolute path. The root is its own parent.
pub fn parent(path: &str) -> &str {
    match path.rfind('/') {
        Some(0) | None => ROOT,
        Some(end) => &path[..end],
    }
}

impl DataTree {
    /// The number of changes to the sessions and their ephemeral znodes since this tree was created or decoded.
    pub fn session_change_count(&self) -> u64 {
        self.session_changes.get()
    }

    /// Empty containers and expired TTL znodes, which the leader deletes (`ContainerManager`).
    pub fn expired_znodes(&self, now: u64) -> Vec<Word> {
        let is_expired = |node: &Znode| {
            node.num_children == 0
                && match node.mode {
                    CreateMode::Container => node.next_sequence > 0,
                    CreateMode::Ttl(ttl) => now.saturating_sub(node.mtime) > ttl,
                    CreateMode::Persistent | CreateMode::Ephemeral => false,
                }
        };
        self.nodes.iter().filter(|(_, node)| is_expired(node)).map(|(path, _)| path.clone()).collect()
    }
}

impl Machine for DataTree {
    type Op = Txn;
    type Response = Response;

    fn summarize(txn: &Txn) -> OpSummary {
        summary::summarize(&txn.request)
    }

    fn apply(&mut self, txn: &Txn) -> Response {
        self.apply_at(0, txn)
    }

    fn apply_at(&mut self, zxid: u64, txn: &Txn) -> Response {
        match &*txn.request {
            Request::CreateSession { timeout } => {
                if txn.rules.has_system_znodes.0 && self.last_session_id == 0 {
                    self.add_system_znodes();
                }
                self.last_session_id += 1;
                self.session_changes.increment();
                self.sessions.insert(self.last_session_id, *timeout);
                Response::Session { id: self.last_session_id, timeout: *timeout }
            }
            Request::CloseSession { session } => {
                self.close_session(zxid, *session, txn.rules);
                Response::Done
            }
            _ if txn.session > 0 && !txn.rules.skips_session_check && !self.sessions.contains_key(&txn.session) => {
                Response::Refused(ErrorCode::SessionExpired)
            }
            Request::Multi(requests) => self.execute_multi(zxid, txn, requests),
            request => self.execute(zxid, txn, request).unwrap_or_else(Response::Refused),
        }
    }

    fn is_read(txn: &Txn) -> bool {
        txn.request.is_read()
    }

    fn read(&self, txn: &Txn) -> Response {
        self.query(txn.session, &txn.request)
    }

    fn digest(&self) -> u64 {
        hash_of(&(&self.nodes, &self.sessions, self.last_session_id))
    }

    /// Only Zab's own invariants compare replicas after every transaction.
    fn digest_after_operation(&self) -> u64 {
        0
    }

    fn encode(&self) -> Vec<u8> {
        snapshot::encode(self)
    }

    fn decode(bytes: &[u8]) -> DataTree {
        snapshot::decode(bytes)
    }
}
