//! The verdict above a history, and the details of one operation below it.

use ui_strings::{Strings, fill};
use worker_api::history::{Anomaly, Citation, HistoryView};
use yew::{Callback, Html, html};

use super::order::Placement;
use crate::model::intent::Intent;
use crate::model::verdict::{
    HistoryVerdict, checked_model_text, operation_label, position_text, recording_location, verdict_text,
};
use crate::ui::widgets::icons::{Icon, icon};

/// The verdict, any conflict behind it, and the number of operations. `on_first_error` is `None` if there is no error
/// to show; `on_select` selects an operation.
pub fn verdict_banner(
    strings: &'static Strings,
    history: &HistoryView,
    visible_count: usize,
    verdict: HistoryVerdict,
    is_run: bool,
    on_first_error: Option<Callback<()>>,
    on_select: &Callback<u32>,
) -> Html {
    let (class, symbol) = match verdict {
        HistoryVerdict::NoModel | HistoryVerdict::Unknown => ("history-verdict", Icon::Dot),
        HistoryVerdict::Holds => ("history-verdict", Icon::Check),
        HistoryVerdict::HoldsUntil(_) => ("history-verdict future", Icon::Check),
        HistoryVerdict::Violated(_) => ("history-verdict violated", Icon::Warning),
    };
    let mut counts = fill(strings.history_counts, &[&visible_count, &history.rows.len()]);
    if !history.faults.is_empty() {
        counts += &format!(" · {}: {}", strings.track_faults, history.faults.len());
    }
    let checked_model = checked_model_text(strings, history);
    let conflict = history.check.as_ref().and_then(|report| report.conflict.as_ref());
    html! {
        <div {class} role="status">
            { icon(symbol) }
            <div>
                <p>{ verdict_text(strings, history, verdict, is_run) }</p>
                if let Some(conflict) = conflict {
                    { for conflict.messages.iter().zip(&conflict.citations).map(|(message, citation)| {
                        let link = |citation| linked_sentence(strings, history, citation, on_select);
                        let linked = citation.as_ref().and_then(link);
                        linked.unwrap_or_else(|| html! { <p>{ message.as_str() }</p> })
                    }) }
                }
                <p class="muted">{ checked_model.map(|checked_model| format!("{checked_model} · ")) }{ counts }</p>
            </div>
            if let Some(on_first_error) = on_first_error {
                <button class="button-outlined" title="E" onclick={on_first_error.reform(|_| ())}>
                    { strings.first_error }
                </button>
            }
        </div>
    }
}

/// Renders a sentence about a conflict, with its line or entry number as a link to that operation.
fn linked_sentence(
    strings: &'static Strings,
    history: &HistoryView,
    citation: &Citation,
    on_select: &Callback<u32>,
) -> Option<Html> {
    let operation = citation.operation;
    let location = recording_location(strings, history, history.operations.get(operation as usize)?);
    let (before, after) = citation.message.split_once(Citation::PLACEHOLDER)?;
    let on_select = on_select.reform(move |_| operation);
    Some(html! {
        <p class="conflict">
            { before }
            <button class="operation-link" onclick={on_select}>{ &location }</button>
            { after }
        </p>
    })
}

/// An anomaly's name, and the part that each operation plays in it.
pub fn anomaly_steps(strings: &'static Strings, history: &HistoryView, anomaly: &Anomaly) -> Html {
    html! {
        <div class="padded">
            <p><b>{ anomaly.name.as_str() }</b></p>
            <ol>
                { for anomaly.steps.iter().filter_map(|step| {
                    let operation = history.operations.get(step.operation as usize)?;
                    let location = recording_location(strings, history, operation);
                    Some(html! {
                        <li>
                            <span class="muted">{ location }</span>
                            { " " }
                            <code>{ operation_label(operation) }</code>
                            { " " }
                            { &step.description }
                        </li>
                    })
                }) }
            </ol>
        </div>
    }
}

/// The faults of an imported history, for screen readers.
pub fn accessible_fault_list(strings: &'static Strings, history: &HistoryView) -> Html {
    html! {
        <ul class="visually-hidden" aria-label={strings.track_faults}>
            { for history.faults.iter().map(|bar| {
                let to = bar.to.map(|to| to.0.to_string());
                html! { <li>{ format!("{}: {} – {}", bar.label, bar.from.0, to.unwrap_or_default()) }</li> }
            }) }
        </ul>
    }
}

/// The active operation's label, its times, and its position in the order shown.
pub fn operation_details(
    strings: &'static Strings,
    history: &HistoryView,
    active: Option<u32>,
    placement: Option<Placement>,
    is_run: bool,
    on_show_messages: &Callback<u32>,
    on_intent: &Callback<Intent>,
) -> Html {
    let operation = active.and_then(|active| Some((active, history.operations.get(active as usize)?)));
    let Some(((active, operation), placement)) = operation.zip(placement) else {
        return html! { <div class="operation-details muted" role="status">{ strings.history_hint }</div> };
    };
    let row = history.rows.get(operation.row as usize).map(|row| row.name.clone());
    let when = match operation.completed_at {
        Some(ended) if is_run => {
            format!("{} – {} s", position_text(operation.invoked_at, true), position_text(ended, true))
        }
        None if is_run => format!("{} s –", position_text(operation.invoked_at, true)),
        _ => recording_location(strings, history, operation),
    };
    let sentence = match placement {
        Placement::Unexplained => strings.unexplained_response.to_owned(),
        Placement::Ordered { position, total } => fill(strings.order_position, &[&position, &total]),
        Placement::Omitted => strings.omitted_from_order.to_owned(),
        Placement::Failed => strings.failed_without_effect.to_owned(),
        Placement::AfterViolation => strings.after_the_error.to_owned(),
        Placement::Unchecked => String::new(),
    };
    let to = operation.invoked_at;
    html! {
        <div
            class={if placement == Placement::Unexplained { "operation-details violated" } else { "operation-details" }}
            role="status"
        >
            <p><b>{ row }</b><code>{ operation_label(operation) }</code><span class="muted mono">{ when }</span></p>
            if !sentence.is_empty() { <p>{ sentence }</p> }
            if is_run {
                <p class="drawer-row">
                    <button class="button-outlined" onclick={on_show_messages.reform(move |_| active)}>
                        { strings.show_messages }
                    </button>
                    <button class="button-plain" onclick={Intent::Seek(to).on_click(on_intent)}>
                        { strings.jump_to }
                    </button>
                </p>
            }
        </div>
    }
}
