//! The leader's view of one follower's log, and its flow control (`tracker.Progress`).

use std::collections::VecDeque;

use sim::Time;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ProgressState {
    /// The match index is unknown. The leader sends one append at a time to find it.
    Probe,
    /// The leader pipelines appends without waiting for responses.
    Replicate,
    /// A snapshot at this index is in flight, and appends are paused.
    Snapshot(u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Progress {
    /// `matchIndex`: the follower's log is known to match the leader's up to here.
    pub matched: u64,
    /// `nextIndex`: the next entry to send.
    pub next: u64,
    pub state: ProgressState,
    /// The follower has responded since the last quorum check.
    pub recent_active: bool,
    /// No append is sent until the follower responds (`MsgAppFlowPaused`).
    pub flow_paused: bool,
    /// The last index of each unacknowledged append (`Inflights`).
    pub inflight: VecDeque<u64>,
    /// The highest commit index sent to the follower.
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

    fn reset_state(&mut self, state: ProgressState, next: u64) {
        self.state = state;
        self.next = next;
        self.flow_paused = false;
        self.inflight.clear();
        self.sent_commit = self.sent_commit.min(next - 1);
    }

    pub fn become_probe(&mut self) {
        let next = match self.state {
            ProgressState::Snapshot(snapshot_index) => snapshot_index.max(self.matched) + 1,
            _ => self.matched + 1,
        };
        self.reset_state(ProgressState::Probe, next);
    }

    pub fn become_replicate(&mut self) {
        self.reset_state(ProgressState::Replicate, self.matched + 1);
    }

    pub fn become_snapshot(&mut self, snapshot_index: u64) {
        self.reset_state(ProgressState::Snapshot(snapshot_index), snapshot_index + 1);
        self.sent_commit = snapshot_index;
    }

    /// Returns to probing from the match index.
    pub fn on_snapshot_failed(&mut self) {
        self.reset_state(ProgressState::Probe, self.matched + 1);
    }

    /// Records an append with this many entries, and pauses after a probe or when the window is full (`SentEntries`).
    pub fn sent_entries(&mut self, entries: u64, max_inflight: u64) {
        match self.state {
            ProgressState::Replicate => {
                if entries > 0 {
                    self.next += entries;
                    self.inflight.push_back(self.next - 1);
                }
                self.flow_paused = self.is_full(max_inflight);
            }
            _ => self.flow_paused |= entries > 0,
        }
    }

    pub fn is_full(&self, max_inflight: u64) -> bool {
        self.inflight.len() as u64 >= max_inflight
    }

    /// Records that the follower's log matches up to `index`. Returns false for a stale response (`MaybeUpdate`).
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

    /// Whether the leader is probing at `index`, which the follower has already acknowledged.
    pub fn is_probing_match_index(&self, index: u64) -> bool {
        self.state == ProgressState::Probe && index > 0 && index == self.matched && self.next == index + 1
    }

    /// Lowers `next` after the append at `rejected` was rejected. Returns false for a stale response (`MaybeDecrTo`).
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

    /// Whether sending this commit index could advance the follower's (`CanBumpCommit`).
    pub fn can_bump_commit(&self, index: u64) -> bool {
        index > self.sent_commit && self.sent_commit + 1 < self.next
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn probing_finds_the_match_index_then_replication_fills_the_window() {
        let mut progress = Progress::new(10, true, Time::ZERO);
        progress.sent_entries(1, 2);
        assert!(progress.is_paused(), "one message at a time");
        assert!(!progress.maybe_decrease_to(5, 3), "a stale rejection is ignored");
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
        assert!(!progress.maybe_decrease_to(6, 0), "a rejection below the match index is ignored");
    }

    #[test]
    fn probing_resumes_after_the_snapshot_unless_it_failed() {
        let mut progress = Progress::new(1, true, Time::ZERO);
        progress.become_snapshot(20);
        assert!(progress.is_paused());
        let mut failed = progress.clone();
        progress.become_probe();
        failed.on_snapshot_failed();
        assert_eq!((progress.next, failed.next), (21, 1));
    }
}
