//! Computes node positions from the node kinds and the stage's size. It is a pure function, so the canvas, the buttons
//! over it and the tests all agree.

use describe::board::SectionBody;
use describe::{NodeId, NodeKind};
use worker_api::frame::{Frame, Health, NodeFrame};

use super::arrangement::Arrangement;
use super::clients;
use super::geometry::{Area, Point, point};
use super::pattern::{BOTTOM_FRACTION, LayoutPattern, TOP_FRACTION};
use super::routing::RouteCache;
use super::zones::{Region, RttLabel};

/// The kind of display.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Screen {
    #[default]
    Desktop,
    /// The desktop layout, computed for a smaller stage and then magnified.
    LargeDesktop,
    Phone,
    /// Larger glyphs, thicker strokes and shorter labels.
    Projector,
}

/// The parts of a frame that determine its layout.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Roster {
    /// The visible nodes, ascending.
    ids: Vec<NodeId>,
    kinds: Vec<NodeKind>,
    /// The size of the membership matrix.
    pub(super) members: u16,
    /// The index of each visible node's zone.
    pub(super) zones: Vec<Option<usize>>,
    pub(super) zone_name_lengths: Vec<usize>,
    has_board: bool,
    has_threads: bool,
}

impl Roster {
    /// Hides the nodes that take no part in the run, unless they are down or paused.
    pub fn of(frame: &Frame) -> Roster {
        let members = frame.membership.members;
        let is_visible = |node: &&NodeFrame| !node.view.is_idle || node.health != Health::Up || node.id.0 < members;
        let (ids, kinds): (Vec<NodeId>, _) =
            frame.nodes.iter().filter(is_visible).map(|node| (node.id, node.kind)).unzip();
        let has_threads = frame.board.iter().any(|section| matches!(section.body, SectionBody::Programs(_)));
        let zones = ids.iter().map(|id| frame.zones.iter().position(|zone| zone.members.contains(id))).collect();
        let zone_name_lengths = frame.zones.iter().map(|zone| zone.name.len()).collect();
        Roster { ids, kinds, members, zones, zone_name_lengths, has_threads, has_board: !frame.board.is_empty() }
    }

