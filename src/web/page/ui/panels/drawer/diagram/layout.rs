//! The geometry of the space-time diagram: one column per node, and time running downwards.

use std::collections::vec_deque::Iter;

use describe::{NodeId, Time};
use stage::placement::geometry::{Segment, point};
use worker_api::{TraceKind, TraceLine};

use crate::model::axis::TimeAxis;
use crate::model::trace_cache::{TraceCache, receiver};

/// The header has the node names, and the left gutter has the faults.
pub const HEADER_HEIGHT_PX: f64 = 30.0;
pub const LEFT_GUTTER_PX: f64 = 58.0;
const RIGHT_MARGIN_PX: f64 = 26.0;
/// The playhead's default position, as a fraction of the height below the header.
const PLAYHEAD_FRACTION: f64 = 0.7;

/// Zoom and pan.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Viewport {
    /// The length of the whole time axis.
    pub axis_length_px: f64,
    /// The vertical offset from the position that follows the playhead.
    pub pan_px: f64,
}

/// Converts between nodes and times, and canvas coordinates.
#[derive(Clone, Copy)]
pub struct Layout<'a> {
    pub axis: &'a TimeAxis,
    pub now: Time,
    pub width: f64,
    pub height: f64,
    node_count: usize,
    axis_length_px: f64,
    /// The y of time zero, usually far above the canvas.
    origin_y: f64,
}

impl<'a> Layout<'a> {
    pub fn new(
        axis: &'a TimeAxis,
        viewport: Viewport,
        now: Time,
        [width, height]: [f64; 2],
        node_count: usize,
    ) -> Self {
        let Viewport { axis_length_px, pan_px } = viewport;
        let playhead = HEADER_HEIGHT_PX + (height - HEADER_HEIGHT_PX) * PLAYHEAD_FRACTION + pan_px;
        Layout {
            axis,
            now,
            width,
            height,
            node_count,
            axis_length_px,
            origin_y: playhead - axis.fraction_at(now) * axis_length_px,
        }
    }

    /// Returns the same layout with y measured from the time `from`.
    pub fn relative_to(&self, from: Time) -> Self {
        Layout { origin_y: -self.axis.fraction_at(from) * self.axis_length_px, ..*self }
    }

    pub fn x(&self, node: NodeId) -> f64 {
        let usable_width = self.width - LEFT_GUTTER_PX - RIGHT_MARGIN_PX;
        let gaps = self.node_count.saturating_sub(1).max(1) as f64;
        LEFT_GUTTER_PX + usable_width * f64::from(node.0) / gaps
    }

    pub fn y(&self, time: Time) -> f64 {
        self.origin_y + self.axis.fraction_at(time) * self.axis_length_px
    }

    pub fn time(&self, y: f64) -> Time {
        self.axis.time_at((y - self.origin_y) / self.axis_length_px.max(1.0))
    }

    /// Returns the times at the top and bottom edges.
    pub fn visible_range(&self) -> (Time, Time) {
        (self.time(HEADER_HEIGHT_PX), self.time(self.height))
    }

    pub fn visible_entries<'t>(&self, trace: &'t TraceCache) -> Iter<'t, TraceLine> {
        let (top, bottom) = self.visible_range();
        trace.between(top, bottom)
    }

    /// Returns the line of a message, from its send to its delivery. A dropped or undelivered message stops part way.
    pub fn arrow(&self, send: &TraceLine, arrival: Option<&TraceLine>, to: NodeId) -> Segment {
        let (a, dx) = (point(self.x(send.node), self.y(send.at.time)), self.x(to) - self.x(send.node));
        let b = match arrival {
            Some(end) if end.kind == TraceKind::Drop => point(a.x + dx * 0.6, self.y(end.at.time).max(a.y + 6.0)),
            Some(end) => point(a.x + dx, self.y(end.at.time)),
            None => point(a.x + dx * 0.3, a.y + 10.0),
        };
        Segment { a, b }
    }

    /// Returns the number of the trace entry nearest to a point, within `HIT_RADIUS_PX`. A message is hit anywhere
    /// along its arrow.
    pub fn hit_test(&self, trace: &TraceCache, x: f64, y: f64) -> Option<u32> {
        let (from, to) = (self.time(y - HIT_RADIUS_PX), self.time(y + HIT_RADIUS_PX));
        let mut best: Option<(f64, u32)> = None;
        let mut consider = |distance: f64, number: u32| {
            if distance < HIT_RADIUS_PX && best.is_none_or(|(nearest, _)| distance < nearest) {
                best = Some((distance, number));
            }
        };
        for entry in trace.between(from, to) {
            let distance = point(self.x(entry.node), self.y(entry.at.time)).distance(point(x, y));
            consider(distance - if entry.kind.is_message() { 0.0 } else { 2.0 }, entry.number);
        }
        // An arrow that passes the point may have been sent much earlier.
        for entry in trace.between(Time::ZERO, to).rev().take(MAX_HIT_TEST_ENTRIES) {
            if entry.kind == TraceKind::Send {
                let (_, arrival) = trace.send_and_end(entry.detail);
                let line = self.arrow(entry, arrival, receiver(entry));
                let penalty = if entry.is_routine { 3.0 } else { 1.0 };
                consider(line.distance(point(x, y)) + penalty, entry.number);
            }
        }
        best.map(|(_, number)| number)
    }
}

