//! Node glyphs. The shape shows the kind, the outline the role and the hue the epoch. A node that is down is grey.

use std::f64::consts::{PI, TAU};

use describe::board::Status;
use describe::{Gauge, NodeKind, RoleStyle, Time};
use worker_api::frame::{Health, NodeFrame};

use super::status_badge::draw_status_badge;
use super::traffic::{draw_load, draw_waiting};
use crate::brush::{Align, Brush};
use crate::palette::Tint;
use crate::placement::geometry::{Area, Point, point};
use crate::placement::layout::{Layout, NodePlacement};
use crate::tint::epoch_label;

pub struct NodeStyle {
    pub selected: bool,
    /// A violation names this node.
    pub in_violation: bool,
}

pub fn draw_node(
    brush: &Brush,
    layout: &Layout,
    placement: &NodePlacement,
    node: &NodeFrame,
    now: Time,
    style: &NodeStyle,
) {
    let scale = layout.scale();
    if style.in_violation {
        outline_path(brush, placement, 11.5 * scale);
        brush.stroke(&brush.palette.violation, 3.0 * scale.max(0.8));
    }
    if style.selected {
        outline_path(brush, placement, 16.0 * scale);
        brush.stroke(&brush.palette.text, 1.6 * scale.max(0.8));
    }
    match node.health {
        Health::Up | Health::Paused => draw_running(brush, layout, placement, node, now),
        Health::Crashed | Health::PowerLost => draw_down(brush, layout, placement, node),
    }
    if let Some(status) = node.view.status {
        let inset = if placement.kind == NodeKind::Server { 0.74 } else { 0.95 };
        let corner =
            point(placement.at.x + placement.half_size.x * inset, placement.at.y - placement.half_size.y * inset);
        draw_status(brush, corner, (placement.half_size.y * 0.36).clamp(4.5, 8.0), status);
    }
    if let Some(epoch) = node.view.epoch {
        draw_epoch_chip(brush, layout, placement, &epoch_label(epoch), node);
    }
}

/// Draws a node's health as its system sees it, which can differ from whether it is running.
pub fn draw_status(brush: &Brush, at: Point, radius: f64, status: Status) {
    let palette = brush.palette;
    let colour = match status {
        Status::Ok => &palette.ok,
        Status::Warning => &palette.warning,
        Status::Critical => &palette.critical,
        _ => &palette.text_faint,
    };
    brush.circle(at, radius);
    brush.fill(colour);
    brush.stroke(&palette.background, (radius * 0.22).min(1.5));
    let (arm, width) = (radius * 0.4, radius * 0.24);
    match status {
        Status::Ok => brush.check_mark(at, arm * 1.15, &palette.background, width),
        Status::Critical => brush.cross(at, arm, &palette.background, width),
        Status::Warning => brush.text(
            "!",
            point(at.x, at.y + radius * 0.55),
            palette.sans(800, radius * 1.5),
            &palette.background,
            Align::Centre,
        ),
        _ => brush.minus(at, arm, &palette.background, width),
    }
}

/// Starts the path of the glyph's outline, enlarged by `grown` pixels.
fn outline_path(brush: &Brush, placement: &NodePlacement, grown: f64) {
    let (at, w, h) = (placement.at, placement.half_size.x + grown, placement.half_size.y + grown);
    match placement.kind {
        NodeKind::Server => brush.circle(at, w),
        NodeKind::Client => brush.rounded_rect(at.x - w, at.y - h, 2.0 * w, 2.0 * h, 9.0 + grown * 0.6),
        NodeKind::Instance => brush.rounded_rect(at.x - w, at.y - h, 2.0 * w, 2.0 * h, 3.0 + grown * 0.6),
        NodeKind::Broker => brush.rounded_rect(at.x - w, at.y - h, 2.0 * w, 2.0 * h, h),
        NodeKind::Coordinator => {
            let corners = [point(at.x, at.y - h), point(at.x + w, at.y), point(at.x, at.y + h), point(at.x - w, at.y)];
            brush.path(&corners, true);
        }
        NodeKind::Resource => {
            let bulge = h * 0.26;
            brush.canvas.begin_path();
            brush.canvas.ellipse(point(at.x, at.y - h + bulge), point(w, bulge), PI..TAU, false);
            brush.canvas.line_to(at.x + w, at.y + h - bulge);
            brush.canvas.ellipse(point(at.x, at.y + h - bulge), point(w, bulge), 0.0..PI, false);
            brush.canvas.close_path();
        }
    }
}

