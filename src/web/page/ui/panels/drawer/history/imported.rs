//! An imported history: its file, the check options, the checker's progress, and the same panel as for a run.

use std::rc::Rc;

use ui_strings::{Strings, fill};
use web_sys::{File, HtmlInputElement, HtmlSelectElement};
use worker_api::history::{CheckOptions, Format, model_names};
use yew::{Callback, Event, Html, TargetCast, html};

use super::HistoryPanel;
use crate::model::imported_history::{CheckStatus, ImportedHistory, RecordingResult};
use crate::model::intent::Intent;
use crate::model::state::AppState;
use crate::runtime::driver::Driver;
use crate::ui::widgets::diagnostic::diagnostic_view;
use crate::ui::widgets::field::Field;
use crate::ui::widgets::icons::{Icon, icon};

/// Checks that finish sooner show no progress.
const SHOW_PROGRESS_AFTER_MICROS: u64 = 500_000;

pub fn imported_history_view(
    driver: &Rc<Driver>,
    state: &AppState,
    imported: &ImportedHistory,
    on_intent: &Callback<Intent>,
) -> Html {
    let strings = state.strings;
    let result = imported.result();
    let status = match &imported.status {
        CheckStatus::Reading if result.is_none() => {
            html! { <p class="muted padded" role="status">{ strings.loading }</p> }
        }
        CheckStatus::Checking { operations, explored, micros } if *micros >= SHOW_PROGRESS_AFTER_MICROS => {
            let rate = explored * 1_000_000 / micros.max(&1);
            html! {
                <div class="drawer-row padded" role="status">
                    <p>{ fill(strings.checking, &[operations, explored, &rate]) }</p>
                    <button class="button-outlined" onclick={Intent::StopChecking.on_click(on_intent)}>
                        { strings.stop }
                    </button>
                </div>
            }
        }
        CheckStatus::Failed(diagnostic) => diagnostic_view(strings, diagnostic),
        _ => Html::default(),
    };

    html! {
        <>
            { header(strings, imported, on_intent) }
            { options_form(strings, imported, on_intent) }
            { status }
            if let Some(RecordingResult { notes, .. }) = result.filter(|result| !result.notes.is_empty()) {
                <div class="padded" role="status">
                    { for notes.iter().map(|note| html! { <p>{ note.as_str() }</p> }) }
                </div>
            }
            if let (Some(result), Some(view)) = (result, &state.view) {
                <HistoryPanel
                    {strings}
                    driver={driver.clone()}
                    view={view.clone()}
                    history={result.history.clone()}
                    is_run=false
                    scale={state.scale}
                    hides_future=false
                    on_intent={on_intent.clone()}
                />
            }
        </>
    }
}

fn header(strings: &Strings, imported: &ImportedHistory, on_intent: &Callback<Intent>) -> Html {
    let result = imported.result();
    html! {
        <div class="recording-header">
            <b>{ imported.file.name() }</b>
            if let Some(RecordingResult { format, micros, .. }) = result {
                <span class="muted">{ fill(strings.checked_in, &[format, &(micros / 1_000)]) }</span>
            }
            <span class="spacer"></span>
            if result.is_some() {
                <button class="button-outlined" onclick={Intent::SaveVerdict.on_click(on_intent)}>
                    { icon(Icon::Download) }
                    { strings.save_verdict }
                </button>
            }
            <button
                class="button-plain"
                aria-label={strings.back_to_run}
                title={strings.back_to_run}
                onclick={Intent::CloseRecording.on_click(on_intent)}
            >
                { icon(Icon::Cross) }
            </button>
        </div>
    }
}

/// The fields for model, format and initial value. Each is inferred unless the user sets it.
fn options_form(strings: &'static Strings, imported: &ImportedHistory, on_intent: &Callback<Intent>) -> Html {
    let change = |change: fn(&mut CheckOptions, Option<String>)| {
        let (file, before) = (imported.file.clone(), imported.options.clone());
        on_intent.reform(move |value: String| {
            let mut options = before.clone();
            change(&mut options, (!value.trim().is_empty()).then_some(value));
            Intent::CheckFile { file: file.clone(), options }
        })
    };
    let choice = |name, automatic, chosen: Option<&str>, names: Vec<&'static str>, change: Callback<String>| {
        let choose = change.reform(|event: Event| event.target_unchecked_into::<HtmlSelectElement>().value());
        html! {
            <select aria-label={name} onchange={choose}>
                <option value="" selected={chosen.is_none()}>{ automatic }</option>
                { for names.into_iter().map(|name| html! {
                    <option value={name} selected={chosen == Some(name)}>{ name }</option>
                }) }
            </select>
        }
    };
    let CheckOptions { model, format, initial } = &imported.options;
    let inferred = imported.result().map(|result| result.initial.as_str()).filter(|inferred| !inferred.is_empty());
    let placeholder = inferred
        .map_or(strings.initial_value.to_owned(), |inferred| fill(strings.inferred_initial_value, &[&inferred]));
    let models = choice(
        strings.model,
        strings.model_automatic,
        model.as_deref(),
        model_names().collect(),
        change(|options, model| options.model = model),
    );
    let formats = choice(
        strings.format,
        strings.format_automatic,
        format.as_deref(),
        Format::ALL.map(Format::name).into(),
        change(|options, format| options.format = format),
    );
    let set_initial = change(|options, initial| options.initial = initial);
    html! {
        <div class="recording-options">
            { models }
            { formats }
            <Field
                label={strings.initial_value}
                {placeholder}
                value={initial.clone().unwrap_or_default()}
                on_submit={set_initial}
            />
        </div>
    }
}

/// The file picker. Files can also be dropped on the page.
pub fn open_history_button(strings: &'static Strings, on_intent: &Callback<Intent>) -> Html {
    let on_open = on_intent.clone();
    let choose = Callback::from(move |event: Event| {
        let input: HtmlInputElement = event.target_unchecked_into();
        let file: Option<File> = input.files().and_then(|files| files.get(0));
        // Clearing the input lets the user choose the same file again.
        input.set_value("");
        if let Some(file) = file {
            on_open.emit(Intent::CheckFile { file, options: CheckOptions::default() });
        }
    });
    html! {
        <div class="drawer-footer">
            <label class="button-outlined file-button">{ icon(Icon::Download) }{ strings.open_history }
                <input type="file" class="visually-hidden" onchange={choose} /></label>
            <span class="muted">{ strings.open_history_note }</span>
        </div>
    }
}
