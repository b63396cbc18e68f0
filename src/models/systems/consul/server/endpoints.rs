//! The RPC endpoints of the server that serves a request, and blocking queries (`blockingquery.Query`).

use machines::Machine;
use raft::members::{Change, ChangeStep};
use raft::{Reply, RequestError};

use super::Server;
use super::forwarding::CallState;
use crate::rpc::{self, Consistency, Method, Response, Rpc, RpcError};
use crate::store::{ReplyBody, Request, Store, StoreReply};
use crate::{Ctx, Timer};

impl Server {
    /// Serves a call here: on the leader, or on any server for a stale read.
    pub(super) fn execute(&mut self, id: u64, rpc: Rpc, ctx: &mut Ctx<'_>) {
        let body = match rpc.method {
            Method::Store(ref request) if Store::is_read(request) => return self.start_query(id, &rpc, ctx),
            Method::Store(Request::Acquire { key, .. }) if self.is_lock_delayed(&key, ctx.monotonic()) => {
                ctx.note("{0} rejects a lock on \"{1}\" because of the lock-delay", [ctx.me().into(), key.into()]);
                ReplyBody::Unchanged
            }
            Method::Store(request) => return self.submit_to_raft(id, raft::Call::Execute(request), ctx),
            Method::RenewSession(session) => ReplyBody::Renewed { exists: self.reset_session_timer(session, ctx) },
            Method::ListPeers => {
                let members = &self.raft.members;
                ReplyBody::Peers { voters: members.voters.clone(), non_voters: members.learners.clone() }
            }
            Method::RemovePeer(peer) if self.raft.members.contains(peer) => {
                return self.submit_to_raft(id, raft::Call::Change(Change(vec![ChangeStep::Remove(peer)])), ctx);
            }
            Method::RemovePeer(_) => {
                return self.respond(id, Err(RpcError::Rejected("id was not found in the Raft configuration")), ctx);
            }
        };
        self.respond(id, Ok(StoreReply { index: self.raft.machine.index, body }.into()), ctx);
    }

    /// Submits a call to Raft, which commits a write or verifies the leadership for a read.
    fn submit_to_raft(&mut self, id: u64, call: raft::Call<Store>, ctx: &mut Ctx<'_>) {
        if !self.raft.is_leader() {
            return self.respond(id, Err(RpcError::NotLeader), ctx);
        }
        self.set_state(id, CallState::AwaitingRaft);
        self.with_raft(&mut |raft, ctx| raft.request(id, call.clone(), ctx), ctx);
    }

    pub(super) fn on_raft_reply(&mut self, id: u64, reply: Reply<Store>, ctx: &mut Ctx<'_>) {
        let error = match reply {
            Reply::Done { response: StoreReply { body: ReplyBody::Rejected(reason), .. }, .. } => {
                RpcError::Rejected(reason)
            }
            Reply::Done { response: reply, at } => {
                return self.respond_or_block(id, Response { reply, entry: Some(at) }, ctx);
            }
            Reply::Failed { may_apply: true, .. } | Reply::Failed { error: RequestError::LeadershipLost, .. } => {
                RpcError::LeadershipLost
            }
            Reply::Failed { error: RequestError::TransferInProgress, .. } => RpcError::TransferInProgress,
            Reply::Failed { error: RequestError::Rejected(reason), .. } => RpcError::Rejected(reason),
            Reply::Failed { error: RequestError::ProposalDropped, .. } => {
                RpcError::Rejected("need at least one voter in configuration")
            }
            Reply::Failed { .. } => RpcError::NotLeader,
        };
        self.respond(id, Err(error), ctx);
    }

    fn start_query(&mut self, id: u64, rpc: &Rpc, ctx: &mut Ctx<'_>) {
        let restores = self.raft.machine.restores;
        if let Some(call) = self.call_mut(id).filter(|_| rpc.index > 0) {
            let timeout = rpc::query_timeout(rpc, ctx);
            (call.deadline, call.restores) = (ctx.monotonic() + timeout, restores);
            ctx.set_timer(Timer::QueryDeadline(id), timeout);
        }
        self.run_query(id, ctx);
    }

    /// Reads a query's result. A consistent query verifies the leadership before every run, so it fails on a deposed
    /// leader.
    fn run_query(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(Rpc { method: Method::Store(request), consistency, .. }) =
            self.call_mut(id).map(|call| call.rpc.clone())
        else {
            return;
        };
        if consistency == Consistency::Consistent {
            self.submit_to_raft(id, raft::Call::Execute(request), ctx);
        } else {
            self.respond_or_block(id, self.raft.machine.read(&request).into(), ctx);
        }
    }

    fn respond_or_block(&mut self, id: u64, response: Response, ctx: &mut Ctx<'_>) {
        let restores = self.raft.machine.restores;
        let Some(call) = self.call_mut(id) else { return };
        let is_unchanged = call.rpc.index > 0 && response.reply.index <= call.rpc.index;
        if is_unchanged && call.restores == restores && ctx.monotonic() < call.deadline {
            call.state = CallState::Blocked(response);
        } else {
            self.respond(id, Ok(response), ctx);
        }
    }

    /// Re-runs each blocking query whose result has changed. A query for a key that is still missing stays blocked, even
    /// though the index of its result, which is that of the whole KV store, has advanced (`ErrNotFound`).
    pub(super) fn wake_queries(&mut self, ctx: &mut Ctx<'_>) {
        let store = &self.raft.machine;
        let woken = self.find_calls(&|call| {
            let (CallState::Blocked(last), Method::Store(request)) = (&call.state, &call.rpc.method) else {
                return false;
            };
            let reply = store.read(request);
            let is_still_missing = reply.body == ReplyBody::Found(None) && reply.body == last.reply.body;
            call.restores != store.restores || (reply != last.reply && !is_still_missing)
        });
        for id in woken {
            self.run_query(id, ctx);
        }
    }

    pub(super) fn on_query_deadline(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(call) = self.call_mut(id) else { return };
        call.deadline = ctx.monotonic();
        if let CallState::Blocked(last) = call.state.clone() {
            self.respond(id, Ok(last), ctx);
        }
    }
}
