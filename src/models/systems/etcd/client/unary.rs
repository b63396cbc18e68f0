//! Unary requests: deadlines, and clientv3's retry policy (`retry_interceptor.go`).
//!
//! A request that is safe to repeat is retried on the next endpoint after an `Unavailable` error. A write that has been
//! sent is never repeated by the library, because it may have been applied.

use raft::message::Reply;
use raft::{Call, Machine, RequestError};
use sim::{Completion, NodeId, OperationId, Span};
use text::Text;

use super::Client;
use crate::message::Message;
use crate::store::{Request, Response, ResponseBody, Store};
use crate::{Ctx, Outcome, Output, Timer, errors};

/// The pause after each round of attempts that covers a quorum (`defaultBackoffWaitBetween`).
const RETRY_BACKOFF: Span = Span::millis(25);
/// The pause before the application repeats a background request or a watch that has failed.
pub const APPLICATION_BACKOFF: Span = Span::millis(500);

/// A unary request in progress, across its attempts.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Rpc {
    id: u64,
    pub call: Call<Store>,
    pub(super) purpose: Purpose,
    require_leader: bool,
    state: State,
    attempts: u64,
    /// An earlier attempt may have taken effect.
    may_apply: bool,
    /// For `defrag`, the endpoints that are left, starting with the current one.
    targets: Vec<NodeId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum State {
    /// Waiting for a ready endpoint.
    Queued,
    Sent {
        member: NodeId,
        xid: u64,
    },
    Backoff,
}

/// The receiver of a request's result. Requests other than commands, `Enqueue` and `Close` are repeated until they
/// succeed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Purpose {
    /// A command of the script.
    Command(OperationId),
    Grant,
    /// The revocation of the session lease before the process exits.
    Close,
    Registration,
    Deletion,
    /// The transaction that creates a lock's key. It has no deadline.
    Enqueue(u64),
    /// A read on behalf of a lock.
    Lock(u64),
    /// The list that precedes a cache's watch.
    List(u64),
}

impl Rpc {
    /// The member that is handling the request.
    pub fn member(&self) -> Option<NodeId> {
        match self.state {
            State::Sent { member, .. } => Some(member),
            State::Queued | State::Backoff => None,
        }
    }

    /// Whether clientv3 gives the request the `repeatable` policy (`retry.go`).
    fn is_repeatable(&self) -> bool {
        match &self.call {
            Call::Execute(request) | Call::Local(request) => matches!(
                request,
                Request::Range(_)
                    | Request::Grant { .. }
                    | Request::Revoke { .. }
                    | Request::MemberList
                    | Request::AlarmList
                    | Request::AlarmDisarm
                    | Request::AlarmRaise(_)
                    | Request::AlarmClear(_)
                    | Request::Status
                    | Request::TimeToLive { .. }
                    | Request::LeaseList
                    | Request::MemberUpdate(_)
                    | Request::Save
            ),
            Call::Transfer(_) => true,
            Call::Change(_) => false,
        }
    }

    fn has_effect(&self) -> bool {
        !matches!(&self.call, Call::Execute(request) | Call::Local(request) if Store::is_read(request))
    }

    /// The completion for an error: indeterminate if an attempt may have taken effect.
    fn failed_completion(&self, error: &'static str) -> Completion<Outcome> {
        if self.may_apply && self.has_effect() { Completion::Indeterminate(error) } else { Completion::Failed(error) }
    }
}

impl Client {
    fn start_rpc(&mut self, call: Call<Store>, purpose: Purpose, ctx: &mut Ctx<'_>) -> &mut Rpc {
        let id = self.next_id();
        if !matches!(purpose, Purpose::Enqueue(_)) {
            ctx.set_timer(Timer::Request(id), self.config.raft.request_timeout);
        }
        let (state, targets, position) = (State::Queued, Vec::new(), self.rpcs.len());
        self.rpcs.push(Rpc { id, call, purpose, require_leader: false, state, attempts: 0, may_apply: false, targets });
        &mut self.rpcs[position]
    }

