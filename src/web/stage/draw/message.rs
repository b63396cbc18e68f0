//! Messages in flight. Positions come from the frame's time, so they never run ahead of the simulation.

use describe::{Fill, MessageView, NodeId, Shape, Span};
use litemap::LiteMap;
use ui_strings::fill;
use worker_api::frame::{Frame, InFlightMessage};

use super::Scene;
use super::call::{draw_call, is_call};
use super::link::stop_distance;
use super::traffic::is_in_stream;
use crate::brush::{Align, Brush};
use crate::palette::Tint;
use crate::placement::geometry::{Area, Point, point};
use crate::placement::layout::Layout;
use crate::placement::partition::WALL_RADIUS_PX;
use crate::selection::Selection;

/// Further messages are only counted, in a line of text.
const MAX_GLYPHS: usize = 300;
/// While the run plays, messages have labels only if there are at most this many.
const MAX_MOVING_LABELS: usize = 4;
const MAX_PAUSED_LABELS: usize = 24;
/// A stalled message has no time of arrival. It takes this long to the cut, like half of a typical trip.
const TIME_TO_CUT: Span = Span(300);

/// Returns a message's position and direction, or `None` if an endpoint is not in the layout.
pub fn message_position(layout: &Layout, frame: &Frame, message: &InFlightMessage) -> Option<(Point, Point)> {
    let InFlightMessage { from, to, sent_at, .. } = *message;
    let lane = layout.lane(from, to)?;
    let part = |whole: Span| (frame.at.time.since(sent_at).0 as f64 / whole.0.max(1) as f64).min(1.0);
    let stop = || {
        let clearance = WALL_RADIUS_PX * layout.stroke_scale() + glyph_size(layout) * 0.7;
        let distance = stop_distance(layout, &lane, from, to);
        // A lane that meets a wall at a shallow angle must stop earlier to keep the same clearance.
        let (at, direction) = lane.locate(distance);
        let wall = layout.walls.iter().find(|wall| wall.line.distance(at) < 1.0);
        let steepness = wall.map_or(1.0, |wall| wall.line.direction().right().dot(direction).abs());
        (distance - clearance / steepness.max(0.2)).max(0.0)
    };
    let distance = match message.arrives_at {
        _ if message.stalled_index.is_some() => stop() * part(TIME_TO_CUT),
        Some(arrives) => lane.length() * part(arrives.since(sent_at)),
        // A held message waits halfway until the user delivers it.
        None => lane.length() / 2.0,
    };
    // An open lane meets a wall only while a node glides or is dragged to another side.
    let is_blocked = is_lane_cut(frame, from, to) || layout.distance_to_wall(&lane).is_some();
    Some(lane.locate(if is_blocked { distance.min(stop()) } else { distance }))
}

fn is_lane_cut(frame: &Frame, from: NodeId, to: NodeId) -> bool {
    let link = frame.links.binary_search_by_key(&(from.min(to), from.max(to)), |link| (link.a, link.b));
    link.is_ok_and(|index| if from < to { frame.links[index].a_to_b.is_cut } else { frame.links[index].b_to_a.is_cut })
}

fn glyph_size(layout: &Layout) -> f64 {
    14.0 * layout.stroke_scale()
}

/// Returns the messages that get a glyph, routine ones first. Of those that are stalled on one lane, only the first and
/// the newest routine one do, and the same of the others.
pub fn visible_messages(frame: &Frame) -> Vec<&InFlightMessage> {
    let is_routine = |message: &InFlightMessage| message.view.shape == Shape::Routine;
    let (stalled, mut visible): (Vec<_>, Vec<_>) =
        frame.in_flight.iter().partition(|message| message.stalled_index.is_some());
    let mut per_lane: LiteMap<_, [&InFlightMessage; 2]> = LiteMap::new();
    for message in stalled {
        per_lane.entry((message.from, message.to, is_routine(message))).or_insert([message; 2])[1] = message;
    }
    for [first, newest] in per_lane.into_iter().map(|(_, ends)| ends) {
        visible.extend((first.id != newest.id).then_some(first).into_iter().chain([newest]));
    }
    visible.retain(|message| !is_in_stream(frame, message));
    visible.sort_by_key(|message| !is_routine(message));
    visible
}

