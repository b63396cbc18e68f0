//! What a leader knows of one follower's log, and how it sends what is missing (`tracker.Progress`).

use std::collections::VecDeque;

use sim::Time;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ProgressState {
    /// One message at a time, to find where the logs agree.
    Probe,
    /// One after the other, without waiting for answers.
    Replicate,
    /// The follower is sent the state up to this number, and nothing else.
    Snapshot(u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Progress {
    /// The logs are known to agree up to here.
    pub matched: u64,
    /// The next entry to send.
    pub next: u64,
    pub state: ProgressState,
    /// It was heard from since the quorum was last checked.
    pub recent_active: bool,
    /// Nothing more until it answers.
    pub flow_paused: bool,
    /// The last entry of each message under way.
    pub inflight: VecDeque<u64>,
    /// The highest commit index that it was told.
    pub sent_commit: u64,
    /// When the follower last responded, or when the leader began to replicate to it.
    pub last_contact: Time,
}

impl Progress {
    pub fn new(next: u64, recent_active: bool, now: Time) -> Progress {
        Progress {
            matched: 0,
            next,
            state: ProgressState::Probe,
            recent_active,
            flow_paused: false,
            inflight: VecDeque::new(),
            sent_commit: 0,
            last_contact: now,
        }
    }

    pub fn is_paused(&self) -> bool {
        self.flow_paused || matches!(self.state, ProgressState::Snapshot(_))
    }

    fn enter(&mut self, flow: ProgressState, next: u64) {
        self.state = flow;
        self.next = next;
        self.flow_paused = false;
        self.inflight.clear();
        self.sent_commit = self.sent_commit.min(next - 1);
    }

    pub fn become_probe(&mut self) {
        let next = match self.state {
            ProgressState::Snapshot(upto) => upto.max(self.matched) + 1,
            _ => self.matched + 1,
        };
        self.enter(ProgressState::Probe, next);
    }

    pub fn become_replicate(&mut self) {
        self.enter(ProgressState::Replicate, self.matched + 1);
    }

    pub fn become_snapshot(&mut self, upto: u64) {
        self.enter(ProgressState::Snapshot(upto), upto + 1);
        self.sent_commit = upto;
    }

    /// The snapshot did not arrive: the next attempt begins where the logs are known to agree.
    pub fn abandon_snapshot(&mut self) {
        self.enter(ProgressState::Probe, self.matched + 1);
    }

    pub fn sent_entries(&mut self, entries: u64, window: u64) {
        match self.state {
            ProgressState::Replicate => {
                if entries > 0 {
                    self.next += entries;
                    self.inflight.push_back(self.next - 1);
                }
                self.flow_paused = self.is_full(window);
            }
            _ => self.flow_paused |= entries > 0,
        }
    }

    pub fn is_full(&self, window: u64) -> bool {
        self.inflight.len() as u64 >= window
    }

    /// The follower's log agrees up to `index`; false if that is nothing new.
    pub fn maybe_update(&mut self, index: u64) -> bool {
        if index <= self.matched {
            return false;
        }
        self.matched = index;
        self.next = self.next.max(index + 1);
        self.flow_paused = false;
        true
    }

    pub fn free_inflight(&mut self, index: u64) {
        while self.inflight.pop_front_if(|last| *last <= index).is_some() {}
    }

    /// The follower's log does not agree at `rejected`, and may at `hint`; false if that is old news.
    pub fn maybe_decrease_to(&mut self, rejected: u64, hint: u64) -> bool {
        let next = match self.state {
            ProgressState::Replicate if rejected <= self.matched => return false,
            ProgressState::Replicate => self.matched + 1,
            _ if self.next != rejected + 1 => return false,
            _ => rejected.min(hint + 1).max(self.matched + 1),
        };
        self.next = next;
        self.sent_commit = self.sent_commit.min(next - 1);
        if self.state != ProgressState::Replicate {
            self.flow_paused = false;
        }
        true
    }

    /// Whether word of this commit index could let the follower go on.
    pub fn can_bump_commit(&self, index: u64) -> bool {
        index > self.sent_commit && self.sent_commit + 1 < self.next
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_probe_finds_the_agreement_and_then_the_rest_flows() {
        let mut progress = Progress::new(10, true, Time::ZERO);
        progress.sent_entries(1, 2);
        assert!(progress.is_paused(), "one message at a time");
        assert!(!progress.maybe_decrease_to(5, 3), "it answers another message");
        assert!(progress.maybe_decrease_to(9, 3));
        assert_eq!((progress.next, progress.is_paused()), (4, false));
        assert!(progress.maybe_update(4));
        progress.become_replicate();
        progress.sent_entries(3, 2);
        progress.sent_entries(2, 2);
        assert_eq!((progress.next, progress.is_paused()), (10, true), "the window is full");
        assert!(progress.maybe_update(7));
        progress.free_inflight(7);
        assert!(!progress.is_paused() && !progress.is_full(2));
        assert!(!progress.maybe_decrease_to(6, 0), "it had agreed to that");
    }

    #[test]
    fn behind_a_snapshot_only_the_rest_is_missing() {
        let mut progress = Progress::new(1, true, Time::ZERO);
        progress.become_snapshot(20);
        assert!(progress.is_paused());
        let mut failed = progress.clone();
        progress.become_probe();
        failed.abandon_snapshot();
        assert_eq!((progress.next, failed.next), (21, 1));
    }
}
