//! The state of a run, and its transition function.

use std::collections::VecDeque;
use std::sync::Arc;

use text::{Text, text};

use super::action::{Action, Interrupt, QueuedEvent};
use super::context::Effect;
use super::copy_on_write::CopyOnWrite;
use super::effect_buffers::EffectBuffers;
use super::event::Event;
use super::host::{Health, Host, Hosts};
use super::id::{NodeId, Roster};
use super::network::{InFlight, Network, PacketId};
use super::network_config::NetworkConfig;
use super::presence::Presence;
use super::protocol::{Observation, Protocol};
use super::queue::{EventQueue, EventRank};
use super::settings::Settings;
use super::step::DeferredEvent;
use super::time::Time;
use super::trace::{Observer, TraceEntry, TraceEvent};

/// All nodes, links, disks, clocks and pending events at one instant. See [`World::share`] for the cost of cloning.
#[derive(Clone, Debug)]
pub struct World<P: Protocol> {
    pub(super) now: Time,
    pub(super) network_config: NetworkConfig,
    pub(super) config: Arc<P::Config>,
    pub(super) roster: Arc<Roster<P::Role>>,
    pub(super) presence: Presence,
    pub(super) hosts: Hosts<P>,
    pub(super) network: Network<P>,
    pub(super) queue: EventQueue,
    pub(super) ghost: CopyOnWrite<P::Ghost>,
    updates_ghost: bool,
    pub(super) has_lost_disk: bool,
    /// Whether the event queue is frozen.
    pub(super) held: bool,
    pub(super) failpoints: Vec<Failpoint>,
    pub(super) trace_len: u32,
    pub(super) connect_attempts: u32,
    /// The trace entry that causes the entries being recorded now.
    pub(super) cause: u32,
    pub(super) deferred: VecDeque<DeferredEvent<P>>,
    /// Always empty between steps; kept to reuse its allocation.
    pub(super) effect_buffer: Vec<Effect<P>>,
    pub(super) child_buffers: EffectBuffers,
}

/// Interrupts a node before its `nth` next effect named `before`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Failpoint {
    pub node: NodeId,
    pub before: &'static str,
    pub nth: u32,
    pub interrupt: Interrupt,
}

/// The reason why an action changed nothing.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct NoEffect(pub Text);

impl<P: Protocol> World<P> {
    /// Creates a world at time zero and boots every node.
    pub fn new(settings: &Settings, observer: &mut dyn Observer<P>) -> World<P> {
        let config = P::configure(settings);
        let roster = P::roster(&config);
        let mut world = World {
            now: Time::ZERO,
            network_config: NetworkConfig::new(settings, &roster.without_roles()),
            presence: Presence::new(&settings.absent, &roster),
            hosts: Hosts::new(roster.len()),
            network: Network::new(roster.len()),
            config: Arc::new(config),
            roster: Arc::new(roster),
            queue: EventQueue::default(),
            ghost: CopyOnWrite::default(),
            updates_ghost: true,
            has_lost_disk: false,
            held: false,
            failpoints: Vec::new(),
            trace_len: 0,
            connect_attempts: 0,
            cause: 0,
            deferred: VecDeque::new(),
            effect_buffer: Vec::new(),
            child_buffers: EffectBuffers::default(),
        };
        for id in world.roster().ids() {
            world.cause = 0;
            if world.presence.is_absent(id) {
                world.host_mut(id).health = Health::Crashed;
            } else {
                world.boot(id, observer);
            }
        }
        world.dispatch_deferred(observer);
        world
    }

    /// Makes the next clones cheap: a clone copies the hosts, links and ghost state that have changed since this call,
    /// and shares the others.
    pub fn share(&mut self) {
        self.hosts.share();
        self.network.share();
        self.ghost.share();
    }

    /// Returns the nodes whose hosts may have changed since the previous call. After most events it is one.
    #[inline]
    pub fn take_changed_nodes(&mut self) -> impl Iterator<Item = NodeId> + use<P> {
        self.hosts.take_changed().map(NodeId)
    }

    #[inline]
    pub fn now(&self) -> Time {
        self.now
    }

    #[inline]
    pub fn roster(&self) -> &Roster<P::Role> {
        &self.roster
    }

    #[inline]
    pub fn presence(&self) -> &Presence {
        &self.presence
    }

    /// Returns the nodes of the roster that are not absent.
    pub fn present_nodes(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.roster.ids().filter(|id| !self.presence.is_absent(*id))
    }

