//! Links, drawn as two lanes with right-hand traffic. A cut lane is a stub that ends in a bar near its sender.

use describe::{NodeKind, Span};
use worker_api::frame::{LinkDirection, LinkFrame, LinkState};

use crate::stage::brush::{Align, Brush};
use crate::stage::placement::geometry::{Point, Segment, point};
use crate::stage::placement::layout::{Layout, Screen};
use crate::stage::placement::pattern::LayoutPattern;
use crate::strings::format::duration;

pub struct LinkStyle {
    /// Hovered or selected.
    pub is_highlighted: bool,
    /// Carries a non-routine message.
    pub is_busy: bool,
    /// The client used this link for the selected operation.
    pub is_followed: bool,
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
            draw_lane(brush, layout, path, lane, link.state, style);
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
    let (Some(there), Some(back)) = (layout.lane(link.a, link.b), layout.lane(link.b, link.a)) else { return };
    let middle = |p: Point, q: Point| point((p.x + q.x) / 2.0, (p.y + q.y) / 2.0);
    let axis = Segment { a: middle(there.a, back.b), b: middle(there.b, back.a) };
    let open = matches!(link.state, LinkState::Open | LinkState::HalfOpen);
    let colour = match open || style.is_busy {
        true if layout.pattern == LayoutPattern::Service && !style.is_busy => &brush.palette.line2,
        true => &brush.palette.ink3,
        false => &brush.palette.line,
    };
    let width = if layout.screen == Screen::Projector { 1.5 } else { 1.1 };
    if style.is_followed {
        brush.line(axis, &brush.palette.ink, width + 1.0);
    } else {
        brush.line(axis, colour, width);
    }
}

fn draw_lane(brush: &Brush, layout: &Layout, path: Segment, lane: &LinkDirection, state: LinkState, style: &LinkStyle) {
    let palette = brush.palette;
    let scale = layout.stroke_scale();
    brush.canvas.set_line_cap("round");
    if lane.is_cut {
        let stub = stub_length(layout).min(path.length() * 0.4);
        let end = path.a.plus(path.direction(), stub);
        brush.line(
            Segment { a: end.plus(path.direction(), 14.0 * scale), b: path.b.plus(path.direction(), -4.0) },
            &palette.ghost,
            1.0,
        );
        brush.line(Segment { a: path.a, b: end }, &palette.ink2, 1.5 * scale);
        let right = path.direction().right();
        brush.canvas.set_line_cap("butt");
        let bar = Segment { a: end.plus(right, -5.0 * scale), b: end.plus(right, 5.0 * scale) };
        brush.line(bar, &palette.ink, 2.4 * scale);
        return;
    }
    let live = matches!(state, LinkState::Open | LinkState::HalfOpen);
    let colour = match (style.is_highlighted || style.is_followed, live || style.is_busy) {
        (true, _) => &palette.ink,
        (false, true) => &palette.lane,
        (false, false) => &palette.line2,
    };
    let slow = lane.extra_delay > Span::ZERO || lane.bandwidth.is_some();
    let width = if slow { 3.0 } else { 1.3 } * scale;
    match state {
        LinkState::Lost => brush.dash(&[0.5, 4.5]),
        _ if lane.loss_percent > 0 => brush.dash(&[9.0, 6.0]),
        _ => {}
    }
    brush.line(path, colour, if style.is_highlighted { width + 0.5 } else { width });
    brush.solid();
    draw_impairments(brush, layout, path, lane);
}

/// Labels a lane with its loss, duplication, delay, bandwidth limit and hold.
fn draw_impairments(brush: &Brush, layout: &Layout, path: Segment, lane: &LinkDirection) {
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
    if notes.is_empty() {
        return;
    }
    let font = brush.palette.mono(500, if layout.is_compact { 10.0 } else { 11.5 });
    let at = path.point_at(0.42).plus(path.direction().right(), 13.0);
    brush.outlined_text(&notes.join(" "), point(at.x, at.y + 4.0), font, &brush.palette.ink2, Align::Centre);
}
