//! The editor for a presentation: its slides and their speaker notes.

use std::rc::Rc;

use ui_strings::{Strings, format};
use web_sys::{HtmlInputElement, InputEvent, SubmitEvent};
use worker_api::presentation::{Presentation, PresentationStep, Scene, SceneRun, Stop};
use yew::{AttrValue, Callback, Html, Properties, TargetCast, component, html, use_state_eq};

use crate::model::intent::{Intent, PresentationCommand};
use crate::ui::widgets::field::Field;
use crate::ui::widgets::icons::{Icon, icon};

#[derive(Properties, PartialEq)]
pub struct PresentationEditorProps {
    pub strings: &'static Strings,
    pub presentation: Rc<Presentation>,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn PresentationEditor(props: &PresentationEditorProps) -> Html {
    let PresentationEditorProps { strings, presentation, on_intent } = props;
    let note = use_state_eq(String::new);
    let on_command = |command: PresentationCommand| Intent::Presentation(command).on_click(on_intent);
    let add = {
        let (on_intent, note) = (on_intent.clone(), note.clone());
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            on_intent.emit(Intent::Presentation(PresentationCommand::AddStop((*note).clone())));
            note.set(String::new());
        })
    };
    let on_input = {
        let note = note.setter();
        Callback::from(move |event: InputEvent| note.set(event.target_unchecked_into::<HtmlInputElement>().value()))
    };
    let title = on_intent.reform(|title: String| Intent::Presentation(PresentationCommand::SetTitle(title)));
    html! {
        <>
            <p class="muted">{ strings.presentation_note }</p>
            <label class="option">
                <span>{ strings.presentation_title }</span>
                <Field value={AttrValue::from(presentation.title.clone())} on_submit={title} />
            </label>
            <form onsubmit={add}>
                <label for="speaker-note">{ strings.speaker_note }</label>
                <div class="input-row">
                    <input id="speaker-note" value={(*note).clone()} oninput={on_input} autocomplete="off" />
                    <button class="button-primary">{ strings.add_slide }</button>
                </div>
            </form>
            <ol class="note-list">
                {
                    for presentation
                        .scenes
                        .iter()
                        .enumerate()
                        .map(|(index, item)| scene_item(index, item, strings, on_intent))
                }
            </ol>
            if !presentation.scenes.is_empty() {
                <div class="menu-footer">
                    <button class="button-primary" onclick={on_command(PresentationCommand::Start)}>
                        { strings.start_presentation }
                    </button>
                    <button class="button-outlined" onclick={on_command(PresentationCommand::CopyLink)}>
                        { strings.copy_presentation }
                    </button>
                    <button class="button-outlined" onclick={on_command(PresentationCommand::OpenNotes)}>
                        { strings.notes_window }
                    </button>
                </div>
            }
        </>
    }
}

fn scene_item(
    index: usize,
    Scene { run, stops: slides }: &Scene,
    strings: &Strings,
    on_intent: &Callback<Intent>,
) -> Html {
    let name = match run {
        SceneRun::Scenario { system, name } => format!("{system}/{name}").replace('_', " "),
        SceneRun::Script(script) => script.lines().next().unwrap_or_default().trim_start_matches("# ").to_owned(),
    };
    let slide = |(nth, Stop { at, note }): (usize, &Stop)| {
        let position = PresentationStep { scene: index, stop: Some(nth) };
        html! {
            <li>
                <button
                    class="jump-button"
                    onclick={Intent::Presentation(PresentationCommand::GoTo(position)).on_click(on_intent)}
                >
                    <code>{ format!("{} s", format::timestamp(at.time)) }</code>
                    <span>{ note }</span>
                </button>
                <button
                    class="button-plain"
                    aria-label={strings.remove_slide}
                    title={strings.remove_slide}
                    onclick={
                        Intent::Presentation(PresentationCommand::RemoveStop { scene: index, stop: nth })
                            .on_click(on_intent)
                    }
                >
                    { icon(Icon::Cross) }
                </button>
            </li>
        }
    };
    html! { <li><b>{ name }</b><ol>{ for slides.iter().enumerate().map(slide) }</ol></li> }
}
