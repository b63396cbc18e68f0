//! Where things stand on the space-time diagram: nodes side by side, time downwards. Pure.

use std::collections::vec_deque::Iter;

use describe::{NodeId, Time};
use worker_api::{TraceKind, TraceLine};

use crate::axis::Axis;
use crate::stage::place::geometry::{Segment, point};
use crate::trail::{Trail, receiver};

/// The names above, and the faults at the left.
pub const HEAD: f64 = 30.0;
pub const GUTTER: f64 = 58.0;
const RIGHT: f64 = 26.0;
/// The playhead's height, as a share of what is below the names.
const PLAYHEAD: f64 = 0.7;

/// How the diagram is looked at: pixels for the whole axis, and how far it is pushed from where the playhead keeps it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Look {
    pub whole: f64,
    pub pushed: f64,
}

#[derive(Clone, Copy)]
pub struct Lay<'a> {
    pub axis: &'a Axis,
    pub now: Time,
    pub width: f64,
    pub height: f64,
    nodes: usize,
    whole: f64,
    /// Where the axis begins, as a rule above all that is in sight.
    start: f64,
}

impl<'a> Lay<'a> {
    pub fn new(axis: &'a Axis, look: Look, now: Time, [width, height]: [f64; 2], nodes: usize) -> Self {
        let Look { whole, pushed } = look;
        let playhead = HEAD + (height - HEAD) * PLAYHEAD + pushed;
        Lay { axis, now, width, height, nodes, whole, start: playhead - axis.at(now) * whole }
    }

    /// The same, with heights measured from an instant.
    pub fn starting(&self, from: Time) -> Self {
        Lay { start: -self.axis.at(from) * self.whole, ..*self }
    }

    pub fn x(&self, node: NodeId) -> f64 {
        let room = self.width - GUTTER - RIGHT;
        let gaps = self.nodes.saturating_sub(1).max(1) as f64;
        GUTTER + room * f64::from(node.0) / gaps
    }

    pub fn y(&self, time: Time) -> f64 {
        self.start + self.axis.at(time) * self.whole
    }

    pub fn time(&self, y: f64) -> Time {
        self.axis.time((y - self.start) / self.whole.max(1.0))
    }

    /// The times at the upper and lower edge.
    pub fn sight(&self) -> (Time, Time) {
        (self.time(HEAD), self.time(self.height))
    }

    /// What is between the edges.
    pub fn in_sight<'t>(&self, trail: &'t Trail) -> Iter<'t, TraceLine> {
        let (top, bottom) = self.sight();
        trail.between(top, bottom)
    }

    /// A flight as a line: where it left and where it ends or was seen last. Half of it is a guess if an end is not known.
    pub fn arrow(&self, left: &TraceLine, ended: Option<&TraceLine>, to: NodeId) -> Segment {
        let (a, across) = (point(self.x(left.node), self.y(left.at.time)), self.x(to) - self.x(left.node));
        let b = match ended {
            // It got nowhere: the cross stands on the way.
            Some(end) if end.kind == TraceKind::Drop => point(a.x + across * 0.6, self.y(end.at.time).max(a.y + 6.0)),
            Some(end) => point(a.x + across, self.y(end.at.time)),
            None => point(a.x + across * 0.3, a.y + 10.0),
        };
        Segment { a, b }
    }

    /// The entry nearest to a point, within reach: a message by its line, everything else by its place.
    pub fn under(&self, trail: &Trail, x: f64, y: f64) -> Option<u32> {
        let (from, to) = (self.time(y - REACH), self.time(y + REACH));
        let mut best: Option<(f64, u32)> = None;
        let mut offer = |distance: f64, number: u32| {
            if distance < REACH && best.is_none_or(|(nearest, _)| distance < nearest) {
                best = Some((distance, number));
            }
        };
        for entry in trail.between(from, to) {
            let own = point(self.x(entry.node), self.y(entry.at.time)).distance(point(x, y));
            offer(own - if entry.kind.is_message() { 0.0 } else { 2.0 }, entry.number);
        }
        // Lines that pass by left earlier.
        for entry in trail.between(Time::ZERO, to).rev().take(MOST) {
            if entry.kind == TraceKind::Send {
                let (_, ended) = trail.flight(entry.detail);
                let line = self.arrow(entry, ended, receiver(entry));
                let penalty = if entry.is_routine { 3.0 } else { 1.0 };
                offer(line.distance(point(x, y)) + penalty, entry.number);
            }
        }
        best.map(|(_, number)| number)
    }
}

