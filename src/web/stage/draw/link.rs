//! Links, drawn as two lanes with right-hand traffic. A cut lane is a stub that ends in a bar near its sender.

use describe::{NodeId, NodeKind, Span};
use ui_strings::format::duration;
use worker_api::frame::{Frame, LinkDirection, LinkFrame, LinkState};

use crate::brush::{Align, Brush};
use crate::placement::geometry::{Area, Segment, point};
use crate::placement::layout::{Layout, Screen};
use crate::placement::pattern::LayoutPattern;
use crate::placement::polyline::Polyline;

/// With more nodes, the faint lines of a partition's cut lanes would hide everything else.
const MAX_NODES_WITH_GHOST_LINES: usize = 64;

pub struct LinkStyle {
    /// Hovered or selected.
    pub is_highlighted: bool,
    /// Carries a non-routine message.
    pub is_busy: bool,
    /// The client used this link for the selected operation.
    pub is_followed: bool,
    pub is_endpoint_down: bool,
    /// One of several open connections of a client. It is pale unless it is busy.
    pub is_pooled: bool,
}

/// Returns the length of a cut lane's stub, in pixels.
pub fn stub_length(layout: &Layout) -> f64 {
    (layout.partition_margin() - 5.0 - layout.radius - 12.0 * layout.scale().max(0.6)).max(8.0)
}

pub fn draw_link(brush: &Brush, layout: &Layout, link: &LinkFrame, style: &LinkStyle) {
    let is_peripheral = [link.a, link.b].iter().any(|&id| {
        layout.placement(id).is_none_or(|placement| matches!(placement.kind, NodeKind::Client | NodeKind::Resource))
    });
    let (there, back) = (&link.a_to_b, &link.b_to_a);
    let is_healthy = is_unimpaired(there) && is_unimpaired(back);
    let is_of_instance = [link.a, link.b]
        .iter()
        .any(|&id| layout.placement(id).is_some_and(|placement| placement.kind == NodeKind::Instance));
    if is_of_instance && is_healthy && there.is_cut == back.is_cut && !style.is_busy && !style.is_highlighted {
        // Calls to instances are drawn as traffic lines instead.
        return;
    }
    if is_peripheral
        && is_healthy
        && there.is_cut == back.is_cut
        && link.state == LinkState::Idle
        && !style.is_busy
        && !style.is_highlighted
    {
        // Clients and resources are linked to every node. Hide their idle links, whether intact or fully cut.
        return;
    }
    if is_peripheral && is_healthy && !there.is_cut && !back.is_cut && !style.is_highlighted {
        draw_single_line(brush, layout, link, style);
        return;
    }
    for (from, to, lane) in [(link.a, link.b, there), (link.b, link.a, back)] {
        if let Some(path) = layout.lane(from, to) {
            draw_lane(brush, layout, &path, lane, link.state, style);
        }
    }
}

fn is_unimpaired(lane: &LinkDirection) -> bool {
    lane.loss_percent == 0
        && lane.duplicate_percent == 0
        && lane.extra_delay == Span::ZERO
        && !lane.is_held
        && lane.bandwidth.is_none()
}

fn draw_single_line(brush: &Brush, layout: &Layout, link: &LinkFrame, style: &LinkStyle) {
    if link.state == LinkState::Idle && !style.is_busy {
        return;
    }
    let Some(axis) = layout.link_path(link.a, link.b) else { return };
    let open = matches!(link.state, LinkState::Open | LinkState::HalfOpen);
    let colour = match open || style.is_busy {
        true if style.is_busy => &brush.palette.text_secondary,
        true if layout.pattern == LayoutPattern::Service || style.is_pooled => &brush.palette.border_strong,
        true => &brush.palette.text_muted,
        false => &brush.palette.border,
    };
    let width = if layout.screen == Screen::Projector { 1.5 } else { 1.1 };
    if style.is_followed {
        brush.polyline(&axis, &brush.palette.text, width + 1.0);
    } else {
        brush.polyline(&axis, colour, width);
    }
}

