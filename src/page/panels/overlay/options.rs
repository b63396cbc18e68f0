//! The Options dialog: cluster size, latency, workload, seeded bugs, seed and other options. Each change is a script
//! line.

use web_sys::HtmlSelectElement;
use worker_api::{Diagnostic, OptionView, SeededBugView};
use yew::{Callback, Event, Html, Properties, TargetCast, component, html, use_effect_with, use_node_ref};

use super::workload::WorkloadEditor;
use crate::intent::Intent;
use crate::panels::diagnostic::diagnostic_view;
use crate::panels::field::Field;
use crate::state::shared_view::SharedView;
use crate::strings::{Strings, fill};

pub fn options_panel(
    strings: &'static Strings,
    view: Option<&SharedView>,
    diagnostic: Option<&Diagnostic>,
    on_intent: &Callback<Intent>,
) -> Html {
    let Some(view) = view else { return Html::default() };
    let run = &view.run;
    let seed = on_intent.reform(|value: String| Intent::ChangeSetting(format!("seed {value}")));
    let (sizes, others): (Vec<&OptionView>, Vec<&OptionView>) = run.options.iter().partition(|option| option.is_size);
    html! {
        <>
            <p class="dim">{ strings.options_note }</p>
            if let Some(diagnostic) = diagnostic { { diagnostic_view(strings, diagnostic) } }
            if !sizes.is_empty() { <h3>{ strings.cluster_size }</h3> }
            { for sizes.into_iter().map(|option| option_row(option, diagnostic.is_some(), strings, on_intent)) }
            { latency_presets(run.options.as_slice(), strings, on_intent) }
            <WorkloadEditor {strings} view={view.clone()} on_intent={on_intent.clone()} />
            // Seeded bugs come before the many other options, because users look for them.
            if !run.bugs.is_empty() { <h3>{ strings.seeded_bugs }</h3> }
            { for run.bugs.iter().map(|bug| bug_row(bug, strings, on_intent)) }
            <h3>{ strings.other_options }</h3>
            <label class="option"><span>{ strings.seed }</span><Field value={run.seed.to_string()} is_number=true has_error={diagnostic.is_some()} on_submit={seed} /></label>
            { for others.into_iter().map(|option| option_row(option, diagnostic.is_some(), strings, on_intent)) }
        </>
    }
}

/// Message latencies for one rack, three zones and three continents.
const LATENCY_PRESETS: [&str; 3] = ["500us", "2ms", "60ms"];

fn latency_presets(options: &[OptionView], strings: &Strings, on_intent: &Callback<Intent>) -> Html {
    let Some(latency) = options.iter().find(|option| option.name == "latency") else { return Html::default() };
    let named = LATENCY_PRESETS.into_iter().zip([strings.one_rack, strings.three_zones, strings.three_continents]);
    html! {
        <div class="presets" role="group" aria-label={strings.network_latency}>
            { for named.map(|(value, label)| {
                let pressed = if latency.value == value { "true" } else { "false" };
                let set = Intent::ChangeSetting(format!("option latency {value}")).on_click(on_intent);
                html! { <button aria-pressed={pressed} onclick={set}>{ label }<small>{ value.replace("500us", "0.5 ms").replace("ms", " ms").replace("  ", " ") }</small></button> }
            }) }
        </div>
    }
}

fn option_row(option: &OptionView, has_error: bool, strings: &Strings, on_intent: &Callback<Intent>) -> Html {
    let name = option.name.clone();
    let set = on_intent.reform(move |value: String| Intent::ChangeSetting(format!("option {name} {value}")));
    let range = option.choices.is_empty().then(|| option.range.to_string());
    let is_changed = option.value != option.default;
    let default = is_changed.then(|| fill(strings.default_value, &[&option.default]));
    let field = if option.choices.is_empty() {
        html! { <Field value={option.value.clone()} is_number={option.is_size} {has_error} on_submit={set} /> }
    } else {
        html! { <OptionSelect option={option.clone()} {has_error} on_change={set} /> }
    };
    // A translated page shows the option's title first and its English name second.
    let script_name = option.name.replace('_', " ");
    let title = option.title.to_string();
    let (heading, subheading) = if strings.is_translated() { (title, script_name) } else { (script_name, title) };
    let notes = [Some(subheading), range, default].into_iter().flatten().collect::<Vec<_>>().join(" · ");
    html! {
       <label class={if is_changed { "option set" } else { "option" }} key={option.name.clone()} title={format!("option {} {}", option.name, option.value)}>
           <span>{ heading }<small>{ notes }</small></span>{ field }
       </label>
    }
}

#[derive(Properties, PartialEq)]
struct OptionSelectProps {
    option: OptionView,
    has_error: bool,
    on_change: Callback<String>,
}

/// A drop-down list that returns to the run's value when a choice is refused.
#[component]
fn OptionSelect(OptionSelectProps { option, has_error, on_change }: &OptionSelectProps) -> Html {
    let select = use_node_ref();
    {
        let select = select.clone();
        use_effect_with((option.value.clone(), *has_error), move |(value, _)| {
            if let Some(select) = select.cast::<HtmlSelectElement>() {
                select.set_value(value);
            }
        });
    }
    let change = on_change.reform(|event: Event| event.target_unchecked_into::<HtmlSelectElement>().value());
    html! {
        <select ref={select} onchange={change}>
            { for option.choices.iter().map(|(choice, label)| html! {
                <option value={choice.clone()} selected={*choice == option.value}>{ choice_label(choice, label) }</option>
            }) }
        </select>
    }
}

/// Returns a choice's translation, followed by its spelling in scripts if that differs.
fn choice_label(choice: &str, label: &str) -> String {
    if choice == label { choice.to_owned() } else { format!("{label}（{choice}）") }
}

fn bug_row(bug: &SeededBugView, strings: &Strings, on_intent: &Callback<Intent>) -> Html {
    let (name, state) = (bug.name.clone(), if bug.is_enabled { "off" } else { "on" });
    let toggle = on_intent.reform(move |_: Event| Intent::ChangeSetting(format!("flaw {name} {state}")));
    let violates = (!bug.violates.is_empty()).then(|| fill(strings.bug_violates, &[&bug.violates]));
    html! {
        <label class="flaw" key={bug.name.clone()}>
            <input type="checkbox" checked={bug.is_enabled} onchange={toggle} /><span>{ &bug.title }<small>{ violates }</small></span>
        </label>
    }
}
