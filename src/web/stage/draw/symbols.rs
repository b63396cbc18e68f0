//! Small symbols that several elements share.

use std::f64::consts::{PI, TAU};

use describe::Certainty;
use describe::board::Status;
use worker_api::frame::Health;

use crate::brush::{Align, Brush};
use crate::placement::geometry::{Area, Point, point};

/// Draws a disc with a cross for a crash, a bolt for a power loss, or two bars for a pause.
pub fn draw_fault_badge(brush: &Brush, at: Point, radius: f64, health: Health) {
    let ink = &brush.palette.background;
    brush.circle(at, radius);
    brush.fill(&brush.palette.fault);
    match health {
        Health::Up => {}
        Health::Crashed => brush.cross(at, radius * 0.4, ink, radius * 0.24),
        Health::PowerLost => {
            let bolt = [(0.25, -1.0), (-0.55, 0.15), (-0.05, 0.15), (-0.25, 1.0), (0.55, -0.2), (0.05, -0.2)];
            brush.path(&bolt.map(|(x, y)| at.plus(point(x, y), radius * 0.72)), true);
            brush.fill(ink);
        }
        Health::Paused => {
            for side in [-1.0, 1.0] {
                let bar = Area::around(at.plus(point(side, 0.0), radius * 0.26), radius * 0.13, radius * 0.48);
                brush.rounded_area(bar, 0.5);
                brush.fill(ink);
            }
        }
    }
}

pub fn draw_padlock(brush: &Brush, at: Point, radius: f64, colour: &str, is_locked: bool) {
    let body = Area { x: at.x - radius * 0.85, y: at.y - radius * 0.2, w: radius * 1.7, h: radius * 1.25 };
    let pivot = point(at.x + if is_locked { 0.0 } else { radius * 0.6 }, at.y - radius * 0.5);
    brush.canvas.begin_path();
    brush.canvas.move_to(pivot.x - radius * 0.5, body.y);
    brush.canvas.arc(pivot, radius * 0.5, PI..TAU, false);
    brush.canvas.line_to(pivot.x + radius * 0.5, body.y - if is_locked { 0.0 } else { radius * 0.2 });
    brush.stroke(colour, radius * 0.28);
    brush.rounded_area(body, radius * 0.25);
    brush.fill(colour);
}

/// Draws a node's health as its system sees it, which can differ from whether it is running.
pub fn draw_status(brush: &Brush, at: Point, radius: f64, status: Status) {
    let palette = brush.palette;
    let colour = match status {
        Status::Ok => &palette.ok,
        Status::Warning => &palette.warning,
        Status::Critical => &palette.critical,
        _ => &palette.text_faint,
    };
    brush.circle(at, radius);
    brush.fill(colour);
    brush.stroke(&palette.background, (radius * 0.22).min(1.5));
    let (arm, width) = (radius * 0.4, radius * 0.24);
    match status {
        Status::Ok => brush.check_mark(at, arm * 1.15, &palette.background, width),
        Status::Critical => brush.cross(at, arm, &palette.background, width),
        Status::Warning => brush.text(
            "!",
            point(at.x, at.y + radius * 0.55),
            palette.sans(800, radius * 1.5),
            &palette.background,
            Align::Centre,
        ),
        _ => brush.minus(at, arm, &palette.background, width),
    }
}

fn diamond(brush: &Brush, at: Point, radius: f64) {
    let corners = [(0.0, -radius), (radius, 0.0), (0.0, radius), (-radius, 0.0)];
    brush.path(&corners.map(|(x, y)| point(at.x + x, at.y + y)), true);
}

/// Draws a diamond: hollow in progress, half filled in doubt, filled with a check mark when committed, and crossed when
/// aborted.
pub fn draw_transaction_state(brush: &Brush, at: Point, radius: f64, certainty: Certainty) {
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
