//! The leader's session deadlines, rounded up to the next tick (`SessionTrackerImpl`, `ExpiryQueue`). A new leader
//! restarts every timeout.

use litemap::LiteMap;
use sim::{NodeId, Span, Time};

use super::tree::DataTree;

/// The deadline and the owning server of each session. Not replicated.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct SessionTracker {
    /// The deadline of each session, on the leader's clock. Empty at other servers.
    pub deadlines: LiteMap<u64, Time>,
    /// Sessions whose `closeSession` has been proposed.
    closing: Vec<u64>,
    /// The server to which each session last connected.
    owners: LiteMap<u64, NodeId>,
}

/// Rounds up to the next tick (`ExpiryQueue.roundToNextInterval`).
pub fn round_to_next_tick(at: Time, tick: Span) -> Time {
    let tick = tick.0.max(1);
    Time((at.0 / tick + 1) * tick)
}

impl SessionTracker {
    /// Whether `server` owns the session (`SessionTrackerImpl.checkSession`). The first server to use a session becomes
    /// its owner.
    pub fn is_owner(&mut self, session: u64, server: NodeId) -> bool {
        *self.owners.entry(session).or_insert(server) == server
    }

    pub fn set_owner(&mut self, session: u64, server: NodeId) {
        self.owners.insert(session, server);
    }

    /// Tracks exactly the sessions in the tree, including those that have not sent a heartbeat yet.
    pub fn track_sessions(&mut self, tree: &DataTree, now: Time, tick: Span) {
        self.owners.retain(|session, _| tree.sessions.contains_key(session));
        if self.deadlines.keys().eq(tree.sessions.keys()) {
            return;
        }
        self.deadlines.retain(|session, _| tree.sessions.contains_key(session));
        self.closing.retain(|session| tree.sessions.contains_key(session));
        for (session, timeout) in &tree.sessions {
            self.deadlines.entry(*session).or_insert_with(|| round_to_next_tick(now + *timeout, tick));
        }
    }

    /// Records a heartbeat. Returns false if the session has ended or is closing.
    pub fn touch(&mut self, session: u64, tree: &DataTree, now: Time, tick: Span) -> bool {
        let Some(timeout) = tree.sessions.get(&session).filter(|_| !self.closing.contains(&session)) else {
            return false;
        };
        let deadline = round_to_next_tick(now + *timeout, tick);
        let current = self.deadlines.entry(session).or_insert(deadline);
        *current = deadline.max(*current);
        true
    }

    /// Returns the sessions that have timed out, each only once.
    pub fn take_expired(&mut self, now: Time) -> Vec<u64> {
        let expired = self.deadlines.iter().filter(|(session, end)| **end <= now && !self.closing.contains(session));
        let expired: Vec<u64> = expired.map(|(session, _)| *session).collect();
        self.closing.extend(&expired);
        expired
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn deadlines_are_rounded_up_to_a_tick() {
        let tick = Span::millis(2_000);
        for (at, end) in [(0, 2_000), (1_999, 2_000), (2_000, 4_000), (31_500, 32_000)] {
            assert_eq!(round_to_next_tick(Time(at * 1_000), tick), Time(end * 1_000), "{at}");
        }
    }
}
