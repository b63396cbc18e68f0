//! Places the action menu next to the selection, where it covers the least, and especially few of the selection's links.

use describe::{NodeId, NodeKind};
use worker_api::frame::Frame;

use super::geometry::{Area, Point, Segment, point};
use super::labels::{Obstacles, overlap_cost};
use super::layout::{Layout, NodePlacement, Side};
use super::zones::Region;
use crate::cut_gesture::is_drawn;
use crate::draw::attachment_areas;
use crate::draw::message::message_position;
use crate::selection::Selection;

/// The rows of an action menu, on an arc.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MenuLayout {
    pub anchor: MenuAnchor,
    top: f64,
    rows: usize,
    pitch: f64,
}

/// A candidate arc for the menu.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MenuAnchor {
    pub centre: Point,
    pub side: Side,
    radius: f64,
    /// The minimum horizontal distance of a row from the centre.
    min_offset: f64,
    /// The extra cost of choosing this anchor.
    penalty: f64,
}

pub const ROW_PITCH_PX: f64 = 34.0;
pub const TOUCH_ROW_PITCH_PX: f64 = 48.0;
/// The usual number of rows before "more" is expanded.
pub const TYPICAL_ROWS: usize = 4;
const ARC_RADIUS_PX: f64 = 66.0;
const ROW_WIDTH_PX: f64 = 130.0;
const TOOLBAR_HEIGHT_PX: f64 = 60.0;
/// The minimum distance from the edge of the stage.
const EDGE_PX: f64 = 6.0;
const LIST_WIDTH_PX: f64 = 248.0;
/// The border and padding of the list, above and below together.
const LIST_PADDING_PX: f64 = 10.0;
/// The minimum horizontal distance of a row from the arc's centre, as a fraction of the radius.
const MIN_RADIUS_FRACTION: f64 = 0.45;
/// The cost per pixel of a selected link that the menu covers. A square pixel of a node costs 4.
const OWN_LINK_COST: f64 = 40.0;
/// The cost of leaving a node's outward side. Users expect the menu in its usual position.
const OTHER_SIDE_COST: f64 = 600.0;
/// The cost of reaching into the banner, where a notice can cover the menu. A top node may have no other place that
/// leaves its links visible.
const BANNER_COST: f64 = 1_000.0;
/// The cost of shifting the menu by its own height.
const VERTICAL_SHIFT_COST: f64 = 400.0;
/// The candidate offsets from the selection's centre, as fractions of the menu's height.
const VERTICAL_SHIFTS: [f64; 9] = [0.0, -0.25, 0.25, -0.5, 0.5, -0.75, 0.75, -1.0, 1.0];

impl MenuLayout {
    /// Returns the cheapest layout, or `None` if the selection has no menu or is not on the stage.
    pub fn of(layout: &Layout, frame: &Frame, selection: Selection, rows: usize, pitch: f64) -> Option<MenuLayout> {
        let candidates = anchors(layout, frame, selection)?;
        let (avoid, own) = (obstacles(layout, frame, selection), selected_links(layout, frame, selection));
        let menus = candidates.into_iter().flat_map(|anchor| {
            VERTICAL_SHIFTS.map(|shift| {
                let height = rows as f64 * pitch;
                let top = anchor.centre.y + (shift - 0.5) * height;
                let top = top.min(layout.height - TOOLBAR_HEIGHT_PX - height).max(EDGE_PX);
                let menu = MenuLayout { anchor, top, rows, pitch };
                let is_in_banner = layout.banner_area().is_some_and(|banner| menu.area(0).overlap(&banner) > 0.0);
                let covers: f64 = menu.areas().map(|area| overlap_cost(&area, &avoid, &[])).sum();
                let covers = covers + if is_in_banner { BANNER_COST } else { 0.0 };
                (covers + crossing_cost(&menu, &own) + anchor.penalty + shift.abs() * VERTICAL_SHIFT_COST, menu)
            })
        });
        menus.min_by(|p, q| p.0.total_cmp(&q.0)).map(|(_, menu)| menu)
    }

    /// Returns the area of a row's button, moved sideways if necessary to stay on the stage.
    pub fn button_area(&self, layout: &Layout, index: usize, width: f64) -> Area {
        let row = self.area(index);
        let x = if self.anchor.side == Side::Left { row.x + row.w - width } else { row.x };
        Area { x: clamp_left(layout, x, width), w: width, ..row }
    }

