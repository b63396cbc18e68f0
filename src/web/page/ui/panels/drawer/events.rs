//! The Events view: the trace as a filterable list, with the causes of the selected event. Only the visible rows are
//! in the DOM.

use std::cmp::Reverse;
use std::rc::Rc;

use describe::Time;
use stage::selection::node_name;
use ui_strings::{Strings, fill, format};
use web_sys::{HtmlInputElement, HtmlSelectElement, KeyboardEvent};
use worker_api::frame::Position;
use worker_api::{FaultBar, TraceKind, TraceLine};
use yew::{
    Callback, Event, Html, InputEvent, Properties, TargetCast, classes, component, html, use_memo, use_node_ref,
    use_state_eq,
};

use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::model::trace_cache::TraceCache;
use crate::model::trace_cache::filter::{EventCategory, TraceFilter};
use crate::platform::hooks::{ROW_HEIGHT_PX, row_after_key, use_virtual_list};
use crate::runtime::driver::Driver;
use crate::ui::panels::tracks::fault_label;

/// The length at which a causal chain is cut off.
const MAX_CAUSES: usize = 12;
const MAX_FAULTS: usize = 4;

#[derive(Properties, PartialEq)]
pub struct EventsProps {
    pub strings: &'static Strings,
    pub driver: Rc<Driver>,
    pub view: SharedView,
    pub event: Option<u32>,
    pub version: u32,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn Events(props: &EventsProps) -> Html {
    let EventsProps { strings, driver, view, event, version, on_intent } = props;
    let filter = use_state_eq(TraceFilter::default);
    let list = use_node_ref();
    let names: Vec<String> = view.frame.nodes.iter().map(|node| node.name.clone()).collect();
    let matching: Rc<Vec<u32>> = {
        let driver = driver.clone();
        use_memo(((*filter).clone(), *version, names.clone(), *strings), move |(filter, _, names, strings)| {
            filter.apply(&driver.trace(), names, strings)
        })
    };

    let trace = driver.trace();
    let now = trace.index_at(view.frame.at);
    let current = trace.entries().get(now.saturating_sub(1)).map_or(0, |entry| entry.number);
    // The list scrolls to the last row at or before the playhead, or to the selected row if it is at the playhead.
    let row = matching.partition_point(|number| *number <= current).saturating_sub(1);
    let selected = event.filter(|number| trace.get(*number).is_some_and(|entry| entry.at == view.frame.at));
    let active_row = selected.and_then(|number| matching.binary_search(&number).ok()).unwrap_or(row);
    let rows = use_virtual_list(&list, active_row, matching.len(), 0.6);

    let go_to = {
        let on_intent = on_intent.clone();
        move |entry: &TraceLine| {
            on_intent.emit(Intent::SelectEvent(Some(entry.number)));
            on_intent.emit(Intent::Seek(entry.at));
        }
    };
    let on_key = {
        let (matching, driver, go_to) = (matching.clone(), driver.clone(), go_to.clone());
        Callback::from(move |event: KeyboardEvent| {
            let Some(to) = row_after_key(&event, active_row) else { return };
            let entry = matching.get(to).and_then(|number| driver.trace().get(*number).cloned());
            if let Some(entry) = entry {
                go_to(&entry);
            }
        })
    };

    let lines = matching
        .iter()
        .enumerate()
        .skip(rows.first)
        .take(rows.count)
        .filter_map(|(i, number)| Some((i, trace.get(*number)?)));
    let lines = lines.map(|(i, entry)| {
        let class = classes!(
            "event",
            (entry.number > current).then_some("future"),
            (i == row && entry.number <= current).then_some("now"),
            (*event == Some(entry.number)).then_some("selected"),
            entry.is_routine.then_some("routine"),
            (entry.kind == TraceKind::AssertionFailed).then_some("violation-text"),
        );
        let (go_to, line) = (go_to.clone(), entry.clone());
        html! {
            <div
                {class}
                key={entry.number}
                id={option_id(entry.number)}
                role="option"
                aria-selected={if *event == Some(entry.number) { "true" } else { "false" }}
                aria-setsize={matching.len().to_string()}
                aria-posinset={(i + 1).to_string()}
                style={format!("top:{}px", i as f64 * ROW_HEIGHT_PX)}
                title={entry.text.to_string()}
                onclick={Callback::from(move |_| go_to(&line))}
            >
                { event_cells(strings, &trace, view, entry) }
            </div>
        }
    });

    html! {
        <div class="events">
            { filter_fields(strings, &filter, &names, {
                let filter = filter.setter();
                Callback::from(move |next| filter.set(next))
            }) }
            <p class="caption" role="status">
                { fill(strings.events_count, &[&matching.len(), &trace.entries().len()]) }
                if !trace.is_loaded(view.live.is_some()) { { strings.loading } }
            </p>
            <div
                class="event-list"
                ref={list}
                onscroll={rows.on_scroll}
                onkeydown={on_key}
                tabindex="0"
                role="listbox"
                aria-label={strings.view_events}
                aria-activedescendant={matching.get(active_row).map(|number| option_id(*number))}
            >
                <div style={format!("height:{}px", matching.len() as f64 * ROW_HEIGHT_PX)}>
                    { for lines }
                </div>
            </div>
            if let Some(number) = event { { causal_chain(strings, &trace, view, *number, on_intent) } }
        </div>
    }
}

fn option_id(number: u32) -> String {
    format!("entry-{number}")
}

fn event_label(strings: &Strings, trace: &TraceCache, entry: &TraceLine) -> String {
    match trace.message_name(entry) {
        Some(message) => format!("{} {message}", strings.event_name(entry.kind)),
        None => strings.event_name(entry.kind).to_owned(),
    }
}

/// The filters for text, node and event type.
fn filter_fields(
    strings: &'static Strings,
    filter: &TraceFilter,
    names: &[String],
    on_change: Callback<TraceFilter>,
) -> Html {
    let on_text = {
        let filter = filter.clone();
        on_change.reform(move |event: InputEvent| {
            let text = event.target_unchecked_into::<HtmlInputElement>().value();
            TraceFilter { text, ..filter.clone() }
        })
    };
    let node = {
        let filter = filter.clone();
        on_change.reform(move |event: Event| {
            let value = event.target_unchecked_into::<HtmlSelectElement>().value();
            TraceFilter { node: value.parse().ok(), ..filter.clone() }
        })
    };
    let kind = {
        let filter = filter.clone();
        on_change.reform(move |event: Event| {
            let index = event.target_unchecked_into::<HtmlSelectElement>().selected_index();
            TraceFilter {
                category: EventCategory::ALL.get(index as usize).copied().unwrap_or_default(),
                ..filter.clone()
            }
        })
    };
    html! {
        <div class="event-filters">
            <input
                type="search"
                aria-label={strings.filter}
                placeholder={strings.filter}
                value={filter.text.clone()}
                oninput={on_text}
            />
            <select aria-label={strings.filter_node} onchange={node}>
                <option value="" selected={filter.node.is_none()}>{ strings.all_nodes }</option>
                { for names.iter().enumerate().map(|(i, name)| html! {
                    <option value={i.to_string()} selected={filter.node == Some(i as u16)}>{ name }</option>
                }) }
            </select>
            <select aria-label={strings.filter_kind} onchange={kind}>
                { for EventCategory::ALL.into_iter().map(|kind| html! {
                    <option selected={filter.category == kind}>{ kind_name(kind, strings) }</option>
                }) }
            </select>
        </div>
    }
}

fn kind_name(kind: EventCategory, strings: &Strings) -> &'static str {
    match kind {
        EventCategory::Interesting => strings.kind_notable,
        EventCategory::All => strings.kind_all,
        EventCategory::Messages => strings.kind_messages,
        EventCategory::Timers => strings.kind_timers,
        EventCategory::Disk => strings.kind_disk,
        EventCategory::Clients => strings.kind_clients,
        EventCategory::Notes => strings.kind_notes,
        EventCategory::Faults => strings.kind_faults,
    }
}

