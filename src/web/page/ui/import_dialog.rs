//! The import dialog: a form to paste or choose files, and the account of an import.

use ui_strings::Strings;
use web_sys::{Event, File, HtmlInputElement, HtmlTextAreaElement, MouseEvent};
use worker_api::import::{Import, ImportError, SettingName};
use yew::{Callback, Html, NodeRef, TargetCast, html};

use crate::model::import::ImportOutcome;
use crate::model::import::strings::ImportStrings;
use crate::model::intent::Intent;
use crate::model::panel::Panel;
use crate::platform::file::text_file;
use crate::ui::widgets::icons::{Icon, icon};

/// Returns the dialog's CSS class, title and body.
pub fn import_dialog(
    strings: &'static Strings,
    outcome: Option<&ImportOutcome>,
    on_intent: &Callback<Intent>,
) -> (&'static str, String, Html) {
    let (title, body) = match outcome {
        Some(outcome @ ImportOutcome { reply: Ok(import), .. }) => {
            (import.title.to_string(), account(strings, outcome, import, on_intent))
        }
        _ => (ImportStrings::of(strings).title.to_owned(), form(strings, outcome, on_intent)),
    };
    ("import-dialog", title, body)
}

fn place(files: &[File], file: u32, line: u32) -> String {
    let name = files.get(file as usize).map(File::name).unwrap_or_default();
    if line > 0 { format!("{name}:{line}") } else { name }
}

fn form(strings: &'static Strings, outcome: Option<&ImportOutcome>, on_intent: &Callback<Intent>) -> Html {
    let (own, field) = (ImportStrings::of(strings), NodeRef::default());
    let import = on_intent.reform(|files| Intent::ImportFiles { files, with_sessions: false });
    let submit = {
        let field = field.clone();
        import.reform(move |_: MouseEvent| {
            let text = field.cast::<HtmlTextAreaElement>().map(|field| field.value()).unwrap_or_default();
            text_file(own.pasted_text, &text).into_iter().collect()
        })
    };
    let choose = import.reform(|event: Event| {
        let input: HtmlInputElement = event.target_unchecked_into();
        let list = input.files();
        let files = list.iter().flat_map(|list| (0..list.length()).filter_map(|index| list.get(index))).collect();
        // Clearing the input lets the user choose the same file again.
        input.set_value("");
        files
    });
    let error = outcome.and_then(|outcome| {
        let ImportError { file, diagnostic, .. } = outcome.reply.as_ref().err()?;
        Some(html! {
            <div class="diagnostic" role="alert">
                <code>{ place(&outcome.files, *file, diagnostic.line) }</code>
                <span>{ diagnostic.message.as_str() }</span>
                <em>{ diagnostic.hint.as_str() }</em>
            </div>
        })
    });
    html! {
        <>
            { error }
            <p>{ own.introduction }</p>
            <textarea
                ref={field}
                rows="10"
                aria-label={own.paste_here}
                spellcheck="false"
                autocapitalize="off"
                wrap="off"
            />
            <p class="muted">{ own.privacy }</p>
            <div class="dialog-actions">
                <label class="button-outlined file-button">
                    { icon(Icon::Download) }
                    { own.choose_files }
                    <input type="file" class="visually-hidden" multiple=true onchange={choose} />
                </label>
                <button class="button-primary" onclick={submit}>{ own.import }</button>
            </div>
        </>
    }
}

fn account(strings: &'static Strings, outcome: &ImportOutcome, import: &Import, on_intent: &Callback<Intent>) -> Html {
    let own = ImportStrings::of(strings);
    let place = |setting: &SettingName| place(&outcome.files, setting.file, setting.line);
    let heading = |title: &str, count: usize| html! { <h3>{ title }<span class="muted">{ count }</span></h3> };

    html! {
        <>
            { heading(own.assumed, import.assumptions.len()) }
            <ul class="import-assumptions">
                { for import.assumptions.iter().map(|text| html! { <li>{ text.as_str() }</li> }) }
            </ul>
            if !import.used.is_empty() {
                { heading(own.used, import.used.len()) }
                <table>
                    <thead><tr>{ for own.columns.iter().map(|column| html! { <th>{ *column }</th> }) }</tr></thead>
                    <tbody>
                        { for import.used.iter().map(|used| html! {
                            <tr>
                                <td>{ &used.setting.name }</td>
                                <td>{ &used.effect }</td>
                                <td>{ place(&used.setting) }</td>
                            </tr>
                        }) }
                    </tbody>
                </table>
            }
            if !import.ignored.is_empty() {
                { heading(own.ignored, import.ignored.len()) }
                <p class="muted">{ own.ignored_note }</p>
                <ul class="import-ignored">
                    { for import.ignored.iter().map(|setting| html! {
                        <li title={place(setting)}>{ &setting.name }</li>
                    }) }
                </ul>
            }
            { account_actions(own, outcome, import, on_intent) }
        </>
    }
}

fn account_actions(
    own: &ImportStrings,
    outcome: &ImportOutcome,
    import: &Import,
    on_intent: &Callback<Intent>,
) -> Html {
    let toggle_sessions = {
        let (files, with_sessions) = (outcome.files.clone(), !outcome.with_sessions);
        on_intent.reform(move |_| Intent::ImportFiles { files: files.clone(), with_sessions })
    };

    html! {
        <div class="dialog-actions">
            if import.has_session_model {
                <label>
                    <input type="checkbox" checked={outcome.with_sessions} onchange={toggle_sessions} />
                    { own.with_sessions }
                </label>
            }
            <button class="button-outlined" onclick={Intent::TogglePanel(Panel::Assess).on_click(on_intent)}>
                { own.assess }
            </button>
            <button class="button-primary" onclick={Intent::ClosePanel.on_click(on_intent)}>
                { own.show_cluster }
            </button>
        </div>
    }
}
