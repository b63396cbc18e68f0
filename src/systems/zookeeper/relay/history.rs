//! Reports an external client's requests to the history and to the ghost.

use sim::{Completion, OperationId};
use zab::{Call, Zxid};

use crate::tree::{DataTree, Request, Response};
use crate::watches::WatchMode;
use crate::{Ctx, Operation, Outcome, Output};

/// Records the invocation of a request. Each part of a multi is an operation, because the checker has one register
/// per znode.
pub fn invoke(call: &Call<DataTree>, ctx: &mut Ctx<'_>) -> Vec<OperationId> {
    let Call::Op(txn) = call else { return vec![ctx.invoke(Operation::Call(call.clone()))] };
    let parts = match &txn.request {
        Request::SetWatches { .. } => &[],
        request => request.parts(),
    };
    parts.iter().map(|part| ctx.invoke(Operation::Relayed(part.clone()))).collect()
}

/// Records a reply at `zxid`.
pub fn complete(operations: &[OperationId], call: &Call<DataTree>, response: &Response, zxid: Zxid, ctx: &mut Ctx<'_>) {
    let part_of_response = |index: usize| match response {
        Response::Multi(parts) => parts.get(index).unwrap_or(response),
        _ => response,
    };
    if let Call::Op(txn) = call {
        if let Request::RemoveWatches { path, only_checks: false, .. } = &txn.request {
            ctx.output(Output::WatchesRemoved { path: path.clone() });
        }
        if let Some((path, mode)) = txn.request.watched_path().zip(WatchMode::set_by(&txn.request, response)) {
            ctx.output(Output::WatchSet { path: path.clone(), mode, zxid });
        }
    }
    ctx.output(Output::ClientObserved { at: zxid });
    if call.is_write() && response.error().is_none() {
        ctx.output(Output::WriteAcknowledged { zxid });
    }
    for (index, operation) in operations.iter().enumerate() {
        let response = part_of_response(index);
        let completion = match response.error() {
            Some(error) => Completion::Failed(error.name()),
            None => Completion::Ok(Outcome::Tree(response.clone())),
        };
        ctx.complete(*operation, completion);
    }
}

/// Records that the connection ended before the reply.
pub fn abandon(operations: &[OperationId], call: &Call<DataTree>, ctx: &mut Ctx<'_>) {
    let error = "ConnectionLoss";
    for operation in operations {
        ctx.complete(
            *operation,
            if call.is_write() { Completion::Indeterminate(error) } else { Completion::Failed(error) },
        );
    }
}
