//! Convex parts of the stage, and the lines that bound them.

use itertools::Itertools;

use super::geometry::{Area, Point, Segment};

/// The points whose projection on the unit vector `normal` is at most `offset`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct HalfPlane {
    pub normal: Point,
    pub offset: f64,
}

impl HalfPlane {
    pub fn left_of(line: Segment) -> HalfPlane {
        let normal = line.direction().right();
        HalfPlane { normal, offset: normal.dot(line.a) }
    }

    pub fn opposite(self) -> HalfPlane {
        HalfPlane { normal: self.normal.times(-1.0), offset: -self.offset }
    }

    pub fn inset(self, by: f64) -> HalfPlane {
        HalfPlane { offset: self.offset - by, ..self }
    }

    /// Returns how far a point is outside; negative if it is inside.
    pub fn excess(self, at: Point) -> f64 {
        self.normal.dot(at) - self.offset
    }

    /// Returns the point at which the boundary crosses the edge from `a` to `b`, if it does.
    fn crossing(self, a: Point, b: Point) -> Option<Point> {
        let (start, end) = (self.excess(a), self.excess(b));
        ((start > 0.0) != (end > 0.0)).then(|| Segment { a, b }.point_at(start / (start - end)))
    }
}

/// A convex polygon, clockwise.
#[derive(Clone, Debug, PartialEq)]
pub struct Cell {
    pub corners: Vec<Point>,
}

impl Cell {
    pub fn of(area: Area) -> Cell {
        Cell { corners: area.corners().to_vec() }
    }

    pub fn edges(&self) -> impl Iterator<Item = Segment> {
        self.corners.iter().circular_tuple_windows().map(|(&a, &b)| Segment { a, b })
    }

    /// Returns the half-planes whose intersection is the cell.
    pub fn limits(&self) -> impl Iterator<Item = HalfPlane> {
        self.edges().filter(|edge| edge.length() > 1e-6).map(|edge| HalfPlane::left_of(edge).opposite())
    }

    pub fn contains(&self, at: Point) -> bool {
        !self.corners.is_empty() && self.limits().all(|limit| limit.excess(at) <= 0.0)
    }

    /// Returns the part within `plane`, which may have no corners.
    pub fn clipped(&self, plane: HalfPlane) -> Cell {
        let kept = |Segment { a, b }| [Some(a).filter(|a| plane.excess(*a) <= 0.0), plane.crossing(a, b)];
        Cell { corners: self.edges().flat_map(kept).flatten().collect() }
    }

    /// Returns the boundary of `plane` within the cell, directed so that the plane is on its left.
    pub fn chord(&self, plane: HalfPlane) -> Option<Segment> {
        let (a, b) = self.edges().filter_map(|edge| plane.crossing(edge.a, edge.b)).collect_tuple()?;
        Some(if a.to(b).right().dot(plane.normal) > 0.0 { Segment { a, b } } else { Segment { a: b, b: a } })
    }

    /// Returns the smallest and the greatest projection on a direction.
    pub fn extent(&self, direction: Point) -> (f64, f64) {
        self.corners.iter().map(|corner| corner.dot(direction)).minmax().into_option().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::placement::geometry::point;

    #[test]
    fn a_line_divides_a_cell_along_its_chord() {
        let cell = Cell::of(Area { x: 0.0, y: 0.0, w: 100.0, h: 50.0 });
        let plane = HalfPlane::left_of(Segment { a: point(25.0, 30.0), b: point(25.0, 20.0) });
        assert_eq!(cell.chord(plane), Some(Segment { a: point(25.0, 50.0), b: point(25.0, 0.0) }));
        assert_eq!(cell.clipped(plane).extent(point(1.0, 0.0)), (0.0, 25.0));
        assert!(cell.clipped(plane.opposite()).contains(point(60.0, 10.0)));
        assert!(!cell.clipped(plane.inset(40.0)).contains(point(10.0, 10.0)));
    }
}
