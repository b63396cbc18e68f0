//! The effect of a request, for a log cell.

use machines::OpSummary;

use super::{CreateMode, ROOT, Request, parent};
use crate::client::recipe::lock_znode_name;

/// A multi is summarized by its first write.
pub(super) fn summarize(request: &Request) -> OpSummary {
    let lock = |path: &str| parent(path).trim_start_matches('/').to_owned();
    match request {
        Request::Create { path, is_sequential: true, .. } if lock_znode_name(&format!("{path}{:010}", 0)).is_some() => {
            OpSummary::Lock { name: lock(path) }
        }
        Request::Create { path, mode: CreateMode::Ephemeral, .. } if parent(path) != ROOT => {
            OpSummary::Register { service: parent(path).to_owned() }
        }
        Request::Create { path, data, .. } | Request::Set { path, data, .. } => OpSummary::put(path, data),
        Request::Delete { path, .. } if lock_znode_name(path).is_some() => OpSummary::Unlock { name: lock(path) },
        Request::Delete { path, .. } => OpSummary::Delete { key: path.to_string() },
        Request::Multi(parts) => parts.iter().map(summarize).find(|op| *op != OpSummary::None).unwrap_or_default(),
        Request::CloseSession { .. } => OpSummary::Other("close"),
        _ => OpSummary::None,
    }
}
