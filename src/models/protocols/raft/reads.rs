//! Linearizable reads without a log entry (§8; dissertation, §6.4).
//!
//! The leader records its commit index as the read index and confirms its leadership with a round of heartbeats. The
//! server that has the request serves it once it has applied that index. A lease read skips the heartbeats (§6.4.1).

use std::collections::VecDeque;

use litemap::LiteMap;
use sim::{NodeId, Span, Time};

use super::machine::Machine;
use super::message::{Message, Reply};
use super::requests::RequestStage;
use super::server::{Ctx, Server, ServerState};
use super::{RequestError, Rules, Timer};

/// etcd's `readIndexRetryTime`.
const READ_INDEX_RETRY_INTERVAL: Span = Span::millis(500);

/// The requesting server, and its number for the request.
type ReadIndexRequest = (NodeId, u64);

/// The leader's unconfirmed ReadIndex requests (`readOnly`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct ReadOnly {
    /// Received before the first commit of the term, when the leader does not know the commit index yet.
    postponed: Vec<ReadIndexRequest>,
    /// Each with its read index.
    unconfirmed: VecDeque<(ReadIndexRequest, u64)>,
    /// The number of requests confirmed in this term.
    confirmed: u64,
    /// The highest heartbeat context that each follower has echoed.
    acks: LiteMap<NodeId, u64>,
}

impl ReadOnly {
    /// The number of requests in this term, all of which a heartbeat sent now confirms. Zero if none is unconfirmed.
    pub fn heartbeat_context(&self) -> u64 {
        if self.unconfirmed.is_empty() { 0 } else { self.confirmed + self.unconfirmed.len() as u64 }
    }
}

/// A server's pending reads. One batch at a time shares a ReadIndex request (etcd's `LinearizableReadLoop`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct ReadBatch<M: Machine> {
    current: Vec<PendingRead<M>>,
    next: Vec<PendingRead<M>>,
    /// The number of the current batch's ReadIndex request.
    number: u64,
    /// When the current batch fails if it has no read index yet.
    deadline: Time,
    read_index: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct PendingRead<M: Machine> {
    client: NodeId,
    xid: u64,
    op: M::Op,
}

impl<M: Machine> ReadBatch<M> {
    fn awaits_read_index(&self) -> bool {
        !self.current.is_empty() && self.read_index.is_none()
    }

    pub fn clear(&mut self) {
        *self = ReadBatch { number: self.number, ..ReadBatch::default() };
    }
}

/// The leader's side.
impl<M: Machine> Server<M> {
    pub(crate) fn on_read_index(&mut self, from: NodeId, number: u64, ctx: &mut Ctx<'_, M>) {
        let has_committed = self.has_committed_in_term();
        let skips_quorum = self.has_read_lease(ctx.monotonic())
            || self.members.is_only_voter(self.me)
            || self.config.bugs.read_without_quorum;
        let ServerState::Leader(leader) = &mut self.state else { return };
        if !has_committed {
            leader.read_only.postponed.push((from, number));
        } else if skips_quorum {
            self.send_read_index_resp((from, number), self.committed, ctx);
        } else {
            leader.read_only.unconfirmed.push_back(((from, number), self.committed));
            self.broadcast_heartbeat(ctx.monotonic());
        }
    }

    /// SOFAJRaft checks the lease on each read and falls back to a quorum (`NodeImpl.readLeader`). The other two trust
    /// it until the leader steps down (`ReadOnlyLeaseBased`; Consul's default consistency mode).
    fn has_read_lease(&self, now: Time) -> bool {
        let is_valid = || self.lease_remaining(now) > Span::ZERO && !self.is_transferring();
        self.config.lease_reads && (self.config.rules != Rules::Jraft || is_valid())
    }

    /// Called after each commit (`releasePendingReadIndexMessages`).
    pub(crate) fn release_pending_read_index(&mut self, ctx: &mut Ctx<'_, M>) {
        let ServerState::Leader(leader) = &mut self.state else { return };
        for (from, number) in std::mem::take(&mut leader.read_only.postponed) {
            self.on_read_index(from, number, ctx);
        }
    }

