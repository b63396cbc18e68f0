//! Fits a roster to the stage: chooses the size of the cards, and scales and stretches their arrangement.

use describe::{NodeId, NodeKind};
use itertools::Itertools;
use litemap::LiteMap;
use worker_api::frame::{Frame, NodeFrame};

use super::arrangement::Arrangement;
use super::block::{Block, Item, MAX_SCALE};
use super::card::{COMPACT, Card, FULL, LOW, Metrics, Sections};
use super::geometry::{Area, Point, point};
use super::panels::SLIM_HEIGHT_PX;
use super::partition::{Partition, SideArea, Wall};
pub use super::pattern::Pattern;
use super::pattern::Style;
use super::roster::Panel;
pub use super::roster::Roster;
use super::routing::RouteCache;
use super::sketch::{Sketch, SketchedWall};
use super::tiles::{self, HEADER_PX, zone_label_width};

/// The kind of display.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Screen {
    #[default]
    Desktop,
    /// The desktop layout, computed for a smaller stage and then magnified.
    LargeDesktop,
    Phone,
    /// Laid out at a fixed width and then magnified.
    Projector,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Layout {
    pub width: f64,
    pub height: f64,
    pub screen: Screen,
    /// Whether the stage is narrow, as on a phone.
    pub is_compact: bool,
    /// The factor for all lengths and font sizes.
    pub scale: f64,
    pub centre: Point,
    pub pattern: Pattern,
    /// The visible nodes, in the order of their ids.
    pub placements: Vec<NodePlacement>,
    /// The area that walls divide and links may use.
    pub field: Area,
    pub sides: Vec<SideArea>,
    /// The straight walls, and then four around each lone node.
    pub walls: Vec<Wall>,
    /// The straight walls, in the form in which a sketch keeps them in place.
    pub straight_walls: Vec<SketchedWall>,
    /// A zone has one region on each side on which it has nodes.
    pub regions: Vec<Region>,
    pub rtt_labels: Vec<RttLabel>,
    pub panels: Vec<(Panel, Area)>,
    pub can_close_registry: bool,
    /// The area of the membership matrix, without its headings.
    pub matrix: Option<Area>,
    pub routes: RouteCache,
}

#[derive(Clone, Debug, PartialEq)]
pub struct NodePlacement {
    pub id: NodeId,
    pub kind: NodeKind,
    /// The index of its side in the frame's status.
    pub side: Option<usize>,
    /// Whether it has a wall around it.
    pub is_enclosed: bool,
    pub at: Point,
    /// Half the width and height.
    pub half_size: Point,
    /// Without one, the node is a dot.
    pub card: Option<Card>,
}

impl NodePlacement {
    pub fn area(&self) -> Area {
        Area::around(self.at, self.half_size.x, self.half_size.y)
    }

    /// Whether it is an instance that is drawn as one row.
    pub fn is_row(&self) -> bool {
        self.card.is_some_and(|card| card.is_row())
    }

