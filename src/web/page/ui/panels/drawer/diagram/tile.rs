//! A tile: the shapes of a range of trace entries, with y relative to the first entry.

use describe::{NodeId, Time};
use rustc_hash::FxHashMap;
use stage::placement::geometry::{Point, Segment, point};
use worker_api::frame::Outcome;
use worker_api::{TraceKind, TraceLine};

use super::draw::Scene;
use super::layer::{Layer, Pen, ThemeColor};
use super::layout::Layout;
use crate::model::trace_cache::{TraceCache, receiver};

/// Limits the density of message labels to one per this much height.
const MIN_PX_PER_LABEL: f64 = 8.0;

#[derive(Default)]
pub struct Tile {
    pub from: Time,
    pub lines: Layer,
    pub arrowheads: Layer,
    pub labels: Vec<MessageLabel>,
    pub discs: Layer,
    pub symbols: Layer,
    /// Whether non-periodic messages were left out because they would overlap others.
    pub has_hidden_messages: bool,
}

/// The name of a message, next to its arrow.
pub struct MessageLabel {
    /// The number of the send entry.
    pub entry: u32,
    pub at: Point,
    half_width: f64,
}

impl MessageLabel {
    fn is_clear_of(&self, other: &MessageLabel) -> bool {
        (self.at.x - other.at.x).abs() > self.half_width + other.half_width + 4.0
            || (self.at.y - other.at.y).abs() > 12.0
    }
}

impl Tile {
    /// Builds the tile for `entries`. Its labels avoid those of `neighbors`.
    pub fn build<'t>(scene: &Scene<'_>, entries: impl Iterator<Item = &'t TraceLine>, neighbors: &[&Tile]) -> Tile {
        let mut entries = entries.peekable();
        let from = entries.peek().map_or(Time::ZERO, |first| first.at.time);
        let layout = scene.layout.relative_to(from);
        let mut tile = Tile { from, ..Tile::default() };
        let shifted = |other: &&Tile| {
            let offset_y = layout.y(other.from);
            other
                .labels
                .iter()
                .map(move |label| MessageLabel { at: point(label.at.x, label.at.y + offset_y), ..*label })
                .collect::<Vec<_>>()
        };
        let mut labels: Vec<MessageLabel> = neighbors.iter().flat_map(shifted).collect();
        let neighbor_labels = labels.len();
        let (mut arrows, mut dots) = (OverdrawFilter::default(), OverdrawFilter::default());
        for entry in entries {
            let alpha = scene.alpha(entry);
            if entry.kind == TraceKind::Send {
                let arrow = Arrow::new(entry, &layout, scene.trace);
                let key = (entry.node, receiver(entry), entry.kind, entry.subtype, entry.is_routine, alpha.to_bits());
                // Dropped and undelivered messages are always drawn.
                if arrow.end_code == Some(TraceKind::Deliver)
                    && arrows.is_covered(key, [arrow.line.a.y, arrow.line.b.y], MIN_ARROW_GAP_PX)
                {
                    tile.has_hidden_messages |= !entry.is_routine;
                    continue;
                }
                arrow.draw(false, alpha, &mut tile.lines, &mut tile.arrowheads);
                let has_room = labels.len() - neighbor_labels <= (arrow.line.a.y / MIN_PX_PER_LABEL) as usize;
                if let Some(message) = scene.trace.message_name(entry).filter(|_| has_room && !entry.is_routine) {
                    let label = MessageLabel {
                        entry: entry.number,
                        at: arrow.label_position(),
                        half_width: message.len() as f64 * 3.3,
                    };
                    if labels.iter().all(|other| label.is_clear_of(other)) {
                        labels.push(label);
                    }
                }
            } else if !entry.kind.is_message() {
                let at = point(layout.x(entry.node), layout.y(entry.at.time));
                if !dots.is_covered(
                    (entry.node, entry.node, entry.kind, entry.subtype, entry.is_routine, alpha.to_bits()),
                    [at.y, at.y],
                    MIN_DOT_GAP_PX,
                ) {
                    tile.add_event(entry, at, alpha);
                }
            }
        }
        tile.labels = labels.split_off(neighbor_labels);
        tile
    }

    /// Adds a node's local event: a flag for a marker or violation, a circle for an operation, a dash for an fsync, and
    /// a dot for a timer.
    fn add_event(&mut self, entry: &TraceLine, at: Point, alpha: f64) {
        let Tile { discs, symbols, .. } = self;
        match entry.kind {
            TraceKind::Mark | TraceKind::AssertionFailed => {
                let color = if entry.kind == TraceKind::AssertionFailed { ThemeColor::Bad } else { ThemeColor::Ink };
                let flag = [point(at.x, at.y - 5.0), point(at.x + 7.0, at.y), point(at.x, at.y + 5.0)];
                symbols.polygon(Pen::fill(color, alpha), &flag);
            }
            TraceKind::Invoke | TraceKind::Complete => {
                let is_ok = entry.kind == TraceKind::Complete && entry.outcome() == Outcome::Ok;
                discs.circle(Pen::fill(if is_ok { ThemeColor::Ink } else { ThemeColor::Paper }, alpha), at, 4.0);
                symbols.circle(Pen::stroke(ThemeColor::Ink, 1.5, alpha), at, 4.0);
                if entry.kind == TraceKind::Complete && entry.outcome() == Outcome::Failed {
                    symbols.cross(Pen::stroke(ThemeColor::Ink, 1.4, alpha), at, 2.2);
                }
            }
            TraceKind::Durable => {
                let stroke = Segment { a: point(at.x - 3.0, at.y), b: point(at.x + 3.0, at.y) };
                symbols.line(Pen::stroke(ThemeColor::Ink3, 2.0, alpha), stroke);
            }
            TraceKind::Fire => discs.circle(Pen::fill(ThemeColor::Ink4, alpha), at, 1.6),
            _ => {}
        }
    }
}

