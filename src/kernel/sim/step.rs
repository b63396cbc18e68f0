//! Runs a node's step and applies its effects one by one. A failpoint can interrupt it between any two.

use std::sync::Arc;

use super::action::{CrashKind, Interrupt};
use super::context::{Context, Effect, StepState};
use super::effect_buffers::EffectBuffers;
use super::event::Event;
use super::host::{BufferedEvent, Health, Host, SuspendedStep};
use super::id::NodeId;
use super::network::{ConnectionState, PacketId, Payload};
use super::protocol::{BootInfo, Protocol};
use super::trace::{NoteDetail, Observer, TraceEvent};
use super::world::{Failpoint, World};

/// A connection event that is dispatched after the current action, so that steps never nest.
#[derive(Clone, Debug)]
pub(super) struct DeferredEvent<P: Protocol> {
    pub node: NodeId,
    pub event: Event<P>,
    pub cause: u32,
}

impl<P: Protocol> World<P> {
    pub(super) fn boot(&mut self, id: NodeId, observer: &mut dyn Observer<P>) {
        let (roster, config) = (Arc::clone(&self.roster), Arc::clone(&self.config));
        self.cause = self.record(id, TraceEvent::Booted, observer);
        let host = self.host_mut(id);
        host.health = Health::Up;
        host.has_quit = false;
        host.records_written.clear();
        self.run_handler(id, observer, |node, stable, context| {
            let setup: BootInfo<'_, P> = BootInfo { role: roster.get(id).role, config: &config, roster: &roster };
            *node = Some(P::boot(setup, stable, context));
        });
    }

    /// Dispatches an event to a node. It is buffered if the node is paused and dropped if it is down.
    #[inline]
    pub(super) fn dispatch(&mut self, id: NodeId, event: Event<P>, observer: &mut dyn Observer<P>) {
        match self.host(id).health {
            Health::Up => self.step(id, event, observer),
            Health::Paused => {
                let cause = self.cause;
                self.host_mut(id).inbox.push_back(BufferedEvent { event, cause });
            }
            Health::Crashed | Health::PowerLost => {}
        }
    }

    /// Dispatches the connection events that the current action produced.
    pub(super) fn dispatch_deferred(&mut self, observer: &mut dyn Observer<P>) {
        while let Some(DeferredEvent { node, event, cause }) = self.deferred.pop_front() {
            self.cause = cause;
            self.dispatch(node, event, observer);
        }
    }

    /// Applies the rest of the interrupted step, then dispatches the events buffered during the pause.
    pub(super) fn resume_buffered(&mut self, id: NodeId, observer: &mut dyn Observer<P>) {
        let SuspendedStep { effects, cause } = std::mem::take(&mut self.host_mut(id).suspended);
        self.cause = cause;
        self.apply_effects(id, effects, observer);
        while self.host(id).health == Health::Up {
            let Some(BufferedEvent { event, cause }) = self.host_mut(id).inbox.pop_front() else { break };
            self.cause = cause;
            self.step(id, event, observer);
        }
    }

    /// Whether delivering this stream message now would leave the receiver unchanged and produce no effects.
    pub fn would_ignore(&self, packet_id: PacketId) -> bool {
        let PacketId { from, to, number } = packet_id;
        let link = self.network.link(from, to);
        let Some((channel, index)) = link.find(number) else { return false };
        let packet = &link.channels[usize::from(channel)].queue[index];
        let Payload::Data(body) = &packet.payload else { return false };
        let Host { health, node, clock, rng, last_operation, records_written, .. } = self.host(to);
        let Some(before) = node else { return false };
        if *health != Health::Up
            || self.network.connection_state(to, from, channel) != ConnectionState::Open(packet.incarnation)
        {
            return false;
        }
        let mut node = before.clone();
        let state = StepState {
            me: to,
            presence: &self.presence,
            now: self.now,
            clock: *clock,
            seed: self.network_config.seed,
            always_lowest: self.network_config.always_lowest,
            note_detail: NoteDetail::None,
            child_buffers: &mut EffectBuffers::default(),
            rng: &mut rng.clone(),
            last_operation: &mut last_operation.clone(),
            records_written: &mut records_written.clone(),
            unsent_bytes: &|peer, channel| {
                self.network.unsent_bytes(to, peer, channel, self.network_config.send_window)
            },
        };
        let mut context = Context::new(state, Vec::new());
        P::step(&mut node, Event::Message { from, body: P::Message::clone(body) }, &mut context);
        context.into_effects().is_empty() && node == *before
    }

    #[inline]
    fn step(&mut self, id: NodeId, event: Event<P>, observer: &mut dyn Observer<P>) {
        self.run_handler(id, observer, |node, _, context| {
            if let Some(node) = node {
                P::step(node, event, context);
            }
        });
    }

    pub(super) fn report_disk_error(&mut self, id: NodeId, observer: &mut dyn Observer<P>) {
        self.run_handler(id, observer, |node, stable, context| {
            if let Some(node) = node {
                P::on_disk_error(node, stable, context);
            }
        });
    }