    pub fn sections(&self, node: &NodeFrame) -> Option<Sections> {
        Some(self.card?.sections(self.area()).fitted_to(node.view.data.len()))
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Region {
    pub zone: u8,
    pub area: Area,
    pub label: Area,
}

impl Region {
    pub(super) fn new(roster: &Roster, zone: u8, area: Area, scale: f64) -> Region {
        let inset = 7.0 * scale;
        let w = zone_label_width(roster.zone_name_lengths[usize::from(zone)]) * scale;
        Region { zone, area, label: Area { x: area.x + inset, y: area.y + inset, w, h: (HEADER_PX - 9.0) * scale } }
    }
}

/// The place for the round-trip time between two neighbouring zones.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RttLabel {
    pub zones: (u8, u8),
    pub area: Area,
}

const COMPACT_WIDTH_PX: f64 = 560.0;
/// At this width, the text of a card is 24 pixels high on a screen of 1,920.
const PROJECTOR_WIDTH_PX: f64 = 960.0;
/// The sizes of card in order of preference, each with the smallest scale at which it is used.
const CARD_SIZES: [(Option<&Metrics>, f64); 4] =
    [(Some(&FULL), 0.85), (Some(&LOW), 1.0), (Some(&COMPACT), 0.68), (None, 0.0)];
/// The rows of instances tell more than dots even when their text is small.
const SERVICE_CARD_SIZES: [(Option<&Metrics>, f64); 6] = [
    (Some(&FULL), 0.85),
    (Some(&LOW), 0.9),
    (Some(&COMPACT), 0.68),
    (Some(&LOW), 0.6),
    (Some(&COMPACT), 0.6),
    (None, 0.0),
];
/// The diagram gives way before the text on cards gets smaller than this.
const MIN_FONT_PX: f64 = 9.5;
const MIN_COMPACT_FONT_PX: f64 = 8.0;
/// Spare space lengthens the links by at most this factor.
const MAX_STRETCH: f64 = 1.6;
/// From this many members on, the membership matrix is shown.
const MATRIX_MEMBERS: u16 = 13;
/// The space above the cards, for crowns.
const TOP_MARGIN_PX: f64 = 18.0;
const BOTTOM_MARGIN_PX: f64 = SLIM_HEIGHT_PX + 3.0;
const SIDE_MARGIN_PX: f64 = 24.0;
const COMPACT_SIDE_MARGIN_PX: f64 = 10.0;
/// The share of each side margin that walls and links may use.
const FIELD_MARGIN_SHARE: f64 = 0.7;
/// How far walls and links may go above and below the cards.
const FIELD_OVERHANG_PX: f64 = TOP_MARGIN_PX - 2.0;

/// Beside the cards, the matrix is square if that takes a share of the width between these two.
const MIN_MATRIX_SHARE: f64 = 0.3;
const MAX_MATRIX_SHARE: f64 = 0.46;
const MATRIX_ROW_HEADINGS_PX: f64 = 40.0;
const MATRIX_COLUMN_HEADINGS_PX: f64 = 36.0;
const MATRIX_LEGEND_PX: f64 = 38.0;
const MATRIX_RIGHT_MARGIN_PX: f64 = 10.0;

const RTT_LABEL_HALF_WIDTH_PX: f64 = 44.0;
const RTT_LABEL_HALF_HEIGHT_PX: f64 = 9.0;
/// A narrower gap between two zones gets no label.
const MIN_RTT_GAP_PX: f64 = 40.0;

const MIN_STROKE_SCALE: f64 = 0.8;
const COMPACT_STROKE_FACTOR: f64 = 0.85;
const MIN_PROJECTOR_MAGNIFICATION: f64 = 0.5;

impl Layout {
    /// `width` and `height` are the stage's size before [`magnification`].
    pub fn for_roster(screen: Screen, roster: &Roster, width: f64, height: f64) -> Layout {
        Layout::sketched(screen, roster, (width, height), &Sketch::default())
    }

    /// Like [`Layout::for_roster`], with the nodes and walls that the user has placed.
    pub fn sketched(screen: Screen, roster: &Roster, (width, height): (f64, f64), sketch: &Sketch) -> Layout {
        let can_close_registry = roster.can_close_registry;
        let closed = (can_close_registry && !sketch.opens_registry).then(|| roster.without_servers());
        let roster = closed.as_ref().unwrap_or(roster);

        let empty = Layout {
            width,
            height,
            screen,
            can_close_registry,
            is_compact: width < COMPACT_WIDTH_PX,
            ..Layout::default()
        };
        let (mut lock_places, top) = empty.lock_rows(roster.planned_locks);
        let mut panels = roster.panels.clone();

        let beside_panels = empty.beside_service_panels(roster).or_else(|| empty.beside_diagram(roster));
        if beside_panels.is_some() {
            lock_places.clear();
            panels.retain(|panel| *panel != Panel::Lock(0) || !roster.is_lock_in_diagram);
        }
        let (mut layout, free) = beside_panels.unwrap_or_else(|| empty.with_homes(roster, point(0.0, top)));
        layout.move_nodes(&sketch.homes);
        let mut layout = Partition::apply(layout, roster, free, &sketch.walls);

        layout.rtt_labels =
            layout.regions.iter().tuple_combinations().filter_map(|pair| layout.rtt_label(pair)).collect();
        layout.place_panels(&panels, &lock_places);
        layout.drop_covered_labels();
        layout
    }