    /// Returns the area for the list of `count` further actions. It is next to the rows and always on the stage; if that
    /// makes it too short, it scrolls.
    pub fn list_area(&self, layout: &Layout, count: usize) -> Area {
        let w = LIST_WIDTH_PX.min(layout.width - 2.0 * EDGE_PX);
        let h = (count as f64 * (self.pitch - 4.0) + LIST_PADDING_PX).min(layout.height - 2.0 * EDGE_PX);
        let last = self.button_area(layout, self.rows.saturating_sub(1), ROW_WIDTH_PX);
        let rows = (0..self.rows).fold(last, |all, row| all.union(&self.button_area(layout, row, ROW_WIDTH_PX)));
        let (left, right) = (rows.x - w - EDGE_PX, rows.x + rows.w + EDGE_PX);
        let [outer, inner] = if self.anchor.side == Side::Left { [left, right] } else { [right, left] };
        let overflow = |x: f64| (clamp_left(layout, x, w) - x).abs();
        let x = if overflow(outer) <= overflow(inner) { outer } else { inner };
        Area { x: clamp_left(layout, x, w), y: clamp_top(layout, last.centre().y - h / 2.0, h), w, h }
    }

    /// Returns a row's horizontal distance from the anchor and the y coordinate of its centre.
    fn row(&self, index: usize) -> (f64, f64) {
        let y = self.top + (index as f64 + 0.5) * self.pitch;
        let MenuAnchor { centre, radius, min_offset, .. } = self.anchor;
        let off = (y - centre.y).abs().min(radius);
        ((radius * radius - off * off).sqrt().max(min_offset), y)
    }

    /// Returns the area of each row.
    pub fn areas(&self) -> impl Iterator<Item = Area> {
        (0..self.rows).map(|row| self.area(row))
    }

    fn area(&self, index: usize) -> Area {
        let (away, y) = self.row(index);
        let MenuAnchor { centre, side, .. } = self.anchor;
        let x = if side == Side::Left { centre.x - away - ROW_WIDTH_PX } else { centre.x + away };
        Area { x, y: y - self.pitch / 2.0, w: ROW_WIDTH_PX, h: self.pitch }
    }
}

fn clamp_left(layout: &Layout, x: f64, width: f64) -> f64 {
    x.min(layout.width - EDGE_PX - width).max(EDGE_PX)
}

/// Keeps a box on the stage and, if it fits, below the banner (where notices appear) and above the toolbar.
fn clamp_top(layout: &Layout, y: f64, height: f64) -> f64 {
    let below_banner = layout.banner_area().map_or(EDGE_PX, |banner| banner.h);
    y.min(layout.height - TOOLBAR_HEIGHT_PX - height)
        .max(below_banner)
        .min(layout.height - EDGE_PX - height)
        .max(EDGE_PX)
}

/// Returns everything that the menu should avoid.
fn obstacles(layout: &Layout, frame: &Frame, selection: Selection) -> Obstacles {
    let placements = || layout.placed().map(|(id, placement)| (placement, id));
    let others =
        placements().filter(|&(_, id)| !is_selected(selection, id)).map(|(placement, _)| placement.glyph().grown(8.0));
    let attachments = layout.nodes(frame).flat_map(|(node, placement)| attachment_areas(layout, placement, node));
    // A client is usually selected for its operations, so they must stay visible.
    let (active, idle): (Vec<_>, Vec<_>) = placements()
        .filter(|(placement, _)| placement.kind == NodeKind::Client)
        .partition(|(_, id)| frame.operations.iter().any(|operation| operation.id.client == *id));
    Obstacles {
        overlays: layout.overlays(),
        areas: others
            .chain(active.into_iter().map(|(placement, _)| placement.bubbles))
            .chain(attachments)
            .chain(layout.zone_label_areas())
            .collect(),
        transient: idle.into_iter().map(|(placement, _)| placement.bubbles).chain(layout.banner_area()).collect(),
        width: layout.width,
        height: layout.height,
        ..Obstacles::default()
    }
}

/// Returns the selected link, or the links between the selected nodes and the others.
fn selected_links(layout: &Layout, frame: &Frame, selection: Selection) -> Vec<Segment> {
    let lines = frame.links.iter().filter(|link| match selection {
        Selection::Link(a, b) => (link.a, link.b) == (a, b),
        _ => is_drawn(frame, link) && is_selected(selection, link.a) != is_selected(selection, link.b),
    });
    layout.link_segments(lines.map(|link| (link.a, link.b)))
}

fn is_selected(selection: Selection, id: NodeId) -> bool {
    match selection {
        Selection::Node(own) => own == id,
        Selection::Group(group) => group.contains(id),
        _ => false,
    }
}

