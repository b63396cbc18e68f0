//! Paints the space-time diagram.

use stage::brush::{Align, Brush};
use stage::placement::geometry::{Point, Segment, point};
use ui_strings::{Strings, format};
use worker_api::frame::Position;
use worker_api::{FaultBar, TraceKind, TraceLine};

use super::layer::Layer;
use super::layout::{HEADER_HEIGHT_PX, LEFT_GUTTER_PX, Layout};
use super::tile::{Arrow, Tile};
use super::tile_cache::TileCache;
use crate::model::axis::TimeAxis;
use crate::model::shared_view::SharedView;
use crate::model::trace_cache::{CausalCone, TraceCache};
use crate::platform::canvas::WebCanvas;

/// The opacity of events after the playhead.
const FUTURE_ALPHA: f64 = 0.35;
/// The opacity of events that are not causally related to the selection.
const UNRELATED_ALPHA: f64 = 0.2;

/// Everything needed to paint one frame of the diagram.
pub struct Scene<'a> {
    pub strings: &'static Strings,
    pub layout: Layout<'a>,
    pub view: &'a SharedView,
    pub now: Position,
    pub trace: &'a TraceCache,
    pub selected: Option<(u32, &'a CausalCone)>,
    pub hovered: Option<u32>,
}

impl Scene<'_> {
    pub fn draw(&self, brush: &Brush<'_>, canvas: &WebCanvas, tiles: &mut TileCache) {
        let layout = &self.layout;
        brush.clipped([0.0, HEADER_HEIGHT_PX, layout.width, layout.height - HEADER_HEIGHT_PX], || {
            self.draw_idle_gaps(brush, layout.axis);
            self.draw_faults(brush);
            self.draw_lifelines(brush);
            self.draw_events(brush, canvas, tiles);
            self.draw_playhead(brush);
        });
        self.draw_node_names(brush);
    }

    fn draw_node_names(&self, brush: &Brush<'_>) {
        let font = brush.palette.sans(600, 13.0);
        // A name that would overlap the previous one is skipped.
        let mut next_free_x = 0.0;
        for node in self.view.used_nodes() {
            let (x, half_width) = (self.layout.x(node.id), brush.measure(&node.name, font) / 2.0);
            if x - half_width > next_free_x {
                next_free_x = x + half_width + 3.0;
                brush.text(&node.name, point(x, 19.0), font, &brush.palette.text, Align::Centre);
            }
        }
        let rule =
            Segment { a: point(0.0, HEADER_HEIGHT_PX - 0.5), b: point(self.layout.width, HEADER_HEIGHT_PX - 0.5) };
        brush.line(rule, &brush.palette.border, 1.0);
    }

    /// Marks each idle period that the axis compresses with a zigzag and its duration.
    fn draw_idle_gaps(&self, brush: &Brush<'_>, axis: &TimeAxis) {
        let (top, bottom) = self.layout.visible_range();
        let font = brush.palette.mono(400, 11.0);
        for &(from, to) in axis.idle_periods().iter().filter(|(from, to)| *to > top && *from < bottom) {
            let (a, b) = (self.layout.y(from), self.layout.y(to));
            if b - a < 14.0 {
                continue;
            }
            let middle = (a + b) / 2.0;
            let zigzag: Vec<_> = (0..)
                .map(|tooth| {
                    point(
                        LEFT_GUTTER_PX - 14.0 + f64::from(tooth) * 7.0,
                        middle + if tooth % 2 == 0 { -3.0 } else { 3.0 },
                    )
                })
                .take_while(|at| at.x < self.layout.width)
                .collect();
            brush.path(&zigzag, false);
            brush.stroke(&brush.palette.track, 1.0);
            let label = format!("▸▸ {}", format::duration(to.since(from)));
            brush.outlined_text(&label, point(6.0, middle + 4.0), font, &brush.palette.text_muted, Align::Left);
        }
    }

    /// Draws each fault as a bar at the left edge, with a label at its start.
    fn draw_faults(&self, brush: &Brush<'_>) {
        let palette = brush.palette;
        let font = palette.sans(400, 11.0);
        let known_until =
            self.view.timeline.pacing.last().map_or(self.layout.now, |last| last.until).max(self.layout.now);
        let mut last_label_y = f64::MIN;
        for (i, bar) in self.view.timeline.faults.iter().enumerate() {
            let FaultBar { from, to, label, .. } = bar;
            let (a, b) = (self.layout.y(*from), self.layout.y(to.unwrap_or(known_until)));
            if b < HEADER_HEIGHT_PX || a > self.layout.height {
                continue;
            }
            let x = 2.0 + (i % 3) as f64 * 4.0;
            brush.canvas.set_fill_style_str(&palette.text_faint);
            brush.canvas.fill_rect(x, a, 2.5, (b - a).max(2.0));
            let rule = Segment { a: point(x, a), b: point(self.layout.width, a) };
            brush.dash(&[2.0, 3.0]);
            brush.line(rule, &palette.border_strong, 1.0);
            brush.solid();
            if a - last_label_y > 12.0 {
                brush.outlined_text(
                    label,
                    point(self.layout.width - 6.0, a - 3.0),
                    font,
                    &palette.text_secondary,
                    Align::Right,
                );
                last_label_y = a;
            }
        }
    }

    /// Draws a lifeline per node, hatched while the node is paused and covered while it is down.
    fn draw_lifelines(&self, brush: &Brush<'_>) {
        let palette = brush.palette;
        for node in self.view.used_nodes() {
            let x = self.layout.x(node.id);
            let lifeline = Segment { a: point(x, HEADER_HEIGHT_PX), b: point(x, self.layout.height) };
            brush.line(lifeline, &palette.border_strong, 1.4);
        }
        for outage in self.trace.downtimes() {
            let x = self.layout.x(outage.node);
            let (a, b) = (self.layout.y(outage.from), outage.to.map_or(self.layout.height, |to| self.layout.y(to)));
            if b < HEADER_HEIGHT_PX || a > self.layout.height {
                continue;
            }
            let (a, b) = (a.max(HEADER_HEIGHT_PX), b.min(self.layout.height));
            brush.rounded_rect(x - 7.0, a, 14.0, (b - a).max(3.0), 2.0);
            brush.fill(&palette.down_fill);
            if outage.is_pause {
                brush.rounded_rect(x - 7.0, a, 14.0, (b - a).max(3.0), 2.0);
                brush.hatch(point(x, (a + b) / 2.0), (b - a).max(14.0), &palette.down, 5.0);
            } else {
                brush.rounded_rect(x - 7.0, a, 14.0, (b - a).max(3.0), 2.0);
                brush.stroke(&palette.down, 1.0);
                brush.cross(point(x, (a + 9.0).min(b)), 4.0, &palette.text_muted, 1.6);
            }
        }
    }

    fn draw_events(&self, brush: &Brush<'_>, canvas: &WebCanvas, tiles: &mut TileCache) {
        let visible_tiles = tiles.visible_tiles(self);
        let draw = |layer: fn(&Tile) -> &Layer| {
            for tile in &visible_tiles {
                brush.shifted_down(self.layout.y(tile.from), || layer(tile).draw(brush, canvas));
            }
        };
        draw(|tile| &tile.lines);
        draw(|tile| &tile.arrowheads);
        let font = brush.palette.mono(400, 10.5);
        for (tile, name) in visible_tiles.iter().flat_map(|tile| tile.labels.iter().map(move |name| (tile, name))) {
            let Some(send) = self.trace.get(name.entry) else { continue };
            let at = point(name.at.x, name.at.y + self.layout.y(tile.from));
            if let Some(label) =
                self.trace.message_name(send).filter(|_| at.y > HEADER_HEIGHT_PX && at.y < self.layout.height + 8.0)
            {
                let draw_label = || brush.outlined_text(label, at, font, &brush.palette.text_muted, Align::Centre);
                brush.with_alpha(self.alpha(send), draw_label);
            }
        }
        draw(|tile| &tile.discs);
        draw(|tile| &tile.symbols);
        if visible_tiles.iter().any(|tile| tile.has_hidden_messages) {
            let at = point(8.0, self.layout.height - 30.0);
            brush.outlined_text(
                self.strings.messages_hidden,
                at,
                brush.palette.sans(400, 12.0),
                &brush.palette.text_secondary,
                Align::Left,
            );
        }
        self.draw_highlights(brush, canvas);
    }

    /// Highlights the selected and the hovered entry, and the events that violated a property.
    fn draw_highlights(&self, brush: &Brush<'_>, canvas: &WebCanvas) {
        let palette = brush.palette;
        let selected = self.selected.map(|(number, _)| number);
        let highlighted = [selected, self.hovered.filter(|number| selected != Some(*number))];
        for entry in highlighted.into_iter().flatten().filter_map(|number| self.trace.get(number)) {
            if entry.kind == TraceKind::Send {
                let arrow = Arrow::new(entry, &self.layout, self.trace);
                let (mut lines, mut ends) = (Layer::default(), Layer::default());
                arrow.draw(true, self.alpha(entry), &mut lines, &mut ends);
                lines.draw(brush, canvas);
                ends.draw(brush, canvas);
                if let Some(name) = self.trace.message_name(entry) {
                    brush.outlined_text(
                        name,
                        arrow.label_position(),
                        palette.mono(400, 10.5),
                        &palette.text,
                        Align::Centre,
                    );
                }
            }
            brush.circle(self.point_of(entry), 7.5);
            brush.stroke(&palette.text, 1.6);
        }
        for (_, violation) in &self.view.timeline.violations {
            // A violation is reported after the event that caused it, at the same position.
            let event =
                self.trace.event_at(violation.at, &self.view.timeline).and_then(|number| self.trace.get(number));
            if let Some(entry) = event {
                brush.circle(self.point_of(entry), 9.5);
                brush.with_alpha(self.alpha(entry), || brush.stroke(&palette.violation, 2.2));
            }
        }
    }

    fn point_of(&self, entry: &TraceLine) -> Point {
        point(self.layout.x(entry.node), self.layout.y(entry.at.time))
    }

    /// Returns an entry's opacity.
    pub fn alpha(&self, entry: &TraceLine) -> f64 {
        let time_alpha = if entry.at > self.now { FUTURE_ALPHA } else { 1.0 };
        let is_unrelated = self.selected.is_some_and(|(_, cone)| !cone.contains(entry.number));
        time_alpha * if is_unrelated { UNRELATED_ALPHA } else { 1.0 }
    }

    fn draw_playhead(&self, brush: &Brush<'_>) {
        let palette = brush.palette;
        let y = self.layout.y(self.layout.now);
        brush.line(Segment { a: point(0.0, y), b: point(self.layout.width, y) }, &palette.text, 1.5);
        let label = format!("{} s", format::timestamp(self.layout.now));
        let font = palette.mono(500, 11.0);
        let width = brush.measure(&label, font) + 12.0;
        brush.rounded_rect(0.0, y - 18.0, width, 18.0, 4.0);
        brush.fill(&palette.text);
        brush.text(&label, point(6.0, y - 5.0), font, &palette.text_inverse, Align::Left);
    }
}
