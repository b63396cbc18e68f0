//! Links. A healthy one is a quiet line. A faulty direction is drawn in the fault colour, and a cut has a break in it.

use describe::{NodeId, NodeKind, RoleStyle, Span};
use ui_strings::format::duration;
use worker_api::frame::{Frame, LinkDirection, LinkFrame, NodeFrame};

use super::Scene;
use crate::links::{DrawnLink, is_cut, is_faulty};
use crate::placement::geometry::{Area, Segment};
use crate::placement::hit_test::Hit;
use crate::placement::layout::Layout;
use crate::placement::polyline::Polyline;
use crate::selection::Selection;

/// The place of a break, from the end with the lower id. It is off centre because diagonals cross in the middle.
const BREAK_FRACTION: f64 = 0.44;

/// Returns the distance along a cut lane at which its messages stop: at the first wall, or else at its break.
pub fn stop_distance(layout: &Layout, lane: &Polyline, from: NodeId, to: NodeId) -> f64 {
    let fraction = if from < to { BREAK_FRACTION } else { 1.0 - BREAK_FRACTION };
    layout.distance_to_wall(lane).unwrap_or_else(|| lane.length() * fraction)
}

/// Returns the latency and loss that all links have, if there are several. Two bold lanes and a label for each would hide
/// the messages, so these are drawn as thin lines with one label.
fn shared_impairment(frame: &Frame) -> Option<LinkDirection> {
    let lanes = || frame.links.iter().flat_map(|link| [&link.a_to_b, &link.b_to_a]);
    let shared = LinkDirection {
        extra_delay: lanes().map(|lane| lane.extra_delay).min()?,
        loss_percent: lanes().map(|lane| lane.loss_percent).min()?,
        ..LinkDirection::default()
    };
    (frame.links.len() > 2 && shared != LinkDirection::default()).then_some(shared)
}

/// Whether a link has no fault beyond `shared`. One that the frame omits appears to have none at all.
fn has_only(link: &LinkFrame, shared: LinkDirection) -> bool {
    !is_faulty(link) || [link.a_to_b, link.b_to_a].iter().all(|lane| LinkDirection { stalled: 0, ..*lane } == shared)
}

pub fn draw_links(scene: Scene, links: &[DrawnLink]) {
    let shared = shared_impairment(scene.frame);
    scene.brush.canvas.set_line_cap("round");
    // Faults are drawn over healthy links.
    for wanted in [false, true] {
        links.iter().filter(|drawn| is_faulty(&drawn.link) == wanted).for_each(|drawn| draw_link(scene, drawn, shared));
    }
    scene.brush.canvas.set_line_cap("butt");
}

fn draw_link(scene: Scene, drawn: &DrawnLink, shared: Option<LinkDirection>) {
    let Scene { brush, layout, options, .. } = scene;
    let (link, scale) = (&drawn.link, layout.stroke_scale());
    let Some(path) = layout.link_path(link.a, link.b) else { return };
    if options.hover == Some(Hit::Link(link.a, link.b)) || options.selection == Some(Selection::Link(link.a, link.b)) {
        brush.with_alpha(0.16, || brush.polyline(&path, &brush.palette.text, 9.0 * scale));
    }
    if let Some(shared) = shared.filter(|shared| has_only(link, *shared)) {
        if shared.loss_percent > 0 {
            brush.dash(&[9.0, 7.0]);
        }
        brush.with_alpha(0.6, || brush.polyline(&path, &brush.palette.fault, 1.3 * scale));
        brush.solid();
    } else if !is_faulty(link) {
        draw_healthy(scene, drawn, &path);
    } else if is_cut(link) && drawn.crosses_wall {
        // The wall shows the fault.
        brush.dash(&[0.1, 6.0 * scale]);
        brush.with_alpha(0.5, || brush.polyline(&path, &brush.palette.fault, 1.6 * scale));
        brush.solid();
    } else if is_cut(link) {
        draw_broken(scene, &path, path.length() * BREAK_FRACTION);
    } else {
        for (from, to, direction) in [(link.a, link.b, &link.a_to_b), (link.b, link.a, &link.b_to_a)] {
            let Some(lane) = layout.lane(from, to) else { continue };
            if direction.is_cut {
                draw_broken(scene, &lane, stop_distance(layout, &lane, from, to));
            } else {
                draw_open_lane(scene, &lane, direction);
            }
        }
    }
}

