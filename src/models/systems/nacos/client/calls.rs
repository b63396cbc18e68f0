//! The request path: timeouts, retries and the choice of server.
//!
//! A 2.x call makes up to four attempts within its timeout, all on the current connection (`RpcClient.request`). A 1.x
//! call tries each server once (`NamingProxy.reqApi`).

use distro::ClientId;
use machines::key_value::Word;
use raft::RequestError;
use raft::message::CLIENT_CHANNEL;
use sim::{Completion, NodeId, OperationId, Span, Time};

use super::rpc::{MAX_ATTEMPTS, Status};
use super::{Client, locks};
use crate::errors::{self, Failure};
use crate::message::{Beat, Message, Reply, Request};
use crate::naming::{Instance, Weight};
use crate::server::LONG_POLL_TIMEOUT;
use crate::state_machine::locks::{Action, LockRequest};
use crate::state_machine::{self, StateMachine};
use crate::{Ctx, Outcome, Output, Timer};

/// How long an attempt waits for a reconnect before it fails.
const RECONNECT_WAIT: Span = Span::millis(100);

/// A request of the SDK, independent of the protocol (1.x or 2.x) that carries it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ApiRequest {
    Register {
        service: Word,
        instance: Instance,
        is_persistent: bool,
    },
    Deregister {
        service: Word,
        instance: Instance,
        is_persistent: bool,
    },
    Beat {
        service: Word,
        instance: Instance,
    },
    /// Gets a service's instance list. With an `address`, the operation's result is whether that instance is in it.
    GetInstances {
        service: Word,
        address: Option<Word>,
        subscribes: bool,
    },
    /// An operator's edit in the console.
    UpdateInstance {
        service: Word,
        address: Word,
        is_enabled: Option<bool>,
        weight: Option<Weight>,
    },
    PublishConfig {
        key: Word,
        value: Word,
    },
    GetConfig(Word),
    /// Sends the digests of all configurations that have a listener.
    BatchListen,
    Lock {
        name: Word,
        action: Action,
    },
}

impl ApiRequest {
    /// Whether a 2.x server reports a failure as an `ErrorResponse`, which the client retries.
    fn retries_server_errors(&self) -> bool {
        matches!(self, ApiRequest::Register { .. } | ApiRequest::Deregister { .. } | ApiRequest::GetInstances { .. })
    }

    fn raft_error(&self, error: RequestError) -> &'static str {
        match (error, self) {
            (RequestError::Rejected(message), _) => message,
            (_, ApiRequest::UpdateInstance { .. }) => errors::METADATA_FAILED,
            (RequestError::NoLeader, ApiRequest::PublishConfig { .. }) => errors::NO_CONFIG_LEADER,
            (RequestError::NoLeader, ApiRequest::Lock { .. }) => errors::NO_LOCK_LEADER,
            (RequestError::NoLeader, _) => errors::NO_NAMING_LEADER,
            (RequestError::LeaderUnreachable, _) => errors::UNAVAILABLE,
            (RequestError::LeadershipLost, _) => errors::LEADER_STEPPED_DOWN,
            (RequestError::Timeout, _) => errors::TIMEOUT,
            _ => errors::NOT_LEADER,
        }
    }
}

