//! The layout of a cluster with zones: a grid of regions. In each, the servers face the other regions, and clients,
//! instances and resources stand along the outer edge.

mod servers;

use describe::NodeKind;

use self::servers::ServerArea;
use super::geometry::{Area, Point, Segment, point};
use super::layout::{Layout, NodePlacement, Roster, Side};
use super::pattern::LayoutPattern;
use super::service::grid;

#[derive(Clone, Debug, PartialEq)]
pub struct Region {
    pub area: Area,
    /// The zone's name, on the upper border.
    pub label: Area,
}

/// The place for the round-trip time between two neighbouring regions.
#[derive(Clone, Debug, PartialEq)]
pub struct RttLabel {
    pub zones: (usize, usize),
    pub area: Area,
}

pub const LABEL_CHAR_PX: f64 = 7.3;
pub const LABEL_PADDING_PX: f64 = 11.0;
const LABEL_HEIGHT_PX: f64 = 22.0;
/// The preferred ratio of a region's width to its height.
const REGION_ASPECT: f64 = 1.3;
/// Up to this many clients without a zone stand at the right edge, and need no place in the grid.
const MAX_NODES_AT_EDGE: usize = 3;
/// The space for a client with icons below it, and for one with text bubbles.
const SLOT_PX: Point = point(72.0, 74.0);
const TEXT_SLOT_PX: Point = point(134.0, 124.0);

/// The nodes of one region, as indexes into the placements.
#[derive(Clone, Default)]
struct Members {
    servers: Vec<usize>,
    peripheral: Vec<usize>,
}

impl Layout {
    /// Moves every node into its zone's region. Nodes without a zone share a cell that has no region.
    pub(super) fn place_zones(&mut self, roster: &Roster) {
        if self.pattern != LayoutPattern::Service {
            self.pattern = LayoutPattern::Ring;
        }
        let mut groups = self.members_by_zone(roster);
        let mut stage = self.zone_stage();
        if let Some(rest) = groups.pop_if(|rest| rest.servers.is_empty() && rest.peripheral.len() <= MAX_NODES_AT_EDGE)
            && !rest.peripheral.is_empty()
        {
            stage.w -= SLOT_PX.x;
            self.place_peripheral(&Area { x: stage.x + stage.w + 4.0, w: SLOT_PX.x, ..stage }, &rest.peripheral);
        }
        self.centre = stage.centre();
        let cells = cells(&stage, groups.len(), if self.is_compact { point(12.0, 22.0) } else { point(26.0, 34.0) });
        let server_areas: Vec<ServerArea<'_>> =
            cells.iter().zip(&groups).map(|(cell, members)| self.divide_cell(cell, members)).collect();
        if self.is_large_cluster() {
            self.place_dots(&server_areas)
        } else {
            self.place_servers(&server_areas)
        }
        self.regions =
            cells.iter().zip(&roster.zone_name_lengths).map(|(cell, length)| self.region(cell, *length)).collect();
        self.place_rtt_labels();
    }

    /// Returns the members of each zone, and last the nodes without one.
    fn members_by_zone(&self, roster: &Roster) -> Vec<Members> {
        let mut groups = vec![Members::default(); roster.zone_name_lengths.len() + 1];
        for (index, (id, placement)) in self.placed().enumerate() {
            let group = &mut groups[roster.zones[index].unwrap_or(roster.zone_name_lengths.len())];
            let is_dot = self.is_large_cluster() && (placement.kind != NodeKind::Client || id.0 < roster.members);
            match placement.kind {
                NodeKind::Client | NodeKind::Instance | NodeKind::Resource if !is_dot => group.peripheral.push(index),
                _ => group.servers.push(index),
            }
        }
        groups
    }

    /// Returns the part of the stage that no overlay and no membership matrix covers.
    fn zone_stage(&self) -> Area {
        let [top, banner, foot] = self.margins();
        let edge = if self.is_compact { 6.0 } else { 16.0 };
        let right = self.matrix.map_or(self.width - edge, |_| self.membership_ring_width() - 4.0);
        let y = top.max(banner) + LABEL_HEIGHT_PX / 2.0;
        Area { x: edge, y, w: (right - edge).max(2.0 * SLOT_PX.x), h: (self.height - y - foot).max(SLOT_PX.y) }
    }

