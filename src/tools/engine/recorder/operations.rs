//! The client operations of a run, and the counts of their outcomes.

use std::collections::VecDeque;

use litemap::LiteMap;
use sim::{ChunkedLog, NodeId, OperationId, Time};
use text::Text;
use worker_api::frame::{OperationFrame, Outcome};

/// The pending and the most recent client operations, and the counts of their outcomes.
#[derive(Clone, Debug, Default)]
pub struct OperationLog {
    pending: Vec<OperationFrame>,
    recent: LiteMap<NodeId, VecDeque<OperationFrame>>,
    /// Outcomes since the last network change, by the server that the client last sent to, or else by the client
    /// itself.
    pub counts: LiteMap<NodeId, OutcomeCounts>,
    sent_to: LiteMap<NodeId, NodeId>,
    /// The clients that were down or paused when they got their latest command.
    missed_requests: Vec<NodeId>,
    /// Outcomes over the whole run.
    pub totals: OutcomeCounts,
    /// The number of operations that have failed or timed out since the last successful one.
    pub unsuccessful_streak: u32,
    pub counted_since: Option<(Time, Text)>,
    /// The completion time of each successful operation.
    pub ok_times: ChunkedLog<Time>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OutcomeCounts {
    pub ok: u32,
    pub failed: u32,
    pub indeterminate: u32,
}

/// The number of completed operations per client that a frame shows.
const MAX_RECENT_OPERATIONS: usize = 3;

impl OperationLog {
    pub fn record_invoked(&mut self, frame: OperationFrame) {
        self.set_missed_request(frame.id.client, false);
        self.pending.push(frame);
    }

    pub fn set_missed_request(&mut self, client: NodeId, is_missed: bool) {
        self.missed_requests.retain(|other| *other != client);
        self.missed_requests.extend(is_missed.then_some(client));
    }

    /// Whether [`OperationLog::last`] is older than the client's latest command, which it has not executed.
    pub fn has_missed_request(&self, client: NodeId) -> bool {
        self.missed_requests.contains(&client)
    }

    /// Records the server to which the client's next outcomes are attributed.
    pub fn record_sent(&mut self, client: NodeId, server: NodeId) {
        self.sent_to.insert(client, server);
    }

    pub fn take_pending(&mut self, operation: OperationId) -> Option<OperationFrame> {
        let index = self.pending.iter().position(|frame| frame.id == operation)?;
        Some(self.pending.remove(index))
    }

    pub fn record_completed(&mut self, client: NodeId, frame: OperationFrame) {
        let server = self.sent_to.get(&client).copied().unwrap_or(client);
        for counts in [self.counts.entry(server).or_default(), &mut self.totals] {
            match frame.outcome {
                Outcome::Ok => counts.ok += 1,
                Outcome::Failed => counts.failed += 1,
                Outcome::Indeterminate => counts.indeterminate += 1,
                Outcome::Pending => {}
            }
        }
        self.unsuccessful_streak = if frame.outcome == Outcome::Ok { 0 } else { self.unsuccessful_streak + 1 };
        let recent = self.recent.entry(client).or_default();
        recent.push_back(frame);
        if recent.len() > MAX_RECENT_OPERATIONS {
            recent.pop_front();
        }
    }

    /// A client's latest operation, pending or completed. Among concurrent processes, the one with the latest event
    /// wins.
    pub fn last(&self, client: NodeId) -> Option<&OperationFrame> {
        let pending = self.pending.iter().rev().find(|frame| frame.id.client == client);
        let completed = self.recent.get(&client).and_then(VecDeque::back);
        let is_newer = |completed: &&OperationFrame| {
            pending.is_none_or(|pending| {
                completed.process != pending.process && completed.completed_at >= Some(pending.invoked_at)
            })
        };
        completed.filter(is_newer).or(pending)
    }

    /// Whether a client waits for a response. One with several processes never does, since another can go on.
    pub fn is_blocked(&self, client: NodeId) -> bool {
        self.pending.iter().any(|frame| frame.id.client == client && frame.process.is_none())
    }

    pub fn pending_count(&self) -> usize {
        self.pending.len()
    }

    /// The recent and the pending operations, grouped by client; within a client, the completed ones come first.
    pub fn frames(&self) -> Vec<OperationFrame> {
        let completed = self.recent.values().flatten();
        let mut frames: Vec<OperationFrame> = completed.chain(&self.pending).cloned().collect();
        frames.sort_by_key(|frame| frame.id.client);
        frames
    }
}