    /// A roster in which all nodes are visible and the first `members` have a membership matrix.
    pub fn of_kinds(kinds: &[NodeKind], members: u16) -> Roster {
        Roster {
            ids: (0..).map(NodeId).take(kinds.len()).collect(),
            kinds: kinds.to_vec(),
            members,
            ..Roster::default()
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Layout {
    pub width: f64,
    pub height: f64,
    pub screen: Screen,
    /// Set on a narrow stage (a phone, or next to the drawer): smaller glyphs and shorter labels.
    pub is_compact: bool,
    /// A server's radius in pixels. Stroke widths are proportional to it.
    pub radius: f64,
    pub centre: Point,
    pub pattern: LayoutPattern,
    /// The visible nodes, in the order of their ids.
    pub placements: Vec<NodePlacement>,
    ids: Vec<NodeId>,
    /// Whether the board's button can appear at the top right.
    pub has_board: bool,
    pub routes: RouteCache,
    /// The area of the membership matrix, if there is one.
    pub matrix: Option<Area>,
    /// One for each zone of the frame.
    pub regions: Vec<Region>,
    pub rtt_labels: Vec<RttLabel>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct NodePlacement {
    pub at: Point,
    pub kind: NodeKind,
    /// Half the width and height of the glyph.
    pub half_size: Point,
    /// The unit vector towards the node's label; in a ring, away from the centre.
    pub outward: Point,
    /// The preferred side for the action menu.
    pub menu_side: Side,
    /// The area for a client's operations.
    pub bubbles: Area,
}

impl NodePlacement {
    pub fn glyph(&self) -> Area {
        Area::around(self.at, self.half_size.x, self.half_size.y)
    }

    /// Returns the approximate area of the name inside the glyph.
    pub fn name_area(&self) -> Area {
        Area::around(self.at, self.half_size.x * 0.7, self.half_size.y * 0.5)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    Left,
    Right,
}

const COMPACT_WIDTH_PX: f64 = 560.0;
/// A projector's stage is laid out at this width and then magnified.
const PROJECTOR_WIDTH_PX: f64 = 660.0;
/// From this many servers on, idle links are faint and labels are shorter.
const MANY_SERVERS: usize = 7;
/// From this many servers on, nodes are dots and only cut or highlighted links are drawn.
pub(super) const LARGE_CLUSTER_SERVERS: usize = 13;
pub(super) const DOT_RADIUS_PX: f64 = 11.0;
/// The maximum ratio of the ring's width to its height, on a phone in landscape.
const MAX_RING_ASPECT: f64 = 1.5;
/// Below this radius there is no space for a line of text between nodes in a column.
const DENSE_RADIUS_PX: f64 = 24.0;

/// Margins that keep nodes clear of the clock, the toolbar and the left edge on a compact desktop stage.
const COMPACT_TOP_PX: f64 = 132.0;
const COMPACT_BOTTOM_PX: f64 = 112.0;
const COMPACT_LEFT_PX: f64 = 62.0;
/// A desktop stage is narrower than this next to the board.
const TIGHT_WIDTH_PX: f64 = 800.0;
/// Compresses the column layout on a tight stage and a projector, to leave space for the lock queues.
const TIGHT_COLUMNS_SCALE: f64 = 0.84;

impl Layout {
    /// Lays out nodes that are all visible.
    pub fn new(screen: Screen, kinds: &[NodeKind], width: f64, height: f64) -> Layout {
        Layout::for_roster(screen, &Roster::of_kinds(kinds, 0), width, height)
    }

    /// `width` and `height` are the stage's size before [`magnification`].
    pub fn for_roster(screen: Screen, roster: &Roster, width: f64, height: f64) -> Layout {
        let mut layout = Layout::by_pattern(screen, roster, width, height);
        if usize::from(roster.members) >= LARGE_CLUSTER_SERVERS && layout.pattern != LayoutPattern::Service {
            layout.place_membership(roster.members.into());
        }
        if !roster.zone_name_lengths.is_empty() {
            layout.place_zones(roster);
        }
        layout
    }

    fn by_pattern(screen: Screen, roster: &Roster, width: f64, height: f64) -> Layout {
        let Roster { ids, kinds, has_board, .. } = roster;
        let screen = if screen == Screen::LargeDesktop { Screen::Desktop } else { screen };
        let projected = screen == Screen::Projector;
        let is_compact = width < COMPACT_WIDTH_PX && !projected;
        let ring: Vec<usize> = (0..kinds.len()).filter(|&i| kinds[i] != NodeKind::Client).collect();
        let count = ring.len().max(1) as f64;
        let has_many_clients = kinds.len() - ring.len() > clients::MAX_FREE_CLIENTS;
        let (rx, ry) = if projected {
            (width * 0.244, height * 0.308)
        } else if is_compact {
            // Leave space at the edges for columns of clients.
            let edge = if has_many_clients { 95.0 } else { 73.0 };
            let (across, down) =
                (width / 2.0 - edge, height / 2.0 - if screen == Screen::Desktop { 137.0 } else { 84.0 });
            let ry = across.min(down).max(40.0);
            (if screen == Screen::Desktop { across.max(40.0) } else { across.clamp(ry, ry * MAX_RING_ASPECT) }, ry)
        } else {
            ((width * 0.24).max((width / 2.0 - 165.0).min(250.0)), (height * 0.316).max(60.0))
        };
        let chord = std::f64::consts::TAU * rx.min(ry) / count.max(3.0);
        let largest = if projected {
            (26.0 * (width / 660.0).min(height / 390.0)).clamp(14.0, 34.0)
        } else if is_compact {
            24.0
        } else {
            (34.0 * (width / 860.0).min(height / 620.0)).clamp(20.0, 50.0)
        };
        let radius =
            (chord * 0.3).min(if ring.len() < LARGE_CLUSTER_SERVERS { largest } else { DOT_RADIUS_PX }).max(5.0);
        let angles: Vec<f64> = (0..ring.len()).map(|i| ring_angle(i, ring.len())).collect();
        let low = angles.iter().map(|a| a.sin()).fold(-1.0, f64::max);
        // A ring with an odd number of nodes extends further up than down. Shift it down to look centred.
        let sink = if ring.len() > 1 { ry * (1.0 - low) / 4.0 } else { 0.0 };
        let middle = height / 2.0
            + match screen {
                Screen::Phone if is_compact => 6.0,
                // The legend and toolbar take more space than the clock.
                Screen::Desktop if is_compact => -10.0,
                // On a short stage, leave space for the banner.
                Screen::Desktop => ((620.0 - height) * 0.06).clamp(0.0, 10.0) - 4.0,
                _ => -4.0,
            };
        let (centre_y, ry) = if screen == Screen::Desktop && !is_compact && width < TIGHT_WIDTH_PX && height >= 450.0 {
            // The banner, legend and toolbar span the whole width, so the ring must fit between them.
            let (top, bottom) = (70.0 + radius, height - 104.0 - radius);
            let ry = ry.min((bottom - top) / (1.0 + low.max(0.0)));
            ((middle + sink).min(bottom - ry * low.max(0.0)).max(top + ry), ry)
        } else {
            (middle + sink, ry)
        };
        // One or two machines move up, because their threads are drawn below them.
        let centre_y = if roster.has_threads && ring.len() <= 2 { height * 0.27 } else { centre_y };
        let centre = point(width / 2.0, centre_y);
        let pattern = LayoutPattern::of(kinds);
        let mut layout = Layout {
            width,
            height,
            screen,
            is_compact,
            radius,
            centre,
            pattern,
            ids: ids.clone(),
            has_board: *has_board,
            ..Layout::default()
        };
        if pattern == LayoutPattern::Service {
            layout.place_service(kinds);
            return layout;
        }
        if pattern != LayoutPattern::Ring {
            layout.radius = (pattern.pitch(kinds, width, height, is_compact) * 0.42).min(largest).max(8.0);
            layout.place_by_pattern(kinds);
            return layout;
        }
        let mut reserved = Vec::new();
        let mut placed: Vec<Option<NodePlacement>> = vec![None; kinds.len()];
        for (&index, &angle) in ring.iter().zip(&angles) {
            let outward = if ring.len() == 1 { point(0.0, -1.0) } else { point(angle.cos(), angle.sin()) };
            let at = if ring.len() == 1 { centre } else { point(centre.x + rx * outward.x, centre.y + ry * outward.y) };
            let placement = layout.node_placement(kinds[index], at, outward);
            reserved.extend(layout.reserved_areas(&placement));
            placed[index] = Some(placement);
        }
        let nodes: Vec<Area> = placed.iter().flatten().map(NodePlacement::glyph).collect();
        let clients = kinds.len() - ring.len();
        let placements: Vec<NodePlacement> = if has_many_clients {
            clients::place_in_columns(&layout, clients, &nodes)
        } else {
            (0..clients).map(|turn| clients::place_freely(&layout, turn, &nodes, &reserved)).collect()
        };
        for (slot, placement) in placed.iter_mut().filter(|slot| slot.is_none()).zip(placements) {
            *slot = Some(placement);
        }
        layout.placements = placed.into_iter().flatten().collect();
        layout
    }

    /// Places the nodes of the column and fan patterns.
    fn place_by_pattern(&mut self, kinds: &[NodeKind]) {
        let fractions = self.pattern.positions(kinds, self.is_compact);
        let placements = kinds.iter().zip(fractions).map(|(&kind, fraction)| {
            let at = self.fraction_to_point(fraction);
            // The direction of the label.
            let outward = match (kind, self.pattern) {
                (NodeKind::Broker, _) => point(0.0, -1.0),
                (NodeKind::Coordinator, LayoutPattern::Fan) if !self.is_compact => point(-1.0, 0.0),
                (NodeKind::Client, _) if self.is_dense() => point(1.0, 0.0),
                _ => point(0.0, 1.0),
            };
            let placement = self.node_placement(kind, at, outward);
            let left = fraction.x < 0.5;
            let menu_side = if left || self.pattern == LayoutPattern::Columns { Side::Right } else { Side::Left };
            NodePlacement { menu_side, ..placement }
        });
        self.placements = placements.collect();
        if self.pattern == LayoutPattern::Columns && self.screen != Screen::Projector {
            NodeKind::ALL.into_iter().for_each(|kind| self.avoid_overlays(kind));
        }
        let clients = kinds.iter().filter(|kind| **kind == NodeKind::Client).count();
        let others = self.placements.iter().filter(|placement| placement.kind != NodeKind::Client);
        let nodes: Vec<Area> = others.map(NodePlacement::glyph).collect();
        let columns = match self.pattern {
            LayoutPattern::Fan if clients > clients::MAX_FREE_CLIENTS + usize::from(!self.is_compact) => {
                clients::place_in_columns(self, clients, &nodes)
            }
            _ => Vec::new(),
        };
        let mut columns = columns.into_iter();
        for index in 0..self.placements.len() {
            let placement = &self.placements[index];
            if self.pattern == LayoutPattern::Fan && placement.kind == NodeKind::Client {
                self.placements[index] =
                    columns.next().unwrap_or_else(|| clients::place_beside_fan(self, placement, clients));
            }
        }
    }

    /// Moves the nodes of one kind vertically, out from under the overlays. Several nodes move closer together, except for
    /// resources, which have no space between them.
    fn avoid_overlays(&mut self, kind: NodeKind) {
        const GAP_PX: f64 = 4.0;
        let (mut top, mut bottom, mut down, mut up) = (f64::MAX, f64::MIN, 0.0_f64, 0.0_f64);
        for placement in self.placements.iter().filter(|placement| placement.kind == kind) {
            let glyph = placement.glyph().grown(GAP_PX);
            (top, bottom) = (top.min(placement.at.y), bottom.max(placement.at.y));
            for overlay in self.overlays_and_banner().filter(|overlay| overlay.overlap(&glyph) > 0.0) {
                if overlay.y == 0.0 {
                    down = down.max(overlay.h - glyph.y);
                } else {
                    up = up.max(glyph.y + glyph.h - overlay.y);
                }
            }
        }
        let is_rigid = kind == NodeKind::Resource || bottom - top < 2.0 * (down + up) + 1.0;
        for placement in self.placements.iter_mut().filter(|placement| placement.kind == kind) {
            let fraction = (placement.at.y - top) / (bottom - top).max(1.0);
            let by = if is_rigid { down - up } else { down - (down + up) * fraction };
            placement.at.y += by;
            placement.bubbles.y += by;
        }
    }

    /// Converts fractions of the stage to pixels. A compact desktop stage keeps nodes out of its corners.
    fn fraction_to_point(&self, fraction: Point) -> Point {
        let at = point(fraction.x * self.width, fraction.y * self.height);
        let is_tight = self.screen == Screen::Projector || !self.is_compact && self.width < TIGHT_WIDTH_PX;
        if is_tight && self.pattern == LayoutPattern::Columns {
            return point(at.x * TIGHT_COLUMNS_SCALE, at.y);
        }
        if self.screen != Screen::Desktop || !self.is_compact {
            return at;
        }
        let down = (fraction.y - TOP_FRACTION) / (BOTTOM_FRACTION - TOP_FRACTION);
        let (top, bottom) = (COMPACT_TOP_PX, (self.height - COMPACT_BOTTOM_PX).max(COMPACT_TOP_PX));
        point(at.x.max(COMPACT_LEFT_PX), top + (bottom - top) * down)
    }

    /// Applies the user's moved nodes, zoom and pan.
    pub fn arranged(mut self, arrangement: &Arrangement) -> Layout {
        if arrangement.is_default() {
            return self;
        }
        self.routes = RouteCache::default();
        for index in 0..self.placements.len() {
            let Some(fraction) = arrangement.moved(self.ids[index]) else { continue };
            let to = point(fraction.x * self.width, fraction.y * self.height);
            // A node cannot be dragged out of its zone.
            let NodePlacement { at, half_size, .. } = self.placements[index];
            let region = self.regions.iter().find(|region| region.area.distance(at) == 0.0);
            let to = region.map_or(to, |region| region.area.grown(-half_size.x).nearest(to));
            let outward = self.centre.to(to).unit();
            let before = &self.placements[index];
            let by = before.at.to(to);
            let bubbles = before.bubbles.moved(by);
            self.placements[index] = match before.kind {
                _ if self.pattern != LayoutPattern::Ring => NodePlacement { at: to, bubbles, ..before.clone() },
                NodeKind::Client => {
                    let menu_side = if outward.x > 0.0 { Side::Left } else { Side::Right };
                    NodePlacement { at: to, bubbles, menu_side, outward, ..before.clone() }
                }
                kind => self.node_placement(kind, to, outward),
            };
        }
        let zoom = arrangement.zoom();
        self.radius *= zoom;
        self.centre = arrangement.to_screen(self.centre);
        let zoomed = |Area { x, y, w, h }: Area| {
            let corner = arrangement.to_screen(point(x, y));
            Area { x: corner.x, y: corner.y, w: w * zoom, h: h * zoom }
        };
        // Text keeps its size.
        let panned = |area: Area| Area::around(arrangement.to_screen(area.centre()), area.w / 2.0, area.h / 2.0);
        for region in &mut self.regions {
            *region = Region { area: zoomed(region.area), label: panned(region.label) };
        }
        for label in &mut self.rtt_labels {
            label.area = panned(label.area);
        }
        for placement in &mut self.placements {
            placement.bubbles = zoomed(placement.bubbles);
            placement.at = arrangement.to_screen(placement.at);
            placement.half_size = point(placement.half_size.x * zoom, placement.half_size.y * zoom);
        }
        self
    }

    /// Returns the scale relative to full size, at which a server has a radius of 34 pixels.
    pub fn scale(&self) -> f64 {
        self.radius / 34.0
    }

    /// Whether clients are stacked so closely that their labels and keys go next to them instead of between them.
    pub fn is_dense(&self) -> bool {
        self.pattern == LayoutPattern::Columns && self.radius < DENSE_RADIUS_PX && !self.is_compact
    }

    /// Returns the factor for stroke widths. Its minimum keeps lines visible, especially on a projector.
    pub fn stroke_scale(&self) -> f64 {
        self.scale().max(if self.screen == Screen::Projector { 1.15 } else { 0.75 })
    }

    /// Returns `None` for a hidden node.
    pub fn placement(&self, id: NodeId) -> Option<&NodePlacement> {
        self.placements.get(self.ids.binary_search(&id).ok()?)
    }

    /// Iterates over the visible nodes.
    pub fn placed(&self) -> impl Iterator<Item = (NodeId, &NodePlacement)> {
        self.ids.iter().copied().zip(&self.placements)
    }

    /// Pairs each visible node of `frame` with its placement.
    pub fn nodes<'a>(&'a self, frame: &'a Frame) -> impl Iterator<Item = (&'a NodeFrame, &'a NodePlacement)> {
        self.placed().filter_map(|(id, placement)| Some((frame.nodes.get(usize::from(id.0))?, placement)))
    }

    pub(super) fn node_placement(&self, kind: NodeKind, at: Point, outward: Point) -> NodePlacement {
        let scale = self.scale();
        let half = match kind {
            NodeKind::Server => point(34.0, 34.0),
            NodeKind::Client => point(29.0, 19.5),
            NodeKind::Broker => point(46.0, 22.0),
            NodeKind::Resource => point(31.0, 29.0),
            NodeKind::Coordinator => point(46.0, 46.0),
            NodeKind::Instance => point(29.0, 19.5),
        };
        let menu_side = if outward.x < -0.2 { Side::Left } else { Side::Right };
        let half_size = point(half.x * scale, half.y * scale);
        NodePlacement { at, kind, half_size, outward, menu_side, bubbles: Area::around(at, 0.0, 0.0) }
    }

    fn server_count(&self) -> usize {
        self.placements
            .iter()
            .filter(|placement| !matches!(placement.kind, NodeKind::Client | NodeKind::Instance))
            .count()
    }

    /// A single server is not a follower of anything, so it always gets a label.
    pub fn has_several_servers(&self) -> bool {
        self.placements.iter().filter(|placement| placement.kind == NodeKind::Server).count() > 1
    }

    pub fn is_large_cluster(&self) -> bool {
        self.matrix.is_some() || self.server_count() >= LARGE_CLUSTER_SERVERS
    }

    pub fn has_many_servers(&self) -> bool {
        self.server_count() >= MANY_SERVERS
    }

    fn reserved_areas(&self, placement: &NodePlacement) -> [Area; 2] {
        let reach = self.partition_margin();
        let around = Area::around(placement.at, reach, reach);
        let beside = |x: f64| Area { x, y: placement.at.y - 26.0, w: 130.0, h: 52.0 };
        // The approximate area of the node's label.
        let label = match (self.is_compact, placement.outward.x) {
            _ if self.radius <= DOT_RADIUS_PX => around,
            (false, x) if x > 0.2 => beside(placement.at.x + reach),
            (false, x) if x < -0.2 => beside(placement.at.x - reach - 130.0),
            _ => around,
        };
        [around, label]
    }

    /// Returns the area of a client and its bubbles. The column layout has no bubbles.
    pub fn client_area(&self, placement: &NodePlacement) -> Area {
        let glyph = Area::around(placement.at, placement.half_size.x + 4.0, placement.half_size.y + 4.0);
        if self.pattern == LayoutPattern::Columns { glyph } else { glyph.union(&placement.bubbles) }
    }

    /// Returns a node's area with a margin, including a client's bubbles.
    pub fn padded_area(&self, placement: &NodePlacement) -> Area {
        if placement.kind == NodeKind::Client { self.client_area(placement) } else { placement.glyph().grown(8.0) }
    }

    /// Returns the distance from a node's centre to its side's outline.
    pub fn partition_margin(&self) -> f64 {
        if !self.regions.is_empty() {
            self.radius * 1.35 + 4.0
        } else if self.is_compact || self.pattern == LayoutPattern::Service {
            47.0 * self.radius / 24.0
        } else {
            76.0 * self.scale()
        }
    }
}

/// Returns the factor by which a stage of this width is drawn larger than it is laid out.
pub fn magnification(screen: Screen, width: f64) -> f64 {
    match screen {
        Screen::Projector => (width / PROJECTOR_WIDTH_PX).max(0.5),
        // Must match the zoom in `static/styles/layout.css`.
        Screen::LargeDesktop => 1.2,
        Screen::Desktop | Screen::Phone => 1.0,
    }
}

/// Returns a node's angle on the ring in radians, clockwise from twelve o'clock. Two nodes are placed side by side.
pub(super) fn ring_angle(index: usize, count: usize) -> f64 {
    let start = if count == 2 { std::f64::consts::PI } else { -std::f64::consts::FRAC_PI_2 };
    start + std::f64::consts::TAU * index as f64 / count.max(1) as f64
}

#[cfg(test)]
pub mod tests {
    use super::*;

    fn roster(servers: usize, clients: usize) -> Vec<NodeKind> {
        [vec![NodeKind::Server; servers], vec![NodeKind::Client; clients]].concat()
    }

    pub const SIZES: [(f64, f64); 7] = [
        (1040.0, 620.0),
        (620.0, 620.0),
        (1520.0, 804.0),
        (390.0, 400.0),
        (700.0, 380.0),
        (390.0, 320.0),
        (494.0, 620.0),
    ];

    fn screen(width: f64) -> Screen {
        if width < 400.0 { Screen::Phone } else { Screen::Desktop }
    }

    #[test]
    fn nodes_do_not_overlap() {
        for (width, height) in SIZES {
            for servers in 1..=9 {
                for clients in 0..=8 {
                    let layout = Layout::new(screen(width), &roster(servers, clients), width, height);
                    for (i, one) in layout.placements.iter().enumerate() {
                        for other in &layout.placements[i + 1..] {
                            let apart = Area::around(one.at, one.half_size.x, one.half_size.y).gap(&Area::around(
                                other.at,
                                other.half_size.x,
                                other.half_size.y,
                            ));
                            assert!(apart > 0.0, "{servers}+{clients} at {width}x{height}: {one:?} {other:?}");
                        }
                    }
                }
            }
        }
    }

    #[test]
    fn nodes_are_within_the_stage() {
        for (width, height) in SIZES {
            for servers in 1..=9 {
                for placement in &Layout::new(screen(width), &roster(servers, 2), width, height).placements {
                    assert!(
                        placement.at.x - placement.half_size.x >= 0.0
                            && placement.at.x + placement.half_size.x <= width,
                        "{placement:?}"
                    );
                    assert!(
                        placement.at.y - placement.half_size.y >= 0.0
                            && placement.at.y + placement.half_size.y <= height,
                        "{placement:?}"
                    );
                }
            }
        }
    }

    #[test]
    fn a_moved_node_keeps_its_new_position_and_its_size() {
        let mut arrangement = Arrangement::default();
        let size = (1040.0, 620.0);
        arrangement.move_node(NodeId(1), point(200.0, 500.0), size);
        let plain = Layout::new(Screen::Desktop, &roster(5, 1), size.0, size.1);
        let layout = plain.clone().arranged(&arrangement);
        assert!(layout.placements[1].at.distance(point(200.0, 500.0)) < 1e-9);
        assert_eq!(layout.placements[1].half_size, plain.placements[1].half_size);
        assert!(layout.placements[1].outward.x < 0.0, "its label points outwards");
        assert_eq!(layout.placements[0], plain.placements[0]);
        assert_eq!(layout.node_at(point(200.0, 500.0)), Some(NodeId(1)));
    }

    #[test]
    fn zoom_scales_sizes_and_distances() {
        let mut arrangement = Arrangement::default();
        let plain = Layout::new(Screen::Desktop, &roster(5, 1), 1040.0, 620.0);
        arrangement.zoom_by(2.0, plain.placements[0].at);
        let layout = plain.clone().arranged(&arrangement);
        assert!(layout.placements[0].at.distance(plain.placements[0].at) < 1e-9);
        assert_eq!(layout.radius, plain.radius * 2.0);
        let apart = |layout: &Layout| layout.placements[0].at.distance(layout.placements[1].at);
        assert!((apart(&layout) - 2.0 * apart(&plain)).abs() < 1e-9);
    }

    #[test]
    fn a_projector_magnifies_the_layout() {
        let layout = Layout::new(Screen::Projector, &roster(5, 2), 660.0, 390.0);
        assert_eq!(layout.radius * magnification(layout.screen, 1320.0), 52.0);
        assert!(!layout.is_compact);
    }
}
