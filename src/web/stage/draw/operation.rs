//! A client's latest operations: hollow if pending, ✓ if ok, ✕ if failed, and ? if the outcome is unknown.

use describe::{NodeId, Span};
use ui_strings::fill;
use worker_api::frame::{Frame, OperationFrame, Outcome};

use super::Scene;
use super::strip::strike_out;
use crate::brush::{Align, Brush};
use crate::placement::card::Sections;
use crate::placement::geometry::{Area, Point, point};
use crate::placement::layout::{Layout, Pattern};
use crate::selection::Selection;

/// A request that has been pending this long is said to be waiting.
const NOTICEABLE_WAIT: Span = Span::seconds(1);

/// Returns every operation on the stage, with its row.
pub fn operation_rows<'a>(layout: &Layout, frame: &'a Frame) -> Vec<(&'a OperationFrame, Area)> {
    let cards = layout.nodes(frame).filter_map(|(node, placement)| Some((node.id, placement.sections(node)?)));
    cards.flat_map(|(id, sections)| rows(frame, id, &sections)).collect()
}

/// Whether a click on an operation's row selects it. The first click on a card always selects the node.
pub fn takes_clicks(operation: &OperationFrame, selection: Option<Selection>) -> bool {
    match selection {
        Some(Selection::Node(id)) => id == operation.id.client,
        Some(Selection::Operation(other)) => other.client == operation.id.client,
        _ => false,
    }
}

fn rows<'a>(frame: &'a Frame, client: NodeId, sections: &Sections) -> Vec<(&'a OperationFrame, Area)> {
    let own: Vec<&OperationFrame> = frame.operations.iter().filter(|operation| operation.id.client == client).collect();
    visible(&own, sections.operations.count).iter().copied().zip(sections.operations.iter()).collect()
}

/// Chooses the newest operations up to the oldest pending one, which the others wait for. `operations` must list the
/// pending ones last, oldest first.
fn visible<'a, 'f>(operations: &'a [&'f OperationFrame], rows: usize) -> &'a [&'f OperationFrame] {
    let completed = operations.iter().take_while(|operation| operation.outcome != Outcome::Pending).count();
    let start = (completed + 1).min(operations.len()).saturating_sub(rows);
    &operations[start..operations.len().min(start + rows)]
}

/// Says in a word or two that a client is waiting, or that its last request did not succeed.
pub(super) fn request_state(scene: Scene, client: NodeId) -> Option<String> {
    let own = || scene.frame.operations.iter().filter(|operation| operation.id.client == client);
    let pending = own().find(|operation| operation.outcome == Outcome::Pending);
    let waited = pending.map(|operation| scene.frame.at.time.since(operation.invoked_at));
    if let Some(waited) = waited.filter(|waited| *waited >= NOTICEABLE_WAIT) {
        return Some(fill(scene.words().waiting_for, &[&(waited.0 / 1_000_000)]));
    }
    match own().rfind(|operation| operation.outcome != Outcome::Pending)?.outcome {
        Outcome::Failed => Some(scene.words().failed.to_owned()),
        Outcome::Indeterminate => Some(scene.words().no_answer.to_owned()),
        Outcome::Ok | Outcome::Pending => None,
    }
}

