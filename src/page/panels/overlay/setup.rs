//! How many there are of each, the seed, flaws and options: each change is a line of script.

use web_sys::HtmlSelectElement;
use worker_api::{Diagnostic, OptionView, SeededBugView};
use yew::{Callback, Event, Html, Properties, TargetCast, component, html, use_effect_with, use_node_ref};

use super::workload::Workload;
use crate::intent::Intent;
use crate::panels::field::Field;
use crate::panels::trouble::trouble;
use crate::state::seen::Seen;
use crate::words::{Words, fill};

pub fn setup(words: &'static Words, seen: Option<&Seen>, problem: Option<&Diagnostic>, on: &Callback<Intent>) -> Html {
    let Some(seen) = seen else { return Html::default() };
    let run = &seen.run;
    let seed = on.reform(|value: String| Intent::Set(format!("seed {value}")));
    let (sizes, others): (Vec<&OptionView>, Vec<&OptionView>) = run.options.iter().partition(|option| option.is_size);
    html! {
        <>
            <p class="dim">{ words.setup_note }</p>
            if let Some(problem) = problem { { trouble(words, problem) } }
            if !sizes.is_empty() { <h3>{ words.size }</h3> }
            { for sizes.into_iter().map(|option| option_row(option, problem.is_some(), words, on)) }
            { latencies(run.options.as_slice(), words, on) }
            <Workload {words} seen={seen.clone()} on={on.clone()} />
            // Few and looked for; options are many.
            if !run.bugs.is_empty() { <h3>{ words.flaws }</h3> }
            { for run.bugs.iter().map(|flaw| flaw_row(flaw, words, on)) }
            <h3>{ words.other_options }</h3>
            <label class="option"><span>{ words.seed }</span><Field value={run.seed.to_string()} is_number=true has_error={problem.is_some()} on={seed} /></label>
            { for others.into_iter().map(|option| option_row(option, problem.is_some(), words, on)) }
        </>
    }
}

/// How far apart the nodes are: what a message takes.
const LATENCIES: [&str; 3] = ["500us", "2ms", "60ms"];

fn latencies(options: &[OptionView], words: &Words, on: &Callback<Intent>) -> Html {
    let Some(latency) = options.iter().find(|option| option.name == "latency") else { return Html::default() };
    let named = LATENCIES.into_iter().zip([words.one_rack, words.three_zones, words.three_continents]);
    html! {
        <div class="presets" role="group" aria-label={words.distance}>
            { for named.map(|(value, label)| {
                let pressed = if latency.value == value { "true" } else { "false" };
                let set = Intent::Set(format!("option latency {value}")).on_click(on);
                html! { <button aria-pressed={pressed} onclick={set}>{ label }<small>{ value.replace("500us", "0.5 ms").replace("ms", " ms").replace("  ", " ") }</small></button> }
            }) }
        </div>
    }
}

fn option_row(option: &OptionView, has_error: bool, words: &Words, on: &Callback<Intent>) -> Html {
    let name = option.name.clone();
    let set = on.reform(move |value: String| Intent::Set(format!("option {name} {value}")));
    let range = option.choices.is_empty().then(|| option.range.to_string());
    let set_here = option.value != option.default;
    let default = set_here.then(|| fill(words.default_value, &[&option.default]));
    let field = if option.choices.is_empty() {
        html! { <Field value={option.value.clone()} is_number={option.is_size} {has_error} on={set} /> }
    } else {
        html! { <Choice option={option.clone()} {has_error} on={set} /> }
    };
    // Where the page speaks another language than scripts do, what it means comes before its name.
    let called = option.name.replace('_', " ");
    let title = option.title.to_string();
    let (head, beside) = if words.is_translated() { (title, called) } else { (called, title) };
    let notes = [Some(beside), range, default].into_iter().flatten().collect::<Vec<_>>().join(" · ");
    html! {
       <label class={if set_here { "option set" } else { "option" }} key={option.name.clone()} title={format!("option {} {}", option.name, option.value)}>
           <span>{ head }<small>{ notes }</small></span>{ field }
       </label>
    }
}

#[derive(Properties, PartialEq)]
struct ChoiceProps {
    option: OptionView,
    has_error: bool,
    on: Callback<String>,
}

/// A drop-down list that returns to the run's value when a choice is refused.
#[component]
fn Choice(ChoiceProps { option, has_error, on }: &ChoiceProps) -> Html {
    let select = use_node_ref();
    {
        let select = select.clone();
        use_effect_with((option.value.clone(), *has_error), move |(value, _)| {
            if let Some(select) = select.cast::<HtmlSelectElement>() {
                select.set_value(value);
            }
        });
    }
    let change = on.reform(|event: Event| event.target_unchecked_into::<HtmlSelectElement>().value());
    html! {
        <select ref={select} onchange={change}>
            { for option.choices.iter().map(|(choice, word)| html! {
                <option value={choice.clone()} selected={*choice == option.value}>{ choice_words(choice, word) }</option>
            }) }
        </select>
    }
}

/// The word for it, and what a script says.
fn choice_words(choice: &str, word: &str) -> String {
    if choice == word { choice.to_owned() } else { format!("{word}（{choice}）") }
}

fn flaw_row(flaw: &SeededBugView, words: &Words, on: &Callback<Intent>) -> Html {
    let (name, state) = (flaw.name.clone(), if flaw.is_enabled { "off" } else { "on" });
    let toggle = on.reform(move |_: Event| Intent::Set(format!("flaw {name} {state}")));
    let breaks = (!flaw.violates.is_empty()).then(|| fill(words.flaw_breaks, &[&flaw.violates]));
    html! {
        <label class="flaw" key={flaw.name.clone()}>
            <input type="checkbox" checked={flaw.is_enabled} onchange={toggle} /><span>{ &flaw.title }<small>{ breaks }</small></span>
        </label>
    }
}
