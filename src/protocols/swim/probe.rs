//! Whether somebody is there: asked directly, then by way of others and over a connection. With Lifeguard, who hears nobody
//! takes more time before it accuses.

use sim::{Context, NodeId, Span, Time};

use super::agent::Agent;
use super::config::AWARENESS_MAX;
use super::exchange::PINGS;
use super::ghost::Output;
use super::message::{Body, Message, Rumour};
use super::peer::{Belief, Health};
use super::{Swim, Timer};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Probe {
    pub about: NodeId,
    /// What was believed of it when it was asked.
    pub belief: Belief,
    pub sequence: u32,
    pub began: Time,
    pub ends: Time,
    /// Others who were asked, and would say that they heard nothing either.
    pub asked: u8,
    pub nacks: u8,
    /// It answers over a connection.
    pub is_connected: bool,
}

/// A question on behalf of another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Relay {
    pub sequence: u32,
    pub asker: NodeId,
    /// As the asker has numbered it.
    pub theirs: u32,
    pub nack: bool,
}

impl Agent {
    pub(super) fn on_probe_tick(&mut self, ctx: &mut Context<'_, Swim>) {
        ctx.set_timer(Timer::Probe, self.config.probe_interval);
        if self.probe.is_some() {
            self.is_overdue = true;
        } else {
            self.probe_next(ctx);
        }
    }

    /// Everybody in turn, so that nobody is forgotten for longer than two rounds.
    fn probe_next(&mut self, ctx: &mut Context<'_, Swim>) {
        for _ in 0..=self.order.len() {
            if self.turn as usize >= self.order.len() {
                self.forget_the_dead(ctx);
                self.shuffle(ctx);
                self.turn = 0;
            }
            let about = self.order[self.turn as usize];
            self.turn += 1;
            if about != self.me && !self.peer(about).belief.health.is_gone() {
                return self.probe(about, ctx);
            }
        }
    }

    fn probe(&mut self, about: NodeId, ctx: &mut Context<'_, Swim>) {
        let now = ctx.monotonic();
        self.sequence += 1;
        let (sequence, belief) = (self.sequence, self.peer(about).belief);
        let patience = self.config.probe_interval.times(u64::from(self.doubt) + 1);
        let ends = now + patience;
        self.probe = Some(Probe { about, belief, sequence, began: now, ends, asked: 0, nacks: 0, is_connected: false });
        let ping = Body::Ping { sequence };
        if belief.health == Health::Suspect && self.config.lifeguard {
            // So that it hears of it as soon as possible.
            let rumours = vec![Rumour::Suspect { about, incarnation: belief.incarnation, from: self.me }];
            ctx.send(about, Message { body: ping, rumours });
        } else {
            self.send(about, ping, ctx);
        }
        ctx.set_timer(Timer::Ask, self.config.probe_timeout);
    }

    pub(super) fn ask_others(&mut self, ctx: &mut Context<'_, Swim>) {
        let Some(Probe { about, sequence, ends, .. }) = self.probe else { return };
        let (me, nack) = (self.me, self.config.lifeguard);
        let count = if self.config.flaws.no_indirect_probes { 0 } else { u32::from(self.config.indirect_checks) };
        let others = self.pick(count, ctx, |id, peer| id != me && id != about && peer.belief.health == Health::Alive);
        for &other in &others {
            self.send(other, Body::IndirectPing { sequence, target: about, nack }, ctx);
        }
        if let Some(probe) = self.probe.as_mut().filter(|_| nack) {
            probe.asked = others.len() as u8;
        }
        if self.config.tcp_pings && !self.config.flaws.no_indirect_probes {
            ctx.connect(about, PINGS + self.side(about));
        }
        ctx.set_timer(Timer::Verdict, ends.since(ctx.monotonic()));
    }

    pub(super) fn on_indirect_ping(
        &mut self,
        asker: NodeId,
        theirs: u32,
        target: NodeId,
        nack: bool,
        ctx: &mut Context<'_, Swim>,
    ) {
        self.sequence += 1;
        let sequence = self.sequence;
        self.relays.push(Relay { sequence, asker, theirs, nack });
        self.send(target, Body::Ping { sequence }, ctx);
        ctx.set_timer(Timer::Relay(sequence), self.config.probe_timeout);
    }

