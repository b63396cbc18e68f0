//! Hit testing, and the positions of a link's buttons.

use describe::NodeId;

use super::geometry::Point;
use super::layout::Layout;
use super::polyline::Polyline;

/// The node, link or zone label under a pointer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hit {
    Node(NodeId),
    Link(NodeId, NodeId),
    Zone(u8),
}

/// How close to a link a pointer must be to hit it.
pub const MOUSE_TOLERANCE_PX: f64 = 9.0;
pub const TOUCH_TOLERANCE_PX: f64 = 18.0;
const NODE_TOLERANCE_PX: f64 = 3.0;
/// The position of the scissors along a link. It is off centre because a ring's diameters cross in the middle.
const SCISSORS_FRACTION: f64 = 0.345;
/// The minimum distance between the scissors and a message.
const SCISSORS_CLEARANCE_PX: f64 = 28.0;
/// The distance from the start of a lane at which the scissors no longer cover its port.
pub const PORT_CLEARANCE_PX: f64 = 33.0;
/// The radius of a link's handle, the button that selects it.
pub const HANDLE_RADIUS_PX: f64 = 13.0;

impl Layout {
    /// Returns the default position of a link's scissors button.
    pub fn scissors(&self, a: NodeId, b: NodeId) -> Option<Point> {
        let path = self.link_path(a, b)?;
        Some(path.point_at((PORT_CLEARANCE_PX / path.length().max(1.0)).clamp(SCISSORS_FRACTION, 0.5)))
    }

    /// Returns a position for the scissors that avoids `taken`, or the default if there is none.
    pub fn scissors_avoiding(&self, a: NodeId, b: NodeId, taken: &[Point]) -> Option<Point> {
        let (axis, usual) = (self.link_path(a, b)?, self.scissors(a, b)?);
        let is_free = |at: &Point| taken.iter().all(|other| other.distance(*at) > SCISSORS_CLEARANCE_PX);
        let others = [0.42, 0.5, 0.58, 1.0 - SCISSORS_FRACTION, 0.8].map(|fraction| axis.point_at(fraction));
        std::iter::once(usual).chain(others).find(is_free).or(Some(usual))
    }

    /// Returns the point on a link that is furthest from other links and nodes, and so easiest to tap.
    pub fn clearest_point(&self, a: NodeId, b: NodeId, links: impl Iterator<Item = (NodeId, NodeId)>) -> Option<Point> {
        let axis = self.link_path(a, b)?;
        let others: Vec<Polyline> =
            links.filter(|pair| *pair != (a, b)).filter_map(|(c, d)| self.link_path(c, d)).collect();
        let clearance = |at: &Point| {
            let nodes = self.placements.iter().map(|placement| placement.area().distance(*at));
            others.iter().map(|other| other.distance(*at)).chain(nodes).fold(f64::MAX, f64::min)
        };
        let candidates = (5..=15).map(|fraction| axis.point_at(f64::from(fraction) / 20.0));
        candidates.max_by(|p, q| clearance(p).total_cmp(&clearance(q)))
    }

    /// Returns the default position of a link's handle, opposite its scissors.
    pub fn handle(&self, a: NodeId, b: NodeId) -> Option<Point> {
        Some(self.link_path(a, b)?.point_at(1.0 - SCISSORS_FRACTION))
    }

    /// Returns a handle position for each link, avoiding nodes and earlier handles.
    pub fn handles(&self, links: impl Iterator<Item = (NodeId, NodeId)>) -> Vec<Option<Point>> {
        let mut taken: Vec<Point> = Vec::new();
        let handle = |(a, b)| {
            let best = self.best_handle(a, b, &[0.42, 0.58, 0.73, 0.5, 1.0 - SCISSORS_FRACTION], &taken)?;
            taken.push(best);
            Some(best)
        };
        links.map(handle).collect()
    }

    /// Returns `usual`, or another position if a paused message or the displaced scissors would cover it.
    pub fn handle_avoiding(
        &self,
        a: NodeId,
        b: NodeId,
        usual: Point,
        messages: &[Point],
        handles: &[Point],
    ) -> Option<Point> {
        if messages.is_empty() {
            return Some(usual);
        }
        let mut taken = messages.to_vec();
        taken.extend(self.scissors_avoiding(a, b, messages));
        if taken.iter().all(|other| other.distance(usual) >= 2.0 * HANDLE_RADIUS_PX) {
            return Some(usual);
        }
        taken.extend(handles.iter().filter(|handle| **handle != usual));
        self.best_handle(
            a,
            b,
            &[
                0.06,
                0.94,
                0.16,
                0.84,
                0.27,
                SCISSORS_FRACTION,
                0.42,
                0.46,
                0.73,
                0.5,
                0.54,
                0.58,
                1.0 - SCISSORS_FRACTION,
            ],
            &taken,
        )
    }

    /// Returns the point at one of `fractions` of a link with the most space for a handle. Later ones win ties.
    fn best_handle(&self, a: NodeId, b: NodeId, fractions: &[f64], taken: &[Point]) -> Option<Point> {
        let axis = self.link_path(a, b)?;
        let clearance = |at: &Point| {
            let others = taken.iter().map(|other| other.distance(*at));
            let nodes = self.placements.iter().map(|placement| placement.area().distance(*at) + HANDLE_RADIUS_PX);
            others.chain(nodes).fold(2.0 * HANDLE_RADIUS_PX, f64::min)
        };
        fractions.iter().map(|fraction| axis.point_at(*fraction)).max_by(|p, q| clearance(p).total_cmp(&clearance(q)))
    }