fn draw_healthy(scene: Scene, drawn: &DrawnLink, path: &Polyline) {
    let Scene { brush, layout, frame, options } = scene;
    let (palette, link) = (brush.palette, &drawn.link);
    let ends = [link.a, link.b].map(|id| &frame.nodes[usize::from(id.0)]);
    let has_flow =
        |(from, to): (&NodeFrame, NodeId)| from.view.call_streams.iter().any(|it| it.to == to && !it.is_suspicion());
    if [(ends[0], link.b), (ends[1], link.a)].into_iter().any(has_flow) {
        return;
    }

    let sent = options.followed_operation.as_ref().and_then(|operation| operation.last_sent(frame.at));
    let is_followed = sent.is_some_and(|last| (last.from.min(last.to), last.from.max(last.to)) == (link.a, link.b));
    // Where a leader is elected, only its links carry much.
    let is_follower = |node: &&NodeFrame| {
        node.kind == NodeKind::Server
            && !matches!(node.view.role_style, RoleStyle::Leader | RoleStyle::UnconfirmedLeader)
    };
    let is_spare = ends.iter().all(is_follower) && (frame.stats.leaderless.is_some() || layout.placements.len() > 5);
    let (colour, width) = if is_followed {
        (&palette.text, 2.2)
    } else if ends.iter().any(|node| node.health.is_down()) {
        brush.dash(&[0.1, 5.0]);
        (&palette.border_strong, 1.3)
    } else if is_spare && !drawn.is_busy {
        (&palette.border_strong, 0.8)
    } else {
        (&palette.link, 1.3)
    };
    brush.polyline(path, colour, width * layout.stroke_scale());
    brush.solid();
}

/// Draws a path with a gap at `distance`, between two slanted bars.
fn draw_broken(scene: Scene, path: &Polyline, distance: f64) {
    let (brush, scale) = (scene.brush, scene.layout.stroke_scale());
    let (gap, colour) = ((5.0 * scale).min(distance), &brush.palette.fault);
    brush.dash(&[5.0 * scale, 6.0 * scale]);
    brush.polyline(&path.slice(0.0, distance - gap).reversed(), colour, 2.0 * scale);
    brush.polyline(&path.slice(distance + gap, path.length().max(distance + gap)), colour, 2.0 * scale);
    brush.solid();
    for end in [distance - gap, distance + gap] {
        let (at, direction) = path.locate(end);
        let slant = direction.right().plus(direction, 0.35);
        brush.line(Segment { a: at.plus(slant, -9.0 * scale), b: at.plus(slant, 9.0 * scale) }, colour, 3.2 * scale);
    }
}

/// Draws a direction that still carries messages, with an arrowhead. It is thick if slow, and dashed if lossy.
fn draw_open_lane(scene: Scene, lane: &Polyline, direction: &LinkDirection) {
    let (brush, scale) = (scene.brush, scene.layout.stroke_scale());
    let colour = if impairments(direction).is_empty() { &brush.palette.link } else { &brush.palette.fault };
    let is_slow = direction.extra_delay > Span::ZERO || direction.bandwidth.is_some();
    if direction.loss_percent > 0 {
        brush.dash(&[9.0, 7.0]);
    }
    brush.polyline(lane, colour, if is_slow { 3.0 } else { 1.5 } * scale);
    brush.solid();
    let tip = Segment { a: lane.locate(lane.length() - 4.0).0, b: lane.point_at(1.0) };
    brush.path(&tip.arrowhead(8.0 * scale), true);
    brush.fill(colour);
}

/// Labels the impaired lanes, and adds the labels to `taken`. A link with the same impairments in both directions gets one
/// label. A label moves along its lane to a free place, and is omitted if there is none.
pub fn draw_impairments(scene: Scene, links: &[DrawnLink], taken: &mut Vec<Area>) {
    let Scene { brush, layout, .. } = scene;
    let font = brush.palette.mono(600, 12.0 * layout.stroke_scale());
    let shared = shared_impairment(scene.frame);
    let faulty = links.iter().map(|drawn| &drawn.link).filter(|link| is_faulty(link));
    let is_ordinary = |link: &&LinkFrame| shared.is_some_and(|shared| has_only(link, shared));
    let sample = faulty.clone().find(is_ordinary);

    for LinkFrame { a, b, a_to_b, b_to_a, .. } in faulty.filter(|link| !is_ordinary(link)).chain(sample) {
        let (there, back) = (impairments(a_to_b), impairments(b_to_a));
        let back = if back == there { String::new() } else { back };
        for (from, to, text) in [(*a, *b, there), (*b, *a, back)] {
            let Some(lane) = layout.lane(from, to).filter(|_| !text.is_empty()) else { continue };
            let places = [0.42, 0.6, 0.27, 0.75].map(|fraction| lane.locate(fraction * lane.length()));
            scene.label_beside(&text, font, &brush.palette.fault, places, taken);
        }
    }
}

/// Formats a lane's loss, duplication, delay, bandwidth limit and hold. Returns an empty string for a cut lane.
fn impairments(lane: &LinkDirection) -> String {
    let notes = [
        (lane.loss_percent > 0).then(|| format!("−{} %", lane.loss_percent)),
        (lane.duplicate_percent > 0).then(|| format!("×2 {} %", lane.duplicate_percent)),
        (lane.extra_delay > Span::ZERO).then(|| format!("+{}", duration(lane.extra_delay))),
        lane.bandwidth.map(|bytes| format!("{} kB/s", bytes.div_ceil(1000))),
        lane.is_held.then(|| "‖".to_owned()),
    ];
    notes.into_iter().flatten().filter(|_| !lane.is_cut).collect::<Vec<_>>().join(" ")
}
