//! Ranges, puts, deletes and transactions (`etcdserver/txn`).

use std::cmp::Ordering;

use machines::Bytes;

use super::history::{Record, Value, Version};
use super::{
    Change, Compare, Delete, Deletion, KeyValue, Operand, Operator, Put, Range, RangeResult, Request, ResponseBody,
    Selection, SortOrder, SortTarget, Store, StoreError,
};

/// Reads at this revision see every change, including those of the transaction in progress.
pub const NEWEST: u64 = u64::MAX;

/// The revision that a request creates if it changes a key, and its number of changes so far.
pub struct WriteTxn {
    pub revision: u64,
    pub changes: u64,
}

/// Builds the response to a request, passing everything but transactions to `execute`. `path` has the results of the
/// transactions' comparisons, in the order of [`Store::plan`].
pub fn follow_path(
    request: &Request,
    path: &mut std::slice::Iter<'_, bool>,
    execute: &mut dyn FnMut(&Request) -> ResponseBody,
) -> ResponseBody {
    let Request::Txn { then, otherwise, .. } = request else { return execute(request) };
    let succeeded = path.next() == Some(&true);
    let branch = if succeeded { then } else { otherwise };
    ResponseBody::Txn { succeeded, responses: branch.iter().map(|inner| follow_path(inner, path, execute)).collect() }
}

impl Store {
    /// Decides which branch each transaction takes, and checks the operations on that path. Nested comparisons, too,
    /// see the state before the request (`compareToPath`, `checkTxn`).
    pub(super) fn plan(&self, request: &Request, path: &mut Vec<bool>) -> Result<(), StoreError> {
        match request {
            Request::Range(range) => match range.revision {
                // A range by itself skips `checkRange`.
                Some(..0) if path.is_empty() => Ok(()),
                Some(revision) if revision > self.revision.cast_signed() => Err(StoreError::FutureRevision),
                Some(revision) if revision < self.compact_revision() => Err(StoreError::Compacted),
                _ => Ok(()),
            },
            Request::Put(put) => {
                let lacks_lease = put.lease.is_some_and(|lease| !self.leases.contains_key(&lease));
                let lacks_key = (put.ignore_value || put.ignore_lease) && self.get(&put.key).is_none();
                // etcd checks the lease first for a put by itself, and the key first in a transaction.
                match (lacks_lease, lacks_key) {
                    (true, true) if path.is_empty() => Err(StoreError::LeaseNotFound),
                    (_, true) => Err(StoreError::KeyNotFound),
                    (true, false) => Err(StoreError::LeaseNotFound),
                    (false, false) => Ok(()),
                }
            }
            Request::Txn { when, then, otherwise } => {
                let succeeded = when.iter().all(|compare| self.compare(compare));
                path.push(succeeded);
                let branch = if succeeded { then } else { otherwise };
                branch.iter().try_for_each(|inner| self.plan(inner, path))
            }
            _ => Ok(()),
        }
    }

    fn compare(&self, compare: &Compare) -> bool {
        let mut pairs = self.history.range(&compare.keys, NEWEST).filter_map(Record::to_key_value).peekable();
        if pairs.peek().is_none() {
            return !matches!(compare.operand, Operand::Value(_)) && compare.holds_for(&KeyValue::default());
        }
        pairs.all(|pair| compare.holds_for(&pair))
    }

    /// Reads a range (`executeRange`).
    pub(super) fn range(&self, range: &Range) -> RangeResult {
        let Range { keys_only, count_only, .. } = *range;
        let limit = range.limit.map_or(usize::MAX, |limit| usize::try_from(limit).unwrap_or(usize::MAX));
        // As in etcd, a sort target without an order sorts only the keys that were read under the limit.
        let reads_all = range.order.is_some() || range.is_filtered() || range.pick != Selection::All;
        let wanted = match (count_only, reads_all) {
            (true, _) => 0,
            (false, true) => usize::MAX,
            (false, false) => limit.saturating_add(1),
        };
        let mut records = self.history.range(&range.keys, range.read_revision().unwrap_or(NEWEST)).fuse();
        let mut pairs: Vec<KeyValue> = records.by_ref().take(wanted).filter_map(Record::to_key_value).collect();
        let mut count = (pairs.len() + records.count()) as u64;
        pairs.retain(|pair| passes_filters(range, pair));
        if range.pick != Selection::All {
            pairs = pick(range.pick, pairs).into_iter().collect();
            count = pairs.len() as u64;
        }
        match (range.sort_by, range.order) {
            (SortTarget::Key, None | Some(SortOrder::Ascend)) => {}
            (target, order) => pairs.sort_unstable_by(|one, other| {
                let ordering = compare_by(target, one, other);
                let ordering = if order == Some(SortOrder::Descend) { ordering.reverse() } else { ordering };
                ordering.then_with(|| one.key.cmp(&other.key))
            }),
        }
        let more = pairs.len() > limit;
        pairs.truncate(limit);
        pairs.shrink_to_fit();
        if keys_only {
            pairs.iter_mut().for_each(|pair| pair.value = Bytes::default());
        }
        RangeResult { pairs, count, more, keys_only, count_only }
    }

