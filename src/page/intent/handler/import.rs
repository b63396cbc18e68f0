//! Opening files and links that contain a recorded history or a script.

use std::rc::Rc;

use web_sys::File;
use worker_api::frame::Position;
use worker_api::history::CheckOptions;
use worker_api::{RunSource, comparison};

use super::{Handler, handle_intent};
use crate::recording;
use crate::state::{DrawerView, StateAction};
use crate::workers::recordings::ImportedHistory;

impl Handler<'_> {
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
            status.translate(&driver.services.translator);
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
                return driver.open_side_by_side(scripts.each_ref().map(String::as_str), Position::default());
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
