//! The top of a card: the node's name in a shape that shows its kind, its role, and one line about its state.

use std::f64::consts::{PI, TAU};

use describe::{Gauge, NodeKind, RoleStyle};
use ui_strings::fill;
use worker_api::frame::{Health, NodeFrame};

use super::Scene;
use super::node::{LockRole, NodeStyle};
use super::operation::request_state;
use super::tally::draw_tally;
use crate::brush::{Align, Brush};
use crate::descriptions::{clock_skew_text, epoch_text};
use crate::placement::card::Sections;
use crate::placement::geometry::{Area, Point, point};
use crate::selection::node_name;

/// A timer is drawn boldly once less than this part of it is left.
const URGENT_FRACTION: f64 = 0.5;

pub fn emblem_centre(sections: &Sections) -> Point {
    let Sections { header, metrics, scale, .. } = sections;
    point(header.x + (metrics.padding + metrics.emblem + 1.0) * scale, header.centre().y)
}

pub fn draw_header(scene: Scene, node: &NodeFrame, sections: &Sections, style: &NodeStyle) {
    let (brush, palette, strings) = (scene.brush, scene.brush.palette, scene.options.strings);
    let Sections { header, metrics, scale, .. } = *sections;
    let (centre, radius, size) = (emblem_centre(sections), metrics.emblem * scale, metrics.font * scale);
    draw_emblem(scene, node, centre, radius);
    let left = centre.x + radius + (metrics.padding + 1.0) * scale;
    let line = |offset: f64| Area {
        x: left,
        y: centre.y + offset - size * 0.6,
        w: header.x + header.w - metrics.padding * scale * 0.6 - left,
        h: size * 1.2,
    };
    let (role, colour): (&str, _) = match node.health {
        Health::Crashed if node.is_starting => (strings.node_starting, &palette.fault),
        Health::Crashed => (strings.crashed, &palette.fault),
        Health::PowerLost => (strings.power_lost, &palette.fault),
        Health::Paused => (strings.paused, &palette.fault),
        Health::Up if node.view.role_style == RoleStyle::Follower => (&node.view.label, &palette.text_secondary),
        Health::Up => (&node.view.label, &palette.text),
    };
    let is_notable = node.health != Health::Up || node.view.role_style != RoleStyle::Follower;
    let font = palette.sans(if is_notable { 650 } else { 500 }, size);
    let tally = node.view.tallies.first().filter(|_| node.health == Health::Up && node.view.is_voting());
    // A member's own name takes the first line, and its role the second.
    let (title, state) = match &node.own_name {
        Some(name) => (name.as_str(), Some((role.to_owned(), colour.as_str()))),
        None => (role, state_line(scene, node, style)),
    };
    let (upper, lower) = (line(-size * 0.6), line(size * 0.62));
    brush.text_fitted(
        title,
        if tally.is_some() || state.is_some() { upper } else { line(0.0) },
        font,
        colour,
        Align::Left,
    );
    let small = palette.sans(500, size * 0.9);
    if let Some(tally) = tally {
        let choice = node.view.vote_for.filter(|other| *other != node.id);
        let choice = choice.map(|other| format!("→ {} ", node_name(scene.frame, other)));
        let choice = choice.as_deref().unwrap_or(scene.words().votes);
        let taken = brush.text_in(choice, lower, small, &palette.text, Align::Left);
        draw_tally(
            brush,
            tally,
            Area { x: lower.x + taken, w: lower.w - taken, ..lower },
            palette.tint(node.view.epoch),
        );
    } else if let Some((text, colour)) = state {
        brush.text_fitted(&text, lower, small, colour, Align::Left);
    }
}

/// Returns the most important fact about a node besides its role, with its colour.
fn state_line<'a>(scene: Scene<'a>, node: &NodeFrame, style: &NodeStyle) -> Option<(String, &'a str)> {
    let (palette, strings, view) = (scene.brush.palette, scene.options.strings, &node.view);
    let muted = |text: String| Some((text, palette.text_muted.as_str()));
    if node.health.is_down() {
        None
    } else if style.lock_role == LockRole::StaleHolder {
        Some((scene.words().stale_holder.to_owned(), &palette.harm))
    } else if let Some(fault) = node.armed_faults.first() {
        let words = scene.words();
        Some((
            if fault.effect == Health::Paused { words.set_to_pause } else { words.set_to_crash }.to_owned(),
            &palette.fault,
        ))
    } else if node.inbox_len > 0 {
        muted(fill(strings.inbox_waiting, &[&node.inbox_len]))
    } else if let Some(skew) = clock_skew_text(node) {
        Some((format!("{} {skew}", strings.clock_row), &palette.fault))
    } else if let Some(badge) = &view.badge {
        Some((badge.label.to_string(), &palette.text))
    } else if let Some(state) = request_state(scene, node.id) {
        Some((state, &palette.text))
    } else if let Some(epoch) = view.epoch.filter(|_| view.has_stale_epoch || view.role_style != RoleStyle::Follower) {
        muted(epoch_text(epoch, strings))
    } else if node.kind != NodeKind::Server && !view.detail.is_empty() {
        muted(view.detail.to_string())
    } else {
        None
    }
}

