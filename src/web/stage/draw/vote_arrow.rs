//! A vote, drawn as an arrow from the voter towards its candidate. A vote for itself points at the voter.

use describe::NodeId;

use crate::brush::Brush;
use crate::placement::geometry::{Point, Segment};
use crate::placement::layout::{Layout, NodePlacement};

const LENGTH_PX: f64 = 31.0;
const HALF_WIDTH_PX: f64 = 6.4;
const RIM_GAP_PX: f64 = 10.5;

/// Returns the arrow's axis from tail to tip, or `None` if either node is not in the layout.
pub fn vote_arrow_axis(layout: &Layout, voter: NodeId, candidate: NodeId) -> Option<Segment> {
    let placement = layout.placement(voter)?;
    let scale = layout.scale().max(0.62);
    let near = placement.half_size.x + RIM_GAP_PX * scale;
    let far = near + LENGTH_PX * scale;
    if voter == candidate {
        let direction = self_vote_direction(placement);
        return Some(Segment { a: placement.at.plus(direction, far), b: placement.at.plus(direction, near) });
    }
    let direction = layout.departure(voter, candidate)?;
    Some(Segment { a: placement.at.plus(direction, near), b: placement.at.plus(direction, far) })
}

/// Returns a direction away from the ring that avoids the node's label.
fn self_vote_direction(placement: &NodePlacement) -> Point {
    placement.outward.rotated(if placement.outward.x > 0.2 { -48.0 } else { 48.0 })
}

pub fn draw_vote_arrow(brush: &Brush, layout: &Layout, axis: Segment) {
    let half = HALF_WIDTH_PX * layout.scale().max(0.62);
    let direction = axis.direction();
    let (left, right) = (axis.a.plus(direction.right(), -half), axis.a.plus(direction.right(), half));
    let notch = axis.a.plus(direction, half * 0.55);
    brush.path(&[left, axis.b, right, notch], true);
    brush.fill(&brush.palette.text);
    brush.stroke(&brush.palette.text, 1.0);
}
