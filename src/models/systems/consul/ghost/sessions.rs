//! Checks that a session's TTL does not run out while its agent can reach a healthy cluster.
//!
//! The cluster is healthy while all running servers follow the same running leader and no fault is active, other than
//! crashed processes. Consul guarantees no more: a renewal that waits for a silent server or for an election can miss
//! the TTL.

use litemap::LiteMap;
use sim::{CrashKind, Fault, NodeId, Observation, PropertyChecks, Span, Time, TraceEvent};
use text::text;

use super::{Invariant, Output};
use crate::Consul;

/// How long the effects of a fault may outlast it, as delayed packets do.
const SETTLE_TIME: Span = Span::seconds(10);
/// The same for a fault that is never healed, and may leave a dead connection that only a keep-alive detects.
const KEEP_ALIVE_TIME: Span = Span::seconds(40);
/// A bandwidth limit of at least this many bytes per second does not count as a fault.
const MIN_HEALTHY_BANDWIDTH: u64 = 1_000_000;

/// A step in a session's life, reported by its agent or by the leader.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum SessionEvent {
    /// The agent learned that the session was created or renewed.
    Renewed,
    RenewalFailed {
        known_servers: Vec<NodeId>,
    },
    /// The agent stopped renewing after a whole TTL of failures.
    Abandoned,
    /// The agent no longer wants the session, or learned that it was invalidated.
    Closed,
    /// The leader's TTL timer fired.
    Expired,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum FaultKind {
    PowerLoss,
    Pause,
    Clock,
    Disk,
    Cut,
    Latency,
    Loss,
    Bandwidth,
    Hold,
}

/// Tracks the cluster's health, and the sessions that must not expire.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct SessionChecker {
    /// The agent of each session that is being renewed, if the cluster has been healthy since its last renewal.
    protected: LiteMap<u64, NodeId>,
    /// The leader that each running server knows.
    known_leaders: LiteMap<NodeId, Option<NodeId>>,
    /// The active faults, each with its node or link.
    faults: Vec<(FaultKind, NodeId, NodeId)>,
    settled_at: Time,
}

impl SessionChecker {
    /// The running leader, if all running servers follow it.
    fn agreed_leader(&self) -> Option<NodeId> {
        let leader = (*self.known_leaders.values().next()?)?;
        let is_agreed = self.known_leaders.values().all(|other| *other == Some(leader));
        (is_agreed && self.known_leaders.contains_key(&leader)).then_some(leader)
    }

    pub fn observe(&mut self, observation: &Observation<'_, Consul>, checks: &mut PropertyChecks) {
        let (node, now) = (observation.node, observation.now);
        match observation.event {
            TraceEvent::Fault { fault } => self.on_fault(fault, now),
            TraceEvent::Paused => self.set_fault((FaultKind::Pause, node, node), true, now),
            TraceEvent::Resumed => self.set_fault((FaultKind::Pause, node, node), false, now),
            TraceEvent::Booted => self.set_fault((FaultKind::PowerLoss, node, node), false, now),
            TraceEvent::Crashed { kind } => {
                let was_server = self.known_leaders.remove(&node).is_some();
                self.set_fault((FaultKind::PowerLoss, node, node), was_server && *kind != CrashKind::Process, now);
                self.set_fault((FaultKind::Pause, node, node), false, now);
                let has_leader = self.agreed_leader().is_some();
                self.protected.retain(|_, agent| has_leader && *agent != node);
            }
            TraceEvent::Output { output: Output::KnownLeader(leader) } => {
                self.known_leaders.insert(node, *leader);
                self.protected.clear();
            }
            TraceEvent::Output { output: Output::Session { session, event } } => {
                self.on_session_event(node, *session, event, now, checks);
            }
            _ => {}
        }
    }

    fn on_session_event(
        &mut self,
        node: NodeId,
        id: u64,
        event: &SessionEvent,
        now: Time,
        checks: &mut PropertyChecks,
    ) {
        let (agent, leader) = (self.protected.remove(&id), self.agreed_leader());
        let is_protected = match event {
            SessionEvent::Renewed => leader.is_some() && self.faults.is_empty() && now >= self.settled_at,
            // Gossip may wrongly have removed the leader from the agent's server list.
            SessionEvent::RenewalFailed { known_servers } => {
                agent.is_some() && leader.is_some_and(|leader| known_servers.contains(&leader))
            }
            SessionEvent::Abandoned | SessionEvent::Closed | SessionEvent::Expired => false,
        };
        if is_protected {
            self.protected.insert(id, node);
        }
        if let Some(agent) = agent {
            let is_lost = matches!(event, SessionEvent::Abandoned | SessionEvent::Expired);
            checks.check(Invariant::SessionKept as u8, !is_lost, &[agent], || {
                text!("did not renew session {id} within its TTL, although it could reach a healthy cluster")
            });
        }
    }

    fn on_fault(&mut self, fault: &Fault, now: Time) {
        let (fault, is_active) = match *fault {
            Fault::Cut { from, to } => ((FaultKind::Cut, from, to), true),
            Fault::Heal { from, to } => ((FaultKind::Cut, from, to), false),
            Fault::Delay { from, to, by } => ((FaultKind::Latency, from, to), by > Span::ZERO),
            Fault::PacketLoss { from, to, percent } => ((FaultKind::Loss, from, to), percent > 0),
            Fault::LimitBandwidth { from, to, bandwidth } => {
                ((FaultKind::Bandwidth, from, to), bandwidth.is_some_and(|limit| limit < MIN_HEALTHY_BANDWIDTH))
            }
            Fault::HoldLink { from, to } => ((FaultKind::Hold, from, to), true),
            Fault::ReleaseLink { from, to } => ((FaultKind::Hold, from, to), false),
            Fault::Hold => ((FaultKind::Hold, NodeId(0), NodeId(0)), true),
            Fault::Release => ((FaultKind::Hold, NodeId(0), NodeId(0)), false),
            Fault::SkewClock { node, ppm } => ((FaultKind::Clock, node, node), ppm != 0),
            Fault::SlowDisk { node, by } => ((FaultKind::Disk, node, node), by > Span::ZERO),
            // These are harmless to renewals, or are handled when they take effect.
            Fault::Crash { .. }
            | Fault::Restart { .. }
            | Fault::Pause { .. }
            | Fault::Resume { .. }
            | Fault::Duplication { .. }
            | Fault::StepClock { .. }
            | Fault::SetFailpoint { .. }
            | Fault::ClearFailpoints => return,
            _ => return self.mark_unhealthy_until(now + KEEP_ALIVE_TIME),
        };
        self.set_fault(fault, is_active, now);
    }

    fn set_fault(&mut self, fault: (FaultKind, NodeId, NodeId), is_active: bool, now: Time) {
        if is_active != self.faults.contains(&fault) {
            self.faults.retain(|other| *other != fault);
            self.faults.extend(is_active.then_some(fault));
            self.mark_unhealthy_until(now + SETTLE_TIME);
        }
    }

    fn mark_unhealthy_until(&mut self, until: Time) {
        self.protected.clear();
        self.settled_at = self.settled_at.max(until);
    }
}
