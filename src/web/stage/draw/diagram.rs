//! The picture of the system's mechanism: rows of tiles, with their arrows, leases and majorities.

use describe::Certainty;
use describe::diagram::{Diagram, Tile};
use worker_api::frame::Health;

use super::Scene;
use super::header::remaining_fraction;
use super::strip::strike_out;
use super::symbols::{draw_fault_badge, draw_padlock};
use crate::brush::Align;
use crate::placement::diagram::{DiagramLayout, RowLayout};
use crate::placement::geometry::{Area, Segment, point};
use crate::transitions::{Key, Transitions};

pub(super) fn draw_diagram(scene: Scene, diagram: &Diagram, panel: Area, transitions: &mut Transitions) {
    let (brush, palette) = (scene.brush, scene.brush.palette);
    let layout = DiagramLayout::new(diagram, panel);
    brush.rounded_area(layout.frame, 12.0);
    brush.fill(&palette.background);
    brush.stroke(&palette.border_strong, 1.1);

    for placed in &layout.rows {
        brush.text_fitted(
            &placed.row.caption,
            placed.caption,
            palette.sans(600, placed.font_px),
            &palette.text,
            Align::Left,
        );
        draw_tiles(scene, placed, transitions);
        if let Some(needed) = placed.row.needed {
            draw_meter(scene, placed, needed);
        }
    }
}

fn draw_tiles(scene: Scene, placed: &RowLayout, transitions: &mut Transitions) {
    let (brush, palette) = (scene.brush, scene.brush.palette);
    let RowLayout { row, font_px, body, .. } = *placed;
    for (index, (tile, &slot)) in row.tiles.iter().zip(&placed.tiles).enumerate() {
        // A former holder joins the queue at its end, without passing the others.
        let slides = row.is_queue && row.tiles[..index].iter().all(|other| other.label != tile.label);
        let x =
            if slides { transitions.follow(Key::ticket("", &tile.label), None, slot.x).max(slot.x) } else { slot.x };
        draw_tile(scene, tile, Area { x, ..slot }, placed);

        if let Some((label, previous)) = tile.arrow.as_ref().zip(index.checked_sub(1).map(|index| placed.tiles[index]))
        {
            let left = previous.x + previous.w;
            draw_arrow(scene, label, Area { x: left, w: slot.x - left, ..slot }, font_px);
        }
    }

    let font = palette.sans(500, font_px);
    if row.tiles.is_empty() {
        brush.rounded_area(body, 7.0);
        brush.fill(&palette.background_subtle);
        brush.text_in(scene.words().none, body, font, &palette.text_muted, Align::Centre);
    } else if let hidden @ 1.. = row.tiles.len() - placed.tiles.len() {
        brush.text_in(&format!("+{hidden}"), body, font, &palette.text_secondary, Align::Right);
    }
}

