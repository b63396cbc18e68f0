//! A page about an incident in the making: its title and what is noted at which instant.

use std::rc::Rc;

use web_sys::{HtmlInputElement, InputEvent, SubmitEvent};
use worker_api::MarkKind;
use yew::{AttrValue, Callback, Html, Properties, TargetCast, component, html, use_state_eq};

use crate::intent::Intent;
use crate::panels::field::Field;
use crate::state::seen::Seen;
use crate::words::{Words, digits};

#[derive(Properties, PartialEq)]
pub struct IncidentsProps {
    pub words: &'static Words,
    pub seen: Seen,
    /// As it is called; without a name, as the run.
    pub title: Rc<str>,
    pub on: Callback<Intent>,
}

#[component]
pub fn Incidents(props: &IncidentsProps) -> Html {
    let IncidentsProps { words, seen, title, on } = props;
    let note = use_state_eq(String::new);
    let add = {
        let (on, note) = (on.clone(), note.clone());
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            // A line of script ends a text by the quotation mark.
            let text = note.trim().replace('"', "\u{201d}");
            if !text.is_empty() {
                on.emit(Intent::Act(format!("say \"{text}\"")));
                note.set(String::new());
            }
        })
    };
    let typed = {
        let note = note.setter();
        Callback::from(move |event: InputEvent| note.set(event.target_unchecked_into::<HtmlInputElement>().value()))
    };
    let name = on.reform(Intent::NameIncident);
    let called = if title.is_empty() { seen.run.caption.to_string() } else { title.to_string() };
    let noted = seen.timeline.marks.iter().filter(|mark| mark.kind == MarkKind::Caption);
    html! {
        <>
            <p class="dim">{ words.incident_note }</p>
            <label class="option"><span>{ words.incident_title }</span><Field value={AttrValue::from(called)} on={name} /></label>
            <form onsubmit={add}>
                <label for="incident-note">{ words.note_here }</label>
                <div class="line"><input id="incident-note" value={(*note).clone()} oninput={typed} autocomplete="off" /><button class="outlined">{ words.add_note }</button></div>
            </form>
            <ol class="stops">{ for noted.map(|mark| html! {
                <li><button class="go" onclick={Intent::Seek(mark.at).on_click(on)}><code>{ format!("{} s", digits::stamp(mark.at.time)) }</code><span>{ mark.text.replace('`', "") }</span></button></li>
            }) }</ol>
            <div class="panel-actions"><button class="primary" onclick={Intent::SaveIncident.on_click(on)}>{ words.save_page }</button></div>
        </>
    }
}
