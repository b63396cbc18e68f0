//! How the store's types appear in traces.
//!
//! Raft's snapshots show the hash of the log and the state of the store, so `Hash` is part of a trace hash just as
//! `Inspect` is. Both leave out the options that a request does not use: adding one then changes no existing run.

use std::hash::{Hash, Hasher};

use text::{Inspect, Inspected};

use super::{
    Alarm, AlarmKind, Compare, Delete, Deletion, Keys, Operand, Operator, Put, Range, RangeEnd, RangeResult, Request,
    SortTarget, Store,
};

/// A trace shows only the number of keys of a store with more versions than this.
const MAX_SHOWN_VERSIONS: u64 = 20_000;
/// A trace shows only the first keys of a response with more than this.
const MAX_SHOWN_PAIRS: usize = 1_000;

fn hash_if_set<T: Default + Hash + PartialEq>(options: T, state: &mut impl Hasher) {
    if options != T::default() {
        options.hash(state);
    }
}

/// `None`, which a trace leaves out, for a default value.
fn if_set<T: Default + PartialEq>(value: T) -> Option<T> {
    (value != T::default()).then_some(value)
}

impl Hash for Request {
    fn hash<H: Hasher>(&self, state: &mut H) {
        std::mem::discriminant(self).hash(state);
        match self {
            Request::Range(range) => {
                (&range.keys, range.revision, range.pick, range.is_serializable).hash(state);
                let bounds = range.filters().map(|(_, bound)| bound);
                hash_if_set(
                    (range.limit, range.order, range.sort_by, range.keys_only, range.count_only, bounds),
                    state,
                );
            }
            Request::Put(Put { key, value, lease, prev_kv, ignore_value, ignore_lease }) => {
                (key, value, lease).hash(state);
                hash_if_set((*prev_kv, *ignore_value, *ignore_lease), state);
            }
            Request::Delete(Delete { keys, prev_kv }) => {
                keys.hash(state);
                hash_if_set(*prev_kv, state);
            }
            Request::Txn { when, then, otherwise } => (when, then, otherwise).hash(state),
            Request::Compact { revision: number, drops_tombstone: flag }
            | Request::TimeToLive { lease: number, with_keys: flag } => (number, flag).hash(state),
            Request::Grant { ttl, id } => {
                ttl.hash(state);
                hash_if_set(*id, state);
            }
            Request::Revoke { lease } => lease.hash(state),
            Request::AlarmActivate(member)
            | Request::Publish(member)
            | Request::MemberPromote(member)
            | Request::MemberUpdate(member) => member.hash(state),
            Request::Restore { bumps_revision } => bumps_revision.hash(state),
            Request::AlarmRaise(alarm) | Request::AlarmClear(alarm) => alarm.hash(state),
            Request::AlarmDisarm
            | Request::AlarmList
            | Request::MemberList
            | Request::Defragment
            | Request::Save
            | Request::Status
            | Request::LeaseList => {}
        }
    }
}

impl Hash for Compare {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (std::mem::discriminant(&self.operand), &self.keys.key).hash(state);
        match &self.operand {
            Operand::Create(number) | Operand::Mod(number) | Operand::Version(number) | Operand::Lease(number) => {
                number.hash(state);
            }
            Operand::Value(value) => value.hash(state),
        }
        hash_if_set((self.operator, self.keys.end.clone()), state);
    }
}

impl Hash for Alarm {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match *self {
            Alarm { member: Some(member), kind: AlarmKind::NoSpace } => member.hash(state),
            Alarm { member, kind } => (member, kind).hash(state),
        }
    }
}

/// Takes constant time, since the digest stands for the replicated state.
impl Hash for Store {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (machines::Machine::digest(self), &self.new_changes, self.last_cost).hash(state);
    }
}

fn range_end(keys: &Keys) -> Option<&machines::Bytes> {
    if let RangeEnd::Before(end) = &keys.end { Some(end) } else { None }
}

