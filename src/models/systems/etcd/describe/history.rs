//! The read modes for the CAP comparison, and the mapping of operations for the linearizability checker.

use checker_types::Value;
use describe::{CheckerOp, StoreGuarantee, StoreMode};
use raft::Call;

use crate::store::{Delete, Keys, Put, Range, RangeEnd, Request, ResponseBody, Selection};
use crate::{Operation, Outcome};

const CLUSTER: &[(&str, &str)] = &[("members", "5"), ("clients", "4")];

const fn store_profile(read_mode: &'static str, read: &'static str, guarantee: StoreGuarantee) -> StoreMode {
    StoreMode { description: read_mode, options: CLUSTER, write: "put KEY VALUE", read, failover: "", guarantee }
}

pub const STORES: &[StoreMode] = &[
    store_profile("", "get KEY", StoreGuarantee::Linearizable),
    store_profile("serializable reads", "get KEY --consistency=s", StoreGuarantee::StaleReads),
];

/// Maps puts, deletes and current reads of a single key to register operations, and all others to `None`.
pub fn checker_op(operation: &Operation, response: Option<&Outcome>) -> Option<CheckerOp> {
    let Operation::Call(Call::Execute(request) | Call::Local(request)) = operation else { return None };
    let pair = |key: &machines::Bytes, value: Value| Value::list([Value::text(&key.to_string()), value]);
    let (function, value) = match request {
        Request::Put(Put { key, value, lease: None, .. }) => ("put", pair(key, Value::text(&value.to_string()))),
        Request::Delete(Delete { keys: Keys { key, end: RangeEnd::Exact }, .. }) => ("delete", pair(key, Value::Nil)),
        Request::Range(range) => {
            let Range { keys: Keys { key, end: RangeEnd::Exact }, revision: None, pick: Selection::All, .. } = &**range
            else {
                return None;
            };
            let value_read = match response {
                Some(Outcome::Store(response)) => match &response.body {
                    ResponseBody::Range(result) => {
                        result.pairs.first().map(|pair| Value::text(&pair.value.to_string()))
                    }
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
