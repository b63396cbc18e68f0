//! Fault injection.

use text::{Text, text};

use super::action::{CrashKind, Fault};
use super::context::Completion;
use super::event::DisconnectReason;
use super::host::Health;
use super::id::NodeId;
use super::network::ConnectionState;
use super::protocol::Protocol;
use super::trace::{Observer, TraceEvent};
use super::world::{Failpoint, NoEffect, World};

impl<P: Protocol> World<P> {
    pub(super) fn inject_fault(
        &mut self,
        inject_fault: &Fault,
        observer: &mut dyn Observer<P>,
    ) -> Result<(), NoEffect> {
        if let Some(reason) = self.no_effect_reason(inject_fault) {
            return Err(NoEffect(reason));
        }
        if let Fault::Restart { node } | Fault::RestartWithFlags { node, .. } = *inject_fault
            && self.host(node).is_stopping
        {
            self.kill_stopping(node, observer);
        }
        self.cause = self.record(inject_fault.subject(), TraceEvent::Fault { fault: inject_fault }, observer);
        self.has_lost_disk |= matches!(inject_fault, Fault::Wipe { .. } | Fault::RestoreDisk { .. });
        match *inject_fault {
            Fault::Crash { node, kind } => self.crash(node, kind, observer),
            Fault::Restart { node } => self.restart(node, None, observer),
            Fault::RestartWithFlags { node, ref flags } => {
                self.restart(node, Some(P::parse_start_flags(flags).map_err(NoEffect)?), observer);
            }
            Fault::Stop { node } => match P::stop_input().filter(|_| !self.host(node).is_starting()) {
                Some(input) => {
                    self.host_mut(node).is_stopping = true;
                    self.send_input(node, input, observer)?;
                }
                None => self.crash(node, CrashKind::Process, observer),
            },
            Fault::Pause { node } => self.pause(node, observer),
            Fault::Resume { node } => {
                self.host_mut(node).health = Health::Up;
                self.record(node, TraceEvent::Resumed, observer);
                self.resume_buffered(node, observer);
            }
            Fault::Cut { from, to } => self.cut_link(from, to),
            Fault::Heal { from, to } => self.heal_link(from, to),
            Fault::Delay { from, to, by } => self.network.link_mut(from, to).faults.extra_delay = by,
            Fault::PacketLoss { from, to, percent } => self.network.link_mut(from, to).faults.loss_percent = percent,
            Fault::Duplication { from, to, percent } => {
                self.network.link_mut(from, to).faults.duplicate_percent = percent
            }
            Fault::LimitBandwidth { from, to, bandwidth } => self.limit_bandwidth(from, to, bandwidth),
            Fault::Reset { a, b } => self.reset_connections(a, b, observer),
            Fault::Blackhole { a, b } => self.blackhole(a, b),
            Fault::Drop(packet_id) => self.drop_packet(packet_id, observer),
            Fault::Duplicate(packet_id) => self.duplicate_packet(packet_id),
            Fault::Hold => self.held = true,
            Fault::Release => self.held = false,
            Fault::HoldLink { from, to } => self.hold_link(from, to),
            Fault::ReleaseLink { from, to } => self.release_link(from, to),
            Fault::StepClock { node, by_micros } => {
                let clock = &mut self.host_mut(node).clock;
                clock.offset = clock.offset.saturating_add(by_micros);
            }
            Fault::SkewClock { node, ppm } => self.skew_clock(node, ppm),
            Fault::SlowDisk { node, by } => self.host_mut(node).extra_sync_latency = by,
            Fault::FailDisk { node, fails } => self.host_mut(node).is_disk_failing = fails,
            Fault::Wipe { node, file } => self.host_mut(node).disk.wipe(file),
            Fault::SaveDisk { node } => self.host_mut(node).disk.save(),
            Fault::RestoreDisk { node } => self.host_mut(node).disk.restore(),
            Fault::SetFailpoint { node, before, nth, interrupt } => {
                self.failpoints.push(Failpoint { node, before, nth, interrupt })
            }
            Fault::ClearFailpoints => self.failpoints.clear(),
            Fault::AddNode { node } => {
                self.presence.set_absent(node, false);
                self.restart(node, None, observer);
            }
            Fault::RemoveNode { node } => {
                self.presence.set_absent(node, true);
                if self.host(node).health.is_alive() || self.host(node).is_starting() {
                    self.crash(node, CrashKind::Process, observer);
                }
            }
        }
        Ok(())
    }

