//! The Fuzz view: what to fuzz, the fuzzer's progress, and its counterexample.

use std::cmp::Reverse;
use std::rc::Rc;

use itertools::Itertools;
use ui_strings::{Strings, fill};
use web_sys::HtmlSelectElement;
use worker_api::fuzz::{Counterexample, FuzzTarget};
use worker_api::fuzz_stats::{CountsByName, FuzzStats};
use worker_api::seed_queue::campaign_of;
use worker_api::{OptionView, SystemInfo};
use yew::{Callback, Event, Html, Properties, TargetCast, UseStateHandle, component, html, use_state};

use crate::model::fuzzing::{FuzzJob, FuzzProgress, FuzzStatus, changed_options};
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::ui::widgets::diagnostic::diagnostic_view;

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
    // The user's choices. Until there are any, the last job's apply, or else the defaults for the open run.
    let chosen = use_state(|| progress.as_ref().map(|progress| progress.job.clone()));
    let job = chosen.as_ref().map_or_else(|| FuzzJob::default_for(view), |job| job.updated(view));
    let systems = catalog.as_ref().map(|catalog| catalog.as_slice()).unwrap_or_default();

    let is_running = progress.as_ref().is_some_and(|progress| !progress.status.is_finished());
    let start_or_stop = match is_running {
        true => Intent::StopFuzzing,
        false => Intent::StartFuzzing { job: job.clone(), first_seed: FIRST_SEED },
    }
    .on_click(on_intent);
    let label = if is_running { stop_label(strings, progress.as_deref()) } else { strings.fuzz_title };

    html! {
        <div class="fuzzer scroll-area">
            <h3>{ strings.fuzz_title }</h3>
            <p class="muted">{ strings.fuzz_note }</p>
            { job_fields(strings, view, systems, &job, is_running, &chosen) }
            <div class="drawer-row">
                // Start and stop are one button, so that it keeps the focus.
                <button class="button-primary" onclick={start_or_stop}>{ label }</button>
                if let Some(progress) = progress.as_ref().filter(|progress| !is_running && progress.job == job) {
                    { continue_button(strings, progress, on_intent) }
                }
            </div>
            if let Some(progress) = progress { { progress_view(strings, progress, on_intent) } }
        </div>
    }
}

/// The fields for the cluster, the system and the seeded bug. A change stores the edited `job` in `chosen`.
fn job_fields(
    strings: &Strings,
    view: &SharedView,
    systems: &[SystemInfo],
    job: &FuzzJob,
    is_running: bool,
    chosen: &UseStateHandle<Option<FuzzJob>>,
) -> Html {
    let target = &job.target;
    let card = systems.iter().find(|card| card.name == target.system);
    let bugs = card.map(|card| card.bugs.as_slice()).unwrap_or_default();
    let cluster_note = fill(strings.fuzz_cluster_note, &[&view.run.title, &cluster_summary(strings, view)]);

    let on_change = |change: fn(&mut FuzzJob, &Event)| {
        let (chosen, job) = (chosen.clone(), job.clone());
        Callback::from(move |event: Event| {
            let mut job = job.clone();
            change(&mut job, &event);
            chosen.set(Some(job));
        })
    };
    let choose_cluster = on_change(|job, _| job.cluster = Some(String::new()));
    let choose_random = on_change(|job, _| job.cluster = None);
    let choose_system =
        on_change(|job, event| job.target = FuzzTarget { system: selected_value(event), ..FuzzTarget::default() });
    let choose_bug = on_change(|job, event| {
        job.target.bugs = Some(selected_value(event)).filter(|bug| !bug.is_empty()).into_iter().collect()
    });

    let radio = |label: &str, note: &str, checked: bool, onchange: Callback<Event>| {
        html! {
            <label class="checkbox-row">
                <input type="radio" name="fuzz-subject" {checked} {onchange} disabled={is_running} />
                <span>{ label }<small>{ note }</small></span>
            </label>
        }
    };
    let option = |value: &str, title: &str, selected: bool| {
        html! { <option value={value.to_owned()} {selected}>{ title }</option> }
    };
    let system_options = systems.iter().map(|card| option(&card.name, card.title.as_str(), card.name == target.system));
    let bug_options = bugs.iter().map(|(name, title)| option(name, title.as_str(), target.bugs.contains(name)));

    html! {
        <>
            <div role="radiogroup" aria-label={strings.fuzz_subject}>
                { radio(strings.fuzz_cluster, &cluster_note, job.cluster.is_some(), choose_cluster) }
                { radio(strings.fuzz_random, strings.fuzz_random_note, job.cluster.is_none(), choose_random) }
            </div>
            if job.cluster.is_none() {
                <label class="option">
                    <span>{ strings.fuzz_system }</span>
                    <select onchange={choose_system} disabled={is_running}>
                        { for system_options }
                    </select>
                </label>
            }
            <label class="option">
                <span>{ strings.fuzz_bug }</span>
                <select onchange={choose_bug} disabled={is_running}>
                    <option value="" selected={target.bugs.is_empty()}>{ strings.fuzz_no_bug }</option>
                    { for bug_options }
                </select>
            </label>
            if target.bugs.is_empty() && !bugs.is_empty() { <p class="caption">{ strings.fuzz_no_bug_note }</p> }
        </>
    }
}

