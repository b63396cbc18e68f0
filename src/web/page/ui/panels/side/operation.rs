//! The inspector for an operation: its outcome, and the messages that it caused.

use describe::{CellState, LogCell, OperationId, Row};
use stage::descriptions::outcome_text;
use stage::followed_operation::CausedMessage;
use stage::selection::{Selection, node_name};
use ui_strings::format::{duration, timestamp};
use ui_strings::{Strings, fill};
use worker_api::frame::{Frame, OperationFrame, Outcome};
use yew::{Callback, Html, html};

use super::inspector::definition_list;
use super::wait_graph::unblock_hints;
use crate::model::intent::Intent;
use crate::model::panel::DrawerView;
use crate::model::trace_cache::operation::OperationTrace;
use crate::ui::widgets::glyphs::outcome_glyph;

/// Only the newest messages are listed.
const MAX_LISTED_MESSAGES: usize = 12;

/// Finds an operation in the frame or, if the frame no longer has it, rebuilds it from its trace.
pub fn find_operation(frame: &Frame, trace: Option<&OperationTrace>, id: OperationId) -> Option<OperationFrame> {
    let shown = frame.operations.iter().find(|operation| operation.id == id).cloned();
    shown.or_else(|| trace?.frame(frame.at))
}

pub fn operation_title(frame: &Frame, operation: &OperationFrame, strings: &Strings) -> Html {
    let OperationFrame { id, outcome: result, .. } = operation;
    let status = format!("{}, {}", node_name(frame, id.client), outcome_text(*result, strings));
    html! {
        <>
            { outcome_glyph(*result) }
            <strong class="mono">{ &operation.request }</strong>
            <span class="muted">{ status }</span>
        </>
    }
}

pub fn operation_body(
    frame: &Frame,
    operation: &OperationFrame,
    trace: Option<&OperationTrace>,
    strings: &'static Strings,
    on_intent: &Callback<Intent>,
) -> Html {
    let OperationFrame { id, process, invoked_at, completed_at, result: response, outcome, .. } = operation;
    let at = |label, time| Row::new(label, format!("{} s", timestamp(time)));
    let took = completed_at.unwrap_or(frame.at.time).since(*invoked_at);
    let details = [
        response.clone().map(|response| Row::new(strings.response, response)),
        Some(at(strings.invoked, *invoked_at)),
        completed_at.map(|ended| at(strings.completed, ended)),
        log_status(frame, operation, strings).map(|found| Row::new(strings.in_logs, found)),
        Some(Row::new(if completed_at.is_some() { strings.latency } else { strings.pending_for }, duration(took))),
    ];
    html! {
        <>
            if *outcome == Outcome::Pending { { unblock_hints(frame, id.client, process.as_deref(), strings) } }
            { definition_list(details.into_iter().flatten()) }
            if let Some(trace) = trace { { caused_messages(frame, trace, strings, on_intent) } }
        </>
    }
}

/// Looks up an indeterminate write in the visible logs, giving a text such as `1:4 on n4 n5, not committed`.
fn log_status(frame: &Frame, operation: &OperationFrame, strings: &Strings) -> Option<String> {
    let logs = || frame.nodes.iter().filter_map(|node| Some((node, node.view.log.as_ref()?)));
    if operation.outcome != Outcome::Indeterminate || logs().next().is_none() {
        return None;
    }
    let is_this_write = |cell: &&LogCell| cell.command.as_ref() == Some(&operation.request);
    let found: Vec<(&str, &LogCell)> = logs()
        .filter_map(|(node, log)| Some((node.name.as_str(), log.cells.iter().rev().find(is_this_write)?)))
        .collect();
    let Some((_, first)) = found.first() else {
        // Absence is certain only if every log is shown from its start.
        return logs().all(|(_, log)| log.offset == 0).then(|| strings.in_no_log.to_string());
    };
    let is_committed = |(_, cell): &(&str, &LogCell)| matches!(cell.state, CellState::Committed | CellState::Applied);
    let names: Vec<&str> = found.iter().map(|(name, _)| *name).collect();
    let template = if found.iter().any(is_committed) { strings.committed_on } else { strings.uncommitted_on };
    Some(fill(template, &[&first.label, &names.join(" ")]))
}

