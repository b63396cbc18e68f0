//! Turns cut strokes and lasso selections into script commands. It uses no browser API.

use describe::reachability::connected_components;
use describe::{NodeId, NodeKind};
use itertools::Itertools;
use rustc_hash::FxHashSet;
use worker_api::frame::Frame;

use crate::links::{DrawnLink, drawn_links, is_core, is_cut};
use crate::node_set::NodeSet;
use crate::placement::geometry::{Point, Segment};
use crate::placement::layout::Layout;
use crate::placement::roster::side_index;
use crate::selection::{node_name, node_names};

/// Returns the nodes whose centres are inside a polygon.
pub fn enclosed_nodes(layout: &Layout, polygon: &[Point]) -> NodeSet {
    layout
        .placements
        .iter()
        .filter(|placement| is_inside(placement.at, polygon))
        .map(|placement| placement.id)
        .collect()
}

fn is_inside(at: Point, polygon: &[Point]) -> bool {
    let count = polygon.len();
    let crossings = (0..count).filter(|&i| {
        let (p, q) = (polygon[i], polygon[(i + 1) % count]);
        (p.y > at.y) != (q.y > at.y) && at.x < p.x + (at.y - p.y) / (q.y - p.y) * (q.x - p.x)
    });
    crossings.count() % 2 == 1
}

type Pair = (NodeId, NodeId);

/// Returns the script lines for a cut along `stroke`, or `None` if it crosses no intact link.
///
/// If it separates groups of nodes, that is one `partition`, which also covers the links that are not drawn. Any other link
/// that it crosses gets a `cut`.
pub fn cut_commands(frame: &Frame, layout: &Layout, stroke: &[Point]) -> Option<String> {
    let pieces: Vec<Segment> = stroke.windows(2).map(|piece| Segment { a: piece[0], b: piece[1] }).collect();
    let is_crossed = |&(a, b): &Pair| layout.axis(a, b).is_some_and(|path| path.first_crossing(&pieces).is_some());
    let (mut crossed, mut intact) = (Vec::new(), Vec::new());
    let links = drawn_links(frame, layout, None);
    for drawn in links.iter().filter(|drawn| !is_cut(&drawn.link)) {
        let pair = (drawn.link.a, drawn.link.b);
        if is_crossed(&pair) {
            crossed.push(pair);
        } else if drawn.is_structural && !drawn.crosses_wall {
            intact.push(pair);
        }
    }
    let visible_count = crossed.len();
    for pair in hidden_mesh(frame, layout, &links) {
        if is_crossed(&pair) { crossed.push(pair) } else { intact.push(pair) }
    }
    let sides = sides(layout, &crossed, &intact);
    let side_of = |id: NodeId| sides.iter().position(|side| side.contains(&id));
    let mut lines = Vec::new();
    if sides.len() > 1 {
        lines.push(format!("partition {}", sides.iter().map(|side| node_names(frame, side)).join(" | ")));
    }
    let single = crossed[..visible_count].iter().filter(|&&(a, b)| side_of(a) == side_of(b));
    lines.extend(single.map(|&(a, b)| format!("cut {} {}", node_name(frame, a), node_name(frame, b))));
    (!lines.is_empty()).then(|| lines.join("\n"))
}

/// Returns the links between the servers of one side, if there are too many to draw.
fn hidden_mesh(frame: &Frame, layout: &Layout, drawn: &[DrawnLink]) -> Vec<Pair> {
    let is_server = |id| layout.placement(id).is_some_and(|placement| is_core(placement.kind));
    if drawn.iter().any(|drawn| drawn.is_structural && is_server(drawn.link.a) && is_server(drawn.link.b)) {
        return Vec::new();
    }
    let servers = layout.placements.iter().map(|placement| placement.id).filter(|id| is_server(*id));
    servers.tuple_combinations().filter(|&(a, b)| side_index(frame, a) == side_index(frame, b)).collect()
}

