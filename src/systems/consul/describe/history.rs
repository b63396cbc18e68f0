//! The read modes for the CAP comparison, and the history as the checker reads it.

use checker_types::Value;
use describe::{CheckerOp, StoreMode};

use crate::rpc::{Datacenter, Method, Rpc};
use crate::store::{Body, Request};
use crate::{Operation, Outcome};

const fn store(manner: &'static str, read: &'static str) -> StoreMode {
    StoreMode {
        description: manner,
        options: &[("servers", "5"), ("clients", "4")],
        write: "put KEY VALUE",
        read,
        failover: "",
    }
}

pub const STORES: &[StoreMode] =
    &[store("", "get KEY"), store("consistent reads", "get KEY --consistent"), store("stale reads", "get KEY --stale")];

/// Converts a plain KV operation for the checker. Keys in dc2 are registers of their own.
pub fn said(operation: &Operation, answer: Option<&Outcome>) -> Option<CheckerOp> {
    let Operation::Rpc(Rpc { method: Method::Store(request), .. }, datacenter) = operation else { return None };
    let prefix = if *datacenter == Datacenter::Dc2 { "dc2/" } else { "" };
    let pair = |key: &str, value: Value| Value::list([Value::text(&format!("{prefix}{key}")), value]);
    let (function, value) = match request {
        Request::Put { key, value, cas: None, .. } => ("put", pair(key, Value::text(value))),
        Request::Delete { key, cas: None } => ("delete", pair(key, Value::Nil)),
        Request::Get(key) => {
            let seen = match answer {
                Some(Outcome::Store(answer)) => match &answer.body {
                    Body::Found(entry) => entry.as_ref().map(|entry| Value::text(&entry.value)),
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
