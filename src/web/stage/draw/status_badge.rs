//! The diamond that shows a transaction's state at a node: hollow in progress, half filled and hatched in doubt, filled
//! with a check mark when committed, and crossed when aborted.

use describe::Certainty;

use crate::brush::Brush;
use crate::placement::geometry::{Point, point};

fn diamond(brush: &Brush, at: Point, radius: f64) {
    let corners = [(0.0, -radius), (radius, 0.0), (0.0, radius), (-radius, 0.0)];
    brush.path(&corners.map(|(x, y)| point(at.x + x, at.y + y)), true);
}

pub fn draw_status_badge(brush: &Brush, at: Point, radius: f64, certainty: Certainty) {
    let palette = brush.palette;
    diamond(brush, at, radius);
    brush.fill(if certainty == Certainty::Settled { &palette.text } else { &palette.background });
    match certainty {
        Certainty::Settled => brush.check_mark(at, radius * 0.42, &palette.text_inverse, 1.8),
        Certainty::Uncertain => {
            let left = [(0.0, -radius), (0.0, radius), (-radius, 0.0)].map(|(x, y)| point(at.x + x, at.y + y));
            brush.path(&left, true);
            brush.fill(&palette.text);
            let right = [(0.0, -radius), (radius, 0.0), (0.0, radius)].map(|(x, y)| point(at.x + x, at.y + y));
            brush.path(&right, true);
            brush.hatch(at, radius, &palette.text_muted, 3.6);
        }
        Certainty::Rejected => brush.cross(at, radius * 0.34, &palette.text, 1.8),
        Certainty::Waiting => brush.dash(&[2.6, 2.2]),
        Certainty::InProgress => {}
    }
    diamond(brush, at, radius);
    brush.stroke(&palette.text, 1.5);
    brush.solid();
}