    /// Places the homes right of and below `corner`, and returns the area for cards too.
    fn with_homes(&self, roster: &Roster, corner: Point) -> (Layout, Area) {
        let mut layout = self.clone();
        let margin = if self.is_compact { COMPACT_SIDE_MARGIN_PX } else { SIDE_MARGIN_PX };
        let (x, y) = (corner.x + margin, corner.y + TOP_MARGIN_PX);
        let mut free = Area { x, y, w: self.width - x - margin, h: self.height - y - BOTTOM_MARGIN_PX };
        if roster.members >= MATRIX_MEMBERS {
            layout.place_matrix(&mut free);
        }

        let border = point(margin * FIELD_MARGIN_SHARE, FIELD_OVERHANG_PX);
        layout.field = Area::around(free.centre(), free.w / 2.0 + border.x, free.h / 2.0 + border.y);
        layout.place_homes(roster, free);
        (layout, free)
    }

    fn beside_service_panels(&self, roster: &Roster) -> Option<(Layout, Area)> {
        let (panels, corner) = self.service_panel_places(roster.service_panels.as_ref()?);
        let (layout, free) = self.with_homes(roster, corner);
        Some((Layout { panels, ..layout }, free))
    }

    /// Gives the diagram the largest place that leaves the cards readable. Returns `None` if there is none.
    fn beside_diagram(&self, roster: &Roster) -> Option<(Layout, Area)> {
        let places = self.diagram_places().filter(|_| roster.has_diagram && roster.members < MATRIX_MEMBERS);
        let mut layouts = places.map(|(area, corner)| {
            let (layout, free) = self.with_homes(roster, corner);
            (Layout { panels: vec![(Panel::Diagram, area)], ..layout }, free)
        });

        let min_font_px = if self.is_compact { MIN_COMPACT_FONT_PX } else { MIN_FONT_PX };
        layouts.find(|(layout, _)| {
            let card = layout.placements.iter().find_map(|placement| placement.card);
            card.is_some_and(|card| card.metrics.font * layout.scale >= min_font_px)
        })
    }

    /// Uses the largest size of card that fits into `free`.
    fn place_homes(&mut self, roster: &Roster, free: Area) {
        let space = point(free.w.max(1.0), free.h.max(1.0));
        let sizes: &[_] = if roster.service_panels.is_some() { &SERVICE_CARD_SIZES } else { &CARD_SIZES };
        for &(metrics, min_scale) in sizes {
            let style = Style { roster, metrics };
            let block = tiles::arrange(&style, space);
            if block.scale_in(space) >= min_scale {
                (self.pattern, self.centre) = (style.pattern(), free.centre());
                return self.place_cluster(roster, &block, space);
            }
        }
    }

    /// Puts nodes at fractions of the stage. A node cannot leave its zone.
    pub(super) fn move_nodes(&mut self, places: &LiteMap<NodeId, Point>) {
        for (id, place) in places.iter() {
            let to = self.to_pixels(*place);
            let Some(node) = self.placements.iter_mut().find(|node| node.id == *id) else { continue };
            let zone = self.regions.iter().map(|region| region.area).find(|area| area.distance(node.at) == 0.0);
            let half = node.half_size;
            node.at = zone.map_or(to, |area| {
                Area::around(area.centre(), area.w / 2.0 - half.x, area.h / 2.0 - half.y).nearest(to)
            });
        }
    }

    /// Converts fractions of the stage to unzoomed pixels.
    pub fn to_pixels(&self, at: Point) -> Point {
        point(at.x * self.width, at.y * self.height)
    }