    pub(crate) fn on_read_ack(&mut self, from: NodeId, context: u64, ctx: &mut Ctx<'_, M>) {
        let ServerState::Leader(leader) = &mut self.state else { return };
        let read_only = &mut leader.read_only;
        if context == 0 {
            return;
        }
        let acked = read_only.acks.entry(from).or_insert(0);
        *acked = (*acked).max(context);
        let own = read_only.heartbeat_context();
        let acked = |id| if id == self.me { own } else { read_only.acks.get(&id).copied().unwrap_or(0) };
        let confirmed = self.members.quorum_value(&acked);
        let mut responses = Vec::new();
        while read_only.confirmed < confirmed
            && let Some(response) = read_only.unconfirmed.pop_front()
        {
            read_only.confirmed += 1;
            responses.push(response);
        }
        for (request, index) in responses {
            self.send_read_index_resp(request, index, ctx);
        }
    }

    fn send_read_index_resp(&mut self, (to, number): ReadIndexRequest, index: u64, ctx: &mut Ctx<'_, M>) {
        if to == self.me {
            self.on_read_index_resp(number, index, ctx);
        } else {
            self.send(to, Message::ReadIndexResp { term: self.term, number, index });
        }
    }
}

/// The side of the server that has the client's request.
impl<M: Machine> Server<M> {
    pub(crate) fn enqueue_read(&mut self, client: NodeId, xid: u64, op: M::Op, ctx: &mut Ctx<'_, M>) {
        self.requests.reads.next.push(PendingRead { client, xid, op });
        self.start_read_batch(ctx);
    }

    fn start_read_batch(&mut self, ctx: &mut Ctx<'_, M>) {
        let reads = &mut self.requests.reads;
        if reads.current.is_empty() && !reads.next.is_empty() {
            reads.current = std::mem::take(&mut reads.next);
            reads.number += 1;
            reads.deadline = ctx.monotonic() + self.config.server_timeout;
            self.send_read_index(ctx);
        }
    }

    fn send_read_index(&mut self, ctx: &mut Ctx<'_, M>) {
        let ReadBatch { number, deadline, .. } = self.requests.reads;
        ctx.set_timer(Timer::ReadIndex, READ_INDEX_RETRY_INTERVAL.min(deadline.since(ctx.monotonic())));
        match self.lead {
            Some(leader) if leader == self.me => self.on_read_index(self.me, number, ctx),
            Some(leader) => self.send(leader, Message::ReadIndex { number }),
            None => {}
        }
    }

    pub(crate) fn on_read_timer(&mut self, ctx: &mut Ctx<'_, M>) {
        if !self.requests.reads.awaits_read_index() {
            return;
        }
        if ctx.monotonic() < self.requests.reads.deadline {
            self.send_read_index(ctx);
        } else {
            self.finish_read_batch(Some(RequestError::Timeout), ctx);
        }
    }

    /// etcd fails the batch, and its client retries (`requestCurrentIndex`).
    pub(crate) fn on_leader_changed_during_read(&mut self, ctx: &mut Ctx<'_, M>) {
        if !self.requests.reads.awaits_read_index() {
            return;
        }
        if self.config.rules == Rules::Etcd {
            ctx.cancel_timer(Timer::ReadIndex);
            self.finish_read_batch(Some(RequestError::LeaderChanged), ctx);
        } else {
            self.send_read_index(ctx);
        }
    }

    pub(crate) fn on_read_index_resp(&mut self, number: u64, index: u64, ctx: &mut Ctx<'_, M>) {
        if number == self.requests.reads.number && self.requests.reads.awaits_read_index() {
            ctx.cancel_timer(Timer::ReadIndex);
            self.requests.reads.read_index = Some(index);
            self.serve_reads(ctx);
        }
    }

    /// Serves the current batch if its read index is applied.
    pub(crate) fn serve_reads(&mut self, ctx: &mut Ctx<'_, M>) {
        if self.requests.reads.read_index.is_some_and(|index| index <= self.applied) && !self.is_installing() {
            self.finish_read_batch(None, ctx);
        }
    }

    fn finish_read_batch(&mut self, error: Option<RequestError>, ctx: &mut Ctx<'_, M>) {
        self.requests.reads.read_index = None;
        for PendingRead { client, xid, op } in std::mem::take(&mut self.requests.reads.current) {
            let reply = match error {
                Some(error) => Reply::Failed { error, may_apply: false },
                None => Reply::Done { response: self.machine.read(&op), at: self.last_applied() },
            };
            self.complete(client, xid, RequestStage::Reading, reply, ctx);
        }
        self.start_read_batch(ctx);
    }
}