fn draw_running(brush: &Brush, layout: &Layout, placement: &NodePlacement, node: &NodeFrame, now: Time) {
    let scale = layout.scale();
    let palette = brush.palette;
    let tint = palette.tint(node.view.epoch);
    let server = placement.kind == NodeKind::Server;
    let rim = if server { &tint.line } else { &palette.text_secondary };
    outline_path(brush, placement, 0.0);
    brush.fill(&palette.background);
    if node.health == Health::Paused {
        outline_path(brush, placement, 0.0);
        brush.with_alpha(0.5, || {
            brush.hatch(
                placement.at,
                placement.half_size.x.max(placement.half_size.y),
                &palette.border_strong,
                5.0 * scale.max(0.7),
            )
        });
    }
    if let Some(load) = &node.view.load {
        outline_path(brush, placement, 0.0);
        brush.with_saved_state(|| draw_load(brush, placement, load));
        draw_waiting(brush, placement, load);
    }
    outline_path(brush, placement, 0.0);
    match node.view.role_style {
        _ if placement.kind == NodeKind::Instance && node.view.load.is_none() => {
            brush.dash(&[3.0, 3.0]);
            brush.stroke(&palette.text_muted, 1.4);
        }
        RoleStyle::Looking => {
            brush.canvas.set_line_cap("round");
            brush.dash(&[0.1, 5.2 * scale.max(0.8)]);
            brush.stroke(rim, 2.8 * scale.max(0.7));
            brush.canvas.set_line_cap("butt");
        }
        RoleStyle::Observer => brush.stroke(rim, 1.2 * scale.max(0.8)),
        RoleStyle::Joining(fraction) => {
            brush.stroke(&palette.track, 2.2 * scale);
            brush.remaining_arc(placement.at, placement.half_size.x, f64::from(fraction) / 100.0);
            brush.stroke(rim, 3.6 * scale);
        }
        _ => brush.stroke(rim, if server { 2.2 * scale.max(0.75) } else { 1.8 }),
    }
    brush.solid();
    draw_role(brush, placement, node, tint, scale);
    if let Some(gauge) = node.view.gauges.first() {
        draw_gauge(brush, placement, gauge, now, scale);
    }
    if node.inbox_len > 0 {
        draw_inbox(brush, placement, node.inbox_len, scale);
    }
    let badge = node.view.badge.as_ref().filter(|_| server && node.health == Health::Up);
    if let Some(badge) = badge {
        draw_status_badge(
            brush,
            point(placement.at.x, placement.at.y - 12.0 * scale),
            11.0 * scale.max(0.75),
            badge.certainty,
        );
    }
    let lifted = badge.is_some()
        || matches!(node.view.role_style, RoleStyle::Leader | RoleStyle::UnconfirmedLeader)
        || node.health == Health::Paused;
    let drop = if badge.is_some() {
        12.0 * scale
    } else if server && lifted {
        4.0 * scale
    } else {
        0.0
    };
    let size = match placement.kind {
        NodeKind::Server => 19.0 * scale.clamp(0.6, 1.3),
        NodeKind::Instance => instance_font_size(placement),
        NodeKind::Client => (placement.half_size.y * 0.77).clamp(11.0, 18.0),
        _ => 15.0 * scale.clamp(0.85, 1.2),
    };
    let at = point(placement.at.x, placement.at.y + size * 0.36 + drop);
    let is_dark = node.view.load.is_some_and(|load| load.queued > 0);
    let colour = if is_dark { &palette.background } else { &palette.text };
    brush.text(&node.name, at, palette.sans(650, size), colour, Align::Centre);
}

