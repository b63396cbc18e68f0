//! Operations as bubbles next to their client: hollow if pending, ✓ if ok, ✕ if failed, hatched with ? if indeterminate.

use describe::{NodeId, NodeKind, OperationId};
use worker_api::frame::{Frame, OperationFrame, Outcome};

use crate::brush::{Align, Brush};
use crate::font::Font;
use crate::placement::clients::{BUBBLE_PITCH_PX, ICON_HEIGHT_PX, ICON_WIDTH_PX, bubble_capacity};
use crate::placement::geometry::{Area, Point, point};
use crate::placement::layout::Layout;
use crate::placement::pattern::LayoutPattern;

/// The operations of one client that fit on the stage, oldest first.
pub struct OperationBubbles<'a> {
    pub shown: Vec<&'a OperationFrame>,
    /// The number of pending operations that are not shown.
    overflow: usize,
    area: Area,
    /// If false, there is space only for the outcome icons.
    pub has_text: bool,
}

const BUBBLE_HEIGHT_PX: f64 = 24.0;
/// A bubble's width without its text.
const BUBBLE_PADDING_PX: f64 = 36.0;
const CHAR_WIDTH_PX: f64 = 7.2;

impl<'a> OperationBubbles<'a> {
    pub fn of(layout: &Layout, frame: &'a Frame, client: NodeId) -> Option<OperationBubbles<'a>> {
        // The column layout uses the space below a client for its label.
        let slot = layout.placement(client).filter(|slot| slot.kind == NodeKind::Client && slot.bubbles.w > 0.0)?;
        let own = frame.operations.iter().filter(|operation| operation.id.client == client);
        (layout.pattern != LayoutPattern::Columns)
            .then(|| OperationBubbles::within(slot.bubbles, &own.collect::<Vec<_>>()))
    }

    fn within(area: Area, operations: &[&'a OperationFrame]) -> OperationBubbles<'a> {
        let (capacity, has_text) = bubble_capacity(&area);
        let (shown, overflow) = choose_visible(operations, capacity);
        OperationBubbles { shown, overflow, area, has_text }
    }

    /// Returns each visible operation with its area.
    pub fn areas(&self) -> impl Iterator<Item = (&'a OperationFrame, Area)> {
        self.shown.iter().enumerate().map(|(i, &operation)| {
            let slot = self.slot(i);
            let width = BUBBLE_PADDING_PX + CHAR_WIDTH_PX * caption(operation).chars().count() as f64;
            (operation, Area { w: slot.w.min(if self.has_text { width } else { slot.w }), ..slot })
        })
    }

    fn slot(&self, i: usize) -> Area {
        let (Area { x, y, w, .. }, i) = (self.area, i as f64);
        if self.has_text {
            Area { x, y: y + i * BUBBLE_PITCH_PX, w, h: BUBBLE_HEIGHT_PX }
        } else {
            Area { x: x + i * ICON_WIDTH_PX, y, w: ICON_WIDTH_PX, h: ICON_HEIGHT_PX }
        }
    }
}

pub fn draw_operations(brush: &Brush, bubbles: &OperationBubbles, selected: Option<OperationId>) {
    let OperationBubbles { shown, overflow, has_text, .. } = bubbles;
    let at = |i: usize| {
        let Area { x, y, w, h } = bubbles.slot(i);
        point(if *has_text { x } else { x + w / 2.0 }, y + h / 2.0)
    };
    for (i, operation) in shown.iter().enumerate() {
        let selected = selected == Some(operation.id);
        if *has_text {
            draw_bubble(brush, at(i), bubbles.area.w, operation, selected);
            continue;
        }
        draw_outcome(brush, at(i), operation.outcome, 7.5);
        if selected {
            brush.circle(at(i), 10.5);
            brush.stroke(&brush.palette.text, 1.6);
        }
    }
    if *overflow > 0 {
        let Point { x, y } = at(shown.len());
        if *has_text {
            draw_outcome(brush, point(x + 14.0, y), Outcome::Pending, 7.0);
        }
        let (x, align) = if *has_text { (x + 26.0, Align::Left) } else { (x, Align::Centre) };
        let font = brush.palette.mono(500, if *has_text { 12.0 } else { 11.0 });
        brush.outlined_text(&format!("+{overflow}"), point(x, y + 4.0), font, &brush.palette.text_secondary, align);
    }
}

/// Chooses the newest operations, but always includes the oldest pending one, which may be blocking the others. If the
/// pending ones do not fit, the last slot is left for their count, which is also returned. `operations` must list the
/// pending ones last, oldest first.
fn choose_visible<'a>(operations: &[&'a OperationFrame], slots: usize) -> (Vec<&'a OperationFrame>, usize) {
    let all = operations.len();
    let first = operations.iter().position(|operation| operation.outcome == Outcome::Pending).unwrap_or(all);
    let unseen = (all - first).saturating_sub(slots - 1);
    if slots < 2 || unseen < 2 {
        let from = all.saturating_sub(slots).min(first);
        return (operations[from..all.min(from + slots)].to_vec(), 0);
    }
    let mut shown = operations[all - (slots - 1)..].to_vec();
    shown[0] = operations[first];
    (shown, unseen)
}

fn draw_bubble(brush: &Brush, at: Point, max_width: f64, operation: &OperationFrame, selected: bool) {
    let palette = brush.palette;
    let font = palette.mono(400, 12.0);
    let text = abbreviate(brush, operation, font, max_width - BUBBLE_PADDING_PX);
    let (w, h) = (brush.measure(&text, font) + BUBBLE_PADDING_PX, BUBBLE_HEIGHT_PX);
    let y = at.y - h / 2.0;
    let unknown = operation.outcome == Outcome::Indeterminate;
    brush.rounded_rect(at.x, y, w, h, 12.0);
    brush.fill(&palette.background);
    if unknown {
        brush.rounded_rect(at.x, y, w, h, 12.0);
        brush.with_alpha(0.7, || brush.hatch(point(at.x + w / 2.0, at.y), w / 2.0, &palette.border_strong, 6.0));
        brush.rounded_rect(at.x + 24.0, at.y - 8.5, w - 33.0, 17.0, 3.0);
        brush.fill(&palette.background);
        brush.dash(&[3.5, 2.5]);
    }
    brush.rounded_rect(at.x, y, w, h, 12.0);
    brush.stroke(
        if operation.outcome == Outcome::Pending || unknown { &palette.text_muted } else { &palette.text_secondary },
        1.4,
    );
    brush.solid();
    if selected {
        brush.rounded_rect(at.x - 3.5, y - 3.5, w + 7.0, h + 7.0, 15.5);
        brush.stroke(&palette.text, 1.6);
    }
    draw_outcome(brush, point(at.x + 14.0, at.y), operation.outcome, 7.0);
    brush.text(&text, point(at.x + 26.0, at.y + 4.2), font, &palette.text, Align::Left);
}

fn caption(operation: &OperationFrame) -> String {
    match (&operation.result, operation.outcome) {
        (Some(answer), Outcome::Ok) if !answer.is_empty() && answer != "ok" => {
            format!("{} → {answer}", operation.request)
        }
        _ => operation.request.clone(),
    }
}

const MIN_TEXT_WIDTH_PX: f64 = 40.0;

/// Shortens a caption to fit. Drops the first word if that suffices, since the key says more than the operation's name.
fn abbreviate(brush: &Brush, operation: &OperationFrame, font: Font, max_width: f64) -> String {
    let caption = caption(operation);
    let (text, request) = (caption.as_str(), operation.request.as_str());
    let forms =
        [text, request].into_iter().flat_map(|form| [Some(form), form.split_once(' ').map(|(_, object)| object)]);
    let fits = |text: &str| brush.measure(text, font) <= max_width.max(MIN_TEXT_WIDTH_PX);
    forms.flatten().find(|form| fits(form)).map_or_else(|| truncate(brush, text, font, max_width), str::to_owned)
}

fn truncate(brush: &Brush, text: &str, font: Font, max_width: f64) -> String {
    if brush.measure(text, font) <= max_width.max(MIN_TEXT_WIDTH_PX) {
        return text.to_string();
    }
    let mut kept: Vec<char> = text.chars().collect();
    while kept.len() > 4 {
        kept.pop();
        let shorter: String = kept.iter().chain(['…'].iter()).collect();
        if brush.measure(&shorter, font) <= max_width.max(MIN_TEXT_WIDTH_PX) {
            return shorter;
        }
    }
    kept.into_iter().collect()
}

fn draw_outcome(brush: &Brush, at: Point, outcome: Outcome, radius: f64) {
    let palette = brush.palette;
    brush.canvas.set_line_cap("round");
    match outcome {
        Outcome::Pending => {
            brush.circle(at, radius * 0.72);
            brush.stroke(&palette.text_secondary, 1.6);
        }
        Outcome::Ok => {
            brush.circle(at, radius);
            brush.fill(&palette.text);
            brush.check_mark(at, radius * 0.48, &palette.text_inverse, 1.7);
        }
        Outcome::Failed => brush.cross(at, radius * 0.55, &palette.text, 2.2),
        Outcome::Indeterminate => {
            brush.circle(at, radius + 0.4);
            brush.fill(&palette.background);
            brush.dash(&[2.6, 2.0]);
            brush.stroke(&palette.text_secondary, 1.3);
            brush.solid();
            brush.text("?", point(at.x, at.y + 4.0), palette.sans(600, 11.0), &palette.text, Align::Centre);
        }
    }
    brush.canvas.set_line_cap("butt");
}

#[cfg(test)]
mod tests {
    use describe::Time;

