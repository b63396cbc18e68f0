//! Paths of straight segments.

use super::geometry::{Point, Segment};

/// A path through at least two points.
#[derive(Clone, Debug, PartialEq)]
pub struct Polyline(Vec<Point>);

impl Polyline {
    pub fn new(start: Point, via: impl IntoIterator<Item = Point>, end: Point) -> Polyline {
        Polyline([start].into_iter().chain(via).chain([end]).collect())
    }

    pub fn points(&self) -> &[Point] {
        &self.0
    }

    pub fn segments(&self) -> impl Iterator<Item = Segment> {
        self.0.windows(2).map(|ends| Segment { a: ends[0], b: ends[1] })
    }

    pub fn length(&self) -> f64 {
        self.segments().map(|segment| segment.length()).sum()
    }

    /// Returns the distance from a point to the nearest point of the path.
    pub fn distance(&self, from: Point) -> f64 {
        self.segments().map(|segment| segment.distance(from)).fold(f64::MAX, f64::min)
    }

    /// Returns the point and direction `distance` pixels along the path. Beyond either end, the path continues straight.
    pub fn locate(&self, mut distance: f64) -> (Point, Point) {
        let mut index = 0;
        loop {
            let segment = Segment { a: self.0[index], b: self.0[index + 1] };
            if distance <= segment.length() || index + 2 == self.0.len() {
                return (segment.a.plus(segment.direction(), distance), segment.direction());
            }
            distance -= segment.length();
            index += 1;
        }
    }

    /// Returns the distance along the path at which it first crosses one of `others`.
    pub fn first_crossing(&self, others: &[Segment]) -> Option<f64> {
        let mut start = 0.0;
        self.segments().find_map(|segment| {
            let fraction = others.iter().filter_map(|other| segment.crossing(other)).min_by(f64::total_cmp);
            start += segment.length();
            fraction.map(|fraction| start - (1.0 - fraction) * segment.length())
        })
    }

    /// Returns the point at a fraction of the length.
    pub fn point_at(&self, fraction: f64) -> Point {
        self.locate(fraction * self.length()).0
    }

    /// Returns the part between two distances from the start.
    pub fn slice(&self, from: f64, to: f64) -> Polyline {
        let mut distance = 0.0;
        let via = self.segments().filter_map(|segment| {
            distance += segment.length();
            (from < distance && distance < to).then_some(segment.b)
        });
        Polyline::new(self.locate(from).0, via, self.locate(to).0)
    }

    pub fn reversed(&self) -> Polyline {
        Polyline(self.0.iter().rev().copied().collect())
    }

    /// Moves every point `by` pixels to the right of the direction of travel.
    pub fn shifted(&self, by: f64) -> Polyline {
        let last = self.0.len() - 1;
        let shift = |(index, at): (usize, &Point)| {
            let before = self.0[index.saturating_sub(1)].to(self.0[index.max(1)]).unit();
            let after = self.0[index.min(last - 1)].to(self.0[(index + 1).min(last)]).unit();
            at.plus(before.plus(after, 1.0).unit().right(), by)
        };
        Polyline(self.0.iter().enumerate().map(shift).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::placement::geometry::point;

    #[test]
    fn distances_follow_the_corners() {
        let path = Polyline::new(point(0.0, 0.0), [point(10.0, 0.0)], point(10.0, 10.0));
        assert_eq!(path.locate(15.0), (point(10.0, 5.0), point(0.0, 1.0)));
        assert_eq!(path.slice(5.0, 15.0).points(), [point(5.0, 0.0), point(10.0, 0.0), point(10.0, 5.0)]);
        assert_eq!(path.shifted(2.0).points()[2], point(8.0, 10.0));
        assert_eq!(path.reversed().point_at(0.25), point(10.0, 5.0));
    }
}
