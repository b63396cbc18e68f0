//! Routes links around panels and the nodes that they do not end at, and around the walls that do not cut them.
//!
//! A link curves into the end of an instance's row.
//!
//! Any other link is straight if that is clear, and otherwise the flattest arc that is. In a grid of instances it follows the gap
//! above its instance's row. The last resort is the shortest path around the corners of the nodes in its way.

use std::cell::RefCell;
use std::rc::Rc;

use describe::{NodeId, NodeKind};
use rustc_hash::FxHashMap;

use super::geometry::{Area, Point, Segment, point};
use super::layout::{Layout, NodePlacement, Pattern};
use super::partition::Wall;
use super::polyline::Polyline;

/// The distances that a route tries to keep from other nodes, best first, in pixels at scale 1.
const MARGINS: [f64; 3] = [11.0, 5.0, 1.5];
/// The heights of the candidate arcs, as fractions of the distance between their ends.
const ARC_HEIGHTS: [f64; 7] = [0.05, 0.09, 0.13, 0.17, 0.22, 0.28, 0.36];
const ARC_SEGMENTS: u32 = 16;
/// Half the distance between the two lanes of a link, at scale 1.
const LANE_OFFSET_PX: f64 = 3.6;
/// The space between a node and the ends of its links, at scale 1.
const END_GAP_PX: f64 = 4.0;
/// With more nodes, links are straight: they are dots, and there would be thousands of routes.
const MAX_ROUTED_NODES: usize = 24;

/// A path between two nodes' centres.
struct Route {
    path: Polyline,
    /// The distance that it keeps from all other nodes, in pixels.
    margin: f64,
}

/// The routes computed so far, from the lower id to the higher. Clones of a layout share it, so code that moves a node must
/// replace it. It does not affect equality.
#[derive(Clone, Default)]
pub struct RouteCache {
    routes: Rc<RefCell<Routes>>,
    is_straight: bool,
}

impl RouteCache {
    /// Makes all links straight, for nodes that are moving.
    pub fn straight() -> RouteCache {
        RouteCache { is_straight: true, ..RouteCache::default() }
    }
}

type Routes = FxHashMap<(NodeId, NodeId), Rc<Route>>;

impl PartialEq for RouteCache {
    fn eq(&self, _: &RouteCache) -> bool {
        true
    }
}

impl std::fmt::Debug for RouteCache {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("RouteCache")
    }
}

impl Layout {
    /// Returns the path between two nodes' centres, or `None` if either is not on the stage.
    pub fn axis(&self, from: NodeId, to: NodeId) -> Option<Polyline> {
        let route = self.route(from, to)?;
        Some(if from <= to { route.path.clone() } else { route.path.reversed() })
    }

    /// Returns the centre line of a link, between the nodes' edges.
    pub fn link_path(&self, from: NodeId, to: NodeId) -> Option<Polyline> {
        let axis = self.axis(from, to)?;
        let (start, end) = (self.clearance(from, to)?, self.clearance(to, from)?);
        let length = axis.length();
        let shrink = (length * 0.9 / (start + end).max(1.0)).min(1.0);
        Some(axis.slice(start * shrink, length - end * shrink))
    }

    /// Returns the lane for messages from `from` to `to`, on the right of the centre line.
    pub fn lane(&self, from: NodeId, to: NodeId) -> Option<Polyline> {
        let offset = (LANE_OFFSET_PX * self.scale.max(0.7)).min(self.route(from, to)?.margin * 0.75);
        Some(self.link_path(from, to)?.shifted(offset))
    }

    /// Returns the segments of several links' centre lines, as obstacles for menus.
    pub fn link_segments(&self, links: impl Iterator<Item = (NodeId, NodeId)>) -> Vec<Segment> {
        let mut segments = Vec::new();
        links.filter_map(|(a, b)| self.link_path(a, b)).for_each(|path| segments.extend(path.segments()));
        segments
    }

    /// Returns the distance along a path at which it first meets a wall.
    pub fn distance_to_wall(&self, path: &Polyline) -> Option<f64> {
        self.walls.iter().filter_map(|wall| path.first_crossing(&[wall.line])).min_by(f64::total_cmp)
    }