    pub(super) fn request(&mut self, request: Request, purpose: Purpose, ctx: &mut Ctx<'_>) {
        self.start_rpc(Call::Execute(request), purpose, ctx);
    }

    pub(super) fn start_command(
        &mut self,
        call: Call<Store>,
        require_leader: bool,
        operation: OperationId,
        ctx: &mut Ctx<'_>,
    ) {
        let targets = if call == Call::Local(Request::Defragment) { self.balancer.members() } else { Vec::new() };
        let rpc = self.start_rpc(call, Purpose::Command(operation), ctx);
        (rpc.require_leader, rpc.targets) = (require_leader, targets);
    }

    pub(super) fn send_rpcs(&mut self, ctx: &mut Ctx<'_>) {
        for rpc in self.rpcs.iter_mut().filter(|rpc| rpc.state == State::Queued) {
            let Some(member) = self.balancer.pick(rpc.targets.first().copied(), ctx) else { continue };
            self.last_id += 1;
            let (xid, call) = (self.last_id, rpc.call.clone());
            rpc.state = State::Sent { member, xid };
            rpc.attempts += 1;
            if rpc.require_leader {
                ctx.send(member, Message::RequireLeader { xid, call });
            } else {
                ctx.send(member, Message::Raft(raft::Message::ClientRequest { xid, call }));
            }
        }
    }

    pub(super) fn retry_rpc(&mut self, id: u64) {
        if let Some(rpc) = self.rpcs.iter_mut().find(|rpc| rpc.id == id && rpc.state == State::Backoff) {
            rpc.state = State::Queued;
        }
    }

    /// Removes a request, and cancels it at the member if it is in flight.
    fn take_rpc(&mut self, position: usize, ctx: &mut Ctx<'_>) -> Rpc {
        let mut rpc = self.rpcs.remove(position);
        ctx.cancel_timer(Timer::Request(rpc.id));
        match rpc.state {
            State::Sent { member, xid } => {
                rpc.may_apply = true;
                ctx.send(member, Message::RstStream { xid });
            }
            State::Backoff => ctx.cancel_timer(Timer::Retry(rpc.id)),
            State::Queued => {}
        }
        rpc
    }

    pub(super) fn cancel_rpcs(&mut self, is_canceled: &dyn Fn(Purpose) -> bool, ctx: &mut Ctx<'_>) {
        while let Some(position) = self.rpcs.iter().position(|rpc| is_canceled(rpc.purpose)) {
            self.take_rpc(position, ctx);
        }
    }

    pub(super) fn on_deadline(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        if let Some(position) = self.rpcs.iter().position(|rpc| rpc.id == id) {
            let rpc = self.take_rpc(position, ctx);
            self.on_failure(rpc, errors::DEADLINE_EXCEEDED, ctx);
        }
    }

    pub(super) fn fail_rpcs(&mut self, member: NodeId, error: &'static str, ctx: &mut Ctx<'_>) {
        while let Some(position) = self.rpcs.iter().position(|rpc| rpc.member() == Some(member)) {
            self.rpcs[position].may_apply = true;
            self.on_attempt_failed(position, error, true, ctx);
        }
    }

