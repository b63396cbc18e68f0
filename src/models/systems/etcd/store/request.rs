//! Requests to the store. The fields are those of etcd's `rpc.proto`.

use machines::Bytes;
use sim::NodeId;
use text::Inspect;

use super::{Alarm, Keys, VERSION_OVERHEAD_BYTES};

/// The reads of the lock recipe, which return at most one of the matching keys.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub enum Selection {
    #[default]
    All,
    /// The key with the lowest create revision (`WithFirstCreate`).
    First,
    /// The key with the highest create revision below this one (`WithLastCreate`, `WithMaxCreateRev`).
    LastBefore(u64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum SortOrder {
    Ascend,
    Descend,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub enum SortTarget {
    #[default]
    Key,
    Version,
    Create,
    Mod,
    Value,
}

/// A read of one key or of a range (`RangeRequest`).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Range {
    pub keys: Keys,
    /// The revision to read; the current one if `None` or negative. A transaction checks even a negative one against
    /// the last compaction.
    pub revision: Option<i64>,
    pub pick: Selection,
    /// Served from the member's own state, which may be stale (`--consistency=s`).
    pub is_serializable: bool,
    /// The most keys to return; at least 1.
    pub limit: Option<u64>,
    pub order: Option<SortOrder>,
    pub sort_by: SortTarget,
    pub keys_only: bool,
    pub count_only: bool,
    /// The four filters are inclusive bounds, and 0 is no bound.
    pub min_mod_revision: i64,
    pub max_mod_revision: i64,
    pub min_create_revision: i64,
    pub max_create_revision: i64,
}

impl Range {
    /// Creates a linearizable read of the current revision.
    pub fn new(keys: Keys, pick: Selection) -> Range {
        Range { keys, pick, ..Range::default() }
    }

    /// The revision to read, or `None` for the current one.
    pub fn read_revision(&self) -> Option<u64> {
        u64::try_from(self.revision?).ok()
    }

    /// The revision filters with their flags.
    pub(super) fn filters(&self) -> [(&'static str, i64); 4] {
        [
            ("--min-mod-rev", self.min_mod_revision),
            ("--max-mod-rev", self.max_mod_revision),
            ("--min-create-rev", self.min_create_revision),
            ("--max-create-rev", self.max_create_revision),
        ]
    }

    /// Whether a revision filter is set.
    pub fn is_filtered(&self) -> bool {
        self.filters().iter().any(|(_, bound)| *bound != 0)
    }
}

/// A write of one key (`PutRequest`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Inspect)]
pub struct Put {
    pub key: Bytes,
    pub value: Bytes,
    pub lease: Option<u64>,
    /// Returns the key's previous value.
    pub prev_kv: bool,
    /// Keeps the key's current value.
    pub ignore_value: bool,
    /// Keeps the key's current lease.
    pub ignore_lease: bool,
}

impl Put {
    pub fn new(key: impl Into<Bytes>, value: impl Into<Bytes>, lease: Option<u64>) -> Put {
        Put { key: key.into(), value: value.into(), lease, ..Put::default() }
    }
}

/// A deletion of one key or of a range (`DeleteRangeRequest`).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Delete {
    pub keys: Keys,
    /// Returns the deleted keys with their values.
    pub prev_kv: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub enum Operator {
    #[default]
    Equal,
    NotEqual,
    Less,
    Greater,
}

/// The field that a comparison reads, and what it is compared with. The numbers are 0 for a missing key, and any
/// comparison of a missing key's value is false.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Operand {
    Create(i64),
    Mod(i64),
    Version(i64),
    Value(Bytes),
    Lease(i64),
}

/// A condition of a transaction, such as `create x = 0`. It must hold for every existing key of a range.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Compare {
    pub keys: Keys,
    pub operator: Operator,
    pub operand: Operand,
}