    use super::*;

    fn operations(outcomes: &[Outcome]) -> Vec<OperationFrame> {
        let operation = |(i, &outcome): (usize, &Outcome)| OperationFrame {
            id: OperationId { client: NodeId(5), number: i as u64 },
            process: None,
            request: i.to_string(),
            outcome,
            result: None,
            invoked_at: Time(i as u64),
            completed_at: None,
        };
        outcomes.iter().enumerate().map(operation).collect()
    }

    fn shown(outcomes: &[Outcome], slots: usize) -> (String, usize) {
        let operations = operations(outcomes);
        let (shown, overflow) = choose_visible(&operations.iter().collect::<Vec<_>>(), slots);
        (shown.iter().map(|operation| operation.request.as_str()).collect(), overflow)
    }

    #[test]
    fn hit_areas_match_the_drawn_bubbles() {
        let operations = operations(&[Outcome::Ok, Outcome::Pending]);
        let areas = |w: f64, h: f64| {
            let bubbles =
                OperationBubbles::within(Area { x: 10.0, y: 20.0, w, h }, &operations.iter().collect::<Vec<_>>());
            bubbles.areas().map(|(_, area)| area).collect::<Vec<_>>()
        };
        let text = areas(118.0, 84.0);
        assert!(text.iter().all(|area| area.w == BUBBLE_PADDING_PX + CHAR_WIDTH_PX && area.h >= 24.0), "{text:?}");
        assert_eq!(text[1].y - text[0].y, BUBBLE_PITCH_PX);
        assert_eq!(areas(60.0, 18.0).iter().map(|area| area.x).collect::<Vec<_>>(), [10.0, 10.0 + ICON_WIDTH_PX]);
    }

    #[test]
    fn the_oldest_pending_operation_is_always_shown() {
        use Outcome::{Ok, Pending};
        assert_eq!(shown(&[Ok, Ok, Ok, Ok], 3), ("123".into(), 0));
        assert_eq!(shown(&[Ok, Ok, Ok, Pending], 3), ("123".into(), 0));
        assert_eq!(shown(&[Ok, Pending, Pending, Pending], 3), ("123".into(), 0));
        assert_eq!(shown(&[Ok, Pending, Pending, Pending, Pending], 3), ("14".into(), 2));
        assert_eq!(shown(&[Pending, Pending, Pending], 2), ("0".into(), 2));
        assert_eq!(shown(&[Pending, Pending], 1), ("0".into(), 0));
        assert_eq!(shown(&[], 3), (String::new(), 0));
    }
}
