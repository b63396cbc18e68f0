//! Aggregate traffic. Calls are lines with moving dots, wider at higher rates. A node's load is a fill level, with its
//! queued requests below it.

use describe::{Load, NodeId, NodeKind, Shape};
use worker_api::frame::{Frame, InFlightMessage};

use crate::stage::brush::{Align, Brush};
use crate::stage::placement::geometry::{Point, Segment, point};
use crate::stage::placement::layout::{Layout, NodePlacement};

/// A common multiple of the dash patterns' lengths, so that the offset wraps without a visible jump.
const DASH_PERIOD_PX: f64 = 84.0;
const DASH_PX_PER_MS: f64 = 0.035;
/// The distance between the line of failing calls and the main line.
const FAILURE_OFFSET_PX: f64 = 5.0;

pub fn advance_dash_offset(dash_offset: f64, milliseconds: f64) -> f64 {
    (dash_offset + milliseconds.min(100.0) * DASH_PX_PER_MS) % DASH_PERIOD_PX
}

/// Whether a message is represented by a traffic line instead of a glyph.
pub fn is_in_stream(frame: &Frame, message: &InFlightMessage) -> bool {
    let calls = |from: NodeId, to: NodeId| {
        let streams = frame.nodes.get(usize::from(from.0)).map(|node| &node.view.call_streams);
        streams.is_some_and(|streams| streams.iter().any(|stream| stream.to == to))
    };
    message.view.shape == Shape::Routine && (calls(message.from, message.to) || calls(message.to, message.from))
}

/// A line segment with the calls per second that it carries.
pub struct TrafficLine {
    from: NodeId,
    pub line: Segment,
    rate: u32,
    failing: u32,
    is_accusation: bool,
}

/// Routes all traffic. Calls to a row of instances go to the row's first instance and continue behind the row.
pub fn traffic_lines(layout: &Layout, frame: &Frame) -> Vec<TrafficLine> {
    let mut lines: Vec<TrafficLine> = Vec::new();
    let mut accusations = Vec::new();
    let mut add = |from: NodeId, line: Segment, rate: u32, failing: u32| match lines
        .iter_mut()
        .find(|traffic| traffic.from == from && traffic.line == line)
    {
        Some(traffic) => (traffic.rate, traffic.failing) = (traffic.rate + rate, traffic.failing + failing),
        None => lines.push(TrafficLine { from, line, rate, failing, is_accusation: false }),
    };
    for node in &frame.nodes {
        for stream in &node.view.call_streams {
            let Some(placement) = layout.placement(stream.to) else { continue };
            let Some(start) = layout.placement(node.id) else { continue };
            if stream.is_suspicion() {
                let line = Segment { a: start.at, b: placement.at }
                    .trimmed(start.half_size.x + 4.0, placement.half_size.x + 6.0);
                accusations.push(TrafficLine { from: node.id, line, rate: 0, failing: 0, is_accusation: true });
                continue;
            }
            let in_row =
                |other: &&NodePlacement| other.kind == NodeKind::Instance && (other.at.y - placement.at.y).abs() < 0.5;
            let row = layout.placements.iter().filter(in_row);
            let first = row.min_by(|p, q| p.at.x.total_cmp(&q.at.x)).unwrap_or(placement);
            let left = |placement: &NodePlacement| point(placement.at.x - placement.half_size.x - 4.0, placement.at.y);
            let traffic = start.at.to(left(first)).unit();
            let a = start.at.plus(traffic, start.half_size.x + 6.0);
            let line = Segment { a, b: left(first) };
            if first.at.x == placement.at.x {
                add(node.id, line, stream.rate, stream.failing);
                continue;
            }
            add(node.id, line, stream.rate, 0);
            add(stream.to, Segment { a: line.b, b: left(placement) }, stream.rate, 0);
            // Failing calls are routed above the row, so that their target is visible.
            let above = |x: f64| point(x, placement.at.y - placement.half_size.y - FAILURE_OFFSET_PX - 3.0);
            let corner = above(line.b.x);
            add(node.id, Segment { a, b: corner }, 0, stream.failing);
            add(stream.to, Segment { a: corner, b: above(placement.at.x) }, 0, stream.failing);
        }
    }
    lines.append(&mut accusations);
    lines
}

