//! The help dialog (`?`): a link to the manual, the keyboard shortcuts, and the current system's glossary.

use ui_strings::Strings;
use ui_strings::glossary::Glossary;
use yew::{Html, Properties, component, html, use_context};

use crate::model::keyboard;
use crate::platform::{manual, site};

#[derive(Properties, PartialEq)]
pub struct HelpProps {
    pub strings: &'static Strings,
}

#[component]
pub fn Help(props: &HelpProps) -> Html {
    let strings = props.strings;
    let glossary = use_context::<Glossary>().unwrap_or_default();
    html! {
        <>
            <p><a href={manual::url(manual::START_PAGE)} target="_blank">{ strings.manual }</a></p>
            if let Some(version) = site::version() {
                <p class="muted">{ format!("Netsplit {version}") }</p>
            }
            <dl class="shortcut-list">
                { for keyboard::shortcuts(strings).into_iter().map(|(keys, action)| html! {
                    <><dt>{ for keys.iter().map(|key| html! { <kbd>{ *key }</kbd> }) }</dt><dd>{ action }</dd></>
                }) }
            </dl>
            <p class="muted">{ strings.keys_note }</p>
            <h3>{ strings.glossary }</h3>
            <dl class="term-list">
                { for glossary.entries().map(|(term, definition)| html! {
                    <><dt>{ term }</dt><dd>{ definition }</dd></>
                }) }
            </dl>
        </>
    }
}
