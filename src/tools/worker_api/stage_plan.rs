//! The space that the stage reserves for a whole run, so that no card moves when data or a lock first appears.

use serde::{Deserialize, Serialize};

use crate::frame::{Frame, NodeFrame};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StagePlan {
    /// One per node, in roster order.
    pub cards: Vec<CardPlan>,
    /// The greatest number of locks at one time.
    pub locks: usize,
    pub has_diagram: bool,
    /// Whether the servers of a service's registry matter at some time.
    pub involves_registry: bool,
}

/// The most that a node's card shows at any time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CardPlan {
    pub data: usize,
    pub has_log: bool,
    /// A resource's writes, a load or a circuit breaker, which are drawn in the place of a log.
    pub has_activity: bool,
    pub threads: usize,
}

impl StagePlan {
    /// Extends the plan so that `frame` fits into it.
    pub fn include(&mut self, frame: &Frame) {
        self.locks = self.locks.max(frame.locks.len());
        self.has_diagram |= frame.diagram.is_some();
        self.involves_registry |= frame.calls.as_ref().is_some_and(|calls| calls.involves_servers);
        self.cards.resize(frame.nodes.len(), CardPlan::default());
        for (card, NodeFrame { id, view, .. }) in self.cards.iter_mut().zip(&frame.nodes) {
            card.data = card.data.max(view.data.len());
            card.has_log |= view.log.is_some();
            let breaker = frame.calls.as_ref().and_then(|calls| calls.caller(*id)?.breaker);
            card.has_activity |= view.resource_log.is_some() || view.load.is_some() || breaker.is_some();
            card.threads = card.threads.max(view.threads.len());
        }
    }
}
