//! The rules for walls, and for one picture after another. Each returns a description of its first violation.

use itertools::Itertools;
use sim::NodeId;
use stage::draw::message::message_position;
use stage::links::{drawn_links, is_cut, link_between};
use stage::placement::geometry::Segment;
use stage::placement::layout::Layout;
use stage::selection::node_name;
use worker_api::frame::Frame;

/// The links that are cut in both directions, if the stage has a wall.
fn walled_links((frame, layout): &(Frame, Layout)) -> Vec<(NodeId, NodeId)> {
    frame.links.iter().filter(|link| is_cut(link) && !layout.walls.is_empty()).map(|link| (link.a, link.b)).collect()
}

/// No card moves or changes its size unless a partition has changed, or a node has come or gone.
pub fn unexplained_move(before: &(Frame, Layout), after: &(Frame, Layout)) -> Option<String> {
    let ids = |layout: &Layout| layout.placements.iter().map(|node| node.id).collect_vec();
    if ids(&before.1) != ids(&after.1) || walled_links(before) != walled_links(after) {
        return None;
    }
    let (moved, _) =
        before.1.placements.iter().zip(&after.1.placements).find(|(one, other)| one.area() != other.area())?;
    Some(format!("{} moves without a cause", node_name(&after.0, moved.id)))
}

/// A wall stands between any two nodes of different sides. No card, message or working link crosses one.
pub fn crossed_wall(frame: &Frame, layout: &Layout) -> Option<String> {
    let name = |id| node_name(frame, id);
    let crosses = |segment: Segment| layout.walls.iter().any(|wall| wall.line.crossing(&segment).is_some());
    for (one, other) in layout.placements.iter().tuple_combinations() {
        let are_apart = one.side.zip(other.side).is_some_and(|(a, b)| a != b);
        if are_apart && !crosses(Segment { a: one.at, b: other.at }) {
            return Some(format!("no wall separates {} from {}", name(one.id), name(other.id)));
        }
    }

    let mut pairs = layout.placements.iter().cartesian_product(&layout.walls);
    if let Some((node, _)) = pairs.find(|(node, wall)| node.blocks(&wall.line, 0.0)) {
        return Some(format!("a wall runs through {}", name(node.id)));
    }

    let lines = drawn_links(frame, layout, None).into_iter().map(|drawn| (drawn.link.a, drawn.link.b));
    let used = frame.in_flight.iter().map(|message| (message.from, message.to));
    for (a, b) in lines.chain(used).filter(|(a, b)| a != b && !is_cut(&link_between(frame, *a, *b))) {
        if layout.axis(a, b).is_some_and(|path| path.segments().any(crosses)) {
            return Some(format!("the working link {}-{} crosses a wall", name(a), name(b)));
        }
    }

    frame.in_flight.iter().filter(|message| layout.are_divided(message.from, message.to)).find_map(|message| {
        let (at, _) = message_position(layout, frame, message)?;
        let has_arrived = layout.side_at(at)?.index == layout.placement(message.to)?.side;
        has_arrived.then(|| format!("a message from {} to {} is beyond the wall", name(message.from), name(message.to)))
    })
}
