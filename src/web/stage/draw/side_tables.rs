//! Places and draws a node's lock queues next to it.

use describe::{LockView, NodeId, NodeKind, Time};
use ui_strings::{Strings, fill};
use worker_api::frame::NodeFrame;

use super::queue;
use crate::brush::{Align, Brush};
use crate::placement::geometry::{Area, Point, point};
use crate::placement::labels::{Obstacles, overlap_cost};
use crate::placement::layout::{Layout, NodePlacement};
use crate::placement::pattern::LayoutPattern;

/// About the width of the line with a lock's holder and remaining lease.
const TABLE_WIDTH_PX: f64 = 216.0;
const MAX_QUEUES: usize = 4;
/// A later candidate position must reduce the overlap cost by this much to be chosen.
const MOVE_COST: f64 = 400.0;
/// A system with a board lists its locks there too, so its queues are omitted from this overlap cost on.
const MAX_OVERLAP_COST: f64 = 1_500.0;

pub fn draw_side_tables(
    brush: &Brush,
    layout: &Layout,
    placement: &NodePlacement,
    node: &NodeFrame,
    now: Time,
    strings: &Strings,
) {
    let Some(tables) = SideTables::of(layout, placement, node) else { return };
    for (queue, at) in tables.queues() {
        queue::draw_queue(brush, layout, at, queue, now, strings, tables.has_one_queue());
        // The free space may be closer to another server, so name this one after the title.
        if layout.has_several_servers() {
            let title_width = brush.measure(&fill(strings.lock_of, &[&queue.resource]), brush.palette.sans(500, 13.0));
            let (at, font) = (point(at.x + title_width + 6.0, at.y), brush.palette.sans(400, 12.0));
            brush.outlined_text(&format!("· {}", node.name), at, font, &brush.palette.text_muted, Align::Left);
        }
    }
}

/// Returns the area that each table covers.
pub fn side_table_areas(layout: &Layout, placement: &NodePlacement, node: &NodeFrame) -> Vec<Area> {
    let Some(tables) = SideTables::of(layout, placement, node) else { return Vec::new() };
    let queue = |(queue, at)| {
        area(layout, at, point(TABLE_WIDTH_PX.max(queue::width(queue)), queue::height(tables.has_one_queue())))
    };
    tables.queues().map(queue).collect()
}

/// Returns the area of a table whose title starts at `at`.
fn area(layout: &Layout, at: Point, size: Point) -> Area {
    Area { x: at.x - 4.0, y: at.y - 14.0, w: size.x.min(layout.width - at.x), h: size.y }
}

/// The position of each table's title.
struct SideTables<'a> {
    first_queue: Point,
    queues: &'a [LockView],
}

impl<'a> SideTables<'a> {
    fn of(layout: &Layout, placement: &NodePlacement, node: &'a NodeFrame) -> Option<SideTables<'a>> {
        // The fan and service layouts have no space next to a node.
        if node.health.is_down() || matches!(layout.pattern, LayoutPattern::Fan | LayoutPattern::Service) {
            return None;
        }
        // In a compact layout, clients show their own locks and queue positions.
        if layout.is_compact || node.view.queues.is_empty() {
            return None;
        }
        // The threads of several machines leave no space, and the board lists their locks.
        if !node.view.threads.is_empty() && layout.placements.len() > 1 {
            return None;
        }
        let queues = &node.view.queues[..MAX_QUEUES.min(node.view.queues.len())];
        let size = point(TABLE_WIDTH_PX, queue::height(queues.len() == 1) * queues.len() as f64);
        let (cost, first_queue) = best_position(layout, placement, size);
        (cost < MAX_OVERLAP_COST || !layout.has_board).then_some(SideTables { first_queue, queues })
    }

    fn has_one_queue(&self) -> bool {
        self.queues.len() == 1
    }

    /// Returns each queue with the position of its title.
    fn queues(&self) -> impl Iterator<Item = (&'a LockView, Point)> + use<'a> {
        let (first_queue, height) = (self.first_queue, queue::height(self.has_one_queue()));
        self.queues
            .iter()
            .zip(0_u8..)
            .map(move |(queue, row)| (queue, point(first_queue.x, first_queue.y + height * f64::from(row))))
    }
}

/// Returns the overlap cost and position of the candidate that covers the least of other nodes and of the servers' links,
/// connected or not. It prefers the right side, and in a ring the upper right, clear of the links.
fn best_position(layout: &Layout, placement: &NodePlacement, size: Point) -> (f64, Point) {
    let Point { x: width, y: height } = size;
    let pairs = layout.placed().flat_map(|(a, _)| layout.placed().map(move |(b, _)| (a, b)));
    // Clients reach a server behind a broker through the broker, and servers do not use the resource.
    let kind = |id: NodeId| layout.placement(id).map(|placement| placement.kind);
    let has_broker = layout.placements.iter().any(|other| other.kind == NodeKind::Broker);
    let is_link = |&(a, b): &(NodeId, NodeId)| {
        a != b
            && kind(a) == Some(NodeKind::Server)
            && match kind(b) {
                Some(NodeKind::Resource) => false,
                Some(NodeKind::Client) => !has_broker,
                _ => true,
            }
    };
    let scene = Obstacles {
        overlays: layout.overlays_and_banner().collect(),
        areas: layout.placements.iter().map(|other| layout.padded_area(other)).collect(),
        lines: layout.link_segments(pairs.filter(is_link)),
        width: layout.width,
        height: layout.height,
        ..Obstacles::default()
    };
    let (right, left) =
        (placement.at.x + placement.half_size.x + 28.0, placement.at.x - placement.half_size.x - 28.0 - width);
    let (middle, above, below) = (placement.at.y - height / 2.0, placement.at.y + 14.0 - height, placement.at.y - 14.0);
    let (over, under) =
        (placement.at.y - placement.half_size.y - 24.0 - height, placement.at.y + placement.half_size.y + 46.0);
    let centred = placement.at.x - width / 2.0;
    let beside = if layout.pattern == LayoutPattern::Ring { [above, middle, below] } else { [middle, above, below] };
    let sides = [right, left].into_iter().flat_map(|x| beside.map(|y| (x, y)));
    // The last resort is to the right of all servers.
    let edge = layout
        .placements
        .iter()
        .filter(|other| other.kind == NodeKind::Server)
        .map(|other| other.at.x + other.half_size.x);
    let outside = [below, middle, above].map(|y| (edge.clone().fold(0.0, f64::max) + 28.0, y));
    let candidates = sides.chain([(centred, over), (centred, under)]).chain(outside);
    let cost = |(x, y): (f64, f64)| overlap_cost(&Area { x: x - 4.0, y: y - 14.0, w: width, h: height }, &scene, &[]);
    // Earlier candidates win ties.
    let best = candidates
        .map(|(x, y)| (x, y.max(14.0)))
        .map(|candidate| (cost(candidate), candidate))
        .reduce(|best, other| if other.0 < best.0 - MOVE_COST { other } else { best });
    best.map_or((0.0, placement.at), |(cost, (x, y))| (cost, point(x, y)))
}
