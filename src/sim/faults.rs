//! What a person or a schedule does to a world.

use text::{Text, text};

use super::action::{Crash, Fault};
use super::context::Completion;
use super::event::Loss;
use super::id::NodeId;
use super::network::End;
use super::observer::{Observer, What};
use super::protocol::Protocol;
use super::slot::Health;
use super::world::{NoEffect, Trap, World};

impl<P: Protocol> World<P> {
    pub(super) fn fault(&mut self, fault: &Fault, observer: &mut impl Observer<P>) -> Result<(), NoEffect> {
        if let Some(why) = self.refusal(fault) {
            return Err(NoEffect(why));
        }
        if let Fault::Restart { node } | Fault::RestartWithFlags { node, .. } = *fault
            && self.slot(node).is_stopping
        {
            self.kill_stopping(node, observer);
        }
        self.cause = self.see(fault.subject(), What::Faulted { fault }, observer);
        match *fault {
            Fault::Crash { node, how } => self.crash(node, how, observer),
            Fault::Restart { node } => self.restart(node, observer),
            Fault::RestartWithFlags { node, ref flags } => {
                let cause = self.cause;
                self.restart(node, observer);
                self.cause = cause;
                // The node is down again if it exited or crashed while booting.
                let _down = self.offer(node, P::parse_start_flags(flags).map_err(NoEffect)?, observer);
            }
            Fault::Stop { node } => match P::stop_input() {
                Some(input) => {
                    self.slot_mut(node).is_stopping = true;
                    self.offer(node, input, observer)?;
                }
                None => self.crash(node, Crash::Process, observer),
            },
            Fault::Pause { node } => self.pause(node, observer),
            Fault::Resume { node } => {
                self.slot_mut(node).health = Health::Up;
                self.see(node, What::Resumed, observer);
                self.catch_up(node, observer);
            }
            Fault::Cut { from, to } => self.cut(from, to),
            Fault::Mend { from, to } => self.mend(from, to),
            Fault::Slow { from, to, by } => self.network.direction_mut(from, to).faults.extra_delay = by,
            Fault::Lose { from, to, percent } => self.network.direction_mut(from, to).faults.loss = percent,
            Fault::Double { from, to, percent } => self.network.direction_mut(from, to).faults.doubled = percent,
            Fault::Narrow { from, to, bandwidth } => self.network.direction_mut(from, to).faults.bandwidth = bandwidth,
            Fault::Reset { a, b } => self.reset(a, b, observer),
            Fault::Forget { a, b } => self.forget(a, b),
            Fault::Drop(flight) => self.drop_flight(flight, observer),
            Fault::Duplicate(flight) => self.duplicate_flight(flight),
            Fault::Hold => self.held = true,
            Fault::Release => self.held = false,
            Fault::HoldLane { from, to } => self.hold_lane(from, to),
            Fault::ReleaseLane { from, to } => self.release_lane(from, to),
            Fault::StepClock { node, by_micros } => {
                let clock = &mut self.slot_mut(node).clock;
                clock.offset = clock.offset.saturating_add(by_micros);
            }
            Fault::SkewClock { node, ppm } => self.skew(node, ppm),
            Fault::SlowDisk { node, by } => self.slot_mut(node).slow_disk = by,
            Fault::FailDisk { node, fails } => self.slot_mut(node).disk_fails = fails,
            Fault::Wipe { node, file } => self.slot_mut(node).disk.wipe(file),
            Fault::Arm { node, before, nth, interrupt } => self.armed.push(Trap { node, before, nth, interrupt }),
            Fault::Disarm => self.armed.clear(),
        }
        Ok(())
    }

