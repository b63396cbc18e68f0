//! The effect of a request, for a log cell.

use machines::{Bytes, OpSummary};

use super::{Put, Request};
use crate::client::lock::LOCK_VALUE;
use crate::client::registry::{PREFIX, instance_address};

/// The lock that a key named `LOCK/LEASE` queues for. Real applications write the lease in hexadecimal, and no value.
pub fn lock_name<'a>(key: &'a Bytes, value: &Bytes, lease: Option<u64>) -> Option<&'a str> {
    let (name, suffix) = key.as_str()?.rsplit_once('/')?;
    let lease = lease.filter(|_| value.is_empty() || **value == *LOCK_VALUE.as_bytes())?;
    (suffix.parse() == Ok(lease) || u64::from_str_radix(suffix, 16) == Ok(lease)).then_some(name)
}

/// A transaction is summarized by the first write of its `then` branch.
pub(super) fn summarize(request: &Request) -> OpSummary {
    match request {
        Request::Put(Put { key, .. }) if instance_address(key).is_some() => {
            OpSummary::Register { service: PREFIX.to_owned() }
        }
        Request::Put(Put { key, value, lease, .. }) => match lock_name(key, value, *lease) {
            Some(name) => OpSummary::Lock { name: name.to_owned() },
            None => OpSummary::put(key.brief(), value.brief()),
        },
        Request::Delete(delete) => {
            // A bare number would say nothing, and is usually the lease in the key of a lock.
            let parts = delete.keys.key.as_str().and_then(|key| key.rsplit_once('/'));
            match parts.filter(|(_, suffix)| suffix.parse::<u64>().is_ok()) {
                Some(_) => OpSummary::Other("delete"),
                None => OpSummary::Delete { key: delete.keys.key.brief().to_string() },
            }
        }
        Request::Txn { then, .. } => then.iter().map(summarize).find(|op| *op != OpSummary::None).unwrap_or_default(),
        Request::Grant { .. } => OpSummary::Other("lease"),
        Request::Revoke { .. } => OpSummary::Other("revoke"),
        _ => OpSummary::None,
    }
}