    /// Places a cell's peripheral nodes along its outer edge, or along both edges of a centred cell.
    fn divide_cell<'a>(&mut self, cell: &Area, members: &'a Members) -> ServerArea<'a> {
        let offset = self.centre.to(cell.centre());
        let inset = LABEL_HEIGHT_PX / 2.0;
        let mut area = Area { y: cell.y + inset, h: (cell.h - inset).max(1.0), ..*cell };
        let is_centred = offset.x.abs() < 1.0 && !members.servers.is_empty();
        let (right, left) = match members.peripheral.len() {
            count if is_centred => members.peripheral.split_at(count.div_ceil(2)),
            _ if offset.x < 0.0 => (&[][..], &members.peripheral[..]),
            _ => (&members.peripheral[..], &[][..]),
        };
        let count = right.len().max(left.len()) as f64;
        let share = if members.servers.is_empty() {
            1.0
        } else if is_centred {
            0.3
        } else {
            0.5
        };
        let has_text = self.pattern == LayoutPattern::Ring
            && count * TEXT_SLOT_PX.y <= area.h
            && TEXT_SLOT_PX.x <= area.w * share * 0.7;
        let columns = (count / (area.h / SLOT_PX.y).floor().max(1.0)).ceil();
        let w = match count {
            _ if members.servers.is_empty() => area.w,
            1.0.. if has_text => TEXT_SLOT_PX.x,
            _ => (columns * SLOT_PX.x * if self.is_compact { 0.8 } else { 1.0 }).min(area.w * share),
        };
        self.place_peripheral(&Area { w, ..area }, left);
        self.place_peripheral(&Area { x: area.x + area.w - w, w, ..area }, right);
        if is_centred || offset.x < 0.0 {
            (area.x, area.w) = (area.x + w, area.w - w);
        }
        if is_centred || offset.x >= 0.0 {
            area.w -= w;
        }
        let sign = |value: f64| if value.abs() < 1.0 { 0.0 } else { value.signum() };
        let outward = (offset.length() >= 1.0).then(|| point(sign(offset.x), sign(offset.y)).unit());
        ServerArea { area, outward, servers: &members.servers }
    }

    /// Places nodes in one column if that leaves space for their operations, and else in a grid without them.
    fn place_peripheral(&mut self, area: &Area, indexes: &[usize]) {
        let max_size = if self.is_compact { 0.72 } else { 1.0 };
        let pitch = area.h / indexes.len().max(1) as f64;
        let is_column = pitch >= SLOT_PX.y * max_size + 6.0 && area.w >= SLOT_PX.x * max_size;
        let has_text = self.pattern == LayoutPattern::Ring && pitch >= TEXT_SLOT_PX.y && area.w >= TEXT_SLOT_PX.x;
        let (grid_size, spots) = grid(&area.grown(-2.0), indexes.len());
        let size = if is_column { max_size } else { grid_size.min(max_size) };
        let bubbles =
            if has_text { point(118.0, 54.0) } else { point(if self.is_compact { 40.0 } else { 60.0 }, 18.0) };
        for (row, (&index, spot)) in indexes.iter().zip(spots).enumerate() {
            let kind = self.placements[index].kind;
            let half = if kind == NodeKind::Resource { point(31.0, 27.0) } else { point(29.0, 19.5) };
            let half_size = point(half.x * size, half.y * size);
            let has_bubbles = is_column && kind == NodeKind::Client;
            let lift = if has_bubbles { bubbles.y / 2.0 } else { 0.0 };
            let at = if is_column { point(area.centre().x, area.y + pitch * (row as f64 + 0.5) - lift) } else { spot };
            let below = Area { x: at.x - bubbles.x / 2.0, y: at.y + half_size.y + 6.0, w: bubbles.x, h: bubbles.y };
            self.placements[index] = NodePlacement {
                at,
                kind,
                half_size,
                outward: point(0.0, if has_bubbles { -1.0 } else { 1.0 }),
                menu_side: if at.x < self.width / 2.0 { Side::Right } else { Side::Left },
                bubbles: if has_bubbles { below } else { Area::around(at, 0.0, 0.0) },
            };
        }
    }

    /// The label goes to the outer corner, where no link enters.
    fn region(&self, cell: &Area, name_length: usize) -> Region {
        const INDENT_PX: f64 = 10.0;
        // A single letter is shown as `Zone a`.
        let chars = if name_length == 1 { 7 } else { name_length };
        let w = (chars as f64 * LABEL_CHAR_PX + 2.0 * LABEL_PADDING_PX).min(cell.w - 2.0 * INDENT_PX);
        let x =
            if cell.centre().x > self.centre.x + 1.0 { cell.x + cell.w - INDENT_PX - w } else { cell.x + INDENT_PX };
        Region { area: *cell, label: Area { x, y: cell.y - LABEL_HEIGHT_PX / 2.0, w, h: LABEL_HEIGHT_PX } }
    }

    /// Puts a label on the gap between each pair of neighbouring regions, where it covers no node and the fewest links.
    fn place_rtt_labels(&mut self) {
        let half = if self.is_compact { point(23.0, 8.0) } else { point(39.0, 10.0) };
        let servers = || self.placements.iter().filter(|placement| placement.kind == NodeKind::Server).take(12);
        let links: Vec<Segment> = servers().flat_map(|a| servers().map(|b| Segment { a: a.at, b: b.at })).collect();
        let mut taken: Vec<Area> = self.regions.iter().map(|region| region.label).collect();
        taken.extend(self.placements.iter().map(|placement| placement.glyph().union(&placement.bubbles)));
        for (a, first) in self.regions.iter().enumerate() {
            for (b, second) in self.regions.iter().enumerate().skip(a + 1) {
                let Some(border) = shared_border(&first.area, &second.area, half.y + LABEL_HEIGHT_PX / 2.0 + 1.0)
                else {
                    continue;
                };
                let cost = |area: &Area| {
                    let crossed: f64 = links.iter().map(|link| area.grown(8.0).length_within(link)).sum();
                    let covered: f64 = taken.iter().map(|other| other.overlap(&area.grown(8.0))).sum();
                    crossed * 4.0 + covered + area.centre().distance(border.point_at(0.5)) * 0.1
                };
                let candidates =
                    (1..20).map(|step| Area::around(border.point_at(f64::from(step) / 20.0), half.x, half.y));
                let free = candidates.filter(|area| taken.iter().all(|other| other.overlap(area) == 0.0));
                if let Some(area) = free.min_by(|p, q| cost(p).total_cmp(&cost(q))) {
                    taken.push(area);
                    self.rtt_labels.push(RttLabel { zones: (a, b), area });
                }
            }
        }
    }

    /// Returns the index of the zone whose label is at a point.
    pub fn zone_at(&self, at: Point) -> Option<u8> {
        self.regions.iter().position(|region| region.label.distance(at) <= 6.0).map(|index| index as u8)
    }

    /// Returns the areas of the zones' names and round-trip times.
    pub fn zone_label_areas(&self) -> impl Iterator<Item = Area> {
        self.regions.iter().map(|region| region.label).chain(self.rtt_labels.iter().map(|label| label.area))
    }
}

