//! A node's threads, listed below it with their name, next instruction and state.

use describe::ThreadView;
use worker_api::frame::NodeFrame;

use crate::stage::brush::{Align, Brush};
use crate::stage::font::Font;
use crate::stage::placement::geometry::point;
use crate::stage::placement::layout::Layout;

/// Further threads appear only in the inspector.
const MAX_THREADS: usize = 6;

pub fn draw_threads(brush: &Brush, layout: &Layout, node: &NodeFrame) {
    let Some(placement) = layout.placement(node.id) else { return };
    let down = node.health.is_down();
    if node.view.threads.is_empty() || down {
        return;
    }
    let palette = brush.palette;
    let (size, pitch) = if layout.is_compact { (11.0, 16.0) } else { (13.0, 20.0) };
    let (name, code) = (palette.sans(600, size), palette.mono(400, size));
    let state_font = palette.sans(400, size);
    let shown = || node.view.threads.iter().take(MAX_THREADS);
    let widest = |font: Font, text: fn(&ThreadView) -> &str| {
        shown().map(|thread| brush.measure(text(thread), font)).fold(0.0, f64::max)
    };
    let (glossary, codes) = (widest(name, |thread| &thread.title), widest(code, current_line));
    let states = if layout.is_compact { 0.0 } else { widest(state_font, |thread| &thread.state) };
    let gap = size;
    let total = glossary + gap + codes + gap + states;
    let half = total / 2.0 + 8.0;
    let middle = placement.at.x.clamp(half.min(layout.width / 2.0), (layout.width - half).max(layout.width / 2.0));
    let left = middle - total / 2.0;
    let height = shown().count() as f64 * pitch;
    let below = placement.at.y + placement.half_size.y + 16.0 * layout.scale().max(0.7);
    let mut y = below.min(layout.height - height - 4.0) + size;
    for thread in shown() {
        let is_running = thread.current.is_some();
        let ink = if is_running { &palette.ink } else { &palette.ink3 };
        brush.outlined_text(&thread.title, point(left, y), name, ink, Align::Left);
        brush.outlined_text(current_line(thread), point(left + glossary + gap, y), code, ink, Align::Left);
        if !layout.is_compact {
            let at = point(left + glossary + gap + codes + gap, y);
            brush.outlined_text(&thread.state, at, state_font, &palette.ink3, Align::Left);
        }
        y += pitch;
    }
}

/// Returns the thread's next instruction, or a dash if it has none.
pub fn current_line(thread: &ThreadView) -> &str {
    let line = thread.current.and_then(|index| thread.lines.get(index as usize));
    line.map_or("–", String::as_str)
}

/// Describes a thread for screen readers: its name, next instruction and state.
pub fn accessible_text(thread: &ThreadView) -> String {
    match thread.current {
        Some(_) => format!("{}: {}, {}", thread.title, current_line(thread), thread.state),
        None => format!("{}: {}", thread.title, thread.state),
    }
}
