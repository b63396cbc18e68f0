//! The Fuzz view: the target, the fuzzer's progress, and its counterexample.

use std::cmp::Reverse;
use std::rc::Rc;

use itertools::Itertools;
use web_sys::HtmlSelectElement;
use worker_api::SystemInfo;
use worker_api::fuzz::{Counterexample, FuzzTarget};
use worker_api::fuzz_stats::{CountsByName, FuzzStats};
use yew::{Callback, Event, Html, Properties, TargetCast, component, html, use_state};

use crate::intent::Intent;
use crate::panels::diagnostic::diagnostic_view;
use crate::state::shared_view::SharedView;
use crate::strings::{Strings, fill};
use crate::workers::fuzzer::{FuzzProgress, FuzzStatus};

#[derive(Properties, PartialEq)]
pub struct FuzzPanelProps {
    pub strings: &'static Strings,
    pub view: SharedView,
    pub catalog: Option<Rc<Vec<SystemInfo>>>,
    pub progress: Option<Rc<FuzzProgress>>,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn FuzzPanel(props: &FuzzPanelProps) -> Html {
    let FuzzPanelProps { strings, view, catalog, progress, on_intent } = props;
    let current = current_target(view);
    let initial = progress.as_ref().map(|progress| progress.target.clone()).unwrap_or_else(|| current.clone());
    let chosen = use_state(|| FuzzTarget { options: Vec::new(), ..initial });
    let keeps_options = use_state(|| true);
    let options = if chosen.system == current.system { current.options } else { Vec::new() };
    let kept_options: Vec<String> =
        options.iter().map(|(name, selected_value)| option_label(strings, view, name, selected_value)).collect();
    let target = FuzzTarget { options: if *keeps_options { options } else { Vec::new() }, ..(*chosen).clone() };
    let systems = catalog.as_ref().map(|catalog| catalog.as_slice()).unwrap_or_default();
    let card = systems.iter().find(|card| card.name == target.system);
    let bugs = card.map(|card| card.bugs.as_slice()).unwrap_or_default();
    let choose_system = {
        let chosen = chosen.clone();
        move |event: Event| chosen.set(FuzzTarget { system: selected_value(&event), ..FuzzTarget::default() })
    };
    let choose_bug = {
        let chosen = chosen.clone();
        move |event: Event| {
            let bug = Some(selected_value(&event)).filter(|bug| !bug.is_empty());
            chosen.set(FuzzTarget { bugs: bug.into_iter().collect(), ..(*chosen).clone() });
        }
    };
    let toggle_keep = {
        let keeps_options = keeps_options.clone();
        move |_: Event| keeps_options.set(!*keeps_options)
    };
    let is_running = progress.as_ref().is_some_and(|progress| !progress.status.is_finished());
    let start_or_stop = match is_running {
        true => Intent::StopFuzzing,
        false => Intent::StartFuzzing { target: target.clone(), first_seed: FIRST_SEED },
    }
    .on_click(on_intent);
    html! {
        <div class="hunt scroll">
            <h3>{ strings.fuzz_title }</h3>
            <p class="dim">{ strings.fuzz_note }</p>
            <label class="option"><span>{ strings.fuzz_system }</span>
                <select onchange={choose_system} disabled={is_running}>
                    { for systems.iter().map(|card| html! {
                        <option value={card.name.clone()} selected={card.name == target.system}>{ card.title.as_str() }</option>
                    }) }
                </select></label>
            <label class="option"><span>{ strings.fuzz_bug }</span>
                <select onchange={choose_bug} disabled={is_running}>
                    <option value="" selected={target.bugs.is_empty()}>{ strings.fuzz_no_bug }</option>
                    { for bugs.iter().map(|(name, title)| html! {
                        <option value={name.clone()} selected={target.bugs.contains(name)}>{ title.as_str() }</option>
                    }) }
                </select></label>
            if target.bugs.is_empty() && !bugs.is_empty() { <p class="caption">{ strings.fuzz_no_bug_note }</p> }
            if !kept_options.is_empty() {
                <label class="flaw"><input type="checkbox" checked={*keeps_options} onchange={toggle_keep} disabled={is_running} />
                    <span>{ fill(strings.fuzz_keep_options, &[&kept_options.join(list_separator(strings, "；"))]) }</span></label>
            }
            <div class="drawer-row">
                // Start and stop are one button, so that it keeps the focus.
                <button class="primary" onclick={start_or_stop}>{ if is_running { stop_label(strings, progress.as_deref()) } else { strings.fuzz_title } }</button>
                if let Some(progress) = progress.as_ref().filter(|progress| !is_running && progress.target == target) { { continue_button(strings, progress, on_intent) } }
            </div>
            if let Some(progress) = progress { { progress_view(strings, progress, on_intent) } }
        </div>
    }
}

const FIRST_SEED: u64 = 1;

/// Returns the current run's system, with its non-default options and its seeded bugs.
fn current_target(view: &SharedView) -> FuzzTarget {
    let run = &view.run;
    let changed = run.options.iter().filter(|option| option.value != option.default);
    FuzzTarget {
        system: run.system.clone(),
        options: changed.map(|option| (option.name.clone(), option.value.clone())).collect(),
        bugs: run.bugs.iter().filter(|bug| bug.is_enabled).map(|bug| bug.name.clone()).collect(),
    }
}

/// Formats an option as `voters 5`. A translated page shows the option's title instead of its English name.
fn option_label(strings: &Strings, view: &SharedView, name: &str, selected_value: &str) -> String {
    let option = view.run.options.iter().find(|option| option.name == name).filter(|_| strings.is_translated());
    let Some(option) = option else { return format!("{} {selected_value}", name.replace('_', " ")) };
    let choice =
        option.choices.iter().find(|(choice, _)| choice == selected_value).map_or(selected_value, |(_, label)| label);
    format!("{}{}{choice}", option.title, strings.colon)
}

/// Returns `chinese` on a translated page, and a comma otherwise.
fn list_separator(strings: &Strings, chinese: &'static str) -> &'static str {
    if strings.is_translated() { chinese } else { ", " }
}

fn selected_value(event: &Event) -> String {
    event.target_unchecked_into::<HtmlSelectElement>().value()
}

fn stop_label(strings: &Strings, progress: Option<&FuzzProgress>) -> &'static str {
    match progress.map(|progress| &progress.status) {
        Some(FuzzStatus::Shrinking { counterexample: Some(_), .. }) => strings.fuzz_stop_shrinking,
        _ => strings.stop,
    }
}

/// Continues after the counterexample's seed, or from the seed at which fuzzing stopped.
fn continue_button(strings: &Strings, progress: &FuzzProgress, on_intent: &Callback<Intent>) -> Html {
    let first_seed = match &progress.status {
        FuzzStatus::Found(counterexample) => counterexample.seed + 1,
        FuzzStatus::Stopped | FuzzStatus::NotFound => progress.next_seed,
        _ => return Html::default(),
    };
    let target = progress.target.clone();
    let resume = Intent::StartFuzzing { target: target.clone(), first_seed }.on_click(on_intent);
    html! { <button class="outlined" onclick={resume}>{ fill(strings.fuzz_continue, &[&first_seed]) }</button> }
}

fn progress_view(strings: &'static Strings, progress: &FuzzProgress, on_intent: &Callback<Intent>) -> Html {
    let status = match &progress.status {
        FuzzStatus::Fuzzing => fill(strings.fuzz_running, &[&progress.worker_count]),
        FuzzStatus::Shrinking { seed, .. } => fill(strings.fuzz_shrinking, &[seed]),
        FuzzStatus::Found(counterexample) => fill(strings.fuzz_found, &[&counterexample.description]),
        FuzzStatus::NotFound => strings.fuzz_not_found.to_owned(),
        FuzzStatus::Stopped => strings.fuzz_stopped.to_owned(),
        FuzzStatus::Crashed => strings.fuzz_crashed.to_owned(),
        FuzzStatus::Rejected(_) => String::new(),
    };
    let class = if matches!(progress.status, FuzzStatus::Found(_)) { "stand bad" } else { "stand" };
    html! {
        <>
            <p {class} role="status">{ status }</p>
            { match &progress.status {
                FuzzStatus::Shrinking { attempts, counterexample: Some(counterexample), .. } => html! {
                    <><p>{ counterexample.message.as_str() }</p><p class="dim mono">{ fill(strings.fuzz_size, &[&counterexample.command_count, attempts]) }</p></>
                },
                FuzzStatus::Found(counterexample) => counterexample_view(strings, counterexample, on_intent),
                FuzzStatus::Rejected(diagnostic) => diagnostic_view(strings, diagnostic),
                _ => Html::default(),
            } }
            { statistics(strings, progress) }
        </>
    }
}

fn counterexample_view(strings: &Strings, counterexample: &Rc<Counterexample>, on_intent: &Callback<Intent>) -> Html {
    let replay = {
        let counterexample = counterexample.clone();
        Intent::OpenCounterexample(counterexample.clone()).on_click(on_intent)
    };
    html! {
        <div class="find">
            <p>{ &counterexample.message }<code>{ &counterexample.property }</code></p>
            <p class="dim">{ fill(strings.fuzz_reproduced, &[&counterexample.command_count, &counterexample.seed]) }</p>
            <button class="primary" onclick={replay}>{ strings.fuzz_replay }</button>
        </div>
    }
}

fn statistics(strings: &Strings, progress: &FuzzProgress) -> Html {
    let FuzzStats { runs, meaningful_runs: effective, faults, milestones, messages, .. } = &progress.stats;
    let rate = *runs as f64 / progress.seconds.max(0.001);
    let rate = if rate < 10.0 { format!("{rate:.1}") } else { format!("{rate:.0}") };
    let by_count = faults.iter().sorted_by_key(|(_, count)| Reverse(**count)).collect_vec();
    html! {
        <dl class="rows">
            <dt>{ strings.fuzz_runs }</dt>
            <dd>{ runs }<span class="note">{ fill(strings.fuzz_rate, &[&rate]) }{ format!(" · {:.1} s", progress.seconds) }</span></dd>
            <dt>{ strings.fuzz_effective_runs }</dt>
            <dd>{ effective }<span class="note said">{ strings.fuzz_effective_runs_note }</span></dd>
            if !faults.is_empty() {
                <dt>{ strings.fuzz_faults }</dt>
                <dd><ul class="drawn">{ for by_count.into_iter().map(|(name, count)| match strings.fault(name) {
                    Some(description) => html! { <li>{ description }{ " " }<small>{ name }</small><b>{ count }</b></li> },
                    None => html! { <li>{ name }<b>{ count }</b></li> },
                }) }</ul></dd>
            }
            { coverage(strings.fuzz_messages, messages, strings) }
            { coverage(strings.fuzz_milestones, milestones, strings) }
        </dl>
    }
}

/// Shows how many of the message types or milestones were covered, and lists the others.
fn coverage(label: &'static str, runs_by_name: &CountsByName, strings: &Strings) -> Html {
    if runs_by_name.is_empty() {
        return Html::default();
    }
    let missing: Vec<&str> =
        runs_by_name.iter().filter(|(_, runs)| **runs == 0).map(|(name, _)| name.as_str()).collect();
    html! {
        <>
            <dt>{ label }</dt>
            <dd>{ fill(strings.of, &[&(runs_by_name.len() - missing.len()), &runs_by_name.len()]) }
                if !missing.is_empty() { <span class="note said">{ fill(strings.fuzz_not_covered, &[&missing.join(list_separator(strings, "、"))]) }</span> }</dd>
        </>
    }
}