    pub fn node_at(&self, at: Point) -> Option<NodeId> {
        let distances = self.placements.iter().map(|placement| (placement.area().distance(at), placement.id));
        let (distance, id) = distances.min_by(|one, other| one.0.total_cmp(&other.0))?;
        (distance <= NODE_TOLERANCE_PX).then_some(id)
    }

    /// Returns the zone whose label is at a point.
    pub fn zone_at(&self, at: Point) -> Option<u8> {
        let tolerance = if self.is_compact { 8.0 } else { 2.0 };
        self.regions.iter().find(|region| region.label.distance(at) <= tolerance).map(|region| region.zone)
    }

    /// Returns the node at a point, or else the nearest link within `tolerance` pixels.
    pub fn hit_test(&self, at: Point, tolerance: f64, links: impl Iterator<Item = (NodeId, NodeId)>) -> Option<Hit> {
        if let Some(id) = self.node_at(at) {
            return Some(Hit::Node(id));
        }
        let distances = links.filter_map(|(a, b)| {
            let distance = self.link_path(a, b)?.distance(at);
            (distance <= tolerance).then_some((distance, a, b))
        });
        let nearest = distances.min_by(|p, q| p.0.total_cmp(&q.0))?;
        Some(Hit::Link(nearest.1, nearest.2))
    }
}

#[cfg(test)]
mod tests {
    use worker_api::frame::Frame;

    use super::*;
    use crate::placement::geometry::point;
    use crate::placement::layout::{Roster, Screen};

    fn layout(servers: u16, clients: u16, (width, height): (f64, f64)) -> Layout {
        Layout::for_roster(Screen::Desktop, &Roster::of(&Frame::cluster(servers, clients)), width, height)
    }

    #[test]
    fn nodes_are_hit_before_links() {
        let layout = layout(3, 0, (1440.0, 660.0));
        let (a, b) = (NodeId(0), NodeId(1));
        let links = || [(a, b), (a, NodeId(2))].into_iter();
        assert_eq!(layout.hit_test(layout.placements[0].at, MOUSE_TOLERANCE_PX, links()), Some(Hit::Node(a)));
        assert_eq!(layout.hit_test(layout.scissors(a, b).unwrap(), MOUSE_TOLERANCE_PX, links()), Some(Hit::Link(a, b)));
        assert_eq!(layout.hit_test(point(2.0, 2.0), TOUCH_TOLERANCE_PX, links()), None);
    }

    #[test]
    fn handles_scissors_and_ports_do_not_overlap() {
        for (width, height) in [(1440.0, 660.0), (390.0, 470.0)] {
            for servers in 2..=5 {
                let layout = layout(servers, 1, (width, height));
                let links: Vec<(NodeId, NodeId)> =
                    (0..servers).flat_map(|a| (a + 1..servers).map(move |b| (NodeId(a), NodeId(b)))).collect();
                let handles: Vec<Point> = layout.handles(links.iter().copied()).into_iter().flatten().collect();
                for (i, handle) in handles.iter().enumerate() {
                    let others = handles[i + 1..].iter().map(|other| other.distance(*handle));
                    assert!(others.fold(f64::MAX, f64::min) >= 24.0, "{servers} at {width}x{height}: {handles:?}");
                }
                for &(a, b) in &links {
                    let (scissors, lane) = (layout.scissors(a, b).unwrap(), layout.lane(a, b).unwrap());
                    let ports = lane.length() >= 2.0 * PORT_CLEARANCE_PX;
                    assert!(
                        !ports || scissors.distance(lane.point_at(0.0)) > PORT_CLEARANCE_PX - 0.5,
                        "{servers} at {width}x{height}"
                    );
                }
            }
        }
    }

    #[test]
    fn a_handle_avoids_two_paused_messages() {
        for servers in [3, 5] {
            let layout = layout(servers, 2, (1440.0, 660.0));
            let (a, b) = (NodeId(1), NodeId(2));
            let usual = layout.handle(a, b).unwrap();
            assert_eq!(layout.handle_avoiding(a, b, usual, &[], &[usual]), Some(usual));
            let along = |from, to, step: u32| layout.lane(from, to).unwrap().point_at(f64::from(step) / 50.0);
            for (there, back) in (0..=50).flat_map(|there| (0..=50).map(move |back| (there, back))) {
                let messages = [along(a, b, there), along(b, a, back)];
                let handle = layout.handle_avoiding(a, b, usual, &messages, &[usual]).unwrap();
                // A message's button extends 17 px from its centre at the corners, and the scissors 15 px.
                for other in messages.into_iter().chain(layout.scissors_avoiding(a, b, &messages)) {
                    assert!(other.distance(handle) > 17.0, "{servers} servers, {there} and {back}");
                }
            }
        }
    }

    #[test]
    fn lanes_of_a_link_lie_side_by_side() {
        let layout = layout(5, 1, (1440.0, 660.0));
        let there = layout.lane(NodeId(0), NodeId(1)).unwrap();
        let back = layout.lane(NodeId(1), NodeId(0)).unwrap();
        assert!((there.point_at(0.0).distance(back.point_at(1.0)) - 7.2 * layout.scale).abs() < 0.1);
        assert!(layout.lane(NodeId(0), NodeId(9)).is_none());
    }
}
