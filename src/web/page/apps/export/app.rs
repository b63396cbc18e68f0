//! `share.html`: a preview of the figure, its settings, its snippet and the exports.

use std::rc::Rc;

use describe::Span;
use figure_spec::FigureSpec;
use figure_spec::spec::{ExtraView, parse_position};
use gloo::events::EventListener;
use ui_strings::Strings;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;
use web_sys::{Element, HtmlDialogElement, HtmlTextAreaElement, KeyboardEvent};
use worker_api::frame::Position;
use yew::{Callback, Html, Properties, component, html, use_memo, use_mut_ref, use_node_ref, use_state_eq};

use super::downloads::Downloads;
use super::settings::{Form, Settings};
use super::snippet;
use super::strings::ExportStrings;
use crate::apps::figure::embed::fragment_parameters;
use crate::apps::figure::{Figure, FigureEvent, FigureEventKind, default_range};
use crate::platform::mounted::Mounted;
use crate::platform::{clipboard, fragment, theme};
use crate::runtime::driver::Driver;
use crate::ui::widgets::glossary_text::with_code;
use crate::ui::widgets::icons::{Icon, icon};

/// The height of a plain frame, and what an extra view adds. The figure adapts its stage to the frame.
const FRAME_HEIGHT_PX: u32 = 560;
const EXTRA_HEIGHT_PX: u32 = 120;

pub fn mount(root: Element) -> Mounted {
    let settings = Settings::new(fragment_parameters());
    let strings = strings_for(settings.get("lang"), theme::preferred_strings());
    theme::set_language(strings);
    let on_escape = EventListener::new(&gloo::utils::window(), "keydown", |event| {
        if event.dyn_ref::<KeyboardEvent>().is_some_and(|event| event.key() == "Escape" && !event.default_prevented()) {
            close_dialog();
        }
    });
    let props = ShareProps { strings, initial: settings.with("lang", String::new()) };
    Mounted::render::<Share>(root, props).then(move || drop(on_escape))
}