/// Returns the sides that remain when the links in `intact` are kept and those in `crossed` are cut. Groups that no
/// crossed link divides share a side, as do three clients that are cut off from one server. Groups without a crossed link
/// are left out.
fn sides(layout: &Layout, crossed: &[Pair], intact: &[Pair]) -> Vec<Vec<NodeId>> {
    let intact: FxHashSet<&Pair> = intact.iter().collect();
    let ids: Vec<NodeId> = layout.placements.iter().map(|placement| placement.id).collect();
    let groups = connected_components(&ids, &|one, other| intact.contains(&(one.min(other), one.max(other))));
    let are_divided = |one: &[NodeId], other: &[NodeId]| {
        let joins = |a, b| one.binary_search(a).is_ok() && other.binary_search(b).is_ok();
        crossed.iter().any(|(a, b)| joins(a, b) || joins(b, a))
    };
    let is_affected = |group: &&Vec<NodeId>| groups.iter().any(|other| other != *group && are_divided(group, other));
    let mut sides: Vec<Vec<NodeId>> = Vec::new();
    for group in groups.iter().filter(is_affected) {
        match sides.iter_mut().find(|side| !are_divided(side, group)) {
            Some(side) => *side = side.iter().merge(group).copied().collect(),
            None => sides.push(group.clone()),
        }
    }
    sides
}

/// Returns the command that heals the links between the sides of the frame's partition.
pub fn heal_partition_command(frame: &Frame) -> String {
    format!("heal {}", frame.status.sides.iter().map(|side| node_names(frame, &side.members)).join(" | "))
}

fn is_server(frame: &Frame, id: NodeId) -> bool {
    frame.nodes.get(usize::from(id.0)).is_some_and(|node| node.kind != NodeKind::Client)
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
    Some(format!("partition {} | {}", node_names(frame, &inside), node_names(frame, &outside)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::placement::geometry::point;
    use crate::placement::layout::tests::{five_servers, layout_of};

    fn cluster() -> (Frame, Layout) {
        let frame = five_servers();
        let layout = layout_of(&frame);
        (frame, layout)
    }

    fn horizontal(y: f64) -> [Point; 2] {
        [point(0.0, y), point(1_440.0, y)]
    }

    /// Returns a short stroke across a link.
    fn across(layout: &Layout, a: u16, b: u16) -> [Point; 2] {
        let path = layout.link_path(NodeId(a), NodeId(b)).unwrap();
        let (at, direction) = path.locate(path.length() / 2.0);
        [at.plus(direction.right(), -4.0), at.plus(direction.right(), 4.0)]
    }

    #[test]
    fn a_stroke_that_separates_is_one_partition_and_clients_stay_with_their_server() {
        let (frame, layout) = cluster();
        let below = |id: usize| horizontal(layout.placements[id].at.y + layout.placements[id].half_size.y + 12.0);
        assert_eq!(cut_commands(&frame, &layout, &below(0)).unwrap(), "partition n1 c1 | n2 n3 n4 n5");
        assert_eq!(cut_commands(&frame, &layout, &below(1)).unwrap(), "partition n1 n2 n5 c1 | n3 n4");
        assert_eq!(cut_commands(&frame, &layout, &across(&layout, 0, 5)).unwrap(), "partition n1 n2 n3 n4 n5 | c1");
    }

    #[test]
    fn a_stroke_that_keeps_servers_connected_cuts_links() {
        let (frame, layout) = cluster();
        assert_eq!(cut_commands(&frame, &layout, &across(&layout, 2, 3)).unwrap(), "cut n3 n4");
        assert_eq!(cut_commands(&frame, &layout, &horizontal(1.0)), None);
    }

    #[test]
    fn clients_that_are_cut_off_from_a_broker_share_a_side() {
        let mut frame = Frame { links: Vec::new(), ..Frame::cluster(2, 3) };
        frame.nodes[0].kind = NodeKind::Broker;
        let layout = layout_of(&frame);
        let x = f64::midpoint(layout.placements[0].at.x, layout.placements[2].at.x);
        let commands = cut_commands(&frame, &layout, &[point(x, 0.0), point(x, 660.0)]);
        assert_eq!(commands.unwrap(), "partition n1 n2 | c1 c2 c3");
    }

    #[test]
    fn a_cluster_that_is_too_large_for_lines_can_be_partitioned() {
        let frame = Frame { links: Vec::new(), ..Frame::cluster(30, 0) };
        let commands = cut_commands(&frame, &layout_of(&frame), &horizontal(330.0)).unwrap();
        assert!(commands.starts_with("partition n1 n2 ") && commands.lines().count() == 1, "{commands}");
        assert_eq!(commands.split(' ').count(), 32);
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
