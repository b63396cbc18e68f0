//! Ghost state: request outcomes per instance, and how long each stage took to remove a dead instance.

use sim::{NodeId, Observation, PropertyChecks, Span, Time, TraceEvent, Unhashed};
use text::text;

use super::histogram::{Histogram, Outcomes};
use super::{Address, AttemptOutcome, Message, Output, ServiceSystem};

/// The invariants that are checked as events happen.
#[derive(Clone, Copy)]
pub enum Invariant {
    NoCallAfterRemoval,
    GracefulDrain,
    RetryBudget,
    SlowStart,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    /// The node of the first instance, once one was ready.
    first_node: Option<u16>,
    /// By instance.
    pub histograms: Vec<Histogram>,
    /// The running instances.
    alive: Vec<Address>,
    /// The instances that have ever been ready, one bit each.
    started: Unhashed<u128>,
    /// Each caller's instance list.
    lists: Vec<(NodeId, Vec<Address>)>,
    pub crashes: Vec<InstanceCrash>,
    pub checks: PropertyChecks,
}

/// An instance that crashed, and when each stage removed it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct InstanceCrash {
    pub address: Address,
    pub at: Time,
    /// When its registration ended: the first server of the registry dropped it.
    expired_at: Option<Time>,
    /// When the last server dropped it.
    replicated_at: Option<Time>,
    /// When the last caller was notified.
    notified_at: Option<Time>,
    /// When the last request was sent to it.
    last_called_at: Option<Time>,
    pub calls: u32,
}

/// The number of crashes that are kept.
const MAX_CRASHES: usize = 20;

impl InstanceCrash {
    fn new(address: Address, at: Time) -> InstanceCrash {
        InstanceCrash {
            address,
            at,
            expired_at: None,
            replicated_at: None,
            notified_at: None,
            last_called_at: None,
            calls: 0,
        }
    }

    /// The duration of each stage: registration expiry, replication, notification and balancer cache. An unfinished
    /// stage lasts until `now`.
    pub fn stage_durations(&self, now: Time) -> [Span; 4] {
        let mut from = self.at;
        let last = self.last_called_at.or(self.notified_at);
        [self.expired_at, self.replicated_at, self.notified_at, last].map(|until| {
            let until = until.unwrap_or(now).max(from);
            let duration = until.since(from);
            from = until;
            duration
        })
    }
}

impl Ghost {
    pub fn observe<P: ServiceSystem>(&mut self, observation: &Observation<'_, P>) {
        match observation.event {
            TraceEvent::Sent { to, body, .. } => {
                if let Some(Message::Call { incarnation, .. }) = P::as_message(body) {
                    let instance = self.first_node.and_then(|first_node| to.0.checked_sub(first_node));
                    let address = instance.map(|instance| Address { instance, incarnation: *incarnation });
                    address.into_iter().for_each(|address| self.on_called(observation.node, address, observation.now));
                }
            }
            TraceEvent::Output { output } => {
                if let Some(output) = P::as_output(output) {
                    self.on_output(observation.node, output, observation.now);
                }
            }
            TraceEvent::Crashed { .. } => {
                self.lists.retain(|(caller, _)| *caller != observation.node);
                let instance = self.first_node.and_then(|first_node| observation.node.0.checked_sub(first_node));
                let died = self.alive.iter().position(|address| Some(address.instance) == instance);
                if let Some(index) = died {
                    let address = self.alive.remove(index);
                    self.crashes.push(InstanceCrash::new(address, observation.now));
                    let excess = self.crashes.len().saturating_sub(MAX_CRASHES);
                    self.crashes.drain(..excess);
                }
            }
            _ => {}
        }
    }

    pub fn has_started(&self, instance: u16) -> bool {
        self.started.0 >> instance & 1 == 1
    }

    /// Records that a registry server no longer lists `address`.
    pub fn on_delisted(&mut self, address: Address, now: Time) {
        for crash in self.crashes.iter_mut().filter(|crash| crash.address == address) {
            crash.expired_at.get_or_insert(now);
            crash.replicated_at = Some(now);
        }
    }

    fn on_called(&mut self, caller: NodeId, address: Address, now: Time) {
        // Database queries come from instances, which have no list.
        let Some((_, list)) = self.lists.iter().find(|(node, _)| *node == caller) else { return };
        let is_known = list.contains(&address);
        self.checks.check(Invariant::NoCallAfterRemoval as u8, is_known, &[caller], || {
            text!("sent a request to {address} after learning that it was removed")
        });
        for crash in self.crashes.iter_mut().filter(|crash| crash.address == address) {
            crash.last_called_at = Some(now);
            crash.calls += 1;
        }
    }

    fn on_output(&mut self, node: NodeId, output: &Output, now: Time) {
        match output {
            Output::Up(address) => {
                self.first_node = Some(node.0 - address.instance);
                self.alive.push(*address);
                self.started.0 |= 1 << address.instance;
            }
            Output::Down(_) => {}
            Output::Left { address, unfinished } => {
                self.alive.retain(|other| other != address);
                self.checks.check(Invariant::GracefulDrain as u8, *unfinished == 0, &[node], || {
                    text!("stopped with requests in flight: {unfinished}")
                });
            }
            Output::SentToNewInstance { address, respects_warm_up } => {
                self.checks.check(Invariant::SlowStart as u8, *respects_warm_up, &[node], || {
                    text!("sent a full share of traffic to {address}, which has just started")
                });
            }
            Output::Retried { retries, calls, is_within_budget } => {
                self.checks.check(Invariant::RetryBudget as u8, *is_within_budget, &[node], || {
                    text!("sent {again} retries for {calls} requests", again = retries)
                });
            }
            Output::Listed(list) => {
                for crash in &mut self.crashes {
                    if !list.contains(&crash.address)
                        && self.lists.iter().any(|(caller, before)| *caller == node && before.contains(&crash.address))
                    {
                        crash.notified_at = Some(now);
                    }
                }
                self.lists.retain(|(caller, _)| *caller != node);
                self.lists.push((node, list.clone()));
            }
            Output::CallEnded { address, status, latency_micros } => {
                let is_dead = !self.alive.contains(address);
                let mut outcomes = Outcomes::default();
                match status {
                    AttemptOutcome::Succeeded => {
                        (outcomes.succeeded, outcomes.total_latency_ms) = (1, latency_micros / 1_000)
                    }
                    AttemptOutcome::Rejected => outcomes.rejected = 1,
                    AttemptOutcome::TimedOut | AttemptOutcome::Failed if is_dead => outcomes.to_dead_instance = 1,
                    AttemptOutcome::TimedOut => outcomes.timed_out = 1,
                    AttemptOutcome::Failed => outcomes.failed = 1,
                }
                let index = usize::from(address.instance);
                if self.histograms.len() <= index {
                    self.histograms.resize_with(index + 1, Histogram::default);
                }
                self.histograms[index].add(now, &outcomes);
            }
        }
    }
}
