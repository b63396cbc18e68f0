//! What a run is about: behind its title, and for the first seconds where things are told.

use std::rc::Rc;

use gloo::timers::callback::Timeout;
use worker_api::SystemInfo;
use yew::{AttrValue, Callback, Html, Properties, component, html, use_effect_with, use_state_eq};

use super::icon;
use crate::manual;
use crate::state::card_of;
use crate::state::seen::Seen;
use crate::words::Words;
use crate::words::terms::Terms;

/// The text of the scenario that a run is, or was made from.
pub fn introduction(catalog: Option<&Rc<Vec<SystemInfo>>>, seen: Option<&Seen>) -> Option<AttrValue> {
    let (_, scenario) = card_of(catalog?, seen?)?;
    scenario.map(|scenario| scenario.caption.to_string()).filter(|text| !text.is_empty()).map(AttrValue::from)
}

/// Behind the title.
pub fn about(words: &'static Words, catalog: Option<&Rc<Vec<SystemInfo>>>, seen: Option<&Seen>) -> Html {
    let Some((system, scenario)) = catalog.zip(seen).and_then(|(catalog, seen)| card_of(catalog, seen)) else {
        return html! { <p class="dim">{ words.no_terms }</p> };
    };
    html! {
        <>
            if let Some(scenario) = scenario { <p class="about"><Terms text={scenario.caption.to_string()} /></p> }
            <h3>{ system.title.as_str() }</h3>
            <p class="dim"><Terms text={system.summary.to_string()} /></p>
            { system_manual(words, system) }
        </>
    }
}

/// A link to the system's page of the manual.
pub fn system_manual(words: &Words, system: &SystemInfo) -> Html {
    html! { <a class="system-manual" href={manual::system_address(&system.name)} target="_blank">{ words.system_manual }</a> }
}

#[derive(Properties, PartialEq)]
pub struct IntroProps {
    pub words: &'static Words,
    pub text: AttrValue,
}

/// As long as it takes to read: so many milliseconds, and so many for each letter.
const BEGINS: u32 = 4_000;
const A_LETTER: u32 = 45;

/// Stands there for the first seconds, or until it is closed.
#[component]
pub fn Intro(props: &IntroProps) -> Html {
    let IntroProps { words, text } = props;
    let open = use_state_eq(|| true);
    {
        let open = open.setter();
        use_effect_with(text.clone(), move |text| {
            open.set(true);
            let timer = Timeout::new(BEGINS + A_LETTER * text.chars().count() as u32, move || open.set(false));
            move || drop(timer)
        });
    }
    if !*open {
        return Html::default();
    }
    let close = {
        let open = open.setter();
        Callback::from(move |_| open.set(false))
    };
    html! {
        <div class="intro" role="note">
            <p><Terms text={text.clone()} stops=false /></p>
            <button class="plain" aria-label={words.close} onclick={close}>{ icon("cross") }</button>
        </div>
    }
}
