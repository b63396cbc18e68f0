//! Serf: join and leave intents, which distinguish `left` from `failed`, and user events. Both are ordered by Lamport
//! clocks.

use sim::{Completion, Context, NodeId, Span};

use super::agent::{Agent, Lifecycle};
use super::ghost::Output;
use super::input::{Input, Operation, Response};
use super::message::{EventName, Rumour, UserEvent};
use super::peer::{Peer, Status};
use super::{Swim, Timer};

const BROADCAST_TIMEOUT: Span = Span::seconds(5);
/// The number of Lamport times for which user events are deduplicated (`EventBuffer`).
const EVENT_BUFFER: u32 = 512;

impl Agent {
    pub(super) fn on_input(&mut self, input: Input, ctx: &mut Context<'_, Swim>) {
        match input {
            Input::Members => {
                let operation = ctx.invoke(Operation::Members);
                let count_with = |status: Status| self.count_peers(|peer| peer.status == status);
                let response = Response::Members {
                    alive: count_with(Status::Alive),
                    failed: count_with(Status::Failed),
                    left: count_with(Status::Left) + count_with(Status::Leaving),
                };
                ctx.complete(operation, Completion::Ok(response));
            }
            Input::Event(name) => {
                let operation = ctx.invoke(Operation::Event(name));
                self.send_user_event(name, ctx);
                ctx.complete(operation, Completion::Ok(Response::Sent));
            }
            Input::Join if self.lifecycle == Lifecycle::Shutdown => *self = Agent::boot(self.me, self.config, ctx),
            Input::Join => {}
            Input::Leave => self.leave(ctx),
            Input::ForceLeave(about) if about.0 >= self.config.agents => {
                ctx.note("{0} ignores force-leave: unknown member", [self.me.into()]);
            }
            Input::ForceLeave(about) => {
                let time = self.increment_clock();
                self.on_leave_intent(about, time, ctx);
                self.broadcast(Rumour::LeaveIntent { about, time }, ctx);
            }
        }
    }

    /// Increments the Lamport clock and returns the time for a new intent.
    fn increment_clock(&mut self) -> u32 {
        self.clock += 1;
        self.clock - 1
    }

    /// Advances the Lamport clock past a received time.
    pub(super) fn witness_time(&mut self, time: u32) {
        self.clock = self.clock.max(time.saturating_add(1));
    }

    /// Handles an intent. Returns whether it is new and must be rebroadcast.
    pub(super) fn on_join_intent(&mut self, about: NodeId, time: u32) -> bool {
        self.witness_time(time);
        let peer = self.peer_mut(about);
        let is_new = time > peer.status_ltime;
        if is_new {
            peer.status_ltime = time;
            match peer.status {
                Status::Leaving => peer.status = Status::Alive,
                Status::LeaveIntentBuffered => peer.status = Status::Unknown,
                _ => {}
            }
        }
        is_new
    }

    /// Handles an intent. Returns whether it is new and must be rebroadcast.
    pub(super) fn on_leave_intent(&mut self, about: NodeId, time: u32, ctx: &mut Context<'_, Swim>) -> bool {
        self.witness_time(time);
        if time <= self.peer(about).status_ltime {
            return false;
        }
        if about == self.me && self.lifecycle <= Lifecycle::Member {
            self.broadcast_join(ctx);
            return false;
        }
        let peer = self.peer_mut(about);
        peer.status_ltime = time;
        let was = peer.status;
        peer.status = match was {
            Status::Unknown | Status::LeaveIntentBuffered => Status::LeaveIntentBuffered,
            Status::Alive | Status::Leaving => Status::Leaving,
            Status::Failed | Status::Left => Status::Left,
        };
        if was == Status::Failed {
            ctx.output(Output::Member { about, is: Status::Left });
        }
        true
    }

    /// Broadcasts a user event (`Serf.UserEvent`).
    pub fn send_user_event(&mut self, name: EventName, ctx: &mut Context<'_, Swim>) {
        let event = UserEvent { time: self.event_clock, name };
        self.event_clock += 1;
        self.on_event(event, ctx);
        self.broadcast(Rumour::Event(event), ctx);
    }

    /// Delivers a user event. Returns whether it is new and must be rebroadcast.
    pub(super) fn on_event(&mut self, event: UserEvent, ctx: &mut Context<'_, Swim>) -> bool {
        self.event_clock = self.event_clock.max(event.time.saturating_add(1));
        let oldest = self.event_clock.saturating_sub(EVENT_BUFFER).max(self.event_min_time);
        if event.time < oldest || self.events.contains(&event) {
            return false;
        }
        self.events.retain(|known| known.time >= oldest);
        self.events.push(event);
        ctx.output(Output::UserEvent);
        true
    }