    fn run_handler(
        &mut self,
        id: NodeId,
        observer: &mut dyn Observer<P>,
        handler: impl FnOnce(&mut Option<P::Node>, &P::Stable, &mut Context<'_, P>),
    ) {
        let buffer = std::mem::take(&mut self.effect_buffer);
        let (network, window) = (&self.network, self.network_config.send_window);
        let Host { node, disk, clock, rng, last_operation, records_written, .. } = self.hosts.get_mut(id);
        let state = StepState {
            me: id,
            presence: &self.presence,
            now: self.now,
            clock: *clock,
            seed: self.network_config.seed,
            always_lowest: self.network_config.always_lowest,
            note_detail: observer.note_detail(),
            child_buffers: &mut self.child_buffers,
            rng,
            last_operation,
            records_written,
            unsent_bytes: &|peer, channel| network.unsent_bytes(id, peer, channel, window),
        };
        let mut context = Context::new(state, buffer);
        handler(node, disk.stable(), &mut context);
        let effects = context.into_effects();
        self.apply_effects(id, effects, observer);
    }

    /// Applies effects in order, until a failpoint triggers or the process exits.
    fn apply_effects(&mut self, id: NodeId, mut effects: Vec<Effect<P>>, observer: &mut dyn Observer<P>) {
        let mut rest = effects.drain(..);
        while let Some(effect) = rest.next() {
            if !self.failpoints.is_empty()
                && let Some(interrupt) = effect.name().and_then(|name| self.check_failpoints(id, name))
            {
                match interrupt {
                    Interrupt::Crash(kind) => {
                        drop(rest);
                        self.crash(id, kind, observer);
                    }
                    Interrupt::Pause => {
                        let effects = std::iter::once(effect).chain(rest).collect();
                        let cause = self.cause;
                        self.host_mut(id).suspended = SuspendedStep { effects, cause };
                        self.pause(id, observer);
                    }
                }
                return;
            }
            if matches!(effect, Effect::Exit) {
                drop(rest);
                let host = self.host_mut(id);
                host.has_quit = !host.is_stopping;
                self.crash(id, CrashKind::Process, observer);
                return;
            }
            self.apply_effect(id, effect, observer);
        }
        drop(rest);
        self.effect_buffer = effects;
    }

    fn check_failpoints(&mut self, id: NodeId, name: &str) -> Option<Interrupt> {
        let is_match = |failpoint: &Failpoint| failpoint.node == id && failpoint.before == name;
        if let Some(index) = self.failpoints.iter().position(|failpoint| is_match(failpoint) && failpoint.nth <= 1) {
            return Some(self.failpoints.remove(index).interrupt);
        }
        // An interrupted effect is checked again on resume, so only effects that pass are counted.
        for failpoint in self.failpoints.iter_mut().filter(|failpoint| is_match(failpoint)) {
            failpoint.nth -= 1;
        }
        None
    }

    fn apply_effect(&mut self, id: NodeId, effect: Effect<P>, observer: &mut dyn Observer<P>) {
        match effect {
            Effect::Send { to, body } => self.send(id, to, Arc::new(body), observer),
            Effect::Connect { peer, channel } => self.connect(id, peer, channel, observer),
            Effect::Close { peer, channel } => {
                self.host_mut(id).discard_buffered_messages(peer, channel);
                if self.has_seen_connection(id, peer, channel) {
                    self.close(id, peer, channel, observer);
                }
            }
            Effect::KeepAlive { peer, channel, after } => self.keep_alive(id, peer, channel, after),
            Effect::SetTimer { timer, after } => self.set_timer(id, timer, after),
            Effect::CancelTimer { timer } => self.cancel_timer(id, &timer),
            Effect::Write { file, record } => {
                self.record(id, TraceEvent::Wrote { file, record: &record }, observer);
                self.host_mut(id).disk.write(file, record);
            }
            Effect::Sync { file } => {
                let cause = self.record(id, TraceEvent::SyncRequested { file }, observer);
                self.sync(id, file, cause);
            }
            Effect::Output(output) => {
                self.record(id, TraceEvent::Output { output: &output }, observer);
            }
            Effect::Invoke { operation, body } => {
                let open = &mut self.host_mut(id).open_operations;
                open.insert(open.partition_point(|other| *other < operation), operation);
                self.record(id, TraceEvent::Invoked { operation, body: &body }, observer);
            }
            Effect::Complete { operation, completion } => {
                self.host_mut(id).open_operations.retain(|open| *open != operation);
                self.record(id, TraceEvent::Completed { operation, completion: &completion }, observer);
            }
            Effect::Mark(milestone) => {
                self.record(id, TraceEvent::Milestone { milestone, sentence: None }, observer);
            }
            Effect::MarkAs { milestone, template, args } => {
                self.record(id, TraceEvent::Milestone { milestone, sentence: Some((template, &args)) }, observer);
            }
            Effect::Note { template, args } => {
                self.record(id, TraceEvent::Note { template, args: &args, is_report: false }, observer);
            }
            Effect::Report { template, args } => {
                self.record(id, TraceEvent::Note { template, args: &args, is_report: true }, observer);
            }
            Effect::AssertionFailed { reason } => {
                self.record(id, TraceEvent::AssertionFailed { reason }, observer);
            }
            Effect::Exit => self.crash(id, CrashKind::Process, observer),
        }
    }
}
