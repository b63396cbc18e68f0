//! `put x 1`, as other stores have it. ZooKeeper sets what is there and creates what is not; between the two somebody else may have
//! done either.

use machines::key_value::Word;
use sim::OperationId;
use zab::{Call, Zxid};

use super::{Client, Purpose};
use crate::tree::{Body, Life, Refusal, Request, Tree};
use crate::{Ctx, Operation};

impl Client {
    pub(super) fn put(&mut self, path: Word, data: Word, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(Operation::Put { path: path.clone(), data: data.clone() });
        self.ask(Request::Set { path, data, version: None }, Purpose::Put(operation), ctx);
    }

    /// The other way, where that one was refused.
    pub(super) fn on_put(
        &mut self,
        operation: OperationId,
        call: Call<Tree>,
        answer: Body,
        at: Zxid,
        ctx: &mut Ctx<'_>,
    ) {
        let request = match call {
            Call::Op(txn) => Some(txn.request),
            _ => None,
        };
        let other = match (request, &answer) {
            (Some(Request::Set { path, data, .. }), Body::Refused(Refusal::NoNode)) => {
                Request::create(&path, &data, Life::Persistent)
            }
            (Some(Request::Create { path, data, .. }), Body::Refused(Refusal::NodeExists)) => {
                Request::Set { path, data, version: None }
            }
            (_, Body::Refused(_)) => return self.on_answer(Purpose::Person(operation), answer, at, ctx),
            _ => return self.on_answer(Purpose::Person(operation), Body::Done, at, ctx),
        };
        self.ask(other, Purpose::Put(operation), ctx);
    }
}
