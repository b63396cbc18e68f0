//! A machine's threads, side by side on its card, each with the part of its program around the next instruction.

use std::cmp::Ordering;

use describe::ThreadView;
use ui_strings::fill;
use worker_api::frame::NodeFrame;

use super::Scene;
use crate::brush::Align;
use crate::placement::card::Sections;
use crate::placement::geometry::{Area, point};

pub(super) fn draw_threads(scene: Scene, node: &NodeFrame, sections: &Sections) {
    let (area, gap) = (sections.threads, 6.0 * sections.scale);
    let w = (area.w + gap) / sections.thread_count.max(1) as f64 - gap;
    for (index, thread) in node.view.threads.iter().take(sections.thread_count).enumerate() {
        let column = Area { x: area.x + (w + gap) * index as f64, y: area.y + gap / 2.0, w, h: area.h - gap / 2.0 };
        draw_thread(scene, thread, column, sections);
    }
}

fn draw_thread(scene: Scene, thread: &ThreadView, column: Area, sections: &Sections) {
    let (brush, palette) = (scene.brush, scene.brush.palette);
    let Sections { metrics, scale, .. } = *sections;
    let (size, pitch, inset) = (metrics.font * scale, metrics.row * scale, metrics.padding * scale * 0.8);
    brush.rounded_area(column, 6.0 * scale);
    brush.fill(&palette.background_subtle);
    let first = Area { x: column.x + inset, y: column.y + pitch * 0.2, w: column.w - 2.0 * inset, h: pitch };
    let row = |index: usize| first.moved(point(0.0, pitch * index as f64));
    let title = fill(scene.options.strings.thread_named, &[&thread.title]);
    brush.text_in(&title, row(0), palette.sans(650, size), &palette.text, Align::Left);
    brush.text_fitted(&thread.state, row(1), palette.sans(400, size * 0.9), &palette.text_secondary, Align::Left);
    let count = metrics.thread_rows - 2;
    let next = thread.current.map_or(thread.lines.len(), |index| index as usize);
    // A finished program is shown from its beginning.
    let start = thread.current.map_or(0, |_| next.saturating_sub(count - 1));
    for (index, line) in thread.lines.iter().enumerate().skip(start).take(count) {
        let area = row(2 + index - start);
        if index == next {
            brush.rounded_area(Area { x: area.x - inset / 2.0, w: area.w + inset, ..area }, 3.0);
            brush.fill(&palette.text);
        }
        let colour = match index.cmp(&next) {
            Ordering::Less => &palette.text_muted,
            Ordering::Equal => &palette.text_inverse,
            Ordering::Greater => &palette.text,
        };
        brush.text_in(line, area, palette.mono(400, size * 0.94), colour, Align::Left);
    }
}

/// Describes a thread for screen readers: its name, next instruction and state.
pub fn accessible_text(thread: &ThreadView) -> String {
    match thread.current.and_then(|index| thread.lines.get(index as usize)) {
        Some(line) => format!("{}: {line}, {}", thread.title, thread.state),
        None => format!("{}: {}", thread.title, thread.state),
    }
}