fn draw_role(brush: &Brush, placement: &NodePlacement, node: &NodeFrame, tint: &Tint, scale: f64) {
    let palette = brush.palette;
    let above = match placement.kind {
        NodeKind::Instance => point(placement.at.x - placement.half_size.x * 0.72, placement.at.y),
        _ => point(placement.at.x, placement.at.y - 15.5 * scale),
    };
    let inner = (placement.half_size.x - 4.6 * scale).max(2.0);
    // A client's pause icon is drawn to its left, with its lock state.
    if node.health == Health::Paused && placement.kind != NodeKind::Client {
        for side in [-1.0, 1.0] {
            let x = above.x + side * 3.2 * scale;
            brush.rounded_rect(x - 1.5 * scale, above.y - 6.0 * scale, 3.0 * scale, 12.0 * scale, 0.5);
            brush.fill(&palette.text);
        }
    }
    match node.view.role_style {
        RoleStyle::Leader => {
            brush.circle(placement.at, inner);
            brush.stroke(&tint.line, 2.2 * scale.max(0.75));
            if node.health == Health::Up {
                brush.crown(above, 17.0 * scale);
                brush.fill(&tint.line);
            }
        }
        RoleStyle::UnconfirmedLeader => {
            brush.circle(placement.at, inner);
            brush.dash(&[3.2 * scale, 2.6 * scale]);
            brush.stroke(&tint.line, 1.2 * scale.max(0.8));
            brush.solid();
            if node.health == Health::Up {
                brush.crown(above, 17.0 * scale);
                brush.stroke(&tint.line, 1.5 * scale.max(0.75));
            }
        }
        RoleStyle::Observer => {
            brush.canvas.begin_path();
            brush.canvas.ellipse(
                point(above.x, above.y - 3.0 * scale),
                point(7.0 * scale, 3.6 * scale),
                0.0..TAU,
                false,
            );
            brush.stroke(&tint.line, 1.3 * scale.max(0.8));
            brush.circle(point(above.x, above.y - 3.0 * scale), 1.7 * scale);
            brush.fill(&tint.line);
        }
        _ => {}
    }
}

/// Draws a timer as a shrinking arc around a server. The last tenth is thicker and darker.
fn draw_gauge(brush: &Brush, placement: &NodePlacement, gauge: &Gauge, now: Time, scale: f64) {
    if gauge.span.0 == 0 || placement.kind != NodeKind::Server {
        return;
    }
    let left = gauge.ends_at.since(now).0 as f64 / gauge.span.0 as f64;
    let radius = placement.half_size.x + 7.0 * scale.max(0.7);
    brush.circle(placement.at, radius);
    brush.stroke(&brush.palette.border, 1.0);
    brush.remaining_arc(placement.at, radius, left);
    let palette = brush.palette;
    if left < 0.1 {
        brush.stroke(&palette.text, 5.0 * scale.max(0.6));
    } else {
        brush.stroke(&palette.text_faint, 2.6 * scale.max(0.7));
    }
}

/// Draws the messages queued at a paused node, on the side away from the ring's centre.
fn draw_inbox(brush: &Brush, placement: &NodePlacement, count: u32, scale: f64) {
    let palette = brush.palette;
    let (size, away, start) = inbox_geometry(placement, scale);
    let pitch = away * (size + 1.5);
    for i in 0..count.min(3) {
        brush.rounded_rect(start.x + f64::from(i) * pitch - size / 2.0, start.y - size / 2.0, size, size, 1.5);
        brush.fill(&palette.background);
        brush.stroke(&palette.text_muted, 1.3);
    }
    if count > 3 {
        let align = if away < 0.0 { Align::Right } else { Align::Left };
        let at = point(start.x + 2.6 * pitch, start.y + 4.0);
        brush.outlined_text(&format!("×{count}"), at, palette.mono(500, 11.0), &palette.text_secondary, align);
    }
}

/// Returns the size of a queued message, the horizontal direction of the queue (±1) and its start.
fn inbox_geometry(placement: &NodePlacement, scale: f64) -> (f64, f64, Point) {
    let size = 8.0 * scale.max(0.8);
    let away = if placement.outward.x < -0.2 { -1.0 } else { 1.0 };
    (
        size,
        away,
        point(
            placement.at.x + away * (placement.half_size.x * 0.8 + 9.0),
            placement.at.y - placement.half_size.y * 0.8 - 8.0,
        ),
    )
}

