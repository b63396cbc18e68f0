//! Zones: a region behind each zone's nodes, its name, and the round-trip times between neighbouring regions.

use worker_api::frame::Frame;

use crate::brush::{Align, Brush};
use crate::paint::RenderOptions;
use crate::placement::geometry::{Area, point};
use crate::placement::hit_test::Hit;
use crate::placement::layout::Layout;
use crate::placement::zones::{LABEL_CHAR_PX, LABEL_PADDING_PX, RttLabel};
use crate::zones::{is_down, rtt_text, zone_title};

/// Draws the regions. That of a zone whose nodes are all down has a dashed border and no fill.
pub fn draw_regions(brush: &Brush, layout: &Layout, frame: &Frame, selected: Option<u8>) {
    let palette = brush.palette;
    for ((region, zone), index) in layout.regions.iter().zip(&frame.zones).zip(0..) {
        let Area { x, y, w, h } = region.area;
        brush.rounded_rect(x, y, w, h, if layout.is_compact { 10.0 } else { 14.0 });
        if is_down(frame, zone) {
            brush.dash(&[5.0, 5.0]);
        } else {
            brush.with_alpha(0.55, || brush.fill(&palette.background_subtle));
        }
        if selected == Some(index) {
            brush.stroke(&palette.text, 1.5);
        } else {
            brush.stroke(&palette.border_strong, 1.0);
        }
        brush.solid();
    }
}

pub fn draw_zone_labels(brush: &Brush, layout: &Layout, frame: &Frame, selected: Option<u8>, options: &RenderOptions) {
    let palette = brush.palette;
    for ((region, zone), index) in layout.regions.iter().zip(&frame.zones).zip(0..) {
        let (Area { x, y, w, h }, is_selected) = (region.label, selected == Some(index));
        brush.rounded_rect(x, y, w, h, 6.0);
        brush.fill(if is_selected { &palette.text } else { &palette.background });
        brush.stroke(
            if is_selected || options.hover == Some(Hit::Zone(index)) { &palette.text } else { &palette.text_faint },
            1.0,
        );
        let max_chars = ((w - 2.0 * LABEL_PADDING_PX) / LABEL_CHAR_PX + 0.5) as usize;
        let colour = if is_selected { &palette.text_inverse } else { &palette.text };
        let at = point(x + w / 2.0, y + h / 2.0 + 4.2);
        let name =
            if zone.name.len() == 1 { zone_title(zone, options.strings) } else { shortened(&zone.name, max_chars) };
        brush.text(&name, at, palette.mono(600, 12.0), colour, Align::Centre);
    }
    for RttLabel { zones: (a, b), area } in &layout.rtt_labels {
        let Some(rtt) = frame.zones.get(*a).and_then(|zone| *zone.round_trips.get(*b)?) else { continue };
        let (text, size) =
            if layout.is_compact { (rtt_text(rtt), 10.0) } else { (format!("RTT {}", rtt_text(rtt)), 11.0) };
        let (font, centre) = (palette.sans(500, size), area.centre());
        let w = brush.measure(&text, font) + size;
        brush.rounded_rect(centre.x - w / 2.0, area.y, w, area.h, area.h / 2.0);
        brush.fill(&palette.background);
        brush.stroke(&palette.border_strong, 1.0);
        brush.text(&text, point(centre.x, centre.y + size * 0.36), font, &palette.text_secondary, Align::Centre);
    }
}

/// Keeps the end of a long name, where the names of zones differ. Names are ASCII.
fn shortened(name: &str, max_chars: usize) -> String {
    match name.get(name.len().saturating_sub(max_chars.max(2) - 1)..) {
        Some(end) if name.len() > max_chars => format!("…{end}"),
        _ => name.to_owned(),
    }
}