/// A hit test searches at most this many earlier entries for arrows.
const MAX_HIT_TEST_ENTRIES: usize = 6_000;
const HIT_RADIUS_PX: f64 = 8.0;

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;
    use worker_api::frame::Position;
    use worker_api::{TimelineView, TraceChunk};

    use super::*;
    use crate::model::axis::TimeScale;

    fn line(number: u32, cause: u32, time: u64, node: u16, kind: TraceKind) -> TraceLine {
        TraceLine {
            number,
            cause,
            at: Position { time: Time(time), seq: 1 },
            node: NodeId(node),
            kind,
            subtype: 0,
            detail: (1 << 32) | 7,
            bytes: 0,
            is_routine: false,
            text: "".into(),
            operation: None,
        }
    }

    fn trace() -> TraceCache {
        let mut trace = TraceCache::default();
        trace.sync(&TimelineView { revision: 1, ..TimelineView::default() }, Position::default());
        let entries = vec![line(1, 0, 200_000, 0, TraceKind::Send), line(2, 1, 600_000, 1, TraceKind::Deliver)];
        trace.append(TraceChunk { revision: 1, entries, has_more: false, message_names: Vec::new() });
        trace
    }

    #[wasm_bindgen_test]
    fn visible_entries_are_found_at_any_pan() {
        let timeline = TimelineView { revision: 1, end: Time(1_000_000), ..TimelineView::default() };
        let axis = TimeAxis::new(TimeScale::Linear, &timeline, Time::ZERO);
        let mut trace = TraceCache::default();
        trace.sync(&timeline, Position::default());
        let entries = (1..=20_000).map(|number| line(number, 0, u64::from(number) * 50, 0, TraceKind::Fire)).collect();
        trace.append(TraceChunk { revision: 1, entries, has_more: false, message_names: Vec::new() });
        let visible = |now: u64, pan_px: f64| {
            let viewport = Viewport { axis_length_px: 5_000.0, pan_px };
            let layout = Layout::new(&axis, viewport, Time(now), [300.0, 530.0], 2);
            let numbers: Vec<u32> = layout.visible_entries(&trace).map(|entry| entry.number).collect();
            (numbers.first().copied(), numbers.len())
        };
        assert_eq!(visible(500_000, 0.0), (Some(8_600), 2_001), "a tenth of the trace is visible");
        assert_eq!(visible(900_000, 3_000.0), (Some(4_600), 2_001), "long before the playhead");
        assert_eq!(visible(100_000, -3_000.0), (Some(12_600), 2_001), "long after the playhead");
    }

    #[wasm_bindgen_test]
    fn hit_test_finds_the_message_of_an_arrow() {
        let timeline = TimelineView { end: Time(1_000_000), ..TimelineView::default() };
        let axis = TimeAxis::new(TimeScale::Linear, &timeline, Time::ZERO);
        let viewport = Viewport { axis_length_px: 500.0, pan_px: 0.0 };
        let layout = Layout::new(&axis, viewport, Time(500_000), [300.0, 500.0], 2);
        let trace = trace();
        let middle = (layout.x(NodeId(0)) + layout.x(NodeId(1))) / 2.0;
        let y = layout.y(Time(400_000));
        assert_eq!(layout.hit_test(&trace, middle, y), Some(1));
        assert_eq!(layout.hit_test(&trace, layout.x(NodeId(1)), layout.y(Time(600_000))), Some(2));
        assert_eq!(layout.hit_test(&trace, middle, y + 60.0), None);
    }

    #[wasm_bindgen_test]
    fn time_is_the_inverse_of_y() {
        let timeline = TimelineView { end: Time(1_000_000), ..TimelineView::default() };
        let axis = TimeAxis::new(TimeScale::Linear, &timeline, Time::ZERO);
        let viewport = Viewport { axis_length_px: 2_000.0, pan_px: 13.0 };
        let layout = Layout::new(&axis, viewport, Time(300_000), [300.0, 500.0], 5);
        let round_trip = layout.time(layout.y(Time(350_000)));
        assert!(round_trip.0.abs_diff(350_000) < 5, "{round_trip}");
    }
}