/// Entries among which the line at a point is looked for.
const MOST: usize = 6_000;
const REACH: f64 = 8.0;

#[cfg(test)]
mod tests {
    use worker_api::frame::Position;
    use worker_api::{TimelineView, TraceChunk};

    use super::*;
    use crate::axis::Scale;

    fn line(number: u32, cause: u32, time: u64, node: u16, code: TraceKind) -> TraceLine {
        TraceLine {
            number,
            cause,
            at: Position { time: Time(time), seq: 1 },
            node: NodeId(node),
            kind: code,
            subtype: 0,
            detail: (1 << 32) | 7,
            bytes: 0,
            is_routine: false,
            text: "".into(),
        }
    }

    fn trail() -> Trail {
        let mut trail = Trail::default();
        trail.follow(&TimelineView { revision: 1, ..TimelineView::default() }, Position::default());
        let entries = vec![line(1, 0, 200_000, 0, TraceKind::Send), line(2, 1, 600_000, 1, TraceKind::Deliver)];
        trail.take(TraceChunk { revision: 1, entries, has_more: false, message_names: Vec::new() });
        trail
    }

    /// Wherever the picture is pushed to, and however much there is.
    #[test]
    fn what_is_in_sight_is_never_nothing() {
        let timeline = TimelineView { revision: 1, end: Time(1_000_000), ..TimelineView::default() };
        let axis = Axis::new(Scale::Clock, &timeline, Time::ZERO);
        let mut trail = Trail::default();
        trail.follow(&timeline, Position::default());
        let entries = (1..=20_000).map(|number| line(number, 0, u64::from(number) * 50, 0, TraceKind::Fire)).collect();
        trail.take(TraceChunk { revision: 1, entries, has_more: false, message_names: Vec::new() });
        let seen = |now: u64, pushed: f64| {
            let look = Look { whole: 5_000.0, pushed };
            let lay = Lay::new(&axis, look, Time(now), [300.0, 530.0], 2);
            let numbers: Vec<u32> = lay.in_sight(&trail).map(|entry| entry.number).collect();
            (numbers.first().copied(), numbers.len())
        };
        assert_eq!(seen(500_000, 0.0), (Some(8_600), 2_001), "a tenth of it is in sight");
        assert_eq!(seen(900_000, 3_000.0), (Some(4_600), 2_001), "long before the playhead");
        assert_eq!(seen(100_000, -3_000.0), (Some(12_600), 2_001), "and long behind it");
    }

    #[test]
    fn a_point_on_an_arrow_finds_its_message() {
        let timeline = TimelineView { end: Time(1_000_000), ..TimelineView::default() };
        let axis = Axis::new(Scale::Clock, &timeline, Time::ZERO);
        let look = Look { whole: 500.0, pushed: 0.0 };
        let lay = Lay::new(&axis, look, Time(500_000), [300.0, 500.0], 2);
        let trail = trail();
        let middle = (lay.x(NodeId(0)) + lay.x(NodeId(1))) / 2.0;
        let y = lay.y(Time(400_000));
        assert_eq!(lay.under(&trail, middle, y), Some(1));
        assert_eq!(lay.under(&trail, lay.x(NodeId(1)), lay.y(Time(600_000))), Some(2));
        assert_eq!(lay.under(&trail, middle, y + 60.0), None);
    }

    #[test]
    fn heights_and_times_agree() {
        let timeline = TimelineView { end: Time(1_000_000), ..TimelineView::default() };
        let axis = Axis::new(Scale::Clock, &timeline, Time::ZERO);
        let look = Look { whole: 2_000.0, pushed: 13.0 };
        let lay = Lay::new(&axis, look, Time(300_000), [300.0, 500.0], 5);
        let there = lay.time(lay.y(Time(350_000)));
        assert!(there.0.abs_diff(350_000) < 5, "{there}");
    }
}
