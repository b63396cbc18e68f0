//! The sides of a partition. Each side's servers get an outline with a label. Clients are placed outside the ring
//! whichever side they are on, so each gets its own outline and a tag that names its side.

use describe::{NodeGroup, NodeId, NodeKind};
use ui_strings::{Strings, fill};
use worker_api::frame::{Frame, LinkFrame};

use crate::brush::{Align, Brush};
use crate::cut_gesture::is_server;
use crate::placement::geometry::{Area, Point, Segment, convex_hull, outline, point};
use crate::placement::layout::{Layout, NodePlacement};
use crate::placement::pattern::LayoutPattern;
use crate::selection::node_names;

/// The gap between a client and its outline.
const CLIENT_MARGIN_PX: f64 = 6.0;

/// Draws a side's outline. It grows out of the nodes as `progress` goes from 0 to 1.
pub fn draw_side(brush: &Brush, layout: &Layout, side: &NodeGroup, clients: &[&NodePlacement], progress: f64) {
    let corners = corners(layout, side);
    if corners.is_empty() {
        return;
    }
    let (closed, open) = (layout.radius + 8.0, layout.partition_margin());
    outline_path(brush, &corners, closed + (open - closed).max(0.0) * progress);
    fill_and_stroke(brush, layout, side);
    for placement in clients {
        let (w, h) =
            (placement.half_size.x + CLIENT_MARGIN_PX * progress, placement.half_size.y + CLIENT_MARGIN_PX * progress);
        brush.rounded_rect(placement.at.x - w, placement.at.y - h, 2.0 * w, 2.0 * h, 13.0);
        fill_and_stroke(brush, layout, side);
    }
}

/// A side that can make progress is shaded and has a thicker outline.
fn fill_and_stroke(brush: &Brush, layout: &Layout, side: &NodeGroup) {
    let palette = brush.palette;
    if side.can_progress {
        brush.fill(&palette.background_subtle);
    }
    let scale = layout.scale().max(0.8);
    brush.stroke(&palette.text_muted, if side.can_progress { 1.6 } else { 1.2 } * scale);
}

/// Returns the side whose servers a client can reach. If it reaches several, returns the one that lists it as a member.
/// Returns `None` if there is no partition.
pub fn side_of<'a>(sides: &'a [NodeGroup], links: &[LinkFrame], client: NodeId) -> Option<&'a NodeGroup> {
    let is_cut = |other: NodeId| {
        let pair = (client.min(other), client.max(other));
        links.iter().any(|link| (link.a, link.b) == pair && (link.a_to_b.is_cut || link.b_to_a.is_cut))
    };
    let reaches = |side: &&NodeGroup| side.members.iter().any(|&other| other != client && !is_cut(other));
    let mut reachable = sides.iter().filter(reaches);
    let first = reachable.next().filter(|_| sides.len() > 1)?;
    let several = reachable.next().is_some();
    if several { sides.iter().filter(reaches).find(|side| side.members.contains(&client)) } else { Some(first) }
}

/// Returns the area of a client's side tag.
pub fn tag_area(placement: &NodePlacement) -> Area {
    Area::around(point(placement.at.x, (placement.at.y - placement.half_size.y - CLIENT_MARGIN_PX).max(8.5)), 24.0, 7.5)
}

/// Formats a side's size, as in `3 of 5`.
pub fn size_text(side: &NodeGroup, strings: &Strings) -> Option<String> {
    side.share.map(|(here, all)| fill(strings.of, &[&here, &all]))
}

/// Formats a side's size and status, as in `3 of 5: quorum`.
pub fn side_text(side: &NodeGroup, strings: &Strings) -> String {
    let size = size_text(side, strings);
    size.into_iter().chain([side.label.to_string()]).collect::<Vec<_>>().join(strings.colon)
}

/// Returns the tag for a side's clients: its size, or up to two of its servers if another side has the same size.
pub fn client_tag(frame: &Frame, side: &NodeGroup, strings: &Strings) -> Option<String> {
    let alike = frame.node_groups.iter().filter(|other| other.share == side.share).count();
    if alike < 2 {
        return size_text(side, strings);
    }
    let servers = side.members.iter().copied().filter(|id| is_server(frame, *id));
    let servers: Vec<NodeId> = servers.take(2).collect();
    Some(node_names(frame, &servers))
}

/// Draws nothing in the column layout, where a client's key icon occupies the tag's position.
fn draw_tags(brush: &Brush, layout: &Layout, tag: &str, side: &NodeGroup, clients: &[&NodePlacement]) {
    let palette = brush.palette;
    let font = palette.sans(if side.can_progress { 600 } else { 400 }, 11.0);
    let w = brush.measure(tag, font) + 12.0;
    for placement in clients.iter().filter(|_| layout.pattern != LayoutPattern::Columns) {
        let Area { y, h, .. } = tag_area(placement);
        brush.rounded_rect(placement.at.x - w / 2.0, y, w, h, h / 2.0);
        brush.fill(&palette.background);
        brush.stroke(&palette.text_muted, if side.can_progress { 1.4 } else { 1.0 });
        brush.text(tag, point(placement.at.x, y + h / 2.0 + 4.0), font, &palette.text, Align::Centre);
    }
}

