//! What is too much to be shown one by one: calls as lines that are as wide as they are many, with dots that run along; and how much
//! a node has to do, as a level in it, with who waits as a queue below it.

use describe::{Load, NodeId, NodeKind, Shape};
use worker_api::frame::{Frame, InFlightMessage};

use crate::stage::brush::{Align, Brush};
use crate::stage::place::geometry::{Point, Segment, point};
use crate::stage::place::layout::{Layout, Place};

/// Pixels after which what runs along looks as before, and how many it runs in a millisecond.
const PERIOD: f64 = 84.0;
const SPEED: f64 = 0.035;
/// How far what fails runs beside the rest.
const ASIDE: f64 = 5.0;

/// How far the dots are, so many milliseconds later.
pub fn further(run: f64, milliseconds: f64) -> f64 {
    (run + milliseconds.min(100.0) * SPEED) % PERIOD
}

/// Whether a message is one of the many that are shown as a line.
pub fn is_in_stream(frame: &Frame, flight: &InFlightMessage) -> bool {
    let calls = |from: NodeId, to: NodeId| {
        let streams = frame.nodes.get(usize::from(from.0)).map(|node| &node.view.call_streams);
        streams.is_some_and(|streams| streams.iter().any(|stream| stream.to == to))
    };
    flight.view.shape == Shape::Routine && (calls(flight.from, flight.to) || calls(flight.to, flight.from))
}

/// A stretch of a way, and what runs along it in a second.
pub struct Way {
    from: NodeId,
    pub line: Segment,
    rate: u32,
    failing: u32,
    accuses: bool,
}

/// Where many stand in a row, what goes to them goes to its beginning first, and on behind them.
pub fn ways(layout: &Layout, frame: &Frame) -> Vec<Way> {
    let mut ways: Vec<Way> = Vec::new();
    let mut accusations = Vec::new();
    let mut put = |from: NodeId, line: Segment, rate: u32, failing: u32| match ways
        .iter_mut()
        .find(|way| way.from == from && way.line == line)
    {
        Some(way) => (way.rate, way.failing) = (way.rate + rate, way.failing + failing),
        None => ways.push(Way { from, line, rate, failing, accuses: false }),
    };
    for node in &frame.nodes {
        for stream in &node.view.call_streams {
            let Some(place) = layout.place(stream.to) else { continue };
            let Some(start) = layout.place(node.id) else { continue };
            if stream.is_suspicion() {
                let line = Segment { a: start.at, b: place.at }.trimmed(start.half.x + 4.0, place.half.x + 6.0);
                accusations.push(Way { from: node.id, line, rate: 0, failing: 0, accuses: true });
                continue;
            }
            let in_row = |other: &&Place| other.kind == NodeKind::Instance && (other.at.y - place.at.y).abs() < 0.5;
            let row = layout.places.iter().filter(in_row);
            let first = row.min_by(|p, q| p.at.x.total_cmp(&q.at.x)).unwrap_or(place);
            let left = |place: &Place| point(place.at.x - place.half.x - 4.0, place.at.y);
            let way = start.at.to(left(first)).unit();
            let a = start.at.plus(way, start.half.x + 6.0);
            let line = Segment { a, b: left(first) };
            if first.at.x == place.at.x {
                put(node.id, line, stream.rate, stream.failing);
                continue;
            }
            put(node.id, line, stream.rate, 0);
            put(stream.to, Segment { a: line.b, b: left(place) }, stream.rate, 0);
            // What fails goes above the row, where it can be seen to whom.
            let above = |x: f64| point(x, place.at.y - place.half.y - ASIDE - 3.0);
            let corner = above(line.b.x);
            put(node.id, Segment { a, b: corner }, 0, stream.failing);
            put(stream.to, Segment { a: corner, b: above(place.at.x) }, 0, stream.failing);
        }
    }
    ways.append(&mut accusations);
    ways
}

pub fn draw_streams(brush: &Brush, layout: &Layout, frame: &Frame, run: f64) {
    let ways = ways(layout, frame);
    if ways.is_empty() {
        return;
    }
    let palette = brush.palette;
    let trace = |rates: std::ops::Range<u32>, part: fn(&Way) -> u32, aside: f64| {
        brush.on.begin_path();
        for Segment { a, b } in ways.iter().filter(|way| rates.contains(&part(way))).map(|way| way.line.shifted(aside))
        {
            brush.on.move_to(a.x, a.y);
            brush.on.line_to(b.x, b.y);
        }
    };
    brush.on.set_line_cap("round");
    brush.on.set_line_dash_offset(-run);
    // A step for each magnitude.
    for (rates, width) in [(1..10, 1.5), (10..100, 3.5), (100..1_000, 6.0), (1_000..u32::MAX, 9.0)] {
        trace(rates, |way| way.rate, 0.0);
        let width = if layout.compact { width * 0.6 } else { width };
        brush.stroke(&palette.line2, width);
        brush.dash(&[0.1, 20.9]);
        brush.stroke(&palette.ink3, (width * 0.7).max(1.8));
        brush.solid();
    }
    brush.on.set_line_cap("butt");
    brush.dash(&[8.0, 6.0]);
    trace(1..u32::MAX, |way| way.failing, ASIDE);
    brush.stroke(&palette.ink, 1.8);
    for Way { line, .. } in ways.iter().filter(|way| way.accuses) {
        brush.line(*line, &palette.ink, 1.4);
        brush.path(&line.arrowhead(10.0), true);
        brush.fill(&palette.ink);
    }
    brush.solid();
    brush.on.set_line_dash_offset(0.0);
}

/// How much of it is filled; all, and dark, where somebody has to wait.
pub fn draw_level(brush: &Brush, place: &Place, load: &Load) {
    let palette = brush.palette;
    let Point { x: w, y: h } = place.half;
    let level = 2.0 * h * f64::from(load.active.min(load.capacity)) / f64::from(load.capacity.max(1));
    brush.on.clip();
    brush.on.begin_path();
    brush.on.rect(place.at.x - w, place.at.y + h - level, 2.0 * w, level);
    brush.fill(if load.queued > 0 { &palette.ink2 } else { &palette.line2 });
}

/// A square for each who waits, or a few of them and a number.
pub fn draw_waiting(brush: &Brush, place: &Place, load: &Load) {
    if load.queued == 0 {
        return;
    }
    let (size, pitch) = (4.0, 6.0);
    let room = (2.0 * place.half.x / pitch) as u32;
    let shown = if load.queued > room { 2 } else { load.queued };
    let (left, top) = (place.at.x - place.half.x + 1.0, place.at.y + place.half.y + 4.0);
    brush.on.begin_path();
    for turn in 0..shown {
        brush.on.rect(left + pitch * f64::from(turn), top, size, size);
    }
    brush.fill(&brush.palette.ink);
    if shown < load.queued {
        let at = point(left + 2.0 * pitch + 1.0, top + 6.0);
        let font = brush.palette.mono(600, 10.0);
        brush.text(&load.queued.to_string(), at, font, &brush.palette.ink, Align::Left);
    }
}
