//! A node's card: its frame, its sections, and the badges on its upper edge.

use describe::board::Status;
use describe::{NodeKind, RoleStyle};
use worker_api::frame::{Health, NodeFrame};

use super::Scene;
use super::armed::draw_armed_badge;
use super::data::draw_data;
use super::header::{draw_header, emblem_centre};
use super::instance::draw_instance;
use super::node::{LockRole, NodeStyle};
use super::operation::draw_operations;
use super::strip::draw_strip;
use super::symbols::{draw_fault_badge, draw_padlock, draw_status, draw_transaction_state};
use super::threads::draw_threads;
use crate::placement::card::Sections;
use crate::placement::geometry::{Area, point};
use crate::placement::layout::NodePlacement;

pub fn draw_card(scene: Scene, node: &NodeFrame, placement: &NodePlacement, sections: &Sections, style: &NodeStyle) {
    draw_frame(scene, node, placement.area(), sections, style);
    if placement.is_row() {
        return draw_instance(scene, node, placement.area(), sections);
    }

    draw_header(scene, node, sections, style);
    // A crashed node's data is dimmed, because it exists only on disk.
    scene.brush.with_alpha(if node.health.is_down() { 0.4 } else { 1.0 }, || {
        draw_data(scene, node, sections);
        draw_strip(scene, node, sections);
        draw_threads(scene, node, sections);
        draw_operations(scene, node.id, sections);
    });
    draw_badges(scene, node, sections, style);
}

fn draw_frame(scene: Scene, node: &NodeFrame, area: Area, sections: &Sections, style: &NodeStyle) {
    let (brush, palette, scale) = (scene.brush, scene.brush.palette, sections.scale);
    let (tint, radius) = (palette.tint(node.view.epoch), (sections.metrics.padding + 4.0) * scale);
    if style.is_selected {
        brush.rounded_area(area.grown(4.5 * scale), radius + 4.5 * scale);
        brush.stroke(&palette.text, 1.6);
    }
    if style.crown > 0.0 && style.crown < 1.0 {
        // A ring that spreads from the winner of an election.
        let spread = 26.0 * scale * style.crown;
        brush.with_alpha(1.0 - style.crown, || {
            brush.rounded_area(area.grown(spread), radius + spread);
            brush.stroke(&tint.line, 5.0 * scale);
        });
    }
    let instance = scene.frame.calls.as_ref().and_then(|calls| calls.instance(node.id));
    let plain = if node.kind == NodeKind::Client { &palette.background_subtle } else { &palette.background };
    let (fill, line, width, is_dashed) = match node.view.role_style {
        _ if node.health.is_down() => (&palette.fault_fill, &palette.fault, 2.4, true),
        _ if style.is_harmed => (&palette.harm_fill, &palette.harm, 2.4, false),
        _ if node.health == Health::Paused => (&palette.fault_fill, &palette.fault, 2.4, false),
        _ if instance.is_some_and(|it| it.is_bottleneck) => (plain, &palette.warning, 2.4, false),
        _ if instance.is_some_and(|it| it.is_slowed) => (plain, &palette.fault, 1.6, false),
        _ if style.lock_role == LockRole::Holder => (plain, &palette.text, 2.2, false),
        RoleStyle::Leader => (plain, &tint.line, 2.4, false),
        RoleStyle::UnconfirmedLeader => (plain, &tint.line, 1.8, true),
        _ => (plain, &palette.border_strong, 1.1, node.kind == NodeKind::Instance && node.view.load.is_none()),
    };
    brush.rounded_area(area, radius);
    brush.fill(fill);
    if is_dashed {
        brush.dash(&[7.0 * scale, 5.0 * scale]);
    }
    brush.stroke(line, width * scale.max(0.9));
    brush.solid();
}

/// Draws a crown or padlock at the left corner, and the fault, transaction state or health at the right one.
fn draw_badges(scene: Scene, node: &NodeFrame, sections: &Sections, style: &NodeStyle) {
    let (brush, palette, header) = (scene.brush, scene.brush.palette, sections.header);
    let radius = sections.metrics.emblem * sections.scale;
    let above_name = point(emblem_centre(sections).x, header.y - radius * 0.42);
    let tint = palette.tint(node.view.epoch);
    match (node.view.role_style, style.lock_role) {
        (_, LockRole::Holder | LockRole::StaleHolder) => {
            let is_stale = style.lock_role == LockRole::StaleHolder;
            brush.circle(above_name, radius * 0.72);
            brush.fill(if is_stale { &palette.harm } else { &palette.text });
            draw_padlock(brush, above_name, radius * 0.42, &palette.background, !is_stale);
        }
        _ if node.health.is_down() => {}
        (RoleStyle::Leader, _) => brush.with_alpha(style.crown, || {
            brush.crown(above_name.plus(point(0.0, -radius * 1.5), 1.0 - style.crown), radius * 1.7);
            brush.fill(&tint.line);
        }),
        (RoleStyle::UnconfirmedLeader, _) => {
            brush.crown(above_name, radius * 1.6);
            brush.fill(&palette.background);
            brush.stroke(&tint.line, 1.5 * sections.scale);
        }
        _ => {}
    }
    let corner = point(header.x + header.w - radius * 0.55, header.y + radius * 0.05);
    if node.health != Health::Up {
        draw_fault_badge(brush, corner, radius * 0.86, node.health);
    } else if let Some(fault) = node.armed_faults.first() {
        draw_armed_badge(brush, corner, radius * 0.86, fault);
    } else if let Some(badge) = &node.view.badge {
        draw_transaction_state(brush, corner, radius * 0.75, badge.certainty);
    } else if let Some(status) = node.view.status.filter(|status| *status != Status::Ok) {
        draw_status(brush, corner, radius * 0.5, status);
    }
}