/// Adds the label's area to `avoid`, for the next side's label.
pub fn draw_side_label(
    brush: &Brush,
    layout: &Layout,
    (side, strings): (&NodeGroup, &Strings),
    (clients, tag): (&[&NodePlacement], Option<&str>),
    avoid: &mut Vec<Area>,
) {
    let side_size = size_text(side, strings);
    if let Some(tag) = tag {
        draw_tags(brush, layout, tag, side, clients);
    }
    let corners = corners(layout, side);
    if corners.is_empty() {
        return;
    }
    let palette = brush.palette;
    let size = if layout.is_compact { 11.0 } else { 13.0 };
    let (bold, plain) = (palette.sans(600, size), palette.sans(400, size));
    let (head, tail) = match side_size {
        Some(side_size) => (format!("{side_size}{}", strings.colon), side.label.as_str()),
        None => (side.label.to_string(), ""),
    };
    let tail_font = if side.can_progress { bold } else { plain };
    let (head_width, tail_width) = (brush.measure(&head, bold), brush.measure(tail, tail_font));
    let (w, h) = (head_width + tail_width + 24.0, size + 11.0);
    let at = label_position(layout, &corners, avoid, w, h);
    let (x, y) = (at.x - w / 2.0, at.y - h / 2.0);
    avoid.push(Area { x, y, w, h });
    brush.rounded_rect(x, y, w, h, h / 2.0);
    brush.fill(&palette.background);
    brush.stroke(&palette.text_muted, if side.can_progress { 1.6 } else { 1.2 });
    let base = at.y + size * 0.36;
    brush.text(&head, point(x + 12.0, base), bold, &palette.text, Align::Left);
    let tail_colour = if side.can_progress { &palette.text } else { &palette.text_secondary };
    brush.text(tail, point(x + 12.0 + head_width, base), tail_font, tail_colour, Align::Left);
}

/// Returns the straight segments of a side's outline, which labels must avoid.
pub fn outline_segments(layout: &Layout, side: &NodeGroup) -> Vec<Segment> {
    outline(&corners(layout, side), layout.partition_margin())
}

fn corners(layout: &Layout, side: &NodeGroup) -> Vec<Point> {
    let members = side.members.iter().filter_map(|&id| layout.placement(id));
    convex_hull(
        &members
            .filter(|placement| !matches!(placement.kind, NodeKind::Client | NodeKind::Instance))
            .map(|placement| placement.at)
            .collect::<Vec<_>>(),
    )
}

fn outline_path(brush: &Brush, corners: &[Point], reach: f64) {
    if let [only] = corners {
        brush.circle(*only, reach);
        return;
    }
    let segments = outline(corners, reach);
    brush.canvas.begin_path();
    for (i, side) in segments.iter().enumerate() {
        let corner = corners[i];
        let before = segments[(i + segments.len() - 1) % segments.len()].b;
        let start = (before.y - corner.y).atan2(before.x - corner.x);
        let end = (side.a.y - corner.y).atan2(side.a.x - corner.x);
        brush.canvas.arc(corner, reach, start..end, false);
        brush.canvas.line_to(side.b.x, side.b.y);
    }
    brush.canvas.close_path();
}

/// Returns the point on the outline with the most free space for a label of `w` by `h` pixels.
fn label_position(layout: &Layout, corners: &[Point], avoid: &[Area], w: f64, h: f64) -> Point {
    // Among zones the outline is so close to the nodes that a label on it would cover them.
    let reach = layout.partition_margin() + if layout.regions.is_empty() { 0.0 } else { h / 2.0 };
    let mut candidates: Vec<Point> = Vec::new();
    for side in outline(corners, reach) {
        candidates.extend([0.5, 0.35, 0.65].map(|fraction| side.point_at(fraction)));
    }
    for corner in corners {
        for step in 0..8 {
            let angle = std::f64::consts::FRAC_PI_4 * f64::from(step) + std::f64::consts::FRAC_PI_2;
            let at = corner.plus(point(angle.cos(), angle.sin()), reach);
            if corners.iter().all(|other| other.distance(at) > reach - 1.0) {
                candidates.push(at);
            }
        }
    }
    let score = |at: &Point| {
        let own = Area::around(*at, w / 2.0, h / 2.0);
        let edge = (own.x.min(own.y)).min(layout.width - own.x - w).min(layout.height - own.y - h) - 4.0;
        let others = avoid.iter().map(|area| area.gap(&own)).fold(f64::MAX, f64::min);
        // Among free positions prefer the outermost, since links cross the centre.
        edge.min(others).min(8.0) + layout.centre.distance(*at) * 0.05
    };
    let mut best = (f64::MIN, corners[0]);
    for at in candidates {
        let here = score(&at);
        if here > best.0 + 0.5 {
            best = (here, at);
        }
    }
    best.1
}

#[cfg(test)]
mod tests {
    use worker_api::frame::{LinkDirection, LinkState};

    use super::*;

    fn cut(a: u16, b: u16) -> LinkFrame {
        let lane = LinkDirection { is_cut: true, ..LinkDirection::default() };
        let (a, b) = (NodeId(a), NodeId(b));
        LinkFrame { a, b, state: LinkState::Lost, a_to_b: lane, b_to_a: lane }
    }

    #[test]
    fn a_client_belongs_to_the_side_it_can_reach() {
        let side = |members: &[u16], description: &str| NodeGroup {
            members: members.iter().copied().map(NodeId).collect(),
            share: None,
            label: description.to_owned().into(),
            can_progress: false,
        };
        // Client 3 is a member of the right side, whether or not it can reach server 2.
        let sides = [side(&[0, 1], "left"), side(&[2, 3], "right")];
        let of = |links: &[LinkFrame]| side_of(&sides, links, NodeId(3)).map(|side| side.label.as_str());
        assert_eq!(of(&[]), Some("right"));
        assert_eq!(of(&[cut(2, 3)]), Some("left"));
        assert_eq!(of(&[cut(0, 3)]), Some("right"), "it reaches both sides");
        assert_eq!(of(&[cut(0, 3), cut(1, 3), cut(2, 3)]), None);
        assert_eq!(side_of(&sides[..1], &[], NodeId(3)), None, "not split");
    }
}
