//! The state of a run, and its transition function.

use std::collections::VecDeque;
use std::sync::Arc;

use text::{Text, text};

use super::action::{Action, Interrupt, QueuedEvent};
use super::context::Effect;
use super::event::Event;
use super::host::Host;
use super::id::{NodeId, Roster};
use super::network::{InFlight, Network};
use super::network_config::NetworkConfig;
use super::protocol::{Observation, Protocol};
use super::queue::EventQueue;
use super::settings::Settings;
use super::step::DeferredEvent;
use super::time::Time;
use super::trace::{Observer, TraceEntry, TraceEvent};

/// All nodes, links, disks, clocks and pending events at one instant. Cloning is cheap.
#[derive(Clone, Debug)]
pub struct World<P: Protocol> {
    pub(super) now: Time,
    pub(super) network_config: NetworkConfig,
    pub(super) config: Arc<P::Config>,
    pub(super) roster: Arc<Roster<P::Role>>,
    pub(super) hosts: Vec<Arc<Host<P>>>,
    pub(super) network: Network<P>,
    pub(super) queue: EventQueue<P>,
    pub(super) ghost: Arc<P::Ghost>,
    updates_ghost: bool,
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
}

/// Interrupts a node before its `nth` next effect named `before`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Failpoint {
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
            hosts: roster.ids().map(|_| Arc::new(Host::new())).collect(),
            network: Network::new(roster.len()),
            config: Arc::new(config),
            roster: Arc::new(roster),
            queue: EventQueue::default(),
            ghost: Arc::default(),
            updates_ghost: true,
            held: false,
            failpoints: Vec::new(),
            trace_len: 0,
            connect_attempts: 0,
            cause: 0,
            deferred: VecDeque::new(),
            effect_buffer: Vec::new(),
        };
        for id in world.roster().ids() {
            world.cause = 0;
            world.boot(id, observer);
        }
        world.dispatch_deferred(observer);
        world
    }

    pub fn now(&self) -> Time {
        self.now
    }

    pub fn roster(&self) -> &Roster<P::Role> {
        &self.roster
    }

    pub fn config(&self) -> &P::Config {
        &self.config
    }

    pub fn network_config(&self) -> &NetworkConfig {
        &self.network_config
    }

    pub fn host(&self, id: NodeId) -> &Host<P> {
        &self.hosts[usize::from(id.0)]
    }

    /// Returns a node's volatile state, or `None` if it is down.
    pub fn node(&self, id: NodeId) -> Option<&P::Node> {
        self.host(id).node.as_ref()
    }

    pub fn network(&self) -> &Network<P> {
        &self.network
    }

    /// Returns the messages in flight on all links.
    pub fn in_flight(&self) -> impl Iterator<Item = InFlight<'_, P>> {
        let ids = || self.roster.ids();
        ids().flat_map(move |from| ids().flat_map(move |to| self.network.in_flight(from, to)))
    }

    pub fn ghost(&self) -> &P::Ghost {
        &self.ghost
    }

    /// Whether the ghost state is kept up to date. It is not in a live run.
    pub fn has_ghost(&self) -> bool {
        self.updates_ghost
    }

    /// Whether the event queue is frozen.
    pub fn is_held(&self) -> bool {
        self.held
    }

    /// Whether any failpoint has yet to trigger.
    pub fn has_failpoints(&self) -> bool {
        !self.failpoints.is_empty()
    }

    /// Returns the number of trace entries so far.
    pub fn trace_len(&self) -> u32 {
        self.trace_len
    }

    /// Returns the time of the next queued event, or `None` if the queue is empty or frozen.
    pub fn next_event_time(&self) -> Option<Time> {
        if self.held { None } else { self.queue.next_time().map(|time| time.max(self.now)) }
    }

    /// Removes the next queued event and advances the clock to it. Pass the result to [`World::apply`].
    pub fn pop_event(&mut self) -> Option<Action<P>> {
        if self.held {
            return None;
        }
        let (time, event) = self.queue.pop()?;
        self.now = self.now.max(time);
        Some(Action::Queued(event))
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

    /// Disables the event queue permanently. The model checker applies all events manually.
    pub fn disable_queue(&mut self) {
        self.held = true;
        self.queue.disable();
    }

    /// Resets the ghost state and stops updating it, for a run that has no end and checks no properties.
    pub fn disable_ghost(&mut self) {
        self.ghost = Arc::default();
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

    pub(super) fn host_mut(&mut self, id: NodeId) -> &mut Host<P> {
        Arc::make_mut(&mut self.hosts[usize::from(id.0)])
    }

    /// Passes an event to the ghost state and the observer. Returns its trace entry's number.
    pub(super) fn record(&mut self, node: NodeId, event: TraceEvent<'_, P>, observer: &mut dyn Observer<P>) -> u32 {
        // Only a live run gets long enough to wrap, and it keeps no trace.
        self.trace_len = self.trace_len.wrapping_add(1);
        if size_of::<P::Ghost>() > 0 && self.updates_ghost {
            P::observe(Arc::make_mut(&mut self.ghost), Observation { now: self.now, node, event: &event });
        }
        let number = self.trace_len;
        observer.observe(TraceEntry { number, cause: self.cause, time: self.now, node, event });
        number
    }
}
