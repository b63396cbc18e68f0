//! The gRPC channel: one connection per endpoint, and the `round_robin` picker.
//!
//! Every request and every new stream goes to the next endpoint whose connection is ready. A timeout or an error from a
//! member does not take it out of the rotation; only a broken connection does.

use raft::message::CLIENT_CHANNEL;
use sim::{DisconnectReason, NodeId, Span, Time};

use crate::message::Message;
use crate::{Config, Ctx, Timer};

/// gRPC's connection backoff: it starts at one second and grows by a factor of 1.6, with 20% jitter.
const BASE_BACKOFF: Span = Span::seconds(1);
const MAX_BACKOFF: Span = Span::seconds(120);
/// The duration of one connection attempt (`minConnectTimeout`).
const CONNECT_TIMEOUT: Span = Span::seconds(20);

/// The state of the connection to an endpoint, after gRPC's connectivity states.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Idle,
    /// Waiting for the TCP connection and then for the member's preface.
    Connecting,
    Ready,
    /// The member sent GOAWAY. Requests and streams that are open continue.
    Draining,
    /// Waiting to reconnect.
    TransientFailure,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Keepalive {
    /// The timer is set for the next ping.
    Waiting,
    PingSent,
    /// A ping is due, but none is sent without an open request or stream.
    Dormant,
}

/// The connection to one member.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Endpoint {
    pub member: NodeId,
    pub state: State,
    /// When the connection became ready.
    pub ready_at: Time,
    backoff: Span,
    last_read: Time,
    keepalive: Keepalive,
}

impl Endpoint {
    fn new(member: NodeId) -> Endpoint {
        Endpoint {
            member,
            state: State::Idle,
            ready_at: Time::ZERO,
            backoff: BASE_BACKOFF,
            last_read: Time::ZERO,
            keepalive: Keepalive::Waiting,
        }
    }

    fn dial(&mut self, ctx: &mut Ctx<'_>) {
        self.state = State::Connecting;
        ctx.connect(self.member, CLIENT_CHANNEL);
        ctx.set_timer(Timer::Reconnect(self.member), CONNECT_TIMEOUT);
    }

    fn back_off(&mut self, ctx: &mut Ctx<'_>) {
        self.state = State::TransientFailure;
        let percent = if self.backoff == BASE_BACKOFF { 100 } else { 80 + ctx.random("reconnect", 41) };
        ctx.set_timer(Timer::Reconnect(self.member), Span(self.backoff.0 / 100 * percent));
        self.backoff = Span(self.backoff.0 * 8 / 5).min(MAX_BACKOFF);
    }

    fn close(&mut self, ctx: &mut Ctx<'_>) {
        ctx.close(self.member, CLIENT_CHANNEL);
        ctx.cancel_timer(Timer::Ping(self.member));
        ctx.cancel_timer(Timer::Reconnect(self.member));
    }

    fn ping(&mut self, timeout: Span, ctx: &mut Ctx<'_>) {
        self.keepalive = Keepalive::PingSent;
        ctx.send(self.member, Message::Ping);
        ctx.set_timer(Timer::Ping(self.member), timeout);
    }

    fn is_open(&self) -> bool {
        matches!(self.state, State::Ready | State::Draining)
    }
}

/// A client's endpoints, and its position in their rotation.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Balancer {
    /// Never empty.
    pub endpoints: Vec<Endpoint>,
    /// The position at which the next pick starts.
    next: u16,
    keepalive_time: Span,
    keepalive_timeout: Span,
}

impl Balancer {
    /// gRPC starts the rotation at a random endpoint. Here the first client starts at the first member, and so on.
    pub fn new(config: &Config, me: NodeId) -> Balancer {
        let (first, members) = (me.0 - config.raft.server_count(), config.raft.voters);
        let count = if config.failover { members } else { 1 };
        Balancer {
            endpoints: (0..count).map(|offset| Endpoint::new(NodeId((first + offset) % members))).collect(),
            next: 0,
            keepalive_time: config.keepalive_time,
            keepalive_timeout: config.keepalive_timeout,
        }
    }

    /// Returns the endpoint at which the next pick starts.
    pub fn current(&self) -> NodeId {
        self.endpoints[usize::from(self.next)].member
    }

    pub fn members(&self) -> Vec<NodeId> {
        self.endpoints.iter().map(|endpoint_mut| endpoint_mut.member).collect()
    }

    pub fn ready_endpoints(&self) -> impl Iterator<Item = &Endpoint> {
        self.endpoints.iter().filter(|endpoint_mut| endpoint_mut.state == State::Ready)
    }

    /// Returns the state of the connection to `member`, or `None` if it is not an endpoint.
    pub fn state(&self, member: NodeId) -> Option<State> {
        self.endpoints.iter().find(|endpoint_mut| endpoint_mut.member == member).map(|endpoint_mut| endpoint_mut.state)
    }

    fn endpoint_mut(&mut self, member: NodeId) -> Option<&mut Endpoint> {
        self.endpoints.iter_mut().find(|endpoint_mut| endpoint_mut.member == member)
    }

    /// Dials the endpoints that have not been used yet.
    pub fn connect(&mut self, ctx: &mut Ctx<'_>) {
        for endpoint_mut in self.endpoints.iter_mut().filter(|endpoint_mut| endpoint_mut.state == State::Idle) {
            endpoint_mut.dial(ctx);
        }
    }

