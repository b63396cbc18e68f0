//! The cluster view (the stage): nodes, messages and groups.

use serde::{Deserialize, Serialize};
use sim::{Member, NodeId, NodeKind, Protocol, TraceEvent, World};
use text::Text;

use crate::calls::CallHooks;
use crate::diagram::Diagram;
use crate::story::{Aftermath, Step};
use crate::{Datum, Epoch, LegendLine, LockView, MembershipMatrix, MessageView, NodeView};

/// How a system's nodes and messages appear on the stage.
pub trait ClusterView: Protocol {
    /// The role names that selectors such as `crash primary` accept.
    const ROLES: &'static [&'static str];
    /// Whether the system has a leader. If not, time without one is not reported.
    const HAS_LEADER: bool = true;
    /// How the leader is chosen, as a clause.
    const ELECTION_RULE: &'static str = "";
    /// The first words of the inputs whose consequences are told like those of a fault: `promote`.
    const INTERVENTIONS: &'static [&'static str] = &[];
    /// Present if the system can be the registry of a service.
    const CALLS: Option<CallHooks<Self>> = None;

    /// The role that a node has for the whole run. It names the node also while it is down, and in `zone` lines. It
    /// counts only if it is one of [`ClusterView::ROLES`].
    fn fixed_role(node: &Member<Self::Role>) -> Option<&'static str> {
        role_of_kind(node.kind)
    }

    /// Whether the run has needed a leader so far. If not, the page shows neither the leader nor its absence.
    fn uses_leader(_world: &World<Self>) -> bool {
        Self::HAS_LEADER
    }

    /// Whether an event belongs to the embedded protocol that elects the leader. Until [`ClusterView::uses_leader`] holds,
    /// such events and their effects are shown as routine, and are left out of the narration and the timeline.
    fn is_consensus_event(_event: &TraceEvent<'_, Self>) -> bool {
        false
    }

    /// Describes a node. While it is down, the view is derived from its disk.
    fn node_view(world: &World<Self>, id: NodeId) -> NodeView;

    /// Returns [`NodeView::data`] for the replicas of one state, whose keys are chosen together; see
    /// [`replica_data`](crate::replica_data). Called once per displayed frame.
    fn replica_data(_world: &World<Self>) -> Vec<(NodeId, Vec<Datum>)> {
        Vec::new()
    }

    /// Returns the node's status, in which an `is` condition looks up words that are neither a process state nor a role.
    fn condition_label(world: &World<Self>, id: NodeId) -> Text {
        Self::node_view(world, id).description()
    }

    /// Describes a message in flight.
    fn message_view(world: &World<Self>, from: NodeId, body: &Self::Message) -> MessageView;

    /// Explains the shapes and fills that [`ClusterView::message_view`] uses.
    fn legend() -> Vec<LegendLine>;

    /// Whether a running server's view can have a leader's role style. Returning false saves building that view after
    /// each milestone.
    fn may_be_leader(_world: &World<Self>, _id: NodeId) -> bool {
        true
    }

    /// Returns the current leader by the system's own criterion, with its epoch.
    fn leader(_world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        None
    }

    /// Returns the sets of nodes to highlight, such as the sides of a partition.
    fn node_groups(_world: &World<Self>) -> Vec<NodeGroup> {
        Vec::new()
    }

    /// Returns the locks with their holders and waiters, in the newest state that any server has, also while there is no
    /// leader. A lock that has been used stays in the list while it is free.
    fn locks(_world: &World<Self>) -> Vec<LockView> {
        Vec::new()
    }

    /// Returns the picture of the system's mechanism. Called once per displayed frame.
    fn diagram(_world: &World<Self>) -> Option<Diagram> {
        None
    }

    /// Returns the steps of a fault's [story](crate::story) that are true now, in the order in which to tell them.
    fn steps(_run: &Aftermath<'_, Self>) -> Vec<Step> {
        Vec::new()
    }

    /// Returns each member's view of the others, in systems with a membership protocol.
    fn membership(_world: &World<Self>) -> MembershipMatrix {
        MembershipMatrix::default()
    }
}

/// The default of [`ClusterView::fixed_role`]. A client has none, because its role changes while it uses a lock.
pub fn role_of_kind(kind: NodeKind) -> Option<&'static str> {
    match kind {
        NodeKind::Server => Some("server"),
        NodeKind::Broker => Some("broker"),
        NodeKind::Resource => Some("resource"),
        NodeKind::Coordinator => Some("coordinator"),
        NodeKind::Instance => Some("instance"),
        NodeKind::Client => None,
    }
}

/// A highlighted set of nodes, such as one side of a partition or the participants in doubt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeGroup {
    pub members: Vec<NodeId>,
    /// The group's voters and all voters, if the system has quorums: 3 of 5.
    pub share: Option<(u32, u32)>,
    /// `quorum`, `in doubt`
    pub label: Text,
    /// Whether the group can make progress. If so, it is tinted and has a bold outline.
    pub can_progress: bool,
}
