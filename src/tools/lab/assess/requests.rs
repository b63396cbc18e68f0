//! What clients saw of a run: outages, failed requests and latency.
//!
//! A client is due to send a request at every multiple of the interval. One that it drops because too many are pending
//! is not in the history, so shares and outages are counted over those times, not over the recorded requests.

use std::iter::Sum;
use std::ops::Range;

use engine::Engine;
use serde::{Deserialize, Serialize};
use sim::{NodeId, Span, Time};

use super::cluster::Timing;

/// How well clients are served while a failure lasts. Later variants are worse.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Recovery {
    /// Every request succeeds again.
    Full,
    /// Some requests succeed, and some do not.
    Partial,
    /// No request succeeds.
    None,
}

/// The time from a client's request until it or a later one succeeds. Outages are ordered by severity.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Outage {
    /// Whether the client was still not served when the failure was repaired, so that the length is arbitrary.
    pub lasts_until_repair: bool,
    pub length: Span,
    pub from: Time,
    pub client: u16,
}

/// `count` of `total`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Share {
    pub count: u64,
    pub total: u64,
}

impl Sum for Share {
    fn sum<I: Iterator<Item = Share>>(shares: I) -> Share {
        shares.fold(Share::default(), |sum, share| Share {
            count: sum.count + share.count,
            total: sum.total + share.total,
        })
    }
}

/// The value at a percentile of sorted values, by nearest rank.
pub fn percentile<T: Copy>(sorted: &[T], percent: usize) -> Option<T> {
    sorted.get((sorted.len() * percent).div_ceil(100).saturating_sub(1)).copied()
}

/// The successful requests of some clients, up to now.
pub struct Requests {
    /// Per client, the times of each request and its response, in the order of the requests.
    clients: Vec<(NodeId, Vec<(Time, Time)>)>,
    timing: Timing,
    now: Time,
}

impl Requests {
    pub fn of(engine: &dyn Engine, clients: &[NodeId], timing: Timing) -> Requests {
        let clients = clients.iter().map(|client| (*client, engine.client_history().successes(*client))).collect();
        Requests { clients, timing, now: engine.position().time }
    }

    fn due_times(&self, during: &Range<Time>) -> impl DoubleEndedIterator<Item = Time> + use<> {
        let interval = self.timing.interval.0;
        (during.start.0.div_ceil(interval)..during.end.0.div_ceil(interval)).map(move |tick| Time(tick * interval))
    }

    fn sent(&self, during: &Range<Time>) -> impl Iterator<Item = (Time, Time)> {
        let all = self.clients.iter().flat_map(|(_, successes)| successes.iter().copied());
        all.filter(move |(sent, _)| during.contains(sent))
    }

    /// Counts the requests that only the repair let through as failed: those of a client that was not served before it.
    pub fn discard_repaired(&mut self, repaired_at: Time) {
        let last_step = repaired_at - self.timing.step..repaired_at;
        for (_, successes) in &mut self.clients {
            if !successes.iter().any(|(_, answered)| last_step.contains(answered)) {
                successes.retain(|(_, answered)| *answered < repaired_at);
            }
        }
    }

    /// The requests that were due in a period and have not succeeded.
    pub fn failed(&self, during: &Range<Time>) -> Share {
        let total = (self.due_times(during).count() * self.clients.len()) as u64;
        Share { count: total.saturating_sub(self.sent(during).count() as u64), total }
    }

    /// The sorted latencies of the successful requests of a period.
    pub fn latencies(&self, during: &Range<Time>) -> Vec<Span> {
        let mut latencies: Vec<Span> = self.sent(during).map(|(sent, answered)| answered.since(sent)).collect();
        latencies.sort();
        latencies
    }

    /// Judges the last step. The requests of its second half may still be pending.
    pub fn recovery(&self) -> Recovery {
        let (start, middle) = (self.now - self.timing.step, self.now - Span(self.timing.step.0 / 2));
        if self.failed(&(start..middle)).count == 0 {
            Recovery::Full
        } else if self.sent(&(Time::ZERO..self.now)).any(|(_, answered)| answered >= start) {
            Recovery::Partial
        } else {
            Recovery::None
        }
    }

    /// The worst outage of any client that starts at `from` or later. One that has not ended is counted up to now.
    pub fn worst_outage(&self, from: Time, repaired_at: Time) -> Outage {
        let mut worst = Outage::default();
        for (client, successes) in &self.clients {
            let (mut later, mut next_success) = (successes.iter().rev().peekable(), self.now);
            for due in self.due_times(&(from..self.now)).rev() {
                while let Some((_, answered)) = later.next_if(|(sent, _)| *sent >= due) {
                    next_success = next_success.min(*answered);
                }
                let lasts_until_repair = due + self.timing.step <= repaired_at && repaired_at <= next_success;
                let outage =
                    Outage { lasts_until_repair, length: next_success.since(due), from: due, client: client.0 };
                worst = worst.max(outage);
            }
        }
        worst
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(millis: u64) -> Time {
        Time::ZERO + Span::millis(millis)
    }

    /// One client whose requests succeed after 2 ms, except in `down`. It sends one every 250 ms.
    fn requests(down: Range<u64>, now: u64) -> Requests {
        let sent = (0..now).step_by(250).filter(|millis| !down.contains(millis));
        let successes = sent.map(|millis| (at(millis), at(millis + 2))).collect();
        Requests { clients: vec![(NodeId(5), successes)], timing: Timing::new(Span::seconds(1)), now: at(now) }
    }

    #[test]
    fn an_outage_lasts_from_the_first_failed_request_to_the_next_success() {
        let requests = requests(10_100..11_600, 50_000);
        let outage = Outage { lasts_until_repair: false, length: Span::millis(1_502), from: at(10_250), client: 5 };
        assert_eq!(requests.worst_outage(at(10_100), at(40_100)), outage);
        assert_eq!(requests.failed(&(at(10_100)..at(40_100))), Share { count: 6, total: 120 });
        assert_eq!(requests.recovery(), Recovery::Full);
    }

    #[test]
    fn an_outage_that_only_the_repair_ends_is_marked() {
        assert!(requests(10_000..41_000, 50_000).worst_outage(at(10_000), at(40_000)).lasts_until_repair);
        assert_eq!(requests(10_000..41_000, 40_000).recovery(), Recovery::None);
        assert_eq!(requests(10_000..38_000, 40_000).recovery(), Recovery::Partial);
    }

    #[test]
    fn p99_is_the_maximum_below_a_hundred_samples() {
        let values = |count: u32| (1..=count).collect::<Vec<u32>>();
        assert_eq!([50, 99].map(|percent| percentile(&values(50), percent)), [Some(25), Some(50)]);
        assert_eq!((percentile(&values(200), 99), percentile(&values(0), 50)), (Some(198), None));
    }
}
