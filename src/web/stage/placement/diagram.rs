//! Places the rows and tiles of a diagram within its panel.

use describe::diagram::{Diagram, TileRow};

use super::geometry::Area;

/// The height of a row with its caption.
pub const MIN_LINE_PX: f64 = 54.0;
const MAX_LINE_PX: f64 = 116.0;
const MIN_TILE_PX: f64 = 32.0;
/// A queue's tiles keep the width that they have with this many, so that it advances by whole places.
const QUEUE_PLACES: usize = 3;

pub struct DiagramLayout<'a> {
    /// The part of the panel that the rows use.
    pub frame: Area,
    pub rows: Vec<RowLayout<'a>>,
}

pub struct RowLayout<'a> {
    pub row: &'a TileRow,
    pub font_px: f64,
    pub caption: Area,
    /// The space of all tiles.
    pub body: Area,
    /// The first tiles, as many as fit.
    pub tiles: Vec<Area>,
    pub meter: Area,
}

/// The narrowest width at which a row can be read.
fn min_width(row: &TileRow) -> f64 {
    let caption: f64 = row.caption.chars().map(|char| if char.is_ascii() { 5.6 } else { 11.0 }).sum();
    let tiles = if row.is_queue { 300.0 } else { 60.0 * row.tiles.len().clamp(2, 5) as f64 };
    caption.max(tiles)
}

/// Gives each row a line if it can. Otherwise rows share lines, and the least important ones are left out.
fn lines(diagram: &Diagram, width: f64, max_lines: usize) -> Vec<Vec<&TileRow>> {
    let mut rows: Vec<&TileRow> = diagram.rows.iter().collect();
    while rows.len() > max_lines {
        let mut lines: Vec<Vec<&TileRow>> = Vec::new();
        for &row in &rows {
            let has_space =
                |line: &&mut Vec<&TileRow>| line.iter().chain([&row]).map(|it| min_width(it)).sum::<f64>() <= width;
            match lines.last_mut().filter(has_space) {
                Some(line) => line.push(row),
                None => lines.push(vec![row]),
            }
        }
        if lines.len() <= max_lines {
            return lines;
        }

        let importance = |index: &usize| (!rows[*index].is_optional, rows[*index].needed.is_some());
        rows.remove((0..rows.len()).rev().min_by_key(importance).unwrap_or_default());
    }
    rows.into_iter().map(|row| vec![row]).collect()
}

impl DiagramLayout<'_> {
    pub fn new(diagram: &Diagram, panel: Area) -> DiagramLayout<'_> {
        let padding = if panel.h > 3.0 * MIN_LINE_PX { 14.0 } else { 7.0 };
        let width = panel.w - 2.0 * padding;
        let lines = lines(diagram, width, ((panel.h / MIN_LINE_PX) as usize).max(1));
        let h = ((panel.h - padding) / lines.len().max(1) as f64).min(MAX_LINE_PX).min(width / 3.2);
        let frame = Area::around(panel.centre(), panel.w / 2.0, (h * lines.len() as f64 + padding) / 2.0);

        let mut rows = Vec::new();
        for (line, index) in lines.iter().zip(0..) {
            let gap = 2.0 * padding;
            let stretch = (width + gap) / line.iter().map(|row| min_width(row)).sum::<f64>();
            let mut x = frame.x + padding;
            for row in line {
                let y = frame.y + padding * 0.4 + h * f64::from(index);
                rows.push(RowLayout::new(row, Area { x, y, w: min_width(row) * stretch - gap, h }));
                x += min_width(row) * stretch;
            }
        }
        DiagramLayout { frame, rows }
    }
}

impl RowLayout<'_> {
    fn new(row: &TileRow, area: Area) -> RowLayout<'_> {
        let font_px = (7.5 + area.h * 0.068).round();
        let caption = Area { h: area.h * 0.29, ..area };
        let body = Area { y: area.y + caption.h, h: area.h * if row.needed.is_some() { 0.55 } else { 0.63 }, ..area };
        let meter = Area { y: area.y + area.h * 0.9, h: area.h * 0.06, ..area };

        let (gap, min_places) = if row.is_queue { (font_px * 3.4, QUEUE_PLACES) } else { (font_px * 0.4, 1) };
        let fitting = (((area.w + gap) / (MIN_TILE_PX + gap)) as usize).max(2);
        let places = row.tiles.len().max(min_places).min(fitting);
        let w = ((area.w + gap) / places as f64 - gap).min(font_px * 13.0);

        // The last place counts the tiles that do not fit.
        let shown = if row.tiles.len() > places { places - 1 } else { row.tiles.len() };
        let tiles = (0..shown).map(|index| Area { x: area.x + (w + gap) * index as f64, w, ..body }).collect();
        RowLayout { row, font_px, caption, body, tiles, meter }
    }
}