const FIRST_SEED: u64 = 1;

/// Lists the open run's changed options and its zones.
fn cluster_summary(strings: &Strings, view: &SharedView) -> String {
    let mut parts: Vec<String> = changed_options(view).map(|option| option_label(strings, option)).collect();
    if !view.frame.zones.is_empty() {
        let names: Vec<&str> = view.frame.zones.iter().map(|zone| zone.name.as_str()).collect();
        parts.push(fill(strings.fuzz_zones, &[&names.join(list_separator(strings, "、"))]));
    }
    if parts.is_empty() { strings.fuzz_default_options.to_owned() } else { parts.join(" · ") }
}

/// Formats an option as `voters 5`. A translated page shows the option's title instead of its English name.
fn option_label(strings: &Strings, OptionView { name, title, value, choices, .. }: &OptionView) -> String {
    if !strings.is_translated() {
        return format!("{} {value}", name.replace('_', " "));
    }
    let choice = choices.iter().find(|(choice, _)| choice == value).map_or(value.as_str(), |(_, label)| label);
    format!("{title}{}{choice}", strings.colon)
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

/// Continues with the next campaign, since starting within one would first repeat its earlier runs.
fn continue_button(strings: &Strings, progress: &FuzzProgress, on_intent: &Callback<Intent>) -> Html {
    if !matches!(progress.status, FuzzStatus::Found(_) | FuzzStatus::Stopped | FuzzStatus::NotFound) {
        return Html::default();
    }
    let first_seed = campaign_of(progress.next_seed.saturating_sub(1)).end;
    let resume = Intent::StartFuzzing { job: progress.job.clone(), first_seed }.on_click(on_intent);
    html! { <button class="button-outlined" onclick={resume}>{ fill(strings.fuzz_continue, &[&first_seed]) }</button> }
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
    let class =
        if matches!(progress.status, FuzzStatus::Found(_)) { "fuzzer-status violated" } else { "fuzzer-status" };
    html! {
        <>
            <p {class} role="status">{ status }</p>
            { match &progress.status {
                FuzzStatus::Shrinking { attempts, counterexample: Some(counterexample), .. } => html! {
                    <>
                        <p>{ counterexample.message.as_str() }</p>
                        <p class="muted mono">
                            { fill(strings.fuzz_size, &[&counterexample.command_count, attempts]) }
                        </p>
                    </>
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
        <div class="counterexample">
            <p>{ &counterexample.message }<code>{ &counterexample.property_name }</code></p>
            <p class="muted">
                { fill(strings.fuzz_reproduced, &[&counterexample.command_count, &counterexample.seed]) }
            </p>
            <button class="button-primary" onclick={replay}>{ strings.fuzz_replay }</button>
        </div>
    }
}

fn statistics(strings: &Strings, progress: &FuzzProgress) -> Html {
    let FuzzStats { meaningful_runs: effective, faults, milestones, messages, known_problems, .. } = &progress.stats;
    let runs = progress.runs;
    let rate = runs as f64 / progress.seconds.max(0.001);
    let rate = if rate < 10.0 { format!("{rate:.1}") } else { format!("{rate:.0}") };
    let mut by_count = faults.iter().collect_vec();
    by_count.sort_by_key(|(_, count)| Reverse(**count));
    html! {
        <dl class="detail-list">
            <dt>{ strings.fuzz_runs }</dt>
            <dd>
                { runs }
                <span class="note">
                    { fill(strings.fuzz_rate, &[&rate]) }
                    { format!(" · {:.1} s", progress.seconds) }
                </span>
            </dd>
            <dt>{ strings.fuzz_effective_runs }</dt>
            <dd>{ effective }<span class="note own-line">{ strings.fuzz_effective_runs_note }</span></dd>
            if !known_problems.is_empty() {
                <dt>{ strings.fuzz_known_problems }</dt>
                <dd>
                    <ul class="sampled-options">
                        { for known_problems.iter().map(|(name, count)| html! { <li>{ name }<b>{ count }</b></li> }) }
                    </ul>
                </dd>
            }
            if !faults.is_empty() {
                <dt>{ strings.fuzz_faults }</dt>
                <dd>
                    <ul class="sampled-options">
                        { for by_count.into_iter().map(|(name, count)| match strings.fault(name) {
                            Some(description) => html! {
                                <li>{ description }{ " " }<small>{ name }</small><b>{ count }</b></li>
                            },
                            None => html! { <li>{ name }<b>{ count }</b></li> },
                        }) }
                    </ul>
                </dd>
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
            <dd>
                { fill(strings.of, &[&(runs_by_name.len() - missing.len()), &runs_by_name.len()]) }
                if !missing.is_empty() {
                    <span class="note own-line">
                        { fill(strings.fuzz_not_covered, &[&missing.join(list_separator(strings, "、"))]) }
                    </span>
                }
            </dd>
        </>
    }
}
