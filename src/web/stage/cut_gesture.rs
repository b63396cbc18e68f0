//! Turns cut strokes and lasso selections into script commands. It uses no browser API.

use describe::NodeId;
use describe::reachability::connected_components;
use itertools::{Either, Itertools};
use rustc_hash::FxHashSet;
use worker_api::frame::Frame;

use crate::links::{DrawnLink, drawn_links, is_core, is_cut};
use crate::node_set::NodeSet;
use crate::placement::arrangement::Arrangement;
use crate::placement::cell::{Cell, HalfPlane};
use crate::placement::geometry::{Point, Segment, point};
use crate::placement::layout::{Layout, NodePlacement};
use crate::placement::roster::side_index;
use crate::placement::sketch::SketchedWall;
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

/// The effect of a stroke with the cut tool.
pub struct Cut {
    pub commands: String,
    /// The stroke as a straight wall, in screen coordinates, if it divides the nodes like one.
    wall: Option<SketchedWall>,
}

impl Cut {
    /// Makes the new wall appear on the stroke, and keeps the present walls where they are.
    pub fn sketch(&self, layout: &Layout, arrangement: &mut Arrangement) {
        let Some(wall) = &self.wall else { return };
        let line = wall.line.map(|at| layout.to_fraction(arrangement.to_stage(at)));
        arrangement.sketch.walls = layout.straight_walls.clone();
        arrangement.sketch.walls.push(SketchedWall { line, ..wall.clone() });
    }
}

/// Returns the cut along `stroke`, or `None` if it separates nothing.
///
/// If it separates groups of nodes, that is one `partition` with every node on a side. Otherwise each link that it
/// crosses gets a `cut`.
pub fn cut_along(frame: &Frame, layout: &Layout, stroke: &[Point]) -> Option<Cut> {
    let pieces = segments(stroke);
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

    if let Some(halves) = halves(layout, stroke, &crossed, &intact) {
        let wall = straight_wall(layout, stroke, &halves);
        return Some(Cut { commands: partition_line(frame, &halves.into_iter().sorted().collect_vec()), wall });
    }

    let sides = sides(layout, &crossed, &intact);
    let side_of = |id: NodeId| sides.iter().position(|side| side.contains(&id));
    let mut lines = Vec::new();
    if sides.len() > 1 {
        lines.push(partition_line(frame, &sides));
    }
    let single = crossed[..visible_count].iter().filter(|&&(a, b)| side_of(a) == side_of(b));
    lines.extend(single.map(|&(a, b)| format!("cut {} {}", node_name(frame, a), node_name(frame, b))));
    (!lines.is_empty()).then(|| Cut { commands: lines.join("\n"), wall: None })
}

fn segments(points: &[Point]) -> Vec<Segment> {
    points.iter().tuple_windows().map(|(&a, &b)| Segment { a, b }).collect()
}

fn partition_line(frame: &Frame, sides: &[Vec<NodeId>]) -> String {
    format!("partition {}", sides.iter().map(|side| node_names(frame, side)).join(" | "))
}

/// Returns the nodes on the left and on the right of a stroke, extended at both ends, if it is meant to divide them: it
/// passes all nodes, or it crosses all links between the halves, or all of those between servers.
fn halves(layout: &Layout, stroke: &[Point], crossed: &[Pair], intact: &[Pair]) -> Option<[Vec<NodeId>; 2]> {
    const FAR_PX: f64 = 1e5;
    let chord = Segment { a: *stroke.first()?, b: *stroke.last()? };
    let along = chord.direction();
    let (before, after) = (chord.a.plus(along, -FAR_PX), chord.b.plus(along, FAR_PX));
    let left_area =
        [stroke, &[after, after.plus(along.right(), -FAR_PX), before.plus(along.right(), -FAR_PX), before]].concat();

    // A stroke within one side of a partition leaves the other sides alone.
    let passes = |node: &NodePlacement| (0.0..=chord.length()).contains(&chord.a.to(node.at).dot(along));
    let passes_all = layout.placements.iter().all(passes) && chord.length() > layout.height.min(layout.width) / 2.0;
    let is_affected =
        |node: &&NodePlacement| passes_all || crossed.iter().any(|(end, _)| !layout.are_divided(node.id, *end));
    let (left, right): (Vec<NodeId>, Vec<NodeId>) =
        layout.placements.iter().filter(is_affected).partition_map(|node| {
            if is_inside(node.at, &left_area) { Either::Left(node.id) } else { Either::Right(node.id) }
        });

    let is_between = |(a, b): &&Pair| left.binary_search(a).is_ok() != left.binary_search(b).is_ok();
    let is_server = |id| layout.placement(id).is_some_and(|node| is_core(node.kind));
    let joins_servers = |pair: &&Pair| is_server(pair.0) && is_server(pair.1);
    let crosses_all = crossed.iter().all(|pair| is_between(&pair)) && !intact.iter().any(|pair| is_between(&pair));
    let divides_servers = |pairs: &[Pair]| pairs.iter().filter(joins_servers).any(|pair| is_between(&pair));
    let is_meant = passes_all || crosses_all || divides_servers(crossed) && !divides_servers(intact);
    let is_new = left.iter().cartesian_product(&right).any(|(a, b)| !layout.are_divided(*a, *b));
    (is_meant && is_new).then_some([left, right])
}

