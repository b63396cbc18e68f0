//! Places the action menu next to the selection, where it covers the least.

use itertools::iproduct;
use worker_api::frame::Frame;

use super::geometry::{Area, Point, point};
use super::layout::{Layout, NodePlacement};
use crate::draw::message::message_position;
use crate::links::drawn_links;
use crate::selection::Selection;

/// The rows of an action menu, in a column.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MenuLayout {
    /// Whether the menu is to the left of the selection, so that its buttons are aligned to the right.
    pub is_on_the_left: bool,
    area: Area,
    pitch: f64,
}

pub const ROW_PITCH_PX: f64 = 34.0;
pub const TOUCH_ROW_PITCH_PX: f64 = 48.0;
const ROW_WIDTH_PX: f64 = 142.0;
/// The distance from the selection.
const OFFSET_PX: f64 = 14.0;
/// The minimum distance from the edge of the stage.
const EDGE_PX: f64 = 6.0;
const LIST_WIDTH_PX: f64 = 248.0;
/// The border and padding of the list, above and below together.
const LIST_PADDING_PX: f64 = 10.0;
/// The costs are relative to that of a square pixel of another node.
const SELECTION_COST: f64 = 10.0;
/// The cost per pixel of a selected link that the menu covers.
const LINK_COST: f64 = 6.0;
/// The cost of shifting the menu by its own height.
const SHIFT_COST: f64 = 400.0;
/// The candidate offsets from the selection's centre, as fractions of the menu's height.
const SHIFTS: [f64; 9] = [0.0, -0.25, 0.25, -0.5, 0.5, -0.75, 0.75, -1.0, 1.0];

impl MenuLayout {
    /// Returns the cheapest layout, or `None` if the selection has no menu or is not on the stage.
    pub fn of(layout: &Layout, frame: &Frame, selection: Selection, rows: usize, pitch: f64) -> Option<MenuLayout> {
        let (target, h) = (selected_area(layout, frame, selection)?, rows as f64 * pitch);
        let links = drawn_links(frame, layout, None).into_iter().map(|drawn| (drawn.link.a, drawn.link.b));
        let is_selected =
            |&(a, b): &_| selection == Selection::Link(a, b) || selection.has_node(a) != selection.has_node(b);
        let lines = layout.link_segments(links.filter(is_selected));
        let nodes = layout.placements.iter().map(NodePlacement::area);
        let obstacles: Vec<Area> = nodes.chain(layout.panels.iter().map(|panel| panel.1)).collect();
        let outward = target.centre().x < layout.centre.x;
        let menus = iproduct!([outward, !outward], SHIFTS).map(|(is_on_the_left, shift)| {
            let x = if is_on_the_left { target.x - OFFSET_PX - ROW_WIDTH_PX } else { target.x + target.w + OFFSET_PX };
            let area = on_stage(layout, point(x, target.centre().y + (shift - 0.5) * h), ROW_WIDTH_PX, h);
            let cost = obstacles.iter().map(|obstacle| obstacle.overlap(&area)).sum::<f64>()
                + target.overlap(&area) * SELECTION_COST
                + lines.iter().map(|line| area.length_within(line)).sum::<f64>() * LINK_COST
                + shift.abs() * SHIFT_COST;
            (cost, MenuLayout { is_on_the_left, area, pitch })
        });
        menus.min_by(|one, other| one.0.total_cmp(&other.0)).map(|(_, menu)| menu)
    }

    /// Returns the area of a row's button, moved sideways if necessary to stay on the stage.
    pub fn button_area(&self, layout: &Layout, index: usize, width: f64) -> Area {
        let x = if self.is_on_the_left { self.area.x + self.area.w - width } else { self.area.x };
        on_stage(layout, point(x, self.area.y + index as f64 * self.pitch), width, self.pitch)
    }

    /// Returns the area for the list of `count` further actions. It is next to the rows and always on the stage; if that
    /// makes it too short, it scrolls.
    pub fn list_area(&self, layout: &Layout, count: usize) -> Area {
        let w = LIST_WIDTH_PX.min(layout.width - 2.0 * EDGE_PX);
        let h = (count as f64 * (self.pitch - 4.0) + LIST_PADDING_PX).min(layout.height - 2.0 * EDGE_PX);
        let y = self.area.y + self.area.h - (self.pitch + h) / 2.0;
        let (left, right) = (self.area.x - w - EDGE_PX, self.area.x + self.area.w + EDGE_PX);
        let [outer, inner] = if self.is_on_the_left { [left, right] } else { [right, left] };
        let [outer, inner] = [outer, inner].map(|x| on_stage(layout, point(x, y), w, h));
        if outer.overlap(&self.area) <= inner.overlap(&self.area) { outer } else { inner }
    }
}

/// Returns the area of this size that is on the stage and whose corner is closest to `at`.
fn on_stage(layout: &Layout, at: Point, w: f64, h: f64) -> Area {
    let clamp = |start: f64, length: f64, whole: f64| start.min(whole - EDGE_PX - length).max(EDGE_PX);
    Area { x: clamp(at.x, w, layout.width), y: clamp(at.y, h, layout.height), w, h }
}

fn selected_area(layout: &Layout, frame: &Frame, selection: Selection) -> Option<Area> {
    let spot = |at: Point| Area::around(at, 14.0, 14.0);
    match selection {
        Selection::Node(id) => layout.placement(id).map(NodePlacement::area),
        Selection::Link(a, b) => Some(spot(layout.scissors(a, b)?).union(&spot(layout.handle(a, b)?))),
        Selection::Group(group) => group
            .iter()
            .filter_map(|id| layout.placement(id))
            .map(NodePlacement::area)
            .reduce(|all, one| all.union(&one)),
        Selection::Zone(zone) => layout.regions.iter().find(|region| region.zone == zone).map(|region| region.label),
        Selection::Operation(_) => None,
        Selection::Message(number) => {
            let message = frame.in_flight.iter().find(|message| message.id == number)?;
            Some(spot(message_position(layout, frame, message)?.0))
        }
    }
}
