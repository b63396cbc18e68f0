//! A dropped node gets a new place, and across a wall it joins the other side of the partition.

use describe::NodeId;
use itertools::Itertools;
use worker_api::frame::Frame;

use crate::placement::arrangement::Arrangement;
use crate::placement::layout::Layout;
use crate::placement::sketch::SketchedWall;
use crate::selection::node_names;

/// Ends the drag in `arrangement`. Returns the script lines that move the node, if it has changed sides.
pub fn drop_node(frame: &Frame, layout: &Layout, arrangement: &mut Arrangement) -> Option<String> {
    let (id, place) = arrangement.dragged.take()?;
    let own = layout.placement(id)?.side;
    let at = arrangement.to_screen(layout.to_pixels(place));
    let target = layout.side_at(layout.field.grown(-1.0).nearest(at)).map_or(own, |side| side.index);

    if !layout.straight_walls.is_empty() {
        // The present walls stay in the sketch, for Undo.
        let neighbour = layout.placements.iter().find(|other| other.side == target).map_or(id, |other| other.id);
        let mut walls = layout.straight_walls.iter().map(|wall| with_node_beside(wall, id, neighbour)).collect_vec();
        walls.iter_mut().for_each(|wall| _ = wall.drops.insert(id, place));
        walls.extend(layout.straight_walls.iter().filter(|_| target != own).cloned());
        arrangement.sketch.walls = walls;
    } else if target == own {
        arrangement.sketch.homes.insert(id, place);
    }
    (target != own).then(|| move_commands(frame, id, target))
}

fn with_node_beside(wall: &SketchedWall, id: NodeId, neighbour: NodeId) -> SketchedWall {
    let mut wall = wall.clone();
    for nodes in [&mut wall.left, &mut wall.right] {
        if nodes.contains(id) != nodes.contains(neighbour) {
            nodes.toggle(id);
        }
    }
    wall
}

/// Replaces the partition as a whole, so that the timeline names the new sides. Without a target, the node reaches all.
fn move_commands(frame: &Frame, id: NodeId, target: Option<usize>) -> String {
    let line = |verb: &str, sides: &[Vec<NodeId>]| {
        format!("{verb} {}", sides.iter().map(|side| node_names(frame, side)).join(" | "))
    };
    let mut sides = frame.status.sides.iter().map(|side| side.members.clone()).collect_vec();
    let mut healed = sides.clone();
    if sides.iter().all(|side| !side.contains(&id)) {
        healed.push(vec![id]);
    }

    for (index, side) in sides.iter_mut().enumerate() {
        side.retain(|member| *member != id);
        side.extend((target == Some(index)).then_some(id));
        side.sort();
    }
    sides.retain(|side| !side.is_empty());
    if sides.len() < 2 {
        line("heal", &healed)
    } else {
        format!("{}\n{}", line("heal", &healed), line("partition", &sides))
    }
}
