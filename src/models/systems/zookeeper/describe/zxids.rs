//! The operations of a run with external clients, in the format of the checker's MVCC model, with zxids as revisions.
//!
//! Only reads that find a znode are checked, so the deletions that servers make need no operation.

use checker_types::{Assumptions, ConsistencyModel, ModelKind, Value};
use describe::{CheckerOp, Guarantee};
use sim::fingerprint::hash_of;
use zab::{Call, Zxid};

use crate::tree::{Data, ROOT, Request, Response};
use crate::{Config, Operation, Outcome};

/// Longer data is replaced by its hash.
const MAX_DATA_BYTES: usize = 32;

/// Writes are linearizable, and a read returns the state at its zxid. Service instances write outside of the history.
pub fn guarantee(config: &Config) -> Option<Guarantee> {
    let has_instances = config.services.initial_instances + config.services.standby > 0;
    (!config.external_clients.is_default() && !has_instances).then(|| Guarantee {
        model: ModelKind::Mvcc,
        consistency: ConsistencyModel::Linearizable,
        assumptions: Assumptions::default(),
    })
}

/// The outcome of a simulated client has no zxid, so its writes stay indeterminate.
pub fn checker_op(operation: &Operation, outcome: Option<&Outcome>) -> Option<CheckerOp> {
    let request = match (operation, outcome) {
        (Operation::Call(Call::Op(txn)), _) => &*txn.request,
        (Operation::Put { path, data }, None) => {
            return Some(CheckerOp { function: "set", value: Value::list([put(path, data)]) });
        }
        (Operation::Acquire(..), None) => {
            let anything = step("change", [Value::text(ROOT), Value::Nil]);
            return Some(CheckerOp { function: "recipe", value: Value::list([anything]) });
        }
        _ => return None,
    };
    let function = match request {
        Request::Create { .. } => "create",
        Request::Set { .. } => "set",
        Request::Delete { .. } => "delete",
        Request::Multi(_) | Request::MultiRead(_) => "multi",
        Request::Get { .. } => "get",
        Request::Exists { .. } => "stat",
        _ => return None,
    };
    let value = match outcome {
        None => Value::list(request.parts().iter().filter_map(write)),
        Some(Outcome::Relayed { response, zxid }) => {
            let responses = if let Response::Multi(parts) = response { parts } else { std::slice::from_ref(response) };
            let parts = request.parts().iter().zip(responses);
            let steps = parts.filter_map(|(request, response)| completed_step(request, response, *zxid));
            // A read is served locally, and may be stale.
            let revision = if request.is_read() { Value::Nil } else { number(zxid.to_u64()) };
            Value::list([revision, Value::list(steps)])
        }
        Some(_) => return None,
    };
    Some(CheckerOp { function, value })
}

/// The write that a request may make.
fn write(request: &Request) -> Option<Value> {
    match request {
        // `:` is the character after the digits.
        Request::Create { path, is_sequential: true, .. } => {
            Some(step("change", [format!("{path}0"), format!("{path}:")].map(|bound| Value::text(&bound))))
        }
        Request::Create { path, data, .. } | Request::Set { path, data, .. } => Some(put(path, data)),
        Request::Delete { path, .. } => Some(step("delete", bounds(path))),
        _ => None,
    }
}

fn completed_step(request: &Request, response: &Response, zxid: Zxid) -> Option<Value> {
    let (path, stat, data) = match (request, response) {
        (Request::Create { data, .. }, Response::Created(path) | Response::CreatedWithStat(path, _)) => {
            return Some(put(path, data));
        }
        (Request::Get { path, .. }, Response::Data { data, stat }) => (path, stat, data_value(data)),
        (Request::Exists { path, .. }, Response::Stat(stat)) => (path, stat, Value::Nil),
        _ => return write(request),
    };
    let [start, end] = bounds(path);
    let found = Value::list([Value::list([start.clone(), number(stat.mzxid), data])]);
    // No operation wrote the znodes that a server starts with.
    (stat.mzxid > 0).then(|| step("read", [number(zxid.to_u64()), start, end, found]))
}

fn put(path: &str, data: &Data) -> Value {
    step("put", [Value::text(path), data_value(data), Value::Bool(true)])
}

/// The range that contains only this path.
fn bounds(path: &str) -> [Value; 2] {
    [Value::text(path), Value::text(&format!("{path}\0"))]
}

fn step<const N: usize>(name: &str, arguments: [Value; N]) -> Value {
    Value::list([Value::Symbol(name.into())].into_iter().chain(arguments))
}

fn number(number: u64) -> Value {
    Value::Int(number.cast_signed())
}

fn data_value(data: &Data) -> Value {
    if data.len() <= MAX_DATA_BYTES { Value::Text(data.to_word()) } else { number(hash_of(data)) }
}
