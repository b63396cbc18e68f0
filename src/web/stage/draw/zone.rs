//! Zones: a region behind each zone's nodes, its name, and the round-trip times between neighbouring regions.

use super::Scene;
use crate::brush::Align;
use crate::placement::geometry::Area;
use crate::placement::hit_test::Hit;
use crate::placement::layout::{Region, RttLabel};
use crate::selection::Selection;
use crate::zones::{is_down, rtt_text, zone_title};

/// Draws the regions. That of a zone whose nodes are all down has a dashed border in the fault colour.
pub fn draw_regions(scene: Scene) {
    let Scene { brush, layout, frame, options } = scene;
    let palette = brush.palette;
    for region in &layout.regions {
        let is_down = frame.zones.get(usize::from(region.zone)).is_some_and(|zone| is_down(frame, zone));
        brush.rounded_area(region.area, 13.0 * layout.scale);
        if is_down {
            brush.dash(&[7.0, 5.0]);
        }
        if options.selection == Some(Selection::Zone(region.zone)) {
            brush.stroke(&palette.text, 1.5);
        } else {
            brush
                .stroke(if is_down { &palette.fault } else { &palette.border_strong }, if is_down { 2.0 } else { 1.0 });
        }
        brush.solid();
    }
}

/// Draws the names and the round-trip times, and adds them to `taken`.
pub fn draw_zone_labels(scene: Scene, taken: &mut Vec<Area>) {
    let Scene { brush, layout, frame, options } = scene;
    let (palette, scale) = (brush.palette, layout.scale);
    for &Region { zone: index, label, .. } in &layout.regions {
        let Some(zone) = frame.zones.get(usize::from(index)) else { continue };
        let is_active = options.selection == Some(Selection::Zone(index)) || options.hover == Some(Hit::Zone(index));
        brush.rounded_area(label, 7.0 * scale);
        brush.fill(if is_active { &palette.text } else { &palette.background_subtle });
        let max_chars = (label.w / (7.3 * scale) - 2.0) as usize;
        let name =
            if zone.name.len() == 1 { zone_title(zone, options.strings) } else { shortened(&zone.name, max_chars) };
        let colour = if is_active { &palette.text_inverse } else { &palette.text };
        brush.text_in(&name, label, palette.mono(600, 12.0 * scale), colour, Align::Centre);
        taken.push(label);
    }
    for &RttLabel { zones: (a, b), area } in &layout.rtt_labels {
        let Some(rtt) = frame.zones.get(usize::from(a)).and_then(|zone| *zone.round_trips.get(usize::from(b))?) else {
            continue;
        };
        let (font, long) = (palette.sans(500, 11.0 * scale), format!("RTT {}", rtt_text(rtt)));
        let text = if brush.measure(&long, font) + 8.0 * scale <= area.w { long } else { rtt_text(rtt) };
        let pill =
            Area::around(area.centre(), (brush.measure(&text, font) + 8.0 * scale).min(area.w) / 2.0, area.h / 2.0);
        brush.rounded_area(pill, pill.h);
        brush.fill(&palette.background);
        brush.text_in(&text, pill, font, &palette.text_secondary, Align::Centre);
        taken.push(pill);
    }
}

/// Keeps the end of a long name, where the names of zones differ. Names are ASCII.
fn shortened(name: &str, max_chars: usize) -> String {
    match name.get(name.len().saturating_sub(max_chars.max(2) - 1)..) {
        Some(end) if name.len() > max_chars => format!("…{end}"),
        _ => name.to_owned(),
    }
}