    /// Returns the direction in which the link to `to` leaves `from`.
    fn departure(&self, from: NodeId, to: NodeId) -> Option<Point> {
        let route = self.route(from, to)?;
        let points = route.path.points();
        let (start, next) = if from <= to { (0, 1) } else { (points.len() - 1, points.len() - 2) };
        Some(points[start].to(points[next]).unit())
    }

    /// Returns the distance from a node's centre at which its lanes to `to` begin.
    fn clearance(&self, from: NodeId, to: NodeId) -> Option<f64> {
        let (placement, direction) = (self.placement(from)?, self.departure(from, to)?);
        let across = placement.half_size.x / direction.x.abs().max(1e-6);
        let down = placement.half_size.y / direction.y.abs().max(1e-6);
        let edge = if placement.is_round() { placement.half_size.x } else { across.min(down) };
        // An enclosure may be closer than the usual gap, and both lanes must begin within it.
        Some(edge + if placement.is_enclosed { -LANE_OFFSET_PX } else { END_GAP_PX * self.scale })
    }

    fn route(&self, one: NodeId, other: NodeId) -> Option<Rc<Route>> {
        let (a, b) = (one.min(other), one.max(other));
        if let Some(route) = self.routes.routes.borrow().get(&(a, b)) {
            return Some(route.clone());
        }
        let is_routed =
            !self.routes.is_straight && (self.placements.len() <= MAX_ROUTED_NODES || self.pattern == Pattern::Service);
        let others = self.placements.iter().filter(|other| is_routed && other.id != a && other.id != b).collect();
        let is_divided = self.are_divided(a, b);
        let walls = if is_divided || self.routes.is_straight { &[][..] } else { &self.walls };
        let router =
            Router { layout: self, from: self.placement(a)?, to: self.placement(b)?, others, walls, is_divided };
        let route = Rc::new(router.route());
        self.routes.routes.borrow_mut().insert((a, b), route.clone());
        Some(route)
    }
}

impl NodePlacement {
    pub fn is_round(&self) -> bool {
        self.card.is_none() && self.kind == NodeKind::Server
    }

    /// Whether a segment comes within `margin` pixels of the node.
    pub fn blocks(&self, segment: &Segment, margin: f64) -> bool {
        let (Segment { a, b }, area) = (segment, self.area().grown(margin));
        let is_near = a.x.max(b.x) > area.x
            && a.x.min(b.x) < area.x + area.w
            && a.y.max(b.y) > area.y
            && a.y.min(b.y) < area.y + area.h;
        is_near
            && if self.is_round() {
                segment.distance(self.at) < area.w / 2.0
            } else {
                area.length_within(segment) > 0.0
            }
    }
}

#[derive(Clone, Copy)]
enum Obstacle<'a> {
    Node(&'a NodePlacement),
    Panel(Area),
    Wall(Wall),
}

impl Obstacle<'_> {
    fn blocks(self, segment: &Segment, margin: f64) -> bool {
        match self {
            Obstacle::Node(node) => node.blocks(segment, margin),
            Obstacle::Panel(area) => area.grown(margin).length_within(segment) > 0.0,
            Obstacle::Wall(Wall { line, radius }) => {
                let is_near =
                    |one: &Segment, other: &Segment| one.distance(other.a).min(one.distance(other.b)) < radius + margin;
                line.crossing(segment).is_some() || is_near(&line, segment) || is_near(segment, &line)
            }
        }
    }

    /// Returns the points at which a path may turn around it.
    fn corners(self, margin: f64) -> [Point; 4] {
        match self {
            Obstacle::Node(node) => node.area().grown(margin).corners(),
            Obstacle::Panel(area) => area.grown(margin).corners(),
            Obstacle::Wall(Wall { line, radius }) => {
                let along = line.direction().times(radius + margin);
                let (start, end) = (line.a.plus(along, -1.0), line.b.plus(along, 1.0));
                [(start, -1.0), (start, 1.0), (end, -1.0), (end, 1.0)].map(|(at, sign)| at.plus(along.right(), sign))
            }
        }
    }
}

