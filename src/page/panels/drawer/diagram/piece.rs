//! A piece of what happened, as arrows and dots, measured from where it begins.

use describe::{NodeId, Time};
use rustc_hash::FxHashMap;
use worker_api::frame::Outcome;
use worker_api::{TraceKind, TraceLine};

use super::draw::Scene;
use super::lay::Lay;
use super::layer::{Layer, Pen, Shade};
use crate::stage::place::geometry::{Point, Segment, point};
use crate::trail::{Trail, receiver};

/// More names than one for so many pixels of height would be a cloud.
const NAME_EVERY: f64 = 8.0;

#[derive(Default)]
pub struct Piece {
    pub from: Time,
    pub lines: Layer,
    pub ends: Layer,
    pub names: Vec<Name>,
    pub discs: Layer,
    pub signs: Layer,
    /// Messages had no room.
    pub crowded: bool,
}

/// The name of a message beside its arrow.
pub struct Name {
    pub of: u32,
    pub at: Point,
    half: f64,
}

impl Name {
    fn is_clear_of(&self, other: &Name) -> bool {
        (self.at.x - other.at.x).abs() > self.half + other.half + 4.0 || (self.at.y - other.at.y).abs() > 12.0
    }
}

impl Piece {
    /// Its names keep clear of those around it.
    pub fn draw<'t>(scene: &Scene<'_>, entries: impl Iterator<Item = &'t TraceLine>, around: &[&Piece]) -> Piece {
        let mut entries = entries.peekable();
        let from = entries.peek().map_or(Time::ZERO, |first| first.at.time);
        let lay = scene.lay.starting(from);
        let mut piece = Piece { from, ..Piece::default() };
        let shifted = |other: &&Piece| {
            let down = lay.y(other.from);
            other
                .names
                .iter()
                .map(move |name| Name { at: point(name.at.x, name.at.y + down), ..*name })
                .collect::<Vec<_>>()
        };
        let mut names: Vec<Name> = around.iter().flat_map(shifted).collect();
        let others = names.len();
        let (mut arrows, mut dots) = (Covered::default(), Covered::default());
        for entry in entries {
            let alpha = scene.alpha(entry);
            if entry.kind == TraceKind::Send {
                let arrow = Arrow::of(entry, &lay, scene.trail);
                let kind = (entry.node, receiver(entry), entry.kind, entry.subtype, entry.is_routine, alpha.to_bits());
                // What is lost or on its way looks like nothing else.
                if arrow.ended == Some(TraceKind::Deliver) && arrows.has(kind, [arrow.line.a.y, arrow.line.b.y], ARROWS)
                {
                    piece.crowded |= !entry.is_routine;
                    continue;
                }
                arrow.draw(false, alpha, &mut piece.lines, &mut piece.ends);
                let room = names.len() - others <= (arrow.line.a.y / NAME_EVERY) as usize;
                if let Some(words) = scene.trail.message(entry).filter(|_| room && !entry.is_routine) {
                    let name = Name { of: entry.number, at: arrow.name(), half: words.len() as f64 * 3.3 };
                    if names.iter().all(|other| name.is_clear_of(other)) {
                        names.push(name);
                    }
                }
            } else if !entry.kind.is_message() {
                let at = point(lay.x(entry.node), lay.y(entry.at.time));
                if !dots.has(
                    (entry.node, entry.node, entry.kind, entry.subtype, entry.is_routine, alpha.to_bits()),
                    [at.y, at.y],
                    DOTS,
                ) {
                    piece.event(entry, at, alpha);
                }
            }
        }
        piece.names = names.split_off(others);
        piece
    }

    /// What happens at a node: a dot, a flag for what is worth going back to, a ring and a disc for an operation.
    fn event(&mut self, entry: &TraceLine, at: Point, alpha: f64) {
        let Piece { discs, signs, .. } = self;
        match entry.kind {
            TraceKind::Mark | TraceKind::AssertionFailed => {
                let shade = if entry.kind == TraceKind::AssertionFailed { Shade::Bad } else { Shade::Ink };
                let flag = [point(at.x, at.y - 5.0), point(at.x + 7.0, at.y), point(at.x, at.y + 5.0)];
                signs.polygon(Pen::fill(shade, alpha), &flag);
            }
            TraceKind::Invoke | TraceKind::Complete => {
                let done = entry.kind == TraceKind::Complete && entry.outcome() == Outcome::Ok;
                discs.circle(Pen::fill(if done { Shade::Ink } else { Shade::Paper }, alpha), at, 4.0);
                signs.circle(Pen::stroke(Shade::Ink, 1.5, alpha), at, 4.0);
                if entry.kind == TraceKind::Complete && entry.outcome() == Outcome::Failed {
                    signs.cross(Pen::stroke(Shade::Ink, 1.4, alpha), at, 2.2);
                }
            }
            TraceKind::Durable => {
                let stroke = Segment { a: point(at.x - 3.0, at.y), b: point(at.x + 3.0, at.y) };
                signs.line(Pen::stroke(Shade::Ink3, 2.0, alpha), stroke);
            }
            TraceKind::Fire => discs.circle(Pen::fill(Shade::Ink4, alpha), at, 1.6),
            _ => {}
        }
    }
}