    /// memberlist reports that a member joined (`handleNodeJoin`).
    pub(super) fn on_join(&mut self, about: NodeId, ctx: &mut Context<'_, Swim>) {
        let peer = self.peer_mut(about);
        peer.status = if peer.status == Status::LeaveIntentBuffered { Status::Leaving } else { Status::Alive };
        ctx.output(Output::Member { about, is: Status::Alive });
    }

    /// memberlist reports that a member is gone. It has left if a leave intent came first, and failed otherwise
    /// (`handleNodeLeave`).
    pub(super) fn on_leave(&mut self, about: NodeId, ctx: &mut Context<'_, Swim>) {
        let peer = self.peer_mut(about);
        peer.status = match peer.status {
            Status::Leaving => Status::Left,
            Status::Alive => Status::Failed,
            _ => return,
        };
        let is = peer.status;
        ctx.output(Output::Member { about, is });
    }

    /// Removes members that failed or left longer ago than their timeout.
    pub(super) fn reap(&mut self, ctx: &mut Context<'_, Swim>) {
        let now = ctx.monotonic();
        for (peer, id) in self.peers.iter_mut().zip(0..) {
            let timeout = match peer.status {
                Status::Failed => self.config.reconnect_timeout,
                Status::Left => self.config.tombstone_timeout,
                _ => continue,
            };
            if now.since(peer.state_changed_at) > timeout {
                *peer = Peer { state: peer.state, ..Peer::default() };
                ctx.output(Output::Member { about: NodeId(id), is: Status::Unknown });
            }
        }
    }

    fn leave(&mut self, ctx: &mut Context<'_, Swim>) {
        if self.lifecycle > Lifecycle::Member {
            return;
        }
        ctx.note("{0} broadcasts its intent to leave", [self.me.into()]);
        let (about, time) = (self.me, self.increment_clock());
        self.lifecycle = Lifecycle::Leaving;
        self.on_leave_intent(about, time, ctx);
        if self.has_alive_members() {
            self.broadcast(Rumour::LeaveIntent { about, time }, ctx);
            ctx.set_timer(Timer::Leave, BROADCAST_TIMEOUT);
        } else {
            self.advance_leave(ctx);
        }
    }

    /// Moves to the next phase of `Serf.Leave`, after a broadcast has finished or timed out.
    pub(super) fn advance_leave(&mut self, ctx: &mut Context<'_, Swim>) {
        match self.lifecycle {
            Lifecycle::Leaving => {
                self.lifecycle = Lifecycle::BroadcastingDeparture;
                ctx.set_timer(Timer::Leave, BROADCAST_TIMEOUT);
                let (me, incarnation) = (self.me, self.peer(self.me).state.incarnation);
                self.on_dead(me, incarnation, me, ctx);
                if !self.has_alive_members() {
                    self.advance_leave(ctx);
                }
            }
            Lifecycle::BroadcastingDeparture => {
                self.lifecycle = Lifecycle::PropagatingLeave;
                ctx.set_timer(Timer::Leave, self.config.leave_propagate_delay);
            }
            Lifecycle::PropagatingLeave => {
                self.lifecycle = Lifecycle::Shutdown;
                if !self.config.is_wan_pool {
                    ctx.mark("has left");
                }
                for push_pull in std::mem::take(&mut self.push_pulls) {
                    ctx.close(push_pull.peer, self.dial_channel(push_pull.peer));
                }
            }
            Lifecycle::Joining | Lifecycle::Member | Lifecycle::Shutdown => {}
        }
    }

    /// Advances a leave if the broadcast that it waits for has reached the retransmit limit.
    pub(super) fn on_transmitted(&mut self, ctx: &mut Context<'_, Swim>) {
        let me = self.me;
        let is_waited_for = |rumour: &Rumour| match (self.lifecycle, rumour) {
            (Lifecycle::Leaving, Rumour::LeaveIntent { about, .. }) => *about == me,
            (Lifecycle::BroadcastingDeparture, rumour) => rumour.subject() == Some(me),
            _ => false,
        };
        if matches!(self.lifecycle, Lifecycle::Leaving | Lifecycle::BroadcastingDeparture)
            && !self.rumours.iter().any(is_waited_for)
        {
            self.advance_leave(ctx);
        }
    }
}
