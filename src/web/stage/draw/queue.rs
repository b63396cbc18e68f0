//! A lock at its server: the holder, the waiters as numbered tickets, and the next fencing token.

use describe::{Certainty, Holder, LockView, Time, Waiter};
use ui_strings::format::duration;
use ui_strings::{Strings, fill};

use super::lock::{KEY_LENGTH_PX, draw_countdown, draw_key};
use crate::brush::{Align, Brush};
use crate::placement::geometry::{Point, Segment, point};
use crate::placement::layout::Layout;

const TICKET_WIDTH_PX: f64 = 58.0;
const TICKET_PITCH_PX: f64 = 66.0;

/// Returns a queue's height in pixels. A node's only queue shows more detail.
pub fn height(is_only_queue: bool) -> f64 {
    if is_only_queue { 128.0 } else { 84.0 }
}

/// Returns the width of the row of tickets, in pixels.
pub fn width(queue: &LockView) -> f64 {
    TICKET_PITCH_PX * queue.waiters.len() as f64
}

pub fn draw_queue(
    brush: &Brush,
    layout: &Layout,
    at: Point,
    queue: &LockView,
    now: Time,
    strings: &Strings,
    is_only_queue: bool,
) {
    let palette = brush.palette;
    let (plain, small) = (palette.sans(500, 13.0), palette.sans(400, 12.0));
    brush.outlined_text(&fill(strings.lock_of, &[&queue.resource]), at, plain, &palette.text, Align::Left);
    let mut y = at.y + if is_only_queue { 31.0 } else { 24.0 };
    match queue.holders.first() {
        Some(holder) => draw_holder(brush, point(at.x, y), holder, now, strings),
        None => brush.outlined_text(strings.lock_free, point(at.x, y), small, &palette.text_muted, Align::Left),
    }
    // A store without a queue, and so without a next token, does not know whether clients are waiting.
    if is_only_queue && (!queue.waiters.is_empty() || queue.next_token.is_some()) {
        y += 32.0;
        let waiting = if queue.waiters.is_empty() { strings.no_waiters } else { strings.wait_queue };
        brush.outlined_text(waiting, point(at.x, y), small, &palette.text_muted, Align::Left);
    }
    if !queue.waiters.is_empty() {
        y += 26.0;
        let max_tickets = (((layout.width - at.x - 40.0) / TICKET_PITCH_PX) as usize).max(1);
        let shown = if queue.waiters.len() > max_tickets { max_tickets.saturating_sub(1).max(1) } else { max_tickets };
        for (position, ticket) in queue.waiters.iter().take(shown).enumerate() {
            draw_ticket(brush, point(at.x + TICKET_PITCH_PX * position as f64, y), position + 1, ticket, now);
        }
        if queue.waiters.len() > shown {
            let more = format!("+{}", queue.waiters.len() - shown);
            let x = at.x + TICKET_PITCH_PX * shown as f64;
            brush.outlined_text(
                &more,
                point(x, y + 4.0),
                palette.mono(500, 12.0),
                &palette.text_secondary,
                Align::Left,
            );
        }
    }
    if let Some(token) = queue.next_token.as_ref().filter(|_| is_only_queue) {
        let text = fill(strings.next_token, &[token]);
        brush.outlined_text(&text, point(at.x, y + 34.0), palette.mono(400, 12.0), &palette.text_muted, Align::Left);
    }
}

fn draw_holder(brush: &Brush, at: Point, holder: &Holder, now: Time, strings: &Strings) {
    let palette = brush.palette;
    let (small, mono) = (palette.sans(400, 12.0), palette.mono(500, 12.5));
    let by = if holder.certainty == Certainty::Waiting { strings.offered_to } else { strings.held_by };
    brush.outlined_text(by, at, small, &palette.text_muted, Align::Left);
    let mut x = at.x + brush.measure(by, small) + 10.0;
    draw_key(brush, point(x + KEY_LENGTH_PX / 2.0, at.y - 4.0), 1.0, holder.certainty);
    x += KEY_LENGTH_PX + 9.0;
    let name = palette.sans(650, 14.0);
    brush.outlined_text(&holder.name, point(x, at.y), name, &palette.text, Align::Left);
    x += brush.measure(&holder.name, name) + 9.0;
    if let Some(token) = &holder.token {
        brush.outlined_text(token, point(x, at.y), mono, &palette.text, Align::Left);
        x += brush.measure(token, mono) + 18.0;
    }
    if let Some(gauge) = &holder.gauge {
        draw_countdown(brush, point(x + 8.0, at.y - 4.5), 9.0, gauge, now);
        let left = duration(gauge.ends_at.since(now));
        brush.outlined_text(
            &left,
            point(x + 25.0, at.y),
            palette.mono(400, 12.5),
            &palette.text_secondary,
            Align::Left,
        );
    }
}

/// Draws a waiter as a notched ticket, with its remaining wait time along the lower edge.
fn draw_ticket(brush: &Brush, at: Point, position: usize, ticket: &Waiter, now: Time) {
    let palette = brush.palette;
    let (w, h, notch) = (TICKET_WIDTH_PX, 26.0, 4.0);
    let top = at.y - h / 2.0;
    brush.canvas.begin_path();
    let half = std::f64::consts::FRAC_PI_2;
    brush.canvas.move_to(at.x, top);
    brush.canvas.line_to(at.x + w, top);
    brush.canvas.line_to(at.x + w, at.y - notch);
    brush.canvas.arc(point(at.x + w, at.y), notch, -half..half, true);
    brush.canvas.line_to(at.x + w, top + h);
    brush.canvas.line_to(at.x, top + h);
    brush.canvas.line_to(at.x, at.y + notch);
    brush.canvas.arc(at, notch, half..-half, true);
    brush.canvas.close_path();
    brush.fill(&palette.background);
    brush.stroke(&palette.text_secondary, 1.4);
    if let Some(gauge) = ticket.gauge.as_ref().filter(|gauge| gauge.span.0 > 0) {
        let left = (gauge.ends_at.since(now).0 as f64 / gauge.span.0 as f64).clamp(0.0, 1.0);
        let (a, b) = (point(at.x + 3.0, top + h - 2.5), point(at.x + 3.0 + (w - 6.0) * left, top + h - 2.5));
        let colour = if left < 0.1 { &palette.text } else { &palette.text_faint };
        brush.line(Segment { a, b }, colour, 2.0);
    }
    let font = palette.mono(500, 12.5);
    brush.text(&position.to_string(), point(at.x + 15.0, at.y + 4.0), font, &palette.text, Align::Centre);
    brush.dash(&[1.6, 2.2]);
    let (a, b) = (point(at.x + 26.0, top + 4.0), point(at.x + 26.0, top + h - 5.0));
    brush.line(Segment { a, b }, &palette.text_muted, 1.0);
    brush.solid();
    brush.text(&ticket.name, point(at.x + 41.0, at.y + 4.0), font, &palette.text, Align::Centre);
}
