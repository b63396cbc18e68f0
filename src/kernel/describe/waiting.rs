//! The wait-for graph.

use serde::{Deserialize, Serialize};
use text::Text;

use super::NodeId;

/// An edge set of the wait-for graph: `waiter` needs `required` of the parties in `from`. Parties are identified by name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct WaitsFor {
    pub waiter: Party,
    /// The awaited thing, such as a response or a lock.
    pub description: Text,
    /// The awaited lock, as in [`LockView::resource`](crate::LockView::resource).
    pub lock: Option<String>,
    pub from: Vec<Party>,
    pub required: u32,
    /// If no message in flight can end the wait, the reason as a clause.
    pub blocked_reason: Option<Text>,
}

/// A vertex of the wait-for graph: a node, or a transaction or thread at a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Party {
    /// `T7 at n1`; empty for the node's own name.
    pub name: Text,
    /// Its state: `in doubt`, `down`.
    pub status: Text,
    pub node: Option<NodeId>,
}

impl Party {
    pub fn node(id: NodeId) -> Party {
        Party { name: Text::default(), status: Text::default(), node: Some(id) }
    }

    pub fn new(name: impl Into<Text>, status: impl Into<Text>, node: Option<NodeId>) -> Party {
        Party { name: name.into(), status: status.into(), node }
    }
}

impl WaitsFor {
    /// Creates a wait of a node for any one of the nodes in `from`.
    pub fn new(waiter: NodeId, description: impl Into<Text>, from: impl IntoIterator<Item = NodeId>) -> WaitsFor {
        WaitsFor {
            waiter: Party::node(waiter),
            description: description.into(),
            lock: None,
            from: from.into_iter().map(Party::node).collect(),
            required: 1,
            blocked_reason: None,
        }
    }

    /// Marks this as a wait for the lock on `resource`.
    pub fn for_lock(self, resource: impl ToString) -> WaitsFor {
        WaitsFor { lock: Some(resource.to_string()), ..self }
    }

    /// Sets how many of the parties are required.
    pub fn requiring(self, required: u32) -> WaitsFor {
        WaitsFor { required, ..self }
    }

    /// Returns the awaited nodes.
    pub fn nodes(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.from.iter().filter_map(|party| party.node)
    }
}
