//! The replicated state store: keys, the catalog and sessions. One index counts all changes; a write that changes
//! nothing leaves it alone.

pub mod catalog;
mod request;
mod sessions;
mod snapshot;
#[cfg(test)]
mod tests;

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use litemap::LiteMap;
use machines::key_value::Word;
use machines::{Machine, OpSummary};
use sim::NodeId;
use sim::fingerprint::StableHasher;
use text::{Inspect, Inspected};

pub use self::catalog::{Catalog, CatalogNode, Instance, Registration};
pub use self::request::{MemberStatus, ReplyBody, Request, StoreReply};
pub use self::sessions::{Behavior, LOCK_FLAG_VALUE, LockChange, Session};

/// The node ID of every server until it loses its `node-id` file. IDs are compared only with those of the same server.
pub const INITIAL_NODE_ID: u64 = 0;

/// A KV entry.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
#[inspect(name = "Entry")]
pub struct KvEntry {
    pub value: Word,
    /// An opaque number for clients.
    pub flags: u64,
    pub create_index: u64,
    pub modify_index: u64,
    /// How often the key has been acquired since it was created or overwritten by a plain put.
    pub lock_index: u64,
    pub session: Option<u64>,
}

/// Raft's state machine (`state.Store`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Store {
    pub index: u64,
    pub keys: LiteMap<Word, KvEntry>,
    /// The index of the last change of any key.
    kvs_index: u64,
    pub catalog: Catalog,
    pub sessions: LiteMap<u64, Session>,
    /// Session ids are never reused, not even after a restore.
    last_session_id: u64,
    /// The snapshot that `snapshot save` took.
    saved: Option<Arc<Store>>,
    pub restores: u64,
    /// Lock changes that the server has not handled yet. They are not part of snapshots.
    pub lock_changes: Vec<LockChange>,
    /// The node IDs that have changed. Consul keeps them in the Raft configuration, so a restore leaves them alone.
    node_ids: LiteMap<NodeId, u64>,
}

/// Leaves out `node_ids`, so that the trace hashes in shared links stay valid.
impl Inspect for Store {
    fn inspect(&self) -> Inspected {
        Inspected::record(
            "Store",
            &[
                ("index", &self.index),
                ("keys", &self.keys),
                ("kvs_index", &self.kvs_index),
                ("catalog", &self.catalog),
                ("sessions", &self.sessions),
                ("last_session_id", &self.last_session_id),
                ("saved", &self.saved),
                ("restores", &self.restores),
                ("lock_changes", &self.lock_changes),
            ],
        )
    }
}

impl Default for Store {
    fn default() -> Store {
        Store {
            index: 1,
            keys: LiteMap::new(),
            kvs_index: 1,
            catalog: Catalog::default(),
            sessions: LiteMap::new(),
            last_session_id: 0,
            saved: None,
            restores: 0,
            lock_changes: Vec::new(),
            node_ids: LiteMap::new(),
        }
    }
}

impl Store {
    /// The node ID under which a server is a Raft peer.
    pub fn node_id(&self, server: NodeId) -> u64 {
        self.node_ids.get(&server).copied().unwrap_or(INITIAL_NODE_ID)
    }

    /// Whether a key's ModifyIndex equals `cas`; 0 stands for a missing key.
    fn matches_cas(&self, key: &str, cas: Option<u64>) -> bool {
        cas.is_none_or(|index| self.keys.get(key).map_or(0, |entry| entry.modify_index) == index)
    }

    fn next_kvs_index(&mut self) -> u64 {
        self.index += 1;
        self.kvs_index = self.index;
        self.index
    }

    /// Writes a key (`kvsSetTxn`). Its session stays, but its `LockIndex` is overwritten with 0.
    fn put(&mut self, key: &Word, value: &Word, flags: u64) {
        let old = self.keys.get(key).cloned();
        if old.as_ref().is_some_and(|old| old.value == *value && old.flags == flags && old.lock_index == 0) {
            return;
        }
        let modify_index = self.next_kvs_index();
        let (create_index, session) = old.as_ref().map_or((modify_index, None), |old| (old.create_index, old.session));
        let entry = KvEntry { value: value.clone(), flags, create_index, modify_index, lock_index: 0, session };
        self.keys.insert(key.clone(), entry);
        if old.is_some_and(|old| old.lock_index > 0) {
            self.record_lock_change(key, 0, true);
        }
    }

