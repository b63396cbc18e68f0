//! Who is alive, suspected or dead, and how the accused defend themselves. For one incarnation word only gets worse; a newer
//! one makes all that was said void, and only the member itself can begin it.

use sim::{Context, NodeId, Span};

use super::agent::{Agent, Life};
use super::formulas::{confirmations, suspicion_least, suspicion_time};
use super::ghost::Output;
use super::message::Rumour;
use super::peer::{Belief, Health, Suspicion};
use super::{Swim, Timer};

impl Agent {
    pub(super) fn on_alive(&mut self, about: NodeId, incarnation: u32, ctx: &mut Context<'_, Swim>) {
        let known = self.peer(about).belief;
        if about == self.me {
            if incarnation > known.incarnation && self.life < Life::Parting {
                self.refute(incarnation, ctx);
            }
            return;
        }
        let is_old = known.health != Health::Unknown && incarnation <= known.incarnation;
        if is_old && !(self.config.flaws.no_incarnations && known.health != Health::Alive) {
            return;
        }
        if known.health == Health::Unknown {
            self.enlist(about, ctx);
        }
        self.end_suspicion(about, ctx);
        self.spread(Rumour::Alive { about, incarnation }, ctx);
        let incarnation = incarnation.max(known.incarnation);
        self.believe(about, Belief { health: Health::Alive, incarnation }, ctx);
        if known.health == Health::Unknown || known.health.is_gone() {
            self.on_join(about, ctx);
        }
    }

    pub(super) fn on_suspect(&mut self, about: NodeId, incarnation: u32, from: NodeId, ctx: &mut Context<'_, Swim>) {
        let known = self.peer(about).belief;
        if known.health == Health::Unknown || incarnation < known.incarnation {
            return;
        }
        let rumour = Rumour::Suspect { about, incarnation, from };
        if let Some(place) = self.suspicions.iter().position(|suspicion| suspicion.about == about) {
            if self.suspicions[place].confirm(from) {
                self.spread(rumour, ctx);
                self.time_suspicion(place, ctx);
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
        self.spread(rumour, ctx);
        self.believe(about, Belief { health: Health::Suspect, incarnation }, ctx);
        let wanted = if self.config.lifeguard { self.confirmations() } else { 0 };
        self.suspicions.push(Suspicion { about, since: ctx.monotonic(), from: vec![from], wanted });
        self.time_suspicion(self.suspicions.len() - 1, ctx);
    }

    pub(super) fn on_dead(&mut self, about: NodeId, incarnation: u32, from: NodeId, ctx: &mut Context<'_, Swim>) {
        let known = self.peer(about).belief;
        let is_old = incarnation < known.incarnation && !self.config.flaws.old_death_counts;
        if known.health == Health::Unknown || is_old {
            return;
        }
        self.end_suspicion(about, ctx);
        if known.health.is_gone() {
            return;
        }
        if about == self.me && self.life < Life::Parting {
            self.refute(incarnation, ctx);
            return;
        }
        self.spread(Rumour::Dead { about, incarnation, from }, ctx);
        let health = if from == about { Health::Left } else { Health::Dead };
        self.believe(about, Belief { health, incarnation }, ctx);
        self.on_leave(about, ctx);
    }

    /// Says that it lives, by a word newer than all that was said against it.
    fn refute(&mut self, accused: u32, ctx: &mut Context<'_, Swim>) {
        if self.config.flaws.no_refutation {
            return;
        }
        let me = self.me;
        let incarnation = self.peer(me).belief.incarnation.max(accused) + 1;
        self.peer_mut(me).belief.incarnation = incarnation;
        self.refuted = Some(ctx.monotonic());
        self.doubt(1);
        ctx.output(Output::Incarnation { incarnation });
        ctx.mark_as("refutes", "refutes with incarnation {0}", [incarnation.into()]);
        ctx.note("{0} refutes the suspicion (incarnation {1})", [me.into(), incarnation.into()]);
        self.spread(Rumour::Alive { about: me, incarnation }, ctx);
    }

    fn believe(&mut self, about: NodeId, is: Belief, ctx: &mut Context<'_, Swim>) {
        let now = ctx.monotonic();
        let peer = self.peer_mut(about);
        let was = std::mem::replace(&mut peer.belief, is);
        if was.health != is.health {
            peer.since = now;
        }
        ctx.output(Output::StateChanged { about, was, is });
    }

    /// A newcomer stands anywhere in the order, or it would always be probed late.
    fn enlist(&mut self, about: NodeId, ctx: &mut Context<'_, Swim>) {
        let place = ctx.random("place", self.known()) as usize;
        self.order.push(about);
        let last = self.order.len() - 1;
        self.order.swap(place, last);
    }

    /// Who has been dead for a while is not gossiped with any more, and word of it as new as any.
    pub(super) fn forget_the_dead(&mut self, ctx: &mut Context<'_, Swim>) {
        let now = ctx.monotonic();
        let patience = self.config.gossip_to_the_dead;
        let peers = &mut self.peers;
        self.order.retain(|id| {
            let peer = &mut peers[usize::from(id.0)];
            let is_over = peer.belief.health.is_gone() && now.since(peer.since) > patience;
            if is_over {
                peer.belief = Belief::default();
            }
            !is_over
        });
    }

    fn confirmations(&self) -> u32 {
        confirmations(u64::from(self.config.suspicion_mult), self.known()) as u32
    }

    fn least_suspicion(&self) -> Span {
        suspicion_least(u64::from(self.config.suspicion_mult), self.known(), self.config.probe_interval)
    }

    /// The more say so, the less time there is.
    fn time_suspicion(&self, place: usize, ctx: &mut Context<'_, Swim>) {
        let suspicion = &self.suspicions[place];
        let least = self.least_suspicion();
        let most = least.times(self.config.suspicion_max_mult());
        let time = suspicion_time(u64::from(suspicion.confirmed()), u64::from(suspicion.wanted), least, most);
        let ends = suspicion.since + time;
        ctx.set_timer(Timer::Suspicion(suspicion.about), ends.since(ctx.monotonic()));
    }

    fn end_suspicion(&mut self, about: NodeId, ctx: &mut Context<'_, Swim>) {
        if let Some(place) = self.suspicions.iter().position(|suspicion| suspicion.about == about) {
            self.suspicions.swap_remove(place);
            ctx.cancel_timer(Timer::Suspicion(about));
        }
    }

    pub(super) fn on_suspicion_timeout(&mut self, about: NodeId, ctx: &mut Context<'_, Swim>) {
        let suspicion = self.suspicions.iter().find(|suspicion| suspicion.about == about);
        let Some(since) = suspicion.map(|suspicion| suspicion.since) else { return };
        if !self.config.flaws.endless_suspicion {
            self.condemn(about, ctx.monotonic().since(since), ctx);
        }
    }

    pub(super) fn condemn(&mut self, about: NodeId, after: Span, ctx: &mut Context<'_, Swim>) {
        if self.peer(about).belief.health.is_gone() {
            return;
        }
        ctx.output(Output::DeclaredDead { about, after, least: self.least_suspicion() });
        ctx.mark_as("declares dead", "declares {0} dead", [about.into()]);
        ctx.note("{0} declares {1} dead: the suspicion was not refuted in time", [self.me.into(), about.into()]);
        self.on_dead(about, self.peer(about).belief.incarnation, self.me, ctx);
    }
}
