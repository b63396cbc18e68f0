//! The editor for an incident report: its title, and notes at chosen times.

use std::rc::Rc;

use ui_strings::{Strings, format};
use web_sys::{HtmlInputElement, InputEvent, SubmitEvent};
use worker_api::MarkKind;
use yew::{AttrValue, Callback, Html, Properties, TargetCast, component, html, use_state_eq};

use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::ui::widgets::field::Field;

#[derive(Properties, PartialEq)]
pub struct IncidentEditorProps {
    pub strings: &'static Strings,
    pub view: SharedView,
    /// If empty, the run's title is used.
    pub title: Rc<str>,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn IncidentEditor(props: &IncidentEditorProps) -> Html {
    let IncidentEditorProps { strings, view, title, on_intent } = props;
    let note = use_state_eq(String::new);
    let add = {
        let (on_intent, note) = (on_intent.clone(), note.clone());
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            // A straight quotation mark would end the script's string.
            let text = note.trim().replace('"', "\u{201d}");
            if !text.is_empty() {
                on_intent.emit(Intent::RunCommand(format!("say \"{text}\"")));
                note.set(String::new());
            }
        })
    };
    let on_input = {
        let note = note.setter();
        Callback::from(move |event: InputEvent| note.set(event.target_unchecked_into::<HtmlInputElement>().value()))
    };
    let rename = on_intent.reform(Intent::SetIncidentTitle);
    let shown_title = if title.is_empty() { view.run.caption.to_string() } else { title.to_string() };
    let notes = view.timeline.marks.iter().filter(|mark| mark.kind == MarkKind::Caption);
    html! {
        <>
            <p class="muted">{ strings.incident_note }</p>
            <label class="option">
                <span>{ strings.incident_title }</span>
                <Field value={AttrValue::from(shown_title)} on_submit={rename} />
            </label>
            <form onsubmit={add}>
                <label for="incident-note">{ strings.note_here }</label>
                <div class="input-row">
                    <input id="incident-note" value={(*note).clone()} oninput={on_input} autocomplete="off" />
                    <button class="button-outlined">{ strings.add_note }</button>
                </div>
            </form>
            <ol class="note-list">
                { for notes.map(|mark| html! {
                    <li>
                        <button class="jump-button" onclick={Intent::Seek(mark.at).on_click(on_intent)}>
                            <code>{ format!("{} s", format::timestamp(mark.at.time)) }</code>
                            <span>{ mark.text.replace('`', "") }</span>
                        </button>
                    </li>
                }) }
            </ol>
            <div class="dialog-actions">
                <button class="button-primary" onclick={Intent::SaveIncident.on_click(on_intent)}>
                    { strings.save_report }
                </button>
            </div>
        </>
    }
}