    /// Restores the saved snapshot. Its entries keep their old indexes, while the store's index keeps growing.
    fn restore(&mut self) -> ReplyBody {
        let Some(saved) = self.saved.take() else { return ReplyBody::Unchanged };
        let (index, last_session_id, restores) = (self.index + 1, self.last_session_id, self.restores + 1);
        let lock_changes = std::mem::take(&mut self.lock_changes);
        *self = Store {
            index,
            saved: Some(Arc::clone(&saved)),
            last_session_id,
            restores,
            lock_changes,
            node_ids: self.node_ids.clone(),
            ..(*saved).clone()
        };
        ReplyBody::Done
    }

    /// Reads a key. The index of a missing key is that of the whole KV store.
    fn get(&self, key: &Word) -> StoreReply {
        let entry = self.keys.get(key);
        let index = entry.map_or(self.kvs_index, |entry| entry.modify_index);
        StoreReply { index, body: ReplyBody::Found(entry.cloned()) }
    }
}

impl Machine for Store {
    type Op = Request;
    type Response = StoreReply;

    fn summarize(request: &Request) -> OpSummary {
        match request {
            Request::Put { key, value, .. } => OpSummary::put(key, value),
            Request::Delete { key, .. } | Request::Deregister { service: key, .. } => {
                OpSummary::Delete { key: key.to_string() }
            }
            Request::Register { registration, .. } if !registration.is_passing => OpSummary::Other("health"),
            Request::Register { registration, .. } => OpSummary::Register { service: registration.service.to_string() },
            Request::Acquire { key, .. } => OpSummary::Lock { name: key.to_string() },
            Request::Release { key, .. } => OpSummary::Unlock { name: key.to_string() },
            Request::Reconcile(_) => OpSummary::Other("health"),
            _ => OpSummary::None,
        }
    }

    fn apply(&mut self, request: &Request) -> StoreReply {
        let mut body = ReplyBody::Done;
        match request {
            // Deleting a missing key succeeds, whatever the CAS index (`kvsDeleteCASTxn`).
            Request::Delete { key, .. } if !self.keys.contains_key(key) => {}
            Request::Put { key, cas, .. } | Request::Delete { key, cas } if !self.matches_cas(key, *cas) => {
                body = ReplyBody::Unchanged;
            }
            Request::Put { key, value, flags, .. } => self.put(key, value, *flags),
            Request::Delete { key, .. } => {
                self.keys.remove(key);
                self.next_kvs_index();
                self.record_lock_change(key, 0, false);
            }
            Request::Register { node, registration } => self.register(node, registration),
            Request::Deregister { node, service } => self.deregister(node, service),
            Request::Reconcile(members) => {
                members.iter().for_each(|(node, status)| self.set_member_status(node, *status))
            }
            Request::CreateSession(session) => body = self.create_session(session),
            Request::DestroySession(session) => self.destroy_session(*session),
            Request::Acquire { key, value, session } => body = self.acquire(key, value, *session),
            Request::Release { key, value, session } => body = self.release(key, value, *session),
            Request::Save => {
                self.saved = Some(Arc::new(Store { saved: None, lock_changes: Vec::new(), ..self.clone() }))
            }
            Request::Restore => body = self.restore(),
            Request::SetNodeId { server, node_id } => _ = self.node_ids.insert(*server, *node_id),
            Request::Get(_) | Request::Instances { .. } | Request::NodeServices(_) => return self.read(request),
        }
        self.invalidate_unhealthy_sessions();
        StoreReply { index: self.index, body }
    }

    fn is_read(request: &Request) -> bool {
        matches!(request, Request::Get(_) | Request::Instances { .. } | Request::NodeServices(_))
    }

    fn read(&self, request: &Request) -> StoreReply {
        match request {
            Request::Get(key) => self.get(key),
            Request::Instances { service, passing_only } => self.instances(service, *passing_only),
            Request::NodeServices(node) => self.node_services(node),
            _ => StoreReply::default(),
        }
    }

    fn digest(&self) -> u64 {
        let mut hasher = StableHasher::default();
        let Store {
            index,
            keys,
            kvs_index,
            catalog,
            sessions,
            last_session_id,
            saved,
            restores,
            lock_changes: _,
            node_ids,
        } = self;
        (index, keys, kvs_index, catalog, sessions, last_session_id, saved, restores).hash(&mut hasher);
        node_ids.iter().for_each(|entry| entry.hash(&mut hasher));
        hasher.finish()
    }

    fn encode(&self) -> Vec<u8> {
        snapshot::encode(self)
    }

    fn decode(bytes: &[u8]) -> Store {
        snapshot::decode(bytes)
    }
}
