//! Calls that only the leader can serve and that bypass the Raft log: lease renewals and lookups (`LeaseRenew`,
//! `LeaseTimeToLive`) and the check before a promotion (`PromoteMember`). A member waits for a leader, forwards the
//! call, and retries until the request timeout. A call to a leader that is silent stays there until that timeout, even
//! if another leader is elected.

use raft::members::ChangeStep;
use raft::{Call, Change};
use sim::{NodeId, Span, Time};

use super::Server;
use super::requests::reject;
use crate::message::{Message, PEER_CHANNEL};
use crate::store::ResponseBody;
use crate::{Ctx, Timer, errors};

/// The pause after a failed attempt.
const RETRY_WAIT: Span = Span::millis(50);

/// An operation that only the leader can perform: on a lease, or on a learner.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum LeaderOp {
    Renew(u64),
    Promote(NodeId),
    TimeToLive { lease: u64, with_keys: bool },
}

/// The result of a [`LeaderOp`] that succeeded.
enum LeaderReply {
    /// The TTL, or 0 if the lease was not found.
    Renewed(u64),
    Promotable,
    TimeToLive(ResponseBody),
}

type LeaderResult = Result<LeaderReply, &'static str>;

/// The receiver of a call's result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Origin {
    KeepAlive { client: NodeId },
    Stream { client: NodeId, id: u64 },
    Request { client: NodeId, xid: u64 },
    Peer { member: NodeId, id: u64 },
}

