//! The read modes for the CAP comparison, and the mapping of operations for the linearizability checker.

use checker_types::Value;
use describe::{CheckerOp, StoreGuarantee, StoreMode};

use crate::rpc::{Datacenter, Method, Rpc};
use crate::store::{ReplyBody, Request};
use crate::{Operation, Outcome};

const fn store_profile(read_mode: &'static str, read: &'static str, guarantee: StoreGuarantee) -> StoreMode {
    StoreMode {
        description: read_mode,
        options: &[("servers", "5"), ("clients", "4")],
        write: "put KEY VALUE",
        read,
        failover: "",
        guarantee,
    }
}

pub const STORES: &[StoreMode] = &[
    store_profile("", "get KEY", StoreGuarantee::LeaderReads),
    store_profile("consistent reads", "get KEY --consistent", StoreGuarantee::Linearizable),
    store_profile("stale reads", "get KEY --stale", StoreGuarantee::StaleReads),
];

/// Converts a plain KV operation for the checker. Keys in dc2 are registers of their own.
pub fn checker_op(operation: &Operation, reply: Option<&Outcome>) -> Option<CheckerOp> {
    let Operation::Rpc(Rpc { method: Method::Store(request), .. }, datacenter) = operation else { return None };
    let prefix = if *datacenter == Datacenter::Dc2 { "dc2/" } else { "" };
    let pair = |key: &str, value: Value| Value::list([Value::text(&format!("{prefix}{key}")), value]);
    let (function, value) = match request {
        Request::Put { key, value, cas: None, .. } => ("put", pair(key, Value::text(value))),
        Request::Delete { key, cas: None } => ("delete", pair(key, Value::Nil)),
        Request::Get(key) => {
            let value_read = match reply {
                Some(Outcome::Store(reply)) => match &reply.body {
                    ReplyBody::Found(entry) => entry.as_ref().map(|entry| Value::text(&entry.value)),
                    _ => None,
                },
                _ => None,
            };
            ("get", pair(key, value_read.unwrap_or_default()))
        }
        _ => return None,
    };
    Some(CheckerOp { function, value })
}
