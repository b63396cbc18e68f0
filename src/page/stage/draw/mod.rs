//! How each thing on the stage looks: a file for each, drawn by a brush.

pub mod crowd;
pub mod desk;
pub mod emblem;
pub mod flight;
pub mod hand;
pub mod key;
pub mod label;
pub mod lane;
pub mod link;
pub mod matrix;
pub mod needle;
pub mod petal;
pub mod node;
pub mod operation;
pub mod programs;
pub mod queue;
pub mod strip;
pub mod tally;
pub mod territory;
pub mod traffic;

use worker_api::frame::NodeFrame;

use super::place::geometry::Area;
use super::place::layout::{Layout, Place};

/// What a node's lock tables, its log and writes fill.
pub fn holdings(layout: &Layout, place: &Place, node: &NodeFrame) -> Vec<Area> {
    let strip = node.view.resource_log.as_ref().and_then(|strip| strip::strip_area(layout, place, strip));
    desk::desk_areas(layout, place, node).into_iter().chain(strip).collect()
}
