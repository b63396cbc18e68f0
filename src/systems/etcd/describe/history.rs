//! The read modes for the CAP comparison, and the mapping of operations for the linearizability checker.

use checker_types::Value;
use describe::{CheckerOp, StoreGuarantee, StoreMode};
use raft::Call;

use crate::store::{Keys, Range, Request, ResponseBody, Selection};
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
    let pair = |key: &str, value: Value| Value::list([Value::text(key), value]);
    let (function, value) = match request {
        Request::Put { key, value, lease: None } => ("put", pair(key, Value::text(value))),
        Request::Delete(Keys { key, is_prefix: false }) => ("delete", pair(key, Value::Nil)),
        Request::Range(Range {
            keys: Keys { key, is_prefix: false }, revision: None, pick: Selection::All, ..
        }) => {
            let value_read = match response {
                Some(Outcome::Store(response)) => match &response.body {
                    ResponseBody::Range(pairs) => pairs.first().map(|pair| Value::text(&pair.value)),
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
