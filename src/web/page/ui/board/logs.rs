//! The newest entries of each server's log, with equal positions in one column.

use describe::board::ReplicaLog;
use describe::{AckedWrite, LogView};
use stage::descriptions::role_text;
use stage::tint::{epoch_label, tint_index};
use ui_strings::fill;
use yew::{Html, html};

use super::Context;
use super::strings::BoardStrings;
use crate::ui::panels::{log_cell, lost_writes};

const COLUMNS: u64 = 8;

pub fn logs(context: &Context, replicas: &[ReplicaLog]) -> Html {
    let first = replicas.iter().map(|replica| end(&replica.log)).max().unwrap_or_default().saturating_sub(COLUMNS);
    let lost = lost_writes(context.frame);
    let states = ["volatile", "durable", "committed", "committed applied"];
    let key = states.into_iter().zip(BoardStrings::of(context.strings).cell_states);
    html! {
        <>
            <ul class="board-logs">{ for replicas.iter().map(|replica| log_row(context, replica, first, &lost)) }</ul>
            <p class="board-legend" aria-hidden="true">
                { for key.map(|(state, label)| html! {
                    <span><i class={format!("log-cell epoch-0 {state}")}></i>{ label }</span>
                }) }
            </p>
        </>
    }
}

/// Returns the number of entries that the log has ever had, including compacted ones.
fn end(log: &LogView) -> u64 {
    log.offset + log.cells.len() as u64
}

/// `first` is the number of entries before the first column.
fn log_row(
    context: &Context,
    ReplicaLog { node, log, positions }: &ReplicaLog,
    first: u64,
    lost: &[AckedWrite],
) -> Html {
    let strings = context.strings;
    let Some(frame) = context.frame.nodes.get(usize::from(node.0)) else { return Html::default() };
    // A summary stands for the entries that have no cell: compacted ones, or all those of a log that lags far behind.
    let summary = match log.cells.last() {
        Some(last) if end(log) <= first => Some((fill(strings.log_ends, &[&last.label]), COLUMNS / 2)),
        _ if log.snapshot.is_empty() => None,
        None if log.offset <= first => Some((fill(strings.log_snapshot, &[&log.snapshot]), COLUMNS / 2)),
        _ => (log.offset > first).then(|| (fill(strings.log_snapshot, &[&log.snapshot]), log.offset - first)),
    };
    let cells = log.cells.iter().zip(log.offset..).filter(|(_, position)| *position >= first);
    html! {
        <li class={frame.health.is_down().then_some("down")}>
            <div class="board-log-header">
                { context.node_button(*node) }
                if let Some(epoch) = frame.view.epoch {
                    <b class={format!("epoch-chip epoch-{}", tint_index(Some(epoch)))}>{ epoch_label(epoch) }</b>
                }
                <span class="role">{ role_text(frame, strings) }</span>
                { for positions.iter().map(|(label, value)| html! {
                    <span class="position">{ label.as_str() }{ " " }<code>{ value }</code></span>
                }) }
            </div>
            <ol>
                if let Some((summary, columns)) = summary {
                    <li style={format!("grid-column:1/span {columns}")}>
                        <span class="log-cell snapshot" title={summary.clone()}>{ summary.clone() }</span>
                    </li>
                }
                { for cells.map(|(cell, position)| html! {
                    <li style={format!("grid-column:{}", position - first + 1)}>{ log_cell(strings, cell, lost) }</li>
                }) }
            </ol>
        </li>
    }
}
