//! The Options dialog: the main options and, folded, the zones, workload, seeded bugs and other options. Each change is
//! a script line. For a new cluster it is also the form that sets it up.

mod zones;

use describe::Span;
use stage::zones::rtt_text;
use stage::zones::strings::ZoneStrings;
use ui_strings::{Strings, fill};
use worker_api::{Diagnostic, NEW_CLUSTER, OptionView, SeededBugView};
use yew::{Callback, Event, Html, html};

use self::zones::ZoneEditor;
use super::workload::WorkloadEditor;
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::ui::widgets::diagnostic::diagnostic_view;
use crate::ui::widgets::field::Field;
use crate::ui::widgets::select::Select;

pub fn options_panel(
    strings: &'static Strings,
    view: Option<&SharedView>,
    diagnostic: Option<&Diagnostic>,
    on_intent: &Callback<Intent>,
) -> Html {
    let Some(view) = view else { return Html::default() };
    let run = &view.run;
    let (is_new, zone_strings) = (run.scenario == NEW_CLUSTER, ZoneStrings::of(strings));
    let seed = on_intent.reform(|value: String| Intent::ChangeSetting(format!("seed {value}")));
    let (main, others): (Vec<&OptionView>, Vec<&OptionView>) = run.options.iter().partition(|option| option.is_main);
    let row = |option: &&OptionView| option_row(option, diagnostic.is_some(), strings, on_intent);
    let changed = others.iter().filter(|option| option.value != option.default).count();
    let enabled = run.bugs.iter().filter(|bug| bug.is_enabled).count();

    let zones = html! {
        <ZoneEditor
            {strings}
            topology={view.frame.topology()}
            roster={view.frame.roster()}
            default_rtt={default_rtt(&run.options)}
            has_error={diagnostic.is_some()}
            on_intent={on_intent.clone()}
        />
    };
    let bugs = run.bugs.iter().map(|bug| bug_row(bug, strings, on_intent));
    let other_options = html! {
        <>
            <label class="option">
                <span>{ strings.seed }</span>
                <Field
                    value={run.seed.to_string()}
                    is_number=true
                    has_error={diagnostic.is_some()}
                    on_submit={seed}
                />
            </label>
            <>{ for others.iter().map(row) }</>
        </>
    };

    html! {
        <>
            <p class="muted">{ if is_new { zone_strings.new_cluster_note } else { strings.options_note } }</p>
            if let Some(diagnostic) = diagnostic { { diagnostic_view(strings, diagnostic) } }
            <>{ for main.iter().map(row) }</>
            { fold(zone_strings.zones, view.frame.zones.len(), zones) }
            if !run.workloads.is_empty() && !view.simulated_clients().is_empty() {
                { fold(strings.workload, 0, html! {
                    <WorkloadEditor {strings} view={view.clone()} on_intent={on_intent.clone()} />
                }) }
            }
            if !run.bugs.is_empty() { { fold(strings.seeded_bugs, enabled, bugs.collect()) } }
            { fold(strings.other_options, changed, other_options) }
            if is_new {
                <div class="form-footer">
                    <button class="button-primary" onclick={Intent::ClosePanel.on_click(on_intent)}>
                        { zone_strings.start }
                    </button>
                </div>
            }
        </>
    }
}

/// A folded section. Its heading shows `in_use`, the number of its settings that are not at their defaults.
fn fold(title: &'static str, in_use: usize, content: Html) -> Html {
    html! {
        <details class="option-fold">
            <summary>{ title }if in_use > 0 { <b>{ in_use }</b> }</summary>
            <div>{ content }</div>
        </details>
    }
}

/// Twice the one-way `latency` option.
fn default_rtt(options: &[OptionView]) -> String {
    let latency = options.iter().find(|option| option.name == "latency").and_then(|option| Span::parse(&option.value));
    latency.map(|latency| rtt_text(latency.times(2)).replace(' ', "")).unwrap_or_default()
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
        let choices = option.choices.iter().map(|(choice, label)| (choice.clone(), choice_label(choice, label)));
        html! {
            <Select value={option.value.clone()} choices={choices.collect::<Vec<_>>()} {has_error} on_change={set} />
        }
    };
    // A translated page shows the option's title first and its English name second.
    let script_name = option.name.replace('_', " ");
    let title = option.title.to_string();
    let (heading, subheading) = if strings.is_translated() { (title, script_name) } else { (script_name, title) };
    let notes = [Some(subheading), range, default].into_iter().flatten().collect::<Vec<_>>().join(" · ");
    html! {
        <label
            class={if is_changed { "option changed" } else { "option" }}
            key={option.name.clone()}
            title={format!("option {} {}", option.name, option.value)}
        >
            <span>{ heading }<small>{ notes }</small></span>
            { field }
        </label>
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
        <label class="checkbox-row" key={bug.name.clone()}>
            <input type="checkbox" checked={bug.is_enabled} onchange={toggle} />
            <span>{ &bug.title }<small>{ violates }</small></span>
        </label>
    }
}
