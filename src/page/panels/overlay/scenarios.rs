//! The scenario menu: all scenarios by system, with a search field.

use std::rc::Rc;

use web_sys::{HtmlInputElement, KeyboardEvent};
use worker_api::search::search;
use worker_api::{ScenarioInfo, SystemInfo};
use yew::{AttrValue, Callback, Html, InputEvent, Properties, TargetCast, component, html, use_state_eq};

use crate::intent::Intent;
use crate::panels::about::system_manual_link;
use crate::strings::Strings;

#[derive(Properties, PartialEq)]
pub struct ScenarioMenuProps {
    pub strings: &'static Strings,
    pub catalog: Rc<Vec<SystemInfo>>,
    /// The names of the open system and scenario.
    pub current: Option<(AttrValue, AttrValue)>,
    /// Whether all systems start collapsed, so that the controls below them are visible.
    pub is_collapsed: bool,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn ScenarioMenu(props: &ScenarioMenuProps) -> Html {
    let ScenarioMenuProps { strings, catalog, current, is_collapsed, on_intent } = props;
    let search_text = use_state_eq(String::new);
    let on_input = {
        let search_text = search_text.clone();
        move |event: InputEvent| search_text.set(event.target_unchecked_into::<HtmlInputElement>().value())
    };
    let is_searching = !search_text.trim().is_empty();
    let current = current.as_ref().map(|(system, scenario)| (system.as_str(), scenario.as_str()));
    let found = group_by_system(search(catalog, &search_text));
    let on_key = {
        let (on_intent, catalog) = (on_intent.clone(), catalog.clone());
        Callback::from(move |press: KeyboardEvent| {
            // After fast typing the field is ahead of the last render, so its current value is searched.
            let query = press.target_unchecked_into::<HtmlInputElement>().value();
            if press.key() == "Enter"
                && !press.is_composing()
                && !query.trim().is_empty()
                && let Some((system, scenario)) = search(&catalog, &query).first()
            {
                press.prevent_default();
                on_intent.emit(open_intent(system, scenario));
            }
        })
    };
    html! {
        <>
            <input type="search" class="find-scenario" placeholder={strings.find_scenario} aria-label={strings.find_scenario} oninput={on_input} onkeydown={on_key} />
            // The results have their own parent, so that the field is not recreated when their number changes.
            <div>
            if found.is_empty() { <p class="dim" role="status">{ strings.no_scenario }</p> }
            { for found.into_iter().map(|(system, scenarios)| html! {
                <details key={system.name.clone()} open={is_searching || !is_collapsed && current.is_some_and(|(name, _)| name == system.name)}>
                    <summary>
                        <h3>{ &system.title }<span class="dim">{ scenarios.len() }</span></h3>
                        <p class="dim">{ system.summary.as_str() }</p>
                    </summary>
                    { system_manual_link(strings, system) }
                    <ul>
                        { for scenarios.into_iter().map(|scenario| {
                            let is_current = current == Some((system.name.as_str(), scenario.name.as_str()));
                            html! {
                                <li><button aria-current={is_current.then_some("true")} onclick={open_intent(system, scenario).on_click(on_intent)}>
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

fn open_intent(system: &SystemInfo, scenario: &ScenarioInfo) -> Intent {
    Intent::OpenScenario { system: system.name.clone(), name: scenario.name.clone() }
}

/// Groups ranked scenarios by system. The systems are in the order of their best match.
fn group_by_system<'c>(
    ranked: Vec<(&'c SystemInfo, &'c ScenarioInfo)>,
) -> Vec<(&'c SystemInfo, Vec<&'c ScenarioInfo>)> {
    let mut groups: Vec<(&SystemInfo, Vec<&ScenarioInfo>)> = Vec::new();
    for (system, scenario) in ranked {
        match groups.iter_mut().find(|(known, _)| known.name == system.name) {
            Some((_, scenarios)) => scenarios.push(scenario),
            None => groups.push((system, vec![scenario])),
        }
    }
    groups
}