    /// Returns the reason if a fault is invalid or would change nothing.
    fn no_effect_reason(&self, inject_fault: &Fault) -> Option<Text> {
        let name = |id: NodeId| self.roster.name(id);
        let link = |from: NodeId, to: NodeId| format!("{} -> {}", name(from), name(to));
        match *inject_fault {
            Fault::AddNode { node } if !self.presence.is_absent(node) => {
                Some(text!("{node} already exists", node = name(node)))
            }
            Fault::RemoveNode { node } | Fault::Restart { node } | Fault::RestartWithFlags { node, .. }
                if self.presence.is_absent(node) =>
            {
                Some(text!("{node} is absent; start it with `add-node {node}`", node = name(node)))
            }
            Fault::Crash { node, .. } | Fault::Stop { node } if self.host(node).is_starting() => None,
            Fault::Restart { node } | Fault::RestartWithFlags { node, .. } if self.host(node).is_starting() => {
                Some(text!("{node} is already starting", node = name(node)))
            }
            Fault::Crash { node, .. } | Fault::Stop { node } if !self.host(node).health.is_alive() => {
                Some(text!("{node} is already down", node = name(node)))
            }
            Fault::Stop { node } if self.host(node).is_stopping => {
                Some(text!("{node} is already shutting down", node = name(node)))
            }
            Fault::Restart { node } | Fault::RestartWithFlags { node, .. }
                if self.host(node).health.is_alive() && !self.host(node).is_stopping =>
            {
                Some(text!("{node} is not down", node = name(node)))
            }
            Fault::RestartWithFlags { ref flags, .. } => P::parse_start_flags(flags).err(),
            Fault::Pause { node } if !self.host(node).is_up() => {
                Some(text!("{node} is not running", node = name(node)))
            }
            Fault::Resume { node } if self.host(node).health != Health::Paused => {
                Some(text!("{node} is not paused", node = name(node)))
            }
            Fault::Cut { from, to } if self.network.faults(from, to).cut => {
                Some(text!("{link} is already cut", link = link(from, to)))
            }
            Fault::Heal { from, to } if !self.network.faults(from, to).cut => {
                Some(text!("{link} is not cut", link = link(from, to)))
            }
            Fault::HoldLink { from, to } if self.network.faults(from, to).held => {
                Some(text!("{link} is already on hold", link = link(from, to)))
            }
            Fault::ReleaseLink { from, to } if !self.network.faults(from, to).held => {
                Some(text!("{link} is not on hold", link = link(from, to)))
            }
            Fault::Reset { a, b } => {
                let open = self
                    .network
                    .channels(a, b)
                    .any(|(_, here, there)| (here, there) != (ConnectionState::Closed, ConnectionState::Closed));
                (!open).then(|| text!("{link} has no connection", link = link(a, b)))
            }
            Fault::Blackhole { a, b } => {
                let is_live = |at, peer, channel| {
                    matches!(self.network.connection_state(at, peer, channel), ConnectionState::Open(_))
                        && !self.network.is_blackholed(at, peer, channel)
                };
                let any_live =
                    self.network.channels(a, b).any(|(channel, ..)| is_live(a, b, channel) || is_live(b, a, channel));
                (!any_live).then(|| text!("{link} has no connection", link = link(a, b)))
            }
            Fault::FailDisk { node, fails: true } if self.host(node).is_disk_failing => {
                Some(text!("{node}'s disk is already failing", node = name(node)))
            }
            Fault::FailDisk { node, fails: false } if !self.host(node).is_disk_failing => {
                Some(text!("{node}'s disk is not failing", node = name(node)))
            }
            Fault::Wipe { node, .. } if self.host(node).health.is_alive() => {
                Some(text!("{node} is running; crash it before wiping its disk", node = name(node)))
            }
            Fault::RestoreDisk { node } if self.host(node).health.is_alive() => {
                Some(text!("{node} is running; crash it before restoring its disk", node = name(node)))
            }
            Fault::RestoreDisk { node } if self.host(node).disk.saved.is_none() => {
                Some(text!("{node}'s disk has no saved copy; make one with `save-disk {node}`", node = name(node)))
            }
            Fault::Hold => self.held.then(|| text!("all events are already on hold")),
            Fault::ClearFailpoints => self.failpoints.is_empty().then(|| text!("no crash or pause is pending")),
            Fault::Release => (!self.held).then(|| text!("nothing is on hold")),
            Fault::SkewClock { node, ppm } if !(-900_000..=9_000_000).contains(&ppm) => {
                Some(text!("{node}'s clock rate must be between 0.1 and 10 times normal", node = name(node)))
            }
            Fault::Drop(packet_id) => {
                let is_in_flight = self.network.link(packet_id.from, packet_id.to).contains(packet_id.number);
                (!is_in_flight).then(|| text!("that message is no longer in flight"))
            }
            Fault::Duplicate(packet_id) => {
                let is_in_flight =
                    self.network.link(packet_id.from, packet_id.to).datagrams.contains_key(&packet_id.number);
                (!is_in_flight)
                    .then(|| text!("only a datagram in flight can be duplicated; a connection delivers once"))
            }
            _ => None,
        }
    }

