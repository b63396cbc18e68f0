//! Single calls: on their way, answered or dropped. Also the circuit breaker that may stop them.

use describe::calls::{BreakerState, CALL_MESSAGES};
use describe::{Fill, Span};
use ui_strings::fill;
use worker_api::frame::{Frame, InFlightMessage};

use super::Scene;
use crate::brush::Align;
use crate::placement::geometry::{Area, Point, point};

const CALL_RADIUS_PX: f64 = 5.0;
const FALL_TIME: Span = Span::seconds(1);
const FALL_PX: f64 = 90.0;

/// Whether a message is a call to an instance or its database, or the answer to one.
pub fn is_call(frame: &Frame, message: &InFlightMessage) -> bool {
    frame.calls.is_some() && message.script_name.split(' ').next().is_some_and(|name| CALL_MESSAGES.contains(&name))
}

/// A call is a dot, its answer a ring with a tick, and a rejection a cross.
pub fn draw_call(scene: Scene, at: Point, message: &InFlightMessage) {
    let (brush, palette) = (scene.brush, scene.brush.palette);
    let radius = CALL_RADIUS_PX * scene.layout.stroke_scale();
    match message.view.fill {
        Fill::Reply { positive: false } => brush.cross(at, radius * 0.9, &palette.critical, radius * 0.45),
        Fill::Reply { positive: true } | Fill::Committed => {
            brush.circle(at, radius * 1.1);
            brush.fill(&palette.ok_fill);
            brush.stroke(&palette.ok, radius * 0.2);
            brush.check_mark(at, radius * 0.55, &palette.ok, radius * 0.28);
        }
        Fill::Request => {
            brush.circle(at, radius);
            brush.fill(&palette.text_secondary);
        }
    }
}

/// Lets each call that has failed for good fall from its caller.
pub fn draw_drops(scene: Scene) {
    let (brush, scale) = (scene.brush, scene.layout.stroke_scale());
    for caller in scene.frame.calls.iter().flat_map(|calls| &calls.callers) {
        let Some(card) = scene.layout.placement(caller.id) else { continue };
        for age in &caller.drops {
            let progress = (age.0 as f64 / FALL_TIME.0 as f64).min(1.0);
            let way = point(9.0 + 12.0 * progress, 8.0 + FALL_PX * progress * progress.sqrt());
            let at = point(card.at.x + card.half_size.x, card.at.y).plus(way, scale);
            brush.with_alpha(1.0 - progress * progress, || {
                brush.cross(at, CALL_RADIUS_PX * scale * 0.8, &brush.palette.critical, 2.0 * scale);
            });
        }
    }
}

/// Draws a switch, and its state in words.
pub(super) fn draw_breaker(scene: Scene, state: BreakerState, area: Area, size: f64) {
    let (brush, palette, words) = (scene.brush, scene.brush.palette, scene.words());
    let (lift, colour, text) = match state {
        BreakerState::Closed => (0.0, &palette.text_secondary, words.breaker_closed.to_owned()),
        BreakerState::HalfOpen => (0.4, &palette.warning, words.breaker_half_open.to_owned()),
        BreakerState::Open { seconds_left } => (0.85, &palette.critical, fill(words.breaker_open, &[&seconds_left])),
    };

    let at = |x: f64, y: f64| point(area.x + x * size, area.centre().y + (0.2 - y) * size);
    brush.path(&[at(0.5, 0.0), at(1.7 - lift * 0.3, lift)], false);
    brush.stroke(colour, size * 0.17);
    for x in [0.5, 1.7] {
        brush.circle(at(x, 0.0), size * 0.2);
        brush.fill(colour);
    }

    let rest = Area { x: area.x + 2.3 * size, w: area.w - 2.3 * size, ..area };
    brush.text_fitted(&text, rest, palette.sans(600, size), colour, Align::Left);
}
