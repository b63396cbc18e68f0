//! The checks of a request that need no state (`api/v3rpc/key.go`).

use machines::{Bytes, Machine};

use super::{Delete, Keys, Put, RangeEnd, Request, Store, StoreError};

/// The default of `--max-txn-ops`.
pub const MAX_TXN_OPS: usize = 128;
/// The default of `--max-request-bytes`, 1.5 MiB.
pub const MAX_REQUEST_BYTES: u64 = 1536 * 1024;
/// The Protobuf overhead of a large put beyond its key and value, including the request ID.
const PROPOSAL_OVERHEAD_BYTES: u64 = 23;
/// The approximate overhead of each comparison and operation of a transaction.
const OPERATION_OVERHEAD_BYTES: u64 = 8;

impl Request {
    /// Checks the request as a member does before it reads or proposes anything.
    ///
    /// # Errors
    /// The first error in etcd's order: an invalid field, too many operations, a key that is written twice, and a
    /// proposal above [`MAX_REQUEST_BYTES`].
    pub fn validate(&self) -> Result<(), StoreError> {
        check_fields(self, MAX_TXN_OPS)?;
        if let Request::Txn { then, otherwise, .. } = self {
            collect_writes(then)?;
            collect_writes(otherwise)?;
        }
        let size = PROPOSAL_OVERHEAD_BYTES + self.payload_bytes() + OPERATION_OVERHEAD_BYTES * count_operations(self);
        if size > MAX_REQUEST_BYTES && !Store::is_read(self) { Err(StoreError::RequestTooLarge) } else { Ok(()) }
    }
}

fn count_operations(request: &Request) -> u64 {
    let Request::Txn { when, then, otherwise } = request else { return 0 };
    when.len() as u64 + then.iter().chain(otherwise).map(|inner| 1 + count_operations(inner)).sum::<u64>()
}

/// An empty prefix is valid, because clients send it as the range of all keys.
fn check_keys(keys: &Keys) -> Result<(), StoreError> {
    if keys.key.is_empty() && keys.end != RangeEnd::Prefix { Err(StoreError::EmptyKey) } else { Ok(()) }
}

/// The first part of [`Request::validate`] (`checkTxnRequest`). A nested transaction may have as many operations as
/// its parents leave of the limit.
///
/// # Errors
/// The first invalid field, or too many operations.
pub fn check_fields(request: &Request, max_operations: usize) -> Result<(), StoreError> {
    match request {
        Request::Range(range) => check_keys(&range.keys),
        Request::Delete(Delete { keys, .. }) => check_keys(keys),
        Request::Put(Put { key, .. }) if key.is_empty() => Err(StoreError::EmptyKey),
        Request::Put(Put { ignore_value: true, value, .. }) if !value.is_empty() => Err(StoreError::ValueProvided),
        Request::Put(Put { ignore_lease: true, lease: Some(_), .. }) => Err(StoreError::LeaseProvided),
        Request::Txn { when, then, otherwise } => {
            let operations = when.len().max(then.len()).max(otherwise.len());
            let left = max_operations.checked_sub(operations).ok_or(StoreError::TooManyOps)?;
            when.iter().try_for_each(|compare| check_keys(&compare.keys))?;
            then.iter().chain(otherwise).try_for_each(|inner| check_fields(inner, left))
        }
        _ => Ok(()),
    }
}

/// The keys that a branch may put and delete.
#[derive(Default)]
struct Writes<'a> {
    puts: Vec<&'a Bytes>,
    deletes: Vec<&'a Keys>,
}

impl<'a> Writes<'a> {
    /// Adds puts, unless one of the deletes so far covers one of them.
    fn add_puts(&mut self, mut puts: Vec<&'a Bytes>, are_alternatives: bool) -> Result<(), StoreError> {
        puts.sort_unstable();
        if are_alternatives {
            puts.dedup();
        }
        let covers_put = |keys: &&Keys| {
            let first = puts.get(puts.partition_point(|key| **key < keys.key));
            first.is_some_and(|key| keys.contains(key))
        };
        if self.deletes.iter().any(covers_put) {
            return Err(StoreError::DuplicateKey);
        }
        self.puts.extend(puts);
        Ok(())
    }
}

/// Checks that a branch neither puts a key twice nor puts and deletes it (`checkIntervals`).
///
/// Like etcd, this overlooks deletes with `--from-key`, and a nested delete of a key that an earlier nested transaction
/// puts.
fn collect_writes(requests: &[Request]) -> Result<Writes<'_>, StoreError> {
    let (mut writes, mut own_puts) = (Writes::default(), Vec::new());
    for request in requests {
        match request {
            Request::Delete(Delete { keys, .. }) if keys.end != RangeEnd::FromKey => writes.deletes.push(keys),
            Request::Put(Put { key, .. }) => own_puts.push(key),
            _ => {}
        }
    }
    for request in requests {
        let Request::Txn { then, otherwise, .. } = request else { continue };
        let (then, otherwise) = (collect_writes(then)?, collect_writes(otherwise)?);
        writes.add_puts([then.puts, otherwise.puts].concat(), true)?;
        writes.deletes.extend(then.deletes.into_iter().chain(otherwise.deletes));
    }
    writes.add_puts(own_puts, false)?;
    writes.puts.sort_unstable();
    if writes.puts.windows(2).any(|pair| pair[0] == pair[1]) { Err(StoreError::DuplicateKey) } else { Ok(writes) }
}
