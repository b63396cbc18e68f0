//! Sessions and locks (`state/session.go`, and the lock operations of `state/kvs.go`).

use litemap::LiteMap;
use machines::key_value::Word;

use super::catalog::CatalogNode;
use super::request::ReplyBody;
use super::{KvEntry, Store};

/// The flags with which the `api` library marks a key as a lock (`LockFlagValue`).
pub const LOCK_FLAG_VALUE: u64 = 0x2ddc_cbc0_58a5_0c18;

/// The treatment of a session's keys when it is invalidated (`Behavior`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
pub enum Behavior {
    #[default]
    Release,
    Delete,
}

/// A session's replicated settings. Its expiry time is not replicated.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Session {
    pub node: Word,
    /// Whether the session is bound to the node's `serfHealth` check.
    pub checks_serf_health: bool,
    /// The service to whose check the session is bound.
    pub service: Option<Word>,
    pub behavior: Behavior,
    /// In seconds; 0 if the session needs no renewal.
    pub ttl: u64,
    /// In seconds.
    pub lock_delay: u64,
}

/// A change of a key's holder or `LockIndex`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct LockChange {
    /// The store's index and restore count after the change.
    pub index: u64,
    pub restores: u64,
    pub key: Word,
    /// The key's `LockIndex` and session, or `None` if it was deleted.
    pub state: Option<(u64, Option<u64>)>,
    /// The lock-delay that the change starts, in seconds.
    pub lock_delay: u64,
    /// Whether a plain put caused the change.
    pub is_put: bool,
}

impl Session {
    /// Returns an error if the session's node or one of its checks is missing or critical
    /// (`validateSessionChecksTxn`).
    fn check_error(&self, nodes: &LiteMap<Word, CatalogNode>) -> Option<&'static str> {
        let Some(node) = nodes.get(&self.node) else { return Some("Missing node registration") };
        if self.checks_serf_health && !node.is_alive {
            return Some("Check 'serfHealth' is in critical state");
        }
        match node.registrations.get(self.service.as_ref()?) {
            None => Some("Missing check 'service' registration"),
            Some(registration) => (!registration.is_passing).then_some("Check 'service' is in critical state"),
        }
    }
}

impl Store {
    pub(super) fn record_lock_change(&mut self, key: &Word, lock_delay: u64, is_put: bool) {
        let state = self.keys.get(key).map(|entry| (entry.lock_index, entry.session));
        let (index, restores, key) = (self.index, self.restores, key.clone());
        self.lock_changes.push(LockChange { index, restores, key, state, lock_delay, is_put });
    }

    pub(super) fn create_session(&mut self, session: &Session) -> ReplyBody {
        if let Some(error) = session.check_error(&self.catalog.nodes) {
            return ReplyBody::Rejected(error);
        }
        self.index += 1;
        self.last_session_id += 1;
        self.sessions.insert(self.last_session_id, session.clone());
        ReplyBody::Session(self.last_session_id)
    }

    /// Invalidates the sessions whose node or checks are missing or critical.
    pub(super) fn invalidate_unhealthy_sessions(&mut self) {
        let nodes = &self.catalog.nodes;
        let unhealthy = self.sessions.iter().filter(|(_, session)| session.check_error(nodes).is_some());
        for id in unhealthy.map(|(id, _)| *id).collect::<Vec<u64>>() {
            self.destroy_session(id);
        }
    }

    /// Releases or deletes a session's keys and starts their lock-delay (`deleteSessionTxn`).
    pub(super) fn destroy_session(&mut self, id: u64) {
        let Some(session) = self.sessions.remove(&id) else { return };
        let held = self.keys.iter().filter(|(_, entry)| entry.session == Some(id)).map(|(key, _)| key.clone());
        let held: Vec<Word> = held.collect();
        if held.is_empty() {
            self.index += 1;
        }
        for key in held {
            let index = self.next_kvs_index();
            match session.behavior {
                Behavior::Release => {
                    if let Some(entry) = self.keys.get_mut(&key) {
                        (entry.session, entry.modify_index) = (None, index);
                    }
                }
                Behavior::Delete => _ = self.keys.remove(&key),
            }
            self.record_lock_change(&key, session.lock_delay, false);
        }
    }

    /// Locks a key (`kvsLockTxn`). A session that already holds it keeps its `LockIndex`.
    pub(super) fn acquire(&mut self, key: &Word, value: &Word, session: u64) -> ReplyBody {
        if !self.sessions.contains_key(&session) {
            return ReplyBody::Rejected("invalid session");
        }
        let (lock_index, holder) = self.keys.get(key).map_or((0, None), |entry| (entry.lock_index, entry.session));
        if holder.is_some_and(|holder| holder != session) {
            return ReplyBody::Unchanged;
        }
        let lock_index = lock_index + u64::from(holder.is_none());
        self.set_lock_entry(key, value, lock_index, Some(session));
        ReplyBody::Acquired(lock_index)
    }

    /// Unlocks a key without a lock-delay (`kvsUnlockTxn`).
    pub(super) fn release(&mut self, key: &Word, value: &Word, session: u64) -> ReplyBody {
        let Some(entry) = self.keys.get(key).filter(|entry| entry.session == Some(session)) else {
            return ReplyBody::Unchanged;
        };
        self.set_lock_entry(key, value, entry.lock_index, None);
        ReplyBody::Done
    }

    /// Acquire and release also overwrite the key's value and flags.
    fn set_lock_entry(&mut self, key: &Word, value: &Word, lock_index: u64, session: Option<u64>) {
        let modify_index = self.next_kvs_index();
        let create_index = self.keys.get(key).map_or(modify_index, |entry| entry.create_index);
        let (value, flags) = (value.clone(), LOCK_FLAG_VALUE);
        self.keys.insert(key.clone(), KvEntry { value, flags, create_index, modify_index, lock_index, session });
        self.record_lock_change(key, 0, false);
    }
}
