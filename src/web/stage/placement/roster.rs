//! The parts of a frame that determine its layout.

use describe::{NodeId, NodeKind};
use itertools::Itertools;
use worker_api::frame::{Frame, NodeFrame};
use worker_api::stage_plan::StagePlan;

use super::card::Content;
use crate::links::{is_cut, link_between};

/// Further locks appear only on the board.
const MAX_LOCKS: usize = 2;

/// Equal rosters have equal layouts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Roster {
    /// The visible nodes, ascending.
    pub(super) nodes: Vec<RosterNode>,
    /// The size of the membership matrix.
    pub(super) members: u16,
    /// The number of locks that have a place above the cluster for the whole run.
    pub(super) planned_locks: usize,
    /// Whether the diagram has a place for the whole run. It then stands in for the first lock. Zones need all the space.
    pub(super) has_diagram: bool,
    pub(super) is_lock_in_diagram: bool,
    pub(super) zone_name_lengths: Vec<usize>,
    pub(super) panels: Vec<Panel>,
    /// The panels that go with calls to a service; `None` unless those are the subject.
    pub(super) service_panels: Option<Vec<Panel>>,
    /// Whether the registry's box can stand in for the servers.
    pub(super) can_close_registry: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct RosterNode {
    pub id: NodeId,
    pub kind: NodeKind,
    pub side: Option<usize>,
    /// Whether it is alone on its side, and no bridge reaches it.
    pub is_isolated: bool,
    pub zone: Option<u8>,
    /// The same for all nodes of a kind.
    pub content: Content,
}

/// An object that belongs to no single node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Panel {
    /// An index into the frame's locks.
    Lock(usize),
    LostWrites,
    Diagram,
    Registry,
    Autoscaler,
    KeyRing,
}

impl Roster {
    pub fn of(frame: &Frame) -> Roster {
        let mut own_plan = StagePlan::default();
        let plan = frame.plan.as_ref().unwrap_or_else(|| {
            own_plan.include(frame);
            &own_plan
        });
        let visible = || frame.nodes.iter().filter(|node| frame.shows(node));
        let contents = NodeKind::ALL.map(|kind| {
            let cards =
                visible().filter(|node| node.kind == kind).filter_map(|node| plan.cards.get(usize::from(node.id.0)));
            Content::of(kind, cards.copied(), frame.calls.is_some())
        });

        let bridges = || visible().filter(|node| side_index(frame, node.id).is_none());
        let is_isolated = |id| {
            let is_hidden = |other: &NodeId| !frame.shows(&frame.nodes[usize::from(other.0)]);
            let is_alone =
                |side: usize| frame.status.sides[side].members.iter().all(|other| *other == id || is_hidden(other));
            side_index(frame, id).is_some_and(is_alone)
                && bridges().all(|bridge| is_cut(&link_between(frame, id, bridge.id)))
        };
        let node = |node: &NodeFrame| RosterNode {
            id: node.id,
            kind: node.kind,
            side: side_index(frame, node.id),
            is_isolated: is_isolated(node.id),
            zone: frame.zones.iter().position(|zone| zone.members.contains(&node.id)).map(|index| index as u8),
            content: contents[node.kind as usize],
        };
        let lost_writes = (frame.stats.lost_writes > 0).then_some(Panel::LostWrites);

        let has_servers = visible().any(|node| node.kind == NodeKind::Server);
        let service_panels = frame.calls.as_ref().map(|calls| {
            let panels = [
                has_servers.then_some(Panel::Registry),
                calls.autoscaler.as_ref().map(|_| Panel::Autoscaler),
                calls.ring.as_ref().map(|_| Panel::KeyRing),
            ];
            panels.into_iter().flatten().collect()
        });
        let needs_servers = plan.involves_registry || !frame.zones.is_empty() || !frame.locks.is_empty();
        Roster {
            service_panels,
            can_close_registry: !needs_servers && frame.calls.as_ref().is_some_and(|calls| !calls.involves_servers),
            nodes: visible().map(node).collect(),
            members: frame.membership.members,
            planned_locks: plan.locks.min(MAX_LOCKS),
            has_diagram: plan.has_diagram && plan.locks <= 1 && frame.zones.is_empty(),
            is_lock_in_diagram: plan.locks == 1 && frame.calls.is_none()
                || frame.diagram.as_ref().is_some_and(|diagram| diagram.shows_lock),
            zone_name_lengths: frame.zones.iter().map(|zone| zone.name.len()).collect(),
            panels: (0..frame.locks.len().min(MAX_LOCKS)).map(Panel::Lock).chain(lost_writes).collect(),
        }
    }

    pub(super) fn without_servers(&self) -> Roster {
        let nodes = self.nodes.iter().filter(|node| node.kind != NodeKind::Server).copied().collect();
        Roster { nodes, members: 0, ..self.clone() }
    }

    /// Returns the visible members of each side that has some.
    pub(super) fn sides(&self) -> Vec<Vec<NodeId>> {
        let members = |side| self.nodes.iter().filter(|node| node.side == Some(side)).map(|node| node.id).collect();
        self.nodes.iter().filter_map(|node| node.side).sorted().dedup().map(members).collect()
    }

    /// Whether a node of a partitioned cluster reaches several sides.
    pub(super) fn has_bridges(&self) -> bool {
        self.nodes.iter().any(|node| node.side.is_none())
    }

    pub(super) fn count(&self, kind: NodeKind) -> usize {
        self.nodes.iter().filter(|node| node.kind == kind).count()
    }
}

/// Returns the index of a node's side, or `None` without a partition or if it reaches several sides.
pub fn side_index(frame: &Frame, id: NodeId) -> Option<usize> {
    frame.status.sides.iter().position(|side| side.members.binary_search(&id).is_ok())
}
