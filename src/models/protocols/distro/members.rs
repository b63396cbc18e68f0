//! One server's view of the cluster members (`ServerMemberManager`). Servers need not agree on it.
//!
//! A server reports to one peer at a time, and additionally to all peers that are not UP. The first failed report makes
//! a peer SUSPICIOUS and the fourth DOWN (`MemberUtil.onFail`). Any report or response from the peer makes it UP again.

use sim::NodeId;

use super::mapper;

/// `nacos.core.member.fail-access-cnt`
const MAX_FAIL_ACCESS_COUNT: u32 = 3;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Members {
    me: NodeId,
    /// Consecutive failed reports, by server.
    failures: Vec<u32>,
    /// The peer that got the last regular report.
    cursor: NodeId,
    /// Whether that report went to a peer that was UP and is still unanswered.
    is_report_pending: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeState {
    Up,
    Suspicious,
    Down,
}

impl NodeState {
    pub fn name(self) -> &'static str {
        match self {
            NodeState::Up => "UP",
            NodeState::Suspicious => "SUSPICIOUS",
            NodeState::Down => "DOWN",
        }
    }
}

impl Members {
    pub fn new(me: NodeId, servers: u16) -> Members {
        Members { me, failures: vec![0; usize::from(servers)], cursor: me, is_report_pending: false }
    }

    pub fn state(&self, server: NodeId) -> NodeState {
        match self.failures[usize::from(server.0)] {
            0 => NodeState::Up,
            1..=MAX_FAIL_ACCESS_COUNT => NodeState::Suspicious,
            _ => NodeState::Down,
        }
    }

    pub fn is_up(&self, server: NodeId) -> bool {
        self.state(server) == NodeState::Up
    }

    pub fn peers(&self) -> impl Iterator<Item = NodeId> + use<> {
        let me = self.me;
        (0..self.failures.len() as u16).map(NodeId).filter(move |id| *id != me)
    }

    /// The responsible server for a client's address, among the members that are not DOWN (`DistroMapper.mapSrv`).
    pub fn responsible_server(&self, address: &str) -> NodeId {
        let is_healthy = |server: &NodeId| self.state(*server) != NodeState::Down;
        let healthy: Vec<NodeId> = (0..self.failures.len() as u16).map(NodeId).filter(is_healthy).collect();
        healthy.get(mapper::server_index(address, healthy.len() as u32) as usize).copied().unwrap_or(self.me)
    }

    pub fn on_success(&mut self, server: NodeId) {
        self.failures[usize::from(server.0)] = 0;
        self.is_report_pending &= server != self.cursor;
    }

    /// Counts a failed report. Returns whether it made the peer DOWN.
    pub fn on_fail(&mut self, server: NodeId) -> bool {
        let failures = &mut self.failures[usize::from(server.0)];
        *failures += 1;
        *failures == MAX_FAIL_ACCESS_COUNT + 1
    }

    /// Fails the previous regular report if it is unanswered, and returns the peer that gets the next one.
    pub fn next_report_target(&mut self) -> Option<NodeId> {
        if self.is_report_pending {
            self.on_fail(self.cursor);
        }
        self.cursor = self.peers().find(|peer| *peer > self.cursor).or_else(|| self.peers().next())?;
        self.is_report_pending = self.is_up(self.cursor);
        Some(self.cursor)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_peer_is_suspicious_after_one_failure_and_down_after_four() {
        let (mut members, peer) = (Members::new(NodeId(0), 2), NodeId(1));
        assert_eq!([members.next_report_target(), members.next_report_target()], [Some(peer); 2]);
        assert_eq!(members.state(peer), NodeState::Suspicious);
        assert_eq!([(); 4].map(|()| members.on_fail(peer)), [false, false, true, false]);
        assert_eq!(members.responsible_server("10.0.0.1:8848"), NodeId(0));
        members.on_success(peer);
        assert_eq!(members.state(peer), NodeState::Up);
    }
}
