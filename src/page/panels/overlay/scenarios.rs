//! The scenario menu: all scenarios by system, with a search field.

use std::rc::Rc;

use web_sys::{HtmlInputElement, KeyboardEvent};
use worker_api::search::search;
use worker_api::{ScenarioInfo, SystemInfo};
use yew::{AttrValue, Callback, Html, InputEvent, Properties, TargetCast, component, html, use_state_eq};

use crate::intent::Intent;
use crate::panels::about::system_manual;
use crate::words::Words;

#[derive(Properties, PartialEq)]
pub struct ScenariosProps {
    pub words: &'static Words,
    pub catalog: Rc<Vec<SystemInfo>>,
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
        move |event: InputEvent| sought.set(event.target_unchecked_into::<HtmlInputElement>().value())
    };
    let is_sought = !sought.trim().is_empty();
    let present = present.as_ref().map(|(system, scenario)| (system.as_str(), scenario.as_str()));
    let found = by_system(search(catalog, &sought));
    let on_key = {
        let (on, catalog) = (on.clone(), catalog.clone());
        Callback::from(move |press: KeyboardEvent| {
            // After fast typing the field is ahead of the last render, so its current value is searched.
            let query = press.target_unchecked_into::<HtmlInputElement>().value();
            if press.key() == "Enter"
                && !press.is_composing()
                && !query.trim().is_empty()
                && let Some((system, scenario)) = search(&catalog, &query).first()
            {
                press.prevent_default();
                on.emit(opens(system, scenario));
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
                        <p class="dim">{ system.summary.as_str() }</p>
                    </summary>
                    { system_manual(words, system) }
                    <ul>
                        { for scenarios.into_iter().map(|scenario| {
                            let here = present == Some((system.name.as_str(), scenario.name.as_str()));
                            html! {
                                <li><button aria-current={here.then_some("true")} onclick={opens(system, scenario).on_click(on)}>
                                    <b>{ scenario.title.as_str() }</b>
                                    if !scenario.caption.is_empty() { <small>{ scenario.caption.as_str() }</small> }</button></li>
                            }
                        }) }
                    </ul>
                </details>
            }) }
            </div>
        </>
    }
}

fn opens(system: &SystemInfo, scenario: &ScenarioInfo) -> Intent {
    Intent::Scenario { system: system.name.clone(), name: scenario.name.clone() }
}

/// Groups ranked scenarios by system. The systems are in the order of their best match.
fn by_system<'c>(ranked: Vec<(&'c SystemInfo, &'c ScenarioInfo)>) -> Vec<(&'c SystemInfo, Vec<&'c ScenarioInfo>)> {
    let mut groups: Vec<(&SystemInfo, Vec<&ScenarioInfo>)> = Vec::new();
    for (system, scenario) in ranked {
        match groups.iter_mut().find(|(known, _)| known.name == system.name) {
            Some((_, scenarios)) => scenarios.push(scenario),
            None => groups.push((system, vec![scenario])),
        }
    }
    groups
}