/// Returns the area of a node's queued messages, or `None` if there are none.
pub fn inbox_area(layout: &Layout, placement: &NodePlacement, node: &NodeFrame) -> Option<Area> {
    let (size, away, start) = inbox_geometry(placement, layout.scale());
    let w = 3.0 * size + if node.inbox_len > 3 { 30.0 } else { 4.0 };
    let x = if away < 0.0 { start.x + size / 2.0 - w } else { start.x - size / 2.0 };
    (node.inbox_len > 0).then_some(Area { x, y: start.y - size, w, h: 2.0 * size })
}

fn draw_down(brush: &Brush, layout: &Layout, placement: &NodePlacement, node: &NodeFrame) {
    let scale = layout.scale();
    let palette = brush.palette;
    outline_path(brush, placement, 0.0);
    brush.fill(&palette.down_fill);
    brush.stroke(&palette.down, 1.8 * scale.max(0.75));
    let client = matches!(placement.kind, NodeKind::Client | NodeKind::Instance);
    let (lift, drop) = if client { (-placement.half_size.x * 0.45, 0.0) } else { (0.0, 7.0 * scale) };
    brush.canvas.set_line_cap("round");
    let mark = point(placement.at.x + lift, placement.at.y + if client { 0.0 } else { -12.0 * scale });
    if node.health == Health::PowerLost {
        draw_bolt(brush, mark, 7.5 * scale.max(0.7));
    } else {
        brush.cross(mark, 4.8 * scale.max(0.7), &palette.down, 2.2 * scale.max(0.7));
    }
    brush.canvas.set_line_cap("butt");
    let size = match placement.kind {
        NodeKind::Client => 14.0,
        NodeKind::Instance => instance_font_size(placement),
        _ => 17.0 * scale.clamp(0.6, 1.3),
    };
    let at = point(placement.at.x + if client { size / 2.0 } else { 0.0 }, placement.at.y + size * 0.36 + drop);
    brush.text(&node.name, at, palette.sans(600, size), &palette.text_muted, Align::Centre);
}

fn instance_font_size(placement: &NodePlacement) -> f64 {
    (placement.half_size.x * 0.5).clamp(9.0, 14.0)
}

fn draw_bolt(brush: &Brush, at: Point, size: f64) {
    let outline = [(0.25, -1.0), (-0.55, 0.15), (-0.05, 0.15), (-0.25, 1.0), (0.55, -0.2), (0.05, -0.2)];
    let points: Vec<Point> = outline.iter().map(|(x, y)| point(at.x + x * size, at.y + y * size)).collect();
    brush.path(&points, true);
    brush.fill(&brush.palette.down);
}

/// Draws the epoch on the node's lower edge, with ▼ if another node has a higher one.
fn draw_epoch_chip(brush: &Brush, layout: &Layout, placement: &NodePlacement, label: &str, node: &NodeFrame) {
    let scale = layout.scale().clamp(0.85, 1.25);
    let palette = brush.palette;
    let down = node.health.is_down();
    let tint = palette.tint(node.view.epoch);
    let (line, text, pale) = if down {
        (&palette.down, &palette.text_muted, &palette.down_fill)
    } else {
        (&tint.line, &tint.text, &tint.pale)
    };
    let font = palette.mono(600, 11.5 * scale);
    let label_width = brush.measure(label, font);
    let arrow = if node.view.has_stale_epoch && !down { 9.0 * scale } else { 0.0 };
    let (w, h) = ((label_width + arrow + 11.0 * scale).max(26.0 * scale), 16.0 * scale);
    let (x, y) = (placement.at.x - w / 2.0, placement.at.y + placement.half_size.y - h / 2.0);
    brush.rounded_rect(x, y, w, h, h / 2.0);
    brush.fill(pale);
    brush.stroke(line, 1.2);
    let left = placement.at.x - (label_width + arrow) / 2.0;
    brush.text(label, point(left, y + h / 2.0 + 4.0 * scale), font, text, Align::Left);
    if arrow > 0.0 {
        let (cx, cy) = (left + label_width + arrow - 3.2 * scale, y + h / 2.0);
        let corners = [
            point(cx - 3.6 * scale, cy - 2.6 * scale),
            point(cx + 3.6 * scale, cy - 2.6 * scale),
            point(cx, cy + 3.2 * scale),
        ];
        brush.path(&corners, true);
        brush.fill(text);
    }
}
