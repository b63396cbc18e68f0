//! The strip at the bottom of a card: the end of a log, the votes on a transaction, the latest writes to a resource, a
//! load or a circuit breaker.

use describe::{Admission, CellState, Load, LogCell, LogView, NodeId, ResourceWrite};
use ui_strings::fill;
use worker_api::frame::NodeFrame;

use super::Scene;
use super::call::draw_breaker;
use crate::brush::{Align, Brush};
use crate::placement::card::Sections;
use crate::placement::geometry::{Area, Segment, point};

const CELLS: usize = 3;

pub fn draw_strip(scene: Scene, node: &NodeFrame, sections: &Sections) {
    let Sections { strip, scale, metrics, .. } = *sections;
    let (gap, size) = (3.0 * scale, metrics.font * scale * 0.86);
    let strip = Area { y: strip.y + gap, h: strip.h - gap, ..strip };
    let w = (strip.w + gap) / CELLS as f64 - gap;
    let cells = (0..CELLS).map(|index| Area { x: strip.x + (w + gap) * index as f64, w, ..strip });
    if let Some(badge) = &node.view.badge {
        let (palette, line) = (scene.brush.palette, Area { x: strip.x + gap, w: strip.w - gap, ..strip });
        scene.brush.text_fitted(
            &badge.detail,
            line,
            palette.sans(600, size * 1.1),
            &palette.text_secondary,
            Align::Left,
        );
    } else if let Some(state) = scene.frame.calls.as_ref().and_then(|calls| calls.caller(node.id)?.breaker) {
        draw_breaker(scene, state, strip, size);
    } else if let Some(load) = &node.view.load {
        draw_load(scene, node.id, load, strip, size);
    } else if let Some(log) = &node.view.resource_log {
        newest(&log.writes).iter().zip(cells).for_each(|(write, area)| draw_write(scene.brush, write, area, size));
    } else if let Some(log) = &node.view.log {
        // The disk of a crashed node may not say which entries are committed.
        draw_log(scene.brush, log, strip, size, !node.health.is_down());
    }
}

/// Draws the newest entries that fit whole, and then a recently truncated one. The protocol's own entries are left out.
fn draw_log(brush: &Brush, log: &LogView, strip: Area, size: f64, marks_uncommitted: bool) {
    let gap = size * 0.27;
    let usual = (strip.w + gap) / CELLS as f64 - gap;
    let width = |cell: &LogCell| usual.max((cell.summary.chars().count() + 1) as f64 * size * 0.5 + 2.0);
    let truncated = log.truncated.clone().filter(|summary| !summary.is_empty()).map(|summary| LogCell {
        label: String::new(),
        summary,
        title: Default::default(),
        command: None,
        epoch: None,
        state: CellState::Truncated,
    });

    let mut space = strip.w + gap - truncated.as_ref().map_or(0.0, |cell| width(cell) + gap);
    let fits = |cell: &&LogCell| {
        space -= width(cell) + gap;
        space > -0.5
    };
    let newest: Vec<&LogCell> =
        log.cells.iter().rev().filter(|cell| !cell.summary.is_empty()).take_while(fits).collect();

    let mut x = strip.x;
    for cell in newest.into_iter().rev().chain(&truncated) {
        let is_marked = marks_uncommitted && cell.state != CellState::Truncated;
        draw_log_cell(brush, cell, Area { x, w: width(cell), ..strip }, size, is_marked);
        x += width(cell) + gap;
    }
}

fn newest<T>(items: &[T]) -> &[T] {
    &items[items.len().saturating_sub(CELLS)..]
}

