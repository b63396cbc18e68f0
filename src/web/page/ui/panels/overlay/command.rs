//! The Command dialog: one field for any script line, applied at the playhead.

use std::rc::Rc;

use text::Text;
use ui_strings::{Strings, string_table};
use web_sys::{HtmlInputElement, SubmitEvent};
use worker_api::{Diagnostic, SystemInfo};
use yew::{Callback, Html, Properties, component, html, use_node_ref, use_state_eq};

use crate::model::command_line::{LineContext, LineError, intent_for_line};
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::ui::widgets::diagnostic::diagnostic_view;

string_table! {
    struct CommandStrings {
        examples: "Examples", "示例";
        invalid_selection[2]: ["This run has no such object", "for example `select n1`"], ["本次运行中没有这个对象", "例如 `select n1`"];
        invalid_time[2]: ["Expected a time", "for example `run 5s` or `at 2.5s`"], ["此处应为时间", "例如 `run 5s` 或 `at 2.5s`"];
    }
}

#[derive(Properties, PartialEq)]
pub struct CommandFormProps {
    pub strings: &'static Strings,
    pub catalog: Option<Rc<Vec<SystemInfo>>>,
    pub view: Option<SharedView>,
    pub diagnostic: Option<Diagnostic>,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn CommandForm(props: &CommandFormProps) -> Html {
    let CommandFormProps { strings, catalog, view, diagnostic, on_intent } = props;
    let own = CommandStrings::of(strings);
    let field = use_node_ref();
    let line_error = use_state_eq(|| None);
    let Some(view) = view else { return Html::default() };
    let request = view.simulated_clients().first().map(|client| format!("{client} {}", view.run.sample_input));
    let submit = {
        let (field, line_error, on_intent, shown) =
            (field.clone(), line_error.setter(), on_intent.clone(), view.clone());
        let system = catalog.iter().flat_map(|catalog| catalog.iter()).find(|system| system.name == view.run.system);
        let commands = system.into_iter().flat_map(|system| &system.vocabulary.commands).map(|(line, _)| line.clone());
        let examples: Vec<String> = request.clone().into_iter().chain(commands).collect();
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            let line = field.cast::<HtmlInputElement>().map(|field| field.value()).unwrap_or_default();
            let intent = intent_for_line(&line, &LineContext { frame: &shown.frame, examples: &examples });
            line_error.set(intent.as_ref().err().copied());
            let Ok(intent) = intent else { return };
            // A line that changes the run closes the dialog once the worker has accepted it.
            if !matches!(intent, Intent::RunCommand(_) | Intent::ChangeSetting(_)) {
                on_intent.emit(Intent::ClosePanel);
            }
            on_intent.emit(intent);
        })
    };
    let example = |line: String| {
        let (field, text) = (field.clone(), line.clone());
        let insert = Callback::from(move |_| {
            if let Some(field) = field.cast::<HtmlInputElement>() {
                field.set_value(&text);
                let _ = field.focus();
            }
        });
        html! { <button class="button-outlined" onclick={insert}><code>{ line }</code></button> }
    };
    let examples = request.clone().into_iter().chain(["crash n1", "run 5s"].map(String::from));
    let line_error = line_error.map(|error| {
        let [message, hint] = match error {
            LineError::InvalidSelection => own.invalid_selection,
            LineError::InvalidTime => own.invalid_time,
        };
        Diagnostic::new(Text::verbatim(message), Text::verbatim(hint))
    });
    html! {
        <>
            <form onsubmit={submit}>
                <label for="command">{ strings.command_hint }</label>
                <div class="input-row">
                    <input
                        id="command"
                        ref={field.clone()}
                        placeholder={request}
                        autocapitalize="off"
                        autocomplete="off"
                        spellcheck="false"
                    />
                    <button class="button-primary">{ strings.send }</button>
                </div>
            </form>
            <div class="command-examples" role="group" aria-label={own.examples}>{ for examples.map(example) }</div>
            if let Some(diagnostic) = line_error.as_ref().or(diagnostic.as_ref()) {
                { diagnostic_view(strings, diagnostic) }
            }
        </>
    }
}
