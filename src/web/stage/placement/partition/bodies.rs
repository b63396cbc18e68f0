//! Moves rectangles as little as possible until they are within a cell and clear of each other.

use itertools::{Itertools, iproduct};

use crate::placement::cell::{Cell, HalfPlane};
use crate::placement::geometry::{Area, Point, point};

const MAX_ROUNDS: usize = 80;
/// An overlap of margins up to this depth counts as none.
const TOLERANCE_PX: f64 = 0.3;
/// The number of intervals, in each direction, of the grid on which a free place is sought.
const GRID_STEPS: u32 = 18;

/// A node, the nodes of a zone, or a label.
#[derive(Clone, Copy, Debug)]
pub struct Body {
    pub area: Area,
    /// The space that it wants between itself and others. Of two bodies, the smaller one counts.
    pub gap: Point,
}

impl Body {
    /// Returns how far two bodies must part in either direction, or `None` if they are clear of each other.
    fn collision(&self, other: &Body) -> Option<Point> {
        let apart = self.area.centre().to(other.area.centre());
        let across = (self.area.w + other.area.w) / 2.0 + self.gap.x.min(other.gap.x) - apart.x.abs();
        let down = (self.area.h + other.area.h) / 2.0 + self.gap.y.min(other.gap.y) - apart.y.abs();
        (across > TOLERANCE_PX && down > TOLERANCE_PX).then_some(point(across, down))
    }

    pub fn is_clear_of(&self, others: &[Body]) -> bool {
        others.iter().all(|other| self.collision(other).is_none())
    }

    /// Returns the positions of its centre at which it is within `room`.
    fn range(&self, room: &Cell) -> Option<Cell> {
        let inset = |range: Cell, limit: HalfPlane| range.clipped(limit.inset(self.area.reach(limit.normal) - 0.005));
        Some(room.limits().fold(room.clone(), inset)).filter(|range| !range.corners.is_empty())
    }

    fn at(self, centre: Point) -> Body {
        Body { area: self.area.moved(self.area.centre().to(centre)), ..self }
    }

    /// Returns the body at the nearest place in `room` that `others` leave free, or else where it overlaps them least.
    /// Returns `None` if the room is too small for it.
    pub fn at_free_place(self, room: &Cell, others: &[Body]) -> Option<Body> {
        let range = self.range(room)?;
        let wish = self.area.centre();
        let steps = |direction: Point| {
            let (from, to) = range.extent(direction);
            let even = (0..=GRID_STEPS).map(move |step| from + (to - from) * f64::from(step) / f64::from(GRID_STEPS));
            even.chain([wish.dot(direction)])
        };
        let grid = iproduct!(steps(point(1.0, 0.0)), steps(point(0.0, 1.0)));

        let with_cost = |body: Body| {
            let depths = others.iter().filter_map(|other| body.collision(other));
            let overlap: f64 = depths.map(|depth| 10.0 + depth.x.min(depth.y)).sum();
            (body.area.centre().distance(wish) + 30.0 * overlap, body)
        };
        let candidates = grid.map(|(x, y)| with_cost(self.at(nearest(&range, point(x, y)))));
        candidates.min_by(|one, other| one.0.total_cmp(&other.0)).map(|(_, body)| body)
    }
}

fn nearest(range: &Cell, to: Point) -> Point {
    if range.contains(to) {
        return to;
    }
    let on_edges = range.edges().map(|edge| edge.nearest(to));
    on_edges.min_by(|one, other| one.distance(to).total_cmp(&other.distance(to))).unwrap_or(to)
}

/// Pushes the bodies into `room` and apart. Returns `None` if they do not come to rest.
pub fn settle(bodies: &mut [Body], room: &Cell) -> Option<()> {
    let ranges: Vec<Cell> = bodies.iter().map(|body| body.range(room)).collect::<Option<_>>()?;
    for round in 0..MAX_ROUNDS {
        for (body, range) in bodies.iter_mut().zip(&ranges) {
            *body = body.at(nearest(range, body.area.centre()));
        }

        let mut is_at_rest = true;
        for (one, other) in (0..bodies.len()).tuple_combinations() {
            let Some(depth) = bodies[one].collision(&bodies[other]) else { continue };
            let apart = bodies[one].area.centre().to(bodies[other].area.centre());
            // Bodies that are still wedged halfway through try the other direction once.
            let is_sideways = (depth.x < depth.y) != (round == MAX_ROUNDS / 2);
            let push =
                if is_sideways { point(depth.x.copysign(apart.x), 0.0) } else { point(0.0, depth.y.copysign(apart.y)) };
            bodies[one].area = bodies[one].area.moved(push.times(-0.55));
            bodies[other].area = bodies[other].area.moved(push.times(0.55));
            is_at_rest = false;
        }
        if is_at_rest {
            return Some(());
        }
    }
    None
}