pub(super) fn draw_operations(scene: Scene, client: NodeId, sections: &Sections) {
    let (brush, palette, size) = (scene.brush, scene.brush.palette, sections.metrics.font * sections.scale * 0.94);
    let rows = rows(scene.frame, client, sections);
    let node = scene.frame.nodes.get(usize::from(client.0));
    let is_idle = rows.is_empty() && node.is_some_and(|node| node.view.data.is_empty() && !node.health.is_down());
    if let Some(row) = sections.operations.iter().next().filter(|_| is_idle && scene.layout.pattern != Pattern::Service)
    {
        let line = row.moved(point(size * 0.25, 0.0));
        brush.text_in(scene.words().idle, line, palette.sans(400, size), &palette.text_muted, Align::Left);
    }

    for (operation, row) in rows {
        if scene.options.selection == Some(Selection::Operation(operation.id)) {
            brush.rounded_area(row, 4.0);
            brush.stroke(&palette.text, 1.4);
        }
        let icon = point(row.x + size * 0.7, row.centre().y);
        let line = Area { x: row.x + size * 1.55, w: row.w - size * 1.55, ..row };
        let is_lost = scene.frame.stats.lost_operations.iter().any(|(id, _)| *id == operation.id);
        let colour = if is_lost { &palette.harm } else { &palette.text };
        let font = palette.mono(400, size);
        let mut captions = with_response(operation).into_iter().chain(abbreviations(&operation.request));
        let caption = captions.find(|text| brush.fitting_font(text, font, line.w).is_some());
        let w = brush.text_fitted(caption.as_ref().unwrap_or(&operation.request), line, font, colour, Align::Left);
        if is_lost {
            strike_out(brush, Area { w, ..line }, colour);
            brush.text("!", point(icon.x, icon.y + size * 0.36), palette.sans(800, size), colour, Align::Centre);
        } else {
            draw_outcome(brush, icon, operation.outcome, size * 0.42);
        }
    }
}

/// Returns the ways to show a response that says more than "ok", the longest first: after the request, and after its verb
/// or alone if the request has only one argument, as a read does.
fn with_response(operation: &OperationFrame) -> Vec<String> {
    let response = operation.result.as_ref().filter(|_| operation.outcome == Outcome::Ok);
    let Some(response) = response.filter(|response| !["", "ok"].contains(&response.as_str())) else {
        return Vec::new();
    };
    let verb = operation.request.split_once(' ').filter(|(_, argument)| !argument.contains(' ')).map(|(verb, _)| verb);
    let with_request =
        [operation.request.as_str()].into_iter().chain(verb).map(|request| format!("{request} → {response}"));
    with_request.chain(verb.map(|_| format!("→ {response}"))).collect()
}

/// Returns a request, and shorter forms that keep its last word, which is its value.
fn abbreviations(request: &str) -> Vec<String> {
    let mut forms = vec![request.to_owned()];
    if let Some(((verb, _), (_, value))) = request.split_once(' ').zip(request.rsplit_once(' ')) {
        forms.extend([format!("{verb} … {value}"), format!("… {value}")]);
    }
    forms
}

fn draw_outcome(brush: &Brush, at: Point, outcome: Outcome, radius: f64) {
    let palette = brush.palette;
    brush.canvas.set_line_cap("round");
    match outcome {
        Outcome::Pending => {
            brush.circle(at, radius * 0.8);
            brush.stroke(&palette.text_secondary, 1.4);
        }
        Outcome::Ok => brush.check_mark(at, radius * 0.9, &palette.ok, 1.9),
        Outcome::Failed => brush.cross(at, radius * 0.75, &palette.critical, 2.1),
        Outcome::Indeterminate => {
            let font = palette.sans(800, radius * 2.4);
            brush.text("?", point(at.x, at.y + radius * 0.86), font, &palette.text, Align::Centre);
        }
    }
    brush.canvas.set_line_cap("butt");
}

#[cfg(test)]
mod tests {
    use describe::{OperationId, Time};

    use super::*;

    #[test]
    fn the_oldest_pending_operation_is_always_visible() {
        let shown = |completed: u32, pending: u32, rows: usize| {
            let operation = |number: u32| OperationFrame {
                id: OperationId { client: NodeId(0), number: number.into() },
                process: None,
                request: number.to_string(),
                outcome: if number < completed { Outcome::Ok } else { Outcome::Pending },
                result: None,
                invoked_at: Time::ZERO,
                completed_at: None,
            };
            let all: Vec<OperationFrame> = (0..completed + pending).map(operation).collect();
            let all: Vec<&OperationFrame> = all.iter().collect();
            visible(&all, rows).iter().map(|operation| operation.request.as_str()).collect::<String>()
        };
        assert_eq!(shown(3, 0, 2), "12");
        assert_eq!(shown(3, 4, 2), "23");
        assert_eq!(shown(3, 4, 1), "3");
        assert_eq!(shown(0, 4, 2), "01");
        assert_eq!(shown(2, 1, 0), "");
    }
}
