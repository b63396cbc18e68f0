//! Tables and trees.

use describe::Span;
use describe::board::{Cell, Emphasis, Status, TableRow};
use stage::tint::{epoch_label, tint_index};
use text::Text;
use yew::{Html, classes, html};

use super::Context;
use super::history::health_history;
use super::strings::BoardStrings;

/// A long key keeps this many final characters when it is shortened, since keys often differ only there.
const KEPT_TAIL_CHARS: usize = 4;

pub fn table(context: &Context, columns: &[Text], rows: &[TableRow], placeholder: &Text, height: usize) -> Html {
    let width = rows.iter().map(|row| row.cells.len()).chain([columns.len(), 1]).max().unwrap_or(1);
    let header = |(index, title): (usize, &Text)| {
        let is_numeric = index > 0 && rows.iter().any(|row| row.cells.get(index).is_some_and(is_count));
        if title.is_empty() {
            return html! { <td></td> };
        }
        html! { <th scope="col" class={is_numeric.then_some("numeric")}><span>{ title.as_str() }</span></th> }
    };
    let height = height + usize::from(!columns.is_empty());
    html! {
        <table class="board-table" style={format!("--columns:{width};--rows:{height}")}>
            if !columns.is_empty() { <thead><tr>{ for columns.iter().enumerate().map(header) }</tr></thead> }
            <tbody>
                { for rows.iter().map(|table_row| row(context, table_row, width)) }
                if rows.is_empty() {
                    <tr>
                        <td class="muted" style="grid-column:1/-1">
                            { if placeholder.is_empty() { "–" } else { placeholder.as_str() } }
                        </td>
                    </tr>
                }
            </tbody>
        </table>
    }
}

fn row(context: &Context, row: &TableRow, width: usize) -> Html {
    let class = match row.emphasis {
        Emphasis::Normal => None,
        Emphasis::Highlighted => Some("highlighted"),
        Emphasis::Dimmed => Some("dimmed"),
    };
    let cells = row.cells.iter().enumerate().map(|(index, value)| {
        let is_numeric = index > 0 && is_count(value);
        let spans_rest = index + 1 == row.cells.len() && row.cells.len() < width && !is_numeric;
        let style = spans_rest.then(|| format!("grid-column:{}/-1", index + 1));
        if index == 0 {
            html! {
                <th scope="row" {style}>
                    { for (0..row.depth).map(|_| html! { <i class="indent"></i> }) }
                    { cell(context, value) }
                </th>
            }
        } else {
            html! { <td {style} class={is_numeric.then_some("numeric")}>{ cell(context, value) }</td> }
        }
    });
    html! { <tr {class}>{ for cells }</tr> }
}

/// Whether a cell is right-aligned: a number, alone or as the label of a status.
fn is_count(cell: &Cell) -> bool {
    match cell {
        Cell::Number(_) => true,
        Cell::Status(_, label) => label.parse::<i64>().is_ok(),
        _ => false,
    }
}

fn cell(context: &Context, cell: &Cell) -> Html {
    match cell {
        Cell::Empty => Html::default(),
        Cell::Text(text) => html! { <span title={text.to_string()}>{ text.as_str() }</span> },
        Cell::Code(code) => {
            let (head, tail) = split_tail(code);
            html! { <code title={code.clone()}><span>{ head }</span>{ tail }</code> }
        }
        Cell::Number(number) => html! { <code>{ number }</code> },
        Cell::Status(status, label) => status_label(context, *status, label),
        Cell::Nodes(ids) => {
            html! { <span class="board-nodes">{ for ids.iter().map(|id| context.node_button(*id)) }</span> }
        }
        Cell::Epoch(epoch) => {
            html! { <b class={format!("epoch-chip epoch-{}", tint_index(Some(*epoch)))}>{ epoch_label(*epoch) }</b> }
        }
        Cell::Countdown { ends_at, span } => {
            let left = ends_at.since(context.frame.at.time);
            meter(left.0, span.0, left.0 < span.0 / 5, seconds_left(left), "99.9 s".len())
        }
        Cell::HealthHistory(id) => health_history(context, *id),
        Cell::Bar { value, max } => {
            let widest = format!("{max}/{max}").len();
            meter((*value).into(), (*max).into(), value >= max && *value > 0, format!("{value}/{max}"), widest)
        }
    }
}

