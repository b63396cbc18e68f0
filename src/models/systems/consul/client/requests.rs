//! The agent's RPC path (`Client.RPC` in `agent/consul/client.go`): server choice and retries.

use sim::{Completion, NodeId, OperationId, Time};

use super::Client;
use crate::rpc::{self, Datacenter, FinishedAttempt, Method, Rpc, RpcError, RpcResult};
use crate::store::{ReplyBody, Request};
use crate::{Ctx, Outcome, Output, Timer};

/// An RPC in progress, across its attempts.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Call {
    id: u64,
    pub(super) rpc: Rpc,
    pub(super) purpose: Purpose,
    started_at: Time,
}

/// The receiver of a call's result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Purpose {
    User(OperationId),
    /// The read that starts a full anti-entropy sync.
    SyncFull,
    /// An anti-entropy write.
    SyncService,
    Watch(u64),
    Lock(u64),
    /// A renewal of a lock's session.
    Renew(u64),
    /// The release of a lock, after which its session is destroyed.
    Release {
        session: u64,
        unlock: Option<OperationId>,
    },
    /// The result is ignored.
    Cleanup,
}

/// The completion of an operation whose RPC failed.
pub fn failed_completion(rpc: &Rpc, error: RpcError) -> Completion<Outcome> {
    if error.is_indeterminate() && !rpc.is_read() {
        Completion::Indeterminate(error.as_str())
    } else {
        Completion::Failed(error.as_str())
    }
}

impl Client {
    /// The oldest pending request of the user, and the server that it waits for.
    pub fn pending_request(&self) -> Option<(&Rpc, NodeId)> {
        let call = self.calls.iter().find(|call| matches!(call.purpose, Purpose::User(_)))?;
        Some((&call.rpc, self.pool.server_of(call.id).unwrap_or(self.server)))
    }

    /// Starts an RPC. If no server is known, its purpose gets the error before this returns.
    pub(super) fn call(&mut self, rpc: Rpc, purpose: Purpose, ctx: &mut Ctx<'_>) {
        let id = self.next_id();
        self.calls.push(Call { id, rpc, purpose, started_at: ctx.monotonic() });
        self.attempt(id, ctx);
    }

    pub(super) fn attempt(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(call) = self.calls.iter().find(|call| call.id == id) else { return };
        let is_pinned = self.config.bugs.renews_at_one_server && matches!(call.purpose, Purpose::Renew(_));
        match if is_pinned { Some(self.config.first_server(ctx.me())) } else { self.servers.find_server() } {
            Some(server) => self.pool.call(id, server, call.rpc.clone(), ctx),
            None => self.finish_call(id, Err(RpcError::NoServers), ctx),
        }
    }

    /// Handles the end of an attempt. After any error, the agent moves to the next server. It retries only requests
    /// that are safe to repeat.
    pub(super) fn on_attempt_finished(
        &mut self,
        FinishedAttempt { id, server, result }: FinishedAttempt,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(call) = self.calls.iter().find(|call| call.id == id) else { return };
        if let Err(error) = result {
            self.servers.notify_failed(server);
            if call.rpc.can_retry(error, ctx.monotonic().since(call.started_at)) {
                let delay = rpc::retry_delay(ctx);
                return ctx.set_timer(Timer::Retry(id), delay);
            }
        }
        self.finish_call(id, result, ctx);
    }

    /// Abandons the calls for a purpose.
    pub(super) fn cancel_calls(&mut self, purpose: Purpose, ctx: &mut Ctx<'_>) {
        self.calls.retain(|call| {
            if call.purpose == purpose {
                self.pool.cancel(call.id, ctx);
                ctx.cancel_timer(Timer::Retry(call.id));
            }
            call.purpose != purpose
        });
    }

    fn finish_call(&mut self, id: u64, result: RpcResult, ctx: &mut Ctx<'_>) {
        let Some(position) = self.calls.iter().position(|call| call.id == id) else { return };
        let Call { rpc, purpose, .. } = self.calls.remove(position);
        let entry = result.as_ref().ok().and_then(|response| response.entry);
        let result = result.map(|response| response.reply);
        match purpose {
            Purpose::User(operation) => {
                let is_in_dc1 = rpc.datacenter.unwrap_or(self.config.datacenter(ctx.me())) == Datacenter::Dc1;
                if let (Some(at), Method::Store(_), true) = (entry, &rpc.method, is_in_dc1) {
                    let is_write = !rpc.is_read();
                    ctx.output(Output::Raft(raft::Output::ResponseObserved {
                        at,
                        operation,
                        is_write,
                        is_from_second_cluster: false,
                    }));
                }
                let completion = match result {
                    Err(error) => failed_completion(&rpc, error),
                    Ok(reply) if reply.body != ReplyBody::Unchanged => Completion::Ok(Outcome::Store(reply)),
                    Ok(_) if rpc.method == Method::Store(Request::Restore) => Completion::Failed("no snapshot saved"),
                    Ok(_) => Completion::Failed("CAS index mismatch"),
                };
                ctx.complete(operation, completion);
            }
            Purpose::SyncFull => self.update_sync_state(result, ctx),
            Purpose::SyncService => self.on_service_synced(&rpc, result.is_ok(), ctx),
            Purpose::Watch(id) => self.on_watch_result(id, result, ctx),
            Purpose::Lock(id) => self.on_lock_result(id, &rpc, result, ctx),
            Purpose::Renew(id) => self.on_renewal_result(id, result, ctx),
            Purpose::Release { session, unlock } => {
                if let Some(operation) = unlock {
                    // `Lock.Unlock` ignores whether the session still held the key.
                    let completion =
                        result.map_or_else(|error| failed_completion(&rpc, error), |_| Completion::Ok(Outcome::Done));
                    ctx.complete(operation, completion);
                }
                self.destroy_session(session, ctx);
            }
            Purpose::Cleanup => {}
        }
    }
}
