//! Aggregate traffic. Calls are lines with moving dots, wider at higher rates.

use describe::{NodeId, Shape};
use worker_api::frame::{Frame, InFlightMessage};

use crate::brush::Brush;
use crate::placement::geometry::Segment;
use crate::placement::layout::Layout;
use crate::placement::polyline::Polyline;

/// A common multiple of the dash patterns' lengths, so that the offset wraps without a visible jump.
const DASH_PERIOD_PX: f64 = 84.0;
const DASH_PX_PER_MS: f64 = 0.035;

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

/// A path with the calls per second that it carries.
struct TrafficLine {
    line: Polyline,
    rate: u32,
    failing: u32,
    is_accusation: bool,
}

/// Returns a line for each stream of calls. A caller's streams to one row of instances share their first segment, which
/// gets a line of its own with their total rate.
fn traffic_lines(layout: &Layout, frame: &Frame) -> Vec<TrafficLine> {
    let mut lines = Vec::new();
    for node in &frame.nodes {
        let mut trunks: Vec<TrafficLine> = Vec::new();
        for stream in &node.view.call_streams {
            let Some(line) = layout.link_path(node.id, stream.to) else { continue };
            if stream.is_suspicion() {
                // Across a wall, everyone suspects everyone.
                let is_notable = !layout.are_divided(node.id, stream.to);
                lines.extend(is_notable.then_some(TrafficLine { line, rate: 0, failing: 0, is_accusation: true }));
                continue;
            }
            let line = layout.distance_to_wall(&line).map(|distance| line.slice(0.0, distance)).unwrap_or(line);
            if let [start, corner, _, _] = *line.points() {
                let line = Polyline::new(start, [], corner);
                match trunks.iter_mut().find(|trunk| trunk.line.point_at(1.0).distance(corner) < 1.0) {
                    Some(trunk) => trunk.rate += stream.rate,
                    None => trunks.push(TrafficLine { line, rate: stream.rate, failing: 0, is_accusation: false }),
                }
            }
            lines.push(TrafficLine { line, rate: stream.rate, failing: stream.failing, is_accusation: false });
        }
        lines.append(&mut trunks);
    }
    lines
}

pub fn draw_streams(brush: &Brush, layout: &Layout, frame: &Frame, dash_offset: f64) {
    let lines = traffic_lines(layout, frame);
    if lines.is_empty() {
        return;
    }
    let palette = brush.palette;
    let trace = |rates: std::ops::Range<u32>, part: fn(&TrafficLine) -> u32| {
        brush.canvas.begin_path();
        for traffic in lines.iter().filter(|traffic| rates.contains(&part(traffic))) {
            let start = traffic.line.points()[0];
            brush.canvas.move_to(start.x, start.y);
            traffic.line.segments().for_each(|Segment { b, .. }| brush.canvas.line_to(b.x, b.y));
        }
    };
    brush.canvas.set_line_cap("round");
    brush.canvas.set_line_dash_offset(-dash_offset);
    // One line width per order of magnitude.
    for (rates, width) in [(1..10, 1.5), (10..100, 3.5), (100..1_000, 6.0), (1_000..u32::MAX, 9.0)] {
        trace(rates, |traffic| traffic.rate);
        let width = if layout.is_compact { width * 0.6 } else { width };
        brush.stroke(&palette.border_strong, width);
        brush.dash(&[0.1, 20.9]);
        brush.stroke(&palette.text_muted, (width * 0.7).max(1.8));
        brush.solid();
    }
    brush.canvas.set_line_cap("butt");
    brush.dash(&[8.0, 6.0]);
    trace(1..u32::MAX, |traffic| traffic.failing);
    brush.stroke(&palette.critical, 2.0);
    brush.dash(&[2.0, 4.0]);
    for TrafficLine { line, .. } in lines.iter().filter(|traffic| traffic.is_accusation) {
        brush.polyline(line, &palette.text_secondary, 1.6);
        let tip = Segment { a: line.locate(line.length() - 4.0).0, b: line.point_at(1.0) };
        brush.path(&tip.arrowhead(8.0), true);
        brush.fill(&palette.text_secondary);
    }
    brush.solid();
    brush.canvas.set_line_dash_offset(0.0);
}
