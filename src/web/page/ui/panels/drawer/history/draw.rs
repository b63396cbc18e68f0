//! Paints a history.

use describe::{Span, Time};
use stage::brush::{Align, Brush};
use stage::placement::geometry::{Point, Segment, point};
use ui_strings::format;
use worker_api::frame::Outcome;
use worker_api::history::OperationView;

use super::layout::OperationBar;
use super::order::linearization_points;
use super::scene::{
    BAR_HEIGHT_PX, FAULT_ROW_HEIGHT_PX, HIT_RADIUS_PX, LANE_HEIGHT_PX, RULER_HEIGHT_PX, Scene, is_open,
};
use crate::model::verdict::label_with_outcome;

/// The opacity of operations after the playhead.
const FUTURE_ALPHA: f64 = 0.4;
/// The opacity of operations that are not in the order shown.
const UNORDERED_ALPHA: f64 = 0.32;
const MIN_LABELED_WIDTH_PX: f64 = 20.0;
/// The minimum distance between two linearization points.
const MIN_POINT_GAP_PX: f64 = 8.0;
/// Points that are closer than this are not numbered.
const MIN_NUMBER_GAP_PX: f64 = 24.0;
const MIN_TICK_GAP_PX: f64 = 92.0;

impl Scene<'_> {
    pub fn draw(&self, brush: &Brush<'_>) {
        brush.clipped([self.gutter, 0.0, self.plot_width(), self.height], || {
            self.draw_fault_bands(brush);
            brush.clipped([0.0, self.header_height, self.width, self.height - self.header_height], || {
                self.draw_idle_gaps(brush);
                self.draw_operations(brush);
                self.draw_order(brush);
            });
            self.draw_ruler(brush);
            self.draw_playhead(brush);
        });
        self.draw_row_names(brush);
    }

    fn tick_label(&self, time: u64) -> String {
        match self.now {
            Some(_) => format::seconds_millis(Time(time)),
            None => time.to_string(),
        }
    }

    fn draw_ruler(&self, brush: &Brush<'_>) {
        let palette = brush.palette;
        let rule = Segment { a: point(0.0, RULER_HEIGHT_PX - 0.5), b: point(self.width, RULER_HEIGHT_PX - 0.5) };
        brush.line(rule, &palette.border, 1.0);
        let (from, to) = self.visible_range();
        let font = palette.mono(400, 11.0);
        for (time, offset) in self.layout.warp.ticks(from.max(0.0), to, MIN_TICK_GAP_PX / self.zoom) {
            let x = self.x(offset);
            brush.line(
                Segment { a: point(x, RULER_HEIGHT_PX - 5.0), b: point(x, RULER_HEIGHT_PX) },
                &palette.border_strong,
                1.0,
            );
            brush.text(
                &self.tick_label(time),
                point(x + 3.0, RULER_HEIGHT_PX - 9.0),
                font,
                &palette.text_muted,
                Align::Left,
            );
        }
    }

    fn draw_row_names(&self, brush: &Brush<'_>) {
        let (palette, gutter) = (brush.palette, self.gutter);
        brush.canvas.set_fill_style_str(&palette.background);
        brush.canvas.fill_rect(0.0, 0.0, gutter, self.height);
        let font = palette.sans(600, 12.5);
        brush.clipped([0.0, self.header_height, gutter, self.height - self.header_height], || {
            for (row, first) in self.history.rows.iter().zip(&self.layout.rows) {
                let y = self.y(*first);
                if y > 0.0 && y < self.height + LANE_HEIGHT_PX {
                    brush.text(&row.name, point(gutter - 10.0, y + 4.5), font, &palette.text, Align::Right);
                }
            }
        });
        let rule = Segment { a: point(gutter - 0.5, 0.0), b: point(gutter - 0.5, self.height) };
        brush.line(rule, &palette.border, 1.0);
    }

    /// Draws each fault as a labeled bar and a band across all rows.
    fn draw_fault_bands(&self, brush: &Brush<'_>) {
        let palette = brush.palette;
        let font = palette.sans(400, 11.0);
        let edge = self.width + 4.0;
        for &(bar, lane) in &self.faults {
            let a = self.x(self.layout.warp.offset_of(bar.from.0));
            let b = bar.to.map_or(edge, |to| self.x(self.layout.warp.offset_of(to.0))).max(a + 3.0);
            if b < self.gutter || a > self.width {
                continue;
            }
            let (a, b) = (a.max(self.gutter - 4.0), b.min(edge));
            let top = RULER_HEIGHT_PX + 1.0 + lane as f64 * FAULT_ROW_HEIGHT_PX;
            brush.canvas.set_fill_style_str(&palette.background_subtle);
            brush.canvas.fill_rect(a, self.header_height, b - a, self.height - self.header_height);
            brush.rounded_rect(a, top, b - a, FAULT_ROW_HEIGHT_PX - 3.0, 2.0);
            brush.fill(&palette.down_fill);
            brush.rounded_rect(a, top, b - a, FAULT_ROW_HEIGHT_PX - 3.0, 2.0);
            brush.stroke(&palette.text_faint, 1.0);
            let label_position = point(a.max(self.gutter) + 5.0, top + 10.5);
            brush.clipped([a, top, b - a - 3.0, FAULT_ROW_HEIGHT_PX], || {
                brush.text(&bar.label, label_position, font, &palette.text_secondary, Align::Left);
            });
        }
    }

    /// Marks each compressed idle period with a zigzag and its duration.
    fn draw_idle_gaps(&self, brush: &Brush<'_>) {
        let Some(now) = self.now else { return };
        let (from, to) = self.visible_range();
        let font = brush.palette.mono(400, 10.5);
        for (a, b, duration) in self.layout.warp.idle_gaps(from, to) {
            if self.hides_future && self.layout.warp.offset_of(now.time.0) < b {
                continue;
            }
            let x = (self.x(a) + self.x(b)) / 2.0;
            let top = self.header_height;
            let zigzag: Vec<Point> = (0..)
                .map(|tooth| point(x + if tooth % 2 == 0 { -2.5 } else { 2.5 }, top + f64::from(tooth) * 6.0))
                .take_while(|at| at.y < self.height - 18.0)
                .collect();
            brush.path(&zigzag, false);
            brush.stroke(&brush.palette.track, 1.0);
            let label = format!("▸▸ {}", format::duration(Span(duration)));
            brush.outlined_text(&label, point(x, self.height - 6.0), font, &brush.palette.text_muted, Align::Centre);
        }
    }

    fn draw_operations(&self, brush: &Brush<'_>) {
        let (from, to) = self.visible_range();
        let order = self.active.and_then(|active| self.orders.order_for(self.history, active));
        let mut is_in_order = vec![order.is_none(); self.history.operations.len()];
        for &index in order.unwrap_or_default() {
            is_in_order[index as usize] = true;
        }
        for lane in 0..self.layout.lanes.len() {
            let y = self.y(lane as u32);
            if y < -LANE_HEIGHT_PX || y > self.height + LANE_HEIGHT_PX {
                continue;
            }
            let line = Segment { a: point(self.gutter, y), b: point(self.width, y) };
            brush.line(line, &brush.palette.border, 1.0);
            // Of the operations that end within one pixel, only the first is drawn.
            let mut last_drawn_x = f64::MIN;
            for &index in self.layout.operations_in(lane, from - HIT_RADIUS_PX, to) {
                let end = self.x(self.layout.bars[index as usize].end());
                let is_highlighted = self.unexplained == Some(index) || self.active == Some(index);
                if (end - last_drawn_x < 0.7 && !is_highlighted) || self.is_hidden(index) {
                    continue;
                }
                last_drawn_x = end;
                let operation = &self.history.operations[index as usize];
                let time_alpha = if self.is_future(operation) { FUTURE_ALPHA } else { 1.0 };
                let order_alpha = if is_in_order[index as usize] || is_highlighted { 1.0 } else { UNORDERED_ALPHA };
                brush.with_alpha(time_alpha * order_alpha, || self.draw_operation(brush, index, operation, y));
            }
        }
    }

    fn draw_operation(&self, brush: &Brush<'_>, index: u32, operation: &OperationView, y: f64) {
        let palette = brush.palette;
        let OperationBar { from, to, limit, .. } = self.layout.bars[index as usize];
        let is_open = is_open(operation);
        let edge = (self.gutter - 6.0, self.width + 6.0);
        let (a, b) = (self.x(from), self.x(to.unwrap_or(limit)));
        let (a, b) = (a.max(edge.0), b.max(a + 2.0).min(edge.1));
        let top = y - BAR_HEIGHT_PX / 2.0;
        let is_unexplained = self.unexplained == Some(index);
        // A pending or indeterminate operation may still take effect at any later time.
        if is_open {
            let tail = self.x(limit).min(edge.1);
            if tail > b {
                brush.dash(&[3.0, 3.0]);
                brush.line(Segment { a: point(b, y), b: point(tail, y) }, &palette.text_muted, 1.4);
                brush.solid();
            }
        }
        brush.rounded_rect(a, top, b - a, BAR_HEIGHT_PX, 4.0);
        // At the playhead, the outcome of an operation that completes later is not known yet.
        let outcome = if self.completes_later(operation) { Outcome::Pending } else { operation.outcome };
        brush.fill(match (is_unexplained, outcome) {
            (true, _) => &palette.violation,
            (_, Outcome::Ok) => &palette.background_subtle,
            _ => &palette.background,
        });
        if outcome == Outcome::Indeterminate {
            brush.rounded_rect(a, top, b - a, BAR_HEIGHT_PX, 4.0);
            let step = ((b - a) / 60.0).clamp(5.0, 9.0);
            brush.hatch(point((a + b) / 2.0, y), (b - a).max(BAR_HEIGHT_PX), &palette.border_strong, step);
        }
        let is_highlighted = self.active == Some(index) || self.hovered == Some(index);
        if is_open && to.is_none() {
            // The bar has no right edge.
            let bottom = top + BAR_HEIGHT_PX;
            let corners = [(b, top), (a + 3.0, top), (a, top + 3.0), (a, bottom - 3.0), (a + 3.0, bottom), (b, bottom)];
            brush.path(&corners.map(|(x, y)| point(x, y)), false);
        } else {
            brush.rounded_rect(a, top, b - a, BAR_HEIGHT_PX, 4.0);
        }
        let (colour, width) = match (is_highlighted, is_unexplained, outcome) {
            (true, ..) => (&palette.text, 2.2),
            (_, true, _) => (&palette.text, 1.4),
            (_, _, Outcome::Failed) => (&palette.border_strong, 1.2),
            _ => (&palette.text_muted, 1.2),
        };
        if outcome == Outcome::Failed {
            brush.dash(&[3.0, 2.0]);
        }
        brush.stroke(colour, width);
        brush.solid();
        if b - a < MIN_LABELED_WIDTH_PX {
            return;
        }
        let colour = match (is_unexplained, outcome) {
            (true, _) => &palette.on_violation,
            (_, Outcome::Failed) => &palette.text_muted,
            _ => &palette.text,
        };
        let at = point(a.max(self.gutter) + 7.0, y + 4.0);
        let label = label_with_outcome(operation, outcome);
        let label = if is_unexplained { format!("✕ {label}") } else { label };
        let font = palette.mono(if is_unexplained { 600 } else { 400 }, 11.0);
        brush.clipped([a, top, b - a - 3.0, BAR_HEIGHT_PX], || match outcome {
            Outcome::Indeterminate => brush.outlined_text(&label, at, font, colour, Align::Left),
            _ => brush.text(&label, at, font, colour, Align::Left),
        });
    }

    /// Draws the order that contains the active operation: a linearization point per operation, joined by a line. The
    /// points are on the top edges of the bars, to keep the labels readable.
    fn draw_order(&self, brush: &Brush<'_>) {
        let Some(active) = self.active else { return };
        let Some(order) = self.orders.order_for(self.history, active) else { return };
        let palette = brush.palette;
        let zoom = self.zoom;
        let interval = |index: u32| {
            let bar = &self.layout.bars[index as usize];
            let is_open = is_open(&self.history.operations[index as usize]);
            // Keeps the point away from the ends of the bar.
            let inset = (6.0 / zoom).min((bar.end() - bar.from) / 2.0);
            (bar.from + inset, (if is_open { bar.limit } else { bar.end() }) - inset)
        };
        let offsets = linearization_points(order, MIN_POINT_GAP_PX / zoom, interval);
        let positions: Vec<Point> = order
            .iter()
            .zip(&offsets)
            .map(|(index, offset)| {
                point(self.x(*offset), self.y(self.layout.bars[*index as usize].lane) - BAR_HEIGHT_PX / 2.0)
            })
            .collect();
        let is_visible = |at: &Point| at.x > self.gutter - 40.0 && at.x < self.width + 40.0;
        brush.canvas.begin_path();
        let mut is_drawing = false;
        for pair in positions.windows(2) {
            // A segment can cross the viewport even if both of its ends are outside.
            let crosses_viewport =
                is_visible(&pair[0]) || is_visible(&pair[1]) || (pair[0].x < self.gutter) != (pair[1].x < self.gutter);
            if crosses_viewport && !is_drawing {
                brush.canvas.move_to(pair[0].x, pair[0].y);
            }
            if crosses_viewport {
                brush.canvas.line_to(pair[1].x, pair[1].y);
            }
            is_drawing = crosses_viewport;
        }
        brush.stroke(&palette.background, 4.5);
        brush.stroke(&palette.text, 1.8);
        if let (Some(last), true) = (positions.last(), self.unexplained == Some(active))
            && let Some(interval) = self.layout.bars.get(active as usize)
        {
            let end = point(self.x(interval.end()), self.y(interval.lane) - BAR_HEIGHT_PX / 2.0);
            brush.dash(&[5.0, 4.0]);
            brush.line(Segment { a: *last, b: end }, &palette.violation, 2.2);
            brush.solid();
        }
        let font = palette.mono(600, 10.0);
        let mut last = point(f64::MIN, 0.0);
        for ((number, at), operation) in (1..).zip(&positions).zip(order) {
            if !is_visible(at) {
                continue;
            }
            let is_active = *operation == active;
            let is_crowded = (at.x - last.x).abs() < MIN_NUMBER_GAP_PX && (at.y - last.y).abs() < LANE_HEIGHT_PX * 1.5;
            brush.circle(*at, if is_active { 5.0 } else { 3.6 });
            brush.fill(&palette.text);
            brush.circle(*at, if is_active { 5.0 } else { 3.6 });
            brush.stroke(&palette.background, 1.4);
            if is_active || !is_crowded {
                let label = number.to_string();
                brush.outlined_text(&label, point(at.x, at.y - 6.5), font, &palette.text, Align::Centre);
                last = *at;
            }
        }
    }

    fn draw_playhead(&self, brush: &Brush<'_>) {
        let Some(now) = self.now else { return };
        let palette = brush.palette;
        let x = self.x(self.layout.warp.offset_of(now.time.0));
        brush.line(Segment { a: point(x, 0.0), b: point(x, self.height) }, &palette.text, 1.5);
        let label = format!("{} s", format::timestamp(now.time));
        let font = palette.mono(500, 11.0);
        let width = brush.measure(&label, font) + 12.0;
        let left = if x + width > self.width { x - width } else { x };
        brush.rounded_rect(left, 0.0, width, 18.0, 4.0);
        brush.fill(&palette.text);
        brush.text(&label, point(left + 6.0, 13.0), font, &palette.text_inverse, Align::Left);
    }
}