fn draw_emblem(scene: Scene, node: &NodeFrame, at: Point, radius: f64) {
    let (brush, palette) = (scene.brush, scene.brush.palette);
    let tint = palette.tint(node.view.epoch);
    let (fill, line, ink) = match node.view.role_style {
        _ if node.health.is_down() => (&palette.fault_fill, &palette.fault, &palette.text),
        RoleStyle::Leader => (&tint.solid, &tint.solid, &tint.on_solid),
        _ if node.view.epoch.is_some() => (&tint.pale, &tint.line, &palette.text),
        _ => (&palette.background, &palette.text_muted, &palette.text),
    };
    kind_outline(brush, node.kind, at, radius);
    brush.fill(fill);
    if node.view.role_style == RoleStyle::Looking && node.health == Health::Up {
        brush.dash(&[radius * 0.22, radius * 0.2]);
    }
    brush.stroke(line, radius * 0.085);
    brush.solid();
    let size = radius * if node.name.len() > 2 { 0.72 } else { 0.9 };
    brush.text(&node.name, point(at.x, at.y + size * 0.36), palette.sans(650, size), ink, Align::Centre);
    if node.kind == NodeKind::Server && node.health == Health::Up {
        match (node.view.role_style, node.view.gauges.first()) {
            (RoleStyle::Joining(percent), _) => {
                brush.remaining_arc(at, radius * 1.22, f64::from(percent) / 100.0);
                brush.stroke(&tint.line, radius * 0.18);
            }
            (RoleStyle::Leader, _) | (_, None) => {}
            (_, Some(gauge)) => draw_timer(scene, gauge, at, radius),
        }
    }
}

/// Starts the path of the shape for a kind of node.
pub fn kind_outline(brush: &Brush, kind: NodeKind, at: Point, radius: f64) {
    match kind {
        NodeKind::Server => brush.circle(at, radius),
        NodeKind::Client => brush.rounded_area(Area::around(at, radius, radius * 0.82), radius * 0.4),
        NodeKind::Instance => brush.rounded_area(Area::around(at, radius, radius * 0.9), radius * 0.12),
        NodeKind::Broker => brush.rounded_area(Area::around(at, radius * 1.12, radius * 0.75), radius),
        NodeKind::Coordinator => {
            let corner = |index: u8| (TAU * f64::from(index) / 6.0).sin_cos();
            brush.path(&[0, 1, 2, 3, 4, 5].map(corner).map(|(y, x)| at.plus(point(x, y), radius * 1.1)), true);
        }
        NodeKind::Resource => {
            let (w, bulge) = (radius * 0.92, radius * 0.3);
            brush.canvas.begin_path();
            brush.canvas.ellipse(point(at.x, at.y - radius + bulge), point(w, bulge), PI..TAU, false);
            brush.canvas.line_to(at.x + w, at.y + radius - bulge);
            brush.canvas.ellipse(point(at.x, at.y + radius - bulge), point(w, bulge), 0.0..PI, false);
            brush.canvas.close_path();
        }
    }
}

/// Draws a timeout as a shrinking arc. It is faint while messages keep resetting it, and bold as it runs out.
fn draw_timer(scene: Scene, gauge: &Gauge, at: Point, radius: f64) {
    let (brush, left) = (scene.brush, remaining_fraction(scene, gauge));
    brush.remaining_arc(at, radius * 1.24, left);
    if left < URGENT_FRACTION {
        brush.stroke(&brush.palette.text, radius * 0.2);
    } else {
        brush.stroke(&brush.palette.border_strong, radius * 0.12);
    }
}

pub fn remaining_fraction(scene: Scene, gauge: &Gauge) -> f64 {
    gauge.ends_at.since(scene.frame.at.time).0 as f64 / gauge.span.0.max(1) as f64
}