    pub fn to_fraction(&self, at: Point) -> Point {
        point(at.x / self.width, at.y / self.height)
    }

    /// Puts the matrix at the right or the bottom of `free`, and takes that space from it.
    fn place_matrix(&mut self, free: &mut Area) {
        let room = if free.w >= free.h {
            let square_width = free.h - MATRIX_COLUMN_HEADINGS_PX - MATRIX_LEGEND_PX + MATRIX_ROW_HEADINGS_PX;
            let w = square_width.min(free.w * MAX_MATRIX_SHARE).max(free.w * MIN_MATRIX_SHARE);
            free.w -= w;
            Area { x: free.x + free.w, w, ..*free }
        } else {
            free.h /= 2.0;
            Area { y: free.y + free.h, ..*free }
        };

        let inner = Area {
            x: room.x + MATRIX_ROW_HEADINGS_PX,
            y: room.y + MATRIX_COLUMN_HEADINGS_PX,
            w: room.w - MATRIX_ROW_HEADINGS_PX - MATRIX_RIGHT_MARGIN_PX,
            h: room.h - MATRIX_COLUMN_HEADINGS_PX - MATRIX_LEGEND_PX,
        };
        let height = inner.h.min(inner.w).max(1.0);
        self.matrix = Some(Area::around(inner.centre(), inner.w / 2.0, height / 2.0));
    }

    fn place_cluster(&mut self, roster: &Roster, block: &Block, space: Point) {
        let scale = block.scale_in(space).min(MAX_SCALE);
        let stretch = |space: f64, size: f64| (space / size.max(1.0)).min(scale * MAX_STRETCH);
        let stretch = point(stretch(space.x, block.size.x), stretch(space.y, block.size.y));
        self.scale = scale;
        for &(item, Area { x, y, w, h }) in &block.items {
            let area =
                Area { x: x * stretch.x, y: y * stretch.y, w: w * stretch.x, h: h * stretch.y }.moved(self.centre);
            match item {
                Item::Node(id, card) => {
                    let Some(node) = roster.nodes.iter().find(|node| node.id == id) else { continue };
                    let half_size = point(w * scale / 2.0, h * scale / 2.0);
                    let at = area.centre();
                    self.placements.push(NodePlacement {
                        id,
                        kind: node.kind,
                        side: node.side,
                        is_enclosed: false,
                        at,
                        half_size,
                        card,
                    });
                }
                Item::Zone(zone) => self.regions.push(Region::new(roster, zone, area, scale)),
            }
        }
        self.placements.sort_by_key(|placement| placement.id);
    }

    /// Returns a label in the gap between two regions, if they face each other with nothing in between.
    fn rtt_label(&self, (one, other): (&Region, &Region)) -> Option<RttLabel> {
        let (a, b) = (one.area, other.area);
        let (from, to) =
            (point(a.x.max(b.x), a.y.max(b.y)), point((a.x + a.w).min(b.x + b.w), (a.y + a.h).min(b.y + b.h)));
        let gap = Area::around(from.plus(from.to(to), 0.5), (to.x - from.x).abs() / 2.0, (to.y - from.y).abs() / 2.0);

        let are_facing = (from.x < to.x) != (from.y < to.y);
        let mut others =
            self.regions.iter().map(|region| region.area).chain(self.placements.iter().map(NodePlacement::area));
        let is_clear = others.all(|area| area.overlap(&gap) < 1.0)
            && self.walls.iter().all(|wall| gap.length_within(&wall.line) == 0.0);

        let max_half_width = RTT_LABEL_HALF_WIDTH_PX * self.scale;
        let half_width = if from.x < to.x { max_half_width } else { (gap.w / 2.0).min(max_half_width) };
        let area = Area::around(gap.centre(), half_width, RTT_LABEL_HALF_HEIGHT_PX * self.scale);
        let has_space = gap.w >= MIN_RTT_GAP_PX * self.scale && gap.h >= area.h;
        (are_facing && is_clear && has_space).then_some(RttLabel { zones: (one.zone, other.zone), area })
    }

