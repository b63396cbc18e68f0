//! 2D geometry in screen coordinates, where y grows downwards.

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Point {
    pub x: f64,
    pub y: f64,
}

pub const fn point(x: f64, y: f64) -> Point {
    Point { x, y }
}

impl Point {
    /// Returns the vector from this point to `other`.
    pub fn to(self, other: Point) -> Point {
        point(other.x - self.x, other.y - self.y)
    }

    /// Returns this point moved by `direction` times `by`.
    pub fn plus(self, direction: Point, by: f64) -> Point {
        point(self.x + direction.x * by, self.y + direction.y * by)
    }

    pub fn times(self, factor: f64) -> Point {
        point(self.x * factor, self.y * factor)
    }

    pub fn dot(self, other: Point) -> f64 {
        self.x * other.x + self.y * other.y
    }

    /// Avoids `hypot`, whose overflow protection is slow and unnecessary for pixel values.
    pub fn length(self) -> f64 {
        (self.x * self.x + self.y * self.y).sqrt()
    }

    /// Returns the unit vector, or (1, 0) for a zero vector.
    pub fn unit(self) -> Point {
        let length = self.length();
        if length < 1e-9 { point(1.0, 0.0) } else { point(self.x / length, self.y / length) }
    }

    /// Returns the perpendicular vector to the right of this direction.
    pub fn right(self) -> Point {
        point(-self.y, self.x)
    }

    pub fn distance(self, other: Point) -> f64 {
        self.to(other).length()
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Segment {
    pub a: Point,
    pub b: Point,
}

impl Segment {
    pub fn point_at(&self, fraction: f64) -> Point {
        self.a.plus(self.a.to(self.b), fraction)
    }

    pub fn direction(&self) -> Point {
        self.a.to(self.b).unit()
    }

    pub fn length(&self) -> f64 {
        self.a.distance(self.b)
    }

    pub fn map(&self, convert: impl Fn(Point) -> Point) -> Segment {
        Segment { a: convert(self.a), b: convert(self.b) }
    }

    pub fn distance(&self, from: Point) -> f64 {
        self.nearest(from).distance(from)
    }

    /// Returns the point of the segment that is closest to `from`.
    pub fn nearest(&self, from: Point) -> Point {
        let along = self.a.to(self.b);
        let square = along.x * along.x + along.y * along.y;
        let to = self.a.to(from);
        let fraction = if square < 1e-9 { 0.0 } else { ((to.x * along.x + to.y * along.y) / square).clamp(0.0, 1.0) };
        self.point_at(fraction)
    }

    /// Returns the fraction of this segment at which `other` crosses it, if it does.
    pub fn crossing(&self, other: &Segment) -> Option<f64> {
        let side = |line: &Segment, at: Point| {
            let (along, to) = (line.a.to(line.b), line.a.to(at));
            along.x * to.y - along.y * to.x
        };
        let (start, end) = (side(other, self.a), side(other, self.b));
        // A point on the other line counts as being on its right, so a path crosses once where two of its segments meet.
        let straddles = |one: f64, other: f64| (one < 0.0) != (other < 0.0);
        (straddles(start, end) && straddles(side(self, other.a), side(self, other.b))).then(|| start / (start - end))
    }

    /// Returns the corners of an arrowhead of length `size` at the segment's end.
    pub fn arrowhead(&self, size: f64) -> [Point; 3] {
        let Segment { a, b } = *self;
        let (dx, dy) = (b.x - a.x, b.y - a.y);
        let length = self.length().max(1.0);
        let (ux, uy) = (dx / length * size, dy / length * size);
        let back = point(b.x - ux, b.y - uy);
        [b, point(back.x - uy * 0.42, back.y + ux * 0.42), point(back.x + uy * 0.42, back.y - ux * 0.42)]
    }
}

/// An axis-aligned rectangle: left, top, width and height.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Area {
    pub x: f64,
    pub y: f64,
    pub w: f64,
    pub h: f64,
}

impl Area {
    pub fn around(centre: Point, half_w: f64, half_h: f64) -> Area {
        Area { x: centre.x - half_w, y: centre.y - half_h, w: 2.0 * half_w, h: 2.0 * half_h }
    }

    /// Returns the distance between two rectangles; negative if they overlap.
    pub fn gap(&self, other: &Area) -> f64 {
        let across = (other.x - (self.x + self.w)).max(self.x - (other.x + other.w));
        let down = (other.y - (self.y + self.h)).max(self.y - (other.y + other.h));
        match (across > 0.0, down > 0.0) {
            (true, true) => point(across, down).length(),
            _ => across.max(down),
        }
    }

    pub fn centre(&self) -> Point {
        point(self.x + self.w / 2.0, self.y + self.h / 2.0)
    }

    /// Returns the corners clockwise, from the top left.
    pub fn corners(&self) -> [Point; 4] {
        let Area { x, y, w, h } = *self;
        [point(x, y), point(x + w, y), point(x + w, y + h), point(x, y + h)]
    }

