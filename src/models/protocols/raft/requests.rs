//! The path of a client request through a server (§8): queueing, forwarding to the leader, deadlines and failures.
//!
//! | | etcd (`v3_server.go`) | Consul (`ForwardRPC`) | Nacos (`JRaftServer.commit`) |
//! |---|---|---|---|
//! | no leader | waits until the deadline | held until the deadline | fails at once |
//! | forwarded as | a one-way message | an RPC | an RPC with a timeout |
//! | response | when this server applies the entry | the leader's, relayed | the leader's, relayed |
//! | at a deposed leader | forwarded again | forwarded again | fails |
//! | the leader steps down | keeps waiting | fails | fails |

use std::collections::VecDeque;

use sim::{NodeId, Span, Time};
use text::Text;

use super::log::{Command, EntryId, Request};
use super::machine::{KeyValue, Machine};
use super::message::{Message, Reply};
use super::reads::ReadBatch;
use super::server::{Ctx, Server};
use super::{Call, RequestError, Rules, Timer};

/// yamux, under Consul's RPCs, pings every 30 s and closes the session if the ping is not answered within 10 s.
const KEEP_ALIVE_INTERVAL: Span = Span::seconds(30);
const KEEP_ALIVE_TIMEOUT: Span = Span::seconds(10);