    pub(super) fn put(&mut self, put: &Put, txn: &mut WriteTxn) -> ResponseBody {
        let current = self.history.get(&put.key, NEWEST);
        let old = current.and_then(|record| record.version.value.as_ref());
        let value = Value {
            text: old.filter(|_| put.ignore_value).map_or(&put.value, |old| &old.text).clone(),
            created: old.map_or(txn.revision, |old| old.created),
            version: old.map_or(1, |old| old.version + 1),
            lease: old.filter(|_| put.ignore_lease).map_or(put.lease, |old| old.lease),
        };
        let replaced = current.filter(|_| put.prev_kv).and_then(Record::to_key_value);
        self.write_version(&put.key, Some(value), txn);
        replaced.map_or(ResponseBody::Done, |pair| ResponseBody::Replaced(Box::new(pair)))
    }

    pub(super) fn delete(&mut self, Delete { keys, prev_kv }: &Delete, txn: &mut WriteTxn) -> Deletion {
        let pairs: Vec<KeyValue> = self.history.range(keys, NEWEST).filter_map(Record::to_key_value).collect();
        for pair in &pairs {
            self.write_version(&pair.key, None, txn);
        }
        Deletion { count: pairs.len() as u64, previous: if *prev_kv { pairs } else { Vec::new() } }
    }

    /// Writes a value, or a tombstone if there is none.
    pub(super) fn write_version(&mut self, key: &Bytes, value: Option<Value>, txn: &mut WriteTxn) {
        let text = value.as_ref().map(|value| value.text.clone());
        self.new_changes.push(Change { revision: txn.revision, key: key.clone(), value: text });
        self.history.push(key, Version { revision: txn.revision, sub: txn.changes, value });
        txn.changes += 1;
    }
}

impl Compare {
    /// Whether the comparison is true of a key. A missing key has the default metadata.
    fn holds_for(&self, pair: &KeyValue) -> bool {
        let ordering = match &self.operand {
            Operand::Create(number) => pair.create_revision.cast_signed().cmp(number),
            Operand::Mod(number) => pair.mod_revision.cast_signed().cmp(number),
            Operand::Version(number) => pair.version.cast_signed().cmp(number),
            Operand::Value(value) => pair.value.cmp(value),
            Operand::Lease(lease) => pair.lease.unwrap_or_default().cast_signed().cmp(lease),
        };
        match self.operator {
            Operator::Equal => ordering.is_eq(),
            Operator::NotEqual => ordering.is_ne(),
            Operator::Less => ordering.is_lt(),
            Operator::Greater => ordering.is_gt(),
        }
    }
}

fn passes_filters(range: &Range, pair: &KeyValue) -> bool {
    let is_within = |revision: u64, min: i64, max: i64| {
        revision.cast_signed() >= min && (max == 0 || revision.cast_signed() <= max)
    };
    is_within(pair.mod_revision, range.min_mod_revision, range.max_mod_revision)
        && is_within(pair.create_revision, range.min_create_revision, range.max_create_revision)
}

fn pick(selection: Selection, pairs: Vec<KeyValue>) -> Option<KeyValue> {
    match selection {
        Selection::LastBefore(end) => {
            pairs.into_iter().filter(|pair| pair.create_revision < end).max_by_key(|pair| pair.create_revision)
        }
        Selection::All | Selection::First => pairs.into_iter().min_by_key(|pair| pair.create_revision),
    }
}

fn compare_by(target: SortTarget, one: &KeyValue, other: &KeyValue) -> Ordering {
    match target {
        SortTarget::Key => one.key.cmp(&other.key),
        SortTarget::Version => one.version.cmp(&other.version),
        SortTarget::Create => one.create_revision.cmp(&other.create_revision),
        SortTarget::Mod => one.mod_revision.cmp(&other.mod_revision),
        SortTarget::Value => one.value.cmp(&other.value),
    }
}