/// So close to what was drawn last of a kind, in pixels, nothing else of it is drawn: it would only be darker there.
const ARROWS: f64 = 5.0;
const DOTS: f64 = 3.0;

/// From where to where, what it tells, and how strongly it is drawn.
type Kind = (NodeId, NodeId, TraceKind, u8, bool, u64);

/// What was drawn last of each kind.
#[derive(Default)]
struct Covered(FxHashMap<Kind, [f64; 2]>);

impl Covered {
    fn has(&mut self, kind: Kind, ends: [f64; 2], within: f64) -> bool {
        let last = self.0.entry(kind).or_insert([f64::MIN; 2]);
        let near = ends.iter().zip(&*last).all(|(end, last)| (end - last).abs() < within);
        if !near {
            *last = ends;
        }
        near
    }
}

/// A message's way through space and time.
pub struct Arrow {
    line: Segment,
    ended: Option<TraceKind>,
    routine: bool,
}

impl Arrow {
    pub fn of(left: &TraceLine, lay: &Lay<'_>, trail: &Trail) -> Arrow {
        let (_, ended) = trail.flight(left.detail);
        let line = lay.arrow(left, ended, receiver(left));
        Arrow { line, ended: ended.map(|end| end.kind), routine: left.is_routine }
    }

    /// Where its message's name stands.
    pub fn name(&self) -> Point {
        let Segment { a, b } = self.line;
        point(a.x + (b.x - a.x) * 0.3, a.y + (b.y - a.y) * 0.3 - 3.0)
    }

    pub fn draw(&self, marked: bool, alpha: f64, lines: &mut Layer, ends: &mut Layer) {
        let (shade, width) = match (marked, self.routine) {
            (true, _) => (Shade::Ink, 2.4),
            (_, true) => (Shade::Ghost, 1.0),
            _ => (Shade::Ink2, 1.3),
        };
        let (pen, end) = (Pen::stroke(shade, width, alpha), self.line.b);
        match self.ended {
            Some(TraceKind::Deliver) => {
                lines.line(pen, self.line);
                ends.polygon(Pen::fill(shade, alpha), &self.line.arrowhead(if self.routine { 4.0 } else { 6.5 }));
            }
            Some(_) => {
                lines.line(Pen { dash: &[4.0, 3.0], ..pen }, self.line);
                ends.cross(Pen::stroke(Shade::Ink, 1.8, alpha), end, 4.0);
            }
            // It is on its way, or stands behind a cut.
            None => {
                lines.line(Pen { dash: &[2.0, 3.0], ..pen }, self.line);
                let bar = Segment { a: point(end.x, end.y - 4.0), b: point(end.x, end.y + 4.0) };
                ends.line(Pen::stroke(Shade::Ink2, 1.8, alpha), bar);
            }
        }
    }
}
