//! Unary requests: the checks and rewrites that precede Raft (`api/v3rpc`).

use raft::message::Reply;
use raft::{Call, RequestError};
use sim::{Event, NodeId};

use super::Server;
use super::forwarding::{LeaderOp, Origin};
use crate::message::Message;
use crate::store::{Request, Response, ResponseBody, Status, Store, StoreError};
use crate::{Ctx, errors};

/// The longest TTL that a client may request, in seconds (`MaxLeaseTTL`).
const MAX_LEASE_TTL: u64 = 9_000_000_000;

/// The purpose of a request that the member makes itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum InternalRequest {
    /// A linearizable read or a membership change, after which the client gets the member list.
    MemberList {
        client: NodeId,
        xid: u64,
    },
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
        if let Err(error) = self.check_request(client, &call, require_leader, ctx) {
            return reject(client, xid, error, ctx);
        }
        if let Some(learner) = self.promoted_learner(&call) {
            return self.call_leader(Origin::Request { client, xid }, LeaderOp::Promote(learner), ctx);
        }
        let call = match call {
            Call::Execute(Request::MemberList) => {
                return self.start_internal_read(InternalRequest::MemberList { client, xid }, ctx);
            }
            Call::Local(Request::MemberList) => {
                return self.respond(client, xid, ResponseBody::Members(self.member_list()), ctx);
            }
            Call::Local(Request::Status) => {
                return self.respond(client, xid, ResponseBody::Status(Box::new(self.status())), ctx);
            }
            Call::Local(Request::TimeToLive { lease, with_keys }) => {
                let op = LeaderOp::TimeToLive { lease, with_keys };
                return self.call_leader(Origin::Request { client, xid }, op, ctx);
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
        if self.config.is_relay(client) && matches!(call, Call::Change(_) | Call::Execute(Request::MemberUpdate(_))) {
            return self.start_internal_request(InternalRequest::MemberList { client, xid }, call, ctx);
        }
        self.step_raft(Event::Message { from: client, body: raft::Message::ClientRequest { xid, call } }, ctx);
    }

    /// Responds to a request that did not go through Raft.
    pub(super) fn respond(&self, client: NodeId, xid: u64, body: ResponseBody, ctx: &mut Ctx<'_>) {
        let response = Response { revision: self.raft.machine.revision, body };
        let reply = Reply::Done { response, at: self.last_applied() };
        ctx.send(client, Message::Raft(raft::Message::ClientResponse { xid, reply }));
    }

    /// This member's own view (`maintenanceServer.Status`).
    fn status(&self) -> Status {
        Status {
            leader: self.raft.lead,
            term: self.last_applied().term,
            committed: self.raft.committed,
            applied: self.raft.applied,
            db_size: self.backend.size,
            db_size_in_use: self.raft.machine.bytes,
            is_learner: self.is_learner(),
            alarms: self.raft.machine.alarms.clone(),
        }
    }

    /// Cancels a request or closes a stream.
    pub(super) fn cancel_request(&mut self, client: NodeId, xid: u64, ctx: &mut Ctx<'_>) {
        self.end_stream(client, xid, None, ctx);
        self.raft.cancel(client, xid);
        self.forwarding.cancel(|origin| origin == Origin::Request { client, xid });
    }

    /// Runs the checks of `newUnaryInterceptor`, then the handler's own validation.
    fn check_request(
        &self,
        client: NodeId,
        call: &Call<Store>,
        require_leader: bool,
        ctx: &Ctx<'_>,
    ) -> Result<(), &'static str> {
        if self.is_learner() && !matches!(call, Call::Local(Request::Range(_) | Request::Status)) {
            return Err(errors::NOT_FOR_LEARNER);
        }
        if require_leader && self.raft.lead.is_none() {
            return Err(errors::NO_LEADER);
        }
        match call {
            Call::Transfer(_) if !self.raft.is_leader() => Err(errors::NOT_LEADER),
            // Only a script can promote a learner by adding it again.
            Call::Change(_) if self.config.is_relay(client) && self.promoted_learner(call).is_some() => {
                Err(errors::PEER_URL_EXISTS)
            }
            Call::Execute(Request::MemberUpdate(member)) if !self.raft.members.contains(*member) => {
                Err(errors::MEMBER_NOT_FOUND)
            }
            Call::Change(change) => change.0.iter().try_for_each(|step| self.check_change(*step, ctx.monotonic())),
            Call::Execute(Request::Grant { ttl, .. }) if *ttl > MAX_LEASE_TTL => Err(errors::TTL_TOO_LARGE),
            Call::Execute(request) | Call::Local(request) => request.validate().map_err(StoreError::message),
            Call::Transfer(_) => Ok(()),
        }
    }

    /// Returns the request that is proposed in place of the client's.
    fn prepare_proposal(&mut self, request: Request, ctx: &mut Ctx<'_>) -> Request {
        match request {
            request if !self.has_space_for(request.cost()) => self.raise_alarm(ctx),
            Request::Grant { ttl, id } => Request::Grant { ttl: ttl.max(self.config.min_lease_ttl()), id },
            Request::Compact { revision, .. } => {
                Request::Compact { revision, drops_tombstone: self.config.bugs.tombstone_lost }
            }
            request => request,
        }
    }

    /// Starts a linearizable read (`LinearizableReadNotify`).
    pub(super) fn start_internal_read(&mut self, purpose: InternalRequest, ctx: &mut Ctx<'_>) {
        self.start_internal_request(purpose, Call::Execute(Request::MemberList), ctx);
    }

    fn start_internal_request(&mut self, purpose: InternalRequest, call: Call<Store>, ctx: &mut Ctx<'_>) {
        let id = self.next_id();
        self.internal_requests.push((id, purpose));
        self.with_raft(ctx, |raft, ctx| raft.request(id, call, ctx));
    }

    pub(super) fn finish_internal_requests(&mut self, ctx: &mut Ctx<'_>) {
        for (id, mut reply) in self.raft.take_replies() {
            let Some(position) = self.internal_requests.iter().position(|(pending, _)| *pending == id) else {
                continue;
            };
            let (_, InternalRequest::MemberList { client, xid }) = self.internal_requests.remove(position) else {
                continue;
            };
            if let Reply::Done { response, .. } = &mut reply {
                *response =
                    Response { revision: self.raft.machine.revision, body: ResponseBody::Members(self.member_list()) };
            }
            ctx.send(client, Message::Raft(raft::Message::ClientResponse { xid, reply }));
        }
    }
}

pub(super) fn reject(client: NodeId, xid: u64, error: &'static str, ctx: &mut Ctx<'_>) {
    ctx.send(client, Message::Raft(raft::Message::rejection(xid, RequestError::Rejected(error))));
}
