//! Performs the user's intents on the side-by-side page, in one pane or in both.

use std::rc::Rc;

use wasm_bindgen_futures::spawn_local;
use worker_api::RunSource;
use worker_api::frame::Position;

use super::pane::Pane;
use super::sync::Synchronizer;
use super::url;
use crate::browser::{fragment, storage, theme};
use crate::driver::playback::PlaybackMode;
use crate::intent::{Intent, handle_intent};
use crate::state::StateAction;

pub struct Controller {
    pub panes: [Pane; 2],
    pub sync: Rc<Synchronizer>,
}

impl Controller {
    fn dispatch_both(&self, change: impl Fn() -> StateAction) {
        self.panes.iter().for_each(|pane| pane.state.dispatch(change()));
    }

    pub fn perform(&self, side: usize, intent: Intent) {
        let Controller { panes, sync } = self;
        let Pane { state, driver } = &panes[side];
        match intent {
            Intent::RunCommand(line) => sync.queue_commands(side, &line),
            Intent::Undo => {
                self.dispatch_both(|| StateAction::SetNotice(None));
                sync.undo();
            }
            Intent::ChangeSetting(line) => sync.set_option(side, line, state.has_changed_settings),
            Intent::PlayPause if state.speed.mode == PlaybackMode::Step => sync.step(true, false),
            Intent::PlayPause => sync.set_playing(!sync.is_playing()),
            Intent::Seek(to) => sync.seek(to),
            Intent::SeekToStart => sync.seek(Position::default()),
            Intent::SeekToEnd => sync.go_to_end(),
            Intent::StepMark { forward } => sync.step(forward, true),
            Intent::StepBurst { forward } => sync.step(forward, false),
            Intent::StepEvents(events) => sync.step(events > 0, false),
            Intent::PlayBurst => sync.step(true, false),
            Intent::SetSpeed(speed) => {
                sync.set_tempo(speed);
                self.dispatch_both(|| StateAction::SetSpeed(speed));
            }
            Intent::SetScale(scale) => self.dispatch_both(|| StateAction::SetScale(scale)),
            Intent::SetTool(tool) => self.dispatch_both(|| StateAction::SetTool(tool)),
            Intent::TogglePresenting => self.dispatch_both(|| StateAction::SetPresenting(!state.is_presenting)),
            Intent::OpenScenario { system, name } => {
                state.dispatch(StateAction::SetPanel(None));
                state.dispatch(StateAction::Select(None));
                sync.seek(Position::default());
                sync.reset_mapping();
                driver.open(RunSource::Scenario { system, name });
                sync.set_playing(true);
            }
            Intent::ToggleLanguage => {
                let strings = state.strings.other();
                theme::set_language(strings);
                storage::save_language(strings.language_tag);
                panes.iter().for_each(|pane| pane.driver.set_language(strings));
                self.dispatch_both(|| StateAction::SetStrings(strings));
            }
            Intent::ToggleTheme => {
                theme::toggle();
                panes.iter().for_each(|pane| pane.driver.reload_theme());
            }
            Intent::Share => self.share(),
            Intent::Select(_)
            | Intent::SetArrangement(_)
            | Intent::Zoom { .. }
            | Intent::TogglePanel(_)
            | Intent::ClosePanel
            | Intent::DismissNotice
            | Intent::CopyNodeState(_)
            | Intent::Reload => {
                handle_intent(driver, &state.dispatcher(), state, intent);
            }
            // This page has no drawer, so the run opens on the single-run page.
            Intent::ExplainMessage(_) => fragment::navigate(&url::pack_run(&driver.script(), driver.position())),
            _ => {}
        }
    }

    /// Writes both scripts and playheads into the URL, once both runs have loaded.
    pub fn update_url(&self) {
        let [left, right] = self.panes.each_ref().map(|pane| pane.driver.script());
        if !left.is_empty() && !right.is_empty() {
            url::set_runs([&left, &right], self.panes.each_ref().map(|pane| pane.driver.position()));
        }
    }

    fn share(&self) {
        self.sync.set_playing(false);
        self.update_url();
        let (url, dispatch) = (fragment::url(), self.panes[0].state.dispatcher());
        spawn_local(async move {
            let copied = fragment::copy_to_clipboard(&url).await;
            dispatch.dispatch(StateAction::LinkCreated { url, copied });
        });
    }

    pub fn save(&self) {
        let [left, right] = self.panes.each_ref().map(|pane| pane.driver.script());
        url::download_runs([&left, &right], self.panes.each_ref().map(|pane| pane.driver.position()));
    }

    pub fn open(&self, sources: &[RunSource; 2]) {
        for (pane, source) in self.panes.iter().zip(sources) {
            pane.driver.open(source.clone());
        }
    }
}
