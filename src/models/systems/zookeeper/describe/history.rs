//! ZooKeeper as a key-value store: for comparisons with other systems, and for the history checker.

use checker_types::Value;
use describe::{CheckerOp, StoreGuarantee, StoreMode};
use zab::Call;

use crate::tree::{CreateMode, Request, Response};
use crate::{Operation, Outcome};

pub const STORES: &[StoreMode] = &[StoreMode {
    description: "",
    options: &[("servers", "5"), ("clients", "4")],
    write: "put KEY VALUE",
    read: "get KEY",
    failover: "",
    guarantee: StoreGuarantee::Sequential,
}];

/// Maps an operation on one znode's data to a register operation. Returns None for all others.
pub fn checker_op(operation: &Operation, response: Option<&Outcome>) -> Option<CheckerOp> {
    let pair = |path: &str, value: Value| Value::list([Value::text(path), value]);
    let request = match operation {
        Operation::Put { path, data } => {
            return Some(CheckerOp { function: "put", value: pair(path, Value::Text(data.to_word())) });
        }
        Operation::Call(Call::Op(txn)) => &*txn.request,
        _ => return None,
    };
    let (function, value) = match request {
        Request::Set { path, data, .. }
        | Request::Create { path, data, mode: CreateMode::Persistent, is_sequential: false, .. } => {
            ("put", pair(path, Value::Text(data.to_word())))
        }
        Request::Delete { path, .. } => ("delete", pair(path, Value::Nil)),
        Request::Get { path, .. } => match response {
            Some(Outcome::Tree(Response::Data { data, .. })) => ("get", pair(path, Value::Text(data.to_word()))),
            _ => ("get", pair(path, Value::Nil)),
        },
        _ => return None,
    };
    Some(CheckerOp { function, value })
}