    /// Applies the drag in progress, the zoom and the pan. The panels and the matrix stay where they are.
    pub fn arranged(mut self, arrangement: &Arrangement) -> Layout {
        if arrangement.is_default() {
            return self;
        }
        self.routes = RouteCache::default();
        let zoom = arrangement.zoom();
        let dragged = arrangement.dragged.map(|(id, at)| (id, self.to_pixels(at)));
        for placement in &mut self.placements {
            if let Some((_, at)) = dragged.filter(|(id, _)| *id == placement.id) {
                placement.at = at;
            }
            placement.at = arrangement.to_screen(placement.at);
            placement.half_size = Point::default().plus(placement.half_size, zoom);
        }
        let regions = self.regions.iter_mut().flat_map(|region| [&mut region.area, &mut region.label]);
        let labels = self.rtt_labels.iter_mut().map(|label| &mut label.area);
        let side_labels = self.sides.iter_mut().filter_map(|side| side.label.as_mut());
        for area in regions.chain(labels).chain(side_labels).chain([&mut self.field]) {
            *area = Area::around(arrangement.to_screen(area.centre()), area.w * zoom / 2.0, area.h * zoom / 2.0);
        }
        for wall in &mut self.walls {
            *wall = Wall { line: wall.line.map(|at| arrangement.to_screen(at)), radius: wall.radius * zoom };
        }
        for corner in self.sides.iter_mut().flat_map(|side| &mut side.outline.corners) {
            *corner = arrangement.to_screen(*corner);
        }
        self.scale *= zoom;
        self.centre = arrangement.to_screen(self.centre);
        self
    }

    /// Returns the factor for lines and messages. Its minimum keeps them visible.
    pub fn stroke_scale(&self) -> f64 {
        self.scale.max(MIN_STROKE_SCALE) * if self.is_compact { COMPACT_STROKE_FACTOR } else { 1.0 }
    }

    /// Returns `None` for a hidden node.
    pub fn placement(&self, id: NodeId) -> Option<&NodePlacement> {
        let index = self.placements.binary_search_by_key(&id, |placement| placement.id).ok()?;
        Some(&self.placements[index])
    }

    /// Pairs each visible node of `frame` with its placement.
    pub fn nodes<'a>(&'a self, frame: &'a Frame) -> impl Iterator<Item = (&'a NodeFrame, &'a NodePlacement)> {
        self.placements.iter().filter_map(|placement| Some((frame.nodes.get(usize::from(placement.id.0))?, placement)))
    }
}

/// Returns the factor by which a stage of this width is drawn larger than it is laid out.
pub fn magnification(screen: Screen, width: f64) -> f64 {
    match screen {
        Screen::Projector => (width / PROJECTOR_WIDTH_PX).max(MIN_PROJECTOR_MAGNIFICATION),
        // Must match the zoom in `static/styles/layout.css`.
        Screen::LargeDesktop => 1.2,
        Screen::Desktop | Screen::Phone => 1.0,
    }
}

#[cfg(test)]
pub mod tests {
    use itertools::iproduct;
    use worker_api::status::Side;

    use super::*;
    use crate::placement::geometry::Segment;

    const SIZES: [(f64, f64); 5] = [(1_440.0, 660.0), (1_020.0, 580.0), (390.0, 470.0), (700.0, 380.0), (390.0, 320.0)];

    pub fn layout_of(frame: &Frame) -> Layout {
        Layout::for_roster(Screen::Desktop, &Roster::of(frame), 1_440.0, 660.0)
    }

    /// Five servers with logs, and a client of the first.
    pub fn five_servers() -> Frame {
        let mut frame = Frame::cluster(5, 1);
        frame.nodes[..5].iter_mut().for_each(|node| node.view.log = Some(Default::default()));
        frame.nodes[5].view.endpoint = Some(NodeId(0));
        frame
    }

