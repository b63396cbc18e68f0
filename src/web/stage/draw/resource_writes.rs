//! The writes that reached a resource, as boxes with their fencing tokens: filled if accepted, hollow and crossed if
//! rejected, and red if accepted in violation of a property.

use describe::{Admission, ResourceLog, ResourceWrite};

use crate::brush::{Align, Brush};
use crate::placement::geometry::{Area, Point, Segment, point};
use crate::placement::layout::{Layout, NodePlacement};

const WRITE_SIZE_PX: (f64, f64) = (31.0, 24.0);
const WRITE_PITCH_PX: f64 = 38.0;

pub fn draw_resource_writes(brush: &Brush, layout: &Layout, placement: &NodePlacement, writes: &ResourceLog) {
    if writes.writes.is_empty() {
        return;
    }
    let palette = brush.palette;
    let scale = write_scale(layout);
    let Point { x: left, y: top } = corner(layout, placement);
    let shown = visible_writes(layout, left, writes);
    if !layout.is_compact {
        brush.outlined_text(
            &writes.title,
            point(left, top - 12.0),
            palette.sans(400, 12.0),
            &palette.text_muted,
            Align::Left,
        );
    }
    for (i, write) in shown.iter().enumerate() {
        draw_write(brush, point(left + WRITE_PITCH_PX * scale * i as f64, top), write, scale);
    }
    // Annotate the newest write that has a description.
    let annotated = shown.iter().enumerate().rev().find_map(|(i, write)| Some((i, write.reason.as_ref()?)));
    let Some((i, description)) = annotated.filter(|_| !layout.is_compact) else { return };
    let middle = left + WRITE_PITCH_PX * i as f64 + WRITE_SIZE_PX.0 / 2.0;
    let (a, b) = (point(middle, top + WRITE_SIZE_PX.1 + 4.0), point(middle, top + WRITE_SIZE_PX.1 + 16.0));
    brush.line(Segment { a, b }, &palette.text_muted, 1.0);
    let font = palette.sans(500, 12.5);
    let half = brush.measure(description, font) / 2.0;
    let x = middle.max(left + half - 8.0).min(layout.width - half - 8.0);
    let bad = shown[i].admission == Admission::Violation;
    let colour = if bad { &palette.violation } else { &palette.text };
    brush.outlined_text(description, point(x, top + WRITE_SIZE_PX.1 + 30.0), font, colour, Align::Centre);
}

/// Returns the area including the title and annotation, or `None` if there are no writes.
pub fn resource_writes_area(layout: &Layout, placement: &NodePlacement, writes: &ResourceLog) -> Option<Area> {
    let scale = write_scale(layout);
    let Point { x, y } = corner(layout, placement);
    let count = visible_writes(layout, x, writes).len();
    let (above, below) = if layout.is_compact { (0.0, 0.0) } else { (26.0, 36.0) };
    let area =
        Area { x, y: y - above, w: WRITE_PITCH_PX * scale * count as f64, h: WRITE_SIZE_PX.1 * scale + above + below };
    (count > 0).then_some(area)
}

fn write_scale(layout: &Layout) -> f64 {
    if layout.is_compact { 0.72 } else { 1.0 }
}

fn corner(layout: &Layout, placement: &NodePlacement) -> Point {
    let gap = if layout.is_compact { 10.0 } else { 30.0 };
    point(placement.at.x + placement.half_size.x + gap, placement.at.y - WRITE_SIZE_PX.1 * write_scale(layout) - 2.0)
}

/// Returns the newest writes that fit.
fn visible_writes<'a>(layout: &Layout, left: f64, writes: &'a ResourceLog) -> &'a [ResourceWrite] {
    let capacity = (((layout.width - left - 12.0) / (WRITE_PITCH_PX * write_scale(layout))) as usize).max(1);
    &writes.writes[writes.writes.len().saturating_sub(capacity)..]
}

fn draw_write(brush: &Brush, at: Point, write: &ResourceWrite, scale: f64) {
    let palette = brush.palette;
    let (w, h) = (WRITE_SIZE_PX.0 * scale, WRITE_SIZE_PX.1 * scale);
    let font = palette.mono(500, 11.5 * scale.max(0.85));
    let text_at = point(at.x + w / 2.0, at.y + h / 2.0 + 4.0);
    brush.rounded_rect(at.x, at.y, w, h, 2.5);
    match write.admission {
        Admission::Accepted => {
            brush.fill(&palette.text_secondary);
            brush.text(&write.label, text_at, font, &palette.background, Align::Centre);
        }
        Admission::Rejected => {
            brush.fill(&palette.background);
            brush.stroke(&palette.text_muted, 1.4);
            brush.text(&write.label, text_at, font, &palette.text_muted, Align::Centre);
            brush.canvas.set_line_cap("round");
            brush.cross(point(at.x + w - 1.0, at.y), 4.5 * scale, &palette.text, 2.2);
            brush.canvas.set_line_cap("butt");
        }
        Admission::Violation => {
            brush.fill(&palette.violation);
            brush.text(&write.label, text_at, font, &palette.on_violation, Align::Centre);
            brush.rounded_rect(at.x - 3.0, at.y - 3.0, w + 6.0, h + 6.0, 4.5);
            brush.stroke(&palette.violation, 1.6);
        }
    }
}
