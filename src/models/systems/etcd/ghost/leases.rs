//! Decides whether a client should have kept the session that it lost.
//!
//! etcd does not guarantee that a lease survives a silent failure: a renewal that is forwarded to a paused or
//! partitioned leader hangs for the request timeout, which can outlast the lease. It does guarantee two things:
//!
//! - A lease is not reported as gone to its client while the cluster still holds it.
//! - After failures that close connections, such as process crashes, a client that is connected to a cluster with a
//!   stable leader renews its lease within one round of the keep-alive loop.

use litemap::LiteMap;
use sim::{CrashKind, Fault, NodeId, Span, Time};
use text::Inspect;

/// With an election timeout for `waitLeader`, this bounds a round of the keep-alive loop: the pause before a stream is
/// reopened, one tick of the send loop, and the round trips.
const KEEP_ALIVE_ROUND: Span = Span::seconds(2);
/// The longest that a client can take to notice that the leader has revoked its lease, beyond the TTL.
const NOTICE_DELAY: Span = Span::seconds(6);
/// A link with at least this many bytes per second does not delay renewals.
pub const MIN_HEALTHY_BANDWIDTH: u64 = 1_000_000;

/// The reason for which a client considers its session ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum SessionEnd {
    /// No renewal was acknowledged for the TTL.
    Deadline,
    /// A member reported that the lease does not exist.
    NotFound,
}

/// The state of a client at the moment when its session ended.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct SessionLoss {
    pub lease: u64,
    pub end: SessionEnd,
    pub ttl: Span,
    pub endpoints: Vec<NodeId>,
    /// The age of its oldest ready connection.
    pub connected_for: Span,
    pub election_timeout: Span,
    pub server_timeout: Span,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum LeaseState {
    /// Granted by the entry at this index.
    Live(u64),
    /// Still live, although a deposed leader has reported it as gone.
    Denied,
    /// The leader has found it expired.
    Expired,
}

/// The faults that delay or drop messages without closing connections.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum SilentFault {
    Stalled,
    Cut,
    Slow,
    Lossy,
    Narrow,
    Held,
    SkewedClock,
    SlowDisk,
    Dropped,
}

/// The history of leases, leaders and faults that the lease invariant needs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LeaseChecker {
    leases: LiteMap<u64, LeaseState>,
    /// The highest index whose entry has been seen.
    applied: u64,
    /// The primary lessor, and since when it has been that.
    primary: Option<(NodeId, Time)>,
    /// The silent faults by kind and nodes, with the time when each healed; `Time::MAX` while it is active.
    silent_faults: LiteMap<(SilentFault, NodeId, NodeId), Time>,
    /// When the whole simulation was last released from `hold`; `Time::MAX` while it is held.
    held_until: Option<Time>,
    /// When a process last crashed or started, or a connection was reset.
    last_disruption: Time,
}

impl LeaseChecker {
    /// Whether this is the first time that the entry is applied, by any member.
    pub fn is_new_entry(&mut self, index: u64) -> bool {
        let is_new = index > self.applied;
        self.applied = self.applied.max(index);
        is_new
    }

    pub fn on_granted(&mut self, lease: u64, index: u64) {
        self.leases.insert(lease, LeaseState::Live(index));
    }

    pub fn on_revoked(&mut self, lease: u64) {
        if self.leases.get(&lease) != Some(&LeaseState::Expired) {
            self.leases.remove(&lease);
        }
    }

    pub fn on_expired(&mut self, lease: u64) {
        self.leases.insert(lease, LeaseState::Expired);
    }

    /// A deposed leader that has applied up to `applied` reports a lease as gone. One that never saw the grant may do
    /// so.
    pub fn on_stale_denial(&mut self, lease: u64, applied: u64) {
        if matches!(self.leases.get(&lease), Some(LeaseState::Live(granted)) if *granted <= applied) {
            self.leases.insert(lease, LeaseState::Denied);
        }
    }

    /// The store has gone back to an earlier state.
    pub fn clear_leases(&mut self) {
        self.leases.clear();
    }

    pub fn on_primary(&mut self, member: NodeId, is_primary: bool, now: Time) {
        if is_primary {
            self.primary = Some((member, now));
        } else {
            self.primary.take_if(|(primary, _)| *primary == member);
        }
    }