/// An API call that has not returned yet.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Call {
    pub api: ApiRequest,
    /// `None` for the client's background requests.
    pub(super) operation: Option<OperationId>,
    /// The request number of the current attempt.
    pub(super) number: u64,
    pub server: NodeId,
    state: State,
    failed_attempts: u16,
    /// 2.x starts no attempt after this time.
    deadline: Time,
    /// Whether a failed attempt may have taken effect.
    may_apply: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum State {
    /// Waiting for the client to start (2.x) or for a connection (1.x).
    Queued,
    Sent,
    /// Not connected. The attempt fails with this error after [`RECONNECT_WAIT`].
    Sleeping(&'static str),
}

impl Client {
    pub(super) fn call(&mut self, api: ApiRequest, operation: Option<OperationId>, ctx: &mut Ctx<'_>) {
        if self.config.is_grpc && self.rpc.status == Status::Initialized {
            self.start_rpc(ctx);
        }
        let (server, deadline) = (self.server, ctx.monotonic() + self.timeout(&api));
        let state = State::Queued;
        self.attempt(
            Call { api, operation, number: 0, server, state, failed_attempts: 0, deadline, may_apply: false },
            ctx,
        );
    }

    fn timeout(&self, api: &ApiRequest) -> Span {
        if matches!(api, ApiRequest::Lock { .. }) { locks::REQUEST_TIMEOUT } else { self.config.request_timeout }
    }

    pub(super) fn has_pending_call(&self, filter: impl Fn(&ApiRequest) -> bool) -> bool {
        self.calls.iter().any(|call| filter(&call.api))
    }

    /// Removes the matching calls and cancels their timers.
    pub(super) fn take_calls(&mut self, filter: impl Fn(&Call) -> bool, ctx: &mut Ctx<'_>) -> Vec<Call> {
        let calls: Vec<Call> = self.calls.extract_if(.., |call| filter(call)).collect();
        calls.iter().for_each(|call| ctx.cancel_timer(Timer::Request(call.number)));
        calls
    }

    fn attempt(&mut self, mut call: Call, ctx: &mut Ctx<'_>) {
        self.last_number += 1;
        (call.number, call.state) = (self.last_number, State::Queued);
        let (timer, timeout) = (Timer::Request(call.number), self.timeout(&call.api));
        if !self.config.is_grpc {
            ctx.set_timer(
                timer,
                if call.api == ApiRequest::BatchListen { LONG_POLL_TIMEOUT + timeout } else { timeout },
            );
            if self.connections.contains(&call.server) {
                self.send(&mut call, ctx);
            } else {
                ctx.connect(call.server, CLIENT_CHANNEL);
            }
        } else if self.rpc.status == Status::Running {
            call.server = self.server;
            ctx.set_timer(timer, timeout);
            self.send(&mut call, ctx);
        } else if !self.rpc.is_blocking {
            call.state = State::Sleeping(match self.rpc.status {
                Status::Starting => errors::NOT_CONNECTED_STARTING,
                _ => errors::NOT_CONNECTED_UNHEALTHY,
            });
            ctx.set_timer(timer, RECONNECT_WAIT.min(Span(timeout.0 / 3)));
        }
        self.calls.push(call);
    }

    fn send(&self, call: &mut Call, ctx: &mut Ctx<'_>) {
        call.state = State::Sent;
        ctx.send(call.server, self.request_message(call.number, call.api.clone(), ctx.me()));
    }

    fn request_message(&self, number: u64, api: ApiRequest, me: NodeId) -> Message {
        let propose = |op| Message::Raft(raft::Message::ClientRequest { xid: number, call: raft::Call::Execute(op) });
        let request = |request| Message::Request { number, request };
        let beat = |service, instance, is_deregistration| {
            let id = ClientId { client: me, server: None, number: self.started_at.0 / 1_000 };
            Message::Beat(Beat { number, id, service, instance, is_deregistration, is_relayed: false })
        };
        let is_grpc = self.config.is_grpc;
        match api {
            ApiRequest::Register { service, instance, is_persistent: true } => {
                propose(state_machine::Request::Register { service, instance })
            }
            ApiRequest::Deregister { service, instance, is_persistent: true } => {
                propose(state_machine::Request::Deregister { service, address: instance.address })
            }
            ApiRequest::Register { service, instance, .. } if is_grpc => {
                request(Request::Register { service, instance })
            }
            ApiRequest::Deregister { service, instance, .. } if is_grpc => {
                request(Request::Deregister { service, address: instance.address })
            }
            ApiRequest::Register { service, instance, .. } | ApiRequest::Beat { service, instance } => {
                beat(service, instance, false)
            }
            ApiRequest::Deregister { service, instance, .. } => beat(service, instance, true),
            ApiRequest::GetInstances { service, subscribes: true, .. } => request(Request::Subscribe { service }),
            ApiRequest::GetInstances { service, .. } => request(Request::Query { service }),
            ApiRequest::UpdateInstance { service, address, is_enabled, weight } => {
                propose(state_machine::Request::UpdateMetadata { service, address, is_enabled, weight })
            }
            ApiRequest::PublishConfig { key, value } if self.config.mysql.is_some() => {
                request(Request::Publish { key, value })
            }
            ApiRequest::PublishConfig { key, value } => propose(state_machine::Request::Publish { key, value }),
            ApiRequest::GetConfig(key) => request(Request::Read { key }),
            ApiRequest::BatchListen => request(Request::Listen { digests: self.digests(), is_long_poll: !is_grpc }),
            ApiRequest::Lock { name, action } => propose(state_machine::Request::Lock(Box::new(LockRequest {
                name,
                action,
                owner: self.lock_owner(me),
                connection: ClientId { client: me, server: None, number: 0 },
                proposed_at: 0,
                ttl: self.config.lock_ttl,
            }))),
        }
    }

    /// Starts the calls that waited for the 2.x client's startup, successful or not. Their timeouts begin now.
    pub(super) fn release_queued_calls(&mut self, ctx: &mut Ctx<'_>) {
        for call in self.take_calls(|call| call.state == State::Queued, ctx) {
            self.attempt(Call { deadline: ctx.monotonic() + self.timeout(&call.api), ..call }, ctx);
        }
    }

    pub(super) fn on_http_connected(&mut self, server: NodeId, ctx: &mut Ctx<'_>) {
        self.connections.push(server);
        let mut calls = std::mem::take(&mut self.calls);
        for call in calls.iter_mut().filter(|call| call.server == server && call.state == State::Queued) {
            self.send(call, ctx);
        }
        self.calls = calls;
    }

    pub(super) fn on_http_lost(&mut self, server: NodeId, ctx: &mut Ctx<'_>) {
        self.connections.retain(|other| *other != server);
        self.fail_attempts_at(server, ctx);
    }

    /// Fails the attempts that depend on a connection to `server`.
    pub(super) fn fail_attempts_at(&mut self, server: NodeId, ctx: &mut Ctx<'_>) {
        let is_grpc = self.config.is_grpc;
        for call in self.take_calls(|call| call.server == server && (call.state == State::Sent || !is_grpc), ctx) {
            self.on_no_response(call, errors::UNAVAILABLE, ctx);
        }
    }

    pub(super) fn on_request_timer(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let Some(call) = self.take_calls(|call| call.number == number, ctx).pop() else { return };
        match call.state {
            State::Sleeping(error) => self.retry(call, Failure::rejected(error), ctx),
            State::Queued | State::Sent => self.on_no_response(call, errors::TIMEOUT, ctx),
        }
    }

    fn on_no_response(&mut self, call: Call, grpc_error: &'static str, ctx: &mut Ctx<'_>) {
        let request_message = match call.api {
            _ if self.config.is_grpc => grpc_error,
            ApiRequest::PublishConfig { .. } | ApiRequest::GetConfig(_) | ApiRequest::BatchListen => {
                errors::NO_AVAILABLE_SERVER
            }
            _ => errors::ALL_SERVERS_TRIED,
        };
        let may_apply = call.state == State::Sent;
        self.retry(call, Failure { message: request_message, may_apply }, ctx);
    }

    /// Starts the next attempt after a failed one, or fails the call.
    fn retry(&mut self, mut call: Call, failure: Failure, ctx: &mut Ctx<'_>) {
        call.failed_attempts += 1;
        call.may_apply |= failure.may_apply;
        let has_attempts_left = if self.config.is_grpc {
            call.failed_attempts < MAX_ATTEMPTS && ctx.monotonic() < call.deadline
        } else {
            call.server = self.server_after(call.server);
            call.failed_attempts < self.config.raft.server_count()
        };
        if has_attempts_left {
            return self.attempt(call, ctx);
        }
        self.on_request_failed(ctx);
        self.finish_call(call, Reply::Failed(failure), ctx);
    }

    pub(super) fn on_raft_reply(&mut self, xid: u64, reply: raft::Reply<StateMachine>, ctx: &mut Ctx<'_>) {
        let Some(call) = self.calls.iter().find(|call| call.number == xid) else { return };
        let reply = match reply {
            raft::Reply::Failed { error, may_apply } => {
                Reply::Failed(Failure { message: call.api.raft_error(error), may_apply })
            }
            raft::Reply::Done { response, at } => {
                if let Some(operation) = call.operation {
                    ctx.output(Output::Raft(raft::Output::ResponseObserved {
                        at,
                        operation,
                        is_write: true,
                        is_from_second_cluster: false,
                    }));
                }
                match response {
                    state_machine::Response::Lock(result) => Reply::Lock(result),
                    _ => Reply::Done,
                }
            }
        };
        self.on_reply(xid, reply, ctx);
    }

    pub(super) fn on_reply(&mut self, number: u64, reply: Reply, ctx: &mut Ctx<'_>) {
        let Some(call) = self.take_calls(|call| call.number == number, ctx).pop() else { return };
        match reply {
            Reply::Failed(failure)
                if call.api.retries_server_errors() || matches!(call.api, ApiRequest::Beat { .. }) =>
            {
                self.retry(call, failure, ctx);
            }
            _ => {
                self.rpc.last_active = ctx.monotonic();
                if !self.config.is_grpc && call.failed_attempts > 0 {
                    self.set_server(call.server, ctx);
                }
                self.finish_call(call, reply, ctx);
            }
        }
    }

    /// Returns from a call with its last reply.
    fn finish_call(&mut self, call: Call, mut reply: Reply, ctx: &mut Ctx<'_>) {
        if let Reply::Failed(failure) = &mut reply {
            failure.may_apply |= call.may_apply;
        }
        let is_command = call.operation.is_some();
        let result = match call.api {
            ApiRequest::Register { .. } | ApiRequest::Deregister { .. } | ApiRequest::Beat { .. } => {
                self.on_registration_reply(&call.api, &reply, is_command)
            }
            ApiRequest::GetInstances { service, address, subscribes } => {
                self.on_instances_reply(&service, address.as_ref(), subscribes, reply, ctx)
            }
            ApiRequest::GetConfig(key) => Ok(Outcome::Value(self.on_config_reply(&key, reply, is_command, ctx))),
            ApiRequest::BatchListen => return self.on_listen_reply(reply, ctx),
            ApiRequest::Lock { name, action } => return self.on_lock_reply(&name, action, &reply, call.operation, ctx),
            ApiRequest::UpdateInstance { .. } | ApiRequest::PublishConfig { .. } => match reply {
                Reply::Failed(failure) => Err(failure),
                _ => Ok(Outcome::Done),
            },
        };
        self.schedule_redo(ctx);
        complete(call.operation, result, ctx);
    }
}

/// Completes a scripted operation. A background request has none.
pub(super) fn complete(operation: Option<OperationId>, result: Result<Outcome, Failure>, ctx: &mut Ctx<'_>) {
    let completion = match result {
        Ok(outcome) => Completion::Ok(outcome),
        Err(Failure { message, may_apply: true }) => Completion::Indeterminate(message),
        Err(Failure { message, may_apply: false }) => Completion::Failed(message),
    };
    if let Some(operation) = operation {
        ctx.complete(operation, completion);
    }
}
