//! The machine that runs one node.

use std::collections::VecDeque;
use std::ops::Range;

use litemap::LiteMap;

use super::clock::Clock;
use super::context::{Effect, OperationId};
use super::copy_on_write::CopyOnWrite;
use super::disk::Disk;
use super::event::Event;
use super::id::NodeId;
use super::protocol::{Protocol, Route};
use super::queue::EventKey;
use super::random::KeyedRng;
use super::start_up::PendingStart;
use super::time::{Span, Time};

/// The true state of a node, which its peers cannot observe directly.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Health {
    Up,
    Paused,
    /// The process is dead, but its host still answers packets.
    Crashed,
    PowerLost,
}

impl Health {
    /// Whether a process exists, running or paused.
    #[inline]
    pub fn is_alive(self) -> bool {
        matches!(self, Health::Up | Health::Paused)
    }
}

/// One node's process, disk, clocks, timers and buffered events.
#[derive(Clone, Debug)]
pub struct Host<P: Protocol> {
    pub health: Health,
    /// `None` while the node is down.
    pub node: Option<P::Node>,
    pub disk: Disk<P>,
    pub clock: Clock,
    pub(super) timers: LiteMap<P::Timer, PendingTimer>,
    pub(super) timers_set: u32,
    /// Events that arrived while the process was paused.
    pub(super) inbox: VecDeque<BufferedEvent<P>>,
    /// Effects that were not yet applied when the process was paused.
    pub(super) suspended: SuspendedStep<P>,
    pub(super) rng: KeyedRng,
    pub(super) records_written: Vec<u64>,
    pub(super) last_operation: u64,
    /// Sorted by number.
    pub(super) open_operations: Vec<OperationId>,
    pub(super) extra_sync_latency: Span,
    pub(super) is_disk_failing: bool,
    pub(super) is_stopping: bool,
    pub(super) has_quit: bool,
    pub(super) pending_start: Option<Box<PendingStart<P>>>,
    /// The queue key of the sync in progress, per file.
    pub(super) sync_keys: Vec<Option<EventKey>>,
}

#[derive(Clone, Debug)]
pub(super) struct BufferedEvent<P: Protocol> {
    pub event: Event<P>,
    pub cause: u32,
}

/// The remaining effects of an interrupted step, and the trace entry that caused the step.
#[derive(Clone, Debug)]
pub(super) struct SuspendedStep<P: Protocol> {
    pub effects: Vec<Effect<P>>,
    pub cause: u32,
}

impl<P: Protocol> Default for SuspendedStep<P> {
    fn default() -> Self {
        SuspendedStep { effects: Vec::new(), cause: 0 }
    }
}

/// A timer that has not fired yet.
#[derive(Clone, Copy, Debug)]
pub struct PendingTimer {
    /// In world time.
    pub fires_at: Time,
    pub span: Span,
    /// The requested time on the node's monotonic clock.
    pub(super) deadline: Time,
    pub(super) key: EventKey,
    pub(super) sequence: u32,
    pub(super) cause: u32,
}

impl<P: Protocol> Default for Host<P> {
    fn default() -> Self {
        Host {
            health: Health::Up,
            node: None,
            disk: Disk::default(),
            clock: Clock::default(),
            timers: LiteMap::new(),
            timers_set: 0,
            inbox: VecDeque::new(),
            suspended: SuspendedStep::default(),
            rng: KeyedRng::default(),
            records_written: Vec::new(),
            last_operation: 0,
            open_operations: Vec::new(),
            extra_sync_latency: Span::ZERO,
            is_disk_failing: false,
            is_stopping: false,
            has_quit: false,
            pending_start: None,
            sync_keys: Vec::new(),
        }
    }
}

impl<P: Protocol> Host<P> {
    /// Returns the pending timers, in the order of `P::Timer`.
    pub fn timers(&self) -> impl Iterator<Item = (&P::Timer, &PendingTimer)> {
        self.timers.iter()
    }

    /// Whether the process has exited of its own accord, as a removed member does, rather than by a fault or `stop`.
    pub fn has_quit(&self) -> bool {
        self.has_quit
    }

    /// Whether the process has been restarted, but has not booted yet. It counts as crashed until then.
    pub fn is_starting(&self) -> bool {
        self.pending_start.is_some()
    }

    /// Whether the node has invoked an operation that has not completed.
    pub fn has_open_operations(&self) -> bool {
        !self.open_operations.is_empty()
    }

    /// Returns the number of events buffered during a pause.
    pub fn inbox_len(&self) -> u32 {
        self.inbox.len() as u32
    }

    /// Returns when the sync in progress on a file completes.
    pub fn sync_due(&self, file: u8) -> Option<Time> {
        self.sync_keys.get(usize::from(file)).copied().flatten().map(EventKey::time)
    }

    pub fn extra_sync_latency(&self) -> Span {
        self.extra_sync_latency
    }

    pub fn is_disk_failing(&self) -> bool {
        self.is_disk_failing
    }

    /// Whether the process got SIGTERM and has not exited yet.
    pub fn is_stopping(&self) -> bool {
        self.is_stopping
    }

    #[inline]
    pub fn is_up(&self) -> bool {
        self.health == Health::Up
    }

    /// Drops a timer event that was buffered during a pause, because the node has since reset or cancelled the timer.
    pub(super) fn discard_buffered_timer(&mut self, timer: &P::Timer) {
        if !self.inbox.is_empty() {
            self.inbox.retain(|buffered| !matches!(&buffered.event, Event::Timer(fired) if fired == timer));
        }
    }

    /// Drops the messages that were buffered during a pause on a connection that the node has since closed. Those of a
    /// later connection stay.
    pub(super) fn discard_buffered_messages(&mut self, peer: NodeId, channel: u8) {
        let mut is_later_connection = false;
        self.inbox.retain(|buffered| match &buffered.event {
            Event::Connected { peer: other, channel: number } => {
                is_later_connection |= (*other, *number) == (peer, channel);
                true
            }
            Event::Message { from, body } => {
                is_later_connection || *from != peer || P::route(body) != Route::Stream(channel)
            }
            _ => true,
        });
    }
}

/// The hosts of a world, by node id.
#[derive(Clone, Debug)]
pub(super) struct Hosts<P: Protocol> {
    hosts: Vec<CopyOnWrite<Host<P>>>,
    /// Covers the ids of the hosts that changed since `take_changed`.
    changed: Range<u16>,
}

impl<P: Protocol> Hosts<P> {
    pub fn new(count: usize) -> Self {
        Hosts { hosts: vec![CopyOnWrite::default(); count], changed: 0..count as u16 }
    }

    #[inline]
    pub fn contains(&self, id: NodeId) -> bool {
        usize::from(id.0) < self.hosts.len()
    }

    #[inline]
    pub fn get(&self, id: NodeId) -> &CopyOnWrite<Host<P>> {
        &self.hosts[usize::from(id.0)]
    }

    #[inline]
    pub fn get_mut(&mut self, id: NodeId) -> &mut Host<P> {
        self.slot_mut(id).make_mut()
    }

    #[inline]
    pub fn slot_mut(&mut self, id: NodeId) -> &mut CopyOnWrite<Host<P>> {
        self.changed = self.changed.start.min(id.0)..self.changed.end.max(id.0 + 1);
        &mut self.hosts[usize::from(id.0)]
    }

    #[inline]
    pub fn take_changed(&mut self) -> Range<u16> {
        std::mem::replace(&mut self.changed, Range { start: u16::MAX, end: 0 })
    }

    pub fn share(&mut self) {
        self.hosts.iter_mut().for_each(CopyOnWrite::share);
    }
}
