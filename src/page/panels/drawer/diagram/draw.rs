//! The space-time diagram on its canvas.

use worker_api::frame::Position;
use worker_api::{FaultBar, TraceKind, TraceLine, View};

use super::lay::{GUTTER, HEAD, Lay};
use super::layer::Layer;
use super::piece::{Arrow, Piece};
use super::sketch::Sketch;
use crate::axis::Axis;
use crate::stage::brush::{Align, Brush};
use crate::stage::place::geometry::{Point, Segment, point};
use crate::trail::{Cone, Trail};
use crate::words::{Words, digits};

/// What lies after the playhead, and what has nothing to do with the selection.
const VEILED: f64 = 0.35;
const APART: f64 = 0.2;

pub struct Scene<'a> {
    pub words: &'static Words,
    pub lay: Lay<'a>,
    pub view: &'a View,
    pub now: Position,
    pub trail: &'a Trail,
    pub chosen: Option<(u32, &'a Cone)>,
    pub hovered: Option<u32>,
}

impl Scene<'_> {
    pub fn draw(&self, brush: &Brush<'_>, sketch: &mut Sketch) {
        let lay = &self.lay;
        brush.on.clear_rect(0.0, 0.0, lay.width, lay.height);
        brush.within([0.0, HEAD, lay.width, lay.height - HEAD], || {
            self.silences(brush, lay.axis);
            self.faults(brush);
            self.lines(brush);
            self.events(brush, sketch);
            self.playhead(brush);
        });
        self.names(brush);
    }

    fn names(&self, brush: &Brush<'_>) {
        let font = brush.palette.sans(600, 13.0);
        // As many as have room.
        let mut free = 0.0;
        for node in &self.view.frame.nodes {
            let (x, half) = (self.lay.x(node.id), brush.measure(&node.name, font) / 2.0);
            if x - half > free {
                free = x + half + 3.0;
                brush.text(&node.name, point(x, 19.0), font, &brush.palette.ink, Align::Middle);
            }
        }
        let rule = Segment { a: point(0.0, HEAD - 0.5), b: point(self.lay.width, HEAD - 0.5) };
        brush.line(rule, &brush.palette.line, 1.0);
    }

    /// Where the story leaves time out, with how much.
    fn silences(&self, brush: &Brush<'_>, axis: &Axis) {
        let (top, bottom) = self.lay.sight();
        let font = brush.palette.mono(400, 11.0);
        for &(from, to) in axis.silences().iter().filter(|(from, to)| *to > top && *from < bottom) {
            let (a, b) = (self.lay.y(from), self.lay.y(to));
            if b - a < 14.0 {
                continue;
            }
            let middle = (a + b) / 2.0;
            let zigzag: Vec<_> = (0..)
                .map(|tooth| {
                    point(GUTTER - 14.0 + f64::from(tooth) * 7.0, middle + if tooth % 2 == 0 { -3.0 } else { 3.0 })
                })
                .take_while(|at| at.x < self.lay.width)
                .collect();
            brush.path(&zigzag, false);
            brush.stroke(&brush.palette.ghost, 1.0);
            let words = format!("▸▸ {}", digits::span_text(to.since(from)));
            brush.text_over(&words, point(6.0, middle + 4.0), font, &brush.palette.ink3, Align::Left);
        }
    }

    /// What was broken, from where to where: a bar at the left edge, and its line as words.
    fn faults(&self, brush: &Brush<'_>) {
        let palette = brush.palette;
        let font = palette.sans(400, 11.0);
        let known = self.view.timeline.pacing.last().map_or(self.lay.now, |last| last.until).max(self.lay.now);
        let mut lowest = f64::MIN;
        for (i, bar) in self.view.timeline.faults.iter().enumerate() {
            let FaultBar { from, to, label: words, .. } = bar;
            let (a, b) = (self.lay.y(*from), self.lay.y(to.unwrap_or(known)));
            if b < HEAD || a > self.lay.height {
                continue;
            }
            let x = 2.0 + (i % 3) as f64 * 4.0;
            brush.on.set_fill_style_str(&palette.ink4);
            brush.on.fill_rect(x, a, 2.5, (b - a).max(2.0));
            let rule = Segment { a: point(x, a), b: point(self.lay.width, a) };
            brush.dash(&[2.0, 3.0]);
            brush.line(rule, &palette.line2, 1.0);
            brush.solid();
            if a - lowest > 12.0 {
                brush.text_over(words, point(self.lay.width - 6.0, a - 3.0), font, &palette.ink2, Align::Right);
                lowest = a;
            }
        }
    }

    /// A line of life for each node: hatched while it is paused, gone while it is down.
    fn lines(&self, brush: &Brush<'_>) {
        let palette = brush.palette;
        for node in &self.view.frame.nodes {
            let x = self.lay.x(node.id);
            let life = Segment { a: point(x, HEAD), b: point(x, self.lay.height) };
            brush.line(life, &palette.line2, 1.4);
        }
        for outage in self.trail.outages() {
            let x = self.lay.x(outage.node);
            let (a, b) = (self.lay.y(outage.from), outage.to.map_or(self.lay.height, |to| self.lay.y(to)));
            if b < HEAD || a > self.lay.height {
                continue;
            }
            let (a, b) = (a.max(HEAD), b.min(self.lay.height));
            brush.rounded(x - 7.0, a, 14.0, (b - a).max(3.0), 2.0);
            brush.fill(&palette.down_fill);
            if outage.paused {
                brush.rounded(x - 7.0, a, 14.0, (b - a).max(3.0), 2.0);
                brush.hatch(point(x, (a + b) / 2.0), (b - a).max(14.0), &palette.down, 5.0);
            } else {
                brush.rounded(x - 7.0, a, 14.0, (b - a).max(3.0), 2.0);
                brush.stroke(&palette.down, 1.0);
                brush.cross(point(x, (a + 9.0).min(b)), 4.0, &palette.ink3, 1.6);
            }
        }
    }

    fn events(&self, brush: &Brush<'_>, sketch: &mut Sketch) {
        let pieces = sketch.follow(self);
        let draw = |layer: fn(&Piece) -> &Layer| {
            for piece in &pieces {
                brush.lowered(self.lay.y(piece.from), || layer(piece).draw(brush));
            }
        };
        draw(|piece| &piece.lines);
        draw(|piece| &piece.ends);
        let font = brush.palette.mono(400, 10.5);
        for (piece, name) in pieces.iter().flat_map(|piece| piece.names.iter().map(move |name| (piece, name))) {
            let Some(left) = self.trail.get(name.of) else { continue };
            let at = point(name.at.x, name.at.y + self.lay.y(piece.from));
            if let Some(words) = self.trail.message(left).filter(|_| at.y > HEAD && at.y < self.lay.height + 8.0) {
                let write = || brush.text_over(words, at, font, &brush.palette.ink3, Align::Middle);
                brush.faded(self.alpha(left), write);
            }
        }
        draw(|piece| &piece.discs);
        draw(|piece| &piece.signs);
        if pieces.iter().any(|piece| piece.crowded) {
            let at = point(8.0, self.lay.height - 30.0);
            brush.text_over(self.words.crowded, at, brush.palette.sans(400, 12.0), &brush.palette.ink2, Align::Left);
        }
        self.marks(brush);
    }

    /// What is selected or pointed at, and what broke a claim.
    fn marks(&self, brush: &Brush<'_>) {
        let palette = brush.palette;
        let chosen = self.chosen.map(|(number, _)| number);
        let marked = [chosen, self.hovered.filter(|number| chosen != Some(*number))];
        for entry in marked.into_iter().flatten().filter_map(|number| self.trail.get(number)) {
            if entry.kind == TraceKind::Send {
                let arrow = Arrow::of(entry, &self.lay, self.trail);
                let (mut lines, mut ends) = (Layer::default(), Layer::default());
                arrow.draw(true, self.alpha(entry), &mut lines, &mut ends);
                lines.draw(brush);
                ends.draw(brush);
                if let Some(name) = self.trail.message(entry) {
                    brush.text_over(name, arrow.name(), palette.mono(400, 10.5), &palette.ink, Align::Middle);
                }
            }
            brush.circle(self.place(entry), 7.5);
            brush.stroke(&palette.ink, 1.6);
        }
        for (_, broken) in &self.view.timeline.violations {
            // What happened at an instant comes before what it led to.
            let event = self.trail.event_at(broken.at, &self.view.timeline).and_then(|number| self.trail.get(number));
            if let Some(entry) = event {
                brush.circle(self.place(entry), 9.5);
                brush.faded(self.alpha(entry), || brush.stroke(&palette.bad, 2.2));
            }
        }
    }

    fn place(&self, entry: &TraceLine) -> Point {
        point(self.lay.x(entry.node), self.lay.y(entry.at.time))
    }

    /// How strongly an entry is drawn.
    pub fn alpha(&self, entry: &TraceLine) -> f64 {
        let ahead = if entry.at > self.now { VEILED } else { 1.0 };
        let apart = self.chosen.is_some_and(|(_, cone)| !cone.has(entry.number));
        ahead * if apart { APART } else { 1.0 }
    }

    fn playhead(&self, brush: &Brush<'_>) {
        let palette = brush.palette;
        let y = self.lay.y(self.lay.now);
        brush.line(Segment { a: point(0.0, y), b: point(self.lay.width, y) }, &palette.ink, 1.5);
        let words = format!("{} s", digits::stamp(self.lay.now));
        let font = palette.mono(500, 11.0);
        let wide = brush.measure(&words, font) + 12.0;
        brush.rounded(0.0, y - 18.0, wide, 18.0, 4.0);
        brush.fill(&palette.ink);
        brush.text(&words, point(6.0, y - 5.0), font, &palette.on_ink, Align::Left);
    }
}