/// Lists the messages that the operation has caused so far. Each row opens its send in the space-time diagram.
fn caused_messages(
    frame: &Frame,
    trace: &OperationTrace,
    strings: &'static Strings,
    on_intent: &Callback<Intent>,
) -> Html {
    let sent: Vec<&CausedMessage> = trace.messages.iter().filter(|message| message.sent <= frame.at).collect();
    let earlier = sent.len().saturating_sub(MAX_LISTED_MESSAGES);
    let last = trace.completion.as_ref().filter(|entry| entry.at <= frame.at).unwrap_or(&trace.invocation);
    let show_messages = |entry, at| Intent::ShowInDiagram { entry, at }.on_click(on_intent);
    let row = |message: &&CausedMessage| {
        let arrived = match message.ended.filter(|(at, _)| *at <= frame.at) {
            Some((at, true)) => timestamp(at.time),
            Some((_, false)) => "✕".into(),
            None => "…".into(),
        };
        let ends = format!("{} → {}", node_name(frame, message.from), node_name(frame, message.to));
        html! {
            <li key={message.entry}>
                <button onclick={show_messages(message.entry, message.sent)}>
                    <span class="timestamp">{ timestamp(message.sent.time) }</span>
                    <span class="event-name">{ &message.name }</span>
                    <span>{ ends }</span>
                    <span class="detail-value">{ arrived }</span>
                </button>
            </li>
        }
    };
    html! {
        <section class="sent-messages">
            if !sent.is_empty() { <h3 class="caption">{ strings.show_messages }</h3> }
            if earlier > 0 { <p class="muted">{ fill(strings.earlier, &[&earlier]) }</p> }
            <ul>{ for sent[earlier..].iter().map(row) }</ul>
            <p class="drawer-row">
                <button class="button-outlined" onclick={show_messages(last.number, last.at)}>{ strings.why }</button>
                <button class="button-plain" onclick={Intent::OpenDrawer(DrawerView::History).on_click(on_intent)}>
                    { strings.view_history }
                </button>
            </p>
        </section>
    }
}

/// A row in a client's list of operations. A click selects the operation.
pub fn operation_row(operation: &OperationFrame, on_intent: &Callback<Intent>) -> Html {
    let selection = Selection::Operation(operation.id);
    html! {
        <li>
            <button onclick={Intent::Select(Some(selection)).on_click(on_intent)}>
                { outcome_glyph(operation.outcome) }
                <code>{ &operation.request }</code>
                <span class="muted">{ operation.result.as_deref() }</span>
                <span class="detail-value">{ format!("{} s", timestamp(operation.invoked_at)) }</span>
            </button>
        </li>
    }
}

#[cfg(test)]
mod tests {
    use describe::{LogView, NodeId, Time};
    use ui_strings::EN;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn an_indeterminate_write_is_looked_up_in_the_logs() {
        let operation = OperationFrame {
            id: OperationId { client: NodeId(2), number: 1 },
            process: None,
            request: "put z 9".into(),
            outcome: Outcome::Indeterminate,
            result: None,
            invoked_at: Time(0),
            completed_at: None,
        };
        let mut frame = Frame::cluster(2, 1);
        let status = |frame: &Frame| log_status(frame, &operation, &EN);
        assert_eq!(status(&frame), None, "no node has a log");
        frame.nodes.iter_mut().take(2).for_each(|node| node.view.log = Some(LogView::default()));
        assert_eq!(status(&frame).as_deref(), Some("none"));
        let cell = |state| LogCell {
            summary: String::new(),
            label: "1:4".into(),
            title: "".into(),
            command: Some("put z 9".into()),
            epoch: None,
            state,
        };
        let mut put = |node: usize, state| {
            frame.nodes[node].view.log = Some(LogView { cells: vec![cell(state)], ..LogView::default() });
            status(&frame)
        };
        assert_eq!(put(1, CellState::Durable).as_deref(), Some("1:4 on n2, not committed"));
        assert_eq!(put(0, CellState::Applied).as_deref(), Some("1:4 on n1 n2, committed"));
        let cells = vec![LogCell { command: Some("put z 8".into()), ..cell(CellState::Durable) }];
        frame.nodes[0].view.log = Some(LogView { cells, ..LogView::default() });
        assert_eq!(status(&frame).as_deref(), Some("1:4 on n2, not committed"), "n1 has another write");
    }
}
