//! The replicated MVCC store: every version of every key, under one revision counter.
//!
//! Each request that changes keys, including a whole transaction, increments the revision once. Old versions stay until
//! they are compacted, so that clients can read earlier revisions and watchers can catch up.

mod response;
mod snapshot;
mod request;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use litemap::LiteMap;
use machines::Machine;
use machines::key_value::Word;
use sim::NodeId;
use sim::fingerprint::hash_of;
use text::Inspect;

pub use request::{Compare, CompareTarget, Keys, Range, Request, Selection};
pub use response::{Change, KeyValue, Member, Response, ResponseBody, StoreError};

/// The amount that `snapshot restore --bump-revision` adds to the revision.
const REVISION_BUMP: u64 = 1_000_000;
/// The bytes that a version needs in addition to its key and value.
const VERSION_OVERHEAD_BYTES: u64 = 32;

/// A key's state from a revision on. A version without a value is a tombstone.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
struct Version {
    revision: u64,
    /// Its position among the changes of that revision.
    sub: u64,
    value: Option<Value>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
struct Value {
    text: Word,
    created: u64,
    version: u64,
    lease: Option<u64>,
}

/// Raft's state machine: the versions of all keys, the leases and the alarms. An empty store is at revision 1.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Store {
    pub revision: u64,
    /// The history before this revision has been discarded.
    pub compacted: u64,
    keys: LiteMap<Word, Vec<Version>>,
    /// The TTL of each lease in seconds. The deadlines are in the leader's lessor.
    pub leases: LiteMap<u64, u64>,
    last_lease: u64,
    /// The members that have raised the NOSPACE alarm. While there is one, requests that need space are rejected.
    pub alarms: Vec<NodeId>,
    /// The added members that have announced that they are running.
    pub started: Vec<NodeId>,
    /// The total size of all versions.
    pub bytes: u64,
    /// The sum of the hashes of all versions.
    checksum: u64,
    /// The snapshot that an operator has saved.
    saved: Option<Arc<Store>>,
    /// How many times a snapshot was restored.
    pub restores: u64,
    /// The changes that the member has not taken yet. Not replicated.
    pub new_changes: Vec<Change>,
    /// The cost of the last applied request that needed space, until the member takes it. Not replicated.
    pub last_cost: u64,
}

impl Default for Store {
    fn default() -> Store {
        Store {
            revision: 1,
            compacted: 0,
            keys: LiteMap::new(),
            leases: LiteMap::new(),
            last_lease: 0,
            alarms: Vec::new(),
            started: Vec::new(),
            bytes: 0,
            checksum: 0,
            saved: None,
            restores: 0,
            new_changes: Vec::new(),
            last_cost: 0,
        }
    }
}

/// The revision that a request creates if it changes a key, and its number of changes so far.
struct WriteTxn {
    revision: u64,
    changes: u64,
}

impl Store {
    fn add_version(&mut self, key: &Word, version: Version) {
        self.bytes += version_size(key, &version);
        self.checksum = self.checksum.wrapping_add(hash_of(&(key, &version)));
        self.keys.entry(key.clone()).or_default().push(version);
    }

    /// The current version of a key, unless it is deleted.
    fn current_value(&self, key: &str) -> Option<(&Version, &Value)> {
        let version = self.keys.get(key)?.last()?;
        Some((version, version.value.as_ref()?))
    }

    /// The current key-value pairs, in key order.
    pub fn key_values(&self) -> impl Iterator<Item = KeyValue> {
        self.keys.iter().filter_map(|(key, versions)| to_key_value(key, versions.last()?))
    }

    fn check_revision(&self, range: &Range) -> Option<StoreError> {
        match range.revision? {
            revision if revision > self.revision => Some(StoreError::FutureRevision),
            revision if revision < self.compacted => Some(StoreError::Compacted),
            _ => None,
        }
    }

    fn range(&self, range: &Range) -> ResponseBody {
        if let Some(error) = self.check_revision(range) {
            return ResponseBody::Refused(error);
        }
        // A transaction sees its own changes.
        let revision = range.revision.unwrap_or(u64::MAX);
        let matching = self.keys.iter().filter(|(key, _)| range.keys.contains(key));
        let pairs = matching.filter_map(|(key, versions)| {
            to_key_value(key, versions.iter().rfind(|version| version.revision <= revision)?)
        });
        ResponseBody::Range(match range.pick {
            Selection::All => pairs.collect(),
            Selection::First => pairs.min_by_key(|pair| pair.create_revision).into_iter().collect(),
            Selection::LastBefore(end) => pairs
                .filter(|pair| pair.create_revision < end)
                .max_by_key(|pair| pair.create_revision)
                .into_iter()
                .collect(),
        })
    }

    fn put(&mut self, key: &Word, text: &Word, lease: Option<u64>, txn: &mut WriteTxn) -> ResponseBody {
        let (created, version) = self
            .current_value(key)
            .map_or((txn.revision, 1), |(_, current_value)| (current_value.created, current_value.version + 1));
        let current_value = Some(Value { text: text.clone(), created, version, lease });
        self.write_version(key, current_value, txn);
        ResponseBody::Done
    }

