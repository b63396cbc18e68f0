//! Places the action menu next to the selection, where it covers the least.

use itertools::iproduct;
use worker_api::frame::Frame;

use super::geometry::{Area, Point, point};
use super::layout::{Layout, NodePlacement};
use crate::draw::message::message_position;
use crate::links::drawn_links;
use crate::selection::Selection;

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MenuLayout {
    pub area: Area,
    /// The area of the selection when the menu was placed.
    pub target: Area,
    /// The part of the stage that the menu and its list may use.
    bounds: Area,
}

pub const ROW_PITCH_PX: f64 = 30.0;
pub const TOUCH_ROW_PITCH_PX: f64 = 44.0;
/// The border and padding of a menu or list, on two opposite sides together.
pub const PADDING_PX: f64 = 10.0;
/// The distance from the selection.
const OFFSET_PX: f64 = 14.0;
/// The minimum distance from the edge of the stage, and between the menu and its list.
const GAP_PX: f64 = 6.0;
const COLUMN_WIDTH_PX: f64 = 248.0;
const MIN_LIST_WIDTH_PX: f64 = 160.0;
/// The costs are relative to that of a square pixel of another node.
const SELECTION_COST: f64 = 100.0;
/// The cost per pixel of a selected link that the menu covers.
const LINK_COST: f64 = 6.0;
/// The cost of shifting the menu by its own size.
const SHIFT_COST: f64 = 2_000.0;
/// The offsets along a side of the selection, as fractions of the menu's size. All keep it opposite the centre.
const SHIFTS: [f64; 5] = [0.0, -0.2, 0.2, -0.4, 0.4];

impl MenuLayout {
    /// Places a menu of this width and height. Returns `None` if the selection has no menu or is not on the stage.
    pub fn of(layout: &Layout, frame: &Frame, selection: Selection, (w, h): (f64, f64)) -> Option<MenuLayout> {
        let target = selected_area(layout, frame, selection)?;
        let bounds = bounds(layout);

        let links = drawn_links(frame, layout, None).into_iter().map(|drawn| (drawn.link.a, drawn.link.b));
        let is_selected =
            |&(a, b): &_| selection == Selection::Link(a, b) || selection.has_node(a) != selection.has_node(b);
        let lines = layout.link_segments(links.filter(is_selected));
        let nodes = layout.placements.iter().map(NodePlacement::area);
        let mut obstacles: Vec<Area> = nodes.chain(layout.panels.iter().map(|panel| panel.1)).collect();
        obstacles.extend(layout.sides.iter().filter_map(|side| side.label));
        obstacles.extend(layout.heal_button().map(|at| Area::around(at, 20.0, 20.0)));

        let outward = if target.centre().x < layout.width / 2.0 { -1.0 } else { 1.0 };
        let reach = point((target.w + w) / 2.0 + OFFSET_PX, (target.h + h) / 2.0 + OFFSET_PX);
        let beside =
            iproduct!([outward, -outward], SHIFTS).map(|(side, shift)| (point(side * reach.x, shift * h), shift));
        let stacked = iproduct!([1.0, -1.0], SHIFTS).map(|(side, shift)| (point(shift * w, side * reach.y), shift));

        let menus = beside.chain(stacked).map(|(offset, shift)| {
            let area = fit_into(bounds, Area::around(target.centre(), w / 2.0, h / 2.0).moved(offset));
            let cost = obstacles.iter().map(|obstacle| obstacle.overlap(&area)).sum::<f64>()
                + target.grown(GAP_PX).overlap(&area) * SELECTION_COST
                + lines.iter().map(|line| area.length_within(line)).sum::<f64>() * LINK_COST
                + shift.abs() * SHIFT_COST;
            (cost, MenuLayout { area, target, bounds })
        });
        menus.min_by(|one, other| one.0.total_cmp(&other.0)).map(|(_, menu)| menu)
    }

    /// Whether the stage still has the size for which the menu was placed.
    pub fn fits(&self, layout: &Layout) -> bool {
        self.bounds == bounds(layout)
    }

    /// Returns the area for a list of `count` further actions, clear of the menu and of `target`. A long list gets
    /// several columns, and scrolls only if they do not fit. On a stage without free space it takes the menu's place.
    pub fn list_area(&self, target: Area, count: usize, pitch: f64) -> Area {
        let count = count.max(1) as f64;
        let spaces = spaces_around(self.bounds, self.area).into_iter().flat_map(|space| spaces_around(space, target));
        let usable = spaces.filter(|space| space.w >= MIN_LIST_WIDTH_PX && space.h >= pitch + PADDING_PX);

        let lists = usable.map(|space| {
            let max_rows = ((space.h - PADDING_PX) / pitch).floor();
            let max_columns = (space.w / COLUMN_WIDTH_PX).floor().clamp(1.0, 3.0);
            let columns = (count / max_rows).ceil().min(max_columns);
            let height = (count / columns).ceil() * pitch + PADDING_PX;
            let area = fit_into(space, Area::around(self.area.centre(), columns * COLUMN_WIDTH_PX / 2.0, height / 2.0));

            let hidden_entries = (count - max_rows * columns).max(0.0);
            (hidden_entries * self.bounds.w + area.centre().distance(self.area.centre()), area)
        });
        lists.min_by(|one, other| one.0.total_cmp(&other.0)).map_or(self.area, |(_, area)| area)
    }
}

fn bounds(layout: &Layout) -> Area {
    Area { x: 0.0, y: 0.0, w: layout.width, h: layout.height }.grown(-GAP_PX)
}

/// Moves `area` as little as possible into `space`, and shrinks it if it is larger.
fn fit_into(space: Area, area: Area) -> Area {
    let w = area.w.min(space.w);
    let h = area.h.min(space.h);
    Area { x: area.x.min(space.x + space.w - w).max(space.x), y: area.y.min(space.y + space.h - h).max(space.y), w, h }
}

/// Returns the parts of `space` to the left, to the right, above and below `taken`. A missing part has a negative size.
fn spaces_around(space: Area, taken: Area) -> [Area; 4] {
    let taken = taken.grown(GAP_PX);
    let right = space.x.max(taken.x + taken.w);
    let below = space.y.max(taken.y + taken.h);
    [
        Area { w: space.w.min(taken.x - space.x), ..space },
        Area { x: right, w: space.x + space.w - right, ..space },
        Area { h: space.h.min(taken.y - space.y), ..space },
        Area { y: below, h: space.y + space.h - below, ..space },
    ]
}

/// Returns the area that the selection's menu stands beside.
pub fn selected_area(layout: &Layout, frame: &Frame, selection: Selection) -> Option<Area> {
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
