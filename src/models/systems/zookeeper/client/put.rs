//! `put x 1`, for parity with the other stores: alternates `setData` and `create` until one succeeds.

use machines::key_value::Word;
use sim::OperationId;
use zab::Call;

use super::Client;
use super::queue::{Origin, complete};
use crate::tree::{CreateMode, Data, DataTree, ErrorCode, Request, Response};
use crate::{Ctx, Operation};

impl Client {
    pub(super) fn put(&mut self, path: Word, data: Data, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(Operation::Put { path: path.clone(), data: data.clone() });
        self.submit(Request::Set { path, data, version: None }, Origin::Put(operation), ctx);
    }

    pub(super) fn on_put_reply(
        &mut self,
        operation: OperationId,
        call: Call<DataTree>,
        response: Response,
        ctx: &mut Ctx<'_>,
    ) {
        let Call::Op(txn) = call else { return };
        let next = match (&*txn.request, &response) {
            (Request::Set { path, data, .. }, Response::Refused(ErrorCode::NoNode)) => {
                Request::create(path, data.clone(), CreateMode::Persistent)
            }
            (Request::Create { path, data, .. }, Response::Refused(ErrorCode::NodeExists)) => {
                Request::Set { path: path.clone(), data: data.clone(), version: None }
            }
            (_, Response::Refused(_)) => return complete(operation, response, ctx),
            _ => return complete(operation, Response::Done, ctx),
        };
        self.submit(next, Origin::Put(operation), ctx);
    }
}