fn draw_lane(
    brush: &Brush,
    layout: &Layout,
    path: &Polyline,
    lane: &LinkDirection,
    state: LinkState,
    style: &LinkStyle,
) {
    let palette = brush.palette;
    let scale = layout.stroke_scale();
    brush.canvas.set_line_cap("round");
    if lane.is_cut {
        let stub = stub_length(layout).min(path.length() * 0.4);
        let (end, direction) = path.locate(stub);
        if layout.placements.len() <= MAX_NODES_WITH_GHOST_LINES || style.is_highlighted {
            brush.polyline(&path.slice(stub + 14.0 * scale, path.length() - 4.0), &palette.track, 1.0);
        }
        brush.polyline(&path.slice(0.0, stub), &palette.text_secondary, 1.5 * scale);
        let right = direction.right();
        brush.canvas.set_line_cap("butt");
        let bar = Segment { a: end.plus(right, -5.0 * scale), b: end.plus(right, 5.0 * scale) };
        brush.line(bar, &palette.text, 2.4 * scale);
        return;
    }
    let live = matches!(state, LinkState::Open | LinkState::HalfOpen);
    let colour = match (style.is_highlighted || style.is_followed, live || style.is_busy) {
        (true, _) => &palette.text,
        (false, true) => &palette.link,
        (false, false) => &palette.border_strong,
    };
    let slow = lane.extra_delay > Span::ZERO || lane.bandwidth.is_some();
    let width = if slow { 3.0 } else { 1.3 } * scale;
    if state == LinkState::Lost && style.is_endpoint_down {
        brush.dash(&[0.5, 4.5]);
    } else if lane.loss_percent > 0 {
        brush.dash(&[9.0, 6.0]);
    }
    brush.polyline(path, colour, if style.is_highlighted { width + 0.5 } else { width });
    brush.solid();
}

/// Labels the impaired lanes. A link with the same impairments in both directions gets one label. A label moves along its
/// lane to avoid nodes and other labels, and is omitted if it cannot.
pub fn draw_impairments(brush: &Brush, layout: &Layout, links: &[LinkFrame]) {
    let font = brush.palette.mono(500, if layout.is_compact { 10.0 } else { 11.5 });
    let mut taken: Vec<Area> = Vec::new();
    for link in links.iter().filter(|link| !is_unimpaired(&link.a_to_b) || !is_unimpaired(&link.b_to_a)) {
        let (there, back) = (impairments(&link.a_to_b), impairments(&link.b_to_a));
        let back = if back == there { String::new() } else { back };
        for (from, to, text) in [(link.a, link.b, there), (link.b, link.a, back)] {
            let Some(lane) = layout.lane(from, to).filter(|_| !text.is_empty()) else { continue };
            let half_width = brush.measure(&text, font) / 2.0;
            let area_at = |fraction: f64| {
                let (at, direction) = lane.locate(fraction * lane.length());
                Area::around(at.plus(direction.right(), 13.0), half_width, 7.0)
            };
            let is_free = |area: &Area| {
                let nodes = layout.placements.iter().map(|placement| placement.glyph());
                nodes.chain(taken.iter().copied()).all(|other| other.gap(area) > 2.0)
            };
            let Some(area) = [0.42, 0.6, 0.27, 0.75].into_iter().map(area_at).find(is_free) else { continue };
            let at = area.centre();
            brush.outlined_text(&text, point(at.x, at.y + 4.0), font, &brush.palette.text_secondary, Align::Centre);
            taken.push(area);
        }
    }
}

/// Formats a lane's loss, duplication, delay, bandwidth limit and hold. Returns an empty string for a cut lane.
fn impairments(lane: &LinkDirection) -> String {
    let mut notes = Vec::new();
    if lane.loss_percent > 0 {
        notes.push(format!("−{} %", lane.loss_percent));
    }
    if lane.duplicate_percent > 0 {
        notes.push(format!("×2 {} %", lane.duplicate_percent));
    }
    if lane.extra_delay > Span::ZERO {
        notes.push(format!("+{}", duration(lane.extra_delay)));
    }
    if let Some(bytes) = lane.bandwidth {
        notes.push(format!("{} kB/s", bytes.div_ceil(1000)));
    }
    if lane.is_held {
        notes.push("‖".into());
    }
    if lane.is_cut { String::new() } else { notes.join(" ") }
}

/// Returns the links from clients to brokers and to their endpoints that the frame does not list. They have no
/// connection, so a frame lists them only if they have a fault.
pub fn connectionless_links(layout: &Layout, frame: &Frame) -> Vec<(NodeId, NodeId)> {
    let of_kind =
        |kind: NodeKind| layout.placed().filter(move |(_, placement)| placement.kind == kind).map(|(id, _)| id);
    let to_brokers = of_kind(NodeKind::Broker).flat_map(|a| of_kind(NodeKind::Client).map(move |b| (a, b)));
    let to_endpoints = frame.nodes.iter().filter_map(|node| Some((node.id, node.view.endpoint?)));
    let pairs = to_brokers.chain(to_endpoints).map(|(a, b)| (a.min(b), a.max(b)));
    pairs.filter(|pair| frame.links.iter().all(|link| (link.a, link.b) != *pair)).collect()
}

pub fn draw_connectionless_links(brush: &Brush, layout: &Layout, frame: &Frame) {
    for path in connectionless_links(layout, frame).into_iter().filter_map(|(a, b)| layout.link_path(a, b)) {
        brush.polyline(&path, &brush.palette.border_strong, 1.0);
    }
}