    fn write_version(&mut self, key: &Word, current_value: Option<Value>, txn: &mut WriteTxn) {
        let text = current_value.as_ref().map(|current_value| current_value.text.clone());
        self.new_changes.push(Change { revision: txn.revision, key: key.clone(), value: text });
        self.add_version(key, Version { revision: txn.revision, sub: txn.changes, value: current_value });
        txn.changes += 1;
    }

    fn delete(&mut self, matches_key: impl Fn(&Word, &Value) -> bool, txn: &mut WriteTxn) -> ResponseBody {
        let existing = self
            .keys
            .keys()
            .filter(|key| self.current_value(key).is_some_and(|(_, current_value)| matches_key(key, current_value)));
        let keys: Vec<Word> = existing.cloned().collect();
        for key in &keys {
            self.write_version(key, None, txn);
        }
        ResponseBody::Deleted(keys.len() as u64)
    }

    fn compare(&self, Compare { target, key, number }: &Compare) -> bool {
        let current = self.current_value(key).map_or((0, 0, 0), |(version, current_value)| {
            (current_value.created, version.revision, current_value.version)
        });
        *number
            == match target {
                CompareTarget::Create => current.0,
                CompareTarget::Mod => current.1,
                CompareTarget::Version => current.2,
            }
    }

    /// Evaluates a transaction's comparisons and returns their result with the requests to execute.
    fn select_branch<'a>(
        &self,
        when: &[Compare],
        then: &'a [Request],
        otherwise: &'a [Request],
    ) -> Result<(bool, &'a [Request]), StoreError> {
        let succeeded = when.iter().all(|compare| self.compare(compare));
        let requests = if succeeded { then } else { otherwise };
        self.check_requests(requests).map_or(Ok((succeeded, requests)), Err)
    }

    /// Executes a read-only request.
    fn query(&self, request: &Request) -> ResponseBody {
        match request {
            Request::Range(range) => self.range(range),
            Request::Txn { when, then, otherwise } => match self.select_branch(when, then, otherwise) {
                Ok((succeeded, requests)) => ResponseBody::Txn {
                    succeeded,
                    responses: requests.iter().map(|request| self.query(request)).collect(),
                },
                Err(error) => ResponseBody::Refused(error),
            },
            Request::AlarmList => ResponseBody::Alarms(self.alarms.clone()),
            _ => ResponseBody::Done,
        }
    }

    /// Returns the error of the first request that is invalid in the current state.
    fn check_requests(&self, requests: &[Request]) -> Option<StoreError> {
        requests.iter().find_map(|request| match request {
            Request::Put { lease: Some(lease), .. } if !self.leases.contains_key(lease) => {
                Some(StoreError::LeaseNotFound)
            }
            Request::Range(range) => self.check_revision(range),
            _ => None,
        })
    }

    fn execute(&mut self, request: &Request, txn: &mut WriteTxn) -> ResponseBody {
        match request {
            Request::Range(range) => self.range(range),
            Request::Put { key, value: current_value, lease } => self.put(key, current_value, *lease, txn),
            Request::Delete(keys) => self.delete(|key, _| keys.contains(key), txn),
            Request::Txn { when, then, otherwise } => match self.select_branch(when, then, otherwise) {
                Ok((succeeded, requests)) => ResponseBody::Txn {
                    succeeded,
                    responses: requests.iter().map(|request| self.execute(request, txn)).collect(),
                },
                Err(error) => ResponseBody::Refused(error),
            },
            Request::Compact { revision, drops_tombstone } => self.compact(*revision, *drops_tombstone),
            Request::Grant { ttl } => {
                self.last_lease += 1;
                self.leases.insert(self.last_lease, *ttl);
                ResponseBody::Granted { lease: self.last_lease, ttl: *ttl }
            }
            Request::Revoke { lease } => {
                if self.leases.remove(lease).is_none() {
                    return ResponseBody::Refused(StoreError::LeaseNotFound);
                }
                self.delete(|_, current_value| current_value.lease == Some(*lease), txn);
                ResponseBody::Revoked { lease: *lease }
            }
            Request::AlarmActivate(member) => {
                insert_sorted(&mut self.alarms, *member);
                ResponseBody::Refused(StoreError::NoSpace)
            }
            Request::AlarmDisarm => {
                self.alarms.clear();
                ResponseBody::Done
            }
            Request::Publish(member) => {
                insert_sorted(&mut self.started, *member);
                ResponseBody::Done
            }
            Request::AlarmList | Request::MemberList | Request::MemberPromote(_) | Request::Defragment => {
                self.query(request)
            }
            Request::Save => {
                let copy = Store { saved: None, new_changes: Vec::new(), last_cost: 0, ..self.clone() };
                self.saved = Some(Arc::new(copy));
                ResponseBody::Done
            }
            Request::Restore { bumps_revision } => self.restore(*bumps_revision),
        }
    }

    /// Replaces the keys, leases and alarms with those of the saved snapshot.
    fn restore(&mut self, bumps_revision: bool) -> ResponseBody {
        let Some(saved) = self.saved.clone() else { return ResponseBody::Refused(StoreError::NoSnapshot) };
        let (restores, started) = (self.restores + 1, std::mem::take(&mut self.started));
        *self = Store { saved: self.saved.take(), restores, started, ..(*saved).clone() };
        if bumps_revision {
            self.revision += REVISION_BUMP;
            self.compacted = self.revision;
        }
        ResponseBody::Done
    }

    /// Discards the history before a revision. The state at that revision stays readable, and a tombstone at exactly
    /// that revision is kept, because a watch may start there.
    fn compact(&mut self, revision: u64, drops_tombstone: bool) -> ResponseBody {
        if revision <= self.compacted {
            return ResponseBody::Refused(StoreError::Compacted);
        }
        if revision > self.revision {
            return ResponseBody::Refused(StoreError::FutureRevision);
        }
        self.compacted = revision;
        for (key, versions) in std::mem::take(&mut self.keys) {
            let newest = versions.iter().rposition(|version| version.revision <= revision);
            for (position, version) in versions.into_iter().enumerate() {
                let is_obsolete_tombstone = version.value.is_none() && (version.revision < revision || drops_tombstone);
                let is_kept = version.revision > revision || (Some(position) == newest && !is_obsolete_tombstone);
                if is_kept {
                    self.keys.entry(key.clone()).or_default().push(version);
                } else {
                    self.bytes -= version_size(&key, &version);
                    self.checksum = self.checksum.wrapping_sub(hash_of(&(&key, &version)));
                }
            }
        }
        ResponseBody::Done
    }

    /// The changes to some keys from a revision on, in order.
    pub fn changes(&self, keys: &Keys, from: u64) -> Vec<Change> {
        let mut changes = Vec::new();
        for (key, versions) in self.keys.iter().filter(|(key, _)| keys.contains(key)) {
            for Version { revision, sub, value: current_value } in
                versions.iter().rev().take_while(|old| old.revision >= from)
            {
                let current_value = current_value.as_ref().map(|current_value| current_value.text.clone());
                changes
                    .push(((*revision, *sub), Change { revision: *revision, key: key.clone(), value: current_value }));
            }
        }
        changes.sort_unstable_by_key(|(order, _)| *order);
        changes.into_iter().map(|(_, write_version)| write_version).collect()
    }
}

