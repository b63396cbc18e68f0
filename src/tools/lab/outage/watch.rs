//! Follows one wait or unmet requirement through the steps of a run.

use describe::WaitsFor;
use engine::Engine;
use sim::{NodeId, NodeKind};
use text::Text;
use worker_api::TraceKind;
use worker_api::frame::Frame;
use worker_api::outage::Outage;

/// Identifies a wait or an unmet requirement over time. Its reason may change meanwhile.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WaitKey {
    /// `None` for a requirement of the whole cluster.
    node: Option<NodeId>,
    /// The thread or transaction at that node; `None` matches any.
    party: Option<Text>,
    missing: Text,
}

impl WaitKey {
    pub fn of_outage(outage: &Outage) -> WaitKey {
        WaitKey { node: outage.waiter, party: None, missing: outage.missing.clone() }
    }

    pub fn of_wait(wait: &WaitsFor) -> WaitKey {
        WaitKey { node: wait.waiter.node, party: Some(wait.waiter.name.clone()), missing: wait.description.clone() }
    }

    fn is_cluster_wide(&self) -> bool {
        self.node.is_none() && self.party.is_none()
    }

    pub fn is_active(&self, engine: &dyn Engine) -> bool {
        let is_same_wait = |wait: &WaitsFor| {
            wait.waiter.node == self.node
                && wait.description == self.missing
                && self.party.as_ref().is_none_or(|party| *party == wait.waiter.name)
        };
        let is_unmet = || {
            let unmet = engine.unmet_requirements();
            unmet.iter().any(|need| need.reachable_from == self.node && need.description == self.missing)
        };
        !self.is_cluster_wide() && engine.waits().iter().any(is_same_wait) || self.party.is_none() && is_unmet()
    }
}

/// Finds the steps that can end a wait. Checking after every step would cost many times more than the simulation.
pub struct StepFilter {
    /// By node: whether it holds state that others wait for.
    is_server: Vec<bool>,
}

impl StepFilter {
    pub fn new(frame: &Frame) -> StepFilter {
        let is_server = |kind| !matches!(kind, NodeKind::Client | NodeKind::Instance | NodeKind::Resource);
        StepFilter { is_server: frame.nodes.iter().map(|node| is_server(node.kind)).collect() }
    }

    /// Whether the trace entries from number `first` on may have ended the wait.
    ///
    /// That takes a fault, a step of the waiter, or a step of a server. For the wait of a single node, the server must do
    /// more than exchange messages.
    pub fn may_have_ended(&self, key: &WaitKey, engine: &dyn Engine, first: u64) -> bool {
        engine.segment().iter_from(first).any(|(_, entry)| {
            let is_traffic = entry.kind.is_message() || entry.kind == TraceKind::Fire;
            let is_server = self.is_server.get(usize::from(entry.node.0)) == Some(&true);
            entry.kind == TraceKind::Fault
                || Some(entry.node) == key.node
                || is_server && (!is_traffic || key.is_cluster_wide())
        })
    }
}