/// A committed entry is filled, a stored one hollow, one that is only in memory dashed, and a truncated one struck out.
pub fn draw_log_cell(brush: &Brush, cell: &LogCell, area: Area, size: f64, marks_uncommitted: bool) {
    let (palette, tint) = (brush.palette, brush.palette.tint(cell.epoch));
    let is_committed = matches!(cell.state, CellState::Committed | CellState::Applied);
    brush.rounded_area(area, size * 0.3);
    brush.fill(if is_committed { &tint.pale } else { &palette.background });
    if !is_committed {
        if cell.state != CellState::Durable {
            brush.dash(&[3.0, 2.5]);
        }
        brush.stroke(&tint.line, 1.3);
        brush.solid();
    }
    let mark = if marks_uncommitted && !is_committed { "?" } else { "" };
    let text = if cell.summary.is_empty() { "·".to_owned() } else { format!("{}{mark}", cell.summary) };
    brush.text_in(&text, area, palette.mono(500, fitting_size(&text, area, size)), &tint.text, Align::Centre);
    if cell.state == CellState::Truncated {
        strike_out(brush, area, &palette.harm);
    }
}

/// Shrinks a monospaced font by up to a fifth, in one step, if that avoids an ellipsis.
fn fitting_size(text: &str, area: Area, size: f64) -> f64 {
    if text.chars().count() as f64 * size * 0.61 > area.w { size * 0.8 } else { size }
}

pub fn strike_out(brush: &Brush, area: Area, colour: &str) {
    let y = area.centre().y;
    brush.line(Segment { a: point(area.x + 2.0, y), b: point(area.x + area.w - 2.0, y) }, colour, 1.4);
}

fn draw_write(brush: &Brush, write: &ResourceWrite, area: Area, size: f64) {
    let palette = brush.palette;
    let (fill, ink, mark) = match write.admission {
        Admission::Accepted => (&palette.tint(None).pale, &palette.text, ""),
        Admission::Rejected => (&palette.background, &palette.text_muted, ""),
        Admission::Violation => (&palette.harm, &palette.background, "!"),
    };
    brush.rounded_area(area, size * 0.3);
    brush.fill(fill);
    let text = format!("{}{mark}", write.label);
    brush.text_in(&text, area, palette.mono(600, fitting_size(&text, area, size)), ink, Align::Centre);
    if write.admission == Admission::Rejected {
        brush.rounded_area(area, size * 0.3);
        brush.stroke(&palette.text_muted, 1.1);
        strike_out(brush, area, &palette.text);
    }
}

/// Draws a bar of the busy workers, then the number of queued requests or the rate of calls that fail.
fn draw_load(scene: Scene, id: NodeId, load: &Load, area: Area, size: f64) {
    let (brush, palette) = (scene.brush, scene.brush.palette);
    let streams = scene.frame.nodes.iter().flat_map(|node| &node.view.call_streams);
    let failing: u32 = streams.filter(|stream| stream.to == id).map(|stream| stream.failing).sum();
    let bar = Area { y: area.y + area.h * 0.25, h: area.h * 0.5, w: area.w * 0.4, ..area };
    let gauge = |bar: Area, part: u32, whole: u32, colour: &str| {
        brush.rounded_area(bar, 2.0);
        brush.fill(&palette.track);
        brush.rounded_area(Area { w: bar.w * f64::from(part.min(whole)) / f64::from(whole.max(1)), ..bar }, 2.0);
        brush.fill(colour);
    };
    let workers = Area { w: bar.w / 2.0 - 1.0, ..bar };
    gauge(workers, load.active, load.capacity, &palette.text_muted);
    gauge(workers.moved(point(workers.w + 2.0, 0.0)), load.queued, load.queue_capacity, &palette.text);
    let (text, colour) = match (failing, load.queued) {
        (0, 0) => return,
        (0, queued) => (fill(scene.options.strings.inbox_waiting, &[&queued]), &palette.text),
        _ => (fill(scene.words().failing_rate, &[&failing]), &palette.critical),
    };
    let rest = Area { x: bar.x + bar.w + 3.0, w: area.w - bar.w - 3.0, ..area };
    brush.text_in(&text, rest, palette.sans(600, size), colour, Align::Right);
}
