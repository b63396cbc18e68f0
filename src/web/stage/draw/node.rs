//! Nodes, as cards or as dots.

use describe::{Certainty, RoleStyle};
use worker_api::frame::{Frame, Health, NodeFrame};

use super::Scene;
use super::card::draw_card;
use super::dot::draw_dot;
use crate::transitions::{Key, Transitions};

/// A node's relation to the locks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LockRole {
    None,
    Holder,
    /// It believes that it holds a lock which it has lost.
    StaleHolder,
}

/// A node's highlights: selection, harm, lock and leadership.
pub struct NodeStyle {
    pub is_selected: bool,
    /// A violation or the diagram names it, or it is a stale holder.
    pub is_harmed: bool,
    pub lock_role: LockRole,
    /// Rises from 0 to 1 when it becomes the leader.
    pub crown: f64,
}

pub fn draw_nodes(scene: Scene, transitions: &mut Transitions) {
    let violations = || scene.frame.properties.iter().filter_map(|property| property.violation.as_ref());
    let tiles = || scene.frame.diagram.iter().flat_map(|diagram| &diagram.rows).flat_map(|row| &row.tiles);
    for (node, placement) in scene.layout.nodes(scene.frame) {
        let lock_role = lock_role(scene.frame, node);
        let is_leader = node.view.role_style == RoleStyle::Leader && !node.health.is_down();
        let style = NodeStyle {
            is_selected: scene.options.selection.is_some_and(|selection| selection.has_node(node.id)),
            is_harmed: lock_role == LockRole::StaleHolder
                || violations().any(|violation| violation.nodes.contains(&node.id))
                || tiles().any(|tile| tile.is_harmful && tile.node == Some(node.id)),
            lock_role,
            crown: if is_leader { transitions.follow(Key::Crown(node.id), Some(0.0), 1.0) } else { 0.0 },
        };

        let emphasis = transitions.follow(Key::Emphasis(node.id), None, emphasis(scene, node, &style));
        if emphasis > 0.0 {
            let margin = (7.0 * scene.layout.scale).min(placement.half_size.x.min(placement.half_size.y) * 0.3);
            scene.brush.with_alpha(0.13 * emphasis, || {
                scene.brush.rounded_area(placement.area().grown(margin), 18.0 * scene.layout.scale);
                scene.brush.fill(&scene.brush.palette.text);
            });
        }
        scene.brush.with_alpha(1.0 + 0.45 * emphasis.min(0.0), || match placement.sections(node) {
            Some(sections) => draw_card(scene, node, placement, &sections, &style),
            None => draw_dot(scene, node, placement, &style),
        });
    }
}

/// A fault, harm and the selection never fade.
fn emphasis(scene: Scene, node: &NodeFrame, style: &NodeStyle) -> f64 {
    let actors = &scene.options.actors;
    if actors.contains(&node.id) {
        1.0
    } else if actors.is_empty() || style.is_selected || style.is_harmed || node.health != Health::Up {
        0.0
    } else {
        -1.0
    }
}

fn lock_role(frame: &Frame, node: &NodeFrame) -> LockRole {
    let mut holders = frame.locks.iter().flat_map(|lock| &lock.holders);
    // A machine's locks are held by its threads.
    if !node.view.threads.is_empty() {
        LockRole::None
    } else if holders.any(|holder| holder.node == Some(node.id) && holder.certainty == Certainty::Settled) {
        LockRole::Holder
    } else if node.view.beliefs.iter().any(|belief| belief.certainty == Certainty::Uncertain)
        && matches!(node.health, Health::Up | Health::Paused)
    {
        LockRole::StaleHolder
    } else {
        LockRole::None
    }
}
