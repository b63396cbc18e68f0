//! The suspicion mechanism (§4.2; memberlist's `aliveNode`, `suspectNode`, `deadNode` and `refute`). Within one
//! incarnation, a member only moves from alive to suspect to dead.

use sim::{Context, NodeId, Span};

use super::agent::{Agent, Lifecycle};
use super::formulas::{expected_confirmations, min_suspicion_timeout, suspicion_timeout};
use super::ghost::Output;
use super::message::Rumour;
use super::peer::{Health, NodeState, Suspicion};
use super::{Swim, Timer};

impl Agent {
    pub(super) fn on_alive(&mut self, about: NodeId, incarnation: u32, ctx: &mut Context<'_, Swim>) {
        let known = self.peer(about).state;
        if about == self.me {
            if incarnation > known.incarnation && self.lifecycle < Lifecycle::BroadcastingDeparture {
                self.refute(incarnation, ctx);
            }
            return;
        }
        let is_old = known.health != Health::Unknown && incarnation <= known.incarnation;
        if is_old && !(self.config.bugs.no_incarnations && known.health != Health::Alive) {
            return;
        }
        if known.health == Health::Unknown {
            self.insert_member(about, ctx);
        }
        self.end_suspicion(about, ctx);
        self.broadcast(Rumour::Alive { about, incarnation }, ctx);
        let incarnation = incarnation.max(known.incarnation);
        self.set_state(about, NodeState { health: Health::Alive, incarnation }, ctx);
        if known.health == Health::Unknown || known.health.is_gone() {
            self.on_join(about, ctx);
        }
    }

    pub(super) fn on_suspect(&mut self, about: NodeId, incarnation: u32, from: NodeId, ctx: &mut Context<'_, Swim>) {
        let known = self.peer(about).state;
        if known.health == Health::Unknown || incarnation < known.incarnation {
            return;
        }
        let rumour = Rumour::Suspect { about, incarnation, from };
        if let Some(index) = self.suspicions.iter().position(|suspicion| suspicion.about == about) {
            if self.suspicions[index].confirm(from) {
                self.broadcast(rumour, ctx);
                self.set_suspicion_timer(index, ctx);
            }
            return;
        }
        if known.health != Health::Alive {
            return;
        }
        if about == self.me {
            self.refute(incarnation, ctx);
            return;
        }
        self.broadcast(rumour, ctx);
        self.set_state(about, NodeState { health: Health::Suspect, incarnation }, ctx);
        let expected_confirmations = if self.config.lifeguard { self.expected_confirmations() } else { 0 };
        self.suspicions.push(Suspicion {
            about,
            started_at: ctx.monotonic(),
            suspecters: vec![from],
            expected_confirmations,
            min_timeout: self.min_suspicion_timeout(),
        });
        self.set_suspicion_timer(self.suspicions.len() - 1, ctx);
    }

    pub(super) fn on_dead(&mut self, about: NodeId, incarnation: u32, from: NodeId, ctx: &mut Context<'_, Swim>) {
        let known = self.peer(about).state;
        let is_old = incarnation < known.incarnation && !self.config.bugs.old_death_counts;
        if known.health == Health::Unknown || is_old {
            return;
        }
        self.end_suspicion(about, ctx);
        if known.health.is_gone() {
            return;
        }
        if about == self.me && self.lifecycle < Lifecycle::BroadcastingDeparture {
            self.refute(incarnation, ctx);
            return;
        }
        self.broadcast(Rumour::Dead { about, incarnation, from }, ctx);
        let health = if from == about { Health::Left } else { Health::Dead };
        self.set_state(about, NodeState { health, incarnation }, ctx);
        self.on_leave(about, ctx);
    }

    /// Broadcasts an alive message with an incarnation above the suspected one.
    fn refute(&mut self, suspected_incarnation: u32, ctx: &mut Context<'_, Swim>) {
        if self.config.bugs.no_refutation {
            return;
        }
        let me = self.me;
        let incarnation = self.peer(me).state.incarnation.max(suspected_incarnation) + 1;
        self.peer_mut(me).state.incarnation = incarnation;
        self.last_refuted_at = Some(ctx.monotonic());
        self.apply_health_delta(1);
        ctx.output(Output::Incarnation { incarnation });
        ctx.mark_as("refutes", "refutes with incarnation {0}", [incarnation.into()]);
        ctx.note("{0} refutes the suspicion (incarnation {1})", [me.into(), incarnation.into()]);
        self.broadcast(Rumour::Alive { about: me, incarnation }, ctx);
    }

