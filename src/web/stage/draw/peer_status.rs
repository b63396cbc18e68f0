//! Markers at a node's edge, one facing each peer: the state of a vote request, or of log replication to that peer.

use describe::{FollowerProgress, NodeId, PeerStatus, Vote};

use crate::brush::Brush;
use crate::palette::Tint;
use crate::placement::geometry::{Point, Segment};
use crate::placement::layout::Layout;

const LENGTH_PX: f64 = 19.0;
const HALF_WIDTH_PX: f64 = 5.6;
const RIM_GAP_PX: f64 = 10.5;
/// The number of line segments on each side of the leaf shape.
const LEAF_POINTS: u32 = 6;

/// Returns the marker's axis, pointing at `peer`, or `None` if either node is not in the layout.
pub fn peer_status_axis(layout: &Layout, node: NodeId, peer: NodeId) -> Option<Segment> {
    let placement = layout.placement(node)?;
    let scale = layout.scale().max(0.62);
    let direction = layout.departure(node, peer)?;
    let near = placement.half_size.x + RIM_GAP_PX * scale;
    Some(Segment { a: placement.at.plus(direction, near), b: placement.at.plus(direction, near + LENGTH_PX * scale) })
}

pub fn draw_peer_status(brush: &Brush, axis: Segment, status: PeerStatus, tint: &Tint) {
    let scale = axis.length() / LENGTH_PX;
    match status {
        PeerStatus::Vote(vote) => draw_vote(brush, axis, vote, scale),
        PeerStatus::Progress(progress) => draw_progress(brush, axis, progress, tint, scale),
    }
}

fn draw_vote(brush: &Brush, axis: Segment, vote: Vote, scale: f64) {
    let palette = brush.palette;
    brush.path(&leaf(axis, HALF_WIDTH_PX * scale), true);
    brush.fill(if vote == Vote::Granted { &palette.text } else { &palette.background });
    brush.stroke(&palette.text, 1.4);
    if vote == Vote::Rejected {
        brush.cross(middle(axis), 2.5 * scale, &palette.text, 1.4);
    }
}

fn leaf(axis: Segment, half: f64) -> Vec<Point> {
    let (direction, right) = (axis.direction(), axis.direction().right());
    let at = |step: u32, side: f64| {
        let fraction = f64::from(step) / f64::from(LEAF_POINTS);
        let breadth = (fraction * std::f64::consts::PI).sin() * half * side;
        axis.a.plus(direction, fraction * axis.length()).plus(right, breadth)
    };
    (0..=LEAF_POINTS).map(|step| at(step, 1.0)).chain((1..LEAF_POINTS).rev().map(|step| at(step, -1.0))).collect()
}

fn draw_progress(brush: &Brush, axis: Segment, progress: FollowerProgress, tint: &Tint, scale: f64) {
    let (direction, right) = (axis.direction(), axis.direction().right());
    let at = middle(axis);
    match progress {
        FollowerProgress::Probe => {
            brush.circle(at, 3.6 * scale);
            brush.fill(&brush.palette.background);
            brush.stroke(&tint.line, 1.5);
        }
        FollowerProgress::Replicate => {
            for back in [-3.0, 2.0] {
                let tip = at.plus(direction, (back + 3.0) * scale);
                let end = |side: f64| tip.plus(direction, -4.0 * scale).plus(right, side * 4.0 * scale);
                brush.path(&[end(1.0), tip, end(-1.0)], false);
                brush.stroke(&tint.line, 1.5);
            }
        }
        FollowerProgress::Snapshot => {
            let corner =
                |along: f64, side: f64| at.plus(direction, along * 8.0 * scale).plus(right, side * 3.4 * scale);
            brush.path(&[corner(-1.0, -1.0), corner(1.0, -1.0), corner(1.0, 1.0), corner(-1.0, 1.0)], true);
            brush.fill(&tint.line);
        }
    }
}

fn middle(axis: Segment) -> Point {
    axis.a.plus(axis.direction(), axis.length() / 2.0)
}
