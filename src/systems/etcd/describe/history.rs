//! etcd in the comparison of stores: its read modes, and its operations as a checker reads them.

use checker_types::Value;
use describe::{CheckerOp, StoreMode};
use raft::Call;

use crate::store::{Body, Keys, Pick, Range, Request};
use crate::{Operation, Outcome};

const CLUSTER: &[(&str, &str)] = &[("members", "5"), ("clients", "4")];

const fn store(manner: &'static str, read: &'static str) -> StoreMode {
    StoreMode { description: manner, options: CLUSTER, write: "put KEY VALUE", read, failover: "" }
}

pub const STORES: &[StoreMode] = &[store("", "get KEY"), store("serializable reads", "get KEY --consistency=s")];

/// Maps puts, deletes and current reads of a single key to register operations, and all others to `None`.
pub fn checker_op(operation: &Operation, answer: Option<&Outcome>) -> Option<CheckerOp> {
    let Operation::Call(Call::Execute(request) | Call::Local(request)) = operation else { return None };
    let pair = |key: &str, value: Value| Value::list([Value::text(key), value]);
    let (function, value) = match request {
        Request::Put { key, value, lease: None } => ("put", pair(key, Value::text(value))),
        Request::Delete(Keys { key, is_prefix: false }) => ("delete", pair(key, Value::Nil)),
        Request::Range(Range { keys: Keys { key, is_prefix: false }, revision: None, pick: Pick::All, .. }) => {
            let seen = match answer {
                Some(Outcome::Store(answer)) => match &answer.body {
                    Body::Got(pairs) => pairs.first().map(|pair| Value::text(&pair.value)),
                    _ => None,
                },
                _ => None,
            };
            ("get", pair(key, seen.unwrap_or_default()))
        }
        _ => return None,
    };
    Some(CheckerOp { function, value })
}
