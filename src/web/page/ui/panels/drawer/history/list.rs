//! The operations as a list, which is also the accessible alternative to the canvas. Only the visible rows are in
//! the DOM.

use std::rc::Rc;

use ui_strings::Strings;
use web_sys::KeyboardEvent;
use worker_api::frame::Position;
use worker_api::history::{HistoryView, OperationView};
use yew::{Callback, Html, Properties, classes, component, html, use_node_ref};

use super::layout::HistoryLayout;
use super::order::{OrderIndex, Placement};
use crate::model::verdict::{operation_label, position_text, recording_location};
use crate::platform::hooks::{ROW_HEIGHT_PX, row_after_key, use_virtual_list};

#[derive(Properties, PartialEq)]
pub struct OperationListProps {
    pub strings: &'static Strings,
    pub history: Rc<HistoryView>,
    pub layout: Rc<(HistoryLayout, OrderIndex)>,
    /// The playhead, or `None` for an imported history.
    pub now: Option<Position>,
    pub active: Option<u32>,
    /// Only this many operations are listed, from the first.
    pub visible_count: usize,
    pub on_select: Callback<u32>,
}

#[component]
pub fn OperationList(props: &OperationListProps) -> Html {
    let OperationListProps { strings, history, now, active, visible_count: count, on_select, .. } = props;
    let list = use_node_ref();
    let is_future = |at: Position| now.is_some_and(|now| at > now);
    let invoked_count = history.operations.partition_point(|operation| !is_future(operation.invoked_at));
    let count = *count;

    // The list scrolls to the active operation, or else to the last one invoked before the playhead.
    let row = active.map_or(invoked_count.saturating_sub(1), |active| active as usize);
    let rows = use_virtual_list(&list, row, 0, 0.5);
    let on_key = {
        let on_select = on_select.clone();
        Callback::from(move |event: KeyboardEvent| {
            if let Some(to) = row_after_key(&event, row).filter(|to| *to < count) {
                on_select.emit(to as u32);
            }
        })
    };
    let lines = history.operations.iter().enumerate().take(count).skip(rows.first).take(rows.count);

    html! {
        <div
            class="event-list"
            ref={list}
            onscroll={rows.on_scroll}
            onkeydown={on_key}
            tabindex="0"
            role="listbox"
            aria-label={strings.operations}
            aria-activedescendant={active.map(option_id)}
        >
            <div style={format!("height:{}px", count as f64 * ROW_HEIGHT_PX)}>
                { for lines.map(|(i, operation)| operation_row(props, i, operation, is_future(operation.invoked_at))) }
            </div>
        </div>
    }
}

fn operation_row(props: &OperationListProps, i: usize, operation: &OperationView, is_future: bool) -> Html {
    let OperationListProps { strings, history, layout, now, active, visible_count: count, on_select } = props;
    let placement = layout.1.placement(history, i as u32);
    let is_active = *active == Some(i as u32);
    let class = classes!(
        "event",
        is_future.then_some("future"),
        is_active.then_some("selected"),
        (placement == Placement::Unexplained).then_some("violation-text"),
    );

    let when = if now.is_some() {
        position_text(operation.invoked_at, true)
    } else {
        recording_location(strings, history, operation)
    };
    let position = match placement {
        Placement::Ordered { position, .. } => format!("#{position}"),
        Placement::Unexplained => format!("✕ {}", strings.unexplained),
        _ => String::new(),
    };

    html! {
        <div
            {class}
            key={i}
            id={option_id(i as u32)}
            role="option"
            aria-selected={if is_active { "true" } else { "false" }}
            aria-setsize={count.to_string()}
            aria-posinset={(i + 1).to_string()}
            style={format!("top:{}px", i as f64 * ROW_HEIGHT_PX)}
            onclick={on_select.reform(move |_| i as u32)}
        >
            <span class="timestamp">{ when }</span>
            <b>{ history.rows.get(operation.row as usize).map(|row| row.name.clone()) }</b>
            <span class="event-name">{ operation_label(operation) }</span>
            <span class="muted">{ position }</span>
        </div>
    }
}

fn option_id(operation: u32) -> String {
    format!("operation-{operation}")
}
