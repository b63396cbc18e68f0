//! A log that clients read: its compacted prefix, its newest entries and each reader's position.

use describe::{LogCell, LogView};

use crate::stage::brush::{Align, Brush};
use crate::stage::placement::geometry::{Point, Segment, point};
use crate::stage::placement::layout::Layout;

const CELL_SIZE_PX: Point = point(25.0, 20.0);
const CELL_PITCH_PX: f64 = 27.0;
/// From the title's baseline to the top of the cells.
const CELLS_OFFSET_PX: f64 = 31.0;

/// Returns the size including the title and the readers' names.
pub fn size(layout: &Layout) -> Point {
    point(CELL_PITCH_PX * if layout.is_compact { 4.0 } else { 8.0 }, 66.0)
}

pub fn draw_log(brush: &Brush, at: Point, size: Point, title: &str, log: &LogView) {
    let palette = brush.palette;
    brush.outlined_text(title, at, palette.sans(500, 13.0), &palette.ink, Align::Left);
    let top = at.y + CELLS_OFFSET_PX;
    let max_cells = (size.x / CELL_PITCH_PX) as usize;
    let is_truncated = log.offset > 0 || log.cells.len() > max_cells;
    let first = log.cells.len().saturating_sub(max_cells - usize::from(is_truncated));
    let slot = |cell: usize| cell - first + usize::from(is_truncated);
    let corner = |slot: usize| point(at.x + CELL_PITCH_PX * slot as f64, top);
    if is_truncated {
        let compacted_to = Some(&log.snapshot).filter(|upto| first == 0 && !upto.is_empty());
        draw_truncation(brush, corner(0), compacted_to);
    }
    for (index, cell) in log.cells.iter().enumerate().skip(first) {
        draw_cell(brush, corner(slot(index)), cell);
    }
    let behind = is_truncated.then(|| (0, log.lagging.join(" ")));
    let readers = (first..log.cells.len()).map(|cell| (slot(cell), reader_names(log, cell)));
    let mut taken = [at.x - CELL_PITCH_PX; 2];
    for (slot, names) in behind.into_iter().chain(readers).filter(|(_, names)| !names.is_empty()) {
        let foot = point(corner(slot).x + CELL_SIZE_PX.x / 2.0, top);
        draw_readers(brush, foot, &names, &mut taken, at.x + size.x);
    }
}

fn reader_names(log: &LogView, cell: usize) -> String {
    let here = log.pointers.iter().filter(|pointer| pointer.cell as usize == cell);
    here.map(|pointer| pointer.label.as_str()).collect::<Vec<&str>>().join(" ")
}

/// Draws names above a cell, with a line down to it. Uses a second row if the first is occupied.
fn draw_readers(brush: &Brush, foot: Point, names: &str, taken: &mut [f64; 2], right: f64) {
    let palette = brush.palette;
    let font = palette.mono(500, 11.5);
    let half = brush.measure(names, font) / 2.0;
    let middle = foot.x.min(right - half);
    let row = usize::from(middle - half < taken[0] + 4.0);
    taken[row] = middle + half;
    let rise = 5.0 + 12.0 * row as f64;
    brush.line(Segment { a: point(foot.x, foot.y), b: point(foot.x, foot.y - rise + 1.0) }, &palette.ink, 1.4);
    brush.outlined_text(names, point(middle, foot.y - rise), font, &palette.ink, Align::Centre);
}

fn draw_cell(brush: &Brush, at: Point, cell: &LogCell) {
    let palette = brush.palette;
    brush.rounded_rect(at.x, at.y, CELL_SIZE_PX.x, CELL_SIZE_PX.y, 2.5);
    brush.fill(&palette.ink2);
    let text_at = point(at.x + CELL_SIZE_PX.x / 2.0, at.y + CELL_SIZE_PX.y / 2.0 + 4.0);
    brush.text(&cell.label, text_at, palette.mono(500, 11.0), &palette.paper, Align::Centre);
}

/// Draws the slot before the first visible entry: hatched with the compaction point, or an ellipsis if entries are only
/// omitted for space.
fn draw_truncation(brush: &Brush, at: Point, compacted_to: Option<&String>) {
    let palette = brush.palette;
    let middle = point(at.x + CELL_SIZE_PX.x / 2.0, at.y + CELL_SIZE_PX.y / 2.0);
    let foot = point(middle.x, middle.y + 4.0);
    let Some(upto) = compacted_to else {
        brush.text("…", foot, palette.mono(500, 12.0), &palette.ink3, Align::Centre);
        return;
    };
    let outline = || brush.rounded_rect(at.x, at.y, CELL_SIZE_PX.x, CELL_SIZE_PX.y, 2.5);
    outline();
    brush.hatch(middle, CELL_SIZE_PX.x / 2.0, &palette.line, 4.0);
    outline();
    brush.stroke(&palette.ink3, 1.2);
    brush.outlined_text(&format!("≤{upto}"), foot, palette.mono(500, 11.0), &palette.ink2, Align::Centre);
}
