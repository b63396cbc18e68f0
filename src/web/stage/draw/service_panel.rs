//! The registry's box with its list, and the autoscaler's meter.

use describe::NodeId;
use ui_strings::fill;
use worker_api::frame::Health;

use super::Scene;
use crate::brush::Align;
use crate::placement::geometry::{Area, Segment, point};
use crate::placement::service_panels::TITLE_PX;
use crate::selection::node_names;

pub(super) const PADDING_PX: f64 = 10.0;
const MIN_CHIP_PX: f64 = 17.0;
const MAX_CHIP_PX: f64 = 50.0;
/// The load at the end of the autoscaler's meter.
const FULL_SCALE_PERCENT: u32 = 150;

pub(super) fn draw_box(scene: Scene, area: Area) {
    scene.brush.rounded_area(area, 12.0);
    scene.brush.fill(&scene.brush.palette.background);
    scene.brush.stroke(&scene.brush.palette.border_strong, 1.1);
}

/// Draws a box with a title, and returns the space below the title, or beside it in a band.
fn draw_titled_box(scene: Scene, title: &str, area: Area, button_width: f64) -> Area {
    let palette = scene.brush.palette;
    draw_box(scene, area);

    let line = Area { x: area.x + PADDING_PX, y: area.y, w: area.w - 2.0 * PADDING_PX, h: TITLE_PX.min(area.h) };
    let is_band = area.h < TITLE_PX + 32.0;
    let font = palette.sans(650, if is_band { 12.0 } else { 15.0 });
    let taken = scene.brush.text_in(title, line, font, &palette.text, Align::Left) + PADDING_PX * 0.8;
    if is_band {
        Area { x: line.x + taken, y: area.y + 3.0, w: line.w - taken - button_width, h: area.h - 6.0 }
    } else {
        Area { y: area.y + TITLE_PX, h: area.h - TITLE_PX - 6.0, ..line }
    }
}

pub fn draw_registry(scene: Scene, area: Area) {
    let (palette, words) = (scene.brush.palette, scene.words());
    let button_width = scene.layout.registry_button().map_or(0.0, |button| button.w - PADDING_PX);
    let body = draw_titled_box(scene, words.registry, area, button_width);

    let (text, colour) = match scene.frame.calls.as_ref().and_then(|calls| calls.registered.as_deref()) {
        None => (words.not_running, &palette.fault),
        Some([]) => (words.registry_empty, &palette.text_muted),
        Some(list) => return draw_list(scene, list, body),
    };
    scene.brush.text_in(text, body, palette.sans(500, 13.0), colour, Align::Left);
}

/// An entry whose instance is not running is dashed.
fn draw_list(scene: Scene, list: &[NodeId], body: Area) {
    let (brush, palette) = (scene.brush, scene.brush.palette);
    let lines = if list.len() > 6 { 2 } else { 1 };
    let per_line = list.len().div_ceil(lines).max(6).min((body.w / MIN_CHIP_PX) as usize).clamp(1, 10);
    let w = (body.w / per_line as f64).min(MAX_CHIP_PX);
    let h = (body.h / lines as f64).min(34.0);
    let font = palette.sans(650, (h * 0.62).min(w * 0.4).min(14.0));

    let places = per_line * lines;
    for (index, id) in list.iter().enumerate().take(places) {
        let node = &scene.frame.nodes[usize::from(id.0)];
        let chip = Area { x: body.x + w * (index % per_line) as f64, y: body.y + h * (index / per_line) as f64, w, h };
        let chip = chip.grown(-h * 0.07);
        if index + 1 == places && list.len() > places {
            brush.text_fitted(&format!("+{}", list.len() - index), chip, font, &palette.text_secondary, Align::Centre);
            break;
        }

        brush.rounded_area(chip, 5.0);
        if node.health == Health::Up {
            brush.fill(&palette.track);
        } else {
            brush.fill(&palette.fault_fill);
            brush.dash(&[4.0, 3.0]);
            brush.stroke(&palette.fault, 1.8);
            brush.solid();
        }
        brush.text_fitted(&node.name, chip, font, &palette.text, Align::Centre);
    }
}

pub fn draw_autoscaler(scene: Scene, area: Area) {
    let Some(scaler) = scene.frame.calls.as_ref().and_then(|calls| calls.autoscaler.as_ref()) else { return };
    let (brush, palette, words) = (scene.brush, scene.brush.palette, scene.words());
    let body = draw_titled_box(scene, words.autoscaler, area, 0.0);
    let line = |from: f64, to: f64| Area { y: body.y + body.h * from, h: body.h * (to - from), ..body };
    let font = palette.sans(500, (body.h * 0.33).min(13.5));

    let load = scaler.load_percent.map_or("–".to_owned(), |percent| percent.to_string());
    let text = fill(words.load_and_target, &[&load, &scaler.target_percent]);
    brush.text_fitted(&text, line(0.0, 0.36), font, &palette.text, Align::Left);

    let meter = line(0.43, 0.57);
    let length = |percent: u32| meter.w * f64::from(percent.min(FULL_SCALE_PERCENT)) / f64::from(FULL_SCALE_PERCENT);
    let load = scaler.load_percent.unwrap_or_default();
    brush.rounded_area(meter, 2.0);
    brush.fill(&palette.track);
    brush.rounded_area(Area { w: length(load), ..meter }, 2.0);
    brush.fill(if load > scaler.target_percent { &palette.warning } else { &palette.text_muted });
    let x = meter.x + length(scaler.target_percent);
    brush.line(Segment { a: point(x, meter.y - 2.0), b: point(x, meter.y + meter.h + 2.0) }, &palette.text, 2.0);

    let plan = match scaler.desired_instances {
        _ if !scaler.starting.is_empty() => {
            fill(words.starting_instances, &[&node_names(scene.frame, &scaler.starting)])
        }
        Some(count) => fill(words.desired_instances, &[&count]),
        None => words.not_running.to_owned(),
    };
    brush.text_fitted(&plan, line(0.64, 1.0), font, &palette.text, Align::Left);
}
