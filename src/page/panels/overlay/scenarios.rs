//! All scenarios by system, and those that say what is looked for.

use std::rc::Rc;

use web_sys::{HtmlInputElement, KeyboardEvent};
use worker_api::{ScenarioCard, SystemCard};
use yew::{AttrValue, Callback, Html, InputEvent, Properties, TargetCast, component, html, use_state_eq};

use crate::intent::Intent;
use crate::words::Words;

#[derive(Properties, PartialEq)]
pub struct ScenariosProps {
    pub words: &'static Words,
    pub catalog: Rc<Vec<SystemCard>>,
    /// The system and the scenario that are open.
    pub present: Option<(AttrValue, AttrValue)>,
    /// What stands below them is to be in sight.
    pub closed: bool,
    pub on: Callback<Intent>,
}

#[component]
pub fn Scenarios(props: &ScenariosProps) -> Html {
    let ScenariosProps { words, catalog, present, closed, on } = props;
    let sought = use_state_eq(String::new);
    let seek = {
        let sought = sought.clone();
        move |event: InputEvent| sought.set(event.target_unchecked_into::<HtmlInputElement>().value().to_lowercase())
    };
    let is_sought = !sought.trim().is_empty();
    let present = present.as_ref().map(|(system, scenario)| (system.as_str(), scenario.as_str()));
    let found = |fits: &dyn Fn(&SystemCard, &ScenarioCard) -> bool| -> Vec<(&SystemCard, Vec<&ScenarioCard>)> {
        let fitting =
            catalog.iter().map(|system| (system, system.scenarios.iter().filter(|one| fits(system, one)).collect()));
        fitting.filter(|(_, scenarios): &(_, Vec<_>)| !scenarios.is_empty()).collect()
    };
    // Who complains in a scenario's own words means that one.
    let complained = found(&|_, scenario| is_sought && complains(scenario, &sought));
    let found = if complained.is_empty() { found(&|system, one| says(system, one, &sought)) } else { complained };
    // The first whose title says it, or else the first that says it at all.
    let all = || found.iter().flat_map(|(system, scenarios)| scenarios.iter().map(move |one| (*system, *one)));
    let is_titled = |(_, scenario): &(&SystemCard, &ScenarioCard)| has_all(&scenario.title.to_lowercase(), &sought);
    let first = all().find(is_titled).or_else(|| all().next()).filter(|_| is_sought);
    let first = first.map(|(system, scenario)| opens(system, scenario));
    let on_key = {
        let on = on.clone();
        Callback::from(move |press: KeyboardEvent| {
            if let ("Enter", Some(first)) = (press.key().as_str(), &first) {
                press.prevent_default();
                on.emit(first.clone());
            }
        })
    };
    html! {
        <>
            <input type="search" class="find-scenario" placeholder={words.find_scenario} aria-label={words.find_scenario} oninput={seek} onkeydown={on_key} />
            // A list of its own, so that the field stays the same while this gets longer and shorter.
            <div>
            if found.is_empty() { <p class="dim" role="status">{ words.no_scenario }</p> }
            { for found.into_iter().map(|(system, scenarios)| html! {
                <details key={system.name.clone()} open={is_sought || !closed && present.is_some_and(|(name, _)| name == system.name)}>
                    <summary>
                        <h3>{ &system.title }<span class="dim">{ scenarios.len() }</span></h3>
                        <p class="dim">{ &system.summary }</p>
                    </summary>
                    <ul>
                        { for scenarios.into_iter().map(|scenario| {
                            let here = present == Some((system.name.as_str(), scenario.name.as_str()));
                            html! {
                                <li><button aria-current={here.then_some("true")} onclick={opens(system, scenario).on_click(on)}>
                                    <b>{ &scenario.title }</b>
                                    if !scenario.caption.is_empty() { <small>{ &scenario.caption }</small> }</button></li>
                            }
                        }) }
                    </ul>
                </details>
            }) }
            </div>
        </>
    }
}

fn opens(system: &SystemCard, scenario: &ScenarioCard) -> Intent {
    Intent::Scenario { system: system.name.clone(), name: scenario.name.clone() }
}

/// It is a symptom, or the beginning of one, and more than a word of it.
fn complains(scenario: &ScenarioCard, sought: &str) -> bool {
    let sought = sought.trim();
    let is_phrase = sought.contains(' ') || !sought.is_ascii();
    is_phrase && scenario.symptoms.iter().any(|symptom| symptom.to_lowercase().contains(sought))
}

/// All of its words, in whatever order.
fn says(system: &SystemCard, scenario: &ScenarioCard, sought: &str) -> bool {
    let symptoms = scenario.symptoms.join(" ");
    let own = format!("{} {} {} {}", scenario.title, scenario.caption, scenario.name, symptoms);
    has_all(&format!("{} {own}", system.title).to_lowercase(), sought)
}

fn has_all(text: &str, sought: &str) -> bool {
    sought.split_whitespace().all(|word| text.contains(word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_word_narrows() {
        let scenario = ScenarioCard {
            name: "paused_leader".into(),
            title: "A paused leader".into(),
            caption: "It still believes that it leads.".into(),
            symptoms: vec!["two leaders".into()],
        };
        let system = SystemCard { title: "Elections".into(), ..SystemCard::default() };
        for (sought, found) in
            [("", true), ("elect leads", true), ("paused_", true), ("two leaders", true), ("leads observer", false)]
        {
            assert_eq!(says(&system, &scenario, sought), found, "{sought}");
        }
    }
}