    /// Why a fault would change nothing, if so.
    fn refusal(&self, fault: &Fault) -> Option<Text> {
        let name = |id: NodeId| self.roster.name(id);
        let link = |from: NodeId, to: NodeId| format!("{} -> {}", name(from), name(to));
        match *fault {
            Fault::Crash { node, .. } | Fault::Stop { node } if !self.slot(node).health.is_alive() => {
                Some(text!("{node} is already down", node = name(node)))
            }
            Fault::Stop { node } if self.slot(node).is_stopping => {
                Some(text!("{node} is already shutting down", node = name(node)))
            }
            Fault::Restart { node } | Fault::RestartWithFlags { node, .. }
                if self.slot(node).health.is_alive() && !self.slot(node).is_stopping =>
            {
                Some(text!("{node} is not down", node = name(node)))
            }
            Fault::RestartWithFlags { ref flags, .. } => P::parse_start_flags(flags).err(),
            Fault::Pause { node } if !self.slot(node).is_up() => {
                Some(text!("{node} is not running", node = name(node)))
            }
            Fault::Resume { node } if self.slot(node).health != Health::Paused => {
                Some(text!("{node} is not paused", node = name(node)))
            }
            Fault::Cut { from, to } if self.network.faults(from, to).cut => {
                Some(text!("{link} is already cut", link = link(from, to)))
            }
            Fault::Mend { from, to } if !self.network.faults(from, to).cut => {
                Some(text!("{link} is not cut", link = link(from, to)))
            }
            Fault::HoldLane { from, to } if self.network.faults(from, to).held => {
                Some(text!("{link} is already on hold", link = link(from, to)))
            }
            Fault::ReleaseLane { from, to } if !self.network.faults(from, to).held => {
                Some(text!("{link} is not on hold", link = link(from, to)))
            }
            Fault::Reset { a, b } => {
                let open =
                    self.network.channels(a, b).any(|(_, here, there)| (here, there) != (End::Closed, End::Closed));
                (!open).then(|| text!("{link} has no connection", link = link(a, b)))
            }
            Fault::Forget { a, b } => {
                let is_live = |at, peer, channel| {
                    matches!(self.network.end(at, peer, channel), End::Open(_))
                        && !self.network.is_forgotten(at, peer, channel)
                };
                let any_live =
                    self.network.channels(a, b).any(|(channel, ..)| is_live(a, b, channel) || is_live(b, a, channel));
                (!any_live).then(|| text!("{link} has no connection", link = link(a, b)))
            }
            Fault::FailDisk { node, fails: true } if self.slot(node).disk_fails => {
                Some(text!("{node}'s disk is already failing", node = name(node)))
            }
            Fault::FailDisk { node, fails: false } if !self.slot(node).disk_fails => {
                Some(text!("{node}'s disk is not failing", node = name(node)))
            }
            Fault::Wipe { node, .. } if self.slot(node).health.is_alive() => {
                Some(text!("{node} is running; crash it before wiping its disk", node = name(node)))
            }
            Fault::Hold => self.held.then(|| text!("all events are already on hold")),
            Fault::Disarm => self.armed.is_empty().then(|| text!("no crash or pause is pending")),
            Fault::Release => (!self.held).then(|| text!("nothing is on hold")),
            Fault::SkewClock { node, ppm } if !(-900_000..=9_000_000).contains(&ppm) => {
                Some(text!("{node}'s clock rate must be between 0.1 and 10 times normal", node = name(node)))
            }
            Fault::Drop(flight) => {
                let flies = self.network.direction(flight.from, flight.to).has(flight.number);
                (!flies).then(|| text!("that message is no longer in flight"))
            }
            Fault::Duplicate(flight) => {
                let flies = self.network.direction(flight.from, flight.to).datagrams.contains_key(&flight.number);
                (!flies).then(|| text!("only a datagram in flight can be duplicated; a connection delivers once"))
            }
            _ => None,
        }
    }

    pub(super) fn crash(&mut self, id: NodeId, how: Crash, observer: &mut impl Observer<P>) {
        let slot = self.slot_mut(id);
        slot.health = if how == Crash::Process { Health::Crashed } else { Health::PowerLost };
        slot.node = None;
        slot.is_stopping = false;
        slot.disk.crash(how == Crash::Torn);
        slot.inbox.clear();
        slot.unfinished.effects.clear();
        let timers = std::mem::take(&mut slot.timers);
        let open = std::mem::take(&mut slot.open);
        let syncs = std::mem::take(&mut slot.syncs);
        for key in timers.values().map(|armed| armed.key).chain(syncs.into_iter().flatten()) {
            self.queue.remove(key);
        }
        self.cause = self.see(id, What::Crashed { how }, observer);
        for operation in open {
            let completion = &Completion::Unknown("the client crashed");
            self.see(id, What::Completed { operation, completion }, observer);
        }
        self.hang_up(id, how == Crash::Process, observer);
    }

    /// Ends a shutdown as a supervisor does when the grace period is over, so that a restart always leaves the node running.
    fn kill_stopping(&mut self, node: NodeId, observer: &mut impl Observer<P>) {
        let template = "{0} has not finished shutting down and is killed";
        self.cause = self.see(node, What::Noted { template, args: &[node.into()], is_report: true }, observer);
        self.crash(node, Crash::Process, observer);
        self.cause = 0;
    }

    fn restart(&mut self, node: NodeId, observer: &mut impl Observer<P>) {
        let without_power = self.slot(node).health == Health::PowerLost;
        self.boot(node, observer);
        if without_power {
            self.disown(node);
        }
    }

    pub(super) fn pause(&mut self, node: NodeId, observer: &mut impl Observer<P>) {
        self.slot_mut(node).health = Health::Paused;
        self.see(node, What::Paused, observer);
    }

    fn reset(&mut self, a: NodeId, b: NodeId, observer: &mut impl Observer<P>) {
        let channels: Vec<_> = self.network.channels(a, b).collect();
        for (channel, here, there) in channels {
            for (at, peer, end) in [(a, b, here), (b, a, there)] {
                if end != End::Closed {
                    self.lose(at, peer, channel, Loss::Reset, observer);
                }
            }
        }
    }
}

impl Fault {
    /// The node under which a fault stands in the trace.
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
            | Fault::Arm { node, .. } => *node,
            Fault::Cut { from, .. }
            | Fault::Mend { from, .. }
            | Fault::Slow { from, .. }
            | Fault::Lose { from, .. }
            | Fault::Double { from, .. }
            | Fault::Narrow { from, .. }
            | Fault::HoldLane { from, .. }
            | Fault::ReleaseLane { from, .. } => *from,
            Fault::Reset { a, .. } | Fault::Forget { a, .. } => *a,
            Fault::Drop(flight) | Fault::Duplicate(flight) => flight.from,
            Fault::Hold | Fault::Release | Fault::Disarm => NodeId(0),
        }
    }
}
