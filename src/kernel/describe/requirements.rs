//! The conditions for availability, and the timeouts that can end an outage. Used by "Why?".

use serde::{Deserialize, Serialize};
use sim::{NodeId, Protocol, Time, World};
use text::Text;

/// A weighted quorum of nodes that must be up and connected for clients to be served.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Requirement {
    /// The missing thing if it is not met: `leader`.
    pub description: Text,
    /// The nodes that count, with their weights.
    pub weights: Vec<(NodeId, u32)>,
    pub threshold: u32,
    /// The node that must reach them; with `None`, any one of them.
    pub reachable_from: Option<NodeId>,
    pub is_met: bool,
}

impl Requirement {
    /// Requires more than half of the voters.
    pub fn majority(
        description: impl Into<Text>,
        voters: impl IntoIterator<Item = NodeId>,
        is_met: bool,
    ) -> Requirement {
        let weights: Vec<(NodeId, u32)> = voters.into_iter().map(|id| (id, 1)).collect();
        let threshold = weights.len() as u32 / 2 + 1;
        Requirement { description: description.into(), weights, threshold, reachable_from: None, is_met }
    }

    /// Requires any one of the nodes.
    pub fn one_of(description: impl Into<Text>, nodes: impl IntoIterator<Item = NodeId>, is_met: bool) -> Requirement {
        let weights = nodes.into_iter().map(|id| (id, 1)).collect();
        Requirement { description: description.into(), weights, threshold: 1, reachable_from: None, is_met }
    }

    /// Requires that `node` reaches the quorum.
    #[must_use]
    pub fn reachable_from(self, node: NodeId) -> Requirement {
        Requirement { reachable_from: Some(node), ..self }
    }
}

/// A pending timeout.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Deadline {
    pub node: NodeId,
    /// The node's reaction when it expires: `asks for votes again`.
    pub action: Text,
    pub ends_at: Time,
    /// The option that sets its duration, if any.
    pub option: Option<String>,
    /// The resource that it releases: `the printer`.
    pub releases: Option<Text>,
}

/// The meaning of a timer; see [`deadlines`].
pub struct TimerPurpose {
    action: Text,
    option: Option<&'static str>,
    releases: Option<Text>,
}

impl TimerPurpose {
    /// Describes a timer whose duration is set by `option`.
    pub fn new(action: impl Into<Text>, option: &'static str) -> TimerPurpose {
        TimerPurpose { action: action.into(), option: Some(option), releases: None }
    }

    /// Describes a timer with a fixed duration.
    pub fn fixed(action: impl Into<Text>) -> TimerPurpose {
        TimerPurpose { action: action.into(), option: None, releases: None }
    }

    /// Adds the resource that the timer releases.
    #[must_use]
    pub fn releasing(self, description: Text) -> TimerPurpose {
        TimerPurpose { releases: Some(description), ..self }
    }
}

/// Returns the deadlines of the running nodes' timers that have a purpose.
pub fn deadlines<P: Protocol>(world: &World<P>, purpose: impl Fn(&P::Timer) -> Option<TimerPurpose>) -> Vec<Deadline> {
    let node_deadlines = |node: NodeId| {
        let purposes =
            world.host(node).timers().filter_map(|(timer, pending)| Some((purpose(timer)?, pending.fires_at)));
        let deadline = move |(TimerPurpose { action, option, releases }, ends_at)| Deadline {
            node,
            action,
            ends_at,
            option: option.map(str::to_owned),
            releases,
        };
        purposes.map(deadline).collect::<Vec<_>>()
    };
    world.roster().ids().filter(|id| world.host(*id).is_up()).flat_map(node_deadlines).collect()
}