/// Returns the straight line through a stroke, or `None` if the stroke bends around a node.
fn straight_wall(layout: &Layout, stroke: &[Point], [left, right]: &[Vec<NodeId>; 2]) -> Option<SketchedWall> {
    /// The sine of the angle up to which a hand's stroke counts as vertical or horizontal.
    const SNAP: f64 = 0.15;
    let middle = stroke.iter().fold(Point::default(), |sum, at| sum.plus(*at, 1.0 / stroke.len() as f64));
    let drawn = stroke.first()?.to(*stroke.last()?).unit().right();
    let snap = |value: f64| if value.abs() < SNAP { 0.0 } else { value };
    let planes = [point(snap(drawn.x), snap(drawn.y)).unit(), drawn]
        .map(|normal| HalfPlane { normal, offset: normal.dot(middle) });

    let holds = |plane: HalfPlane, ids: &[NodeId]| {
        ids.iter().filter_map(|id| layout.placement(*id)).all(|node| plane.excess(node.at) <= node.half_size.y / 2.0)
    };
    let plane = planes.into_iter().find(|plane| holds(*plane, left) && holds(plane.opposite(), right))?;
    Some(SketchedWall {
        line: Cell::of(layout.field).chord(plane)?,
        left: left.iter().copied().collect(),
        right: right.iter().copied().collect(),
        drops: Default::default(),
    })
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
/// join the largest side, unless a wall already separates them from it.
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

    if let Some(largest) = sides.iter_mut().max_by_key(|side| side.len()) {
        let anchor = largest[0];
        let others = groups.iter().filter(|group| !is_affected(group)).flatten();
        largest.extend(others.filter(|id| !layout.are_divided(anchor, **id)));
        largest.sort();
    }
    sides
}

/// Returns the command that heals the links between the sides of the frame's partition.
pub fn heal_partition_command(frame: &Frame) -> String {
    format!("heal {}", frame.status.sides.iter().map(|side| node_names(frame, &side.members)).join(" | "))
}

/// Returns the command that separates a group from all other visible nodes, such as `partition n1 n2 | n3 c1`, or `None`
/// if either side is empty.
pub fn partition_command(frame: &Frame, group: NodeSet) -> Option<String> {
    let visible = frame.nodes.iter().filter(|node| frame.shows(node)).map(|node| node.id);
    let (inside, outside): (Vec<NodeId>, Vec<NodeId>) = visible.partition(|&id| group.contains(id));
    (!inside.is_empty() && !outside.is_empty()).then(|| partition_line(frame, &[inside, outside]))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::placement::layout::tests::{five_servers, layout_of};
    use describe::NodeKind;

    fn cluster() -> (Frame, Layout) {
        let frame = five_servers();
        let layout = layout_of(&frame);
        (frame, layout)
    }

    fn cut_commands(frame: &Frame, layout: &Layout, stroke: &[Point]) -> Option<String> {
        cut_along(frame, layout, stroke).map(|cut| cut.commands)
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
    fn a_stroke_that_separates_is_one_partition_of_all_nodes() {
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
        assert_eq!(partition_command(&frame, group).unwrap(), "partition n2 | n1 n3 n4 n5 c1");
        let with_client: NodeSet = [NodeId(0), NodeId(5)].into_iter().collect();
        assert_eq!(partition_command(&frame, with_client).unwrap(), "partition n1 c1 | n2 n3 n4 n5");
        assert_eq!(partition_command(&frame, (0..6).map(NodeId).collect()), None, "the other side would be empty");
    }
}
