//! A caller's measurements. Only views read them.

use describe::calls::CallCounts;
use sim::{Span, Time};

use crate::Address;
use crate::per_second::PerSecond;

const MAX_DROPS: usize = 8;
const MIN_DROP_INTERVAL: Span = Span::millis(120);

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stats {
    pub total: CallCounts,
    pub recent: PerSecond<CallCounts>,
    /// The times of a sample of the latest failed calls.
    pub drops: Vec<Time>,
    /// The balancer's list before its last change. Discovering the initial instances is no change.
    pub previous_list: Vec<Address>,
}

impl Stats {
    pub fn record_success(&mut self, latency: Span, now: Time) {
        self.add(CallCounts { succeeded: 1, failed: 0, total_latency: latency }, now);
    }

    pub fn record_failure(&mut self, now: Time) {
        self.add(CallCounts { failed: 1, ..CallCounts::default() }, now);
        if self.drops.last().is_none_or(|last| now.since(*last) >= MIN_DROP_INTERVAL) {
            self.drops.push(now);
            self.drops.drain(..self.drops.len().saturating_sub(MAX_DROPS));
        }
    }

    fn add(&mut self, call: CallCounts, now: Time) {
        self.total = self.total.plus(call);
        let current = self.recent.current_mut(now);
        *current = current.plus(call);
    }

    pub fn record_list(&mut self, old: Vec<Address>, new: &[Address]) {
        let is_start_up = self.previous_list.is_empty()
            && new.iter().all(|address| address.incarnation == 0)
            && old.iter().all(|address| new.contains(address));
        if old != new && !is_start_up {
            self.previous_list = old;
        }
    }
}

/// Counts events per second.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct RateCounter {
    second: u64,
    current: u32,
    previous: u32,
}

impl RateCounter {
    pub(super) fn increment(&mut self, now: Time) {
        let second = now.0 / 1_000_000;
        if second != self.second {
            self.previous = if second == self.second + 1 { self.current } else { 0 };
            (self.second, self.current) = (second, 0);
        }
        self.current += 1;
    }

    /// The count of the last complete second.
    pub fn last_second(&self, now: Time) -> u32 {
        match (now.0 / 1_000_000).saturating_sub(self.second) {
            0 => self.previous,
            1 => self.current,
            _ => 0,
        }
    }
}