fn strings_for(tag: &str, default: &'static Strings) -> &'static Strings {
    if tag.is_empty() { default } else { Strings::for_language(tag) }
}

/// The main page's dialog around this document. It belongs to another window, so it cannot be checked with `instanceof`.
fn enclosing_dialog() -> Option<HtmlDialogElement> {
    Some(gloo::utils::window().frame_element().ok()??.closest("dialog").ok()??.unchecked_into())
}

fn close_dialog() {
    enclosing_dialog().iter().for_each(HtmlDialogElement::close);
}

#[derive(Properties, PartialEq)]
struct ShareProps {
    strings: &'static Strings,
    initial: Settings,
}

#[component]
fn Share(ShareProps { strings, initial }: &ShareProps) -> Html {
    let (strings, own) = (*strings, ExportStrings::of(strings));
    let settings = use_state_eq(|| initial.clone());
    let driver = use_state_eq(|| None::<Rc<Driver>>);
    let is_busy = use_state_eq(|| false);
    // The position to show once the preview has restarted.
    let playhead = use_mut_ref(|| parse_position(initial.get("at")));
    let parsed =
        use_memo(settings.figure_attributes(), |attributes| FigureSpec::parse(attributes, strings).map(Rc::new));
    // While a field is invalid, the preview keeps the last valid settings.
    let last_valid = use_mut_ref(|| None::<Rc<FigureSpec>>);
    if let Ok(spec) = &*parsed {
        last_valid.replace(Some(spec.clone()));
    }
    let spec = last_valid.borrow().clone();
    let on_change = {
        let (settings, driver, playhead) = (settings.clone(), driver.clone(), playhead.clone());
        Callback::from(move |(name, value): (&'static str, String)| {
            if name == "theme" {
                theme::force(&value);
            }
            let keeps_position = !matches!(name, "from" | "autoplay" | "theme");
            playhead.replace(driver.as_ref().filter(|_| keeps_position).map(|driver| driver.position()));
            settings.set(settings.with(name, value));
        })
    };
    let on_use_playhead = {
        let (driver, on_change) = (driver.clone(), on_change.clone());
        Callback::from(move |name| {
            if let Some(driver) = &*driver {
                on_change.emit((name, Span(driver.position().time.0).to_string()));
            }
        })
    };
    let on_event = {
        let driver = driver.setter();
        Callback::from(move |event: FigureEvent| {
            if event.kind == FigureEventKind::Opened {
                if let Some(at) = playhead.take().filter(|at| *at > event.view.frame.at && !event.driver.is_playing()) {
                    event.driver.seek(at);
                }
                driver.set(Some(event.driver));
            }
        })
    };
    let on_busy = {
        let is_busy = is_busy.setter();
        Callback::from(move |value| is_busy.set(value))
    };

    let view = driver.as_ref().and_then(|driver| driver.view());
    let range = spec.as_ref().zip(view.as_ref()).map(|(spec, view)| {
        let (start, end) = default_range(view);
        let start = if view.run.lesson.is_some() { start } else { Position::default() };
        (spec.from.unwrap_or(start), spec.to.unwrap_or(end))
    });
    let title = view.map(|view| view.run.caption.to_string()).filter(|title| !title.is_empty());
    let title = spec.as_ref().and_then(|spec| spec.caption.clone()).or(title).unwrap_or_else(|| "Netsplit".to_owned());
    let has_panel = spec.as_ref().is_some_and(|spec| spec.views.iter().any(|view| *view != ExtraView::Command));
    let height = FRAME_HEIGHT_PX + if has_panel { EXTRA_HEIGHT_PX } else { 0 };
    let theme_revision = ["light", "dark"].iter().zip(1..).find(|(name, _)| **name == settings.get("theme"));
    let form = Form { own, settings: &settings, on_change: &on_change, on_use_playhead: &on_use_playhead };

    let preview = html! {
        <section class="share-preview" aria-label={own.preview}>
            if let Some(spec) = spec {
                <Figure
                    {spec}
                    strings={strings_for(settings.get("lang"), strings)}
                    {on_event}
                    theme_revision={theme_revision.map_or(0, |(_, number)| number)}
                />
            }
        </section>
    };
    let side = html! {
        <div class="share-side">
            <fieldset disabled={*is_busy}>
                <legend><h2>{ own.range }</h2></legend>
                { form.common() }
                if let Err(error) = &*parsed {
                    <p class="diagnostic" role="alert"><span>{ with_code(error) }</span></p>
                }
            </fieldset>
            <Downloads
                {strings}
                driver={(*driver).clone().filter(|_| parsed.is_ok())}
                range={range.unwrap_or_default()}
                {on_busy}
            />
            <fieldset disabled={*is_busy}>
                <legend><h2>{ own.embed }</h2></legend>
                { form.figure() }
                <Snippet
                    {strings}
                    attributes={settings.attributes()}
                    {title}
                    {height}
                    is_valid={parsed.is_ok()}
                />
            </fieldset>
        </div>
    };
    html! { <>{ header(strings) }<main class="share-body">{ preview }{ side }</main></> }
}

fn header(strings: &Strings) -> Html {
    html! {
        <header class="share-header">
            <h1>{ strings.embed_or_export }</h1>
            if enclosing_dialog().is_some() {
                <button class="button-plain" aria-label={strings.close} title="Esc" onclick={|_| close_dialog()}>
                    { icon(Icon::Cross) }
                </button>
            }
        </header>
    }
}

#[derive(Properties, PartialEq)]
struct SnippetProps {
    strings: &'static Strings,
    attributes: Vec<(String, String)>,
    title: String,
    height: u32,
    is_valid: bool,
}

#[component]
fn Snippet(SnippetProps { strings, attributes, title, height, is_valid }: &SnippetProps) -> Html {
    let own = ExportStrings::of(strings);
    let is_iframe = use_state_eq(|| false);
    // The text that was last copied, and whether the clipboard took it.
    let copied = use_state_eq(|| None::<(String, bool)>);
    let field = use_node_ref();
    let page = fragment::base_url();
    let site = page.rfind('/').map_or("", |slash| &page[..=slash]);
    let text =
        if *is_iframe { snippet::iframe(site, attributes, title, *height) } else { snippet::element(site, attributes) };
    let on_copy = {
        let (text, copied, field) = (text.clone(), copied.setter(), field.clone());
        Callback::from(move |_| {
            let (text, copied, field) = (text.clone(), copied.clone(), field.clone());
            spawn_local(async move {
                let is_copied = clipboard::copy_to_clipboard(&text).await;
                if let Some(field) = field.cast::<HtmlTextAreaElement>().filter(|_| !is_copied) {
                    field.select();
                }
                copied.set(Some((text, is_copied)));
            });
        })
    };
    let is_local = ["//127.0.0.1", "//localhost"].iter().any(|host| site.contains(host));
    let status = match copied.as_ref().filter(|(copied, _)| *copied == text) {
        Some((_, true)) => own.copied,
        Some((_, false)) => own.copy_by_hand,
        None if is_local => own.local_site,
        None => "",
    };
    let format = |value: bool, label: &'static str| {
        let (pressed, is_iframe) = (if *is_iframe == value { "true" } else { "false" }, is_iframe.setter());
        html! { <button aria-pressed={pressed} onclick={move |_| is_iframe.set(value)}>{ label }</button> }
    };
    html! {
        <>
            <textarea class="share-snippet" ref={field} readonly=true rows="4" aria-label={own.snippet} value={text} />
            <div class="share-row">
                <div class="segmented-control" role="group" aria-label={own.format}>
                    { format(false, own.script_tag) }
                    { format(true, "iframe") }
                </div>
                <span></span>
                <button class="button-primary" disabled={!is_valid} onclick={on_copy}>
                    { icon(Icon::Copy) }
                    { own.copy }
                </button>
            </div>
            <p class="share-status" role="status">{ status }</p>
        </>
    }
}
