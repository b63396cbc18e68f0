//! Messages in flight. Positions come from the frame's time, so they never run ahead of the simulation.

use describe::{Fill, MessageView, Shape, Time};
use worker_api::frame::InFlightMessage;

use super::link::stub_length;
use crate::brush::{Align, Brush};
use crate::palette::Tint;
use crate::placement::geometry::{Area, Point, point};
use crate::placement::layout::Layout;

/// Returns a message's position and direction, or `None` if an endpoint is not in the layout.
pub fn message_position(layout: &Layout, message: &InFlightMessage, now: Time) -> Option<(Point, Point)> {
    let lane = layout.lane(message.from, message.to)?;
    if let Some(queue_index) = message.stalled_index {
        let size = queued_size(layout);
        let bar = stub_length(layout).min(lane.length() * 0.4);
        let back = bar - size * 0.75 - f64::from(queue_index.min(2)) * (size + 1.0);
        return Some(lane.locate(back));
    }
    let fraction = match message.arrives_at {
        Some(arrives) => {
            let whole = arrives.since(message.sent_at).0.max(1) as f64;
            (now.since(message.sent_at).0 as f64 / whole).clamp(0.0, 1.0)
        }
        // A held message waits halfway until the user delivers it.
        None => 0.5,
    };
    Some(lane.locate(fraction * lane.length()))
}

fn queued_size(layout: &Layout) -> f64 {
    // Three must fit between the node and the bar of a cut lane.
    if layout.is_compact { 5.5 } else { (stub_length(layout) / 3.0 - 1.0).clamp(5.0, 11.0) }
}

pub fn glyph_size(layout: &Layout) -> f64 {
    if layout.is_compact { 13.0 } else { 15.0 * layout.scale().clamp(0.8, 1.4) }
}

pub fn draw_in_flight(brush: &Brush, layout: &Layout, message: &InFlightMessage, now: Time, selected: bool) {
    let Some((at, direction)) = message_position(layout, message, now) else { return };
    let size = if message.stalled_index.is_some() { queued_size(layout) } else { glyph_size(layout) };
    match message.stalled_index {
        Some(queue_index) if layout.is_compact || queue_index > 2 => return,
        _ => {}
    }
    if selected {
        brush.circle(at, size * 0.95 + 3.0);
        brush.stroke(&brush.palette.text, 1.6);
    }
    draw_glyph(brush, at, direction, size, &message.view, message.bytes);
}

pub fn draw_glyph(brush: &Brush, at: Point, direction: Point, size: f64, tag: &MessageView, bytes: u32) {
    let palette = brush.palette;
    let tint = palette.tint(tag.epoch);
    let fill = match tag.fill {
        Fill::Request => &tint.pale,
        Fill::Reply { .. } => &palette.background,
        Fill::Committed => &tint.solid,
    };
    let half = size / 2.0;
    let line = 1.8 * (size / 15.0).max(0.75);
    match tag.shape {
        Shape::Routine => {
            brush.circle(at, (size * 0.17).max(2.0));
            if matches!(tag.fill, Fill::Reply { positive: false }) {
                brush.fill(&palette.background);
                brush.stroke(&tint.line, 1.4);
            } else {
                brush.fill(&tint.line);
            }
            return;
        }
        Shape::Election => {
            let r = half * 1.25;
            let corners = [point(at.x, at.y - r), point(at.x + r, at.y), point(at.x, at.y + r), point(at.x - r, at.y)];
            brush.path(&corners, true);
        }
        Shape::Bulk => {
            let length = size * (1.6 + f64::from(bytes.max(1)).log10() * 0.35).min(4.0);
            // In a display list, this starts a shape of its own.
            brush.canvas.begin_path();
            brush.with_saved_state(|| {
                brush.canvas.place(at, direction.y.atan2(direction.x));
                brush.rounded_rect(-length / 2.0, -half * 0.8, length, size * 0.8, 1.5);
                brush.fill(fill);
                brush.stroke(&tint.line, line);
            });
            return;
        }
        Shape::Proposal | Shape::Decision => brush.rounded_rect(at.x - half, at.y - half, size, size, 1.8),
    }
    brush.fill(fill);
    brush.stroke(&tint.line, line);
    draw_sign(brush, at, half, tag, tint);
}

