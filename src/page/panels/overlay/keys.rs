//! All keys, the words of the system at hand, and the manual, behind `?`.

use yew::{Html, Properties, component, html, use_context};

use crate::intent::keyboard;
use crate::manual;
use crate::words::Words;
use crate::words::terms::Names;

#[derive(Properties, PartialEq)]
pub struct KeysProps {
    pub words: &'static Words,
}

#[component]
pub fn Keys(props: &KeysProps) -> Html {
    let words = props.words;
    let names = use_context::<Names>().unwrap_or_default();
    html! {
        <>
            <p><a href={manual::address(manual::START)} target="_blank">{ words.manual }</a></p>
            <dl class="key-list">
                { for keyboard::list(words).into_iter().map(|(keys, does)| html! {
                    <><dt>{ for keys.iter().map(|key| html! { <kbd>{ *key }</kbd> }) }</dt><dd>{ does }</dd></>
                }) }
            </dl>
            <p class="dim">{ words.keys_note }</p>
            <h3>{ words.all_terms }</h3>
            <dl class="term-list">{ for names.all().map(|(term, says)| html! { <><dt>{ term }</dt><dd>{ says }</dd></> }) }</dl>
        </>
    }
}
