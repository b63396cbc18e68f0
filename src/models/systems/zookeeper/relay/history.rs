//! Reports an external client's requests to the history and to the ghost.

use sim::{Completion, OperationId};
use zab::{Call, Zxid};

use crate::tree::{DataTree, Request, Response};
use crate::watches::WatchMode;
use crate::{Ctx, Outcome, Output};

/// Records a reply at `zxid`.
pub fn complete(operation: OperationId, call: &Call<DataTree>, response: &Response, zxid: Zxid, ctx: &mut Ctx<'_>) {
    if let Call::Op(txn) = call {
        if let Request::RemoveWatches { path, only_checks: false, .. } = &*txn.request {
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
    let completion = match response.error() {
        Some(error) => Completion::Failed(error.name()),
        None => Completion::Ok(Outcome::Relayed { response: response.clone(), zxid }),
    };
    ctx.complete(operation, completion);
}

/// Records that the connection ended before the reply.
pub fn abandon(operation: OperationId, call: &Call<DataTree>, ctx: &mut Ctx<'_>) {
    let error = "ConnectionLoss";
    ctx.complete(operation, if call.is_write() { Completion::Indeterminate(error) } else { Completion::Failed(error) });
}
