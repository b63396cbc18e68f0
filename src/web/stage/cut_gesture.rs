//! Turns cut strokes and lasso selections into script commands. It uses no browser API.

use describe::reachability::connected_components;
use describe::{NodeId, NodeKind};
use worker_api::frame::{Frame, LinkFrame, LinkState};

use crate::node_set::NodeSet;
use crate::placement::geometry::{Point, Segment};
use crate::placement::layout::Layout;
use crate::selection::node_name;

/// Returns the nodes whose centres are inside a polygon.
pub fn enclosed_nodes(layout: &Layout, polygon: &[Point]) -> NodeSet {
    layout.placed().filter(|(_, placement)| is_inside(placement.at, polygon)).map(|(id, _)| id).collect()
}

fn is_inside(at: Point, polygon: &[Point]) -> bool {
    let count = polygon.len();
    let crossings = (0..count).filter(|&i| {
        let (p, q) = (polygon[i], polygon[(i + 1) % count]);
        (p.y > at.y) != (q.y > at.y) && at.x < p.x + (at.y - p.y) / (q.y - p.y) * (q.x - p.x)
    });
    crossings.count() % 2 == 1
}

/// Returns the endpoints of the links that a stroke crosses, ignoring hidden and fully cut ones.
pub fn crossed_links(frame: &Frame, layout: &Layout, stroke: &[Point]) -> Vec<(NodeId, NodeId)> {
    let crosses = |link: &&LinkFrame| {
        let Some(lane) = layout.lane(link.a, link.b) else { return false };
        let pieces = || stroke.windows(2).map(|piece| Segment { a: piece[0], b: piece[1] });
        lane.segments().any(|segment| pieces().any(|piece| intersects(&piece, &segment)))
    };
    let intact = frame.links.iter().filter(|link| !is_cut(link) && is_drawn(frame, link));
    intact.filter(crosses).map(|link| (link.a, link.b)).collect()
}

fn is_cut(link: &LinkFrame) -> bool {
    link.a_to_b.is_cut && link.b_to_a.is_cut
}

/// Whether a link is visible. Links to clients and resources are hidden while idle.
pub fn is_drawn(frame: &Frame, link: &LinkFrame) -> bool {
    let is_plain = |id| is_server(frame, id) && !is_resource(frame, id);
    is_plain(link.a) && is_plain(link.b) || link.state != LinkState::Idle
}

fn is_resource(frame: &Frame, id: NodeId) -> bool {
    frame.nodes.get(usize::from(id.0)).is_some_and(|node| node.kind == NodeKind::Resource)
}

pub fn is_server(frame: &Frame, id: NodeId) -> bool {
    frame.nodes.get(usize::from(id.0)).is_some_and(|node| node.kind != NodeKind::Client)
}

fn intersects(one: &Segment, other: &Segment) -> bool {
    let side = |line: &Segment, p: Point| {
        let (along, to) = (line.a.to(line.b), line.a.to(p));
        along.x * to.y - along.y * to.x
    };
    side(one, other.a) * side(one, other.b) < 0.0 && side(other, one.a) * side(other, one.b) < 0.0
}

/// Returns the script lines that cut `links`: a `partition` if they separate servers, and a `cut` for each other link.
pub fn cut_commands(frame: &Frame, links: &[(NodeId, NodeId)]) -> Option<String> {
    if links.is_empty() {
        return None;
    }
    let sides = partition_sides(frame, links);
    let side_of = |id: NodeId| sides.iter().position(|side| side.contains(&id));
    let mut lines = Vec::new();
    let is_separated =
        |&(a, b): &(NodeId, NodeId)| matches!((side_of(a), side_of(b)), (Some(one), Some(other)) if one != other);
    if links.iter().any(is_separated) {
        let sides: Vec<String> = sides.iter().map(|side| join_names(frame, side.iter().copied())).collect();
        lines.push(format!("partition {}", sides.join(" | ")));
    }
    let single = links.iter().filter(|&link| !is_separated(link));
    lines.extend(single.map(|&(a, b)| format!("cut {} {}", node_name(frame, a), node_name(frame, b))));
    Some(lines.join("\n"))
}

/// Returns the connected components of the servers once `links` are cut.
fn partition_sides(frame: &Frame, links: &[(NodeId, NodeId)]) -> Vec<Vec<NodeId>> {
    let servers: Vec<NodeId> = frame.nodes.iter().map(|node| node.id).filter(|&id| is_server(frame, id)).collect();
    let intact = frame.links.iter().filter(|link| !is_cut(link) && !links.contains(&(link.a, link.b)));
    let intact: Vec<(NodeId, NodeId)> = intact.map(|link| (link.a, link.b)).collect();
    connected_components(&servers, &|one, other| intact.contains(&(one.min(other), one.max(other))))
}