    pub(super) fn on_response(&mut self, member: NodeId, xid: u64, reply: Reply<Store>, ctx: &mut Ctx<'_>) {
        let Some(position) = self.rpcs.iter().position(|rpc| rpc.state == State::Sent { member, xid }) else { return };
        let rpc = &mut self.rpcs[position];
        rpc.state = State::Queued;
        match reply {
            Reply::Failed { error, may_apply } => {
                rpc.may_apply |= may_apply;
                // A proposal that never found a leader ends with the error of the member's own context
                // (`node.Propose`).
                let was_blocked = error == RequestError::Timeout && !may_apply && rpc.call.is_write();
                let error = if was_blocked { errors::DEADLINE_EXCEEDED } else { errors::from_raft(error) };
                self.on_attempt_failed(position, error, was_blocked || errors::is_unavailable(error), ctx);
            }
            Reply::Done { .. } if rpc.targets.len() > 1 => {
                rpc.targets.remove(0);
            }
            Reply::Done { response, at } => {
                let rpc = self.take_rpc(position, ctx);
                if let (Purpose::Command(operation), Call::Execute(_) | Call::Change(_)) = (rpc.purpose, &rpc.call) {
                    let is_write = rpc.call.is_write() && !matches!(response.body, ResponseBody::Refused(_));
                    let is_from_second_cluster = self.config.raft.is_in_second_cluster(member);
                    ctx.output(Output::Raft(raft::Output::ResponseObserved {
                        at,
                        operation,
                        is_write,
                        is_from_second_cluster,
                    }));
                }
                match response.body {
                    ResponseBody::Refused(refusal) => self.on_failure(rpc, refusal.message(), ctx),
                    _ => self.on_success(rpc.purpose, response, ctx),
                }
            }
        }
    }

    /// Retries the request if that is safe (`isSafeRetry`, `roundRobinQuorumBackoff`), and fails it otherwise.
    fn on_attempt_failed(&mut self, position: usize, error: &'static str, is_unavailable: bool, ctx: &mut Ctx<'_>) {
        let endpoints = self.balancer.endpoints.len() as u64;
        let rpc = &mut self.rpcs[position];
        rpc.state = State::Queued;
        let is_retried = match error {
            // `etcdctl move-leader` looks for the leader among its endpoints.
            errors::NOT_LEADER => rpc.attempts < endpoints,
            _ if rpc.attempts >= self.config.max_unary_retries => false,
            errors::NOT_FOR_LEARNER => endpoints > 1 && rpc.targets.is_empty(),
            _ => is_unavailable && rpc.is_repeatable(),
        };
        if !is_retried {
            let rpc = self.take_rpc(position, ctx);
            self.on_failure(rpc, error, ctx);
        } else if rpc.attempts.is_multiple_of(endpoints / 2 + 1) {
            rpc.state = State::Backoff;
            ctx.set_timer(Timer::Retry(rpc.id), RETRY_BACKOFF);
        }
    }

    fn on_success(&mut self, purpose: Purpose, response: Response, ctx: &mut Ctx<'_>) {
        match purpose {
            Purpose::Command(operation) => ctx.complete(operation, Completion::Ok(Outcome::Store(response))),
            Purpose::Grant => self.on_granted(&response.body, ctx),
            Purpose::Close => ctx.exit(),
            Purpose::Registration | Purpose::Deletion => {}
            Purpose::Enqueue(id) | Purpose::Lock(id) => self.on_lock_response(id, response, ctx),
            Purpose::List(id) => self.on_listed(id, response, ctx),
        }
    }

    fn on_failure(&mut self, rpc: Rpc, error: &'static str, ctx: &mut Ctx<'_>) {
        let is_permanent = errors::is_permanent(error);
        match rpc.purpose {
            Purpose::Command(operation) => ctx.complete(operation, rpc.failed_completion(error)),
            Purpose::Close => ctx.exit(),
            Purpose::Enqueue(id) => self.fail_lock(id, rpc.failed_completion(error), ctx),
            Purpose::Grant if is_permanent => self.on_grant_failed(error, ctx),
            Purpose::Registration if is_permanent => {
                ctx.note("{0} could not register: {1}", [ctx.me().into(), Text::verbatim(error).into()]);
            }
            purpose => {
                let rpc = self.start_rpc(rpc.call, purpose, ctx);
                rpc.state = State::Backoff;
                ctx.set_timer(Timer::Retry(rpc.id), APPLICATION_BACKOFF);
            }
        }
    }
}
