//! Failure detection (§3.1; memberlist's `probeNode`): a direct ping, then indirect pings and a TCP ping.

use sim::{Context, NodeId, Span, Time};

use super::agent::Agent;
use super::config::AWARENESS_MAX_MULTIPLIER;
use super::ghost::Output;
use super::message::{Body, Message, Rumour};
use super::peer::{Health, NodeState};
use super::push_pull::FIRST_PING_CHANNEL;
use super::{Swim, Timer};

/// The probe in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Probe {
    pub about: NodeId,
    /// The target's state when the probe started.
    pub state: NodeState,
    pub sequence: u32,
    pub started_at: Time,
    pub deadline: Time,
    /// The number of indirect pings that should yield an ack or a nack.
    pub expected_nacks: u8,
    pub nacks: u8,
    /// The TCP ping was acknowledged.
    pub has_tcp_ack: bool,
}

/// An indirect ping that this agent performs for another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Relay {
    pub sequence: u32,
    pub requester: NodeId,
    /// The requester's sequence number.
    pub requester_sequence: u32,
    pub nack: bool,
}

impl Agent {
    pub(super) fn on_probe_tick(&mut self, ctx: &mut Context<'_, Swim>) {
        ctx.set_timer(Timer::Probe, self.config.probe_interval);
        if self.probe.is_some() {
            self.is_probe_overdue = true;
        } else {
            self.probe_next(ctx);
        }
    }

    /// Probes the next member in round-robin order (§4.3).
    fn probe_next(&mut self, ctx: &mut Context<'_, Swim>) {
        for _ in 0..=self.probe_order.len() {
            if self.probe_index as usize >= self.probe_order.len() {
                self.reset_nodes(ctx);
                self.shuffle_probe_order(ctx);
                self.probe_index = 0;
            }
            let about = self.probe_order[self.probe_index as usize];
            self.probe_index += 1;
            if about != self.me && !self.peer(about).state.health.is_gone() {
                return self.probe(about, ctx);
            }
        }
    }

    fn probe(&mut self, about: NodeId, ctx: &mut Context<'_, Swim>) {
        let now = ctx.monotonic();
        self.sequence += 1;
        let (sequence, state) = (self.sequence, self.peer(about).state);
        let timeout = self.config.probe_interval.times(u64::from(self.health_score) + 1);
        let deadline = now + timeout;
        self.probe = Some(Probe {
            about,
            state,
            sequence,
            started_at: now,
            deadline,
            expected_nacks: 0,
            nacks: 0,
            has_tcp_ack: false,
        });
        let ping = Body::Ping { sequence };
        if state.health == Health::Suspect && self.config.lifeguard {
            // Lifeguard's buddy system: tell the suspect directly, so that it can refute sooner.
            let rumours = vec![Rumour::Suspect { about, incarnation: state.incarnation, from: self.me }];
            ctx.send(about, Message { body: ping, rumours });
        } else {
            self.send(about, ping, ctx);
        }
        ctx.set_timer(Timer::ProbeTimeout, self.config.probe_timeout);
    }

    pub(super) fn probe_indirectly(&mut self, ctx: &mut Context<'_, Swim>) {
        let Some(Probe { about, sequence, deadline, .. }) = self.probe else { return };
        let (me, nack) = (self.me, self.config.lifeguard);
        let count = if self.config.bugs.no_indirect_probes { 0 } else { u32::from(self.config.indirect_checks) };
        let others =
            self.k_random_nodes(count, ctx, |id, peer| id != me && id != about && peer.state.health == Health::Alive);
        for &other in &others {
            self.send(other, Body::IndirectPing { sequence, target: about, nack }, ctx);
        }
        if let Some(probe) = self.probe.as_mut().filter(|_| nack) {
            probe.expected_nacks = others.len() as u8;
        }
        if self.config.tcp_pings && !self.config.bugs.no_indirect_probes {
            ctx.connect(about, FIRST_PING_CHANNEL + self.dial_channel(about));
        }
        ctx.set_timer(Timer::ProbeDeadline, deadline.since(ctx.monotonic()));
    }