/// A shape this close to the previous one with the same key is skipped: it would only make the spot darker.
const MIN_ARROW_GAP_PX: f64 = 5.0;
const MIN_DOT_GAP_PX: f64 = 3.0;

/// Sender, receiver, event code, message type, whether it is periodic, and the bits of its opacity.
type ShapeKey = (NodeId, NodeId, TraceKind, u8, bool, u64);

/// Remembers the y range of the last shape drawn for each key.
#[derive(Default)]
struct OverdrawFilter(FxHashMap<ShapeKey, [f64; 2]>);

impl OverdrawFilter {
    /// Returns whether the previous shape with this key covers `ends`. If not, records `ends` as drawn.
    fn is_covered(&mut self, key: ShapeKey, ends: [f64; 2], min_gap: f64) -> bool {
        let last = self.0.entry(key).or_insert([f64::MIN; 2]);
        let is_near = ends.iter().zip(&*last).all(|(end, last)| (end - last).abs() < min_gap);
        if !is_near {
            *last = ends;
        }
        is_near
    }
}

/// A message's line in the diagram.
pub struct Arrow {
    line: Segment,
    end_code: Option<TraceKind>,
    is_periodic: bool,
}

impl Arrow {
    pub fn new(send: &TraceLine, layout: &Layout<'_>, trace: &TraceCache) -> Arrow {
        let (_, arrival) = trace.send_and_end(send.detail);
        let line = layout.arrow(send, arrival, receiver(send));
        Arrow { line, end_code: arrival.map(|end| end.kind), is_periodic: send.is_routine }
    }

    pub fn label_position(&self) -> Point {
        let Segment { a, b } = self.line;
        point(a.x + (b.x - a.x) * 0.3, a.y + (b.y - a.y) * 0.3 - 3.0)
    }

    pub fn draw(&self, is_highlighted: bool, alpha: f64, lines: &mut Layer, arrowheads: &mut Layer) {
        let (color, width) = match (is_highlighted, self.is_periodic) {
            (true, _) => (ThemeColor::Ink, 2.4),
            (_, true) => (ThemeColor::Ghost, 1.0),
            _ => (ThemeColor::Ink2, 1.3),
        };
        let (pen, end) = (Pen::stroke(color, width, alpha), self.line.b);
        match self.end_code {
            Some(TraceKind::Deliver) => {
                lines.line(pen, self.line);
                arrowheads
                    .polygon(Pen::fill(color, alpha), &self.line.arrowhead(if self.is_periodic { 4.0 } else { 6.5 }));
            }
            Some(_) => {
                lines.line(Pen { dash: &[4.0, 3.0], ..pen }, self.line);
                arrowheads.cross(Pen::stroke(ThemeColor::Ink, 1.8, alpha), end, 4.0);
            }
            // The message is in flight, or queued at a cut link.
            None => {
                lines.line(Pen { dash: &[2.0, 3.0], ..pen }, self.line);
                let bar = Segment { a: point(end.x, end.y - 4.0), b: point(end.x, end.y + 4.0) };
                arrowheads.line(Pen::stroke(ThemeColor::Ink2, 1.8, alpha), bar);
            }
        }
    }
}