fn insert_sorted(members: &mut Vec<NodeId>, member: NodeId) {
    if let Err(position) = members.binary_search(&member) {
        members.insert(position, member);
    }
}

fn version_size(key: &Word, version: &Version) -> u64 {
    let text = version.value.as_ref().map_or(0, |value| value.text.len());
    VERSION_OVERHEAD_BYTES + (key.len() + text) as u64
}

fn to_key_value(key: &Word, version: &Version) -> Option<KeyValue> {
    let Value { text, created, version: count, lease } = version.value.as_ref()?;
    let (key, value) = (key.clone(), text.clone());
    Some(KeyValue {
        key,
        value,
        create_revision: *created,
        mod_revision: version.revision,
        version: *count,
        lease: *lease,
    })
}

impl Machine for Store {
    type Op = Request;
    type Response = Response;

    fn apply(&mut self, request: &Request) -> Response {
        let error = match request {
            _ if !self.alarms.is_empty() && request.cost() > 0 => Some(StoreError::NoSpace),
            Request::Put { .. } => self.check_requests(std::slice::from_ref(request)),
            _ => request.check_duplicates().err(),
        };
        let mut txn = WriteTxn { revision: self.revision + 1, changes: 0 };
        let body = error.map_or_else(|| self.execute(request, &mut txn), ResponseBody::Refused);
        if txn.changes > 0 {
            self.revision = txn.revision;
        }
        if request.cost() > 0 && !matches!(body, ResponseBody::Refused(_)) {
            self.last_cost = request.cost();
        }
        Response { revision: self.revision, body }
    }

    fn is_read(request: &Request) -> bool {
        match request {
            Request::Range(_) | Request::AlarmList | Request::MemberList | Request::Defragment => true,
            Request::Txn { then, otherwise, .. } => then.iter().chain(otherwise).all(Store::is_read),
            _ => false,
        }
    }

    fn read(&self, request: &Request) -> Response {
        Response { revision: self.revision, body: self.query(request) }
    }

    fn digest(&self) -> u64 {
        hash_of(&(
            self.checksum,
            self.revision,
            self.compacted,
            &self.leases,
            self.last_lease,
            &self.alarms,
            &self.started,
            self.restores,
            self.saved.as_ref().map(|saved| saved.digest()),
        ))
    }

    fn encode(&self) -> Vec<u8> {
        snapshot::encode(self)
    }

    fn decode(bytes: &[u8]) -> Store {
        snapshot::decode(bytes)
    }
}
