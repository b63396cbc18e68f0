//! ZooKeeper as a key-value store: for comparisons with other systems, and for the history checker.

use checker_types::{Assumptions, ConsistencyModel, ModelKind, Value};
use describe::{CheckerOp, Guarantee, StoreGuarantee, StoreMode};
use machines::key_value::Word;
use sim::NodeId;
use zab::Call;

use crate::client::recipe::sequence_number;
use crate::tree::{CreateMode, Data, Request, Response};
use crate::{Config, Operation, Outcome};

pub const STORES: &[StoreMode] = &[StoreMode {
    description: "",
    options: &[("servers", "5"), ("clients", "4")],
    write: "put KEY VALUE",
    read: "get KEY",
    failover: "",
    guarantee: StoreGuarantee::Sequential,
}];

/// Reads are local, so the guarantee is sequential consistency. It is checked if all clients are external: the history
/// of a simulated client leaves out writes, such as those of its recipes.
pub fn guarantee(config: &Config) -> Option<Guarantee> {
    config.is_external(NodeId(config.zab.server_count())).then(|| Guarantee {
        model: ModelKind::KeyValue,
        consistency: ConsistencyModel::SequentiallyConsistent,
        assumptions: Assumptions::default(),
    })
}

/// Maps an operation on one znode's data to a register operation. Returns None for all others.
pub fn checker_op(operation: &Operation, response: Option<&Outcome>) -> Option<CheckerOp> {
    let (function, path, data) = match (operation, response) {
        (Operation::Put { path, data }, _) => ("put", path, Some(data)),
        (Operation::Call(Call::Op(txn)), _) => register_op(&txn.request, response)?,
        // Reads of a missing znode fail and are not checked, so the deletions that servers make can be left out.
        (Operation::Relayed(Request::Create { path, data, is_sequential: false, .. }), _) => ("put", path, Some(data)),
        (Operation::Relayed(request), _) => register_op(request, response)?,
        _ => return None,
    };
    // The path of a sequential znode is unknown when its creation is invoked.
    if matches!(operation, Operation::Relayed(_)) && has_sequence_number(path) {
        return None;
    }
    let value = data.map_or(Value::Nil, |data| Value::Text(data.to_word()));
    Some(CheckerOp { function, value: Value::list([Value::text(path), value]) })
}

/// Returns the function, the znode and the data that is written or read.
fn register_op<'a>(
    request: &'a Request,
    response: Option<&'a Outcome>,
) -> Option<(&'static str, &'a Word, Option<&'a Data>)> {
    Some(match (request, response) {
        (
            Request::Set { path, data, .. }
            | Request::Create { path, data, mode: CreateMode::Persistent, is_sequential: false, .. },
            _,
        ) => ("put", path, Some(data)),
        (Request::Delete { path, .. }, _) => ("delete", path, None),
        (Request::Get { path, .. }, Some(Outcome::Tree(Response::Data { data, .. }))) => ("get", path, Some(data)),
        (Request::Get { path, .. }, _) => ("get", path, None),
        _ => return None,
    })
}

fn has_sequence_number(path: &str) -> bool {
    sequence_number(path).bytes().all(|byte| byte.is_ascii_digit())
}