fn draw_tile(scene: Scene, tile: &Tile, area: Area, placed: &RowLayout) {
    let (brush, palette, size) = (scene.brush, scene.brush.palette, placed.font_px);
    let node = tile.node.and_then(|id| scene.frame.nodes.get(usize::from(id.0)));
    let health = node.map_or(Health::Up, |node| node.health);
    let is_holder = placed.row.is_queue && tile.certainty == Certainty::Settled;
    let (fill, line, width) = match tile.certainty {
        _ if tile.is_harmful => (&palette.harm_fill, &palette.harm, 2.4),
        _ if is_holder => (&palette.text, &palette.text, 2.0),
        Certainty::Settled => (&palette.ok_fill, &palette.ok, 2.0),
        Certainty::Uncertain | Certainty::Rejected => (&palette.background_subtle, &palette.text, 1.8),
        Certainty::InProgress | Certainty::Waiting => (&palette.background, &palette.text_faint, 1.1),
    };
    brush.rounded_area(area, 7.0);
    brush.fill(fill);
    if matches!(tile.certainty, Certainty::Waiting | Certainty::Uncertain) {
        brush.dash(&[4.0, 3.0]);
    }
    brush.stroke(line, width);
    brush.solid();

    let ink = if is_holder { &palette.background } else { &palette.text };
    let seconds = tile.gauge.as_ref().map(|gauge| gauge.ends_at.since(scene.frame.at.time).0.div_ceil(1_000_000));
    let label = seconds.map_or_else(|| tile.label.to_string(), |seconds| format!("{} · {seconds} s", tile.label));
    let lift = if tile.gauge.is_some() { area.h * 0.06 } else { 0.0 };
    let line = |offset: f64| {
        Area::around(
            area.centre().plus(point(0.0, 1.0), offset - lift),
            area.w / 2.0 - if tile.gauge.is_some() { 7.0 } else { 3.0 },
            size / 2.0,
        )
    };
    let spread = if tile.detail.is_empty() { 0.0 } else { (area.h * 0.19).min(size * 0.72) };
    let taken = brush.text_fitted(&label, line(-spread), palette.sans(700, size * 1.1), ink, Align::Centre);
    brush.text_fitted(&tile.detail, line(spread), palette.sans(500, size * 0.94), ink, Align::Centre);

    if tile.certainty == Certainty::Rejected && tile.node.is_none() {
        strike_out(brush, Area::around(line(-spread).centre(), taken / 2.0 + 5.0, 0.0), ink);
    }
    if let Some(gauge) = &tile.gauge {
        let bar = Area { x: area.x + 6.0, y: area.y + area.h * 0.85, w: area.w - 12.0, h: area.h * 0.08 };
        // Whole pixels, so that most frames need no repaint.
        brush.rounded_area(Area { w: (bar.w * remaining_fraction(scene, gauge).min(1.0)).round(), ..bar }, 2.0);
        brush.fill(ink);
    }

    let corner = point(area.x + area.w - size * 0.1, area.y + size * 0.35);
    if health != Health::Up {
        draw_fault_badge(brush, corner, size * 0.6, health);
    } else if is_holder {
        brush.circle(corner, size * 0.65);
        brush.fill(&palette.background);
        draw_padlock(brush, corner, size * 0.4, &palette.text, true);
    }
}

/// Points across `gap` to the left.
fn draw_arrow(scene: Scene, label: &str, gap: Area, font_px: f64) {
    let (brush, palette) = (scene.brush, scene.brush.palette);
    let y = gap.centre().y + font_px * 0.2;
    let line = Segment { a: point(gap.x + gap.w - 5.0, y), b: point(gap.x + 5.0, y) };
    brush.line(line, &palette.text_secondary, 1.5);
    brush.path(&line.arrowhead(font_px * 0.5), true);
    brush.fill(&palette.text_secondary);

    let above = Area { y: y - font_px * 1.35, h: font_px, ..gap.grown(-3.0) };
    brush.text_fitted(label, above, palette.sans(500, font_px * 0.78), &palette.text_secondary, Align::Centre);
}

/// Draws the share of the settled tiles, and a mark at the share that is needed.
fn draw_meter(scene: Scene, placed: &RowLayout, needed: u32) {
    let (brush, palette) = (scene.brush, scene.brush.palette);
    let RowLayout { row, meter, .. } = *placed;
    let unit = meter.w / row.tiles.len().max(1) as f64;
    let count = row.tiles.iter().filter(|tile| tile.certainty == Certainty::Settled).count() as u32;
    brush.rounded_area(meter, 3.0);
    brush.fill(&palette.track);
    brush.rounded_area(Area { w: unit * f64::from(count), ..meter }, 3.0);
    brush.fill(if count >= needed { &palette.ok } else { &palette.text_muted });

    let x = meter.x + (unit * f64::from(needed)).min(meter.w);
    brush.line(
        Segment { a: point(x, meter.y - meter.h * 0.6), b: point(x, meter.y + meter.h * 1.6) },
        &palette.text,
        2.0,
    );
}