impl Inspect for Keys {
    fn inspect(&self) -> Inspected {
        let (is_prefix, from_key) = (self.end == RangeEnd::Prefix, self.end == RangeEnd::FromKey);
        Inspected::record(
            "Keys",
            &[("key", &self.key), ("is_prefix", &is_prefix), ("from_key", &from_key), ("range_end", &range_end(self))],
        )
    }
}

impl Inspect for Range {
    fn inspect(&self) -> Inspected {
        Inspected::record(
            "Range",
            &[
                ("keys", &self.keys),
                ("revision", &self.revision),
                ("pick", &self.pick),
                ("is_serializable", &self.is_serializable),
                ("limit", &self.limit),
                ("order", &self.order),
                ("sort_by", &if_set::<SortTarget>(self.sort_by)),
                ("keys_only", &self.keys_only),
                ("count_only", &self.count_only),
                ("min_mod_revision", &if_set(self.min_mod_revision)),
                ("max_mod_revision", &if_set(self.max_mod_revision)),
                ("min_create_revision", &if_set(self.min_create_revision)),
                ("max_create_revision", &if_set(self.max_create_revision)),
            ],
        )
    }
}

impl Inspect for Delete {
    fn inspect(&self) -> Inspected {
        if self.prev_kv {
            Inspected::record("Delete", &[("keys", &self.keys), ("prev_kv", &true)])
        } else {
            self.keys.inspect()
        }
    }
}

impl Inspect for Compare {
    fn inspect(&self) -> Inspected {
        let (target, operand): (&str, (&'static str, &dyn Inspect)) = match &self.operand {
            Operand::Create(number) => ("Create", ("number", number)),
            Operand::Mod(number) => ("Mod", ("number", number)),
            Operand::Version(number) => ("Version", ("number", number)),
            Operand::Lease(number) => ("Lease", ("number", number)),
            Operand::Value(value) => ("Value", ("value", value)),
        };
        let keys: (&'static str, &dyn Inspect) =
            if self.keys.end == RangeEnd::Exact { ("key", &self.keys.key) } else { ("keys", &self.keys) };
        let operator = if_set::<Operator>(self.operator);
        Inspected::record("Compare", &[("target", &target), keys, ("operator", &operator), operand])
    }
}

impl Inspect for RangeResult {
    fn inspect(&self) -> Inspected {
        let pairs = &self.pairs[..self.pairs.len().min(MAX_SHOWN_PAIRS)];
        if self.count == pairs.len() as u64 {
            return pairs.inspect();
        }
        Inspected::record("Got", &[("pairs", &pairs), ("count", &self.count), ("more", &self.more)])
    }
}

impl Inspect for Deletion {
    fn inspect(&self) -> Inspected {
        match &self.previous[..self.previous.len().min(MAX_SHOWN_PAIRS)] {
            [] => self.count.inspect(),
            previous => Inspected::record("Deleted", &[("count", &self.count), ("previous", &previous)]),
        }
    }
}

impl Inspect for Alarm {
    fn inspect(&self) -> Inspected {
        match self {
            Alarm { member: Some(member), kind: AlarmKind::NoSpace } => member.inspect(),
            _ => self.to_string().inspect(),
        }
    }
}

impl Inspect for Store {
    fn inspect(&self) -> Inspected {
        let is_shown = self.history.version_count <= MAX_SHOWN_VERSIONS;
        let versions = is_shown.then(|| self.history.by_key().collect::<Vec<_>>());
        Inspected::record(
            "Store",
            &[
                ("revision", &self.revision),
                ("compacted", &self.compacted),
                ("keys", versions.as_ref().map_or(&self.history.key_count as &dyn Inspect, |versions| versions)),
                ("leases", &self.leases),
                ("last_lease", &self.last_lease),
                ("alarms", &self.alarms),
                ("started", &self.started),
                ("bytes", &self.bytes),
                ("checksum", &self.history.checksum),
                ("saved", &self.saved),
                ("restores", &self.restores),
                ("new_changes", &self.new_changes),
                ("last_cost", &self.last_cost),
            ],
        )
    }
}
