//! Aggregate traffic. Calls are lines with moving dots, wider at higher rates.

use std::f64::consts::TAU;

use describe::{NodeId, Shape};
use worker_api::frame::{Frame, InFlightMessage};

use crate::brush::Brush;
use crate::placement::geometry::Segment;
use crate::placement::layout::Layout;
use crate::placement::polyline::Polyline;

/// A common multiple of the dash patterns' lengths, so that the offset wraps without a visible jump.
const DASH_PERIOD_PX: f64 = 84.0;
const DASH_PX_PER_MS: f64 = 0.03;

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

fn draw_dots(brush: &Brush, line: &Polyline, offset: f64, radius: f64) {
    let length = line.length();
    let distances = (0..).map(|index| offset + DASH_PERIOD_PX * f64::from(index));
    brush.canvas.begin_path();
    for distance in distances.take_while(|distance| *distance < length) {
        let (at, _) = line.locate(distance);
        brush.canvas.move_to(at.x + radius, at.y);
        brush.canvas.arc(at, radius, 0.0..TAU, false);
    }
    brush.fill(&brush.palette.text_secondary);
}

/// The width follows the square root, so that 5 and 500 calls a second both fit.
fn flow_width(layout: &Layout, rate: u32) -> f64 {
    (f64::from(rate).sqrt() * layout.scale * if layout.is_compact { 0.6 } else { 1.0 }).clamp(1.5, 26.0)
}

pub fn draw_streams(brush: &Brush, layout: &Layout, frame: &Frame, dash_offset: f64) {
    let lines = traffic_lines(layout, frame);
    if lines.is_empty() {
        return;
    }
    let palette = brush.palette;
    let flows = || lines.iter().filter(|traffic| traffic.rate > 0);
    flows().for_each(|flow| brush.polyline(&flow.line, &palette.border_strong, flow_width(layout, flow.rate)));

    // Whole pixels, so that many frames need no repaint.
    let dash_offset = dash_offset.floor();
    brush.canvas.set_line_dash_offset(-dash_offset);
    for flow in flows() {
        // The failing part of a flow has dashes instead of dots.
        let width = flow_width(layout, flow.rate);
        if flow.failing > 0 {
            brush.dash(&[8.0, 6.0]);
            brush.polyline(
                &flow.line,
                &palette.critical,
                (width * f64::from(flow.failing) / f64::from(flow.rate)).clamp(1.5, width),
            );
        } else {
            draw_dots(brush, &flow.line, dash_offset, (width * 0.3).clamp(1.5, 4.0));
        }
    }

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