fn crossing_cost(menu: &MenuLayout, lines: &[Segment]) -> f64 {
    let over = |line: &Segment| menu.areas().map(|area| area.length_within(line)).sum::<f64>();
    lines.iter().map(over).sum::<f64>() * OWN_LINK_COST
}

/// Returns the candidate anchors for a selection.
fn anchors(layout: &Layout, frame: &Frame, selection: Selection) -> Option<Vec<MenuAnchor>> {
    let both = |centre: Point, radius: f64, usual: Option<Side>| {
        [Side::Left, Side::Right].map(|side| {
            let penalty = if usual.is_some_and(|usual| usual != side) { OTHER_SIDE_COST } else { 0.0 };
            MenuAnchor { centre, side, radius, min_offset: radius * MIN_RADIUS_FRACTION, penalty }
        })
    };
    match selection {
        Selection::Node(id) => {
            let placement = layout.placement(id)?;
            let radius = (ARC_RADIUS_PX * layout.scale().clamp(0.8, 1.3)).max(placement.half_size.x + 16.0);
            Some(both(placement.at, radius, Some(placement.menu_side)).to_vec())
        }
        Selection::Link(a, b) => {
            let points = [layout.scissors(a, b)?, layout.handle(a, b)?];
            Some(points.into_iter().flat_map(|anchor| both(anchor, 26.0, None)).collect())
        }
        Selection::Group(group) => {
            let members: Vec<&NodePlacement> = group.iter().filter_map(|id| layout.placement(id)).collect();
            let around = members.iter().map(|placement| placement.glyph()).reduce(|all, one| all.union(&one))?;
            let centre = point(around.x + around.w / 2.0, around.y + around.h / 2.0);
            Some(both(centre, around.w / 2.0 + 30.0, None).to_vec())
        }
        Selection::Zone(index) => {
            // Next to the label, or else on either side of the region's edges.
            let Region { area, label } = layout.regions.get(usize::from(index))?;
            let edges = [area.x, area.x + area.w].map(|x| (point(x, area.centre().y), 8.0));
            let spots = [(label.centre(), label.w / 2.0 + 8.0)].into_iter().chain(edges);
            let anchors = spots.flat_map(|(centre, radius)| both(centre, radius, None));
            let straight = |anchor: MenuAnchor| MenuAnchor {
                min_offset: anchor.radius,
                penalty: anchor.centre.distance(label.centre()),
                ..anchor
            };
            Some(anchors.map(straight).collect())
        }
        Selection::Operation(_) => None,
        Selection::Message(number) => {
            let message = frame.in_flight.iter().find(|message| message.id == number)?;
            let (at, _) = message_position(layout, message, frame.at.time)?;
            Some(both(at, 24.0, None).to_vec())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::placement::layout::Screen;

    #[test]
    fn the_menu_covers_little_of_the_nodes_links() {
        for (servers, clients) in [(3, 1), (4, 0), (5, 1), (5, 2)] {
            let frame = Frame::cluster(servers, clients);
            let kinds: Vec<NodeKind> = frame.nodes.iter().map(|node| node.kind).collect();
            let layout = Layout::new(Screen::Desktop, &kinds, 1040.0, 620.0);
            for id in (0..servers).map(NodeId) {
                let selection = Selection::Node(id);
                let menu = MenuLayout::of(&layout, &frame, selection, TYPICAL_ROWS, ROW_PITCH_PX).unwrap();
                let covered = crossing_cost(&menu, &selected_links(&layout, &frame, selection)) / OWN_LINK_COST;
                assert!(covered < 60.0, "{covered:.0} pixels at n{} of {servers}, {clients} clients", id.0 + 1);
            }
        }
    }

    #[test]
    fn the_list_of_further_actions_fits_next_to_the_rows() {
        let frame = Frame::cluster(5, 1);
        let kinds: Vec<NodeKind> = frame.nodes.iter().map(|node| node.kind).collect();
        let layout = Layout::new(Screen::Desktop, &kinds, 1040.0, 620.0);
        let menu = MenuLayout::of(&layout, &frame, Selection::Node(NodeId(2)), TYPICAL_ROWS, ROW_PITCH_PX).unwrap();
        for count in [1, 12, 40] {
            let list = menu.list_area(&layout, count);
            assert!(list.y > 0.0 && list.y + list.h < layout.height, "{list:?}");
            assert!(menu.areas().all(|row| row.gap(&list) > 0.0), "{list:?}");
        }
    }
}
