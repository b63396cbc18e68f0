//! What a node has to do with each of the others, as a petal at its rim on that one's side: a vote that it asked for, or how it
//! passes on its log.

use describe::{NodeId, PeerStatus, ReplicationState, Vote};

use crate::stage::brush::Brush;
use crate::stage::palette::Tint;
use crate::stage::place::geometry::{Point, Segment};
use crate::stage::place::layout::Layout;

const LENGTH: f64 = 19.0;
const HALF_WIDTH: f64 = 5.6;
/// From the rim to the nearer end.
const GAP: f64 = 10.5;
/// Points of each side of a leaf.
const POINTS: u32 = 6;

/// From the end at the rim to the one at the other's side; none while that one is not on stage.
pub fn petal(layout: &Layout, of: NodeId, other: NodeId) -> Option<Segment> {
    let place = layout.place(of)?;
    let s = layout.scale().max(0.62);
    let way = place.at.to(layout.place(other)?.at).unit();
    let near = place.half.x + GAP * s;
    Some(Segment { a: place.at.plus(way, near), b: place.at.plus(way, near + LENGTH * s) })
}

pub fn draw_petal(brush: &Brush, axis: Segment, petal: PeerStatus, tint: &Tint) {
    let s = axis.length() / LENGTH;
    match petal {
        PeerStatus::Vote(vote) => draw_vote(brush, axis, vote, s),
        PeerStatus::Replication(flow) => draw_flow(brush, axis, flow, tint, s),
    }
}

fn draw_vote(brush: &Brush, axis: Segment, vote: Vote, s: f64) {
    let palette = brush.palette;
    brush.path(&leaf(axis, HALF_WIDTH * s), true);
    brush.fill(if vote == Vote::Granted { &palette.ink } else { &palette.paper });
    brush.stroke(&palette.ink, 1.4);
    if vote == Vote::Rejected {
        brush.cross(middle(axis), 2.5 * s, &palette.ink, 1.4);
    }
}

fn leaf(axis: Segment, half: f64) -> Vec<Point> {
    let (way, right) = (axis.direction(), axis.direction().right());
    let at = |step: u32, side: f64| {
        let share = f64::from(step) / f64::from(POINTS);
        let breadth = (share * std::f64::consts::PI).sin() * half * side;
        axis.a.plus(way, share * axis.length()).plus(right, breadth)
    };
    (0..=POINTS).map(|step| at(step, 1.0)).chain((1..POINTS).rev().map(|step| at(step, -1.0))).collect()
}

fn draw_flow(brush: &Brush, axis: Segment, flow: ReplicationState, tint: &Tint, s: f64) {
    let (way, right) = (axis.direction(), axis.direction().right());
    let at = middle(axis);
    match flow {
        ReplicationState::Probe => {
            brush.circle(at, 3.6 * s);
            brush.fill(&brush.palette.paper);
            brush.stroke(&tint.line, 1.5);
        }
        ReplicationState::Replicate => {
            for back in [-3.0, 2.0] {
                let tip = at.plus(way, (back + 3.0) * s);
                let end = |side: f64| tip.plus(way, -4.0 * s).plus(right, side * 4.0 * s);
                brush.path(&[end(1.0), tip, end(-1.0)], false);
                brush.stroke(&tint.line, 1.5);
            }
        }
        ReplicationState::Snapshot => {
            let corner = |along: f64, side: f64| at.plus(way, along * 8.0 * s).plus(right, side * 3.4 * s);
            brush.path(&[corner(-1.0, -1.0), corner(1.0, -1.0), corner(1.0, 1.0), corner(-1.0, 1.0)], true);
            brush.fill(&tint.line);
        }
    }
}

fn middle(axis: Segment) -> Point {
    axis.a.plus(axis.direction(), axis.length() / 2.0)
}
