//! The editor for the clients' workload: the kind of operations and their interval.

use ui_strings::Strings;
use web_sys::HtmlSelectElement;
use worker_api::ScheduleEntryView;
use worker_api::frame::Position;
use yew::{Callback, Event, Html, Properties, TargetCast, component, html, use_state_eq};

use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;

#[derive(Properties, PartialEq)]
pub struct WorkloadEditorProps {
    pub strings: &'static Strings,
    pub view: SharedView,
    pub on_intent: Callback<Intent>,
}

/// The selectable intervals between two operations of a client.
const INTERVALS: [&str; 7] = ["10s", "5s", "2s", "1s", "500ms", "100ms", "10ms"];

#[component]
pub fn WorkloadEditor(props: &WorkloadEditorProps) -> Html {
    let WorkloadEditorProps { strings, view, on_intent } = props;
    let clients = view.simulated_clients();
    let current = current_workload(&view.schedule, view.frame.at);
    let kind = use_state_eq(|| current.as_ref().map(|(kind, _)| kind.clone()).unwrap_or_default());
    let interval = use_state_eq(|| current.map_or_else(|| "2s".to_string(), |(_, interval)| interval));
    let choose = {
        let kind = kind.setter();
        Callback::from(move |event: Event| kind.set(event.target_unchecked_into::<HtmlSelectElement>().value()))
    };
    let rate = {
        let interval = interval.setter();
        Callback::from(move |event: Event| interval.set(event.target_unchecked_into::<HtmlSelectElement>().value()))
    };
    let apply = {
        let commands = workload_commands(&clients, &kind, &interval);
        Intent::RunCommand(commands.clone()).on_click(on_intent)
    };
    let description =
        view.run.workloads.iter().find(|(name, _)| *name == *kind).map(|(_, description)| description.clone());
    let custom_interval = (!INTERVALS.contains(&interval.as_str())).then(|| (*interval).clone());
    html! {
        <>
            <label class="option">
                <span>{ strings.workload_kind }<small>{ description.as_deref() }</small></span>
                <select onchange={choose}>
                    <option value="" selected={kind.is_empty()}>{ strings.workload_none }</option>
                    { for view.run.workloads.iter().map(|(name, _)| html! {
                        <option value={name.clone()} selected={*name == *kind}>{ name }</option>
                    }) }
                </select>
            </label>
            <label class="option">
                <span>{ strings.workload_every }</span>
                <select onchange={rate}>
                    { for custom_interval.iter().map(|own| html! { <option selected=true>{ own }</option> }) }
                    { for INTERVALS.iter().map(|rate| html! {
                        <option selected={*interval == *rate}>{ *rate }</option>
                    }) }
                </select>
            </label>
            <div class="dialog-actions">
                <button class="button-outlined" onclick={apply}>{ strings.workload_apply }</button>
            </div>
        </>
    }
}

/// Returns the kind and interval of the last `workload` command at or before `now`, unless it is `off`.
fn current_workload(schedule: &[ScheduleEntryView], now: Position) -> Option<(String, String)> {
    let mut current = None;
    for entry in schedule.iter().filter(|entry| entry.at <= now) {
        let words: Vec<&str> = entry.line.split(' ').collect();
        match words.as_slice() {
            ["workload", _, kind, "every", interval, ..] => {
                current = Some(((*kind).to_string(), (*interval).to_string()))
            }
            ["workload", _, "off"] => current = None,
            _ => {}
        }
    }
    current
}

/// Returns one script line per client. An empty `kind` turns the workload off.
fn workload_commands(clients: &[String], kind: &str, interval: &str) -> String {
    let line = |client: &String| match kind {
        "" => format!("workload {client} off"),
        kind => format!("workload {client} {kind} every {interval}"),
    };
    clients.iter().map(line).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use describe::Time;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn the_current_workload_is_read_from_the_schedule() {
        let at = |time: u64| Position::at(Time(time));
        let entry = |time: u64, line: &str| ScheduleEntryView {
            at: at(time),
            line: line.into(),
            caption: None,
            no_effect: None,
        };
        let schedule = [entry(1, "workload c1 writes every 2s"), entry(5, "crash n1"), entry(9, "workload c1 off")];
        assert_eq!(current_workload(&schedule, at(0)), None);
        assert_eq!(current_workload(&schedule, at(5)), Some(("writes".into(), "2s".into())));
        assert_eq!(current_workload(&schedule, at(9)), None);
    }

    #[wasm_bindgen_test]
    fn every_client_gets_a_workload_command() {
        let clients = ["c1".to_string(), "c2".to_string()];
        assert_eq!(workload_commands(&clients, "", "1s"), "workload c1 off\nworkload c2 off");
        assert_eq!(
            workload_commands(&clients, "reads", "1s"),
            "workload c1 reads every 1s\nworkload c2 reads every 1s"
        );
    }
}
