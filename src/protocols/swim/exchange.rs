//! Push and pull: two agents tell each other all that they know, over a connection. So newcomers join, and what gossip never
//! brought across comes right.

use sim::{Context, NodeId, Span};

use super::agent::{Agent, Life};
use super::message::{Body, Entry, Message, Rumour, State};
use super::peer::{Health, Status};
use super::{Swim, Timer};

/// A pair has two channels for states and two for pings, each opened by one of them alone: so they never meet halfway.
pub const PINGS: u8 = 2;
const RETRY_JOIN: Span = Span::seconds(30);

/// An exchange that it began.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Talk {
    pub with: NodeId,
    pub is_to_join: bool,
}

impl Agent {
    /// Which of a pair's two channels is its own.
    pub(super) fn side(&self, other: NodeId) -> u8 {
        u8::from(self.me > other)
    }

    fn talk(&mut self, with: NodeId, is_to_join: bool, ctx: &mut Context<'_, Swim>) {
        if !self.talks.iter().any(|talk| talk.with == with) {
            self.talks.push(Talk { with, is_to_join });
            ctx.connect(with, self.side(with));
        }
    }

    /// Goes to those by whom all join, until one of them answers or it knows them all.
    pub(super) fn seek(&mut self, ctx: &mut Context<'_, Swim>) {
        let is_new = |seed: NodeId| self.life == Life::Joining || !self.peer(seed).is_listed();
        let is_sought = |seed: &NodeId| *seed != self.me && is_new(*seed);
        let seeds = self.config.acquaintances(self.me).take(self.config.seeds.into());
        let sought: Vec<NodeId> = seeds.filter(is_sought).collect();
        let goes_on = self.config.seeks_all && self.life == Life::Member && !sought.is_empty();
        if self.life == Life::Joining || goes_on {
            for seed in sought {
                self.talk(seed, true, ctx);
            }
            ctx.set_timer(Timer::Join, RETRY_JOIN);
        }
    }

    pub(super) fn compare(&mut self, ctx: &mut Context<'_, Swim>) {
        if !self.config.flaws.no_push_pull {
            let me = self.me;
            let other = self.pick(1, ctx, |id, peer| id != me && peer.belief.health == Health::Alive);
            other.into_iter().for_each(|other| self.talk(other, false, ctx));
        }
    }

    /// A failed member may be back, or on the other side of a cut that has mended. The fewer are left, the more often each asks.
    pub(super) fn reconnect(&mut self, ctx: &mut Context<'_, Swim>) {
        let is_failed = |status: Status| status == Status::Failed;
        let failed = u64::from(self.count(|peer| is_failed(peer.status)));
        let alive = u64::from(self.count(|peer| peer.status == Status::Alive)).max(1);
        if failed == 0 || self.config.flaws.no_push_pull || ctx.random("reconnect", alive) >= failed {
            return;
        }
        let chosen = ctx.random("whom", failed) as usize;
        let with = self.peers.iter().zip(0..).filter(|(peer, _)| is_failed(peer.status)).nth(chosen);
        if let Some((_, id)) = with {
            self.talk(NodeId(id), false, ctx);
        }
    }

    pub(super) fn on_connected(&mut self, peer: NodeId, channel: u8, ctx: &mut Context<'_, Swim>) {
        let bare = |body| Message { body, rumours: Vec::new() };
        if channel == PINGS + self.side(peer) {
            if let Some(probe) = self.probe.filter(|probe| probe.about == peer) {
                ctx.send(peer, bare(Body::TcpPing { sequence: probe.sequence, channel }));
            }
        } else if channel == self.side(peer) {
            ctx.send(peer, bare(Body::PushPull(Box::new(self.state(channel, false)))));
        }
    }

    pub(super) fn on_lost(&mut self, peer: NodeId, channel: u8) {
        if channel == self.side(peer) {
            self.talks.retain(|talk| talk.with != peer);
        }
    }

    fn state(&self, channel: u8, is_response: bool) -> State {
        let known =
            self.peers.iter().zip(0..).filter(|(peer, _)| peer.belief.health != Health::Unknown || peer.is_listed());
        let entry = |(peer, id): (&super::peer::Peer, u16)| Entry {
            about: NodeId(id),
            belief: peer.belief,
            status: peer.status,
            time: peer.time,
        };
        State {
            channel,
            is_response,
            members: known.map(entry).collect(),
            clock: self.clock,
            event_clock: self.event_clock,
            events: self.events.clone(),
        }
    }

    pub(super) fn on_state(&mut self, from: NodeId, state: State, ctx: &mut Context<'_, Swim>) {
        if !state.is_response {
            let own = self.state(state.channel, true);
            ctx.send(from, Message { body: Body::PushPull(Box::new(own)), rumours: Vec::new() });
            return self.merge(&state, ctx);
        }
        ctx.close(from, state.channel);
        let Some(place) = self.talks.iter().position(|talk| talk.with == from) else { return };
        let talk = self.talks.swap_remove(place);
        if talk.is_to_join {
            self.event_floor = self.event_floor.max(state.event_clock);
        }
        self.merge(&state, ctx);
        if self.life == Life::Joining && talk.is_to_join {
            self.life = Life::Member;
            if !self.config.seeks_all {
                ctx.cancel_timer(Timer::Join);
            }
            ctx.mark_as("joins", "joins through {0}", [from.into()]);
            ctx.note("{0} joins the cluster through {1}", [self.me.into(), from.into()]);
            self.announce(ctx);
        }
    }

    fn merge(&mut self, state: &State, ctx: &mut Context<'_, Swim>) {
        for Entry { about, belief, .. } in &state.members {
            match belief.health {
                Health::Unknown => {}
                Health::Alive => self.on_alive(*about, belief.incarnation, ctx),
                // Whoever is dead to another is suspected here, so that it can answer.
                Health::Suspect | Health::Dead => self.on_suspect(*about, belief.incarnation, self.me, ctx),
                Health::Left => self.on_dead(*about, belief.incarnation, *about, ctx),
            }
        }
        self.witness(state.clock.saturating_sub(1));
        self.event_clock = self.event_clock.max(state.event_clock);
        // Farewells first: their own times are not known, and they came after what the member had said before.
        let (left, others): (Vec<&Entry>, Vec<&Entry>) = state
            .members
            .iter()
            .filter(|entry| entry.status >= Status::Alive)
            .partition(|entry| entry.status == Status::Left);
        for entry in left {
            self.on_leave_intent(entry.about, entry.time + 1, ctx);
        }
        for entry in others {
            self.on_join_intent(entry.about, entry.time);
        }
        for event in &state.events {
            self.on_event(*event);
        }
    }

    /// Has all know that it is here, whatever intent of it they remember.
    pub(super) fn announce(&mut self, ctx: &mut Context<'_, Swim>) {
        let (about, time) = (self.me, self.clock);
        self.on_join_intent(about, time);
        self.spread(Rumour::JoinIntent { about, time }, ctx);
    }
}
