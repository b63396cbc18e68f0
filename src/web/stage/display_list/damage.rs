//! Finds the areas in which two frames differ.

use super::ANTIALIASING_PX;
use crate::placement::geometry::{Area, Segment, point};

/// With more changed shapes, one repaint of everything is faster.
const MAX_CHANGES: usize = 64;
/// A countdown whose end moves by more radians than this is repainted as a whole.
const MAX_COUNTDOWN_STEP: f64 = 0.5;

#[derive(Default)]
pub struct Shape {
    /// Covers everything that affects its look, except `countdown_angle`.
    pub hash: u64,
    /// The bounds of its path or text; `None` for an empty path.
    pub bounds: Option<Area>,
    /// How far its stroke extends beyond the path.
    pub margin: f64,
    /// Its path, if that is one straight line. Most of a diagonal link's bounds are empty.
    pub line: Option<Segment>,
    pub countdown_angle: Option<f64>,
    /// The number of its canvas calls, as a measure of its cost.
    pub calls: usize,
}

impl Shape {
    fn reach(&self) -> f64 {
        self.margin + ANTIALIASING_PX
    }

    fn area(&self) -> Option<Area> {
        self.bounds.map(|bounds| bounds.grown(self.reach()))
    }

    pub fn touches(&self, area: &Area) -> bool {
        let is_near =
            |line: Segment| line.distance(area.centre()) < point(area.w, area.h).length() / 2.0 + self.reach();
        self.area().is_some_and(|own| overlap(&own, area)) && self.line.is_none_or(is_near)
    }

    /// Returns the area in which it differs from `other`, which has the same hash.
    fn difference(&self, other: &Shape) -> Option<Area> {
        let (from, to, bounds) = (self.countdown_angle?, other.countdown_angle?, self.bounds?);
        let step = (to - from).abs();
        if step > MAX_COUNTDOWN_STEP {
            return self.area();
        }
        let (radius, (sin, cos)) = (bounds.w / 2.0, ((from + to) / 2.0).sin_cos());
        let reach = radius * step / 2.0 + self.reach();
        (step > 0.0).then(|| Area::around(bounds.centre().plus(point(cos, sin), radius), reach, reach))
    }
}

fn overlap(a: &Area, b: &Area) -> bool {
    a.x < b.x + b.w && b.x < a.x + a.w && a.y < b.y + b.h && b.y < a.y + a.h
}

/// Grows an area to whole canvas pixels, so that a clip to it has no soft edge.
pub fn snapped(area: Area, scale: f64) -> Area {
    let (x, y) = ((area.x * scale).floor() / scale, (area.y * scale).floor() / scale);
    let (right, bottom) = (((area.x + area.w) * scale).ceil() / scale, ((area.y + area.h) * scale).ceil() / scale);
    Area { x, y, w: right - x, h: bottom - y }
}

/// Returns disjoint areas that cover every difference, or `None` if repainting everything costs less.
pub fn areas(old: &[Shape], new: &[Shape], scale: f64) -> Option<Vec<Area>> {
    let mut areas: Vec<Area> = Vec::new();
    for change in changes(old, new)? {
        let mut area = snapped(change, scale);
        while let Some(index) = areas.iter().position(|other| overlap(other, &area)) {
            area = area.union(&areas.swap_remove(index));
        }
        areas.push(area);
    }
    let mut budget: usize = new.iter().map(|shape| shape.calls).sum();
    for area in &areas {
        for shape in new.iter().filter(|shape| shape.touches(area)) {
            budget = budget.checked_sub(shape.calls)?;
        }
    }
    Some(areas)
}

/// Pairs equal shapes in drawing order, and returns the areas of the rest; `None` if they are too many.
fn changes(mut old: &[Shape], new: &[Shape]) -> Option<Vec<Area>> {
    let mut changes = Vec::new();
    for shape in new {
        match old.iter().position(|other| other.hash == shape.hash) {
            Some(index) => {
                changes.extend(old[..index].iter().filter_map(Shape::area));
                changes.extend(shape.difference(&old[index]));
                old = &old[index + 1..];
            }
            None => changes.extend(shape.area()),
        }
        if changes.len() > MAX_CHANGES {
            return None;
        }
    }
    changes.extend(old.iter().filter_map(Shape::area));
    (changes.len() <= MAX_CHANGES).then_some(changes)
}
