//! A client's session (`concurrency.Session`): a lease, and the keep-alive loop that renews it (`client/v3/lease.go`).
//!
//! The loop keeps one stream to one member. A renewal is due a third of the TTL after the last response, and is sent
//! every 500 ms until a response arrives. A stream that fails is reopened on the next endpoint.

use machines::Bytes;
use sim::{Completion, NodeId, Span, Time};
use text::Text;

use super::{Client, Purpose, mark_switch};
use crate::ghost::{SessionEnd, SessionLoss};
use crate::message::Message;
use crate::store::{Request, ResponseBody};
use crate::{Ctx, Output, Timer, config};

/// The period of the send loop, and the pause before a stream is reopened (`retryConnWait`).
const RETRY_CONN_WAIT: Span = Span::millis(500);
/// The period of `deadlineLoop`.
const DEADLINE_INTERVAL: Span = Span::seconds(1);
/// The time that the first renewal may take (`firstKeepAliveTimeout`).
const FIRST_KEEP_ALIVE_TIMEOUT: Span = Span::seconds(5);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Stream {
    /// Waiting for a ready endpoint.
    #[default]
    Closed,
    Open {
        id: u64,
        member: NodeId,
        opened_at: Time,
        has_sent: bool,
    },
    Backoff,
}

/// The session lease and the state of its keep-alive loop. The default value has no lease.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Session {
    pub lease: Option<u64>,
    /// The TTL that was granted.
    pub ttl: Span,
    /// When the client considers the lease expired, by its own clock.
    pub deadline: Time,
    next_keep_alive: Time,
    started_at: Time,
    stream: Stream,
    previous_member: Option<NodeId>,
    /// A keep-alive has been sent since the last response.
    is_awaiting_response: bool,
    /// The puts that wait for the lease.
    pending_puts: Vec<(Bytes, Bytes, Purpose)>,
}

impl Session {
    /// The member at which the keep-alive stream is open.
    pub fn member(&self) -> Option<NodeId> {
        match self.stream {
            Stream::Open { member, .. } => Some(member),
            Stream::Closed | Stream::Backoff => None,
        }
    }

    pub(super) fn stream_id(&self) -> Option<u64> {
        match self.stream {
            Stream::Open { id, .. } => Some(id),
            Stream::Closed | Stream::Backoff => None,
        }
    }

    /// Drops a put that still waits for the lease.
    pub(super) fn cancel_put(&mut self, key: &Bytes) {
        self.pending_puts.retain(|(pending_puts, ..)| pending_puts != key);
    }

    fn set_deadline(&mut self, deadline: Time, ctx: &mut Ctx<'_>) {
        self.deadline = deadline;
        let tick = next_tick(self.started_at, DEADLINE_INTERVAL, deadline);
        ctx.set_timer(Timer::LeaseDeadline, tick.since(ctx.monotonic()));
    }
}

/// The first tick after `time` of a loop that began at `start`. Timers skip the ticks that would do nothing.
fn next_tick(start: Time, period: Span, time: Time) -> Time {
    start + period.times(time.since(start).0 / period.0 + 1)
}

impl Client {
    /// Requests a lease, unless the client has one or is waiting for one.
    pub(super) fn ensure_session(&mut self, ctx: &mut Ctx<'_>) {
        if self.session.lease.is_none() && !self.rpcs.iter().any(|rpc| rpc.purpose == Purpose::Grant) {
            self.request(Request::Grant { ttl: self.config.ttl, id: None }, Purpose::Grant, ctx);
        }
    }

    /// Puts a key under the session lease.
    pub(super) fn register(&mut self, key: Bytes, value: Bytes, purpose: Purpose, ctx: &mut Ctx<'_>) {
        self.ensure_session(ctx);
        match self.session.lease {
            Some(lease) => self.request(Request::put(key, value, Some(lease)), purpose, ctx),
            None => self.session.pending_puts.push((key, value, purpose)),
        }
    }

    pub(super) fn on_granted(&mut self, body: &ResponseBody, ctx: &mut Ctx<'_>) {
        let ResponseBody::Granted { lease, ttl } = *body else { return };
        let (now, waiting) = (ctx.monotonic(), std::mem::take(&mut self.session.pending_puts));
        self.session = Session { lease: Some(lease), ttl: Span::seconds(ttl), started_at: now, ..Session::default() };
        self.session.set_deadline(now + FIRST_KEEP_ALIVE_TIMEOUT, ctx);
        for (key, value, purpose) in waiting {
            self.register(key, value, purpose, ctx);
        }
    }

    pub(super) fn on_grant_failed(&mut self, error: &'static str, ctx: &mut Ctx<'_>) {
        ctx.note("{0} could not get a lease: {1}", [ctx.me().into(), Text::verbatim(error).into()]);
        for (.., purpose) in std::mem::take(&mut self.session.pending_puts) {
            if let Purpose::Command(operation) = purpose {
                ctx.complete(operation, Completion::Failed(error));
            }
        }
        self.fail_locks_without_lease(error, ctx);
    }

