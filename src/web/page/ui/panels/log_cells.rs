//! A replicated log as a row of cells. Dashed cells are not yet durable, filled ones are committed, and underlined
//! ones are applied. Truncated entries are struck through and fall away.

use describe::{AckedWrite, CellState, LogCell, LogView};
use stage::tint::tint_index;
use ui_strings::{Strings, fill};
use worker_api::frame::{Frame, Position};
use yew::{Html, Properties, component, html, use_mut_ref};

#[derive(Properties, PartialEq)]
pub struct LogCellsProps {
    pub strings: &'static Strings,
    pub log: LogView,
    /// Acknowledged writes that were lost.
    pub lost_writes: Vec<AckedWrite>,
    pub max_cells: usize,
    /// The displayed position. A log that shrinks because the user rewinds is not treated as truncated.
    pub at: Position,
}

/// One node's log. Give each instance its own `key`, because it remembers the previous log to detect truncation.
#[component]
pub fn LogCells(props: &LogCellsProps) -> Html {
    let LogCellsProps { strings, log, lost_writes, max_cells, at } = props;
    let tracker = use_mut_ref(TruncationTracker::default);
    tracker.borrow_mut().observe(log, *at);
    // The "N earlier" label takes the space of one cell.
    let is_abbreviated = log.offset > 0 || log.cells.len() > *max_cells;
    let hidden = log.cells.len().saturating_sub(max_cells - usize::from(is_abbreviated));
    let before = log.offset + hidden as u64;
    let tracker = tracker.borrow();
    if log.cells.is_empty() && tracker.truncated.is_empty() && log.snapshot.is_empty() {
        return html! { <p class="muted">{ strings.log_empty }</p> };
    }
    let pointer_labels = |i: usize| {
        let labels: Vec<&str> = log
            .pointers
            .iter()
            .filter(|pointer| pointer.cell as usize == i)
            .map(|pointer| pointer.label.as_str())
            .collect();
        if labels.is_empty() {
            return Html::default();
        }
        html! {
            <span class="log-pointer"><i></i>{ for labels.into_iter().map(|label| html! { <em>{ label }</em> }) }</span>
        }
    };
    html! {
        <div class="log-cells">
            if hidden == 0 && !log.snapshot.is_empty() {
                <span class="earlier-entries snapshot">{ fill(strings.log_snapshot, &[&log.snapshot]) }</span>
            } else if before > 0 {
                <span class="earlier-entries">{ fill(strings.log_before, &[&before]) }</span>
            }
            <ol>
                { for log.cells.iter().enumerate().skip(hidden).map(|(i, cell)| html! {
                    <li key={i}>{ log_cell(strings, cell, lost_writes) }{ pointer_labels(i) }</li>
                }) }
                { for tracker.truncated.iter().enumerate().map(|(i, cell)| html! {
                    <li
                        class="falling"
                        aria-hidden="true"
                        key={format!("fell {}", cell.label)}
                        style={format!("--index:{i}")}
                    >
                        <span class={format!("log-cell epoch-{} truncated", tint_index(cell.epoch))}>
                            { &cell.label }
                        </span>
                    </li>
                }) }
            </ol>
        </div>
    }
}

/// Detects truncation by comparing each log with the previous one.
#[derive(Default)]
struct TruncationTracker {
    at: Position,
    log: LogView,
    /// The cells that the last change of the log removed.
    truncated: Vec<LogCell>,
}

impl TruncationTracker {
    fn observe(&mut self, log: &LogView, at: Position) {
        if at < self.at {
            self.truncated.clear();
        } else if *log != self.log {
            self.truncated = truncated_cells(&self.log, log);
        }
        self.at = at;
        self.log = log.clone();
    }
}

/// Returns the cells of `old` that are missing or different in `new`. Cells without an epoch are never reported:
/// they are overwritten, not truncated.
fn truncated_cells(old: &LogView, new: &LogView) -> Vec<LogCell> {
    let is_retained = |position: u64, cell: &LogCell| {
        // Compaction is not truncation.
        let Some(index) = position.checked_sub(new.offset) else { return true };
        new.cells.get(index as usize).is_some_and(|other| other.label == cell.label)
    };
    let positioned = old.cells.iter().zip(old.offset..);
    positioned
        .filter(|(cell, position)| cell.epoch.is_some() && !is_retained(*position, cell))
        .map(|(cell, _)| cell.clone())
        .collect()
}

/// Returns the acknowledged writes that were lost.
pub fn lost_writes(frame: &Frame) -> Vec<AckedWrite> {
    frame.stats.acked_writes.iter().filter(|entry| entry.is_lost).cloned().collect()
}

/// One log entry. If it is among the lost writes, it is crossed out on every node that still has it.
pub fn log_cell(strings: &'static Strings, cell: &LogCell, lost_writes: &[AckedWrite]) -> Html {
    let is_lost = lost_writes.iter().any(|entry| entry.label == cell.label && entry.epoch == cell.epoch);
    let class = format!("{}{}", cell_class(cell), if is_lost { " lost" } else { "" });
    let title = if is_lost { format!("{} · {}", cell.title, strings.lost_write) } else { cell.title.to_string() };
    html! {
        <span {class} {title}>
            { &cell.label }
            if is_lost { <b aria-hidden="true">{ "✕" }</b><span class="visually-hidden">{ strings.lost_write }</span> }
        </span>
    }
}

fn cell_class(cell: &LogCell) -> String {
    let state = match cell.state {
        CellState::Volatile => "volatile",
        CellState::Durable => "durable",
        CellState::Committed => "committed",
        CellState::Applied => "committed applied",
        CellState::Truncated => "truncated",
    };
    format!("log-cell epoch-{} {state}", tint_index(cell.epoch))
}

#[cfg(test)]
mod tests {
    use describe::{Epoch, EpochKind, Time};
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    fn log(offset: u64, labels: &[&str]) -> LogView {
        let cell = |label: &&str| LogCell {
            summary: String::new(),
            label: (*label).to_string(),
            command: None,
            title: "".into(),
            epoch: Some(Epoch { kind: EpochKind::Epoch, number: 1 }),
            state: CellState::Durable,
        };
        LogView { offset, cells: labels.iter().map(cell).collect(), ..LogView::default() }
    }

    fn at(micros: u64) -> Position {
        Position::at(Time(micros))
    }

    #[wasm_bindgen_test]
    fn truncated_cells_are_shown_until_the_log_changes_again() {
        let mut tracker = TruncationTracker::default();
        let labels =
            |tracker: &TruncationTracker| tracker.truncated.iter().map(|cell| cell.label.clone()).collect::<Vec<_>>();
        tracker.observe(&log(2, &["1:3", "1:4", "1:5"]), at(1));
        tracker.observe(&log(2, &["1:3"]), at(2));
        assert_eq!(labels(&tracker), ["1:4", "1:5"]);
        tracker.observe(&log(2, &["1:3"]), at(3));
        assert_eq!(labels(&tracker).len(), 2, "the log has not changed again");
        tracker.observe(&log(2, &["1:3", "2:1"]), at(4));
        assert!(labels(&tracker).is_empty());
        tracker.observe(&log(3, &["2:1"]), at(5));
        assert!(labels(&tracker).is_empty(), "compaction is not truncation");
        tracker.observe(&log(0, &[]), at(0));
        assert!(labels(&tracker).is_empty(), "rewinding is not truncation");
    }
}
