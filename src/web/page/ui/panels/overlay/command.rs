//! The Command dialog: a client command or any script line, applied at the playhead.

use ui_strings::Strings;
use web_sys::{HtmlInputElement, HtmlSelectElement, SubmitEvent};
use worker_api::Diagnostic;
use yew::{Callback, Event, Html, InputEvent, Properties, TargetCast, component, html, use_state_eq};

use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::ui::widgets::diagnostic::diagnostic_view;

#[derive(Properties, PartialEq)]
pub struct CommandFormProps {
    pub strings: &'static Strings,
    pub view: Option<SharedView>,
    pub diagnostic: Option<Diagnostic>,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn CommandForm(props: &CommandFormProps) -> Html {
    let CommandFormProps { strings, view, diagnostic, on_intent } = props;
    let sample = view.as_ref().map(|view| view.run.sample_input.clone()).unwrap_or_default();
    let clients = view.as_ref().map(SharedView::simulated_clients).unwrap_or_default();
    let client = use_state_eq(|| clients.first().cloned().unwrap_or_default());
    let input = use_state_eq(|| sample);
    let line = use_state_eq(String::new);
    let choose = {
        let client = client.setter();
        Callback::from(move |event: Event| client.set(event.target_unchecked_into::<HtmlSelectElement>().value()))
    };
    let submit = |text: String| {
        on_intent.reform(move |event: SubmitEvent| {
            event.prevent_default();
            Intent::RunCommand(text.trim().to_string())
        })
    };
    html! {
        <>
            if !clients.is_empty() {
                <form onsubmit={submit(format!("{} {}", *client, *input))}>
                    <label for="write">{ strings.client_command }</label>
                    <div class="input-row">
                        <select aria-label={strings.client} onchange={choose}>
                            { for clients.iter().map(|name| html! { <option selected={*name == *client}>{ name }</option> }) }
                        </select>
                        <input id="write" value={(*input).clone()} oninput={bind_input(input.setter())} autocomplete="off" spellcheck="false" />
                        <button class="button-primary">{ strings.send }</button>
                    </div>
                </form>
            }
            <form onsubmit={submit((*line).clone())}>
                <label for="command">{ strings.command_hint }</label>
                <div class="input-row">
                    <input id="command" placeholder="partition n1 | n2 n3" value={(*line).clone()} oninput={bind_input(line.setter())} autocomplete="off" spellcheck="false" />
                    <button class="button-outlined">{ strings.send }</button>
                </div>
            </form>
            if let Some(diagnostic) = diagnostic { { diagnostic_view(strings, diagnostic) } }
        </>
    }
}

fn bind_input(setter: yew::UseStateSetter<String>) -> Callback<InputEvent> {
    Callback::from(move |event: InputEvent| setter.set(event.target_unchecked_into::<HtmlInputElement>().value()))
}
