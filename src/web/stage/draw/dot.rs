//! A node without a card, in a large cluster or on a small stage. It shows its kind, epoch, health and load.

use describe::RoleStyle;
use describe::board::Status;
use worker_api::frame::{Health, NodeFrame};

use super::Scene;
use super::armed::draw_armed_badge;
use super::header::kind_outline;
use super::node::{LockRole, NodeStyle};
use super::symbols::{draw_fault_badge, draw_padlock, draw_status};
use crate::brush::Align;
use crate::placement::geometry::{Area, point};
use crate::placement::layout::NodePlacement;

/// A smaller dot has no space for a name.
const NAMED_RADIUS_PX: f64 = 10.0;

pub fn draw_dot(scene: Scene, node: &NodeFrame, placement: &NodePlacement, style: &NodeStyle) {
    let (brush, palette) = (scene.brush, scene.brush.palette);
    let (at, radius, tint) = (placement.at, placement.half_size.x, palette.tint(node.view.epoch));
    if style.is_selected {
        kind_outline(brush, node.kind, at, radius + 4.5);
        brush.stroke(&palette.text, 1.6);
    }
    let is_overloaded = node.view.load.is_some_and(|load| load.queued > 0);
    let (fill, line, ink) = match node.view.role_style {
        _ if node.health != Health::Up => (&palette.fault_fill, &palette.fault, &palette.text),
        _ if style.is_harmed => (&palette.harm_fill, &palette.harm, &palette.text),
        _ if is_overloaded => (&palette.text_secondary, &palette.text, &palette.background),
        RoleStyle::Leader => (&tint.solid, &tint.solid, &tint.on_solid),
        _ if node.view.epoch.is_some() => (&tint.pale, &tint.line, &palette.text),
        _ => (&palette.background, &palette.text_muted, &palette.text),
    };
    kind_outline(brush, node.kind, at, radius);
    brush.fill(fill);
    if node.view.role_style == RoleStyle::Looking || node.health.is_down() {
        brush.dash(&[radius * 0.3, radius * 0.22]);
    }
    brush.stroke(line, (radius * 0.1).clamp(0.8, 1.8));
    brush.solid();
    if let Some(load) = node.view.load.filter(|load| load.active > 0 && !is_overloaded) {
        let w = 1.6 * radius * f64::from(load.active.min(load.capacity)) / f64::from(load.capacity.max(1));
        brush.rounded_area(Area { x: at.x - 0.8 * radius, y: at.y + 0.52 * radius, w, h: 0.2 * radius }, 1.0);
        brush.fill(&palette.text_muted);
    }
    let is_named = radius >= NAMED_RADIUS_PX;
    if is_named {
        let size = (radius * 2.7 / node.name.len() as f64).min(radius * 0.85);
        brush.text(&node.name, point(at.x, at.y + size * 0.36), palette.sans(600, size), ink, Align::Centre);
    }
    let above = point(at.x, at.y - radius * 1.25);
    if style.lock_role != LockRole::None {
        let is_holder = style.lock_role == LockRole::Holder;
        draw_padlock(brush, above, radius * 0.42, if is_holder { &palette.text } else { &palette.harm }, is_holder);
    } else if matches!(node.view.role_style, RoleStyle::Leader | RoleStyle::UnconfirmedLeader) && !node.health.is_down()
    {
        brush.crown(above, (radius * 1.1).max(9.0));
        brush.fill(if node.view.role_style == RoleStyle::Leader { &tint.line } else { &palette.background });
        brush.stroke(&tint.line, 1.1);
    }
    // Without a name, a badge takes the whole dot.
    let (corner, size) =
        if is_named { (at.plus(point(0.85, -0.85), radius), radius * 0.5) } else { (at, radius.max(3.0)) };
    if node.health != Health::Up {
        draw_fault_badge(brush, corner, size, node.health);
    } else if let Some(fault) = node.armed_faults.first() {
        draw_armed_badge(brush, corner, size, fault);
    } else if let Some(status) = node.view.status.filter(|status| *status != Status::Ok) {
        draw_status(brush, corner, size * 0.85, status);
    }
}
