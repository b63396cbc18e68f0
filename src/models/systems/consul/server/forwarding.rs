//! The routing of RPCs (`ForwardRPC` in `agent/consul/rpc.go`): to another datacenter, to the leader, or to a local
//! endpoint.

use sim::{NodeId, Time};
use swim::Status;

use super::Server;
use crate::message::{Frame, Message};
use crate::rpc::{self, Consistency, FinishedAttempt, Method, Response, Rpc, RpcError, RpcResult, dial_channel};
use crate::store::{ReplyBody, Request, StoreReply};
use crate::{Ctx, Output, Timer};

/// An RPC that this server is handling.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Call {
    pub id: u64,
    /// The agent or server that sent the request, and its id there.
    caller: NodeId,
    caller_id: u64,
    pub rpc: Rpc,
    started_at: Time,
    pub state: CallState,
    /// When a blocking query times out.
    pub deadline: Time,
    /// How often the store had been restored when a query started.
    pub restores: u64,
}

/// The event that a call waits for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum CallState {
    /// Waits for a retry, within the RPC hold.
    Held,
    /// Waits for this new leader to apply the entries of earlier terms.
    AwaitingBarrier,
    /// Waits for the leader or for a server of the other datacenter.
    Forwarded,
    /// Waits for Raft to commit a write or to verify the leadership.
    AwaitingRaft,
    /// A blocking query, with the result that it returns if it times out.
    Blocked(Response),
}

impl Server {
    /// Whether any request is held because there is no leader.
    pub fn is_holding_requests(&self) -> bool {
        self.known_leader.is_none() && self.calls.iter().any(|call| call.state == CallState::Held)
    }

    /// The states of the calls that read `request` and block from `index`.
    pub fn queries(&self, request: &Request, index: u64) -> impl Iterator<Item = &CallState> {
        let is_match =
            move |rpc: &Rpc| rpc.index == index && matches!(&rpc.method, Method::Store(own) if own == request);
        self.calls.iter().filter(move |call| is_match(&call.rpc)).map(|call| &call.state)
    }

    pub(super) fn call_mut(&mut self, id: u64) -> Option<&mut Call> {
        self.calls.iter_mut().find(|call| call.id == id)
    }

    /// The ids of the calls that match a predicate.
    pub(super) fn find_calls(&self, matches: &dyn Fn(&Call) -> bool) -> Vec<u64> {
        self.calls.iter().filter(|call| matches(call)).map(|call| call.id).collect()
    }

    pub(super) fn set_state(&mut self, id: u64, state: CallState) {
        if let Some(call) = self.call_mut(id) {
            call.state = state;
        }
    }

    pub(super) fn accept(&mut self, caller: NodeId, caller_id: u64, rpc: Rpc, ctx: &mut Ctx<'_>) {
        self.last_id += 1;
        let (id, started_at, state) = (self.last_id, ctx.monotonic(), CallState::Held);
        self.calls.push(Call { id, caller, caller_id, rpc, started_at, state, deadline: started_at, restores: 0 });
        self.forward_rpc(id, ctx);
    }

    /// Routes a call, for the first time or after a retry delay.
    pub(super) fn forward_rpc(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(rpc) = self.call_mut(id).map(|call| call.rpc.clone()) else { return };
        if self.is_remote(&rpc) {
            return self.forward_dc(id, rpc, ctx);
        }
        // `canServeReadRequest`: until it hears from a leader, a server's store may be arbitrarily old, or empty.
        if rpc.consistency == Consistency::Stale && (self.has_known_leader || self.config.bugs.stale_read_after_restart)
        {
            self.config.report_to_ghost(Output::StaleRead, ctx);
            return self.execute(id, rpc, ctx);
        }
        if let Method::RenewSession(session) = rpc.method
            && self.config.bugs.renewal_not_forwarded
            && !self.raft.is_leader()
        {
            let body = ReplyBody::Renewed { exists: self.raft.machine.sessions.contains_key(&session) };
            return self.respond(id, Ok(StoreReply { index: self.raft.machine.index, body }.into()), ctx);
        }
        match self.known_leader {
            None if self.is_draining() => self.respond(id, Err(RpcError::NoLeader), ctx),
            None => self.retry_or_fail(id, RpcError::NoLeader, ctx),
            Some(leader) if leader != ctx.me() => {
                self.set_state(id, CallState::Forwarded);
                self.pool.call(id, leader, rpc, ctx);
            }
            Some(_) if self.leader.as_ref().is_some_and(|leader| leader.is_established) => self.execute(id, rpc, ctx),
            Some(_) => self.set_state(id, CallState::AwaitingBarrier),
        }
    }