    /// Replaces the endpoints, and returns the members whose connections were closed.
    pub fn set_endpoints(&mut self, members: &[NodeId], ctx: &mut Ctx<'_>) -> Vec<NodeId> {
        let mut removed = std::mem::take(&mut self.endpoints);
        for &member in members {
            if self.state(member).is_none() {
                let kept = removed.iter().position(|endpoint_mut| endpoint_mut.member == member);
                self.endpoints.push(kept.map_or_else(|| Endpoint::new(member), |position| removed.remove(position)));
            }
        }
        self.next = 0;
        self.connect(ctx);
        removed.iter_mut().for_each(|endpoint_mut| endpoint_mut.close(ctx));
        removed.iter().map(|endpoint_mut| endpoint_mut.member).collect()
    }

    /// Returns the next ready endpoint, or `only` if that is ready. The caller waits if there is none (`WaitForReady`).
    pub fn pick(&mut self, only: Option<NodeId>, ctx: &mut Ctx<'_>) -> Option<NodeId> {
        self.connect(ctx);
        let (next, count) = (usize::from(self.next), self.endpoints.len());
        let position = (next..next + count).map(|position| position % count).find(|position| {
            let endpoint_mut = &self.endpoints[*position];
            endpoint_mut.state == State::Ready && only.is_none_or(|only| only == endpoint_mut.member)
        })?;
        if only.is_none() {
            self.next = ((position + 1) % count) as u16;
        }
        let endpoint_mut = &mut self.endpoints[position];
        if endpoint_mut.keepalive == Keepalive::Dormant {
            endpoint_mut.ping(self.keepalive_timeout, ctx);
        }
        Some(endpoint_mut.member)
    }

    /// Records a message from a member, and handles it if it is about the connection itself.
    pub fn on_message(&mut self, member: NodeId, body: &Message, ctx: &mut Ctx<'_>) {
        let (now, keepalive_time) = (ctx.monotonic(), self.keepalive_time);
        let Some(endpoint_mut) = self.endpoint_mut(member) else { return };
        endpoint_mut.last_read = now;
        match (body, endpoint_mut.state) {
            (Message::Settings, State::Connecting) => {
                *endpoint_mut =
                    Endpoint { state: State::Ready, ready_at: now, last_read: now, ..Endpoint::new(member) };
                ctx.cancel_timer(Timer::Reconnect(member));
                ctx.set_timer(Timer::Ping(member), keepalive_time);
            }
            (Message::GoAway, State::Connecting | State::Ready) => endpoint_mut.state = State::Draining,
            _ if endpoint_mut.keepalive == Keepalive::PingSent => {
                endpoint_mut.keepalive = Keepalive::Waiting;
                ctx.set_timer(Timer::Ping(member), keepalive_time);
            }
            _ => {}
        }
    }

    /// A broken connection is dialed again at once, and a failed attempt after the backoff.
    pub fn on_lost(&mut self, member: NodeId, reason: DisconnectReason, ctx: &mut Ctx<'_>) {
        let Some(endpoint_mut) = self.endpoint_mut(member) else { return };
        match endpoint_mut.state {
            State::Ready | State::Draining => self.reconnect(member, ctx),
            // The attempt lasts longer than the simulated TCP's connect timeout.
            State::Connecting if reason == DisconnectReason::TimedOut => ctx.connect(member, CLIENT_CHANNEL),
            State::Connecting => endpoint_mut.back_off(ctx),
            State::Idle | State::TransientFailure => {}
        }
    }

    /// Closes the connection to `member` and dials it again without a backoff.
    pub fn reconnect(&mut self, member: NodeId, ctx: &mut Ctx<'_>) {
        let Some(endpoint_mut) = self.endpoint_mut(member) else { return };
        endpoint_mut.close(ctx);
        endpoint_mut.dial(ctx);
    }

    /// Dials again after the backoff, or abandons an attempt that has timed out.
    pub fn on_reconnect_timer(&mut self, member: NodeId, ctx: &mut Ctx<'_>) {
        let Some(endpoint_mut) = self.endpoint_mut(member) else { return };
        match endpoint_mut.state {
            State::TransientFailure => endpoint_mut.dial(ctx),
            State::Connecting => {
                endpoint_mut.close(ctx);
                endpoint_mut.back_off(ctx);
            }
            State::Idle | State::Ready | State::Draining => {}
        }
    }

    /// Runs the keepalive of a connection (`http2Client.keepalive`). Returns false if a ping went unanswered.
    pub fn on_ping_timer(&mut self, member: NodeId, is_in_use: bool, ctx: &mut Ctx<'_>) -> bool {
        let (time, timeout) = (self.keepalive_time, self.keepalive_timeout);
        let Some(endpoint_mut) = self.endpoint_mut(member).filter(|endpoint_mut| endpoint_mut.is_open()) else {
            return true;
        };
        let remaining = (endpoint_mut.last_read + time).since(ctx.monotonic());
        match endpoint_mut.keepalive {
            Keepalive::PingSent => return false,
            _ if remaining > Span::ZERO => ctx.set_timer(Timer::Ping(member), remaining),
            _ if is_in_use => endpoint_mut.ping(timeout, ctx),
            _ => endpoint_mut.keepalive = Keepalive::Dormant,
        }
        true
    }
}
