//! The parts of a frame that determine its layout.

use describe::{NodeId, NodeKind};
use worker_api::frame::{Frame, Health, NodeFrame};

use super::card::Content;

/// Further locks appear only on the board.
const MAX_LOCKS: usize = 2;

/// Equal rosters have equal layouts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Roster {
    /// The visible nodes, ascending.
    pub(super) nodes: Vec<RosterNode>,
    /// The size of the membership matrix.
    pub(super) members: u16,
    pub(super) sides: usize,
    pub(super) zone_name_lengths: Vec<usize>,
    pub(super) panels: Vec<Panel>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct RosterNode {
    pub id: NodeId,
    pub kind: NodeKind,
    /// The node that it sends its requests to.
    pub endpoint: Option<NodeId>,
    pub side: usize,
    pub zone: Option<u8>,
    /// The same for all nodes of a kind.
    pub content: Content,
}

/// An object above the cluster that belongs to no single node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Panel {
    /// An index into the frame's locks.
    Lock(usize),
    LostWrites,
}

impl Roster {
    /// Hides the nodes that take no part in the run, unless they are down or paused.
    pub fn of(frame: &Frame) -> Roster {
        let members = frame.membership.members;
        let is_visible = |node: &&NodeFrame| {
            !node.view.is_idle || node.health != Health::Up || node.id.0 < members && !node.is_absent
        };
        let visible = || frame.nodes.iter().filter(is_visible);
        let contents =
            NodeKind::ALL.map(|kind| Content::of(visible().filter(|node| node.kind == kind), frame.locks.is_empty()));
        let sides = &frame.status.sides;
        let node = |node: &NodeFrame| RosterNode {
            id: node.id,
            kind: node.kind,
            endpoint: node.view.endpoint,
            side: side_index(frame, node.id).unwrap_or_default(),
            zone: frame.zones.iter().position(|zone| zone.members.contains(&node.id)).map(|index| index as u8),
            content: contents[node.kind as usize],
        };
        let lost_writes = (frame.stats.lost_writes > 0).then_some(Panel::LostWrites);
        Roster {
            nodes: visible().map(node).collect(),
            members,
            sides: sides.len(),
            zone_name_lengths: frame.zones.iter().map(|zone| zone.name.len()).collect(),
            panels: (0..frame.locks.len().min(MAX_LOCKS)).map(Panel::Lock).chain(lost_writes).collect(),
        }
    }

    pub(super) fn count(&self, kind: NodeKind) -> usize {
        self.nodes.iter().filter(|node| node.kind == kind).count()
    }
}

/// Returns the index of a node's side, or `None` without a partition.
pub fn side_index(frame: &Frame, id: NodeId) -> Option<usize> {
    frame.status.sides.iter().position(|side| side.members.binary_search(&id).is_ok())
}
