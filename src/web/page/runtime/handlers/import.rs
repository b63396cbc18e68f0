//! Opening files and links that contain a recorded history, a script or a configuration.

use std::rc::Rc;

use wasm_bindgen_futures::spawn_local;
use web_sys::File;
use worker_api::history::CheckOptions;
use worker_api::{RunSource, comparison};

use super::{Handler, handle_intent};
use crate::model::command_line::saved_playhead;
use crate::model::import::ImportOutcome;
use crate::model::import::strings::ImportStrings;
use crate::model::imported_history::ImportedHistory;
use crate::model::panel::{DrawerView, Panel};
use crate::model::state::{Notice, StateAction};
use crate::model::tour::TourStep;
use crate::runtime::dropped_files::is_script;
use crate::runtime::{import, recording};

/// Files with these extensions go to the history checker without a detour.
const HISTORY_EXTENSIONS: [&str; 4] = [".edn", ".jsonl", ".gz", ".log"];
const MAX_PHONE_WIDTH_PX: i32 = 720;

impl Handler<'_> {
    /// Opens the cluster that configuration files describe, or else the script or history in the first file.
    pub(super) fn import_files(&self, files: Vec<File>, with_sessions: bool) {
        let Some(first) = files.first().cloned() else { return };
        let (driver, dispatch, state) = (self.driver.clone(), self.dispatch.clone(), self.state.clone());
        spawn_local(async move {
            let handler = Handler { driver: &driver, dispatch: &dispatch, state: &state };
            if HISTORY_EXTENSIONS.iter().any(|extension| first.name().ends_with(extension)) || is_script(&first).await {
                return handler.check_file(first, CheckOptions::default());
            }
            let reading = Notice { is_sticky: true, ..Notice::transient(ImportStrings::of(state.strings).reading) };
            handler.update(StateAction::SetNotice(Some(reading)));
            let mut reply = import::import_files(&files, with_sessions).await;
            handler.update(StateAction::SetNotice(None));
            driver.services.translator.translate(&mut reply);
            match &reply {
                Err(error) if error.is_unknown_kind => return handler.check_file(first, CheckOptions::default()),
                Err(_) => {}
                Ok(import) => {
                    driver.services.checker.stop();
                    handler.update(StateAction::SetTourStep(TourStep::Inactive));
                    handler.update(StateAction::Select(None));
                    handler.script_opener()(import.script.clone());
                    // On a phone the script would hide the cluster.
                    if gloo::utils::document_element().client_width() <= MAX_PHONE_WIDTH_PX {
                        handler.update(StateAction::SetDrawer(None));
                    }
                }
            }
            let outcome = ImportOutcome { files, with_sessions, reply };
            handler.update(StateAction::SetPanel(Some(Panel::Import(Some(Rc::new(outcome))))));
        });
    }

    pub(super) fn check_file(&self, file: File, options: CheckOptions) {
        let state = self.state;
        self.update(StateAction::SetPanel(None));
        self.update(StateAction::SetDrawer(Some(DrawerView::History)));
        let same_file = state.imported_history.as_ref().filter(|history| history.file == file);
        let previous_result = same_file.and_then(|history| history.result().cloned());
        let shown = state.imported_history.as_ref().filter(|_| state.shows_recording());
        let previous_drawer = shown.map_or(state.drawer, |history| history.previous_drawer);
        let (driver, dispatch) = (self.driver.clone(), self.dispatch.clone());
        self.driver.services.checker.start(file.clone(), options.clone(), self.script_opener(), move |mut status| {
            driver.services.translator.translate_check_status(&mut status);
            let history = ImportedHistory {
                file: file.clone(),
                options: options.clone(),
                status,
                previous_result: previous_result.clone(),
                previous_drawer,
            };
            dispatch.dispatch(StateAction::SetImportedHistory(Some(Rc::new(history))));
        });
    }

    /// Returns the callback for a file that turns out to contain one script, or two for the side-by-side page.
    fn script_opener(&self) -> impl Fn(String) + use<> {
        let (driver, dispatch) = (self.driver.clone(), self.dispatch.clone());
        move |text: String| {
            dispatch.dispatch(StateAction::SetImportedHistory(None));
            if let Some(scripts) = comparison::split_scripts(&text) {
                let at = scripts.iter().find_map(|script| saved_playhead(script)).unwrap_or_default();
                return driver.open_side_by_side(scripts.each_ref().map(String::as_str), at);
            }
            dispatch.dispatch(StateAction::SetDrawer(Some(DrawerView::Script)));
            dispatch.dispatch(StateAction::SetDraft(Some(text.as_str().into())));
            driver.set_playing(false);
            driver.navigate_to(RunSource::Script { text });
        }
    }

    pub(super) fn stop_checking(&self) {
        self.driver.services.checker.stop();
        let stopped = self.state.imported_history.as_ref().map(|history| Rc::new(history.stopped()));
        self.update(StateAction::SetImportedHistory(stopped));
    }

    pub(super) fn open_recording(&self, fragment: &str) {
        let intents = recording::open_link(self.dispatch, self.state.strings, fragment);
        intents.into_iter().for_each(|intent| handle_intent(self.driver, self.dispatch, self.state, intent));
    }
}
