//! A selected operation in full: what came of it, and the messages that it has caused.

use describe::{CellState, LogCell, OperationId, Row};
use worker_api::frame::{Frame, OperationFrame, Outcome};
use yew::{Callback, Html, html};

use super::inspector::rows;
use super::waiting::unblocking;
use crate::intent::Intent;
use crate::panels::glyphs::outcome;
use crate::stage::outcome_words;
use crate::state::DrawerView;
use crate::state::selection::{Selection, name};
use crate::trail::course::{Course, Message};
use crate::words::digits::{span_text, stamp};
use crate::words::{Words, fill};

/// Of more only the newest are listed.
const LISTED: usize = 12;

/// As its client shows it, or else as the trail tells.
pub fn told(frame: &Frame, course: Option<&Course>, id: OperationId) -> Option<OperationFrame> {
    let shown = frame.operations.iter().find(|operation| operation.id == id).cloned();
    shown.or_else(|| course?.frame(frame.at))
}

pub fn operation_title(frame: &Frame, operation: &OperationFrame, words: &Words) -> Html {
    let OperationFrame { id, outcome: how, .. } = operation;
    let stands = format!("{}, {}", name(frame, id.client), outcome_words(*how, words));
    html! { <>{ outcome(*how) }<strong class="mono">{ &operation.request }</strong><span class="dim">{ stands }</span></> }
}

pub fn operation_body(
    frame: &Frame,
    operation: &OperationFrame,
    course: Option<&Course>,
    words: &'static Words,
    on: &Callback<Intent>,
) -> Html {
    let OperationFrame { id, process, invoked_at: invoked, completed_at: ended, result: answer, outcome, .. } =
        operation;
    let at = |label, time| Row::new(label, format!("{} s", stamp(time)));
    let took = ended.unwrap_or(frame.at.time).since(*invoked);
    let own = [
        answer.clone().map(|answer| Row::new(words.answer, answer)),
        Some(at(words.asked_at, *invoked)),
        ended.map(|ended| at(words.ended_at, ended)),
        standing_in_logs(frame, operation, words).map(|found| Row::new(words.in_logs, found)),
        Some(Row::new(if ended.is_some() { words.took } else { words.waited }, span_text(took))),
    ];
    html! {
        <>
            if *outcome == Outcome::Pending { { unblocking(frame, id.client, process.as_deref(), words) } }
            { rows(own.into_iter().flatten()) }
            if let Some(course) = course { { caused(frame, course, words, on) } }
        </>
    }
}

/// What became of a write of which its client was not told, as far as logs are seen: `1:4 on n4 n5, not committed`.
fn standing_in_logs(frame: &Frame, operation: &OperationFrame, words: &Words) -> Option<String> {
    let lanes = || frame.nodes.iter().filter_map(|node| Some((node, node.view.log.as_ref()?)));
    if operation.outcome != Outcome::Indeterminate || lanes().next().is_none() {
        return None;
    }
    let is_it = |cell: &&LogCell| {
        cell.title.strip_suffix(&operation.request).is_some_and(|before| before.is_empty() || before.ends_with(' '))
    };
    let found: Vec<(&str, &LogCell)> =
        lanes().filter_map(|(node, lane)| Some((node.name.as_str(), lane.cells.iter().rev().find(is_it)?))).collect();
    let Some((_, first)) = found.first() else {
        // Of a log that is not shown whole nothing is known.
        return lanes().all(|(_, lane)| lane.offset == 0).then(|| words.in_no_log.to_string());
    };
    let is_agreed = |(_, cell): &(&str, &LogCell)| matches!(cell.state, CellState::Committed | CellState::Applied);
    let names: Vec<&str> = found.iter().map(|(name, _)| *name).collect();
    let stands = if found.iter().any(is_agreed) { words.agreed_at } else { words.not_agreed_at };
    Some(fill(stands, &[&first.label, &names.join(" ")]))
}

/// The messages that it has caused by now, each leading to where it left; and why it came out as it did.
fn caused(frame: &Frame, course: &Course, words: &'static Words, on: &Callback<Intent>) -> Html {
    let sent: Vec<&Message> = course.messages.iter().filter(|message| message.left <= frame.at).collect();
    let earlier = sent.len().saturating_sub(LISTED);
    let last = course.answered.as_ref().filter(|entry| entry.at <= frame.at).unwrap_or(&course.asked);
    let goes = |entry, at| Intent::Messages { entry, at }.on_click(on);
    let row = |message: &&Message| {
        let arrived = match message.ended.filter(|(at, _)| *at <= frame.at) {
            Some((at, true)) => stamp(at.time),
            Some((_, false)) => "✕".into(),
            None => "…".into(),
        };
        let ends = format!("{} → {}", name(frame, message.from), name(frame, message.to));
        html! {
            <li key={message.entry}><button onclick={goes(message.entry, message.left)}>
                <span class="when">{ stamp(message.left.time) }</span><span class="what">{ &message.name }</span><span>{ ends }</span><span class="value">{ arrived }</span>
            </button></li>
        }
    };
    html! {
        <section class="sent">
            if !sent.is_empty() { <h3 class="caption">{ words.its_messages }</h3> }
            if earlier > 0 { <p class="dim">{ fill(words.earlier, &[&earlier]) }</p> }
            <ul>{ for sent[earlier..].iter().map(row) }</ul>
            <p class="drawer-row">
                <button class="outlined" onclick={goes(last.number, last.at)}>{ words.why }</button>
                <button class="plain" onclick={Intent::Drawer(DrawerView::History).on_click(on)}>{ words.view_history }</button>
            </p>
        </section>
    }
}

/// One of a client's, which selects it.
pub fn operation_row(operation: &OperationFrame, on: &Callback<Intent>) -> Html {
    let here = Selection::Operation(operation.id);
    html! {
        <li><button onclick={Intent::Select(Some(here)).on_click(on)}>{ outcome(operation.outcome) }<code>{ &operation.request }</code>
            <span class="dim">{ operation.result.as_deref() }</span><span class="value">{ format!("{} s", stamp(operation.invoked_at)) }</span></button></li>
    }
}

#[cfg(test)]
mod tests {
    use describe::{LogView, NodeId, Time};

    use super::*;
    use crate::words::EN;

    #[test]
    fn a_write_of_unknown_outcome_is_found_in_logs() {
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
        let says = |frame: &Frame| standing_in_logs(frame, &operation, &EN);
        assert_eq!(says(&frame), None, "nobody has a log");
        frame.nodes.iter_mut().take(2).for_each(|node| node.view.log = Some(LogView::default()));
        assert_eq!(says(&frame).as_deref(), Some("none"));
        let cell = |state| LogCell { label: "1:4".into(), title: "1:4 put z 9".into(), epoch: None, state };
        let mut put = |node: usize, state| {
            frame.nodes[node].view.log = Some(LogView { cells: vec![cell(state)], ..LogView::default() });
            says(&frame)
        };
        assert_eq!(put(1, CellState::Durable).as_deref(), Some("1:4 on n2, not committed"));
        assert_eq!(put(0, CellState::Applied).as_deref(), Some("1:4 on n1 n2, committed"));
        // Raft's cells have the request alone as their title.
        let cells = vec![LogCell { title: "put z 9".into(), ..cell(CellState::Durable) }];
        frame.nodes[0].view.log = Some(LogView { cells, ..LogView::default() });
        assert_eq!(says(&frame).as_deref(), Some("1:4 on n1 n2, not committed"));
    }
}
