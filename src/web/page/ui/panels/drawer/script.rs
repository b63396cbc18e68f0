//! The Script view: an editor for the current branch's script. An error is marked at its location and keeps the draft.

use std::rc::Rc;

use text::Text;
use ui_strings::{Strings, format};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlTextAreaElement, MouseEvent};
use worker_api::{Diagnostic, SystemInfo, Vocabulary};
use yew::{Callback, Html, InputEvent, Properties, TargetCast, component, html, use_effect_with, use_node_ref};

use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::platform::download::text_data_url;
use crate::ui::widgets::diagnostic::diagnostic_view;
use crate::ui::widgets::icons::{Icon, icon};

#[derive(Properties, PartialEq)]
pub struct ScriptEditorProps {
    pub strings: &'static Strings,
    pub script: Rc<str>,
    pub draft: Option<Rc<str>>,
    pub diagnostic: Option<Diagnostic>,
    pub catalog: Option<Rc<Vec<SystemInfo>>>,
    pub view: Option<SharedView>,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn ScriptEditor(props: &ScriptEditorProps) -> Html {
    let ScriptEditorProps { strings, script, draft, diagnostic, catalog, view, on_intent } = props;
    let text = draft.as_deref().unwrap_or(script).to_string();
    let edit = on_intent.reform(|event: InputEvent| {
        Intent::SetDraft(Some(event.target_unchecked_into::<HtmlTextAreaElement>().value().into()))
    });
    let field = use_node_ref();
    let run = {
        let (field, on_intent) = (field.clone(), on_intent.clone());
        // On a busy machine, the click can come before the render that follows the last keystroke.
        Callback::from(move |_| {
            if let Some(field) = field.cast::<HtmlTextAreaElement>() {
                on_intent.emit(Intent::RunScript(field.value()));
            }
        })
    };

    let editor = use_node_ref();
    {
        let editor = editor.clone();
        use_effect_with(diagnostic.as_ref().map(|diagnostic| diagnostic.line), move |line| {
            if let (Some(line), Some(editor)) = (line, editor.cast::<Element>()) {
                scroll_to_line(&editor, *line);
            }
        });
    }

    let lines = text.lines().count().max(1) + usize::from(text.ends_with('\n'));
    let located = diagnostic.as_ref().filter(|diagnostic| diagnostic.line > 0);

    html! {
        <div class="script">
            <p class="note">{ strings.script_note }</p>
            <div class="editor" ref={editor}>
                <pre class="line-numbers" aria-hidden="true">
                    { (1..=lines).map(|n| format!("{n}\n")).collect::<String>() }
                </pre>
                <div class="editor-text">
                    { located.map(error_marker) }
                    <textarea
                        ref={field}
                        aria-label={strings.script_label}
                        rows={(lines + 1).to_string()}
                        spellcheck="false"
                        autocapitalize="off"
                        autocomplete="off"
                        wrap="off"
                        value={text}
                        oninput={edit}
                        aria-invalid={if diagnostic.is_some() { "true" } else { "false" }}
                    />
                </div>
            </div>
            if let Some(diagnostic) = diagnostic { { diagnostic_view(strings, diagnostic) } }
            { no_effect_list(view.as_ref()) }
            {
                view.as_ref()
                    .zip(catalog.as_ref())
                    .map(|(view, catalog)| script_reference(strings, &view.run.system, catalog))
            }
            { footer(props, run) }
        </div>
    }
}

/// Marks the line and the column of a diagnostic whose line is known.
fn error_marker(diagnostic: &Diagnostic) -> Html {
    let line = diagnostic.line - 1;
    let column = diagnostic.column.max(1) - 1;
    html! {
        <>
            <i class="error-line" style={format!("top:calc({line} * var(--row-height))")}></i>
            <i
                class="error-column"
                style={format!("top:calc({} * var(--row-height) - 3px);left:calc({column} * 1ch)", line + 1)}
            ></i>
        </>
    }
}

fn footer(props: &ScriptEditorProps, run: Callback<MouseEvent>) -> Html {
    let ScriptEditorProps { strings, script, draft, on_intent, .. } = props;
    html! {
        <div class="drawer-footer">
            <button class="button-primary" onclick={run}>{ strings.run }</button>
            if draft.is_some() {
                <button class="button-outlined" onclick={Intent::SetDraft(None).on_click(on_intent)}>
                    { strings.revert }
                </button>
            }
            <span class="spacer"></span>
            <a class="button-plain" download="script.txt" href={text_data_url(script)}>
                { icon(Icon::Download) }
                { strings.download_script }
            </a>
            <button class="button-plain" onclick={Intent::DownloadTranscript.on_click(on_intent)}>
                { icon(Icon::Download) }
                { strings.download_transcript }
            </button>
        </div>
    }
}

/// Centers `line` in the editor, unless it is already visible.
fn scroll_to_line(editor: &Element, line: u32) {
    let row_height =
        editor.scroll_height() / editor.query_selector("textarea").ok().flatten().map_or(1, row_count).max(1);
    let (top, height) = (row_height * line.saturating_sub(1) as i32, editor.client_height());
    if top < editor.scroll_top() || top + 2 * row_height > editor.scroll_top() + height {
        editor.set_scroll_top(top - height / 2);
    }
}

fn row_count(text: Element) -> i32 {
    text.unchecked_into::<HtmlTextAreaElement>().rows() as i32
}

/// The client commands, milestones, invariants and options of a system, each as an example line.
fn script_reference(strings: &Strings, system: &str, catalog: &[SystemInfo]) -> Html {
    let Some(card) = catalog.iter().find(|card| card.name == system) else { return Html::default() };
    let Vocabulary { commands, milestones, properties, options, .. } = &card.vocabulary;
    let sections =
        [("", commands, ""), ("until ", milestones, ""), ("expect ", properties, " holds"), ("option ", options, "")];
    let row = |before: &str, (name, meaning): &(String, Text), after: &str| {
        html! { <li><code>{ format!("{before}{name}{after}") }</code><span>{ meaning.as_str() }</span></li> }
    };
    let rows =
        sections.into_iter().flat_map(|(before, all, after)| all.iter().map(move |item| row(before, item, after)));
    html! {
        <details class="command-reference">
            <summary>{ strings.script_reference }</summary>
            <ul>{ for rows }</ul>
        </details>
    }
}

/// Lists the last commands that had no effect, with the reasons. They stay in the script.
fn no_effect_list(view: Option<&SharedView>) -> Html {
    let entries = view.map(|view| view.schedule.iter().filter(|entry| entry.no_effect.is_some()).collect::<Vec<_>>());
    let entries = entries.unwrap_or_default();
    if entries.is_empty() {
        return Html::default();
    }
    html! {
        <ul class="no-effect">
            { for entries.iter().rev().take(4).map(|entry| html! {
                <li>
                    <code>{ format!("{}  {}", format::timestamp(entry.at.time), entry.line) }</code>
                    <span>{ entry.no_effect.as_deref() }</span>
                </li>
            }) }
        </ul>
    }
}