pub fn status_class(status: Status) -> &'static str {
    match status {
        Status::Ok => "status-ok",
        Status::Warning => "status-warning",
        Status::Critical => "status-critical",
        Status::Pending => "status-pending",
        Status::Absent => "status-absent",
    }
}

fn status_label(context: &Context, status: Status, label: &Text) -> Html {
    let path = match status {
        Status::Ok => "M2.2 6.4l2.6 2.6 5-5.6",
        Status::Warning => "M6 1.8 10.8 10H1.2z",
        Status::Critical => "M2.8 2.8l6.4 6.4M9.2 2.8 2.8 9.2",
        Status::Pending => "M6 2.4a3.6 3.6 0 1 0 .01 0",
        Status::Absent => "M3 6h6",
    };
    html! {
        <b class={classes!("board-status", status_class(status))} title={label.to_string()}>
            <svg width="12" height="12" viewBox="0 0 12 12" aria-hidden="true"><path d={path} /></svg>
            if label.is_empty() {
                <i class="visually-hidden">{ BoardStrings::of(context.strings).status(status) }</i>
            } else {
                <span>{ label.as_str() }</span>
            }
        </b>
    }
}

/// The label takes at least `label_chars`, so that the bar does not move as it changes.
fn meter(value: u64, max: u64, is_urgent: bool, label: String, label_chars: usize) -> Html {
    let percent = value.min(max).saturating_mul(100) / max.max(1);
    html! {
        <b class={classes!("board-meter", is_urgent.then_some("urgent"))}>
            <i style={format!("--filled:{percent}%")}></i>
            <code style={format!("min-width:{label_chars}ch")}>{ label }</code>
        </b>
    }
}

/// Formats a countdown with few enough digits to be read while it runs. Rounds up, so it shows zero only at the end.
fn seconds_left(left: Span) -> String {
    let tenths = left.0.div_ceil(100_000);
    match tenths {
        0..1_000 => format!("{}.{} s", tenths / 10, tenths % 10),
        1_000..10_000 => format!("{} s", tenths.div_ceil(10)),
        _ => format!("{} min", tenths.div_ceil(600)),
    }
}

fn split_tail(code: &str) -> (&str, &str) {
    // A value that is already cut off ends with its size, which would be wrong without its first digits.
    if let Some(cut) = code.rfind("…(").filter(|cut| code.ends_with("B)") && code.len() - cut < 16) {
        return code.split_at(cut + '…'.len_utf8());
    }
    let is_short = code.chars().nth(2 * KEPT_TAIL_CHARS).is_none();
    let tail = code.char_indices().nth_back(KEPT_TAIL_CHARS - 1).filter(|_| !is_short);
    code.split_at(tail.map_or(0, |(index, _)| index))
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn countdowns_round_up() {
        let labels = [0, 1, 9_950_000, 100_000_000, 3_600_000_000].map(|micros| seconds_left(Span(micros)));
        assert_eq!(labels, ["0.0 s", "0.1 s", "10.0 s", "100 s", "60 min"]);
    }

    #[wasm_bindgen_test]
    fn only_the_head_of_a_long_key_can_be_cut() {
        assert_eq!(split_tail("lock-0000000003"), ("lock-000000", "0003"));
        assert_eq!(split_tail("/服务/订单/实例一"), ("/服务/订单", "/实例一"));
        assert_eq!(split_tail("$'k8s'…(2048B)"), ("$'k8s'…", "(2048B)"));
        assert_eq!(split_tail("x"), ("", "x"));
    }
}