    fn is_remote(&self, rpc: &Rpc) -> bool {
        rpc.datacenter.is_some_and(|datacenter| datacenter != self.datacenter())
    }

    /// Sends a call to the other datacenter (`forwardDC`). A failure is returned to the caller without a retry.
    fn forward_dc(&mut self, id: u64, rpc: Rpc, ctx: &mut Ctx<'_>) {
        let (Some(wan), Some(server)) = (&self.wan, self.remote_servers.find_server()) else {
            return self.respond(id, Err(RpcError::NoDcPath), ctx);
        };
        if self.remote_servers.0.iter().all(|server| wan.peer(*server).status == Status::Failed) {
            return self.respond(id, Err(RpcError::DcNotAvailable), ctx);
        }
        ctx.note("{0} forwards a request to {1} in the other datacenter", [ctx.me().into(), server.into()]);
        self.set_state(id, CallState::Forwarded);
        self.pool.call(id, server, rpc, ctx);
    }

    pub(super) fn on_forwarded(&mut self, FinishedAttempt { id, server, result }: FinishedAttempt, ctx: &mut Ctx<'_>) {
        match result {
            Err(error) if self.config.datacenter(server) == self.datacenter() => self.retry_or_fail(id, error, ctx),
            Err(_) => {
                self.remote_servers.notify_failed(server);
                self.respond(id, result, ctx);
            }
            Ok(_) => self.respond(id, result, ctx),
        }
    }

    fn retry_or_fail(&mut self, id: u64, error: RpcError, ctx: &mut Ctx<'_>) {
        let Some(call) = self.call_mut(id) else { return };
        if call.rpc.can_retry(error, ctx.monotonic().since(call.started_at)) {
            call.state = CallState::Held;
            let delay = rpc::retry_delay(ctx);
            ctx.set_timer(Timer::Retry(id), delay);
        } else {
            self.respond(id, Err(error), ctx);
        }
    }

    pub(super) fn respond(&mut self, id: u64, result: RpcResult, ctx: &mut Ctx<'_>) {
        let Some(Call { caller, caller_id: id, .. }) = self.remove_call(id, ctx) else { return };
        let frame = match result {
            Ok(response) => Frame::Response { id, response },
            Err(error) => Frame::Error { id, error },
        };
        ctx.send(caller, Message::Rpc { channel: dial_channel(caller, ctx.me()), frame });
    }

    fn remove_call(&mut self, id: u64, ctx: &mut Ctx<'_>) -> Option<Call> {
        let call = self.calls.remove(self.calls.iter().position(|call| call.id == id)?);
        match call.state {
            CallState::Held => ctx.cancel_timer(Timer::Retry(id)),
            CallState::Forwarded => self.pool.cancel(id, ctx),
            _ => {}
        }
        if call.rpc.index > 0 {
            ctx.cancel_timer(Timer::QueryDeadline(id));
        }
        Some(call)
    }

    /// Discards the calls of a connection that has closed.
    pub(super) fn drop_calls_of(&mut self, caller: NodeId, ctx: &mut Ctx<'_>) {
        for id in self.find_calls(&|call| call.caller == caller) {
            self.remove_call(id, ctx);
        }
    }

    /// Routes the calls in a state again, without waiting for a retry delay.
    pub(super) fn reroute(&mut self, state: &CallState, ctx: &mut Ctx<'_>) {
        for id in self.find_calls(&|call| call.state == *state) {
            ctx.cancel_timer(Timer::Retry(id));
            self.forward_rpc(id, ctx);
        }
    }

    /// Updates the leader that RPCs go to (`getLeader`). Another server counts only while gossip lists it as alive.
    pub(super) fn track_leader(&mut self, ctx: &mut Ctx<'_>) {
        let is_tracked = |id: &NodeId| matches!(self.lan.peer(*id).status, Status::Alive | Status::Leaving);
        let leader = match self.raft.lead {
            _ if self.is_draining() => None,
            _ if self.raft.is_leader() => Some(ctx.me()),
            leader => leader.filter(|id| *id != ctx.me() && is_tracked(id)),
        };
        if leader != self.known_leader {
            self.known_leader = leader;
            self.has_known_leader |= leader.is_some();
            self.config.report_to_ghost(Output::KnownLeader(leader), ctx);
            self.reroute(&CallState::AwaitingBarrier, ctx);
            if self.is_draining() {
                self.reroute(&CallState::Held, ctx);
            }
        }
    }
}
