//! One module for each kind of element on the stage.

pub mod label;
pub mod large_cluster;
pub mod lock;
pub mod message;
pub mod side_tables;
pub mod status_badge;
pub mod stroke;

pub mod link;
pub mod matrix;
pub mod node;
pub mod operation;
pub mod partition;
pub mod peer_status;
pub mod queue;
pub mod resource_writes;
pub mod tally;
pub mod threads;
pub mod traffic;
pub mod vote_arrow;
pub mod zone;

use worker_api::frame::NodeFrame;

use super::placement::geometry::Area;
use super::placement::layout::{Layout, NodePlacement};

/// Returns the areas of a node's lock queues, resource writes and threads.
pub fn attachment_areas(layout: &Layout, placement: &NodePlacement, node: &NodeFrame) -> Vec<Area> {
    let log =
        node.view.resource_log.as_ref().and_then(|log| resource_writes::resource_writes_area(layout, placement, log));
    side_tables::side_table_areas(layout, placement, node)
        .into_iter()
        .chain(log)
        .chain(threads::thread_cards(layout, placement, node))
        .collect()
}