/// Lists an entry and its chain of causes, back to a user command or the start of the run.
pub fn causal_chain(
    strings: &'static Strings,
    trace: &TraceCache,
    view: &SharedView,
    number: u32,
    on_intent: &Callback<Intent>,
) -> Html {
    let mut chain = trace.cause_chain(number);
    // A timer that re-arms itself counts as one cause.
    chain.dedup_by(|next, last| (next.node, next.kind, &next.text) == (last.node, last.kind, &last.text));
    let has_more = chain.len() > MAX_CAUSES;
    let effect = trace.get(number).map(|entry| entry.at.time);
    let concurrent =
        effect.map(|effect| concurrent_faults(view, effect, chain.iter().take(MAX_CAUSES).map(|entry| entry.at.time)));

    let causes = chain.into_iter().take(MAX_CAUSES).map(|entry| {
        let (to, number) = (entry.at, entry.number);
        let on_intent = on_intent.clone();
        let go_to = Callback::from(move |_| {
            on_intent.emit(Intent::SelectEvent(Some(number)));
            on_intent.emit(Intent::Seek(to));
        });
        html! { <li key={number}><button onclick={go_to}>{ event_cells(strings, trace, view, entry) }</button></li> }
    });

    html! {
        <div class="event-causes" role="group" aria-label={strings.why}>
            <div class="section-header">
                <span>{ strings.why }</span>
                <button class="button-plain section-note" onclick={Intent::SelectEvent(None).on_click(on_intent)}>
                    { strings.close }
                </button>
            </div>
            <ol>
                { for causes }
                if has_more { <li class="muted">{ "…" }</li> }
            </ol>
            { for concurrent.filter(|faults| !faults.is_empty()).map(|faults| fault_list(strings, faults, on_intent)) }
        </div>
    }
}