pub fn draw_streams(brush: &Brush, layout: &Layout, frame: &Frame, dash_offset: f64) {
    let lines = traffic_lines(layout, frame);
    if lines.is_empty() {
        return;
    }
    let palette = brush.palette;
    let trace = |rates: std::ops::Range<u32>, part: fn(&TrafficLine) -> u32, aside: f64| {
        brush.canvas.begin_path();
        for Segment { a, b } in
            lines.iter().filter(|traffic| rates.contains(&part(traffic))).map(|traffic| traffic.line.shifted(aside))
        {
            brush.canvas.move_to(a.x, a.y);
            brush.canvas.line_to(b.x, b.y);
        }
    };
    brush.canvas.set_line_cap("round");
    brush.canvas.set_line_dash_offset(-dash_offset);
    // One line width per order of magnitude.
    for (rates, width) in [(1..10, 1.5), (10..100, 3.5), (100..1_000, 6.0), (1_000..u32::MAX, 9.0)] {
        trace(rates, |traffic| traffic.rate, 0.0);
        let width = if layout.is_compact { width * 0.6 } else { width };
        brush.stroke(&palette.line2, width);
        brush.dash(&[0.1, 20.9]);
        brush.stroke(&palette.ink3, (width * 0.7).max(1.8));
        brush.solid();
    }
    brush.canvas.set_line_cap("butt");
    brush.dash(&[8.0, 6.0]);
    trace(1..u32::MAX, |traffic| traffic.failing, FAILURE_OFFSET_PX);
    brush.stroke(&palette.ink, 1.8);
    for TrafficLine { line, .. } in lines.iter().filter(|traffic| traffic.is_accusation) {
        brush.line(*line, &palette.ink, 1.4);
        brush.path(&line.arrowhead(10.0), true);
        brush.fill(&palette.ink);
    }
    brush.solid();
    brush.canvas.set_line_dash_offset(0.0);
}

/// Fills the current path in proportion to the load. The fill is dark if requests are queued.
pub fn draw_load(brush: &Brush, placement: &NodePlacement, load: &Load) {
    let palette = brush.palette;
    let Point { x: w, y: h } = placement.half_size;
    let level = 2.0 * h * f64::from(load.active.min(load.capacity)) / f64::from(load.capacity.max(1));
    brush.canvas.clip();
    brush.canvas.begin_path();
    brush.canvas.rect(placement.at.x - w, placement.at.y + h - level, 2.0 * w, level);
    brush.fill(if load.queued > 0 { &palette.ink2 } else { &palette.line2 });
}

/// Draws one square per queued request, or two squares and a count if they do not fit.
pub fn draw_waiting(brush: &Brush, placement: &NodePlacement, load: &Load) {
    if load.queued == 0 {
        return;
    }
    let (size, pitch) = (4.0, 6.0);
    let capacity = (2.0 * placement.half_size.x / pitch) as u32;
    let shown = if load.queued > capacity { 2 } else { load.queued };
    let (left, top) = (placement.at.x - placement.half_size.x + 1.0, placement.at.y + placement.half_size.y + 4.0);
    brush.canvas.begin_path();
    for index in 0..shown {
        brush.canvas.rect(left + pitch * f64::from(index), top, size, size);
    }
    brush.fill(&brush.palette.ink);
    if shown < load.queued {
        let at = point(left + 2.0 * pitch + 1.0, top + 6.0);
        let font = brush.palette.mono(600, 10.0);
        brush.text(&load.queued.to_string(), at, font, &brush.palette.ink, Align::Left);
    }
}