    /// Whether any packet has been sent to a node, delivered or not.
    pub fn has_been_addressed(&self, id: NodeId) -> bool {
        self.roster.ids().any(|from| self.network.link(from, id).packets_sent > 0)
    }

    #[inline]
    pub fn config(&self) -> &P::Config {
        &self.config
    }

    #[inline]
    pub fn network_config(&self) -> &NetworkConfig {
        &self.network_config
    }

    #[inline]
    pub fn host(&self, id: NodeId) -> &Host<P> {
        self.hosts.get(id)
    }

    /// Returns a node's volatile state, or `None` if it is down.
    #[inline]
    pub fn node(&self, id: NodeId) -> Option<&P::Node> {
        self.host(id).node.as_ref()
    }

    #[inline]
    pub fn network(&self) -> &Network<P> {
        &self.network
    }

    /// Returns the messages in flight on all links.
    pub fn in_flight(&self) -> impl Iterator<Item = InFlight<'_, P>> {
        let ids = || self.roster.ids();
        ids().flat_map(move |from| ids().flat_map(move |to| self.network.in_flight(from, to)))
    }

    #[inline]
    pub fn ghost(&self) -> &P::Ghost {
        &self.ghost
    }

    /// Whether the ghost state is kept up to date. It is not in a live run.
    pub fn has_ghost(&self) -> bool {
        self.updates_ghost
    }

    /// Whether a disk has been wiped or rolled back. Terms and epochs can then be lower than those in the ghost state.
    pub fn has_lost_disk(&self) -> bool {
        self.has_lost_disk
    }

    /// Whether the event queue is frozen.
    #[inline]
    pub fn is_held(&self) -> bool {
        self.held
    }

    /// Whether any failpoint has yet to trigger.
    pub fn has_failpoints(&self) -> bool {
        !self.failpoints.is_empty()
    }

    /// Returns the failpoints that have yet to trigger.
    pub fn failpoints(&self) -> &[Failpoint] {
        &self.failpoints
    }

    /// Returns the number of trace entries so far.
    pub fn trace_len(&self) -> u32 {
        self.trace_len
    }

    /// Returns the time of the next queued event, or `None` if the queue is empty or frozen.
    #[inline]
    pub fn next_event_time(&self) -> Option<Time> {
        if self.held { None } else { self.queue.next_time().map(|time| time.max(self.now)) }
    }

    /// Removes the next queued event and advances the clock to it. Pass the result to [`World::apply`].
    pub fn pop_event(&mut self) -> Option<Action<P>> {
        if self.held {
            return None;
        }
        let key = self.queue.pop()?;
        self.now = self.now.max(key.time());
        let (rank, node, peer, ordinal) = key.parts();
        Some(Action::Queued(match rank {
            EventRank::Persist => QueuedEvent::Persist { node, file: ordinal as u8 },
            EventRank::Arrive => QueuedEvent::Arrive(PacketId { from: peer, to: node, number: ordinal }),
            EventRank::Fire => {
                let (timer, _) = self.host(node).timers().find(|(_, pending)| pending.sequence == ordinal)?;
                QueuedEvent::Fire { node, timer: timer.clone() }
            }
            EventRank::TransportTimeout => QueuedEvent::TransportTimeout { node, peer, channel: ordinal as u8 },
            EventRank::Start => QueuedEvent::Start { node },
            EventRank::KeepAliveProbe => QueuedEvent::KeepAliveProbe { node, peer, channel: ordinal as u8 },
        }))
    }

    /// Advances the clock, but never backwards and never past a queued event.
    pub fn advance_to(&mut self, to: Time) {
        let limit = self.next_event_time().unwrap_or(Time::MAX);
        self.now = self.now.max(to.min(limit));
    }

    /// Returns the syncs, timers and deliveries that can run next, in an order that does not depend on latencies.
    pub fn enabled_actions(&self) -> Vec<Action<P>> {
        let mut enabled_actions = Vec::new();
        for node in self.roster.ids() {
            let host = self.host(node);
            enabled_actions
                .extend(host.disk.syncing_files().map(|file| Action::Queued(QueuedEvent::Persist { node, file })));
            enabled_actions.extend(
                host.timers().map(|(timer, _)| Action::Queued(QueuedEvent::Fire { node, timer: timer.clone() })),
            );
        }
        for to in self.roster.ids() {
            for from in self.roster.ids() {
                let packets = self.network.deliverable(from, to, self.network_config.delivery);
                enabled_actions.extend(packets.map(|id| Action::Queued(QueuedEvent::Arrive(id))));
            }
        }
        enabled_actions
    }

    /// Whether the traffic ends within `max_events` deliveries and syncs if no timeout fires and no input arrives. If it does
    /// not, nodes keep answering each other's messages as fast as the network delivers them. Runs on a copy of the world.
    ///
    /// A link of the copy holds at most `max_datagrams`. That cuts short a burst of retransmissions, which would end by
    /// itself, but not an endless exchange.
    pub fn drains_within(&self, max_events: u64, max_datagrams: usize) -> bool {
        let mut world = self.clone();
        world.disable_ghost();
        self.roster.ids().for_each(|node| world.drop_excess_datagrams(node, max_datagrams));
        let mut events = 0;
        while let Some(action) = world.pop_event() {
            let node = match action {
                Action::Queued(QueuedEvent::Arrive(PacketId { to: node, .. }) | QueuedEvent::Persist { node, .. }) => {
                    node
                }
                Action::Queued(QueuedEvent::Fire { node, ref timer }) if P::is_processing_delay(timer) => node,
                _ => continue,
            };
            events += 1;
            if events > max_events {
                return false;
            }
            let _stale = world.apply(action, &mut ());
            world.drop_excess_datagrams(node, max_datagrams);
        }
        true
    }

    /// Disables the event queue permanently. The model checker applies all events manually.
    pub fn disable_queue(&mut self) {
        self.held = true;
        self.queue.disable();
    }

    /// Resets the ghost state and stops updating it, for a run that has no end and checks no properties.
    pub fn disable_ghost(&mut self) {
        self.ghost = CopyOnWrite::default();
        self.updates_ghost = false;
    }

    /// Applies an action and reports the resulting trace entries to `observer`.
    ///
    /// # Errors
    /// An action that no longer applies changes nothing and returns the reason.
    pub fn apply(&mut self, action: Action<P>, observer: &mut dyn Observer<P>) -> Result<(), NoEffect> {
        self.cause = 0;
        match action {
            Action::Queued(QueuedEvent::Arrive(packet_id)) => self.arrive(packet_id, observer),
            Action::Queued(QueuedEvent::Fire { node, timer }) => self.fire_timer(node, timer, observer),
            Action::Queued(QueuedEvent::Persist { node, file }) => self.persist(node, file, observer),
            Action::Queued(QueuedEvent::TransportTimeout { node, peer, channel }) => {
                self.on_transport_timeout(node, peer, channel, observer)
            }
            Action::Queued(QueuedEvent::KeepAliveProbe { node, peer, channel }) => {
                self.probe(node, peer, channel, observer)
            }
            Action::Queued(QueuedEvent::Start { node }) => self.finish_start(node, observer),
            Action::Input { node, input } => self.send_input(node, input, observer),
            Action::Fault(fault) => self.inject_fault(&fault, observer),
        }?;
        self.dispatch_deferred(observer);
        Ok(())
    }

    pub(super) fn send_input(
        &mut self,
        node: NodeId,
        input: P::Input,
        observer: &mut dyn Observer<P>,
    ) -> Result<(), NoEffect> {
        if self.host(node).node.is_none() {
            return Err(NoEffect(text!("{node} is down", node = self.roster.name(node))));
        }
        self.cause = self.record(node, TraceEvent::Input { input: &input }, observer);
        self.dispatch(node, Event::Input(input), observer);
        Ok(())
    }

    #[inline]
    pub(super) fn host_mut(&mut self, id: NodeId) -> &mut Host<P> {
        self.hosts.get_mut(id)
    }

    /// Passes an event to the ghost state and the observer. Returns its trace entry's number.
    pub(super) fn record(&mut self, node: NodeId, event: TraceEvent<'_, P>, observer: &mut dyn Observer<P>) -> u32 {
        // Only a live run gets long enough to wrap, and it keeps no trace.
        self.trace_len = self.trace_len.wrapping_add(1);
        if size_of::<P::Ghost>() > 0 && self.updates_ghost {
            P::observe(self.ghost.make_mut(), Observation { now: self.now, node, event: &event });
        }
        let number = self.trace_len;
        observer.observe(TraceEntry { number, cause: self.cause, time: self.now, node, event });
        number
    }
}