    pub(super) fn on_indirect_ping(
        &mut self,
        requester: NodeId,
        requester_sequence: u32,
        target: NodeId,
        nack: bool,
        ctx: &mut Context<'_, Swim>,
    ) {
        self.sequence += 1;
        let sequence = self.sequence;
        self.relays.push(Relay { sequence, requester, requester_sequence, nack });
        self.send(target, Body::Ping { sequence }, ctx);
        ctx.set_timer(Timer::Relay(sequence), self.config.probe_timeout);
    }

    fn take_relay(&mut self, sequence: u32) -> Option<Relay> {
        let index = self.relays.iter().position(|relay| relay.sequence == sequence)?;
        Some(self.relays.swap_remove(index))
    }

    pub(super) fn on_relay_timeout(&mut self, sequence: u32, ctx: &mut Context<'_, Swim>) {
        if let Some(relay) = self.take_relay(sequence).filter(|relay| relay.nack) {
            self.send(relay.requester, Body::Nack { sequence: relay.requester_sequence }, ctx);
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
            self.apply_health_delta(-1);
            self.end_probe(ctx);
        } else if let Some(relay) = self.take_relay(sequence) {
            ctx.cancel_timer(Timer::Relay(sequence));
            self.send(relay.requester, Body::Ack { sequence: relay.requester_sequence }, ctx);
        }
    }

    pub(super) fn on_nack(&mut self, sequence: u32) {
        if let Some(probe) = self.probe.as_mut().filter(|probe| probe.sequence == sequence) {
            probe.nacks += 1;
        }
    }

    pub(super) fn on_tcp_ack(&mut self, sequence: u32) {
        if let Some(probe) = self.probe.as_mut().filter(|probe| probe.sequence == sequence) {
            probe.has_tcp_ack = true;
        }
    }

    /// Ends a probe that received no UDP ack.
    pub(super) fn on_probe_deadline(&mut self, ctx: &mut Context<'_, Swim>) {
        let Some(probe) = self.probe else { return };
        let Probe { about, state, expected_nacks, nacks, .. } = probe;
        if probe.has_tcp_ack {
            self.apply_health_delta(-1);
            ctx.note("{0} reaches {1} by TCP ping, but not over UDP", [self.me.into(), about.into()]);
            return self.end_probe(ctx);
        }
        self.apply_health_delta(if expected_nacks > 0 { expected_nacks.saturating_sub(nacks) as i8 } else { 1 });
        ctx.output(Output::ProbeFailed {
            about,
            raises_suspicion: self.peer(about).state.health == Health::Alive,
            waited: ctx.monotonic().since(probe.started_at),
            usual: self.config.probe_interval,
            has_others: self.count_peers(|peer| peer.state.health == Health::Alive) > 2,
            missed_all_nacks: expected_nacks > 0 && nacks == 0,
        });
        if self.peer(about).state.health == Health::Alive {
            if self.config.is_wan_pool {
                ctx.mark_as("suspects", "suspects {0} in the WAN pool", [about.into()]);
            } else {
                ctx.mark_as("suspects", "suspects {0}", [about.into()]);
            }
            ctx.note("{0} suspects {1}: its probe was not acknowledged", [self.me.into(), about.into()]);
        }
        if self.config.bugs.no_suspicion {
            self.declare_dead(about, Span::ZERO, self.min_suspicion_timeout(), ctx);
        } else {
            self.on_suspect(about, state.incarnation, self.me, ctx);
        }
        self.end_probe(ctx);
    }

    fn end_probe(&mut self, ctx: &mut Context<'_, Swim>) {
        let Some(probe) = self.probe.take() else { return };
        ctx.cancel_timer(Timer::ProbeTimeout);
        ctx.cancel_timer(Timer::ProbeDeadline);
        ctx.close(probe.about, FIRST_PING_CHANNEL + self.dial_channel(probe.about));
        if std::mem::take(&mut self.is_probe_overdue) {
            self.probe_next(ctx);
        }
    }

    /// Adjusts Lifeguard's health score (`awareness.ApplyDelta`).
    pub(super) fn apply_health_delta(&mut self, by: i8) {
        if self.config.lifeguard && !self.config.bugs.no_awareness {
            self.health_score = self.health_score.saturating_add_signed(by).min(AWARENESS_MAX_MULTIPLIER - 1);
        }
    }
}
