//! An imported history that fills the page: its keys, its links and its saved report. The run is paused behind it.

use js_sys::{Array, Uint8Array};
use ui_strings::Strings;
use wasm_bindgen_futures::spawn_local;
use web_sys::File;
use worker_api::history::Recording;
use worker_api::recording_link;
use worker_api::recording_link::NamedRecording;
use yew::UseReducerDispatcher;

use crate::model::import::strings::ImportStrings;
use crate::model::imported_history::CheckStatus;
use crate::model::intent::Intent;
use crate::model::panel::Panel;
use crate::model::state::{AppState, Notice, StateAction};
use crate::model::verdict_report::report;
use crate::platform::clipboard::copy_to_clipboard;
use crate::platform::download::download_text;
use crate::platform::file::read_file;
use crate::platform::fragment;
use crate::runtime::driver::Driver;

/// Returns whether an intent concerns the run, so that the imported history must be closed.
pub fn needs_run_visible(intent: &Intent) -> bool {
    let is_about_run =
        |panel: &Panel| matches!(panel, Panel::Settings | Panel::About | Panel::ClientRequest | Panel::Cluster);
    match intent {
        Intent::OpenScenario { .. } | Intent::RunScript(_) | Intent::Undo | Intent::ResetScene => true,
        Intent::TogglePanel(panel) => is_about_run(panel),
        _ => false,
    }
}

/// Copies a link that contains the whole history. If it is too long, offers to save the verdict instead.
pub fn share(dispatch: UseReducerDispatcher<AppState>, state: &AppState) {
    let Some(imported) = &state.imported_history else { return };
    let (strings, file, options) = (state.strings, imported.file.clone(), imported.options.clone());
    // It may be a configuration file with secrets.
    if imported.result().is_none() && matches!(&imported.status, CheckStatus::Failed(error) if error.line > 0) {
        let notice = Notice::transient(ImportStrings::of(strings).unreadable_not_shared);
        return dispatch.dispatch(StateAction::SetNotice(Some(notice)));
    }
    spawn_local(async move {
        let Some(bytes) = read_file(&file).await else { return };
        let named = NamedRecording { name: file.name(), recording: Recording { bytes, options } };
        let Some(fragment) = recording_link::pack(&named) else {
            let action = Some((strings.save_verdict, Intent::SaveVerdict));
            let hint = strings.recording_save_instead.to_owned();
            let notice = Notice { hint, action, is_sticky: true, ..Notice::transient(strings.recording_too_long) };
            return dispatch.dispatch(StateAction::SetNotice(Some(notice)));
        };
        let address = fragment::url();
        let page = address.split('#').next().unwrap_or_default();
        // The query is dropped, because the link has the file itself.
        let link = format!("{}#{fragment}", page.split('?').next().unwrap_or_default());
        dispatch.dispatch(if copy_to_clipboard(&link).await {
            StateAction::SetNotice(Some(Notice::transient(strings.recording_linked)))
        } else {
            StateAction::SetPanel(Some(Panel::Link(link)))
        });
    });
}

/// Returns the intent that checks the history in a link. If the link is invalid, shows a notice and returns `None`.
pub fn open_link(dispatch: &UseReducerDispatcher<AppState>, strings: &Strings, fragment: &str) -> Option<Intent> {
    match recording_link::unpack(fragment) {
        Ok(NamedRecording { name, recording: Recording { bytes, options } }) => {
            let file = File::new_with_u8_array_sequence(&Array::of1(&Uint8Array::from(&bytes[..])), &name).ok()?;
            Some(Intent::CheckFile { file, options })
        }
        Err(diagnostic) => {
            let message = format!("{}: {}", strings.broken_link, diagnostic.message);
            let notice = Notice { hint: diagnostic.hint.to_string(), is_sticky: true, ..Notice::transient(message) };
            dispatch.dispatch(StateAction::SetNotice(Some(notice)));
            fragment::clear();
            None
        }
    }
}

/// Downloads the verdict as a text file.
pub fn save_report(state: &AppState) {
    let Some(imported) = &state.imported_history else { return };
    if let Some(result) = imported.result() {
        let name = imported.file.name();
        download_text(&format!("{name}.verdict.txt"), &report(state.strings, &name, result));
    }
}

/// Stops the checker and restores the previous drawer view.
pub fn close(driver: &Driver, dispatch: &UseReducerDispatcher<AppState>, state: &AppState) {
    driver.services.checker.stop();
    if let Some(imported) = state.imported_history.as_ref().filter(|_| state.shows_recording()) {
        dispatch.dispatch(StateAction::SetDrawer(imported.previous_drawer));
    }
    dispatch.dispatch(StateAction::SetImportedHistory(None));
    if fragment::current().is_some_and(|fragment| recording_link::is_recording_link(&fragment)) {
        fragment::clear();
    }
}
