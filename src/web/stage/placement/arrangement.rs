//! The user's zoom, pan and sketch. They last while the run is open; only the sketch is part of a link.

use describe::NodeId;

use super::geometry::{Point, point};
use super::sketch::Sketch;

#[derive(Clone, Debug, PartialEq)]
pub struct Arrangement {
    pub sketch: Sketch,
    /// The node that follows the pointer, and its position as fractions of the unzoomed stage.
    pub dragged: Option<(NodeId, Point)>,
    zoom: f64,
    /// The unzoomed point at the top left of the viewport.
    origin: Point,
}

impl Default for Arrangement {
    fn default() -> Arrangement {
        Arrangement { sketch: Sketch::default(), dragged: None, zoom: 1.0, origin: point(0.0, 0.0) }
    }
}

const ZOOM_RANGE: std::ops::RangeInclusive<f64> = 0.5..=4.0;
/// The minimum distance of a moved node from the edge, as a fraction of the stage.
const EDGE_MARGIN: f64 = 0.04;

impl Arrangement {
    pub fn is_default(&self) -> bool {
        *self == Arrangement::default()
    }

    pub fn zoom(&self) -> f64 {
        self.zoom
    }

    pub fn has_same_viewport(&self, other: &Arrangement) -> bool {
        (self.zoom, self.origin) == (other.zoom, other.origin)
    }

    /// Converts a point on the unzoomed stage to screen coordinates.
    pub fn to_screen(&self, at: Point) -> Point {
        point((at.x - self.origin.x) * self.zoom, (at.y - self.origin.y) * self.zoom)
    }

    pub fn to_stage(&self, at: Point) -> Point {
        point(at.x / self.zoom + self.origin.x, at.y / self.zoom + self.origin.y)
    }

    /// Drags a node's centre to the screen point `to`, on a stage of the given size.
    pub fn move_node(&mut self, id: NodeId, to: Point, (width, height): (f64, f64)) {
        let at = self.to_stage(to);
        let fraction = |value: f64, whole: f64| (value / whole.max(1.0)).clamp(EDGE_MARGIN, 1.0 - EDGE_MARGIN);
        self.dragged = Some((id, point(fraction(at.x, width), fraction(at.y, height))));
    }

    /// Returns a node to its computed position.
    pub fn reset_node(&mut self, id: NodeId) {
        self.sketch.homes.remove(&id);
        self.sketch.walls.iter_mut().for_each(|wall| _ = wall.drops.remove(&id));
    }

    /// Zooms while keeping the screen point `about` fixed.
    pub fn zoom_by(&mut self, factor: f64, about: Point) {
        let anchor = self.to_stage(about);
        self.zoom = (self.zoom * factor).clamp(*ZOOM_RANGE.start(), *ZOOM_RANGE.end());
        self.origin = point(anchor.x - about.x / self.zoom, anchor.y - about.y / self.zoom);
        if (self.zoom - 1.0).abs() < 1e-3 {
            self.zoom = 1.0;
        }
    }

    pub fn pan(&mut self, by: Point) {
        self.origin = point(self.origin.x - by.x / self.zoom, self.origin.y - by.y / self.zoom);
    }

    /// Limits the pan so that part of the stage stays visible.
    pub fn clamp_pan(&mut self, (width, height): (f64, f64)) {
        let keep = |origin: f64, whole: f64| {
            let spare = whole * (1.0 - 0.5 / self.zoom.max(0.5));
            origin.clamp(-whole * 0.5 / self.zoom, spare.max(0.0) + whole * 0.25)
        };
        self.origin = point(keep(self.origin.x, width), keep(self.origin.y, height));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zoom_keeps_the_point_under_the_pointer() {
        let mut arrangement = Arrangement::default();
        let about = point(300.0, 200.0);
        arrangement.zoom_by(1.6, about);
        let on_screen = arrangement.to_screen(about);
        assert!(on_screen.distance(about) < 1e-9, "{on_screen:?}");
        arrangement.pan(point(30.0, -10.0));
        assert!(arrangement.to_screen(about).distance(point(330.0, 190.0)) < 1e-9);
    }

    #[test]
    fn a_node_is_put_where_the_pointer_is_at_any_zoom() {
        let mut arrangement = Arrangement::default();
        arrangement.zoom_by(2.0, point(100.0, 100.0));
        arrangement.move_node(NodeId(1), point(400.0, 300.0), (1000.0, 600.0));
        let (id, fraction) = arrangement.dragged.take().unwrap();
        let on_screen = arrangement.to_screen(point(fraction.x * 1000.0, fraction.y * 600.0));
        assert!(on_screen.distance(point(400.0, 300.0)) < 1e-9, "{on_screen:?}");
        arrangement.sketch.homes.insert(id, fraction);
        arrangement.reset_node(NodeId(1));
        assert_eq!(arrangement.sketch, Sketch::default());
    }

    #[test]
    fn zoom_pan_and_moves_are_clamped() {
        let mut arrangement = Arrangement::default();
        arrangement.zoom_by(1e9, point(0.0, 0.0));
        assert_eq!(arrangement.zoom(), 4.0);
        arrangement.pan(point(1e6, -1e6));
        arrangement.clamp_pan((1000.0, 600.0));
        let middle = arrangement.to_screen(point(500.0, 300.0));
        assert!(middle.x.is_finite() && middle.x < 5_000.0 && middle.y > -5_000.0, "{middle:?}");
        arrangement.move_node(NodeId(0), point(-1e6, 1e6), (1000.0, 600.0));
        let (_, fraction) = arrangement.dragged.unwrap();
        assert!(fraction.x > 0.0 && fraction.y < 1.0);
    }
}
