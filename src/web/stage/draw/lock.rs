//! A client's lock state. A key above the client is filled if the lock is held, hatched if the client only believes so,
//! and dashed if it is offered. The client's queue position is drawn to its left.

use describe::{Certainty, Gauge, NodeId, Time};
use worker_api::frame::{Frame, Health, NodeFrame};

use crate::brush::{Align, Brush};
use crate::placement::geometry::{Area, Point, point};
use crate::placement::layout::{Layout, NodePlacement};

/// The length of the key icon at scale 1.
pub const KEY_LENGTH_PX: f64 = 27.0;

fn outline(brush: &Brush, at: Point, scale: f64) {
    let (bow, shaft) = (5.6, 1.9_f64);
    let open = (shaft / bow).asin();
    brush.canvas.begin_path();
    brush.canvas.arc(point(at.x - 8.0 * scale, at.y), bow * scale, open..std::f64::consts::TAU - open, false);
    for (x, y) in
        [(13.5, -shaft), (13.5, 5.4), (10.8, 5.4), (10.8, shaft), (8.8, shaft), (8.8, 4.4), (6.2, 4.4), (6.2, shaft)]
    {
        brush.canvas.line_to(at.x + x * scale, at.y + y * scale);
    }
    brush.canvas.close_path();
}

pub fn draw_key(brush: &Brush, at: Point, scale: f64, certainty: Certainty) {
    let palette = brush.palette;
    let hole = point(at.x - 8.8 * scale, at.y);
    outline(brush, at, scale);
    if certainty == Certainty::Settled {
        brush.fill(&palette.text);
    } else {
        brush.fill(&palette.background);
        if certainty == Certainty::Uncertain {
            outline(brush, at, scale);
            brush.hatch(at, KEY_LENGTH_PX * scale / 2.0, &palette.text_muted, 3.4 * scale);
        } else {
            brush.dash(&[2.6, 2.2]);
        }
        outline(brush, at, scale);
        brush.stroke(&palette.text, 1.4);
        brush.solid();
    }
    brush.circle(hole, 2.0 * scale);
    brush.fill(&palette.background);
    if certainty != Certainty::Settled {
        brush.stroke(&palette.text, 1.1);
    }
}

/// Draws the remaining time of a lease or wait as a shrinking arc.
pub fn draw_countdown(brush: &Brush, at: Point, radius: f64, gauge: &Gauge, now: Time) {
    if gauge.span.0 == 0 {
        return;
    }
    let left = gauge.ends_at.since(now).0 as f64 / gauge.span.0 as f64;
    brush.circle(at, radius);
    brush.stroke(&brush.palette.border, 1.0);
    brush.remaining_arc(at, radius, left);
    let colour = if left < 0.1 { &brush.palette.text } else { &brush.palette.text_faint };
    brush.stroke(colour, if left < 0.1 { 4.0 } else { 2.6 });
}