    fn take_relay(&mut self, sequence: u32) -> Option<Relay> {
        let place = self.relays.iter().position(|relay| relay.sequence == sequence)?;
        Some(self.relays.swap_remove(place))
    }

    pub(super) fn on_relay_timeout(&mut self, sequence: u32, ctx: &mut Context<'_, Swim>) {
        if let Some(relay) = self.take_relay(sequence).filter(|relay| relay.nack) {
            self.send(relay.asker, Body::Nack { sequence: relay.theirs }, ctx);
        }
    }

    pub(super) fn on_ack(&mut self, from: NodeId, sequence: u32, ctx: &mut Context<'_, Swim>) {
        if let Some(Probe { about, .. }) = self.probe.filter(|probe| probe.sequence == sequence) {
            if from != about {
                ctx.output(Output::IndirectAck { about });
                ctx.note(
                    "{0} reaches {1} by an indirect probe through {2}",
                    [self.me.into(), about.into(), from.into()],
                );
            }
            self.doubt(-1);
            self.end_probe(ctx);
        } else if let Some(relay) = self.take_relay(sequence) {
            ctx.cancel_timer(Timer::Relay(sequence));
            self.send(relay.asker, Body::Ack { sequence: relay.theirs }, ctx);
        }
    }

    pub(super) fn on_nack(&mut self, sequence: u32) {
        if let Some(probe) = self.probe.as_mut().filter(|probe| probe.sequence == sequence) {
            probe.nacks += 1;
        }
    }

    pub(super) fn on_tcp_ack(&mut self, sequence: u32) {
        if let Some(probe) = self.probe.as_mut().filter(|probe| probe.sequence == sequence) {
            probe.is_connected = true;
        }
    }

    /// The interval is over, and no packet came back.
    pub(super) fn on_no_answer(&mut self, ctx: &mut Context<'_, Swim>) {
        let Some(probe) = self.probe else { return };
        let Probe { about, belief, asked, nacks, .. } = probe;
        if probe.is_connected {
            self.doubt(-1);
            ctx.note("{0} reaches {1} by TCP ping, but not over UDP", [self.me.into(), about.into()]);
            return self.end_probe(ctx);
        }
        self.doubt(if asked > 0 { asked.saturating_sub(nacks) as i8 } else { 1 });
        ctx.output(Output::ProbeFailed {
            about,
            raises_suspicion: self.peer(about).belief.health == Health::Alive,
            waited: ctx.monotonic().since(probe.began),
            usual: self.config.probe_interval,
            has_others: self.count(|peer| peer.belief.health == Health::Alive) > 2,
            missed_all_nacks: asked > 0 && nacks == 0,
        });
        if self.peer(about).belief.health == Health::Alive {
            ctx.mark_as("suspects", "suspects {0}", [about.into()]);
            ctx.note("{0} suspects {1}: its probe was not acknowledged", [self.me.into(), about.into()]);
        }
        if self.config.flaws.no_suspicion {
            self.condemn(about, Span::ZERO, ctx);
        } else {
            self.on_suspect(about, belief.incarnation, self.me, ctx);
        }
        self.end_probe(ctx);
    }

    fn end_probe(&mut self, ctx: &mut Context<'_, Swim>) {
        let Some(probe) = self.probe.take() else { return };
        ctx.cancel_timer(Timer::Ask);
        ctx.cancel_timer(Timer::Verdict);
        ctx.close(probe.about, PINGS + self.side(probe.about));
        if std::mem::take(&mut self.is_overdue) {
            self.probe_next(ctx);
        }
    }

    pub(super) fn doubt(&mut self, by: i8) {
        if self.config.lifeguard && !self.config.flaws.no_awareness {
            self.doubt = self.doubt.saturating_add_signed(by).min(AWARENESS_MAX - 1);
        }
    }
}
