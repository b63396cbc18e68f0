//! Follows the URL fragment, and does what a browser does for a new page: title, focus and scroll position.

use std::collections::BTreeMap;

use gloo::events::EventListener;
use gloo::utils::{document, document_element, window};
use js_sys::Reflect;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use worker_api::Diagnostic;
use worker_api::course::{Address, Source};
use yew::{hook, use_effect_with, use_state};

use crate::platform::fragment;

#[derive(Clone, PartialEq)]
pub struct Visit {
    /// Counts the navigations.
    pub number: u32,
    pub address: Result<Address, Diagnostic>,
    /// Where the reader left this address earlier.
    pub scroll_top: i32,
}

fn current_fragment() -> String {
    fragment::current().unwrap_or_default()
}

#[hook]
pub fn use_visit() -> Visit {
    let visit = use_state(|| Visit { number: 0, address: Address::parse(&current_fragment()), scroll_top: 0 });
    let setter = visit.setter();
    use_effect_with((), move |()| {
        // The browser would restore the position before the content has loaded.
        if let Ok(history) = window().history() {
            let _unsupported = Reflect::set(&history, &"scrollRestoration".into(), &"manual".into());
        }
        let (mut number, mut open, mut scroll_tops) = (0, current_fragment(), BTreeMap::new());
        let listener = EventListener::new(&window(), "hashchange", move |_| {
            scroll_tops.insert(std::mem::replace(&mut open, current_fragment()), document_element().scroll_top());
            number += 1;
            let address = Address::parse(&open);
            // A challenge's moves are not kept with its scroll position.
            let is_challenge = matches!(address, Ok(Address::Challenge { .. }));
            let scroll_top = scroll_tops.get(&open).copied().filter(|_| !is_challenge).unwrap_or(0);
            setter.set(Visit { number, address, scroll_top });
        });
        move || drop(listener)
    });
    (*visit).clone()
}

/// Once a page has its title: names the tab, moves the focus to the heading, and scrolls to `scroll_top`.
#[hook]
pub fn use_arrival(title: Option<String>, scroll_top: i32) {
    use_effect_with(title.is_some(), move |&has_loaded| {
        if has_loaded {
            focus("main h1");
            document_element().set_scroll_top(scroll_top);
        }
    });
    use_effect_with(title, |title| {
        if let Some(title) = title {
            document().set_title(&format!("{title} · Netsplit"));
        }
    });
}

pub fn focus(selector: &str) {
    if let Some(element) = find(selector) {
        let _unfocusable = element.focus();
    }
}

/// Scrolls as little as possible to show an element.
pub fn reveal(selector: &str) {
    if let Some(element) = find(selector) {
        let options = web_sys::ScrollIntoViewOptions::new();
        options.set_block(web_sys::ScrollLogicalPosition::Nearest);
        if crate::platform::theme::media_query("(prefers-reduced-motion: reduce)").is_none_or(|list| !list.matches()) {
            options.set_behavior(web_sys::ScrollBehavior::Smooth);
        }
        element.scroll_into_view_with_scroll_into_view_options(&options);
    }
}

fn find(selector: &str) -> Option<HtmlElement> {
    document().query_selector(selector).ok()??.dyn_into().ok()
}

pub fn chapter_href(name: &str) -> String {
    format!("#{}", Address::Chapter(Source::BuiltIn(name.to_owned())).fragment())
}

pub fn challenge_href(name: &str) -> String {
    format!("#{}", Address::Challenge { source: Source::BuiltIn(name.to_owned()), moves: String::new() }.fragment())
}

/// The name of a built-in chapter or challenge. A teacher's own has none, and no saved progress.
pub fn built_in_name(source: &Source) -> Option<&str> {
    match source {
        Source::BuiltIn(name) => Some(name),
        Source::Own(_) => None,
    }
}
