//! Ghost state: request outcomes per instance, and how long each stage took to remove a dead instance.

use sim::{NodeId, Observation, PropertyChecks, Span, Time, TraceEvent};
use text::text;

use super::course::{Bar, Course};
use super::{Address, Ending, Message, Output, Served};

/// The invariants that are checked as events happen.
#[derive(Clone, Copy)]
pub enum Invariant {
    Gone,
    Drained,
    Retries,
    Newcomers,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    /// The node of the first instance, once one was ready.
    first: Option<u16>,
    /// By instance.
    pub courses: Vec<Course>,
    /// The running instances.
    alive: Vec<Address>,
    /// Each caller's instance list.
    lists: Vec<(NodeId, Vec<Address>)>,
    pub deaths: Vec<Death>,
    pub judgements: PropertyChecks,
}

/// An instance that crashed, and when each stage removed it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Death {
    pub address: Address,
    pub at: Time,
    /// When its registration ended: the first server of the registry dropped it.
    ended: Option<Time>,
    /// When the last server dropped it.
    dropped: Option<Time>,
    /// When the last caller was notified.
    notified: Option<Time>,
    /// When the last request was sent to it.
    called: Option<Time>,
    pub calls: u32,
}

/// The number of crashes that are kept.
const MAX_DEATHS: usize = 20;

impl Death {
    fn new(address: Address, at: Time) -> Death {
        Death { address, at, ended: None, dropped: None, notified: None, called: None, calls: 0 }
    }

    /// The duration of each stage: registration expiry, replication, notification and balancer cache. An unfinished
    /// stage lasts until `now`.
    pub fn blame(&self, now: Time) -> [Span; 4] {
        let mut from = self.at;
        let last = self.called.or(self.notified);
        [self.ended, self.dropped, self.notified, last].map(|until| {
            let until = until.unwrap_or(now).max(from);
            let kept = until.since(from);
            from = until;
            kept
        })
    }
}

impl Ghost {
    pub fn witness<P: Served>(&mut self, seen: &Observation<'_, P>) {
        match seen.event {
            TraceEvent::Sent { to, body, .. } => {
                if let Some(Message::Call { incarnation, .. }) = P::said(body) {
                    let instance = self.first.and_then(|first| to.0.checked_sub(first));
                    let address = instance.map(|instance| Address { instance, incarnation: *incarnation });
                    address.into_iter().for_each(|address| self.on_called(seen.node, address, seen.now));
                }
            }
            TraceEvent::Output { output } => {
                if let Some(output) = P::told(output) {
                    self.on_output(seen.node, output, seen.now);
                }
            }
            TraceEvent::Crashed { .. } => {
                self.lists.retain(|(caller, _)| *caller != seen.node);
                let instance = self.first.and_then(|first| seen.node.0.checked_sub(first));
                let died = self.alive.iter().position(|address| Some(address.instance) == instance);
                if let Some(index) = died {
                    let address = self.alive.remove(index);
                    self.deaths.push(Death::new(address, seen.now));
                    let excess = self.deaths.len().saturating_sub(MAX_DEATHS);
                    self.deaths.drain(..excess);
                }
            }
            _ => {}
        }
    }

    /// Records that a registry server no longer lists `address`.
    pub fn on_dropped(&mut self, address: Address, now: Time) {
        for death in self.deaths.iter_mut().filter(|death| death.address == address) {
            death.ended.get_or_insert(now);
            death.dropped = Some(now);
        }
    }

    fn on_called(&mut self, caller: NodeId, address: Address, now: Time) {
        // Database queries come from instances, which have no list.
        let Some((_, list)) = self.lists.iter().find(|(node, _)| *node == caller) else { return };
        let is_known = list.contains(&address);
        self.judgements.check(Invariant::Gone as u8, is_known, &[caller], || {
            text!("sent a request to {address} after learning that it was removed")
        });
        for death in self.deaths.iter_mut().filter(|death| death.address == address) {
            death.called = Some(now);
            death.calls += 1;
        }
    }

    fn on_output(&mut self, node: NodeId, output: &Output, now: Time) {
        match output {
            Output::Up(address) => {
                self.first = Some(node.0 - address.instance);
                self.alive.push(*address);
            }
            Output::Down(_) => {}
            Output::Left { address, unfinished } => {
                self.alive.retain(|other| other != address);
                self.judgements.check(Invariant::Drained as u8, *unfinished == 0, &[node], || {
                    text!("stopped with requests in flight: {unfinished}")
                });
            }
            Output::SentToNewInstance { address, respects_warm_up } => {
                self.judgements.check(Invariant::Newcomers as u8, *respects_warm_up, &[node], || {
                    text!("sent a full share of traffic to {address}, which has just started")
                });
            }
            Output::Retried { retries, calls, is_within_budget } => {
                self.judgements.check(Invariant::Retries as u8, *is_within_budget, &[node], || {
                    text!("sent {again} retries for {calls} requests", again = retries)
                });
            }
            Output::Listed(list) => {
                for death in &mut self.deaths {
                    if !list.contains(&death.address)
                        && self.lists.iter().any(|(caller, before)| *caller == node && before.contains(&death.address))
                    {
                        death.notified = Some(now);
                    }
                }
                self.lists.retain(|(caller, _)| *caller != node);
                self.lists.push((node, list.clone()));
            }
            Output::CallEnded { address, status, latency_micros } => {
                let is_dead = !self.alive.contains(address);
                let mut bar = Bar::default();
                match status {
                    Ending::Succeeded => (bar.answered, bar.took) = (1, latency_micros / 1_000),
                    Ending::Rejected => bar.refused = 1,
                    Ending::TimedOut | Ending::Failed if is_dead => bar.dead = 1,
                    Ending::TimedOut => bar.late = 1,
                    Ending::Failed => bar.failed = 1,
                }
                let index = usize::from(address.instance);
                if self.courses.len() <= index {
                    self.courses.resize_with(index + 1, Course::default);
                }
                self.courses[index].add(now, &bar);
            }
        }
    }
}