    pub fn on_crashed(&mut self, node: NodeId, kind: CrashKind, now: Time) {
        self.on_primary(node, false, now);
        self.on_stalled(node, kind != CrashKind::Process, now);
        self.last_disruption = now;
    }

    pub fn on_booted(&mut self, node: NodeId, now: Time) {
        self.on_stalled(node, false, now);
        self.last_disruption = now;
    }

    /// A node is paused or without power, or no longer is.
    pub fn on_stalled(&mut self, node: NodeId, is_stalled: bool, now: Time) {
        self.set_fault((SilentFault::Stalled, node, node), is_stalled, now);
    }

    fn set_fault(&mut self, fault: (SilentFault, NodeId, NodeId), is_active: bool, now: Time) {
        if is_active {
            self.silent_faults.insert(fault, Time::MAX);
        } else if let Some(healed) = self.silent_faults.get_mut(&fault) {
            *healed = now.min(*healed);
        }
    }

    pub fn on_fault(&mut self, fault: &Fault, now: Time) {
        let (fault, is_active) = match *fault {
            Fault::Cut { from, to } => ((SilentFault::Cut, from, to), true),
            Fault::Heal { from, to } => ((SilentFault::Cut, from, to), false),
            Fault::Delay { from, to, by } => ((SilentFault::Slow, from, to), by > Span::ZERO),
            Fault::PacketLoss { from, to, percent } => ((SilentFault::Lossy, from, to), percent > 0),
            Fault::LimitBandwidth { from, to, bandwidth } => {
                ((SilentFault::Narrow, from, to), bandwidth.is_some_and(|limit| limit < MIN_HEALTHY_BANDWIDTH))
            }
            Fault::HoldLink { from, to } => ((SilentFault::Held, from, to), true),
            Fault::ReleaseLink { from, to } => ((SilentFault::Held, from, to), false),
            Fault::SkewClock { node, ppm } => ((SilentFault::SkewedClock, node, node), ppm != 0),
            Fault::SlowDisk { node, by } => ((SilentFault::SlowDisk, node, node), by > Span::ZERO),
            // A connection that a firewall has dropped can stay unnoticed for any length of time.
            Fault::Blackhole { a, b } => ((SilentFault::Dropped, a, b), true),
            Fault::Hold => return self.held_until = Some(Time::MAX),
            Fault::Release => return self.held_until = Some(now),
            Fault::Drop(_) => return self.held_until = self.held_until.max(Some(now)),
            Fault::Reset { .. } => return self.last_disruption = now,
            _ => return,
        };
        self.set_fault(fault, is_active, now);
    }

    /// Whether the lease was reported as gone to its client while the cluster still held it.
    pub fn was_misinformed(&self, loss: &SessionLoss) -> bool {
        loss.end == SessionEnd::NotFound && self.leases.get(&loss.lease) == Some(&LeaseState::Denied)
    }

    /// If the client could have renewed its lease, returns for how long it and the cluster had been healthy.
    pub fn healthy_for(&self, client: NodeId, loss: &SessionLoss, voters: &[NodeId], now: Time) -> Option<Span> {
        let mut needed = loss.election_timeout.0 + KEEP_ALIVE_ROUND.0;
        if loss.end == SessionEnd::NotFound {
            // Only expiry counts; a client may revoke any lease.
            self.leases.get(&loss.lease).filter(|lease| **lease == LeaseState::Expired)?;
            needed += loss.ttl.0 + NOTICE_DELAY.0;
        }
        let is_involved = |node: &NodeId| *node == client || voters.contains(node);
        let silent_faults = self.silent_faults.iter().filter(|((_, a, b), _)| is_involved(a) && is_involved(b));
        let healed = silent_faults.map(|(_, healed)| *healed).chain(self.held_until).max();
        // A renewal that a silent fault caught can hang for the server's timeout, and use up the TTL before that.
        let is_quiet = healed.is_none_or(|healed| now.since(healed).0 >= needed + loss.ttl.0 + loss.server_timeout.0);
        let (_, elected) = self.primary?;
        let healthy = now.since(elected.max(self.last_disruption)).min(loss.connected_for);
        let uses_voters = loss.endpoints.iter().all(|endpoint| voters.contains(endpoint));
        (is_quiet && uses_voters && healthy.0 >= needed).then_some(healthy)
    }
}
