//! A machine's threads, as cards below it with their state and the part of their program around the next instruction.

use describe::ThreadView;
use ui_strings::{Strings, fill};
use worker_api::frame::NodeFrame;

use crate::brush::{Align, Brush};
use crate::font::Font;
use crate::placement::geometry::{Area, Segment, point};
use crate::placement::layout::{Layout, NodePlacement, Screen};

/// Further threads appear only on the board and in the inspector.
const MAX_THREADS: usize = 6;
const MAX_CARD_WIDTH_PX: f64 = 184.0;
const MIN_CARD_WIDTH_PX: f64 = 76.0;
const GAP_PX: f64 = 10.0;
const MAX_PROGRAM_LINES: usize = 7;
/// The thread's name, its state, and what it holds or waits for.
const HEAD_LINES: usize = 3;

/// Returns the font size and the line height.
fn text_metrics(layout: &Layout) -> (f64, f64) {
    if layout.is_compact || layout.screen == Screen::Projector { (11.0, 16.0) } else { (13.0, 21.0) }
}

/// Returns the area of each thread that has space for a card. Machines side by side share the stage's width.
pub fn thread_cards(layout: &Layout, placement: &NodePlacement, node: &NodeFrame) -> Vec<Area> {
    if node.view.threads.is_empty() || node.health.is_down() {
        return Vec::new();
    }
    let machines = layout.placements.len();
    let room = layout.width / machines.min(2) as f64 - 2.0 * GAP_PX;
    let fitting = ((room + GAP_PX) / (MIN_CARD_WIDTH_PX + GAP_PX)).max(1.0) as usize;
    let count = node.view.threads.len().min(MAX_THREADS).min(fitting);
    let w = ((room + GAP_PX) / count as f64 - GAP_PX).min(MAX_CARD_WIDTH_PX);
    let total = (w + GAP_PX) * count as f64 - GAP_PX;
    let left = (placement.at.x - total / 2.0).min(layout.width - GAP_PX - total).max(GAP_PX);
    let (_, pitch) = text_metrics(layout);
    let height = |lines: usize| (HEAD_LINES + lines) as f64 * pitch + 2.0 * GAP_PX;
    let below = placement.at.y + placement.half_size.y;
    let (y, h) = if machines > 2 {
        // Inside a ring there is space only for the name and the next instruction.
        let h = 2.0 * pitch + GAP_PX;
        ((below + GAP_PX).min(layout.height - h - 4.0), h)
    } else {
        let y = below + layout.height * 0.08;
        let corners = layout.overlays().into_iter().filter(|overlay| overlay.y > 0.0);
        let bottom = corners.fold(layout.height, |bottom, overlay| bottom.min(overlay.y)) - 4.0;
        let longest = node.view.threads.iter().map(|thread| thread.lines.len()).max().unwrap_or_default();
        let lines = (1..=longest.clamp(4, MAX_PROGRAM_LINES)).rev().find(|lines| y + height(*lines) <= bottom);
        (y, height(lines.unwrap_or(1)))
    };
    (0..count).map(|index| Area { x: left + (w + GAP_PX) * index as f64, y, w, h }).collect()
}

pub fn draw_threads(brush: &Brush, layout: &Layout, node: &NodeFrame, strings: &Strings) {
    let Some(placement) = layout.placement(node.id) else { return };
    let foot = point(placement.at.x, placement.at.y + placement.half_size.y + 4.0);
    for (thread, card) in node.view.threads.iter().zip(thread_cards(layout, placement, node)) {
        brush.line(Segment { a: foot, b: point(card.centre().x, card.y) }, &brush.palette.border_strong, 1.0);
        draw_card(brush, layout, thread, card, strings);
    }
}

fn draw_card(brush: &Brush, layout: &Layout, thread: &ThreadView, card: Area, strings: &Strings) {
    let palette = brush.palette;
    let (size, pitch) = text_metrics(layout);
    brush.rounded_rect(card.x, card.y, card.w, card.h, 6.0);
    brush.fill(&palette.background);
    brush.stroke(if thread.current.is_some() { &palette.text_secondary } else { &palette.border_strong }, 1.2);
    let padding = size * 0.7;
    let write = |text: &str, top: f64, font: Font, colour: &str| {
        let text = ellipsized(brush, text, font, card.w - 2.0 * padding);
        brush.text(&text, point(card.x + padding, top + pitch * 0.72), font, colour, Align::Left);
    };
    let mut top = card.y + GAP_PX / 2.0;
    write(&fill(strings.thread_named, &[&thread.title]), top, palette.sans(600, size), &palette.text);
    top += pitch;
    if card.h > HEAD_LINES as f64 * pitch {
        let font = palette.sans(400, size - 1.0);
        let clauses = thread.state.splitn(HEAD_LINES - 1, [',', '，']);
        for (clause, line) in clauses.zip(0..) {
            write(clause.trim(), top + pitch * 0.85 * f64::from(line), font, &palette.text_secondary);
        }
        top += (HEAD_LINES - 1) as f64 * pitch;
        let rule = Segment { a: point(card.x, top), b: point(card.x + card.w, top) };
        brush.line(rule, &palette.border, 1.0);
        top += GAP_PX / 2.0;
    }
    let rows = ((card.y + card.h - top) / pitch) as usize;
    let next = thread.current.map_or(thread.lines.len(), |index| index as usize);
    let first = next.saturating_sub(rows / 2).min(thread.lines.len().saturating_sub(rows));
    for (index, line) in thread.lines.iter().enumerate().skip(first).take(rows) {
        if index == next {
            brush.rounded_rect(card.x + 3.0, top, card.w - 6.0, pitch, 3.0);
            brush.fill(&palette.text);
        }
        let colour = match index.cmp(&next) {
            std::cmp::Ordering::Less => &palette.text_muted,
            std::cmp::Ordering::Equal => &palette.text_inverse,
            std::cmp::Ordering::Greater => &palette.text,
        };
        write(line, top, palette.mono(400, size), colour);
        top += pitch;
    }
}

/// Shortens a text to `width` pixels.
fn ellipsized(brush: &Brush, text: &str, font: Font, width: f64) -> String {
    if brush.measure(text, font) <= width {
        return text.to_owned();
    }
    let mut shorter = text.char_indices().rev().map(|(end, _)| format!("{}…", &text[..end]));
    shorter.find(|text| brush.measure(text, font) <= width).unwrap_or_default()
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
