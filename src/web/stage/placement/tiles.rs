//! Divides the stage into zones.

use itertools::Itertools;

use super::block::{Block, Item};
use super::geometry::{Area, Point, point};
use super::pattern::Style;
use super::roster::RosterNode;

/// The space for the label at the top of a zone.
pub const HEADER_PX: f64 = 30.0;
/// Leaves space for a round-trip time.
const ZONE_GAP: Point = point(54.0, 26.0);
const MAX_TILES_PER_ROW: usize = 6;

/// Returns the width of a zone's label, for a name of `length` characters.
pub fn zone_label_width(length: usize) -> f64 {
    // A name of one letter gets the word for zone in front.
    let length = if length == 1 { 7 } else { length.min(18) };
    16.0 + 7.3 * length as f64
}

/// Arranges the whole cluster for `space`.
pub fn arrange(style: &Style, space: Point) -> Block {
    let nodes = &style.roster.nodes;
    let lengths = &style.roster.zone_name_lengths;
    if lengths.is_empty() {
        return style.arrange(nodes, space);
    }
    let tile = |zone: Option<u8>| Tile {
        item: zone.map(Item::Zone),
        min_width: zone.map_or(0.0, |zone| zone_label_width(lengths[usize::from(zone)]) + 16.0),
        nodes: nodes.iter().filter(|node| node.zone == zone).copied().collect(),
    };
    // An empty zone is shown too.
    let is_shown = |tile: &Tile| !tile.nodes.is_empty() || tile.item.is_some();
    let tiles = (0..lengths.len() as u8).map(Some).chain([None]).map(tile).filter(is_shown).collect();
    Tiling { tiles, style }.best(space)
}

struct Tile {
    /// The zone of the tile; `None` for the nodes without a zone.
    item: Option<Item>,
    min_width: f64,
    nodes: Vec<RosterNode>,
}

impl Tile {
    fn weight(&self) -> f64 {
        self.nodes.len().min(12) as f64 + 1.0
    }
}

/// Tiles in rows that fill a rectangle.
struct Tiling<'a> {
    tiles: Vec<Tile>,
    style: &'a Style<'a>,
}

impl Tiling<'_> {
    fn best(&self, space: Point) -> Block {
        let candidates = (1..=self.tiles.len().min(MAX_TILES_PER_ROW)).rev().map(|per_row| {
            // In rows of two, each of three zones is next to both others, so that all round-trip times have a place.
            let preference = if self.tiles.len() == 3 && per_row == 2 { 1.2 } else { 1.0 };
            (self.in_rows(per_row, space), preference)
        });
        Block::best(space, candidates)
    }

    fn in_rows(&self, per_row: usize, space: Point) -> Block {
        let weight = |tiles: &[Tile]| tiles.iter().map(Tile::weight).sum::<f64>();
        let padding = self.style.distances().zone_padding();
        let margin = point(2.0 * padding, HEADER_PX + 2.0 * padding);
        let fill_row = |row: &'_ [Tile]| {
            let fill = |tile: &Tile| {
                let share = point(space.x * tile.weight() / weight(row), space.y * weight(row) / weight(&self.tiles));
                let inner = point((share.x - margin.x).max(1.0), (share.y - margin.y).max(1.0));
                let block = self.style.arrange(&tile.nodes, inner);
                let size = point((block.size.x + margin.x).max(tile.min_width), block.size.y + margin.y);
                (tile.item, Block { size, ..block })
            };
            row.iter().map(fill).collect_vec()
        };
        let rows = self.tiles.chunks(per_row).map(fill_row).collect_vec();
        let row_size = |row: &[(Option<Item>, Block)]| {
            let width = row.iter().map(|(_, block)| block.size.x + ZONE_GAP.x).sum::<f64>() - ZONE_GAP.x;
            point(width, row.iter().map(|(_, block)| block.size.y).fold(0.0, f64::max))
        };
        let width = rows.iter().map(|row| row_size(row).x).fold(0.0, f64::max);
        let (mut whole, mut y) = (Block::default(), 0.0);
        for row in rows {
            let size = row_size(&row);
            let (extra, mut x) = ((width - size.x) / row.len() as f64, 0.0);
            for (item, block) in row {
                let area = Area { x, y, w: block.size.x + extra, h: size.y };
                whole.items.extend(item.map(|item| (item, area)));
                whole.insert(block, area.centre().plus(point(0.0, HEADER_PX), 0.5));
                x += area.w + ZONE_GAP.x;
            }
            y += size.y + ZONE_GAP.y;
        }
        whole.trimmed()
    }
}