impl Origin {
    /// Returns the client, or `None` for a call that another member forwarded.
    pub fn client(self) -> Option<NodeId> {
        match self {
            Origin::KeepAlive { client } | Origin::Stream { client, .. } | Origin::Request { client, .. } => {
                Some(client)
            }
            Origin::Peer { .. } => None,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum State {
    /// To be attempted after every step.
    Ready,
    /// No leader was known; the next attempt is at this time (`waitLeader`).
    NoLeader(Time),
    /// The last attempt failed; the next one is at this time.
    Backoff(Time),
    Dialing(NodeId),
    Sent(NodeId),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct LeaderCall {
    id: u64,
    origin: Origin,
    op: LeaderOp,
    deadline: Time,
    state: State,
}

impl LeaderCall {
    fn next_wakeup(&self) -> Time {
        match self.state {
            State::NoLeader(at) | State::Backoff(at) => at.min(self.deadline),
            State::Ready | State::Dialing(_) | State::Sent(_) => self.deadline,
        }
    }
}

/// A member's pending calls to the leader, and the peer connections that carry them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Forwarding {
    calls: Vec<LeaderCall>,
    /// The members to which a peer connection is open.
    connected: Vec<NodeId>,
    /// When `Timer::Forward` fires.
    wakeup: Option<Time>,
}

impl Forwarding {
    pub fn on_connected(&mut self, peer: NodeId) {
        self.connected.push(peer);
    }

    /// Drops the calls from `peer`, and schedules a retry of the calls to it.
    pub fn on_lost(&mut self, peer: NodeId, now: Time) {
        self.connected.retain(|other| *other != peer);
        self.cancel(|origin| matches!(origin, Origin::Peer { member, .. } if member == peer));
        for call in &mut self.calls {
            if call.state == State::Dialing(peer) || call.state == State::Sent(peer) {
                call.state = State::Backoff(now + RETRY_WAIT);
            }
        }
    }

    /// Drops the matching calls without a response.
    pub fn cancel(&mut self, is_canceled: impl Fn(Origin) -> bool) {
        self.calls.retain(|call| !is_canceled(call.origin));
    }

    pub fn is_pending(&self, origin: Origin) -> bool {
        self.calls.iter().any(|call| call.origin == origin)
    }
}

impl Server {
    /// Queues a call. The first attempt is made at the end of this step.
    pub(super) fn call_leader(&mut self, origin: Origin, op: LeaderOp, ctx: &Ctx<'_>) {
        let (id, deadline) = (self.next_id(), ctx.monotonic() + self.config.raft.server_timeout);
        self.forwarding.calls.push(LeaderCall { id, origin, op, deadline, state: State::Ready });
    }

    pub(super) fn on_peer_message(&mut self, member: NodeId, body: Message, ctx: &mut Ctx<'_>) {
        let (id, result) = match body {
            Message::Renew { id, lease } => {
                return self.call_leader(Origin::Peer { member, id }, LeaderOp::Renew(lease), ctx);
            }
            Message::Promote { id, learner } => {
                return self.call_leader(Origin::Peer { member, id }, LeaderOp::Promote(learner), ctx);
            }
            Message::TimeToLive { id, lease, with_keys } => {
                return self.call_leader(Origin::Peer { member, id }, LeaderOp::TimeToLive { lease, with_keys }, ctx);
            }
            Message::Renewed { id, lease, ttl: 0 }
                if self.config.bugs.stale_leader_expires && !self.is_for_stream(id) =>
            {
                for stream in self.keep_alives.iter().filter(|stream| stream.lease == lease) {
                    ctx.send(stream.client, Message::KeepAliveResp { lease, ttl: 0 });
                }
                return;
            }
            Message::Renewed { id, ttl, .. } => (id, Ok(LeaderReply::Renewed(ttl))),
            Message::TimeToLiveResp { id, body } => (id, Ok(LeaderReply::TimeToLive(body))),
            Message::PeerResp { id, error } => (id, error.map_or(Ok(LeaderReply::Promotable), Err)),
            _ => return,
        };
        let calls = &mut self.forwarding.calls;
        let Some(position) = calls.iter().position(|call| call.id == id && call.state == State::Sent(member)) else {
            return;
        };
        if matches!(result, Err(errors::NOT_LEADER | errors::TIMEOUT)) {
            calls[position].state = State::Backoff(ctx.monotonic() + RETRY_WAIT);
        } else {
            let call = calls.remove(position);
            self.finish_call(call, result, ctx);
        }
    }

    fn is_for_stream(&self, id: u64) -> bool {
        self.forwarding.calls.iter().any(|call| call.id == id && matches!(call.origin, Origin::Stream { .. }))
    }

    pub(super) fn poll_leader_calls(&mut self, ctx: &mut Ctx<'_>) {
        if self.forwarding.calls.is_empty() && self.forwarding.wakeup.is_none() {
            return;
        }
        let mut waiting = Vec::new();
        // A finished renewal starts the next one of its stream.
        while !self.forwarding.calls.is_empty() {
            for mut call in std::mem::take(&mut self.forwarding.calls) {
                match self.poll_call(&mut call, ctx) {
                    Some(result) => self.finish_call(call, result, ctx),
                    None => waiting.push(call),
                }
            }
        }
        self.forwarding.calls = waiting;
        let wakeup = self.forwarding.calls.iter().map(LeaderCall::next_wakeup).min();
        if std::mem::replace(&mut self.forwarding.wakeup, wakeup) != wakeup {
            match wakeup {
                Some(at) => ctx.set_timer(Timer::Forward, at.since(ctx.monotonic())),
                None => ctx.cancel_timer(Timer::Forward),
            }
        }
    }

    /// Clears the wakeup time, so that the timer is set again if a call still waits.
    pub(super) fn on_forward_timer(&mut self) {
        self.forwarding.wakeup = None;
    }

    /// Advances a call, and returns its result once it has one.
    fn poll_call(&mut self, call: &mut LeaderCall, ctx: &mut Ctx<'_>) -> Option<LeaderResult> {
        let now = ctx.monotonic();
        match call.state {
            State::NoLeader(_) if now >= call.deadline => return Some(Err(errors::NO_LEADER)),
            _ if now >= call.deadline => return Some(Err(errors::TIMEOUT)),
            State::NoLeader(at) | State::Backoff(at) if now < at => return None,
            State::Dialing(leader) if self.forwarding.connected.contains(&leader) => {
                self.forward(call, leader, ctx);
                return None;
            }
            // With the seeded bug, a renewal is repeated at the new leader and the old leader's response stays valid.
            State::Sent(leader) if self.config.bugs.stale_leader_expires && self.raft.lead != Some(leader) => {}
            State::Dialing(_) | State::Sent(_) => return None,
            State::Ready | State::NoLeader(_) | State::Backoff(_) => {}
        }
        call.state = State::Ready;
        match (self.raft.lead, call.op) {
            _ if self.raft.is_leader() && !self.lessor.is_primary() => {}
            (_, LeaderOp::Renew(lease)) if self.raft.is_leader() => {
                return self.renew(lease, ctx).map(|ttl| Ok(LeaderReply::Renewed(ttl)));
            }
            (_, LeaderOp::TimeToLive { lease, with_keys }) if self.raft.is_leader() => {
                return self.time_to_live(lease, with_keys, ctx).map(|body| Ok(LeaderReply::TimeToLive(body)));
            }
            (_, LeaderOp::Promote(learner)) if self.raft.is_leader() => {
                return Some(self.may_promote_member(learner).map(|()| LeaderReply::Promotable));
            }
            _ if call.origin.client().is_none() => return Some(Err(errors::NOT_LEADER)),
            (Some(leader), _) => self.forward(call, leader, ctx),
            (None, _) => call.state = State::NoLeader(now + self.config.raft.election_timeout),
        }
        None
    }

    fn forward(&self, call: &mut LeaderCall, leader: NodeId, ctx: &mut Ctx<'_>) {
        if !self.forwarding.connected.contains(&leader) {
            call.state = State::Dialing(leader);
            return ctx.connect(leader, PEER_CHANNEL);
        }
        call.state = State::Sent(leader);
        let body = match call.op {
            LeaderOp::Renew(lease) => Message::Renew { id: call.id, lease },
            LeaderOp::Promote(learner) => Message::Promote { id: call.id, learner },
            LeaderOp::TimeToLive { lease, with_keys } => Message::TimeToLive { id: call.id, lease, with_keys },
        };
        ctx.send(leader, body);
    }

    fn finish_call(&mut self, call: LeaderCall, result: LeaderResult, ctx: &mut Ctx<'_>) {
        match (call.origin, call.op, result) {
            (Origin::Peer { member, id }, LeaderOp::Renew(lease), Ok(LeaderReply::Renewed(ttl))) => {
                ctx.send(member, Message::Renewed { id, lease, ttl });
            }
            (Origin::Peer { member, id }, _, Ok(LeaderReply::TimeToLive(body))) => {
                ctx.send(member, Message::TimeToLiveResp { id, body });
            }
            (Origin::Stream { client, id }, _, Err(error)) => self.end_stream(client, id, Some(error), ctx),
            (Origin::Stream { client, id }, _, Ok(LeaderReply::Renewed(ttl))) => {
                self.on_stream_renewed(client, id, ttl, ctx);
            }
            (Origin::Request { client, xid }, _, Ok(LeaderReply::TimeToLive(body))) => {
                self.respond(client, xid, body, ctx);
            }
            (Origin::Peer { member, id }, _, result) => ctx.send(member, Message::PeerResp { id, error: result.err() }),
            (Origin::KeepAlive { client }, _, Err(error)) => self.end_keep_alive(client, error, ctx),
            (Origin::Request { client, xid }, _, Err(error)) => reject(client, xid, error, ctx),
            (Origin::KeepAlive { client }, LeaderOp::Renew(lease), Ok(LeaderReply::Renewed(ttl))) => {
                ctx.send(client, Message::KeepAliveResp { lease, ttl });
            }
            (Origin::Request { client, xid }, LeaderOp::Promote(learner), Ok(_)) => {
                self.pass_to_raft(client, xid, Call::Change(Change(vec![ChangeStep::AddVoter(learner)])), ctx);
            }
            _ => ctx.expect(false, "a forwarded call does not match its origin"),
        }
    }
}
