//! A log that others read: what is forgotten of it, its newest entries, and who stands at which.

use describe::{LogCell, LogView};

use crate::stage::brush::{Align, Brush};
use crate::stage::place::geometry::{Point, Segment, point};
use crate::stage::place::layout::Layout;

const CELL: Point = point(25.0, 20.0);
const PITCH: f64 = 27.0;
/// From the title's line to the upper edge of the cells.
const DROP: f64 = 31.0;

/// With its title and those who stand on it.
pub fn size(layout: &Layout) -> Point {
    point(PITCH * if layout.compact { 4.0 } else { 8.0 }, 66.0)
}

pub fn draw_lane(brush: &Brush, at: Point, size: Point, title: &str, lane: &LogView) {
    let palette = brush.palette;
    brush.text_over(title, at, palette.sans(500, 13.0), &palette.ink, Align::Left);
    let top = at.y + DROP;
    let room = (size.x / PITCH) as usize;
    let is_cut = lane.offset > 0 || lane.cells.len() > room;
    let first = lane.cells.len().saturating_sub(room - usize::from(is_cut));
    let place = |cell: usize| cell - first + usize::from(is_cut);
    let corner = |place: usize| point(at.x + PITCH * place as f64, top);
    if is_cut {
        let gone = Some(&lane.snapshot).filter(|upto| first == 0 && !upto.is_empty());
        draw_before(brush, corner(0), gone);
    }
    for (index, cell) in lane.cells.iter().enumerate().skip(first) {
        draw_cell(brush, corner(place(index)), cell);
    }
    let behind = is_cut.then(|| (0, lane.lagging.join(" ")));
    let standing = (first..lane.cells.len()).map(|cell| (place(cell), names(lane, cell)));
    let mut taken = [at.x - PITCH; 2];
    for (place, names) in behind.into_iter().chain(standing).filter(|(_, names)| !names.is_empty()) {
        let foot = point(corner(place).x + CELL.x / 2.0, top);
        draw_names(brush, foot, &names, &mut taken, at.x + size.x);
    }
}

fn names(lane: &LogView, cell: usize) -> String {
    let here = lane.pointers.iter().filter(|pointer| pointer.cell as usize == cell);
    here.map(|pointer| pointer.label.as_str()).collect::<Vec<&str>>().join(" ")
}

/// Above their cell with a peg down to it; higher where others stand in the way.
fn draw_names(brush: &Brush, foot: Point, names: &str, taken: &mut [f64; 2], right: f64) {
    let palette = brush.palette;
    let font = palette.mono(500, 11.5);
    let half = brush.measure(names, font) / 2.0;
    let middle = foot.x.min(right - half);
    let row = usize::from(middle - half < taken[0] + 4.0);
    taken[row] = middle + half;
    let rise = 5.0 + 12.0 * row as f64;
    brush.line(Segment { a: point(foot.x, foot.y), b: point(foot.x, foot.y - rise + 1.0) }, &palette.ink, 1.4);
    brush.text_over(names, point(middle, foot.y - rise), font, &palette.ink, Align::Middle);
}

fn draw_cell(brush: &Brush, at: Point, cell: &LogCell) {
    let palette = brush.palette;
    brush.rounded(at.x, at.y, CELL.x, CELL.y, 2.5);
    brush.fill(&palette.ink2);
    let words = point(at.x + CELL.x / 2.0, at.y + CELL.y / 2.0 + 4.0);
    brush.text(&cell.label, words, palette.mono(500, 11.0), &palette.paper, Align::Middle);
}

/// What stands before the first cell: hatched up to where it is gone for good, three dots where there is no room for it.
fn draw_before(brush: &Brush, at: Point, gone: Option<&String>) {
    let palette = brush.palette;
    let middle = point(at.x + CELL.x / 2.0, at.y + CELL.y / 2.0);
    let foot = point(middle.x, middle.y + 4.0);
    let Some(upto) = gone else {
        brush.text("…", foot, palette.mono(500, 12.0), &palette.ink3, Align::Middle);
        return;
    };
    let outline = || brush.rounded(at.x, at.y, CELL.x, CELL.y, 2.5);
    outline();
    brush.hatch(middle, CELL.x / 2.0, &palette.line, 4.0);
    outline();
    brush.stroke(&palette.ink3, 1.2);
    brush.text_over(&format!("≤{upto}"), foot, palette.mono(500, 11.0), &palette.ink2, Align::Middle);
}