/// Draws the messages. Their labels avoid `taken`, and are added to it.
pub(crate) fn draw_messages(scene: Scene, taken: &mut Vec<Area>) {
    let Scene { brush, layout, frame, options } = scene;
    let (size, messages) = (glyph_size(layout), visible_messages(frame));
    let hidden = messages.len().saturating_sub(MAX_GLYPHS);
    let mut moving = Vec::new();
    for message in &messages[hidden..] {
        let Some((at, direction)) = message_position(layout, frame, message) else { continue };
        let is_caused = options.followed_operation.as_ref().is_some_and(|operation| operation.caused(message));
        if is_caused || options.selection == Some(Selection::Message(message.id)) {
            brush.circle(at, size * 0.95 + 3.0);
            brush.stroke(&brush.palette.text, 1.6);
        }
        if is_call(frame, message) {
            draw_call(scene, at, message);
            continue;
        }

        let is_told =
            options.actors.is_empty() || [message.from, message.to].iter().any(|id| options.actors.contains(id));
        brush.with_alpha(if is_told { 1.0 } else { 0.35 }, || {
            draw_glyph(brush, at, direction, size, &message.view, message.bytes)
        });
        if is_told && message.view.shape != Shape::Routine && message.stalled_index.is_none() {
            moving.push((message.view.label.as_str(), at, direction));
        }
    }
    if !options.is_moving {
        moving
            .iter()
            .for_each(|(_, at, direction)| draw_direction(brush, at.plus(*direction, size * 0.75 + 6.0), *direction));
    }
    if moving.len() <= if options.is_moving { MAX_MOVING_LABELS } else { MAX_PAUSED_LABELS } {
        let font = brush.palette.mono(500, 11.5 * layout.stroke_scale());
        taken.extend(moving.iter().map(|(_, at, _)| Area::around(*at, size * 0.4, size * 0.4)));
        for (label, at, direction) in moving {
            let places = [direction, Point::default().plus(direction, -1.0)].map(|direction| (at, direction));
            scene.label_beside(label, font, &brush.palette.text_secondary, places, taken);
        }
    }
    if hidden > 0 {
        let (text, at) =
            (fill(options.strings.more_in_flight, &[&hidden]), point(layout.width / 2.0, layout.height - 3.0));
        brush.outlined_text(&text, at, brush.palette.sans(400, 11.0), &brush.palette.text_secondary, Align::Centre);
    }
}

/// Draws an arrow that shows where a paused message is going.
fn draw_direction(brush: &Brush, tip: Point, direction: Point) {
    let (back, aside) = (tip.plus(direction, -4.0), direction.right());
    brush.path(&[back.plus(aside, 3.5), tip, back.plus(aside, -3.5)], false);
    brush.stroke(&brush.palette.text_secondary, 1.4);
}

pub(super) fn draw_glyph(brush: &Brush, at: Point, direction: Point, size: f64, tag: &MessageView, bytes: u32) {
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
            brush.circle(at, (size * 0.2).max(2.2));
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
        Shape::Proposal if tag.fill == Fill::Request => {
            let envelope = Area::around(at, half * 1.25, half * 0.85);
            brush.rounded_area(envelope, 1.8);
            brush.fill(fill);
            brush.stroke(&tint.line, line * 0.8);
            let flap = [(-1.15, -0.7), (0.0, 0.2), (1.15, -0.7)].map(|(x, y)| at.plus(point(x, y), half));
            brush.path(&flap, false);
            return brush.stroke(&tint.line, line * 0.7);
        }
        // A pointed tag, which shows its direction.
        Shape::Proposal | Shape::Decision => {
            let corners = [(-1.0, -0.9), (0.55, -0.9), (1.45, 0.0), (0.55, 0.9), (-1.0, 0.9)];
            brush.path(&corners.map(|(x, y)| at.plus(direction, x * half).plus(direction.right(), y * half)), true);
        }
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