/// Draws the locks that a client believes it holds, its queue position or lease, and its pause icon.
pub fn draw_lock_state(brush: &Brush, layout: &Layout, placement: &NodePlacement, node: &NodeFrame, frame: &Frame) {
    if node.health.is_down() {
        return;
    }
    let scale = if layout.is_compact { 0.75 } else { 1.0 };
    let palette = brush.palette;
    let several = node.view.beliefs.len() > 1;
    let max_rows = if layout.is_dense() { 1 } else { 2 };
    for (row, belief) in node.view.beliefs.iter().take(max_rows).enumerate() {
        let token = belief.token.clone().unwrap_or_default();
        let name = if several { format!("{token} {}", belief.resource) } else { token };
        let doubt = if belief.certainty == Certainty::Uncertain { " ?" } else { "" };
        let font = palette.mono(500, 12.0);
        let text = format!("{name}{doubt}");
        let width = KEY_LENGTH_PX * scale + 8.0 + brush.measure(&text, font);
        let (left, y) = if layout.is_dense() {
            // To the left of the lease countdown.
            (placement.at.x - placement.half_size.x - 40.0 * scale - width, placement.at.y)
        } else {
            (placement.at.x - width / 2.0, placement.at.y - placement.half_size.y - (12.0 + 17.0 * row as f64) * scale)
        };
        draw_key(brush, point(left + KEY_LENGTH_PX * scale / 2.0, y), scale, belief.certainty);
        brush.outlined_text(
            &text,
            point(left + KEY_LENGTH_PX * scale + 8.0, y + 4.0),
            font,
            &palette.text,
            Align::Left,
        );
    }
    let beside = point(placement.at.x - placement.half_size.x - 22.0 * scale, placement.at.y);
    let lease = lease(node);
    match (queue_position(frame, node.id), lease) {
        (Some(position), _) => draw_queue_position(brush, beside, position, scale),
        (None, Some(gauge)) if node.health == Health::Up => {
            draw_countdown(brush, beside, 10.0 * scale, gauge, frame.at.time)
        }
        _ => {}
    }
    if node.health == Health::Paused {
        let x = beside.x + if queue_position(frame, node.id).is_some() { -22.0 * scale } else { 4.0 };
        for side in [-1.0, 1.0] {
            brush.rounded_rect(
                x + side * 4.0 * scale - 1.8 * scale,
                placement.at.y - 9.0 * scale,
                3.6 * scale,
                18.0 * scale,
                0.8,
            );
            brush.fill(&palette.text);
        }
    }
}

/// Returns the countdown of the client's lease, or else of its session.
fn lease(node: &NodeFrame) -> Option<&Gauge> {
    let held = node.view.beliefs.iter().find_map(|belief| belief.gauge.as_ref());
    held.or(node.view.session.as_ref())
}

/// Returns the areas that [`draw_lock_state`] covers.
pub fn lock_state_areas(layout: &Layout, placement: &NodePlacement, node: &NodeFrame, frame: &Frame) -> Vec<Area> {
    if node.health.is_down() {
        return Vec::new();
    }
    let scale = if layout.is_compact { 0.75 } else { 1.0 };
    let rows = node.view.beliefs.len().min(2) as f64;
    let top = placement.at.y - placement.half_size.y - (4.0 + 17.0 * rows) * scale;
    let keys = (rows > 0.0 && !layout.is_dense()).then_some(Area {
        x: placement.at.x - 40.0,
        y: top,
        w: 80.0,
        h: 17.0 * rows * scale,
    });
    let has_lease = lease(node).is_some();
    let left = placement.at.x - placement.half_size.x;
    let reach = match (queue_position(frame, node.id).is_some() || has_lease, node.health == Health::Paused) {
        (true, true) => 54.0,
        (true, false) | (false, true) => 36.0,
        (false, false) => 0.0,
    } * scale;
    let beside = Area { x: left - reach, y: placement.at.y - 13.0 * scale, w: reach, h: 26.0 * scale };
    keys.into_iter().chain((reach > 0.0).then_some(beside)).collect()
}

/// Returns a node's best position in any lock queue, counting from 1.
fn queue_position(frame: &Frame, id: NodeId) -> Option<usize> {
    let queues = frame.nodes.iter().flat_map(|node| &node.view.queues);
    let positions = queues.filter_map(|queue| queue.waiters.iter().position(|ticket| ticket.node == Some(id)));
    positions.map(|position| position + 1).min()
}

fn draw_queue_position(brush: &Brush, at: Point, position: usize, scale: f64) {
    let palette = brush.palette;
    let half = 12.0 * scale;
    brush.rounded_rect(at.x - half, at.y - half, 2.0 * half, 2.0 * half, 3.0);
    brush.fill(&palette.background);
    brush.stroke(&palette.text_secondary, 1.4);
    let font = palette.mono(500, 13.0 * scale.max(0.85));
    brush.text(&position.to_string(), point(at.x, at.y + 4.5), font, &palette.text, Align::Centre);
}
