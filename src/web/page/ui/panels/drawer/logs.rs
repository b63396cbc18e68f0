//! The Logs view: every node's log, with equal positions aligned in columns.

use describe::{AckedWrite, LogView};
use stage::descriptions::role_text;
use stage::selection::Selection;
use stage::tint::{epoch_label, tint_index};
use ui_strings::{Strings, fill};
use worker_api::frame::NodeFrame;
use yew::{Callback, Html, html};

use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::ui::panels::log_cells::{log_cell, lost_writes};

/// The number of newest positions shown. A node's view has no more entries than this.
const MAX_COLUMNS: u64 = 16;

pub fn logs(strings: &'static Strings, view: &SharedView, on_intent: &Callback<Intent>) -> Html {
    let replicas: Vec<(&NodeFrame, &LogView)> =
        view.frame.nodes.iter().filter_map(|node| Some((node, node.view.log.as_ref()?))).collect();
    if replicas.is_empty() {
        return html! { <p class="muted padded">{ strings.no_logs }</p> };
    }
    let lost_entries = lost_writes(&view.frame);
    let end = replicas.iter().map(|(_, log)| log.offset + log.cells.len() as u64).max().unwrap_or_default();
    let begin = end.saturating_sub(MAX_COLUMNS);
    html! {
        <div class="logs" style={format!("--columns:{}", (end - begin).max(1))}>
            if begin > 0 { <p class="caption">{ fill(strings.older_positions, &[&begin]) }</p> }
            <ul>
                {
                    for replicas
                        .into_iter()
                        .map(|(node, log)| log_row(strings, (node, log), begin, &lost_entries, on_intent))
                }
            </ul>
        </div>
    }
}

fn log_row(
    strings: &'static Strings,
    (node, log): (&NodeFrame, &LogView),
    begin: u64,
    lost_entries: &[AckedWrite],
    on_intent: &Callback<Intent>,
) -> Html {
    let selection = Selection::Node(node.id);
    let position = |index: usize| log.offset + index as u64;
    let cells = log.cells.iter().enumerate().filter(|(index, _)| position(*index) >= begin);
    // For a log that ends before the first column, only its last entry is named.
    let lagging_tail = log.cells.last().filter(|_| log.offset + log.cells.len() as u64 <= begin);
    let pointers = |index: usize| {
        let labels = log.pointers.iter().filter(move |pointer| pointer.cell as usize == index);
        labels.map(|pointer| pointer.label.as_str()).collect::<Vec<_>>().join(" ")
    };
    html! {
        <li key={node.name.clone()}>
            <button class="log-header" onclick={Intent::Select(Some(selection)).on_click(on_intent)}>
                <strong>{ &node.name }</strong>
                <span class="muted">{ role_text(node, strings) }</span>
                if let Some(epoch) = node.view.epoch {
                    <span class={format!("epoch-chip epoch-{}", tint_index(Some(epoch)))}>{ epoch_label(epoch) }</span>
                }
            </button>
            if log.cells.is_empty() && log.snapshot.is_empty() {
                <p class="muted">{ strings.log_empty }</p>
            } else {
                <ol class="aligned-log">
                    if log.offset > begin && !log.snapshot.is_empty() {
                        <li style={format!("grid-column:1/{}", log.offset - begin + 1)}>
                            <span class="log-cell snapshot">{ fill(strings.log_snapshot, &[&log.snapshot]) }</span>
                        </li>
                    }
                    if let Some(last) = lagging_tail {
                        <li style="grid-column:1/5">
                            <span class="log-cell snapshot">{ fill(strings.log_ends, &[&last.label]) }</span>
                        </li>
                    }
                    { for cells.map(|(index, cell)| {
                        let column = position(index) - begin + 1;
                        html! {
                            <li key={index} style={format!("grid-column:{column}")}>
                                { log_cell(strings, cell, lost_entries) }
                                <em>{ pointers(index) }</em>
                            </li>
                        }
                    }) }
                </ol>
            }
        </li>
    }
}