/// Returns the command that separates a group from the other nodes, such as `partition n1 n2 | n3`, or `None` if either
/// side is empty. Clients stay connected to both sides unless the group contains one.
pub fn partition_command(frame: &Frame, group: NodeSet) -> Option<String> {
    let with_clients = group.iter().any(|id| !is_server(frame, id));
    let candidates = frame.nodes.iter().map(|node| node.id).filter(|&id| with_clients || is_server(frame, id));
    let (inside, outside): (Vec<NodeId>, Vec<NodeId>) = candidates.partition(|&id| group.contains(id));
    if inside.is_empty() || outside.is_empty() {
        return None;
    }
    Some(format!("partition {} | {}", join_names(frame, inside.into_iter()), join_names(frame, outside.into_iter())))
}

fn join_names(frame: &Frame, ids: impl Iterator<Item = NodeId>) -> String {
    ids.map(|id| node_name(frame, id)).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::placement::geometry::point;
    use crate::placement::layout::Screen;

    /// Five fully connected servers, and a client of the first.
    fn cluster() -> (Frame, Layout) {
        let frame = Frame::cluster(5, 1);
        let kinds: Vec<NodeKind> = frame.nodes.iter().map(|node| node.kind).collect();
        (frame, Layout::new(Screen::Desktop, &kinds, 1040.0, 620.0))
    }

    /// Returns a stroke across the ring that separates the consecutive servers `ids` from the rest.
    fn stroke_around(layout: &Layout, ids: &[u16]) -> Vec<Point> {
        let middle = |a: Point, b: Point| point((a.x + b.x) / 2.0, (a.y + b.y) / 2.0);
        let at = |id: u16| layout.placements[usize::from(id)].at;
        let (first, last) = (ids[0], ids[ids.len() - 1]);
        let before = middle(at(first), at((first + 4) % 5));
        let after = middle(at(last), at((last + 1) % 5));
        let far = |p: Point| layout.centre.plus(layout.centre.to(p), 1.6);
        vec![far(before), before, after, far(after)]
    }

    #[test]
    fn a_stroke_that_separates_is_a_partition() {
        let (frame, layout) = cluster();
        let links = crossed_links(&frame, &layout, &stroke_around(&layout, &[0, 1]));
        let servers = links.iter().filter(|(_, b)| b.0 < 5).count();
        assert_eq!(servers, 6, "{links:?}");
        let lines = cut_commands(&frame, &links).unwrap();
        assert!(lines.starts_with("partition n1 n2 | n3 n4 n5"), "{lines}");
    }

    #[test]
    fn a_stroke_that_keeps_servers_connected_cuts_links() {
        let (frame, _) = cluster();
        let links = [(NodeId(0), NodeId(1)), (NodeId(0), NodeId(5))];
        assert_eq!(cut_commands(&frame, &links).unwrap(), "cut n1 n2\ncut n1 c1");
        assert_eq!(cut_commands(&frame, &[]), None);
    }

    #[test]
    fn links_within_a_side_are_cut_separately() {
        let (frame, _) = cluster();
        let mut links: Vec<(NodeId, NodeId)> = (1..5).map(|b| (NodeId(0), NodeId(b))).collect();
        links.push((NodeId(2), NodeId(3)));
        assert_eq!(cut_commands(&frame, &links).unwrap(), "partition n1 | n2 n3 n4 n5\ncut n3 n4");
    }

    #[test]
    fn a_lasso_selects_the_enclosed_nodes() {
        let (frame, layout) = cluster();
        let at = layout.placements[1].at;
        let square =
            [(-60.0, -60.0), (60.0, -60.0), (60.0, 60.0), (-60.0, 60.0)].map(|(x, y)| point(at.x + x, at.y + y));
        let group = enclosed_nodes(&layout, &square);
        assert_eq!(group.iter().collect::<Vec<_>>(), [NodeId(1)]);
        assert_eq!(partition_command(&frame, group).unwrap(), "partition n2 | n1 n3 n4 n5");
        let with_client: NodeSet = [NodeId(0), NodeId(5)].into_iter().collect();
        assert_eq!(partition_command(&frame, with_client).unwrap(), "partition n1 c1 | n2 n3 n4 n5");
        assert_eq!(partition_command(&frame, (0..5).map(NodeId).collect()), None, "the other side would be empty");
    }
}
