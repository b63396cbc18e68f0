//! Serf: what members intend, in the order of a Lamport clock, so that who leaves is told from who fails; and what people tell
//! all agents.

use sim::{Completion, Context, NodeId, Span};

use super::agent::{Agent, Life};
use super::ghost::Output;
use super::input::{Answer, Input, Operation};
use super::message::{Rumour, UserEvent};
use super::peer::{Peer, Status};
use super::{Swim, Timer};

const BROADCAST_TIMEOUT: Span = Span::seconds(5);
const LEAVE_PROPAGATE_DELAY: Span = Span::seconds(1);
/// Events that are remembered, so that each comes once.
const EVENT_BUFFER: u32 = 512;

impl Agent {
    pub(super) fn on_input(&mut self, input: Input, ctx: &mut Context<'_, Swim>) {
        match input {
            Input::Members => {
                let operation = ctx.invoke(Operation::Members);
                let of = |status: Status| self.count(|peer| peer.status == status);
                let answer = Answer::Members {
                    alive: of(Status::Alive),
                    failed: of(Status::Failed),
                    left: of(Status::Left) + of(Status::Leaving),
                };
                ctx.complete(operation, Completion::Done(answer));
            }
            Input::Event(name) => {
                let operation = ctx.invoke(Operation::Event(name));
                let event = UserEvent { time: self.event_clock, name };
                self.event_clock += 1;
                self.on_event(event);
                self.spread(Rumour::Event(event), ctx);
                ctx.complete(operation, Completion::Done(Answer::Sent));
            }
            Input::Join if self.life == Life::Gone => *self = Agent::boot(self.me, self.config, ctx),
            Input::Join => {}
            Input::Leave => self.leave(ctx),
            Input::ForceLeave(about) if about.0 >= self.config.agents => {
                ctx.note("{0} ignores force-leave: unknown member", [self.me.into()]);
            }
            Input::ForceLeave(about) => {
                let time = self.tick();
                self.on_leave_intent(about, time, ctx);
                self.spread(Rumour::LeaveIntent { about, time }, ctx);
            }
        }
    }

    /// The time of something new.
    fn tick(&mut self) -> u32 {
        self.clock += 1;
        self.clock - 1
    }

    /// What has been heard is in the past.
    pub(super) fn witness(&mut self, time: u32) {
        self.clock = self.clock.max(time.saturating_add(1));
    }

    /// Whether this is news.
    pub(super) fn on_join_intent(&mut self, about: NodeId, time: u32) -> bool {
        self.witness(time);
        let peer = self.peer_mut(about);
        let is_news = time > peer.time;
        if is_news {
            peer.time = time;
            match peer.status {
                Status::Leaving => peer.status = Status::Alive,
                Status::LeaveIntentBuffered => peer.status = Status::Unknown,
                _ => {}
            }
        }
        is_news
    }

    /// Whether this is news.
    pub(super) fn on_leave_intent(&mut self, about: NodeId, time: u32, ctx: &mut Context<'_, Swim>) -> bool {
        self.witness(time);
        if time <= self.peer(about).time {
            return false;
        }
        if about == self.me && self.life <= Life::Member {
            self.announce(ctx);
            return false;
        }
        let peer = self.peer_mut(about);
        peer.time = time;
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

    pub(super) fn on_event(&mut self, event: UserEvent) -> bool {
        self.event_clock = self.event_clock.max(event.time.saturating_add(1));
        let oldest = self.event_clock.saturating_sub(EVENT_BUFFER).max(self.event_floor);
        if event.time < oldest || self.events.contains(&event) {
            return false;
        }
        self.events.retain(|known| known.time >= oldest);
        self.events.push(event);
        true
    }

    /// Gossip has it that a member is there.
    pub(super) fn on_join(&mut self, about: NodeId, ctx: &mut Context<'_, Swim>) {
        let peer = self.peer_mut(about);
        peer.status = if peer.status == Status::LeaveIntentBuffered { Status::Leaving } else { Status::Alive };
        ctx.output(Output::Member { about, is: Status::Alive });
    }

    /// Gossip has it that a member is gone: if it had meant to go, it has left.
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

    /// Those who failed or left long ago are listed no more.
    pub(super) fn reap(&mut self, ctx: &mut Context<'_, Swim>) {
        let now = ctx.monotonic();
        for (peer, id) in self.peers.iter_mut().zip(0..) {
            let patience = match peer.status {
                Status::Failed => self.config.reconnect_timeout,
                Status::Left => self.config.tombstone_timeout,
                _ => continue,
            };
            if now.since(peer.since) > patience {
                *peer = Peer { belief: peer.belief, ..Peer::default() };
                ctx.output(Output::Member { about: NodeId(id), is: Status::Unknown });
            }
        }
    }

    fn leave(&mut self, ctx: &mut Context<'_, Swim>) {
        if self.life > Life::Member {
            return;
        }
        ctx.note("{0} broadcasts its intent to leave", [self.me.into()]);
        let (about, time) = (self.me, self.tick());
        self.life = Life::Leaving;
        self.on_leave_intent(about, time, ctx);
        if self.has_company() {
            self.spread(Rumour::LeaveIntent { about, time }, ctx);
            ctx.set_timer(Timer::Leave, BROADCAST_TIMEOUT);
        } else {
            self.go_on_leaving(ctx);
        }
    }

    /// Its intent has gone round, or its farewell, or time has.
    pub(super) fn go_on_leaving(&mut self, ctx: &mut Context<'_, Swim>) {
        match self.life {
            Life::Leaving => {
                self.life = Life::Parting;
                ctx.set_timer(Timer::Leave, BROADCAST_TIMEOUT);
                let (me, incarnation) = (self.me, self.peer(self.me).belief.incarnation);
                self.on_dead(me, incarnation, me, ctx);
                if !self.has_company() {
                    self.go_on_leaving(ctx);
                }
            }
            Life::Parting => {
                self.life = Life::Lingering;
                ctx.set_timer(Timer::Leave, LEAVE_PROPAGATE_DELAY);
            }
            Life::Lingering => {
                self.life = Life::Gone;
                ctx.mark("has left");
                for talk in std::mem::take(&mut self.talks) {
                    ctx.close(talk.with, self.side(talk.with));
                }
            }
            Life::Joining | Life::Member | Life::Gone => {}
        }
    }

    /// Some rumours have gone out: whether what it waits for is among those that are through.
    pub(super) fn on_said(&mut self, ctx: &mut Context<'_, Swim>) {
        let me = self.me;
        let is_waited_for = |rumour: &Rumour| match (self.life, rumour) {
            (Life::Leaving, Rumour::LeaveIntent { about, .. }) => *about == me,
            (Life::Parting, rumour) => rumour.subject() == Some(me),
            _ => false,
        };
        if matches!(self.life, Life::Leaving | Life::Parting) && !self.rumours.iter().any(is_waited_for) {
            self.go_on_leaving(ctx);
        }
    }
}