/// An event's time, node, name and text.
fn event_cells(strings: &Strings, trace: &TraceCache, view: &SharedView, entry: &TraceLine) -> Html {
    html! {
        <>
            <span class="timestamp">{ format::timestamp(entry.at.time) }</span>
            <b>{ node_name(&view.frame, entry.node) }</b>
            <span class="event-name">{ event_label(strings, trace, entry) }</span>
            <span class="muted">{ entry.text.as_str() }</span>
        </>
    }
}

fn fault_list(strings: &'static Strings, faults: Vec<&FaultBar>, on_intent: &Callback<Intent>) -> Html {
    html! {
        <>
            <h3 class="caption">{ strings.concurrent_faults }</h3>
            <ul>
                { for faults.into_iter().map(|bar| html! {
                    <li key={bar.entry}>
                        <button onclick={Intent::Seek(Position::at(bar.from)).on_click(on_intent)}>
                            <span class="timestamp">{ format::timestamp(bar.from) }</span>
                            <span class="event-name">{ fault_label(bar, strings) }</span>
                        </button>
                    </li>
                }) }
            </ul>
        </>
    }
}

/// Returns the faults that were active between the listed causes and their effect, newest first. The causal chain
/// cannot show them, because a fault sends no message.
fn concurrent_faults(view: &SharedView, effect: Time, causes: impl Iterator<Item = Time>) -> Vec<&FaultBar> {
    let start = causes.min().unwrap_or(effect);
    let faults = view.timeline.faults.iter();
    let mut faults: Vec<&FaultBar> =
        faults.filter(|bar| bar.from <= effect && bar.to.is_none_or(|to| to >= start)).collect();
    faults.sort_by_key(|bar| Reverse(bar.from));
    faults.truncate(MAX_FAULTS);
    faults
}
