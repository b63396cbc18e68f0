//! The gallery's lists of scenarios: of a system, of a topic, and of a search.

use ui_strings::Strings;
use worker_api::{NEW_CLUSTER, ScenarioGroup, ScenarioInfo, Subject, SystemInfo};
use yew::{Html, html};

use super::picture::picture;
use super::{GalleryProps, Topic, open_intent, scenarios, topic};
use crate::model::intent::Intent;
use crate::model::panel::Panel;
use crate::ui::panels::about::system_manual_link;
use crate::ui::widgets::glossary_text::with_code;
use crate::ui::widgets::icons::{Icon, icon};

/// A scenario and its system.
type Entry<'c> = (&'c SystemInfo, &'c ScenarioInfo);

pub fn system_page(props: &GalleryProps, system: &SystemInfo) -> Html {
    let GalleryProps { strings, on_intent, .. } = props;
    let entries: Vec<Entry<'_>> = system.scenarios.iter().map(|scenario| (system, scenario)).collect();
    // The new cluster starts at once, behind the form that changes it.
    let new_cluster = {
        let (open, on_intent) = (open_intent(system, NEW_CLUSTER), on_intent.clone());
        move |_| {
            on_intent.emit(open.clone());
            on_intent.emit(Intent::TogglePanel(Panel::Settings));
        }
    };
    html! {
        <>
            <div class="gallery-header">
                { picture(&system.name) }
                <div>
                    <h3>{ system.title.as_str() }</h3>
                    <p>{ system.summary.as_str() }</p>
                    { system_manual_link(strings, system) }
                </div>
                <button class="button-primary" title={strings.new_cluster_note} onclick={new_cluster}>
                    { icon(Icon::Plus) }
                    { strings.new_cluster }
                </button>
            </div>
            { grouped(props, &entries, false) }
        </>
    }
}

pub fn topic_page(props: &GalleryProps, subject: Subject) -> Html {
    let Topic { title, picture: picture_name } = topic(subject, props.strings);
    let entries: Vec<Entry<'_>> =
        scenarios(&props.catalog).filter(|(_, scenario)| scenario.subjects.contains(&subject)).collect();
    html! {
        <>
            <div class="gallery-header">{ picture(picture_name) }<div><h3>{ title }</h3></div></div>
            { grouped(props, &entries, true) }
        </>
    }
}

/// Lists `ranked` in its order, best match first.
pub fn search_results(props: &GalleryProps, ranked: Vec<Entry<'_>>) -> Html {
    if ranked.is_empty() {
        return html! { <p class="muted" role="status">{ props.strings.no_scenario }</p> };
    }
    scenario_list(props, &ranked, true)
}

/// A section for each group that has a scenario.
fn grouped(props: &GalleryProps, entries: &[Entry<'_>], names_system: bool) -> Html {
    let section = |group: ScenarioGroup| {
        let members: Vec<Entry<'_>> = entries.iter().copied().filter(|(_, scenario)| scenario.group == group).collect();
        html! {
            if !members.is_empty() {
                <h3>{ group_title(group, props.strings) }<span class="muted">{ members.len() }</span></h3>
                { scenario_list(props, &members, names_system) }
            }
        }
    };
    ScenarioGroup::ALL.into_iter().map(section).collect()
}

fn group_title(group: ScenarioGroup, strings: &Strings) -> &'static str {
    match group {
        ScenarioGroup::Start => strings.group_start,
        ScenarioGroup::Basics => strings.group_basics,
        ScenarioGroup::Failures => strings.group_failures,
        ScenarioGroup::Operations => strings.group_operations,
        ScenarioGroup::Bugs => strings.group_bugs,
    }
}

fn scenario_list(props: &GalleryProps, entries: &[Entry<'_>], names_system: bool) -> Html {
    let item = |(system, scenario): &Entry<'_>| {
        let is_current = props.current.as_ref().is_some_and(|open| open.0 == system.name && open.1 == scenario.name);
        html! {
            <li>
                <button
                    aria-current={is_current.then_some("true")}
                    onclick={open_intent(system, &scenario.name).on_click(&props.on_intent)}
                >
                    <b>{ scenario.title.as_str() }</b>
                    if names_system { <em>{ system.title.as_str() }</em> }
                    <small>{ with_code(&scenario.caption) }</small>
                </button>
            </li>
        }
    };
    html! { <ul class="scenarios">{ for entries.iter().map(item) }</ul> }
}