    /// Returns how far the rectangle extends from its centre along a unit vector.
    pub fn reach(&self, direction: Point) -> f64 {
        (self.w * direction.x.abs() + self.h * direction.y.abs()) / 2.0
    }

    pub fn grown(&self, by: f64) -> Area {
        Area { x: self.x - by, y: self.y - by, w: self.w + 2.0 * by, h: self.h + 2.0 * by }
    }

    pub fn moved(&self, by: Point) -> Area {
        Area { x: self.x + by.x, y: self.y + by.y, ..*self }
    }

    /// Whether `other` is inside, up to rounding.
    pub fn contains(&self, other: &Area) -> bool {
        let outer = self.grown(0.01);
        [point(other.x, other.y), point(other.x + other.w, other.y + other.h)]
            .iter()
            .all(|at| outer.distance(*at) == 0.0)
    }

    /// Returns the bounding box of both.
    pub fn union(&self, other: &Area) -> Area {
        let (x, y) = (self.x.min(other.x), self.y.min(other.y));
        let (right, bottom) = ((self.x + self.w).max(other.x + other.w), (self.y + self.h).max(other.y + other.h));
        Area { x, y, w: right - x, h: bottom - y }
    }

    /// Returns the area of the intersection, in square pixels.
    pub fn overlap(&self, other: &Area) -> f64 {
        let across = (self.x + self.w).min(other.x + other.w) - self.x.max(other.x);
        let down = (self.y + self.h).min(other.y + other.h) - self.y.max(other.y);
        across.max(0.0) * down.max(0.0)
    }

    /// Returns the distance to a point; 0 if the point is inside.
    pub fn distance(&self, from: Point) -> f64 {
        self.offset(from).length()
    }

    /// Returns the point of the rectangle that is closest to `to`.
    pub fn nearest(&self, to: Point) -> Point {
        point(to.x.min(self.x + self.w).max(self.x), to.y.min(self.y + self.h).max(self.y))
    }

    /// Returns the horizontal and vertical distance to a point, both non-negative.
    pub fn offset(&self, from: Point) -> Point {
        let across = (self.x - from.x).max(from.x - self.x - self.w).max(0.0);
        let down = (self.y - from.y).max(from.y - self.y - self.h).max(0.0);
        point(across, down)
    }

    /// Returns the length of the part of a segment that is inside the rectangle.
    pub fn length_within(&self, line: &Segment) -> f64 {
        let (mut from, mut to) = (0.0_f64, 1.0_f64);
        let along = line.a.to(line.b);
        for (start, step, low, high) in
            [(line.a.x, along.x, self.x, self.x + self.w), (line.a.y, along.y, self.y, self.y + self.h)]
        {
            if step.abs() < 1e-9 {
                if start < low || start > high {
                    return 0.0;
                }
                continue;
            }
            let (one, other) = ((low - start) / step, (high - start) / step);
            from = from.max(one.min(other));
            to = to.min(one.max(other));
        }
        (to - from).max(0.0) * along.length()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn segments_cross_only_within_both() {
        let line = Segment { a: point(0.0, 0.0), b: point(10.0, 0.0) };
        let upright = |x: f64, top: f64| Segment { a: point(x, top), b: point(x, 5.0) };
        assert_eq!(line.crossing(&upright(4.0, -5.0)), Some(0.4));
        assert_eq!(line.crossing(&upright(4.0, 1.0)), None);
        assert_eq!(line.crossing(&upright(11.0, -5.0)), None);
    }

    #[test]
    fn the_gap_is_negative_for_overlapping_areas() {
        let one = Area { x: 0.0, y: 0.0, w: 10.0, h: 10.0 };
        let other = Area { x: 13.0, y: 14.0, w: 1.0, h: 1.0 };
        assert_eq!(one.gap(&other), 5.0);
        assert!(one.gap(&Area { x: 9.0, y: 9.0, w: 5.0, h: 5.0 }) < 0.0);
    }

    #[test]
    fn overlap_distance_and_clipped_length() {
        let area = Area { x: 0.0, y: 0.0, w: 10.0, h: 10.0 };
        assert_eq!(area.overlap(&Area { x: 5.0, y: 8.0, w: 10.0, h: 10.0 }), 10.0);
        assert_eq!(area.overlap(&Area { x: 11.0, y: 0.0, w: 5.0, h: 5.0 }), 0.0);
        assert_eq!(area.distance(point(13.0, 14.0)), 5.0);
        assert_eq!(area.distance(point(5.0, 5.0)), 0.0);
        let across = Segment { a: point(-5.0, 5.0), b: point(15.0, 5.0) };
        assert!((area.length_within(&across) - 10.0).abs() < 1e-9);
        assert_eq!(area.length_within(&Segment { a: point(-5.0, 25.0), b: point(15.0, 25.0) }), 0.0);
    }

    #[test]
    fn segment_distance() {
        let line = Segment { a: point(0.0, 0.0), b: point(10.0, 0.0) };
        assert_eq!(line.distance(point(5.0, 3.0)), 3.0);
        assert_eq!(line.distance(point(13.0, 4.0)), 5.0);
    }
}