/// Divides `stage` into `count` cells. An incomplete row comes first and is centred, so that three cells form a triangle.
fn cells(stage: &Area, count: usize, gap: Point) -> Vec<Area> {
    let size = |columns: usize| {
        let (across, down) = (columns as f64, count.div_ceil(columns) as f64);
        point((stage.w - gap.x * (across - 1.0)) / across, (stage.h - gap.y * (down - 1.0)) / down)
    };
    let score = |columns: &usize| (size(*columns).x / REGION_ASPECT).min(size(*columns).y);
    let square = (count as f64).sqrt().ceil() as usize;
    let columns = if count == 2 && score(&1) > 1.2 * score(&2) { 1 } else { square };
    let Point { x: w, y: h } = size(columns);
    let in_first_row = (count - 1) % columns + 1;
    let cell = |index: usize| {
        let (row, column, in_row) = match index.checked_sub(in_first_row) {
            None => (0, index, in_first_row),
            Some(later) => (1 + later / columns, later % columns, columns),
        };
        // The cell at the top of a triangle has clients on both sides of its servers.
        let w = if in_row == 1 && columns > 1 { (w * 1.6).min(stage.w) } else { w };
        let x = stage.centre().x + (column as f64 - (in_row - 1) as f64 / 2.0) * (w + gap.x);
        Area { x: x - w / 2.0, y: stage.y + row as f64 * (h + gap.y), w, h: h.max(1.0) }
    };
    (0..count).map(cell).collect()
}

/// Returns the middle line of the gap between two neighbouring cells. `second` is to the right of `first`, or lower.
/// A horizontal line stays `clearance` above `second`, whose border carries its name.
fn shared_border(first: &Area, second: &Area, clearance: f64) -> Option<Segment> {
    const MAX_GAP_PX: f64 = 35.0;
    let (left, right) = (first.x.max(second.x), (first.x + first.w).min(second.x + second.w));
    let (top, bottom) = (first.y.max(second.y), (first.y + first.h).min(second.y + second.h));
    let (x, y) = (f64::midpoint(left, right), f64::midpoint(top, bottom));
    match (left < right, top < bottom) {
        _ if first.gap(second) > MAX_GAP_PX => None,
        (true, _) => {
            let y = y.min(second.y - clearance);
            Some(Segment { a: point(left, y), b: point(right, y) })
        }
        (_, true) => Some(Segment { a: point(x, top), b: point(x, bottom) }),
        _ => None,
    }
}
