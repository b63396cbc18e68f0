//! The state of the cluster as a whole: one sentence, and the sides of a partition.

use serde::{Deserialize, Serialize};
use sim::NodeId;
use text::Text;

/// The state of the cluster and the effect of the active faults, at the frame's position.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterStatus {
    pub level: StatusLevel,
    pub topic: StatusTopic,
    /// The clause of the sentence that reports the topic: `n3 is cut off`.
    pub finding: Text,
    /// For example `n3 is cut off. n1 and n2 keep serving.`
    pub sentence: Text,
    /// Empty unless the network is partitioned. No message can pass between two sides; a node that reaches several is
    /// on none. They are sorted by their first member.
    pub sides: Vec<Side>,
}

/// From best to worst.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum StatusLevel {
    /// No fault is active, and clients are being served.
    #[default]
    Healthy,
    /// A fault is active or some client is not served, but the cluster serves the others.
    Degraded,
    /// No client can be served now.
    Unavailable,
    /// A write was lost, two nodes hold one lock, or an invariant is violated.
    Harmed,
}

/// The most notable thing that the sentence reports, which "Why?" explains. From the least notable.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum StatusTopic {
    #[default]
    Normal,
    /// A fault that the service tolerates.
    Fault,
    /// Calls between services fail.
    Calls,
    /// A missing or a new leader.
    Leader,
    /// Any other effect, such as a silent lock holder or a blocked transaction.
    Problem,
    /// The invariant with this name is violated.
    Violation(String),
    LostWrite,
}

/// The nodes on one side of a partition.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Side {
    /// Ascending.
    pub members: Vec<NodeId>,
    pub can_serve: bool,
    /// At most four words: `serving`, `cannot commit`, `electing a leader`, `cut off`.
    pub label: Text,
}