    pub(super) fn crash(&mut self, id: NodeId, kind: CrashKind, observer: &mut dyn Observer<P>) {
        let host = self.host_mut(id);
        host.health = if kind == CrashKind::Process { Health::Crashed } else { Health::PowerLost };
        host.node = None;
        host.is_stopping = false;
        host.disk.crash(kind == CrashKind::TornWrite);
        host.inbox.clear();
        host.suspended.effects.clear();
        let timers = std::mem::take(&mut host.timers);
        let open = std::mem::take(&mut host.open_operations);
        let syncs = std::mem::take(&mut host.sync_keys);
        let start = host.pending_start.take().map(|start| start.key);
        for key in timers.values().map(|timer| timer.key).chain(syncs.into_iter().flatten()).chain(start) {
            self.queue.remove(key);
        }
        self.cause = self.record(id, TraceEvent::Crashed { kind }, observer);
        for operation in open {
            let completion = &Completion::Indeterminate("the client crashed");
            self.record(id, TraceEvent::Completed { operation, completion }, observer);
        }
        self.close_all(id, kind == CrashKind::Process, observer);
    }

    /// Ends a shutdown as a supervisor does when the grace period is over, so that a restart always leaves the node running.
    fn kill_stopping(&mut self, node: NodeId, observer: &mut dyn Observer<P>) {
        let template = "{0} has not finished shutting down and is killed";
        self.cause = self.record(node, TraceEvent::Note { template, args: &[node.into()], is_report: true }, observer);
        self.crash(node, CrashKind::Process, observer);
        self.cause = 0;
    }

    pub(super) fn pause(&mut self, node: NodeId, observer: &mut dyn Observer<P>) {
        self.host_mut(node).health = Health::Paused;
        self.record(node, TraceEvent::Paused, observer);
    }

    fn reset_connections(&mut self, a: NodeId, b: NodeId, observer: &mut dyn Observer<P>) {
        let channels: Vec<_> = self.network.channels(a, b).collect();
        for (channel, here, there) in channels {
            for (at, peer, end) in [(a, b, here), (b, a, there)] {
                if end != ConnectionState::Closed {
                    self.disconnect(at, peer, channel, DisconnectReason::Reset, observer);
                }
            }
        }
    }
}

impl Fault {
    /// Returns the node to which the trace attributes this fault.
    fn subject(&self) -> NodeId {
        match self {
            Fault::Crash { node, .. }
            | Fault::Restart { node }
            | Fault::RestartWithFlags { node, .. }
            | Fault::Stop { node }
            | Fault::Pause { node }
            | Fault::Resume { node }
            | Fault::StepClock { node, .. }
            | Fault::SkewClock { node, .. }
            | Fault::SlowDisk { node, .. }
            | Fault::FailDisk { node, .. }
            | Fault::Wipe { node, .. }
            | Fault::SaveDisk { node }
            | Fault::AddNode { node }
            | Fault::RemoveNode { node }
            | Fault::RestoreDisk { node }
            | Fault::SetFailpoint { node, .. } => *node,
            Fault::Cut { from, .. }
            | Fault::Heal { from, .. }
            | Fault::Delay { from, .. }
            | Fault::PacketLoss { from, .. }
            | Fault::Duplication { from, .. }
            | Fault::LimitBandwidth { from, .. }
            | Fault::HoldLink { from, .. }
            | Fault::ReleaseLink { from, .. } => *from,
            Fault::Reset { a, .. } | Fault::Blackhole { a, .. } => *a,
            Fault::Drop(packet_id) | Fault::Duplicate(packet_id) => packet_id.from,
            Fault::Hold | Fault::Release | Fault::ClearFailpoints => NodeId(0),
        }
    }
}
