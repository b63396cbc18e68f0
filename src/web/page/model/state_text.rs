//! A node's state as plain text, for pasting into a question or a bug report.

use describe::{CellState, Vote};
use stage::descriptions::{node_description, role_text};
use stage::selection::node_name;
use ui_strings::{Strings, format};
use worker_api::frame::{Frame, NodeFrame};

pub fn node_state_text(frame: &Frame, node: &NodeFrame, strings: &Strings) -> String {
    let view = &node.view;
    let mut lines = vec![format!("{}, {} s", node_description(node, strings), format::timestamp(frame.at.time))];
    let mut row = |label: &str, value: String| lines.push(format!("{label}: {value}"));
    row(strings.role_row, role_text(node, strings));
    for (label, value) in [(strings.last_row, &view.last), (strings.committed_row, &view.committed)] {
        if let Some(value) = value {
            row(label, value.clone());
        }
    }
    if let Some(log) = &view.log {
        let cells = log.cells.iter().map(|cell| format!("{}{}", cell.label, cell_suffix(cell.state)));
        let before = (log.offset > 0).then(|| format!("(+{})", log.offset));
        row(strings.log_row, before.into_iter().chain(cells).collect::<Vec<_>>().join(" "));
    }
    for tally in &view.tallies {
        let votes = tally.votes.iter().map(|(id, vote)| format!("{}{}", node_name(frame, *id), vote_suffix(*vote)));
        row(&tally.title, votes.collect::<Vec<_>>().join(" "));
    }
    for thread in &view.threads {
        let mark = |index: usize| if thread.current == Some(index as u32) { "▸" } else { "" };
        let lines = thread.lines.iter().enumerate().map(|(index, line)| format!("{}{line}", mark(index)));
        row(&thread.title, format!("{}: {}", thread.state, lines.collect::<Vec<_>>().join("; ")));
    }
    for gauge in &view.gauges {
        row(&gauge.label, format::duration(gauge.ends_at.since(frame.at.time)));
    }
    for extra in &view.rows {
        row(&extra.label, extra.value.to_string());
    }
    lines.join("\n") + "\n"
}

/// `~` is not yet durable, `*` committed, `**` applied and `✕` truncated.
fn cell_suffix(state: CellState) -> &'static str {
    match state {
        CellState::Volatile => "~",
        CellState::Durable => "",
        CellState::Committed => "*",
        CellState::Applied => "**",
        CellState::Truncated => "✕",
    }
}

fn vote_suffix(vote: Vote) -> &'static str {
    match vote {
        Vote::Granted => "+",
        Vote::Pending => "?",
        Vote::Rejected => "−",
    }
}

#[cfg(test)]
mod tests {
    use describe::{LogCell, LogView, NodeView, Row, ThreadView};
    use ui_strings::EN;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn the_text_has_everything_the_inspector_shows() {
        let cell = |label: &str, state| LogCell {
            summary: String::new(),
            label: label.into(),
            title: "".into(),
            command: None,
            epoch: None,
            state,
        };
        let cells = vec![cell("1", CellState::Applied), cell("2", CellState::Volatile)];
        let view = NodeView {
            label: "following".into(),
            last: Some("2".into()),
            log: Some(LogView { offset: 7, cells, ..LogView::default() }),
            rows: vec![Row::new("Disk", "durable to 1")],
            threads: vec![ThreadView {
                title: "t1".into(),
                state: "runs".into(),
                lines: vec!["lock a".into(), "r = x".into()],
                current: Some(1),
                step_command: None,
            }],
            ..NodeView::default()
        };
        let mut frame = Frame::cluster(1, 0);
        frame.nodes[0].view = view;
        let text = node_state_text(&frame, &frame.nodes[0], &EN);
        for line in [
            "n1, following, t1: r = x, runs, 0.000 s",
            "t1: runs: lock a; ▸r = x",
            "Last: 2",
            "Log: (+7) 1** 2~",
            "Disk: durable to 1",
        ] {
            assert!(text.lines().any(|actual| actual == line), "{line} in {text}");
        }
    }
}
