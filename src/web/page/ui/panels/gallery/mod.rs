//! The scenario gallery. Its front page has a few scenarios to start with, and a tile for each system and topic. A tile
//! opens its scenarios, and a search replaces any page by the results.

mod lists;
mod picture;

use std::rc::Rc;

use lists::{search_results, system_page, topic_page};
use picture::picture;
use ui_strings::{Strings, fill};
use web_sys::{HtmlElement, HtmlInputElement, KeyboardEvent};
use worker_api::search::search;
use worker_api::{PLAYGROUND, ScenarioInfo, Subject, SystemInfo};
use yew::{
    AttrValue, Callback, Html, InputEvent, Properties, TargetCast, component, html, use_effect_with, use_mut_ref,
    use_node_ref, use_state_eq,
};

use super::top_bar::cap_url;
use crate::model::intent::Intent;
use crate::ui::widgets::icons::{Icon, icon};

#[derive(Properties, PartialEq)]
pub struct GalleryProps {
    pub strings: &'static Strings,
    pub catalog: Rc<Vec<SystemInfo>>,
    /// The names of the open system and scenario.
    pub current: Option<(AttrValue, AttrValue)>,
    pub on_intent: Callback<Intent>,
}

#[derive(Clone, Copy, PartialEq)]
enum Page {
    Front,
    /// An index into the catalog.
    System(usize),
    Topic(Subject),
}

struct Topic {
    title: &'static str,
    picture: &'static str,
}

fn topic(subject: Subject, strings: &Strings) -> Topic {
    let (title, picture) = match subject {
        Subject::Replicas => (strings.topic_replicas, "topic-replicas"),
        Subject::LeaderElection => (strings.topic_election, "topic-election"),
        Subject::Partitions => (strings.topic_partitions, "topic-partitions"),
        Subject::Locks => (strings.topic_locks, "topic-locks"),
        Subject::Transactions => (strings.topic_transactions, "topic-transactions"),
        Subject::FailureDetection => (strings.topic_failure_detection, "topic-failure-detection"),
        Subject::ServiceDiscovery => (strings.topic_discovery, "topic-discovery"),
        Subject::LoadBalancing => (strings.topic_balancing, "topic-balancing"),
    };
    Topic { title, picture }
}

#[component]
pub fn Gallery(props: &GalleryProps) -> Html {
    let GalleryProps { strings, catalog, on_intent, .. } = props;
    let page = use_state_eq(|| Page::Front);
    let query = use_state_eq(String::new);
    let content = use_node_ref();
    {
        // The clicked tile disappears with its page, so the focus moves to the top of the new one.
        let (content, is_first_page) = (content.clone(), use_mut_ref(|| true));
        use_effect_with(*page, move |_| {
            if let Some(content) = content.cast::<HtmlElement>().filter(|_| !is_first_page.replace(false)) {
                content.set_scroll_top(0);
                let _ = content.focus();
            }
        });
    }
    let on_input = {
        let query = query.setter();
        move |event: InputEvent| query.set(event.target_unchecked_into::<HtmlInputElement>().value())
    };
    let on_key = {
        let (on_intent, catalog) = (on_intent.clone(), catalog.clone());
        move |press: KeyboardEvent| {
            // After fast typing the field is ahead of the last render, so its current value is searched.
            let query = press.target_unchecked_into::<HtmlInputElement>().value();
            if press.key() == "Enter"
                && !press.is_composing()
                && !query.trim().is_empty()
                && let Some((system, scenario)) = search(&catalog, &query).first()
            {
                press.prevent_default();
                on_intent.emit(open_intent(system, &scenario.name));
            }
        }
    };
    let on_page = {
        let page = page.setter();
        Callback::from(move |next| page.set(next))
    };
    let back = html! {
        <button class="button-plain gallery-back" onclick={on_page.reform(|_| Page::Front)}>
            { icon(Icon::Back) }
            { strings.gallery_back }
        </button>
    };
    let body = match *page {
        _ if !query.trim().is_empty() => search_results(props, search(catalog, &query)),
        Page::Front => front_page(props, &on_page),
        Page::System(index) => html! { <>{ back }{ catalog.get(index).map(|system| system_page(props, system)) }</> },
        Page::Topic(subject) => html! { <>{ back }{ topic_page(props, subject) }</> },
    };
    html! {
        <>
            <input
                type="search"
                class="gallery-search"
                placeholder={strings.find_scenario_hint}
                aria-label={strings.find_scenario}
                oninput={on_input}
                onkeydown={on_key}
            />
            <div class="gallery" tabindex="-1" ref={content}>{ body }</div>
        </>
    }
}

fn front_page(props: &GalleryProps, on_page: &Callback<Page>) -> Html {
    let GalleryProps { strings, catalog, current, on_intent } = props;
    let featured = (0..=u8::MAX).map_while(|rank| scenarios(catalog).find(|(_, found)| found.featured == Some(rank)));
    let featured = featured.map(|(system, scenario)| {
        html! {
            <li>
                <button onclick={open_intent(system, &scenario.name).on_click(on_intent)}>
                    { picture(&system.name) }
                    <span><b>{ scenario.title.as_str() }</b><small>{ system.title.as_str() }</small></span>
                </button>
            </li>
        }
    });
    let tile = |page: Page, picture_name: &str, title: &str, count: usize, is_current: bool| {
        html! {
            <li><button aria-current={is_current.then_some("true")} onclick={on_page.reform(move |_| page)}>
                { picture(picture_name) }<b>{ title }</b><small>{ fill(strings.scenario_count, &[&count]) }</small>
            </button></li>
        }
    };
    let systems = catalog.iter().enumerate().map(|(index, system)| {
        let is_current = current.as_ref().is_some_and(|(name, _)| *name == system.name);
        tile(Page::System(index), &system.name, &system.title, system.scenarios.len(), is_current)
    });
    let playgrounds =
        scenarios(catalog).filter(|(_, scenario)| scenario.name == PLAYGROUND).map(|(system, scenario)| {
            html! {
                <li><button onclick={open_intent(system, PLAYGROUND).on_click(on_intent)}>
                    { picture(PLAYGROUND) }<b>{ scenario.title.as_str() }</b>
                </button></li>
            }
        });
    let topics = Subject::ALL.into_iter().map(|subject| {
        let Topic { title, picture } = topic(subject, strings);
        let count = scenarios(catalog).filter(|(_, scenario)| scenario.subjects.contains(&subject)).count();
        tile(Page::Topic(subject), picture, title, count, false)
    });
    html! {
        <>
            <h3>{ strings.group_start }</h3>
            <ul class="featured">{ for featured }</ul>
            <h3>{ strings.gallery_systems }<span class="muted">{ strings.gallery_systems_note }</span></h3>
            <ul class="tiles">{ for systems.chain(playgrounds) }</ul>
            <h3>{ strings.gallery_topics }</h3>
            <ul class="tiles">
                <>{ for topics }</>
                <li>
                    <a href={cap_url()}>
                        { picture("cap") }
                        <b>{ strings.cap_comparison }</b>
                        <small>{ strings.cap_tile_note }</small>
                    </a>
                </li>
            </ul>
        </>
    }
}

fn scenarios(catalog: &[SystemInfo]) -> impl Iterator<Item = (&SystemInfo, &ScenarioInfo)> {
    catalog.iter().flat_map(|system| system.scenarios.iter().map(move |scenario| (system, scenario)))
}

fn open_intent(system: &SystemInfo, scenario: &str) -> Intent {
    Intent::OpenScenario { system: system.name.clone(), name: scenario.to_owned() }
}
