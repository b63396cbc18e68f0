//! The description of a run: a dialog opened from its title, and a note shown for the first few seconds.

use std::rc::Rc;

use gloo::timers::callback::Timeout;
use worker_api::SystemInfo;
use yew::{AttrValue, Callback, Html, Properties, component, html, use_effect_with, use_state_eq};

use super::icon;
use crate::manual;
use crate::state::find_cards;
use crate::state::shared_view::SharedView;
use crate::strings::Strings;
use crate::strings::glossary::GlossaryText;

/// Returns the description of the scenario that the run is based on, if there is one and it is not empty.
pub fn scenario_description(catalog: Option<&Rc<Vec<SystemInfo>>>, view: Option<&SharedView>) -> Option<AttrValue> {
    let (_, scenario) = find_cards(catalog?, view?)?;
    scenario.map(|scenario| scenario.caption.to_string()).filter(|text| !text.is_empty()).map(AttrValue::from)
}

/// The body of the "About this run" dialog.
pub fn about_panel(
    strings: &'static Strings,
    catalog: Option<&Rc<Vec<SystemInfo>>>,
    view: Option<&SharedView>,
) -> Html {
    let Some((system, scenario)) = catalog.zip(view).and_then(|(catalog, view)| find_cards(catalog, view)) else {
        return html! { <p class="dim">{ strings.no_glossary }</p> };
    };
    html! {
        <>
            if let Some(scenario) = scenario { <p class="about"><GlossaryText text={scenario.caption.to_string()} /></p> }
            <h3>{ system.title.as_str() }</h3>
            <p class="dim"><GlossaryText text={system.summary.to_string()} /></p>
            { system_manual_link(strings, system) }
        </>
    }
}

/// A link to the system's page of the manual.
pub fn system_manual_link(strings: &Strings, system: &SystemInfo) -> Html {
    html! { <a class="system-manual" href={manual::system_url(&system.name)} target="_blank">{ strings.system_manual }</a> }
}

#[derive(Properties, PartialEq)]
pub struct IntroProps {
    pub strings: &'static Strings,
    pub text: AttrValue,
}

/// The intro stays long enough to be read: a base time, plus a time per character.
const BASE_DISPLAY_MS: u32 = 4_000;
const DISPLAY_MS_PER_CHAR: u32 = 45;

/// Shows `text` until the reading time is over or the user closes it.
#[component]
pub fn Intro(props: &IntroProps) -> Html {
    let IntroProps { strings, text } = props;
    let is_open = use_state_eq(|| true);
    {
        let is_open = is_open.setter();
        use_effect_with(text.clone(), move |text| {
            is_open.set(true);
            let timer = Timeout::new(BASE_DISPLAY_MS + DISPLAY_MS_PER_CHAR * text.chars().count() as u32, move || {
                is_open.set(false)
            });
            move || drop(timer)
        });
    }
    if !*is_open {
        return Html::default();
    }
    let close = {
        let is_open = is_open.setter();
        Callback::from(move |_| is_open.set(false))
    };
    html! {
        <div class="intro" role="note">
            <p><GlossaryText text={text.clone()} is_focusable=false /></p>
            <button class="plain" aria-label={strings.close} onclick={close}>{ icon("cross") }</button>
        </div>
    }
}