    /// Puts the nodes in `minority` on one side, and the others on a second.
    pub fn partitioned(mut frame: Frame, minority: &[u16]) -> Frame {
        let (one, other) = frame.nodes.iter().map(|node| node.id).partition(|id| minority.contains(&id.0));
        let side = |members| Side { members, can_serve: false, label: "cut off".into() };
        frame.status.sides = vec![side(one), side(other)];
        frame
    }

    #[test]
    fn nodes_are_on_the_stage_and_do_not_overlap() {
        for ((width, height), servers, clients) in iproduct!(SIZES, [1, 2, 3, 4, 5, 7, 9, 13, 60], [0, 1, 3, 8, 22]) {
            let whole = Frame::cluster(servers, clients);
            for frame in [partitioned(whole.clone(), &[0, servers]), whole] {
                let layout = Layout::for_roster(Screen::Desktop, &Roster::of(&frame), width, height);
                let case = format!("{servers}+{clients} on {} sides at {width}x{height}", layout.sides.len());
                let areas = || layout.placements.iter().map(NodePlacement::area);
                assert_eq!(areas().count(), frame.nodes.len(), "{case}");
                let stage = Area { x: 0.0, y: 0.0, w: width, h: height };
                assert!(areas().all(|area| stage.contains(&area)), "{case}");
                assert!(areas().tuple_combinations().all(|(one, other)| one.gap(&other) > 0.0), "{case}");
            }
        }
    }

    #[test]
    fn a_wall_separates_the_sides_of_a_partition() {
        let layout = layout_of(&partitioned(Frame::cluster(5, 2), &[1, 3, 5]));
        let [wall] = layout.walls[..] else { panic!("{:?}", layout.walls) };
        for (one, other) in layout.placements.iter().tuple_combinations() {
            let is_minority = |placement: &NodePlacement| [1, 3, 5].contains(&placement.id.0);
            let is_divided = wall.line.crossing(&Segment { a: one.at, b: other.at }).is_some();
            assert_eq!(is_divided, is_minority(one) != is_minority(other), "{:?} and {:?}", one.id, other.id);
        }
    }

    #[test]
    fn a_client_keeps_its_place_whichever_server_it_uses() {
        let mut frame = five_servers();
        let homes = layout_of(&frame);
        for server in 0..5 {
            frame.nodes[5].view.endpoint = Some(NodeId(server));
            assert_eq!(layout_of(&frame), homes);
        }
    }

    #[test]
    fn isolating_a_node_moves_nothing() {
        let areas = |frame: &Frame| layout_of(frame).placements.iter().map(NodePlacement::area).collect_vec();
        for id in 0..6 {
            assert_eq!(areas(&partitioned(five_servers(), &[id])), areas(&five_servers()));
        }
    }

    #[test]
    fn a_moved_node_keeps_its_new_position_and_its_size() {
        let mut arrangement = Arrangement::default();
        arrangement.move_node(NodeId(1), point(200.0, 500.0), (1_440.0, 660.0));
        let plain = layout_of(&Frame::cluster(5, 1));
        let layout = plain.clone().arranged(&arrangement);
        assert!(layout.placements[1].at.distance(point(200.0, 500.0)) < 1e-9);
        assert_eq!(layout.placements[1].half_size, plain.placements[1].half_size);
        assert_eq!(layout.placements[0], plain.placements[0]);
        assert_eq!(layout.node_at(point(200.0, 500.0)), Some(NodeId(1)));
    }

    #[test]
    fn zoom_scales_sizes_and_distances() {
        let mut arrangement = Arrangement::default();
        let plain = layout_of(&Frame::cluster(5, 1));
        arrangement.zoom_by(2.0, plain.placements[0].at);
        let layout = plain.clone().arranged(&arrangement);
        assert!(layout.placements[0].at.distance(plain.placements[0].at) < 1e-9);
        assert_eq!(layout.scale, plain.scale * 2.0);
        let apart = |layout: &Layout| layout.placements[0].at.distance(layout.placements[1].at);
        assert!((apart(&layout) - 2.0 * apart(&plain)).abs() < 1e-9);
    }
}
