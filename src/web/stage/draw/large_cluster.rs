//! Large clusters: nodes are dots, and the messages from one node to another merge into one glyph with a count.

use describe::board::Status;
use describe::{NodeId, RoleStyle, Shape, Time};
use litemap::LiteMap;
use worker_api::frame::{InFlightMessage, NodeFrame};

use super::message::{draw_glyph, glyph_size, message_position};
use super::node::{NodeStyle, draw_status};
use crate::brush::{Align, Brush};
use crate::placement::geometry::point;
use crate::placement::layout::{Layout, NodePlacement};

/// Further messages are only counted, in a line of text.
pub const MAX_MESSAGE_GLYPHS: usize = 300;

/// Draws a node as a dot. As at full size, the outline shows its role and the hue its epoch.
pub fn draw_dot(brush: &Brush, placement: &NodePlacement, node: &NodeFrame, style: &NodeStyle) {
    let palette = brush.palette;
    let tint = palette.tint(node.view.epoch);
    let radius = placement.half_size.x;
    let down = node.health.is_down();
    if style.in_violation {
        brush.circle(placement.at, radius + 5.0);
        brush.stroke(&palette.violation, 2.4);
    }
    if style.selected {
        brush.circle(placement.at, radius + 8.0);
        brush.stroke(&palette.text, 1.6);
    }
    let is_leader = matches!(node.view.role_style, RoleStyle::Leader | RoleStyle::UnconfirmedLeader);
    brush.circle(placement.at, radius);
    brush.fill(match (down, node.view.role_style) {
        (true, _) => &palette.down_fill,
        (false, RoleStyle::Leader) => &tint.solid,
        (false, _) => &tint.pale,
    });
    if down {
        brush.stroke(&palette.down, 1.4);
        brush.cross(placement.at, radius * 0.45, &palette.down, 1.6);
    } else if node.view.role_style == RoleStyle::Looking {
        brush.canvas.set_line_cap("round");
        brush.dash(&[0.1, 3.6]);
        brush.stroke(&tint.line, 2.0);
        brush.solid();
        brush.canvas.set_line_cap("butt");
    } else {
        brush.stroke(&tint.line, if node.view.role_style == RoleStyle::Observer { 1.0 } else { 1.8 });
    }
    if is_leader && !down {
        brush.crown(placement.at, radius * 1.15);
        if node.view.role_style == RoleStyle::Leader {
            brush.fill(&tint.on_solid);
        } else {
            brush.stroke(&tint.line, 1.2);
        }
        brush.circle(placement.at, radius + 3.2);
        if node.view.role_style == RoleStyle::UnconfirmedLeader {
            brush.dash(&[3.0, 2.4]);
        }
        brush.stroke(&tint.line, 1.4);
        brush.solid();
    }
    if let Some(status) = node.view.status.filter(|status| *status != Status::Ok) {
        draw_status(brush, placement.at.plus(placement.outward, -radius), (radius * 0.7).max(2.5), status);
    }
    // Small dots are close together, so only every fifth or twenty-fifth is named.
    let label_stride = match radius {
        7.0.. => 1,
        3.0.. => 5,
        _ => 25,
    };
    if !(node.id.0 + 1).is_multiple_of(label_stride) && !style.selected {
        return;
    }
    let font = palette.sans(if is_leader { 650 } else { 500 }, 11.0);
    let at = placement.at.plus(placement.outward, radius + 7.0);
    let (align, y) = match placement.outward.x {
        x if x > 0.3 => (Align::Left, at.y + 4.0),
        x if x < -0.3 => (Align::Right, at.y + 4.0),
        _ if placement.outward.y < 0.0 => (Align::Centre, at.y - 1.0),
        _ => (Align::Centre, at.y + 9.0),
    };
    let behind = if node.view.has_stale_epoch && !down { " ▼" } else { "" };
    let colour = if down { &palette.text_muted } else { &palette.text };
    brush.outlined_text(&format!("{}{behind}", node.name), point(at.x, y), font, colour, align);
}

/// Groups messages by sender, receiver and whether they are routine. Returns, for each group, the message nearest to
/// the middle of its link and the group's size. Routine groups come first.
pub fn merge_by_link<'a>(messages: &[&'a InFlightMessage], now: Time) -> Vec<(&'a InFlightMessage, usize)> {
    let distance_from_middle = |message: &InFlightMessage| {
        let whole = message.arrives_at.unwrap_or(now).since(message.sent_at).0;
        (now.since(message.sent_at).0 * 2).abs_diff(whole) * 1_000 / whole.max(1)
    };
    let mut pairs: LiteMap<(bool, NodeId, NodeId), (&InFlightMessage, usize)> = LiteMap::new();
    for &message in messages {
        let routine = message.view.shape == Shape::Routine;
        let (first, count) = pairs.entry((!routine, message.from, message.to)).or_insert((message, 0));
        *count += 1;
        if distance_from_middle(message) < distance_from_middle(first) {
            *first = message;
        }
    }
    pairs.into_iter().map(|(_, pair)| pair).collect()
}

pub fn draw_merged(
    brush: &Brush,
    layout: &Layout,
    (message, count): (&InFlightMessage, usize),
    now: Time,
    selected: bool,
) {
    let Some((at, direction)) = message_position(layout, message, now) else { return };
    let size = glyph_size(layout);
    if selected {
        brush.circle(at, size * 0.95 + 3.0);
        brush.stroke(&brush.palette.text, 1.6);
    }
    draw_glyph(brush, at, direction, size, &message.view, message.bytes);
    if count > 1 && message.view.shape != Shape::Routine {
        let beside = point(at.x + size * 0.62 + 2.0, at.y + 3.6);
        brush.outlined_text(
            &format!("×{count}"),
            beside,
            brush.palette.mono(500, 10.0),
            &brush.palette.text_secondary,
            Align::Left,
        );
    }
}

#[cfg(test)]
mod tests {
    use describe::{Fill, MessageView};

    use super::*;

    fn message(id: u64, from: u16, to: u16, shape: Shape, arrives: u64) -> InFlightMessage {
        let view = MessageView { label: String::new(), shape, fill: Fill::Request, epoch: None, rows: Vec::new() };
        let (from, to) = (NodeId(from), NodeId(to));
        let arrives_at = Some(Time(arrives));
        let script_name = String::new();
        InFlightMessage {
            id,
            from,
            to,
            sent_at: Time::ZERO,
            arrives_at,
            stalled_index: None,
            bytes: 1,
            view,
            script_name,
            is_held: false,
        }
    }

    #[test]
    fn each_direction_merges_routine_and_other_messages_separately() {
        let messages = [
            message(1, 0, 1, Shape::Proposal, 9),
            message(2, 0, 1, Shape::Proposal, 5),
            message(3, 1, 0, Shape::Proposal, 7),
            message(4, 0, 1, Shape::Routine, 3),
        ];
        let merged: Vec<(u64, usize)> = merge_by_link(&messages.iter().collect::<Vec<_>>(), Time(4))
            .into_iter()
            .map(|(message, count)| (message.id, count))
            .collect();
        assert_eq!(merged, [(4, 1), (1, 2), (3, 1)], "routine groups come first");
    }
}