    /// Opens the stream on the next ready endpoint, if the client has a lease and no stream (`resetRecv`).
    pub(super) fn open_keep_alive_stream(&mut self, ctx: &mut Ctx<'_>) {
        if self.session.lease.is_none() || self.session.stream != Stream::Closed {
            return;
        }
        let Some(member) = self.balancer.pick(None, ctx) else { return };
        mark_switch(self.session.previous_member.replace(member), member, ctx);
        self.session.stream = Stream::Open { id: self.next_id(), member, opened_at: ctx.monotonic(), has_sent: false };
        self.send_keep_alive(ctx);
    }

    /// One iteration of `sendKeepAliveLoop`.
    fn send_keep_alive(&mut self, ctx: &mut Ctx<'_>) {
        let (session, now) = (&mut self.session, ctx.monotonic());
        let (Some(lease), Stream::Open { id, member, opened_at, has_sent }) = (session.lease, &mut session.stream)
        else {
            return;
        };
        if session.next_keep_alive <= now {
            if std::mem::replace(&mut session.is_awaiting_response, true) && self.config.bugs.keepalive_not_retried {
                return;
            }
            let opens = !std::mem::replace(has_sent, true);
            ctx.send(*member, Message::KeepAlive { stream: *id, lease, opens });
        }
        let tick = next_tick(*opened_at, RETRY_CONN_WAIT, now.max(session.next_keep_alive));
        ctx.set_timer(Timer::KeepAlive, tick.since(now));
    }

    pub(super) fn on_keep_alive_timer(&mut self, ctx: &mut Ctx<'_>) {
        match self.session.stream {
            Stream::Backoff => self.session.stream = Stream::Closed,
            Stream::Open { .. } => self.send_keep_alive(ctx),
            Stream::Closed => {}
        }
    }

    pub(super) fn on_keep_alive_failed(&mut self, error: &'static str, ctx: &mut Ctx<'_>) {
        ctx.note("{0}'s keep-alive stream fails: {1}", [ctx.me().into(), Text::verbatim(error).into()]);
        self.session.stream = Stream::Backoff;
        if self.config.bugs.keepalive_not_retried {
            ctx.cancel_timer(Timer::KeepAlive);
        } else {
            ctx.set_timer(Timer::KeepAlive, RETRY_CONN_WAIT);
        }
    }

    /// Extends the lease deadline, or ends the session if `ttl` is 0 (`recvKeepAlive`).
    pub(super) fn on_keep_alive_resp(&mut self, lease: u64, ttl: u64, ctx: &mut Ctx<'_>) {
        if self.session.lease != Some(lease) {
            return;
        }
        if ttl == 0 {
            return self.expire_session(SessionEnd::NotFound, ctx);
        }
        let (now, ttl) = (ctx.monotonic(), Span::seconds(ttl));
        self.session.is_awaiting_response = false;
        self.session.next_keep_alive = now + Span(ttl.0 / 3);
        self.session.set_deadline(now + ttl, ctx);
        self.send_keep_alive(ctx);
    }

    pub(super) fn on_lease_deadline(&mut self, ctx: &mut Ctx<'_>) {
        if self.session.deadline < ctx.monotonic() {
            self.expire_session(SessionEnd::Deadline, ctx);
        } else {
            self.session.set_deadline(self.session.deadline, ctx);
        }
    }

    /// Stops the keep-alive loop, and returns the lease (`Session.Orphan`).
    pub(super) fn orphan_session(&mut self, ctx: &mut Ctx<'_>) -> Option<u64> {
        ctx.cancel_timer(Timer::KeepAlive);
        ctx.cancel_timer(Timer::LeaseDeadline);
        std::mem::take(&mut self.session).lease
    }

    /// `Session.Done` is closed. The application stops using its locks, and an instance registers again.
    fn expire_session(&mut self, end: SessionEnd, ctx: &mut Ctx<'_>) {
        let ttl = self.session.ttl;
        let Some(lease) = self.orphan_session(ctx) else { return };
        ctx.note("{0} finds that its session lease has expired", [ctx.me().into()]);
        ctx.mark(config::SESSION_EXPIRED);
        let connected_at = self.balancer.ready_endpoints().map(|endpoint| endpoint.ready_at).min();
        ctx.output(Output::SessionLost(Box::new(SessionLoss {
            lease,
            end,
            ttl,
            endpoints: self.balancer.members(),
            connected_for: connected_at.map_or(Span::ZERO, |at| ctx.monotonic().since(at)),
            election_timeout: self.config.raft.election_timeout,
            server_timeout: self.config.raft.server_timeout,
        })));
        self.drop_held_locks();
        self.reregister_instance(ctx);
    }

    /// On SIGTERM the application revokes its lease (`Session.Close`), which releases its locks and registrations at
    /// once.
    pub(super) fn close_session_and_exit(&mut self, ctx: &mut Ctx<'_>) {
        match self.orphan_session(ctx) {
            Some(lease) => self.request(Request::Revoke { lease }, Purpose::Close, ctx),
            None => ctx.exit(),
        }
    }
}