    fn set_state(&mut self, about: NodeId, is: NodeState, ctx: &mut Context<'_, Swim>) {
        let now = ctx.monotonic();
        let peer = self.peer_mut(about);
        let was = std::mem::replace(&mut peer.state, is);
        if was.health != is.health {
            peer.state_changed_at = now;
        }
        ctx.output(Output::StateChanged { about, was, is });
    }

    /// Inserts a new member at a random position of the probe order.
    fn insert_member(&mut self, about: NodeId, ctx: &mut Context<'_, Swim>) {
        let index = ctx.random("place", self.cluster_size()) as usize;
        self.probe_order.push(about);
        let last = self.probe_order.len() - 1;
        self.probe_order.swap(index, last);
    }

    /// Forgets members that have been dead for longer than `GossipToTheDeadTime` (`resetNodes`).
    pub(super) fn reset_nodes(&mut self, ctx: &mut Context<'_, Swim>) {
        let now = ctx.monotonic();
        let timeout = self.config.gossip_to_the_dead_time;
        let (me, peers) = (self.me, &mut self.peers);
        self.probe_order.retain(|id| {
            let peer = &mut peers[usize::from(id.0)];
            // An agent that was paused while leaving stays in its own list, which is therefore never empty.
            let is_expired = *id != me && peer.state.health.is_gone() && now.since(peer.state_changed_at) > timeout;
            if is_expired {
                peer.state = NodeState::default();
            }
            !is_expired
        });
    }

    fn expected_confirmations(&self) -> u32 {
        expected_confirmations(u64::from(self.config.suspicion_mult), self.cluster_size()) as u32
    }

    pub(super) fn min_suspicion_timeout(&self) -> Span {
        min_suspicion_timeout(u64::from(self.config.suspicion_mult), self.cluster_size(), self.config.probe_interval)
    }

    /// Sets the suspicion timer; each confirmation shortens it.
    fn set_suspicion_timer(&self, index: usize, ctx: &mut Context<'_, Swim>) {
        let suspicion = &self.suspicions[index];
        let min = suspicion.min_timeout;
        let max = min.times(self.config.suspicion_max_mult());
        let time = suspicion_timeout(
            u64::from(suspicion.confirmations()),
            u64::from(suspicion.expected_confirmations),
            min,
            max,
        );
        let deadline = suspicion.started_at + time;
        ctx.set_timer(Timer::Suspicion(suspicion.about), deadline.since(ctx.monotonic()));
    }

    fn end_suspicion(&mut self, about: NodeId, ctx: &mut Context<'_, Swim>) {
        if let Some(index) = self.suspicions.iter().position(|suspicion| suspicion.about == about) {
            self.suspicions.swap_remove(index);
            ctx.cancel_timer(Timer::Suspicion(about));
        }
    }

    pub(super) fn on_suspicion_timeout(&mut self, about: NodeId, ctx: &mut Context<'_, Swim>) {
        let suspicion = self.suspicions.iter().find(|suspicion| suspicion.about == about);
        let Some(&Suspicion { started_at, min_timeout, .. }) = suspicion else { return };
        if !self.config.bugs.endless_suspicion {
            self.declare_dead(about, ctx.monotonic().since(started_at), min_timeout, ctx);
        }
    }

    pub(super) fn declare_dead(&mut self, about: NodeId, after: Span, least: Span, ctx: &mut Context<'_, Swim>) {
        if self.peer(about).state.health.is_gone() {
            return;
        }
        ctx.output(Output::DeclaredDead { about, after, least });
        if self.config.is_wan_pool {
            ctx.mark_as("declares dead", "declares {0} dead in the WAN pool", [about.into()]);
        } else {
            ctx.mark_as("declares dead", "declares {0} dead", [about.into()]);
        }
        if self.config.bugs.no_suspicion {
            ctx.note("{0} declares {1} dead without waiting for a refutation", [self.me.into(), about.into()]);
        } else {
            ctx.note("{0} declares {1} dead: the suspicion was not refuted in time", [self.me.into(), about.into()]);
        }
        self.on_dead(about, self.peer(about).state.incarnation, self.me, ctx);
    }
}