/// The requests that a server has accepted and not yet responded to.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct RequestTracker<M: Machine = KeyValue> {
    /// Connected clients, sorted.
    clients: Vec<NodeId>,
    /// Oldest first. Requests usually finish in this order, so searches and removals rarely go far.
    pending: VecDeque<PendingRequest>,
    /// Requests that wait for a leader, or at the leader for an earlier membership change.
    pub waiting: VecDeque<Request<M>>,
    pub(crate) reads: ReadBatch<M>,
    /// When [`Timer::Deadline`] expires. No pending request has an earlier deadline.
    next_deadline: Option<Time>,
    /// When this server last became leader (etcd's `leadElectedTime`).
    elected_at: Option<Time>,
    /// Replies to the embedding server's own requests.
    replies: Vec<(u64, Reply<M>)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct PendingRequest {
    client: NodeId,
    xid: u64,
    /// The client, the server that forwarded the request, or this server.
    reply_to: NodeId,
    is_write: bool,
    stage: RequestStage,
    start: Time,
    deadline: Option<Time>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum RequestStage {
    /// Not yet handed to a leader.
    Queued,
    Forwarded(NodeId),
    /// Appended by this server at this index.
    Proposed(u64),
    Reading,
    /// Waiting for this server to become leader.
    Transferring(NodeId),
}

impl<M: Machine> RequestTracker<M> {
    pub(crate) fn add_client(&mut self, client: NodeId) {
        if let Err(position) = self.clients.binary_search(&client) {
            self.clients.insert(position, client);
        }
    }

    /// Cancels the requests of a client whose connection has closed. Those that are still queued are never proposed.
    pub fn remove_client(&mut self, client: NodeId) {
        self.clients.retain(|other| *other != client);
        self.discard(&|pending| pending.reply_to == client);
    }

    fn discard(&mut self, select: &dyn Fn(&PendingRequest) -> bool) {
        while let Some(position) = self.pending.iter().position(select) {
            self.remove(position);
        }
    }

    fn remove(&mut self, position: usize) -> PendingRequest {
        let pending = self.pending[position];
        self.pending.remove(position);
        if pending.stage == RequestStage::Queued {
            self.waiting.retain(|request| (request.client, request.xid) != (pending.client, pending.xid));
        }
        pending
    }

    /// A request that was forwarded in a cycle is pending twice; this finds the later one.
    fn find(&self, client: NodeId, xid: u64, stage: RequestStage) -> Option<usize> {
        self.pending.iter().rposition(|pending| (pending.client, pending.xid, pending.stage) == (client, xid, stage))
    }

    pub(crate) fn uses_link(&self, peer: NodeId) -> bool {
        self.pending.iter().any(|pending| pending.reply_to == peer || pending.stage == RequestStage::Forwarded(peer))
    }
}

impl<M: Machine> Server<M> {
    pub(crate) fn on_client_request(&mut self, client: NodeId, xid: u64, call: Call<M>, ctx: &mut Ctx<'_, M>) {
        if self.requests.clients.contains(&client) {
            self.accept(client, client, xid, call, ctx);
        }
    }

    /// Makes a request on the embedding server's behalf. Its reply is returned by [`Server::take_replies`].
    ///
    /// `xid` must be positive. Under [`Rules::Etcd`] it must not be reused after a restart.
    pub fn request(&mut self, xid: u64, call: Call<M>, ctx: &mut Ctx<'_, M>) {
        self.accept(self.me, self.me, xid, call, ctx);
        self.flush(ctx);
    }

    pub fn take_replies(&mut self) -> Vec<(u64, Reply<M>)> {
        std::mem::take(&mut self.requests.replies)
    }

    /// Proposes an operation on the embedding server's behalf, without a reply. It is dropped if there is no leader.
    pub fn submit(&mut self, op: M::Op, ctx: &mut Ctx<'_, M>) {
        self.route(Request { client: self.me, xid: 0, command: Command::Execute(op) }, ctx);
        self.flush(ctx);
    }

    /// Drops a request without a reply, as when its gRPC context ends. If it is still queued, it is never proposed.
    pub fn cancel(&mut self, client: NodeId, xid: u64) {
        self.requests.discard(&|pending| (pending.reply_to, pending.xid) == (client, xid));
    }

    fn accept(&mut self, reply_to: NodeId, client: NodeId, xid: u64, call: Call<M>, ctx: &mut Ctx<'_, M>) {
        let (position, start, is_write) = (self.requests.pending.len(), ctx.monotonic(), call.is_write());
        self.requests.pending.push_back(PendingRequest {
            client,
            xid,
            reply_to,
            is_write,
            stage: RequestStage::Queued,
            start,
            deadline: None,
        });
        let (at, timeout) = (self.last_applied(), Some(self.config.server_timeout));
        let command = match call {
            Call::Local(op) => {
                return self.respond(position, Reply::Done { response: self.machine.read(&op), at }, ctx);
            }
            Call::Transfer(to) if self.lead == Some(to) => {
                if self.config.rules == Rules::Etcd {
                    self.start_leader_transfer(to, ctx);
                } else if self.config.rules == Rules::Hashicorp && self.is_transferring() {
                    return self.fail(position, RequestError::TransferInProgress, ctx);
                }
                return self.respond(position, Reply::Done { response: M::Response::default(), at }, ctx);
            }
            Call::Transfer(to) if !self.members.voters.contains(&to) => {
                return self.fail(position, RequestError::BadTransferee, ctx);
            }
            Call::Transfer(to) => {
                self.set_stage(position, RequestStage::Transferring(to), timeout, ctx);
                return self.start_leader_transfer(to, ctx);
            }
            _ if self.config.rules == Rules::Jraft && self.lead.is_none() => {
                return self.fail(position, RequestError::NoLeader, ctx);
            }
            // Consul serves consistent reads on the leader only.
            Call::Execute(op) if M::is_read(&op) && self.config.rules != Rules::Hashicorp => {
                self.set_stage(
                    position,
                    RequestStage::Reading,
                    timeout.filter(|_| self.config.rules == Rules::Jraft),
                    ctx,
                );
                return self.enqueue_read(client, xid, op, ctx);
            }
            Call::Execute(op) => Command::Execute(op),
            Call::Change(change) => Command::Change(change),
        };
        self.set_stage(position, RequestStage::Queued, timeout, ctx);
        self.route(Request { client, xid, command }, ctx);
    }

    /// The entry after which the state machine is in its current state.
    pub(crate) fn last_applied(&self) -> EntryId {
        EntryId { term: self.log.term_at(self.applied).unwrap_or_default(), index: self.applied }
    }

    /// Proposes, forwards or queues a request. It has no pending entry here if no reply is expected from this server.
    fn route(&mut self, request: Request<M>, ctx: &mut Ctx<'_, M>) {
        let (client, xid, rules) = (request.client, request.xid, self.config.rules);
        let position = self.requests.find(client, xid, RequestStage::Queued);
        match (self.lead, position, request.command) {
            (None, _, _) if xid == 0 => {}
            (None, _, command) => {
                let request = Request { client, xid, command };
                let label = if ctx.notes_enabled() { request.label() } else { String::new() };
                ctx.note("{0} has no leader and queues `{1}`", [self.me.into(), Text::verbatim(label).into()]);
                self.requests.waiting.push_back(request);
            }
            (Some(leader), _, command) if leader != self.me => {
                if let Some(position) = position {
                    // The connection's keep-alive is at an arbitrary point of its period.
                    let timeout = (rules == Rules::Hashicorp)
                        .then(|| KEEP_ALIVE_TIMEOUT + Span(ctx.random("keep-alive", KEEP_ALIVE_INTERVAL.0)));
                    self.set_stage(position, RequestStage::Forwarded(leader), timeout, ctx);
                }
                self.forward(leader, Request { client, xid, command }, ctx);
            }
            (_, Some(position), Command::Execute(op)) if M::is_read(&op) => {
                self.requests.pending[position].deadline = None;
                self.set_stage(position, RequestStage::Reading, None, ctx);
                self.enqueue_read(client, xid, op, ctx);
            }
            (_, Some(position), Command::Change(change)) if self.defers_change() => {
                self.requests.pending[position].deadline = None;
                self.requests.waiting.push_back(Request { client, xid, command: Command::Change(change) });
            }
            (_, _, command) => {
                let result = self.propose(Request { client, xid, command }, ctx);
                // Proposing can complete other requests, which moves this one.
                let Some(position) = position.and_then(|_| self.requests.find(client, xid, RequestStage::Queued))
                else {
                    return;
                };
                match result {
                    Ok(index) => {
                        if rules != Rules::Etcd {
                            self.requests.pending[position].deadline = None;
                        }
                        self.set_stage(position, RequestStage::Proposed(index), None, ctx);
                    }
                    Err(error) => self.fail(position, error, ctx),
                }
            }
        }
    }

    pub(crate) fn route_waiting(&mut self, ctx: &mut Ctx<'_, M>) {
        if self.requests.waiting.is_empty() {
            return;
        }
        for request in std::mem::take(&mut self.requests.waiting) {
            self.route(request, ctx);
        }
    }

    /// Moves a request to its next stage. With a `timeout` its deadline is replaced.
    fn set_stage(&mut self, position: usize, stage: RequestStage, timeout: Option<Span>, ctx: &mut Ctx<'_, M>) {
        self.requests.pending[position].stage = stage;
        if let Some(timeout) = timeout {
            let deadline = ctx.monotonic() + timeout;
            self.requests.pending[position].deadline = Some(deadline);
            if self.requests.next_deadline.is_none_or(|next| deadline < next) {
                self.requests.next_deadline = Some(deadline);
                ctx.set_timer(Timer::Deadline, timeout);
            }
        }
    }

    /// A request forwarded by another server. In etcd it has no deadline here: `node.Step` blocks until there is a
    /// leader.
    pub(crate) fn on_prop(&mut self, from: NodeId, request: Request<M>, ctx: &mut Ctx<'_, M>) {
        let (client, xid) = (request.client, request.xid);
        if self.config.rules == Rules::Jraft && !self.is_leader() {
            ctx.note("{0} is not the leader and drops `{1}`", [self.me.into(), Text::verbatim(request.label()).into()]);
            let reply = Reply::Failed { error: RequestError::NotLeader, may_apply: false };
            ctx.send(from, Message::PropResp { client, xid, reply });
        } else if self.config.rules == Rules::Etcd || xid == 0 {
            self.route(request, ctx);
        } else {
            let call = match request.command {
                Command::Execute(op) => Call::Execute(op),
                Command::Change(change) => Call::Change(change),
            };
            self.accept(from, client, xid, call, ctx);
        }
    }

    pub(crate) fn on_prop_resp(
        &mut self,
        from: NodeId,
        client: NodeId,
        xid: u64,
        reply: Reply<M>,
        ctx: &mut Ctx<'_, M>,
    ) {
        self.complete(client, xid, RequestStage::Forwarded(from), reply, ctx);
    }

    pub(crate) fn on_applied(
        &mut self,
        request: &Request<M>,
        response: M::Response,
        at: EntryId,
        ctx: &mut Ctx<'_, M>,
    ) {
        let is_waiting = |pending: &PendingRequest| match pending.stage {
            _ if (pending.client, pending.xid) != (request.client, request.xid) => false,
            RequestStage::Proposed(index) => index == at.index,
            RequestStage::Forwarded(_) => self.config.rules == Rules::Etcd,
            _ => false,
        };
        if let Some(position) = self.requests.pending.iter().position(is_waiting) {
            self.respond(position, Reply::Done { response, at }, ctx);
        }
    }

    /// Called whenever `lead` changes to a server, which may be this one.
    pub(crate) fn on_new_leader(&mut self, leader: NodeId, ctx: &mut Ctx<'_, M>) {
        if leader == self.me {
            self.requests.elected_at = Some(ctx.monotonic()).filter(|_| self.config.rules == Rules::Etcd);
        }
        self.refresh_link(leader, ctx);
        self.on_leader_changed_during_read(ctx);
        self.route_waiting(ctx);
        while let Some(position) =
            self.requests.pending.iter().position(|pending| pending.stage == RequestStage::Transferring(leader))
        {
            self.respond(position, Reply::Done { response: M::Response::default(), at: self.last_applied() }, ctx);
        }
    }

    /// Fails the requests of a leader that steps down (`runLeader`, `BallotBox.clearPendingTasks`). etcd's keep
    /// waiting.
    pub(crate) fn fail_in_flight(&mut self, ctx: &mut Ctx<'_, M>) {
        if self.config.rules != Rules::Etcd {
            self.requests.reads.clear();
            let is_in_flight =
                |pending: &PendingRequest| matches!(pending.stage, RequestStage::Proposed(_) | RequestStage::Reading);
            self.fail_all(&is_in_flight, RequestError::LeadershipLost, ctx);
            self.fail_all(&|pending| pending.stage == RequestStage::Queued, RequestError::NotLeader, ctx);
        }
    }

    /// Fails the RPCs on a broken connection. etcd's proposals are dropped silently, and time out.
    pub(crate) fn fail_forwarded(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        if self.config.rules != Rules::Etcd {
            self.requests.discard(&|pending| pending.reply_to == peer);
            self.fail_all(
                &|pending| pending.stage == RequestStage::Forwarded(peer),
                RequestError::LeaderUnreachable,
                ctx,
            );
        }
    }

    pub(crate) fn on_deadline(&mut self, ctx: &mut Ctx<'_, M>) {
        // A script can fire the timer early.
        let now = self.requests.next_deadline.take().unwrap_or_default().max(ctx.monotonic());
        let is_due = |pending: &PendingRequest| pending.deadline.is_some_and(|deadline| deadline <= now);
        while let Some(position) = self.requests.pending.iter().position(is_due) {
            let PendingRequest { stage, start, .. } = self.requests.pending[position];
            match (self.config.rules, stage) {
                (Rules::Hashicorp, RequestStage::Queued) => self.fail(position, RequestError::NoLeader, ctx),
                (Rules::Hashicorp, RequestStage::Forwarded(leader)) => self.close_link(leader, ctx),
                (Rules::Etcd, RequestStage::Forwarded(_) | RequestStage::Proposed(_)) => {
                    self.fail(position, self.timeout_cause(start), ctx);
                }
                _ => self.fail(position, RequestError::Timeout, ctx),
            }
        }
        self.requests.next_deadline = self.requests.pending.iter().filter_map(|pending| pending.deadline).min();
        if let Some(deadline) = self.requests.next_deadline {
            ctx.set_timer(Timer::Deadline, deadline.since(ctx.monotonic()));
        }
    }

    /// etcd's guess at why a proposal made at `start` timed out (`parseProposeCtxErr`).
    fn timeout_cause(&self, start: Time) -> RequestError {
        let window = self.config.election_timeout.times(2);
        if self.requests.elected_at.is_some_and(|elected| start < elected && elected < start + window) {
            return RequestError::TimeoutLeaderFail;
        }
        let is_connected = |id| id == self.me || self.active_since(id).is_some_and(|since| since <= start);
        let was_connected = match self.lead {
            Some(leader) if leader == self.me => self.members.has_quorum(&is_connected),
            Some(leader) => is_connected(leader),
            None => true,
        };
        if was_connected || !self.config.peer_streams {
            RequestError::Timeout
        } else {
            RequestError::TimeoutConnectionLost
        }
    }

    fn fail_all(&mut self, select: &dyn Fn(&PendingRequest) -> bool, error: RequestError, ctx: &mut Ctx<'_, M>) {
        while let Some(position) = self.requests.pending.iter().position(select) {
            self.fail(position, error, ctx);
        }
    }

    fn fail(&mut self, position: usize, error: RequestError, ctx: &mut Ctx<'_, M>) {
        let PendingRequest { client, xid, stage, is_write, .. } = self.requests.pending[position];
        let may_apply = match stage {
            RequestStage::Queued | RequestStage::Reading => false,
            // etcd does not learn whether its transport has sent a message.
            RequestStage::Forwarded(_) => {
                (!self.peers.take_unsent(client, xid) || self.config.rules == Rules::Etcd) && is_write
            }
            RequestStage::Proposed(_) | RequestStage::Transferring(_) => true,
        };
        self.respond(position, Reply::Failed { error, may_apply }, ctx);
    }

    /// Responds to a request if it is still pending at this stage.
    pub(crate) fn complete(
        &mut self,
        client: NodeId,
        xid: u64,
        stage: RequestStage,
        reply: Reply<M>,
        ctx: &mut Ctx<'_, M>,
    ) {
        if let Some(position) = self.requests.find(client, xid, stage) {
            self.respond(position, reply, ctx);
        }
    }

    fn respond(&mut self, position: usize, reply: Reply<M>, ctx: &mut Ctx<'_, M>) {
        let PendingRequest { client, xid, reply_to, .. } = self.requests.remove(position);
        if self.requests.pending.is_empty() && self.requests.next_deadline.take().is_some() {
            ctx.cancel_timer(Timer::Deadline);
        }
        if reply_to == self.me {
            self.requests.replies.push((xid, reply));
        } else if self.config.is_server(reply_to) {
            ctx.send(reply_to, Message::PropResp { client, xid, reply });
        } else {
            ctx.send(reply_to, Message::ClientResponse { xid, reply });
        }
    }
}