/// A request to the store. `Display` writes the `etcdctl` command that [`Request::parse`] reads.
///
/// The order of the variants is part of the hash of a log entry, so new ones go at the end.
#[derive(Clone, Debug, PartialEq, Eq, Inspect)]
pub enum Request {
    /// Boxed, because its size would otherwise be that of every message and event.
    Range(Box<Range>),
    Put(Put),
    Delete(Delete),
    /// Executes `then` if all comparisons hold and `otherwise` if not, in one revision. A branch holds ranges, puts,
    /// deletes and transactions.
    Txn {
        when: Vec<Compare>,
        then: Vec<Request>,
        otherwise: Vec<Request>,
    },
    Compact {
        revision: u64,
        /// Seeded bug: also drops a tombstone at exactly this revision (etcd #18089).
        drops_tombstone: bool,
    },
    /// Creates a lease with a TTL in seconds. Without an ID, it gets the next free one.
    Grant {
        ttl: u64,
        id: Option<u64>,
    },
    Revoke {
        lease: u64,
    },
    /// Raises a member's NOSPACE alarm. The response is the error for the request that exceeded the quota.
    AlarmActivate(NodeId),
    /// Clears the alarms of all members.
    AlarmDisarm,
    AlarmList,
    /// Records that an added member is running.
    Publish(NodeId),
    /// Served by the receiving member after a linearizable read.
    MemberList,
    /// The member turns this into a configuration change once the leader has checked the learner.
    MemberPromote(NodeId),
    /// Shrinks the DB file of the member that receives it.
    Defragment,
    /// Saves a snapshot of the store.
    Save,
    /// Restores the saved snapshot.
    Restore {
        /// Moves the revision far above any that clients have seen, and marks the history as compacted
        /// (`--bump-revision`, `--mark-compacted`).
        bumps_revision: bool,
    },
    /// Raises an alarm at a client's request. The response lists it.
    AlarmRaise(Alarm),
    /// Clears one alarm. The response lists it if it was raised.
    AlarmClear(Alarm),
    /// Served by the receiving member.
    Status,
    /// The store answers with the full TTL, and the leader replaces that by the remaining time.
    TimeToLive {
        lease: u64,
        with_keys: bool,
    },
    LeaseList,
    /// Changes a member's peer URLs, which are not modelled.
    MemberUpdate(NodeId),
}

impl Request {
    pub fn range(range: Range) -> Request {
        Request::Range(Box::new(range))
    }

    pub fn put(key: impl Into<Bytes>, value: impl Into<Bytes>, lease: Option<u64>) -> Request {
        Request::Put(Put::new(key, value, lease))
    }

    pub fn delete(keys: Keys) -> Request {
        Request::Delete(Delete { keys, prev_kv: false })
    }

    /// Whether the receiving member serves the request without a linearizable read or a log entry. That includes a
    /// transaction whose operations are all serializable reads (`IsTxnSerializable`).
    pub fn is_local(&self) -> bool {
        let is_serializable = |request: &Request| matches!(request, Request::Range(range) if range.is_serializable);
        match self {
            Request::Txn { then, otherwise, .. } => then.iter().chain(otherwise).all(is_serializable),
            Request::Defragment | Request::Status | Request::TimeToLive { .. } | Request::LeaseList => true,
            _ => is_serializable(self),
        }
    }

    /// The bytes that count against the quota (`BackendQuota.Cost`); 0 for a request that needs no space.
    pub fn cost(&self) -> u64 {
        let total = |requests: &[Request]| requests.iter().map(Request::cost).sum::<u64>();
        match self {
            Request::Put(_) | Request::Grant { .. } => VERSION_OVERHEAD_BYTES + self.payload_bytes(),
            Request::Txn { then, otherwise, .. } => total(then).max(total(otherwise)),
            _ => 0,
        }
    }

    /// The total length of the keys and values in the request.
    pub fn payload_bytes(&self) -> u64 {
        match self {
            Request::Range(range) => range.keys.payload_bytes(),
            Request::Delete(Delete { keys, .. }) => keys.payload_bytes(),
            Request::Put(Put { key, value, .. }) => (key.len() + value.len()) as u64,
            Request::Txn { when, then, otherwise } => {
                let compared = when.iter().map(Compare::payload_bytes);
                compared.chain(then.iter().chain(otherwise).map(Request::payload_bytes)).sum()
            }
            _ => 0,
        }
    }
}

impl Compare {
    pub(super) fn payload_bytes(&self) -> u64 {
        let operand = if let Operand::Value(value) = &self.operand { value.len() } else { 0 };
        self.keys.payload_bytes() + operand as u64
    }
}