struct Router<'a> {
    layout: &'a Layout,
    from: &'a NodePlacement,
    to: &'a NodePlacement,
    others: Vec<&'a NodePlacement>,
    /// The walls to avoid.
    walls: &'a [Wall],
    /// Whether the link is cut by a wall, which it must not seem to pass around.
    is_divided: bool,
}

impl Router<'_> {
    /// If no way is clear, as when the user drags one node onto another, it passes behind nodes rather than through walls.
    fn route(&self) -> Route {
        let straight = Polyline::new(self.from.at, [], self.to.at);
        let margins = MARGINS.map(|margin| margin * self.layout.scale);
        let meets_its_wall = |path: &Polyline| !self.is_divided || self.layout.distance_to_wall(path).is_some();
        let is_clear = |path: &Polyline| self.blocker(path, margins[2]).is_none() && meets_its_wall(path);
        if let Some(path) = self.curve_to_row().filter(is_clear) {
            return Route { path, margin: margins[1] };
        }

        let simple = |margin: f64| {
            let mut candidates = [straight.clone()].into_iter().chain(self.along_row()).chain(self.arcs());
            Some(Route {
                path: candidates.find(|path| self.blocker(path, margin).is_none() && meets_its_wall(path))?,
                margin,
            })
        };
        let detour = |margin: f64| Some(Route { path: self.detour(margin).filter(meets_its_wall)?, margin });
        let found = margins.into_iter().find_map(simple).or_else(|| margins[1..].iter().copied().find_map(detour));
        let behind_nodes = || (!self.others.is_empty()).then(|| Router { others: Vec::new(), ..*self }.route());
        found.or_else(behind_nodes).unwrap_or(Route { path: straight, margin: margins[0] })
    }

    /// Returns the first obstacle that a path comes too close to.
    fn blocker(&self, path: &Polyline, margin: f64) -> Option<Obstacle<'_>> {
        let nodes = self.others.iter().map(|node| Obstacle::Node(node));
        let panels =
            self.layout.panels.iter().filter(|_| !self.others.is_empty()).map(|(_, area)| Obstacle::Panel(*area));
        let obstacles = nodes.chain(panels).chain(self.walls.iter().copied().map(Obstacle::Wall));
        path.segments().find_map(|segment| obstacles.clone().find(|obstacle| obstacle.blocks(&segment, margin)))
    }

    /// Whether a route may pass through a point: it must stay in the field unless one of its ends is outside.
    fn is_allowed(&self, at: Point) -> bool {
        let is_visible = |at: Point| self.layout.field.distance(at) == 0.0;
        is_visible(at) || !is_visible(self.from.at) || !is_visible(self.to.at)
    }

    /// Returns arcs of increasing height, each first towards the layout's centre and then away from it.
    fn arcs(&self) -> impl Iterator<Item = Polyline> {
        let chord = Segment { a: self.from.at, b: self.to.at };
        let (right, to_centre) = (chord.direction().right(), chord.a.to(self.layout.centre));
        let inward = (right.x * to_centre.x + right.y * to_centre.y).signum() * chord.length();
        let arc = move |height: f64| {
            let via = (1..ARC_SEGMENTS).map(|step| {
                let along = f64::from(step) / f64::from(ARC_SEGMENTS);
                chord.point_at(along).plus(right, 4.0 * along * (1.0 - along) * height)
            });
            Polyline::new(chord.a, via, chord.b)
        };
        let arcs = ARC_HEIGHTS.into_iter().flat_map(move |height| [height * inward, -height * inward]).map(arc);
        arcs.filter(|arc| arc.points().iter().all(|at| self.is_allowed(*at)))
    }

    /// Returns an S-curve between the facing sides, if exactly one end is an instance's row and the other is beside it.
    fn curve_to_row(&self) -> Option<Polyline> {
        let Router { from, to, .. } = *self;
        let direction = point((to.at.x - from.at.x).signum(), 0.0);
        let lead = (END_GAP_PX + 1.0) * self.layout.scale;
        let start = from.at.plus(direction, from.half_size.x + lead);
        let way = start.to(to.at.plus(direction, -to.half_size.x - lead));

        // A cubic Bézier curve whose control points are halfway across.
        let via = (0..=ARC_SEGMENTS).map(|step| {
            let t = f64::from(step) / f64::from(ARC_SEGMENTS);
            point(start.x + way.x * (1.5 * t * (1.0 - t) + t * t * t), start.y + way.y * t * t * (3.0 - 2.0 * t))
        });
        (from.is_row() != to.is_row() && way.dot(direction) > lead).then(|| Polyline::new(from.at, via, to.at))
    }

    /// Returns the path through the gap above a row of instances, if exactly one end is an instance and others of its row
    /// lie between the ends.
    fn along_row(&self) -> Option<Polyline> {
        let is_instance = |placement: &NodePlacement| placement.kind == NodeKind::Instance && placement.card.is_none();
        let (outside, instance) = match (is_instance(self.from), is_instance(self.to)) {
            (false, true) => (self.from, self.to),
            (true, false) => (self.to, self.from),
            _ => return None,
        };
        let (side, half) = ((outside.at.x - instance.at.x).signum(), instance.half_size);
        let row = self.others.iter().filter(|other| is_instance(other) && (other.at.y - instance.at.y).abs() < 0.5);
        let reach = row.map(|other| (other.at.x - instance.at.x) * side).fold(0.0, f64::max);
        let y = instance.at.y - half.y * 1.5;
        let via =
            [point(instance.at.x + side * (reach + half.x * 2.0), y), point(instance.at.x + side * half.x * 0.4, y)];
        let path = Polyline::new(outside.at, via, instance.at);
        (reach > 0.0).then(|| if is_instance(self.to) { path } else { path.reversed() })
    }

    /// Returns the shortest path around all obstacles. It considers only those that earlier attempts ran into.
    fn detour(&self, margin: f64) -> Option<Polyline> {
        let mut obstacles = Vec::new();
        loop {
            let path = self.shortest_path(&obstacles, margin)?;
            match self.blocker(&path, margin) {
                Some(blocker) => obstacles.push(blocker),
                None => return Some(path),
            }
        }
    }

    /// Runs Dijkstra's algorithm on the visibility graph of the obstacles' corners.
    fn shortest_path(&self, obstacles: &[Obstacle], margin: f64) -> Option<Polyline> {
        let corners = obstacles.iter().flat_map(|obstacle| obstacle.corners(margin * 1.05));
        // Searches from `to` (index 0) to `from` (index 1), so that the predecessors are in the path's order.
        let points: Vec<Point> =
            [self.to.at, self.from.at].into_iter().chain(corners.filter(|at| self.is_allowed(*at))).collect();
        let (mut distances, mut previous) = (vec![f64::MAX; points.len()], vec![0; points.len()]);
        let mut open: Vec<usize> = (1..points.len()).collect();
        let mut current = 0;
        distances[0] = 0.0;
        while current != 1 {
            for &next in &open {
                let edge = Segment { a: points[next], b: points[current] };
                let distance = distances[current] + edge.length();
                if distance < distances[next] && !obstacles.iter().any(|obstacle| obstacle.blocks(&edge, margin)) {
                    (distances[next], previous[next]) = (distance, current);
                }
            }
            let nearest = (0..open.len()).min_by(|&i, &j| distances[open[i]].total_cmp(&distances[open[j]]))?;
            current = Some(open.swap_remove(nearest)).filter(|&index| distances[index] < f64::MAX)?;
        }
        let via =
            std::iter::successors(Some(previous[1]), |&index| Some(previous[index])).take_while(|&index| index != 0);
        Some(Polyline::new(self.from.at, via.map(|index| points[index]), self.to.at))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::placement::arrangement::Arrangement;
    use crate::placement::layout::tests::layout_of;

    #[test]
    fn a_link_bends_only_around_a_node_that_is_dragged_into_its_way() {
        let layout = layout_of(&worker_api::frame::Frame::cluster(3, 0));
        let (a, b) = (NodeId(1), NodeId(2));
        let straight = layout.axis(a, b).unwrap();
        assert_eq!(straight.points().len(), 2);
        let mut arrangement = Arrangement::default();
        arrangement.move_node(NodeId(0), straight.point_at(0.5), (1440.0, 660.0));
        let layout = layout.arranged(&arrangement);
        assert!(layout.lane(b, a).unwrap().distance(layout.placements[0].at) > layout.placements[0].half_size.y);
    }
}
