//! The course's page, `learn.html`: its contents, chapters and challenges. See `docs/tasks/teaching.md`.
//!
//! The worker compiles chapters and judges moves ([`client`]), and [`crate::apps::figure`] shows every run. The URL fragment
//! names the open page, so links and the Back button need no further state.

mod challenge;
mod chapter;
mod client;
mod contents;
mod navigation;
mod node_names;
mod prediction;
mod progress;
mod strings;

use std::rc::Rc;

use ui_strings::{Strings, fill};
use web_sys::Element;
use worker_api::Diagnostic;
use worker_api::course::{Address, ChapterEntry, CourseReply, Language, Query};
use yew::{AttrValue, Callback, Html, component, html, use_effect_with, use_state};

use self::challenge::ChallengePage;
use self::chapter::ChapterPage;
use self::client::use_reply;
use self::contents::ContentsPage;
use self::navigation::use_visit;
use self::progress::Progress;
use self::strings::LearnStrings;
use crate::platform::hooks::use_media_query;
use crate::platform::mounted::Mounted;
use crate::platform::{storage, theme};
use crate::ui::widgets::glossary_text::with_code;
use crate::ui::widgets::icons::{Icon, icon};

pub fn mount(root: Element) -> Mounted {
    Mounted::render::<LearnApp>(root, ())
}

/// What every page of the course needs.
#[derive(Clone, PartialEq)]
struct Course {
    strings: &'static Strings,
    /// Changes with the theme.
    theme_revision: u32,
    /// The reply to [`Query::Contents`], once it has arrived.
    contents: Option<Rc<CourseReply>>,
    progress: Rc<Progress>,
    on_progress: Callback<progress::Update>,
    /// Where the reader left the open page earlier, in pixels from its top.
    scroll_top: i32,
}

impl Course {
    fn words(&self) -> &'static LearnStrings {
        LearnStrings::of(self.strings)
    }

    fn language(&self) -> Language {
        language(self.strings)
    }

    /// Empty while the contents are loading.
    fn chapters(&self) -> &[ChapterEntry] {
        match self.contents.as_deref() {
            Some(CourseReply::Contents(chapters)) => chapters,
            _ => &[],
        }
    }
}

fn language(strings: &Strings) -> Language {
    if strings.is_translated() { Language::Chinese } else { Language::English }
}

#[component]
fn LearnApp() -> Html {
    let strings = use_state(theme::preferred_strings);
    let theme_revision = use_state(|| 0);
    let progress = use_state(|| Rc::new(Progress::load()));
    let visit = use_visit();
    node_names::use_node_highlights();
    let contents = use_reply(language(*strings), Query::Contents);
    use_effect_with(*strings, |strings| theme::set_language(strings));
    {
        let theme_revision = theme_revision.clone();
        let is_dark = use_media_query("(prefers-color-scheme: dark)");
        use_effect_with(is_dark, move |_| {
            theme::set_projector(false);
            theme_revision.set(*theme_revision + 1);
        });
    }
    let toggle_language = {
        let strings = strings.clone();
        move |_| {
            storage::save_language(strings.other().language_tag);
            strings.set(strings.other());
        }
    };
    let toggle_theme = {
        let theme_revision = theme_revision.clone();
        move |_| {
            theme::toggle();
            theme_revision.set(*theme_revision + 1);
        }
    };
    let course = Course {
        strings: *strings,
        theme_revision: *theme_revision,
        contents,
        progress: Rc::clone(&progress),
        on_progress: Callback::from(move |update| progress.set(Rc::new(progress.saved_with(update)))),
        scroll_top: visit.scroll_top,
    };
    let (words, key) = (course.words(), visit.number);
    let page = match visit.address.clone() {
        Ok(Address::Contents) => html! { <ContentsPage {key} {course} /> },
        Ok(Address::Chapter(source)) => html! { <ChapterPage {key} {course} {source} /> },
        Ok(Address::Challenge { source, moves }) => html! { <ChallengePage {key} {course} {source} {moves} /> },
        Err(error) => failure(&course, &error),
    };
    html! {
        <>
            <header class="learn-bar">
                <nav aria-label="Netsplit">
                    <a class="button-plain learn-logo" href="./">{ crate::ui::panels::logo() }{ "Netsplit" }</a>
                    <a class="button-plain" href="#learn">{ icon(Icon::Menu) }{ words.contents }</a>
                </nav>
                <button class="button-plain" lang={strings.other().language_tag} onclick={toggle_language}>
                    { strings.other_language }
                </button>
                <button class="button-plain" aria-label={strings.theme} title={strings.theme} onclick={toggle_theme}>
                    { icon(Icon::Theme) }
                </button>
            </header>
            <main>{ for [page] }</main>
        </>
    }
}

/// Shows HTML from the worker, which has escaped everything that an author wrote.
fn rendered(html: &str) -> Html {
    Html::from_html_unchecked(AttrValue::from(html.to_owned()))
}

/// The page while its reply is on the way, or if that is an error.
fn placeholder(course: &Course, reply: Option<&CourseReply>) -> Html {
    match reply {
        Some(CourseReply::Error(error)) => failure(course, error),
        _ => html! { <p class="learn-loading" role="status">{ course.words().loading }</p> },
    }
}

fn failure(course: &Course, error: &Diagnostic) -> Html {
    let words = course.words();
    html! {
        <div class="article">
            <h1 tabindex="-1">{ words.cannot_open }</h1>
            { problem(words, error) }
            <p><a class="button-outlined" href="#learn">{ words.contents }</a></p>
        </div>
    }
}

fn problem(words: &LearnStrings, error: &Diagnostic) -> Html {
    html! {
        <div class="diagnostic" role="alert">
            if error.line > 0 { <b>{ fill(words.line, &[&error.line]) }</b> }
            <span>{ with_code(&error.message) }</span>
            if !error.hint.is_empty() { <em>{ with_code(&error.hint) }</em> }
        </div>
    }
}
