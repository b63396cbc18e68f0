//! The circle of hash values. Virtual nodes are ticks inside it, and each key on it is labelled with its instance. A key
//! that has moved is filled, with its former instance struck out.

use std::f64::consts::TAU;

use describe::calls::KeyRing;
use itertools::Itertools;
use ui_strings::fill;

use super::Scene;
use super::service_panel::{PADDING_PX, draw_box};
use super::strip::strike_out;
use crate::brush::Align;
use crate::placement::geometry::{Area, Point, point};
use crate::selection::node_name;

const RULE_PX: f64 = 30.0;
const LABEL_MARGIN_PX: f64 = 30.0;
/// A smaller ring has its text beside it.
const MIN_LABELLED_RADIUS_PX: f64 = 76.0;

pub fn draw_key_ring(scene: Scene, area: Area) {
    let Some(ring) = scene.frame.calls.as_ref().and_then(|calls| calls.ring.as_ref()) else { return };
    let mut lines = match &ring.change {
        Some((change, percent)) => vec![change.to_string(), fill(scene.words().keys_moved, &[percent])],
        None => vec![fill(scene.words().sampled_keys, &[&ring.keys.len()])],
    };
    draw_box(scene, area);

    let inner = area.grown(-PADDING_PX);
    let radius = area.w.min(area.h - RULE_PX) / 2.0 - LABEL_MARGIN_PX;
    if radius >= MIN_LABELLED_RADIUS_PX {
        let centre = area.centre().plus(point(0.0, RULE_PX), 0.5);
        draw_lines(scene, &[ring.rule.to_string()], Area { h: RULE_PX - PADDING_PX, ..inner });
        draw_circle(scene, ring, centre, radius);
        draw_owners(scene, ring, centre, radius);
        draw_lines(scene, &lines, Area::around(centre, radius * 0.6, radius * 0.16));
    } else {
        let radius = inner.h.min(inner.w / 3.0) / 2.0;
        let name = |id| node_name(scene.frame, id);
        let moves = ring.keys.iter().filter_map(|key| Some(format!("{}→{}", name(key.moved_from?), name(key.owner))));
        lines.insert(0, ring.rule.to_string());
        lines.extend(ring.change.is_some().then(|| moves.take(4).join("  ")));

        let taken = 2.0 * radius + PADDING_PX;
        draw_circle(scene, ring, point(inner.x + radius, inner.centre().y), radius);
        draw_lines(scene, &lines, Area { x: inner.x + taken, w: inner.w - taken, ..inner });
    }
}

fn direction(position: u16) -> Point {
    let (sin, cos) = (TAU * f64::from(position) / 65_536.0).sin_cos();
    point(sin, -cos)
}

fn draw_lines(scene: Scene, lines: &[String], area: Area) {
    let palette = scene.brush.palette;
    let h = area.h / lines.len() as f64;
    for (index, text) in lines.iter().enumerate() {
        let line = Area { y: area.y + h * index as f64, h, ..area };
        scene.brush.text_fitted(text, line, palette.sans(600, (h * 0.85).min(13.5)), &palette.text, Align::Centre);
    }
}

fn draw_circle(scene: Scene, ring: &KeyRing, centre: Point, radius: f64) {
    let (brush, palette) = (scene.brush, scene.brush.palette);
    brush.circle(centre, radius);
    brush.stroke(&palette.border_strong, 1.3);

    for (has_changed, colour, depth) in [(false, &palette.border_strong, 0.93), (true, &palette.text, 0.9)] {
        brush.canvas.begin_path();
        for &(position, _) in ring.points.iter().filter(|point| point.1 == has_changed) {
            let [outer, inner] = [radius, radius * depth].map(|distance| centre.plus(direction(position), distance));
            brush.canvas.move_to(outer.x, outer.y);
            brush.canvas.line_to(inner.x, inner.y);
        }
        brush.stroke(colour, (radius / 100.0).min(1.0));
    }

    for key in &ring.keys {
        brush.circle(centre.plus(direction(key.position), radius), (radius * 0.045).max(3.2));
        brush.fill(if key.moved_from.is_some() { &palette.warning } else { &palette.background });
        brush.stroke(&palette.text_secondary, 1.2);
    }
}

fn draw_owners(scene: Scene, ring: &KeyRing, centre: Point, radius: f64) {
    let (brush, palette) = (scene.brush, scene.brush.palette);
    for key in &ring.keys {
        let place =
            |distance: f64, half_width| Area::around(centre.plus(direction(key.position), distance), half_width, 6.0);
        let (weight, ink) = if key.moved_from.is_some() { (700, &palette.text) } else { (500, &palette.text_muted) };
        let name = node_name(scene.frame, key.owner);
        brush.text_fitted(name, place(radius + 17.0, 10.0), palette.sans(weight, 12.5), ink, Align::Centre);

        if let Some(former) = key.moved_from {
            let area = place(radius * 0.78, radius * 0.09);
            let font = palette.sans(500, (radius * 0.115).min(12.0));
            brush.text_fitted(node_name(scene.frame, former), area, font, &palette.text_secondary, Align::Centre);
            brush.with_alpha(0.5, || strike_out(brush, area, &palette.text_muted));
        }
    }
}
