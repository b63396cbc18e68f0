//! Unary requests: the checks and rewrites that precede Raft (`api/v3rpc`).

use raft::message::Reply;
use raft::{Call, RequestError};
use sim::{Event, NodeId};

use super::Server;
use super::forwarding::{LeaderOp, Origin};
use crate::message::Message;
use crate::store::{Request, ResponseBody, Store};
use crate::{Ctx, errors};

/// The default of `--max-txn-ops`.
const MAX_TXN_OPS: usize = 128;
/// The longest TTL that a client may request, in seconds (`MaxLeaseTTL`).
const MAX_LEASE_TTL: u64 = 9_000_000_000;

/// The purpose of a linearizable read that the member makes itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum InternalRead {
    MemberList { client: NodeId, xid: u64 },
    EnsureLeadership,
}

impl Server {
    pub(super) fn on_request(
        &mut self,
        client: NodeId,
        xid: u64,
        call: Call<Store>,
        require_leader: bool,
        ctx: &mut Ctx<'_>,
    ) {
        if let Err(error) = self.check_request(&call, require_leader, ctx) {
            return reject(client, xid, error, ctx);
        }
        if let Some(learner) = self.promoted_learner(&call) {
            return self.call_leader(Origin::Request { client, xid }, LeaderOp::Promote(learner), ctx);
        }
        let call = match call {
            Call::Execute(Request::MemberList) => {
                return self.start_internal_read(InternalRead::MemberList { client, xid }, ctx);
            }
            Call::Execute(request) => Call::Execute(self.prepare_proposal(request, ctx)),
            Call::Local(Request::Defragment) => {
                self.defragment(ctx);
                call
            }
            call => call,
        };
        self.pass_to_raft(client, xid, call, ctx);
    }

    pub(super) fn pass_to_raft(&mut self, client: NodeId, xid: u64, call: Call<Store>, ctx: &mut Ctx<'_>) {
        self.step_raft(Event::Message { from: client, body: raft::Message::ClientRequest { xid, call } }, ctx);
    }

    pub(super) fn cancel_request(&mut self, client: NodeId, xid: u64) {
        self.raft.cancel(client, xid);
        self.forwarding.cancel(|origin| origin == Origin::Request { client, xid });
    }

    /// Runs the checks of `newUnaryInterceptor`, then the handler's own validation.
    fn check_request(&self, call: &Call<Store>, require_leader: bool, ctx: &Ctx<'_>) -> Result<(), &'static str> {
        if self.is_learner() && !matches!(call, Call::Local(Request::Range(_))) {
            return Err(errors::NOT_FOR_LEARNER);
        }
        if require_leader && self.raft.lead.is_none() {
            return Err(errors::NO_LEADER);
        }
        match call {
            Call::Transfer(_) if !self.raft.is_leader() => Err(errors::NOT_LEADER),
            Call::Change(change) => change.0.iter().try_for_each(|step| self.check_change(*step, ctx.monotonic())),
            Call::Execute(Request::Grant { ttl }) if *ttl > MAX_LEASE_TTL => Err(errors::TTL_TOO_LARGE),
            Call::Execute(Request::Txn { when, then, otherwise })
                if when.len().max(then.len()).max(otherwise.len()) > MAX_TXN_OPS =>
            {
                Err(errors::TOO_MANY_OPS)
            }
            Call::Execute(request) => request.check_duplicates().map_err(|refusal| refusal.message()),
            Call::Transfer(_) | Call::Local(_) => Ok(()),
        }
    }

    /// Returns the request that is proposed in place of the client's.
    fn prepare_proposal(&mut self, request: Request, ctx: &mut Ctx<'_>) -> Request {
        match request {
            request if !self.has_space_for(request.cost()) => self.raise_alarm(ctx),
            Request::Grant { ttl } => Request::Grant { ttl: ttl.max(self.config.min_lease_ttl()) },
            Request::Compact { revision, .. } => {
                Request::Compact { revision, drops_tombstone: self.config.bugs.tombstone_lost }
            }
            request => request,
        }
    }

    /// Starts a linearizable read (`LinearizableReadNotify`).
    pub(super) fn start_internal_read(&mut self, purpose: InternalRead, ctx: &mut Ctx<'_>) {
        let id = self.next_id();
        self.internal_reads.push((id, purpose));
        self.with_raft(ctx, |raft, ctx| raft.request(id, Call::Execute(Request::MemberList), ctx));
    }

    pub(super) fn finish_internal_reads(&mut self, ctx: &mut Ctx<'_>) {
        for (id, mut reply) in self.raft.take_replies() {
            let Some(position) = self.internal_reads.iter().position(|(pending, _)| *pending == id) else { continue };
            let (_, InternalRead::MemberList { client, xid }) = self.internal_reads.remove(position) else { continue };
            if let Reply::Done { response, .. } = &mut reply {
                response.body = ResponseBody::Members(self.member_list());
            }
            ctx.send(client, Message::Raft(raft::Message::ClientResponse { xid, reply }));
        }
    }
}

pub(super) fn reject(client: NodeId, xid: u64, error: &'static str, ctx: &mut Ctx<'_>) {
    ctx.send(client, Message::Raft(raft::Message::rejection(xid, RequestError::Rejected(error))));
}
