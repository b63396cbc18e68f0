//! The mark of a crash or pause that waits for a step of its node.

use worker_api::frame::{ArmedFault, Health};

use crate::brush::Brush;
use crate::placement::geometry::{Area, Point, point};

/// Draws the fault's badge hollow and dashed, because it has not happened yet.
pub fn draw_armed_badge(brush: &Brush, at: Point, radius: f64, fault: &ArmedFault) {
    let ink = &brush.palette.fault;
    brush.circle(at, radius);
    brush.fill(&brush.palette.fault_fill);
    brush.dash(&[radius * 0.48, radius * 0.3]);
    brush.stroke(ink, (radius * 0.16).max(1.0));
    brush.solid();

    if fault.effect != Health::Paused {
        return brush.cross(at, radius * 0.36, ink, radius * 0.22);
    }
    for side in [-1.0, 1.0] {
        brush.rounded_area(Area::around(at.plus(point(side, 0.0), radius * 0.24), radius * 0.12, radius * 0.44), 0.5);
        brush.fill(ink);
    }
}
