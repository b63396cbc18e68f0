//! The main page's dialog for "Embed or export". Its content is `share.html`, so none of it is in the first load.

use describe::{Span, Time};
use gloo::events::EventListener;
use ui_strings::Strings;
use wasm_bindgen::JsCast;
use web_sys::HtmlDialogElement;
use worker_api::View;

use crate::platform::fragment;

/// Opens the dialog for the run with this view and script. The dialog removes itself when it is closed.
pub fn open(strings: &Strings, view: &View, script: &str) -> Option<()> {
    let document = gloo::utils::document();
    let dialog = document.create_element("dialog").ok()?;
    let title = strings.embed_or_export;
    dialog.set_class_name("share-dialog");
    dialog.set_attribute("aria-label", title).ok()?;
    let frame = document.create_element("iframe").ok()?;
    frame.set_attribute("title", title).ok()?;
    frame
        .set_attribute("src", &format!("share.html#lang={}&{}", strings.language_tag, parameters(view, script)))
        .ok()?;
    dialog.append_child(&frame).ok()?;
    document.body()?.append_child(&dialog).ok()?;
    let closed = dialog.clone();
    EventListener::once(&dialog, "close", move |_| closed.remove()).forget();
    let dialog: HtmlDialogElement = dialog.unchecked_into();
    // The frame fills the dialog, so a click on the dialog itself is on its backdrop.
    let clicked = dialog.clone();
    EventListener::once(&dialog, "click", move |_| clicked.close()).forget();
    dialog.show_modal().ok()
}

/// Returns the run, the playhead, and a range of whole milliseconds that contains the playhead.
fn parameters(view: &View, script: &str) -> String {
    let (run, at) = (&view.run, view.frame.at);
    let (source, from, to) = match run.lesson.as_ref().filter(|lesson| lesson.is_unchanged) {
        Some(lesson) => (format!("scenario={}/{}", run.system, run.scenario), lesson.start.time, lesson.end.time),
        None => (format!("link={}", fragment::of_run(script, at)), Time::ZERO, view.timeline.end),
    };
    let (from, to) = (Span::millis(from.min(at.time).0 / 1_000), Span::millis(to.max(at.time).0 / 1_000 + 1));
    format!("{source}&from={from}&to={to}&at={}%23{}", Span(at.time.0), at.seq)
}