fn draw_sign(brush: &Brush, at: Point, half: f64, tag: &MessageView, tint: &Tint) {
    let width = 1.8 * (half / 7.5).max(0.75);
    brush.canvas.set_line_cap("round");
    match (tag.fill, tag.shape) {
        (Fill::Reply { positive: true }, _) => brush.plus(at, half * 0.46, &tint.line, width),
        (Fill::Reply { positive: false }, _) => brush.minus(at, half * 0.46, &tint.line, width),
        (Fill::Committed, _) => brush.check_mark(at, half * 0.5, &tint.on_solid, width),
        (Fill::Request, Shape::Decision) => brush.check_mark(at, half * 0.5, &tint.line, width),
        _ => {}
    }
    brush.canvas.set_line_cap("butt");
}

/// Draws an arrow ahead of each non-routine message, to show its direction while playback is paused.
pub fn draw_direction_arrows(brush: &Brush, layout: &Layout, messages: &[InFlightMessage], now: Time) {
    for message in
        messages.iter().filter(|message| message.view.shape != Shape::Routine && message.stalled_index.is_none())
    {
        let Some((at, direction)) = message_position(layout, message, now) else { continue };
        let tip = at.plus(direction, glyph_size(layout) * 0.75 + 6.0);
        let (back, aside) = (tip.plus(direction, -4.0), direction.right());
        brush.path(&[back.plus(aside, 3.5), tip, back.plus(aside, -3.5)], false);
        brush.stroke(&brush.palette.text_secondary, 1.4);
    }
}

/// Labels non-routine messages. Nearby messages with the same label share one, and overlapping labels are omitted.
pub fn draw_names(brush: &Brush, layout: &Layout, messages: &[InFlightMessage], now: Time) {
    let palette = brush.palette;
    let font_size = if layout.is_compact { 10.0 } else { 11.5 };
    let font = palette.mono(400, font_size);
    let mut named: Vec<(Point, &str, Area)> = Vec::new();
    for message in
        messages.iter().filter(|message| message.view.shape != Shape::Routine && message.stalled_index.is_none())
    {
        let Some((at, direction)) = message_position(layout, message, now) else { continue };
        let label = message.view.label.as_str();
        if named.len() >= 24 || named.iter().any(|(other, name, _)| *name == label && other.distance(at) < 40.0) {
            continue;
        }
        let right = direction.right();
        let off = glyph_size(layout) * 0.5 + 5.0;
        let (align, base) = if right.x.abs() > 0.5 {
            let align = if right.x > 0.0 { Align::Left } else { Align::Right };
            (align, point(at.x + right.x.signum() * (off + 2.0), at.y + 4.0))
        } else {
            (Align::Centre, point(at.x, at.y + if right.y > 0.0 { off + 11.0 } else { -off }))
        };
        let w = brush.measure(label, font);
        let x = match align {
            Align::Left => base.x,
            Align::Right => base.x - w,
            Align::Centre => base.x - w / 2.0,
        };
        let area = Area { x, y: base.y - font_size, w, h: font_size + 3.0 };
        let hides_a_node = layout.placements.iter().any(|placement| placement.name_area().gap(&area) < 0.0);
        if hides_a_node || named.iter().any(|(_, _, other)| other.gap(&area) < 2.0) {
            continue;
        }
        brush.outlined_text(label, base, font, &palette.text_secondary, align);
        named.push((at, label, area));
    }
}

/// Draws the number of messages stalled on a lane if there are more than the three that are drawn.
pub fn draw_queue_counts(brush: &Brush, layout: &Layout, messages: &[InFlightMessage]) {
    if layout.is_compact {
        return;
    }
    for last in messages.iter().filter(|message| message.stalled_index.is_some_and(|queue_index| queue_index > 2)) {
        let more = messages
            .iter()
            .any(|other| other.from == last.from && other.to == last.to && other.stalled_index > last.stalled_index);
        let Some(lane) = layout.lane(last.from, last.to).filter(|_| !more) else { continue };
        let (at, direction) = lane.locate(stub_length(layout) * 0.5);
        let at = at.plus(direction.right(), 15.0);
        let text = format!("×{}", last.stalled_index.unwrap_or(0) + 1);
        brush.outlined_text(
            &text,
            point(at.x, at.y + 4.0),
            brush.palette.mono(500, 11.0),
            &brush.palette.text_secondary,
            Align::Centre,
        );
    }
}
